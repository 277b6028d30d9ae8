/** Traverses a directory tree breadth first. Reads overlap, but their timing does not affect the visits. */
import { batchesOf } from '../../base/records/collections.ts';
import { examineEach, yieldIfDue } from './listing.ts';

/** Bounds the listings in memory. */
const DIRECTORIES_AHEAD = 32;

interface Traversal<Directory, Listing> {
  /** Called for several directories at a time, ahead of their visits. */
  readonly read: (directory: Directory) => Promise<Listing>;
  /** Called for one directory at a time. Returns the subdirectories to enter, or null to stop. */
  readonly visit: (
    directory: Directory,
    listing: Listing,
  ) => Promise<Directory[] | null> | Directory[] | null;
}

/** Resolves to false if a visit has stopped the traversal. */
export const traverse = async <Directory, Listing>(
  root: Directory,
  { read, visit }: Traversal<Directory, Listing>,
): Promise<boolean> => {
  for (let level = [root]; level.length > 0;) {
    const below: Directory[][] = [];
    for (const batch of batchesOf(level, DIRECTORIES_AHEAD))
      for (const [directory, listing] of await examineEach(batch, read)) {
        await yieldIfDue();
        const subdirectories = await visit(directory, listing);
        if (subdirectories === null) return false;
        below.push(subdirectories);
      }
    level = below.flat();
  }
  return true;
};
