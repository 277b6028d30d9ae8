/**
 * Converts the numeric cells of a workbook to text, much like a CSV export but independently of
 * display formats: numbers have at most 15 digits, and dates follow ISO 8601.
 *
 * The resulting text identifies stored items, so any change to the formatting would make them run
 * again.
 */

/**
 * How a cell's number format interprets its value. A 'time' format has no year, and may represent a
 * duration.
 */
export type NumberFormatKind = 'number' | 'date' | 'time' | 'duration';

const DIGITS_SHOWN = 15;
const [SECOND_MS, HOUR_MS, DAY_MS] = [1000, 3_600_000, 86_400_000];
const [DAY_ZERO, DAY_ZERO_1904] = [Date.UTC(1899, 11, 30), Date.UTC(1904, 0, 1)];
/**
 * Spreadsheets store a date as a count of days, its serial number. This is the serial number of 29
 * February 1900, a day that did not exist but that spreadsheets count. Earlier dates therefore need
 * a correction of one day.
 */
const FALSE_LEAP_DAY = 60;
/**
 * The serial number of the first day after the year 9999. Spreadsheets do not display larger
 * numbers as dates.
 */
const DAYS_MAX = 2_958_466;
/** The maximum rounding error of a date that was stored with 15 digits. */
const ROUNDING_MS = 0.005;

const DECIMAL = /^[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?$/i;

/** The ID ranges of the built-in date and time formats (ECMA-376, part 1, 18.8.30). */
const BUILT_IN_FORMATS: readonly (readonly [
  from: number,
  to: number,
  meaning: NumberFormatKind,
])[] = [
  [14, 17, 'date'],
  [18, 21, 'time'],
  [22, 22, 'date'],
  [27, 31, 'date'],
  [32, 35, 'time'],
  [36, 36, 'date'],
  [45, 45, 'time'],
  [46, 46, 'duration'],
  [47, 47, 'time'],
  [50, 58, 'date'],
  [71, 74, 'date'],
  [75, 76, 'time'],
  [77, 77, 'date'],
  [78, 78, 'time'],
  [79, 79, 'duration'],
  [80, 80, 'time'],
  [81, 81, 'date'],
];

export const kindOfFormatId = (id: number): NumberFormatKind =>
  BUILT_IN_FORMATS.find(([from, to]) => from <= id && id <= to)?.[2] ?? 'number';

/**
 * The parts of a format code to ignore: quoted and escaped text, padding, and brackets with a
 * colour, a locale or a condition.
 */
const LITERAL = /"[^"]*"|[\\_*].|\[(?!(?:h+|m+|s+)\])[^[\]]*\]/g;

const kindOfFormatSection = (section: string): NumberFormatKind => {
  const codes = section.replaceAll(/am\/pm|a\/p|(?<=[smhd]\]?)[.,]0+/g, '');
  // The format is numeric if it has a digit placeholder, a letter from a word such as "General", or
  // no date code at all.
  if (/[0#?%cfijklnoquvwx]/.test(codes) || !/[ymdhsea]/.test(codes)) return 'number';
  if (codes.includes('[')) return 'duration';
  return /[ye]|mmm/.test(codes) || !/[hs]/.test(codes) ? 'date' : 'time';
};

/**
 * Classifies a custom format code, such as `yyyy-mm-dd`. Semicolons divide a code into sections.
 */
export const kindOfFormatCode = (code: string): NumberFormatKind =>
  code
    .toLowerCase()
    .replaceAll(LITERAL, ' ')
    .split(';')
    .map(kindOfFormatSection)
    .find((meaning) => meaning !== 'number') ?? 'number';

/**
 * Truncates to whole milliseconds, but rounds up a value just below a whole second, which was
 * probably stored with too few digits.
 */
const wholeMs = (ms: number): number => {
  if (Math.abs(ms - Math.round(ms)) < ROUNDING_MS) return Math.round(ms);
  const next = Math.floor(ms) + 1;
  return next % SECOND_MS === 0 ? next : next - 1;
};

const dateText = (ms: number): string =>
  new Date(ms)
    .toISOString()
    .replace(/(?:T00:00:00)?\.000Z|Z/, '')
    .replace('T', ' ');

const durationText = (ms: number): string => {
  const hours = String(Math.floor(Math.abs(ms) / HOUR_MS)).padStart(2, '0');
  const rest = new Date(Math.abs(ms) % HOUR_MS).toISOString().slice(13, -1).replace('.000', '');
  return `${ms < 0 ? '-' : ''}${hours}${rest}`;
};

/**
 * Formats a serial number as a date, a time of day or a duration. `isFrom1904` means that the
 * workbook counts days from 1904 rather than from 1900.
 */
const daysText = (days: number, meaning: NumberFormatKind, isFrom1904: boolean): string => {
  const ms = Math.sign(days) * wholeMs(Math.abs(days) * DAY_MS);
  const day = Math.floor(ms / DAY_MS);
  if (meaning === 'duration' || (meaning === 'time' && day <= FALSE_LEAP_DAY))
    return durationText(ms);
  if (isFrom1904) return dateText(DAY_ZERO_1904 + ms);
  if (day < 0 || day > FALSE_LEAP_DAY) return dateText(DAY_ZERO + ms);
  if (day === 0) return durationText(ms);
  const text = dateText(DAY_ZERO + DAY_MS + ms);
  return day === FALSE_LEAP_DAY ? text.replace('03-01', '02-29') : text;
};

/**
 * Formats a numeric cell. Fractions are rounded to 15 digits, because a file stores 1.1 as
 * 1.1000000000000001. Integers keep all their digits. `isFrom1904` means that the workbook counts
 * dates from 1904 rather than from 1900.
 */
export const numberText = (
  stored: string,
  meaning: NumberFormatKind,
  isFrom1904: boolean,
): string => {
  const value = Number(stored);
  if (!DECIMAL.test(stored.trim()) || !Number.isFinite(value)) return stored;
  if (meaning !== 'number' && Math.abs(value) < DAYS_MAX)
    return daysText(value, meaning, isFrom1904);
  return /^-?\d+$/.test(stored) ? stored : String(Number(value.toPrecision(DIGITS_SHOWN)));
};

/**
 * Formats a date or time that the file stores as ISO 8601. The host's time zone is never applied.
 */
export const isoText = (stored: string): string => {
  const dated = stored.replace(/^T?(?=\d\d:)/, '1899-12-30T');
  const ms = /^\d{4}-/.test(dated) ? Date.parse(dated.replace(/[T ][\d:.]+$/, '$&Z')) : Number.NaN;
  if (Number.isNaN(ms)) return stored;
  const whole = /\.999\d/.test(stored) ? ms + 1 : ms;
  const isTime = whole >= DAY_ZERO && whole < Date.UTC(1900, 0, 1);
  return isTime ? durationText(whole - DAY_ZERO) : dateText(whole);
};
