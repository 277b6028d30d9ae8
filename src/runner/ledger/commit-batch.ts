/**
 * Delays results so that they share a ledger transaction, which saves syncs when commands are
 * short.
 *
 * The scheduler sets the delay, and flushes the batch when a worker is idle. Regardless of the
 * delay, requests that arrive during a write share the next transaction.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { LedgerRequest } from './rules/requests.ts';
import type { LedgerOptions } from './types.ts';

/**
 * Whether a request may be delayed. Any other request is written at once, together with the delayed
 * ones.
 */
export const isBatchable = (
  request: LedgerRequest,
  { batchesFailures: failuresWait = false }: Pick<LedgerOptions, 'batchesFailures'>,
): boolean => {
  // An addition may be delayed only if its items are the output of commands (`adopted`), as with
  // --feedback. An exploration's children, which have a priority (`rank`), are never delayed,
  // because a worker waits for them.
  if (request.kind === 'add')
    return request.items.every(({ adopted, rank }) => adopted && rank === undefined);
  if (request.kind === 'fail') return failuresWait;
  return ['commit', 'complete', 'finish'].includes(request.kind);
};

export class CommitBatch {
  readonly #clock: Clock;
  readonly #waitMs: () => number;
  #flush = new AbortController();
  #waiting = 0;

  constructor(clock: Clock, waitMs: () => number) {
    this.#clock = clock;
    this.#waitMs = waitMs;
  }

  /**
   * Waits for the batching delay. When the delay of any waiting caller expires, all of them resume,
   * so that their requests are written together.
   */
  async wait(): Promise<void> {
    const waitMs = this.#waitMs();
    if (waitMs === 0) return;
    const { signal } = this.#flush;
    this.#waiting += 1;
    await this.#clock.sleep(waitMs, signal);
    this.#waiting -= 1;
    if (!signal.aborted) this.flush();
  }

  /** Ends the batching delay. Call this when a worker is idle or a request cannot wait. */
  flush(): void {
    if (this.#waiting === 0) return;
    this.#flush.abort('flushed');
    this.#flush = new AbortController();
  }
}
