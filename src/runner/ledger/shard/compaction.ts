/**
 * Schedules the compaction of a shard's log, which is split into directories called segments.
 * Compaction has three steps:
 * 1. A roll transaction closes the current segment.
 * 2. A snapshot of the shard is written.
 * 3. Segments covered by two snapshots are retired (removed).
 *
 * A snapshot is due when the log has grown by the snapshot's estimated size, so all snapshots
 * together cost no more bytes than the log. It is also due after a fixed number of transactions,
 * which bounds the log however large the snapshot is.
 *
 * This file also decides when a large shard gets a new image, which is a binary snapshot that loads
 * faster.
 */
import { messageOf, isProgrammingError } from '../../../base/errors/errors.ts';
import { SNAPSHOT_EVERY_FACTOR_MAX } from '../../../base/records/limits.ts';
import type { Transaction } from '../../../base/records/record-kinds.ts';
import type { ShardState } from '../rules/ledger.ts';
import { captureShard } from '../rules/snapshot.ts';
import type { LedgerContext } from '../types.ts';
import { writeImage } from './images.ts';
import type { Snapshots } from './snapshots.ts';
import { removeDeltas } from './deltas.ts';

/**
 * The estimated size of one item in a snapshot: as a plain line, in a compressed block, and as the
 * binary row of a done item.
 */
const UNPACKED_BYTES = 320;
const PACKED_BYTES = 100;
const DONE_BYTES = 56;
/**
 * With fewer items than this, snapshots use plain lines rather than compressed blocks. That is fast
 * enough, and a small job needs no images.
 */
const PACKED_ITEMS_MIN = 16_384;
/**
 * Growth of the log triggers a new image only if the transactions since startup, or since the last
 * image, amount to at least this fraction of the image's estimated size. This avoids rewriting a
 * large image after a few inputs are added.
 */
const GROWTH_FRACTION_MIN = 0.1;
/**
 * A new image is written after this many `keep` operations, each of which brings many existing
 * items into a new run's selection. Replaying one scans all items, so replaying this many takes
 * about as long as loading an image.
 */
const KEEPS_PER_IMAGE = 64;
/**
 * A roll fails if another writer appends a transaction first. After this many failures, the roll is
 * postponed.
 */
const MISSES_MAX = 3;
const RETRY_MS = 5_000;

export class Compaction {
  readonly #context: LedgerContext;
  readonly #snapshots: Snapshots;
  /** The bytes of the transactions since the last roll. */
  #bytesSinceRoll = 0;
  /**
   * Tracks when the next image is due:
   * - `number`: the transaction of this master's last image, or the end of the log at startup.
   * - `bytes`, `keeps`: the size of the transactions applied since the last image, and their number
   *   of `keep` operations.
   * - `inherited`: the part of `bytes` that was replayed at startup.
   * - `hasImported`: whether inputs were being added at any time since the last image.
   */
  #image = { number: 0, bytes: 0, inherited: 0, keeps: 0, hasImported: false };
  #wantsRoll = false;
  /** How often the requested roll has lost its transaction number to another writer. */
  #misses = 0;
  /** The earliest time at which a postponed roll may be requested again. */
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  /**
   * The segments up to this transaction number are covered by two snapshots, and can be retired. 0
   * if there is nothing to retire.
   */
  #coveredUntil = 0;
  /** The background task in progress, if any. */
  #working: Promise<void> | null = null;

  constructor(context: LedgerContext, snapshots: Snapshots) {
    this.#context = context;
    this.#snapshots = snapshots;
  }

