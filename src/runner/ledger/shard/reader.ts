/**
 * Reads the log of one shard: the newest snapshot and the transactions after it, which are grouped
 * into directories called segments. It is used both by masters and by commands that only read a
 * job.
 *
 * An unreadable transaction is reported (E_RECORD), never skipped. A transaction is read only once
 * it is known to exist: from a listing, from a peer's published position, or because writing that
 * number failed.
 */
import { pacer } from '../../../base/async/pacer.ts';
import { FlockstepError, boundedText } from '../../../base/errors/errors.ts';
import { openRecord, decodeRecordFault } from '../../../base/records/envelope.ts';
import { layout } from '../../../base/records/layout.ts';
import { applyTransaction, emptyShard, type Draft, type ShardState } from '../rules/ledger.ts';
import { captureShard, decodeSnapshot, encodeSnapshot } from '../rules/snapshot.ts';
import { BINARY } from '../../../base/records/items/snapshot-forms.ts';
import { DAMAGE_TIMEOUT_MS, TRANSACTION_BYTES_MAX } from '../../../base/records/limits.ts';
import { TRANSACTION, type Transaction } from '../../../base/records/record-kinds.ts';
import type { ReaderContext } from '../types.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { loadImage } from './images.ts';
import { isSequentialTooSlow } from '../../../coordinator/members/parallel-reads.ts';
import { Snapshots } from './snapshots.ts';
import { applyDelta, listDeltas } from './deltas.ts';
import { highestNumber, TRANSACTION_NAME } from '../../../base/records/segment.ts';
import { doublingPauses } from '../../../base/async/waiting.ts';
import {
  describeRecordFault,
  listWithRetry,
  PURGE_REMEDY,
  withRemedy,
} from '../../../base/async/record-reader.ts';
import { cacheTransactions, type TransactionFiles } from './prefetch.ts';

const MISSING_TRANSACTION = 'the file is missing, and may have been purged';
/** A transaction has no second copy, so the message tells the user how to recover. */
const RESTORE_REMEDY =
  'restore the transaction from a backup. Failing that, if it is the last one in its shard, ' +
  'move it away, and the work that it recorded will run again. Otherwise, start a new job';

const READ_PAUSE_MS_MAX = 100;
/** The maximum number of transactions read in parallel. */
const PARALLEL_READS_MAX = 32;

/**
 * A reader that is more than this many transactions behind checks for a snapshot first, because
 * loading one is cheaper than replaying them.
 */
const REPLAYED_TRANSACTIONS_MAX = 128;

/** The path and size of a transaction's file. */
interface TransactionFile {
  readonly path: string;
  readonly bytes: number;
}

type Listener = (transaction: Transaction, bytes: number) => void;

export class ShardReader {
  readonly snapshots: Snapshots;
  #state: ShardState;
  readonly #context: ReaderContext;
  /** Called after each transaction is applied, with the size of its file. */
  readonly #onApplied: Listener | undefined;
  /**
   * How long `#readNext` took to read the last transaction. If that was slow, the following
   * transactions are read in parallel.
   */
  #readMs = 0;
  /** The last transaction that the latest listing showed. */
  listedUntil = 0;
  #parallelRead: Promise<void> | null = null;

  constructor(context: ReaderContext, shard: number, onApplied?: Listener) {
    this.#context = context;
    this.#onApplied = onApplied;
    this.#state = emptyShard(context.epoch, shard, context.shards);
    this.snapshots = new Snapshots(context, shard);
  }

  get state(): ShardState {
    return this.#state;
  }

