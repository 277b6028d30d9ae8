/**
 * Determines whether a job may still produce results, and whether its ledger reflects its latest
 * inputs. A pipeline step uses this to decide whether to keep waiting for an upstream job.
 */
import { allocationsOf } from '../batch/queue.ts';
import { StoredSubmission } from '../batch/submission.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { findJob, type JobReader } from '../reader/open.ts';
import { readState, type JobState } from '../reader/state.ts';
import { followLink } from '../reader/step-record.ts';
import { arrivedMasters } from '../reader/why/masters.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { hasMasterExited } from '../../coordinator/members/rules/register.ts';

export interface JobActivity {
  /** `stuck`: its batch jobs can never start. `missing`: the directory holds no job. */
  readonly kind: 'running' | 'queued' | 'paused' | 'stuck' | 'ended' | 'missing';
  /** False while the ledger still has the previous run's selection. */
  readonly isCurrent: boolean;
  /**
   * An opaque version string. It changes with each new view, each `flockstep submit`, and each
   * request that affects items.
   */
  readonly position: string;
  /** Null, like `state`, if no run has started the job. */
  readonly job: JobReader | null;
  readonly state: JobState | null;
  /** What `flockstep submit` has stored. Null if the job was never submitted. */
  readonly submission: StoredSubmission | null;
}

/**
 * How long to cache the batch system's queue listing. This can be long, because the end of a job is
 * usually visible in its own files.
 */
const QUEUE_CACHE_MS = 30_000;

export const isJobActive = ({ kind }: Pick<JobActivity, 'kind'>): boolean =>
  kind === 'running' || kind === 'queued' || kind === 'paused';

/**
 * Whether `flockstep submit` has given the job inputs that no master has started to list, so that
 * the ledger does not reflect them yet.
 */
const hasUnlistedInputs = async (
  submission: StoredSubmission,
  job: JobReader | null,
): Promise<boolean> => {
  const { checked } = submission.record;
  if (checked === undefined || job === null) return false;
  if ((await lastSelection(job.directory, job.view.epoch)).selection > checked.view) return false;
  if (!submission.isClosed) return true;
  return submission.isUnlisted || (await submission.readEnd())?.code !== '';
};

/**
 * Classifies a submitted job that has no running master, from the batch system's queue. An empty
 * queue does not always mean that the job has ended, because a step may be waiting for an upstream
 * step to submit its batch jobs. It then counts as queued while any upstream step is active.
 */
const kindInQueue = async (submission: StoredSubmission): Promise<JobActivity['kind']> => {
  if (await submission.isPaused()) return 'paused';
  const { running, waiting, reasons, trouble } = await allocationsOf(submission, QUEUE_CACHE_MS);
  if (running === 0 && waiting > 0 && reasons.every(({ isStuck }) => isStuck)) return 'stuck';
  if (running + waiting > 0 || trouble !== undefined || submission.tickets.isSubmitting)
    return 'queued';
  if (!(await submission.isOwedNodes())) return 'ended';
  for (const link of (await submission.step())?.from ?? []) {
    const earlier = followLink(submission.directory, link);
    if (earlier !== null && isJobActive(await readActivity(earlier))) return 'queued';
  }
  return 'ended';
};

/**
 * Whether some master has not recorded its exit. If it stalled before listing its inputs, the
 * ledger still reflects the previous run.
 */
export const hasUnendedMaster = (state: JobState | null): boolean =>
  state?.masters.some((master) => master.lifecycle !== null && !hasMasterExited(master)) === true;

/**
 * Caches the states of inactive jobs by coordination directory, because computing one may require
 * reading the whole ledger.
 */
const inactiveStates = new Map<string, { readonly position: string; readonly state: JobState }>();

const stateAt = async (job: JobReader, position: string): Promise<JobState> => {
  const known = inactiveStates.get(job.directory.root);
  if (known?.position === position) return known.state;
  const state = await readState(job.withoutCache());
  const haveAllExited = state.masters.every(hasMasterExited);
  if (haveAllExited && !state.isIncomplete)
    inactiveStates.set(job.directory.root, { position, state });
  return state;
};

export const readActivity = async (directory: RealDirectory): Promise<JobActivity> => {
  const submission = await StoredSubmission.open(directory);
  const job = await findJob(directory);
  const request = (await job?.requests())?.lastOnItems ?? 0;
  const position = `${job?.view.digest ?? 0} ${request} ${submission?.record.digest ?? 0}`;
  const state = job === null ? null : await stateAt(job, position);
  const isCurrent = submission === null || !(await hasUnlistedInputs(submission, job));
  const found = { job, state, submission, position, isCurrent };
  if (state?.phase === 'running') {
    // The root master starts the run's selection before it publishes its first progress report
    // (`activity`). Once there is such a report, the ledger therefore has this run's selection.
    const hasStartedSelection = state.masters.some(({ activity }) => activity !== null);
    const kind = state.isPaused === true ? 'paused' : 'running';
    return { ...found, kind, isCurrent: isCurrent && hasStartedSelection };
  }
  const kind = submission?.isClosed === false ? await kindInQueue(submission) : 'ended';
  if (kind !== 'ended') return { ...found, kind };
  const isStarting =
    (await arrivedMasters(directory, job?.view ?? null)).length > 0 ||
    (await findJob(directory))?.view.digest !== job?.view.digest;
  if (isStarting) return { ...found, kind: 'running', isCurrent: false };
  return { ...found, kind: job === null && submission === null ? 'missing' : 'ended' };
};
