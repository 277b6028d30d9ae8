/**
 * Reads and writes a shard's deltas. A delta is an incremental snapshot of the items changed by a
 * range of transactions (rules/snapshot.ts), which saves readers from replaying that range. Full
 * snapshots are rare, because their cost grows with the job; a delta's cost depends only on what
 * changed.
 *
 * Deltas are only a cache. A reader replays any range whose delta is missing, damaged or from a
 * different log.
 *
 * The boundaries of the ranges depend only on the log, so all writers compute the same ones. A
 * range normally ends when its transactions reach a size limit. It ends early, and gets no delta,
 * in two cases:
 * - A full snapshot is taken, which makes the delta redundant.
 * - A `keep` operation brings many existing items into a new run's selection. The delta would have
 *   to contain all of them.
 */
import { sealedDigest } from '../../../base/records/envelope.ts';
import { messageOf, isProgrammingError } from '../../../base/errors/errors.ts';
import { layout } from '../../../base/records/layout.ts';
import { SNAPSHOT_BYTES_MAX, TRANSACTION_BYTES_MAX } from '../../../base/records/limits.ts';
import type { Transaction } from '../../../base/records/record-kinds.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import type { TableChanges } from '../rules/item-table.ts';
import type { ShardState } from '../rules/ledger.ts';
import {
  applySnapshot,
  runToCompletion,
  captureChanges,
  encodeSnapshot,
  parseSnapshot,
  type CapturedShard,
} from '../rules/snapshot.ts';
import type { LedgerContext, ReaderContext } from '../types.ts';

/**
 * The maximum size, over all shards, of the transactions not yet covered by a delta. Replaying this
 * much takes under a second.
 */
const UNCOVERED_BYTES_MAX = 2 * 1024 * 1024;
/**
 * The minimum size of a range. `UNCOVERED_BYTES_MAX` is divided among the shards, so a job with
 * many shards would otherwise get too many small deltas.
 */
const RANGE_BYTES_MIN = 128 * 1024;
/** Opening a transaction file costs about as much as replaying this many bytes. */
const FILE_BYTES = 1024;

/** A delta's file name, which gives the `since` and `number` of its range. */
const NAME = /^(0|[1-9][0-9]{0,15})-([1-9][0-9]{0,15})\.jsonl$/;

/** The transactions after `since`, up to `number`. */
interface TransactionRange {
  readonly since: number;
  readonly number: number;
}

/** Lists the ranges that have a delta, in log order. */
export const listDeltas = ({ ports, epoch }: ReaderContext, shard: number): TransactionRange[] =>
  (unlessFailing(() => ports.directory.listFresh(layout.deltas(epoch, shard))) ?? [])
    .flatMap((name) => {
      const found = NAME.exec(name);
      return found === null ? [] : [{ since: Number(found[1]), number: Number(found[2]) }];
    })
    .toSorted((a, b) => a.since - b.since);

/**
 * Whether the log contains a transaction with this `number` and the digest `last`. It may not if
 * the log was restored from a backup or lost its last transaction.
 */
export const isInLog = (
  { ports, epoch }: ReaderContext,
  shardId: Pick<ShardState, 'shard' | 'segment'>,
  { number, last }: Pick<ShardState, 'number' | 'last'>,
): boolean => {
  const path = layout.transaction(epoch, shardId, number);
  const bytes = unlessFailing(() => ports.directory.readFresh(path, TRANSACTION_BYTES_MAX));
  return bytes !== null && sealedDigest(bytes) === last;
};

/** Advances `state` to the end of the range, if the delta is valid and starts at that state. */
export const applyDelta = (
  context: ReaderContext,
  state: ShardState,
  range: TransactionRange,
): void => {
  const path = layout.delta(state.epoch, state.shard, range);
  const bytes = unlessFailing(() => context.ports.directory.readFresh(path, SNAPSHOT_BYTES_MAX));
  const parsed = bytes === null ? '' : runToCompletion(parseSnapshot(bytes, state));
  if (typeof parsed === 'string') return;
  const { header } = parsed;
  if (header.since !== state.last || header.number !== range.number) return;
  if (isInLog(context, state, header)) runToCompletion(applySnapshot(state, parsed));
};

