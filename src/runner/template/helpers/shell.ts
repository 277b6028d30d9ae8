/** Finds the files that a shell script, or a single command, runs, sources and writes. */
import { isAbsolute, join } from 'node:path';
import { groupBy } from '../../../base/records/collections.ts';
import type { Environment } from '../../../base/records/environment.ts';
import { isBuiltin } from '../shell/builtins.ts';
import {
  PROGRAM_NAME,
  SHIFTS,
  placedCommands,
  type PlacedCommand,
} from '../shell/script-commands.ts';
import { EXPANDED } from '../shell/syntax.ts';
import { interpretedIn } from './interpreters.ts';
import { moduleUses, pythonPathOf } from './python-modules.ts';
import { reachableCode } from './shell-branches.ts';
import {
  mergeUses,
  type Script,
  type ScriptUses,
  type SearchedDirectory,
  type Use,
} from './uses.ts';

export interface ShellContext {
  readonly environment: Environment;
  /** The directory in which the item's command starts, or EXPANDED if it depends on the item. */
  readonly workdir: string;
}

/** Returns the paths that a word may stand for, the most likely first. */
type PathsOf = (word: string) => string[];

/** Commands that never run or read the files that they are given. */
const MENTIONS_ONLY =
  /^(?:echo|printf|:|test|\[|rm|chmod|touch|ls|mkdir|cd|dirname|basename|export|local|readonly|declare)$/;
const WRITES_LAST_OPERAND = /^(?:cp|mv|ln|install|rsync)$/;
const LOCATES_ITSELF = /\$\{?(?:0|BASH_SOURCE)/;
/** Matches the usual ways in which a script in `bin` finds the root of its project. */
const LOCATES_PARENT = /\/\.\.["')\s]|dirname[ "$(]+dirname/;
const UNKNOWN_DIRECTORY = new RegExp(`^${EXPANDED}(?:/|$)`);
const ASSIGNS = /^(\w+)\+?=(.*)/s;
/** A long command lists data rather than code, and each word would keep a copy of the rest. */
const ARGUMENTS_MAX = 32;

/**
 * `ownDirectories` is not empty if the script computes its own location, which is then the likely
 * value of an unknown directory, as in `"$here"/tool`.
 */
const pathFinder =
  (directory: string, ownDirectories: readonly string[]): PathsOf =>
  (word) => {
    const isPlaced = isAbsolute(word) || word.startsWith(EXPANDED);
    const given = isPlaced ? word : join(directory, word);
    const path = given.replace(UNKNOWN_DIRECTORY, '');
    if (path.includes(EXPANDED)) return [];
    const besideScript = isAbsolute(path) ? [] : ownDirectories.map((own) => join(own, path));
    return path === given ? [join(path), ...besideScript] : besideScript;
  };

const outputsOf = (words: readonly string[]): readonly string[] => {
  const [name = ''] = words;
  if (name === 'tee') return words.slice(1);
  const editsInPlace = name === 'sed' && words.some((word) => word.startsWith('-i'));
  // With `-t DIRECTORY`, and in `ln -s FILE`, the last operand is a source.
  const hasTarget = !words.includes('-t') && words.filter((word) => word[0] !== '-').length > 2;
  if (editsInPlace || (WRITES_LAST_OPERAND.test(name) && hasTarget)) return words.slice(-1);
  return words.filter((_, at) => words[at - 1] === '-o' || words[at - 1] === '--output');
};

/** A target with an unknown directory is left out: `cp fit.py "$out"/fit.py` writes no helper. */
const writtenBy = (command: PlacedCommand, words: readonly string[]): string[] =>
  [...command.writes, ...outputsOf(words)]
    .map((word) => (isAbsolute(word) ? word : `./${join(command.directory, word)}`))
    .filter((path) => command.isGuess !== true && !path.includes(EXPANDED));

const searchedBy = ({ words }: PlacedCommand, pathsOf: PathsOf): SearchedDirectory[] =>
  words.flatMap((word) => {
    const [, variable, value = ''] = ASSIGNS.exec(word) ?? [];
    if (variable !== 'PATH' && variable !== 'PYTHONPATH') return [];
    const paths = [...new Set(value.split(':'))].filter((entry) => entry !== '');
    return paths.flatMap(pathsOf).map((path) => ({ variable, path }));
  });

/** The words after any assignments. A variable or `eval` may hold several, as in `$RUN data`. */
const commandWordsOf = ({ words }: PlacedCommand): readonly string[] => {
  const start = words.findIndex((word) => !ASSIGNS.test(word));
  const [name, ...operands] = start < 0 ? [] : words.slice(start);
  if (name === undefined) return [];
  if (name === 'eval') return operands.flatMap((word) => word.split(/[\s;&|"']+/));
  return [...(/^[^\s/]+\s/.test(name) ? name.split(/\s+/) : [name]), ...operands];
};

const usesOfCommand = (
  command: PlacedCommand,
  ownDirectories: readonly string[],
  { environment }: ShellContext,
): ScriptUses => {
  const { directory, document } = command;
  const pathsOf = pathFinder(directory, ownDirectories);
  const words = commandWordsOf(command);
  const effects = { written: writtenBy(command, words), searched: searchedBy(command, pathsOf) };
  const [name = ''] = words;
  if (MENTIONS_ONLY.test(name)) return effects;
  const argsAfter = (at: number): string[] => words.slice(at + 1, at + 1 + ARGUMENTS_MAX);
  if (name === '.' || name === 'source')
    return { uses: [{ candidates: pathsOf(words[1] ?? ''), language: 'shell', args: [] }] };
  const code = interpretedIn(words);
  const uses = words.flatMap((word, at): Use[] => {
    const run = { args: argsAfter(at), isMain: true };
    if (at === 0 && isBuiltin(word, 'bash')) return [];
    if (at === 0 && PROGRAM_NAME.test(word))
      return [{ ...run, candidates: [word], isSearched: true }];
    if (word === '' || word.startsWith('-') || (at === code?.at && code.kind === 'code')) return [];
    if (at !== code?.at) return [{ ...run, candidates: pathsOf(word) }];
    if (code.kind === 'file')
      return [{ ...run, candidates: pathsOf(word), language: code.language }];
    const modulePath = [...pathsOf('.'), ...pythonPathOf(environment)];
    return moduleUses(`${word}.__main__`, modulePath).map((use) => ({ ...use, ...run }));
  });
  if (code?.kind === 'input')
    for (const word of command.reads)
      uses.push({ candidates: pathsOf(word), language: code.language, args: [], isMain: true });
  // The script of `sh -c` is among the commands already.
  const isInline = code?.kind === 'code' && code.language !== 'shell';
  const source = code?.kind === 'input' ? document : isInline ? words[code.at] : undefined;
  const inline =
    code && source !== undefined ? [{ language: code.language, source, directory }] : [];
  return { ...effects, uses, inline };
};

/** The values of variables that have several, as in `if …; then FIT=a.py; else FIT=b.py; fi`. */
const alternativesIn = (commands: readonly PlacedCommand[]): PlacedCommand[] => {
  const assignments = commands.flatMap((command) => {
    const [, name, value] = ASSIGNS.exec(command.words.at(-1) ?? '') ?? [];
    return value === undefined || command.isGuess === true ? [] : { command, name, value };
  });
  return [...groupBy(assignments, ({ name }) => name).values()]
    .filter((all) => all.length > 1)
    .flat()
    .map(({ command, value }) => ({ ...command, words: ['env', ...value.split(/\s+/)] }));
};

const usesOfAll = (
  commands: readonly PlacedCommand[],
  ownDirectories: readonly string[],
  context: ShellContext,
): ScriptUses =>
  mergeUses(
    [...commands, ...alternativesIn(commands)].map((command) =>
      usesOfCommand(command, ownDirectories, context),
    ),
  );

/** Examines a command line, including the scripts of `sh -c` in it. */
export const commandUses = (words: readonly string[], context: ShellContext): ScriptUses => {
  const { environment, workdir } = context;
  const [program = '', ...args] = words;
  const own = { words, reads: [], writes: [], directory: workdir };
  return mergeUses([
    // The program itself is not relative to `--workdir`.
    { uses: program.includes('/') ? [{ candidates: [join(program)], args, isMain: true }] : [] },
    usesOfAll([own, ...placedCommands(words, environment, workdir)], [], context),
  ]);
};

export const shellUses = (
  script: Script,
  context: ShellContext,
  locatesItself = LOCATES_ITSELF.test(script.source),
): ScriptUses => {
  const { source, directory, args } = script;
  const code = reachableCode(script);
  // The first argument is spelled out, so that a wrapper passes on the name of a step.
  const forwarding = SHIFTS.test(code) ? code : code.replaceAll(' "$@"', ' "$1" "$@"');
  const words = ['bash', '-c', forwarding, context.environment['0'] ?? EXPANDED, ...args];
  const parent = LOCATES_PARENT.test(source) ? [join(directory, '..')] : [];
  const commands = [...placedCommands(words, context.environment, context.workdir)];
  return usesOfAll(commands, locatesItself ? [directory, ...parent] : [], context);
};
