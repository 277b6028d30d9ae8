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

/** The column that has the name of the file, if `:::` multiplies files. */
export const FILE = 'file';

type Parameter = Parameters[number];

/** Undefined unless the item is a file with values. */
export const inputFileOf = (parameters?: Parameters): Required<Parameter> | undefined =>
  parameters?.find((each): each is Required<Parameter> => each.origin !== undefined);

/**
 * The limit for the values of an item, joined by spaces. A command gets them in one variable, and
 * Linux takes 128 KiB for that, with its name and its NUL.
 */
export const VALUES_BYTES_MAX = 128 * 1024 - 'FLOCKSTEP_INPUT=\0'.length;

/** Only a job with the capability `long-values` has such a value. */
export const isLongValue = ({ value }: Parameter): boolean => value.length > 4096;

/** Empty if the item is only a file. */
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

/** Null if the item is a file. */
export const textOfValues = (parameters?: Parameters): string | null => {
  const values = valuesOf(parameters);
  const isFile = values.length === 0 || inputFileOf(values) !== undefined;
  return isFile ? null : values.map(({ value }) => value).join(' ');
};

/** The content digest of an item of values. */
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

/** Whether a valid variable name is unavailable to values, because it is inherited or reserved. */
export const isTakenVariable = (name: string, inherited: ReadonlySet<string>): boolean =>
  VARIABLE.test(name) && (inherited.has(name) || RESERVED.test(name));

/** The environment variables for an item's values, without inherited and reserved names. */
export const variablesOf = (
  parameters: Parameters | undefined,
  inherited: ReadonlySet<string> = new Set(),
): Record<string, string> =>
  Object.fromEntries(
    valuesOf(parameters)
      .filter(({ name }) => VARIABLE.test(name) && !isTakenVariable(name, inherited))
      .map(({ name, value }) => [name, value]),
  );
