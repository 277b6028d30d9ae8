/** Tests the limits on finished attempts that are waiting to be stored. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Backlog } from '../../../src/runner/scheduler/backlog.ts';

const waitingFor = (limitsFailures = false) => {
  const proof = { isValid: false };
  return { proof, backlog: new Backlog({ hasValidProof: () => proof.isValid, limitsFailures }) };
};

for (const [outputBytes, most] of [
  [0, 16_384],
  [124 * 1024, 512],
] as const)
  test(`P-194: up to ${most} results of ${outputBytes} bytes can be queued, and 256 are stored concurrently`, async () => {
    const { backlog } = waitingFor();
    let prove = (): void => undefined;
    const proved = new Promise<void>((resolve) => (prove = resolve));
    const output = { stdoutBase64: 'x'.repeat(outputBytes) };
    const order: number[] = [];
    const stored: Promise<void>[] = [];
    while (!backlog.blocksStarts && stored.length <= most) {
      const index = stored.length;
      stored.push(
        backlog.add(output, async () => {
          order.push(index);
          await proved;
        }),
      );
    }
    await turn();
    assert.deepEqual([stored.length, order.length, backlog.isQueuing], [most, 256, true]);
    prove();
    await Promise.all(stored);
    assert.deepEqual(order, [...stored.keys()]);
    assert.deepEqual([backlog.blocksStarts, backlog.isQueuing], [false, false]);
  });

test('P-194: five consecutive quick failures block new commands until the lock proof is valid', () => {
  const { backlog, proof } = waitingFor();
  const fail = (count: number, durationMs: number): boolean => {
    for (let failed = 0; failed < count; failed += 1) backlog.noteFailure(durationMs, true);
    return backlog.blocksStarts;
  };
  assert.deepEqual([fail(20, 5_000), fail(4, 1)], [false, false]);
  backlog.noteSuccess();
  assert.deepEqual([fail(4, 1), fail(1, 1)], [false, true]);
  proof.isValid = true;
  assert.equal(backlog.blocksStarts, false);
  proof.isValid = false;
  assert.equal(backlog.blocksStarts, false);
});

test("P-194: with --max-failures and a pending proof, only an item's final failure blocks new commands", () => {
  const { backlog } = waitingFor(true);
  backlog.noteFailure(5_000, false);
  assert.equal(backlog.blocksStarts, false);
  backlog.noteFailure(5_000, true);
  assert.equal(backlog.blocksStarts, true);
});
