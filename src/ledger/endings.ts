/**
 * How items ended according to the ledger: exit status, time, host and attempts. For an item
 * without output or files, this is the only record.
 *
 * Before a segment is retired, the endings in its transactions are saved to one file. A damaged or
 * missing transaction is reported (E_RECORD), and its segment is not retired.
 *
 * Releases that wrote version 1 of the transactions retired segments without saving their endings.
 */
import { FlockstepError, isFlockstepError } from '../records/errors.ts';
import type { SharedDirectory } from '../ports/directory.ts';
import type { Log } from '../ports/log.ts';
import type { Finding } from './rules/invariants.ts';
import { openRecord, sealRecord, type Opened, type RecordKind } from '../records/envelope.ts';
import { layout } from '../records/layout.ts';
import { SNAPSHOT_BYTES_MAX, TRANSACTION_BYTES_MAX } from '../records/limits.ts';
import { ENDINGS, TRANSACTION, type Endings, type Transaction } from '../records/record-kinds.ts';
import { attemptIn, parseInlineResult, lastLineOfResult } from '../records/result.ts';
import { segmentStart, snapshotNumber, TRANSACTION_NAME } from '../records/segment.ts';
import { withRemedy } from '../ports/record-reader.ts';
import { isFaultInjected } from '../records/fault-points.ts';

export type Ending = Endings['endings'][number];
type Readable = Pick<SharedDirectory, 'readFresh' | 'listFresh' | 'hostPath'>;

interface Shard {
  readonly epoch: string;
  readonly shard: number;
}

/** The endings in one file of the ledger, or why that file cannot be used. */
type Reading = { readonly endings: readonly Ending[] } | { readonly damage: Finding };

const RETIRED = /^retired-/;

const lastOf = (last: string): Pick<Ending, 'last'> => (last === '' ? {} : { last });

export const endingsOf = ({
  operations,
  number: transaction,
}: Pick<Transaction, 'operations' | 'number'>): Ending[] =>
  operations.flatMap((operation): Ending[] => {
    switch (operation.kind) {
      case 'complete': {
        const { item, token, result } = operation;
        return [{ item, token, result, transaction }];
      }
      case 'commit': {
        const { item, token, record, sealed } = operation;
        const held = sealed === undefined ? null : parseInlineResult(sealed);
        const result = held === null ? operation.result : attemptIn(held);
        const last = lastOf(held === null ? '' : lastLineOfResult(held));
        return result === undefined ? [] : [{ item, token, record, ...last, result, transaction }];
      }
      case 'fail': {
        const { item, token, reason, said = '', result, final } = operation;
        return result === undefined || !final
          ? []
          : [{ item, token, reason, ...lastOf(said), result, transaction }];
      }
      default:
        return [];
    }
  });

const openFile = <T extends { digest: string }>(
  directory: Readable,
  path: string,
  { kind, bytesMax }: { readonly kind: RecordKind<T>; readonly bytesMax: number },
): Opened<T> => {
  try {
    const bytes = directory.readFresh(path, bytesMax);
    return bytes === null ? { ok: false, reason: 'is missing' } : openRecord(bytes, kind);
  } catch (error) {
    if (!isFlockstepError(error) || error.code !== 'E_RECORD') throw error;
    return { ok: false, reason: 'is too large, or not a regular file' };
  }
};

const readEndingsFile = (directory: Readable, path: string): Reading => {
  const opened = openFile(directory, path, { kind: ENDINGS, bytesMax: SNAPSHOT_BYTES_MAX });
  return opened.ok ? { endings: opened.value.endings } : { damage: { path, text: opened.reason } };
};

/**
 * Reads a segment from the transaction `start` to the one that closes it, or up to `end` (exclusive).
 * It counts instead of trusting the listing, so that it detects a missing transaction.
 */
