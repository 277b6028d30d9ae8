/**
 * How long results wait for others, so that a stream of short items costs few transactions.
 *
 * Guarantee: nothing waits while a worker has nothing to do, and nothing longer than ahead.ts says. What
 * is asked while a transaction is being written goes together into the next one in any case.
 */
import type { Clock } from '../ports/clock.ts';
import type { Request } from '../protocol/ledger-requests.ts';

/** Anything else is written at once, and takes along what waits. */
export const mayWait = (request: Request): boolean =>
  request.kind === 'add'
    ? request.items.every(({ adopted }) => adopted)
    : ['commit', 'complete', 'finish'].includes(request.kind);

export class Company {
  readonly #clock: Clock;
  readonly #waitMs: () => number;
  #ending = new AbortController();
  #waiting = 0;

  constructor(clock: Clock, waitMs: () => number) {
    this.#clock = clock;
    this.#waitMs = waitMs;
  }

  async wait(): Promise<void> {
    const waitMs = this.#waitMs();
    if (waitMs === 0) return;
    this.#waiting += 1;
    await this.#clock.sleep(waitMs, this.#ending.signal);
    this.#waiting -= 1;
  }

  /** Somebody waits for an answer. */
  hurry(): void {
    if (this.#waiting === 0) return;
    this.#ending.abort('hurried');
    this.#ending = new AbortController();
  }
}
