/**
 * Tracks which workers can accept an assignment (a command to run on an item). A slot is a worker's
 * capacity for one assignment.
 *
 * This is the only file that reads the optional properties of a `WorkerPool`. A custom pool may
 * combine them freely, and may set them as late as its startup.
 */
import { invariant } from '../../base/errors/assert.ts';
import type { StartTurns, WorkerPool } from '../../base/ports/workers.ts';

/** Assignments are queued at a worker only while commands take less time than this. */
const QUICK_COMMAND_MS = 25;
/**
 * A worker's queue holds about this many milliseconds of work, so that the master and the worker
 * need to wake each other only once or twice in that time.
 */
const WORKER_QUEUE_MS = 100;
const SLOTS_MAX = 16;

export interface WorkerSlotsContext {
  readonly pool: WorkerPool;
  /** False if an item may be chosen only once a worker is free to run it. */
  readonly mayTakeAhead: boolean;
  /** If true, no assignment may be queued behind a running command. */
  readonly startsAtOnce?: boolean;
  /** The number of masters in the view. */
  readonly masters: () => number;
}

/**
 * A worker gains one slot each time it reports that it is ready. If the pool supports queuing, a
 * worker also has slots for assignments to run after its current command, so that quick commands
 * start without a round trip to the master.
 */
export class WorkerSlots {
  private readonly context: WorkerSlotsContext;
  /** The worker of each free slot, oldest first. */
  private readonly free: number[] = [];
  /**
   * The number of slots, free or filled, of each worker in a queuing pool. A slot is used only
   * once: it is removed when its result arrives, and `noteReady` then decides whether to add a new
   * one.
   */
  private readonly slotCounts = new Map<number, number>();
  /**
   * A moving average of command durations, weighted so that a single slow command raises it
   * immediately.
   */
  private recentMs = 1_000;

  constructor(context: WorkerSlotsContext) {
    this.context = context;
  }

  /**
   * True if workers request each item explicitly. Leases must not be prefetched then, because a
   * worker may never request another item.
   */
  get areOnRequest(): boolean {
    return this.context.pool.takesNoneAhead === true;
  }

  /** True if leases may be claimed before a slot is free. */
  get takesLeasesAhead(): boolean {
    return this.context.mayTakeAhead && !this.areOnRequest && this.turns === undefined;
  }

  /** True if the workers belong to a program that adds its own inputs. */
  get bringsInputs(): boolean {
    const { pool } = this.context;
    return pool.bringsInputs ?? pool.expectsInputs !== undefined;
  }

  /** A filter for the items that the workers accept, or null if they accept every item. */
  get wants(): ((item: string) => boolean) | null {
    const { pool } = this.context;
    return pool.wants?.bind(pool) ?? null;
  }

  /**
   * Staggers the starts of commands by letting one lease start at a time. Undefined if starts are
   * not staggered.
   */
  get turns(): StartTurns | undefined {
    return this.context.pool.turns;
  }

  /**
   * The number of leases to claim for free slots. `starting` is the number that are already about
   * to start. If starts are staggered, only one lease may wait to start, so that the other items
   * remain available to other hosts.
   */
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
   * True if the master keeps the lease when a worker returns an assignment unstarted. It does so if
   * it is the only master: releasing the lease would gain nothing, and the item would lose its
   * place in the order.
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

  /** Frees a slot that was taken but received no assignment. */
  giveBack(worker: number): void {
    this.free.push(worker);
  }

  /** Removes all slots of a worker. Returns false, and removes none, if any of them is in use. */
  recall(worker: number): boolean {
    const others = this.free.filter((each) => each !== worker);
    if (this.free.length - others.length !== (this.slotCounts.get(worker) ?? 1)) return false;
    this.free.splice(0, Infinity, ...others);
    this.slotCounts.delete(worker);
    return true;
  }

  noteReady(worker: number): void {
    if (this.isQueuing) {
      const slotCount = this.slotCounts.get(worker) ?? 0;
      if (slotCount > 0 && !this.allowsMoreThan(slotCount)) return;
      this.slotCounts.set(worker, slotCount + 1);
    }
    this.free.push(worker);
  }

  /** Whether a worker that has `slotCount` slots may get another, to queue one more assignment. */
  private allowsMoreThan(slotCount: number): boolean {
    const { pool, mayTakeAhead, masters } = this.context;
    if (this.turns !== undefined || this.context.startsAtOnce === true) return false;
    // Do not queue if the job has only one worker, whose items should run strictly in order. A
    // worker returns queued assignments that are stuck behind a slow command, and a later
    // assignment could overtake them.
    if (!mayTakeAhead || (pool.size === 1 && masters() === 1)) return false;
    const isQuick = this.recentMs < QUICK_COMMAND_MS;
    return isQuick && slotCount < SLOTS_MAX && slotCount * this.recentMs < WORKER_QUEUE_MS;
  }

  /** Adds a filled slot, for a command that was assigned before this master rejoined. */
  noteBusy(worker: number): void {
    if (this.isQueuing) this.slotCounts.set(worker, (this.slotCounts.get(worker) ?? 0) + 1);
  }

  noteAssigned(worker: number): void {
    if (this.isQueuing) this.noteReady(worker);
  }

  /**
   * Records a worker's result. `durationMs` is null if the pool returned the assignment unstarted.
   * Returns true if the result also marks the worker as ready.
   */
  noteResult(worker: number, durationMs: number | null): boolean {
    if (!this.isQueuing) return false;
    const slotCount = this.slotCounts.get(worker) ?? 0;
    invariant(slotCount > 0, 'each result belongs to an open slot');
    this.slotCounts.set(worker, slotCount - 1);
    // A returned assignment was stuck behind a slow command, so raise the average enough to stop
    // queuing.
    if (durationMs === null) this.recentMs = Math.max(this.recentMs, 4 * QUICK_COMMAND_MS);
    else this.recentMs += (durationMs - this.recentMs) / 8;
    this.noteReady(worker);
    return true;
  }
}
