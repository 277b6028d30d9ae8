/** Queries about the PBS batch job that this master runs in. */
import type { Environment } from '../../../base/records/environment.ts';
import { onFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { runProgramSync, runProgram } from '../program.ts';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type {
  BatchJobSelector,
  EnclosingJob,
  JobClock,
  Requeue,
  TermContext,
} from '../batch-system.ts';
import {
  queryLiveJobs,
  parsePbsObjects,
  parsePbsTime,
  type PbsAttributes,
} from './pbs-commands.ts';
import { VARIABLES } from './pbs-options.ts';
import { deleterOf, isRerun, pbsStateOf } from './pbs-queue.ts';
import { processState } from '../../../host/process/process-table.ts';

/**
 * The timeout for each query while the job is ending. Several queries and a qsub must finish
 * between TERM and KILL, which by default are 10 s apart (kill_delay).
 */
const ENDING_TIMEOUT_MS = 3_000;
/**
 * The longest interval at which PBS's node daemon, pbs_mom, updates a job's used wall time by
 * default ($max_check_poll).
 */
const POLL_MS_MAX = 120_000;
/** How long to allow for the job's other processes to react to the same signal. */
const SIGNAL_SPREAD_MS = 200;

export const ownPbsJobId = (): string | undefined => process.env['PBS_JOBID'];

const ownJob = async ({ cluster }: BatchJobSelector): Promise<PbsAttributes | undefined> => {
  const [job] = (await queryLiveJobs([ownPbsJobId() ?? ''], cluster, ENDING_TIMEOUT_MS)).values();
  return job;
};

/**
 * Whether a person has deleted this batch job. Deletion by the scheduler is a preemption, and does
 * not count. A job that is no longer listed was deleted by force, which does count.
 */
export const isPbsJobCancelled = async (jobs: BatchJobSelector): Promise<boolean> => {
  const job = await ownJob(jobs);
  return job === undefined || /^(?!Scheduler@)./i.test(deleterOf(job) ?? '');
};

/**
 * Checks whether an operator or the scheduler has already requeued this batch job. The master
 * cannot requeue it, because only operators may use qrerun (req_rerun.c). If the query fails, the
 * result is `forbidden`, so the caller submits a replacement, which at worst finds nothing to do.
 */
export const checkPbsRequeue = async (jobs: BatchJobSelector): Promise<Requeue> => {
  const job = await ownJob(jobs).catch(onFailure(undefined));
  const isRequeued = job !== undefined && (isRerun(job) || pbsStateOf(job) === 'waiting');
  return isRequeued ? 'requeued' : 'forbidden';
};

/** Locates qstat through pbs.conf, because a pbsdsh task does not get a login shell's PATH. */
const locateQstat = (environment: Environment): string => {
  const path = environment['PBS_CONF_FILE'] ?? '/etc/pbs.conf';
  const settings = unlessFailing(() => readFileSync(path, 'utf8'));
  if (settings === null) return 'qstat';
  const directory = environment['PBS_EXEC'] ?? /^PBS_EXEC=(.+)$/m.exec(settings)?.[1];
  return directory === undefined ? 'qstat' : `${directory}/bin/qstat`;
};

/** A real job also has PBS_JOBCOOKIE, set by pbs_mom, so ignore a job id that was set by hand. */
const isInJob = (environment: Environment): boolean =>
  environment['PBS_JOBCOOKIE'] !== undefined && /^[0-9]/.test(environment['PBS_JOBID'] ?? '');

const qstatCommandOf = (environment: Environment): string[] => [
  locateQstat(environment),
  '-f',
  '-w',
  environment['PBS_JOBID'] ?? '',
];

const jobIn = (lines: readonly string[]): PbsAttributes | undefined =>
  [...parsePbsObjects(lines).values()][0];

/**
 * Estimates the wall time that the job has used. The server's figure may be up to POLL_MS_MAX old,
 * so the time since the job's start is used to refine it.
 */
const usedMsOf = (job: PbsAttributes | undefined): number => {
  const measuredMs = 1000 * (parsePbsTime(job?.get('resources_used.walltime')) ?? 0);
  const sinceStartMs = Date.now() - Date.parse(`${job?.get('stime') ?? 'unknown'} UTC`) || 0;
  // Cap the estimate, because the time since the start overstates the usage if the job was
  // suspended or the clocks differ.
  return Math.max(measuredMs, Math.min(sinceStartMs, measuredMs + POLL_MS_MAX));
};

/**
 * Returns the time left in the enclosing PBS job, or null if unknown. Always null under Torque,
 * whose qstat is incompatible. Torque sets PBS_WALLTIME, which jobs/site/job-end.ts reads instead.
 */
export const pbsTimeLeftMs = (environment: Environment, { elapsedMs }: JobClock): number | null => {
  if (!isInJob(environment) || environment['PBS_WALLTIME'] !== undefined) return null;
  const job = jobIn(runProgramSync(qstatCommandOf(environment), { ...environment, TZ: 'UTC0' }));
  const limit = parsePbsTime(job?.get('Resource_List.walltime') ?? environment[VARIABLES.walltime]);
  return limit === null ? null : 1000 * limit - Math.max(elapsedMs('PBS_JOBID'), usedMsOf(job));
};

const hasSessionEnded = (): boolean => {
  const session = processState(process.pid)?.session ?? 0;
  return session !== 0 && processState(session)?.isAlive !== true;
};

/**
 * Whether the TERM just received means that PBS is ending the job, rather than that a user has run
 * `kill`. PBS signals the whole session, so one sign is that the job's login shell has died. A task
 * started by pbsdsh has no such shell, so the server is queried too.
 *
 * If PBS is ending the job, KILL follows after 10 s by default. Commands run in their own sessions
 * and get no signal from PBS, so the master then terminates them immediately.
 */
export const isPbsJobEnding = async (
  environment: Environment,
  { signal }: TermContext,
): Promise<boolean> => {
  if (!isInJob(environment)) return false;
  await sleep(SIGNAL_SPREAD_MS);
  if (hasSessionEnded()) return true;
  const options = { environment: { ...environment, TZ: 'UTC0' }, timeoutMs: ENDING_TIMEOUT_MS };
  const answer = runProgram(qstatCommandOf(environment), { ...options, stop: signal });
  const job = jobIn(await answer.catch(onFailure([])));
  const limitMs = 1000 * (parsePbsTime(job?.get('Resource_List.walltime')) ?? Infinity);
  return job !== undefined && (pbsStateOf(job) !== 'running' || usedMsOf(job) >= limitMs);
};

export const pbsJob: EnclosingJob<'PBS'> = {
  name: 'PBS',
  flagValue: 'pbs',
  submitProgram: 'qsub',
  timeLeftMs: pbsTimeLeftMs,
  isEnding: isPbsJobEnding,
};
