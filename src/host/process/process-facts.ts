/**
 * Reads from /proc whether a process exists, is stopped or is blocked in a call, and which files it
 * has locked.
 *
 * The pid may have been reused or belong to another container, so the facts may describe another
 * process.
 */
import { statSync } from 'node:fs';
import { textOrEmpty } from './small-file.ts';
import { processState } from './process-table.ts';
import { childrenOf } from './process-tree.ts';

export interface ProcessFacts {
  /**
   * 'absent' if the process has exited or is not visible, 'stopped' if a signal or debugger has
   * stopped it, 'in-call' if it is blocked in a system call, and 'there' if it is running or idle.
   */
  readonly state: 'absent' | 'stopped' | 'in-call' | 'there';
  /** The kernel function in which the process is blocked, or ''. */
  readonly waitsIn: string;
}

/** The kernel functions in which an idle process waits for events or for its own threads. */
const IDLE_FUNCTION = /^(0|ep_poll|do_epoll_wait|futex_\w+|__futex_wait|do_poll\w*|pipe_read|)$/;

export const processFacts = (pid: number): ProcessFacts => {
  const status = processState(pid);
  if (status?.isAlive !== true) return { state: 'absent', waitsIn: '' };
  if (status.isStopped) return { state: 'stopped', waitsIn: '' };
  const waitsIn = textOrEmpty(`/proc/${pid}/wchan`).trim();
  const isWaiting =
    status.letter === 'D' || (status.letter === 'S' && !IDLE_FUNCTION.test(waitsIn));
  return { state: isWaiting ? 'in-call' : 'there', waitsIn: isWaiting ? waitsIn : '' };
};

/** The first of `files` on which the process or one of its children holds a lock, or null. */
export const findLockedFile = (pid: number, files: readonly string[]): string | null => {
  const own = new Set([pid, ...childrenOf(pid)]);
  const inodes = new Set<string>();
  for (const line of textOrEmpty('/proc/locks').split('\n')) {
    // A line reads "1: FLOCK ADVISORY WRITE 31549 fe:00:2154702 0 EOF". A waiter has "->" before
    // FLOCK.
    const [, kind, , , holder, deviceAndInode = ''] = line.split(/\s+/);
    if ((kind === 'FLOCK' || kind === 'POSIX') && own.has(Number(holder)))
      inodes.add(deviceAndInode.split(':')[2] ?? '');
  }
  if (inodes.size === 0) return null;
  const isLocked = (path: string): boolean => {
    const status = statSync(path, { bigint: true, throwIfNoEntry: false });
    return status !== undefined && inodes.has(String(BigInt.asUintN(64, status.ino)));
  };
  return files.find(isLocked) ?? null;
};
