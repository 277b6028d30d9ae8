/**
 * Finds and signals all processes of one command, whatever their group, session or parent.
 *
 * A process belongs to the command if its environment contains the command's mark (a unique ID in
 * FLOCKSTEP_HOST), if it has the mark's tag (process-group.ts), if it is in a session led by one of
 * the command's processes, or if its parent belongs to the command. Once found, it is tracked until
 * it exits.
 *
 * Guarantee: a pid's start time is rechecked just before each signal, to guard against pid reuse.
 * Not guaranteed: finding a process without the tag that has left the session, lost its parent and
 * cleared its environment, all before the first search. Only Python can set the tag.
 */
import { marksOf, readTag, signalGroup, tagOf } from './process-group.ts';
import {
  processState,
  readProcessTable,
  recentProcessTable,
  stateNow,
  type ProcessState,
} from './process-table.ts';
import { readProcFile, signalEach, treeOf } from './process-tree.ts';

/** A process in uninterruptible sleep stops late, so the wait for it is bounded. */
const STOP_WAIT_MS_MAX = 1_000;
/**
 * The maximum number of times that `suspend` rescans for newly forked processes. A descendant that
 * runs as another user cannot be stopped, and might keep forking forever.
 */
const SEARCHES_MAX = 20;
/** How long a monitor (see `listMonitors`) may take to exit once its container has been killed. */
export const MONITOR_EXIT_MS = 3_000;

/** The start time of this process. No older process can belong to one of its commands. */
let ownStartTicks: number | undefined;
let cachedTable: readonly ProcessState[] | null = null;

interface Labels {
  /** The outermost first. */
  readonly marks: readonly string[];
  readonly tag: string;
}

/** Caches the labels for one snapshot of the process table, so that commands share the reads. */
const knownLabels = new WeakMap<ProcessState, Labels>();

/**
 * Reads the process table at most once per event loop iteration, because many commands may exit
 * together.
 */
const currentTable = (): readonly ProcessState[] => {
  if (cachedTable === null) setImmediate(() => (cachedTable = null));
  return (cachedTable ??= readProcessTable());
};

const labelsOf = (each: ProcessState): Labels => {
  const labels = knownLabels.get(each) ?? { marks: marksOf(each.pid), tag: readTag(each.pid) };
  knownLabels.set(each, labels);
  return labels;
};

const signalIfAlive = (each: ProcessState, signal: NodeJS.Signals): void => {
  if (stateNow(each) !== null) signalEach([each.pid], signal);
};

/** Blocks this thread until the process has stopped or exited, or until `untilMs`. */
const awaitStop = (each: ProcessState, untilMs: number): void => {
  const sleepCell = new Int32Array(new SharedArrayBuffer(4));
  while (stateNow(each)?.isStopped === false && performance.now() < untilMs)
    Atomics.wait(sleepCell, 0, 0, 1);
};

const parentsFirst = (processes: readonly ProcessState[]): ProcessState[] => {
  const pids = new Set(processes.map(({ pid }) => pid));
  const ordered = new Set(processes.filter(({ parent }) => !pids.has(parent)));
  for (const { pid } of ordered)
    for (const each of processes) if (each.parent === pid) ordered.add(each);
  return [...ordered];
};

export class Descendants {
  /** True if KILL was needed and no process had the tag, so that some may have been missed. */
  mayHaveSurvivors = false;
  private readonly mark: string;
  /** The command's own tag, and those of the commands of a flockstep that it runs. */
  private readonly tags = new Set<string>();
  private readonly leader: () => number | null;
  private known: readonly ProcessState[] = [];
  /** The processes that `suspend` has stopped, parents first. */
  private readonly suspended: ProcessState[] = [];
  private nextSearch: NodeJS.Immediate | undefined;
  /** Null until the first KILL. */
  private sparesUntilMs: number | null = null;

  /**
   * `leader` returns the pid of the command's main process, which is also its session and process
   * group ID. It returns null once that pid may have been reused.
   */
  constructor(mark: string, leader: () => number | null) {
    this.mark = mark;
    this.leader = leader;
  }

  /**
   * Returns the command's pids from a cached process table, so it is cheap to call often. An
   * orphaned process may be found up to a second late.
   */
  sample(): number[] {
    const leader = this.leader();
    if (leader === null) return [];
    const found = this.selectMembers(recentProcessTable()).filter(
      (each) => stateNow(each) !== null,
    );
    return treeOf(leader, ...found.map(({ pid }) => pid));
  }

  private search(): readonly ProcessState[] {
    this.known = this.selectMembers(currentTable());
    return this.known;
  }

