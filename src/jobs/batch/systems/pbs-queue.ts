/**
 * Lists and cancels PBS batch jobs. The ids come from qselect, because qstat's tables truncate ids
 * and names.
 */
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import {
  SUSPENDED,
  type BatchJob,
  type BatchJobSelector,
  type BatchSystem,
  type QueueWait,
} from '../batch-system.ts';
import {
  addressOf,
  runPbsCommand,
  queryLiveJobs,
  parsePbsObjects,
  type PbsAttributes,
} from './pbs-commands.ts';
import { batchError, REQUEST_TIMEOUT_MS, lookUpUserName, sanitizeQueueReason } from '../program.ts';

export const JOB_ID = /^[0-9]+(\.[\w.-]+)?$/;
/**
 * The substates of a job that is being requeued: JOB_SUBSTATE_RERUN to JOB_SUBSTATE_RERUN3 in PBS's
 * job.h.
 */
const RERUN_SUBSTATE = /^6[0-3]$/;

export const isRerun = (job: PbsAttributes): boolean =>
  RERUN_SUBSTATE.test(job.get('substate') ?? '');

/**
 * Returns the user who deleted the job, if any. After qdel, a job stays in state R until its
 * processes exit, and only its comment shows the deletion (req_delete.c).
 */
export const deleterOf = (job: PbsAttributes): string | undefined =>
  / and terminated by (\S+)$/.exec(job.get('comment') ?? '')?.[1];

export const pbsStateOf = (job: PbsAttributes): BatchJob['state'] => {
  const letter = job.get('job_state') ?? '';
  if (/^[QHWTM]$/.test(letter)) return 'waiting';
  return letter === 'E' || isRerun(job) || deleterOf(job) !== undefined ? 'ending' : 'running';
};

/** The batch jobs that must start or end before this one. */
const dependenciesOf = (job: PbsAttributes): string[] =>
  (job.get('depend') ?? '')
    .split(',')
    .filter((each) => each.startsWith('after'))
    .flatMap((each) => each.match(/(?<=:)[0-9]+(\[\d*\])?\.[^:@\\]+/g) ?? []);

/**
 * Explains why a job is waiting. `isLive` tells whether a job that it depends on is still in the
 * queue. In PBS, state W means that a job is waiting for its start time, and H that it is held.
 */
const waitOf = (job: PbsAttributes, isLive: (id: string) => boolean): QueueWait => {
  const comment = job.get('comment') ?? '';
  const letter = job.get('job_state');
  const holds = job.get('Hold_Types') ?? '';
  const awaited = dependenciesOf(job);
  if (letter === 'W') return { reason: 'start time not reached', isStuck: false };
  if (letter !== 'H')
    return {
      reason: comment.replace(/^(Not Running: |Job run at .*)/, ''),
      isStuck: comment.startsWith('Can Never Run'),
    };
  // PBS never releases a job whose dependency was deleted before it started.
  if (awaited.length > 0 && !awaited.some(isLive))
    return {
      reason: `held by a dependency on ${awaited.join(', ')}, which has left the queue`,
      isStuck: true,
      remedy: 'Submit again without that dependency.',
    };
  if (awaited.length > 0) return { reason: 'held until another batch job ends', isStuck: false };
  // A system (`s`) or password (`p`) hold with such a comment means that the server tried to start
  // the job and gave up (req_runjob.c in PBS's source).
  if (/[sp]/.test(holds) && /held|password/i.test(comment))
    return {
      reason: comment,
      isStuck: true,
      remedy: 'Ask an operator why the nodes cannot start the batch jobs, then submit again.',
    };
  return { reason: holds === 'u' ? 'held by the user' : 'held by the site', isStuck: false };
};

/**
 * Converts a local time, which qstat prints as ctime(3) does, to YYYY-MM-DDTHH:MM:SS. It is parsed
 * as UTC only so that its digits stay unchanged. Returns '' if it is missing or invalid.
 */
