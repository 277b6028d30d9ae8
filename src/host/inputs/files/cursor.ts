/**
 * Finds the new files in a growing directory tree, without listing every directory in each poll.
 *
 * A directory is listed again when its stat result changes, a few more times after that because
 * timestamps are coarse, and periodically in any case because a network file system reports changes
 * late. A new file is reported once it has settled: two polls at least `settleMs` apart have seen
 * the same size and times (its fingerprint). This makes it unlikely that a half-written file is
 * used. A file that changes later is reported again (rechecks.ts). A subdirectory that cannot be
 * listed is reported once, as an entry of kind 'closed'.
 *
 * In an AFL++ instance (a directory with `fuzzer_stats` or `fuzzer_setup`), only `queue` is
 * scanned. Its entries are numbered in ascending order (`id:000123,…`), so it is enough to remember
 * the highest number seen instead of every name.
 */
import type { BigIntStats } from 'node:fs';
import { basename } from 'node:path';
import { errnoOf, storeError } from '../../../base/errors/errors.ts';
import { rankOfName, type Share } from '../../../base/records/items/input-share.ts';
import { pathBelow } from '../../fs/file-names.ts';
import { isJobDirectory } from './job-directories.ts';
import { listEntries, yieldToEventLoop, type ListedEntry } from '../../fs/listing.ts';
import { lstatAsync } from '../../fs/input-calls.ts';
import { cachedStatusAsync, identityKey, touchedNs, versionKey } from '../../fs/file-stamp.ts';
import { readConcurrently } from './overlapping-reads.ts';
import { Rechecks } from './rechecks.ts';
import { childOf, kindOf, walkEntry, type WalkDirectory, type WalkEntry } from '../../fs/walk.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { isAbsent } from '../../fs/presence.ts';

/** The number of consecutive polls that list a directory after it has changed. */
const LISTINGS_AFTER_CHANGE = 4;
/** Even an unchanged directory is listed again after this many polls. */
const RELIST_EVERY_POLLS = 60;
/** A poll yields to the event loop after visiting this many directories. */
const DIRECTORIES_PER_TURN = 16;
/** The names of temporary files of editors, copy programs and fuzzers. */
const TEMPORARY_NAME = /^\.|^#.*#$|~$|\.(tmp|part|partial|swp|crdownload)$|^README\.txt$/;
const AFL_NAME = /^id:([0-9]{6,9})[,:]/;
/** The fingerprint of an absent file. */
const GONE = 'gone';
const AFL_MARKS: readonly string[] = ['fuzzer_stats', 'fuzzer_setup'];

/** A file whose fingerprint has not changed for `settleMs`. */
export interface SettledEntry extends WalkEntry {
  readonly fingerprint: string;
  /** True if the file was reported before, with a different fingerprint. */
  readonly isRewritten?: true;
}

interface UnsettledFile {
  readonly fingerprint: string;
  /** When this fingerprint was first seen. */
  readonly sinceMs: number;
  readonly entry: Omit<SettledEntry, 'fingerprint'>;
}

const unexamined = (entry: UnsettledFile['entry']): UnsettledFile => ({
  fingerprint: '',
  sinceMs: 0,
  entry,
});

interface DirectoryState {
  /** The device and inode, which reveal that the directory has been replaced. */
  identity: string;
  /** A summary of the last stat result, which changes when an entry is added or removed. */
  stamp: string;
  polls: number;
  unchangedPolls: number;
  /** When a poll last saw `stamp` change, by the monotonic clock. */
  changedAtMs: number;
  subdirectories: readonly WalkDirectory[];
  /** The files that have been reported, except AFL++ queue entries that `highest` covers. */
  readonly seen: Set<string>;
  /** Files that were reported and then removed. */
  readonly removed: Set<string>;
  /** The files that have not settled yet. */
  readonly waiting: Map<string, UnsettledFile>;
  /** The number of names in the last listing. */
  names: number;
  /** All entries of an AFL++ queue up to this number have been reported. */
  highest: number;
}

const statusOf = (path: string | Buffer): Promise<BigIntStats | null> =>
  lstatAsync(path).catch((error: unknown) => {
    if (errnoOf(error) === 'ESTALE') return null;
    throw error;
  });

/**
 * Returns a string that changes whenever the file does: its version key, a space and its ctime. For
 * a symbolic link, the key is that of the target, and the ctime is the later of the two. On an
 * error it returns the errno, and the later read reports the problem.
 */
const fingerprintOf = async (path: string | Buffer): Promise<string> => {
  try {
    const own = await statusOf(path);
    if (own === null) return GONE;
    const file = own.isSymbolicLink() ? ((await cachedStatusAsync(path)) ?? own) : own;
    const later = touchedNs(file) > touchedNs(own) ? file : own;
    return `${versionKey(file)} ${touchedNs(later)}`;
  } catch (error) {
    ignoreFailure(error);
    return errnoOf(error) ?? 'unknown';
  }
};

/** Extracts the ctime from a fingerprint. Undefined if the stat failed. */
export const changedNsOf = ({ fingerprint }: SettledEntry): string | undefined =>
  fingerprint.split(' ')[1];

