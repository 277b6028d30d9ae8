/** Parses text that may be damaged or incomplete. */

/** Undefined if the text is not JSON. */
export const parseJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
};

/**
 * Serializes a parsed value. Returns null if it is nested so deeply that JSON.stringify overflows
 * the stack, even though JSON.parse accepted it.
 */
export const tryStringifyJson = (parsed: object): string | null => {
  try {
    return JSON.stringify(parsed);
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
};

/**
 * Yields `parseJson` of each line. Lines are decoded one at a time, because the buffer may exceed
 * the maximum string length.
 */
export function* parseJsonLines(bytes: Buffer): Generator {
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf(0x0a, start) + 1 || bytes.length;
    yield parseJson(bytes.toString('utf8', start, end));
    start = end;
  }
}
