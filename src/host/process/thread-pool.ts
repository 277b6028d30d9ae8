/**
 * Sets the size of libuv's thread pool. Each asynchronous file operation occupies one of its
 * threads while waiting for the file server.
 *
 * libuv reads UV_THREADPOOL_SIZE only once, at the first use of the pool, which may be when Node
 * loads the entry point. The variable is therefore set by the master's parent process, and the
 * master unsets it so that commands do not inherit it. Agents and read-only commands set it
 * themselves (frontends/cli/cli-main.ts).
 *
 * A value set by the user is neither overridden nor unset. The pool of a program that imports
 * flockstep as a library is not changed.
 */
import { access, readdirSync } from 'node:fs';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { groupTaskLimits } from './control-group.ts';
import { textOrEmpty } from './small-file.ts';

const SIZE_VARIABLE = 'UV_THREADPOOL_SIZE';
/** Set when the pool size was chosen by flockstep rather than by the user. */
const MARK_VARIABLE = 'FLOCKSTEP_SIZED_POOL';

const THREADS_DEFAULT = 4;
const THREADS_OF_MASTER = 64;
/** The total thread budget for masters that are started together on one host. */
const THREADS_PER_HOST = 256;

/**
 * Matches a limit of fewer than 1000 processes or less than 10 GB of address space, in a line of
 * /proc/self/limits or in a cgroup's pids.max. Under such a limit the pool keeps its default size,
 * because libuv reserves 8 MiB per thread and aborts if it cannot start one.
 */
const TIGHT_LIMIT = '^(Max processes +[0-9]{1,3} |Max address space +[0-9]{1,10} |[0-9]{1,3}$)';

/**
 * Prints pids.max of the shell's control group and its ancestors, as control-group.ts finds them.
 */
export const PRINT_GROUP_LIMITS =
  'while IFS=: read -r _ kind group; do [ "${kind:-pids}" = pids ] || continue; group=$kind$group/; ' +
  'while [ "$group" != "${group%/*}" ]; do group=${group%/*}; ' +
  'read -r max <"/sys/fs/cgroup/$group/pids.max" && echo "$max"; done; done 2>/dev/null </proc/self/cgroup';

/** A shell command that sets the pool variables before starting a master. */
export const SIZE_POOL_IN_SHELL =
  `[ -n "\${${SIZE_VARIABLE}+set}" ] || ${PRINT_GROUP_LIMITS} | ` +
  `grep -Eqs '${TIGHT_LIMIT}' - /proc/self/limits 2>/dev/null || ` +
  `export ${SIZE_VARIABLE}=${THREADS_OF_MASTER} ${MARK_VARIABLE}=1`;

const hasTightLimit = (): boolean =>
  [textOrEmpty('/proc/self/limits'), ...groupTaskLimits().map(({ max }) => `${max}`)].some((text) =>
    new RegExp(TIGHT_LIMIT, 'm').test(text),
  );

/**
 * The variables that give a process a pool of this size. Empty if the user has set the size or a
 * tight limit applies.
 */
export const variablesForPool = (threads: number): Record<string, string> =>
  process.env[SIZE_VARIABLE] !== undefined || hasTightLimit()
    ? {}
    : { [SIZE_VARIABLE]: String(Math.max(THREADS_DEFAULT, threads)), [MARK_VARIABLE]: '1' };

/** The size of the pool of each of `masters` masters that share a host. */
export const threadsPerMaster = (masters: number): number =>
  Math.min(THREADS_OF_MASTER, Math.floor(THREADS_PER_HOST / masters));

/** The variables to add for each of `masters` masters that this process starts. */
export const poolVariables = (masters = 1): Record<string, string> =>
  variablesForPool(threadsPerMaster(masters));

const countOwnThreads = (): number | null =>
  unlessFailing(() => readdirSync('/proc/self/task').length);

/** Starts this process's pool as if the process had been started with these variables. */
export const startPool = (variables: Readonly<Record<string, string>>): void => {
  const before = countOwnThreads();
  Object.assign(process.env, variables);
  access('/', () => {});
  // If no threads were added, the pool already existed, as it does with NODE_OPTIONS=--import. The
  // variables then had no effect, so remove them.
  if (countOwnThreads() === before)
    for (const name of Object.keys(variables)) delete process.env[name];
};

/**
 * Unsets the variables from `variablesForPool`. Call this at startup in any process that may have
 * inherited them.
 */
export const removePoolVariables = (): void => {
  if (process.env[MARK_VARIABLE] === undefined) return;
  // Force libuv to create the pool before the variable is unset.
  access('/', () => {});
  delete process.env[SIZE_VARIABLE];
  delete process.env[MARK_VARIABLE];
};

/** As in libuv, a non-numeric value means one thread. */
const parsePoolSize = (poolSize: string | undefined): number =>
  poolSize === undefined ? THREADS_DEFAULT : Number.parseInt(poolSize, 10) || 1;

/**
 * Returns how many threads `poolVariables(masters)` adds to each master's pool, compared with
 * Node's default size.
 */
export const addedThreads = (masters: number): number =>
  parsePoolSize(poolVariables(masters)[SIZE_VARIABLE]) - THREADS_DEFAULT;

/** The size of this process's pool, according to its environment when this module was loaded. */
export const poolThreads = parsePoolSize(process.env[SIZE_VARIABLE]);
