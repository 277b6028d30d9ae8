/**
 * Implements the `SharedDirectory` interface on real files. base/ports/directory.ts documents the
 * guarantees of each operation. A register is the small state file that each master rewrites and
 * the others poll.
 *
 * Get an instance from `openCoordinationDirectory` (host/fs/open.ts), which rejects unsafe
 * directories.
 */
import { randomBytes } from 'node:crypto';
import { release } from 'node:os';
import { dirname, isAbsolute } from 'node:path';
import { invariant } from '../../base/errors/assert.ts';
import {
  asStoreError,
  isFlockstepError,
  storeErrnoOf,
  storeError,
} from '../../base/errors/errors.ts';
import type {
  CreateOnceOutcome,
  FileReading,
  OpenDirect,
  RegisterWriter,
  SharedDirectory,
  SharedPath,
  TrailWriter,
  Prefetcher,
} from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { appendChunks } from './append.ts';
import {
  fsyncDirectory,
  isDirectoryAt,
  createDirectoryBatch,
  makeDirectoryDurable,
  removeEmptyDirectory,
  renameIfPresent,
  renameOver,
  retireDirectory,
  unlinkIfPresent,
  writeNewFile,
} from './durable.ts';
import { callsFor, noteJobDirectory } from './file-calls.ts';
import { existsNow } from './file-stamp.ts';
import { HeldDirectory } from './registers/held-directory.ts';
import { isOnNfs, isLocalFileSystem, mountOf } from './mount/mount.ts';
import { Medium, type SyncMode } from './mount/medium.ts';
import { supportsDirectReads, writeRequestBytesOf } from './mount/nfs.ts';
import { renewNamesNow } from './name-cache.ts';
import { hostPathOf } from './paths.ts';
import { createOnceAt, type CreateOnceRequest } from './publish.ts';
import {
  examineFile,
  readFilePart,
  readRegularFile,
  listNamesSync,
  readWholeFile,
} from './read.ts';
import { syncFile } from './user-files.ts';
import { readTogether } from './registers/read-together.ts';
import { createRegisterFile } from './registers/register.ts';
import { RealDirectFile } from './registers/direct-file.ts';
import { createFrameFiles } from './registers/frame-files.ts';
import { Batcher, SerialQueue } from '../../base/async/queues.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';
import { fileLanes } from './lanes.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';

export interface RealDirectoryOptions {
  /**
   * Forces or disables a sync after each register write. By default, this depends on the measured
   * read latency (see `Medium`).
   */
  readonly syncRegisters?: boolean;
}

const REGISTERS = `${layout.registers}/`;
/**
 * `calibrate` stops after this many reads or CALIBRATION_MS, whichever comes first. The reads take
 * microseconds on a local disk, so the time limit matters only if each goes to a server.
 */
const CALIBRATION_READS = 8;
const CALIBRATION_MS = 10;
/**
 * How many times `readRegister` repeats a slow read before accepting that a previously fast file
 * system has become slow.
 */
const SLOW_READ_RETRIES = 4;

/** Bounds the cache of directories that this process has synced. */
const KNOWN_DIRECTORIES_MAX = 4096;

export class RealDirectory implements SharedDirectory {
  readonly root: string;
  /** Measures the file system, to decide how registers are synced and polled. */
  readonly medium: Medium = new Medium(() => this.keepsOwnTime());
  readonly #syncRegisters: boolean | undefined;
  /** Combines concurrent appends to the same file into one write. */
  readonly #appender = new Batcher<Uint8Array>(appendChunks);
  /** Combines concurrent requests to sync the same directory. */
  readonly #directorySync = new Batcher(fsyncDirectory);
  readonly #durableDirectories = new BoundedMap<true>(KNOWN_DIRECTORIES_MAX);
  /**
   * Serializes directory creation by path, so that concurrent callers sync a directory only once.
   */
  readonly #directoryCreations = new SerialQueue();
  /**
   * An open handle on the directory of registers, used on FUSE mounts only. It is held only while
   * this process has a register, so that a read-only observer does not keep the mount busy.
   */
  readonly #registerDirectory = new HeldDirectory();
  /**
   * Whether the mount supports reads that bypass the cache (O_DIRECT). Determined when this process
   * creates its register.
   */
  private hasDirectReads = false;
  /** The number of creations and removals in progress. */
  #changesInProgress = 0;
  #isLocal: boolean | null = null;
  #hasOneClock: boolean | null = null;

