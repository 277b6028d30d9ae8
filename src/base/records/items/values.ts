/**
 * Items that consist of values instead of a file: a line, a table row or a combination.
 *
 * Such an item is identified by its values and their names. Its input position does not count, so a
 * row that moves stays the same item.
 */
import { hash } from 'node:crypto';
import type { Parameters } from './item.ts';

/** The name of the parameter that holds an item's input position, counted from 1. */
export const ITEM_NUMBER = '#';

/** Returns Infinity for an item without an input position. */
export const numberIn = (parameters: Parameters = []): number =>
  Number(parameters.find(({ name }) => name === ITEM_NUMBER)?.value ?? Infinity);

/** The column that holds the file name when input files are combined with `:::` values. */
export const FILE_COLUMN = 'file';

type Parameter = Parameters[number];

/**
 * For an item that combines an input file with `:::` values, returns the parameter that names the
 * file. Returns undefined for any other item.
 */
export const inputFileOf = (parameters?: Parameters): Required<Parameter> | undefined =>
  parameters?.find((each): each is Required<Parameter> => each.origin !== undefined);

/**
 * The size limit for an item's values, joined by spaces. The command receives them in one
 * environment variable, which Linux limits to 128 KiB including the name and the trailing NUL.
 */
export const VALUES_BYTES_MAX = 128 * 1024 - 'FLOCKSTEP_INPUT=\0'.length;

/**
 * Whether a value is too long for older releases to read. A job that stores one must be marked as
 * requiring the format extension `long-values` (base/records/capabilities.ts).
 */
export const isLongValue = ({ value }: Parameter): boolean => value.length > 4096;

/** The item's parameters, excluding its position. Empty for a file without values. */
export const valuesOf = (parameters: Parameters = []): Parameters =>
  parameters.filter(({ name }) => name !== ITEM_NUMBER);

/** The columns that only one row has, or whose values differ. */
export const differingColumns = (one: Parameters, other: Parameters): string[] => {
  const cell = (row: Parameters, column: string): string | undefined =>
    row.find(({ name }) => name === column)?.value;
  return [...new Set(valuesOf([...one, ...other]).map(({ name }) => name))].filter(
    (column) => cell(one, column) !== cell(other, column),
  );
};

/** The item's values joined by spaces, or null if the item is a file. */
export const textOfValues = (parameters?: Parameters): string | null => {
  const values = valuesOf(parameters);
  const isFile = values.length === 0 || inputFileOf(values) !== undefined;
  return isFile ? null : values.map(({ value }) => value).join(' ');
};

/** The content digest of an item that consists of values. */
export const digestOfValues = (parameters: Parameters): string =>
  hash(
    'sha256',
    `flockstep-values-v1\0${JSON.stringify(valuesOf(parameters).map(({ name, value }) => [name, value]))}`,
  );

const VARIABLE = /^[A-Za-z_][A-Za-z0-9_]{0,127}$/;
/**
 * Variables that belong to flockstep or that control how programs are found and started. A table
 * must not set them.
 */
const RESERVED =
  /^(?:FLOCKSTEP_|LD_|BASH|PYTHON|PERL|RUBY|NODE_|JAVA_)|^(?:PATH|HOME|ENV|IFS|SHELL|SHELLOPTS)$/;

/**
 * Whether `name` is a valid variable name that a column must not set, because it is inherited or
 * reserved.
 */
export const isTakenVariable = (name: string, inherited: ReadonlySet<string>): boolean =>
  VARIABLE.test(name) && (inherited.has(name) || RESERVED.test(name));

/** The environment variables for an item's values, without inherited and reserved names. */
export const itemVariablesOf = (
  parameters: Parameters | undefined,
  inherited: ReadonlySet<string> = new Set(),
): Record<string, string> =>
  Object.fromEntries(
    valuesOf(parameters)
      .filter(({ name }) => VARIABLE.test(name) && !isTakenVariable(name, inherited))
      .map(({ name, value }) => [name, value]),
  );
