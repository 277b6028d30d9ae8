/** The file operations of a lock. They replace an empty directory, and delete nothing else. */
import { constants } from 'node:fs';
import * as fs from 'node:fs/promises';
import { dirname } from 'node:path';
import { errnoOf, NO_SPACE_ERRNOS } from '../../base/errors/errors.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { textOrEmpty } from '../process/small-file.ts';
import { isMissing, unusable } from './failures.ts';
import { randomNonce } from './identity.ts';
import { findMount, unsafeKind } from './rules/mounts.ts';
import { formatName, readListing, type Held, type NoState, type State } from './rules/names.ts';

/** A listing that overlaps a rename may show neither name, so one listing does not prove absence. */
const LISTINGS_MAX = 3;
const STICKY = 0o1000;

const unlessMissing = (error: unknown): null => {
  if (isMissing(error)) return null;
  throw error;
};

const createEmpty = async (path: string): Promise<void> => (await fs.open(path, 'wx')).close();

/** Formats a device number as /proc/self/mountinfo does. See makedev(3). */
const deviceText = (device: bigint): string =>
  `${(device >> 8n) & 0xfffn}:${(device & 0xffn) | ((device >> 12n) & 0xffffff00n)}`;

/** Gives `draft` the owner, group and mode of `model`, as far as this user may. */
const shareLike = async (draft: string, model: string): Promise<void> => {
  const { mode, uid, gid } = await fs.stat(model);
  // Other users must not be able to replace or remove what is in a sticky directory.
  if ((mode & STICKY) !== 0) return fs.chmod(draft, 0o755).catch(ignoreFailure);
  const handle = await fs.open(draft, constants.O_DIRECTORY | constants.O_NOFOLLOW);
  try {
    const own = await handle.stat();
    if (own.uid !== uid && own.uid === 0) await handle.chown(uid, -1).catch(ignoreFailure);
    const hasGroup =
      own.gid === gid || (await handle.chown(-1, gid).then(() => true, onFailure(false)));
    const groupBits = hasGroup ? mode & 0o2070 : (mode & 0o7) << 3;
    await handle.chmod(0o700 | groupBits | (mode & 0o7)).catch(ignoreFailure);
  } finally {
    await handle.close();
  }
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

  /** `..` is left for the kernel to resolve, because it may follow a symbolic link. */
  constructor(path: string) {
    const absolute = path.startsWith('/') ? path : `${process.cwd()}/${path}`;
    this.path = absolute.replaceAll(/\/\.?(?=\/|$)/g, '') || '/';
  }

  /** Throws unless the lock, or else its parent, is on a safe mount. */
  async checkMount(): Promise<void> {
    const { dev } =
      (await fs.stat(this.path, { bigint: true }).catch(unlessMissing)) ??
      (await fs.stat(dirname(this.path), { bigint: true }));
    const mount = findMount(textOrEmpty('/proc/self/mountinfo'), deviceText(dev));
    const kind = mount && unsafeKind(...mount);
    if (kind === null) return;
    const cause = `it is on ${kind}, where two hosts could both acquire it`;
    throw unusable('E_NOT_QUALIFIED', this.path, `${cause}; choose another file system`);
  }

  checkAccess(): Promise<void | null> {
    return fs.access(this.path, constants.W_OK | constants.X_OK).catch(unlessMissing);
  }

  /** A missing directory counts as empty. */
  async list(): Promise<State | NoState> {
    for (let count = 1; ; count += 1) {
      const names = await fs.readdir(this.path).catch(unlessMissing);
      const found = readListing(names ?? []);
      if ('token' in found || names === null || count === LISTINGS_MAX) return found;
    }
  }

  /** The state, or null if the lock has yet to be created. Throws if the directory is not a lock. */
  async read(): Promise<State | null> {
    const found = await this.list();
    if (found.kind === 'foreign')
      throw unusable('E_DIRECTORY', this.path, 'it contains other files; choose a new path');
    if (found.kind === 'newer')
      throw unusable('E_RECORD', this.path, 'a newer release of flockstep wrote it; upgrade');
    return 'token' in found ? found : null;
  }

  /** When the file got this name, by the server's clock, or 0 if it has another. Only a hint. */
  async renamedAtMs(state: State): Promise<number> {
    return (await fs.stat(`${this.path}/${formatName(state)}`).catch(unlessMissing))?.ctimeMs ?? 0;
  }

  /** False if `from` does not exist. After that or an error, the rename may still have happened. */
  async swap(from: State, to: State): Promise<boolean> {
    const renamed = fs.rename(`${this.path}/${formatName(from)}`, `${this.path}/${formatName(to)}`);
    return (await renamed.catch(unlessMissing)) !== null;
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
    await fs.mkdir(draft, 0o700);
    try {
      await createEmpty(`${draft}/${formatName(first)}`);
      await shareLike(draft, existing ?? dirname(target));
      await fs.rename(draft, target);
      return true;
    } catch (error) {
      await discard(draft, formatName(first)).catch(ignoreFailure);
      if (isMissing(error) || ['EEXIST', 'ENOTEMPTY'].includes(errnoOf(error) ?? '')) return false;
      throw error;
    }
  }

  /**
   * Changes the directory, so that the next listing comes from the server. An NFSv3 client can
   * otherwise keep a listing for ever, if the directory changed twice within one clock tick.
   */
  async refresh(): Promise<void> {
    const probe = `${this.path}/.probe-${randomNonce()}`;
    await createEmpty(probe).catch((error: unknown) => {
      // A full quota does not stop heartbeats, which create nothing.
      if (!NO_SPACE_ERRNOS.has(errnoOf(error) ?? '')) unlessMissing(error);
    });
    await fs.unlink(probe).catch(unlessMissing);
  }
}
