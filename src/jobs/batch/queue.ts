/**
 * Queries the batch system for the batch jobs of a submission (one `flockstep submit`), for
 * `status`, `top`, `why` and `wait`.
 *
 * The batch system's controller serves the whole cluster. To limit the load, these commands share
 * each response through a cache file, and stop querying once the submission has ended. A process
 * without write access cannot refresh the cache, and makes its own queries.
 */
import type { RealDirectory } from '../../host/fs/directory.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { isFlockstepError } from '../../base/errors/errors.ts';
import type { Status } from '../../base/records/generated/status.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { QUEUE } from '../../base/records/record-kinds.ts';
import { outOfMemoryMessage } from '../../base/strings/error-text.ts';
import { printable } from '../../base/strings/words.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { SUSPENDED, type BatchJob } from './batch-system.ts';
import { ALLOCATION_LOGS, StoredSubmission } from './submission.ts';

type Allocations = NonNullable<Status['allocations']>;

/** How long a cached response is used by default. */
const CACHE_AGE_MS_MAX = 10_000;
/**
 * The batch system's error text is truncated to this length, so that our advice still fits in the
 * message after it.
 */
const CAUSE_CHARACTERS_MAX = 300;
/**
 * Limits the batch jobs checked for out-of-memory kills, because `wait` polls twice a second and a
 * job may have used thousands of nodes.
 */
const LOGS_READ_MAX = 8;

const readCachedQueue = (submission: StoredSubmission, ageMsMax: number): BatchJob[] | null => {
  const { directory } = submission;
  const path = submission.path('queue');
  const file = directory.examine(path, RECORD_BYTES_MAX);
  const isRecent = file.kind === 'bytes' && Math.abs(file.ageMs ?? Infinity) < ageMsMax;
  const opened = isRecent ? readRecordOnce(directory, path, QUEUE) : null;
  // Never use a cached empty queue, because callers take an empty queue to mean that the job has
  // ended.
  return opened?.ok === true && opened.value.jobs.length > 0 ? opened.value.jobs : null;
};

/**
 * Returns the batch jobs, from the cache if it is newer than `ageMsMax`. Pass 0 to bypass the
 * cache. Throws E_BATCH.
 */
export const queryBatchQueue = async (
  submission: StoredSubmission,
  ageMsMax = CACHE_AGE_MS_MAX,
): Promise<BatchJob[]> => {
  const cached = readCachedQueue(submission, ageMsMax);
  if (cached !== null) return cached;
  const jobs = await submission.system.queue(submission.record);
  await submission.directory
    .replace(submission.path('queue'), sealRecord({ schema: QUEUE.schema, jobs }))
    .catch(ignoreFailure);
  return jobs;
};

/** Invalidates the cache. Call this after changing the queue. */
export const invalidateQueueCache = (submission: StoredSubmission): Promise<void> =>
  submission.directory.remove(submission.path('queue')).catch(ignoreFailure);

export const summaryOf = (system: string, jobs: readonly BatchJob[]): Allocations => {
  const waiting = jobs.filter(({ state }) => state === 'waiting');
  const reasons = new Map<string, Allocations['reasons'][number]>();
  for (const { reason, isStuck, remedy } of waiting) {
    const key = `${isStuck} ${reason}`;
    const count = 1 + (reasons.get(key)?.count ?? 0);
    reasons.set(key, { reason, isStuck, count, ...(remedy === undefined ? {} : { remedy }) });
  }
  const [startsAt] = waiting.flatMap((job) => job.startsAt || []).toSorted();
  const suspended = jobs.filter(
    ({ state, reason }) => state === 'running' && reason === SUSPENDED,
  ).length;
  return {
    system,
    running: jobs.length - waiting.length,
    ...(suspended > 0 && { suspended }),
    waiting: waiting.length,
    reasons: [...reasons.values()].toSorted((a, b) => b.count - a.count),
    ...(startsAt === undefined ? {} : { startsAt }),
  };
};

