/**
 * The size of libuv's thread pool, in which a master waits for a file server.
 *
 * libuv reads UV_THREADPOOL_SIZE once, at the first use of the pool, and Node may use it to load the
 * entry point. So whoever starts a master sets the variable, and the master removes it for its
 * commands. A user's own setting counts and stays. A program that uses the library keeps its own pool.
 */
import { access, readFileSync } from 'node:fs';
import { unlessFailing } from '../../base/records/expected-failures.ts';

const SIZE = 'UV_THREADPOOL_SIZE';
/** Says that the user has not set the size. */
const MARK = 'FLOCKSTEP_SIZED_POOL';

const THREADS_DEFAULT = 4;
const THREADS_OF_MASTER = 64;
/** For all masters that one process starts. */
const THREADS_IN_ALL = 256;

/**
 * libuv aborts if it cannot start a thread, and reserves 8 MiB of addresses for each. So the pool keeps
 * its default size under a limit of fewer than 1000 processes, or of less than 10 GB of addresses.
 */
const TIGHT_LIMIT = '^(Max processes +[0-9]{1,3} |Max address space +[0-9]{1,10} |[0-9]{1,3}$)';
const LIMIT_FILES = [
  '/proc/self/limits',
  '/sys/fs/cgroup/pids.max',
  '/sys/fs/cgroup/pids/pids.max',
];

/** One line for a shell that is about to start a master. */
export const SIZE_POOL_IN_SHELL =
  `[ -n "\${${SIZE}+set}" ] || grep -Eqs '${TIGHT_LIMIT}' ${LIMIT_FILES.join(' ')} 2>/dev/null || ` +
  `export ${SIZE}=${THREADS_OF_MASTER} ${MARK}=1`;

const hasTightLimit = (path: string): boolean =>
  unlessFailing(() => new RegExp(TIGHT_LIMIT, 'm').test(readFileSync(path, 'latin1'))) ?? false;

/** The variables to add for each of `masters` masters that this process starts. */
export const poolVariables = (masters = 1): Record<string, string> => {
  if (process.env[SIZE] !== undefined || LIMIT_FILES.some(hasTightLimit)) return {};
  const share = Math.max(THREADS_DEFAULT, Math.floor(THREADS_IN_ALL / masters));
  return { [SIZE]: String(Math.min(THREADS_OF_MASTER, share)), [MARK]: '1' };
};

/** Call this first in a process that may have been started with those variables. */
export const removePoolVariables = (): void => {
  if (process.env[MARK] === undefined) return;
  // The pool must exist before its variable goes.
  access('/', () => {});
  delete process.env[SIZE];
  delete process.env[MARK];
};

/** As in libuv, a value that is no number means one thread. */
const threadsOf = (poolSize: string | undefined): number =>
  poolSize === undefined ? THREADS_DEFAULT : Number.parseInt(poolSize, 10) || 1;

/** The threads beyond Node's default that each of `masters` masters gets from `poolVariables`. */
export const addedThreads = (masters: number): number =>
  threadsOf(poolVariables(masters)[SIZE]) - THREADS_DEFAULT;

export const poolThreads = threadsOf(process.env[SIZE]);
