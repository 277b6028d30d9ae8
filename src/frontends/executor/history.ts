/**
 * Decides whether a Python call can reuse a stored outcome and, if not, which item runs it.
 *
 * An item's key encodes the call's identity (function and arguments), the version of its code and a
 * rerun counter (`generation`), so the keys in the ledger are enough to reconstruct a call's
 * history (base/records/items/python-call.ts).
 */
import type { EndedItem, ItemChange } from '../../runner/ledger/shard/follower.ts';
import {
  callKeyOf,
  generationIn,
  identityIn,
  versionIn,
} from '../../base/records/items/python-call.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import type { ExecutorCall } from './call.ts';
import { HOST_FAILED, type ExecutorOutcome } from './outcomes.ts';

export interface CallChoice {
  readonly item: string;
  /** The finished item whose outcome is reused. If absent, `item` must run. */
  readonly kept?: EndedItem;
  /** The reused outcome, or null if its record is not yet visible on this host. */
  readonly outcome?: ExecutorOutcome | null;
  /** Whether the call also has a newer result from a different version of the code. */
  readonly isOlder?: boolean;
  /** The lease token of the failed attempt that is being retried. */
  readonly failedToken?: number;
  /** The stale result that `item` replaces. */
  readonly replaces?: { readonly ended: EndedItem; readonly outcome: ExecutorOutcome | null };
}

export interface StoredCalls {
  /** Whether an earlier program has added the item. */
  readonly has: (item: string) => boolean;
  /** The other version of the code for which `touch=True` has accepted the item's result. */
  readonly acceptedVersion: (item: string) => string | undefined;
  /** Looks up a done item by its key. */
  readonly done: (item: string) => EndedItem;
  /** Returns an item's stored outcome, or null if its record is not yet visible on this host. */
  readonly read: (ended: EndedItem, call: ExecutorCall) => ExecutorOutcome | null;
}

/** Whether an outcome is unreadable or lost, or might differ if the call ran again. */
export const isStale = (outcome: ExecutorOutcome | null): boolean =>
  outcome === null || outcome.loss !== undefined || outcome.doubt !== undefined;

export class CallHistory {
  private readonly rerunsAll: boolean;
  private readonly retriesFailed: boolean;
  private readonly stored: StoredCalls;
  /** The keys of the finished items, by call identity. */
  private readonly finishedByIdentity = new Map<string, string[]>();
  /** The items in `finishedByIdentity` that failed, by key. */
  private readonly failures = new Map<string, EndedItem>();
  /** By call identity, the highest generation that began to run but has no result. */
  private readonly unsuccessful = new Map<string, number>();

  constructor(values: FlagValues, stored: StoredCalls) {
    this.rerunsAll = values.rerun === 'all';
    this.retriesFailed =
      values.rerun === 'failed' || values.rerun === 'all' || values['retry-failed'] === true;
    this.stored = stored;
  }

  note(change: ItemChange): void {
    if (change.kind === 'selection') return;
    if (change.kind === 'ended' && change.status === 'failed')
      this.failures.set(change.item, change);
    else this.failures.delete(change.item);
    const { item, kind } = change;
    const identity = identityIn(item);
    const others = (this.finishedByIdentity.get(identity) ?? []).filter((other) => other !== item);
    this.finishedByIdentity.set(identity, kind === 'ended' ? others.concat(item) : others);
  }

  /** Records an item that began to run, and then failed or was interrupted. */
  noteUnsuccessful(item: string): void {
    const identity = identityIn(item);
    const highest = Math.max(generationIn(item), this.unsuccessful.get(identity) ?? 0);
    this.unsuccessful.set(identity, highest);
  }

  /** Whether a rerun of the item may have left its output files half written. */
  hasUnsuccessfulRerun(item: string): boolean {
    return (this.unsuccessful.get(identityIn(item)) ?? 0) > generationIn(item);
  }

  /**
   * Returns the newest finished item with the call's version (`own`), and the newest successful
   * item of any version (`latest`).
   */
  private findNewestFinished({
    identity,
    version,
  }: ExecutorCall): Record<'own' | 'latest', string | undefined> {
    const newestFirst = (this.finishedByIdentity.get(identity) ?? []).toSorted(
      (a, b) => generationIn(b) - generationIn(a),
    );
    return {
      own: newestFirst.find((item) => this.hasVersion(item, version)),
      latest: newestFirst.find((item) => !this.failures.has(item)),
    };
  }

