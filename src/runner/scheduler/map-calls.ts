/**
 * The calls of maps in the ledger (base/records/items/map-call.ts).
 *
 * A call is open only because a program wants it. Each run therefore begins by withdrawing the calls
 * that earlier runs have left open or failed, and a master adds again what its own program wants.
 */
import type { MapCall, FollowedMap } from '../../base/ports/map-calls.ts';
import { hasResult } from '../ledger/rules/selection.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { isMapCall, SHOWN_VALUE } from '../../base/records/items/map-call.ts';
import { ITEM_NUMBER } from '../../base/records/items/values.ts';
import type { WorkContext } from './context.ts';
import { MapFollower } from './map-follower.ts';
import { isDraining } from './rules/gate.ts';
import type { Work } from './work.ts';

type Context = Pick<WorkContext, 'corpus' | 'ledger' | 'clock'> & {
  /** How long a stored file may stay invisible. */
  readonly timeoutMs: number;
  /** The job existed before this master entered it. */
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
  private readonly work: Work;
  private readonly context: Context;
  /** The members of all views that this master has worked in. */
  private readonly companions = new Set<string>();
  private hasWithdrawn = false;

  constructor(work: Work, context: Context) {
    this.work = work;
    this.context = context;
  }

  enterView(members: readonly string[]): void {
    for (const member of members) this.companions.add(member);
  }

  /** Call this when the master has fenced its own shards. Only the founders of a run act, once. */
  async withdrawLeftovers(): Promise<void> {
    const { ledger } = this.context;
    if (this.hasWithdrawn || !ledger.isFounder) return;
    this.hasWithdrawn = true;
    const left = ledger.owners.own.flatMap(({ state }) =>
      [...state.pending, ...state.failed].filter(isMapCall),
    );
    await Promise.all(left.map((item) => this.withdraw(item)));
  }

  async follow(calls: readonly MapCall[]): Promise<FollowedMap> {
    const { corpus, ledger, isResumed } = this.context;
    const stored = corpus.stored?.() ?? null;
    if (stored === null) refuseUsage('a map needs a file for each result, not --results table');
    await ledger.recoverDeferred();
    const items = calls.map(itemOf);
    const isStored = ({ item }: NewItem): boolean => {
      const state = ledger.item(item);
      return state !== null && hasResult(state);
    };
    const reused = isResumed ? items.filter(isStored).length : 0;
    // Also selects the finished calls, if this run has begun a selection.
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

  /** The members of one run share a failure, so that all of them reject the map. */
  private isEarlierFailure({ phase, owner }: ItemState): boolean {
    return phase === 'failed' && !this.companions.has(owner);
  }

  /** A master that is stopping writes nothing, and its end rejects the map. */
  private async write(change: () => Promise<unknown>): Promise<void> {
    await this.work.runIf((gate) => !isDraining(gate), change);
  }

  private async addAgain(items: readonly NewItem[]): Promise<void> {
    const { ledger } = this.context;
    const failed = items.filter(({ item }) => ledger.item(item)?.phase === 'failed');
    await Promise.all(failed.map(({ item }) => this.withdraw(item)));
    await ledger.add(items);
  }

  /** Changes nothing if the call has had another attempt meanwhile. */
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
