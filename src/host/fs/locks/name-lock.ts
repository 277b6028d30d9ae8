/**
 * A lock without a lock call: whoever creates `X.held` beside the lock file `X.lock` holds it.
 *
 * The name stays if its holder dies. The ledger then goes on without the lock until the next view,
 * and the job log moves to its next lock file.
 */
import { closeSync, openSync, unlinkSync } from 'node:fs';
import { errnoOf, storeError } from '../../../base/errors/errors.ts';
import type { FileIdentity, LockDescriptor, LockOutcome } from '../../../base/ports/locks.ts';
import { FILE_MODE } from '../durable.ts';
import type { OpenFile } from './fcntl-lock.ts';

export class NameLock implements LockDescriptor {
  readonly identity: FileIdentity;
  readonly #file: OpenFile;
  readonly #path: string;
  #isHeld = false;

  /** `path` is that of the lock file. */
  constructor(file: OpenFile, path: string) {
    this.#file = file;
    this.identity = file.identity;
    this.#path = `${path.replace(/\.lock$/, '')}.held`;
  }

  async tryExclusive(): Promise<LockOutcome> {
    if (this.#isHeld) return { kind: 'acquired' };
    try {
      const descriptor = openSync(this.#path, 'wx', FILE_MODE);
      this.#isHeld = true;
      closeSync(descriptor);
      return { kind: 'acquired' };
    } catch (error) {
      if (errnoOf(error) === 'EEXIST') return { kind: 'contended' };
      // A full disk or a failing server is an error of the store, as it is for any other new file.
      throw storeError('create', this.#path, error);
    }
  }

  async read(): Promise<Uint8Array> {
    return this.#file.read();
  }

  async close(): Promise<void> {
    try {
      if (this.#isHeld) unlinkSync(this.#path);
    } catch (error) {
      // After a lost reply, the repeated call finds the name gone.
      if (errnoOf(error) !== 'ENOENT') throw storeError('remove', this.#path, error);
    } finally {
      this.#isHeld = false;
      this.#file.close();
    }
  }
}