const localTimeIn = (text: string | undefined): string => {
  const ms = Date.parse(`${text ?? ''} UTC`);
  return text === undefined || Number.isNaN(ms) ? '' : new Date(ms).toISOString().slice(0, 19);
};

const selectJobIds = async (
  { cluster }: BatchJobSelector,
  filter: readonly string[],
): Promise<string[]> => {
  const server = cluster === undefined ? [] : ['-q', `@${cluster}`];
  const lines = await runPbsCommand(['qselect', ...filter, ...server], cluster);
  return lines.filter((line) => JOB_ID.test(line));
};

/**
 * Throws if the batch jobs belong to another user and PBS hides them. Unless query_other_jobs is
 * set, the server silently omits other users' jobs.
 */
const requireVisible = async ({ user, cluster }: BatchJobSelector): Promise<void> => {
  if (user === process.getuid?.()) return;
  const lines = await runPbsCommand(
    ['qstat', '-B', '-f', '-w', ...(cluster ? [cluster] : [])],
    cluster,
  );
  const [server] = parsePbsObjects(lines).values();
  if (server?.get('query_other_jobs') === 'True') return;
  throw batchError(
    'the batch jobs belong to another user, and are hidden because query_other_jobs is off',
  );
};

export const readPbsQueue = async (jobs: BatchJobSelector): Promise<BatchJob[]> => {
  const ids = await selectJobIds(jobs, ['-N', jobs.name]);
  if (ids.length === 0) await requireVisible(jobs);
  const live = await queryLiveJobs(ids, jobs.cluster);
  const outsideDependencies = [...new Set([...live.values()].flatMap(dependenciesOf))].filter(
    (id) => !live.has(id),
  );
  // No server is passed, because each id includes its server's name.
  const liveOutsideDependencies = await queryLiveJobs(outsideDependencies, undefined).catch(
    onFailure(null),
  );
  // A dependency may have ended since the first query and released its dependents, so query them
  // again.
  const hasEnded =
    liveOutsideDependencies !== null && liveOutsideDependencies.size < outsideDependencies.length;
  const latestJobs = hasEnded ? await queryLiveJobs([...live.keys()], jobs.cluster) : live;
  const isLive = (id: string): boolean =>
    !outsideDependencies.includes(id) || liveOutsideDependencies?.has(id) !== false;
  return [...latestJobs].map(([id, job]) => {
    const state = pbsStateOf(job);
    const isSuspended = state === 'running' && /^[SU]$/.test(job.get('job_state') ?? '');
    if (state !== 'waiting')
      return { id, state, reason: isSuspended ? SUSPENDED : '', isStuck: false, startsAt: '' };
    const wait = waitOf(job, isLive);
    const reason = sanitizeQueueReason(wait.reason.trim());
    const startsAt = localTimeIn(job.get('estimated.start_time') ?? job.get('Execution_Time'));
    return { id, state, ...wait, reason, startsAt };
  });
};

export const readPbsUserQueue: BatchSystem['queueOfUser'] = async (jobs) => {
  const user = await lookUpUserName(jobs.user);
  const live = await queryLiveJobs(await selectJobIds(jobs, ['-u', user]), jobs.cluster);
  return [...live].map(([id, job]) => ({ id, name: job.get('Job_Name') ?? '' }));
};

export const cancelPbsJobs: BatchSystem['cancel'] = async ({ cluster }, ids) => {
  let left = ids;
  // A job whose node does not answer can only be deleted by force.
  for (const force of [[], ['-W', 'force']]) {
    if (left.length === 0) return;
    const command = ['qdel', ...force, ...left.map((id) => addressOf(id, cluster))];
    try {
      await runPbsCommand(command, cluster, REQUEST_TIMEOUT_MS);
      return;
    } catch (error) {
      ignoreFailure(error);
      // qdel also fails if one of the jobs has already ended, and its output may not cover the
      // other jobs. Query which ones still need deleting.
      const live = [...(await queryLiveJobs(left, cluster))];
      left = live.filter(([, job]) => pbsStateOf(job) !== 'ending').map(([id]) => id);
      if (left.length > 0 && force.length > 0) throw error;
    }
  }
};
