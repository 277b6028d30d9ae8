/**
 * Detects export paths that another client has removed while their attributes are still cached on
 * this client. Listing a directory and opening a file both contact the server. The listing is tried
 * first, because it covers every file in the directory.
 */
import { readdir } from 'node:fs/promises';
import { constants, readdirSync, readlinkSync, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { ignoreFailure, unlessFailing, onFailure } from '../../base/errors/expected-failures.ts';
import { closeQuietly, openFresh } from '../../host/fs/read.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';
import { isAbsent } from '../../host/fs/presence.ts';

const FLAGS = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
/** A small cache is enough, because an export works on only a few directories at a time. */
const LISTINGS_MAX = 256;

/**
 * Only regular files and directories are opened, because opening a FIFO could unblock its writer.
 */
const isGoneFromServer = (path: Buffer, status: Stats): boolean => {
  try {
    if (status.isSymbolicLink()) readlinkSync(path);
    else if (status.isFile() || status.isDirectory()) closeQuietly(openFresh(path, FLAGS));
    return false;
  } catch (error) {
    ignoreFailure(error);
    return isAbsent(error);
  }
};

export class RemovedPaths {
  private readonly hostPath: (path: string) => Buffer;
  /** An LRU cache of directory listings. */
  private readonly listings = new BoundedMap<ReadonlySet<string>>(LISTINGS_MAX);

  constructor(hostPath: (path: string) => Buffer) {
    this.hostPath = hostPath;
  }

  /** Whether the path has been removed. `status` is this client's possibly stale lstat result. */
  has(path: string, status: Stats): boolean {
    // Confirm with the server, because the file may be newer than the cached listing, or its name
    // may be spelled differently there.
    return (
      !this.listingOf(dirname(path)).has(path) && isGoneFromServer(this.hostPath(path), status)
    );
  }

  /** Lists a directory for `has`, without blocking. */
  async prefetch(directory: string): Promise<void> {
    if (this.listings.has(directory)) return;
    const names = await readdir(this.hostPath(directory)).catch(onFailure([]));
    this.listings.set(directory, new Set(names.map((name) => join(directory, name))));
  }

  private listingOf(directory: string): ReadonlySet<string> {
    const list = (): string[] => unlessFailing(() => readdirSync(this.hostPath(directory))) ?? [];
    return this.listings.getOrCompute(
      directory,
      () => new Set(list().map((name) => join(directory, name))),
    );
  }
}