function* readSegment(
  directory: Readable,
  { path: folder, start, end }: { path: string; start: number; end: number },
): Generator<Reading> {
  // A writer that lost the race to open a segment leaves an empty directory.
  if (start >= end || !directory.listFresh(folder)?.some((name) => TRANSACTION_NAME.test(name)))
    return;
  const kind = { kind: TRANSACTION, bytesMax: TRANSACTION_BYTES_MAX };
  for (let number = start; number < end; number++) {
    const path = `${folder}/${number}.json`;
    const opened = openFile(directory, path, kind);
    if (!opened.ok) return yield { damage: { path, text: opened.reason } };
    yield { endings: endingsOf(opened.value) };
    if (opened.value.operations.at(-1)?.kind === 'roll') return;
  }
}

/** The first transaction of the segment whose endings the file holds; 0 for any other name. */
const endingsStart = (name: string): number =>
  Number(/^endings-([1-9][0-9]{0,15})\.json$/.exec(name)?.[1] ?? 0);

/** No segment that starts before the returned number holds this transaction or a later one. */
const startOfSegmentWith = (
  directory: Readable,
  folder: string,
  names: readonly string[],
  number: number,
): number => {
  const starts = names.map((name) => {
    const start = segmentStart(name);
    if (start === 0 || start > number) return endingsStart(name);
    // An empty directory may be that of a writer that lost the race to open a segment.
    return directory.listFresh(`${folder}/${name}`)?.includes(`${start}.json`) === true ? start : 0;
  });
  return Math.max(1, ...starts.filter((start) => start <= number));
};

/**
 * Reads the endings of a shard's transactions below `end`. The default is the part that the newest
 * snapshot covers, because a later transaction may still be in the middle of its write. Files that
 * hold no transaction beyond `after` are skipped.
 */
function* readShard(
  directory: Readable,
  { epoch, shard }: Shard,
  end?: number,
  after = 0,
): Generator<Reading> {
  const folder = layout.shard(epoch, shard);
  const names = directory.listFresh(folder) ?? [];
  const limit = end ?? Math.max(0, ...names.map(snapshotNumber)) + 1;
  const damaged = new Map<string, Reading>();
  const first = after === 0 ? 1 : startOfSegmentWith(directory, folder, names, after + 1);
  for (const name of names) {
    if (segmentStart(name.replace(RETIRED, '')) < first) continue;
    const start = Math.max(after + 1, segmentStart(name.replace(RETIRED, '')));
    for (const reading of readSegment(directory, { path: `${folder}/${name}`, start, end: limit }))
      if ('endings' in reading) yield reading;
      // Damage in a retired segment is expected: the segment is being removed, and its endings are
      // saved.
      else if (!RETIRED.test(name)) damaged.set(name, reading);
  }
  // List again, because a segment that was retired during the read has its endings file by now.
  for (const name of directory.listFresh(folder) ?? []) {
    if (endingsStart(name) >= first) yield readEndingsFile(directory, `${folder}/${name}`);
    const reading = damaged.get(name);
    if (reading !== undefined) yield reading;
  }
}

const damageError = (directory: Readable, { path, text }: Finding): FlockstepError => {
  const lost = isEndingsName(path.slice(path.lastIndexOf('/') + 1)) ? 'it' : 'its directory';
  const remedy = `put it back from a copy, or move ${lost} away and lose the exit statuses and times recorded there`;
  return new FlockstepError(
    'E_RECORD',
    `${directory.hostPath(path)}: ${withRemedy(text, remedy)}`,
    {
      details: { path, reason: text },
    },
  );
};

/** Yields the endings of the transactions below `end`, in any order. Warns of files that are damaged. */
export function* endingsBefore(
  { directory, log }: { readonly directory: Readable; readonly log: Log },
  shard: Shard,
  end: number,
): Generator<Ending> {
  for (const reading of readShard(directory, shard, end))
    if ('endings' in reading)
      yield* reading.endings.filter(({ transaction = 0 }) => transaction < end);
    else log.warn({}, damageError(directory, reading.damage).message);
}

