/**
 * Crash points of changes of a view (P-170): the master that proposes one is killed before, in the
 * middle of or after each file act of a join, a leave, an eviction and the death of root; also while
 * it holds the lock that the new view proves, or that of a shard. The others always make the next view and complete
 * the job.
 *
 * Masters are clients of their own by a synthetic identity, so that each view proves a lock. The short
 * form strikes one act of each kind; with FLOCKSTEP_TEST_LONG=1 each act of each kind is struck
 * in each phase, at its first, second, … time until there is none any more.
 */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { ViewJob, type Kind, type Strike } from '../support/view-crashes.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { isLong } from '../support/long.ts';

/** Of one kind in its long form. */
const LIMIT = isLong ? { timeout: 14_400_000 } : {};
/** Of an act in the long form: registers are written without end. */
const TIMES_MAX = 12;

/** In the order in which they happen; N is the number of the new view. */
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

/** Of the short form, by kind: which act is struck, and in which phase. */
const SHORT: Readonly<Record<Kind, Strike>> = {
  join: { act: 'write 1 /tmp/~flockstep-view-v2', phase: 'half' },
  leave: { act: 'link 1 /views/N.json', phase: 'after' },
  evict: { act: 'unlock 1 /cluster.N.', phase: 'before' },
  'new root': { act: 'unlock 1 /locks/0.N.lock', phase: 'before' },
};
const KINDS = Object.keys(SHORT) as Kind[];
/** Work for a minute with three masters. What is left after the last strike takes no time. */
const ITEMS_PER_STRIKE = 60;
const ITEM_SECONDS = 3;

describe('crashes during a view change', { skip: shimMissing, concurrency: 4 }, () => {
  const shim = shimForSuite();

  /** In one job, so that the survivors of a strike serve the next one. */
  const eachOnce = async (context: TestContext): Promise<void> => {
    const job = new ViewJob(context, shim, ITEMS_PER_STRIKE * KINDS.length, ITEM_SECONDS);
    for (const kind of KINDS) assert.ok(await job.strike(kind, SHORT[kind]), SHORT[kind].act);
    context.diagnostic(await job.complete());
  };

  /** Each act at its first, second, … time, until it did not come to that in two transitions. */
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
      `P-170: the survivors form a new view when its proposer dies during each of: ${KINDS.join(', ')}`,
      eachOnce,
    );
});
