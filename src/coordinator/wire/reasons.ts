/**
 * Shortens error text by cutting out the middle. Both ends are preserved, because the cause comes
 * last in a Python traceback and first in a JavaScript stack trace.
 */

/** The maximum length of a failure reason in the ledger, and of a failed call's message. */
export const REASON_CHARACTERS_MAX = 512;
/** Two texts of this length fit in one request to the agent, even if every character is escaped. */
export const DETAILS_CHARACTERS_MAX = 64 * 1024;

const CUT = ' [...] ';

/**
 * Cuts out the middle of a long text. Also replaces NULs and lone surrogates, which stored records
 * cannot contain.
 */
export const withoutMiddle = (text: string, charactersMax: number): string => {
  const half = Math.floor((charactersMax - CUT.length) / 2);
  const shortened =
    text.length <= charactersMax ? text : text.slice(0, half) + CUT + text.slice(-half);
  return Buffer.from(shortened).toString().replaceAll('\0', '?');
};
