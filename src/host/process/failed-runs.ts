/**
 * Tells later pipeline steps that a run which their script started with `&` has been refused. Such a
 * run leaves no trace in its job, so they would otherwise succeed with the results of an older run.
 */
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { SessionNotes } from './session-notes.ts';
import { hasStartMark } from './start-marks.ts';

interface FailureNote {
  readonly pid: number;
  readonly status: number;
  readonly atMs: number;
}

const USAGE_STATUS = 2;
/** After success, failed items or remaining work, the job itself shows how the run has ended. */
const RECORDED_STATUSES: ReadonlySet<number> = new Set([0, 1, 75]);

const notes = new SessionNotes<FailureNote>('failures-1', '');

/** Whether this subcommand can run a step of a pipeline. */
export const canRunStep = (command: string): boolean =>
  ['run', 'master', 'submit'].includes(command);

/** A command line that cannot be parsed may be meant for any job in its working directory. */
const keyOf = (dir: string | null): string =>
  dir ?? `unknown in ${unlessFailing(() => process.cwd()) ?? ''}`;

/** `dir` is the real path of the job's coordination directory, or null if that is unknown. */
export const noteExitStatus = (dir: string | null, status: number): void => {
  if (!RECORDED_STATUSES.has(status))
    notes.leave(keyOf(dir), { pid: process.pid, status, atMs: Date.now() });
};

export const noteFailedRun = (dir: string | null, error: unknown): void => {
  if (isFlockstepError(error)) noteExitStatus(dir, error.exitCode);
};

/**
 * Returns an error if another process has failed to run the job in `dir` since this one started. A
 * program that uses the library is exempt, because it may live through many runs.
 */
export const findFailedRun = (dir: string): FlockstepError | null => {
  if (!hasStartMark()) return null;
  for (const job of [dir, null]) {
    const note = notes.peek(keyOf(job));
    if (note === null || note.pid === process.pid || note.atMs < performance.timeOrigin) continue;
    const run = job === null ? 'a run that may be an earlier step' : `the earlier step in ${job}`;
    const code = note.status === USAGE_STATUS ? 'E_USAGE' : 'E_EARLIER_UNFINISHED';
    return new FlockstepError(code, `${run} has just failed, so this step has not started`);
  }
  return null;
};
