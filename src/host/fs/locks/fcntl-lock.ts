/**
 * A record lock of fcntl(2) that belongs to its descriptor, as a flock does.
 *
 * The kernel gives such a lock to the process: two descriptors of one process never conflict, and
 * closing either releases the lock. So this module records which descriptor holds each file,
 * refuses the others, and keeps them open until the holder has closed. Not guaranteed: anything if
 * other code of this process opens the file, which is one reason for the lock process.
 */
import type { FileIdentity, LockDescriptor, LockOutcome } from '../../../base/ports/locks.ts';
import { releaseFcntl, tryFcntl } from './flock.ts';

/** An open lock file. */
export interface OpenFile {
  readonly identity: FileIdentity;
  readonly descriptor: number;
  read(): Uint8Array;
  close(): void;
}

interface Holding {
  readonly holder: OpenFile;
  /** Other descriptors of the file that their users have closed. */
  readonly closing: OpenFile[];
}

/** The key is the device and inode. An entry exists from the start of an attempt. */
const holdings = new Map<string, Holding>();

export class FcntlLock implements LockDescriptor {
  readonly identity: FileIdentity;
  readonly #file: OpenFile;
  readonly #key: string;

  constructor(file: OpenFile) {
    this.#file = file;
    this.identity = file.identity;
    this.#key = `${file.identity.device}/${file.identity.inode}`;
  }

  async tryExclusive(): Promise<LockOutcome> {
    const holding = holdings.get(this.#key);
    if (holding?.holder === this.#file) return tryFcntl(this.#file.descriptor);
    if (holding !== undefined) return { kind: 'contended' };
    const { descriptor } = this.#file;
    holdings.set(this.#key, { holder: this.#file, closing: [] });
    const outcome = await tryFcntl(descriptor);
    if (outcome.kind !== 'acquired') this.#endHolding();
    return outcome;
  }

  async read(): Promise<Uint8Array> {
    return this.#file.read();
  }

  async close(): Promise<void> {
    const holding = holdings.get(this.#key);
    if (holding === undefined) return this.#file.close();
    if (holding.holder !== this.#file) return void holding.closing.push(this.#file);
    await releaseFcntl(this.#file.descriptor);
    try {
      this.#file.close();
    } finally {
      this.#endHolding();
    }
  }

  #endHolding(): void {
    const closing = holdings.get(this.#key)?.closing ?? [];
    holdings.delete(this.#key);
    for (const file of closing) file.close();
  }
}
