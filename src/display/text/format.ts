/** Helpers for all output: colour, line wrapping, and JSON that is safe to print on a terminal. */
import type { Environment } from '../../base/records/environment.ts';

const CODES = { red: 31, green: 32, yellow: 33, bold: 1, inverse: 7 } as const;

/** Wraps text in the ANSI codes for a style, or returns it unchanged if `colour` is false. */
export const paint = (text: string, style: keyof typeof CODES, colour: boolean): string =>
  colour ? `\u001b[${CODES[style]}m${text}\u001b[0m` : text;

/**
 * Like `JSON.stringify`, but also escapes the control and text direction characters that could
 * corrupt a terminal's display.
 */
export const jsonText = (value: unknown): string => escapeJsonForTerminal(JSON.stringify(value));

/** Like `jsonText`, for a string that is already serialized JSON. */
export const escapeJsonForTerminal = (json: string): string =>
  json.replaceAll(
    /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** Breaks text into lines of at most `width` columns. A longer word gets a line of its own. */
export const wrap = (text: string, width: number): string[] => {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width)
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
};

/** Returns the first `max` entries, followed by "and N more" if any were omitted. */
export const abridgeList = (entries: readonly string[], max: number): readonly string[] =>
  entries.length > max ? [...entries.slice(0, max), `and ${entries.length - max} more`] : entries;

/**
 * Pads the cells of each column to one width. Columns that `isNumber` accepts are right-aligned.
 */
export const alignColumns = (
  rows: readonly (readonly string[])[],
  isNumber?: (column: number) => boolean,
): string[] => {
  const widths = (rows[0] ?? []).map((_, at) =>
    rows.reduce((most, row) => Math.max(most, row[at]?.length ?? 0), 0),
  );
  const padded = (cell: string, at: number): string =>
    isNumber?.(at) === true ? cell.padStart(widths[at] ?? 0) : cell.padEnd(widths[at] ?? 0);
  return rows.map((row) => row.map(padded).join('  ').trimEnd());
};

/** Follows the conventions of NO_COLOR and FORCE_COLOR. By default only a terminal gets colour. */
export const wantsColour = (environment: Environment, isTTY: boolean): boolean => {
  if ((environment['NO_COLOR'] ?? '') !== '') return false;
  const force = environment['FORCE_COLOR'];
  if (force !== undefined) return force !== '0' && force !== 'false';
  return isTTY && environment['TERM'] !== 'dumb';
};
