/**
 * What the batch jobs of a step wait for. Where they can, they wait in the queue behind those of the
 * earlier steps, if the batch system releases them however those end. Otherwise the step has no
 * batch job, and the earlier step asks for them later (later-steps.ts).
 */
import type { RealDirectory } from '../../host/fs/directory.ts';
import { findJob } from '../reader/open.ts';
import { followLink, type StepRecord } from '../reader/step-record.ts';
import type { Submission } from '../../base/records/record-kinds.ts';
import type { BatchSystem } from './batch-system.ts';
import type { TicketLog } from './tickets.ts';

/** The ids of the batch jobs that must end first. Null if an earlier step goes on without any. */
export type AwaitedJobs = readonly string[] | null;

/** A submission, as far as the order of steps depends on it. */
interface SubmittedStep {
  readonly directory: RealDirectory;
  readonly record: Submission;
  readonly system: BatchSystem;
  readonly tickets: TicketLog;
  readonly isClosed: boolean;
  step(): Promise<StepRecord | null>;
  awaited(): Promise<AwaitedJobs>;
  isPaused(): Promise<boolean>;
  isOwedNodes(): Promise<boolean>;
  isOvertaken(): Promise<boolean>;
}

const awaitedIn = async (
  directory: RealDirectory,
  earlier: SubmittedStep | null,
  { record }: SubmittedStep,
): Promise<AwaitedJobs> => {
  if (earlier?.isClosed === false) {
    if (await earlier.isPaused()) return null;
    const jobs = await earlier.system.queue(earlier.record);
    if (jobs.length > 0 && earlier.system.losesDependents === true) return null;
    const isSameQueue = (['system', 'cluster', 'user'] as const).every(
      (key) => earlier.record[key] === record[key],
    );
    // A batch job that never starts never ends either.
    const ids = jobs.filter(({ isStuck }) => !isStuck).map(({ id }) => id);
    if (jobs.length > 0)
      return ids.length > 0 && isSameQueue && (await earlier.awaited()) !== null ? ids : null;
    if (earlier.tickets.isSubmitting || (await earlier.isOwedNodes())) return null;
  }
  if (earlier !== null && !(await earlier.isOvertaken())) return [];
  const liveness = await (await findJob(directory))?.members();
  return liveness?.members.some(({ alive }) => alive) === true ? null : [];
};

/** Throws E_BATCH. A job that is gone is not awaited: the step's master reports it. */
export const awaitedBy = async (
  submission: SubmittedStep,
  open: (directory: RealDirectory) => Promise<SubmittedStep | null>,
): Promise<AwaitedJobs> => {
  const ids: string[] = [];
  for (const link of (await submission.step())?.from ?? []) {
    const directory = followLink(submission.directory, link);
    const awaited =
      directory === null ? [] : await awaitedIn(directory, await open(directory), submission);
    if (awaited === null) return null;
    ids.push(...awaited);
  }
  return ids;
};
