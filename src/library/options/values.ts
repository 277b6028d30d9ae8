/**
 * The kinds of flag values, each with its parser and its description.
 *
 * Out-of-range values are rejected, never clamped, so other code can rely on any value that parses.
 * Whether a path exists is checked later, when the master opens its directories.
 */
import { ACCEPTED_WORDS, type AcceptedEnds } from '../../base/records/items/accepted-ends.ts';
import type { MaxFailures } from '../../base/records/failure-limit.ts';
import { isRunId, isHex256 } from '../../base/records/ids.ts';

export interface ValueKind<T> {
  /** The word that stands for the value in help, such as N in `--workers N`. */
  readonly placeholder: string;
  /** What is accepted, as a noun phrase: "a whole number from 1 to 256". */
  readonly accepts: string;
  /**
   * A short form of `accepts` for the reference. Omitted if the placeholder is self-explanatory.
   */
  readonly range?: string;
  /** Undefined when the text is not acceptable. */
  readonly read: (text: string) => T | undefined;
  /** Present if the value is a path. Matches any prefix that precedes the path, such as `NAME=`. */
  readonly beforePath?: RegExp;
  /** The closed set of values, for shell completion. */
  readonly words?: readonly string[];
  /**
   * Set if the flag accepts `{column}` in place of a value. Parses each item's value in that
   * column.
   */
  readonly cell?: ValueKind<Amount>;
}

export const fileExtension: ValueKind<string> = {
  placeholder: 'EXT',
  accepts: 'an extension such as png or tar.gz',
  read: (value) => /^\.?(\w[\w.+-]{0,63})$/.exec(value)?.[1],
};

export const text = (placeholder: string): ValueKind<string> => ({
  placeholder,
  accepts: 'a non-empty string without NUL',
  read: (value) => (value === '' || value.includes('\0') ? undefined : value),
});

export const path = (placeholder: string, beforePath = /^/): ValueKind<string> => ({
  ...text(placeholder),
  beforePath,
});

/** Matches the `NAME=` prefix in `--with NAME=PATH`. */
export const PATH_NAME = /^([A-Za-z_]\w{0,127})=/;

const inRange = (number: number, min: number, max: number): number | undefined =>
  number >= min && number <= max ? number : undefined;

export const integer = (placeholder: string, min: number, max: number): ValueKind<number> => ({
  placeholder,
  accepts: `a whole number from ${min} to ${max}`,
  range: `${min} to ${max}`,
  read: (value) =>
    /^(0|[1-9][0-9]{0,15})$/.test(value) ? inRange(Number(value), min, max) : undefined,
});

export const fraction = (min: number, max: number): ValueKind<number> => ({
  placeholder: 'F',
  accepts: `a number from ${min} to ${max}`,
  range: `${min} to ${max}`,
  read: (value) =>
    /^[0-9](\.[0-9]{1,6})?$/.test(value) ? inRange(Number(value), min, max) : undefined,
});

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

/**
 * The formats of sbatch's --time that contain `:` or `-`. Each pattern captures days, hours,
 * minutes and seconds.
 */
const CLOCK_TIMES = [
  /^(\d{1,3})-(\d\d?)(?::([0-5]?\d)(?::([0-5]?\d))?)?$/,
  /^()(\d{1,4}):([0-5]?\d):([0-5]?\d)$/,
  /^()()(\d{1,6}):([0-5]?\d)$/,
];

const parseSeconds = (value: string): number | undefined => {
  const [, number, unit = ''] = /^([0-9]{1,8}(?:\.[0-9]{1,3})?)([smhd]?)$/.exec(value) ?? [];
  if (number !== undefined) return Number(number) * (SECONDS_PER_UNIT[unit] ?? 1);
  const clock = CLOCK_TIMES.map((form) => form.exec(value)).find((match) => match !== null);
  if (clock === undefined) return undefined;
  const [, days = 0, hours = 0, minutes = 0, rest = 0] = clock;
  return ((+days * 24 + +hours) * 60 + +minutes) * 60 + +rest;
};

/**
 * The user types seconds, a number with the unit s, m, h or d, or a time as for sbatch. The result
 * is in milliseconds.
 */
export const seconds = (min: number, max: number): ValueKind<number> => ({
  placeholder: 'S',
  accepts: `a duration from ${min} to ${max} seconds (formats: 90, 30s, 10m, 2h, 1d, 1:30:00)`,
  range: `${min} to ${max}`,
  read: (value) => inRange(Math.round((parseSeconds(value) ?? NaN) * 1000), min * 1000, max * 1000),
});

export const YEAR_SECONDS = 365 * 86_400;

/**
 * Parses the time limit of a batch job into milliseconds. A bare number such as "90" is rejected as
 * ambiguous: Slurm reads it as minutes, whereas flockstep's other options read it as seconds.
 */
export const allocationTime = (): ValueKind<number> => ({
  placeholder: 'T',
  accepts:
    'a valid time limit: give a duration from 1 minute to 1 year, ' +
    'either with a unit (90m, 2h, 1d) or as 2:00:00 or 1-12:00:00',
  read: (value) => (/^[\d.]*$/.test(value) ? undefined : seconds(60, YEAR_SECONDS).read(value)),
});

const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  '': 1,
  k: 2 ** 10,
  m: 2 ** 20,
  g: 2 ** 30,
  t: 2 ** 40,
};
const BYTES_MAX = 2 ** 40;

/**
 * G, GB and GiB all mean the same binary unit, just as G and GB do in sbatch. A fractional size
 * requires a unit.
 */
