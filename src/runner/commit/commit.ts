/**
 * The commit path, which turns a finished command into a durable result. The other files in this
 * directory implement its storage, on real or simulated files (base/ports/output-files.ts). A stage
 * is an attempt's private staging directory, and a record is the JSON description of its result.
 *
 * A success with output or files takes these steps:
 *
 * 1. Seal: sync the staged files, link them into files/, and sync the new names. After a crash, the
 *    item is still leased and runs again; `gc --replaced` frees the complete but unreferenced
 *    files.
 * 2. Commit: the ledger accepts the record. After a crash between here and step 6, the item is
 *    `committing`, and any master can repeat steps 3 to 7.
 * 3. Publish: write the record to results/, where readers can see it.
 * 4. Adopt: with --feedback, the files become items.
 * 5. Sync the records' directory entries and any `--results table` files, for many items at once.
 * 6. Finish: the ledger marks the item done. After a crash, `gc` removes the leftover stage.
 * 7. Discard the stage.
 *
 * Recovery does not need the stage, so its directory entries are not synced. The exception is a
 * record too large for the ledger, which step 1 stores durably in the stage. Early builds of 0.1.0
 * stored the files in step 3, so a master that repeats that step takes any missing file from the
 * stage.
 *
 * A failure, or a success with neither output nor files, takes a single ledger transaction. There
 * is no `committing` state from which another master could resume, so the output directory is
 * updated first:
 *
 * 1. Supersede: durably remove earlier records. After a crash, the item is still leased and runs
 *    again.
 * 2. For a failure, seal, publish and sync. After a crash, the next attempt replaces the record.
 * 3. The ledger marks the item done or failed. After a crash, `gc` removes the leftover stage.
 * 4. Discard the stage.
 *
 * A failure record lists the attempt's files, but they never become items. A failure that will be
 * retried takes only steps 3 and 4. `--results table` files are append-only, so an earlier record
 * there cannot be removed. If an item may have one, a newer record is written to override it, even
 * if the attempt produced no output or files.
 *
 * `--touch` republishes a done item's record under a new token, following the steps of a success.
 * The files are already stored, so step 1 only verifies them, and step 2 reopens, claims and
 * commits the item in one transaction.
 *
 * Guarantee: the ledger marks an item finished only once the matching state of the output directory
 * would survive a power loss. Data is never trusted after a failed fsync: a record is rewritten to
 * a new file, and a command whose output was lost runs again.
 */
import { invariant } from '../../base/errors/assert.ts';
import {
  FlockstepError,
  NO_SPACE_ERRNOS,
  boundedText,
  messageOf,
} from '../../base/errors/errors.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { OutputFile, ResultPort } from '../../base/ports/results.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import type { CommandResult } from '../../base/ports/workers.ts';
import { contentDigest } from '../../base/records/content.ts';
import { decideRetry } from '../../base/async/retry-decision.ts';
import type {
  AttemptResult,
  ItemState,
  Lease,
  LeaseRefusal,
  CommittingItem,
  OperationOf,
} from '../../base/records/items/item.ts';
import type { ItemInput } from '../../base/records/items/item-input.ts';
import { StageLayout } from '../../base/records/output-layout.ts';
import {
  buildResult,
  openResult,
  partsOfResult,
  RESULT,
  sealResult,
  type BuiltResult,
  type Result,
  type ResultParts,
} from '../../base/records/result.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import { changedOutput, isChangedOutput, lostOutputErrno, lostSpool } from './stage-errors.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';

/**
 * Larger records stay in the stage, because storing them in the ledger would slow down every
 * reader.
 */
const INLINE_BYTES_MAX = 16 * 1024;
/**
 * Published items stay `committing` until step 6, so these limits bound the work to be repeated
 * after a crash.
 */
const UNFINISHED_MAX = 1_024;
const UNFINISHED_MS_MAX = 20_000;
/**
 * When taking over another master's commit, how often to check for its staged record, which may not
 * be visible on this host yet.
 */