  /** Records where the log ended at startup. Call this once the log is read. */
  begin({ number }: ShardState): void {
    Object.assign(this.#image, { number, inherited: this.#image.bytes });
  }

  /** Accounts for an applied transaction, whose file has the size `bytes`. */
  note({ operations }: Transaction, state: ShardState, bytes: number): void {
    // Each master writes a `keep` for its share of the inputs. Together they count as one.
    for (const operation of operations)
      if (operation.kind === 'keep') this.#image.keeps += 1 / (operation.share?.size ?? 1);
    this.#image.bytes += bytes;
    if (state.rolled === state.number) this.#bytesSinceRoll = 0;
    else this.#bytesSinceRoll += bytes;
  }

  /**
   * Whether a roll is requested, a snapshot or image is being written, or a segment is being
   * retired.
   */
  get isBusy(): boolean {
    return this.#wantsRoll || this.#working !== null;
  }

  /** Whether the next transaction that this master writes should end its segment. */
  get wantsRoll(): boolean {
    return this.#wantsRoll && this.#context.ended() === null;
  }

  /** Requests a roll if one is due. Returns whether a roll is requested. */
  requestRollIfDue(state: ShardState): boolean {
    if (this.#wantsRoll) return true;
    const { snapshotEvery, ports } = this.#context;
    const count = state.number - state.rolled;
    if (count < snapshotEvery || this.#working !== null) return false;
    if (ports.clock.now() < this.#notBeforeMs) return false;
    const { notDone, done } = state.items;
    const bytesPerItem = this.#isPacked(state) ? PACKED_BYTES : UNPACKED_BYTES;
    const cost = notDone * bytesPerItem + done.count * DONE_BYTES;
    const isWorthwhile =
      this.#bytesSinceRoll >= cost || count >= SNAPSHOT_EVERY_FACTOR_MAX * snapshotEvery;
    if (!isWorthwhile) return false;
    this.#wantsRoll = true;
    this.#misses = 0;
    return true;
  }

  /**
   * Starts writing an image if the job is large and one is due. An image is due if any of these has
   * happened since the last one:
   * - A snapshot was taken.
   * - Items were reselected in bulk many times (`KEEPS_PER_IMAGE`).
   * - Many inputs were added.
   * - The log has grown by the image's size.
   *
   * In the last two cases, writing waits until all inputs are added (`isImporting` is false),
   * because the image would otherwise be outdated immediately.
   */
  writeImageIfDue(state: ShardState, isImporting: boolean): void {
    const { number, rolled, items, shards } = state;
    const last = this.#image;
    const isLarge = items.size * shards >= (this.#context.packedItemsMin ?? PACKED_ITEMS_MIN);
    last.hasImported ||= isImporting;
    const size = items.size * PACKED_BYTES;
    const hasChanged = last.bytes - last.inherited >= GROWTH_FRACTION_MIN * size;
    const hasGrown = hasChanged && (last.hasImported || last.bytes >= size);
    const isDue =
      rolled > last.number || last.keeps >= KEEPS_PER_IMAGE || (hasGrown && !isImporting);
    if (!isLarge || !isDue || number === last.number || this.isBusy) return;
    this.#image = { number, bytes: 0, inherited: 0, keeps: 0, hasImported: isImporting };
    this.#runInBackground(
      'the job may load more slowly, because updating its cache failed with this error',
      () => writeImage(this.#context, state, this.#snapshots),
    );
  }

  /**
   * Whether the job has enough items that are not done for snapshots to compress them. The job's
   * total is extrapolated from this shard, because items are spread evenly over the shards by their
   * digests.
   */
  #isPacked({ items, shards }: ShardState): boolean {
    return items.notDone * shards >= (this.#context.packedItemsMin ?? PACKED_ITEMS_MIN);
  }

  /** Call this when a roll loses its transaction number to another writer. */
  noteLostRoll(): void {
    this.#misses++;
    if (this.#misses >= MISSES_MAX) this.postpone();
  }

  postpone(): void {
    this.#wantsRoll = false;
    this.#notBeforeMs = this.#context.ports.clock.now() + RETRY_MS;
  }

  /**
   * Writes the snapshot for a closed segment. If other compaction work is running, the snapshot is
   * skipped until the next roll.
   */
  writeSnapshot(state: ShardState): void {
    const captured = captureShard(state, this.#isPacked(state));
    this.#wantsRoll = false;
    this.#runInBackground(
      'the job may load more slowly, because saving a ledger snapshot failed with this error',
      async () => {
        await this.#snapshots.write(captured, this.#context.incarnation);
        this.#context.counters.snapshots++;
        this.#coveredUntil = await this.#snapshots.coveredTwice();
        await removeDeltas(this.#context, captured.header);
      },
    );
  }

  /** Starts removing the segments that two snapshots cover, unless another task is running. */
  retire(): void {
    const number = this.#coveredUntil;
    if (number === 0 || this.#working !== null) return;
    this.#coveredUntil = 0;
    this.#runInBackground(
      'old ledger records are kept until the next cleanup, because of this error',
      () => this.#snapshots.retire(number),
    );
  }

  async settled(): Promise<void> {
    await this.#working;
  }

  /**
   * Runs one task in the background. A failure is only logged, because the next snapshot makes up
   * for it. A programming error, however, is fatal and stops the ledger.
   */
  #runInBackground(failureText: string, task: () => Promise<void>): void {
    if (this.#working !== null) return;
    const { log } = this.#context.ports;
    this.#working = task()
      .catch((error: unknown) => {
        if (isProgrammingError(error)) this.#context.fail(error);
        else if (this.#context.ended() === null) log.warn({ error: messageOf(error) }, failureText);
      })
      .finally(() => {
        this.#working = null;
      });
  }
}