  /** Returns the live processes in `table` that belong to the command. */
  private selectMembers(table: readonly ProcessState[]): readonly ProcessState[] {
    const since = (ownStartTicks ??= processState(process.pid)?.startTicks ?? 0);
    // The starter shares this process's session, and has a command's tag while it starts that one.
    const processes = table.filter(
      ({ isAlive, startTicks, session }) =>
        isAlive && startTicks >= since && session !== process.pid,
    );
    const starts = new Map(this.known.map(({ pid, startTicks }) => [pid, startTicks]));
    const leader = this.leader();
    const pids = new Set(leader === null ? [] : [leader]);
    const innermostMarks = new Set([this.mark]);
    for (const each of processes) {
      const { marks } = labelsOf(each);
      if (!marks.includes(this.mark)) continue;
      pids.add(each.pid);
      innermostMarks.add(marks.at(-1) ?? this.mark);
    }
    for (const mark of innermostMarks) this.tags.add(tagOf(mark));
    for (const each of processes)
      if (starts.get(each.pid) === each.startTicks || this.tags.has(labelsOf(each).tag))
        pids.add(each.pid);
    for (const own of pids)
      for (const { pid, parent, session } of processes)
        if (parent === own || session === own) pids.add(pid);
    return processes.filter(({ pid }) => pids.has(pid));
  }

  /** Podman's monitors are killed last, because each must record the end of its container. */
  listMonitors(): number[] {
    const pids = this.search().map(({ pid }) => pid);
    return pids.filter((pid) => readProcFile(pid, 'comm') === 'conmon\n');
  }

  /** Whether KILL currently leaves out the monitors, and whatever they start to clean up. */
  get sparesMonitors(): boolean {
    return performance.now() < (this.sparesUntilMs ?? 0);
  }

  /** Signals the processes outside the leader's group. Returns whether there are any. */
  signalOutsideGroup(signal: NodeJS.Signals): boolean {
    const leader = this.leader();
    const outside = this.search().filter(({ group }) => group !== leader);
    const spared = signal === 'SIGKILL' ? this.chooseSpared() : [];
    // A monitor may have been suspended with its command.
    for (const each of outside) signalIfAlive(each, spared.includes(each.pid) ? 'SIGCONT' : signal);
    return outside.length > 0;
  }

  private chooseSpared(): number[] {
    const { known, tags } = this;
    if (this.sparesMonitors) return treeOf(...this.listMonitors());
    if (this.sparesUntilMs !== null) return [];
    this.mayHaveSurvivors = known.length > 0 && !known.some((each) => tags.has(labelsOf(each).tag));
    const monitors = this.listMonitors();
    this.sparesUntilMs = monitors.length > 0 ? performance.now() + MONITOR_EXIT_MS : 0;
    return monitors;
  }

  /**
   * Searches again only when all known processes have ended, because a search reads all of /proc.
   */
  get isAnyAlive(): boolean {
    const isAlive = (each: ProcessState): boolean => stateNow(each) !== null;
    return this.known.some(isAlive) || this.search().length > 0;
  }

  /**
   * Stops all processes of the command. Uses SIGSTOP, because the kernel discards SIGTSTP in an
   * orphaned process group. Skips processes that are already stopped, so that `resume` does not
   * wake them.
   *
   * Callers pass no arguments. The parameters carry the state of the repeated searches: the pids
   * handled so far, and the number of this search.
   */
  suspend(seen = new Set<number>(), searchNumber = 1): void {
    const all = this.search();
    const found = parentsFirst(all.filter(({ pid }) => !seen.has(pid)));
    const untilMs = performance.now() + STOP_WAIT_MS_MAX;
    for (const each of found) {
      seen.add(each.pid);
      if (stateNow(each)?.isStopped !== false) continue;
      signalEach([each.pid], 'SIGSTOP');
      this.suspended.push(each);
      // Wait for the parent to stop first: a shell with job control would run its next command if
      // it saw its child stop.
      if (all.some(({ parent, group }) => parent === each.pid && group !== each.group))
        awaitStop(each, untilMs);
    }
    // Search again, because a process may have forked after the table was read and before it was
    // stopped.
    if ((found.length > 0 || searchNumber === 1) && searchNumber < SEARCHES_MAX)
      this.nextSearch = setImmediate(() => this.suspend(seen, searchNumber + 1));
  }

  /**
   * Resumes the processes that `suspend` stopped. Children come first, so that no parent sees a
   * stopped child.
   */
  resume(): void {
    clearImmediate(this.nextSearch);
    for (const each of this.suspended.splice(0).toReversed()) signalIfAlive(each, 'SIGCONT');
  }
}

/** Kills a running command whose supervisor has died. */
export const killCommand = (leader: number): void => {
  const mark = marksOf(leader).at(-1);
  if (mark !== undefined) new Descendants(mark, () => leader).signalOutsideGroup('SIGKILL');
  signalGroup(leader, 'SIGKILL');
};
