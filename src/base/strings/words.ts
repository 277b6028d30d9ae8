/**
 * Formats numbers and untrusted text for display. The browser also runs this file, so it imports
 * nothing.
 */

export const plural = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;

export const duration = (seconds: number): string => {
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  const minutes = Math.floor(Math.round(seconds) / 60);
  if (minutes < 120) return `${minutes} min ${Math.round(seconds) % 60} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
};

export const sizeText = (bytes: number): string => {
  if (bytes < 2 ** 20) return plural(bytes, 'byte');
  return bytes < 2 ** 30
    ? `${Math.round(bytes / 2 ** 20)} MiB`
    : `${(bytes / 2 ** 30).toFixed(1)} GiB`;
};

/** Replaces control and bidirectional formatting characters, which must not reach a terminal. */
export const printable = (text: string): string =>
  // eslint-disable-next-line no-control-regex
  text.replaceAll(/[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g, '?');

/** Joins arguments into a command line, quoting those that a shell would split or expand. */
export const shellWords = (words: readonly string[]): string =>
  words
    .map((word) =>
      /^[A-Za-z0-9_./:=@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`,
    )
    .join(' ');

const WORD = /(?:\\[\s'"]|\\(?![\s'"])|[^\s'"\\]|'[^']*'|"(?:\\.|[^"\\])*")+/gs;
const QUOTED = /\\([\s'"])|'([^']*)'|"((?:\\.|[^"\\])*)"/gs;

/**
 * Splits a text into words as a shell does, but expands nothing. Outside quotes, a backslash stays
 * unless it precedes a space or a quote. Returns null if a quote is not closed.
 */
export const splitWords = (text: string): string[] | null => {
  if (text.replaceAll(WORD, '').trim() !== '') return null;
  const unquoted = (_: string, escaped?: string, single?: string, double = ''): string =>
    escaped ?? single ?? double.replaceAll(/\\(["\\$`])/g, '$1');
  return [...text.matchAll(WORD)].map(([typed]) => typed.replaceAll(QUOTED, unquoted));
};

/**
 * The argument that selects an item on the command line: its name, or its id if the name cannot be
 * typed.
 */
export const itemWord = (name: string | null, item: string): string =>
  name === null || name === '' || name.startsWith('-') || printable(name) !== name
    ? item.slice(0, 12)
    : name;

/**
 * Formats the number of remaining items. `isIncomplete` means that the job may have more items than
 * `count`.
 */
export const formatRemainingCount = (count: number, isIncomplete = false): string => {
  if (!isIncomplete) return `${count} left`;
  return count === 0 ? 'more items may be added' : `at least ${count} left`;
};

const NAMES_SHOWN = 3;

export const listFirstNames = (names: readonly string[]): string =>
  printable(names.slice(0, NAMES_SHOWN).join(', ')) +
  (names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '');

export const toSentence = (text: string): string =>
  `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
