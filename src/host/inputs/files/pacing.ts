/** Passes inputs on as soon as they are known, so that commands run while a scan still reads. */
import type { ScanEntry } from '../../../base/ports/inputs.ts';
import { LONG_READ_BYTES } from './identifier.ts';

/** How long a found input waits for others to share its transaction. It doubles with each flush. */
const DELAY_MS_MIN = 100;
const DELAY_MS_MAX = 1_000;

/** Yields the same entries, and calls `flush` between two of them when the scan is slow. */
export async function* withFlushes(
  entries: AsyncIterable<ScanEntry>,
  flush: () => Promise<void>,
): AsyncIterable<ScanEntry> {
  const iterator = entries[Symbol.asyncIterator]();
  let delayMs = DELAY_MS_MIN;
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
        delayMs = Math.min(2 * delayMs, DELAY_MS_MAX);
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
