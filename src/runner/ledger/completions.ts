/**
 * Reads and archives completion records (stored as `endings`): the exit status, time, host and
 * attempts of each finished item. For an item without output or files, this is the only record.
 *
 * A shard's transactions are grouped into directories called segments. Before compaction retires
 * (removes) a segment, its completion records are saved to one file. A damaged or missing
 * transaction is reported as E_RECORD, and its segment is not retired.
 *
 * Releases that wrote version 1 transactions retired segments without saving these records.
 */
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { InspectionFinding } from '../../base/records/inspection.ts';
import { hasValidDigest, openRecord, sealRecord } from '../../base/records/envelope.ts';
import { layout } from '../../base/records/layout.ts';
import { SNAPSHOT_BYTES_MAX, TRANSACTION_BYTES_MAX } from '../../base/records/limits.ts';
import {
  ENDINGS,
  TRANSACTION,
  type Endings,
  type Transaction,
} from '../../base/records/record-kinds.ts';
import { attemptIn, parseInlineResult, lastLineOfResult } from '../../base/records/result.ts';
import {
  highestNumber,
  segmentStart,
  snapshotNumber,
  TRANSACTION_NAME,
} from '../../base/records/segment.ts';
import { withRemedy } from '../../base/async/record-reader.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import { baseName } from '../../base/strings/paths.ts';
import { decodeCompletionsFile } from './completions-file.ts';
import { cachedTransactions, isRangeCached } from './shard/prefetch.ts';
import type { ShardState } from './rules/ledger.ts';

export type CompletionRecord = Endings['endings'][number];
type Readable = Pick<SharedDirectory, 'readFresh' | 'listFresh' | 'hostPath'>;

interface Shard {
  readonly epoch: string;
  readonly shard: number;
}

interface Segment {
  readonly path: string;
  /** The number of the segment's first transaction. */
  readonly start: number;
  /** The number of the last transaction to read, if it is known to be in this segment. */
  readonly last?: number;
}

/** The completion records in one ledger file, or why that file cannot be used. */
type Reading =
  { readonly endings: readonly CompletionRecord[] } | { readonly damage: InspectionFinding };

/** The prefix of a segment's name once it has been renamed for removal. */
const RETIRED = /^retired-/;

/** A record's `last` field, which holds the command's last line of output. Omitted if empty. */
const lastLineField = (last: string): Pick<CompletionRecord, 'last'> =>
  last === '' ? {} : { last };

export const completionsOf = ({
  operations,
  number: transaction,
}: Pick<Transaction, 'operations' | 'number'>): CompletionRecord[] =>
  operations.flatMap((operation): CompletionRecord[] => {
    switch (operation.kind) {
      case 'complete': {
        const { item, token, result } = operation;
        return [{ item, token, result, transaction }];
      }
      case 'commit': {
        const { item, token, record, sealed } = operation;
        const inlineResult = sealed === undefined ? null : parseInlineResult(sealed);
        const result = inlineResult === null ? operation.result : attemptIn(inlineResult);
        const last = lastLineField(inlineResult === null ? '' : lastLineOfResult(inlineResult));
        return result === undefined ? [] : [{ item, token, record, ...last, result, transaction }];
      }
      case 'fail': {
        const { item, token, reason, said = '', result, final } = operation;
        return result === undefined || !final
          ? []
          : [{ item, token, reason, ...lastLineField(said), result, transaction }];
      }
      default:
        return [];
    }
  });

/** Selects the completion records to read. */
export interface CompletionsQuery {
  /** The search covers the transactions numbered `after` + 1 through `until`. */
  readonly after: number;
  readonly until: number;
  /** If given, returns only failures and records that contain one of these strings. */
  readonly mentioning?: readonly string[] | undefined;
  /** Whether the caller has already read this transaction, so that it can be skipped. */
  readonly isKnown?: (number: number) => boolean;
  /**
   * For speed, a transaction is not parsed if a substring search shows that it has no wanted
   * record. This sets how such a transaction is checked for damage. By default, it is not checked.
   * 'digest' verifies its digest, which detects any corruption. 'everything' also parses it, which
   * detects a record that was invalid when written.
   */
  readonly checks?: 'digest' | 'everything';
  /** Receives the error of a damaged file, which is then skipped. */
  readonly onDamage?: (error: FlockstepError) => void;
}

