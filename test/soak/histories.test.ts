/**
 * Plays random histories with real processes on two or three imitated hosts, and checks only what a
 * user could see (docs/internals/testing.md#the-soak). A seed fixes the plan, but not the timing.
 */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { lyingFileSystemMissing } from '../../src/testing/faults/index.ts';
import { seeds } from '../support/long.ts';
import { mountsMissing } from '../support/mounts.ts';
import { removeTree } from '../support/remove-tree.ts';
import { findIgnoredStops, findNeedlessFailures, findStandstill } from './histories/checks.ts';
import { History } from './histories/history.ts';
import { describePlan, drawPlan, idleMsMax, type Plan } from './histories/plan.ts';
import { WORKLOADS } from './histories/workloads.ts';

const findViolations = async (history: History, plan: Plan): Promise<string[]> => {
  const hasCommands = plan.workload === 'job' || plan.workload === 'pipeline';
  // A command that was already running can end in its host's turns although the job is stuck.
  const takesTurns = plan.faults.some(({ kind }) => kind === 'turns');
  const signs = ['start', 'copy', ...(takesTurns ? [] : ['end'])];
  const findStalls = (entries = history.witness.read()): string[] => [
    ...(hasCommands ? findStandstill(entries, idleMsMax(plan), signs) : []),
    ...findIgnoredStops(entries),
  ];
  const hasEnded = await history.play(() => findStalls().length > 0).finally(() => history.close());
  const { excuses, check } = WORKLOADS[plan.workload];
  const entries = history.witness.read();
  return [
    ...findStalls(entries),
    ...findNeedlessFailures(entries, excuses),
    ...(hasEnded ? check(entries, plan, history.backing) : ['the programs did not finish']),
  ];
};

/**
 * The five plans from this seed have every kind of random fault, the default timeouts once, and a takeover
 * both in the job and in the pipeline.
 */
const FIRST_SEED = 14_725;

const skip = mountsMissing || lyingFileSystemMissing();

describe('random histories', { skip, concurrency: 5 }, () => {
  for (const plan of seeds(5, 50, FIRST_SEED).map(drawPlan))
    it(`seed ${plan.seed}: ${describePlan(plan)}`, async (context) => {
      const root = mkdtempSync(join(realpathSync(tmpdir()), 'flockstep-history-'));
      context.after(() => removeTree(root));
      try {
        assert.deepEqual(await findViolations(new History(plan, root), plan), []);
      } catch (error) {
        const evidence = process.env['FLOCKSTEP_TEST_EVIDENCE'];
        if (evidence !== undefined)
          cpSync(root, join(evidence, `seed-${plan.seed}`), { recursive: true });
        throw error;
      }
    });
});
