/**
 * Makes many files and names durable together: by one sync of their file system where that reaches the
 * disk, else one by one.
 *
 * Guarantee: a request is answered by syncs that began after it was made; all that are made while others
 * are under way share the next ones. After a failure nothing is known of any file of the request: a
 * second sync of the same file may report success for data that the first one has lost.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { errnoOf, isFlockstepError, storeError } from '../errors.ts';
import { fsyncFile } from './content.ts';
import { fsyncDirectory } from './durable.ts';
import { turn } from './listing.ts';
import { mountOf } from './mount.ts';

const run = promisify(execFile);

/** Where syncfs(2) returns when all is durable. FUSE and SMB know nothing of it. */
const WHOLE_TYPES: ReadonlySet<string> = new Set(
  'btrfs ceph ext2 ext3 ext4 f2fs nfs nfs4 overlay tmpfs xfs zfs'.split(' '),
);
/** So few are synced by themselves: others may have written much to the same file system. */
const FEW = 16;
/** The ledger shares the threads by which files are synced. */
const AT_ONCE = 2;

export interface Unsynced {
  readonly files: Iterable<string>;
  readonly directories: Iterable<string>;
}

export class GroupSync {
  private readonly root: string;
  private syncsWhole: boolean | null = null;
  private files = new Set<string>();
  private directories = new Set<string>();
  private next: Promise<void> | null = null;
  private running: Promise<void> = Promise.resolve();

  /** `root`: a directory above all that is ever to be synced, on the same file system. */
  constructor(root: string) {
    this.root = root;
  }

  /** Many files cost no more than one. */
  get isWhole(): boolean {
    return (this.syncsWhole ??= WHOLE_TYPES.has(mountOf(this.root).type));
  }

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
    if (files.size + directories.size > FEW && (await this.syncWhole())) return;
    await inTurn([...files], fsyncFile);
    await inTurn([...directories], fsyncDirectory);
  }

  /** False where it means nothing, or the command `sync` can't do it. */
  private async syncWhole(): Promise<boolean> {
    if (!this.isWhole) return false;
    try {
      await run('sync', ['-f', this.root], { env: { ...process.env, LC_ALL: 'C' } });
      return true;
    } catch (error) {
      const { stderr = '' } = error as { readonly stderr?: string };
      // No such program, or one that knows no such option.
      this.syncsWhole = errnoOf(error) === undefined && /error syncing/.test(stderr);
      if (!this.syncsWhole) return false;
      const errno = /No space/.test(stderr) ? 'ENOSPC' : /quota/.test(stderr) ? 'EDQUOT' : 'EIO';
      throw storeError('sync', this.root, Object.assign(new Error(stderr.trim()), { code: errno }));
    }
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
