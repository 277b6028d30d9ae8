/**
 * The file operations on a job's output directory: implements base/ports/output-files.ts on a real
 * file system.
 */
import { randomBytes } from 'node:crypto';
import { constants, link, type BigIntStats } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { contentDigest } from '../../base/records/content.ts';
import { asStoreError, errnoOf, storeErrnoOf, storeError } from '../../base/errors/errors.ts';
import { isFileSystemFault } from '../../base/errors/file-failure.ts';
import type {
  AppendOnlyFile,
  Attributes,
  ContentFacts,
  ContentRefusal,
  FilePath,
  OutputFiles,
  SyncedFile,
  TreeEntry,
} from '../../base/ports/output-files.ts';
import { copyFileDurable, hashKnownFile } from './content.ts';
import {
  createOwnFileWith,
  fsyncDescriptor,
  fsyncDirectory,
  makeDirectoryOnce,
  renameIfPresent,
  renameOver,
  unlinkIfPresent,
  unlinkQuietly,
  WRITE_FLAGS,
  writeAllWith,
  writeNewFile,
} from './durable.ts';
import { DIRECTORY_MODE, FILE_MODE } from './modes.ts';
import { callsFor, noteJobDirectory, type FileCalls } from './file-calls.ts';
import { pathBelow } from './file-names.ts';
import { modifiedUsOf, versionKey } from './file-stamp.ts';
import { toUtimesSeconds } from './user-files.ts';
import { examineEach, yieldIfDue, yieldToEventLoop } from './listing.ts';
import { LINK_REFUSED } from './publish.ts';
import { closeWith, openWith, READ_FLAGS, readWholeFile, withOpened } from './read.ts';
import { renewNamesNow } from './name-cache.ts';
import { makeAccessible, removeGradually } from './remove-gradually.ts';
import { limitTo } from '../../base/async/queues.ts';
import { withSyncSlot } from './sync-slots.ts';
import { byName, childOf, kindOf, type WalkDirectory } from './walk.ts';
import { isOnNfs } from './mount/mount.ts';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { closeAfter } from './descriptors.ts';
import { traverse } from './traverse.ts';
import { lanesFor } from './lanes.ts';
import type { Concurrency } from '../../base/ports/concurrency.ts';
import { isAbsent, nullIfUnreachable } from './presence.ts';

const linkAsync = promisify(link);

/**
 * Limits the number of open files. New files stay open until they are synced, and a process may
 * have as few as 1024 descriptors.
 */
const withDescriptor = limitTo(256);

/**
 * Limits concurrent copies separately from concurrent syncs, so that a large copy does not delay
 * the syncs of other results.
 */
const withCopySlot = limitTo(16);

/**
 * A file up to this size is hashed while it is open for its sync, which saves opening it again.
 * Only a few syncs may run concurrently, so hashing a larger file at that point would delay the
 * others.
 */
const READ_AT_SYNC_BYTES_MAX = 64 * 1024;

/**
 * When a new result reuses a stored file with the same content, `renewTime` updates that file's
 * mtime, to protect it from a cluster's purge of old files. The update is skipped if the mtime is
 * less than this old. That is safe because purges only remove files that are days old, and it saves
 * a server request per item when many items have identical output.
 */
const MTIME_RENEWAL_AGE_US = 3_600_000_000;

const temporaryPathIn = (directory: string): string =>
  `${directory}/.${randomBytes(16).toString('hex')}`;

/**
 * An error handler for syncs, which ignores a path that has been removed or replaced. The caller
 * detects that when it checks the path afterwards.
 */
const ignoreGone = (error: unknown): null => {
  const errno = storeErrnoOf(error);
  if (errno !== 'ENOENT' && errno !== 'ENOTDIR' && errno !== 'ELOOP') throw error;
  return null;
};

/**
 * Throws if `outcome` reports a failure of the file system, as opposed to a problem with this
 * particular file.
 */
const checkFileSystem = (operation: string, path: FilePath, outcome: object): void => {
  const errno = 'errno' in outcome ? String(outcome.errno) : '';
  if (!isFileSystemFault(errno)) return;
  const cause = Object.assign(new Error('the file system failed'), { code: errno });
  throw storeError(operation, String(path), cause);
};

/**
 * Returns the result of lstat, or null if the path is absent or a parent directory lacks search
 * permission.
 */
const statusOf = (path: FilePath): Promise<BigIntStats | null> =>
  callsFor(path).lstat(path).catch(nullIfUnreachable('stat', path));

const attributesOf = (status: BigIntStats): Attributes => ({
  mode: Number(status.mode) & 0o777,
  modifiedUs: modifiedUsOf(status),
});

