/**
 * Tests that a lock proof that runs out of time reports a timeout, and that the same job starts
 * when given more time.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate, type FaultPlan } from '../../src/testing/sim/index.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { startMasters } from './cluster.ts';
import { outcomesOf } from '../support/simulated.ts';

const SLOW: readonly (readonly [string, Partial<FaultPlan>])[] = [
  ['each file operation takes 0.3 s', { latencyMs: { min: 250, max: 350 } }],
  [
    'writes take a second to become visible on other hosts',
    {
      visibility: {
        names: { probability: 1, minMs: 800, maxMs: 1_200 },
        removals: { probability: 1, minMs: 800, maxMs: 1_200 },
        rewrites: { probability: 1, minMs: 800, maxMs: 1_200 },
        contents: { probability: 0, minMs: 0, maxMs: 0 },
      },
    },
  ],
];

const run = (faults: Partial<FaultPlan>, clusterTimeoutMs: number): Promise<MasterOutcome[]> =>
  simulate({ seed: 8, clients: 3, faults }, async (world) => {
    world.files.put('input/one', Buffer.from('1'));
    const masters = startMasters(world, 3, {
      command: () => ({ stdout: 'x', durationMs: 5 }),
      options: { clusterTimeoutMs, memberTtlMs: 30_000, joinTimeoutMs: 60_000, feedback: false },
    });
    return await outcomesOf(masters);
  });

for (const [name, faults] of SLOW)
  test(`masters exit with 75 and suggest --cluster-timeout if the lock proof times out because ${name}`, async () => {
    for (const { exitCode, error } of await run(faults, 2_000)) {
      assert.deepEqual([exitCode, error?.code], [75, 'E_SLOW'], error?.message);
      assert.match(
        error?.message ?? '',
        /had not finished after \d+\.\d s .*--cluster-timeout is 2\.0 s/,
      );
      assert.doesNotMatch(error?.message ?? '', /likely cause|mount/);
    }
    for (const { exitCode, error } of await run(faults, 120_000))
      assert.equal(exitCode, 0, error?.message);
  });
