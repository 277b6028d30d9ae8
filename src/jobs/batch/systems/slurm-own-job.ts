/**
 * Questions and requests about the enclosing batch job. They go to the cluster of this node, which is
 * that of the batch job whatever the user's variables say.
 */
import type { Environment } from '../../../base/records/environment.ts';
import { messageOf, type FlockstepError } from '../../../base/records/errors.ts';
import { askBlocking, runProgram } from '../program.ts';
import type { Requeue } from '../batch-system.ts';
import { ask, cleaned } from './slurm-commands.ts';

/** Less than the 10 s after which a master that got TERM ends its commands (frontends/terminal/stop-requests.ts). */
const OWN_JOB_TIMEOUT_MS = 8_000;

const ownNumber = (): string => process.env['SLURM_JOB_ID'] ?? '';

const ownFields = async (): Promise<(name: string) => string> => {
  const [line = ''] = await ask(['scontrol', '--oneliner', 'show', 'job', ownNumber()]);
  return (name) => new RegExp(` ${name}=(\\S*)`).exec(line)?.[1] ?? '';
};

const hasPreemptTime = (field: (name: string) => string): boolean =>
  /^[0-9]/.test(field('PreemptTime'));

/** True from the start of the grace time of a preemption. False without an answer. */
export const isPreempted = (): Promise<boolean> => ownFields().then(hasPreemptTime, () => false);

/** Slurm shows every job that it is ending as COMPLETING. Other fields tell the causes apart. */
export const isCancelled = async (): Promise<boolean> => {
  const field = await ownFields();
  const isRequeued = Number(field('Restarts')) > Number(process.env['SLURM_RESTART_COUNT'] ?? 0);
  const isEnding = /^(COMPLETING|CANCELLED)$/.test(field('JobState'));
  return isEnding && !hasPreemptTime(field) && !isRequeued && field('Reason') !== 'TimeLimit';
};

export const requeue = async (): Promise<Requeue> => {
  try {
    await ask(['scontrol', 'requeue', ownNumber()]);
    return 'requeued';
  } catch (error) {
    // A requeue ends all processes of the job, and may reach scontrol before the answer does.
    const isEnded = (error as FlockstepError).details.signal === 'SIGTERM';
    if (isEnded || /Job is pending/i.test(messageOf(error))) return 'requeued';
    if (/disabled|denied/i.test(messageOf(error))) return 'forbidden';
    throw error;
  }
};

/** squeue's arguments and options for a question about the enclosing job. */
const aboutOwnJob = (environment: Environment) => ({
  words: [
    'squeue',
    '--noheader',
    '--states=all',
    `--jobs=${environment['SLURM_JOB_ID']}`,
    '--format=%A %T %L',
  ],
  options: { environment: cleaned(environment), timeoutMs: OWN_JOB_TIMEOUT_MS },
});

/** The state of the enclosing job in squeue's answer, and the time that it has left. */
const ownJobIn = (
  answer: readonly string[],
  environment: Environment,
): Record<'state' | 'left', string | undefined> => {
  // One element of an array has the id of the array, for which squeue lists all elements.
  const rows = answer.map((line) => line.trim().split(' '));
  const [, state, left] = rows.find(([id]) => id === environment['SLURM_JOB_ID']) ?? [];
  return { state, left };
};

/**
 * The time that the enclosing job has left, by squeue. Null if it has no limit, if it is not running,
 * or without an answer.
 */
export const slurmTimeLeftMs = (environment: Environment): number | null => {
  // Slurm sets one of these beside the id; a variable that someone set by hand names no job.
  const isOfSlurm =
    (environment['SLURMD_NODENAME'] ?? environment['SLURM_CLUSTER_NAME']) !== undefined;
  if (!isOfSlurm || !/^[0-9]+$/.test(environment['SLURM_JOB_ID'] ?? '')) return null;
  const { words, options } = aboutOwnJob(environment);
  const { state, left = '' } = ownJobIn(askBlocking(words, options), environment);
  const parts = /^(?:(\d+)-)?(?:(\d+):)?(\d+):(\d+)$/.exec(left);
  if (state !== 'RUNNING' || parts === null) return null;
  const [, days = 0, hours = 0, minutes = 0, seconds = 0] = parts;
  return 1000 * (((+days * 24 + +hours) * 60 + +minutes) * 60 + +seconds);
};

/** A job is SIGNALING while its CONT is being delivered (job_signal in job_mgr.c). */
const RUNNING_STATES = new Set(['RUNNING', 'SIGNALING']);
/** Without an answer, a TERM counts as a warning if the job's time limit is this far away. */
const WARNING_MS = { min: 30_000, max: 15 * 60_000 };

/** slurmstepd sets this variable (task.c). It does not signal a process that it has not started. */
export const isInSlurmStep = (environment: Environment): boolean =>
  environment['SLURMD_NODENAME'] !== undefined;

/**
 * Tells Slurm's early warning from the end of the job. Both are CONT followed by TERM
 * (send_job_warn_signal in slurmctld/job_mgr.c; KillWait in slurm.conf(5)), so only the job's state
 * differs: after a warning, and in the grace time of a preemption, the job is still running.
 *
 * Resolves within OWN_JOB_TIMEOUT_MS, and never rejects.
 */
export const isSlurmWarning = async (
  environment: Environment,
  signal: AbortSignal,
): Promise<boolean> => {
  const leftMs = 1000 * Number(environment['SLURM_JOB_END_TIME']) - Date.now();
  const { words, options } = aboutOwnJob(environment);
  const answer = isInSlurmStep(environment)
    ? await runProgram(words, { ...options, stop: signal }).catch(() => [])
    : [];
  const { state } = ownJobIn(answer, environment);
  if (state !== undefined) return RUNNING_STATES.has(state);
  return leftMs > WARNING_MS.min && leftMs <= WARNING_MS.max;
};
