/** The file operations of a lock. They delete only an empty directory and stale states. */
import { constants, type Stats } from 'node:fs';
import * as fs from 'node:fs/promises';
import { dirname } from 'node:path';
import { errnoOf, NO_SPACE_ERRNOS } from '../../base/errors/errors.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { textOrEmpty } from '../process/small-file.ts';
import { isMissing, unusable } from './failures.ts';
import { randomNonce } from './identity.ts';
import { findMount, isLocalType, unsafeKind } from './rules/mounts.ts';
import { formatName, readListing, type Held, type NoState, type State } from './rules/names.ts';

/** A listing that overlaps a rename may show neither name, so one listing does not prove absence. */
const LISTINGS_MAX = 3;
const STICKY = 0o1000;

const unlessMissing = (error: unknown): null => {
  if (isMissing(error)) return null;
  throw error;
};

const isOccupied = (error: unknown): boolean =>
  ['EEXIST', 'ENOTEMPTY'].includes(errnoOf(error) ?? '');

const withOpen = async <T>(
  path: string,
  flags: string | number,
  use?: (handle: fs.FileHandle) => Promise<T>,
): Promise<T | undefined> => {
  const handle = await fs.open(path, flags);
  try {
    return await use?.(handle);
  } finally {
    await handle.close();
  }
};

/** Formats a device number as /proc/self/mountinfo does. See makedev(3). */
const deviceText = (device: bigint): string =>
  `${(device >> 8n) & 0xfffn}:${(device & 0xffn) | ((device >> 12n) & 0xffffff00n)}`;

/** Gives a new file the owner, group and mode of `model`, as far as this user and `bits` allow. */
const shareLike = async (handle: fs.FileHandle, model: Stats, bits: number): Promise<void> => {
  const { mode, uid, gid } = model;
  // Other users must not be able to replace or remove what is in a sticky directory.
  if ((mode & STICKY) !== 0) return handle.chmod(0o755 & bits).catch(ignoreFailure);
  const own = await handle.stat();
  if (own.uid !== uid && own.uid === 0) await handle.chown(uid, -1).catch(ignoreFailure);
  const hasGroup =
    own.gid === gid || (await handle.chown(-1, gid).then(() => true, onFailure(false)));
  // The group bits are also the mask of an ACL, so another group keeps what both files grant.
  const groupBits = hasGroup ? mode & 0o2070 : (mode & own.mode & 0o70) | ((mode & 0o7) << 3);
  await handle.chmod((0o700 | groupBits | (mode & 0o7)) & bits).catch(ignoreFailure);
};

/** The state is shared too, because each holder must be able to set its times. */
const populate = async (draft: string, name: string, model: Stats): Promise<void> => {
  const flags = constants.O_DIRECTORY | constants.O_NOFOLLOW;
  await withOpen(draft, flags, (handle) => shareLike(handle, model, 0o2777));
  await withOpen(`${draft}/${name}`, 'wx', (handle) => shareLike(handle, model, 0o666));
};

/**
 * Removes a draft, unless it has become the lock. A rename that reported an error may have
 * happened, and the client's cache would then resolve the draft's name to the lock itself. Renaming
 * the draft first makes the server look the name up.
 */
const discard = async (draft: string, name: string): Promise<void> => {
  const unused = `${draft}.unused`;
  await fs.rename(draft, unused);
  await fs.unlink(`${unused}/${name}`).catch(unlessMissing);
  await fs.rmdir(unused);
};

/** Whether an empty directory is evidently not meant to be replaced by a lock. */
const isInOtherUse = async (realPath: string): Promise<boolean> =>
  realPath === unlessFailing(() => process.cwd()) ||
  (((await fs.stat(realPath).catch(unlessMissing))?.mode ?? 0) & STICKY) !== 0;

export class LockDirectory {
  /** Absolute, so that the program may change its working directory. */
  readonly path: string;
  /** The device number of the lock's mount, once `checkMount` has found it. */
  device: string;
  isLocal = false;
  /** The last ESTALE that was taken for a missing file. A failing server reports that too. */
  staleError: unknown = null;

  /** `..` is left for the kernel to resolve, because it may follow a symbolic link. */
  constructor(path: string, device = '') {
    this.device = device;
    const absolute = path.startsWith('/') ? path : `${process.cwd()}/${path}`;
    this.path = absolute.replaceAll(/\/\.?(?=\/|$)/g, '') || '/';
  }

  /** Throws unless the lock, or else its parent, is on a safe mount. */
  async checkMount(): Promise<void> {
    const { dev } =
      (await fs.stat(this.path, { bigint: true }).catch(unlessMissing)) ??
      (await fs.stat(dirname(this.path), { bigint: true }));
    this.device = deviceText(dev);
    const mount = findMount(textOrEmpty('/proc/self/mountinfo'), this.device);
    this.isLocal = mount !== null && isLocalType(mount[0]);
    const kind = mount && unsafeKind(...mount);
    if (kind === null) return;
    const cause = `it is on ${kind}, where two hosts could both acquire it`;
    throw unusable('E_NOT_QUALIFIED', this.path, `${cause}; choose another file system`);
  }

  checkAccess(): Promise<void | null> {
    return fs.access(this.path, constants.W_OK | constants.X_OK).catch(unlessMissing);
  }

