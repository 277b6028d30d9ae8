/**
 * Represents arbitrary bytes in a string. A "raw" byte, which is not part of a valid UTF-8
 * character, becomes the lone surrogate U+DC00 plus its value, as with Python's surrogateescape.
 * Valid UTF-8 never decodes to such a surrogate, and JSON preserves it.
 */

const SURROGATE_BASE = 0xdc00;
const SEQUENCE_LENGTHS = [1, 2, 3, 4];
/** With the u flag, the second half of a surrogate pair does not match. */
const RAW_BYTE = /([\udc80-\udcff])/gu;

const valueOf = (raw: string): number => raw.charCodeAt(0) - SURROGATE_BASE;

const isUtf8 = (bytes: Buffer): boolean => Buffer.from(bytes.toString()).equals(bytes);

export const hasRawBytes = (text: string): boolean => text.search(RAW_BYTE) >= 0;

/** Writes each raw byte as \xNN, for names and messages. */
export const escapeRawBytes = (text: string): string =>
  text.replaceAll(RAW_BYTE, (raw) => `\\x${valueOf(raw).toString(16)}`);

export const textOfBytes = (bytes: Buffer): string => {
  if (isUtf8(bytes)) return bytes.toString();
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const rest = bytes.subarray(at);
    const length = SEQUENCE_LENGTHS.find((count) => isUtf8(rest.subarray(0, count)));
    text +=
      length === undefined
        ? String.fromCharCode(SURROGATE_BASE + rest.readUInt8())
        : rest.toString('utf8', 0, length);
    at += length ?? 1;
  }
  return text;
};

export const bytesOfText = (text: string): Buffer =>
  hasRawBytes(text)
    ? Buffer.concat(
        text
          .split(RAW_BYTE)
          .map((part, index) => (index % 2 === 0 ? Buffer.from(part) : Buffer.of(valueOf(part)))),
      )
    : Buffer.from(text);
