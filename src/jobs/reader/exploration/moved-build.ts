/**
 * Finds an exploration's coverage build after the user has moved it together with the output
 * directory, which invalidates the absolute paths that the job recorded.
 */
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';

/** A path in an option such as --rules=/a/b, or in a list such as that of LD_LIBRARY_PATH. */
const INNER_PATH = /(?<=[=:,])\/[^=:,]+|(?<=")\/[^"]+|(?<=')\/[^']+/g;

const exists = (path: string): boolean => existsSync(bytesOfText(path));

/** Returns whichever of the build's programs and working directory do not exist on this host. */
export const missingPathsOf = ({ argv, sanitizerArgv, directory }: CoverageBuild): string[] =>
  [argv[0], sanitizerArgv?.[0], directory].flatMap((path) =>
    path === undefined || exists(path) ? [] : [path],
  );

/**
 * Relocates the build if one of its programs or its working directory is missing. Each path is
 * resolved at the same position relative to the new output directory, and replaced if something
 * exists there.
 */
export const relocateBuild = (build: CoverageBuild, output: string): CoverageBuild => {
  const { argv, sanitizerArgv, directory, variables, output: formerOutput } = build;
  if (formerOutput === undefined) return build;
  const moved = (path: string): string => {
    const now = resolve(output, relative(formerOutput, path)) + (/.\/$/.test(path) ? '/' : '');
    return exists(now) ? now : path;
  };
  if (missingPathsOf(build).every((path) => moved(path) === path)) return build;
  const movedIn = (word: string): string =>
    word.startsWith('/') ? moved(word) : word.replaceAll(INNER_PATH, moved);
  return {
    ...build,
    argv: argv.map(movedIn),
    ...(sanitizerArgv && { sanitizerArgv: sanitizerArgv.map(movedIn) }),
    ...(directory !== undefined && { directory: moved(directory) }),
    ...(variables && { variables: variables.map(movedIn) }),
  };
};
