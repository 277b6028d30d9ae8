/** Adds the items of a queued job to the records of `status` and `why`. */
import { statSync } from 'node:fs';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { errnoOf } from '../../../base/errors/errors.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import type { Why } from '../../../base/records/generated/why.ts';
import type { LedgerCounts } from '../../../base/records/items/item.ts';
import { printable } from '../../../base/strings/words.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { jobCause, NO_MASTER_CAUSES } from '../../../display/text/allocations.ts';

/**
 * Replaces the item counts in `status` with those of the queued job. `counts` is null unless the
 * job is queued.
 */
export const statusWithQueued = (status: Status, counts: LedgerCounts | null): Status => {
  if (counts === null || status.state === 'running') return status;
  const hasNewWork = status.state === 'done' && counts.pending > 0;
  return { ...status, items: counts, ...(hasNewWork && { state: 'resumable', exitCode: 1 }) };
};

export interface QueuedFacts {
  readonly counts: LedgerCounts;
  /** The path of an input directory that no longer exists, or null. */
  readonly missing: string | null;
  /** The error of the last batch job, if it failed before listing the inputs; otherwise null. */
  readonly failure: string | null;
}

const isMissing = (path: string): boolean => {
  try {
    return !statSync(path).isDirectory();
  } catch (error) {
    ignoreFailure(error);
    return errnoOf(error) === 'ENOENT';
  }
};

export const readQueuedFacts = async (directory: RealDirectory): Promise<QueuedFacts | null> => {
  const queued = await QueuedJob.open(directory);
  if (queued === null) return null;
  const { submission } = queued;
  const counts = await queued.counts();
  if (submission.isClosed) return { counts, missing: null, failure: null };
  const startFailure = await submission.lastAllocationFailure();
  // Two error codes do not count as a failure to start. E_NOT_QUALIFIED means that the node failed
  // the lock proof, which `why` reports separately. After E_INTERRUPTED, the batch job is replaced
  // by a new one.
  const isStartFailure =
    startFailure !== null && !['E_NOT_QUALIFIED', 'E_INTERRUPTED'].includes(startFailure.code);
  return {
    counts,
    missing: submission.record.checked?.directories.find(isMissing) ?? null,
    failure: isStartFailure
      ? `Batch job ${startFailure.batchJob} could not start: ${startFailure.text}`
      : null,
  };
};

/**
 * Replaces the item counts in the `why` record with those of the queued job. If the job cannot
 * start, also reports that as the first cause, in place of the general ones that say only that no
 * master or allocation is left.
 */
export const whyWithQueued = (given: Why, facts: QueuedFacts | null): Why => {
  if (facts === null) return given;
  const { counts, missing, failure } = facts;
  const why = { ...given, items: counts };
  const text = missing === null ? failure : `The input directory ${missing} no longer exists`;
  if (text === null) return why;
  const others = why.causes.filter(({ cause }) => !NO_MASTER_CAUSES.has(cause));
  const isWaiting = others.some(({ cause }) => cause === 'queued');
  const remedy =
    missing !== null && isWaiting
      ? 'Restore it before a node starts, or run `flockstep stop`.'
      : `${missing === null ? 'Fix the cause' : 'Restore it or change --input,'} and submit again.`;
  const kind = isWaiting ? 'never-starts' : 'allocations-ended';
  const cause = jobCause(kind, `${printable(text).replace(/\.$/, '')}.`, remedy);
  const rest = others.filter((each) => each.cause !== 'allocations-ended');
  return { ...why, exitCode: 1, causes: [cause, ...rest] };
};