const escaped = (text: string): string => JSON.stringify(text).slice(1, -1);

/** Tests the JSON text of a completion record against `CompletionsQuery.mentioning`. */
export const mentionsAny = (mentioning: readonly string[]): ((json: string) => boolean) => {
  const texts = ['"reason":', ...mentioning.map(escaped)];
  return (json) => texts.some((text) => json.includes(text));
};

/**
 * A `roll` operation, which closes a segment, lies within this many bytes of the end of its
 * transaction, because only the counts and digest follow it.
 */
const ROLL_BYTES_MAX = 1024;

/**
 * Whether a byte search shows that a transaction has no wanted record and does not close its
 * segment.
 */
const isIrrelevant = (bytes: Buffer, { mentioning }: CompletionsQuery): boolean => {
  const end = bytes.toString('latin1', Math.max(0, bytes.length - ROLL_BYTES_MAX));
  if (end.includes('"roll"') || !/"digest":"[0-9a-f]{64}"\}\n$/.test(end)) return false;
  // Every completion record contains 'exitStatus'. Search for 'Status' first, because a search is
  // several times faster if its first letter is rare.
  if (!bytes.includes('Status') || !bytes.includes('exitStatus')) return true;
  // An inline result is JSON stored inside a JSON string, so its text is escaped twice.
  const texts = mentioning?.map(escaped).flatMap((text) => [text, escaped(text)]);
  return texts !== undefined && !['"fail"', ...texts].some((text) => bytes.includes(text));
};

const maySkip = (bytes: Buffer, query: CompletionsQuery): boolean =>
  query.checks !== 'everything' &&
  isIrrelevant(bytes, query) &&
  (query.checks === undefined || hasValidDigest(bytes));

/** Returns the file's bytes, or the reason why it cannot be read. */
const readBytes = (directory: Readable, path: string, bytesMax: number): Buffer | string => {
  try {
    const bytes = directory.readFresh(path, bytesMax);
    return bytes === null
      ? 'this ledger file is missing'
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  } catch (error) {
    if (!isFlockstepError(error) || error.code !== 'E_RECORD') throw error;
    return 'this ledger file is too large or is not a regular file';
  }
};

function* readCompletionsFile(
  directory: Readable,
  path: string,
  { mentioning }: CompletionsQuery,
): Generator<Reading> {
  const bytes = readBytes(directory, path, SNAPSHOT_BYTES_MAX);
  if (typeof bytes === 'string') return yield { damage: { path, text: bytes } };
  for (const part of decodeCompletionsFile(bytes, mentioning && mentionsAny(mentioning)))
    yield 'reason' in part ? { damage: { path, text: part.reason } } : part;
}

/**
 * Reads the wanted transactions of a segment, up to the one that closes it. It iterates by number
 * rather than over the listing, in order to detect missing transactions.
 */
function* readSegment(
  directory: Readable,
  { path: directoryPath, start, last }: Segment,
  query: CompletionsQuery,
): Generator<Reading> {
  const first = Math.max(start, query.after + 1);
  if (first > query.until) return;
  const lastListed =
    last ?? highestNumber(directory.listFresh(directoryPath) ?? [], TRANSACTION_NAME);
  // A writer that lost the race to open a segment leaves an empty directory.
  if (lastListed === 0) return;
  for (let number = Math.min(first, lastListed); number <= query.until; number++) {
    if (number < lastListed && query.isKnown?.(number) === true) continue;
    const path = `${directoryPath}/${number}.json`;
    const bytes = readBytes(directory, path, TRANSACTION_BYTES_MAX);
    if (typeof bytes === 'string') return yield { damage: { path, text: bytes } };
    if (maySkip(bytes, query)) continue;
    const opened = openRecord(bytes, TRANSACTION);
    if (!opened.ok) return yield { damage: { path, text: opened.reason } };
    yield { endings: completionsOf(opened.value) };
    if (opened.value.operations.at(-1)?.kind === 'roll') return;
  }
}

