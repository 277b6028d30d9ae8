/**
 * Lists the commands inside a command line's shell scripts. It tracks `cd`, so that their paths are
 * relative to the initial working directory.
 */
import { isAbsolute, join } from 'node:path';
import type { Environment } from '../../../base/records/environment.ts';
import { DECLARE } from './builtins.ts';
import { scriptsIn } from './invocation.ts';
import { Scanner } from './scanner.ts';
import { EXPANDED, type Command, type Word } from './syntax.ts';
import { WorkingDirectory } from './working-directory.ts';

/** The first operand of these programs is a script, whatever its name. */
export const INTERPRETER =
  /^(?:(?:ba|da|z|k)?sh|python[\d.]*|perl|ruby|node|Rscript|julia|lua|tclsh|php)$/;

/** Matches a bare program name, which the shell looks up in PATH. */
export const PROGRAM_NAME = /^\w[\w.+-]*$/;

/** Builtins, keywords and module commands, which are not programs in PATH. */
const SHELL_COMMANDS: ReadonlySet<string> = new Set([
  ...'cd exit export set unset shift read eval exec for case esac trap wait source'.split(' '),
  ...'return local break continue command umask ulimit pushd popd module ml'.split(' '),
]);

/**
 * Returns the definition of an exported Bash function. Bash stores it in the variable
 * `BASH_FUNC_NAME%%`, or `BASH_FUNC_NAME()` in Red Hat's builds of Bash 4. Names in SHELL_COMMANDS
 * are ignored, because the text of functions such as Lmod's `module` differs between hosts.
 */
export const exportedFunction = (name: string, environment: Environment): string | undefined =>
  SHELL_COMMANDS.has(name)
    ? undefined
    : (environment[`BASH_FUNC_${name}%%`] ?? environment[`BASH_FUNC_${name}()`]);

export interface ScriptCommand {
  readonly words: readonly string[];
  /** The targets of its input and output redirections, respectively. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The `writes` that overwrite the file rather than append to it. */
  readonly replaces?: readonly string[];
  /**
   * After a `cd`, a script may return to an earlier directory in ways that are not tracked, such as
   * the end of a function. Each later command is then listed again for every earlier directory.
   * This flag marks those extra copies.
   */
  readonly isGuess?: boolean;
}

/** A command whose paths are as the script wrote them, relative to `directory`. */
export interface PlacedCommand extends ScriptCommand {
  readonly directory: string;
  /** The text of its here-document. */
  readonly document?: string | undefined;
}

/** A longer value is no path, and repeated substitution could double its length on every line. */
const VALUE_LENGTH_MAX = 4096;
const VARIABLE = /\$(?:(\d|\w+)|\{(\w+)\}|\((pwd)\))/g;
/** Matches constructs with which a script may return to a previous directory. */
const RETURNS_TO_DIRECTORY = /[(`]|\bpopd\b|\bcd +-(?!\w)|pwd/i;
/** Matches constructs after which `$1` may no longer be the script's first argument. */
export const SHIFTS = /\bshift\b|\bset\b[^;\n]{0,256} --|\( *\)|\bfunction\b/;

/** Words that may precede the name of a function in its call. */
const BEFORE_COMMAND = /^(?:\w+=|time$)/;

/** The value of a word after expanding `~` and any variables with known values. */
const valueOf = ({ text, value }: Word, variable: (name: string) => string | undefined): string => {
  if (!value.includes(EXPANDED) && !text.startsWith('~/')) return value;
  const names = Array.from(text.matchAll(VARIABLE), (match) => match.slice(1).join(''));
  const arePlain =
    names.length === value.split(EXPANDED).length - 1 &&
    !/[$`]/.test(text.replaceAll(VARIABLE, ''));
  const known = arePlain
    ? value.replaceAll(EXPANDED, () => variable(names.shift() ?? '') ?? EXPANDED)
    : value;
  return text.startsWith('~/') ? `${variable('HOME') ?? EXPANDED}${known.slice(1)}` : known;
};

/** `--ref=FILE` and `ref=FILE`. */
export const ASSIGNMENT = /^([\w.-]+=)(.+)$/s;

/**
 * Prefixes a relative path, or the value in `option=path`, with `directory`. Options and absolute
 * paths are unchanged.
 */
const prefixDirectory = (directory: string, word: string): string => {
  if (directory === '.') return word;
  const [, option = '', path = word] = ASSIGNMENT.exec(word) ?? [];
  if (/^[-/]/.test(path)) return word;
  return `${option}${isAbsolute(directory) ? '' : './'}${join(directory, path)}`;
};

