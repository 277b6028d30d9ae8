/** The short digests by which stored and exported files are recognised. */
import { createHash } from 'node:crypto';
import { readSync } from 'node:fs';
import { withFileSync } from '../../host/fs/descriptors.ts';
import { unlessUnreachableSync } from '../../host/fs/presence.ts';

/**
 * When a stored file is exported or passed to a downstream step, it is copied rather than
 * hard-linked if it is at most this large. Users tend to edit small files, and an edit through a
 * link would affect every item that shares the content. Copying small files is cheap.
 */
export const SMALL_CONTENT_BYTES_MAX = 1024 * 1024;

const CHUNK_BYTES = 1024 * 1024;

/** 128 bits are enough to notice an edit. */
export const shortDigest = (sha256: string): string => sha256.slice(0, 32);

/** The digest of the first `size` bytes. Null for a file that is absent or forbidden. */
export const digestOfFile = (path: string | Buffer, size: number): string | null => {
  const chunk = Buffer.allocUnsafe(Math.min(size, CHUNK_BYTES));
  const digestOf = (descriptor: number): string => {
    const hash = createHash('sha256');
    for (let left = size, count = 1; left > 0 && count > 0; left -= count) {
      count = readSync(descriptor, chunk, 0, Math.min(left, chunk.length), null);
      hash.update(chunk.subarray(0, count));
    }
    return shortDigest(hash.digest('hex'));
  };
  return unlessUnreachableSync(path, () => withFileSync(path, 'r', digestOf));
};
