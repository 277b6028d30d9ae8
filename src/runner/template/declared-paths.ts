/**
 * Implements `--makes`: expands the paths that an item's command is declared to write. The
 * declarations are stored with each revision (version) of the job's command.
 */
import { dirname, resolve } from 'node:path';
import type { AttemptResult, Declarations } from '../../base/records/items/item.ts';
import { replacementOf, expandArgument, withSource, type CommandValues } from './expansion.ts';
import { parseMakes, placeholdersIn, type Argument, type CommandSource } from './template.ts';
import { inputFileOf } from '../../base/records/items/values.ts';
import { isAtOrBelow, tidyPath } from '../../base/strings/paths.ts';
import { resolveVerbatim } from './working-directory.ts';

export interface DeclaredPath {
  /** The value of `--makes`. */
  readonly template: string;
  /** Absolute, or relative to the user's working directory, without a trailing slash. */
  readonly path: string;
  /**
   * How the path is treated:
   * - `own`: the item must create it, and the result is lost if it disappears.
   * - `out`: the item must create it in `{out}`, which the job stores.
   * - `common`: any item may write it. The declaration only excludes it from change detection.
   */
  readonly kind: 'own' | 'out' | 'common';
  /** An error message if the declaration is invalid for this item, which then must not run. */
  readonly refusal?: string;
  /**
   * One of the item's values, such as '' or `..`, makes the path point somewhere unintended. For
   * example, `out/{}` becomes the whole of `out` if the value is empty.
   */
  readonly isMisplacedByValue?: true;
  /** All placeholders expanded to empty strings, as when `data{suffix}` becomes `data`. */
  readonly lacksValues?: true;
  /**
   * The template has no placeholder, and the path is `own` only because the job has a single item.
   */
  readonly isFixed?: true;
}

export type DeclaredPaths = (values: CommandValues) => DeclaredPath[];

/**
 * Normalizes an expanded path. A relative template such as `{}.out` becomes absolute if the input's
 * path is absolute. If the result is inside the working directory (`here`), it is made relative
 * again, so that the stored path stays valid when the project moves.
 */
const normalizeDeclaredPath = (text: string, template: string, here?: string): string => {
  const wasMadeAbsolute =
    here !== undefined && !template.startsWith('/') && text.startsWith(`${here}/`);
  return tidyPath(wasMadeAbsolute ? `.${text.slice(here.length)}` : text);
};

/**
 * Returns why `path`, the expansion of `parts`, is invalid for this item, or null if it is valid.
 */
const validateDeclaredPath = (
  parts: Argument,
  path: string,
  values: CommandValues,
  here?: string,
): string | null => {
  const placeholders = placeholdersIn([parts]);
  const unknown = placeholders.find(({ word }) => replacementOf(word, values) === undefined);
  if (unknown !== undefined) return `${unknown.text} is not a placeholder or a column of this item`;
  if (values.from !== undefined && placeholders.some(({ word }) => word === ''))
    return 'with --from, {} is a temporary path that is removed after the command';
  if (path === '') return 'this expands to an empty path';
  const isShared = Object.values(values.shared ?? {}).some(
    (shared) => here !== undefined && isAtOrBelow(resolve(here, path), shared),
  );
  return isShared
    ? `${path} cannot be an output: it is part of a --with path, which is an input of every item`
    : null;
};

const countOfParents = (path: string): number => path.split('/').filter((it) => it === '..').length;

/**
 * Whether a value moves the path out of its intended location. For example, `out/{}` is the whole
 * of `out` for an empty value, and is outside `out` for `../data`.
 */
const isMisplacedByValue = (parts: Argument, values: CommandValues, template: string): boolean => {
  // A path component that is empty, `.` or `..` is a problem only if a value produced it. To tell
  // values from the template's own text after expansion, append a NUL to each value.
  //
  // A directory placeholder followed by a name, as in `{//}/x.out`, is an exception. It
  // legitimately expands to `.` for an input in the working directory, so that `.` gets no NUL.
  const marked = parts.map((part, at) => {
    if (typeof part === 'string') return part;
    const text = tidyPath(expandArgument([part], values));
    const isLeadingDirectory =
      part.word.endsWith('//') && /[^/]/.test(expandArgument(parts.slice(at + 1), values));
    return text === '.' && isLeadingDirectory ? text : `${text}\0`;
  });
  const text = marked.join('');
  const beginsWithLiteral = typeof parts.find((part) => part !== '') === 'string';
  return (
    text.split('/').some((it) => it.includes('\0') && /^\.{0,2}$/.test(it.replaceAll('\0', ''))) ||
    (beginsWithLiteral && countOfParents(text) > countOfParents(template))
  );
};

/**
 * Parses `--makes`, and returns the function that expands it for an item. `here` is the working
 * directory.
 */
