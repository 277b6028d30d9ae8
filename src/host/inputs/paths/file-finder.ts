/**
 * Finds out whether a word names anything, relative to the working directory.
 *
 * Most values and words name no file, and a stat for each would be a request to the server. So while
 * the working directory stays unchanged, one listing of it rules those out.
 */
import { readdir } from 'node:fs/promises';
import { cachedStatusAsync, freshStatusAsync, touchedNs, versionKey } from '../../fs/file-stamp.ts';
import { Batcher } from '../../../base/async/queues.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { FileClocks } from '../files/file-clocks.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

/** A listing is made once it would have saved this many lookups, and one more for each KiB of it. */
const LOOKUPS_PER_LISTING = 16;

export class FileFinder {
  private readonly clocks = new FileClocks();
  private stamp = '';
  private readonly checks = new Batcher(() => this.checkDirectory());
  /** The check of the directory that follows the last `expire`. */
  private checked: Promise<void> | null = null;
  /** The names in the working directory, in Latin-1, which keeps every byte. */
  private names: ReadonlySet<string> | null = null;
  /** The lookups of absent names since the directory last changed. */
  private misses = 0;

  /** Call this when commands have ended, which may have made files. */
  expire(): void {
    this.checked = null;
  }

  async exists(word: string): Promise<boolean> {
    const path = bytesOfText(word);
    const [first = ''] = path.toString('latin1').split('/', 1);
    if (!['', '.', '..'].includes(first) && this.misses >= LOOKUPS_PER_LISTING) {
      await (this.checked ??= this.checks.add(''));
      if (this.names?.has(first) === false) return false;
    }
    const status = await cachedStatusAsync(path);
    if (status === null) this.misses += 1;
    return status !== null;
  }

  private async checkDirectory(): Promise<void> {
    const status = await freshStatusAsync('.');
    const stamp = status === null ? 'absent' : versionKey(status);
    if (this.stamp !== '' && stamp !== this.stamp) {
      this.names = null;
      this.misses = 0;
    }
    this.stamp = stamp;
    if (status === null || this.names !== null) return;
    if (this.misses < LOOKUPS_PER_LISTING + Number(status.size) / 1024) return;
    // A file that is made in the same tick of the file system's clock would not change the directory's
    // stamp, so a listing that is made now could become stale unnoticed.
    if (this.clocks.waitMs({ device: status.dev, changedNs: touchedNs(status) }) > 0) return;
    try {
      this.names = new Set(await readdir('.', 'latin1'));
    } catch (error) {
      ignoreFailure(error);
      // The directory may be searched but not listed.
      this.misses = 0;
    }
  }
}
