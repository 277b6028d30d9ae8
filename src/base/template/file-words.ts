/** Finds the words and values of an item's command that may be paths. */
import { resolve } from 'node:path';
import type { Environment } from '../records/environment.ts';
import { textOfValues, valuesOf, variablesOf } from '../records/items/values.ts';
import { HOST_PATH_BYTES_MAX } from '../records/limits.ts';
import { isAtOrBelow, tidy } from '../strings/paths.ts';
import { commandExpander, type CommandValues, type NamesFile } from './expansion.ts';
import { declaredPathsOf } from './declared-paths.ts';
import { isResident } from './resident.ts';
import { scriptsIn } from './shell/invocation.ts';
import {
  ASSIGNMENT,
  inDirectory,
  scriptCommands,
  type ScriptCommand,
} from './shell/script-commands.ts';
import { EXPANDED } from './shell/syntax.ts';
import type { CommandSource } from './template.ts';

/** Stands for the directories of an attempt, which are gone afterwards. */
const OF_ATTEMPT = '/dev/null';
/** These are regular files at times, but their sizes and times say nothing. */
const OF_KERNEL = /^\/(?:proc|sys|dev(?!\/shm\/))\//;
/**
 * Matches a word with an extension or a slash, such as `a.txt` or `in/a`. A word that begins with `./`
 * needs an extension, because that slash may come from a `cd`.
 */
const LIKE_PATH = /^(?!.*[\s:*?$\\])(?:.*[^/.]\.[a-z]\w*$|(?!\.\/).*\/)/i;
const ANY_VALUE = 'flockstep-value';

export interface NamedPath {
  /** Absolute, or relative to where the user stands. */
  readonly name: string;
  /** The column or the position in the command. Absent if every item has this word. */
  readonly place?: string;
  /** The word looks like a path. Only then is it recorded while no such file exists. */
  readonly isLikePath: boolean;
  /** The output that the command writes inside this directory, by paths relative to it. */
  readonly outputs: readonly string[];
}

type ItemValues = Omit<CommandValues, 'out' | 'scratch'> & { readonly isDirectory?: boolean };

/** Null if the command does not run, or is a Python worker, which observes its files itself. */
export type FileWords = (values: ItemValues) => NamedPath[] | null;

/** A program without a slash is looked for in PATH. */
const readBy = ({ words, reads }: ScriptCommand, index: number): [string, string][] => {
  const scripts = new Set(scriptsIn(words).map((script) => script.index));
  return [...words, ...reads].flatMap((word, at) => {
    if (scripts.has(at)) return [];
    const isPath = at === 0 ? word.includes('/') : !word.startsWith('-');
    const paths = [...(isPath ? [word] : []), ...(ASSIGNMENT.exec(word)?.slice(2) ?? [])];
    return paths.map((path): [string, string] => [path, `${index}.${at}`]);
  });
};

const writtenBy = ({ words, writes, isGuess }: ScriptCommand): readonly string[] =>
  isGuess === true ? [] : [...(words[0] === 'tee' ? words.slice(1) : []), ...writes];

/** Each word with its place, and the targets that the command writes. */
const wordsFinder = (source: CommandSource, environment: Environment, namesFile: NamesFile) => {
  const expand = commandExpander(source, namesFile);
  const declared = declaredPathsOf(source);
  return (values: ItemValues): { words: [string, string][]; writes: string[] } | null => {
    const path = values.from === undefined ? values.path : OF_ATTEMPT;
    const all = { ...values, path, out: OF_ATTEMPT, scratch: OF_ATTEMPT };
    const expansion = expand(all);
    if ('refusal' in expansion || isResident(expansion.argv)) return null;
    const { argv, directory = '.' } = expansion;
    // A copy of the environment for each item would cost more than the rest of this function.
    const variables = Object.setPrototypeOf(
      variablesOf(values.parameters),
      environment,
    ) as Environment;
    const commands = [
      inDirectory(directory, { words: argv, reads: [], writes: [] }),
      ...scriptCommands(argv, variables, directory),
    ];
    // All values count, because a script can read any of them from its environment. In a later step the
    // values are inherited from the earlier one, so only those in the command's arguments count.
    const used = valuesOf(values.parameters)
      .filter(({ value }) => values.from === undefined || argv.some((word) => word.includes(value)))
      .filter((value) => !('origin' in value));
    const words = used.map(({ name, value }): [string, string] => [value, `{${name}}`]);
    words.push([directory, 'workdir'], ...commands.flatMap(readBy));
    return {
      words,
      writes: [...commands.flatMap(writtenBy), ...declared(all).map((each) => each.path)],
    };
  };
};

