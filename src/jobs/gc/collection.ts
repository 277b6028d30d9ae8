/**
 * Runs one garbage collection: reads the job's state, plans the removals and, unless it is a dry
 * run, performs them.
 */
import { CollectionBudget } from '../../host/fs/collect.ts';
import { assertValid } from '../../base/records/envelope.ts';
import { COLLECTION, type Collection } from '../../base/records/generated/collection.ts';
import { printable } from '../../base/strings/words.ts';
import { planHistory } from './history.ts';
import { planLeftovers, planReplacedIterations } from './leftovers.ts';
import { CollectionPlan, type CollectionPorts } from './plan.ts';
import { noJobToRetireError, countUnfinishedItems, planFence, planRetired } from './retirement.ts';
import { planStages } from './stages.ts';
import { survey, type Survey } from './survey.ts';
import type { StoreCollection } from './store-collection.ts';

const REPORTED_ACTIONS_MAX = 100_000;

export interface CollectionOptions {
  readonly isDry: boolean;
  /** Permanently removes the job's coordination state (retirement.ts). */
  readonly retire: boolean;
  /** Removes stored `iterate` states that a different program has since replaced. */
  readonly replaced?: boolean;
  /** Retires the job even if items are left. */
  readonly unfinished: boolean;
  /** How long to watch for heartbeats. Default: the job's member TTL. */
  readonly memberTtlMs?: number | undefined;
  /** The collection stops after removing this many files, or after `durationMsMax`. */
  readonly filesMax?: number | undefined;
  readonly durationMsMax?: number | undefined;
  /** If omitted, results are neither measured nor removed. */
  readonly store?: StoreCollection;
}

const planCollection = (plan: CollectionPlan, found: Survey, options: CollectionOptions): void => {
  const { retire, unfinished, replaced = false } = options;
  const fence = retire ? planFence(plan, found, unfinished) : null;
  const retired = planRetired(plan, found, { fence, hasSubmissions: retire });
  if (found.live.length === 0) planStages(plan, found, retired);
  planLeftovers(plan, found, fence);
  if (replaced && !retire && found.job !== null && found.live.length === 0)
    planReplacedIterations(plan, found.job.view.epoch);
  // After an interrupted --retire the job no longer exists, but repeating the command must still
  // remove the remaining files.
  const hasRetirementWork = found.views.length > 0 && plan.actions.length > 0;
  if (retire && !hasRetirementWork) throw noJobToRetireError(plan.ports.directory);
  planHistory(plan, found, fence !== null);
};

/**
 * Resolves to a report of what was removed, or would be in a dry run. Throws E_IN_USE, E_NO_CLOBBER
 * or E_DIRECTORY if the job may not be retired.
 */
export const collectGarbage = async (
  ports: CollectionPorts,
  options: CollectionOptions,
): Promise<Collection> => {
  const { isDry, filesMax = Infinity, durationMsMax = Infinity } = options;
  const found = await survey(ports, options.memberTtlMs ?? null);
  const bounds = { filesMax, secondsMax: durationMsMax / 1000 };
  const budget = new CollectionBudget(bounds, () => ports.clock.now());
  const plan = new CollectionPlan(ports, budget);
  planCollection(plan, found, options);
  await options.store?.perform(found, budget);
  if (!isDry) await plan.perform();
  const committing =
    found.ledger?.states.reduce((sum, shard) => sum + shard.committing.size, 0) ?? 0;
  const record: Collection = {
    schema: 'flockstep-collection-v1',
    exitCode: budget.exitCode,
    dryRun: isDry,
    live: found.live.length,
    epoch: found.job?.view.epoch ?? '',
    open: found.ledger === null ? null : countUnfinishedItems(found.ledger.states),
    ...(committing > 0 && { committing }),
    actions: plan.actions
      .slice(0, REPORTED_ACTIONS_MAX)
      .map(({ kind, path }) => ({ kind, path: printable(path) })),
    removed: budget.removed,
    budgetEnded: budget.ended,
    failures: budget.failures.map(({ path, text }) => ({
      path: printable(path),
      text: printable(text),
    })),
    ...(await options.store?.summarizeUsage()),
  };
  assertValid(record, COLLECTION);
  return record;
};
