/**
 * Writes the log of one shard, using group commit and optimistic concurrency. A transaction is
 * written by hard-linking its file under the next number. If writers A and B are both at state n:
 *
 * 1. A links n+1 successfully, and applies it.
 * 2. B's link fails because n+1 exists, and the call returns A's bytes.
 * 3. B applies A's transaction, prepares its own requests again, and links n+2.
 *
 * Transactions are grouped into directories called segments, and a `roll` operation switches to a
 * new segment.
 *
 * A request resolves only after its transaction is durable. An unreadable transaction stops the
 * ledger with E_RECORD (reader.ts). After a failed file operation, the transaction may or may not
 * exist. The shard then rejects every request with that error, and recovery in the next view
 * determines the outcome.
 */
import { invariant } from '../../../base/errors/assert.ts';
import type { LockDescriptor } from '../../../base/ports/locks.ts';
import { capabilityMark, capabilityMarksForValues } from '../../../base/records/capabilities.ts';
import { openRecord, sealRecord, sealedDigest } from '../../../base/records/envelope.ts';
import { layout } from '../../../base/records/layout.ts';
import type { Draft, ShardState } from '../rules/ledger.ts';
import {
  prepareTransaction,
  writerViewOf,
  type LedgerOutcome,
  type LedgerRequest,
  type Writer,
} from '../rules/requests.ts';
import { segmentName, segmentStart } from '../../../base/records/segment.ts';
import { wasApplied } from '../rules/lease.ts';
import type { Operation } from '../../../base/records/items/item.ts';
import { TRANSACTION_BYTES_MAX } from '../../../base/records/limits.ts';
import { TRANSACTION, type Transaction } from '../../../base/records/record-kinds.ts';
import { Compaction } from './compaction.ts';
import type { LedgerContext, Submission } from '../types.ts';
import { acquireShardLock, releaseShardLock } from './lock.ts';
import { ShardReader } from './reader.ts';
import { stoppedHolders } from './stopped-holders.ts';
import { DeltaWriter } from './deltas.ts';
import { createTransaction } from './transaction-file.ts';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { EVICTED_TEXT } from '../../../coordinator/members/rules/view-change.ts';
import type { TransactionFiles } from './prefetch.ts';
import { createMark, removeMark } from '../../../base/async/marks.ts';

/**
 * Each shard has an optional lock that makes competing writers take turns. After seeing another
 * writer's transaction, a writer uses the lock for this long.
 */
const CONTENDED_MS = 2_000;
/** When no other writer is visible, the lock is taken at most once per this many transactions. */
const UNLOCKED_MAX = 8;

/**
 * When the lock's holder seems to have stalled, a writer stops waiting for the lock. It resumes
 * waiting once other writers have taken its transaction number this many times in a row.
 */
const LOST_RACES_MAX = 3;

/** The requests that decide the outcome of an attempt or item. */
const DECIDING_REQUESTS: ReadonlySet<LedgerRequest['kind']> = new Set([
  'cancel',
  'commit',
  'complete',
  'fail',
  'finish',
  'miss',
  'withdraw',
]);

/** The format extensions that a release must support to read these operations. */
const capabilitiesFor = (
  operations: readonly Operation[],
): NonNullable<Transaction['requires']> => {
  const names: Transaction['requires'] = [];
  if (operations[0]?.kind === 'view' && operations[0].stopped) names.push('announced-stops');
  if (operations.some(({ kind }) => kind === 'keep')) names.push('kept-items');
  if (operations.some((each) => each.kind === 'keep' && each.pending)) names.push('kept-pending');
  if (operations.some((each) => 'retains' in each || 'unstarted' in each))
    names.push('retained-results');
  if (operations.some((each) => 'resumes' in each)) names.push('suspended-attempts');
  return names;
};

