/**
 * Waits for mail (RPC messages) by polling the peers' registers (their state files). While mail is
 * expected, the interval grows with the time since the last message [P-188]; otherwise polls are
 * rare. A write on this host ends the sleep immediately. All waiters share one polling loop.
 */
import { nextPollMs } from '../members/rules/intervals.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import type { Wakeup } from '../../base/ports/wakeup.ts';

/** More mail is expected for this long after the last message. */
const ACTIVE_MS = 100;
/**
 * The delay before retrying when a register refers to a message file that is not yet visible on
 * this host.
 */
const MISSING_FILE_RETRY_MS = 20;
/** The resolution of timers. */
const POLL_MS_MIN = 1;
/** The number of recent round trips that are used to predict the next one's duration. */
const ROUND_TRIP_SAMPLES = 4;

/**
 * The registers for which this host gets change notifications, and which therefore need no frequent
 * polling.
 */
export interface NotifiedRegisters {
  /** Whether every register that this master polls gets change notifications. */
  readonly coversAll: () => boolean;
  /** Whether a change notification has arrived for a write that has not been read yet. */
  readonly hasChanges: () => boolean;
  /** Reads only the registers that have a pending change notification. */
  readonly poll: () => void;
}

export interface MailWaitContext {
  readonly clock: Pick<Clock, 'now'>;
  readonly wakeup: Wakeup;
  /**
   * Reads the registers, and calls `MailWait.noteNewMail` if they show new mail. It may skip
   * registers that other code has read since `sinceMs`.
   */
  readonly readRegisters: (sinceMs: number) => Promise<void> | void;
  readonly notified?: NotifiedRegisters;
  readonly isClosed: () => boolean;
  /** Whether any call is waiting for its answer. */
  readonly hasCalls: () => boolean;
  /** The polling interval while no mail is expected. */
  readonly idleMs: () => number;
  /** True if a poll is served locally, without a request to a file server. */
  readonly readsQuickly: () => boolean;
}

export class MailWait {
  private readonly context: MailWaitContext;
  private activeAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The timing of the last poll, or of the first write since that poll. The polling interval is
   * measured from `endedAtMs`.
   */
  private lastOperation: {
    readonly endedAtMs: number;
    readonly tookMs: number;
    readonly isWrite: boolean;
  };
  /** The end of the current sleep. */
  private wakeAtMs = Number.NEGATIVE_INFINITY;
  private hasMissingFile = false;
  /** The durations of recent round trips, newest last. */
  private roundTripsMs: readonly number[] = [0];
  /** The wait in progress, which all waiters share, or null if there is none. */
  private currentWait: { readonly untilMs: number; readonly ended: Deferred } | null = null;

  constructor(context: MailWaitContext) {
    this.context = context;
    this.lastOperation = { endedAtMs: context.clock.now(), tookMs: 0, isWrite: false };
  }

  /** Whether mail was sent or received recently, so that more is likely. */
  get isActive(): boolean {
    return this.context.clock.now() - this.activeAtMs < ACTIVE_MS;
  }

  /**
   * Reports new mail, which ends the current wait immediately, even if it was found outside this
   * polling loop.
   */
  noteNewMail(): void {
    this.currentWait?.ended.resolve();
    this.currentWait = null;
    this.expect();
  }

  /**
   * Records a round trip: the time that an outgoing call waited for its answer. If all recent round
   * trips were slow, as in large collectives, polling slows down accordingly. Pass 0 after
   * answering an incoming call, to keep polling fast.
   */
  answeredAfter(waitedMs: number): void {
    this.roundTripsMs = [...this.roundTripsMs, waitedMs].slice(-ROUND_TRIP_SAMPLES);
  }

  /** Switches to fast polling, because an answer or another call is likely. */
  expect(): void {
    this.activeAtMs = this.context.clock.now();
  }

  /**
   * Records that this process has sent mail, with a register write that started at `beganMs`. The
   * peer needs a similar write to answer, so on a file server the next poll is delayed by at least
   * the duration of this write.
   */
  noteWrite(beganMs: number): void {
    const { clock, wakeup } = this.context;
    this.expect();
    // Count only the first write, so that a stream of writes cannot postpone the poll forever.
    if (!this.lastOperation.isWrite)
      this.lastOperation = { endedAtMs: clock.now(), tookMs: clock.now() - beganMs, isWrite: true };
    if (this.currentWait !== null && this.nextPollAtMs < this.wakeAtMs) wakeup.nudge('mail');
  }

  /** Records that an announced message file is not visible yet, so that the next wait ends soon. */
  noteMissingFile(): void {
    this.hasMissingFile = true;
  }

  /** Resolves when there is new mail, and at the latest at `latestMs`. It may resolve early. */
  until(latestMs: number): Promise<void> {
    const againMs = this.hasMissingFile
      ? this.context.clock.now() + MISSING_FILE_RETRY_MS
      : Infinity;
    this.hasMissingFile = false;
    const untilMs = Math.min(latestMs, againMs);
    const earlier = this.currentWait;
    if (earlier !== null && earlier.untilMs <= untilMs) return earlier.ended.promise;
    const shared = { untilMs, ended: deferred() };
    const { promise, resolve, reject } = shared.ended;
    this.currentWait = shared;
    // If a wait is in progress, its deadline is later than this one's, so this wait takes over. The
    // callers of the old wait wake up when this one ends, and simply wait again.
    if (earlier !== null) promise.then(earlier.ended.resolve, earlier.ended.reject);
    this.pollUntil(untilMs, () => this.currentWait !== shared)
      .finally(() => {
        if (this.currentWait === shared) this.currentWait = null;
      })
      .then(resolve, reject);
    return promise;
  }

  private get nextPollAtMs(): number {
    const { hasCalls, idleMs, readsQuickly, notified } = this.context;
    const { endedAtMs, tookMs } = this.lastOperation;
    const isExpected = hasCalls() || this.isActive;
    if (!isExpected || notified?.coversAll() === true) return endedAtMs + idleMs();
    // Sleep at least as long as the last poll took, so that polling keeps the server busy at most
    // half the time.
    const leastMs = Math.max(POLL_MS_MIN, readsQuickly() ? 0 : tookMs);
    const waitedMs = Math.max(endedAtMs - this.activeAtMs, Math.min(...this.roundTripsMs));
    return endedAtMs + nextPollMs(waitedMs, { leastMs, mostMs: idleMs() });
  }

  private async pollUntil(untilMs: number, isOver: () => boolean): Promise<void> {
    const { clock, wakeup, readRegisters, isClosed, readsQuickly, notified } = this.context;
    while (!isClosed() && !isOver() && clock.now() < untilMs) {
      const { activeAtMs } = this;
      this.wakeAtMs = Math.min(untilMs, this.nextPollAtMs);
      // A change notification wakes only loops that are already sleeping, so check for a pending
      // one before going to sleep.
      if (notified?.hasChanges() !== true) await wakeup.idle(this.wakeAtMs);
      if (isOver()) return;
      const beganMs = clock.now();
      const isEarly = !readsQuickly() && beganMs < this.nextPollAtMs;
      if (isEarly) notified?.poll();
      // Mail from this process and local change notifications also end the sleep, but should not
      // trigger an early read from the server.
      if (isEarly && (notified !== undefined || this.activeAtMs !== activeAtMs)) continue;
      await readRegisters(this.lastOperation.endedAtMs);
      this.lastOperation = {
        endedAtMs: clock.now(),
        tookMs: clock.now() - beganMs,
        isWrite: false,
      };
    }
  }
}
