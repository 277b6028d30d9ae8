/**
 * Tests crashes during view changes (P-170). The master that proposes the new view is killed
 * before, during or after each file operation of a join, a leave, an eviction and a replacement of
 * root. It is also killed while it holds the new view's proof lock or a shard's lock. The survivors
 * must always create the next view and complete the job.
 *
 * Each master has a synthetic client identity, so that every view runs a lock proof. By default,
 * one operation is tried for each kind of view change. With FLOCKSTEP_TEST_LONG=1, every operation
 * is tried for every kind and phase, at each of its occurrences.
 */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { ViewJob, type Kind, type Strike } from '../support/view-crashes.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { isLong } from '../support/long.ts';

/** The timeout for testing one kind of view change with FLOCKSTEP_TEST_LONG=1. */
const LIMIT = isLong ? { timeout: 14_400_000 } : {};
/**
 * The most occurrences of one operation to try. A limit is needed because masters rewrite their
 * state files (`registers/`) indefinitely.
 */
const TIMES_MAX = 12;

/** The file operations of a view change, in order. N is the number of the new view. */
const ACTS: (readonly [act: string, phases: readonly Strike['phase'][]])[] = [
  ['write /tmp/~flockstep-view-v2', ['before', 'half', 'after']],
  ['link /views/N.json', ['before', 'after']],
  ['fsync /views', ['before', 'after']],
  ['write /registers/~"view":N,"run"', ['before', 'half', 'after']],
  ['create /cluster.N.', ['before']],
  ['create /litmus/', ['before', 'after']],
  ['write /litmus/', ['before', 'half', 'after']],
  ['flock /cluster.N.', ['before']],
  ['unlock /cluster.N.', ['before']],
  ['unlink /litmus/', ['before', 'after']],
  ['link /evidence/N.0.json', ['before', 'after']],
  ['create /locks/0.N.lock', ['before']],
  ['flock /locks/0.N.lock', ['before']],
  ['write /tmp/~"view":N,"incarnation"', ['before', 'half', 'after']],
  ['unlock /locks/0.N.lock', ['before']],
];

/** The default crash point for each kind of view change. */
const SHORT: Readonly<Record<Kind, Strike>> = {
  join: { act: 'write 1 /tmp/~flockstep-view-v2', phase: 'half' },
  leave: { act: 'link 1 /views/N.json', phase: 'after' },
  evict: { act: 'unlock 1 /cluster.N.', phase: 'before' },
  'new root': { act: 'unlock 1 /locks/0.N.lock', phase: 'before' },
};
const KINDS = Object.keys(SHORT) as Kind[];
/** A minute of work for three masters. Items that remain after the last kill finish immediately. */
const ITEMS_PER_STRIKE = 60;
const ITEM_SECONDS = 3;

describe('crashes during a view change', { skip: shimMissing, concurrency: 4 }, () => {
  const shim = shimForSuite();

  /**
   * Tries the default crash points in a single job, so that the survivors of each crash take part
   * in the next.
   */
  const eachOnce = async (context: TestContext): Promise<void> => {
    const job = new ViewJob(context, shim, ITEMS_PER_STRIKE * KINDS.length, ITEM_SECONDS);
    for (const kind of KINDS) assert.ok(await job.strike(kind, SHORT[kind]), SHORT[kind].act);
    context.diagnostic(await job.complete());
  };

  /**
   * Crashes at the first occurrence of each operation, then the second, and so on, until two
   * consecutive view changes fail to reach it.
   */
  const everyTime = async (context: TestContext, kind: Kind): Promise<void> => {
    const job = new ViewJob(context, shim, 20_000, 0.4);
    for (const [act, phases] of ACTS)
      for (const phase of phases) {
        let times = 0;
        for (let misses = 0; misses < 2 && times < TIMES_MAX;) {
          const strike = { act: act.replace(' ', ` ${times + 1} `), phase, mayMiss: true };
          if (await job.strike(kind, strike)) [times, misses] = [times + 1, 0];
          else misses += 1;
        }
        assert.ok(times > 0, `${kind}: nobody was killed ${phase} ${act}`);
      }
    context.diagnostic(`${kind}: ${await job.complete()}`);
  };

  if (isLong)
    for (const kind of KINDS)
      test(
        `P-170: the survivors form a new view when its proposer dies at any file operation: ${kind}`,
        LIMIT,
        (context) => everyTime(context, kind),
      );
  else
    test(
      `P-170: the survivors form a new view when its proposer dies during each kind of view change: ${KINDS.join(', ')}`,
      eachOnce,
    );
});
