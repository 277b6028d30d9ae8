/**
 * A slot is room for one assignment at a worker. This is the only file that reads the optional
 * traits of a `WorkerPool`, which a program's own pool may combine freely, and may set while it starts.
 */
import { invariant } from '../../base/errors/assert.ts';
import type { StartTurns, WorkerPool } from '../../base/ports/workers.ts';

/** Only commands that are quicker than this wait at a worker. */
const QUICK_COMMAND_MS = 25;
/** The expected duration of one worker's queue. Master and worker wake each other once or twice in that time. */
const WORKER_QUEUE_MS = 100;
const SLOTS_MAX = 16;

export interface SlotsContext {
  readonly pool: WorkerPool;
  /** False if each item must be chosen when its worker is free. */
  readonly mayTakeAhead: boolean;
  /** No assignment may wait behind a running command. */
  readonly startsAtOnce?: boolean;
  /** The number of masters in the view. */
  readonly masters: () => number;
}

/**
 * A worker has one slot each time that it reports ready. If the pool queues assignments, a worker
 * has further slots behind its running command, so that quick commands start without a round trip
 * to the master.
 */
export class Slots {
  private readonly context: SlotsContext;
  /** The worker of each free slot, oldest first. */
  private readonly free: number[] = [];
  /** The open slots of each worker of a queuing pool, whether free or filled. A result closes a slot. */
  private readonly open = new Map<number, number>();
  /** An average duration of commands that one slow command raises at once. */
  private recentMs = 1_000;

  constructor(context: SlotsContext) {
    this.context = context;
  }

  /** The workers ask for items, and one that is ready now may never ask for another. */
  get areOnRequest(): boolean {
    return this.context.pool.takesNoneAhead === true;
  }

  /** Leases may be claimed before a slot is free. */
  get takesLeasesAhead(): boolean {
    return this.context.mayTakeAhead && !this.areOnRequest && this.turns === undefined;
  }

  /** The workers are a program that adds inputs. */
  get bringsInputs(): boolean {
    const { pool } = this.context;
    return pool.bringsInputs ?? pool.expectsInputs !== undefined;
  }

  /** Null if the workers take every item. */
  get wants(): ((item: string) => boolean) | null {
    const { pool } = this.context;
    return pool.wants?.bind(pool) ?? null;
  }

  /** Undefined unless starts are kept apart. */
  get turns(): StartTurns | undefined {
    return this.context.pool.turns;
  }

  /** With turns, only one lease waits for its start, and the other items stay free for other hosts. */
  claimableCount(starting: number): number {
    return Math.min(this.free.length, this.turns === undefined ? Infinity : 1 - starting);
  }

  private get isQueuing(): boolean {
    return this.context.pool.queuesAssignments === true;
  }

  get freeCount(): number {
    return this.free.length;
  }

  /** True while the workers may add more inputs, so that the job must not end. */
  get expectsInputs(): boolean {
    return this.context.pool.expectsInputs?.() === true;
  }

  /**
   * True if an assignment that comes back unstarted keeps its lease. A single master has no one to
   * pass the item to, and the item keeps its turn.
   */
  get keepsReturned(): boolean {
    return this.isQueuing && this.context.masters() === 1;
  }

  /** Takes the oldest free slot, and returns its worker. */
  take(): number {
    const worker = this.free.shift();
    invariant(worker !== undefined, 'only a free slot is taken');
    return worker;
  }

  /** Frees a slot that was taken and has got no assignment. */
  giveBack(worker: number): void {
    this.free.push(worker);
  }

  /** Closes all slots of a worker, unless one of them is taken. */
  recall(worker: number): boolean {
    const others = this.free.filter((each) => each !== worker);
    if (this.free.length - others.length !== (this.open.get(worker) ?? 1)) return false;
    this.free.splice(0, Infinity, ...others);
    this.open.delete(worker);
    return true;
  }

  noteReady(worker: number): void {
    if (this.isQueuing) {
      const open = this.open.get(worker) ?? 0;
      if (open > 0 && !this.allowsMoreThan(open)) return;
      this.open.set(worker, open + 1);
    }
    this.free.push(worker);
  }

  private allowsMoreThan(open: number): boolean {
    const { pool, mayTakeAhead, masters } = this.context;
    if (this.turns !== undefined || this.context.startsAtOnce === true) return false;
    // With one worker in the job, a returned assignment could be overtaken by a later one.
    if (!mayTakeAhead || (pool.size === 1 && masters() === 1)) return false;
    const isQuick = this.recentMs < QUICK_COMMAND_MS;
    return isQuick && open < SLOTS_MAX && open * this.recentMs < WORKER_QUEUE_MS;
  }

  noteAssigned(worker: number): void {
    if (this.isQueuing) this.noteReady(worker);
  }

  /**
   * `durationMs` is null if the pool returned the assignment unstarted. Returns true if this also
   * counts as the worker's report that it is ready.
   */
  noteResult(worker: number, durationMs: number | null): boolean {
    if (!this.isQueuing) return false;
    const open = this.open.get(worker) ?? 0;
    invariant(open > 0, 'each result belongs to an open slot');
    this.open.set(worker, open - 1);
    // The pool returns an assignment that waits behind a slow command.
    if (durationMs === null) this.recentMs = Math.max(this.recentMs, 4 * QUICK_COMMAND_MS);
    else this.recentMs += (durationMs - this.recentMs) / 8;
    this.noteReady(worker);
    return true;
  }
}