const REPLAY_PAUSE_MS = 100;
/**
 * Discarding a stage also lists its parent directory, to find the stages of earlier attempts. Up to
 * this many stages are discarded concurrently, so that they share those listings.
 */
const CONCURRENT_DISCARDS_MAX = 256;

type LeaseName = Pick<Lease, 'item' | 'token'>;

export type LedgerDecision =
  | { readonly ok: true; readonly phase: ItemState['phase'] }
  | { readonly ok: false; readonly refusal: LeaseRefusal };

/** What the ledger records of a failure, in addition to its reason. */
interface FailureDetails {
  /** The item must not be retried, even if it has attempts left. */
  readonly final: boolean;
  /** Overrides `maxAttempts`. */
  readonly limit?: number;
  /** The command's own error message, taken from its output. */
  readonly said?: string;
  /** Absent if the attempt failed before its command started. */
  readonly result?: AttemptResult;
}

/**
 * The ledger operations that the commit path uses. `beginCommit` is step 2 of a success: it takes
 * the record's digest, with either the record's text (`sealed`) or, if that is too large, a summary
 * (`result`). `finishCommit` is step 6. `complete` marks an item done without a record, and
 * `accept` records an attempt for `--touch`.
 */
interface CommitLedger {
  complete(lease: LeaseName, result: AttemptResult): Promise<LedgerDecision>;
  beginCommit(
    lease: LeaseName,
    record: string,
    about: { sealed: string } | { result: AttemptResult },
  ): Promise<LedgerDecision>;
  accept(
    input: Lease & ItemInput,
    completion: OperationOf<'complete' | 'commit'>,
  ): Promise<LedgerDecision>;
  finishCommit(lease: LeaseName): Promise<LedgerDecision>;
  fail(lease: LeaseName, reason: string, details: FailureDetails): Promise<LedgerDecision>;
  committing(): CommittingItem[];
  item(id: string): ItemState | null;
}

export interface CommitContext {
  readonly epoch: string;
  readonly options: { readonly maxAttempts: number; readonly memberTtlMs: number };
  /** The result store in the output directory. It is unrelated to an exploration's corpus. */
  readonly corpus: ResultPort;
  readonly ledger: CommitLedger;
  readonly clock: Clock;
  /**
   * Waits until a valid lock proof allows this master to publish results. Rejects if that can no
   * longer happen.
   */
  readonly awaitValidProof: () => Promise<void>;
  /** Step 4: with --feedback, adds the item's output files to the job as new items. */
  readonly adopt: (item: string, files: readonly OutputFile[]) => Promise<void>;
}

export interface CommittableAttempt {
  readonly lease: Lease;
  readonly result: CommandResult;
  /** The part of `result` that the ledger keeps. */
  readonly summary: AttemptResult;
  /** The attempt has an {out} directory, or long output. */
  readonly hasStage: boolean;
  /** The attempt has output, files or a finding, and so gets a record of its own. */
  readonly needsRecord: boolean;
}

interface SealedRecord extends BuiltResult {
  readonly digest: string;
  /** The record, if the ledger is to hold it. */
  readonly inline: Uint8Array | undefined;
  readonly hasStage: boolean;
}

type SealFailure =
  /**
   * A process changed the staged files, so the attempt has failed. The ledger is not yet updated.
   */
  | { readonly changed: string }
  /**
   * The disk lost the staged files, so the command must run again. The ledger is not yet updated.
   */
  | { readonly lost: true; readonly errno: string };

export type SuccessOutcome = LedgerDecision | SealFailure;

interface Unfinished {
  readonly lease: LeaseName;
  readonly hasStage: boolean;
}

/**
 * Whether stdout or stderr was too long to keep in memory, and was written ("spooled") to the
 * stage.
 */
export const hasSpooledOutput = (result?: CommandResult): boolean =>
  (result?.spooled?.stdout ?? result?.spooled?.stderr ?? null) !== null;

/**
 * Serializes a new record and validates it against its schema. This is the only such check, and
 * must precede the commit, which cannot be undone.
 */
