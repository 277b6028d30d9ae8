/**
 * Lists the paths in an item's command line. An attempt records the state of these paths, so that
 * its result becomes outdated if one of them changes. Paths that need no such record, such as the
 * command's own output, are marked with an `Exemption`.
 */
import { resolve } from 'node:path';
import type { Environment } from '../../base/records/environment.ts';
import { textOfValues } from '../../base/records/items/values.ts';
import { HOST_PATH_BYTES_MAX } from '../../base/records/limits.ts';
import { isAtOrBelow, tidyPath } from '../../base/strings/paths.ts';
import {
  wordsFinder,
  type CommandWords,
  type ItemValues,
  type PathCandidate,
} from './command-words.ts';
import type { NamesFile } from './expansion.ts';
import { patternsFor, type OutputPattern } from './output-patterns.ts';
import { EXPANDED } from './shell/syntax.ts';
import type { CommandSource } from './template.ts';
import { patternOf } from './wildcards.ts';

/** Kernel pseudo-files may look like regular files, but their sizes and mtimes are meaningless. */
const KERNEL_PATH = /^\/(?:proc|sys|dev(?!\/shm\/))\//;
/** Paths that have no content for a user to edit. */
const CONTENTLESS_PATH = /^\/(?:$|dev\/(?:null|zero|u?random|tty|std(?:in|out|err)|fd)(?:\/|$))/;
/**
 * Matches a word that looks like a path, because it has an extension or a slash, as in `a.txt` or
 * `in/a`. If the word starts with `./`, only an extension counts, because its slashes may not be
 * the user's. After `cd dir` in a script, flockstep rewrites even a plain argument such as `fast`
 * to `./dir/fast`.
 */
const LIKE_PATH = /^(?!.*[\s:*?$\\])(?:.*[^/.]\.[a-z]\w*$|(?!\.\/).*\/)/i;
/** A dummy for each of an item's values, used to find the words that do not depend on the item. */
const DUMMY_VALUE = 'flockstep-value';
/** Matches the parts of a word that depend on the item or on a shell expansion. */
const UNKNOWN_TEXT = new RegExp(`${DUMMY_VALUE}|${EXPANDED}`);

/** A reason, evident from the command line alone, why an attempt need not record a path. */
export type Exemption =
  /** The item's input file, which is already compared by content. */
  | 'input'
  /** The path is at or below a `--with` path, which is already compared by content. */
  | 'shared'
  /** The path is at or below a `--makes` path. */
  | 'declared'
  /** The path is the target of a redirection, `tee` or `mkdir`. */
  | 'written'
  /** A `--makes` path without a placeholder, which any item may write. */
  | 'common'
  /** The working directory and its parents hold the job's own results. */
  | 'working-directory'
  /** A pseudo-file in /proc, /sys or /dev (see KERNEL_PATH). */
  | 'kernel'
  /** The word contains a shell expansion whose value is unknown until the script runs. */
  | 'expanded'
  /** A program that is looked up in PATH and whose name varies by item. */
  | 'searched';

/** The files that a wildcard or a prefix stands for. */
export interface NamedPattern {
  readonly text: string;
  /** The absolute paths that the command writes, which the pattern may match too. */
  readonly outputs: readonly string[];
}

export interface NamedPath {
  /** Absolute, or relative to the user's working directory. */
  readonly name: string;
  /**
   * The column or command position that the path comes from. Absent if the path is the same for
   * every item.
   */
  readonly place?: string;
  /** The word looks like a path. A nonexistent file is recorded only if this is true. */
  readonly isLikePath: boolean;
  /**
   * If the path is a directory: the files that this item's command writes inside it, relative to
   * the directory.
   */
  readonly outputs: readonly string[];
  /**
   * Wildcard patterns for the files that any item writes into this directory, to be ignored when
   * checking it for changes. Set only if the directory has `outputs` and appears in every item's
   * command.
   */
  readonly except?: readonly OutputPattern[];
  /** What is compared instead if the path does not exist, or as well if it is a shared file. */
  readonly pattern?: NamedPattern;
  readonly exemption?: Exemption;
  /** The path is the item's input file, or follows `<`. */
  readonly isRead?: boolean;
  /** The path is one of the item's values, so it could be either input or output. */
  readonly isValue?: boolean;
  /** The path is at or below the target of a redirection or of `tee`. */
  readonly isWritten?: boolean;
}

/**
 * Lists an item's paths. Returns null if the command cannot be expanded, or is a Python worker,
 * which tracks its own file accesses.
 */
export type FileWords = (values: ItemValues) => NamedPath[] | null;

interface CommandContext {
  readonly source: CommandSource;
  /** The working directory. */
  readonly here: string;
  /**
   * Paths to treat as if every command named them. Callers pass the files named `PATH.*` next to
   * each `--with` file, such as its index, which a program may read without being told to.
   */
  readonly further: readonly string[];
}

/** The item-independent parts of the command line, found by expanding it with dummy values. */
interface Template {
  /** The recorded names (see `nameOf`) of the paths that are the same for every item. */
  readonly constants: ReadonlySet<string>;
  /** The absolute path of each word that all items share. */
  readonly resolved: ReadonlyMap<string, string>;
  /** The absolute paths that the command writes, with wildcards for the unknown parts. */
  readonly targets: readonly OutputPattern[];
}

/** The absolute paths that one item writes. `CommandWords` describes the three lists. */
type Writes = Readonly<Record<'written' | 'declared' | 'common', readonly string[]>>;

/**
 * Returns the name under which a path is recorded. flockstep itself makes paths absolute when they
 * come from the input or when --workdir is used. Those inside the working directory are made
 * relative again, so that the records stay valid if the project moves. `hasInputPath` means that
 * the word may have been derived from the input's path.
 */
