/**
 * Checks at startup that the limits on open files and processes are high enough. The estimate
 * counts one process per command, and assumes that other programs will not use up the remaining
 * capacity.
 */
import { addedThreads } from '../../host/process/thread-pool.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { plural } from '../../base/strings/words.ts';
import { ownLimit, userTaskLimit } from '../../host/process/task-limits.ts';

export interface PlannedProcesses {
  /** The number of masters to start on this host. */
  readonly masters: number;
  /** The number of workers per master. */
  readonly workers: number;
}

export interface ProcessLimits {
  /** The limit on open files, or Infinity if there is none. */
  readonly files: number;
  /** The number of additional processes and threads that this user may start. */
  readonly processes: number;
}

/** The measured number of files that a master has open at once while it copies inputs. */
const FILES_OF_MASTER = 96;
/**
 * Files that the worker host (the child process that starts commands) has open, excluding the
 * per-worker files.
 */
const FILES_OF_WORKER_HOST = 32;
const FILES_OF_WORKER = 6;
/** The number of threads in one Node process. Each counts against the process limit. */
const THREADS_PER_PROCESS = 12;
/** The master itself and its two child processes: one makes lock calls, and one starts commands. */
const PROCESSES_OF_MASTER = 3;

/** Returns an error message if a limit is too low, and null otherwise. */
export const validateProcessLimits = (
  { masters, workers }: PlannedProcesses,
  limits: ProcessLimits,
): string | null => {
  const planText =
    masters === 1
      ? `a master with ${plural(workers, 'worker')}`
      : `${masters} masters with ${plural(workers, 'worker')} each`;
  const files = Math.max(FILES_OF_MASTER, FILES_OF_WORKER_HOST + workers * FILES_OF_WORKER);
  if (limits.files < files)
    return (
      `the limit on open files is ${limits.files}, but ${planText} may need ${files} ` +
      `(ulimit -n ${files})`
    );
  // Adjust the thread count per master. A lone master runs in this process, whose threads already
  // exist, so they are subtracted. With several masters, each also needs the threads that are added
  // to Node's default pool.
  const threadAdjustment = masters === 1 ? -THREADS_PER_PROCESS : addedThreads(masters);
  const processes =
    masters * (PROCESSES_OF_MASTER * THREADS_PER_PROCESS + workers + threadAdjustment);
  if (limits.processes < processes)
    return (
      `this user may start only ${limits.processes} more processes and threads here, ` +
      `but ${planText} may need ${processes} (ulimit -u)`
    );
  return null;
};

/** Throws E_LIMIT if a limit is too low. */
export const checkResources = (needs: PlannedProcesses): void => {
  const processes = userTaskLimit()?.free ?? Infinity;
  const why = validateProcessLimits(needs, { files: ownLimit('Max open files'), processes });
  if (why !== null) throw new FlockstepError('E_LIMIT', why);
};
