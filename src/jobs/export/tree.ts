/**
 * Builds a tree of exported files, by copying small files and hard-linking large ones. A linked
 * file is made read-only, because editing it would also damage the stored result.
 *
 * Nothing is written or removed outside the root, no symbolic link below it is followed, and each
 * file is replaced atomically.
 *
 * Paths are strings, so that they can be stored in JSON. In a name that is not valid UTF-8, the
 * bytes 0x80 to 0xFF are represented by the lone surrogates U+DC80 to U+DCFF.
 */
import { isUtf8 } from 'node:buffer';
import {
  constants,
  createReadStream,
  createWriteStream,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  unlinkSync,
  statSync,
  type BigIntStats,
  type Stats,
} from 'node:fs';
import { copyFile, link, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { FlockstepError, errnoOf, storeError, withStoreError } from '../../base/errors/errors.ts';
import { ignoreFailure, unlessFailing, onFailure } from '../../base/errors/expected-failures.ts';
import { FILE_NAME_BYTES_MAX, HOST_PATH_BYTES_MAX } from '../../base/records/limits.ts';
import type { Attributes } from '../../base/ports/output-files.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import {
  isTemporaryName,
  replaceBy,
  replaceFile,
  syncFile,
  temporaryName,
  TEMPORARY_NAME_BYTES,
} from '../../host/fs/user-files.ts';
import { freshStatus, modifiedUsOf } from '../../host/fs/file-stamp.ts';
import { backupNameOf } from '../../base/strings/yours.ts';
import { RemovedPaths } from './removed-paths.ts';
import { renewName, renewDirectoryAsync } from '../../host/fs/name-cache.ts';
import { SMALL_CONTENT_BYTES_MAX } from '../store/file-digests.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { blockingCalls, pooledCalls, type FileCalls } from '../../host/fs/file-calls.ts';
import { isLocalFileSystem } from '../../host/fs/mount/mount.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import type { SharedLanes } from '../../base/ports/concurrency.ts';
import { setAttributes, setDirectoryAttributes } from './attributes.ts';
import { makeReadOnly, obeysPermissions, WRITE_PERMISSIONS } from '../store/read-only.ts';
import type { ContentFault } from '../store/damage.ts';
import { makeDirectoriesSync } from '../../host/process/make-directories.ts';

/** What to write at an export path: bytes in memory, the stored file at `path`, or a link. */
export type Content =
  | { readonly bytes: Uint8Array }
  | { readonly path: string; readonly attributes?: Attributes }
  /** A symbolic link. */
  | { readonly target: string };

/**
 * Concurrency helps even on a local disk, because every file is synced and the file system batches
 * concurrent syncs.
 */
const LOCAL_WRITES_MAX = 16;
const REMOTE_WRITES_MAX = 32;

/** The errors that show a path to be gone. ESTALE does not, because an outage gives it too. */
const GONE_ERRNOS: ReadonlySet<string | undefined> = new Set(['ENOENT', 'ENOTDIR']);

const SURROGATE_BASE = 0xdc00;

const textOfName = (latin1: string): string => {
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString('utf8');
  return latin1.replaceAll(/[\x80-\xff]/g, (byte) =>
    String.fromCharCode(SURROGATE_BASE + byte.charCodeAt(0)),
  );
};

/** Converts the bytes of a relative path to the text that `ExportTree` takes. */
export const exportPathOf = (bytes: Buffer): string =>
  bytes.toString('latin1').split('/').map(textOfName).join('/');

const isSafeRelativePath = (path: string): boolean =>
  path.split('/').every((name) => name !== '' && name !== '.' && name !== '..');

export const validateExportPath = (path: string): string => {
  if (isSafeRelativePath(path)) return path;
  throw new FlockstepError(
    'E_RECORD',
    `a stored result is corrupt: it lists a file with the invalid path ${JSON.stringify(path)}, ` +
      'which flockstep will not write',
  );
};

/**
 * Whether `path`, and a temporary file in the same directory, are within the system's length limits
 * when they are placed under `root`.
 */
