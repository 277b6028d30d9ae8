/**
 * Tracks retry delays on this master's monotonic clock, to decide when a failed item may be claimed
 * again.
 *
 * Guarantee: clocks of different hosts are never compared. On the host where the attempt failed,
 * the delay is measured from the failure. Elsewhere it is measured from when the master read the
 * failure, so it may be longer but never shorter. A delay stored by an earlier run is capped by
 * this run's setting.
 */
import type { Clock } from '../../../base/ports/clock.ts';
import type { Delay, ItemState, Operation } from '../../../base/records/items/item.ts';
import { limitAtStep } from '../../../base/records/items/needs.ts';
import type { ShardState } from './ledger.ts';

/**
 * The remaining delay as seen from `host`, whose wall clock reads `wallMs`. It is the full delay if
 * the attempt failed on another host.
 */
export const delayLeftMs = (delay: Delay, host: string, wallMs: number): number =>
  delay.host === host ? Math.max(0, delay.ms - Math.max(0, wallMs - delay.since)) : delay.ms;

export class RetryWaits {
  private readonly clock: Pick<Clock, 'now' | 'wall'>;
  private readonly host: string;
  /** This run's delay before each successive retry. The last one applies to all later retries. */
  private readonly delaysMs: readonly number[];
  /** The token of each item's failed attempt, and when its wait began. */
  private readonly waits = new Map<string, { readonly token: number; readonly sinceMs: number }>();

  constructor(clock: RetryWaits['clock'], host: string, delaysMs: readonly number[]) {
    this.clock = clock;
    this.host = host;
    this.delaysMs = delaysMs;
  }

  get size(): number {
    return this.waits.size;
  }

  /** The delay to store with an attempt that has just failed on this host. */
  delayOf(ms: number): Delay {
    const { clock, host } = this;
    return { ms, since: Math.ceil(clock.wall()), ...(host === '' ? {} : { host }) };
  }

  /** Starts and ends waits according to a transaction's operations. */
  note(operations: readonly Operation[]): void {
    for (const operation of operations) {
      if (operation.kind === 'claim' || operation.kind === 'cancel')
        this.waits.delete(operation.item);
      if (operation.kind === 'fail' && operation.delay !== undefined)
        this.ensureWaitStartMs(operation.item, operation.token, operation.delay);
    }
  }

  /** Starts the waits of the delayed items in a shard that was loaded from a snapshot. */
  noteSnapshot({ pending, items }: ShardState): void {
    for (const item of pending.delayed) {
      const { grants = 0, delay } = items.get(item) ?? {};
      if (delay !== undefined) this.ensureWaitStartMs(item, grants, delay);
    }
  }

  /** Maps each item with a known delay to the token of its failed attempt. */
  tokens(): ReadonlyMap<string, number> {
    return new Map(Array.from(this.waits, ([item, { token }]) => [item, token]));
  }

  isWaiting(item: string, state: ItemState, nowMs: number): boolean {
    return this.leftMs(item, state, nowMs) > 0;
  }

  leftMs(item: string, { grants, attempts, delay }: ItemState, nowMs: number): number {
    if (delay === undefined) return 0;
    const ms = Math.min(delay.ms, Math.ceil(limitAtStep(this.delaysMs, attempts - 1)));
    return ms === 0 ? 0 : Math.max(0, this.ensureWaitStartMs(item, grants, delay) + ms - nowMs);
  }

  /** Cancels, on this master, the delay of each item that passes `test`. */
  endWhere(states: readonly ShardState[], test: (item: string, state: ItemState) => boolean): void {
    for (const { pending, items } of states)
      for (const item of pending.delayed) {
        const state = items.get(item);
        if (state !== undefined && test(item, state))
          this.waits.set(item, { token: state.grants, sinceMs: -Infinity });
      }
  }

  /**
   * Returns the monotonic time at which the wait after the attempt `token` began. The first call
   * for an attempt computes and records that time.
   */
  private ensureWaitStartMs(item: string, token: number, delay: Delay): number {
    const known = this.waits.get(item);
    if (known?.token === token) return known.sinceMs;
    const sinceMs = this.clock.now() + delayLeftMs(delay, this.host, this.clock.wall()) - delay.ms;
    this.waits.set(item, { token, sinceMs });
    return sinceMs;
  }
}
