/**
 * Queries about the LSF batch job that this master runs in.
 *
 * Under Slurm and PBS, a master that receives TERM calls `EnclosingJob.isEnding` to find out
 * whether KILL will soon follow, so that it can terminate its commands in time. LSF needs no such
 * function. bkill sends INT and then TERM to every process, and a master always terminates its
 * commands on a second stop signal.
 */
import type { Environment } from '../../../base/records/environment.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import type { BatchSystem, EnclosingJob } from '../batch-system.ts';
import { runProgramSync } from '../program.ts';
import { runLsfCommand, lsfEnvironment, limitIn } from './lsf-commands.ts';

/**
 * The timeout for bhist. Both bhist and the bsub that submits a successor must finish between TERM
 * and KILL, which are 10 s apart by default.
 */
const ENDING_TIMEOUT_MS = 4_000;
const DAY_MS = 86_400_000;

export const ownLsfJobId = (): string | undefined => process.env['LSB_JOBID'];

/**
 * Whether a user has cancelled this batch job with bkill. This needs the job's history (bhist):
 * bkill, brequeue, preemption and memory limits all send the same signals, and bjobs shows no
 * difference until the job has ended. If the history is unavailable, bkill is assumed if the first
 * signal was INT, because LSF announces a time limit with USR2 first.
 */
export const isLsfJobCancelled: BatchSystem['isCancelled'] = async (_jobs, signals = new Set()) => {
  if (!signals.has('SIGINT') && !signals.has('SIGTERM')) return false;
  const lines = await runLsfCommand(['bhist', '-l', ownLsfJobId() ?? ''], ENDING_TIMEOUT_MS).catch(
    onFailure([]),
  );
  // bhist wraps and indents lines at arbitrary points, so remove all whitespace.
  const history = lines.join('').replaceAll(/\s/g, '');
  if (!history.includes(`Job<${ownLsfJobId()}>`)) return [...signals][0] === 'SIGINT';
  const requests = [...history.matchAll(/Signal<(KILL|REQUEUE)\w*>requestedby/g)];
  return requests.at(-1)?.[1] === 'KILL';
};

/**
 * Returns the id of the enclosing LSF job, with its array index if it has one, or null outside a
 * job. An id without LSB_JOBFILENAME is ignored, because it must have been set by hand.
 */
const jobIdIn = (environment: Environment): string | null => {
  const { LSB_JOBID: id = '', LSB_JOBINDEX: index, LSB_JOBFILENAME: file } = environment;
  if (file === undefined || !/^[0-9]+$/.test(id)) return null;
  return Number(index) > 0 ? `${id}[${index}]` : id;
};

const STARTED = /^\w{3} (\w{3} +\d+) (\d\d:\d\d:\d\d)( \d{4})?: (\[\d+\] )?started/i;

/**
 * The time since the job started according to bjobs, or 0 if unknown. Process age is not enough,
 * because blaunch may start a task much later.
 */
const sinceStartMs = (lines: readonly string[], nowUnixMs: number): number => {
  const [, day, time] = lines.map((line) => STARTED.exec(line)).findLast(Boolean) ?? [];
  if (day === undefined) return 0;
  // bjobs may print no year, so choose the latest year that puts the start in the past. Allow it to
  // be up to a day in the future, because the server's clock may be ahead.
  const year = new Date(nowUnixMs).getUTCFullYear();
  const ages = [year + 1, year, year - 1].map(
    (each) => nowUnixMs - Date.parse(`${day} ${each} ${time} UTC`),
  );
  return ages.find((ms) => ms > -DAY_MS) ?? 0;
};

/**
 * Returns the time left until the job's limit. LSF scales the limit by the host's speed, so the
 * effective limit must come from bjobs. Null if bjobs shows none, in which case the master relies
 * on LSF's USR2 warning.
 */
const timeLeftMs: EnclosingJob['timeLeftMs'] = (environment, { nowUnixMs, elapsedMs }) => {
  const job = jobIdIn(environment);
  if (job === null) return null;
  const lines = runProgramSync(['bjobs', '-UF', job], {
    ...lsfEnvironment(environment),
    TZ: 'UTC0',
  });
  const [, minutes] = /^([0-9.]+) min/.exec(limitIn(lines, /RUNLIMIT/)) ?? [];
  if (minutes === undefined) return null;
  return (
    60_000 * Number(minutes) - Math.max(elapsedMs('LSB_JOBID'), sinceStartMs(lines, nowUnixMs))
  );
};

export const lsfJob: EnclosingJob<'LSF'> = {
  name: 'LSF',
  flagValue: 'lsf',
  submitProgram: 'bsub',
  timeLeftMs,
};
