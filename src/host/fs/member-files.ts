/** The files that a member's program reads and writes itself: those of its items and of large values. */
import { mkdir, open, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { handledElsewhere, ignoreFailure } from '../../base/errors/expected-failures.ts';

const PART_BYTES = 4 * 1024 * 1024;

/** Reads the next part while the caller works on one. */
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
      // The next turn awaits this read, unless the caller has stopped and needs no more parts.
      reading.catch(handledElsewhere);
      spare = buffer;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}

/** Closing the file sends it to the server, and reports a full disk. An incomplete file is removed. */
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
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, bytes);
  },
  readParts,
  writeParts,
};
