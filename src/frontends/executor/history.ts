/**
 * Decides whether a call has a stored outcome, and otherwise which item runs it.
 *
 * The ledger's keys alone give the history of a call (base/records/items/python-call.ts).
 */
import type { EndedItem, ItemChange } from '../../runner/ledger/shard/follower.ts';
import {
  callKeyOf,
  generationIn,
  identityIn,
  versionIn,
} from '../../base/records/items/python-call.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import type { Call } from './call.ts';
import { HOST_FAILED, type Outcome } from './outcomes.ts';

export interface Choice {
  readonly item: string;
  /** The ending whose outcome is returned. Without one, the item must run. */
  readonly kept?: EndedItem;
  /** That outcome, unless this host does not see it yet. */
  readonly outcome?: Outcome | null;
  /** The call has a newer result of another version. */
  readonly isOlder?: boolean;
  /** The token of the failure that this run replaces. */
  readonly failedToken?: number;
}

export interface StoredCalls {
  /** Whether an earlier program has added the item. */
  readonly has: (item: string) => boolean;
  /** The ending of an item that has a result. */
  readonly done: (item: string) => EndedItem;
  readonly read: (ended: EndedItem, call: Call) => Outcome | null;
}

const isStale = (outcome: Outcome | null): boolean =>
  outcome === null || outcome.loss !== undefined || outcome.doubt !== undefined;

export class CallHistory {
  private readonly rerun: FlagValues['rerun'];
  private readonly retriesFailed: boolean;
  private readonly stored: StoredCalls;
  /** The keys of the ended items, by identity. */
  private readonly ended = new Map<string, string[]>();
  private readonly failures = new Map<string, EndedItem>();

  constructor(values: FlagValues, stored: StoredCalls) {
    this.rerun = values.rerun;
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
    const others = (this.ended.get(identity) ?? []).filter((other) => other !== item);
    this.ended.set(identity, kind === 'ended' ? others.concat(item) : others);
  }

  /** The newest ended item of the call's version, and the newest of any version that has a result. */
  private endedOf({ identity, version }: Call): Record<'own' | 'latest', string | undefined> {
    const newestFirst = (this.ended.get(identity) ?? []).toSorted(
      (a, b) => generationIn(b) - generationIn(a),
    );
    return {
      own: newestFirst.find((item) => versionIn(item) === version),
      latest: newestFirst.find((item) => !this.failures.has(item)),
    };
  }

  /** The only ending that `choose` may read, as things are now. */
  likelyEnding(call: Call): EndedItem | undefined {
    const { own, latest } = this.endedOf(call);
    const item = own ?? (this.rerun === 'changed' ? undefined : latest);
    if (item === undefined || this.rerun === 'all') return undefined;
    const failure = this.failures.get(item);
    if (failure === undefined) return this.stored.done(item);
    return this.retriesFailed ? undefined : failure;
  }

  choose(call: Call): Choice {
    const { identity, version } = call;
    const { own, latest } = this.endedOf(call);
    this.ended.delete(identity);
    const failure = own === undefined ? undefined : this.failures.get(own);
    if (failure !== undefined) return this.afterFailure(failure, call);
    if (latest === undefined) return { item: callKeyOf(identity, version, 0) };
    const again = { item: callKeyOf(identity, version, generationIn(latest) + 1) };
    const updates = this.rerun === 'changed';
    // An unfinished rerun goes on, or the program would get a mix of old and new results.
    if (this.rerun === 'all' || this.stored.has(again.item)) return again;
    if (own === undefined && (updates || call.isVariant)) return again;
    const kept = this.stored.done(own ?? latest);
    const outcome = this.stored.read(kept, call);
    const isOlder = kept.item !== latest;
    // `gc --replaced` removes older results.
    if (outcome?.loss !== undefined && (isOlder || this.retriesFailed)) return again;
    return updates && isStale(outcome) ? again : { item: kept.item, kept, outcome, isOlder };
  }

  private afterFailure(failed: EndedItem, call: Call): Choice {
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
