/**
 * Chooses the size of an agent's thread pool. The pool cannot grow later, and a program may start
 * running items at any time, so the size is based on whether the files are local and on how many
 * members share the host.
 */
import { parseArgs } from 'node:util';
import { FlockstepError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { staysOnLocalMounts } from '../../host/fs/mount/mount.ts';
import type { TaskLimit } from '../../host/process/control-group.ts';
import { taskLimitText, tightestTaskLimit } from '../../host/process/task-limits.ts';
import { threadsPerMaster, variablesForPool } from '../../host/process/thread-pool.ts';
import { memberPlacementOf } from './launcher.ts';

/**
 * On a local disk, only fsync calls use the pool, and a process issues at most this many at once.
 */
const THREADS_FOR_SYNCS = 16;
/** If the group's size is unknown, assume this many members, because there may be one per core. */
const MEMBERS_ASSUMED = 64;
/**
 * The number of threads needed by an agent with Node's default pool, including its lock helper
 * process.
 */
const TASKS_OF_AGENT = 17;

export interface AgentSite {
  /** Whether the job and its inputs are on local file systems. */
  readonly isLocal: boolean;
  /** The number of members on this host, if the launcher provides it. */
  readonly localSize: number | null;
  /** The known number of members on all hosts. */
  readonly size: number;
  /** The tightest limit on processes and threads, or null if there is none. */
  readonly limit: TaskLimit | null;
}

/** Returns the desired pool size. If it is below Node's default, the default is used instead. */
export const agentThreads = ({ isLocal, localSize, size, limit }: AgentSite): number => {
  const wantedForFileServer = Math.max(THREADS_FOR_SYNCS, threadsPerMaster(localSize ?? 1));
  const wanted = isLocal ? THREADS_FOR_SYNCS : wantedForFileServer;
  if (limit === null) return wanted;
  // Together, the members' pools may use a quarter of the limit on threads. Each takes an equal
  // share instead of relying on the free count, because members that start together would all see
  // the same free capacity.
  const share = limit.max / 4 / (localSize ?? (size > 1 ? size : MEMBERS_ASSUMED));
  // Reserve half of the limit for members that may join later.
  const spare = limit.free - limit.max / 2;
  return Math.floor(Math.min(wanted, share, spare));
};

const REPEATABLE_STRING = { type: 'string', multiple: true } as const;
const OPTIONS = {
  dir: REPEATABLE_STRING,
  output: REPEATABLE_STRING,
  input: REPEATABLE_STRING,
  size: REPEATABLE_STRING,
};

/**
 * Returns the environment variables that set the size of an agent's thread pool. `words` are the
 * agent's command line options. Invalid options are ignored here, because the agent rejects them
 * later.
 */
export const agentPoolVariables = (
  words: readonly string[],
  limit = tightestTaskLimit(),
): Record<string, string> => {
  const { values } = parseArgs({ args: [...words], options: OPTIONS, strict: false });
  const given = (name: keyof typeof OPTIONS): string[] =>
    [values[name] ?? process.env[`FLOCKSTEP_${name.toUpperCase()}`] ?? []].flat().map(String);
  // Include the working directory, because the files that a program publishes are probably near it.
  const places = ['.', ...given('dir'), ...given('output'), ...given('input')];
  const isLocal = unlessFailing(() => places.every((path) => staysOnLocalMounts(path))) ?? false;
  const launched = memberPlacementOf(process.env);
  const task = launched.kind === 'task' ? launched.placement : null;
  const size = Number(given('size').at(-1)) || (task?.size ?? 1);
  return variablesForPool(
    agentThreads({ isLocal, localSize: task?.localSize ?? null, size, limit }),
  );
};

/** Throws E_LIMIT if the limit on processes and threads leaves no room for an agent. */
export const requireRoomForAgent = (limit: TaskLimit | null): void => {
  if (limit === null || limit.free >= TASKS_OF_AGENT) return;
  const text =
    `the process limit is too low to start a member: ${taskLimitText(limit)}, ` +
    `but ${TASKS_OF_AGENT} are needed. Raise the limit, or end other processes`;
  throw new FlockstepError('E_LIMIT', text);
};