export const fitsBelow = (root: string, path: string): boolean => {
  const bytesOf = (below: string): number => bytesOfText(join(root, below)).length;
  const temporaryBytes = bytesOf(dirname(path)) + 1 + TEMPORARY_NAME_BYTES;
  return (
    Math.max(bytesOf(path), temporaryBytes) <= HOST_PATH_BYTES_MAX &&
    path.split('/').every((name) => bytesOfText(name).length <= FILE_NAME_BYTES_MAX)
  );
};

/**
 * Verifies a stored file. Resolves to null if it is intact, or to a problem such as "is damaged".
 */
type FileVerifier = (path: string) => Promise<ContentFault | null>;

export class ExportTree {
  readonly root: string;
  /**
   * The limit on concurrent file operations. An export may use the whole thread pool, because no
   * master is running in its process.
   */
  readonly lanes: SharedLanes;
  /**
   * The file system calls to use: blocking ones on a local disk, where `calls.isQuick` is true, and
   * asynchronous ones on a network file system.
   */
  readonly calls: FileCalls;
  /**
   * Paths known to be real directories. This can be cached, because a rename cannot replace a
   * directory with a symbolic link.
   */
  private readonly knownDirectories = new Set<string>();
  /**
   * The directories that `prepare` has created. They are new, so this client cannot have stale
   * cache entries for their contents.
   */
  private readonly newDirectories = new Set<string>();
  private readonly preparing = new SerialQueue();
  /**
   * The paths that `put` is currently writing. `moveAside` must not choose one of them, even if it
   * does not exist yet.
   */
  private readonly writing = new Set<string>();
  private readonly removed = new RemovedPaths((path) => this.hostPath(path));
  /** If the root directory is setgid, the group that new files inherit. Otherwise null. */
  private readonly inheritedGroupId: bigint | null;
  private supportsLinks: boolean | undefined;
  private readonly verifyFile: FileVerifier | undefined;

  /**
   * A stored file that will be hard-linked need not be read, so the caller may not have verified
   * its content. If linking unexpectedly fails, `put` calls `verifyFile` before copying it.
   */
  constructor(root: string, verifyFile?: FileVerifier) {
    this.root = root;
    this.verifyFile = verifyFile;
    withStoreError('make', root, () => makeDirectoriesSync(root));
    this.calls = isLocalFileSystem(root) ? blockingCalls : pooledCalls;
    this.lanes = { spare: (this.calls.isQuick ? LOCAL_WRITES_MAX : REMOTE_WRITES_MAX) - 1 };
    const { mode, gid } = statSync(root, { bigint: true });
    this.inheritedGroupId = (mode & 0o2000n) === 0n ? null : gid;
  }

  /** Whether `put` will hard-link this stored file instead of reading it. */
  links(source: string, status: BigIntStats, attributes?: Partial<Attributes>): boolean {
    return (
      obeysPermissions() &&
      isLinkable(status, attributes) &&
      !this.needsOtherGroup(status) &&
      (this.supportsLinks ??= this.probeLink(source))
    );
  }

  private needsOtherGroup({ gid }: BigIntStats): boolean {
    return this.inheritedGroupId !== null && this.inheritedGroupId !== gid;
  }

  /**
   * Tests whether hard links work. Comparing device numbers is not enough: links also fail across
   * GPFS filesets, Lustre projects and bind mounts.
   */
  private probeLink(source: string): boolean {
    const temporary = temporaryName();
    if (unlessFailing(() => linkSync(source, this.hostPath(temporary))) === null) return false;
    this.remove(temporary);
    return true;
  }

  /** Whether there is a file or link of at least this size. */
  has(path: string, bytes = 0): boolean {
    const status = this.statusOf(path);
    return status !== undefined && !status.isDirectory() && status.size >= bytes;
  }

  isDirectory(path: string): boolean {
    return (
      path === '.' || this.knownDirectories.has(path) || this.statusOf(path)?.isDirectory() === true
    );
  }

