/**
 * What the batch jobs of a step wait for. Where they can, they wait in the queue behind those of the
 * earlier steps, because the batch system releases them however those end. Otherwise the step has no
 * batch job, and the earlier step asks for them later (later-steps.ts).
 */
import type { RealDirectory } from '../fs/directory.ts';
import { findJob } from '../job/open.ts';
import { followLink } from '../job/step-record.ts';
import type { StoredSubmission } from './submission.ts';

/** The ids of the batch jobs that must end first. Null if an earlier step goes on without any. */
export type Awaited = readonly string[] | null;

const awaitedIn = async (
  directory: RealDirectory,
  earlier: StoredSubmission | null,
  { record }: StoredSubmission,
): Promise<Awaited> => {
  if (earlier?.isClosed === false) {
    if (await earlier.isPaused()) return null;
    const jobs = await earlier.system.queue(earlier.record);
    const isSameQueue = (['system', 'cluster', 'user'] as const).every(
      (key) => earlier.record[key] === record[key],
    );
    if (jobs.length > 0)
      return isSameQueue && (await earlier.awaited()) !== null ? jobs.map(({ id }) => id) : null;
    if (earlier.tickets.isSubmitting || (await earlier.isOwedNodes())) return null;
  }
  if (earlier !== null && !(await earlier.isOvertaken())) return [];
  const liveness = await (await findJob(directory))?.members();
  return liveness?.members.some(({ alive }) => alive) === true ? null : [];
};

/** Throws E_BATCH. A job that is gone is not awaited: the step's master reports it. */
export const awaitedBy = async (
  submission: StoredSubmission,
  open: (directory: RealDirectory) => Promise<StoredSubmission | null>,
): Promise<Awaited> => {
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