export class ShardLog {
  /** When this master last wrote to the shard. */
  writtenAtMs = Number.NEGATIVE_INFINITY;
  readonly #context: LedgerContext;
  readonly #reader: ShardReader;
  readonly #compaction: Compaction;
  readonly #deltas: DeltaWriter;
  /** True during recovery if this writer also backfills missing deltas (incremental snapshots). */
  #isBackfillingDeltas = false;
  #queue: Submission[] = [];
  #writer: Writer;
  #running: Promise<void> | null = null;
  /** When a transaction of another writer was last applied. */
  #otherWriterSeenAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The view in which the last attempt to take the lock failed, which suggests that its holder has
   * stalled.
   */
  #stuckLockView: number | null = null;
  /** How many times in a row another writer has taken the number that this one tried to write. */
  #lostRaces = 0;
  /** The time, transaction number and view at which this writer last decided to take the lock. */
  #lastLock = { atMs: Number.NEGATIVE_INFINITY, number: 0, view: 0 };
  /**
   * The transaction number that this master is trying to write. `digest` is '' until a transaction
   * with that number is applied. It then holds that transaction's digest, which shows whether this
   * master or another writer won.
   */
  #contested: { readonly number: number; digest: string } | null = null;

  constructor(context: LedgerContext, shard: number, writer: Writer) {
    this.#context = context;
    this.#writer = writer;
    this.#deltas = new DeltaWriter(context);
    const beforeApply = (transaction: Transaction, state: ShardState): void => {
      context.beforeApply?.(transaction, state);
      this.#deltas.before(state);
    };
    this.#reader = new ShardReader({ ...context, beforeApply }, shard, (read, bytes) =>
      this.#onApplied(read, bytes),
    );
    this.#compaction = new Compaction(context, this.#reader.snapshots);
  }

  get state(): ShardState {
    return this.#reader.state;
  }

  get hasEnded(): boolean {
    return this.#context.ended() !== null;
  }

  get idle(): boolean {
    return this.#queue.length === 0 && this.#running === null;
  }

  /**
   * The shard's owner calls this periodically. It starts a new segment and writes a snapshot when
   * due, and removes old segments. A reader that still needed those continues from a snapshot.
   * `isImporting` is true while an input scan is adding items.
   */
  compact(isImporting = false): void {
    if (this.#context.halted()) return;
    const { pending, leased, committing } = this.state;
    // Start a snapshot only while there is still work, so that it does not delay the end of the
    // job. An input scan counts as work, because it writes to the log even when all items are done.
    const hasOpenWork = isImporting || pending.size + leased.size + committing.size > 0;
    if (hasOpenWork && this.#compaction.requestRollIfDue(this.state)) this.wake();
    if (hasOpenWork) this.#compaction.writeImageIfDue(this.state, isImporting);
    this.#compaction.retire();
  }

  get isCompacting(): boolean {
    return this.#compaction.isBusy;
  }

  /** Resolves when the background work on snapshots and deltas has finished. */
  async compacted(): Promise<void> {
    await Promise.all([this.#compaction.settled(), this.#deltas.settled()]);
  }

  enterView(writer: Writer): void {
    this.#writer = writer;
    this.wake();
  }

  /**
   * A peer has entered the next view before this master. Requests wait until this master enters it
   * too.
   */
  get #isBehindView(): boolean {
    return this.state.view > this.#writer.view && this.state.members.has(this.#writer.incarnation);
  }

  submit(request: LedgerRequest): Promise<LedgerOutcome> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ request, resolve, reject });
      this.wake();
    });
  }

  /** Starts the writer loop if there is something to write and writing is allowed. */
  wake(): void {
    if (this.#running !== null) return;
    const ended = this.#context.ended();
    if (ended !== null) this.#rejectAll(ended);
    if (!this.#mayWrite) return;
    this.#running = this.#run().finally(() => {
      this.#running = null;
      this.wake();
    });
  }

  /**
   * The queued requests that may be written now. While the master has no valid lock proof, those
   * that decide an outcome are held back.
   */
  get #writable(): readonly Submission[] {
    if (this.#queue.length === 0 || this.#context.mayPublish?.() !== false) return this.#queue;
    return this.#queue.filter(({ request }) => !DECIDING_REQUESTS.has(request.kind));
  }

  get #mayWrite(): boolean {
    const hasWork = this.#writable.length > 0 || this.#compaction.wantsRoll;
    return hasWork && !this.#isBehindView && !this.#context.halted();
  }

  /** Resolves when the writer loop has stopped. */
  async settled(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  #rejectAll(error: unknown): void {
    for (const submission of this.#queue.splice(0)) submission.reject(error);
  }

  async #run(): Promise<void> {
    // Yield once, so that requests submitted in the same tick share a transaction.
    await Promise.resolve();
    while (this.#mayWrite) {
      const delay = this.#context.batchDelay?.(this.#writable) ?? null;
      if (delay !== null) await delay;
      try {
        await this.#writeOnce();
      } catch (error) {
        this.#context.fail(error);
      }
    }
  }

  get #isContended(): boolean {
    const sinceMs = this.#context.ports.clock.now() - this.#otherWriterSeenAtMs;
    return this.#writer.members.length > 1 && sinceMs < CONTENDED_MS;
  }

  /**
   * Decides whether to take the lock for the next transaction. The lock provides only fairness, not
   * safety. It is taken whenever the log shows recent transactions of other writers. It is also
   * taken periodically without such evidence, to give a turn to any slow writer that has lost every
   * race and so never appears in the log.
   */
  #shouldLock(): boolean {
    const now = this.#context.ports.clock.now();
    const { members, view } = this.#writer;
    const { number } = this.state;
    const last = this.#lastLock;
    const isDue =
      view !== last.view ||
      (now - last.atMs >= CONTENDED_MS && number - last.number >= UNLOCKED_MAX);
    if (members.length <= 1 || (!isDue && !this.#isContended)) return false;
    this.#lastLock = { atMs: now, number, view };
    return true;
  }

  /**
   * Takes the shard's lock, or resolves to null if that fails. After a timeout, later calls try the
   * lock without waiting. Otherwise a stalled holder would delay every claim.
   */
  async #lock(): Promise<LockDescriptor | null> {
    const { shard } = this.state;
    const view = writerViewOf(this.state, this.#writer);
    const triesOnce = this.#stuckLockView === view && this.#lostRaces < LOST_RACES_MAX;
    const lock = await acquireShardLock(this.#context, shard, view, triesOnce);
    this.#stuckLockView = lock === null && !this.#context.halted() ? view : null;
    return lock;
  }

  /**
   * Returns the writer. If its next transaction enters a new view, `stopped` is set to the dropped
   * lease holders that had been asked to stop, so that their attempts do not count as crashes.
   */
  #writerWithStoppedHolders(): Writer {
    const writer = this.#writer;
    if (writer.outside === true || this.state.view >= writer.view) return writer;
    return { ...writer, stopped: stoppedHolders(this.#context.ports, this.state, writer.members) };
  }

  /**
   * Writes as many queued requests as fit into one transaction, and resolves them. They stay queued
   * if the ledger halts, the shard is in a later view, or the writer loses the race without holding
   * the lock.
   */
  async #writeOnce(): Promise<void> {
    const { shard } = this.state;
    const lock = this.#shouldLock() ? await this.#lock() : null;
    try {
      // Catch up first. A transaction based on stale state would be written and synced, only to be
      // rejected.
      if (this.#isContended || this.#context.isFollowed?.(shard) === false)
        await this.#reader.readListed();
      while (!this.#context.halted()) {
        const segment = await this.#openSegment();
        const submissions = this.#writable;
        const prepared = prepareTransaction(
          this.state,
          this.#writerWithStoppedHolders(),
          submissions.map((submission) => submission.request),
        );
        if (!prepared.ok) {
          await this.#cleanUpFailedRoll(segment);
          if (!prepared.evicted) return;
          const details = { shard, view: prepared.view, ownView: this.#writer.view };
          throw new FlockstepError('E_EVICTED', EVICTED_TEXT, { details });
        }
        const operations = this.#withRoll(prepared.operations, segment);
        const isLinked =
          operations.length === 0 || (await this.#appendTransaction(operations, prepared.draft));
        await this.#cleanUpFailedRoll(segment);
        this.#lostRaces = isLinked ? 0 : this.#lostRaces + 1;
        if (!isLinked) {
          await this.#reader.readListed();
          // The shard is contended, so the next attempt takes the lock.
          if (lock === null) return;
          continue;
        }
        // Finish writing deltas before replying, because a CLI process may exit as soon as it gets
        // the reply.
        if (this.#writer.outside === true) await this.#deltas.settled();
        const answered = new Set(submissions.slice(0, prepared.outcomes.length));
        for (const [index, outcome] of prepared.outcomes.entries())
          submissions[index]?.resolve(outcome);
        this.#queue = this.#queue.filter((submission) => !answered.has(submission));
        return;
      }
    } finally {
      if (lock) await releaseShardLock(this.#context, shard, lock);
    }
  }

  /**
   * If a roll is due, creates the next segment's directory. Its name consists of its first
   * transaction number and a random part, and is never reused even if the roll fails. The newest
   * transactions are read first, because that number would otherwise usually be stale.
   */
  async #openSegment(): Promise<string | null> {
    if (!this.#compaction.wantsRoll) return null;
    await this.#reader.readListed();
    const { epoch, shard, number, view } = this.state;
    if (view !== this.#writer.view) {
      this.#compaction.postpone();
      return null;
    }
    const { directory, random } = this.#context.ports;
    // The roll is part of transaction `number + 1`, so the new segment starts one after that.
    const segment = segmentName(number + 2, random.hex(16));
    await createMark(directory, layout.segment(epoch, shard, segment));
    return segment;
  }

  /**
   * Appends the `roll` operation that switches to `segment`. It is omitted if the log has advanced
   * since the directory was created, because the transaction number in the directory's name would
   * then be wrong.
   */
  #withRoll(operations: Operation[], segment: string | null): Operation[] {
    const { number, view } = this.state;
    if (segment === null || segmentStart(segment) !== number + 2) return operations;
    // Another view may have begun since the segment was opened.
    if (view !== this.#writer.view && operations[0]?.kind !== 'view') return operations;
    return [...operations, { kind: 'roll', segment }];
  }

  /**
   * Removes the new segment if the roll failed. That is safe, because no transaction refers to it.
   */
  async #cleanUpFailedRoll(segment: string | null): Promise<void> {
    if (segment === null) return;
    const { epoch, shard, segment: current } = this.state;
    if (current === segment) return;
    if (segmentStart(current) > segmentStart(segment)) this.#compaction.postpone();
    else this.#compaction.noteLostRoll();
    await removeMark(this.#context.ports.directory, layout.segment(epoch, shard, segment));
  }

  /**
   * Links these operations under the next number. Returns false if another transaction has that
   * number.
   */
  async #appendTransaction(operations: Operation[], draft: Draft): Promise<boolean> {
    const { epoch, shard, number, last } = this.state;
    const { incarnation } = this.#writer;
    const view = writerViewOf(this.state, this.#writer);
    const requires = capabilitiesFor(operations);
    const body = {
      schema: TRANSACTION.schema as Transaction['schema'],
      epoch,
      shard,
      number: number + 1,
      previous: last,
      view,
      incarnation,
      nonce: this.#context.ports.random.hex(16),
      ...(this.#writer.outside === true && this.#writer.view > 0 ? { outside: true as const } : {}),
      ...(requires.length > 0 ? { requires } : {}),
      operations,
    };
    const bytes = sealRecord(body);
    const own: Transaction = { ...body, digest: sealedDigest(bytes) };
    // One transaction that does not fit the schema would make the whole log unreadable.
    invariant(TRANSACTION.is(own), `a written transaction can be read: ${TRANSACTION.why()}`);
    invariant(bytes.length <= TRANSACTION_BYTES_MAX, 'a written transaction is within its bound');
    const path = layout.transaction(epoch, this.state, number + 1);
    const contested = { number: number + 1, digest: '' };
    this.#contested = contested;
    for (const mark of capabilityMarksForValues(operations.filter((each) => each.kind === 'add')))
      await createMark(this.#context.ports.directory, mark);
    for (const name of requires)
      await createMark(this.#context.ports.directory, capabilityMark(name));
    const outcome = await createTransaction(this.#context, {
      path,
      bytes,
      segmentPath: this.#reader.segmentPath,
      isDecided: () => this.state.number > number,
      loadNewerSnapshot: () => this.#reader.loadNewerSnapshot(),
    });
    this.#context.counters.transactions++;
    // Loading a snapshot can take the state past the contested number without applying that
    // transaction, in which case its digest stays unknown.
    const wasSkippedBySnapshot = (): boolean =>
      contested.digest === '' && this.state.number > number;
    if (outcome === null)
      return wasSkippedBySnapshot()
        ? wasApplied(own, this.state.items, incarnation)
        : contested.digest === own.digest;
    if (outcome.outcome === 'created') {
      this.#reader.apply(own, { path, bytes: bytes.length }, draft);
      // A snapshot that covers the transaction may have been loaded meanwhile.
      if (contested.digest !== own.digest && !wasSkippedBySnapshot())
        throw this.#reader.damaged(
          path,
          'this master wrote the file, but then read different contents from it',
          'the file system may be faulty, so check it with `flockstep doctor`',
        );
      return true;
    }
    const winner = openRecord(outcome.bytes, TRANSACTION);
    if (wasSkippedBySnapshot()) return winner.ok && winner.digest === own.digest;
    if (winner.ok) this.#reader.apply(winner.value, { path, bytes: outcome.bytes.length });
    else await this.#reader.readUntil(number + 1);
    // If the file holds this writer's bytes, the link succeeded, even though the file system
    // reported a conflict.
    return contested.digest === own.digest;
  }

  #onApplied(transaction: Transaction, bytes: number): void {
    const { state } = this;
    this.#compaction.note(transaction, state, bytes);
    if (this.#contested?.number === transaction.number) this.#contested.digest = transaction.digest;
    const isOwn = transaction.incarnation === this.#writer.incarnation;
    const now = this.#context.ports.clock.now();
    if (isOwn) this.writtenAtMs = now;
    else this.#otherWriterSeenAtMs = now;
    // Capture the state now, because the next transaction may be applied in the same tick.
    if (isOwn && state.rolled === state.number) this.#compaction.writeSnapshot(state);
    this.#deltas.after(transaction, state, bytes, isOwn || this.#isBackfillingDeltas);
  }

  /** Loads the shard's state. See `ShardReader.recover` for the parameters. */
  async recover(
    origin: string,
    isDeferred = false,
    shortLog: TransactionFiles | null = null,
  ): Promise<void> {
    this.#isBackfillingDeltas = this.#context.isFollowed?.(this.state.shard) !== false;
    await this.#reader.recover(origin, isDeferred, shortLog);
    this.#isBackfillingDeltas = false;
    this.#compaction.begin(this.state);
    if (this.#writer.outside === true) await this.#deltas.settled();
  }

  refresh(): Promise<void> {
    return this.#readOrFail(() => this.#reader.readListed());
  }

  readUntil(number: number, shouldStop?: () => boolean): Promise<void> {
    return this.#readOrFail(() => this.#reader.readUntil(number, shouldStop));
  }

  /** Runs `read`. If it throws, stops the ledger and rethrows. */
  async #readOrFail(read: () => Promise<void>): Promise<void> {
    try {
      await read();
    } catch (error) {
      this.#context.fail(error);
      throw error;
    }
  }
}
