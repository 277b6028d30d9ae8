/**
 * Finds and signals all processes of one command, whatever their group, session or parent.
 *
 * A process is the command's if it has the command's mark in its environment, if it is in a session
 * that the command or one of its processes leads, or if its parent is the command's. It stays so
 * until it ends.
 *
 * Guarantee: a pid gets a signal only if its start time, read just before, is still the same.
 * Not guaranteed: finding a process that has left the session, lost its parent and cleared its
 * environment, all before the first search.
 */
import { marksOf } from './process-group.ts';
import {
  processState,
  readProcessTable,
  recentProcessTable,
  stateNow,
  type ProcessState,
} from './process-table.ts';
import { signalEach, treeOf } from './process-tree.ts';

/** A process in uninterruptible sleep stops late, so the wait for it is bounded. */
const STOP_WAIT_MS_MAX = 1_000;
/** A process of another user cannot be stopped, and may start new ones for ever. */
const SEARCHES_MAX = 20;

let hostStartTicks: number | undefined;
let tableOfTurn: readonly ProcessState[] | null = null;
/** An environment is read once for each reading of the table, however many commands search it. */
const knownMarks = new WeakMap<ProcessState, readonly string[]>();

/** Commands that end together share one reading in each turn of the event loop. */
const presentTable = (): readonly ProcessState[] => {
  if (tableOfTurn === null) setImmediate(() => (tableOfTurn = null));
  return (tableOfTurn ??= readProcessTable());
};

const hasMark = (each: ProcessState, mark: string): boolean => {
  const marks = knownMarks.get(each) ?? marksOf(each.pid);
  knownMarks.set(each, marks);
  return marks.includes(mark);
};

const send = (each: ProcessState, signal: NodeJS.Signals): void => {
  if (stateNow(each) !== null) signalEach([each.pid], signal);
};

const awaitStop = (each: ProcessState, untilMs: number): void => {
  const never = new Int32Array(new SharedArrayBuffer(4));
  while (stateNow(each)?.isStopped === false && performance.now() < untilMs)
    Atomics.wait(never, 0, 0, 1);
};

const parentsFirst = (processes: readonly ProcessState[]): ProcessState[] => {
  const pids = new Set(processes.map(({ pid }) => pid));
  const ordered = new Set(processes.filter(({ parent }) => !pids.has(parent)));
  for (const { pid } of ordered)
    for (const each of processes) if (each.parent === pid) ordered.add(each);
  return [...ordered];
};

export class Descendants {
  private readonly mark: string;
  private readonly leader: () => number | null;
  private known: readonly ProcessState[] = [];
  /** The processes that `suspend` has stopped, parents first. */
  private readonly suspended: ProcessState[] = [];
  private nextSearch: NodeJS.Immediate | undefined;

  /** `leader` gives the id of the command's session, or null once that id may have been reused. */
  constructor(mark: string, leader: () => number | null) {
    this.mark = mark;
    this.leader = leader;
  }

  /** For frequent calls. A process that has lost its parent may be found a second late. */
  sample(): number[] {
    const leader = this.leader();
    if (leader === null) return [];
    const found = this.among(recentProcessTable()).filter((each) => stateNow(each) !== null);
    return treeOf(leader, ...found.map(({ pid }) => pid));
  }

  private search(): readonly ProcessState[] {
    this.known = this.among(presentTable());
    return this.known;
  }

  private among(table: readonly ProcessState[]): readonly ProcessState[] {
    const since = (hostStartTicks ??= processState(process.pid)?.startTicks ?? 0);
    const processes = table.filter(({ isAlive, startTicks }) => isAlive && startTicks >= since);
    const starts = new Map(this.known.map(({ pid, startTicks }) => [pid, startTicks]));
    const leader = this.leader();
    const pids = new Set(leader === null ? [] : [leader]);
    for (const each of processes)
      if (starts.get(each.pid) === each.startTicks || hasMark(each, this.mark)) pids.add(each.pid);
    for (const own of pids)
      for (const { pid, parent, session } of processes)
        if (parent === own || session === own) pids.add(pid);
    return processes.filter(({ pid }) => pids.has(pid));
  }

  /** Signals the processes outside the leader's group. Returns whether there are any. */
  signalOutsideGroup(signal: NodeJS.Signals): boolean {
    const leader = this.leader();
    const outside = this.search().filter(({ group }) => group !== leader);
    for (const each of outside) send(each, signal);
    return outside.length > 0;
  }

  /** Searches again only when all known processes have ended, because a search reads all of /proc. */
  get isAnyAlive(): boolean {
    const isAlive = (each: ProcessState): boolean => stateNow(each) !== null;
    return this.known.some(isAlive) || this.search().length > 0;
  }

  /**
   * Uses STOP, because the kernel discards TSTP in a session without a terminal's shell. Skips the
   * processes that are stopped already, so that `resume` leaves them so.
   */
  suspend(seen = new Set<number>(), searches = 1): void {
    const all = this.search();
    const found = parentsFirst(all.filter(({ pid }) => !seen.has(pid)));
    const untilMs = performance.now() + STOP_WAIT_MS_MAX;
    for (const each of found) {
      seen.add(each.pid);
      if (stateNow(each)?.isStopped !== false) continue;
      signalEach([each.pid], 'SIGSTOP');
      this.suspended.push(each);
      // A shell with job control that sees its child stop goes on to its next command.
      if (all.some(({ parent, group }) => parent === each.pid && group !== each.group))
        awaitStop(each, untilMs);
    }
    // A process may have started another since the reading, and cannot once it is stopped.
    if ((found.length > 0 || searches === 1) && searches < SEARCHES_MAX)
      this.nextSearch = setImmediate(() => this.suspend(seen, searches + 1));
  }

  /** Children come first, so that no parent sees a stopped child. */
  resume(): void {
    clearImmediate(this.nextSearch);
    for (const each of this.suspended.splice(0).toReversed()) send(each, 'SIGCONT');
  }
}
