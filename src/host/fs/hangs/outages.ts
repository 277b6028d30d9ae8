/**
 * Merges this process's slow file system calls into outages, so that the user gets one warning per
 * outage. Slow calls are reported by the watchers that monitor the event loop, the thread pool, and
 * the helper processes for locks and commands.
 */
import type { OutageEvent, OutagePort } from '../../../base/ports/outages.ts';

export type SlowCall = Omit<Extract<OutageEvent, { kind: 'outage' }>, 'kind'>;

/**
 * How long to wait before announcing a recovery. A restarted NFS server accepts writes before it
 * accepts opens, so the next call may hang again.
 */
const CONFIRM_RECOVERY_MS = 2_000;

export class OutageTracker implements OutagePort {
  private readonly now: () => number;
  private readonly listeners = new Set<(event: OutageEvent) => void>();
  /** The watchers that are currently reporting a slow call. */
  private readonly waitingWatchers = new Set<object>();
  /** The current outage, until its end is announced. */
  private current: { readonly beganAtMs: number; readonly call: SlowCall } | null = null;
  /** When the last slow call returned or was abandoned. */
  private endedAtMs = Number.NEGATIVE_INFINITY;
  private earlierOutagesMs = 0;
  private recoveryTimer: NodeJS.Timeout | undefined;

  constructor(now = (): number => performance.now()) {
    this.now = now;
  }

  get sinceLastMs(): number {
    return this.waitingWatchers.size > 0 ? 0 : this.now() - this.endedAtMs;
  }

  get totalMs(): number {
    return this.earlierOutagesMs + this.currentMs;
  }

  private get currentMs(): number {
    if (this.current === null) return 0;
    return (this.waitingWatchers.size > 0 ? this.now() : this.endedAtMs) - this.current.beganAtMs;
  }

  /** A listener that is added during an outage is notified of it immediately. */
  subscribe(listener: (event: OutageEvent) => void): () => void {
    this.listeners.add(listener);
    if (this.current !== null)
      listener({ kind: 'outage', ...this.current.call, waitedMs: this.currentMs });
    return () => {
      this.announceRecovery();
      this.listeners.delete(listener);
    };
  }

  /**
   * Each watcher calls this periodically with its slowest call, and with null once that call has
   * returned.
   */
  report(watcher: object, call: SlowCall | null): void {
    if (call === null) return this.noteReturned(watcher);
    const sinceEndMs = this.now() - this.endedAtMs;
    // Ignore a report that arrives just after an outage ended. Reports are delayed while the event
    // loop is blocked, so it may refer to that outage rather than a new one.
    if (sinceEndMs < CONFIRM_RECOVERY_MS) return;
    this.waitingWatchers.add(watcher);
    if (this.current !== null) return;
    this.current = { beganAtMs: this.now() - Math.min(call.waitedMs, sinceEndMs), call };
    this.emit({ kind: 'outage', ...call });
  }

  /**
   * Removes a watcher that has abandoned its call. The file system has not recovered, so no
   * recovery is announced.
   */
  abandon(watcher: object): void {
    if (!this.waitingWatchers.delete(watcher) || this.waitingWatchers.size > 0) return;
    this.endedAtMs = this.now();
    this.earlierOutagesMs += this.currentMs;
    this.current = null;
  }

  /** Reports a call that blocked the event loop, and has just returned. */
  reportBlocked(call: SlowCall): void {
    // No watcher tracks such a call, so the call object serves as its own watcher.
    this.report(call, call);
    this.report(call, null);
  }

  /** Announces the end of an outage now, if all its calls have returned. */
  announceRecovery(): void {
    if (this.current === null || this.waitingWatchers.size > 0) return;
    clearTimeout(this.recoveryTimer);
    const durationMs = this.currentMs;
    this.earlierOutagesMs += durationMs;
    this.current = null;
    this.emit({ kind: 'recovered', durationMs });
  }

  private noteReturned(watcher: object): void {
    if (!this.waitingWatchers.delete(watcher) || this.waitingWatchers.size > 0) return;
    this.endedAtMs = this.now();
    clearTimeout(this.recoveryTimer);
    this.recoveryTimer = setTimeout(() => this.announceRecovery(), CONFIRM_RECOVERY_MS).unref();
  }

  private emit(event: OutageEvent): void {
    for (const listener of this.listeners) listener(event);
  }
}

export const outages = new OutageTracker();