const nameOf = ({ source, here }: CommandContext, word: string, hasInputPath = false): string => {
  const wasMadeAbsolute =
    (hasInputPath || source.workdir !== undefined) && word.startsWith(`${here}/`);
  return tidyPath(wasMadeAbsolute ? `.${word.slice(here.length)}` : word);
};

const templateOf = (
  context: CommandContext,
  environment: Environment,
  { parameters, from }: ItemValues,
): Template => {
  const dummyParameters = parameters?.map(({ name }) => ({ name, value: DUMMY_VALUE }));
  const values = { id: DUMMY_VALUE, path: DUMMY_VALUE, name: DUMMY_VALUE, from };
  const find = wordsFinder(context.source, environment, () => false);
  const {
    words = [],
    written = [],
    declared = [],
  } = find({ ...values, ...(dummyParameters && { parameters: dummyParameters }) }) ?? {};
  const texts = [...context.further, ...words.map(({ text }) => text)];
  return {
    constants: new Set(texts.map((text) => nameOf(context, text))),
    resolved: new Map([...texts, ...written].map((text) => [text, resolve(context.here, text)])),
    targets: [...written, ...declared].map((text) =>
      resolve(context.here, text).split(UNKNOWN_TEXT),
    ),
  };
};

const exemptionOf = (
  { source, here }: CommandContext,
  path: string,
  { written, declared, common }: Writes,
): Exemption | undefined => {
  const isWithin = (each: string): boolean => isAtOrBelow(path, each);
  if (common.includes(path)) return 'common';
  if (declared.some(isWithin)) return 'declared';
  if (written.some(isWithin)) return 'written';
  if (path.includes(EXPANDED)) return 'expanded';
  if (KERNEL_PATH.test(path)) return 'kernel';
  if (isAtOrBelow(here, path)) return 'working-directory';
  return Object.values(source.shared ?? {}).some(isWithin) ? 'shared' : undefined;
};

const pathsOf = (
  context: CommandContext,
  { constants, resolved, targets }: Template,
  values: ItemValues,
  found: CommandWords,
): NamedPath[] => {
  const absolute = (text: string): string => resolved.get(text) ?? resolve(context.here, text);
  const writes = {
    written: found.written.map(absolute),
    declared: found.declared.map(absolute),
    common: found.common.map(absolute),
  };
  const allWrites = [...new Set([...writes.written, ...writes.declared])];
  const hasInputPath = values.from === undefined && textOfValues(values.parameters) === null;
  const inputFile = hasInputPath && values.isDirectory !== true ? absolute(values.path) : null;
  const words: PathCandidate[] = [
    ...(hasInputPath ? [{ text: values.path, place: '{}', role: 'read' } as const] : []),
    ...found.words,
    ...context.further.map((text) => ({ text, place: '' })),
    ...[...found.declared, ...found.written].map((text) => ({ text, place: 'output' })),
  ];
  const pathsWith = (wanted: PathCandidate['role']): Set<string> =>
    new Set(words.filter(({ role }) => role === wanted).map(({ text }) => absolute(text)));
  const [read, valuePaths] = [pathsWith('read'), pathsWith('value')];
  const paths = new Map<string, NamedPath>();
  const searched: NamedPath[] = [];
  for (const { text, place, role } of words) {
    const plainName = nameOf(context, text);
    const isConstant = constants.has(plainName);
    const name = hasInputPath && !isConstant ? nameOf(context, text, true) : plainName;
    if (role === 'program') {
      if (!isConstant)
        searched.push({ name, place, isLikePath: false, outputs: [], exemption: 'searched' });
      continue;
    }
    const path = absolute(text);
    if (
      paths.has(path) ||
      CONTENTLESS_PATH.test(path) ||
      Buffer.byteLength(path) > HOST_PATH_BYTES_MAX
    )
      continue;
    const outputs = allWrites
      .filter((each) => each.startsWith(`${path}/`))
      .map((each) => each.slice(path.length + 1));
    const holdsOutputs = isConstant && outputs.length > 0;
    const isOnlyMkdirTarget = (): boolean =>
      words.every((each) => each.role === 'mkdir' || absolute(each.text) !== path);
    const directExemption = path === inputFile ? 'input' : exemptionOf(context, path, writes);
    const exemption =
      directExemption ?? (holdsOutputs && isOnlyMkdirTarget() ? 'written' : undefined);
    const pattern = exemption === undefined ? patternOf(text, name, isConstant) : undefined;
    paths.set(path, {
      name,
      ...(!isConstant && { place }),
      isLikePath: LIKE_PATH.test(text) || place.endsWith('.0'),
      isRead: read.has(path),
      isValue: valuePaths.has(path),
      isWritten: writes.written.some((each) => isAtOrBelow(path, each)),
      outputs,
      ...(pattern !== undefined && { pattern: { text: pattern, outputs: allWrites } }),
      ...(exemption === undefined
        ? holdsOutputs && { except: patternsFor(path, outputs, targets) }
        : { exemption }),
    });
  }
  return [...paths.values(), ...searched];
};

/**
 * Returns the function that lists an item's paths. `here` is the working directory, and `further`
 * lists paths to treat as if every command named them (see `CommandContext`).
 */
export const fileWordsOf = (
  source: CommandSource,
  { environment, here }: { readonly environment: Environment; readonly here: string },
  namesFile: NamesFile,
  further: readonly string[] = [],
): FileWords => {
  const context = { source, here, further };
  const find = wordsFinder(source, environment, namesFile);
  let template: Template | undefined;
  return (values) => {
    const found = find(values);
    return (
      found &&
      pathsOf(context, (template ??= templateOf(context, environment, values)), values, found)
    );
  };
};
