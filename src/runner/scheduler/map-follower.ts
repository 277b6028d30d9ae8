/**
 * Polls the ledger for the function calls of one `Cluster.map`, and reads their stored outcomes.
 *
 * Guarantee: a result is reported only if its record and its file match the digests committed in
 * the ledger. A call whose result is lost runs once more.
 */
import type { Ledger } from '../ledger/ledger.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { MapOutcome } from '../../base/ports/map-calls.ts';
import type { ResultPort, StoredResults } from '../../base/ports/results.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { inlineBytesOf, parseInlineResult, type Result } from '../../base/records/result.ts';
import { doublingPauses } from '../../base/async/waiting.ts';
import { decodeAttemptFailure } from '../../base/records/items/failure-reasons.ts';

export interface FollowerContext {
  readonly ledger: Ledger;
  readonly clock: Clock;
  /** Supplies the retry policy for reads from `stored`. */
  readonly corpus: ResultPort;
  readonly stored: StoredResults;
  /** How long to wait for a file stored by another host to become visible. */
  readonly timeoutMs: number;
  readonly isEarlierFailure: (state: ItemState) => boolean;
  /** Queues calls that are missing from the ledger, were withdrawn, or failed in an earlier run. */
  readonly add: (items: readonly NewItem[]) => Promise<void>;
  /** Queues a finished call to run again. */
  readonly repeat: (item: NewItem) => Promise<void>;
}

/** A call whose outcome has not been reported yet. */
interface UnreportedCall {
  readonly index: number;
  readonly item: NewItem;
  /**
   * Tracks the wait for the files of an outcome to become visible on this host. The outcome is
   * identified by the item's phase and lease token.
   */
  unseen?: { readonly outcomeKey: string; readonly sinceMs: number; dueMs: number };
  /** Set once the call has been run again because its result was lost. */
  wasRepeated?: true;
  /**
   * The outcome that `readAhead` prefetched, and the lease token of the attempt that produced it.
   */
  ahead?: { readonly token: number; readonly outcome: MapOutcome | null };
}

/** Polling is cheap: it reads a shard's log only if a member has reported a new transaction. */
const POLL_MS_MIN = 5;
const POLL_MS_MAX = 100;
const UNSEEN_POLL_MS_MAX = 2_000;
/**
 * A poll stops after finding this many calls without an outcome. Calls start in order, so later
 * ones are unlikely to have finished.
 */
const WAITING_MAX = 512;
/**
 * The maximum number of outcomes, and of characters of output, that one poll returns. They must fit
 * into one message from the agent to its program.
 */
const OUTCOMES_MAX = 256;
const CHARACTERS_MAX = 128 * 1024;
const READS_AT_ONCE = 16;

const textOf = (record: Result | null, stream: 'stdout' | 'stderr'): string =>
  record === null ? '' : inlineBytesOf(record[stream]).toString();

export class MapFollower {
  private readonly context: FollowerContext;
  private readonly unreported: Set<UnreportedCall>;

  constructor(items: readonly NewItem[], context: FollowerContext) {
    this.context = context;
    this.unreported = new Set(items.map((item, index) => ({ index, item })));
  }

  /**
   * Waits until at least one more call has an outcome. Returns an empty list if `signal` aborts.
   */
  async next(signal: AbortSignal): Promise<MapOutcome[]> {
    const { ledger, clock } = this.context;
    const nextPauseMs = doublingPauses(POLL_MS_MIN, POLL_MS_MAX);
    while (!signal.aborted) {
      const unread = ledger.owners.catchUpTargets(true);
      if (unread !== null) await ledger.catchUp(unread);
      const outcomes = await this.poll();
      if (outcomes.length > 0) return outcomes;
      await clock.sleep(nextPauseMs(), signal);
    }
    return [];
  }

  /** Prefetches the results of the next successful calls, several at a time. */
  private async readAhead(): Promise<void> {
    const { ledger, corpus } = this.context;
    const reads: (() => Promise<void>)[] = [];
    let count = 0;
    for (const call of this.unreported) {
      if (++count > OUTCOMES_MAX) break;
      const state = call.ahead === undefined ? ledger.item(call.item.item) : null;
      if (state?.phase !== 'done') continue;
      reads.push(async () => {
        const outcome = await withRetry(corpus, () => this.readResult(call, state));
        call.ahead = { token: state.grants, outcome };
      });
    }
    while (reads.length > 0)
      await Promise.all(reads.splice(0, READS_AT_ONCE).map((read) => read()));
  }

