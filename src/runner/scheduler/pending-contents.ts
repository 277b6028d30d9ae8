/**
 * Opens the input files of leased items. An input that another master stored may not be visible on
 * this host yet. Its lease then waits here while the workers run other items.
 *
 * Guarantee: the wait lasts until the input appears or the visibility timeout expires, and ends at
 * the next poll if the lease is lost. The input may still appear after the timeout, because a
 * delayed file cannot be distinguished from a missing one.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { InputPort, OpenedContent } from '../../base/ports/inputs.ts';
import { openedItemOf } from '../ledger/rules/requests.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import { textOfValues } from '../../base/records/items/values.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import type { Lease } from '../ledger/ledger.ts';
import { doublingPauses } from '../../base/async/waiting.ts';
import type { WorkContext } from './context.ts';

const POLL_MS_MIN = 50;
const POLL_MS_MAX = 1_000;
/**
 * The master stops claiming once this many leases are waiting. That leaves the remaining items to
 * other hosts, which may already see their inputs.
 */
const WAITING_MAX = 256;

/**
 * The outcome of a wait for an input. `seen` means that it has become visible. `over` means that
 * the lease is no longer held, or that the master is stopping. `lost` is the failure reason after a
 * timeout.
 */
export type ContentVisibility = 'seen' | 'over' | { readonly lost: string };

/**
 * How long to wait for an input. A live master's heartbeats may take up to the member TTL to become
 * visible, and so may the files that it stores.
 */
export const contentTimeoutMs = (memberTtlMs: number): number =>
  Math.max(VISIBILITY_TIMEOUT_MS, memberTtlMs);

export class PendingContents {
  private readonly corpus: InputPort;
  private readonly clock: Clock;
  private readonly timeoutMs: number;
  private waiting = 0;
  private readonly prefetched = new WeakMap<Lease, Promise<OpenedContent>>();

  constructor({ corpus, clock }: Pick<WorkContext, 'corpus' | 'clock'>, timeoutMs: number) {
    this.corpus = corpus;
    this.clock = clock;
    this.timeoutMs = timeoutMs;
  }

  get isFull(): boolean {
    return this.waiting >= WAITING_MAX;
  }

  /** Opens inputs while other commands run, so that the next commands start without delay. */
  prefetch(leases: readonly Lease[]): void {
    for (const lease of leases) {
      if (this.prefetched.has(lease)) continue;
      const opened = this.openNow(lease);
      // `open` reports the error when the lease is started.
      opened.catch(handledElsewhere);
      this.prefetched.set(lease, opened);
    }
  }

  open(lease: Lease): Promise<OpenedContent> {
    const opened = this.prefetched.get(lease);
    this.prefetched.delete(lease);
    if (opened === undefined || this.corpus.hasChanged === undefined)
      return opened ?? this.openNow(lease);
    // The file may have changed since it was prefetched, if the lease was queued behind a slow
    // command.
    return opened.then(async (found) =>
      (await this.corpus.hasChanged?.(found)) ? this.openNow(lease) : found,
    );
  }

  /**
   * Opens an input, ignoring any prefetched result. An item that consists of values has no file, so
   * its text takes the place of the path.
   */
  private async openNow(lease: Lease): Promise<OpenedContent> {
    // An item that comes from an upstream job has no path yet. It gets one when the attempt's
    // staging directory is prepared.
    const text = lease.from === undefined ? textOfValues(lease.parameters) : '';
    return text === null ? this.corpus.open(openedItemOf(lease)) : { path: text };
  }

  async awaitVisible(lease: Lease, isOver: () => boolean): Promise<ContentVisibility> {
    const { corpus, clock, timeoutMs } = this;
    const sinceMs = clock.now();
    this.waiting += 1;
    try {
      const nextPauseMs = doublingPauses(POLL_MS_MIN, POLL_MS_MAX);
      for (;;) {
        await clock.sleep(nextPauseMs());
        if (isOver()) return 'over';
        const opened = await corpus.open(openedItemOf(lease));
        if (!('unseen' in opened)) return 'seen';
        const waitedMs = clock.now() - sinceMs;
        if (waitedMs >= timeoutMs)
          return {
            lost: `${opened.unseen} does not exist, or is not visible on this host after ${seconds(waitedMs)}`,
          };
      }
    } finally {
      this.waiting -= 1;
    }
  }
}

const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
