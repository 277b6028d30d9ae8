/**
 * Validates the inputs that a program passes to `add` or `submit`, and serializes in-memory
 * `values` or `rows` as an input list.
 */
import { resolve } from 'node:path';
import type { ValuesSpec } from '../../../host/inputs/values/load.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { JobInputs } from './types.ts';

const KINDS = ['input', 'eachLine', 'table', 'values', 'rows'] as const;

export const INPUT_OPTIONS = [...KINDS, 'include', 'exclude', 'retryFailed'] as const;

/** The validated inputs: the paths of the `input` option, or else a list or table of values. */
export interface GivenSources {
  readonly paths: readonly string[];
  readonly values: Exclude<ValuesSpec, { kind: 'combinations' }> | null;
  /**
   * The serialized `values` or `rows` option. The input readers receive these bytes as if they had
   * come from standard input (the file name '-').
   */
  readonly list: Buffer;
}

/**
 * Rejects unknown options. JavaScript callers have no type checking, so a misspelled option would
 * otherwise be silently ignored.
 */
export const checkOptionNames = (options: object, known: readonly string[]): void => {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    refuseUsage(`expected an options object; valid options are ${known.join(', ')}`);
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined)
    refuseUsage(`unknown option ${JSON.stringify(unknown)}: the options are ${known.join(', ')}`);
};

const textOf = (value: unknown, where: string): string =>
  ['string', 'number', 'boolean', 'bigint'].includes(typeof value)
    ? String(value)
    : refuseUsage(`${where} is not a string, a number or a boolean`);

const lineOfValue = (value: unknown, at: number): string => {
  const text = textOf(value, `values[${at}]`);
  if (text === '' || text.includes('\0'))
    refuseUsage(`values[${at}] must not be empty or contain a NUL character`);
  return `${text}\0`;
};

const lineOfRow = (row: unknown, at: number): string => {
  if (typeof row !== 'object' || row === null) return refuseUsage(`rows[${at}] is not an object`);
  const cells = Object.entries(row).map(([name, value]) => [
    name,
    textOf(value, `rows[${at}].${name}`),
  ]);
  return `${JSON.stringify(Object.fromEntries(cells))}\n`;
};

/**
 * Treats '-' as an ordinary file name, because the library must not read the program's standard
 * input.
 */
const fileOf = (path: string): string => (path === '-' ? resolve(path) : path);

const valuesOf = ({ eachLine, table, values, rows }: JobInputs): GivenSources['values'] => {
  if (eachLine !== undefined) return { kind: 'lines', file: fileOf(eachLine), endsWithNul: false };
  if (table !== undefined) return { kind: 'table', file: fileOf(table) };
  if (rows !== undefined && rows.length > 0) return { kind: 'table', file: '-' };
  return (values ?? rows) === undefined ? null : { kind: 'lines', file: '-', endsWithNul: true };
};

/** Throws E_USAGE if the inputs are invalid. */
export const parseJobInputs = (inputs: JobInputs): GivenSources => {
  const given = KINDS.filter((kind) => inputs[kind] !== undefined);
  if (given.length > 1) refuseUsage(`${given.join(' and ')} are mutually exclusive: choose one`);
  for (const name of ['values', 'rows', 'include', 'exclude'] as const)
    if (!Array.isArray(inputs[name] ?? [])) refuseUsage(`${name} is not an array`);
  if (inputs.input?.length === 0) refuseUsage('the `input` option must not be empty');
  const lines = inputs.values?.map(lineOfValue) ?? inputs.rows?.map(lineOfRow) ?? [];
  return {
    paths: [inputs.input ?? []].flat().map(fileOf),
    values: valuesOf(inputs),
    list: Buffer.from(lines.join('')),
  };
};
