/**
 * Keeps a directory open, so that its files can be read without resolving its path. A FUSE client
 * caches each path component for only a second and then asks the server again, which accounts for a
 * third of the cost of polling another master's state file.
 *
 * The directory may be replaced while it is held open. Each renewal of the lock proof checks for
 * that.
 */
import { constants, openSync } from 'node:fs';
import { closeQuietly, readRegularFile } from '../read.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';

export class HeldDirectory {
  #descriptor: number | null = null;

  hold(path: string): void {
    // If the directory cannot be opened, callers fall back to reading by path.
    unlessFailing(
      () => (this.#descriptor ??= openSync(path, constants.O_RDONLY | constants.O_DIRECTORY)),
    );
  }

  /**
   * Reads a file through the open directory. Returns null on any failure. The caller then retries
   * by path, so that an error message shows the real path. `known` is the file's previous content,
   * which is returned itself if nothing has changed.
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