const sealChecked = (parts: ResultParts, hasStage: boolean): SealedRecord => {
  const { record, value } = sealResult(parts);
  // Fall back to validating the serialized record, because `value` may have undefined keys that
  // serialization drops.
  invariant(RESULT.is(value) || openResult(record).ok, 'a result fits its schema');
  const inline = record.length <= INLINE_BYTES_MAX ? record : undefined;
  const digest = contentDigest(record);
  return { record, value, digest, inline, hasStage: hasStage || inline === undefined };
};

export class CommitPath {
  readonly #context: CommitContext;
  /** Items between steps 4 and 5, by item and token. */
  readonly #unfinished = new Map<string, Unfinished>();
  #unfinishedSinceMs = 0;
  readonly #sealed = new WeakSet<Lease>();
  /**
   * How many consecutive seals have lost their output to a failed write or fsync, and when the
   * first did.
   */
  #lost: { failures: number; readonly sinceMs: number } | null = null;

  constructor(context: CommitContext) {
    this.#context = context;
  }

  /** Published items that wait for `flush`. */
  get unfinished(): number {
    return this.#unfinished.size;
  }

  get isFlushDue(): boolean {
    if (this.unfinished === 0) return false;
    const waitedMs = this.#context.clock.now() - this.#unfinishedSinceMs;
    return this.unfinished >= UNFINISHED_MAX || waitedMs >= UNFINISHED_MS_MAX;
  }

  /** Whether the attempt succeeded, and its output, if any, is known to be durable. */
  isSealed(lease: Lease): boolean {
    return this.#sealed.has(lease);
  }

