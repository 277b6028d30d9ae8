/** Implements ports/output-files.ts on real files. */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  constants,
  existsSync,
  link,
  lstatSync,
  mkdirSync,
  readlinkSync,
  type BigIntStats,
} from 'node:fs';
import { promisify } from 'node:util';
import { errnoOf, storeError, storeErrnoOf } from '../records/errors.ts';
import { isOfFileSystem } from '../records/file-failure.ts';
import type {
  AppendOnlyFile,
  Attributes,
  ContentFacts,
  ContentRefusal,
  FilePath,
  OutputFiles,
  TreeEntry,
} from '../ports/output-files.ts';
import { copyFileDurable, fsyncFile, hashKnownFile } from './content.ts';
import {
  DIRECTORY_MODE,
  FILE_MODE,
  createOwnFile,
  fsyncDescriptor,
  fsyncDirectory,
  makeDirectoryOnce,
  renameIfPresent,
  renameOver,
  unlinkIfPresent,
  unlinkQuietly,
  writeAllAt,
  writeNewFile,
} from './durable.ts';
import { noteJobDirectory } from './file-calls.ts';
import { pathBelow } from './file-names.ts';
import { modifiedUsOf, versionKey } from './file-stamp.ts';
import { yieldIfDue, yieldToEventLoop } from './listing.ts';
import { LINK_REFUSED } from './publish.ts';
import { closeQuietly, readRegularFile, listNames } from './read.ts';
import { makeAccessible, removeGradually } from './remove-gradually.ts';
import { limitTo, withSyncSlot } from './sync-slots.ts';
import { walkTree, type WalkEntry } from './walk.ts';
import { openAsync } from './descriptors.ts';

const linkAsync = promisify(link);

/** New files stay open until their sync, and a process may have as few as 1024 descriptors. */
const withDescriptor = limitTo(256);

/** A copy takes a sync slot only for its sync, so that a large one holds up no other result. */
const withCopySlot = limitTo(16);

const temporaryIn = (directory: string): string =>
  `${directory}/.${randomBytes(16).toString('hex')}`;

/** Ignores a name that was removed or replaced, because the caller checks the name afterwards. */
const ignoreGone = (error: unknown): void => {
  if (!/^(ENOENT|ENOTDIR|ELOOP)$/.test(storeErrnoOf(error))) throw error;
};

/** Throws if `found` reports a failure of the file system instead of a fault of the file. */
const checkFileSystem = (operation: string, path: FilePath, found: object): void => {
  const errno = 'errno' in found ? String(found.errno) : '';
  if (!isOfFileSystem(errno)) return;
  const cause = Object.assign(new Error('the file system failed'), { code: errno });
  throw storeError(operation, String(path), cause);
};

/** Null if the name is absent, or a directory above it may not be searched. */
const statusOf = (path: FilePath): BigIntStats | null => {
  try {
    return lstatSync(path, { bigint: true, throwIfNoEntry: false }) ?? null;
  } catch (error) {
    if (isOfFileSystem(errnoOf(error) ?? '')) throw storeError('look at', String(path), error);
    return null;
  }
};

const attributesOf = (status: BigIntStats): Attributes => ({
  mode: Number(status.mode) & 0o777,
  modifiedUs: modifiedUsOf(status),
});

/**
 * Syncs through the descriptor that wrote the file, because only that one is sure to report every
 * write error. Only the sync waits for a slot: if all files of a batch are written first, their
 * syncs take less than half the processor time.
 */
const createSynced = async (path: string, bytes: Uint8Array): Promise<void> => {
  const descriptor = await openAsync(path, 'wx', FILE_MODE);
  try {
    writeAllAt(descriptor, bytes, null);
    await withSyncSlot(() => fsyncDescriptor(descriptor, path));
  } catch (error) {
    closeQuietly(descriptor);
    throw error;
  }
  closeSync(descriptor);
};

/** Removes the remains of a failed write, unless another process has put a complete file there. */
const removePartial = async (path: string, bytes: Uint8Array): Promise<void> => {
  try {
    const part = readRegularFile(path, bytes.length - 1);
    if (part !== null && Buffer.compare(part, bytes.subarray(0, part.length)) === 0)
      await unlinkQuietly(path);
  } catch {
    // The file is complete, or the next publication replaces it.
  }
};

/** Most directories are new, and asking first would cost a request. The caller handles all other cases. */
const makesNewDirectory = (path: string): boolean => {
  try {
    mkdirSync(path, DIRECTORY_MODE);
    return true;
  } catch {
    return false;
  }
};

