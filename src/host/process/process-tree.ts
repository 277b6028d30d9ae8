/**
 * Lists the descendants of a process from /proc.
 *
 * A list may be incomplete if any of its processes starts or exits while it is being read. Only
 * parent-child links are followed, so a process whose parent has exited is not found.
 */
import { existsSync, readdirSync } from 'node:fs';
import { recentProcessTable, stateNow } from './process-table.ts';
import { textOrEmpty } from './small-file.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

let hasChildrenFile: boolean | undefined;

/** Returns '' if the process or thread is gone. */
export const readProcFile = (pid: number, name: string): string =>
  textOrEmpty(`/proc/${pid}/${name}`);

export const threadsOf = (pid: number): string[] =>
  unlessFailing(() => readdirSync(`/proc/${pid}/task`)) ?? [];

export const childrenOf = (pid: number): number[] => {
  // The file exists only in kernels with CONFIG_PROC_CHILDREN.
  hasChildrenFile ??= existsSync(`/proc/self/task/${process.pid}/children`);
  if (!hasChildrenFile)
    return recentProcessTable()
      .filter((each) => each.parent === pid && stateNow(each)?.parent === pid)
      .map((each) => each.pid);
  return threadsOf(pid)
    .flatMap((thread) => readProcFile(pid, `task/${thread}/children`).match(/\d+/g) ?? [])
    .map(Number);
};

/**
 * Returns the given processes and all their descendants. The given ones come first, and each
 * descendant follows its parent.
 */
export const treeOf = (...roots: readonly number[]): number[] => {
  const tree = new Set(roots);
  for (const pid of tree) for (const child of childrenOf(pid)) tree.add(child);
  return [...tree];
};

export const signalEach = (pids: readonly number[], signal: NodeJS.Signals): void => {
  for (const pid of pids) {
    // The process may have exited in the meantime.
    unlessFailing(() => process.kill(pid, signal));
  }
};