  /** Performs steps 1 to 4 of a success, or all steps if it gets no record. */
  async commitSuccess(
    attempt: CommittableAttempt,
    files: readonly OutputFile[],
  ): Promise<SuccessOutcome> {
    const { corpus, ledger, awaitValidProof, adopt } = this.#context;
    const { lease, summary } = attempt;
    const { item, token } = lease;
    invariant(attempt.needsRecord || files.length === 0, 'files are named by a record');
    if (!(await this.#getsRecord(attempt))) return this.#completeWithoutRecord(attempt);
    const sealed = await this.#seal(attempt, files);
    if (!('digest' in sealed)) return sealed;
    this.#sealed.add(lease);
    const { digest, inline } = sealed;
    if (isFaultInjected('publish-before-commit')) await corpus.publish(item, token, digest, inline);
    await awaitValidProof();
    const about = inline === undefined ? { result: summary } : { sealed: textOf(inline) };
    const decision = await ledger.beginCommit(lease, digest, about);
    return this.#publish(lease, sealed, decision, () => adopt(item, files));
  }

  /**
   * Stores an attempt in which no command ran (`--touch`), reusing the output of the record
   * `earlier`. If that is null, the item is marked done without a record. Returns an error message,
   * or null on success.
   */
  async accept(
    lease: Lease & ItemInput,
    summary: AttemptResult,
    earlier: Result | null,
  ): Promise<string | null> {
    const { corpus, ledger, awaitValidProof } = this.#context;
    const { item, token } = lease;
    const errorMessageOf = (decision: LedgerDecision): string | null =>
      decision.ok
        ? null
        : 'another process changed the status of this item at the same time; try --touch again';
    if (earlier === null) {
      const hasFailed = ledger.item(item)?.phase === 'failed';
      const decision = await ledger.accept(lease, {
        kind: 'complete',
        item,
        token,
        result: summary,
      });
      // Remove the failure record only now: it is needed for as long as the ledger lists the item
      // as failed.
      if (hasFailed && decision.ok) await corpus.supersede?.(item, token);
      return errorMessageOf(decision);
    }
    const sealed = sealChecked({ ...partsOfResult(earlier), lease, attempt: summary }, true);
    const { record, value, digest, inline } = sealed;
    if ((await corpus.sealStored?.(record, value, inline !== undefined)) !== true)
      return (
        'its stored result has a damaged file and cannot be kept; ' +
        'to regenerate the result, use --rerun changed instead of --touch'
      );
    await awaitValidProof();
    const about = inline === undefined ? { result: summary } : { sealed: textOf(inline) };
    const completion = { kind: 'commit', item, token, record: digest, ...about } as const;
    return errorMessageOf(
      await this.#publish(lease, sealed, await ledger.accept(lease, completion)),
    );
  }

  /** Steps 3 and 4, if the ledger has accepted the record. */
  async #publish(
    lease: Lease,
    { digest, value, inline, hasStage }: SealedRecord,
    decision: LedgerDecision,
    adopt?: () => Promise<void>,
  ): Promise<LedgerDecision> {
    const { corpus } = this.#context;
    const { item, token } = lease;
    if (!decision.ok) {
      if (hasStage) await corpus.discard(item, token);
      return decision;
    }
    invariant(
      decision.phase === 'committing',
      'a result is published only while its item is committing',
    );
    const publishOutcome = await this.#publishUnderValidProof(() =>
      corpus.publish(item, token, digest, inline, value),
    );
    if (publishOutcome === 'missing')
      throw new FlockstepError(
        'E_CONTROL',
        `cannot store the result of item ${lease.name ?? item}, because its temporary file is ` +
          "missing. Another program may be deleting files from flockstep's staging directory " +
          '(.flockstep-stage in the output directory)',
      );
    await adopt?.();
    const key = `${item}-${token}`;
    invariant(!this.#unfinished.has(key), 'an attempt is published once');
    if (this.unfinished === 0) this.#unfinishedSinceMs = this.#context.clock.now();
    this.#unfinished.set(key, { lease, hasStage });
    return publishOutcome === 'duplicate' ? { ok: false, refusal: 'duplicate' } : decision;
  }

  /** Step 1 of a success. */
  async #seal(
    attempt: CommittableAttempt,
    files: readonly OutputFile[],
  ): Promise<SealedRecord | SealFailure> {
    const { item, token } = attempt.lease;
    const { spoolErrno } = attempt.result;
    try {
      if (spoolErrno !== undefined) throw lostSpool(attempt.lease.name ?? item, spoolErrno);
      const sealed = sealChecked(await this.#partsOf(attempt, { files }), attempt.hasStage);
      const { record, value, inline, hasStage } = sealed;
      if (hasStage) {
        await this.#context.corpus.seal(item, token, files, record, inline !== undefined, value);
        this.#lost = null;
      }
      return sealed;
    } catch (error) {
      if (isChangedOutput(error)) return { changed: error.message };
      const errno = lostOutputErrno(error) ?? '';
      if (!NO_SPACE_ERRNOS.has(errno)) this.#tolerateLostOutput(error);
      return { lost: true, errno };
    }
  }

  /** Steps 5 to 7 for all items that have been published. */
  async flush(): Promise<void> {
    const batch = [...this.#unfinished.values()];
    this.#unfinished.clear();
    await this.#finish(batch);
  }

  /** All steps of a failure. If the disk has lost its files, the ledger is not updated. */
  async failure(
    attempt: CommittableAttempt,
    reason: string,
    details: FailureDetails,
    files: readonly OutputFile[] = [],
  ): Promise<LedgerDecision | { readonly lost: true }> {
    const { corpus, ledger, options } = this.#context;
    const { item, token, attempts } = attempt.lease;
    const isLastAttempt = details.final || attempts >= (details.limit ?? options.maxAttempts);
    // If a rerun fails before its command starts, leave the previous result's record in place.
    const keepsResult = details.result === undefined && ledger.item(item)?.retains === true;
    const publishes = isLastAttempt && !keepsResult;
    if (publishes && !(await this.publishFailure(attempt, reason, files))) return { lost: true };
    const decision = await ledger.fail(attempt.lease, boundedText(reason), details);
    invariant(
      !decision.ok || (decision.phase === 'failed') === isLastAttempt,
      'an item fails in the ledger exactly when its failure was published',
    );
    // The lease was revoked, so the item has not failed, and its published record is withdrawn.
    if (publishes && !decision.ok && decision.refusal === 'stale')
      await corpus.supersede?.(item, token + 1);
    if (attempt.hasStage) await corpus.discard(item, token);
    return decision;
  }

  /**
   * Steps 1 and 2 of a failure. Also called on its own for an item that the ledger has already
   * marked as failed without an attempt. Resolves to false if `files` were lost to a disk error, in
   * which case the command must run again.
   */
  async publishFailure(
    attempt: CommittableAttempt,
    reason: string,
    files: readonly OutputFile[] = [],
  ): Promise<boolean> {
    const { corpus, awaitValidProof } = this.#context;
    const { item, token } = attempt.lease;
    await awaitValidProof();
    await corpus.supersede?.(item, token);
    if (corpus.publishFailure === undefined || !(await this.#getsRecord(attempt))) return true;
    const about = { files, reason: boundedText(reason) };
    const publish = (parts: ResultParts): Promise<void> =>
      this.#publishUnderValidProof(async () =>
        corpus.publishFailure?.(item, token, buildResult(parts)),
      );
    try {
      await publish(await this.#partsOf(attempt, about));
      if (hasSpooledOutput(attempt.result) || files.length > 0) this.#lost = null;
    } catch (error) {
      if (!isChangedOutput(error)) this.#tolerateLostOutput(error);
      if (!isChangedOutput(error) && files.length > 0) return false;
      // The staged files are unusable, so publish a record without them. It still holds the
      // beginning of each output stream, marked as truncated.
      await publish(await this.#partsOf({ ...attempt, hasStage: false }, { ...about, files: [] }));
    }
    return true;
  }

  /**
   * Steps 3 to 7 for the committing items of masters that have left the view. `timeoutMs` bounds
   * the wait for a record that such a master sealed.
   */
  async replay(timeoutMs: number): Promise<void> {
    if (isFaultInjected('no-replay')) return;
    const { corpus, ledger, adopt } = this.#context;
    const batch: Unfinished[] = [];
    for (const entry of ledger.committing()) {
      const { item, token, record, sealed } = entry;
      const inline = sealed === undefined ? undefined : Buffer.from(`${sealed}\n`);
      await this.#publishAgain(entry, inline, timeoutMs);
      const opened = inline === undefined ? null : openResult(inline);
      const files =
        opened?.ok === true ? opened.value.files : await corpus.resultFiles(item, token, record);
      await adopt(item, files ?? []);
      batch.push({ lease: entry, hasStage: true });
    }
    if (batch.length > 0) await this.#finish(batch);
  }

  /**
   * Retries a publication. The proof may expire during an outage, so each try waits for a valid
   * one.
   */
  async #publishUnderValidProof<T>(publish: () => Promise<T>): Promise<T> {
    const { corpus, awaitValidProof } = this.#context;
    return withRetry(corpus, async () => {
      await awaitValidProof();
      return publish();
    });
  }

  async #publishAgain(
    { item, token, record }: CommittingItem,
    inline: Uint8Array | undefined,
    timeoutMs: number,
  ): Promise<void> {
    const { corpus, ledger, clock, awaitValidProof } = this.#context;
    for (const untilMs = clock.now() + timeoutMs; ; await clock.sleep(REPLAY_PAUSE_MS)) {
      await awaitValidProof();
      await corpus.upgradeStage?.(item, token);
      const publishOutcome = await this.#publishUnderValidProof(() =>
        corpus.publish(item, token, record, inline),
      );
      if (publishOutcome !== 'missing') return;
      // Another master may have finished the item, and removed its stage.
      const known = ledger.item(item);
      if (known?.phase !== 'committing' || known.grants !== token) return;
      if (clock.now() >= untilMs)
        throw new FlockstepError(
          'E_CONTROL',
          `item ${known.name ?? item} succeeded, but its result is missing from the output ` +
            'directory. Either the hosts do not all share that directory, or files were deleted ' +
            'from it. If they cannot be restored, the job needs a new output directory',
        );
    }
  }

  async #finish(batch: readonly Unfinished[]): Promise<void> {
    const { corpus, ledger, awaitValidProof } = this.#context;
    await corpus.settle();
    await awaitValidProof();
    const decisions = await Promise.all(batch.map(({ lease }) => ledger.finishCommit(lease)));
    const staged: LeaseName[] = [];
    for (const [index, { lease, hasStage }] of batch.entries()) {
      const decision = decisions[index];
      invariant(decision !== undefined, 'the ledger answers each request');
      invariant(!decision.ok || decision.phase === 'done', 'a finished item is done');
      // A master that has taken the item over may still need the stage, and removes it itself.
      const isTakenOver = !decision.ok && decision.refusal === 'stale';
      if (hasStage && !isTakenOver) staged.push(lease);
    }
    while (staged.length > 0) {
      const together = staged.splice(0, CONCURRENT_DISCARDS_MAX);
      await forEachConcurrently(together.values(), together.length, ({ item, token }) =>
        corpus.discard(item, token),
      );
    }
  }

  async #completeWithoutRecord({
    lease,
    summary,
    hasStage,
  }: CommittableAttempt): Promise<LedgerDecision> {
    const { corpus, ledger, awaitValidProof } = this.#context;
    this.#sealed.add(lease);
    await awaitValidProof();
    await corpus.supersede?.(lease.item, lease.token);
    const decision = await ledger.complete(lease, summary);
    invariant(!decision.ok || decision.phase === 'done', 'a completed item is done');
    if (hasStage) await corpus.discard(lease.item, lease.token);
    return decision;
  }

  /**
   * Whether a record must be published: the attempt has output, or an earlier record in a result
   * table must be overridden.
   */
  async #getsRecord({ lease, needsRecord }: CommittableAttempt): Promise<boolean> {
    const { corpus } = this.#context;
    if (needsRecord) return true;
    // An item that is being rerun may have an earlier record in a result table, which only a newer
    // record can override. Such an item is recognized by a token that exceeds its attempt count,
    // because a rerun resets the count to 1 while tokens keep increasing.
    const wasGrantedBefore =
      lease.token > lease.attempts && !isFaultInjected('older-table-line-kept');
    return withRetry(
      corpus,
      async () => (await corpus.mayHaveTableLine?.(wasGrantedBefore)) === true,
    );
  }

  async #partsOf(
    { lease, result, summary, hasStage }: CommittableAttempt,
    about: { readonly files: readonly OutputFile[]; readonly reason?: string },
  ): Promise<ResultParts> {
    const { corpus, epoch } = this.#context;
    invariant(
      result.item === lease.item && result.token === lease.token,
      'a record holds the result of its own lease',
    );
    const streams =
      hasStage && hasSpooledOutput(result)
        ? await corpus.spooled?.(lease.item, lease.token)
        : undefined;
    for (const stream of ['stdout', 'stderr'] as const) {
      const [staged, writtenBytes] = [streams?.[stream], result.spooled?.[stream]];
      if (staged === undefined || typeof writtenBytes !== 'number') continue;
      // A failure is recorded with whatever output is left.
      if (staged === null || (about.reason === undefined && staged.bytes !== writtenBytes))
        throw changedOutput(new StageLayout(epoch).stream(lease.item, lease.token, stream));
    }
    const streamFields = streams === undefined ? {} : { streams };
    return { epoch, lease, result, attempt: summary, ...streamFields, ...about };
  }

  /**
   * Throws unless `error` is a failed write or sync of a stage, on a disk that may still recover.
   */
  #tolerateLostOutput(error: unknown): void {
    const { clock, options } = this.#context;
    const errno = lostOutputErrno(error);
    if (errno === null) throw error;
    if (NO_SPACE_ERRNOS.has(errno))
      throw new FlockstepError('E_NO_SPACE', messageOf(error), { cause: error });
    const lost = (this.#lost ??= { failures: 0, sinceMs: clock.now() });
    lost.failures += 1;
    const retryDecision = decideRetry({
      errno,
      failures: lost.failures,
      lastedMs: clock.now() - lost.sinceMs,
      memberTtlMs: options.memberTtlMs,
    });
    if (retryDecision === 'give-up') throw error;
  }
}

/** The ledger stores a record without its newline. */
const textOf = (record: Uint8Array): string =>
  Buffer.from(record.buffer, record.byteOffset, record.byteLength - 1).toString('utf8');
