/**
 * Finds the paths of an export that another client has removed, while this one still has their status
 * in its cache. A listing and an open both reach the server. The listing comes first, because one
 * serves all files of a directory.
 */
import { readdir } from 'node:fs/promises';
import { constants, readdirSync, readlinkSync, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { ignoreFailure, unlessFailing, onFailure } from '../../base/errors/expected-failures.ts';
import { closeQuietly, isGone, openFresh } from '../../host/fs/read.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';

const FLAGS = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
/** An export works on a few directories at a time. */
const LISTINGS_MAX = 256;

/** Nothing but a file or directory is opened, because that can wake the writer of a FIFO. */
const isGoneFromServer = (path: Buffer, status: Stats): boolean => {
  try {
    if (status.isSymbolicLink()) readlinkSync(path);
    else if (status.isFile() || status.isDirectory()) closeQuietly(openFresh(path, FLAGS));
    return false;
  } catch (error) {
    ignoreFailure(error);
    return isGone(error);
  }
};

export class RemovedPaths {
  private readonly hostPath: (path: string) => Buffer;
  /** The paths in each directory, the most recently used last. */
  private readonly listings = new BoundedMap<ReadonlySet<string>>(LISTINGS_MAX);

  constructor(hostPath: (path: string) => Buffer) {
    this.hostPath = hostPath;
  }

  /** `status` is what this client says of the path. */
  has(path: string, status: Stats): boolean {
    // A listing also lacks a newer file, and may spell a name otherwise.
    return (
      !this.listingOf(dirname(path)).has(path) && isGoneFromServer(this.hostPath(path), status)
    );
  }

  /** Lists a directory for `has`, without blocking. */
  async prefetch(folder: string): Promise<void> {
    if (this.listings.has(folder)) return;
    const names = await readdir(this.hostPath(folder)).catch(onFailure([]));
    this.listings.set(folder, new Set(names.map((name) => join(folder, name))));
  }

  private listingOf(folder: string): ReadonlySet<string> {
    const list = (): string[] => unlessFailing(() => readdirSync(this.hostPath(folder))) ?? [];
    return this.listings.remembered(
      folder,
      () => new Set(list().map((name) => join(folder, name))),
    );
  }
}
