/** Groups failures by cause, by removing the item-specific parts from their messages. */

const QUOTED = /'[^']*[\d/][^']*'|"[^"]*[\d/][^"]*"/g;
const IDENTIFIER = /\b(?:0x[0-9a-f]+|(?=[0-9a-f-]*\d)[0-9a-f]{8}[0-9a-f-]*)\b/gi;
const PATH = /[^\s'"(),:;<=>[\]|]*\/[^\s'"(),:;<=>[\]|]*/g;
const NUMBER = /\d+(?:[.,:]\d+)*/g;
const LETTER = /\p{L}/u;
const LETTER_OR_DIGIT = /[\p{L}\d]/u;
const PLACEHOLDERS = /\u2026[\u2026./]*/g;

/** A shorter word of an item is more likely than others to be an ordinary word of the message. */
const WORD_MIN = 3;

export interface Failure {
  readonly name: string;
  /** The values of the item's parameters. */
  readonly values: readonly string[];
  /** From the ledger, e.g. "exit status 3". */
  readonly reason: string;
  readonly finding: string | null;
  readonly message: string;
}

/** What a message may repeat of its item, longest first. Numbers are replaced in any case. */
const wordsOf = ({ name, values }: Failure): string[] =>
  [name, ...values]
    .flatMap((own) => {
      const base = own.split('/').findLast((part) => part !== '') ?? '';
      return [own, base, base.replace(/(?<=.)\.[^.]*$/, '')];
    })
    .filter((word) => LETTER.test(word))
    .toSorted((a, b) => b.length - a.length);

/** Replaces whole words only, so that the sample "ann" leaves "cannot" as it is. */
const without = (text: string, words: readonly string[]): string =>
  words.reduce(
    (rest, word) =>
      rest.replaceAll(word, (_, at: number) =>
        LETTER_OR_DIGIT.test(rest.charAt(at - 1) + rest.charAt(at + word.length)) ? word : '…',
      ),
    text,
  );

/** The text with these words, and with paths, ids and numbers, replaced by placeholders. */
const folded = (text: string, words: readonly string[]): string =>
  without(text.replaceAll(QUOTED, "'…'"), words)
    .replaceAll(PATH, '…')
    .replaceAll(IDENTIFIER, 'N')
    .replaceAll(NUMBER, 'N')
    .replaceAll(PLACEHOLDERS, '…')
    .replaceAll(/'\u2026'|"\u2026"/g, '…')
    .trim();

const textOf = ({ reason, finding, message }: Failure, words: readonly string[]): string => {
  const parts = [finding ?? '', without(reason, words).replaceAll(PATH, '…')];
  const why = parts.filter((part) => part !== '').join(', ');
  const said = folded(message, words);
  return said === '' ? why : `${why}: ${said}`;
};

/** One item may have a number where another has a word or a path. */
const comparable = (text: string): string => text.replaceAll(/\bN\b/g, '…');

export interface FailureCause {
  /** Causes are counted from 0, in the order of their first failures. */
  readonly number: number;
  readonly count: number;
  /** The reason and the message, without the item-specific parts. */
  readonly text: string;
}

interface KnownCause extends FailureCause {
  count: number;
  text: string;
  /** Those of the first failure: with all words of its item, with the short ones, and with none. */
  readonly texts: readonly string[];
  /** The index of the first of them that fits all failures. */
  form: number;
}

/**
 * A word of an item may be in a message by chance, as "file" is in "No such file". So a failure is
 * compared first with those words, and then without them.
 */
export class FailureCauses {
  private readonly byText = new Map<string, KnownCause>();
  private count = 0;

  /** Returns the same object for failures with the same cause. Later failures update it. */
  add(failure: Failure): FailureCause {
    const words = wordsOf(failure);
    const texts: string[] = [];
    for (const removed of [[], words.filter(({ length }) => length >= WORD_MIN), words]) {
      const text = textOf(failure, removed);
      const known = this.byText.get(comparable(text));
      if (known !== undefined) {
        known.form = Math.max(known.form, known.texts.map(comparable).indexOf(comparable(text)));
        known.text = known.texts[known.form] as string;
        known.count += 1;
        return known;
      }
      texts.push(text);
    }
    const cause = { number: this.count++, count: 1, text: texts[0] as string, texts, form: 0 };
    for (const text of texts) this.byText.set(comparable(text), cause);
    return cause;
  }
}
