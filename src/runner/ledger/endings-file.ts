/**
 * Decodes a file of endings in small parts, because it may hold a hundred thousand of them, and
 * parses only those that are wanted. The digest is checked first, on the bytes.
 */
import { hasValidDigest, openRecord } from '../../base/records/envelope.ts';
import { ENDINGS, type Endings } from '../../base/records/record-kinds.ts';
import { parseJson } from '../../base/strings/json.ts';

type Part = { readonly endings: Endings['endings'] } | { readonly reason: string };

const PART_BYTES = 64 * 1024;
/** A quote inside a JSON string is escaped, so only the structure of the record has these texts. */
const [LIST, NEXT, END] = ['"endings":[', ',{"item":"', '],"digest":"'];
const BETWEEN = /,(?=\{"item":")/;

/** Yields the endings in parts, and stops after a damaged one. `isWanted` gets the JSON of one or more endings. */
export function* partsOfEndings(
  bytes: Buffer,
  isWanted?: (json: string) => boolean,
): Generator<Part> {
  const refusal = (): Part => {
    const opened = openRecord(bytes, ENDINGS);
    return opened.ok ? opened.value : opened;
  };
  const [first, end] = [bytes.indexOf(LIST) + LIST.length, bytes.lastIndexOf(END)];
  if (!hasValidDigest(bytes) || first < LIST.length || end <= first) return yield refusal();
  const [head, tail] = [bytes.toString('utf8', 0, first), bytes.toString('utf8', end)];
  if (!ENDINGS.is(parseJson(head + tail))) return yield refusal();
  for (let from = first; from < end;) {
    const next = bytes.indexOf(NEXT, from + PART_BYTES);
    const to = next < 0 ? end : next;
    const all = bytes.toString('utf8', from, to);
    from = to + 1;
    if (isWanted?.(all) === false) continue;
    const wanted = isWanted === undefined ? all : all.split(BETWEEN).filter(isWanted).join(',');
    const part = parseJson(head + wanted + tail);
    if (!ENDINGS.is(part)) return yield refusal();
    yield part;
  }
}