  /** A missing directory counts as empty. If it has existed, its mount must confirm the deletion. */
  async list(hasExisted = false): Promise<State[] | NoState> {
    for (let count = 1; ; count += 1) {
      const names = await fs.readdir(this.path).catch(this.nullIfMissing);
      const found = readListing(names ?? []);
      if (typeof found !== 'string' || count === LISTINGS_MAX) return found;
      if (names !== null) continue;
      if (!hasExisted) return found;
      await this.requireMount(dirname(this.path));
    }
  }

  /** The states, oldest first, or none if the lock has yet to be created. Throws if it is no lock. */
  async read(hasExisted = false): Promise<State[]> {
    const found = await this.list(hasExisted);
    if (found === 'foreign')
      throw unusable('E_DIRECTORY', this.path, 'it contains other files; choose a new path');
    if (found === 'newer')
      throw unusable('E_RECORD', this.path, 'a newer release of flockstep wrote it; upgrade');
    return found === 'empty' ? [] : found;
  }

  /** When the file got this name, by the server's clock, or 0 if it has another. */
  async renamedAtMs(state: State): Promise<number> {
    return (await fs.stat(this.fileOf(state)).catch(unlessMissing))?.ctimeMs ?? 0;
  }

  /** False if `from` does not exist. After that or an error, the rename may still have happened. */
  async swap(from: State, to: State): Promise<boolean> {
    return (await fs.rename(this.fileOf(from), this.fileOf(to)).catch(this.nullIfMissing)) !== null;
  }

  async remove(state: State): Promise<void> {
    await fs.unlink(this.fileOf(state)).catch(this.nullIfMissing);
  }

  /** Keeps cleaners away, which go by times that a rename does not change. */
  async touch(state: State): Promise<void> {
    const [file, now] = [this.fileOf(state), new Date()];
    const { O_WRONLY, O_TRUNC, O_NOFOLLOW, O_NONBLOCK } = constants;
    // Node sets only explicit times, which takes ownership. Truncation takes write permission.
    const truncate = () => withOpen(file, O_WRONLY | O_TRUNC | O_NOFOLLOW | O_NONBLOCK);
    await fs.lutimes(file, now, now).catch(truncate).catch(ignoreFailure);
  }

  /** Makes an NFS client forget which names it has not found beside the lock. */
  async revalidateParent(): Promise<void> {
    if (this.isLocal) return;
    await withOpen(dirname(this.path), constants.O_DIRECTORY).catch(ignoreFailure);
  }

  /**
   * Creates the lock in its first state, or returns false if it exists. A complete directory is
   * renamed into place, which fails unless the path is missing or an empty directory.
   */
  async create(first: Held): Promise<boolean> {
    const existing = await fs.realpath(this.path).catch(unlessMissing);
    if (existing !== null && (await isInOtherUse(existing)))
      throw unusable(
        'E_DIRECTORY',
        this.path,
        'it is the working directory or sticky; choose a path inside it',
      );
    const target = existing ?? this.path;
    const draft = `${dirname(target)}/.flockstep-lock-${randomNonce()}`;
    // The mode must not mask a default ACL.
    await fs.mkdir(draft, 0o777);
    try {
      await populate(draft, formatName(first), await fs.stat(existing ?? dirname(target)));
      await fs.rename(draft, target).catch(async (error: unknown) => {
        if (existing === null || !isOccupied(error)) throw error;
        // BeeGFS does not rename over a directory, even an empty one.
        await fs.rmdir(target);
        await fs.rename(draft, target);
      });
      return true;
    } catch (error) {
      await discard(draft, formatName(first)).catch(ignoreFailure);
      if (!isOccupied(error)) this.nullIfMissing(error);
      return false;
    }
  }

  /**
   * Changes the directory, so that the next listing comes from the server. An NFSv3 client can
   * otherwise keep a listing for ever, if the directory changed twice within one clock tick.
   * Returns the server's time, or Infinity if it is unknown.
   */
  async refresh(): Promise<number> {
    const probe = `${this.path}/.probe-${randomNonce()}`;
    const status = await withOpen(probe, 'wx', (handle) => handle.stat()).catch((error: unknown) =>
      // A full quota does not stop heartbeats, which create nothing.
      NO_SPACE_ERRNOS.has(errnoOf(error) ?? '') ? null : unlessMissing(error),
    );
    await fs.unlink(probe).catch(unlessMissing);
    return status?.ctimeMs ?? Infinity;
  }

  /** Like `unlessMissing`, for the calls that a waiter repeats until they find their file. */
  private readonly nullIfMissing = (error: unknown): null => {
    if (errnoOf(error) === 'ESTALE') this.staleError = error;
    return unlessMissing(error);
  };

  private fileOf(state: State): string {
    return `${this.path}/${formatName(state)}`;
  }

  /** Throws unless the nearest directory that exists is on the lock's mount, and that answers. */
  private async requireMount(path: string): Promise<void> {
    const status = await fs.stat(path, { bigint: true }).catch(unlessMissing);
    if (status === null && path !== '/') return this.requireMount(dirname(path));
    if (status === null || deviceText(status.dev) !== this.device)
      throw Object.assign(new Error(`${path} is not mounted`), { code: 'ESTALE', syscall: 'stat' });
    // Unlike stat, this call is never answered from a cache.
    await fs.statfs(path);
  }
}