export class RealOutputFiles implements OutputFiles {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
    noteJobDirectory(root);
  }

  hostPath(path: string): string {
    return path === '' ? this.#root : `${this.#root}/${path}`;
  }

  #exactPath(path: FilePath): FilePath {
    return typeof path === 'string' ? this.hostPath(path) : pathBelow(this.#root, path);
  }

  turn(): Promise<void> {
    return yieldToEventLoop();
  }

  exists(path: string): boolean {
    return existsSync(this.hostPath(path));
  }

  isDirectory(path: string): boolean {
    return statusOf(this.hostPath(path))?.isDirectory() === true;
  }

  list(path: string): string[] {
    return listNames(this.hostPath(path)) ?? [];
  }

  async walk(
    path: string,
    entriesMax: number,
    onDirectory?: Parameters<OutputFiles['walk']>[2],
  ): Promise<TreeEntry[] | null> {
    const root = this.hostPath(path);
    const start = Buffer.byteLength(`${root}/`);
    const enter = (folder: FilePath, _: unknown, name: string): boolean => {
      const status = onDirectory && statusOf(folder);
      const exact = typeof folder === 'string' ? {} : { nameBytes: folder.subarray(start) };
      if (status) onDirectory({ name, ...exact }, attributesOf(status));
      return true;
    };
    const entries = await walkTree(root, { entriesMax, tolerant: true, enter }).catch(
      (error: unknown): WalkEntry[] => {
        const errno = storeErrnoOf(error);
        if (errno === '' || isOfFileSystem(errno)) throw error;
        return [{ name: '', kind: 'closed', utf8: true, errno }];
      },
    );
    for (const entry of entries ?? []) checkFileSystem('list', `${root}/${entry.name}`, entry);
    const withBytes = (entry: WalkEntry): TreeEntry =>
      entry.path === undefined ? entry : { ...entry, nameBytes: entry.path.subarray(start) };
    return entries?.map(withBytes) ?? null;
  }

  read(path: string, maxBytes: number): Uint8Array | null {
    return readRegularFile(this.hostPath(path), maxBytes);
  }

  readLink(path: FilePath): Uint8Array | null {
    try {
      return readlinkSync(this.#exactPath(path), 'buffer');
    } catch (error) {
      if (!isOfFileSystem(errnoOf(error) ?? '')) return null;
      throw storeError('read link', this.hostPath(String(path)), error);
    }
  }

  async versionOf(path: FilePath): Promise<string | null> {
    await yieldIfDue();
    const status = statusOf(this.#exactPath(path));
    return status === null ? null : versionKey(status);
  }

  async hash(
    path: FilePath,
    maxBytes: number,
    timeoutMs = 0,
    onAttributes?: (attributes: Attributes) => void,
  ): Promise<ContentFacts | ContentRefusal> {
    // A small file is read synchronously, and a command may leave many.
    await yieldIfDue();
    const onStatus = onAttributes && ((status: BigIntStats) => onAttributes(attributesOf(status)));
    const found = await hashKnownFile(this.#exactPath(path), { maxBytes, onStatus }, timeoutMs);
    checkFileSystem('read', this.#exactPath(path), found);
    return found;
  }

  async makeDirectory(path: string): Promise<void> {
    if (!makesNewDirectory(this.hostPath(path))) await makeDirectoryOnce(this.hostPath(path));
  }

  async makeEmptyDirectory(path: string): Promise<void> {
    await yieldIfDue();
    if (makesNewDirectory(this.hostPath(path))) return;
    await this.removeTree(path);
    await makeDirectoryOnce(this.hostPath(path));
  }

  async touch(path: string): Promise<void> {
    closeQuietly(createOwnFile(this.hostPath(path), constants.O_WRONLY | constants.O_NOFOLLOW));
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
    const path = temporaryIn(directory);
    const options = { durable: true, isOwn: true };
    await withSyncSlot(() => writeNewFile(this.hostPath(path), bytes, options));
    return path;
  }

  async copyTemporary(
    directory: string,
    source: FilePath,
    expected: { readonly sha256: string; readonly bytes: number },
  ): Promise<string | null> {
    const path = temporaryIn(directory);
    const copied = await withCopySlot(() =>
      copyFileDurable(this.#exactPath(source), this.hostPath(path), { maxBytes: expected.bytes }),
    );
    if (copied.kind === 'content' && copied.sha256 === expected.sha256) return path;
    await unlinkQuietly(this.hostPath(path));
    checkFileSystem('read', this.#exactPath(source), copied);
    return null;
  }

  async createAppendOnly(
    directory: string,
    nameOf: (random: string) => string,
  ): Promise<AppendOnlyFile> {
    const path = this.hostPath(`${directory}/${nameOf(randomBytes(8).toString('hex'))}`);
    const descriptor = createOwnFile(path, constants.O_WRONLY | constants.O_NOFOLLOW);
    return {
      append: async (bytes) => {
        try {
          writeAllAt(descriptor, bytes, null);
        } catch (error) {
          throw storeError('write', path, error);
        }
      },
      sync: () => withSyncSlot(() => fsyncDescriptor(descriptor, path)),
      close: () => closeQuietly(descriptor),
    };
  }

  async link(source: FilePath, target: string): Promise<'linked' | 'exists' | 'refused'> {
    try {
      await linkAsync(this.#exactPath(source), this.hostPath(target));
      return 'linked';
    } catch (error) {
      const errno = errnoOf(error) ?? '';
      if (LINK_REFUSED.has(errno)) return 'refused';
      // Any other error may be a lost reply.
      if (errno === 'EEXIST' || this.exists(target)) return 'exists';
      throw storeError('link', this.hostPath(target), error);
    }
  }

  replace(temporary: string, target: string): Promise<void> {
    return renameOver(this.hostPath(temporary), this.hostPath(target));
  }

  async move(source: string, target: string): Promise<void> {
    // A directory must be writable to get another parent.
    const status = statusOf(this.hostPath(source));
    if (status?.isDirectory() === true)
      makeAccessible(this.hostPath(source), { mode: Number(status.mode) });
    await renameIfPresent(this.hostPath(source), this.hostPath(target));
  }

  remove(path: string): Promise<void> {
    return unlinkIfPresent(this.hostPath(path));
  }

  async removeTree(path: string, expected: readonly FilePath[] = []): Promise<void> {
    // A thousand stages may be removed in a row, while workers and heartbeats need the event loop.
    await yieldToEventLoop();
    const texts = expected.filter((each) => typeof each === 'string');
    await removeGradually(
      this.hostPath(path),
      texts.map((each) => this.hostPath(each)),
    );
  }

  syncFile(path: FilePath): Promise<void> {
    return withSyncSlot(() => fsyncFile(this.#exactPath(path))).catch(ignoreGone);
  }

  syncDirectory(path: FilePath): Promise<void> {
    return withSyncSlot(() => fsyncDirectory(this.#exactPath(path))).catch(ignoreGone);
  }
}