const SIZE = /^(?:([1-9]\d{0,12})(?: ?b)?|((?:0|[1-9]\d{0,12})(?:\.\d{1,9})?) ?([kmgt])i?b?)$/i;

export const bytes = (): ValueKind<number> => ({
  placeholder: 'BYTES',
  accepts: 'a size from 1 byte to 1 TiB, such as 500M, 1.5G or 4GB',
  read: (value) => {
    const [, whole, number = whole, unit = ''] = SIZE.exec(value) ?? [];
    const count = Math.ceil(Number(number) * (BYTES_PER_UNIT[unit.toLowerCase()] ?? 1));
    return inRange(count, 1, BYTES_MAX);
  },
});

/**
 * Returns a warning if a size in `value` has no unit and would also be valid as megabytes, and null
 * otherwise. flockstep reads a bare number as bytes, whereas sbatch reads it as megabytes.
 */
export const bareMemoryNotice = (source: string, value: string): string | null => {
  const bare = value
    .split(',')
    .map((size) => size.trim())
    .find((size) => /^\d+$/.test(size) && bytes().read(`${size}M`) !== undefined);
  return bare === undefined
    ? null
    : `${source}: ${bare} has no unit and means bytes; for megabytes, write ${bare}M`;
};

/**
 * The smallest accepted --memory-limit. A lower limit would kill any program before it had read its
 * input.
 */
const MEMORY_BYTES_MIN = 2 ** 24;

export const memoryLimitValue = (): ValueKind<number | 'none'> => ({
  placeholder: 'SIZE',
  accepts: 'a size from 16M to 1T; include a unit, as in 500M or 4G, or pass "none" for no limit',
  read: (value) =>
    value === 'none' ? value : inRange(bytes().read(value) ?? NaN, MEMORY_BYTES_MIN, BYTES_MAX),
});

export interface ColumnReference {
  readonly column: string;
}

/** One value, or a list of values for an item's successive attempts. */
export type Amount = number | readonly number[];

export const isColumn = (value: Amount | ColumnReference | undefined): value is ColumnReference =>
  typeof value === 'object' && 'column' in value;

/**
 * Returns a flag's amounts as a list. The list is empty if the flag is absent or refers to a
 * `{column}`.
 */
export const plainValues = (value: Amount | ColumnReference | undefined): number[] =>
  value === undefined || isColumn(value) ? [] : [value].flat();

/** The first value of a flag, unless it names a column. */
export const firstPlainValue = (value: Amount | ColumnReference | undefined): number | undefined =>
  plainValues(value)[0];

/**
 * Accepts either one value for all items, or `{name}` to read each item's value from that column.
 * `cell` parses the values in the column.
 */
export const orColumn = <T extends Amount>(
  kind: ValueKind<T>,
  cell = kind,
): ValueKind<T | ColumnReference> => ({
  ...kind,
  cell,
  accepts: `${kind.accepts}, or a {column}`,
  ...(kind.range === undefined ? {} : { range: `${kind.range}, or a {column}` }),
  read: (value) => {
    const column = /^\{(.+)\}$/.exec(value)?.[1];
    return column === undefined ? kind.read(value) : { column };
  },
});

/** A number of items, or a percentage. */
export const failureLimit = (): ValueKind<MaxFailures> => ({
  placeholder: 'N|P%',
  accepts: 'a whole number from 1 to 1000000000, or a percentage from 1% to 100%',
  read: (value) => {
    const match = /^([1-9][0-9]{0,9})(%?)$/.exec(value);
    if (match === null) return undefined;
    const number = Number(match[1]);
    if (match[2] === '%') return number <= 100 ? { percent: number } : undefined;
    return number <= 1_000_000_000 ? { count: number } : undefined;
  },
});

export const runId = (): ValueKind<string> => ({
  placeholder: 'ID',
  accepts: 'a name of 1 to 64 letters, digits, ".", "_" or "-" that starts with a letter or digit',
  read: (value) => (isRunId(value) ? value : undefined),
});

export const epoch = (): ValueKind<string> => ({
  placeholder: 'E',
  accepts: '64 lowercase hexadecimal characters',
  read: (value) => (isHex256(value) ? value : undefined),
});

export const exitList = (): ValueKind<AcceptedEnds> => ({
  placeholder: 'LIST',
  accepts:
    'a valid list: each comma-separated entry must be a single exit status (0 to 255), ' +
    '"timeout" or "memory". To accept every exit status, pass "any"',
  read: (value) => {
    if (value === 'any') return 'any';
    const ends = value.split(',');
    const words = ACCEPTED_WORDS.filter((word) => ends.includes(word));
    const statuses = ends.filter((end) => !words.some((word) => word === end));
    const ok = statuses.every((status) => /^(0|[1-9][0-9]{0,2})$/.test(status) && +status <= 255);
    return ok ? [...[...new Set(statuses.map(Number))].sort((a, b) => a - b), ...words] : undefined;
  },
});

export const choice = <const W extends readonly string[]>(
  placeholder: string,
  words: W,
): ValueKind<W[number]> => ({
  placeholder,
  accepts: `one of ${words.join(', ')}`,
  words,
  read: (value) => words.find((word) => word === value),
});

/** Parses the environment variable of a switch. Undefined if it is neither a yes nor a no. */
export const readSwitch = (value: string): boolean | undefined => {
  if (/^(1|true|yes|on)$/i.test(value)) return true;
  return /^(0|false|no|off|)$/i.test(value) ? false : undefined;
};