export const declaredPathsOf = (
  source: Omit<CommandSource, 'command'>,
  here?: string,
): DeclaredPaths => {
  const parsed = parseMakes(source);
  return (given) => {
    const values = withSource(given, source);
    return parsed.map((parts, at): DeclaredPath => {
      const template = source.makes?.[at] ?? '';
      const words = placeholdersIn([parts]).map(({ word }) => word);
      const path = normalizeDeclaredPath(expandArgument(parts, values), template, here);
      const isOwn = words.length > 0 || source.hasOneItem === true;
      const kind = words.includes('out') ? 'out' : isOwn ? 'own' : 'common';
      const why =
        kind === 'out' && path === '' ? null : validateDeclaredPath(parts, path, values, here);
      return {
        template,
        path,
        kind,
        ...(isOwn && words.length === 0 && { isFixed: true }),
        ...(isMisplacedByValue(parts, values, template) && { isMisplacedByValue: true }),
        ...(words.length > 0 &&
          words.every((word) => replacementOf(word, values)?.join('') === '') && {
            lacksValues: true,
          }),
        ...(why !== null && { refusal: `--makes ${template}: ${why}` }),
      };
    });
  };
};

type DeclaringOptions = Omit<CommandSource, 'command'> & Pick<Declarations, 'items' | 'input'>;

/** The `--makes` settings to store in a revision, or undefined if the option was not given. */
export const declarationsOf = (options: DeclaringOptions): Declarations | undefined => {
  const { makes = [], placeholder, shared, hasOneItem, inputPrefixes, items, input } = options;
  if (makes.length === 0) return undefined;
  return {
    makes: [...makes],
    ...(placeholder !== undefined && { placeholder }),
    ...(shared !== undefined && {
      shared: Object.entries(shared).map(([name, path]) => ({ name, path })),
    }),
    ...(hasOneItem === true && { hasOneItem }),
    ...(inputPrefixes !== undefined && { inputPrefixes: [...inputPrefixes] }),
    ...(items !== undefined && { items }),
    ...(input !== undefined && { input }),
  };
};

/** Converts stored `--makes` settings back into the form that `declaredPathsOf` takes. */
export const sourceOf = ({ shared, ...source }: Declarations): Omit<CommandSource, 'command'> => ({
  ...source,
  shared: shared && Object.fromEntries(shared.map(({ name, path }) => [name, path])),
});

/** The details of an item that the job stores. */
export type KnownItem = Pick<CommandValues, 'id' | 'name' | 'origin' | 'parameters' | 'from'>;

/**
 * Returns a function that expands `--makes` from the stored details of an item. These include the
 * input's name but not its actual path, which must be guessed. For example, `a.txt` in the list
 * `lists/all` may mean `lists/a.txt` or `./a.txt`. A template that uses the input's path therefore
 * yields one path per possibility, most likely first.
 */
export const makesExpanderForItems = (
  declared: Declarations,
): ((item: KnownItem) => DeclaredPath[]) => {
  const { input, items } = declared;
  const source = sourceOf(declared);
  const expand = declaredPathsOf(source);
  const usesPath = placeholdersIn(parseMakes(source)).some(({ word }) =>
    ['', '.', '//'].includes(word),
  );
  const bases =
    input === undefined ? ['.'] : [input, dirname(input), '.'].slice(0, usesPath ? 3 : 1);
  return (item) => {
    const name = inputFileOf(item.parameters)?.value ?? item.name ?? item.id;
    const from = item.from ?? (items === 'results' ? [] : undefined);
    return bases.flatMap((base) =>
      expand({ ...item, from, out: '/dev/null', path: resolveVerbatim(base, name) }),
    );
  };
};

/**
 * Returns the job's current `--makes` settings, normally those of the latest revision. However, a
 * run without input options cannot fill in the `items` field (the kind of items that the job has).
 * In that case, the newest revision that has this field and the same `--makes` values is used, if
 * there is one.
 */
export const currentDeclarations = (
  revisions: readonly { readonly declared?: Declarations }[],
): Declarations | undefined => {
  const last = revisions.at(-1)?.declared;
  const isSame = (other?: Declarations): boolean =>
    other?.makes.join('\0') === last?.makes.join('\0');
  return (
    last &&
    (revisions.findLast(({ declared }) => declared?.items && isSame(declared))?.declared ?? last)
  );
};

/**
 * Returns a function that expands the job's current `--makes` values for the item of a stored
 * attempt. Returns null if the latest revision has no `--makes`.
 */
export const makesExpanderForAttempts = (
  revisions: readonly { readonly declared?: Declarations }[],
): ((result: AttemptResult, item?: string) => DeclaredPath[]) | null => {
  const declared = currentDeclarations(revisions);
  if (declared === undefined) return null;
  const expand = makesExpanderForItems(declared);
  return ({ content, name = null, origin, parameters = [] }, item = '') =>
    expand({ id: content ?? item, name, origin, parameters }).filter(
      ({ refusal }) => refusal === undefined,
    );
};
