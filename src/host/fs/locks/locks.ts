/**
 * Implements LockPort in the calling process. A call hangs if the mount's lock service does, so a
 * master uses this only through lock-process.ts.
 *
 * Lock files are opened for reading and writing, because NFSv4 and SMB refuse to lock them
 * otherwise. They are never opened through a symbolic link and never unlinked. No call waits for a
 * lock, and closing the descriptor releases it.
 *
 * An anchor is an open directory of lock files. Names are resolved through its descriptor, so a
 * directory that replaces it at the same path is never mistaken for it.
 */
import { closeSync, constants, fstatSync, readSync } from 'node:fs';
import { FlockstepError, storeError, withStoreError } from '../../../base/errors/errors.ts';
import { invariant } from '../../../base/errors/assert.ts';
import type { SharedPath } from '../../../base/ports/directory.ts';
import type {
  DirectoryAnchor,
  FileIdentity,
  LockDescriptor,
  LockOutcome,
  LockPort,
  OpenLockOptions,
} from '../../../base/ports/locks.ts';
import { fsyncDescriptor, writeAllAt } from '../durable.ts';
import { FILE_MODE } from '../modes.ts';
import { fileIdentityOf } from '../file-stamp.ts';
import { releaseFlock, tryFlock } from './flock.ts';
import { checkLeaf, hostPathOf } from '../paths.ts';
import { closeQuietly, notRegularError, openError, openFresh } from '../read.ts';
import { LOCK_KINDS, type LockKind } from '../../../base/records/lock-kinds.ts';
import { fcntlLocking, type Locking } from './fcntl-lock.ts';
import { nameLocking } from './name-lock.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

const LOCK_FLAGS = constants.O_RDWR | constants.O_NOFOLLOW;
const ANCHOR_FLAGS = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;
/** Bounds the size of a lock file's content (its record), which `prepareLock` writes. */
const RECORD_BYTES_MAX = 4096;

/** Reused by every read; its content never leaves this module. */
const scratch = Buffer.allocUnsafeSlow(RECORD_BYTES_MAX);

/** An open lock file with synchronous operations. */
class LockFile {
  readonly identity: FileIdentity;
  /** The path to show in messages. */
  readonly name: string;
  #descriptor: number | null;
  /** Whether the last attempt acquired the lock. The server may have dropped it since. */
  #isHeld = false;

  private constructor(descriptor: number, name: string) {
    this.#descriptor = descriptor;
    this.name = name;
    const status = fstatSync(descriptor, { bigint: true });
    if (!status.isFile()) throw notRegularError(name);
    this.identity = fileIdentityOf(status);
  }

  /** `name` is for messages, because `path` may lead through /proc/self/fd. */
  static open(path: string, name: string, create = false): LockFile {
    let descriptor: number;
    try {
      descriptor = openFresh(path, create ? LOCK_FLAGS | constants.O_CREAT : LOCK_FLAGS, FILE_MODE);
    } catch (error) {
      throw openError('open lock file', name, error);
    }
    try {
      return new LockFile(descriptor, name);
    } catch (error) {
      closeQuietly(descriptor);
      throw storeError('open lock file', name, error);
    }
  }

