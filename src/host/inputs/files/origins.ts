/**
 * Maps between file paths and origins. An origin identifies an input file regardless of how its
 * path is typed and where its directory is mounted.
 *
 * The job records each input directory as a root, and gives it an origin, such as `data`. A file's
 * origin is that of the innermost root that contains it, followed by its path below that root, such
 * as `data/sub/a.txt`. All paths here are absolute, and their directories have no symbolic links.
 *
 * A root inside another root derives its origin from the outer one (`data/sub`), so adding a root
 * changes no file's origin. If the inner root moves away, it keeps its origin. Files that then
 * appear at its old path get an extra `.` segment (`data/sub/./a.txt`), so that two files never
 * share an origin.
 */
import { posix } from 'node:path';

export interface PlacedRoot {
  readonly origin: string;
  /** The path on this host. */
  readonly path: string;
  /**
   * True if this master is sure of `path`, because its own input options name the root. This
   * matters when an item's file is missing (`openByOrigin` in file-inputs.ts). If the flag is true,
   * the master has looked in the right place. If it is false, the file may be elsewhere, or visible
   * only to other masters.
   *
   * The flag is false in two cases:
   * - The root is known only from the job's records.
   * - This master did not find the root at its recorded path, and guessed that it had moved to
   *   `path` (matching.ts). The guess is doubtful, because another master has already recorded
   *   where the root is for the current selection.
   */
  readonly isOwn: boolean;
}

/** Yields the text and its prefix before each slash, longest first. The root directory is ''. */
function* prefixesOf(text: string): Generator<string> {
  for (let end = text.length; end >= 0; end = end === 0 ? -1 : text.lastIndexOf('/', end - 1))
    yield text.slice(0, end);
}

const keyOf = (path: string): string => (path === '/' ? '' : path);

/** Finds an empty, `.` or `..` segment. */
const IRREGULAR = /(?:^|\/)\.{0,2}(?:\/|$)/;

/**
 * Equivalent to `posix.join` for a normalized directory, but faster, because it normalizes only
 * when necessary.
 */
export const joinPath = (directory: string, name: string): string =>
  IRREGULAR.test(name) ? posix.join(directory, name) : `${keyOf(directory)}/${name}`;

/** Equivalent to `posix.resolve`, but faster, because it normalizes only when necessary. */
export const resolvePath = (path: string): string =>
  path.startsWith('/') && !IRREGULAR.test(path.slice(1)) ? path : posix.resolve(path);

export const isWithinDirectory = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(`${keyOf(directory)}/`);

export class Origins {
  private readonly byPath = new Map<string, PlacedRoot>();
  private readonly byOrigin = new Map<string, PlacedRoot>();

  /** Registers a root. If two roots have the same path, `originOf` uses the one registered last. */
  place(root: PlacedRoot): void {
    this.byPath.set(keyOf(root.path), root);
    this.byOrigin.set(root.origin, root);
  }

  /** Returns null if the path is not under any root. */
  originOf(path: string): string | null {
    for (const prefix of prefixesOf(keyOf(path))) {
      const root = this.byPath.get(prefix);
      if (root !== undefined)
        return this.avoidMovedRoots(root, root.origin + keyOf(path).slice(prefix.length));
    }
    return null;
  }

  /**
   * Returns the root that contains `origin`, with `path` replaced by the file's path on this host.
   * Returns null if that root is not on this host.
   */
  locate(origin: string): PlacedRoot | null {
    const root = this.rootOf(origin);
    if (root === null) return null;
    return { ...root, path: joinPath(root.path, origin.slice(root.origin.length + 1)) };
  }

  private rootOf(origin: string): PlacedRoot | null {
    for (const prefix of prefixesOf(origin)) {
      const root = this.byOrigin.get(prefix);
      if (root !== undefined && !`${origin}/`.startsWith(`${prefix}/./`)) return root;
    }
    return null;
  }

  /**
   * Adjusts the origin of a file under `root`. If `origin` falls under an inner root that has moved
   * away, inserts a `.` segment after that root's origin, so that it cannot refer to a moved file.
   */
  private avoidMovedRoots(root: PlacedRoot, origin: string): string {
    const moved = this.rootOf(origin);
    if (moved === null || moved.origin.length <= root.origin.length) return origin;
    return this.avoidMovedRoots(root, `${moved.origin}/.${origin.slice(moved.origin.length)}`);
  }
}
