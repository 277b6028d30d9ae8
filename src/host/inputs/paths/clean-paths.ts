/**
 * Determines which paths `--clean` must neither delete nor move, because the job or its commands
 * need them. "Old output" means whatever exists at a `--makes` path before the command starts.
 */
import { basename, dirname, join, relative, resolve } from 'node:path';
import { isAtOrBelow, pathsUpFrom } from '../../../base/strings/paths.ts';
import type { DeclaredPath } from '../../../runner/template/declared-paths.ts';
import type { NamedPath } from '../../../runner/template/file-words.ts';
import { InputSelection, type InputFilter } from '../files/filters.ts';
import { fixedPartOf } from './found-paths.ts';
import { undeletableFilesIn, type OldOutput } from './old-output.ts';
import { marksJob } from './path-states.ts';
import { cachedLstat, realPathOrNull } from './trees.ts';
import { unlessUnreachable } from '../../fs/presence.ts';

export interface ProtectedPath {
  readonly path: string;
  /** A description for error messages, such as "an input". */
  readonly what: string;
  /** If true, everything below the path is protected too. */
  readonly isWhole?: boolean;
}

/** The paths that are protected from `--clean` for all items. */
export interface Protected {
  readonly paths: readonly ProtectedPath[];
  /** The `--input` arguments, with the `--include` and `--exclude` patterns. */
  readonly inputs?: InputFilter & { readonly roots: readonly string[] };
  /**
   * Returns a description of an upstream job's result at or below an absolute path, or null if
   * there is none. With `looksAbove`, a result that contains the path counts too.
   */
  readonly earlierResultAt?:
    ((path: string, looksAbove: boolean) => Promise<string | null>) | undefined;
}

/** One item's `--makes` paths (`paths`), and the paths that appear in its command (`named`). */
interface ItemPaths {
  readonly paths: readonly DeclaredPath[];
  readonly named: readonly NamedPath[];
}

const MOVE_ADVICE = 'declare only what the command writes, or move that away if it is old output';

/**
 * Resolves the symbolic links in a path, except in its last component. Returns null if the path
 * does not exist.
 */
const resolveParentLinks = async (path: string): Promise<string | null> => {
  if ((await unlessUnreachable(path, () => cachedLstat(path))) === null) return null;
  if (/^\.{0,2}$/.test(basename(path))) return realPathOrNull(path);
  const parent = await realPathOrNull(dirname(path));
  return parent && join(parent, basename(path));
};

interface Location {
  /** The fully resolved path. */
  readonly target: string | null;
  /** The result of `resolveParentLinks` for the path and for each of its ancestors. */
  readonly way: readonly (string | null)[];
}

/** A cache, because every item checks the same protected paths. */
const locations = new WeakMap<ProtectedPath, Location>();

/** Null if the path is absent. */
const locationOf = async (protectedPath: ProtectedPath): Promise<Location | null> => {
  const known = locations.get(protectedPath);
  if (known !== undefined || (await resolveParentLinks(protectedPath.path)) === null)
    return known ?? null;
  const way = await Promise.all(pathsUpFrom(resolve(protectedPath.path)).map(resolveParentLinks));
  const location = { target: await realPathOrNull(protectedPath.path), way };
  locations.set(protectedPath, location);
  return location;
};

/**
 * Returns the paths in an item's command that `--clean` must leave alone, because they may be
 * inputs. For each path, the first rule that applies decides:
 *
 * 1. A path that the item certainly reads, such as one after `<`, is protected.
 * 2. If this job created the old output, no other path is protected.
 * 3. A path that is one of the item's values, such as a table cell, is protected. The exception is
 *    a value that is also a `--makes` path, when it is unknown who created the old output.
 * 4. Any other path is protected, unless it is a `--makes` path, the `--workdir`, or a file that
 *    the command's script writes.
 */
