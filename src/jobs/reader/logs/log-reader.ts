/**
 * Reads the logs of all of a job's masters, and finds the executions of an item's command. Each
 * master's log has one JSON record per line. An execution consists of a start record, output
 * records and an end record, interleaved with those of other executions.
 *
 * Guarantee: every complete record is found, even between damaged lines. A damaged line is reported
 * with its file and line number. A last line without a newline is ignored, because it is still
 * being written or its master died while writing it. Memory use depends on the number of matching
 * executions, not on the size of their output.
 *
 * Not guaranteed: that all output was logged (see `truncated` in the end record), or that a growing
 * log is read to its last byte.
 */
import { closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { withStoreError } from '../../../base/errors/errors.ts';
import { parseJson } from '../../../base/strings/json.ts';
import { unlessExpectedFailure } from '../../../base/errors/expected-failures.ts';
import { layout } from '../../../base/records/layout.ts';
import { LOG_RECORD, type LogRecord } from '../../../base/records/generated/log-record.ts';
import { LineSplitter } from '../../../base/strings/lines.ts';
import {
  indexPathOf,
  parseIndex,
  queryOfItem,
  type IndexQuery,
  UNINDEXED_BYTES,
  type ByteRange,
  type ParsedIndex,
} from '../../../base/records/log-index.ts';
import { readingProgress } from '../../../base/async/reading-progress.ts';
import { listSortedNames } from '../../../host/fs/read.ts';

type StartRecord = Extract<LogRecord, { kind: 'start' }>;
type EndRecord = Extract<LogRecord, { kind: 'end' }>;

export type LogEntry =
  /**
   * Starts an execution. Executions are sorted by item and token, so an item's oldest comes first.
   */
  | ({ readonly kind: 'execution'; readonly incarnation: string } & Pick<
      StartRecord,
      'item' | 'token' | 'worker' | 'name' | 'startedAt' | 'host'
    >)
  | {
      readonly kind: 'output';
      readonly stream: 'stdout' | 'stderr';
      /** Milliseconds since the command started. */
      readonly at: number;
      readonly bytes: Buffer;
    }
  /** A reference to output that is stored in a separate file; long-output.ts resolves it. */
  | ({ readonly kind: 'reference' } & Omit<Extract<LogRecord, { offset: number }>, 'kind'>)
  | ({ readonly kind: 'end' } & Pick<
      EndRecord,
      'at' | 'exitStatus' | 'signal' | 'timedOut' | 'startError' | 'stdout' | 'stderr'
    >)
  /** The execution has no end record, because it is still running or its master died. */
  | { readonly kind: 'unfinished' }
  | {
      readonly kind: 'damaged';
      readonly file: string;
      /** Counted from 1, within the part of the log that was searched. */
      readonly line: number;
      readonly reason: string;
    };

/** A log record is below 0.2 MiB, or below 0.4 MiB if every character of its text is escaped. */
const LINE_BYTES_MAX = 1024 * 1024;
const READ_BYTES = 256 * 1024;
const OPEN_LOGS_MAX = 64;

interface Line {
  readonly number: number;
  /** The offset of its first byte in the file. */
  readonly offset: number;
  /** The length, excluding the newline. */
  readonly bytes: number;
  /** Null if the line is longer than any record. */
  readonly text: string | null;
}

interface Execution {
  readonly file: string;
  /** The offset of its start record in the file. */
  readonly offset: number;
  readonly start: StartRecord;
  /** The parts of the file that may hold its records. */
  readonly ranges: readonly ByteRange[];
}

/** The byte ranges to search, by log file name. */
type RangesByLog = ReadonlyMap<string, readonly ByteRange[]>;

const WHOLE_FILE: readonly ByteRange[] = [{ from: 0, to: Infinity }];

/** Yields the damaged lines of all logs, then the matching executions that `arrange` returns. */
function* extractFrom(
  logs: string,
  matches: (start: StartRecord) => boolean,
  arrange: (found: Execution[]) => Execution[],
  rangesByLog: RangesByLog = new Map(listLogs(logs).map((file) => [file, WHOLE_FILE])),
): Iterable<LogEntry> {
  const found: Execution[] = [];
  for (const [file, ranges] of rangesByLog) {
    for (const { number, offset, text } of readLines(`${logs}/${file}`, ranges)) {
      const record = parseRecord(text);
      if (typeof record === 'string') yield { kind: 'damaged', file, line: number, reason: record };
      else if (record.kind === 'start' && matches(record))
        found.push({ file, offset, start: record, ranges });
    }
  }
  // Keep the logs open, because reopening one for each execution would cost a request to the file
  // server.
  const descriptors = new Map<string, number>();
  try {
    for (const execution of arrange(found)) {
      const { file } = execution;
      if (!descriptors.has(file) && descriptors.size < OPEN_LOGS_MAX)
        descriptors.set(file, openLog(`${logs}/${file}`));
      yield* readExecution(logs, execution, descriptors.get(file));
    }
  } finally {
    for (const descriptor of descriptors.values()) closeSync(descriptor);
  }
}

/**
 * Yields the damaged lines of all logs, then the executions that match `query`: a prefix of an
 * item's id, an item's name, or a predicate. `directory` is the coordination directory on this
 * host.
 */
export function* extractLog(
  directory: string,
  epoch: string,
  query: string | ((start: StartRecord) => boolean),
): Iterable<LogEntry> {
  const logs = `${directory}/${layout.logs(epoch)}`;
  const isPrefix = typeof query === 'string' && /^[0-9a-f]{1,64}$/.test(query);
  const matches = (start: StartRecord): boolean =>
    typeof query === 'string'
      ? (isPrefix && start.item.startsWith(query)) || start.name === query
      : query(start);
  yield* extractFrom(logs, matches, byItemAndToken);
}

/**
 * Like `extractLog`, but for the executions in `tokens` (a lease token for each item). Yields only
 * the latest `countMax`, in order of start time.
 */
export function* extractLatest(
  { directory, epoch }: { readonly directory: string; readonly epoch: string },
  tokens: ReadonlyMap<string, number>,
  countMax: number,
): Iterable<LogEntry> {
  const logs = `${directory}/${layout.logs(epoch)}`;
  const matches = ({ item, token }: StartRecord): boolean => tokens.get(item) === token;
  yield* extractFrom(logs, matches, (found) =>
    found.sort((a, b) => a.start.startedAt - b.start.startedAt).slice(-countMax),
  );
}

/**
 * Reads a log's index, a separate file that lists the byte ranges of each item's records. Ranges
 * that it does not cover are returned as `gaps`, which the caller must search. If the index is
 * unreadable, the whole log is one gap.
 */
export const readIndex = (
  logPath: string,
  query: IndexQuery,
  lines = readLines(indexPathOf(logPath), WHOLE_FILE),
): ParsedIndex => unlessExpectedFailure(() => parseIndex(lines, query)) ?? parseIndex([], query);

const sizeOf = (path: string): number => withStoreError('read', path, () => statSync(path).size);

/**
 * Indexes are searched twice, first for an item's name and then for its key. They are cached up to
 * this total size.
 */
const CACHED_INDEX_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Reads individual items' records, using the index file of each log to skip the rest. Damage is
 * reported only in the parts that are read.
 */
export class IndexedLogs {
  private readonly logs: string;
  private readonly cachedLines = new Map<string, readonly Line[]>();
  /** The total size of the index lines read so far, which limits `cachedLines`. */
  private readBytes = 0;
  /** The parsed indexes for the most recently requested item. */
  private last: { item: string; indexes: ReadonlyMap<string, ParsedIndex> } | null = null;

  constructor(directory: string, epoch: string) {
    this.logs = `${directory}/${layout.logs(epoch)}`;
  }

  private read(query: IndexQuery): Map<string, ParsedIndex> {
    const indexOf = (path: string): ParsedIndex =>
      readIndex(path, query, this.cachedLines.get(path) ?? this.linesOfIndex(path));
    return new Map(listLogs(this.logs).map((file) => [file, indexOf(`${this.logs}/${file}`)]));
  }

  private *linesOfIndex(logPath: string): Iterable<Line> {
    const kept: Line[] = [];
    for (const line of readLines(indexPathOf(logPath), WHOLE_FILE)) {
      this.readBytes += line.bytes;
      if (this.readBytes <= CACHED_INDEX_BYTES_MAX) kept.push(line);
      yield line;
    }
    if (this.readBytes <= CACHED_INDEX_BYTES_MAX) this.cachedLines.set(logPath, kept);
  }

  private indexesOf(item: string): ReadonlyMap<string, ParsedIndex> {
    if (this.last?.item !== item) this.last = { item, indexes: this.read(queryOfItem(item)) };
    return this.last.indexes;
  }

  /**
   * Whether the indexes make a search cheap: at least one log has an index, and all logs without
   * one are small.
   */
  private areIndexed(indexes: ReadonlyMap<string, ParsedIndex>): boolean {
    const unindexed = [...indexes].filter(([, { gaps }]) => gaps.at(-1)?.from === 0);
    return (
      unindexed.length < indexes.size &&
      unindexed.every(([file]) => sizeOf(`${this.logs}/${file}`) <= UNINDEXED_BYTES)
    );
  }

  /**
   * The matching items that were started, with the masters that ran them. Null if the logs are not
   * indexed.
   */
  started(query: IndexQuery): Map<string, { name: string | null; incarnations: string[] }> | null {
    const indexes = this.read(query);
    if (!this.areIndexed(indexes)) return null;
    const started = new Map<string, { name: string | null; incarnations: string[] }>();
    for (const [file, { items, gaps }] of indexes) {
      const note = (item: string, name: string | null): void => {
        if (!query.isWanted(item, name)) return;
        const known = started.get(item) ?? { name, incarnations: [] };
        known.name ??= name;
        known.incarnations.push(incarnationOf(file));
        started.set(item, known);
      };
      for (const [item, { name }] of items) note(item, name);
      for (const { text } of readLines(`${this.logs}/${file}`, gaps)) {
        const record = parseRecord(text);
        if (typeof record !== 'string' && record.kind === 'start') note(record.item, record.name);
      }
    }
    return started;
  }

  /** Whether the execution left background processes running, which were then killed. */
  hadLeftovers({ item, token }: Pick<StartRecord, 'item' | 'token'>): boolean {
    return [...this.indexesOf(item).values()].some(
      ({ items }) => items.get(item)?.leftoversKilled.includes(token) === true,
    );
  }

  /** Like `extractLog`, for the item with this key. */
  *entriesOf(item: string): Iterable<LogEntry> {
    const rangesByLog = new Map<string, readonly ByteRange[]>();
    for (const [file, { items, gaps }] of this.indexesOf(item)) {
      const own = items.get(item)?.ranges ?? [];
      const ranges = [...own, ...gaps].toSorted((a, b) => a.from - b.from);
      rangesByLog.set(file, this.areRangesValid(file, own, item) ? ranges : WHOLE_FILE);
    }
    yield* extractFrom(this.logs, (start) => start.item === item, byItemAndToken, rangesByLog);
  }

  /**
   * Checks that the indexed ranges consist entirely of complete lines for this item. They may not
   * if the log was modified after it was indexed.
   */
  private areRangesValid(file: string, ranges: readonly ByteRange[], item: string): boolean {
    let remainingBytes = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
    if (remainingBytes === 0) return true;
    for (const { text } of readLines(`${this.logs}/${file}`, ranges)) {
      const record = parseRecord(text);
      if (typeof record === 'string' || record.item !== item) return false;
      remainingBytes -= Buffer.byteLength(text ?? '') + 1;
    }
    return remainingBytes === 0;
  }
}

/** Returns the ID of the master that wrote a log, given the name of the log file. */
export const incarnationOf = (file: string): string => file.slice(0, -'.ndjson'.length);

const byItemAndToken = (found: Execution[]): Execution[] =>
  found.sort(({ start: a }, { start: b }) =>
    a.item < b.item ? -1 : a.item > b.item ? 1 : a.token - b.token,
  );

export const executionEntryOf = (file: string, start: StartRecord): LogEntry => {
  const { schema: _schema, kind: _kind, ...execution } = start;
  return { kind: 'execution', incarnation: incarnationOf(file), ...execution };
};

export const entryOf = (record: Exclude<LogRecord, StartRecord>): LogEntry => {
  if (record.kind === 'end') {
    const { at, exitStatus, signal, timedOut, startError, stdout, stderr } = record;
    return { kind: 'end', at, exitStatus, signal, timedOut, startError, stdout, stderr };
  }
  if ('offset' in record) return { ...record, kind: 'reference' };
  const bytes =
    'text' in record ? Buffer.from(record.text, 'utf8') : Buffer.from(record.base64, 'base64');
  return { kind: 'output', stream: record.stream, at: record.at, bytes };
};

/** Returns the parts of `ranges` at or after `offset`. */
export const rangesFrom = (ranges: readonly ByteRange[], offset: number): ByteRange[] =>
  ranges
    .filter(({ to }) => to > offset)
    .map(({ from, to }) => ({ from: Math.max(from, offset), to }));

function* readExecution(
  logs: string,
  { file, offset, start, ranges }: Execution,
  descriptor: number | undefined,
): Iterable<LogEntry> {
  const { item, token } = start;
  yield executionEntryOf(file, start);
  for (const { text } of readLines(`${logs}/${file}`, rangesFrom(ranges, offset), descriptor)) {
    // Most lines belong to other items, and searching is cheaper than parsing.
    if (text === null || !text.includes(item)) continue;
    const record = parseRecord(text);
    if (typeof record === 'string' || record.item !== item || record.token !== token) continue;
    if (record.kind !== 'start') yield entryOf(record);
    if (record.kind === 'end') return;
  }
  yield { kind: 'unfinished' };
}

/** Returns the record, or the reason why the line is invalid. */
export const parseRecord = (text: string | null): LogRecord | string => {
  if (text === null) return 'too long to be a log record';
  const value = parseJson(text);
  if (value === undefined) return text === '' ? 'empty' : 'incomplete or invalid JSON';
  return LOG_RECORD.is(value) ? value : `malformed: ${LOG_RECORD.why()}`;
};

export const listLogs = (path: string): string[] =>
  listSortedNames(path).filter((name) => name.endsWith('.ndjson'));

const openLog = (path: string): number =>
  withStoreError('open', path, () => openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW));

