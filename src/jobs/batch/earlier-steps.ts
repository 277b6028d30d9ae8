/**
 * Determines what the batch jobs of a pipeline step must wait for. Where possible, they are queued
 * at once, with a dependency on the batch jobs of the upstream steps. This works only if the batch
 * system starts a dependent job regardless of whether its dependency succeeded, failed or was
 * cancelled. Otherwise nothing is queued yet, and the upstream step submits the batch jobs later
 * (later-steps.ts).
 */
import type { RealDirectory } from '../../host/fs/directory.ts';
import { findJob } from '../reader/open.ts';
import { followLink, type StepRecord } from '../reader/step-record.ts';
import type { Submission } from '../../base/records/record-kinds.ts';
import type { BatchSystem } from './batch-system.ts';
import type { TicketLog } from './tickets.ts';

/**
 * The ids of the batch jobs that must end first. Null if an upstream step is unfinished but has no
 * batch job to depend on.
 */
export type AwaitedJobs = readonly string[] | null;

/**
 * The parts of a submission (the stored state of one `flockstep submit`) that are needed to order
 * steps.
 */
interface SubmittedStep {
  readonly directory: RealDirectory;
  readonly record: Submission;
  readonly system: BatchSystem;
  readonly tickets: TicketLog;
  /** True once no more of its batch jobs may start. */
  readonly isClosed: boolean;
  /** The record that lists the step's upstream jobs, or null if it has none. */
  step(): Promise<StepRecord | null>;
  /** The upstream batch jobs that this step must wait for. */
  awaited(): Promise<AwaitedJobs>;
  isPaused(): Promise<boolean>;
  /** Whether some of its batch jobs have been deferred and have yet to be submitted. */
  isOwedNodes(): Promise<boolean>;
  /** Whether masters from outside this submission have run the job more recently. */
  isOvertaken(): Promise<boolean>;
}

/**
 * Returns the batch jobs to wait for in one upstream job. `directory` is that job's coordination
 * directory, and `upstream` is its latest submission, if any. The last argument is the step that
 * waits.
 */
const findAwaitedJobs = async (
  directory: RealDirectory,
  upstream: SubmittedStep | null,
  { record }: SubmittedStep,
): Promise<AwaitedJobs> => {
  if (upstream?.isClosed === false) {
    if (await upstream.isPaused()) return null;
    const jobs = await upstream.system.queue(upstream.record);
    if (jobs.length > 0 && upstream.system.losesDependents === true) return null;
    const isSameQueue = (['system', 'cluster', 'user'] as const).every(
      (key) => upstream.record[key] === record[key],
    );
    // Do not depend on a stuck batch job: it will never start, so the dependency would never be
    // satisfied.
    const ids = jobs.filter(({ isStuck }) => !isStuck).map(({ id }) => id);
    if (jobs.length > 0)
      return ids.length > 0 && isSameQueue && (await upstream.awaited()) !== null ? ids : null;
    if (upstream.tickets.isSubmitting || (await upstream.isOwedNodes())) return null;
  }
  if (upstream !== null && !(await upstream.isOvertaken())) return [];
  // The upstream job was never submitted, or has since been run in another way. There is no batch
  // job to depend on, so defer this step while any of its masters is alive.
  const liveness = await (await findJob(directory))?.members();
  return liveness?.members.some(({ alive }) => alive) === true ? null : [];
};

/**
 * Collects the batch jobs to wait for. Throws E_BATCH. A missing upstream job is skipped here, and
 * reported later by this step's master.
 */
export const findBatchDependencies = async (
  submission: SubmittedStep,
  open: (directory: RealDirectory) => Promise<SubmittedStep | null>,
): Promise<AwaitedJobs> => {
  const ids: string[] = [];
  for (const link of (await submission.step())?.from ?? []) {
    const directory = followLink(submission.directory, link);
    const awaited =
      directory === null ? [] : await findAwaitedJobs(directory, await open(directory), submission);
    if (awaited === null) return null;
    ids.push(...awaited);
  }
  return ids;
};