  get descriptor(): number {
    invariant(this.#descriptor !== null, `lock descriptor of ${this.name} is open`);
    return this.#descriptor;
  }

  /** Makes one non-blocking attempt to take the lock. */
  take(): LockOutcome {
    const outcome = tryFlock(this.descriptor);
    this.#isHeld = outcome.kind === 'acquired';
    return outcome;
  }

  read(): Uint8Array {
    try {
      // One read is enough, because a regular file returns a short read only at its end.
      const bytesRead = readSync(this.descriptor, scratch, 0, scratch.length, 0);
      return Buffer.from(scratch.subarray(0, bytesRead));
    } catch (error) {
      throw storeError('read lock file', this.name, error);
    }
  }

  /** Releases the lock, if it is held. */
  close(): void {
    const descriptor = this.#descriptor;
    if (descriptor === null) return;
    this.#descriptor = null;
    if (this.#isHeld) releaseFlock(descriptor);
    withStoreError('close lock file', this.name, () => closeSync(descriptor));
  }
}

const LOCKING_BY_KIND: Readonly<Record<LockKind, (file: LockFile) => Locking>> = {
  flock: (file) => ({ tryExclusive: async () => file.take(), close: async () => file.close() }),
  fcntl: fcntlLocking,
  names: (file) => nameLocking(file, file.name),
};

const lockOf = (file: LockFile, kind: LockKind): LockDescriptor => ({
  identity: file.identity,
  read: async () => file.read(),
  ...LOCKING_BY_KIND[kind](file),
});

/** An open directory of lock files. */
class OpenAnchor implements DirectoryAnchor {
  readonly identity: FileIdentity;
  readonly #path: string;
  readonly #kind: LockKind;
  #descriptor: number | null;

  constructor(path: string, kind: LockKind) {
    this.#path = path;
    this.#kind = kind;
    try {
      this.#descriptor = openFresh(path, ANCHOR_FLAGS);
      this.identity = fileIdentityOf(fstatSync(this.#descriptor, { bigint: true }));
    } catch (error) {
      throw storeError('open directory', path, error);
    }
  }

  get descriptor(): number {
    invariant(this.#descriptor !== null, `anchor of ${this.#path} is open`);
    return this.#descriptor;
  }

  async openLock(name: string): Promise<LockDescriptor> {
    return lockOf(this.#open(name), this.#kind);
  }

  async prepareLock(name: string, record: Uint8Array): Promise<'wrote' | 'same' | 'different'> {
    invariant(
      record.length > 0 && record.length < RECORD_BYTES_MAX,
      'a lock record has 1 to 4095 bytes',
    );
    const file = this.#open(name, true);
    const lock = lockOf(file, this.#kind);
    let answer: 'wrote' | 'same' | 'different';
    try {
      await takeOrThrow(lock, file.name);
      answer = await writeIfEmpty(file, record);
      await lock.close();
    } catch (error) {
      // The first error is the one to report.
      await lock.close().catch(ignoreFailure);
      throw storeError('prepare lock file', file.name, error);
    }
    if (answer === 'wrote') await fsyncDescriptor(this.descriptor, this.#path);
    return answer;
  }

  async close(): Promise<void> {
    if (this.#descriptor !== null) closeQuietly(this.#descriptor);
    this.#descriptor = null;
  }

  #open(name: string, create = false): LockFile {
    const shown = `${this.#path}/${checkLeaf(name)}`;
    return LockFile.open(`/proc/self/fd/${this.descriptor}/${name}`, shown, create);
  }
}

/** Throws E_IN_USE if another process holds the lock. */
const takeOrThrow = async (lock: LockDescriptor, name: string): Promise<void> => {
  const outcome = await lock.tryExclusive();
  if (outcome.kind === 'contended')
    throw new FlockstepError(
      'E_IN_USE',
      `${name} is locked by another process. Either another run is using this directory, or ` +
        'the file server still holds the lock for a host that crashed or disconnected. ' +
        '`flockstep status` shows whether a run is active',
      { details: { path: name } },
    );
  if (outcome.kind === 'failed')
    throw new FlockstepError('E_LOCK', `${name}: ${outcome.text}`, {
      details: { path: name, errno: outcome.errno },
    });
};

/** Durably writes `record` to an empty file. If the file has content, compares it with `record`. */
const writeIfEmpty = async (
  file: LockFile,
  record: Uint8Array,
): Promise<'wrote' | 'same' | 'different'> => {
  const found = file.read();
  if (found.length > 0) return Buffer.compare(found, record) === 0 ? 'same' : 'different';
  writeAllAt(file.descriptor, record, 0);
  await fsyncDescriptor(file.descriptor, file.name);
  return 'wrote';
};

/** Opens lock files and anchors under `root`, the coordination directory on this host. */
export class FileLocks implements LockPort {
  readonly kinds = LOCK_KINDS;
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  async open(path: SharedPath, options: OpenLockOptions): Promise<LockDescriptor> {
    const hostPath = hostPathOf(this.#root, path);
    return lockOf(LockFile.open(hostPath, hostPath, options.create), options.kind ?? 'flock');
  }

  async anchor(path: SharedPath, kind: LockKind = 'flock'): Promise<DirectoryAnchor> {
    return new OpenAnchor(hostPathOf(this.#root, path), kind);
  }
}
