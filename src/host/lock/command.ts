/**
 * Tracks the processes of a command that runs under a lock: those that have the holder's nonce in
 * their environment, and the descendants of any process found so far.
 */
import { readProcessEnvironment } from '../process/process-group.ts';
import {
  processState,
  readProcessTable,
  stateNow,
  type ProcessState,
} from '../process/process-table.ts';
import { signalEach, treeOf } from '../process/process-tree.ts';
import { pause } from './pause.ts';
import type { Holder } from './rules/names.ts';

export type ProcessId = Pick<ProcessState, 'pid' | 'startTicks'>;

/** Lists the nonces of the locks under which a process runs, separated by colons. */
export const HELD_VARIABLE = 'FLOCKSTEP_LOCKS_HELD';

const POLL_MS = { first: 10, most: 250 };
/** Another holder may already be running, so a command that lost its lock gets little time. */
const KILL_AFTER_MS = 5_000;

export const inheritedNonces = (): string[] => process.env[HELD_VARIABLE]?.split(':') ?? [];

export class LockedCommand {
  private readonly holder: Holder;
  /** The start time of each process found so far, by pid. */
  private known = new Map<number, number>();

  constructor(holder: Holder) {
    this.holder = holder;
  }

  /** Adds a process that may have cleared its environment. */
  add({ pid, startTicks }: ProcessId): void {
    this.known.set(pid, startTicks);
  }

  /**
   * Remembers the present descendants, which are cheap to list. One that has lost its mark cannot
   * be found once its parent has died.
   */
  trackDescendants(): ProcessId[] {
    const alive = [...this.known].flatMap(
      ([pid, startTicks]) => stateNow({ pid, startTicks })?.pid ?? [],
    );
    const found = treeOf(...alive).flatMap((pid) => processState(pid) ?? []);
    this.known = new Map(found.map(({ pid, startTicks }) => [pid, startTicks]));
    return found;
  }

  /** The pids of the live processes. */
  search(): number[] {
    const table = readProcessTable().filter(
      ({ isAlive, startTicks }) => isAlive && startTicks >= this.holder.startTicks,
    );
    const found = new Set(
      table.filter(
        ({ pid, startTicks }) => this.known.get(pid) === startTicks || this.isMarked(pid),
      ),
    );
    for (const { pid } of found) for (const each of table) if (each.parent === pid) found.add(each);
    this.known = new Map([...found].map(({ pid, startTicks }) => [pid, startTicks]));
    return [...this.known.keys()];
  }

  signal(signal: NodeJS.Signals): void {
    signalEach(this.search(), signal);
  }

  /** Resolves when no process is left. */
  async ended(): Promise<void> {
    // A search can miss a process that forks and exits meanwhile, so two must agree.
    let pollMs = POLL_MS.first;
    for (let misses = 0; misses < 2; misses = this.search().length > 0 ? 0 : misses + 1) {
      await pause(misses > 0 ? POLL_MS.first : pollMs);
      pollMs = Math.min(2 * pollMs, POLL_MS.most);
    }
  }

  async terminate(): Promise<void> {
    this.signal('SIGTERM');
    this.signal('SIGCONT');
    const killer = setInterval(() => this.signal('SIGKILL'), KILL_AFTER_MS);
    await this.ended();
    clearInterval(killer);
  }

  private isMarked(pid: number): boolean {
    return readProcessEnvironment(pid).some(
      (text) => text.startsWith(`${HELD_VARIABLE}=`) && text.includes(this.holder.nonce),
    );
  }
}