/**
 * For the name of a completions file, returns the first transaction number of its segment. Returns
 * 0 for any other name.
 */
const completionsFileStart = (name: string): number =>
  Number(/^endings-([1-9][0-9]{0,15})\.json$/.exec(name)?.[1] ?? 0);

/** Reads a shard's segments and then its completions files, each newest first. */
function* readShard(
  directory: Readable,
  shard: Shard,
  query: CompletionsQuery,
): Generator<Reading> {
  const directoryPath = layout.shard(shard.epoch, shard.shard);
  const newestFirst = (startOf: (name: string) => number): { name: string; start: number }[] =>
    (directory.listFresh(directoryPath) ?? [])
      .map((name) => ({ name, start: startOf(name) }))
      .filter(({ start }) => start > 0 && start <= query.until)
      .toSorted((a, b) => b.start - a.start);
  const damaged = new Map<string, Reading>();
  /** The start of the oldest segment that needs reading, or 0 until that is known. */
  let oldest = 0;
  for (const { name, start } of newestFirst((each) => segmentStart(each.replace(RETIRED, '')))) {
    if (start < oldest) break;
    for (const reading of readSegment(
      directory,
      { path: `${directoryPath}/${name}`, start },
      query,
    )) {
      if (start <= query.after + 1) oldest = start;
      if ('endings' in reading) yield reading;
      // Damage in a retired segment is expected: it is being removed, and its records are already
      // saved.
      else if (!RETIRED.test(name)) damaged.set(name, reading);
    }
  }
  // List again, because a segment that was retired during the read now has a completions file.
  for (const { name, start } of newestFirst(
    (each) => segmentStart(each) || completionsFileStart(each),
  )) {
    const reading = damaged.get(name);
    if (reading !== undefined) yield reading;
    if (start < oldest || !isCompletionsFileName(name)) continue;
    yield* readCompletionsFile(directory, `${directoryPath}/${name}`, query);
    if (start <= query.after + 1) oldest = start;
  }
}

/** Like `readShard`, but uses the transactions prefetched for `state` where it can. */
const readPrefetched = (
  directory: Readable,
  state: ShardState,
  query: CompletionsQuery,
): Iterable<Reading> => {
  const files = cachedTransactions(state);
  const cached: Readable = {
    readFresh: (path, bytesMax) => files.get(path) ?? directory.readFresh(path, bytesMax),
    listFresh: (path) => directory.listFresh(path),
    hostPath: (path) => directory.hostPath(path),
  };
  if (!isRangeCached(state, query)) return readShard(cached, state, query);
  const path = layout.segment(state.epoch, state.shard, state.segment);
  return readSegment(cached, { path, start: state.rolled + 1, last: query.until }, query);
};

const everythingUntil = (until: number): CompletionsQuery => ({
  after: 0,
  until,
  checks: 'everything',
});

/**
 * The number of the last transaction that the newest snapshot covers. It is safe to check for
 * damage up to there, whereas a later transaction may still be partially written.
 */
const lastCovered = (directory: Readable, { epoch, shard }: Shard): number =>
  Math.max(0, ...(directory.listFresh(layout.shard(epoch, shard)) ?? []).map(snapshotNumber));

/** The number of the last transaction that a listing shows, for a reader that has no state. */
export const lastListedTransaction = (directory: Readable, place: Shard): number => {
  const { epoch, shard } = place;
  const numbers = (directory.listFresh(layout.shard(epoch, shard)) ?? [])
    .filter((name) => segmentStart(name) > 0)
    .map((segment) => directory.listFresh(layout.segment(epoch, shard, segment)) ?? [])
    .map((names) => highestNumber(names, TRANSACTION_NAME));
  return Math.max(lastCovered(directory, place), ...numbers);
};

