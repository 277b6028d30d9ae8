/**
 * Waits for mail by polling the peers' registers. While mail is expected, the interval grows with the
 * time since the last mail [P-188]; otherwise polls are rare. A writer on this host ends the sleep at
 * once. All callers share one polling loop.
 */
import { nextPollMs } from '../members/rules/pace.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import type { Wakeup } from '../../base/ports/wakeup.ts';

/** More mail is expected for this long after the last one. */
const ACTIVE_MS = 100;
/** Delay before rereading mail that was announced but not yet visible. */
const MISSED_MS = 20;
/** The resolution of timers. */
const POLL_MS_MIN = 1;
/** The number of exchanges whose durations predict the next one. */
const EXCHANGES_KEPT = 4;

/** The registers for which this host gets change notifications, and which therefore need no quick polls. */
export interface NotifiedRegisters {
  readonly coversAll: () => boolean;
  /** Whether a notified write has not been read yet. */
  readonly hasChanges: () => boolean;
  /** Like the context's `look`, for those writes only. */
  readonly look: () => void;
}

export interface MailWaitContext {
  readonly clock: Pick<Clock, 'now'>;
  readonly wakeup: Wakeup;
  /**
   * Reads the registers, and calls `note` if they announce something new. It may leave out those that
   * other code has read after `sinceMs`.
   */
  readonly look: (sinceMs: number) => Promise<void> | void;
  readonly notified?: NotifiedRegisters;
  readonly isClosed: () => boolean;
  /** Whether any call is waiting for its answer. */
  readonly hasCalls: () => boolean;
  /** The polling interval while no mail is expected. */
  readonly idleMs: () => number;
  /** True if a poll needs no request to a server. */
  readonly readsQuickly: () => boolean;
}

export class MailWait {
  private readonly context: MailWaitContext;
  private activeAtMs = Number.NEGATIVE_INFINITY;
  /** The last poll, or the write that followed it. The polling interval counts from its end. */
  private last: { readonly endedAtMs: number; readonly tookMs: number; readonly isWrite: boolean };
  /** The end of the current sleep. */
  private wakeAtMs = Number.NEGATIVE_INFINITY;
  private hasMissed = false;
  /** How long the last exchanges took, the newest last. */
  private exchangesMs: readonly number[] = [0];
  private shared: { readonly untilMs: number; readonly ended: Deferred } | null = null;

  constructor(context: MailWaitContext) {
    this.context = context;
    this.last = { endedAtMs: context.clock.now(), tookMs: 0, isWrite: false };
  }

  /** Whether mail was sent or received recently, so that more is likely. */
  get isActive(): boolean {
    return this.context.clock.now() - this.activeAtMs < ACTIVE_MS;
  }

  /** Reports new mail. It ends the current wait at once, also if other code has read the frame. */
  note(): void {
    this.shared?.ended.resolve();
    this.shared = null;
    this.expect();
  }

  /**
   * Reports how long a call has waited for its answer, or 0 for a call that this endpoint has answered.
   * While all answers come late, as in the collectives of many members, early polls would find nothing.
   */
  answeredAfter(waitedMs: number): void {
    this.exchangesMs = [...this.exchangesMs, waitedMs].slice(-EXCHANGES_KEPT);
  }

  /** Switches to fast polling, because an answer or another call is likely. */
  expect(): void {
    this.activeAtMs = this.context.clock.now();
  }

  /**
   * Reports a register write that has announced mail, and began at `beganMs`. The peer needs a write of
   * its own to answer, so a poll sooner than the duration of this write would find nothing.
   */
  wrote(beganMs: number): void {
    const { clock, wakeup } = this.context;
    this.expect();
    // A stream of writes must not put the poll off for ever.
    if (!this.last.isWrite)
      this.last = { endedAtMs: clock.now(), tookMs: clock.now() - beganMs, isWrite: true };
    if (this.shared !== null && this.dueMs < this.wakeAtMs) wakeup.nudge('mail');
  }

  miss(): void {
    this.hasMissed = true;
  }

  /** Resolves when there is new mail, and at the latest at `latestMs`. It may resolve early. */
  until(latestMs: number): Promise<void> {
    const againMs = this.hasMissed ? this.context.clock.now() + MISSED_MS : Infinity;
    this.hasMissed = false;
    const untilMs = Math.min(latestMs, againMs);
    const earlier = this.shared;
    if (earlier !== null && earlier.untilMs <= untilMs) return earlier.ended.promise;
    const shared = { untilMs, ended: deferred() };
    const { promise, resolve, reject } = shared.ended;
    this.shared = shared;
    // This supersedes a wait with a later deadline. Both end together, and its callers wait again.
    if (earlier !== null) promise.then(earlier.ended.resolve, earlier.ended.reject);
    this.pollUntil(untilMs, () => this.shared !== shared)
      .finally(() => {
        if (this.shared === shared) this.shared = null;
      })
      .then(resolve, reject);
    return promise;
  }

  private get dueMs(): number {
    const { hasCalls, idleMs, readsQuickly, notified } = this.context;
    const { endedAtMs, tookMs } = this.last;
    const isExpected = hasCalls() || this.isActive;
    if (!isExpected || notified?.coversAll() === true) return endedAtMs + idleMs();
    // Polls occupy a server for at most half of the time.
    const leastMs = Math.max(POLL_MS_MIN, readsQuickly() ? 0 : tookMs);
    const waitedMs = Math.max(endedAtMs - this.activeAtMs, Math.min(...this.exchangesMs));
    return endedAtMs + nextPollMs(waitedMs, { leastMs, mostMs: idleMs() });
  }

  private async pollUntil(untilMs: number, isOver: () => boolean): Promise<void> {
    const { clock, wakeup, look, isClosed, readsQuickly, notified } = this.context;
    while (!isClosed() && !isOver() && clock.now() < untilMs) {
      const { activeAtMs } = this;
      this.wakeAtMs = Math.min(untilMs, this.dueMs);
      // A notification wakes only the loops that sleep at that moment, so each loop checks before it sleeps.
      if (notified?.hasChanges() !== true) await wakeup.idle(this.wakeAtMs);
      if (isOver()) return;
      const beganMs = clock.now();
      const isEarly = !readsQuickly() && beganMs < this.dueMs;
      if (isEarly) notified?.look();
      // Own mail and notified writes also end the sleep, and are no reason to ask a server early.
      if (isEarly && (notified !== undefined || this.activeAtMs !== activeAtMs)) continue;
      await look(this.last.endedAtMs);
      this.last = { endedAtMs: clock.now(), tookMs: clock.now() - beganMs, isWrite: false };
    }
  }
}
