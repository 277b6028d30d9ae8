/**
 * Waits for mail by polling the peers' registers. While mail is expected, the interval grows with the
 * time since the last mail [P-188]; otherwise polls are rare. A writer on this host ends the sleep at
 * once. All callers share one polling loop.
 */
import { nextPollMs } from '../members/rules/pace.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { Wakeup } from '../../base/ports/wakeup.ts';

/** More mail is expected for this long after the last one. */
const ACTIVE_MS = 100;
/** Delay before rereading mail that was announced but not yet visible. */
const MISSED_MS = 20;
/** The resolution of timers. */
const POLL_MS_MIN = 1;

export interface MailWaitContext {
  readonly clock: Pick<Clock, 'now'>;
  readonly wakeup: Wakeup;
  /** Reads the registers, and calls `note` if they announce something new. */
  readonly look: () => void;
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
  /** Incremented by `note`. A change ends the current wait. */
  private changeCount = 0;
  private activeAtMs = Number.NEGATIVE_INFINITY;
  /** The last poll, or the write that followed it. The polling interval counts from its end. */
  private last: { readonly endedAtMs: number; readonly tookMs: number; readonly isWrite: boolean };
  /** The end of the current sleep. */
  private wakeAtMs = Number.NEGATIVE_INFINITY;
  private hasMissed = false;
  private shared: { readonly untilMs: number; promise: Promise<void> } | null = null;

  constructor(context: MailWaitContext) {
    this.context = context;
    this.last = { endedAtMs: context.clock.now(), tookMs: 0, isWrite: false };
  }

  /** Whether mail was sent or received recently, so that more is likely. */
  get isActive(): boolean {
    return this.context.clock.now() - this.activeAtMs < ACTIVE_MS;
  }

  /** Reports new mail, which ends the current wait. */
  note(): void {
    this.changeCount += 1;
    this.expect();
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
    if (this.shared !== null && this.dueMs < this.wakeAtMs) wakeup.nudge();
  }

  miss(): void {
    this.hasMissed = true;
  }

  /** Resolves when there is new mail, and at the latest at `latestMs`. It may resolve early. */
  until(latestMs: number): Promise<void> {
    const againMs = this.hasMissed ? this.context.clock.now() + MISSED_MS : Infinity;
    this.hasMissed = false;
    const untilMs = Math.min(latestMs, againMs);
    if (this.shared !== null && this.shared.untilMs <= untilMs) return this.shared.promise;
    const shared = { untilMs, promise: Promise.resolve() };
    // This supersedes a wait with a later deadline, which ends after its sleep. Its callers wait
    // again.
    this.shared = shared;
    shared.promise = this.pollUntil(untilMs, () => this.shared !== shared).finally(() => {
      if (this.shared === shared) this.shared = null;
    });
    return shared.promise;
  }

  private get dueMs(): number {
    const { hasCalls, idleMs, readsQuickly } = this.context;
    const { endedAtMs, tookMs } = this.last;
    if (!hasCalls() && !this.isActive) return endedAtMs + idleMs();
    // Polls occupy a server for at most half of the time.
    const leastMs = Math.max(POLL_MS_MIN, readsQuickly() ? 0 : tookMs);
    return endedAtMs + nextPollMs(endedAtMs - this.activeAtMs, { leastMs, mostMs: idleMs() });
  }

  private async pollUntil(untilMs: number, isOver: () => boolean): Promise<void> {
    const { clock, wakeup, look, isClosed, readsQuickly } = this.context;
    const known = this.changeCount;
    while (!isClosed() && this.changeCount === known && clock.now() < untilMs) {
      const { activeAtMs } = this;
      this.wakeAtMs = Math.min(untilMs, this.dueMs);
      await wakeup.idle(this.wakeAtMs);
      if (isOver()) return;
      const beganMs = clock.now();
      // This endpoint's own mail also ends the sleep, and is no reason to ask a server early.
      if (this.activeAtMs !== activeAtMs && !readsQuickly() && beganMs < this.dueMs) continue;
      look();
      this.last = { endedAtMs: clock.now(), tookMs: clock.now() - beganMs, isWrite: false };
    }
  }
}
