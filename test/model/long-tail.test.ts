/**
 * A bag of quick items with a long one, in virtual time: how long it takes, and that nothing which was
 * begun ever moves [P-135]. [P-53] holds as ever.
 *
 * Where items are quick, leases are taken ahead of the workers. Whoever then meets a long item gives back
 * those it has taken.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMasters } from './cluster.ts';

const MASTERS = 2;
const QUICK = 80;
const TAIL = 30;
const LONG_MS = 8_000;
const MIDDLE_MS = 400;
/** If the masters were as busy as each other. */
const BEST_MS = (QUICK + LONG_MS + (TAIL - 1) * MIDDLE_MS) / MASTERS;

interface Run {
  readonly makespanMs: number;
  readonly executions: number;
  readonly tokens: ReadonlyMap<string, number>;
  readonly moved: number;
}

/** Quick items first, then a tail whose items are worth moving. */
const bag = (seed: number): string[] => [
  ...Array.from({ length: QUICK }, (_, index) => `${index} 1 of ${seed}`),
  ...Array.from({ length: TAIL }, (_, index) => `${QUICK + index} ${MIDDLE_MS} of ${seed}`),
];

const run = (seed: number): Promise<Run> =>
  simulate({ seed, clients: MASTERS }, async (world) => {
    for (const text of bag(seed)) {
      const index = text.split(' ')[0] ?? '';
      world.files.put(`input/${index.padStart(4, '0')}`, Buffer.from(text));
    }
    const running = new Map<string, number>();
    const tokens = new Map<string, number>();
    let executions = 0;
    let tailStarts = 0;
    let firstMs = Infinity;
    let lastEndMs = 0;
    const masters = startMasters(world, MASTERS, {
      workers: 1,
      command: (input, { item, token }) => {
        const statedMs = Number(Buffer.from(input).toString().split(' ')[1]);
        // The order of the items depends on the masters' shares, so the long one is chosen as they start.
        const durationMs = statedMs === MIDDLE_MS && tailStarts++ === seed ? LONG_MS : statedMs;
        executions += 1;
        assert.ok(world.now >= (running.get(item) ?? 0), 'nothing runs twice at a time');
        assert.ok(token > (tokens.get(item) ?? 0), 'tokens grow');
        running.set(item, world.now + durationMs);
        tokens.set(item, token);
        firstMs = Math.min(firstMs, world.now);
        lastEndMs = Math.max(lastEndMs, world.now + durationMs);
        return { stdout: 'done', durationMs };
      },
      options: { workers: 1, shards: 1, feedback: false, timeoutMs: 0, renewIntervalMs: 0 },
    });
    for (const { exit } of masters) {
      const outcome = outcomeOf(await exit);
      assert.equal(outcome.exitCode, 0, outcome.error?.message);
    }
    const moved = [...tokens.values()].filter((token) => token > 1).length;
    return { makespanMs: lastEndMs - firstMs, executions, tokens, moved };
  });

test('items queued behind a long item move to a free worker', async (context: TestContext) => {
  for (const seed of [0, 1, 2]) {
    const { makespanMs, executions, tokens, moved } = await run(seed);
    context.diagnostic(`seed ${seed}: ${Math.round(makespanMs)} ms (${moved} items moved)`);
    assert.equal(tokens.size, QUICK + TAIL);
    assert.equal(executions, QUICK + TAIL, 'each item ran once');
    assert.ok(makespanMs < 1.1 * BEST_MS, `${makespanMs} ms, ${BEST_MS} at best`);
  }
});
