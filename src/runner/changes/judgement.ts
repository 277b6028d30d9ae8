/**
 * Determines which results of a job are outdated or lost. Runs, dry runs and read-only commands all
 * use `evaluateResults`.
 */
import type { FaultOfMade, PathsNow } from '../../base/ports/inputs.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import type { LostAttempts, StorePort } from '../../base/ports/store.ts';
import { decodeFailure } from '../../base/records/items/accepted-ends.ts';
import type { RerunVerdict } from '../ledger/rules/rerun-verdict.ts';
import type { FinishedFacts, Misfits } from './rules/finished.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import { misfitOf, type LineLimits } from './rules/line-limits.ts';
import {
  jobRevisionOf,
  type JobRevision,
  type RevisionRequest,
} from '../ledger/rules/revisions.ts';
import { changedLimits } from './limit-marks.ts';
import { finishedItems } from './lost-items.ts';
import { readVerdicts, visitEndings, type Comparison } from './verdicts.ts';
import type { JobPaths } from './rules/job-paths.ts';
import { withDeclaredLosses } from './declared-losses.ts';

type Ports = Parameters<typeof visitEndings>[0];

/** The inputs of the search for lost results. */
export interface LossSearch extends Pick<Comparison, 'until'> {
  readonly epoch: string;
  readonly files: PathsNow;
  /** All revisions (versions of the job's command). The last describes the current command line. */
  readonly revisions: readonly RevisionRequest[];
  /** If this is undefined, stored results are not checked for losses. */
  readonly store: Pick<StorePort, 'findLosses'> | undefined;
  /** If this is undefined, declared paths are not checked for losses. */
  readonly faultOfMade: FaultOfMade | undefined;
}

export interface Today extends LossSearch, Pick<Comparison, 'programs' | 'onAttempt'> {
  /**
   * The limits to check finished attempts against. Defaults to those of the last run. Null skips
   * the check, for jobs with their own success rules.
   */
  readonly limits?: LineLimits | null;
}

export interface Judgement extends FinishedFacts, JobRevision {
  readonly paths: JobPaths;
  readonly verdicts: Map<string, RerunVerdict>;
}

const untilOf = (states: readonly ShardState[], { until }: LossSearch): readonly number[] =>
  until ?? states.map(({ number }) => number);

const isNew = (states: readonly ShardState[], search: LossSearch): boolean =>
  untilOf(states, search).every((number) => number === 0);

export const findLosses = async (
  ports: Ports,
  states: readonly ShardState[],
  search: LossSearch,
): Promise<LostAttempts> => {
  const { epoch, store, faultOfMade } = search;
  if (isNew(states, search)) return new Map();
  const stored = await withRetry(ports.directory, async () =>
    store?.findLosses(epoch, finishedItems(states)),
  );
  if (faultOfMade === undefined) return stored ?? new Map();
  const declared = { ...search, faultOf: faultOfMade, absolute: search.files.absolute };
  return withDeclaredLosses(stored ?? new Map(), ports, states, declared);
};

const findMisfits = async (
  ports: Ports,
  states: readonly ShardState[],
  today: Today,
): Promise<Misfits> => {
  const misfits = new Map<string, { token: number; reason: string }>();
  if (today.limits === null || isNew(states, today)) return misfits;
  const limits = await changedLimits(ports, today.epoch, today.limits);
  if (limits === null) return misfits;
  await visitEndings(ports, states, untilOf(states, today), ({ ending, state }) => {
    if (state === null || state.cancelled === true) return;
    const failure = ending.reason === undefined ? undefined : decodeFailure(ending.reason);
    const reason = misfitOf({ result: ending.result, failure }, limits.today, limits.sinceMs);
    if (reason !== null) misfits.set(ending.item, { token: ending.token, reason });
  });
  return misfits;
};

export const judgeResults = async (
  ports: Ports,
  states: readonly ShardState[],
  today: Today,
): Promise<Judgement> => {
  const { revisions, files, programs, onAttempt } = today;
  const until = untilOf(states, today);
  return {
    ...jobRevisionOf(revisions),
    losses: await findLosses(ports, states, today),
    ...(await readVerdicts(ports, states, { revisions, ...files, programs, until, onAttempt })),
    misfits: await findMisfits(ports, states, today),
  };
};