const refusalText = ({ system }: StoredSubmission, cause: string): string => {
  const remedy =
    system.refusalKind(cause) === 'job-limit'
      ? 'Replacements count towards your batch job limit, so keep --nodes below it. ' +
        'To retry, run `flockstep resume`'
      : 'Compute nodes may not be allowed to submit; to retry, run `flockstep resume` on a ' +
        'login node';
  return (
    `the next batch job could not be submitted to ${system.name} ` +
    `(${printable(cause).slice(0, CAUSE_CHARACTERS_MAX)}). ${remedy}`
  );
};

/**
 * Asks the batch system about out-of-memory kills, because a master killed that way cannot record
 * the cause itself.
 */
const outOfMemoryText = async (submission: StoredSubmission): Promise<string | null> => {
  const { system, record, tickets } = submission;
  for (const { id } of (await tickets.read()).open.slice(-LOGS_READ_MAX))
    if (id !== null && (await system.ranOutOfMemory?.(record, id)) === true)
      return outOfMemoryMessage(printable(id), system.name);
  return null;
};

/** Explains to the user why an unfinished submission has no batch jobs in the queue. */
const explainEmptyQueue = async (submission: StoredSubmission): Promise<string> => {
  if (await submission.isPaused())
    return 'the job is paused; run `flockstep resume` to submit new batch jobs';
  const refusal = await submission.lastRefusal();
  if (refusal !== null) return refusalText(submission, refusal.text);
  const end = await submission.lastAllocationFailure();
  if (end !== null) return printable(`batch job ${end.batchJob}: ${end.text}`);
  return (
    (await outOfMemoryText(submission)) ??
    'the batch jobs were cancelled or ended unexpectedly. ' +
      `Their logs are in the output directory, under ${ALLOCATION_LOGS}/; if there are no logs, ` +
      'check that the compute nodes can access the output directory'
  );
};

/** Whether this is a pipeline step whose batch jobs an upstream step has yet to submit. */
const isDeferred = async (submission: StoredSubmission): Promise<boolean> =>
  ((await submission.step())?.from.length ?? 0) > 0 &&
  (await submission.isOwedNodes()) &&
  !(await submission.isPaused()) &&
  (await submission.lastRefusal()) === null;

/**
 * Summarizes the submission's batch jobs. If the batch system cannot be queried, the error is
 * returned in `trouble`.
 */
export const allocationsOf = async (
  submission: StoredSubmission,
  ageMsMax?: number,
): Promise<Allocations> => {
  const { name } = submission.system;
  try {
    const jobs = await queryBatchQueue(submission, ageMsMax);
    const summary = summaryOf(name, jobs);
    if (jobs.length === 0 && (await isDeferred(submission)))
      return {
        ...summary,
        isDeferred: true,
        lastEnd:
          'the earlier step has not submitted batch jobs for it; run `flockstep resume` to submit them',
      };
    if (jobs.length === 0) return { ...summary, lastEnd: await explainEmptyQueue(submission) };
    // Also report a node that was turned away because its file system failed the lock proof.
    const refused = await submission.lastAllocationFailure('E_NOT_QUALIFIED');
    return refused === null ? summary : { ...summary, refusal: printable(refused.text) };
  } catch (error) {
    if (!isFlockstepError(error) || error.code !== 'E_BATCH') throw error;
    return { ...summaryOf(name, []), trouble: error.message };
  }
};

/**
 * Summarizes the job's batch jobs. Null if the job was never submitted, or its last submission has
 * ended.
 */
export const readAllocations = async (directory: RealDirectory): Promise<Allocations | null> => {
  const submission = await StoredSubmission.open(directory);
  return submission === null || submission.isClosed ? null : allocationsOf(submission);
};

/**
 * If the last submission failed before any of its masters started, returns the reason. Otherwise
 * returns null.
 */
export const readEarlyEnd = async (directory: RealDirectory): Promise<string | null> => {
  const submission = await StoredSubmission.open(directory);
  const end = await submission?.readEnd();
  if (!submission || !end || end.code === '' || submission.foundedViews.length > 0) return null;
  return (await submission.isOvertaken()) ? null : printable(end.text);
};