/** Whether the name is that of an entry in an AFL++ queue. */
export const isQueueEntry = (leaf: string): boolean => AFL_NAME.test(leaf);

export class InputCursor {
  private readonly root: string;
  private readonly admit: (name: string) => Promise<boolean>;
  /** The state of each directory, by its path relative to `root`. */
  private readonly known = new Map<string, DirectoryState>();
  /** The directories that could not be listed in the last poll. */
  private readonly unlistable = new Set<string>();
  /** This master's share of the inputs in the last poll, as `rank/size`. */
  private shareKey = '';
  private reported = new Rechecks<SettledEntry>();
  /** The directories that were skipped because they belong to other jobs. */
  readonly jobDirectories = new Set<string>();
  /** The first non-hidden file that was skipped because its name looks temporary. */
  unfinished: string | null = null;
  /** Counts listings, so that tests can check that an unchanged tree causes none. */
  listings = 0;

  private readonly settleMs: number;

  /** `admit` decides for each directory whether it is scanned. */
  constructor(root: string, admit: (name: string) => Promise<boolean>, settleMs = 0) {
    this.root = root;
    this.admit = admit;
    this.settleMs = settleMs;
  }

  /** The number of names in all directories at their last listing. */
  get names(): number {
    return [...this.known.values()].reduce((sum, { names }) => sum + names, 0);
  }

  /**
   * Returns the files in this master's share of the inputs that have settled since the last poll.
   * If the share has changed, the scan starts over.
   */
  async poll(share: Share): Promise<SettledEntry[]> {
    const shareKey = `${share.rank}/${share.size}`;
    if (shareKey !== this.shareKey) {
      this.known.clear();
      this.unlistable.clear();
      this.reported = new Rechecks();
    }
    this.shareKey = shareKey;
    await Promise.all(
      this.reported.due().map((entry) => this.confirm({ ...entry, isRewritten: true })),
    );
    const found: SettledEntry[] = [];
    const visited = new Set<string>();
    const directories: WalkDirectory[] = [{ name: '', path: this.root }];
    for (let at = directories.pop(); at !== undefined; at = directories.pop()) {
      const known = await this.tryVisit(at, share, found);
      if (known === null) continue;
      visited.add(at.name);
      for (const subdirectory of known.subdirectories)
        if (await this.admit(subdirectory.name)) directories.push(subdirectory);
      if (visited.size % DIRECTORIES_PER_TURN === 0) await yieldToEventLoop();
    }
    for (const name of this.known.keys()) if (!visited.has(name)) this.known.delete(name);
    for (const entry of found)
      if (entry.kind !== 'closed' && !isQueueEntry(basename(entry.name))) this.reported.add(entry);
    return found;
  }

  /**
   * Whether the file still has the fingerprint with which it was reported. If not, it counts as new
   * again.
   */
  async confirm({ fingerprint, ...entry }: SettledEntry): Promise<boolean> {
    if ((await fingerprintOf(entry.path ?? `${this.root}/${entry.name}`)) === fingerprint)
      return true;
    this.forget(entry);
    return false;
  }

  /** Makes a reported file count as new again. */
  private forget(entry: UnsettledFile['entry']): void {
    const { name } = entry;
    this.reported.delete(name);
    const slash = name.lastIndexOf('/');
    const known = this.known.get(slash < 0 ? '' : name.slice(0, slash));
    const leaf = name.slice(slash + 1);
    if (known === undefined) return;
    known.seen.delete(leaf);
    known.waiting.set(leaf, unexamined(entry));
  }

  /** Reports an unreadable directory once, and again only after it has been readable in between. */
  private async tryVisit(
    at: WalkDirectory,
    share: Share,
    found: SettledEntry[],
  ): Promise<DirectoryState | null> {
    const { name } = at;
    try {
      const known = await this.visit(at, share, found);
      this.unlistable.delete(name);
      return known;
    } catch (error) {
      ignoreFailure(error);
      if (name === '') throw storeError('list', this.root, error);
      const errno = errnoOf(error) ?? 'unknown';
      if (!this.unlistable.has(name) && rankOfName(name, share.size) === share.rank)
        found.push({ ...walkEntry(at, 'closed'), fingerprint: '', errno });
      this.unlistable.add(name);
      return null;
    }
  }

  /**
   * Lists one directory if a listing is due, and appends its newly settled files to `found`.
   * Returns its state, or null if it is no longer a directory.
   */
  private async visit(
    at: WalkDirectory,
    share: Share,
    found: SettledEntry[],
  ): Promise<DirectoryState | null> {
    const status = await statusOf(at.path);
    if (status === null || !(status.isDirectory() || at.name === '')) return null;
    const identity = identityKey(status);
    let known = this.known.get(at.name);
    // Reset the state if the directory is new or was replaced. A restarted AFL++ instance numbers
    // its queue from zero again.
    if (known === undefined || known.identity !== identity) {
      known = { ...initialDirectoryState(), identity };
      this.known.set(at.name, known);
    }
    const stamp = versionKey(status);
    known.polls += 1;
    const nowMs = performance.now();
    known.unchangedPolls = stamp === known.stamp ? known.unchangedPolls + 1 : 0;
    if (known.unchangedPolls === 0) known.changedAtMs = nowMs;
    known.stamp = stamp;
    const isDue =
      known.unchangedPolls < LISTINGS_AFTER_CHANGE ||
      // Also check the elapsed time, because change notifications can trigger several polls in
      // quick succession.
      nowMs - known.changedAtMs < LISTINGS_AFTER_CHANGE * this.settleMs ||
      known.polls % RELIST_EVERY_POLLS === 0;
    if (isDue) await this.list(at, known, share);
    await this.settle(at.path, known, found);
    return known;
  }

