/**
 * Manages the ledger items that represent the function calls of `Cluster.map` (see
 * base/records/items/map-call.ts).
 *
 * A call should run only while a program is waiting for its result. Each run therefore starts by
 * withdrawing the calls that earlier runs left pending or failed. Each master then adds the calls
 * that its own program requests.
 */
import type { MapCall, FollowedMap } from '../../base/ports/map-calls.ts';
import { countsOf } from '../ledger/rules/counts.ts';
import { hasResult } from '../ledger/rules/selection.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { isMapCall, SHOWN_VALUE } from '../../base/records/items/map-call.ts';
import { ITEM_NUMBER } from '../../base/records/items/values.ts';
import type { WorkContext } from './context.ts';
import { MapFollower } from './map-follower.ts';
import { isDraining } from './rules/gate.ts';
import type { Scheduler } from './work.ts';

type Context = Pick<WorkContext, 'corpus' | 'ledger' | 'clock'> & {
  /** How long to wait for a file stored by another host to become visible. */
  readonly timeoutMs: number;
  /** True if the job existed before this master joined it. */
  readonly isResumed: boolean;
};

const itemOf = ({ item, name, shown }: MapCall, index: number): NewItem => ({
  item,
  name,
  bytes: 0,
  parent: null,
  adopted: false,
  parameters: [
    { name: ITEM_NUMBER, value: String(index + 1) },
    { name: SHOWN_VALUE, value: shown },
  ],
});

export class MapCalls {
  private readonly work: Scheduler;
  private readonly context: Context;
  /**
   * The IDs of the members of all views that this master has worked in. A failure recorded by any
   * other master is attributed to an earlier run.
   */
  private readonly knownMembers = new Set<string>();
  private hasWithdrawn = false;

  constructor(work: Scheduler, context: Context) {
    this.work = work;
    this.context = context;
  }

  enterView(members: readonly string[]): void {
    for (const member of members) this.knownMembers.add(member);
  }

  /**
   * Withdraws the calls that earlier runs left pending or failed. Call this after the master has
   * fenced its shards against writers from earlier views. Only the masters that started the run do
   * this, and only once.
   */
  async withdrawLeftovers(): Promise<void> {
    const { ledger } = this.context;
    if (this.hasWithdrawn || !ledger.isFounder) return;
    this.hasWithdrawn = true;
    const leftovers = ledger.owners.own.flatMap(({ state }) =>
      [...state.pending, ...state.failed].filter(isMapCall),
    );
    await Promise.all(leftovers.map((item) => this.withdraw(item)));
  }

  /**
   * Adds the calls of one `map` to the ledger. Returns the number of results that can be reused
   * from earlier runs, and a function that waits for the next outcomes.
   */
  async follow(calls: readonly MapCall[]): Promise<FollowedMap> {
    const { corpus, ledger, isResumed } = this.context;
    const stored = corpus.stored?.() ?? null;
    if (stored === null)
      refuseUsage(
        'map needs a file for each result, so set the `results` option to "files", not "table"',
      );
    await ledger.recoverSkippedShards();
    const items = calls.map(itemOf);
    const isStored = ({ item }: NewItem): boolean => {
      const state = ledger.item(item);
      return state !== null && hasResult(state);
    };
    const reused = isResumed ? items.filter(isStored).length : 0;
    // Include the finished calls, so that they become part of this run's selection.
    await this.write(async () => {
      const others = ledger.selector.noteKept(items);
      await Promise.all([ledger.add(others), ledger.selector.kept.write()]);
    });
    const follower = new MapFollower(items, {
      ...this.context,
      stored,
      isEarlierFailure: (state) => this.isEarlierFailure(state),
      add: (absent) => this.write(() => this.addAgain(absent)),
      repeat: (item) => this.write(() => ledger.selector.repeat(item)),
    });
    return { reused, next: (signal) => follower.next(signal) };
  }

  /** Whether any item has a result, be it a call or not. */
  async hasResults(): Promise<boolean> {
    const { ledger } = this.context;
    await ledger.recoverSkippedShards();
    const { done, committing } = countsOf(ledger.states());
    return done + committing > 0;
  }

  /**
   * True if the call failed in an earlier run. A failure in the current run is not retried, so that
   * `map` rejects on every member.
   */
  private isEarlierFailure({ phase, owner }: ItemState): boolean {
    return phase === 'failed' && !this.knownMembers.has(owner);
  }

  /**
   * Applies a ledger change, or skips it if the master is stopping. Skipping needs no error,
   * because the program's `map` call rejects anyway when the master exits.
   */
  private async write(change: () => Promise<unknown>): Promise<void> {
    await this.work.runIf((gate) => !isDraining(gate), change);
  }

  private async addAgain(items: readonly NewItem[]): Promise<void> {
    const { ledger } = this.context;
    const failed = items.filter(({ item }) => ledger.item(item)?.phase === 'failed');
    await Promise.all(failed.map(({ item }) => this.withdraw(item)));
    await ledger.add(items);
  }

  /**
   * Withdraws a call if it is pending, or if it failed in an earlier run. Does nothing if another
   * attempt has started meanwhile.
   */
  private async withdraw(item: string): Promise<void> {
    const { ledger, corpus } = this.context;
    const state = ledger.item(item);
    if (state === null) return;
    const token = state.grants;
    if (state.phase === 'pending') await ledger.selector.submit({ kind: 'retract', item, token });
    if (!this.isEarlierFailure(state)) return;
    const outcome = await ledger.selector.submit({ kind: 'withdraw', item, token });
    if (outcome.kind === 'moved') await corpus.supersede?.(item, token + 1);
  }
}