  /**
   * Returns the lstat result. Undefined if the path does not exist, or one of its parents is a
   * symbolic link.
   */
  statusOf(path: string): Stats | undefined {
    if (!isSafeRelativePath(path) || !this.isDirectory(dirname(path))) return undefined;
    const status = lstatSync(this.hostPath(path), { throwIfNoEntry: false });
    return status === undefined || this.removed.has(path, status) ? undefined : status;
  }

  /** Refreshes this client's caches, so that `statusOf` sees other clients' changes to the path. */
  refresh(path: string): void {
    if (!this.newDirectories.has(dirname(path))) renewName(this.hostPath(path));
    if (this.statusOf(path)?.isFile() === true) freshStatus(this.hostPath(path));
  }

  /**
   * On a network file system, lists the paths' directories in advance, so that `statusOf` does not
   * have to block on those listings.
   */
  async prefetch(paths: readonly string[]): Promise<void> {
    if (this.calls.isQuick) return;
    await forEachConcurrently(new Set(paths.map(dirname)), this.lanes, (directory) =>
      this.removed.prefetch(directory),
    );
  }

  /**
   * On a network file system, creates a directory without blocking or, if it exists, refreshes this
   * client's cache of its entries. Errors and conflicting files are left for `makeDirectory` to
   * handle.
   */
  async prepare(path: string): Promise<void> {
    if (this.calls.isQuick || path === '.' || this.knownDirectories.has(path)) return;
    await this.prepare(dirname(path));
    await this.preparing.run(async () => {
      if (this.knownDirectories.has(path) || !this.isDirectory(dirname(path))) return;
      const target = this.hostPath(path);
      if (await this.calls.mkdir(target).then(() => true, onFailure(false))) {
        this.knownDirectories.add(path);
        this.newDirectories.add(path);
      } else if (this.isDirectory(path)) await renewDirectoryAsync(target);
    }, path);
  }

  hostPath(path: string): Buffer {
    return bytesOfText(join(this.root, path));
  }

  async put(path: string, content: Content): Promise<void> {
    this.makeDirectory(dirname(validateExportPath(path)));
    const target = this.hostPath(path);
    this.writing.add(path);
    try {
      if ('bytes' in content) await replaceFile(target, content.bytes);
      else if ('target' in content)
        await replaceBy(target, (temporary) => symlink(bytesOfText(content.target), temporary));
      else await replaceBy(target, (temporary) => this.linkOrCopy(content, temporary));
    } catch (error) {
      throw storeError('write', String(target), error);
    } finally {
      this.writing.delete(path);
    }
  }

  private async linkOrCopy(
    { path: source, attributes }: Extract<Content, { path: string }>,
    target: string | Buffer,
  ): Promise<void> {
    const status = lstatSync(source, { bigint: true });
    if (this.links(source, status, attributes)) {
      if (await linkReadOnly(source, target, Number(status.mode))) return;
      const problem = (await this.verifyFile?.(source)) ?? null;
      if (problem !== null) throw new FlockstepError('E_RECORD', `${source} ${problem.text}`);
    }
    // Copy through streams so that the file inherits the directory's group. Since Node 22,
    // `copyFile` gives the copy the group of its source.
    if (this.needsOtherGroup(status))
      await pipeline(
        createReadStream(source, { highWaterMark: SMALL_CONTENT_BYTES_MAX }),
        createWriteStream(target, { flags: 'wx', mode: Number(status.mode) & 0o777 }),
      );
    else await copyFile(source, target, constants.COPYFILE_FICLONE);
    await syncFile(target);
    if (attributes !== undefined) await setAttributes(this.calls, target, attributes);
  }

  /**
   * Creates the directories and sets their attributes. Call this after writing their files, which
   * would change their modification times.
   */
  async putDirectories(directories: ReadonlyMap<string, Attributes>): Promise<void> {
    for (const path of directories.keys()) this.makeDirectory(validateExportPath(path));
    await forEachConcurrently(directories, this.lanes, ([path, attributes]) =>
      setDirectoryAttributes(this.calls, this.hostPath(path), attributes),
    );
  }

