/**
 * Checks whether a process that was sent SIGSTOP can still modify a file. The check reads only
 * /proc, so it never blocks on a file server.
 */
import { constants, readdirSync, readlinkSync } from 'node:fs';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { openFlagsOf } from './open-flags.ts';
import { processState } from './process-table.ts';

const namesIn = (path: string): string[] => unlessFailing(() => readdirSync(path)) ?? [];

/**
 * Whether a thread that was sent SIGSTOP is still blocked in a system call. It stops only once that
 * call has completed.
 */
const isInSystemCall = (thread: string): boolean => {
  const letter = processState(Number(thread))?.letter;
  return letter === 'D' || letter === 'S';
};

/**
 * A file that is open for writing may have dirty pages, which reach the server even after the
 * process is killed.
 */
const isOpenForWriting = (pid: number, descriptor: string): boolean => {
  const path = unlessFailing(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`));
  if (path === null || !path.startsWith('/') || /^\/dev\/| \(deleted\)$/.test(path)) return false;
  return (openFlagsOf(pid, descriptor) & (constants.O_WRONLY | constants.O_RDWR)) !== 0;
};

export const mayHavePendingWrites = (pid: number): boolean =>
  namesIn(`/proc/${pid}/task`).some(isInSystemCall) ||
  namesIn(`/proc/${pid}/fd`).some((descriptor) => isOpenForWriting(pid, descriptor));