/**
 * Lists a directory, decoding the names as Latin-1 so that every byte is preserved. Returns the
 * errno if the directory cannot be listed.
 */
const namesIn = async (path: FilePath): Promise<Set<string> | { readonly errno: string }> => {
  try {
    return new Set(await readdir(path, 'latin1'));
  } catch (error) {
    ignoreFailure(error);
    const refusal = { errno: errnoOf(error) ?? 'unknown' };
    checkFileSystem('list', path, refusal);
    return refusal;
  }
};

/**
 * Syncs a file that another process wrote. If `hashes` is true and the file is small, also hashes
 * it. The digest is omitted if a single read does not return the whole file.
 */
const syncAndRead = (calls: FileCalls, path: FilePath, hashes: boolean): Promise<SyncedFile> =>
  withOpened(calls, path, READ_FLAGS, async (descriptor) => {
    const status = await calls.fstat(descriptor);
    const version = versionKey(status);
    await fsyncDescriptor(descriptor, String(path));
    if (!hashes || !status.isFile() || status.size > READ_AT_SYNC_BYTES_MAX) return { version };
    const buffer = Buffer.allocUnsafe(Number(status.size) + 1);
    const bytes = await calls.read(descriptor, buffer, 0).catch(onFailure(-1));
    if (bytes !== Number(status.size)) return { version };
    const sha256 = contentDigest(buffer.subarray(0, bytes));
    const content = { kind: 'content', sha256, bytes, links: Number(status.nlink) } as const;
    return { version, content, attributes: attributesOf(status) };
  }).catch(asStoreError('open', String(path)));

/**
 * Creates a file and syncs it through the descriptor that wrote it, because only that descriptor is
 * sure to report every write error.
 *
 * The write happens before waiting in `withSyncSlot`, which limits concurrent syncs. Files that are
 * created together are thus all written before they are synced, which more than halves the CPU time
 * of the syncs.
 */
const createSynced = async (path: string, bytes: Uint8Array): Promise<void> => {
  const calls = callsFor(path);
  const descriptor = await calls.open(path, 'wx', FILE_MODE);
  const writeAndSync = async (): Promise<void> => {
    await writeAllWith(calls, descriptor, bytes);
    await withSyncSlot(() => fsyncDescriptor(descriptor, path));
  };
  await closeAfter(descriptor, writeAndSync, calls.close);
};

/** Removes the remains of a failed write, unless another process has put a complete file there. */
const removePartial = async (path: string, bytes: Uint8Array): Promise<void> => {
  try {
    const part = await readWholeFile(path, bytes.length - 1);
    if (part !== null && Buffer.compare(part, bytes.subarray(0, part.length)) === 0)
      await unlinkQuietly(path);
  } catch (error) {
    // Safe to ignore: either the file is complete, or the next attempt to store it replaces it.
    ignoreFailure(error);
  }
};

/**
 * Calls mkdir without checking for the directory first, which saves a request. Returns false on any
 * failure, and the caller then checks.
 */
const tryMkdir = (path: string): Promise<boolean> =>
  callsFor(path)
    .mkdir(path, DIRECTORY_MODE)
    .then(() => true, onFailure(false));

export class RealOutputFiles implements OutputFiles {
  readonly #root: string;
  #isOnNfs: boolean | undefined;

  constructor(root: string) {
    this.#root = root;
    noteJobDirectory(root);
  }

  get #calls(): FileCalls {
    return callsFor(this.#root);
  }

  hostPath(path: string): string {
    return path === '' ? this.#root : `${this.#root}/${path}`;
  }

  /** Like `hostPath`, but also accepts a path as bytes, for names that are not UTF-8. */
  #exactPath(path: FilePath): FilePath {
    return typeof path === 'string' ? this.hostPath(path) : pathBelow(this.#root, path);
  }

