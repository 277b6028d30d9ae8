/** Lists and cancels LSF batch jobs. */
import type { FlockstepError } from '../../../base/errors/errors.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import {
  SUSPENDED,
  type BatchJobSelector,
  type BatchSystem,
  type QueueWait,
} from '../batch-system.ts';
import { runLsfCommand } from './lsf-commands.ts';
import { batchError, REQUEST_TIMEOUT_MS, lookUpUserName, sanitizeQueueReason } from '../program.ts';

/**
 * The states of a job that has ended. ZOMBI means that it was cancelled while its host was down or
 * unreachable.
 */
const ENDED = /^(DONE|EXIT|ZOMBI)$/;
const WAITING = /^(PEND|PSUSP|WAIT|PROV)$/;

/**
 * Runs a command, ignoring a nonzero exit status if all of its error lines match `absent` (no such
 * job).
 */
const runIgnoringAbsentJobs = (
  command: string[],
  absent: RegExp,
  timeoutMs?: number,
): Promise<string[]> =>
  runLsfCommand(command, timeoutMs).catch((error: FlockstepError) => {
    const { status = null, lines = [], stderr = '' } = error.details;
    const causes = stderr.split('\n').filter((line) => line.trim() !== '');
    const isAbsence = causes.length > 0 && causes.every((line) => absent.test(line));
    if (status === null || !isAbsence) throw error;
    return [...lines];
  });

const bjobs = (words: readonly string[]): Promise<string[]> =>
  runIgnoringAbsentJobs(['bjobs', ...words], /^(Job <.*> is not found|No .*job found)/);

const userFilterOf = async ({ user }: BatchJobSelector): Promise<string[]> =>
  user === process.getuid?.() ? [] : ['-u', await lookUpUserName(user)];

interface ListedJob {
  readonly id: string;
  readonly status: string;
  readonly name: string;
}

const listJobs = async (filter: readonly string[]): Promise<ListedJob[]> =>
  (await bjobs(['-o', 'jobid stat job_name', ...filter])).flatMap((line) => {
    const [, id, status = '', name = ''] = /^([0-9]+) +([A-Z]+) +(.*?) *$/.exec(line) ?? [];
    return id === undefined || ENDED.test(status) ? [] : [{ id, status, name }];
  });

/**
 * Maps the ids of waiting jobs to their pending reasons. bjobs prints one reason per line, followed
 * by an empty line.
 */
const reasonsOf = async (filter: readonly string[]): Promise<Map<string, string>> => {
  const text = (await bjobs(['-UF', '-p', ...filter])).join('\n');
  const reasons = text.split(/^(?=Job <)/m).map((job): [string, string] => {
    const [, lines = ''] = /^ *PENDING REASONS:\n((?:.*;[ ]*(?:\n|$))*)/m.exec(job) ?? [];
    const each = lines.split(';').map((reason) => reason.trim());
    return [/^Job <([0-9]+)/.exec(job)?.[1] ?? '', each.filter(Boolean).join('; ')];
  });
  return new Map(reasons);
};

const waitOf = (reasons: string): QueueWait => {
  const reason = sanitizeQueueReason(reasons);
  return /invalid or never satisfied/.test(reasons)
    ? { reason, isStuck: true, remedy: 'Submit again without that dependency.' }
    : { reason, isStuck: false };
};

/**
 * Throws if the batch jobs belong to another user and LSF may hide them. With SECURE_JOB_INFO_LEVEL
 * from 2 to 4, it can silently omit other users' jobs.
 */
const requireVisible = async ({ user }: BatchJobSelector): Promise<void> => {
  if (user === process.getuid?.()) return;
  const lines = await runLsfCommand(['bparams', '-a']).catch(onFailure([]));
  if (!lines.some((line) => /SECURE_JOB_INFO_LEVEL *= *[2-4]/.test(line))) return;
  throw batchError(
    'the batch jobs belong to another user, and the SECURE_JOB_INFO_LEVEL setting may hide them',
  );
};

export const readLsfQueue: BatchSystem['queue'] = async (jobs) => {
  const filter = [...(await userFilterOf(jobs)), '-J', jobs.name];
  const live = await listJobs(filter);
  if (live.length === 0) await requireVisible(jobs);
  const isAnyWaiting = live.some(({ status }) => WAITING.test(status));
  const reasons = isAnyWaiting ? await reasonsOf(filter).catch(onFailure(null)) : null;
  return live.map(({ id, status }) => {
    if (WAITING.test(status))
      return { id, state: 'waiting', ...waitOf(reasons?.get(id) ?? ''), startsAt: '' };
    const reason = /^[SU]SUSP$/.test(status) ? SUSPENDED : '';
    return { id, state: 'running', reason, isStuck: false, startsAt: '' };
  });
};

export const readLsfUserQueue: BatchSystem['queueOfUser'] = async (jobs) =>
  (await listJobs(await userFilterOf(jobs))).map(({ id, name }) => ({ id, name }));

const CANCELLED_MESSAGE = /already finished|No matching job found|Operation is in progress/;

export const cancelLsfJobs: BatchSystem['cancel'] = async (_jobs, ids) => {
  // Without an id, bkill would choose a job by itself.
  if (ids.length > 0)
    await runIgnoringAbsentJobs(['bkill', ...ids], CANCELLED_MESSAGE, REQUEST_TIMEOUT_MS);
};
