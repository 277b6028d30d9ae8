/**
 * Shortens the texts of failures. Python ends a traceback with its cause, and JavaScript begins with it.
 */

/** The limit of a reason in the ledger, and of the text of a failed call. */
export const REASON_CHARACTERS_MAX = 512;
/** Two such texts fit a line, even if each character is escaped. */
export const DETAILS_CHARACTERS_MAX = 64 * 1024;

const CUT = ' [...] ';

/** The result has no NUL and no half of a character, which a record could not hold. */
export const withoutMiddle = (text: string, charactersMax: number): string => {
  const half = Math.floor((charactersMax - CUT.length) / 2);
  const kept = text.length <= charactersMax ? text : text.slice(0, half) + CUT + text.slice(-half);
  return Buffer.from(kept).toString().replaceAll('\0', '?');
};