  /**
   * Removes a file, link or empty directory, and then any parent directories that become empty.
   * Stops at the directory `stopDirectory`, which is never removed. Throws if a file or link stays.
   */
  remove(path: string, stopDirectory = '.'): void {
    let directory: string;
    try {
      const status = this.statusOf(path);
      if (status === undefined) return;
      if (!status.isDirectory()) unlinkSync(this.hostPath(path));
      directory = status.isDirectory() ? path : dirname(path);
    } catch (error) {
      // A file that stays would pass for part of a current result.
      if (GONE_ERRNOS.has(errnoOf(error))) return;
      throw storeError('remove', String(this.hostPath(path)), error);
    }
    for (; directory !== stopDirectory && directory !== '.'; directory = dirname(directory)) {
      const target = this.hostPath(directory);
      // This fails if the directory has other entries.
      if (unlessFailing(() => rmdirSync(target)) === null) return;
      this.knownDirectories.delete(directory);
    }
  }

  /** Renames a file or link to an unused name in the same directory, and returns the new path. */
  moveAside(path: string): string {
    let freePath = backupNameOf(path, 1);
    for (
      let count = 2;
      this.writing.has(freePath) || this.statusOf(freePath) !== undefined;
      count += 1
    )
      freePath = backupNameOf(path, count);
    this.move(path, freePath);
    return freePath;
  }

  move(path: string, target: string): void {
    withStoreError('rename', String(this.hostPath(path)), () =>
      renameSync(this.hostPath(path), this.hostPath(target)),
    );
  }

  /** The temporary files that a killed export has left in a directory. */
  temporariesIn(directory: string): string[] {
    const names = this.isDirectory(directory) ? readdirSync(this.hostPath(directory)) : [];
    return names.filter(isTemporaryName).map((name) => `${directory}/${name}`);
  }

  makeDirectory(path: string): void {
    if (path === '.' || this.knownDirectories.has(path)) return;
    this.makeDirectory(dirname(path));
    const target = this.hostPath(path);
    const found = this.statusOf(path);
    if (found?.isDirectory() !== true) {
      withStoreError('make', String(target), () => {
        // An earlier export may have left a file or link where the directory belongs.
        if (found !== undefined) unlinkSync(target);
        makeUnlessPresent(target);
      });
    }
    this.knownDirectories.add(path);
  }
}

/**
 * Tolerates an existing directory, because `prepare` may be creating it concurrently for another
 * item.
 */
const makeUnlessPresent = (path: Buffer): void => {
  try {
    mkdirSync(path);
  } catch (error) {
    if (errnoOf(error) !== 'EEXIST' || !lstatSync(path).isDirectory()) throw error;
  }
};

/** Resolves to false if the file cannot be protected or linked, and must be copied. */
const linkReadOnly = async (
  source: string,
  target: string | Buffer,
  mode: number,
): Promise<boolean> => {
  if (!(await makeReadOnly(source, mode))) return false;
  try {
    await link(source, target);
    return true;
  } catch (error) {
    ignoreFailure(error);
    if (errnoOf(error) === 'ENOENT') throw error;
    return false;
  }
};

/**
 * Whether a stored file is large enough to be hard-linked, and has the modification time and, apart
 * from write permissions, the mode that the export needs. They may differ, because files with
 * identical contents are stored once, with the attributes of the first, and a hard link cannot have
 * its own.
 */
const isLinkable = (status: BigIntStats, attributes?: Partial<Attributes>): boolean =>
  status.size > SMALL_CONTENT_BYTES_MAX &&
  (attributes === undefined ||
    (attributes.mode !== undefined &&
      (attributes.mode | WRITE_PERMISSIONS) ===
        ((Number(status.mode) & 0o7777) | WRITE_PERMISSIONS) &&
      attributes.modifiedUs === modifiedUsOf(status)));
