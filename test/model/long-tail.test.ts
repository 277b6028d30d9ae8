/**
 * Simulates many short items with one long item among them. Checks the total duration, that a
 * started item never moves to another master [P-135], and that an item's token grows with each
 * grant [P-53].
 *
 * When items are short, a master claims leases before its workers are free. If it then hits a long
 * item, it must release those leases.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMasters } from './cluster.ts';
import { seeds } from '../support/long.ts';

const MASTERS = 2;
const QUICK = 80;
const TAIL = 30;
const LONG_MS = 8_000;
const MIDDLE_MS = 400;
/** The job's duration with perfect load balancing. */
const BEST_MS = (QUICK + LONG_MS + (TAIL - 1) * MIDDLE_MS) / MASTERS;

interface Run {
  readonly makespanMs: number;
  readonly executions: number;
  readonly tokens: ReadonlyMap<string, number>;
  readonly moved: number;
}

/**
 * Generates the inputs: short items first, then a tail of items that are long enough to be worth
 * moving to another master.
 */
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
        // The order of the items depends on how the masters divide them, so choose the long one by
        // start order.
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
  for (const seed of seeds(3, 3, 0)) {
    const { makespanMs, executions, tokens, moved } = await run(seed);
    context.diagnostic(`seed ${seed}: ${Math.round(makespanMs)} ms (${moved} items moved)`);
    assert.equal(tokens.size, QUICK + TAIL);
    assert.equal(executions, QUICK + TAIL, 'each item ran once');
    assert.ok(makespanMs < 1.1 * BEST_MS, `${makespanMs} ms, ${BEST_MS} at best`);
  }
});