  constructor(root: string, options: RealDirectoryOptions = {}) {
    invariant(isAbsolute(root) && !root.endsWith('/'), 'the root is an absolute host directory');
    this.root = root;
    noteJobDirectory(root);
    this.#syncRegisters = options.syncRegisters;
  }

  readFresh(path: SharedPath, maxBytes: number, known?: Uint8Array | null): Uint8Array | null {
    const hostPath = this.hostPath(path);
    return path.startsWith(REGISTERS)
      ? this.readRegister({ path, hostPath }, maxBytes, known)
      : readRegularFile(hostPath, maxBytes, known);
  }

  /**
   * Reads a register, and records the duration in `medium`. `known` is the result of an earlier
   * read, and may be returned again if the content is unchanged.
   */
  private readRegister(
    { path, hostPath }: Readonly<Record<'path' | 'hostPath', string>>,
    maxBytes: number,
    known?: Uint8Array | null,
  ): Uint8Array | null {
    const { medium } = this;
    const read = (before?: Uint8Array | null): Uint8Array | null => {
      const startedMs = performance.now();
      const bytes =
        this.#registerDirectory.read(path.slice(REGISTERS.length), maxBytes, before) ??
        readRegularFile(hostPath, maxBytes, before);
      if (bytes !== null) medium.noteRead(performance.now() - startedMs);
      return bytes;
    };
    const wasQuick = medium.isQuick;
    let bytes = read(known);
    // Repeat an unexpectedly slow read. The CPU caches are cold after a sleep, which must not make
    // a local disk seem slow.
    for (let count = 0; count < SLOW_READ_RETRIES && wasQuick && !medium.isQuick; count++)
      bytes = read(bytes);
    return bytes;
  }

  readPart(path: SharedPath, offset: number, length: number): Uint8Array | null {
    return readFilePart(this.hostPath(path), offset, length);
  }

  readTogether(
    files: Parameters<NonNullable<SharedDirectory['readTogether']>>[0],
    maxBytes: number,
  ): Promise<ReadonlyMap<SharedPath, Uint8Array>> {
    return readTogether(this.root, files, maxBytes);
  }

  /**
   * Times a few reads of a small existing file, to measure the file system's latency before any
   * register exists.
   */
  calibrate(path: SharedPath, maxBytes: number): void {
    const hostPath = this.hostPath(path);
    const untilMs = performance.now() + CALIBRATION_MS;
    for (let count = 0; count < CALIBRATION_READS; count++) {
      const startedMs = performance.now();
      if (startedMs > untilMs || readRegularFile(hostPath, maxBytes) === null) return;
      this.medium.noteRead(performance.now() - startedMs);
    }
  }

  listFresh(path: SharedPath): string[] | null {
    const hostPath = this.hostPath(path);
    // Reopen the directory each time: on NFS, rewinding an open handle returns a stale listing for
    // 29 s.
    return listNamesSync(hostPath)?.sort() ?? null;
  }

  prefetcher(): Prefetcher | null {
    const calls = callsFor(this.root);
    if (calls.isQuick) return null;
    return {
      lanes: fileLanes,
      read: (path, maxBytes) =>
        readWholeFile(this.hostPath(path), maxBytes, calls).catch(onFailure(null)),
      list: (path) =>
        calls.readdir(this.hostPath(path)).then((names) => names.sort(), onFailure(null)),
    };
  }

  existsNow(path: SharedPath): boolean {
    return existsNow(this.hostPath(path));
  }

