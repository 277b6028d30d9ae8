/**
 * Reads from the environment when the enclosing batch job ends, or asks Slurm once if it is older
 * than 23.02, and Grid Engine and PBS always. A later change (`scontrol update TimeLimit`) goes unnoticed.
 */
import { readFileSync } from 'node:fs';
import type { Environment } from '../../base/records/environment.ts';
import { gridEngineTimeLeftMs } from '../batch/systems/grid-engine-own-job.ts';
import { slurmTimeLeftMs } from '../batch/systems/slurm-own-job.ts';
import { pbsTimeLeftMs } from '../batch/systems/pbs-own-job.ts';
import { variablesOf } from '../../host/process/process-group.ts';
import { processState, TICK_MS } from '../../host/process/process-table.ts';

export interface JobEnd {
  /** Time left from now. */
  readonly ms: number;
  readonly why: string;
}

/** Pairs of variables: the job's id, and its time limit in seconds. */
const WALLTIMES: readonly (readonly [string, string])[] = [
  ['PBS_JOBID', 'PBS_WALLTIME'],
  ['OAR_JOB_ID', 'OAR_JOB_WALLTIME_SECONDS'],
];

const secondsIn = (text: string | undefined): number | null =>
  text !== undefined && /^[1-9][0-9]{0,10}$/.test(text) ? Number(text) : null;

export interface JobFacts {
  readonly nowUnixMs: number;
  /** How long the job that `variable` names has been running on this host. */
  readonly elapsedMs: (variable: string) => number;
  /** Asks PBS for the wall time that is left; null outside its jobs. */
  readonly pbsLeftMs?: () => number | null;
  /** Asks Slurm for the time that this job has left; null without an answer or a limit. */
  readonly slurmLeftMs?: () => number | null;
  /** The same for Grid Engine; null outside its jobs. */
  readonly gridEngineLeftMs?: () => number | null;
}

/**
 * Null if there is no batch job, if its end is unknown, or if the end has passed, which means that
 * the environment was inherited.
 */
export const jobEndIn = (environment: Environment, facts: JobFacts): JobEnd | null => {
  const end = secondsIn(environment['SLURM_JOB_END_TIME']);
  if (environment['SLURM_JOB_ID'] !== undefined) {
    const ms = end === null ? (facts.slurmLeftMs?.() ?? null) : end * 1000 - facts.nowUnixMs;
    if (ms !== null) return ms > 0 ? { ms, why: 'the end of the Slurm job is near' } : null;
  }
  const pbsMs = environment['PBS_WALLTIME'] === undefined ? (facts.pbsLeftMs?.() ?? 0) : 0;
  if (pbsMs > 0) return { ms: pbsMs, why: 'the end of the PBS job is near' };
  for (const [job, variable] of WALLTIMES) {
    const walltime = secondsIn(environment[variable]);
    if (environment[job] === undefined || walltime === null) continue;
    const ms = walltime * 1000 - facts.elapsedMs(job);
    return ms > 0 ? { ms, why: `the end of the batch job is near (${variable})` } : null;
  }
  const ms = facts.gridEngineLeftMs?.() ?? 0;
  return ms > 0 ? { ms, why: 'the end of the Grid Engine job is near' } : null;
};

/** The job began with the oldest ancestor of this process that has the same value of `variable`. */
const elapsedMs = (variable: string): number => {
  const uptimeMs = 1000 * Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0]);
  const ofJob = `${variable}=${process.env[variable]}`;
  let beganMs = uptimeMs;
  let state = processState(process.pid);
  while (state !== null && state.pid > 1 && variablesOf(state.pid).includes(ofJob)) {
    beganMs = state.startTicks * TICK_MS;
    state = processState(state.parent);
  }
  return Math.max(0, uptimeMs - beganMs);
};

export const jobEndHere = (environment: Environment): JobEnd | null =>
  jobEndIn(environment, {
    nowUnixMs: Date.now(),
    elapsedMs,
    pbsLeftMs: () => pbsTimeLeftMs(environment, () => elapsedMs('PBS_JOBID')),
    slurmLeftMs: () => slurmTimeLeftMs(environment),
    gridEngineLeftMs: () => gridEngineTimeLeftMs(environment, () => elapsedMs('JOB_ID')),
  });
