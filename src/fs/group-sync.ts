/**
 * Makes many files and names durable together, each by its own fsync.
 *
 * Guarantee: a request is answered by syncs that began after it was made; all that are made while others
 * are under way share the next ones. After a failure nothing is known of any file of the request: a
 * second sync of the same file may report success for data that the first one has lost.
 */
import { isFlockstepError } from '../errors.ts';
import { fsyncFile } from './content.ts';
import { fsyncDirectory } from './durable.ts';
import { turn } from './listing.ts';

/** The ledger shares the threads by which files are synced. */
const AT_ONCE = 2;

export interface Unsynced {
  readonly files: Iterable<string>;
  readonly directories: Iterable<string>;
}

export class GroupSync {
  private files = new Set<string>();
  private directories = new Set<string>();
  private next: Promise<void> | null = null;
  private running: Promise<void> = Promise.resolve();

  sync({ files, directories }: Unsynced): Promise<void> {
    for (const path of files) this.files.add(path);
    for (const path of directories) this.directories.add(path);
    if (this.next !== null) return this.next;
    const begin = (): Promise<void> => {
      this.next = null;
      const paths = { files: this.files, directories: this.directories };
      this.files = new Set();
      this.directories = new Set();
      return this.syncAll(paths);
    };
    // A turn later: requests that are made together may lie a few promises apart.
    const next = this.running.then(turn, turn).then(begin);
    this.next = next;
    this.running = next;
    return next;
  }

  private async syncAll({
    files,
    directories,
  }: {
    readonly files: ReadonlySet<string>;
    readonly directories: ReadonlySet<string>;
  }): Promise<void> {
    await inTurn([...files], fsyncFile);
    await inTurn([...directories], fsyncDirectory);
  }
}

/** What has been taken away, or replaced, is no failure of the others: its owner looks at it. */
const isGone = (error: unknown): boolean =>
  isFlockstepError(error) && /^(ENOENT|ENOTDIR|ELOOP)$/.test(String(error.details['errno']));

const inTurn = async (
  paths: readonly string[],
  sync: (path: string) => Promise<void>,
): Promise<void> => {
  const left = paths.values();
  const work = async (): Promise<void> => {
    for (const path of left)
      try {
        await sync(path);
      } catch (error) {
        if (!isGone(error)) throw error;
      }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
};
