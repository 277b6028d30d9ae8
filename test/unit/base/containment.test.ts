/**
 * Tests the deadline of a master's operation when the master itself is suspended during that
 * operation.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boundedBy, describe } from '../../../src/base/async/containment.ts';
import { simulate } from '../../../src/testing/sim/index.ts';

const BOUND_MS = 10_000;

/**
 * Runs an operation of three calls, and suspends the master during the first. Returns the outcome
 * and the time at which it occurs.
 */
const endOf = (callMs: number, stoppedMs: number): Promise<[string, number]> =>
  simulate({ seed: 1, clients: 1 }, async (world) => {
    const master = world.createMaster({ client: 0 });
    const running = master.run(({ clock }) => {
      const bounded = boundedBy(clock, clock.now() + BOUND_MS);
      const look = async (): Promise<string> => {
        for (let call = 0; call < 3; call += 1) await clock.sleep(callMs);
        return 'returned';
      };
      return bounded('the look', look).catch(describe);
    });
    await world.sleep(1);
    master.pause(stoppedMs);
    const exit = await running;
    assert.equal(exit.kind, 'returned');
    return [exit.value, Math.round(world.now / 1000)];
  });

test('P-32: an operation does not time out just because its master was suspended', async () => {
  for (const stoppedMs of [BOUND_MS - 5, BOUND_MS + 5, 6 * BOUND_MS])
    assert.deepEqual(await endOf(10, stoppedMs), ['returned', Math.round(stoppedMs / 1000)]);
});

test('P-32: a hung operation times out at its deadline, or one second after a suspended master wakes', async () => {
  const text = 'the look did not return before the deadline';
  assert.deepEqual(await endOf(1e6, 1), [text, 10]);
  assert.deepEqual(await endOf(1e6, 60_000), [text, 61]);
});
