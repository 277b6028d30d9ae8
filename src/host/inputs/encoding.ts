/**
 * Detects and converts the encodings in which editors and spreadsheets save text.
 *
 * Bytes that are neither UTF-8 nor UTF-16 are left to the caller. In a list of paths they are tried
 * unchanged, because a file name may contain any bytes. In a table they are decoded as
 * Windows-1252.
 */

const UTF8_MARK = Buffer.from([0xef, 0xbb, 0xbf]);

/** The characters for 0x80 to 0x9f. Some releases of Node's TextDecoder read these as Latin-1. */
const WINDOWS_1252 = '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ';

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** The encoding that a byte order mark declares, or null if there is no mark. */
export const markedEncoding = (bytes: Buffer): Encoding | null => {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  return bytes.subarray(0, UTF8_MARK.length).equals(UTF8_MARK) ? 'utf-8' : null;
};

/**
 * Removes the byte order mark and converts UTF-16 to UTF-8; other bytes stay as they are. A lone
 * surrogate becomes U+FFFD. `unmarked` is the encoding of a text that has no mark.
 */
export const toUtf8 = (bytes: Buffer, unmarked: Encoding = 'utf-8'): Buffer => {
  const marked = markedEncoding(bytes);
  const encoding = marked ?? unmarked;
  if (encoding === 'utf-8') return bytes.subarray(marked === null ? 0 : UTF8_MARK.length);
  const units = bytes.subarray(marked === null ? 0 : 2, bytes.length - (bytes.length % 2));
  const littleEndian = encoding === 'utf-16be' ? Buffer.from(units).swap16() : units;
  return Buffer.from(littleEndian.toString('utf16le'));
};

/**
 * Decodes Windows-1252. It never fails: an unassigned byte becomes the control character of the
 * same number.
 */
export const decodeWindows1252 = (bytes: Buffer): string =>
  bytes
    .toString('latin1')
    .replaceAll(
      /[\u0080-\u009f]/g,
      (character) => WINDOWS_1252[character.charCodeAt(0) - 0x80] as string,
    );
