/** Groups failures by cause, by removing the item-specific parts from their messages. */

const QUOTED = /'[^']*[\d/][^']*'|"[^"]*[\d/][^"]*"/g;
const IDENTIFIER = /\b(?:0x[0-9a-f]+|(?=[0-9a-f-]*\d)[0-9a-f]{8}[0-9a-f-]*)\b/gi;
const PATH = /[^\s'"(),:;<=>[\]|]*\/[^\s'"(),:;<=>[\]|]*/g;
const NUMBER = /\d+(?:[.,:]\d+)*/g;

/** A shorter name is not removed, because it may be an ordinary word of the message. */
const NAME_MIN = 3;

/** The text with the item's name, paths, ids and numbers replaced by placeholders. */
export const folded = (text: string, name: string): string => {
  const base = name.slice(name.lastIndexOf('/') + 1);
  const stem = base.replace(/(?<=.)\.[^.]*$/, '');
  let rest = text;
  for (const own of [name, base, stem])
    if (own.length >= NAME_MIN) rest = rest.replaceAll(own, '…');
  return rest
    .replaceAll(QUOTED, '…')
    .replaceAll(PATH, '…')
    .replaceAll(IDENTIFIER, 'N')
    .replaceAll(NUMBER, 'N')
    .replaceAll(/\u2026[\u2026./]*/g, '…')
    .trim();
};

export interface Failure {
  readonly name: string;
  /** From the ledger, e.g. "exit status 3". */
  readonly reason: string;
  readonly finding: string | null;
  readonly last: string;
}

/** Returns the same text for failures with the same cause. */
export const causeOf = ({ name, reason, finding, last }: Failure): string => {
  const why = [finding, reason].filter((part) => part !== null && part !== '').join(', ');
  const said = folded(last, name);
  return said === '' ? why : `${why}: ${said}`;
};
