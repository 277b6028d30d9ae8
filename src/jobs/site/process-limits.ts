/**
 * Checks before the start that the limits on open files and processes suffice. The estimate counts
 * one process for each command, and assumes that what is free now stays free.
 */
import { addedThreads } from '../../host/process/thread-pool.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { plural } from '../../base/strings/words.ts';
import { ownLimit, userTaskLimit } from '../../host/process/task-limits.ts';

export interface Needs {
  /** Masters that are started here. */
  readonly masters: number;
  /** Workers of each master. */
  readonly workers: number;
}

export interface Limits {
  /** Infinity: no limit. */
  readonly files: number;
  /** Processes and threads that this user may still start. */
  readonly processes: number;
}

/** Files that a master has open at once while it copies inputs; measured. */
const FILES_OF_MASTER = 96;
/** Files that the worker host has open, besides those of each worker. */
const FILES_OF_HOST = 32;
const FILES_OF_WORKER = 6;
/** A Node process with its threads. */
const THREADS = 12;
/** The master itself, its lock process and its worker host. */
const PROCESSES_OF_MASTER = 3;

/** The message for a limit that is too low, or ''. */
export const whyTooLow = ({ masters, workers }: Needs, limits: Limits): string => {
  const who =
    masters === 1
      ? `a master with ${plural(workers, 'worker')}`
      : `${masters} masters with ${plural(workers, 'worker')} each`;
  const files = Math.max(FILES_OF_MASTER, FILES_OF_HOST + workers * FILES_OF_WORKER);
  if (limits.files < files)
    return `only ${limits.files} files may be open at once here, and ${who} may need ${files} (ulimit -n ${files})`;
  // A single master is this process, whose threads already run.
  const others = masters === 1 ? -THREADS : addedThreads(masters);
  const processes = masters * (PROCESSES_OF_MASTER * THREADS + workers + others);
  if (limits.processes < processes)
    return (
      `this user may start only ${limits.processes} more processes and threads here, ` +
      `and ${who} may need ${processes} (ulimit -u)`
    );
  return '';
};

/** Throws E_LIMIT. */
export const checkResources = (needs: Needs): void => {
  const processes = userTaskLimit()?.free ?? Infinity;
  const why = whyTooLow(needs, { files: ownLimit('Max open files'), processes });
  if (why !== '') throw new FlockstepError('E_LIMIT', why);
};
