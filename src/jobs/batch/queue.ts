/**
 * What the batch system says about a submission, for `status`, `top`, `why` and `wait`.
 *
 * Its controller serves the whole cluster, so readers share each answer through a file, and ask
 * nothing once the submission has ended. A reader without write access asks by itself.
 */
import type { RealDirectory } from '../../host/fs/directory.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { isFlockstepError } from '../../base/errors/errors.ts';
import type { Status } from '../../base/records/generated/status.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { QUEUE } from '../../base/records/record-kinds.ts';
import { MEMORY_REMEDY } from '../../base/strings/error-text.ts';
import { printable } from '../../base/strings/words.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { SUSPENDED, type BatchJob } from './batch-system.ts';
import { ALLOCATION_LOGS, StoredSubmission } from './submission.ts';

type Allocations = NonNullable<Status['allocations']>;

const SHARED_MS = 10_000;
/** Leaves room for the remedy in an error message. */
const CAUSE_CHARACTERS_MAX = 300;
/** `wait` asks twice a second, and a job may have had thousands of nodes. */
const LOGS_READ_MAX = 8;

const sharedAnswer = (submission: StoredSubmission, ageMsMax: number): BatchJob[] | null => {
  const { directory } = submission;
  const path = submission.path('queue');
  const file = directory.examine(path, RECORD_BYTES_MAX);
  const isRecent = file.kind === 'bytes' && Math.abs(file.ageMs ?? Infinity) < ageMsMax;
  const opened = isRecent ? readRecordOnce(directory, path, QUEUE) : null;
  // Readers conclude from an empty queue that the job has ended, so they never reuse such an answer.
  return opened?.ok === true && opened.value.jobs.length > 0 ? opened.value.jobs : null;
};

/** Throws E_BATCH. With an age of 0 it always asks. */
export const queueOf = async (
  submission: StoredSubmission,
  ageMsMax = SHARED_MS,
): Promise<BatchJob[]> => {
  const shared = sharedAnswer(submission, ageMsMax);
  if (shared !== null) return shared;
  const jobs = await submission.system.queue(submission.record);
  await submission.directory
    .replace(submission.path('queue'), sealRecord({ schema: QUEUE.schema, jobs }))
    .catch(ignoreFailure);
  return jobs;
};

/** Makes the next reader ask, because the queue has just been changed. */
export const forgetQueue = (submission: StoredSubmission): Promise<void> =>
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
      ? '`flockstep resume` retries. A successor is submitted while its batch job still runs, ' +
        'so keep --nodes below that limit'
      : '`flockstep resume` on a login node retries';
  return `the last one was refused: ${printable(cause).slice(0, CAUSE_CHARACTERS_MAX)}; ${remedy}`;
};

/** A master that is killed for its memory records nothing, so only the batch system knows. */
const outOfMemoryText = async (submission: StoredSubmission): Promise<string | null> => {
  const { system, record, tickets } = submission;
  for (const { id } of (await tickets.read()).open.slice(-LOGS_READ_MAX))
    if (id !== null && (await system.ranOutOfMemory?.(record, id)) === true)
      return `batch job ${printable(id)} exceeded its memory limit in ${system.name}; ${MEMORY_REMEDY}`;
  return null;
};

const lastEndText = async (submission: StoredSubmission): Promise<string> => {
  if (await submission.isPaused())
    return 'the job is paused, and `flockstep resume` asks for them again';
  const refusal = await submission.lastRefusal();
  if (refusal !== null) return refusalText(submission, refusal.text);
  const end = await submission.lastEndOfStart();
  if (end !== null) return printable(`batch job ${end.batchJob}: ${end.text}`);
  return (
    (await outOfMemoryText(submission)) ??
    'they were cancelled, or ended before a master could record why ' +
      `(see ${ALLOCATION_LOGS}/ in the output directory, which the nodes must share)`
  );
};

const isDeferred = async (submission: StoredSubmission): Promise<boolean> =>
  ((await submission.step())?.from.length ?? 0) > 0 &&
  (await submission.isOwedNodes()) &&
  !(await submission.isPaused()) &&
  (await submission.lastRefusal()) === null;

export const allocationsOf = async (
  submission: StoredSubmission,
  ageMsMax?: number,
): Promise<Allocations> => {
  const { name } = submission.system;
  try {
    const jobs = await queueOf(submission, ageMsMax);
    const summary = summaryOf(name, jobs);
    if (jobs.length === 0 && (await isDeferred(submission)))
      return {
        ...summary,
        isDeferred: true,
        lastEnd: 'the earlier step has not asked for them; `flockstep resume` does',
      };
    if (jobs.length === 0) return { ...summary, lastEnd: await lastEndText(submission) };
    const refused = await submission.lastEndOfStart('E_NOT_QUALIFIED');
    return refused === null ? summary : { ...summary, refusal: printable(refused.text) };
  } catch (error) {
    if (!isFlockstepError(error) || error.code !== 'E_BATCH') throw error;
    return { ...summaryOf(name, []), trouble: error.message };
  }
};

/** Null unless a submission is open. */
export const readAllocations = async (directory: RealDirectory): Promise<Allocations | null> => {
  const submission = await StoredSubmission.open(directory);
  return submission === null || submission.isClosed ? null : allocationsOf(submission);
};

/** Why the last submission has ended before any of its masters began, or ''. */
export const readEarlyEnd = async (directory: RealDirectory): Promise<string> => {
  const submission = await StoredSubmission.open(directory);
  const end = await submission?.readEnd();
  if (!submission || !end || end.code === '' || submission.foundedViews.length > 0) return '';
  return (await submission.isOvertaken()) ? '' : printable(end.text);
};