/** `here` is the working directory. `further` count as words of every command. */
export const fileWordsOf = (
  source: CommandSource,
  { environment, here }: { readonly environment: Environment; readonly here: string },
  namesFile: NamesFile,
  further: readonly string[] = [],
): FileWords => {
  const find = wordsFinder(source, environment, namesFile);
  const shared = Object.values(source.shared ?? {});
  // Inputs and --workdir make paths absolute, but their records must move with the project.
  const nameOf = (word: string, isOfInput = false): string => {
    const isMadeAbsolute =
      (isOfInput || source.workdir !== undefined) && word.startsWith(`${here}/`);
    return tidy(isMadeAbsolute ? `.${word.slice(here.length)}` : word);
  };
  // Two kinds of path are left out because something else covers them. What `--with` names is compared
  // by its content, and the working directory and its parents hold the job's own results.
  const isCompared = (path: string): boolean =>
    !path.includes(EXPANDED) &&
    !OF_KERNEL.test(path) &&
    Buffer.byteLength(path) <= HOST_PATH_BYTES_MAX &&
    path !== '/' &&
    !isAtOrBelow(here, path) &&
    !shared.some((each) => isAtOrBelow(path, each));
  let constants: ReadonlySet<string> | undefined;
  const constantsOf = ({ parameters, from }: ItemValues): ReadonlySet<string> => {
    const any = parameters?.map(({ name }) => ({ name, value: ANY_VALUE }));
    const values = { id: ANY_VALUE, path: ANY_VALUE, name: ANY_VALUE, from };
    const found = wordsFinder(
      source,
      environment,
      () => false,
    )({ ...values, ...(any && { parameters: any }) });
    return new Set(
      [...further, ...(found?.words ?? []).map(([word]) => word)].map((word) => nameOf(word)),
    );
  };
  return (values) => {
    const found = find(values);
    if (found === null) return null;
    constants ??= constantsOf(values);
    const writes = found.writes.filter((word) => word !== '').map((word) => resolve(here, word));
    const isOfInput = values.from === undefined && textOfValues(values.parameters) === null;
    const input = isOfInput && values.isDirectory === true ? [[values.path, '{}'] as const] : [];
    // An input file has its own record.
    const known = new Set(isOfInput && input.length === 0 ? [resolve(here, values.path)] : []);
    const paths: NamedPath[] = [];
    for (const [word, place] of [
      ...input,
      ...found.words,
      ...further.map((each) => [each, ''] as const),
    ]) {
      const [name, path] = [nameOf(word), resolve(here, word)];
      if (known.has(path) || !isCompared(path) || writes.some((each) => isAtOrBelow(path, each)))
        continue;
      known.add(path);
      const outputs = writes
        .filter((each) => isAtOrBelow(each, path))
        .map((each) => each.slice(path.length + 1));
      const isLikePath = LIKE_PATH.test(word) || place.endsWith('.0');
      if (!constants.has(name))
        paths.push({ name: nameOf(word, isOfInput), place, isLikePath, outputs });
      else if (outputs.length === 0) paths.push({ name, isLikePath, outputs });
    }
    return paths;
  };
};
