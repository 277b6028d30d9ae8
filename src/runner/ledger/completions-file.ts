/**
 * Decodes a file of completion records (`endings`), which describe finished attempts. A file may
 * hold a hundred thousand records, so it is decoded in small chunks and only the wanted records are
 * parsed. The digest is checked first, on the raw bytes.
 */
import { hasValidDigest, openRecord } from '../../base/records/envelope.ts';
import { ENDINGS, type Endings } from '../../base/records/record-kinds.ts';
import { parseJson } from '../../base/strings/json.ts';

/** A chunk of decoded records, or the reason why the file is damaged. */
type Chunk = { readonly endings: Endings['endings'] } | { readonly reason: string };

const CHUNK_BYTES = 64 * 1024;
/**
 * The text that opens the list of records, starts the next record, and closes the list. None can
 * occur inside a JSON string, where its quotes would be escaped.
 */
const [LIST, NEXT, END] = ['"endings":[', ',{"item":"', '],"digest":"'];
const RECORD_SEPARATOR = /,(?=\{"item":")/;

/**
 * Yields the records in chunks, and stops after a damaged chunk. `isWanted` receives the JSON text
 * of one or more records.
 */
export function* decodeCompletionsFile(
  bytes: Buffer,
  isWanted?: (json: string) => boolean,
): Generator<Chunk> {
  // The fallback if the file is not laid out as expected: parse it whole, which gives either all of
  // its records or the reason why it is damaged.
  const decodeWhole = (): Chunk => {
    const opened = openRecord(bytes, ENDINGS);
    return opened.ok ? opened.value : opened;
  };
  const [first, end] = [bytes.indexOf(LIST) + LIST.length, bytes.lastIndexOf(END)];
  if (!hasValidDigest(bytes) || first < LIST.length || end <= first) return yield decodeWhole();
  const [head, tail] = [bytes.toString('utf8', 0, first), bytes.toString('utf8', end)];
  if (!ENDINGS.is(parseJson(head + tail))) return yield decodeWhole();
  for (let from = first; from < end;) {
    const next = bytes.indexOf(NEXT, from + CHUNK_BYTES);
    const to = next < 0 ? end : next;
    const chunkText = bytes.toString('utf8', from, to);
    from = to + 1;
    if (isWanted?.(chunkText) === false) continue;
    const wanted =
      isWanted === undefined
        ? chunkText
        : chunkText.split(RECORD_SEPARATOR).filter(isWanted).join(',');
    const chunk = parseJson(head + wanted + tail);
    if (!ENDINGS.is(chunk)) return yield decodeWhole();
    yield chunk;
  }
}
