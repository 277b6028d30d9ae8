/** Stops masters, and reads the CPU time and memory usage of processes from /proc. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

/** Fields of /proc/PID/stat after the command's name; null when the process is gone. */
const statOf = (pid: number | string): string[] | null => {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return text.slice(text.lastIndexOf(')') + 2).split(' ');
  } catch {
    return null;
  }
};

const childrenOf = (pid: number): number[] =>
  readdirSync('/proc')
    .filter((name) => /^[0-9]+$/.test(name) && statOf(name)?.[1] === String(pid))
    .map(Number);

/** A process and its descendants. Finding them requires scanning all of /proc. */
export const treeOf = (pid: number): number[] => [pid, ...childrenOf(pid).flatMap(treeOf)];

const sumOfStat = (pids: readonly number[], field: number): number =>
  pids.reduce((sum, pid) => sum + Number(statOf(pid)?.[field] ?? 0), 0);

/** USER_HZ is 100 on every Linux that Node runs on. */
const TICK_MS = 10;

export const processorMsOf = (pids: readonly number[]): number =>
  (sumOfStat(pids, 11) + sumOfStat(pids, 12)) * TICK_MS;

/** The CPU time of a process and its live descendants. */
export const processorMsOfTree = (pid: number): number => processorMsOf(treeOf(pid));

export const threadsOf = (pids: readonly number[]): number => sumOfStat(pids, 17);

/**
 * The proportional set size in bytes: each shared page is divided equally among the processes that
 * map it.
 */
export const proportionalMemoryOf = (pids: readonly number[]): number =>
  pids
    .map((pid) => /^Pss:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')))
    .reduce((sum, found) => sum + Number(found?.[1] ?? 0) * 1024, 0);

/**
 * The resident bytes of a process and its descendants: either the current total, or the sum of
 * their peaks.
 */
export const memoryOfTree = (pid: number, field: 'VmRSS' | 'VmHWM'): number => {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const own = Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(status)?.[1] ?? 0) * 1024;
  return childrenOf(pid).reduce((sum, child) => sum + memoryOfTree(child, field), own);
};

/** Lowers the peak of each process's resident memory to its present size. */
export const resetPeakMemory = (pids: readonly number[]): void => {
  for (const pid of pids) writeFileSync(`/proc/${pid}/clear_refs`, '5');
};

const STOP_MS_MAX = 20_000;
/** The delay before the second signal, because two signals that arrive together are merged. */
const SECOND_SIGNAL_MS = 300;

/**
 * Sends SIGTERM twice, which stops a master and its command. Sends SIGKILL to the master if it does
 * not exit in time.
 */
export const stopMaster = async (master: ChildProcess): Promise<void> => {
  if (master.exitCode !== null || master.signalCode !== null) return;
  const ended = once(master, 'exit');
  master.kill('SIGTERM');
  const second = setTimeout(() => master.kill('SIGTERM'), SECOND_SIGNAL_MS);
  const last = setTimeout(() => master.kill('SIGKILL'), STOP_MS_MAX);
  await ended;
  clearTimeout(second);
  clearTimeout(last);
};