const protectedPathsOf = ({ named, paths }: ItemPaths, { creator }: OldOutput): ProtectedPath[] =>
  named
    .filter(({ name, place, isRead = false, isValue = false, isWritten = false }) => {
      if (isRead || creator === 'job') return isRead;
      const isDeclared = paths.some(({ path }) => resolve(path) === resolve(name));
      return isValue
        ? !(isDeclared && creator === 'unknown')
        : !(isDeclared || isWritten || place === 'workdir');
    })
    .flatMap(({ name, isRead = false, isValue = false }) => {
      const descriptionIfNotRead = isValue
        ? `which a value of the item names; ${MOVE_ADVICE}`
        : 'which the command names; if that is input, declare only what the command writes, and otherwise that too';
      const what = isRead ? 'which the item reads' : descriptionIfNotRead;
      return [...new Set([name, fixedPartOf(name)])].map((path) => ({ path, what }));
    });

/** `name` is relative to the input directory. */
const wouldBeInput = (name: string, selection: InputSelection): boolean =>
  !/(?:^|\/)\./.test(name) &&
  pathsUpFrom(`/${name}`).every((path, at) => selection.admits(path.slice(1), at > 0));

/**
 * Finds a file in the old output that the user may have meant as an input: it is in an input
 * directory, and the scan skipped it only because it matches `--makes`. Returns null if there is
 * none.
 *
 * Output that the job itself wrote into an input directory also fits that description. If it is
 * unknown who created the old output, stronger evidence is therefore required: the `--makes` path
 * must be a directory that contains the file, and an `--include` pattern must select the file.
 */
const findExcludedInput = async (
  old: OldOutput,
  place: string,
  { inputs }: Protected,
): Promise<string | null> => {
  const { path, tree } = old;
  const mayBeCreated = old.creator === 'unknown';
  if (inputs === undefined || (mayBeCreated && inputs.include.length === 0)) return null;
  for (const root of inputs.roots) {
    const realRoot = await realPathOrNull(root);
    if (realRoot === null || !isAtOrBelow(place, realRoot)) continue;
    const selection = new InputSelection(inputs);
    for (const below of tree.files.keys()) {
      if (mayBeCreated && below === '.') continue;
      if (wouldBeInput(relative(realRoot, join(place, below)), selection)) return join(path, below);
    }
  }
  return null;
};

/**
 * Returns the reason why `--clean` must not delete or move the path, or null if it may. Does not
 * modify anything.
 */
export const findCleanConflict = async (
  old: OldOutput & DeclaredPath,
  item: ItemPaths,
  protection: Protected,
): Promise<string | null> => {
  const { template, path, tree, creator } = old;
  const place = await resolveParentLinks(path);
  if (place === null) return null;
  for (const protectedPath of [...protection.paths, ...protectedPathsOf(item, old)]) {
    const { target = null, way = [] } = (await locationOf(protectedPath)) ?? {};
    if (protectedPath.isWhole === true && isAtOrBelow(place, target ?? protectedPath.path))
      return `--clean would remove ${path} from ${protectedPath.path}, ${protectedPath.what}`;
    // Removing a directory or link on the way to a protected path would make it unreachable too.
    if (way.includes(place) || (target !== null && isAtOrBelow(target, place)))
      return `--clean would remove ${protectedPath.path}, ${protectedPath.what}`;
  }
  if ([...tree.files.keys(), ...tree.directories.keys()].some((name) => marksJob(basename(name))))
    return `--clean would remove the job in ${path}`;
  const isCreated = creator === 'job';
  // The remaining checks protect files that this job did not write, and there are none.
  if (isCreated && undeletableFilesIn(old).length === 0) return null;
  if (old.lacksValues === true && creator === 'user')
    return `--clean: an empty value turns ${template} into ${path}, which this job did not create`;
  for (const absolute of new Set([resolve(path), place])) {
    const result = (await protection.earlierResultAt?.(absolute, !isCreated)) ?? null;
    if (result !== null)
      return `--clean would remove all or part of ${result}; declare only what this step writes`;
  }
  const input = isCreated ? null : await findExcludedInput(old, place, protection);
  return (
    input &&
    `--clean would remove ${input}, which --makes has left out of the inputs; ${MOVE_ADVICE}`
  );
};
