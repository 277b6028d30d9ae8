/**
 * Decides how many leases a master claims before its workers need them. It prefetches many while
 * commands are quick. It prefetches none if commands take far longer than a claim, or if few items
 * are left, so that the last items go to whichever master is free.
 */
import type { Clock } from '../../base/ports/clock.ts';

/**
 * The batch interval: how long ledger requests are collected into one transaction while prefetched
 * leases keep the workers busy. It is longer on a file server than on a local disk.
 */
const BATCH_MS = { local: 300, server: 2_000 };
/**
 * Prefetching aims to keep the workers busy for a period called the horizon. The horizon is twice
 * `BATCH_MS`, or the time that this many claims take, whichever is longer.
 */
const CLAIMS_COVERED = 4;
/**
 * On a file server, leases are prefetched even for slow commands if a claim takes more than this
 * fraction of a command's duration.
 */
const CLAIM_SHARE = 1 / 100;
const LEASES_MAX = 256;
/**
 * Limits prefetching to this many leases per finished command, because the first few durations are
 * a poor estimate of the rest.
 */
const LEASES_PER_RESULT = 16;
/**
 * The queue is stuck if no lease has left it for `STUCK_MS` or for `STUCK_COMMANDS` average command
 * durations, whichever is longer.
 */
const STUCK_MS = 500;
const STUCK_COMMANDS = 2;
const PAUSE_MS = 1_000;
/**
 * If commands are slow, prefetching stops once only this many pending items per worker remain in
 * the job. The value includes a margin, because the count of pending items may be stale.
 */
const LAST_ITEMS_PER_WORKER = 3;
/** About the time that a released item needs to start on another master. */
const HANDOVER_MS = 1_000;

export interface PrefetchContext {
  readonly clock: Pick<Clock, 'now'>;
  readonly workers: number;
  /** True if file calls go to a file server. */
  readonly asksServer: () => boolean;
  /**
   * True under `--rerun`. Leases should then not stay queued for long: if the master dies or the
   * item is cancelled while it is leased, the item loses its previous result, even though its
   * command never started.
   */
  readonly isRerun?: boolean;
  /** The number of masters in the view. */
  readonly masters: () => number;
  /** The number of items that no master has claimed. */
  readonly pending: () => number;
}

export class Prefetch {
  private readonly context: PrefetchContext;
  /** The number of commands that have finished since the start or the last `reset`. */
  private results = 0;
  /** The average duration of commands, with outliers clamped. It sizes the lease queue. */
  private averageMs = 1_000;
  /**
   * The average duration without clamping, which distinguishes commands that take seconds from
   * commands that take hours.
   */
  private unclampedMs = 0;
  /** A moving average of the time that a claim takes. */
  private claimMs = 0;
  private dequeuedAtMs = 0;
  private pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(context: PrefetchContext) {
    this.context = context;
  }

  noteResult(durationMs: number): void {
    this.results += 1;
    // Clamp outliers, so that one hour-long command does not outweigh the next hundred.
    const countedMs = Math.min(durationMs, 2 * this.horizonMs);
    const weight = Math.min(this.results, 16);
    this.averageMs += (countedMs - this.averageMs) / weight;
    this.unclampedMs += (durationMs - this.unclampedMs) / weight;
  }

  noteClaim(durationMs: number): void {
    this.claimMs += (durationMs - this.claimMs) / 4;
  }

  noteDequeued(): void {
    this.dequeuedAtMs = this.context.clock.now();
  }

  /** Stops prefetching for a moment, because another master has idle workers. */
  pause(): void {
    this.pausedUntilMs = this.context.clock.now() + PAUSE_MS;
  }

  /** Stops prefetching until the next command has ended. */
  reset(): void {
    this.results = 0;
  }

  /**
   * True if the queued leases should be released because they are waiting behind slow commands.
   * This applies only in a rerun, or if other masters could run them.
   */
  get isStuck(): boolean {
    const { clock, masters, isRerun = false } = this.context;
    return (isRerun || masters() > 1) && clock.now() - this.dequeuedAtMs >= this.stuckMs;
  }

  private get stuckMs(): number {
    return Math.max(STUCK_MS, STUCK_COMMANDS * this.averageMs);
  }

  /** The usual duration of a command; null until one has ended. */
  get commandMs(): number | null {
    return this.results === 0 ? null : this.averageMs;
  }

  /**
   * The number of queued leases that this master's workers will start sooner than an idle master
   * could take them over.
   */
  get startingSoonCount(): number {
    return Math.floor((this.context.workers * HANDOVER_MS) / Math.max(this.averageMs, 1));
  }

  get batchMs(): number {
    return BATCH_MS[this.context.asksServer() ? 'server' : 'local'];
  }

  private get horizonMs(): number {
    return Math.max(2 * this.batchMs, CLAIMS_COVERED * this.claimMs);
  }

  /** The leases that the workers need within the horizon. */
  private get neededCount(): number {
    const { workers, asksServer } = this.context;
    const rounds = this.horizonMs / Math.max(this.averageMs, 1);
    if (rounds >= 1) return workers * Math.floor(rounds);
    const isClaimCostly = asksServer() && this.claimMs > CLAIM_SHARE * this.unclampedMs;
    // Do not prefetch if commands outlast `stuckMs`: the queue would count as stuck and be released
    // again.
    return isClaimCostly && this.unclampedMs < this.stuckMs ? Math.ceil(workers * rounds) : 0;
  }

  /** How many leases to prefetch, in addition to those that workers can accept right now. */
  leaseCount(): number {
    const { clock, workers, masters, pending } = this.context;
    if (this.results === 0 || clock.now() < this.pausedUntilMs) return 0;
    const wanted = Math.min(LEASES_MAX, LEASES_PER_RESULT * this.results, this.neededCount);
    // Return early if possible: counting the pending items visits every shard, and this method runs
    // several times per item.
    if (wanted === 0 || masters() === 1) return wanted;
    const reservedCount =
      this.averageMs < HANDOVER_MS ? 0 : LAST_ITEMS_PER_WORKER * workers * masters();
    const spare = Math.max(0, pending() - reservedCount);
    return Math.min(wanted, Math.floor(spare / (2 * masters())));
  }
}