  lanes(): Concurrency {
    return lanesFor(this.#calls);
  }

  turn(): Promise<void> {
    return yieldToEventLoop();
  }

  randomName(): string {
    return randomBytes(8).toString('hex');
  }

  exists(path: string): Promise<boolean> {
    return this.#calls.access(this.hostPath(path)).then(() => true, onFailure(false));
  }

  /**
   * Checks whether an empty file still exists, without trusting the cache. It may update the times
   * of the file.
   */
  async stillExists(path: string): Promise<boolean> {
    try {
      // Test for existence by setting the file's times, which bypasses the client's cache and fails
      // if another host has removed the file. It takes one server request, whereas opening the file
      // takes three.
      await this.#calls.utimes(this.hostPath(path), new Date(), new Date());
      return true;
    } catch (error) {
      // Some mounts do not allow setting times, so fall back to opening the file.
      ignoreFailure(error);
      return (await this.hash(path, 0)).kind === 'content';
    }
  }

  async isDirectory(path: string): Promise<boolean> {
    return (await statusOf(this.hostPath(path)))?.isDirectory() === true;
  }

  list(path: string): Promise<string[]> {
    return this.#calls.readdir(this.hostPath(path)).catch((error: unknown) => {
      if (isAbsent(error)) return [];
      throw storeError('list', this.hostPath(path), error);
    });
  }

  async walk(
    path: string,
    entriesMax: number,
    onDirectory?: Parameters<OutputFiles['walk']>[2],
  ): Promise<TreeEntry[] | null> {
    const root = this.hostPath(path);
    const rootPrefixBytes = Buffer.byteLength(`${root}/`);
    const entryNameOf = ({
      name,
      path: exact,
    }: WalkDirectory): Pick<TreeEntry, 'name' | 'nameBytes'> =>
      typeof exact === 'string' ? { name } : { name, nameBytes: exact.subarray(rootPrefixBytes) };
    const entries: TreeEntry[] = [];
    const top: WalkDirectory & { readonly status?: BigIntStats } = { name: '', path: root };
    let visited = 0;
    const isComplete = await traverse(top, {
      read: (current) => namesIn(current.path),
      visit: async (current, names) => {
        if ('errno' in names) {
          entries.push({ ...entryNameOf(current), kind: 'closed', errno: names.errno });
          return [];
        }
        visited += names.size;
        if (visited > entriesMax) return null;
        if (current.status !== undefined)
          onDirectory?.(entryNameOf(current), attributesOf(current.status));
        // Stat results are retained only for subdirectories, because a directory may contain a
        // million files.
        const examined = await examineEach(names, async (name) => {
          const child = childOf(current, Buffer.from(name, 'latin1'));
          const status = await statusOf(child.path);
          if (status?.isDirectory() === true) return { ...child, status };
          // An entry that cannot be examined is listed as a file, so that opening it later reports
          // the cause.
          return { ...entryNameOf(child), kind: status === null ? 'file' : kindOf(status) };
        });
        const pendingDirectories: (typeof top)[] = [];
        for (const [, found] of examined) {
          if ('kind' in found) entries.push(found);
          else pendingDirectories.push(found);
        }
        return pendingDirectories;
      },
    });
    return isComplete ? entries.sort(byName) : null;
  }

  read(path: string, maxBytes: number): Promise<Uint8Array | null> {
    return readWholeFile(this.hostPath(path), maxBytes);
  }

  readLink(path: FilePath): Promise<Uint8Array | null> {
    const exact = this.#exactPath(path);
    return this.#calls.readlink(exact).catch(nullIfUnreachable('read link', exact));
  }

  async versionOf(path: FilePath): Promise<string | null> {
    await yieldIfDue();
    const status = await statusOf(this.#exactPath(path));
    return status === null ? null : versionKey(status);
  }

  /**
   * Hashes a file. While it seems absent or unreadable, retries for up to `timeoutMs`, because the
   * client may have cached a failed lookup.
   */
  async hash(
    path: FilePath,
    maxBytes: number,
    timeoutMs = 0,
    onAttributes?: (attributes: Attributes) => void,
  ): Promise<ContentFacts | ContentRefusal> {
    // Yield regularly: small files are read synchronously, and a command may write many of them.
    await yieldIfDue();
    const onStatus = onAttributes && ((status: BigIntStats) => onAttributes(attributesOf(status)));
    const found = await hashKnownFile(this.#exactPath(path), { maxBytes, onStatus }, timeoutMs);
    checkFileSystem('read', this.#exactPath(path), found);
    return found;
  }

  async makeDirectory(path: string): Promise<void> {
    if (!(await tryMkdir(this.hostPath(path)))) await makeDirectoryOnce(this.hostPath(path));
  }

  async makeEmptyDirectory(path: string): Promise<void> {
    await yieldIfDue();
    if (await tryMkdir(this.hostPath(path))) return;
    await this.removeTree(path);
    await makeDirectoryOnce(this.hostPath(path));
  }

  async touch(path: string): Promise<void> {
    const [target, calls] = [this.hostPath(path), this.#calls];
    try {
      // Omit O_EXCL, with which an NFS client would need a second request to set the attributes.
      const flags = WRITE_FLAGS | constants.O_CREAT;
      await closeWith(calls, await openWith(calls, target, flags, FILE_MODE));
    } catch (error) {
      throw storeError('create', target, error);
    }
  }

  /**
   * Advances the mtime of the stored file `path` to that of `source`, a new file with the same
   * content (see `MTIME_RENEWAL_AGE_US`). `stored` holds the current attributes of `path`.
   */
  async renewTime(path: string, stored: Attributes, source: FilePath): Promise<void> {
    if (stored.modifiedUs > Date.now() * 1000 - MTIME_RENEWAL_AGE_US) return;
    const status = await statusOf(this.#exactPath(source));
    if (status === null || modifiedUsOf(status) <= stored.modifiedUs) return;
    const target = this.hostPath(path);
    const modified = toUtimesSeconds(modifiedUsOf(status));
    // Only a file's owner may set its times. A failure is harmless, because the content is stored
    // either way.
    await this.#calls
      .utimes(target, new Date(), modified)
      .catch(nullIfUnreachable('write', target));
  }

  renewNames(directory: string): Promise<void> {
    return renewNamesNow(this.#calls, this.hostPath(directory));
  }

  async create(path: string, bytes: Uint8Array): Promise<boolean> {
    const target = this.hostPath(path);
    try {
      await withDescriptor(() => createSynced(target, bytes));
      return true;
    } catch (error) {
      if (errnoOf(error) === 'EEXIST') return false;
      await removePartial(target, bytes);
      throw storeError('write', target, error);
    }
  }

  async writeTemporary(directory: string, bytes: Uint8Array): Promise<string> {
    const path = temporaryPathIn(directory);
    const options = { durable: true, isOwn: true };
    await withSyncSlot(() => writeNewFile(this.hostPath(path), bytes, options));
    return path;
  }

  async copyTemporary(
    directory: string,
    source: FilePath,
    expected: { readonly sha256: string; readonly bytes: number },
  ): Promise<string | null> {
    const path = temporaryPathIn(directory);
    const copied = await withCopySlot(() =>
      copyFileDurable(this.#exactPath(source), this.hostPath(path), { maxBytes: expected.bytes }),
    );
    if (copied.kind === 'content' && copied.sha256 === expected.sha256) return path;
    await unlinkQuietly(this.hostPath(path));
    checkFileSystem('read', this.#exactPath(source), copied);
    return null;
  }

  async createAppendOnly(name: string): Promise<AppendOnlyFile> {
    const [path, calls] = [this.hostPath(name), this.#calls];
    const descriptor = await createOwnFileWith(calls, path, WRITE_FLAGS);
    return {
      append: (bytes) => writeAllWith(calls, descriptor, bytes).catch(asStoreError('write', path)),
      sync: () => withSyncSlot(() => fsyncDescriptor(descriptor, path)),
      close: () => void closeWith(calls, descriptor),
    };
  }

  async link(source: FilePath, target: string): Promise<'linked' | 'exists' | 'refused'> {
    try {
      await linkAsync(this.#exactPath(source), this.hostPath(target));
      return 'linked';
    } catch (error) {
      const errno = errnoOf(error) ?? '';
      if (LINK_REFUSED.has(errno)) return 'refused';
      // After any other error, the link may still have succeeded if the server's reply was lost.
      if (errno === 'EEXIST' || (await this.exists(target))) return 'exists';
      throw storeError('link', this.hostPath(target), error);
    }
  }

  replace(temporary: string, target: string): Promise<void> {
    return renameOver(this.hostPath(temporary), this.hostPath(target));
  }

  async move(source: string, target: string): Promise<void> {
    // Moving a directory to another parent requires write permission on the directory itself.
    const status = await statusOf(this.hostPath(source));
    if (status?.isDirectory() === true) await makeAccessible(this.hostPath(source), status);
    await renameIfPresent(this.hostPath(source), this.hostPath(target));
  }

  remove(path: string): Promise<void> {
    return unlinkIfPresent(this.hostPath(path), this.#calls);
  }

  removeTree(path: string, expected: readonly FilePath[] = []): Promise<void> {
    const stringPaths = expected.filter((each) => typeof each === 'string');
    return removeGradually(
      this.hostPath(path),
      stringPaths.map((each) => this.hostPath(each)),
    );
  }

  syncFile(path: FilePath, { hashes = true } = {}): Promise<SyncedFile | null> {
    const exactPath = this.#exactPath(path);
    return withSyncSlot(() => syncAndRead(this.#calls, exactPath, hashes)).catch(ignoreGone);
  }

  async syncDirectory(path: FilePath): Promise<void> {
    // An NFS server makes each change of a directory durable before it replies, so skip the sync.
    // The client's fsync does nothing (`nfs_fsync_dir` in fs/nfs/dir.c), but opening the directory
    // would cost a request.
    if ((this.#isOnNfs ??= isOnNfs(this.#root))) return;
    await withSyncSlot(() => fsyncDirectory(this.#exactPath(path))).catch(ignoreGone);
  }
}