/**
 * Rewrites the paths of a command that runs in `directory`, so that they are relative to the
 * initial working directory.
 */
export const inDirectory = (
  directory: string,
  { words, reads, writes, replaces = [] }: ScriptCommand,
): ScriptCommand => ({
  words: words.map((word, at) => {
    const isFile = word.includes('/') || (at > 0 && !INTERPRETER.test(word));
    return isFile ? prefixDirectory(directory, word) : word;
  }),
  reads: reads.map((path) => prefixDirectory(directory, path)),
  writes: writes.map((path) => prefixDirectory(directory, path)),
  replaces: replaces.map((path) => prefixDirectory(directory, path)),
});

const expandCommand = (
  { words, redirections }: Command,
  variable: (name: string) => string | undefined,
): Omit<PlacedCommand, 'directory'> => {
  const targetsOf = (operators: RegExp): string[] =>
    redirections
      .filter(({ operator }) => operators.test(operator))
      .map(({ target }) => valueOf(target, variable));
  return {
    words: words.map((word) => valueOf(word, variable)),
    reads: targetsOf(/^<$/),
    writes: targetsOf(/>(?!&)/),
    replaces: targetsOf(/^&?>\|?$/),
    document: redirections.find(({ operator }) => operator === '<<')?.target.value,
  };
};

/**
 * Yields the commands of each script, including those in the exported functions that it calls.
 * `start` is the directory in which the scripts start. `callers` lists the functions being
 * expanded, to prevent infinite recursion.
 */
export function* placedCommands(
  words: readonly string[],
  environment: Environment,
  start = '.',
  callers: readonly string[] = [],
): Generator<PlacedCommand> {
  for (const { index, shell } of scriptsIn(words)) {
    const script = words[index] ?? '';
    const scanner = new Scanner(script, shell);
    scanner.scan();
    const assigned = new Map(['PWD', 'pwd', 'OLDPWD'].map((name) => [name, '.']));
    const positionalParameters = SHIFTS.test(script) ? [] : words.slice(index + 1);
    const variable = (name: string): string | undefined =>
      assigned.get(name) ?? positionalParameters[Number(name)] ?? environment[name];
    const mayReturn = RETURNS_TO_DIRECTORY.test(script);
    const workingDirectory = new WorkingDirectory(start);
    for (const [at, command] of scanner.commands.entries()) {
      const directory = workingDirectory.at(at);
      const found = expandCommand(command, variable);
      const values = found.words;
      const [first = '', next = EXPANDED] = values.filter((value) => !value.startsWith('-'));
      const [, name, text] = /^(\w+)=(.*)$/s.exec(DECLARE.has(first) ? next : first) ?? [];
      if (name !== undefined && text !== undefined)
        assigned.set(name, text.length > VALUE_LENGTH_MAX ? EXPANDED : text);
      yield { ...found, directory };
      for (const other of mayReturn ? workingDirectory.earlier : [])
        if (other !== directory) yield { ...found, directory: other, isGuess: true };
      yield* placedCommands(values, environment, directory, callers);
      const call = values.slice(values.findIndex((value) => !BEFORE_COMMAND.test(value)));
      const [callee = ''] = call;
      const body = callers.includes(callee) ? undefined : exportedFunction(callee, environment);
      if (body !== undefined) {
        const variables = Object.setPrototypeOf(
          Object.fromEntries(assigned),
          environment,
        ) as Environment;
        yield* placedCommands(
          ['bash', '-c', body.slice('()'.length), ...call],
          variables,
          directory,
          [...callers, callee],
        );
      }
      workingDirectory.follow(values, scanner.subshellEnds.get(command));
    }
  }
}

/** Like `placedCommands`, with paths that are relative to the initial working directory. */
export function* scriptCommands(
  words: readonly string[],
  environment: Environment,
  start = '.',
): Generator<ScriptCommand> {
  for (const command of placedCommands(words, environment, start)) {
    const rewritten = inDirectory(command.directory, command);
    yield command.isGuess === true ? { ...rewritten, isGuess: true } : rewritten;
  }
}

/** The names that these commands look up as programs or functions. */
export const commandNames = (commands: Iterable<ScriptCommand>): string[] =>
  Array.from(commands, ({ words: [name = ''] }) => name).filter(
    (name) => PROGRAM_NAME.test(name) && !SHELL_COMMANDS.has(name),
  );