/**
 * Yields the complete lines in each byte range. If the caller passes a file descriptor in `opened`,
 * it is used and left open.
 */
export function* readLines(
  path: string,
  ranges: readonly ByteRange[],
  opened?: number,
): Iterable<Line> {
  const descriptor = opened ?? openLog(path);
  try {
    for (const range of ranges) yield* splitLines(descriptor, path, range);
  } finally {
    if (opened === undefined) closeSync(descriptor);
  }
}

function* splitLines(descriptor: number, path: string, { from, to }: ByteRange): Iterable<Line> {
  const chunk = Buffer.allocUnsafe(READ_BYTES);
  const lines: Line[] = [];
  let lineOffset = from;
  let number = 1;
  const splitter = new LineSplitter((text, bytes) => {
    lines.push({ number: number++, offset: lineOffset, bytes, text });
    lineOffset += bytes + 1;
  }, LINE_BYTES_MAX);
  for (let position = from; position < to;) {
    const length = Math.min(READ_BYTES, to - position);
    const count = withStoreError('read', path, () =>
      readSync(descriptor, chunk, 0, length, position),
    );
    if (count === 0) return;
    readingProgress.listener?.onRead(path, count);
    position += count;
    splitter.push(chunk.subarray(0, count));
    yield* lines.splice(0);
  }
}
