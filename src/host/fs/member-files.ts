/**
 * File access for a program that has joined a group. The program reads and writes its items' files
 * and large values directly, without going through its agent.
 */
import { open, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { handledElsewhere, ignoreFailure } from '../../base/errors/expected-failures.ts';
import { makeDirectories } from '../process/make-directories.ts';

const PART_BYTES = 4 * 1024 * 1024;

/**
 * Yields a file in chunks, reading the next chunk while the caller processes the current one. The
 * buffers are reused, so a chunk is valid only until the next one is requested.
 */
async function* readParts(path: string): AsyncGenerator<Uint8Array> {
  const file = await open(path, 'r');
  try {
    const partBytes = Math.max(1, Math.min(PART_BYTES, (await file.stat()).size));
    let spare = Buffer.allocUnsafe(partBytes);
    let reading = file.read(Buffer.allocUnsafe(partBytes));
    for (;;) {
      const { buffer, bytesRead } = await reading;
      if (bytesRead === 0) return;
      reading = file.read(spare);
      // The next iteration awaits this read and throws any error. If the caller stops early, the
      // error is irrelevant.
      reading.catch(handledElsewhere);
      spare = buffer;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}

/**
 * Writes chunks to a new file, and removes it on failure. The close is checked too, because it
 * flushes the data to the server and may report a full disk.
 */
const writeParts = async (path: string, parts: Iterable<Uint8Array>): Promise<void> => {
  const file = await open(path, 'wx');
  const append = async (part: Uint8Array): Promise<void> => {
    for (let start = 0; start < part.length;) start += (await file.write(part, start)).bytesWritten;
  };
  try {
    let writing = Promise.resolve();
    for (const part of parts) {
      await writing;
      writing = append(part);
    }
    await writing;
    await file.close();
  } catch (error) {
    await Promise.all([
      file.close().catch(ignoreFailure),
      rm(path, { force: true }).catch(ignoreFailure),
    ]);
    throw error;
  }
};

export const memberFiles = {
  read: (path: string): Promise<Uint8Array> => readFile(path),
  write: async (path: string, bytes: Uint8Array): Promise<void> => {
    await makeDirectories(dirname(path));
    await writeFile(path, bytes);
  },
  readParts,
  writeParts,
};
