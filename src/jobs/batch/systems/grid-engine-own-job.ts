/**
 * Queries about the Grid Engine job that this process runs in. The files that sge_shepherd(8) keeps
 * in SGE_JOB_SPOOL_DIR are preferred over qstat, which many sites do not allow on execution hosts.
 */
import type { Environment } from '../../../base/records/environment.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import type { EnclosingJob } from '../batch-system.ts';
import { runProgramSync } from '../program.ts';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import {
  gridEngineEnvironment,
  elementsIn,
  jobIdIn,
  LIMIT_VARIABLE,
  elementsByNameIn,
  parseGridEngineTime,
  textIn,
} from './grid-engine-commands.ts';
import { textOrEmpty } from '../../../host/process/small-file.ts';

const spoolPath = (environment: Environment, name: string): string =>
  join(environment['SGE_JOB_SPOOL_DIR'] ?? '/dev/null', name);

/** A value of the job's configuration, or undefined. */
export const jobSetting = (environment: Environment, name: string): string | undefined =>
  new RegExp(`^${name}=(.*)$`, 'm').exec(textOrEmpty(spoolPath(environment, 'config')))?.[1];

/**
 * Whether sge_shepherd's trace file matches `line`. The shepherd logs each signal there before
 * sending it.
 */
const traceFileMatches = (environment: Environment, line: RegExp): boolean =>
  line.test(textOrEmpty(spoolPath(environment, 'trace')));

/**
 * Whether the soft time limit (s_rt) has passed, at which point Grid Engine sends USR1. It also
 * sends USR1 before suspending a job, but that trace line has a "notification" suffix and does not
 * match.
 */
const isPastSoftLimit = (environment: Environment): boolean =>
  jobIdIn(environment) !== undefined && traceFileMatches(environment, /kill\(-\d+, USR1\)$/m);

/**
 * Whether Grid Engine has warned that it is about to send KILL. It does so at the hard time limit
 * (h_rt), on qdel and on `qmod -rj`.
 */
export const isKillAnnounced = (environment: Environment): boolean =>
  traceFileMatches(environment, /notification for delayed .* signal KILL$/m);

/**
 * The time since the job's config file was written, or 0 if unknown. Time limits start at that
 * point, so they include the site's prolog.
 */
const sinceJobStartMs = (environment: Environment): number => {
  const config = unlessFailing(() => statSync(spoolPath(environment, 'config')));
  return config === null ? 0 : Math.max(0, Date.now() - config.mtimeMs);
};

/** The h_rt and s_rt of the job and of its queue, in qstat's answer about one queue instance. */
const limitsIn = (xml: string, id: string): (string | undefined)[] => {
  const job = elementsIn(xml, 'job_list').find((each) => textIn(each, 'JB_job_number') === id);
  if (job === undefined) return [];
  return [elementsByNameIn(job, 'hard_request'), elementsByNameIn(xml, 'resource')].flatMap(
    (limits) => [limits.get('h_rt'), limits.get('s_rt')],
  );
};

/**
 * The time limit of the job in seconds, or null. The soft limit counts too, because its USR1 ends
 * most commands.
 */
const limitSeconds = (environment: Environment): number | null => {
  const id = jobIdIn(environment);
  const { QUEUE: queue, SGE_JOB_SPOOL_DIR: spool } = environment;
  // A real job has all three variables, so ignore a job id that was set by hand.
  if (id === undefined || queue === undefined || spool === undefined) return null;
  const host = jobSetting(environment, 'host') ?? environment['HOSTNAME'] ?? '*';
  const words = ['-xml', '-r', '-F', 'h_rt,s_rt', '-q', `${queue}@${host}`, '-s', 'rs', '-u', '*'];
  const qstatLimits = limitsIn(
    runProgramSync(['qstat', ...words], gridEngineEnvironment(environment)).join('\n'),
    id,
  );
  const texts = qstatLimits.length > 0 ? qstatLimits : [environment[LIMIT_VARIABLE]];
  const limits = texts
    .map(parseGridEngineTime)
    .filter((each): each is number => each !== null && each > 0);
  return limits.length === 0 ? null : Math.min(...limits);
};

/**
 * The time left until the job's limit. Null outside a Grid Engine job, or if no limit is known.
 * `elapsedMs` returns the age of the job's processes.
 */
const timeLeftMs = (environment: Environment, elapsedMs = (): number => 0): number | null => {
  const seconds = limitSeconds(environment);
  if (seconds === null) return null;
  return 1000 * seconds - Math.max(elapsedMs(), sinceJobStartMs(environment));
};

/**
 * A kill counts as caused by the time limit if less than this remains by our calculation. That
 * calculation is inexact: sge_execd counts whole seconds, and may start its timer just before it
 * writes the config file.
 */
const LIMIT_TOLERANCE_MS = 2_000;

/** Whether the signal just received was caused by a time limit rather than by qdel. */
export const isGridEngineTimeUp = (environment: Environment): boolean =>
  isPastSoftLimit(environment) ||
  (isKillAnnounced(environment) && (timeLeftMs(environment) ?? Infinity) < LIMIT_TOLERANCE_MS);

export const gridEngineJob: EnclosingJob<'Grid Engine'> = {
  name: 'Grid Engine',
  flagValue: 'gridengine',
  submitProgram: 'qsub',
  timeLeftMs: (environment, { elapsedMs }) => timeLeftMs(environment, () => elapsedMs('JOB_ID')),
  warnsByUsr1: isPastSoftLimit,
  isTimeUp: isGridEngineTimeUp,
};