  /**
   * Predicts which finished item `choose` would read in the current state, so that its record can
   * be prefetched.
   */
  predictReusedItem(call: ExecutorCall): EndedItem | undefined {
    const { own, latest } = this.findNewestFinished(call);
    const item = own ?? latest;
    if (item === undefined || this.rerunsAll) return undefined;
    const failure = this.failures.get(item);
    if (failure === undefined) return this.stored.done(item);
    return this.retriesFailed ? undefined : failure;
  }

  /** Returns the stored item for a call that must not run, if there is one. */
  storedItemOf(call: ExecutorCall): EndedItem | undefined {
    const { own, latest } = this.findNewestFinished(call);
    const item = own ?? (call.isVariant ? undefined : latest);
    return item === undefined ? undefined : (this.failures.get(item) ?? this.stored.done(item));
  }

  /** The call's results from other versions of the code. */
  otherVersionsOf({ identity, version }: ExecutorCall): string[] {
    return (this.finishedByIdentity.get(identity) ?? []).filter(
      (item) => !this.failures.has(item) && !this.hasVersion(item, version),
    );
  }

  private hasVersion(item: string, version: string): boolean {
    return versionIn(item) === version || this.stored.acceptedVersion(item) === version;
  }

  /** Whether the call has had another finished attempt since `item`. */
  hasLaterAttempt(item: string): boolean {
    const all = this.finishedByIdentity.get(identityIn(item)) ?? [];
    return all.some((other) => generationIn(other) > generationIn(item));
  }

  /** Like `choose`, for a call that must not run. Null if it has no stored outcome. */
  chooseStored(call: ExecutorCall): CallChoice | null {
    const kept = this.storedItemOf(call);
    if (kept === undefined) return null;
    const outcome = this.stored.read(kept, call);
    if (kept.status === 'failed')
      return { item: kept.item, kept, outcome: outcome && { ...outcome, doubt: 'failure' } };
    return {
      item: kept.item,
      kept,
      outcome,
      isOlder: kept.item !== this.findNewestFinished(call).latest,
    };
  }

  /** Chooses the item for a call: a finished one that is up to date, or one to run. */
  choose(call: ExecutorCall): CallChoice {
    const { identity, version } = call;
    const { own, latest } = this.findNewestFinished(call);
    this.finishedByIdentity.delete(identity);
    const failure = own === undefined ? undefined : this.failures.get(own);
    if (failure !== undefined) return this.chooseAfterFailure(failure, call);
    if (latest === undefined) return { item: callKeyOf(identity, version, 0) };
    const rerunChoice = { item: callKeyOf(identity, version, generationIn(latest) + 1) };
    if (this.rerunsAll) return rerunChoice;
    const kept = this.stored.done(own ?? latest);
    const outcome = this.stored.read(kept, call);
    if (isStale(outcome)) return { ...rerunChoice, replaces: { ended: kept, outcome } };
    // If the job already has an item with the key in `rerunChoice`, an earlier script began to
    // rerun this call, and was interrupted. Finish that rerun. Otherwise, this script would get new
    // results for the calls that were rerun in time, and old results for the rest.
    if (this.stored.has(rerunChoice.item)) return rerunChoice;
    return { item: kept.item, kept, outcome, isOlder: kept.item !== latest };
  }

  /**
   * Chooses between retrying a failed item and reporting its stored failure. A cancellation or a
   * host failure is always retried, because neither says anything about the function.
   */
  private chooseAfterFailure(failed: EndedItem, call: ExecutorCall): CallChoice {
    const { item, token, state } = failed;
    const runsAnyway =
      this.retriesFailed ||
      state.cancelled === true ||
      failed.ending?.result.exitStatus === HOST_FAILED;
    const outcome = runsAnyway ? null : this.stored.read(failed, call);
    return outcome === null || isStale(outcome)
      ? { item, failedToken: token }
      : { item, kept: failed, outcome: { ...outcome, doubt: 'failure' } };
  }
}
