/**
 * Simulates a file system on which names, sizes and in-place rewrites take seconds to reach other
 * hosts, as on CephFS with its default tick interval. Masters must still form a view, admit
 * joiners, prove the lock and finish.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_FAULTS, simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMasters, treeCommand } from './cluster.ts';
import { isLong } from '../support/long.ts';

const LATE = { probability: 1, minMs: 4_000, maxMs: 5_000 };
const OPTIONS = { memberTtlMs: 40_000, clusterTimeoutMs: 600_000, joinTimeoutMs: 600_000 };
const DEPTH = 3;
const ITEMS = 2 ** (DEPTH + 1) - 1;

/**
 * If only new names are delayed, a master's state file can refer to a file that is not visible yet,
 * and readers must wait for that file.
 */
const AT_ONCE = NO_FAULTS.visibility.rewrites;
const KINDS = { 'new files and rewrites': LATE, 'only new files': AT_ONCE };

const makeLate = (world: SimulatedWorld, rewrites: typeof LATE): void => {
  const visibility = { names: LATE, removals: LATE, rewrites, contents: rewrites };
  world.faults.update({ ...NO_FAULTS, visibility });
};

const rows = Object.entries(KINDS).flatMap(([what, rewrites]) =>
  (isLong ? [1, 2, 3] : [1]).map((seed) => ({ what, rewrites, seed })),
);

for (const { what, rewrites, seed } of rows)
  test(`masters complete a job when ${what} take 5 s to become visible (seed ${seed})`, () =>
    simulate({ seed, clients: 2 }, async (world) => {
      world.files.put('input/1', Buffer.from('1'));
      makeLate(world, rewrites);
      const masters = startMasters(world, 2, { options: OPTIONS, command: treeCommand(DEPTH) });
      for (const { exit } of masters) {
        const { exitCode, summary, error } = outcomeOf(await exit);
        assert.equal(error, null);
        assert.equal(exitCode, 0);
        assert.equal(summary?.done, ITEMS);
      }
    }));

test('a master that waits for a late record keeps sending heartbeats and can be stopped', () =>
  simulate({ seed: 4, clients: 2 }, async (world) => {
    world.files.put('input/1', Buffer.from('1'));
    const path = `shared/roster/test/${'a'.repeat(32)}.json`;
    world.files.put(path, new Uint8Array(0));
    const [waiting] = startMasters(world, 1, {
      options: { ...OPTIONS, size: 2 },
      command: treeCommand(DEPTH),
    });
    const heartbeat = (): string => {
      const register = world.files.paths().find((each) => /registers\/[0-9a-f]+\.json$/.test(each));
      return Buffer.from(world.files.pristine(register ?? '') ?? []).toString('latin1');
    };
    await world.sleep(5_000);
    const before = heartbeat();
    await world.sleep(1_000);
    assert.notEqual(heartbeat(), before, 'its register moves');
    waiting?.now.abort();
    waiting?.drain.abort();
    const { error } = outcomeOf(await (waiting as NonNullable<typeof waiting>).exit);
    assert.equal(error?.code, 'E_INTERRUPTED');
    assert.ok(world.now < 7_000, `${world.now} ms: long before its patience ends`);
  }));
