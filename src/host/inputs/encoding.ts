/** Decodes text as editors and spreadsheets save it. */
import { isUtf8 } from 'node:buffer';

export const hasUtf16Mark = ([first, second]: Uint8Array): boolean =>
  (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);

export const withoutUtf8Mark = (bytes: Buffer): Buffer =>
  bytes.toString('hex', 0, 3) === 'efbbbf' ? bytes.subarray(3) : bytes;

/**
 * Decodes UTF-8, UTF-16 with a byte order mark, or else Windows-1252, whose euro sign Node's own
 * decoder gets wrong. UTF-8 bypasses the library, because loading it slows down a short run.
 */
export const decodeText = async (bytes: Buffer): Promise<string> => {
  if (isUtf8(bytes)) return withoutUtf8Mark(bytes).toString();
  const { legacyHookDecode } = await import('@exodus/bytes/encoding-lite.js');
  // `echo >>` leaves half a character at the end of UTF-16, which must not become an item.
  const length = bytes.length - (hasUtf16Mark(bytes) ? bytes.length % 2 : 0);
  return legacyHookDecode(bytes.subarray(0, length), 'windows-1252');
};
