/** Groups failures by cause, by removing the item-specific parts from their messages. */

/** A quoted string that contains a digit or a slash, and so is probably specific to one item. */
const QUOTED = /'[^']*[\d/][^']*'|"[^"]*[\d/][^"]*"/g;
/** A hexadecimal address, hash or UUID. */
const HEX_ID = /\b(?:0x[0-9a-f]+|(?=[0-9a-f-]*\d)[0-9a-f]{8}[0-9a-f-]*)\b/gi;
const PATH = /[^\s'"(),:;<=>[\]|]*\/[^\s'"(),:;<=>[\]|]*/g;
const NUMBER = /\d+(?:[.,:]\d+)*/g;
const LETTER = /\p{L}/u;
const LETTER_OR_DIGIT = /[\p{L}\d]/u;
/** An ellipsis followed by any further ellipses, dots and slashes, which are merged into it. */
const ELLIPSIS_RUN = /\u2026[\u2026./]*/g;

/**
 * The minimum length of a "long" word. To group failures, an item's name and parameter values are
 * removed from its error message. Shorter words often occur in a message by coincidence, so they
 * are removed only as a last resort, if removing the long ones gives no match with a known cause.
 */
const LONG_WORD_CHARACTERS_MIN = 3;

export interface GroupableFailure {
  readonly name: string;
  /** The values of the item's parameters. */
  readonly values: readonly string[];
  /** From the ledger, e.g. "exit status 3". */
  readonly reason: string;
  /** The kind of finding, such as "crash", if the item is one in an exploration. */
  readonly finding: string | null;
  readonly message: string;
}

/**
 * The item-specific words that may appear in a message, longest first: the item's name and values,
 * and their base names. Plain numbers are omitted, because they are always replaced.
 */
const wordsOf = ({ name, values }: GroupableFailure): string[] =>
  [name, ...values]
    .flatMap((value) => {
      const base = value.split('/').findLast((part) => part !== '') ?? '';
      return [value, base, base.replace(/(?<=.)\.[^.]*$/, '')];
    })
    .filter((word) => LETTER.test(word))
    .toSorted((a, b) => b.length - a.length);

/** Replaces whole words only, so that an item named "ann" does not affect "cannot". */
const maskWords = (text: string, words: readonly string[]): string =>
  words.reduce(
    (rest, word) =>
      rest.replaceAll(word, (_, at: number) =>
        LETTER_OR_DIGIT.test(rest.charAt(at - 1) + rest.charAt(at + word.length)) ? word : '…',
      ),
    text,
  );

/**
 * Replaces the variable parts of a message: `words` and paths become `…`, and IDs and numbers
 * become `N`.
 */
const normalizeMessage = (text: string, words: readonly string[]): string =>
  maskWords(text.replaceAll(QUOTED, "'…'"), words)
    .replaceAll(PATH, '…')
    .replaceAll(HEX_ID, 'N')
    .replaceAll(NUMBER, 'N')
    .replaceAll(ELLIPSIS_RUN, '…')
    .replaceAll(/'\u2026'|"\u2026"/g, '…')
    .trim();

const textOf = (
  { reason, finding, message }: GroupableFailure,
  words: readonly string[],
): string => {
  const parts = [finding ?? '', maskWords(reason, words).replaceAll(PATH, '…')];
  const why = parts.filter((part) => part !== '').join(', ');
  const normalized = normalizeMessage(message, words);
  return normalized === '' ? why : `${why}: ${normalized}`;
};

/**
 * Returns the key by which normalized messages are compared. `N` and `…` are treated as equal,
 * because one item's message may have a number where another's has a word or path.
 */
const comparisonKeyOf = (text: string): string => text.replaceAll(/\bN\b/g, '…');

export interface GroupedCause {
  /** Causes are numbered from 0, in order of first occurrence. */
  readonly number: number;
  readonly count: number;
  /** The reason and the message, without the item-specific parts. */
  readonly text: string;
}

interface KnownCause extends GroupedCause {
  count: number;
  text: string;
  /**
   * Three forms of the first failure's text: with no item-specific words removed, with the long
   * ones removed, and with all removed.
   */
  readonly texts: readonly string[];
  /**
   * Which entry of `texts` is shown as `text`: the one that has the fewest words removed and still
   * matches all failures with this cause.
   */
  form: number;
}

/**
 * Assigns each failure to a cause, removing as little of its message as possible.
 *
 * An item's name or value may appear in a message by coincidence: for an item named "file",
 * removing the name would garble "No such file". A failure is therefore first compared with the
 * known causes with these words left in, and they are removed only if nothing matches.
 */
export class FailureCauses {
  private readonly byText = new Map<string, KnownCause>();
  private count = 0;

  /** Returns the same object for failures with the same cause. Later failures update it. */
  add(failure: GroupableFailure): GroupedCause {
    const words = wordsOf(failure);
    const texts: string[] = [];
    for (const removed of [
      [],
      words.filter(({ length }) => length >= LONG_WORD_CHARACTERS_MIN),
      words,
    ]) {
      const text = textOf(failure, removed);
      const known = this.byText.get(comparisonKeyOf(text));
      if (known !== undefined) {
        known.form = Math.max(
          known.form,
          known.texts.map(comparisonKeyOf).indexOf(comparisonKeyOf(text)),
        );
        known.text = known.texts[known.form] as string;
        known.count += 1;
        return known;
      }
      texts.push(text);
    }
    const cause = { number: this.count++, count: 1, text: texts[0] as string, texts, form: 0 };
    for (const text of texts) this.byText.set(comparisonKeyOf(text), cause);
    return cause;
  }
}