/**
 * Yields the endings of the transactions beyond `after` and up to `until`, in any order and some
 * perhaps twice. Throws E_RECORD for a damaged file.
 */
export function* endingsBetween(
  directory: Readable,
  shard: Shard,
  { after, until }: { readonly after: number; readonly until: number },
): Generator<Ending> {
  for (const reading of readShard(directory, shard, until + 1, after)) {
    if ('damage' in reading) throw damageError(directory, reading.damage);
    for (const ending of reading.endings) {
      // Older versions of the file lack the number.
      const { transaction = until } = ending;
      if (transaction > after && transaction <= until) yield ending;
    }
  }
}

/** The files of a shard that hold endings and cannot be read. */
export const damagedEndings = (directory: Readable, shard: Shard): Finding[] => {
  const findings: Finding[] = [];
  for (const reading of readShard(directory, shard))
    if ('damage' in reading) findings.push(reading.damage);
  return findings;
};

/**
 * Saves the endings of a closed segment, so that the segment may be retired. Resolves to false if
 * no transaction is visible in it. `pace` yields to timers.
 */
export const saveEndings = async (
  directory: SharedDirectory,
  { epoch, shard, segment }: Shard & { readonly segment: string },
  pace: () => Promise<void>,
): Promise<boolean> => {
  const start = segmentStart(segment);
  const folder = layout.segment(epoch, shard, segment);
  const endings: Ending[] = [];
  let transactions = 0;
  for (const reading of readSegment(directory, { path: folder, start, end: Infinity })) {
    if ('damage' in reading) {
      const isRetired = !directory.listFresh(layout.shard(epoch, shard))?.includes(segment);
      // Another master has saved the endings and retired the segment meanwhile.
      if (isRetired) return false;
      if (isFaultInjected('damaged-transaction-skipped')) return true;
      throw damageError(directory, reading.damage);
    }
    endings.push(...reading.endings);
    transactions += 1;
    await pace();
  }
  if (endings.length === 0) return transactions > 0;
  const path = layout.endings(epoch, shard, start);
  const record = { schema: ENDINGS.schema, epoch, shard, segment, endings };
  const options = { maxBytes: SNAPSHOT_BYTES_MAX };
  const written = await directory.createOnce(path, sealRecord(record), options);
  if (written.outcome === 'created') return true;
  // Compare counts, not bytes, because another release encodes the same endings differently.
  const kept = openRecord(written.bytes, ENDINGS);
  if (kept.ok && kept.value.endings.length >= endings.length) return true;
  const text = kept.ok ? 'lacks endings that its segment holds' : kept.reason;
  throw damageError(directory, { path, text });
};

/**
 * The last ending of each item, by key. Transactions that were passed to `apply` are not read
 * again.
 */
export class LatestEndings {
  readonly latest = new Map<string, Ending>();
  /** For each shard, the number of the first transaction that was passed to `apply`. */
  private readonly firstApplied = new Map<number, number>();

  note(endings: readonly Ending[]): void {
    for (const ending of endings)
      if ((this.latest.get(ending.item)?.token ?? 0) <= ending.token)
        this.latest.set(ending.item, ending);
  }

  /** Pass this as `LedgerReaderOptions.applied`. */
  apply(transaction: Transaction): void {
    const { shard, number } = transaction;
    this.firstApplied.set(shard, Math.min(number, this.firstApplied.get(shard) ?? number));
    this.note(endingsOf(transaction));
  }

  /** Adds the endings that precede the applied transactions. Throws E_RECORD for a damaged file. */
  read(
    directory: Readable,
    { epoch, shards }: { readonly epoch: string; readonly shards: number },
  ): Map<string, Ending> {
    for (let shard = 0; shard < shards; shard++)
      for (const reading of readShard(directory, { epoch, shard }, this.firstApplied.get(shard))) {
        if ('damage' in reading) throw damageError(directory, reading.damage);
        this.note(reading.endings);
      }
    return this.latest;
  }
}

export const isEndingsName = (name: string): boolean => endingsStart(name) > 0;
