/**
 * Warns about relative paths on the command line that, because of `--workdir`, may not resolve
 * where the user expects.
 */
import { isAbsolute, resolve } from 'node:path';
import { scriptsIn } from '../../runner/template/shell/invocation.ts';
import { namesFile } from '../../host/inputs/named-files.ts';
import { parseValueSources } from '../../base/records/items/combinations.ts';
import { isAtOrBelow } from '../../base/strings/paths.ts';
import { splitOperands } from './groups.ts';
import type { Parsed } from './parse.ts';
import { shellWord, shellWords } from '../../base/strings/words.ts';

/**
 * Whether the word is a relative path that exists from the current directory, and is not a
 * directory.
 */
const isRelativePathOfFile = (word: string): boolean =>
  !isAbsolute(word) && namesFile(word) && !namesFile(`${word}/`);

/**
 * Warns about an argument that names a file relative to the current directory, because the command
 * resolves it against its --workdir instead.
 */
const argumentWarnings = (command: readonly string[]): string[] => {
  const word = command.slice(1).find(isRelativePathOfFile);
  if (word === undefined) return [];
  const shown = shellWord(word);
  return [
    `the command will look for ${shown} in its --workdir; ` +
      `to use the file in the current directory, write "$PWD"/${shown}`,
  ];
};

/**
 * Warns about a relative file name inside a shell script. The warning suggests `--with` rather than
 * `$PWD`, because inside the script `$PWD` is already the --workdir.
 */
const scriptWarnings = (command: readonly string[], withValues: readonly string[]): string[] => {
  const words = scriptsIn(command).flatMap(
    ({ index }) => command[index]?.replaceAll(/>+\s*\S+/g, ' ').split(/[\s;&|<()]+/) ?? [],
  );
  // If the script also refers to the file by another path, it probably copies the file into the
  // --workdir, so do not warn.
  const isCopied = (word: string): boolean => {
    const name = word.replace(/^\.\//, '');
    return [...words, ...withValues].some(
      (other) => other !== word && (other.endsWith(`/${name}`) || other.endsWith(`=${name}`)),
    );
  };
  const word = words.find((each) => isRelativePathOfFile(each) && !isCopied(each));
  if (word === undefined) return [];
  return [
    `the script will look for ${word} in its --workdir; ` +
      `to use the file in the current directory, ` +
      `pass --with NAME=${word} and write {NAME} in the script`,
  ];
};

/**
 * Warns about a `:::` value that names an existing directory but has no trailing slash. `data/` is
 * converted to an absolute path, but `data` is passed unchanged, so the command would not find it
 * from its --workdir.
 */
const valueWarnings = (combinations: readonly string[], hasHeader: boolean): string[] => {
  const value = parseValueSources(combinations)
    .flatMap(({ from }) => ('words' in from ? from.words.slice(hasHeader ? 1 : 0) : []))
    .find((each) => /^[^/]+$/.test(each) && namesFile(`${each}/`));
  if (value === undefined) return [];
  const shown = shellWord(value);
  return [
    `the value ${shown} names a directory but is passed as plain text, ` +
      `so the command will look for it in its --workdir; ` +
      `to pass the absolute path, write ${shown}/`,
  ];
};

/**
 * Warns about a relative --makes path, such as `result.txt`, that the user probably expects inside
 * --workdir, although it is resolved from the current directory. Only paths without a placeholder
 * need the warning: flockstep treats them as logs shared by all items, and does not fail an item if
 * they are missing, so the mistake would go unnoticed.
 */
const makesWarnings = (
  makes: readonly string[],
  workdir: string,
  placeholderStart: string,
): string[] => {
  const path = makes.find(
    (each) =>
      !each.includes(placeholderStart) &&
      !isAbsolute(each) &&
      !isAtOrBelow(resolve(each), resolve(workdir)) &&
      !namesFile(each),
  );
  if (path === undefined || workdir.startsWith('{scratch}')) return [];
  const suggestedPath = shellWords([`${workdir.replace(/\/+$/, '')}/${path}`]);
  return [
    `--makes ${path} is relative to the current directory; for a path in --workdir, write --makes ${suggestedPath}`,
  ];
};

export const workdirWarnings = (parsed: Parsed): string[] => {
  const { workdir, quiet, header, makes = [], placeholder = '{' } = parsed.values;
  if (workdir === undefined || quiet === true || resolve(workdir) === resolve()) return [];
  const { command, combinations } = splitOperands(parsed);
  const isTemporary = /^\{(?:out|scratch)\}/.test(workdir);
  return [
    ...argumentWarnings(command),
    ...scriptWarnings(command, [parsed.values.with ?? []].flat()),
    ...(isTemporary ? valueWarnings(combinations, header !== undefined) : []),
    ...makesWarnings([makes].flat(), workdir, placeholder),
  ];
};
