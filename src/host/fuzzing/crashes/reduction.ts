/** Shrinks bytes by removing blocks, for a test that costs too much to try anything else. */
import { hash } from 'node:crypto';

/**
 * Tries blocks of half the size, then of a quarter, and so on, and repeats that until no single byte
 * can be removed. `accepts` is asked once for each content. Returns early once `stop` is aborted.
 */
export const removeBlocks = async (
  start: Uint8Array,
  accepts: (candidate: Uint8Array) => Promise<boolean>,
  stop: AbortSignal,
): Promise<void> => {
  const refused = new Set<string>();
  let best = start;
  for (let before = Infinity; best.length < before;) {
    before = best.length;
    for (let size = 2 ** Math.floor(Math.log2(Math.max(1, before - 1))); size >= 1; size /= 2)
      for (let at = 0; at < best.length;) {
        if (stop.aborted) return;
        const candidate = Buffer.concat([best.subarray(0, at), best.subarray(at + size)]);
        const key = hash('sha256', candidate);
        if (!refused.has(key) && (await accepts(candidate))) best = candidate;
        else {
          refused.add(key);
          at += size;
        }
      }
  }
};
