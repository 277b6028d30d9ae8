/**
 * Periodically flushes the inputs found so far to the ledger, so that commands can start while a
 * slow scan is still reading files.
 */
import type { ScanEntry } from '../../../base/ports/inputs.ts';
import { LONG_READ_BYTES } from './identifier.ts';
import { doublingPauses } from '../../../base/async/waiting.ts';

/**
 * The bounds of the delay between finding an input and flushing it, which lets several inputs share
 * one ledger transaction. The delay doubles each time it expires.
 */
const DELAY_MS_MIN = 100;
const DELAY_MS_MAX = 1_000;

/**
 * Passes `entries` through unchanged, calling `flush` when the delay expires or after a large file
 * has been read.
 */
export async function* withFlushes(
  entries: AsyncIterable<ScanEntry>,
  flush: () => Promise<void>,
): AsyncIterable<ScanEntry> {
  const iterator = entries[Symbol.asyncIterator]();
  const nextDelayMs = doublingPauses(DELAY_MS_MIN, DELAY_MS_MAX);
  let delayMs = nextDelayMs();
  let due: Promise<'due'> | null = null;
  let timer: NodeJS.Timeout | undefined;
  const startDelay = (): Promise<'due'> =>
    new Promise((resolve) => {
      timer = setTimeout(resolve, delayMs, 'due');
    });
  try {
    for (;;) {
      const next = iterator.next();
      if (due !== null && (await Promise.race([due, next])) === 'due') {
        due = null;
        delayMs = nextDelayMs();
        await flush();
      }
      const step = await next;
      if (step.done === true) return;
      yield step.value;
      if (step.value.kind !== 'input') continue;
      const { bytes, unhashed, isFinished } = step.value.input;
      if (bytes >= LONG_READ_BYTES && unhashed !== true && isFinished !== true) await flush();
      else due ??= startDelay();
    }
  } finally {
    clearTimeout(timer);
    await iterator.return?.();
  }
}
