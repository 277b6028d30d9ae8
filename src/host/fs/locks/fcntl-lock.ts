/**
 * Makes an fcntl(2) record lock behave like a flock, which is owned by a descriptor.
 *
 * The kernel assigns a record lock to the process: two descriptors in one process never conflict,
 * and closing either releases the lock. This module therefore records which descriptor holds each
 * file's lock, denies it to the others, and defers closing them until the holder is closed. This
 * breaks if other code in the process opens the file, which is one reason why locks are taken in a
 * dedicated helper process.
 */
import type { FileIdentity, LockDescriptor } from '../../../base/ports/locks.ts';
import { releaseFcntl, tryFcntl } from './flock.ts';

/** An open lock file. */
export interface OpenFile {
  readonly identity: FileIdentity;
  readonly descriptor: number;
  close(): void;
}

/** The operations that depend on the kind of lock. */
export type Locking = Pick<LockDescriptor, 'tryExclusive' | 'close'>;

interface HeldLock {
  readonly holder: OpenFile;
  /** Other descriptors of the file, whose close is deferred until the lock is released. */
  readonly closing: OpenFile[];
}

/**
 * The locked files, keyed by device and inode. An entry is added as soon as a lock attempt starts.
 */
const heldLocks = new Map<string, HeldLock>();

export const fcntlLocking = (file: OpenFile): Locking => {
  const key = `${file.identity.device}/${file.identity.inode}`;
  const forgetLock = (): void => {
    const closing = heldLocks.get(key)?.closing ?? [];
    heldLocks.delete(key);
    for (const other of closing) other.close();
  };
  return {
    tryExclusive: async () => {
      const heldLock = heldLocks.get(key);
      if (heldLock?.holder === file) return tryFcntl(file.descriptor);
      if (heldLock !== undefined) return { kind: 'contended' };
      const { descriptor } = file;
      heldLocks.set(key, { holder: file, closing: [] });
      const outcome = await tryFcntl(descriptor);
      if (outcome.kind !== 'acquired') forgetLock();
      return outcome;
    },
    close: async () => {
      const heldLock = heldLocks.get(key);
      if (heldLock === undefined) return file.close();
      if (heldLock.holder !== file) return void heldLock.closing.push(file);
      await releaseFcntl(file.descriptor);
      try {
        file.close();
      } finally {
        forgetLock();
      }
    },
  };
};