  /**
   * Lists a directory, records its subdirectories, and adds the new files in this master's share to
   * `known.waiting`.
   */
  private async list(at: WalkDirectory, known: DirectoryState, share: Share): Promise<void> {
    this.listings += 1;
    const entries = await entriesOf(at);
    known.names = entries.length;
    known.subdirectories = [];
    if (at.name !== '' && isJobDirectory(at.path, entries)) {
      known.waiting.clear();
      this.jobDirectories.add(at.name);
      return;
    }
    const names = new Set(entries.map(({ leaf }) => leaf));
    const isFuzzer = names.has('queue') && AFL_MARKS.some((mark) => names.has(mark));
    const directories: WalkDirectory[] = [];
    for (const { name, leaf, path, entry } of entries) {
      if (TEMPORARY_NAME.test(leaf)) {
        if (!isFuzzer && !leaf.startsWith('.')) this.unfinished ??= name;
        continue;
      }
      if (entry.isDirectory()) {
        if (!isFuzzer || leaf === 'queue') directories.push({ name, path });
        continue;
      }
      if (isFuzzer || known.seen.has(leaf) || known.waiting.has(leaf)) continue;
      if (queueNumberOf(leaf) <= known.highest) continue;
      if (rankOfName(name, share.size) !== share.rank) continue;
      const file = walkEntry({ name, path }, kindOf(entry));
      known.waiting.set(
        leaf,
        unexamined(known.removed.delete(leaf) ? { ...file, isRewritten: true } : file),
      );
    }
    known.subdirectories = directories;
  }

  /**
   * Takes a new fingerprint (`now`) of each waiting file, and moves those that have settled to
   * `found`.
   */
  private async settle(
    path: string | Buffer,
    known: DirectoryState,
    found: SettledEntry[],
  ): Promise<void> {
    const nowMs = performance.now();
    const examined = readConcurrently([...known.waiting], {
      read: async ([leaf, file]) => {
        const now = await fingerprintOf(file.entry.path ?? pathBelow(path, leaf));
        return { ...file, leaf, now };
      },
    });
    for await (const { leaf, fingerprint, sinceMs, entry, now } of examined) {
      // A writer may remove a file before it rewrites it, so drop the file only after two polls
      // miss it.
      if (now === GONE && fingerprint === GONE) {
        known.waiting.delete(leaf);
        if (entry.isRewritten === true) known.removed.add(leaf);
      } else if (now !== fingerprint)
        known.waiting.set(leaf, { fingerprint: now, sinceMs: nowMs, entry });
      else if (nowMs - sinceMs >= this.settleMs) {
        known.waiting.delete(leaf);
        known.seen.add(leaf);
        found.push({ ...entry, fingerprint });
      }
    }
    compact(known);
  }
}

const initialDirectoryState = (): Omit<DirectoryState, 'identity'> => ({
  stamp: '',
  polls: 0,
  unchangedPolls: 0,
  changedAtMs: 0,
  subdirectories: [],
  seen: new Set(),
  removed: new Set(),
  waiting: new Map(),
  names: 0,
  highest: -1,
});

/** The number in the name of an AFL++ queue entry, or Infinity for other names. */
const queueNumberOf = (leaf: string): number => {
  const match = AFL_NAME.exec(leaf);
  return match === null ? Infinity : Number(match[1]);
};

/**
 * Saves memory by dropping reported AFL++ queue entries from `seen` and advancing `highest`
 * instead. It stops below the lowest entry that has not settled, because all entries up to
 * `highest` count as reported.
 */
const compact = (known: DirectoryState): void => {
  let lowest = Infinity;
  for (const leaf of known.waiting.keys()) lowest = Math.min(lowest, queueNumberOf(leaf));
  for (const leaf of known.seen) {
    const number = queueNumberOf(leaf);
    if (number === Infinity || number >= lowest) continue;
    known.seen.delete(leaf);
    known.highest = Math.max(known.highest, number);
  }
};

const entriesOf = async (
  at: WalkDirectory,
): Promise<(ListedEntry & ReturnType<typeof childOf>)[]> => {
  const listed = await listEntries(at.path).catch((error: unknown) => {
    if (!isAbsent(error)) throw error;
    return [];
  });
  return listed
    .map((each) => ({ ...each, ...childOf(at, each.bytes) }))
    .sort((a, b) => (a.leaf < b.leaf ? -1 : 1));
};
