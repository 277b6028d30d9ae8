/** Finds the words and values of an item's command that may be paths. */
import { resolve } from 'node:path';
import type { Environment } from '../records/environment.ts';
import { textOfValues, valuesOf, variablesOf } from '../records/items/values.ts';
import { HOST_PATH_BYTES_MAX } from '../records/limits.ts';
import { isAtOrBelow, tidy } from '../strings/paths.ts';
import { commandExpander, type CommandValues, type NamesFile } from './expansion.ts';
import { declaredPathsOf } from './declared-paths.ts';
import { patternsFor, type OutputPattern } from './output-patterns.ts';
import { isResident } from './resident.ts';
import { scriptsIn } from './shell/invocation.ts';
import {
  ASSIGNMENT,
  inDirectory,
  PROGRAM_NAME,
  scriptCommands,
  type ScriptCommand,
} from './shell/script-commands.ts';
import { EXPANDED } from './shell/syntax.ts';
import type { CommandSource } from './template.ts';

/** Stands for the directories of an attempt, which are gone afterwards. */
const OF_ATTEMPT = '/dev/null';
/** These are regular files at times, but their sizes and times say nothing. */
const OF_KERNEL = /^\/(?:proc|sys|dev(?!\/shm\/))\//;
/** These hold nothing that a user could edit. */
const OF_NO_CONTENT = /^\/(?:$|dev\/(?:null|zero|u?random|tty|std(?:in|out|err)|fd)(?:\/|$))/;
/**
 * Matches a word with an extension or a slash, such as `a.txt` or `in/a`. A word that begins with `./`
 * needs an extension, because that slash may come from a `cd`.
 */
const LIKE_PATH = /^(?!.*[\s:*?$\\])(?:.*[^/.]\.[a-z]\w*$|(?!\.\/).*\/)/i;
const ANY_VALUE = 'flockstep-value';
const UNKNOWN_TEXT = new RegExp(`${ANY_VALUE}|${EXPANDED}`);

/** Why the line alone shows that an attempt need not record a path. */
export type Exemption =
  /** The item's input file, and what `--with` names, are compared by their content. */
  | 'input'
  | 'shared'
  /** It is at or below a path of `--makes`, or the target of a redirection, `tee` or `mkdir`. */
  | 'declared'
  | 'written'
  /** The working directory and its parents hold the job's own results. */
  | 'working-directory'
  | 'kernel'
  /** The script computes a part of the word. */
  | 'expanded'
  /** It is a program in PATH, which differs from item to item. */
  | 'searched';

export interface NamedPath {
  /** Absolute, or relative to where the user stands. */
  readonly name: string;
  /** The column or the position in the command. Absent if every item has this word. */
  readonly place?: string;
  /** The word looks like a path. Only then is it recorded while no such file exists. */
  readonly isLikePath: boolean;
  /** The output that the command writes inside this directory, by paths relative to it. */
  readonly outputs: readonly string[];
  /** For a directory with `outputs` that every item names: the outputs of all items. */
  readonly except?: readonly OutputPattern[];
  readonly exemption?: Exemption;
  /** It is the item's input, one of its values, or follows `<`. */
  readonly isRead?: boolean;
  /** It is at or below the target of a redirection or of `tee`. */
  readonly isWritten?: boolean;
}

interface Word {
  readonly text: string;
  readonly place: string;
  readonly role?: 'read' | 'program' | 'mkdir' | undefined;
}

interface Found {
  readonly words: readonly Word[];
  readonly written: readonly string[];
  readonly declared: readonly string[];
}

export type ItemValues = Omit<CommandValues, 'out' | 'scratch'> & {
  readonly isDirectory?: boolean;
};

/** Null if the command does not run, or is a Python worker, which observes its files itself. */
export type FileWords = (values: ItemValues) => NamedPath[] | null;

const roleOf = ({ words }: ScriptCommand, at: number): Word['role'] => {
  if (at >= words.length) return 'read';
  return at > 0 && words[0] === 'mkdir' ? 'mkdir' : undefined;
};

const readBy = (command: ScriptCommand, index: number): Word[] => {
  const scripts = new Set(scriptsIn(command.words).map((script) => script.index));
  return [...command.words, ...command.reads].flatMap((word, at): Word[] => {
    if (scripts.has(at)) return [];
    const place = `${index}.${at}`;
    if (at === 0 && PROGRAM_NAME.test(word)) return [{ text: word, place, role: 'program' }];
    const isPath = at === 0 ? word.includes('/') : !word.startsWith('-');
    const paths = [...(isPath ? [word] : []), ...(ASSIGNMENT.exec(word)?.slice(2) ?? [])];
    return paths.map((text) => ({ text, place, role: roleOf(command, at) }));
  });
};

const writtenBy = ({ words, writes, isGuess }: ScriptCommand): readonly string[] =>
  isGuess === true ? [] : [...(words[0] === 'tee' ? words.slice(1) : []), ...writes];

