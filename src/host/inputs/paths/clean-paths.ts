/** `--clean`: removes an item's declared paths before its attempt, unless one of them has more than output. */
import { readdir, realpath, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { errnoOf } from '../../../base/errors/errors.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { isAtOrBelow, pathsUpFrom } from '../../../base/strings/paths.ts';
import type { DeclaredPath } from '../../../base/template/declared-paths.ts';
import type { NamedPath } from '../../../base/template/file-words.ts';
import { EXPANDED } from '../../../base/template/shell/syntax.ts';
import { lstatAsync } from '../../fs/input-calls.ts';
import { marksJob } from './path-states.ts';

export interface Kept {
  readonly path: string;
  /** Such as "an input". */
  readonly what: string;
  /** No declared path may lie below it either. */
  readonly isWhole?: boolean;
}

const realOf = (path: string): Promise<string | null> =>
  realpath(bytesOfText(path), 'buffer').then(textOfBytes, onFailure(null));

/** Where the name itself is, whether or not it is a link. Null if there is no such name. */
const placeOf = async (path: string): Promise<string | null> => {
  if ((await lstatAsync(bytesOfText(path)).catch(onFailure(null))) === null) return null;
  if (/^\.{0,2}$/.test(basename(path))) return realOf(path);
  const folder = await realOf(dirname(path));
  return folder && join(folder, basename(path));
};

/** Whether removing `place` would remove the path, its target, or a link on the way to it. */
const removes = async (place: string, path: string): Promise<boolean> => {
  const target = await realOf(path);
  if (target !== null && isAtOrBelow(target, place)) return true;
  if ((await placeOf(path)) === null) return false;
  for (const at of pathsUpFrom(resolve(path))) if ((await placeOf(at)) === place) return true;
  return false;
};

const holdsJob = async (directory: string): Promise<boolean> => {
  const options = { encoding: 'buffer', withFileTypes: true } as const;
  const entries = await readdir(bytesOfText(directory), options).catch(onFailure([]));
  for (const entry of entries) {
    const name = textOfBytes(entry.name);
    if (marksJob(name) || (entry.isDirectory() && (await holdsJob(`${directory}/${name}`))))
      return true;
  }
  return false;
};

/** For a name with a wildcard or a computed part: the directory in which its files lie. */
const fixedPartOf = (name: string): string => {
  const open = Array.from(name).findIndex((character) => `*?[${EXPANDED}`.includes(character));
  return open < 0 ? name : dirname(`${Array.from(name).slice(0, open).join('')}x`);
};

/**
 * A word that equals a declared path is the command's output. A word below it may be an input, unless the
 * script writes it or it is declared too.
 */
const keptOf = (named: readonly NamedPath[], paths: readonly DeclaredPath[]): Kept[] =>
  named
    .filter(({ name, place, isRead = false, isWritten = false }) => {
      const isDeclared = paths.some(({ path }) => resolve(path) === resolve(name));
      return isRead || !(isDeclared || isWritten || place === 'workdir');
    })
    .flatMap(({ name, isRead }) =>
      [...new Set([name, fixedPartOf(name)])].map((path) => ({ path, isRead })),
    )
    .map(({ path, isRead }) => ({
      path,
      what:
        isRead === true
          ? 'which the item reads'
          : 'which the command names; if that is output, declare it too',
    }));

const ownOf = (paths: readonly DeclaredPath[]): DeclaredPath[] =>
  paths.filter(({ kind }) => kind === 'own');

/** Null if all of the item's paths may be removed. It removes nothing. */
export const whyNotCleaned = async (
  paths: readonly DeclaredPath[],
  named: readonly NamedPath[],
  ofLine: readonly Kept[],
): Promise<string | null> => {
  for (const { template, path, isAstray } of ownOf(paths)) {
    if (isAstray === true)
      return `--clean: a value turns ${template} into ${path}, which is not the item's own`;
    const place = await placeOf(path);
    if (place === null) continue;
    for (const { path: kept, what, isWhole } of [...ofLine, ...keptOf(named, paths)]) {
      const isInside = isWhole === true && isAtOrBelow(place, (await realOf(kept)) ?? kept);
      if (isInside) return `--clean would remove ${path} from ${kept}, ${what}`;
      if (await removes(place, kept)) return `--clean would remove ${kept}, ${what}`;
    }
    const isDirectory = (
      await lstatAsync(bytesOfText(place)).catch(onFailure(null))
    )?.isDirectory();
    if (isDirectory === true && (await holdsJob(place)))
      return `--clean would remove the job in ${path}`;
  }
  return null;
};

/** Removes a link, and not its target. Resolves to the reason of a failure. */
export const removeDeclared = async (paths: readonly DeclaredPath[]): Promise<string | null> => {
  for (const { path } of ownOf(paths))
    try {
      await rm(bytesOfText(path), { recursive: true, force: true });
    } catch (error) {
      const errno = errnoOf(error);
      if (errno === undefined) throw error;
      return `--clean cannot remove ${path}: ${errno}`;
    }
  return null;
};
