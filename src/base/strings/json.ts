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

/** Null for nesting that JSON.parse has accepted, but that overflows the stack of JSON.stringify. */
export const jsonTextOf = (parsed: object): string | null => {
  try {
    return JSON.stringify(parsed);
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
};

/** `parseJson` of each line. The lines together may be too long for one string. */
export function* parseJsonLines(bytes: Buffer): Generator {
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf(0x0a, start) + 1 || bytes.length;
    yield parseJson(bytes.toString('utf8', start, end));
    start = end;
  }
}
