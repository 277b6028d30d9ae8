/**
 * Keeps a directory open, so that its files can be read without resolving its path. A FUSE client
 * caches each path component for only a second and then asks the server again, which makes up a
 * third of the cost of reading a register.
 *
 * The path may meanwhile lead to another directory. Each renewal of the proof checks for that.
 */
import { constants, openSync } from 'node:fs';
import { closeQuietly, readRegularFile } from '../read.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';

export class HeldFolder {
  #descriptor: number | null = null;

  hold(path: string): void {
    // The files are then read by their paths.
    unlessFailing(
      () => (this.#descriptor ??= openSync(path, constants.O_RDONLY | constants.O_DIRECTORY)),
    );
  }

  /**
   * Null means that the caller must read by path, so that any error message names the real path.
   */
  read(name: string, maxBytes: number, known?: Uint8Array | null): Uint8Array | null {
    if (this.#descriptor === null) return null;
    try {
      return readRegularFile(`/proc/self/fd/${this.#descriptor}/${name}`, maxBytes, known);
    } catch (error) {
      ignoreFailure(error);
      this.release();
      return null;
    }
  }

  release(): void {
    if (this.#descriptor !== null) closeQuietly(this.#descriptor);
    this.#descriptor = null;
  }
}