const damageError = (directory: Readable, { path, text }: InspectionFinding): FlockstepError => {
  const whatToMove = isCompletionsFileName(baseName(path)) ? 'it' : 'its whole directory';
  const remedy =
    `restore it from a backup. Failing that, move ${whatToMove} elsewhere; some finished items ` +
    'will lose their exit statuses and times, but not their output';
  return new FlockstepError(
    'E_RECORD',
    `${directory.hostPath(path)}: ${withRemedy(text, remedy)}`,
    {
      details: { path, reason: text },
    },
  );
};

/**
 * Yields the wanted completion records, newer segments first and possibly with duplicates. Throws
 * E_RECORD for a damaged file, unless the query has `onDamage`.
 */
export function* readCompletions(
  directory: Readable,
  shard: Shard | ShardState,
  query: CompletionsQuery,
): Generator<CompletionRecord> {
  const { after, until, mentioning } = query;
  const isWanted = mentioning && mentionsAny(mentioning);
  const readings =
    'segment' in shard
      ? readPrefetched(directory, shard, query)
      : readShard(directory, shard, query);
  for (const reading of readings) {
    if ('damage' in reading) {
      const error = damageError(directory, reading.damage);
      if (query.onDamage === undefined) throw error;
      query.onDamage(error);
      continue;
    }
    for (const completion of reading.endings) {
      // Formats 2 to 4 did not store the transaction number.
      const { transaction = until } = completion;
      if (transaction <= after || transaction > until) continue;
      if (isWanted?.(JSON.stringify(completion)) !== false) yield completion;
    }
  }
}

/** Lists the files in a shard whose completion records cannot be read. */
export const findDamagedCompletions = (directory: Readable, shard: Shard): InspectionFinding[] => {
  const findings: InspectionFinding[] = [];
  for (const reading of readShard(directory, shard, everythingUntil(lastCovered(directory, shard))))
    if ('damage' in reading) findings.push(reading.damage);
  return findings;
};

/**
 * Saves the completion records of a closed segment, so that it can be retired. Resolves to false if
 * no transaction is visible in it. `yieldIfDue` lets timers run.
 */
export const saveCompletions = async (
  directory: SharedDirectory,
  { epoch, shard, segment }: Shard & { readonly segment: string },
  yieldIfDue: () => Promise<void>,
): Promise<boolean> => {
  const start = segmentStart(segment);
  const directoryPath = layout.segment(epoch, shard, segment);
  const endings: CompletionRecord[] = [];
  let transactions = 0;
  for (const reading of readSegment(
    directory,
    { path: directoryPath, start },
    everythingUntil(Infinity),
  )) {
    if ('damage' in reading) {
      const isRetired = !directory.listFresh(layout.shard(epoch, shard))?.includes(segment);
      // Another master has saved the records and retired the segment in the meantime.
      if (isRetired) return false;
      if (isFaultInjected('damaged-transaction-skipped')) return true;
      throw damageError(directory, reading.damage);
    }
    endings.push(...reading.endings);
    transactions += 1;
    await yieldIfDue();
  }
  if (endings.length === 0) return transactions > 0;
  const path = layout.endings(epoch, shard, start);
  const record = { schema: ENDINGS.schema, epoch, shard, segment, endings };
  const options = { maxBytes: SNAPSHOT_BYTES_MAX };
  const written = await directory.createOnce(path, sealRecord(record), options);
  if (written.outcome === 'created') return true;
  // Compare counts, not bytes, because another release may encode the same records differently.
  const existing = openRecord(written.bytes, ENDINGS);
  if (existing.ok && existing.value.endings.length >= endings.length) return true;
  const text = existing.ok ? 'this ledger file is incomplete' : existing.reason;
  throw damageError(directory, { path, text });
};

export const isCompletionsFileName = (name: string): boolean => completionsFileStart(name) > 0;
