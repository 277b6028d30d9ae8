/** Parses text that may be damaged or incomplete. */

/** Undefined if the text is not JSON. */
export const parseJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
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
