/**
 * Lets pipeline steps that start at nearly the same time on one host discover each other. Each run
 * first creates a mark: an entry in the host's local registry directory (registry.ts) that
 * identifies its job. The job's own directory cannot serve this purpose, because the run appears
 * there only later and the directory may not exist yet.
 *
 * A job is identified by the real path of its coordination directory. These paths are compared but
 * never accessed, because an unrelated job may be on a hung server.
 */
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readlinkSync, symlinkSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  processState,
  readProcessTable,
  stateNow,
  PROC_TICK_MS,
  type ProcessState,
} from './process-table.ts';
import { openRegistry } from './registry.ts';
import { threadsOf, treeOf } from './process-tree.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/**
 * Matches a mark's file name, `run.PID.START_TICKS.TAG.RANDOM`. A mark is a symbolic link to the
 * job's coordination directory, so that its name and content appear atomically.
 */
const MARK_NAME = /^run\.(\d+)\.(\d+)\.(\w+)/;
/** Processes that start within this interval may be background commands of the same script. */
const TOGETHER_MS = 3_000;
/**
 * Limits the wait for another process that may still be loading flockstep. The process is assumed
 * to be some other program if it still has no mark when it has used `usedMs` of CPU time, when it
 * has slept for `asleepMs` without a break, or when `totalMs` has passed since our own start.
 */
const LOADING_LIMITS = { usedMs: 2_000, asleepMs: 1_000, totalMs: 60_000 };
const POLL_INTERVAL_MS = 25;
/**
 * Threads are examined one after another, so a busy process can appear asleep in a single poll. It
 * must do so in this many consecutive ones.
 */
const ASLEEP_POLLS = 5;

export interface MarkedRun extends ProcessState {
  /** The coordination directory of its job. */
  readonly dir: string;
  /**
   * The kind of mark. Each run creates one with the tag `start`. It adds another for each upstream
   * job whose results it reads, and the tag of that mark is the digest of the upstream job's path.
   */
  readonly tag: string;
}

/** Lists the marks of live runs, and removes those left by killed processes. */
const listMarkedRuns = (): MarkedRun[] => {
  const registry = unlessFailing(openRegistry);
  if (registry === null) return [];
  return (unlessFailing(() => readdirSync(registry)) ?? []).flatMap((name) => {
    const [, pid, startTicks, tag = ''] = MARK_NAME.exec(name) ?? [];
    if (pid === undefined) return [];
    const state = stateNow({ pid: Number(pid), startTicks: Number(startTicks) });
    if (state === null) unlessFailing(() => unlinkSync(join(registry, name)));
    const dir = unlessFailing(() => readlinkSync(join(registry, name)));
    return state === null || dir === null ? [] : [{ ...state, dir, tag }];
  });
};

/** The paths of this process's marks, by their job. */
const ownMarks = new Map<string, string[]>();

const digestOf = (dir: string): string => createHash('sha256').update(dir).digest('hex');

/**
 * Creates a mark for this process's run of the job in `dir`. Failures are ignored: marks only order
 * the steps of a script, so a host without a usable registry can still run jobs.
 */
const addMark = (dir: string, tag: string): void =>
  void unlessFailing(() => {
    const name = ['run', process.pid, processState(process.pid)?.startTicks, tag];
    const path = join(openRegistry(), [...name, randomBytes(4).toString('hex')].join('.'));
    symlinkSync(dir, path);
    ownMarks.get(dir)?.push(path);
  });

/** Calls `run`, and keeps a start mark for the job in `dir` until it has finished. */
export const withStartMark = async <T>(dir: string, run: () => Promise<T>): Promise<T> => {
  // Called for its side effect of removing stale marks, which would otherwise accumulate on a host
  // that never runs a pipeline.
  listMarkedRuns();
  const marks: string[] = [];
  ownMarks.set(dir, marks);
  addMark(dir, 'start');
  try {
    return await run();
  } finally {
    ownMarks.delete(dir);
    for (const mark of marks) unlessFailing(() => unlinkSync(mark));
  }
};

export const hasStartMark = (): boolean => ownMarks.size > 0;

/**
 * Records that the run in `dir` reads the `upstream` jobs. Has no effect outside `withStartMark`.
 */
export const markReading = (dir: string, upstream: readonly string[]): void => {
  if (ownMarks.has(dir)) for (const each of upstream) addMark(dir, digestOf(each));
};

