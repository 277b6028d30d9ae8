/** Reads process states. All parsing of /proc/PID/stat is in this file. */
import { readdirSync, readFileSync } from 'node:fs';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** The unit of the times in /proc, which is the same on all architectures that Node supports. */
export const PROC_TICK_MS = 10;
/** How long `recentProcessTable` caches the table. Reading all processes of a host is slow. */
const TABLE_CACHE_MS = 1_000;

export const listPids = (): number[] => readdirSync('/proc').map(Number).filter(Number.isInteger);

export interface ProcessState {
  readonly pid: number;
  /** The state as `ps` shows it: R for running, S for sleeping, D for uninterruptible sleep. */
  readonly letter: string;
  /**
   * False for a zombie, unless it is the main thread of a process whose other threads still run.
   */
  readonly isAlive: boolean;
  /** Stopped by a signal or by a debugger. */
  readonly isStopped: boolean;
  /** The start time, in ticks since boot. Distinguishes processes that reuse a pid. */
  readonly startTicks: number;
  /** The CPU time used by the process and its reaped children. */
  readonly usedTicks: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** The foreground process group of its terminal, or -1 if it has none. */
  readonly foregroundGroup: number;
  /** The wait(2) status of a zombie. 0 if the kernel hides it from this user. */
  readonly waitStatus: number;
  /** Bit n - 1 is set if the process has a handler for signal n, up to 31. */
  readonly caughtSignals: number;
  /** The signals that the process ignores, in the same form as `caughtSignals`. */
  readonly ignoredSignals: number;
  /** The signals that the main thread blocks, in the same form as `caughtSignals`. */
  readonly blockedSignals: number;
}

/** Returns null if the process is gone or hidden. */
export const processState = (pid: number): ProcessState | null => {
  const text = unlessFailing(() => readFileSync(`/proc/${pid}/stat`, 'latin1'));
  if (text === null) return null;
  // The format is "pid (name) state parent group …". The name may contain any character, so search
  // from the end.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const field = (numberInManPage: number): string => fields[numberInManPage - 3] ?? '0';
  return {
    pid,
    letter: field(3),
    isAlive: !['Z', 'X'].includes(field(3)) || Number(field(20)) > 1,
    isStopped: ['T', 't'].includes(field(3)),
    startTicks: Number(field(22)),
    usedTicks: [14, 15, 16, 17].reduce((sum, number) => sum + Number(field(number)), 0),
    parent: Number(field(4)),
    group: Number(field(5)),
    session: Number(field(6)),
    foregroundGroup: Number(field(8)),
    waitStatus: Number(field(52)),
    caughtSignals: Number(field(34)),
    ignoredSignals: Number(field(33)),
    blockedSignals: Number(field(32)),
  };
};

export const readProcessTable = (): ProcessState[] =>
  listPids().flatMap((pid) => processState(pid) ?? []);

let cached = { atMs: Number.NEGATIVE_INFINITY, table: [] as readonly ProcessState[] };

/**
 * Returns a cached table that may be up to `TABLE_CACHE_MS` old. Recheck an entry with `stateNow`
 * before acting on it.
 */
export const recentProcessTable = (): readonly ProcessState[] => {
  if (performance.now() - cached.atMs >= TABLE_CACHE_MS)
    cached = { table: readProcessTable(), atMs: performance.now() };
  return cached.table;
};

/** Reads a process's state again. Null if it has ended, even if another one has its pid now. */
export const stateNow = ({
  pid,
  startTicks,
}: Pick<ProcessState, 'pid' | 'startTicks'>): ProcessState | null => {
  const state = processState(pid);
  return state?.startTicks === startTicks && state.isAlive ? state : null;
};
