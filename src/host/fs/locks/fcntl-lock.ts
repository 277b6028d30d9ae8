/**
 * A record lock of fcntl(2) that belongs to its descriptor, as a flock does.
 *
 * The kernel gives such a lock to the process: two descriptors of one process never conflict, and
 * closing either releases the lock. So this module records which descriptor holds each file,
 * refuses the others, and keeps them open until the holder has closed. Not guaranteed: anything if
 * other code of this process opens the file, which is one reason for the lock process.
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

interface Holding {
  readonly holder: OpenFile;
  /** Other descriptors of the file that their users have closed. */
  readonly closing: OpenFile[];
}

/** The key is the device and inode. An entry exists from the start of an attempt. */
const holdings = new Map<string, Holding>();

export const fcntlLocking = (file: OpenFile): Locking => {
  const key = `${file.identity.device}/${file.identity.inode}`;
  const endHolding = (): void => {
    const closing = holdings.get(key)?.closing ?? [];
    holdings.delete(key);
    for (const other of closing) other.close();
  };
  return {
    tryExclusive: async () => {
      const holding = holdings.get(key);
      if (holding?.holder === file) return tryFcntl(file.descriptor);
      if (holding !== undefined) return { kind: 'contended' };
      const { descriptor } = file;
      holdings.set(key, { holder: file, closing: [] });
      const outcome = await tryFcntl(descriptor);
      if (outcome.kind !== 'acquired') endHolding();
      return outcome;
    },
    close: async () => {
      const holding = holdings.get(key);
      if (holding === undefined) return file.close();
      if (holding.holder !== file) return void holding.closing.push(file);
      await releaseFcntl(file.descriptor);
      try {
        file.close();
      } finally {
        endHolding();
      }
    },
  };
};
