/**
 * Finds out when the enclosing batch job ends. Its batch system is asked at most once, so a later
 * change (`scontrol update TimeLimit`) goes unnoticed.
 */
import { readFileSync } from 'node:fs';
import type { JobClock } from '../batch/batch-system.ts';
import { ENCLOSING_JOBS } from '../batch/systems/enclosing.ts';
import type { Environment } from '../../base/records/environment.ts';
import { readProcessEnvironment } from '../../host/process/process-group.ts';
import { processState, PROC_TICK_MS } from '../../host/process/process-table.ts';

export interface BatchJobDeadline {
  /** Time left from now. */
  readonly ms: number;
  /** The reason to show the user when the run stops because of this deadline. */
  readonly why: string;
}

/**
 * Torque and OAR have no BatchSystem implementation. Each pair names the variables that hold the
 * job id and its time limit in seconds.
 */
const WALLTIMES: readonly (readonly [string, string])[] = [
  ['PBS_JOBID', 'PBS_WALLTIME'],
  ['OAR_JOB_ID', 'OAR_JOB_WALLTIME_SECONDS'],
];

const secondsIn = (text: string | undefined): number | null =>
  text !== undefined && /^[1-9][0-9]{0,10}$/.test(text) ? Number(text) : null;

/**
 * Null if there is no batch job or its end time is unknown. Also null if that time has passed,
 * which means that the variables were inherited from an old job.
 */
export const jobEndIn = (environment: Environment, clock: JobClock): BatchJobDeadline | null => {
  for (const system of ENCLOSING_JOBS) {
    const ms = system.timeLeftMs(environment, clock);
    if (ms !== null)
      return ms > 0 ? { ms, why: `the ${system.name} job is about to reach its time limit` } : null;
  }
  for (const [job, variable] of WALLTIMES) {
    const walltime = secondsIn(environment[variable]);
    if (environment[job] === undefined || walltime === null) continue;
    const ms = walltime * 1000 - clock.elapsedMs(job);
    return ms > 0
      ? { ms, why: `the batch job is about to reach the time limit in ${variable}` }
      : null;
  }
  return null;
};

/**
 * Estimates the batch job's age from the oldest ancestor process that has the same value of
 * `variable`.
 */
const elapsedMs = (variable: string): number => {
  const uptimeMs = 1000 * Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0]);
  const jobAssignment = `${variable}=${process.env[variable]}`;
  let startedMs = uptimeMs;
  let state = processState(process.pid);
  while (
    state !== null &&
    state.pid > 1 &&
    readProcessEnvironment(state.pid).includes(jobAssignment)
  ) {
    startedMs = state.startTicks * PROC_TICK_MS;
    state = processState(state.parent);
  }
  return Math.max(0, uptimeMs - startedMs);
};

export const jobEndHere = (environment: Environment): BatchJobDeadline | null =>
  jobEndIn(environment, { nowUnixMs: Date.now(), elapsedMs });
