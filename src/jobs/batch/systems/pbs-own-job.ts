/** What a master asks PBS about the batch job in which it runs. */
import type { Environment } from '../../../base/records/environment.ts';
import { onFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { askBlocking, runProgram } from '../program.ts';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BatchJobs, EnclosingJob, JobClock, Requeue, Term } from '../batch-system.ts';
import { liveJobs, objectsIn, secondsIn, type Attributes } from './pbs-commands.ts';
import { VARIABLES } from './pbs-options.ts';
import { deleterOf, isRerun, stateOf } from './pbs-queue.ts';
import { processState } from '../../../host/process/process-table.ts';

/** Several questions and a qsub must fit between TERM and KILL, which kill_delay puts 10 s apart by default. */
const ENDING_TIMEOUT_MS = 3_000;
/** How often pbs_mom measures a job by default ($max_check_poll). */
const POLL_MS_MAX = 120_000;
/** The time in which the other processes of a job react to the same signal. */
const SIGNAL_SPREAD_MS = 200;

export const ownId = (): string | undefined => process.env['PBS_JOBID'];

const ownJob = async ({ cluster }: BatchJobs): Promise<Attributes | undefined> => {
  const [job] = (await liveJobs([ownId() ?? ''], cluster, ENDING_TIMEOUT_MS)).values();
  return job;
};

/** The scheduler deletes a job in order to preempt it. A job that is gone was deleted by force. */
export const isCancelled = async (jobs: BatchJobs): Promise<boolean> => {
  const job = await ownJob(jobs);
  return job === undefined || /^(?!Scheduler@)./i.test(deleterOf(job) ?? '');
};

/**
 * Only operators may use qrerun (req_rerun.c). When they or the scheduler do, the job gets TERM and
 * returns by itself. Without an answer a successor is submitted, which at worst finds nothing to do.
 */
export const requeue = async (jobs: BatchJobs): Promise<Requeue> => {
  const job = await ownJob(jobs).catch(onFailure(undefined));
  const returns = job !== undefined && (isRerun(job) || stateOf(job) === 'waiting');
  return returns ? 'requeued' : 'forbidden';
};

/** A task of pbsdsh does not get the PATH of a login shell. */
const qstatOf = (environment: Environment): string => {
  const path = environment['PBS_CONF_FILE'] ?? '/etc/pbs.conf';
  const settings = unlessFailing(() => readFileSync(path, 'utf8'));
  if (settings === null) return 'qstat';
  const folder = environment['PBS_EXEC'] ?? /^PBS_EXEC=(.+)$/m.exec(settings)?.[1];
  return folder === undefined ? 'qstat' : `${folder}/bin/qstat`;
};

/** pbs_mom sets the cookie beside the id; a variable that someone set by hand names no job. */
const isInJob = (environment: Environment): boolean =>
  environment['PBS_JOBCOOKIE'] !== undefined && /^[0-9]/.test(environment['PBS_JOBID'] ?? '');

const queryOf = (environment: Environment): string[] => [
  qstatOf(environment),
  '-f',
  '-w',
  environment['PBS_JOBID'] ?? '',
];

const jobIn = (lines: readonly string[]): Attributes | undefined =>
  [...objectsIn(lines).values()][0];

/** The wall time that the job has used, as far as the server knows. */
const usedMsOf = (job: Attributes | undefined): number => {
  const measuredMs = 1000 * (secondsIn(job?.get('resources_used.walltime')) ?? 0);
  const sinceStartMs = Date.now() - Date.parse(`${job?.get('stime') ?? 'unknown'} UTC`) || 0;
  // The start seems further back than that if the job was suspended, or if the clocks differ.
  return Math.max(measuredMs, Math.min(sinceStartMs, measuredMs + POLL_MS_MAX));
};

/** Torque sets PBS_WALLTIME, which jobs/site/job-end.ts reads, and has another qstat. */
export const timeLeftMs = (environment: Environment, { elapsedMs }: JobClock): number | null => {
  if (!isInJob(environment) || environment['PBS_WALLTIME'] !== undefined) return null;
  const job = jobIn(askBlocking(queryOf(environment), { ...environment, TZ: 'UTC0' }));
  const limit = secondsIn(job?.get('Resource_List.walltime') ?? environment[VARIABLES.walltime]);
  return limit === null ? null : 1000 * limit - Math.max(elapsedMs('PBS_JOBID'), usedMsOf(job));
};

const hasSessionEnded = (): boolean => {
  const session = processState(process.pid)?.session ?? 0;
  return session !== 0 && processState(session)?.isAlive !== true;
};

/**
 * Whether a TERM that has just come is PBS ending the job, and not a user's. PBS signals the whole
 * session, so the job's login shell dies. A task of pbsdsh has no such shell, and asks the server.
 *
 * KILL follows after 10 s by default, and commands get no signal because they have sessions of their
 * own. So the master ends them at once.
 */
export const isEnding = async (environment: Environment, { signal }: Term): Promise<boolean> => {
  if (!isInJob(environment)) return false;
  await sleep(SIGNAL_SPREAD_MS);
  if (hasSessionEnded()) return true;
  const options = { environment: { ...environment, TZ: 'UTC0' }, timeoutMs: ENDING_TIMEOUT_MS };
  const answer = runProgram(queryOf(environment), { ...options, stop: signal });
  const job = jobIn(await answer.catch(onFailure([])));
  const limitMs = 1000 * (secondsIn(job?.get('Resource_List.walltime')) ?? Infinity);
  return job !== undefined && (stateOf(job) !== 'running' || usedMsOf(job) >= limitMs);
};

export const pbsJob: EnclosingJob<'PBS'> = {
  name: 'PBS',
  flagValue: 'pbs',
  submitProgram: 'qsub',
  timeLeftMs,
  isEnding,
};
