/**
 * Tells later pipeline steps that a run which their script started with `&` has been refused. Such a
 * run leaves no trace in its job, so they would otherwise succeed with the results of an older run.
 */
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import { processState } from './process-table.ts';
import { workingDirectory } from './raw-bytes.ts';
import { SessionNotes } from './session-notes.ts';
import { hasStartMark, olderAmong } from './start-marks.ts';

interface FailureNote {
  readonly pid: number;
  readonly startTicks: number;
  readonly status: number;
  readonly atMs: number;
}

const USAGE_STATUS = 2;
/** After success, failed items or remaining work, the job itself shows how the run has ended. */
const RECORDED_STATUSES: ReadonlySet<number> = new Set([0, 1, 75]);

const notes = new SessionNotes<FailureNote>('failures-1', '');

/** A command line that cannot be parsed may be meant for any job in its working directory. */
const keyOf = (dir: string | null): string => dir ?? `unknown in ${workingDirectory()}`;

/** `dir` is the real path of the job's coordination directory, or null if that is unknown. */
export const noteExitStatus = (dir: string | null, status: number): void => {
  if (RECORDED_STATUSES.has(status)) return;
  const { pid } = process;
  const startTicks = processState(pid)?.startTicks ?? 0;
  notes.leave(keyOf(dir), { pid, startTicks, status, atMs: Date.now() });
};

export const noteFailedRun = (dir: string | null, error: unknown): void => {
  if (isFlockstepError(error)) noteExitStatus(dir, error.exitCode);
};

/**
 * Throws if an older run of one of the jobs has failed since this process started. A program that
 * uses the library is exempt, because it may live through many runs.
 */
export const refuseAfterFailedRun = (jobs: Iterable<string>): void => {
  if (!hasStartMark()) return;
  for (const dir of [...jobs, null]) {
    const note = notes.peek(keyOf(dir));
    if (note === null || note.atMs < performance.timeOrigin || olderAmong([note]).length === 0)
      continue;
    const run = dir === null ? 'a run that may be an earlier step' : `the earlier step in ${dir}`;
    const code = note.status === USAGE_STATUS ? 'E_USAGE' : 'E_EARLIER_UNFINISHED';
    throw new FlockstepError(code, `${run} has just failed, so this step has not started`);
  }
};
