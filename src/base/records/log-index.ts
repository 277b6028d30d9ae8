/**
 * The index of a master's log, which lets `logs` read one item's output without scanning the whole
 * log.
 *
 * Each index line describes one write to the log. Readers must scan any part of the log that no
 * intact index line covers, so a late, damaged or missing index never hides a record.
 */
import { isLogIndex, type LogIndex } from './generated/log-index.ts';
import type { LogRecord } from './generated/log-record.ts';
import { parseJson } from '../strings/json.ts';

/** A log up to this size is cheaper to scan than to index in a separate file. */
export const UNINDEXED_BYTES = 64 * 1024;

export const indexPathOf = (logPath: string): string => `${logPath.replace(/\.ndjson$/, '')}.index`;

/** What the index notes about one line of the log. */
export interface IndexedLine extends Pick<LogRecord, 'item' | 'token'> {
  /** The item's name, if the line gives one. */
  readonly name: string | null;
  /** The command left background processes running, which were then killed. */
  readonly leftoversKilled: boolean;
  /** The line's length, including its newline. */
  readonly bytes: number;
}

/**
 * Builds the index line for log lines that were written at the offset `from`. Returns null if the
 * log is still small enough to scan, and none of the lines has `leftoversKilled` set.
 */
export const buildLogIndex = (from: number, lines: readonly IndexedLine[]): LogIndex | null => {
  const items = new Map<
    string,
    { item: string; name?: string; at: number[]; leftoversKilled?: number }
  >();
  let offset = 0;
  for (const { item, token, name, leftoversKilled, bytes } of lines) {
    const entry = items.get(item) ?? { item, at: [] };
    items.set(item, entry);
    if (name !== null) entry.name = name;
    if (leftoversKilled) entry.leftoversKilled = token;
    // `at` holds pairs of start and end offsets. If this line directly follows the item's previous
    // line, extend the last pair instead of starting a new one.
    if (entry.at.at(-1) === offset) entry.at.pop();
    else entry.at.push(offset);
    offset += bytes;
    entry.at.push(offset);
  }
  const to = from + offset;
  if (to <= UNINDEXED_BYTES && !lines.some(({ leftoversKilled }) => leftoversKilled)) return null;
  return { schema: 'flockstep-log-index-v1', from, to, items: [...items.values()] };
};

/** A range of whole log lines, from the byte offset `from` up to but excluding `to`. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

export interface IndexedItem {
  name: string | null;
  readonly ranges: ByteRange[];
  /** The tokens of the executions whose background processes were killed. */
  readonly leftoversKilled: number[];
}

export interface ParsedIndex {
  readonly items: Map<string, IndexedItem>;
  /** The parts that the index does not cover. The last one ends at Infinity. */
  readonly gaps: readonly ByteRange[];
}

const parseIndexLine = (text: string | null): LogIndex | null => {
  const value = parseJson(text ?? '');
  return isLogIndex(value) ? value : null;
};

const PLAIN_ITEM = String.raw`\{"item":"[0-9a-f]{64}","at":\[[\d,]+\](?:,"name":"[^"\\\0]*")?\},?`;
/**
 * Matches a well-formed index line that has no JSON escapes, and captures its byte range. This is
 * much faster than parsing the line.
 */
const PLAIN_LINE = new RegExp(
  String.raw`^\{"schema":"flockstep-log-index-v1","from":(\d+),"to":(\d+),"items":\[(?:${PLAIN_ITEM})+\]\}$`,
);

/**
 * Parses an index line. As an optimization, the items may be omitted if the line does not contain
 * `mention`.
 */
const parseRelevantLine = (
  text: string | null,
  mention: string,
): Omit<LogIndex, 'schema'> | null => {
  const plain = text === null || text.includes(mention) ? null : PLAIN_LINE.exec(text);
  return plain === null
    ? parseIndexLine(text)
    : { from: Number(plain[1]), to: Number(plain[2]), items: [] };
};

/** Selects the index entries to return. */
export interface IndexQuery {
  /** A substring of the key or name of every wanted item, used to skip lines quickly. */
  readonly mention: string;
  readonly isWanted: (item: string, name: string | null) => boolean;
}

export const queryOfItem = (key: string): IndexQuery => ({
  mention: key,
  isWanted: (item) => item === key,
});

/**
 * Parses the lines of an index, and returns where the wanted items are in the log. Damaged lines
 * are skipped, so the parts of the log that they describe become gaps.
 */
export const parseIndex = (
  lines: Iterable<{ readonly text: string | null }>,
  { mention, isWanted }: IndexQuery,
): ParsedIndex => {
  const items = new Map<string, IndexedItem>();
  const gaps: ByteRange[] = [];
  let coveredUpTo = 0;
  for (const { text } of lines) {
    const part = parseRelevantLine(text, mention);
    if (part === null || part.from < coveredUpTo) continue;
    const { from } = part;
    if (from > coveredUpTo) gaps.push({ from: coveredUpTo, to: from });
    coveredUpTo = part.to;
    for (const { item, name, at, leftoversKilled } of part.items) {
      if (!isWanted(item, name ?? null)) continue;
      const known = items.get(item) ?? { name: null, ranges: [], leftoversKilled: [] };
      items.set(item, known);
      known.name = name ?? known.name;
      if (leftoversKilled !== undefined) known.leftoversKilled.push(leftoversKilled);
      for (let pair = 0; pair + 1 < at.length; pair += 2)
        known.ranges.push({ from: from + (at[pair] ?? 0), to: from + (at[pair + 1] ?? 0) });
    }
  }
  return { items, gaps: [...gaps, { from: coveredUpTo, to: Infinity }] };
};