/** Removes the deltas made obsolete by a snapshot at `number`. */
export const removeDeltas = async (
  context: ReaderContext,
  { shard, number }: Pick<ShardState, 'shard' | 'number'>,
): Promise<void> => {
  for (const range of listDeltas(context, shard))
    if (range.number <= number && context.ended() === null)
      await context.ports.directory.remove(layout.delta(context.epoch, shard, range));
};

/**
 * The range that is still growing. It ends at transaction `number` so far, and `bytes` is the cost
 * of replaying it.
 */
interface OpenRange {
  readonly since: number;
  /** The digest of the transaction `since`. */
  readonly sinceDigest: string;
  readonly changes: TableChanges;
  number: number;
  bytes: number;
}

export class DeltaWriter {
  readonly #context: LedgerContext;
  readonly #rangeBytes: number;
  #open: OpenRange | null = null;
  /**
   * The paths of the existing deltas. They are listed only once, when this writer is first due to
   * write one.
   */
  #existing: ReadonlySet<string> | null = null;
  #writing = Promise.resolve();

  constructor(context: LedgerContext) {
    this.#context = context;
    this.#rangeBytes =
      context.stretchBytes ?? Math.max(RANGE_BYTES_MIN, UNCOVERED_BYTES_MAX / context.shards);
  }

  /**
   * Call this before each transaction is applied. It starts a new range if needed, including after
   * a snapshot or delta was loaded.
   */
  before({ number, last, items }: ShardState): void {
    if (this.#open?.number === number) return;
    const changes = items.trackChanges();
    this.#open = { since: number, sinceDigest: last, changes, number, bytes: 0 };
  }

  /**
   * Call this after each transaction is applied. `bytes` is the size of its file. If the
   * transaction completes a range and `mayWriteDelta` is set, the delta is written in the
   * background.
   */
  after(
    { operations }: Transaction,
    state: ShardState,
    bytes: number,
    mayWriteDelta: boolean,
  ): void {
    const open = this.#open;
    if (open === null) return;
    open.number = state.number;
    open.bytes += FILE_BYTES + bytes;
    const endsWithoutDelta =
      state.rolled === state.number || operations.some(({ kind }) => kind === 'keep');
    if (!endsWithoutDelta && open.bytes < this.#rangeBytes) return;
    this.#open = null;
    if (endsWithoutDelta || !mayWriteDelta) return;
    const { epoch, shard } = state;
    const pathOf = (range: TransactionRange): string => layout.delta(epoch, shard, range);
    this.#existing ??= new Set(listDeltas(this.#context, shard).map(pathOf));
    if (this.#existing.has(pathOf(open))) return;
    const captured = captureChanges(state, open.sinceDigest, open.changes);
    this.#writing = this.#writing.then(() => this.#write(pathOf(open), captured));
  }

  settled(): Promise<void> {
    return this.#writing;
  }

  async #write(path: string, captured: CapturedShard): Promise<void> {
    const { ports, epoch, incarnation } = this.#context;
    if (this.#context.ended() !== null) return;
    try {
      const bytes = runToCompletion(encodeSnapshot(captured, incarnation));
      await ports.directory.makeDirectory(layout.deltas(epoch, captured.header.shard));
      const options = { durable: false, maxBytes: SNAPSHOT_BYTES_MAX };
      await ports.directory.createOnce(path, bytes, options);
    } catch (error) {
      if (isProgrammingError(error)) return this.#context.fail(error);
      ports.log.debug(
        { path, error: messageOf(error) },
        'cannot write an incremental ledger snapshot',
      );
    }
  }
}
