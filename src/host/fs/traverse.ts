/**
 * Traverses a directory tree breadth first. Directories are read concurrently, but visited one at a
 * time in a deterministic order.
 */
import { batchesOf } from '../../base/records/collections.ts';
import { examineEach, yieldIfDue } from './listing.ts';

/** The number of directories read in advance, which limits how many listings are held in memory. */
const DIRECTORIES_AHEAD = 32;

interface Traversal<Directory, Listing> {
  /** Lists a directory. Called for several directories concurrently, before they are visited. */
  readonly read: (directory: Directory) => Promise<Listing>;
  /** Called for one directory at a time. Returns the subdirectories to enter, or null to stop. */
  readonly visit: (
    directory: Directory,
    listing: Listing,
  ) => Promise<Directory[] | null> | Directory[] | null;
}

/** Resolves to false if `visit` stopped the traversal. */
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