  private async poll(): Promise<MapOutcome[]> {
    await this.readAhead();
    const { ledger, isEarlierFailure, add } = this.context;
    const outcomes: MapOutcome[] = [];
    const absent: NewItem[] = [];
    let waiting = 0;
    let characters = 0;
    for (const call of this.unreported) {
      const state = ledger.item(call.item.item);
      if (state === null || state.phase === 'withdrawn' || isEarlierFailure(state)) {
        absent.push(call.item);
        continue;
      }
      const isUnfinished = state.phase === 'pending' || state.phase === 'leased';
      const outcome = isUnfinished ? null : await this.readOutcome(call, state);
      if (outcome === null) waiting += 1;
      else {
        this.unreported.delete(call);
        outcomes.push(outcome);
        characters += outcome.stdout.length + (outcome.failure?.stderr.length ?? 0);
      }
      if (waiting >= WAITING_MAX || outcomes.length >= OUTCOMES_MAX) break;
      if (characters >= CHARACTERS_MAX) break;
    }
    if (absent.length > 0) await add(absent);
    return outcomes;
  }

  /**
   * Reads the outcome of a call. Returns null if its files are not visible on this host yet, or if
   * the call has to run again.
   */
  private async readOutcome(call: UnreportedCall, state: ItemState): Promise<MapOutcome | null> {
    const { clock, corpus, timeoutMs } = this.context;
    const { ahead } = call;
    if (state.phase === 'done' && ahead?.token === state.grants && ahead.outcome !== null)
      return ahead.outcome;
    const nowMs = clock.now();
    const outcomeKey = `${state.phase} ${state.grants}`;
    if (call.unseen?.outcomeKey !== outcomeKey)
      call.unseen = { outcomeKey, sinceMs: nowMs, dueMs: nowMs };
    if (nowMs < call.unseen.dueMs) return null;
    const waitedMs = nowMs - call.unseen.sinceMs;
    call.unseen.dueMs = nowMs + Math.min(waitedMs, UNSEEN_POLL_MS_MAX);
    const isOverdue = waitedMs >= timeoutMs;
    if (state.phase === 'failed')
      return withRetry(corpus, () => this.readFailure(call, state, isOverdue));
    const outcome = await withRetry(corpus, () => this.readResult(call, state));
    // Rerun the call if its files are still missing after the timeout. This does not apply in the
    // `committing` phase, in which the files are yet to be published by the master that ran the
    // call, or by its successor.
    if (outcome === null && isOverdue && state.phase === 'done') await this.repeat(call, state);
    return outcome;
  }

  /**
   * Reads a successful call's result, which is either inline in the ledger (`sealed`) or in a
   * record file. Returns null if a file that it needs is not available on this host.
   */
  private async readResult(
    { index, item: { item } }: UnreportedCall,
    { sealed, record: digest }: ItemState,
  ): Promise<MapOutcome | null> {
    const { stored } = this.context;
    const record =
      sealed === undefined ? await stored.result(item, digest) : parseInlineResult(sealed);
    if (record === null) return null;
    const outcome = { index, stdout: textOf(record, 'stdout') };
    const [file] = record.files;
    if (file === undefined) return outcome;
    const path = await stored.pathOf(file);
    return path === null ? null : { ...outcome, file: { path, sha256: file.sha256 } };
  }

  /**
   * Reads the failure of a call. If the function threw, its output is in a failure record, and this
   * returns null until that record is visible or the wait `isOverdue`.
   */
  private async readFailure(
    { index, item: { item } }: UnreportedCall,
    { reason, grants }: ItemState,
    isOverdue: boolean,
  ): Promise<MapOutcome | null> {
    const hasRecord = decodeAttemptFailure(reason) === 'threw';
    const record = hasRecord ? await this.context.stored.failure(item, grants) : null;
    if (hasRecord && record === null && !isOverdue) return null;
    const failure = { reason, stderr: textOf(record, 'stderr') };
    return { index, stdout: textOf(record, 'stdout'), failure };
  }

  private async repeat(call: UnreportedCall, { grants }: ItemState): Promise<void> {
    const { ledger, repeat } = this.context;
    // Another member may have requeued the call while this member was waiting for the files.
    if (ledger.item(call.item.item)?.grants !== grants) return;
    if (call.wasRepeated === true)
      throw new FlockstepError(
        'E_RECORD',
        `${call.item.name}: its result is missing or damaged in the output directory, ` +
          'even after rerunning the call; check that all members use the same output directory',
      );
    call.wasRepeated = true;
    await repeat(call.item);
  }
}
