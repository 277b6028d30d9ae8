/**
 * Formats numbers and untrusted text for display. The browser also runs this file, so it imports
 * nothing.
 */

export const plural = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Formats a duration in at most two units: 40 ms, 1.5 s, 12 s, 29 min 50 s, 2 h, 3 d 4 h. */
export const durationText = (ms: number): string => {
  if (ms >= 0.5 && ms < 999.5) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${Math.max(0, Math.round(ms / 100)) / 10} s`;
  const seconds = Math.round(ms / 1000);
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3600)];
  const parts = [
    `${Math.floor(hours / 24)} d`,
    `${hours % 24} h`,
    `${minutes % 60} min`,
    `${seconds % 60} s`,
  ];
  const isNonzero = (part: string): boolean => !part.startsWith('0');
  return parts.slice(parts.findIndex(isNonzero)).slice(0, 2).filter(isNonzero).join(' ');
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

/** Matches text that needs no quotes in any shell. zsh expands a leading =. */
const PLAIN_WORD = /^(?!=)[\w./:=@%+,-]+$/;
/** What `printable` replaces, and the bytes that are not UTF-8 (bytes.ts). */
const UNPRINTABLE = /[\p{Cc}\p{Bidi_C}\u2028\u2029\udc80-\udcff]/u;
/** Also matches what the quotes around a format, history expansion or `printf` would misread. */
const UNSAFE_IN_FORMAT = new RegExp(`${UNPRINTABLE.source}|['!%\\\\]|^-`, 'gu');
const FORMAT_ESCAPES: Readonly<Record<string, string>> = {
  '\n': '\\n',
  '\t': '\\t',
  '\\': '\\\\',
  '%': '%%',
};

const octalEscapes = (character: string): string => {
  const isRawByte = /[\udc80-\udcff]/u.test(character);
  const bytes = isRawByte ? [character.charCodeAt(0) & 0xff] : new TextEncoder().encode(character);
  return Array.from(bytes, (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
};

export const insideSingleQuotes = (text: string): string => text.replaceAll("'", `'\\''`);

/**
 * Quotes text as one word that means the same in dash, bash, zsh and BusyBox. Unprintable
 * characters go through `printf`, because not all of those shells know `$'…'`. Only final newlines
 * stay literal, because command substitution would strip them.
 */
export const shellWord = (text: string): string => {
  if (PLAIN_WORD.test(text)) return text;
  let end = text.length;
  while (text[end - 1] === '\n') end -= 1;
  const [body, newlines] = [text.slice(0, end), text.slice(end)];
  if (!UNPRINTABLE.test(body)) return `'${insideSingleQuotes(text)}'`;
  const format = body.replaceAll(
    UNSAFE_IN_FORMAT,
    (character) => FORMAT_ESCAPES[character] ?? octalEscapes(character),
  );
  return `"$(printf '${format}')"${newlines && `'${newlines}'`}`;
};

export const shellWords = (words: readonly string[]): string => words.map(shellWord).join(' ');

/** The shell line that runs a command, in its working directory if it has one. */
export const shellCommand = (argv: readonly string[], directory?: string): string => {
  if (directory === undefined) return shellWords(argv);
  const path = shellWord(directory);
  return `(mkdir -p ${path} && cd ${path} && ${shellWords(argv)})`;
};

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
