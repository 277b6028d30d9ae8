/** Finds the files that a shell script, or a single command, runs, sources and writes. */
import { isAbsolute, join } from 'node:path';
import type { Environment } from '../../../base/records/environment.ts';
import { baseName } from '../../../base/strings/paths.ts';
import {
  PROGRAM_NAME,
  inDirectory,
  scriptCommands,
  type ScriptCommand,
} from '../shell/script-commands.ts';
import { isBuiltin } from '../shell/builtins.ts';
import { isShell } from '../shell/invocation.ts';
import { EXPANDED } from '../shell/syntax.ts';
import { moduleUses, pythonPathOf } from './python-modules.ts';
import { reachableCode } from './shell-branches.ts';
import { mergeUses, type Script, type ScriptUses, type Use } from './uses.ts';

export interface ShellContext {
  readonly environment: Environment;
  /** The directory in which the item's command starts, or EXPANDED if it depends on the item. */
  readonly workdir: string;
}

/** Commands that never run or read the files that they are given. */
const MENTIONS_ONLY =
  /^(?:echo|printf|:|test|\[|rm|chmod|touch|ls|mkdir|cd|dirname|basename|export|local|readonly|declare)$/;
const WRITES_LAST_OPERAND = /^(?:cp|mv|ln|install|rsync)$/;
const PYTHON = /^(?:python[\d.]*|pypy3?)$/;
const LOCATES_ITSELF = /\$\{?(?:0|BASH_SOURCE)/;
const ASSIGNS = /^\w+\+?=/;

const outputsOf = (words: readonly string[]): readonly string[] => {
  const [name = ''] = words;
  if (name === 'tee') return words.slice(1);
  const editsInPlace = name === 'sed' && words.some((word) => word.startsWith('-i'));
  if (editsInPlace || WRITES_LAST_OPERAND.test(name)) return words.slice(-1);
  return words.filter((_, at) => words[at - 1] === '-o' || words[at - 1] === '--output');
};

/**
 * The paths that a word may stand for. `ownDirectory` is given if the script computes its own
 * location, which is then the likely value of an unknown directory, as in `"$here"/tool`.
 */
const pathsOf = (word: string, ownDirectory: string | null): string[] => {
  const path = word.replace(new RegExp(`^(?:\\./)?${EXPANDED}/`), '');
  if (path.includes(EXPANDED)) return [];
  const besideScript = ownDirectory === null || isAbsolute(path) ? [] : [join(ownDirectory, path)];
  return path === word ? [join(word), ...besideScript] : besideScript;
};

/** The module of `python -m NAME`. */
const mainModuleUses = (words: readonly string[], context: ShellContext): Use[] => {
  const python = words.findIndex((word) => PYTHON.test(baseName(word)) || word === EXPANDED);
  const option = words.indexOf('-m', python);
  const options = words.slice(python + 1, option);
  if (python < 0 || option < 0 || !options.every((word) => word.startsWith('-'))) return [];
  // After a `cd`, every operand has been prefixed with the directory, even the module's name.
  const [, directory = '.', name = ''] = /^(?:(.*)\/)?(.*)$/s.exec(words[option + 1] ?? '') ?? [];
  const modulePath = [directory, ...pythonPathOf(context.environment)];
  return moduleUses(`${name}.__main__`, modulePath).map((use) => ({ ...use, words, isMain: true }));
};

const usesOfCommand = (
  command: ScriptCommand,
  ownDirectory: string | null,
  context: ShellContext,
): ScriptUses => {
  const start = command.words.findIndex((word) => !ASSIGNS.test(word));
  const words = start < 0 ? [] : command.words.slice(start);
  const [name = ''] = words;
  const written = [...command.writes, ...outputsOf(words)]
    .flatMap((word) => pathsOf(word, ownDirectory))
    .map((path) => (isAbsolute(path) ? path : `./${path}`));
  if (MENTIONS_ONLY.test(name)) return { uses: [], written };
  const isMain = name !== '.' && name !== 'source';
  const uses = words.flatMap((word, at): Use[] => {
    if (at === 0 && isBuiltin(word, 'bash')) return [];
    if (at === 0 && PROGRAM_NAME.test(word))
      return [{ candidates: [word], isSearched: true, words, isMain: true }];
    if (word === '' || word.startsWith('-')) return [];
    const isShellCode = at === 1 && (!isMain || isShell(baseName(name)));
    const candidates = pathsOf(word, ownDirectory);
    return [{ candidates, words, isMain, ...(isShellCode && { language: 'shell' }) }];
  });
  return { uses: [...uses, ...mainModuleUses(words, context)], written };
};

/** Examines a command line, including the scripts of `sh -c` in it. */
export const commandUses = (words: readonly string[], context: ShellContext): ScriptUses =>
  mergeUses(
    [
      inDirectory(context.workdir, { words, reads: [], writes: [] }),
      ...scriptCommands(words, context.environment, context.workdir),
    ].map((command) => usesOfCommand(command, null, context)),
  );

export const shellUses = (
  script: Script,
  context: ShellContext,
  locatesItself = LOCATES_ITSELF.test(script.source),
): ScriptUses => {
  const words = ['bash', '-c', reachableCode(script)];
  return mergeUses(
    Array.from(scriptCommands(words, context.environment, context.workdir), (command) =>
      usesOfCommand(command, locatesItself ? script.directory : null, context),
    ),
  );
};