  /**
   * Loads the shard's state up to the last visible transaction. `origin` is the ID of the master
   * that created the job. With `isDeferred`, this only prepares an empty state, and the log is read
   * when it is first needed. `shortLog` holds all of the log's transactions, if the caller has
   * prefetched them (`fetchShortLogs`).
   */
  async recover(
    origin: string,
    isDeferred = false,
    shortLog: TransactionFiles | null = null,
  ): Promise<void> {
    const { ports, epoch, visibilityTimeoutMs, shards } = this.#context;
    const path = layout.shard(epoch, this.state.shard);
    const deadline = ports.clock.now() + visibilityTimeoutMs;
    if (this.#state.number === 0) this.#state = emptyShard(epoch, this.state.shard, shards, origin);
    if (isDeferred || (shortLog !== null && this.replay(shortLog))) return;
    if (this.#state.number === 0 && ports.knownStates) this.#skipTo(await this.#copyKnown());
    if (this.#state.number === 0 && this.#context.deltasUntil !== undefined)
      this.#skipTo(await loadImage(this.#context, this.state.shard, this.snapshots));
    const nextPauseMs = doublingPauses(1, READ_PAUSE_MS_MAX);
    while (!(await this.#findBeginning())) {
      if (ports.clock.now() >= deadline)
        throw new FlockstepError(
          'E_DIRECTORY',
          `${ports.directory.hostPath(path)}: cannot load this part of the ledger, because its ` +
            `transaction files are missing and it has no usable snapshot` +
            `${this.#snapshotDamageSuffix()}. If files were deleted, restore them from a backup`,
        );
      await ports.clock.sleep(nextPauseMs());
    }
    await this.#readDeltas();
    await this.readListed();
  }

  /**
   * Applies prefetched transactions. Returns false if one is invalid or the log continues in
   * another segment, in which case the caller must read the rest.
   */
  private replay(files: TransactionFiles): boolean {
    for (const [path, bytes] of files) {
      const opened = openRecord(bytes, TRANSACTION);
      if (!opened.ok) return false;
      this.#context.counters.transactionsRead++;
      this.apply(opened.value, { path, bytes: bytes.length });
      if (this.state.rolled > 0) return false;
    }
    this.listedUntil = files.size;
    cacheTransactions(this.state, files);
    return true;
  }

  /**
   * Applies the available deltas (incremental snapshots), replaying only the transactions in the
   * gaps between them.
   */
  async #readDeltas(): Promise<void> {
    const { deltasUntil = 0 } = this.#context;
    if (deltasUntil <= this.state.number) return;
    const yieldIfDue = this.snapshots.pacer();
    for (const range of listDeltas(this.#context, this.state.shard)) {
      if (range.number > deltasUntil) continue;
      if (range.since > this.state.number) await this.readListed(range.since);
      if (range.since === this.state.number) applyDelta(this.#context, this.state, range);
      await yieldIfDue();
    }
  }

  /**
   * Finds a point from which to read the log: loads a newer snapshot, or else checks that the
   * current segment exists. Returns false if neither is visible.
   */
  async #findBeginning(): Promise<boolean> {
    const { directory } = this.#context.ports;
    if (await this.loadNewerSnapshot()) return true;
    return (await withRetry(directory, () => directory.listFresh(this.segmentPath))) !== null;
  }

  get segmentPath(): string {
    const { epoch, shard, segment } = this.#state;
    return layout.segment(epoch, shard, segment);
  }

  /** Loads the newest snapshot if it is ahead of the state. Returns whether it did. */
  async loadNewerSnapshot(): Promise<boolean> {
    return this.#skipTo(await this.snapshots.newest(this.#state.number));
  }

  /**
   * Copies the shard's state if this process has already read it. Returns null if it has not, or if
   * that state belongs to another job.
   */
  async #copyKnown(): Promise<ShardState | null> {
    const { ports, deltasUntil = Infinity } = this.#context;
    const known = ports.knownStates?.()[this.#state.shard];
    if (known === undefined || known.number === 0 || known.number > deltasUntil) return null;
    const steps = encodeSnapshot(captureShard(known, true), '0'.repeat(32), BINARY);
    const bytes = await this.snapshots.inSlices(steps);
    const copy = await this.snapshots.inSlices(decodeSnapshot(bytes, this.#state, BINARY));
    return copy.ok ? copy.state : null;
  }

  /**
   * Replaces the state with `laterState` if that is further along in the log. Returns whether it
   * did.
   */
  #skipTo(laterState: ShardState | null): boolean {
    if (laterState === null || laterState.number <= this.#state.number) return false;
    const before = this.#state;
    this.#state = laterState;
    this.#context.onSnapshotLoaded?.(before, laterState);
    return true;
  }

  /**
   * Reads the transactions that a fresh listing shows, up to `until`, following the log into later
   * segments.
   */
  async readListed(until = Infinity): Promise<void> {
    for (;;) {
      const path = this.segmentPath;
      const { directory } = this.#context.ports;
      const names = await withRetry(directory, () => directory.listFresh(path));
      const highest = highestNumber(names ?? [], TRANSACTION_NAME);
      this.listedUntil = names === null ? 0 : Math.max(highest, this.state.rolled);
      await this.readUntil(Math.min(until, highest));
      // A missing segment may have been removed by compaction.
      if (names === null && (await this.loadNewerSnapshot())) continue;
      if (this.segmentPath === path) return;
    }
  }

  /**
   * Reads up to a transaction that is known to exist, waiting a bounded time for files that are not
   * visible yet. Stops early if `shouldStop` returns true.
   */
  async readUntil(target: number, shouldStop?: () => boolean): Promise<void> {
    const { clock } = this.#context.ports;
    const yieldIfDue = pacer(clock);
    if (target - this.state.number > REPLAYED_TRANSACTIONS_MAX) await this.loadNewerSnapshot();
    while (this.state.number < target && shouldStop?.() !== true) {
      await this.#readNext();
      const count = Math.min(PARALLEL_READS_MAX, target - this.state.number);
      if (isSequentialTooSlow(count, this.#readMs))
        await (this.#parallelRead ??= this.#readInParallel(count).finally(
          () => (this.#parallelRead = null),
        ));
      await yieldIfDue();
    }
  }

  /**
   * Reads and applies the next `count` transactions. Stops at the first that is damaged or not in
   * this segment, and leaves it to `#readNext`.
   */
  async #readInParallel(count: number): Promise<void> {
    const { ports, epoch, counters } = this.#context;
    const first = this.state.number + 1;
    const files = Array.from({ length: count }, (_, index) => ({
      path: layout.transaction(epoch, this.state, first + index),
      known: null,
    }));
    const read = await ports.directory.readTogether?.(files, TRANSACTION_BYTES_MAX);
    for (const { path } of files) {
      const bytes = read?.get(path);
      if (bytes === undefined) return;
      const opened = openRecord(bytes, TRANSACTION);
      if (!opened.ok) return;
      counters.transactionsRead++;
      this.apply(opened.value, { path, bytes: bytes.length });
    }
  }

  /**
   * Reads and applies the next transaction, which is known to exist. A missing or invalid file may
   * be a stale read, so it is retried for a bounded time before E_RECORD is thrown.
   */
  async #readNext(): Promise<void> {
    const { ports, epoch, visibilityTimeoutMs } = this.#context;
    const { shard } = this.state;
    const number = this.state.number + 1;
    const path = layout.transaction(epoch, this.#state, number);
    const startedMs = ports.clock.now();
    const nextPauseMs = doublingPauses(1, READ_PAUSE_MS_MAX);
    for (;;) {
      let timeoutMs = visibilityTimeoutMs;
      const read = () => ports.directory.readFresh(path, TRANSACTION_BYTES_MAX);
      const bytes = await withRetry(ports.directory, read);
      this.#readMs = ports.clock.now() - startedMs;
      let reason = MISSING_TRANSACTION;
      if (bytes !== null) {
        const opened = openRecord(bytes, TRANSACTION);
        this.#context.counters.transactionsRead++;
        if (opened.ok) return this.apply(opened.value, { path, bytes: bytes.length });
        reason = opened.reason;
        if (decodeRecordFault(reason) !== 'empty')
          timeoutMs = Math.min(timeoutMs, DAMAGE_TIMEOUT_MS);
      }
      if (ports.clock.now() >= startedMs + timeoutMs) {
        const remedy =
          bytes === null ? `restore it from a backup, or ${PURGE_REMEDY}` : RESTORE_REMEDY;
        throw this.damaged(path, reason, remedy);
      }
      await ports.clock.sleep(nextPauseMs());
      if (bytes === null) await this.loadNewerSnapshot();
      // This master's writer (shard.ts) shares the state, and may have applied the transaction
      // during the wait.
      if (this.state.number >= number) return;
      const ended = this.#context.ended();
      if (ended !== null) throw ended;
      // Some file system clients cache a failed lookup until the directory is listed again.
      const directories = [layout.shard(epoch, shard), this.segmentPath];
      for (const directoryPath of directories) await listWithRetry(ports.directory, directoryPath);
    }
  }

  /**
   * Applies the next transaction. Ignores one that is already applied. For its own transaction, a
   * writer passes the effects that it has already computed as `prepared`.
   */
  apply(transaction: Transaction, source: TransactionFile, prepared?: Draft): void {
    const { state } = this;
    if (transaction.number <= state.number) return;
    this.#context.beforeApply?.(transaction, state);
    const applied = applyTransaction(state, transaction, prepared);
    if (!applied.ok) throw this.damaged(source.path, applied.invalid);
    this.#onApplied?.(transaction, source.bytes);
  }

  /** A suffix for error messages that names the damaged snapshots, or '' if there are none. */
  #snapshotDamageSuffix(): string {
    const { damage } = this.snapshots;
    return damage === null ? '' : `; ${damage}`;
  }

  damaged(path: string, reason: string, remedy = RESTORE_REMEDY): FlockstepError {
    const place = this.#context.ports.directory.hostPath(path);
    const problem = describeRecordFault(reason);
    const text = withRemedy(boundedText(problem) + this.#snapshotDamageSuffix(), remedy);
    return new FlockstepError('E_RECORD', `cannot use ledger transaction ${place}: ${text}`, {
      details: { path, reason },
    });
  }
}
