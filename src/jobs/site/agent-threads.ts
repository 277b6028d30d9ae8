/**
 * The size of an agent's thread pool. A pool cannot grow, and a program may begin to run items at any
 * time. So the size follows from where the files are, and from how many members share the host.
 */
import { parseArgs } from 'node:util';
import { FlockstepError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { staysOnLocalMounts } from '../../host/fs/mount/mount.ts';
import type { TaskLimit } from '../../host/process/control-group.ts';
import { taskLimitText, tightestTaskLimit } from '../../host/process/task-limits.ts';
import { threadsAmong, variablesForPool } from '../../host/process/thread-pool.ts';
import { memberPlacementOf } from './launcher.ts';

/** On a local disk only syncs wait in the pool, and a process makes at most this many at once. */
const THREADS_FOR_SYNCS = 16;
/** Members that join without a size may be one for each core of the host. */
const MEMBERS_ASSUMED = 64;
/** An agent with Node's default pool, and its lock process. */
const TASKS_OF_AGENT = 17;

export interface AgentSite {
  /** Whether the job and its inputs are on local file systems. */
  readonly isLocal: boolean;
  /** The members on this host, if a launcher says so. */
  readonly localSize: number | null;
  /** The members on all hosts, as far as they are known. */
  readonly size: number;
  readonly limit: TaskLimit | null;
}

/** May be below Node's default, which then applies. */
export const agentThreads = ({ isLocal, localSize, size, limit }: AgentSite): number => {
  const onServer = Math.max(THREADS_FOR_SYNCS, threadsAmong(localSize ?? 1));
  const wanted = isLocal ? THREADS_FOR_SYNCS : onServer;
  if (limit === null) return wanted;
  // Members that start together do not see each other's threads yet, so they share a quarter of the limit.
  const share = limit.max / 4 / (localSize ?? (size > 1 ? size : MEMBERS_ASSUMED));
  // Members that join later are unknown, so half of the limit is kept for them.
  const spare = limit.free - limit.max / 2;
  return Math.floor(Math.min(wanted, share, spare));
};

const TEXTS = { type: 'string', multiple: true } as const;
const OPTIONS = { dir: TEXTS, output: TEXTS, input: TEXTS, size: TEXTS };

/** `words` are the agent's options. The agent refuses wrong ones later, so here none is an error. */
export const agentPoolVariables = (
  words: readonly string[],
  limit = tightestTaskLimit(),
): Record<string, string> => {
  const { values } = parseArgs({ args: [...words], options: OPTIONS, strict: false });
  const given = (name: keyof typeof OPTIONS): string[] =>
    [values[name] ?? process.env[`FLOCKSTEP_${name.toUpperCase()}`] ?? []].flat().map(String);
  // The files that a program publishes probably lie near its working directory.
  const places = ['.', ...given('dir'), ...given('output'), ...given('input')];
  const isLocal = unlessFailing(() => places.every((path) => staysOnLocalMounts(path))) ?? false;
  const launched = memberPlacementOf(process.env);
  const task = launched.kind === 'task' ? launched.placement : null;
  const size = Number(given('size').at(-1)) || (task?.size ?? 1);
  return variablesForPool(
    agentThreads({ isLocal, localSize: task?.localSize ?? null, size, limit }),
  );
};

/** Throws E_LIMIT. */
export const requireRoomForAgent = (limit: TaskLimit | null): void => {
  if (limit === null || limit.free >= TASKS_OF_AGENT) return;
  const text = `${taskLimitText(limit)}, and a member needs ${TASKS_OF_AGENT}`;
  throw new FlockstepError('E_LIMIT', text);
};
