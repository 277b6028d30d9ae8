/**
 * The first act of a run is a mark in this host's registry, which names its job. The job's own
 * directory shows the run only later, and may not exist yet.
 *
 * A job is named by the real path of its coordination directory. Readers only compare these paths,
 * because the directory of an unrelated job may be on a server that hangs.
 */
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readlinkSync, symlinkSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  processState,
  readProcessTable,
  stateNow,
  TICK_MS,
  type ProcessState,
} from './process-table.ts';
import { openRegistry } from './registry.ts';
import { threadsOf, treeOf } from './process-tree.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** A mark is a symbolic link, so that it appears with its content. */
const MARK_NAME = /^run\.(\d+)\.(\d+)\.(\w+)/;
/** A script starts its background commands within this time. */
const TOGETHER_MS = 3_000;
/** A run stores its mark long before any of these limits: processor time, one sleep, and total time. */
const LOADING = { usedMs: 2_000, asleepMs: 1_000, totalMs: 60_000 };
const LOOK_AGAIN_MS = 25;

export interface MarkedRun extends ProcessState {
  /** The coordination directory of its job. */
  readonly dir: string;
  /** `start`, or the digest of a job that the run reads. */
  readonly tag: string;
}

/** Also removes the marks of killed processes. */
const markedRuns = (): MarkedRun[] => {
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

/** Marks only order the steps of a script, so a host without a usable registry still runs jobs. */
const addMark = (dir: string, tag: string): void =>
  void unlessFailing(() => {
    const name = ['run', process.pid, processState(process.pid)?.startTicks, tag];
    const path = join(openRegistry(), [...name, randomBytes(4).toString('hex')].join('.'));
    symlinkSync(dir, path);
    ownMarks.get(dir)?.push(path);
  });

export const withStartMark = async <T>(dir: string, run: () => Promise<T>): Promise<T> => {
  // Killed runs must not pile up marks on a host where no step ever reads them.
  markedRuns();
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

/** Notes that the run in `dir` reads these jobs. Has no effect outside `withStartMark`. */
export const markReading = (dir: string, earlier: readonly string[]): void => {
  if (ownMarks.has(dir)) for (const each of earlier) addMark(dir, digestOf(each));
};

/** Only older processes are waited for, and no ancestors, so no two wait for each other. */
const olderAmong = <T extends ProcessState>(processes: readonly T[]): T[] => {
  const ancestors = new Set([process.pid]);
  for (const pid of ancestors) ancestors.add(processState(pid)?.parent ?? 0);
  const ownTicks = processState(process.pid)?.startTicks ?? 0;
  return processes.filter(
    ({ pid, startTicks }) =>
      !ancestors.has(pid) && (startTicks - ownTicks || pid - process.pid) < 0,
  );
};

export const olderRuns = (): MarkedRun[] => olderAmong(markedRuns());

/** The older runs that read the job in `dir`. */
export const olderReaders = (dir: string): MarkedRun[] =>
  olderRuns().filter(({ tag }) => tag === digestOf(dir));

const sharesDirectory = (pid: number): boolean =>
  unlessFailing(() => readlinkSync(`/proc/${pid}/cwd`) === readlinkSync('/proc/self/cwd')) === true;

/**
 * The processes that the script of this one may have started just before it, except marked runs and
 * their commands. Any of them may be a shell or a wrapper that is about to start flockstep.
 */
export const startedTogether = (): ProcessState[] => {
  const ownTicks = processState(process.pid)?.startTicks ?? 0;
  const ofRuns = new Set(treeOf(...olderRuns().map(({ pid }) => pid)));
  return olderAmong(readProcessTable()).filter(
    ({ pid, parent, startTicks }) =>
      (ownTicks - startTicks) * TICK_MS < TOGETHER_MS &&
      !ofRuns.has(pid) &&
      (parent === process.ppid || sharesDirectory(pid)),
  );
};

/** Node reads its modules in other threads, while the main thread sleeps. */
const isAwake = (pid: number): boolean =>
  threadsOf(pid).some((thread) => /[RDTt]/.test(processState(Number(thread))?.letter ?? ''));

/** Resolves once the process or a descendant has a mark, or is evidently not loading flockstep. */
export const awaitMark = async (other: ProcessState): Promise<void> => {
  // Time 0 is the start of this process.
  let awakeAtMs = 0;
  while (stateNow(other) !== null && performance.now() < LOADING.totalMs) {
    const tree = treeOf(other.pid);
    const usedTicks = tree.reduce((sum, pid) => sum + (processState(pid)?.usedTicks ?? 0), 0);
    if (usedTicks * TICK_MS > LOADING.usedMs) return;
    if (markedRuns().some(({ pid }) => tree.includes(pid))) return;
    if (tree.some(isAwake)) awakeAtMs = performance.now();
    else if (performance.now() - awakeAtMs > LOADING.asleepMs) return;
    await sleep(LOOK_AGAIN_MS);
  }
};