/** Each word with its place, and the targets that the command writes. */
const wordsFinder = (source: CommandSource, environment: Environment, namesFile: NamesFile) => {
  const expand = commandExpander(source, namesFile);
  const declared = declaredPathsOf(source);
  return (values: ItemValues): Found | null => {
    const path = values.from === undefined ? values.path : OF_ATTEMPT;
    const all = { ...values, path, out: OF_ATTEMPT, scratch: OF_ATTEMPT };
    const expansion = expand(all);
    if ('refusal' in expansion || isResident(expansion.argv)) return null;
    const { argv, directory = '.' } = expansion;
    // A copy of the environment for each item would cost more than the rest of this function.
    const variables = Object.setPrototypeOf(
      {
        ...variablesOf(values.parameters),
        FLOCKSTEP_OUT: OF_ATTEMPT,
        FLOCKSTEP_SCRATCH: OF_ATTEMPT,
      },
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
    const words = used.map(({ name, value }): Word => ({
      text: value,
      place: `{${name}}`,
      role: 'read',
    }));
    if (directory !== '.') words.push({ text: directory, place: 'workdir' });
    const isNamed = (text: string): boolean => text !== '';
    return {
      words: [...words, ...commands.flatMap(readBy)].filter(({ text }) => isNamed(text)),
      written: commands.flatMap(writtenBy).filter(isNamed),
      declared: declared(all)
        .map((each) => each.path)
        .filter(isNamed),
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
  const absolute = (word: string): string => resolve(here, word);
  const exemptionOf = (
    path: string,
    written: string[],
    declared: string[],
  ): Exemption | undefined => {
    const isWithin = (each: string): boolean => isAtOrBelow(path, each);
    if (declared.some(isWithin)) return 'declared';
    if (written.some(isWithin)) return 'written';
    if (path.includes(EXPANDED)) return 'expanded';
    if (OF_KERNEL.test(path)) return 'kernel';
    if (isAtOrBelow(here, path)) return 'working-directory';
    return shared.some(isWithin) ? 'shared' : undefined;
  };
  /** What the line has for an item whose values are all unknown. */
  const templateOf = ({ parameters, from }: ItemValues) => {
    const any = parameters?.map(({ name }) => ({ name, value: ANY_VALUE }));
    const values = { id: ANY_VALUE, path: ANY_VALUE, name: ANY_VALUE, from };
    const findAny = wordsFinder(source, environment, () => false);
    const {
      words = [],
      written = [],
      declared = [],
    } = findAny({ ...values, ...(any && { parameters: any }) }) ?? {};
    return {
      constants: new Set(
        [...further, ...words.map(({ text }) => text)].map((word) => nameOf(word)),
      ),
      targets: [...written, ...declared].map((word) => absolute(word).split(UNKNOWN_TEXT)),
    };
  };
  let template: ReturnType<typeof templateOf> | undefined;
  return (values) => {
    const found = find(values);
    if (found === null) return null;
    const { constants, targets } = (template ??= templateOf(values));
    const [written, declared] = [found.written.map(absolute), found.declared.map(absolute)];
    const isOfInput = values.from === undefined && textOfValues(values.parameters) === null;
    const words: Word[] = [
      ...(isOfInput ? [{ text: values.path, place: '{}', role: 'read' } as const] : []),
      ...found.words,
      ...further.map((text) => ({ text, place: '' })),
      ...[...found.declared, ...found.written].map((text) => ({ text, place: 'output' })),
    ];
    const read = words.filter(({ role }) => role === 'read').map(({ text }) => absolute(text));
    const inputFile = isOfInput && values.isDirectory !== true ? absolute(values.path) : null;
    const paths = new Map<string, NamedPath>();
    const searched: NamedPath[] = [];
    for (const { text, place, role } of words) {
      const path = absolute(text);
      const isConstant = constants.has(nameOf(text));
      const name = nameOf(text, isOfInput && !isConstant);
      const isLikePath = LIKE_PATH.test(text) || place.endsWith('.0');
      const use = {
        isRead: read.includes(path),
        isWritten: written.some((each) => isAtOrBelow(path, each)),
      };
      const entry = { name, ...(!isConstant && { place }), isLikePath, ...use };
      if (role === 'program') {
        if (!isConstant) searched.push({ ...entry, outputs: [], exemption: 'searched' });
        continue;
      }
      if (paths.has(path) || OF_NO_CONTENT.test(path)) continue;
      if (Buffer.byteLength(path) > HOST_PATH_BYTES_MAX) continue;
      const outputs = [...new Set([...written, ...declared])]
        .filter((each) => each.startsWith(`${path}/`))
        .map((each) => each.slice(path.length + 1));
      const holdsOutputs = isConstant && outputs.length > 0;
      const isOnlyMade = (): boolean =>
        words.every((each) => each.role === 'mkdir' || absolute(each.text) !== path);
      const exemption =
        path === inputFile
          ? 'input'
          : (exemptionOf(path, written, declared) ??
            (holdsOutputs && isOnlyMade() ? 'written' : undefined));
      if (exemption !== undefined) paths.set(path, { ...entry, outputs, exemption });
      else if (!holdsOutputs) paths.set(path, { ...entry, outputs });
      else paths.set(path, { ...entry, outputs, except: patternsFor(path, outputs, targets) });
    }
    return [...paths.values(), ...searched];
  };
};
