/**
 * Lists the words and values of an item's command that may be paths, and the paths that it writes.
 */
import type { Environment } from '../../base/records/environment.ts';
import { valuesOf, itemVariablesOf } from '../../base/records/items/values.ts';
import { declaredPathsOf } from './declared-paths.ts';
import { commandExpander, type CommandValues, type NamesFile } from './expansion.ts';
import { isResident } from './resident.ts';
import { scriptsIn } from './shell/invocation.ts';
import {
  ASSIGNMENT,
  inDirectory,
  PROGRAM_NAME,
  scriptCommands,
  type ScriptCommand,
} from './shell/script-commands.ts';
import type { CommandSource } from './template.ts';

/**
 * Substituted for an attempt's temporary directories, such as {out}, which no longer exist after
 * the attempt.
 */
const ATTEMPT_DIRECTORY_STUB = '/dev/null';

export interface PathCandidate {
  readonly text: string;
  /**
   * Where the text comes from: `{name}` for a column, `workdir`, or `C.W` for word W of command C.
   * Command 0 is the command line itself, and the rest are the commands in its scripts.
   */
  readonly place: string;
  /**
   * How the command uses the text, if that is known:
   * - `read`: it redirects standard input from it.
   * - `value`: it is one of the item's values, and so could be either input or output.
   * - `program`: it is a program name to be looked up in PATH.
   * - `mkdir`: it is an argument of `mkdir`.
   */
  readonly role?: 'read' | 'value' | 'program' | 'mkdir' | undefined;
}

export interface CommandWords {
  readonly words: readonly PathCandidate[];
  /** The targets of output redirections and the arguments of `tee`. */
  readonly written: readonly string[];
  /** The `written` paths that the command overwrites rather than appends to. */
  readonly replaced: readonly string[];
  /** The expanded `--makes` paths. */
  readonly declared: readonly string[];
  /** The `declared` paths that have no placeholder, and so are shared by all items. */
  readonly common: readonly string[];
}

export type ItemValues = Omit<CommandValues, 'out' | 'scratch'> & {
  /** The item's input is a directory. */
  readonly isDirectory?: boolean;
};

/** `at` is an index into the command's words followed by the files that it reads with `<`. */
const roleOf = ({ words }: ScriptCommand, at: number): PathCandidate['role'] => {
  if (at >= words.length) return 'read';
  return at > 0 && words[0] === 'mkdir' ? 'mkdir' : undefined;
};

/** Lists the words of a command that may be paths. `index` is the command's number in `place`. */
const pathCandidatesOf = (command: ScriptCommand, index: number): PathCandidate[] => {
  const scripts = new Set(scriptsIn(command.words).map((script) => script.index));
  return [...command.words, ...command.reads].flatMap((word, at): PathCandidate[] => {
    const isLoopHeader = command.words[0] === 'for' && at < 3;
    if (scripts.has(at) || isLoopHeader) return [];
    const place = `${index}.${at}`;
    if (at === 0 && PROGRAM_NAME.test(word)) return [{ text: word, place, role: 'program' }];
    const isPath = at === 0 ? /^[^=]*\//.test(word) : !word.startsWith('-');
    const paths = [...(isPath ? [word] : []), ...(ASSIGNMENT.exec(word)?.slice(2) ?? [])];
    return paths.map((text) => ({ text, place, role: roleOf(command, at) }));
  });
};

const writtenBy = ({ words, writes, isGuess }: ScriptCommand): readonly string[] =>
  isGuess === true ? [] : [...(words[0] === 'tee' ? words.slice(1) : []), ...writes];

const APPENDS = /^-\w*a|^--append$/;

const replacedBy = ({ words, replaces = [], isGuess }: ScriptCommand): readonly string[] => {
  if (isGuess === true) return [];
  const isReplacingTee = words[0] === 'tee' && !words.some((word) => APPENDS.test(word));
  return [
    ...(isReplacingTee ? words.slice(1).filter((word) => !word.startsWith('-')) : []),
    ...replaces,
  ];
};

/**
 * Commands that take a lock or test a condition. A script may use them to ensure that only one item
 * writes a shared file. If a script contains one, `replaced` is left empty, so that the run
 * is not refused.
 */
const GUARDS: ReadonlySet<string | undefined> = new Set(['flock', 'test', '[', '[[']);
const isGuard = ({ words }: ScriptCommand): boolean => GUARDS.has(words[0]);
/** The keywords with the same effect, which the scanner does not list as commands. */
const BRANCHES = /(?:^|[\s;(&|])(?:if|case)\s/;

/**
 * Returns a function that lists an item's candidate paths, each with its position in the command,
 * and the paths that the command writes. That function returns null if the command cannot be
 * expanded, or runs in a persistent Python worker.
 */
export const wordsFinder = (
  source: CommandSource,
  environment: Environment,
  namesFile: NamesFile,
) => {
  const expand = commandExpander(source, namesFile);
  const declared = declaredPathsOf(source);
  const hasBranches = source.command.some((word) => BRANCHES.test(word));
  return (values: ItemValues): CommandWords | null => {
    const path = values.from === undefined ? values.path : ATTEMPT_DIRECTORY_STUB;
    const stubbedValues = {
      ...values,
      path,
      out: ATTEMPT_DIRECTORY_STUB,
      scratch: ATTEMPT_DIRECTORY_STUB,
    };
    const expansion = expand(stubbedValues);
    if ('refusal' in expansion || isResident(expansion.argv)) return null;
    const { argv, directory = '.' } = expansion;
    // Inherit through the prototype, because copying the environment for each item would cost more
    // than the rest of this function.
    const variables = Object.setPrototypeOf(
      {
        ...itemVariablesOf(values.parameters),
        FLOCKSTEP_OUT: ATTEMPT_DIRECTORY_STUB,
        FLOCKSTEP_SCRATCH: ATTEMPT_DIRECTORY_STUB,
      },
      environment,
    ) as Environment;
    const commands = [
      inDirectory(directory, { words: argv, reads: [], writes: [] }),
      ...scriptCommands(argv, variables, directory),
    ];
    // Each of the item's values may be a path, even if no placeholder uses it, because a script can
    // read it from the environment. Items from an upstream job (`--from`) are an exception: their
    // values are inherited, so only those that appear in the command's arguments count.
    const used = valuesOf(values.parameters)
      .filter(({ value }) => values.from === undefined || argv.some((word) => word.includes(value)))
      .filter((value) => !('origin' in value));
    const words = used.map(({ name, value }): PathCandidate => ({
      text: value,
      place: `{${name}}`,
      role: 'value',
    }));
    if (directory !== '.') words.push({ text: directory, place: 'workdir' });
    const isNonEmpty = (text: string): boolean => text !== '';
    const paths = declared(stubbedValues).filter((each) => isNonEmpty(each.path));
    return {
      words: [...words, ...commands.flatMap(pathCandidatesOf)].filter(({ text }) =>
        isNonEmpty(text),
      ),
      written: commands.flatMap(writtenBy).filter(isNonEmpty),
      replaced: hasBranches || commands.some(isGuard) ? [] : commands.flatMap(replacedBy),
      declared: paths.map((each) => each.path),
      common: paths.filter(({ kind }) => kind === 'common').map((each) => each.path),
    };
  };
};