  directOpener(): OpenDirect | null {
    if (!this.hasDirectReads || !this.medium.favorsDirectReads) return null;
    return (path) => new RealDirectFile(this.hostPath(path));
  }

  createRegister(path: SharedPath, capacity: number): RegisterWriter {
    const hostPath = this.hostPath(path);
    const options = { capacity, syncMode: this.#syncMode };
    if (!path.startsWith(REGISTERS)) return createRegisterFile(hostPath, options);
    const mount = mountOf(this.root);
    this.hasDirectReads = supportsDirectReads(mount, release());
    const writeRequestBytes = writeRequestBytesOf(mount);
    const file = createRegisterFile(hostPath, { ...options, writeRequestBytes });
    if (!mount.type.startsWith('fuse')) return file;
    this.#registerDirectory.hold(this.hostPath(layout.registers));
    return {
      write: (line, sequence) => file.write(line, sequence),
      close: () => {
        this.#registerDirectory.release();
        file.close();
      },
    };
  }

  /** Creates a register that is written as a series of new files instead of being overwritten. */
  createTrail(path: SharedPath): TrailWriter {
    return createFrameFiles(this.hostPath(path), this.#syncMode);
  }

  readonly #syncMode = (): SyncMode => {
    const forced = this.#syncRegisters;
    return forced === undefined ? this.medium.syncMode : forced ? 'before' : 'none';
  };

  createOnce(
    path: SharedPath,
    bytes: Uint8Array,
    options: Parameters<SharedDirectory['createOnce']>[2] = {},
  ): Promise<CreateOnceOutcome> {
    return this.#trackChange(async (overlaps) => {
      const outcome = await this.#createOnce(path, bytes, { ...options, overlaps });
      if (options.mayBeRetired === true) await this.#requireInPlace(dirname(this.hostPath(path)));
      return outcome;
    });
  }

  /**
   * Called after creating a file in `directory`. Throws ENOENT if the directory has meanwhile been
   * retired (renamed away), because readers would not find the file. Checking afterwards is
   * sufficient: a retired path is never reused, so a directory that is in place now was also in
   * place when the file was created.
   */
  async #requireInPlace(directory: string): Promise<void> {
    const calls = callsFor(directory);
    await renewNamesNow(calls, dirname(directory));
    const status = await calls.lstat(directory).catch(asStoreError('stat', directory));
    if (status?.isDirectory() === true) return;
    throw storeError(
      'publish in',
      directory,
      Object.assign(new Error('retired'), { code: 'ENOENT' }),
    );
  }

  /**
   * Runs `change`, a file creation or removal, and passes it a flag that is true if others are in
   * progress. A single small change can use blocking calls, but concurrent ones must not. For
   * example, the root master may change one file per member at the same time, and blocking on them
   * all would delay its heartbeat.
   */
  async #trackChange<T>(change: (overlaps: boolean) => Promise<T>): Promise<T> {
    this.#changesInProgress += 1;
    try {
      return await change(this.#changesInProgress > 1);
    } finally {
      this.#changesInProgress -= 1;
    }
  }

  async #createOnce(
    path: SharedPath,
    bytes: Uint8Array,
    options: Partial<CreateOnceRequest>,
  ): Promise<CreateOnceOutcome> {
    const request = {
      ...options,
      temporaryDirectory: this.hostPath(layout.temporary),
      target: this.hostPath(path),
      bytes,
      directorySync: this.#directorySync,
    };
    try {
      return await createOnceAt(request);
    } catch (error) {
      if (!isFlockstepError(error) || error.details.errno !== 'ENOENT') throw error;
      // If the ENOENT was caused by the removal of the temporary directory, recreate it and retry.
      // That is the case if the directory is missing, or if the failed path is inside it (another
      // process may already have recreated it).
      const isTemporary = String(error.details.path).startsWith(`${request.temporaryDirectory}/`);
      if (!isTemporary && isDirectoryAt(request.temporaryDirectory)) throw error;
      await makeDirectoryDurable(request.temporaryDirectory);
      return createOnceAt(request);
    }
  }

  async replace(path: SharedPath, bytes: Uint8Array, triesLeft = 3): Promise<void> {
    const temporary = `${this.hostPath(layout.temporary)}/${randomBytes(16).toString('hex')}`;
    await writeNewFile(temporary, bytes, { durable: false, isOwn: true });
    await renameOver(temporary, this.hostPath(path)).catch((error: unknown) => {
      // Retry on ENOENT: `gc` or the root master may have removed the temporary file, mistaking it
      // for the leftover of a dead process.
      if (storeErrnoOf(error) !== 'ENOENT' || triesLeft === 1) throw error;
      return this.replace(path, bytes, triesLeft - 1);
    });
  }

  async makeDurable(path: SharedPath): Promise<void> {
    const hostPath = this.hostPath(path);
    await syncFile(hostPath).catch(asStoreError('sync', hostPath));
    await this.#directorySync.add(dirname(hostPath));
  }

  makeDirectory(path: SharedPath): Promise<void> {
    return this.#directoryCreations.run(
      () => this.#makeDurable([path], { keepsEmpty: true }),
      path,
    );
  }

  /** Creates directories that only hold files, and so need not survive a crash while empty. */
  makeContainers(paths: readonly SharedPath[]): Promise<void> {
    return this.#makeDurable(paths, { keepsEmpty: false });
  }

  /**
   * Durably creates directories and their missing parents. With `keepsEmpty`, they survive a crash
   * even while they are empty, at the cost of more syncs.
   */
  async #makeDurable(
    paths: readonly SharedPath[],
    options: { keepsEmpty: boolean },
  ): Promise<void> {
    const withParents = (hostPath: string): string[] =>
      hostPath === this.root ? [] : [...withParents(dirname(hostPath)), hostPath];
    // Another process may have created a directory without syncing it, so sync it on first use.
    // Later calls only check that it still exists.
    const pending = [...new Set(paths.flatMap((path) => withParents(this.hostPath(path))))].filter(
      (hostPath) => !this.#durableDirectories.has(hostPath) || !isDirectoryAt(hostPath),
    );
    await createDirectoryBatch(pending, options);
    for (const hostPath of pending) this.#durableDirectories.set(hostPath, true);
  }

  examine(path: SharedPath, maxBytes: number): FileReading {
    return examineFile(this.hostPath(path), maxBytes);
  }

  /** Whether this host's clock sets the file times, as it does on a local file system. */
  keepsOwnTime(): boolean {
    this.#isLocal ??= isLocalFileSystem(this.root);
    return this.#isLocal;
  }

  /** Whether one clock sets all file times, whichever host writes. */
  hasOneClock(): boolean {
    // An NFS server sets the file times. On most other shared file systems, each writer's clock
    // does.
    return (this.#hasOneClock ??= this.keepsOwnTime() || isOnNfs(this.root));
  }

  async move(path: SharedPath, target: SharedPath): Promise<void> {
    await renameIfPresent(this.hostPath(path), this.hostPath(target));
  }

  retire(path: SharedPath, target: SharedPath): Promise<'moved' | 'absent' | 'taken'> {
    return retireDirectory(this.hostPath(path), this.hostPath(target));
  }

  async removeDirectory(path: SharedPath): Promise<boolean> {
    return removeEmptyDirectory(this.hostPath(path));
  }

  async remove(path: SharedPath): Promise<void> {
    const hostPath = this.hostPath(path);
    await this.#trackChange((overlaps) =>
      overlaps ? unlinkIfPresent(hostPath, callsFor(hostPath)) : unlinkIfPresent(hostPath),
    );
  }

  async append(path: SharedPath, bytes: Uint8Array): Promise<void> {
    await this.#appender.add(this.hostPath(path), bytes);
  }

  hostPath(path: SharedPath): string {
    return hostPathOf(this.root, path);
  }
}
