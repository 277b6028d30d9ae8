/**
 * The deltas of one shard. Each holds the items that a stretch of transactions has changed
 * (rules/snapshot.ts), so that a command need not replay the stretch. A snapshot costs as much as the
 * job is large, and so is rare; a delta costs only what has changed.
 *
 * Deltas are derived data. A reader replays every stretch whose delta is missing, damaged or not
 * of this log.
 *
 * Where a stretch ends depends on the log alone. So any writer continues the deltas of any other.
 * A stretch also ends with a `keep`, and then has no delta, which would hold every kept item.
 */
import { sealedDigest } from '../../../base/records/envelope.ts';
import { messageOf, isProgrammingError } from '../../../base/errors/errors.ts';
import { layout } from '../../../base/records/layout.ts';
import { SNAPSHOT_BYTES_MAX, TRANSACTION_BYTES_MAX } from '../../../base/records/limits.ts';
import type { Transaction } from '../../../base/records/record-kinds.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import type { Changes } from '../rules/item-table.ts';
import type { ShardState } from '../rules/ledger.ts';
import {
  applySnapshot,
  atOnce,
  captureChanges,
  encodeSnapshot,
  parseSnapshot,
  type CapturedShard,
} from '../rules/snapshot.ts';
import type { LedgerContext, ReaderContext } from '../types.ts';

/** The bytes of transactions, over all shards, that no delta covers yet. Replaying them takes under a second. */
const STRETCHES_BYTES = 2 * 1024 * 1024;
/** With many shards, shorter stretches would make too many files. */
const STRETCH_BYTES_MIN = 128 * 1024;
/** Opening a transaction costs about as much as replaying so many bytes. */
const FILE_BYTES = 1024;

const NAME = /^(0|[1-9][0-9]{0,15})-([1-9][0-9]{0,15})\.jsonl$/;

/** The transactions after `since`, up to `number`. */
interface Stretch {
  readonly since: number;
  readonly number: number;
}

/** In the order of the log. */
export const listDeltas = ({ ports, epoch }: ReaderContext, shard: number): Stretch[] =>
  (unlessFailing(() => ports.directory.listFresh(layout.deltas(epoch, shard))) ?? [])
    .flatMap((name) => {
      const found = NAME.exec(name);
      return found === null ? [] : [{ since: Number(found[1]), number: Number(found[2]) }];
    })
    .toSorted((a, b) => a.since - b.since);

/**
 * Whether the segment has this very transaction. The log may have been put back from a copy, or have
 * lost its last transaction.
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

/** Moves `state` to the end of the stretch, if its delta is valid and follows the state. */
export const applyDelta = (context: ReaderContext, state: ShardState, stretch: Stretch): void => {
  const path = layout.delta(state.epoch, state.shard, stretch);
  const bytes = unlessFailing(() => context.ports.directory.readFresh(path, SNAPSHOT_BYTES_MAX));
  const parsed = bytes === null ? '' : atOnce(parseSnapshot(bytes, state));
  if (typeof parsed === 'string') return;
  const { header } = parsed;
  if (header.since !== state.last || header.number !== stretch.number) return;
  if (isInLog(context, state, header)) atOnce(applySnapshot(state, parsed));
};

/** Removes the deltas that a snapshot at `number` has made needless. */
export const removeDeltas = async (
  context: ReaderContext,
  { shard, number }: Pick<ShardState, 'shard' | 'number'>,
): Promise<void> => {
  for (const stretch of listDeltas(context, shard))
    if (stretch.number <= number && context.ended() === null)
      await context.ports.directory.remove(layout.delta(context.epoch, shard, stretch));
};

interface OpenStretch {
  readonly since: number;
  /** The digest of the transaction `since`. */
  readonly sinceDigest: string;
  readonly changes: Changes;
  number: number;
  bytes: number;
}

export class DeltaWriter {
  readonly #context: LedgerContext;
  readonly #stretchBytes: number;
  #open: OpenStretch | null = null;
  /** The paths of the deltas that existed when the first one was due. */
  #existing: ReadonlySet<string> | null = null;
  #writing = Promise.resolve();

  constructor(context: LedgerContext) {
    this.#context = context;
    this.#stretchBytes =
      context.stretchBytes ?? Math.max(STRETCH_BYTES_MIN, STRETCHES_BYTES / context.shards);
  }

  /** Call this before each transaction is applied. A snapshot or a delta also begins a stretch. */
  before({ number, last, items }: ShardState): void {
    if (this.#open?.number === number) return;
    const changes = items.trackChanges();
    this.#open = { since: number, sinceDigest: last, changes, number, bytes: 0 };
  }

  /** Call this after each transaction. With `writes`, a delta that is due is written in the background. */
  after({ operations }: Transaction, state: ShardState, bytes: number, writes: boolean): void {
    const open = this.#open;
    if (open === null) return;
    open.number = state.number;
    open.bytes += FILE_BYTES + bytes;
    const isDropped =
      state.rolled === state.number || operations.some(({ kind }) => kind === 'keep');
    if (!isDropped && open.bytes < this.#stretchBytes) return;
    this.#open = null;
    if (isDropped || !writes) return;
    const { epoch, shard } = state;
    const pathOf = (stretch: Stretch): string => layout.delta(epoch, shard, stretch);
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
      const bytes = atOnce(encodeSnapshot(captured, incarnation));
      await ports.directory.makeDirectory(layout.deltas(epoch, captured.header.shard));
      const options = { durable: false, maxBytes: SNAPSHOT_BYTES_MAX };
      await ports.directory.createOnce(path, bytes, options);
    } catch (error) {
      if (isProgrammingError(error)) return this.#context.fail(error);
      ports.log.debug({ path, error: messageOf(error) }, 'a delta could not be written');
    }
  }
}
