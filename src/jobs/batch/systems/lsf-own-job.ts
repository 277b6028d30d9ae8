/**
 * What a master asks LSF about the batch job in which it runs.
 *
 * LSF needs no `isEnding`: bkill sends INT and then TERM to every process, which are the two requests.
 */
import type { Environment } from '../../../base/records/environment.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import type { BatchSystem, EnclosingJob } from '../batch-system.ts';
import { askBlocking } from '../program.ts';
import { ask, environmentFor, limitIn } from './lsf-commands.ts';

/** This question and a bsub must fit between TERM and KILL, which are 10 s apart by default. */
const ENDING_TIMEOUT_MS = 4_000;
const DAY_MS = 86_400_000;

export const ownId = (): string | undefined => process.env['LSB_JOBID'];

/**
 * bkill, brequeue, a preemption and a limit on memory all send the same signals, and bjobs shows no
 * difference until the job has ended. The job's history does. Without it, INT counts as bkill, unless
 * it has followed the warning of a limit.
 */
export const isCancelled: BatchSystem['isCancelled'] = async (_jobs, signals = new Set()) => {
  if (!signals.has('SIGINT') && !signals.has('SIGTERM')) return false;
  const lines = await ask(['bhist', '-l', ownId() ?? ''], ENDING_TIMEOUT_MS).catch(onFailure([]));
  // bhist breaks its lines anywhere, and indents the rest.
  const history = lines.join('').replaceAll(/\s/g, '');
  if (!history.includes(`Job<${ownId()}>`)) return [...signals][0] === 'SIGINT';
  const requests = [...history.matchAll(/Signal<(KILL|REQUEUE)\w*>requestedby/g)];
  return requests.at(-1)?.[1] === 'KILL';
};

/** LSF sets the name of the job's file beside the id; a variable that someone set by hand names no job. */
const jobIn = (environment: Environment): string | null => {
  const { LSB_JOBID: id = '', LSB_JOBINDEX: index, LSB_JOBFILENAME: file } = environment;
  if (file === undefined || !/^[0-9]+$/.test(id)) return null;
  return Number(index) > 0 ? `${id}[${index}]` : id;
};

const STARTED = /^\w{3} (\w{3} +\d+) (\d\d:\d\d:\d\d)( \d{4})?: (\[\d+\] )?started/i;

/** A task of blaunch may be much younger than its job. 0 if the start is unknown. */
const sinceStartMs = (lines: readonly string[], nowUnixMs: number): number => {
  const [, day, time] = lines.map((line) => STARTED.exec(line)).findLast(Boolean) ?? [];
  if (day === undefined) return 0;
  // bjobs prints no year, and the server's clock may be ahead.
  const year = new Date(nowUnixMs).getUTCFullYear();
  const ages = [year + 1, year, year - 1].map(
    (each) => nowUnixMs - Date.parse(`${day} ${each} ${time} UTC`),
  );
  return ages.find((ms) => ms > -DAY_MS) ?? 0;
};

/** LSF scales a limit by the speed of the host, so only bjobs knows it. Without an answer, USR2 warns. */
const timeLeftMs: EnclosingJob['timeLeftMs'] = (environment, { nowUnixMs, elapsedMs }) => {
  const job = jobIn(environment);
  if (job === null) return null;
  const lines = askBlocking(['bjobs', '-UF', job], { ...environmentFor(environment), TZ: 'UTC0' });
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