/**
 * Selects the processes that this one may wait for without risking a deadlock: those that started
 * earlier and are not its ancestors.
 */
const olderAmong = <T extends ProcessState>(processes: readonly T[]): T[] => {
  const ancestors = new Set([process.pid]);
  for (const pid of ancestors) ancestors.add(processState(pid)?.parent ?? 0);
  const ownTicks = processState(process.pid)?.startTicks ?? 0;
  return processes.filter(
    ({ pid, startTicks }) =>
      !ancestors.has(pid) && (startTicks - ownTicks || pid - process.pid) < 0,
  );
};

const olderRuns = (): MarkedRun[] => olderAmong(listMarkedRuns());

/**
 * The older runs, and those below the processes `wrappers`. A wrapper such as `timeout` may start
 * its run after the script has started this one.
 */
export const earlierRuns = (wrappers: readonly ProcessState[]): MarkedRun[] => {
  const runs = listMarkedRuns();
  const wrapped = new Set(treeOf(...wrappers.map(({ pid }) => pid)));
  const older = new Set(olderAmong(runs));
  return runs.filter((run) => older.has(run) || wrapped.has(run.pid));
};

/**
 * Whether one of `earlierRuns` is still worth waiting for. The wait for a younger one is limited,
 * because it may be waiting for this run if their steps form a cycle by mistake.
 */
export const mayAwait = ({ pid, dir }: MarkedRun): boolean =>
  (performance.now() < LOADING_LIMITS.totalMs ? listMarkedRuns() : olderRuns()).some(
    (run) => run.pid === pid && run.dir === dir,
  );

/** The older runs that read the job in `dir`. */
export const olderReaders = (dir: string): MarkedRun[] =>
  olderRuns().filter(({ tag }) => tag === digestOf(dir));

const hasSameWorkingDirectory = (pid: number): boolean =>
  unlessFailing(() => readlinkSync(`/proc/${pid}/cwd`) === readlinkSync('/proc/self/cwd')) === true;

/**
 * Returns the processes that the calling script may have started just before this one, excluding
 * marked runs and their commands. Any of them may be a shell or wrapper that is about to start
 * flockstep.
 */
export const startedTogether = (): ProcessState[] => {
  const ownTicks = processState(process.pid)?.startTicks ?? 0;
  const pidsOfRuns = new Set(treeOf(...olderRuns().map(({ pid }) => pid)));
  return olderAmong(readProcessTable()).filter(
    ({ pid, parent, startTicks }) =>
      (ownTicks - startTicks) * PROC_TICK_MS < TOGETHER_MS &&
      !pidsOfRuns.has(pid) &&
      (parent === process.ppid || hasSameWorkingDirectory(pid)),
  );
};

/**
 * Whether any thread of the process is doing something other than sleeping idly. The main thread
 * alone is not enough, because it sleeps while other threads read Node's modules.
 */
const isAwake = (pid: number): boolean =>
  threadsOf(pid).some((thread) => /[RDTt]/.test(processState(Number(thread))?.letter ?? ''));

/** The processes that have been found asleep, as `PID.START_TICKS`. Each is awaited only once. */
const sleepers = new Set<string>();

/**
 * Resolves once the process `other` or one of its descendants has a mark, or once it is evidently
 * not loading flockstep.
 */
export const awaitMark = async (other: ProcessState): Promise<void> => {
  const key = `${other.pid}.${other.startTicks}`;
  if (sleepers.has(key)) return;
  // When the other process was last seen awake. The initial 0 is the start of our own process, from
  // which `performance.now()` counts.
  let awakeAtMs = 0;
  let asleepPolls = 0;
  while (stateNow(other) !== null && performance.now() < LOADING_LIMITS.totalMs) {
    const tree = treeOf(other.pid);
    const usedTicks = tree.reduce((sum, pid) => sum + (processState(pid)?.usedTicks ?? 0), 0);
    if (usedTicks * PROC_TICK_MS > LOADING_LIMITS.usedMs) return;
    if (listMarkedRuns().some(({ pid }) => tree.includes(pid))) return;
    asleepPolls = tree.some(isAwake) ? 0 : asleepPolls + 1;
    if (asleepPolls === 0) awakeAtMs = performance.now();
    if (asleepPolls >= ASLEEP_POLLS && performance.now() - awakeAtMs > LOADING_LIMITS.asleepMs)
      return void sleepers.add(key);
    await sleep(POLL_INTERVAL_MS);
  }
};
