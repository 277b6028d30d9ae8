/**
 * Assigns column names to the groups of values that follow `:::`, and combines the groups with the
 * rows of a table.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { nameByPosition, withRepeatsNumbered } from '../../../runner/template/column-names.ts';
import { NUMBER } from './header.ts';
import type { ValueLine, LoadedValues } from './loaded.ts';
import { quoteCell } from './rows.ts';

/** One list of values: the words after one `:::`, or the lines of one file. */
export interface ValueGroup {
  /** The group's file name or number, for messages. */
  readonly name: string;
  readonly lines: readonly ValueLine[];
}

export interface ValueColumn {
  /** Null for a column that is referred to by its position. */
  readonly name: string | null;
  readonly values: readonly string[];
}

const COLUMN_NAME = /^[^{}#,\t\0]{1,256}$/;

const checkName = (name: string, group: ValueGroup): void => {
  if (COLUMN_NAME.test(name) && !NUMBER.test(name)) return;
  const remedy = name.includes(',')
    ? 'to read a CSV file, use --table'
    : 'put a name first, as in ::: size 1 2 3';
  refuseUsage(
    `--header takes column names from the start of each list, but ${quoteCell(name)} in ` +
      `${group.name} is not a valid column name; ${remedy}`,
  );
};

/**
 * Implements `--header :`, where a group's first value is its name. As in GNU parallel, the first
 * line of a file may name several tab-separated columns.
 */
export const columnsFromHeader = (group: ValueGroup, isFile: boolean): ValueColumn[] => {
  const [head = { text: '' }, ...lines] = group.lines;
  const headings = isFile
    ? head.text
        .split('\t')
        .map((name, at, all) => name.trim() || (all.length > 1 ? nameByPosition(at + 1) : ''))
    : [head.text.trim()];
  for (const heading of headings) checkName(heading, group);
  const names = withRepeatsNumbered(headings);
  if (!isFile && lines.length === 0)
    refuseUsage(
      `--header: ${quoteCell(head.text)} is used as the column name, but no values follow it`,
    );
  const rows = lines.map(({ line, text }) => {
    const cells = names.length === 1 ? [text] : text.split('\t');
    if (cells.length > names.length)
      refuseUsage(
        `${group.name}: line ${line} has ${cells.length} values, but the header has ${names.length} names`,
      );
    return cells;
  });
  return names.map((name, at) => ({ name, values: rows.map((cells) => cells[at] ?? '') }));
};

/**
 * Returns the names of `columns`. Unnamed columns are numbered, continuing from the numbered
 * columns in `before`.
 */
export const assignColumnNames = (
  before: readonly string[],
  columns: readonly ValueColumn[],
): string[] => {
  let number = 0;
  while (before.includes(`${number + 1}`)) number += 1;
  const names = columns.map(({ name }) => name ?? `${(number += 1)}`);
  const duplicate = [...before, ...names].find((name, at, all) => all.indexOf(name) !== at);
  if (duplicate !== undefined)
    refuseUsage(`two columns are called ${quoteCell(duplicate)}: rename one`);
  return names;
};

/**
 * Yields every combination of a table row with an entry of `groups`. An invalid row is yielded only
 * once. `describeInvalidItem` returns the reason for rejecting a combination, or null if it is
 * valid.
 */
export function* productOf(
  table: LoadedValues,
  groups: LoadedValues,
  describeInvalidItem: (values: readonly string[]) => string | null,
): ReturnType<LoadedValues['entries']> {
  for (const row of table.entries()) {
    if ('why' in row) yield row;
    else
      for (const group of groups.entries()) {
        const { line = 0 } = row;
        const values = [...row.values, ...('values' in group ? group.values : [])];
        const why = describeInvalidItem(values);
        yield why === null ? { ...row, values, line } : { line, why };
      }
  }
}
