/**
 * Assigns unique names to columns whose heading is repeated or empty, and detects commands that
 * refer to a repeated heading. Two columns headed `x` become `x__1` and `x__2`. Items store only
 * these new names, so a downstream step infers from the suffixes that a heading was repeated. If
 * the heading is a valid variable name, so is the new name.
 */
import { refuseUsage } from '../../base/errors/errors.ts';
import type { ItemNeeds } from '../../base/records/items/needs.ts';
import { parseCommand, placeholdersIn, textsWithColumns, type CommandSource } from './template.ts';

const numbered = (heading: string, number: number): string => `${heading}__${number}`;

/** The name of a column without a heading. `position` counts from 1. */
export const nameByPosition = (position: number): string => `column_${position}`;

/**
 * Numbers every occurrence of a repeated heading, including the first, so that none can be mistaken
 * for the only one.
 */
export const withRepeatsNumbered = (headings: readonly string[]): string[] => {
  const counts = new Map<string, number>();
  const numbers = headings.map((heading) => {
    const number = (counts.get(heading) ?? 0) + 1;
    counts.set(heading, number);
    return { heading, number };
  });
  return numbers.map(({ heading, number }) =>
    counts.get(heading) === 1 ? heading : numbered(heading, number),
  );
};

/** `$x` and `${x}`, and forms such as `ENVIRON["x"]`, `getenv('x')` and `env.x`. */
const VARIABLE = /(?:\$(?!ENV\b)\{?|env(?:iron)?(?:\.get)?(?:\.|[[({]["']?))([a-z_]\w*)/gi;
const ASSIGNMENT = /(?:^|[;&({]|\b(?:do|then|export|local|my)\b) *\$?(\w+) *=|\bfor (\w+) in\b/gm;

/** The variables that a command reads, and does not set itself. */
export const variablesReadBy = (command: readonly string[]): string[] =>
  command.flatMap((argument) => {
    // `search` is much cheaper than `matchAll`, and a glob may have added thousands of arguments.
    if (argument.search(VARIABLE) < 0) return [];
    const assigned = Array.from(
      argument.matchAll(ASSIGNMENT),
      ([, name, loopVariable]) => name ?? loopVariable,
    );
    const read = Array.from(argument.matchAll(VARIABLE), ([, name = '']) => name);
    return read.filter((name) => !assigned.includes(name));
  });

/**
 * Returns the names that may refer to columns: those of placeholders, of environment variables that
 * the command reads, and of columns used in resource options. `--name` and `--group-by` are checked
 * separately.
 */
export const namesUsedBy = (
  source: CommandSource & { readonly needs?: ItemNeeds | undefined },
): string[] => {
  const words = placeholdersIn(parseCommand({ command: textsWithColumns(source) })).map(
    ({ word }) => word,
  );
  const names = new Set([
    ...words,
    ...words.map((word) => word.replace(/(?:\/\/|\/\.|\/|\.)$/, '')),
    ...variablesReadBy(source.command),
    ...(source.needs?.columns ?? []).map(({ column }) => column),
  ]);
  return [...names].filter((name) => /[^#/.]/.test(name));
};

/**
 * Returns an error message if one of the `used` names is the heading of several `columns`, or null
 * otherwise.
 */
export const whyAmbiguous = (
  used: readonly string[],
  columns: readonly string[],
): string | null => {
  for (const name of used) {
    if (columns.includes(name)) continue;
    let count = 0;
    while (columns.includes(numbered(name, count + 1))) count += 1;
    if (count > 1)
      return (
        `${count === 2 ? 'two' : count} columns are called ${JSON.stringify(name)}; refer to ` +
        `the first as ${numbered(name, 1)} and the last as ${numbered(name, count)}`
      );
  }
  return null;
};

/** Throws E_USAGE if one of the `used` names is the heading of several columns. */
export const rejectAmbiguousColumns = (
  used: readonly string[],
  columns: readonly string[],
): void => {
  const why = whyAmbiguous(used, columns);
  if (why !== null) refuseUsage(why);
};
