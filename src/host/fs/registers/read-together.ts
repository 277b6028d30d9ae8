/**
 * Reads many small files concurrently, such as the masters' state files (registers). Each read
 * reopens its file to avoid stale data, as `readRegularFile` does.
 */
import { open } from 'node:fs/promises';
import type { SharedPath } from '../../../base/ports/directory.ts';
import { hostPathOf } from '../paths.ts';
import { READ_FLAGS } from '../read.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

const BYTES_MAX = 64 * 1024;
/**
 * Extra buffer space beyond a file's previous size. A register's length changes with every write,
 * but by less than this.
 */
const GROWTH_BYTES = 256;

interface FileToRead {
  readonly path: SharedPath;
  /** The file's previous content, if any. It sizes the buffer, and is reused if unchanged. */
  readonly known: Uint8Array | null;
}

/** Returns null if the file is empty, or if it fills the buffer and so may be incomplete. */
const readOne = async (hostPath: string, known: Uint8Array | null): Promise<Uint8Array | null> => {
  const file = await open(hostPath, READ_FLAGS);
  try {
    const room = known === null ? BYTES_MAX : Math.min(BYTES_MAX, known.length + GROWTH_BYTES);
    const target = Buffer.allocUnsafe(room);
    const { bytesRead } = await file.read(target, 0, room, 0);
    if (bytesRead === 0 || bytesRead === room) return null;
    const found = target.subarray(0, bytesRead);
    return known !== null && found.equals(known) ? known : Buffer.from(found);
  } finally {
    await file.close();
  }
};

/**
 * Returns the contents by path. Omits files that are unreadable, empty or too large, or that have
 * grown by `GROWTH_BYTES` or more since `known` was read.
 */
export const readTogether = async (
  root: string,
  files: readonly FileToRead[],
  maxBytes: number,
): Promise<ReadonlyMap<SharedPath, Uint8Array>> => {
  const found = new Map<SharedPath, Uint8Array>();
  const reading = files.map(async ({ path, known }) => {
    const bytes = await readOne(hostPathOf(root, path), known).catch(onFailure(null));
    if (bytes !== null && bytes.length <= maxBytes) found.set(path, bytes);
  });
  await Promise.all(reading);
  return found;
};
