/**
 * Waits for the end of a server's outage before an input is refused as unreadable. The wait is made
 * in vain only once, because a damaged disk may give the same error for thousands of inputs.
 */
import type { ScanShare } from '../../../base/ports/inputs.ts';
import { retryOutcome } from '../../../base/async/retry-policy.ts';
import { isMomentary } from '../../../base/errors/file-failure.ts';

export class Outages {
  readonly #owner: Required<Pick<ScanShare, 'persist'>>;
  #hasWaitedInVain = false;

  constructor(owner: Required<Pick<ScanShare, 'persist'>>) {
    this.#owner = owner;
  }

  /** `read` returns the outcomes for one or more inputs. */
  async outlast<T>(read: () => Promise<T>, partsOf: (outcome: T) => readonly object[]): Promise<T> {
    const errnoIn = (outcome: T): string =>
      partsOf(outcome)
        .map((part) => ('errno' in part ? String(part.errno) : ''))
        .find(isMomentary) ?? '';
    const first = await read();
    if (this.#hasWaitedInVain || errnoIn(first) === '') return first;
    const last = await retryOutcome((step) => this.#owner.persist(step), read, errnoIn);
    if (errnoIn(last) !== '') this.#hasWaitedInVain = true;
    return last;
  }
}
