/**
 * A reference model of a shard, which replays every transaction ever written into plain objects in
 * a Map. It reuses flockstep's state transitions for a single item, but none of its tables,
 * indexes, snapshots or summaries.
 */
import assert from 'node:assert/strict';
import { doneState } from '../../src/runner/ledger/rules/item-table.ts';
import { Draft, type ShardState } from '../../src/runner/ledger/rules/ledger.ts';
import { priorityOf } from '../../src/runner/ledger/rules/order.ts';
import { withSelection } from '../../src/runner/ledger/rules/selection.ts';
import { inputIdentityOf } from '../../src/base/records/items/item-input.ts';
import { nameDigest } from '../../src/base/records/items/item-key.ts';
import type { ItemState, Operation, OperationOf } from '../../src/base/records/items/item.ts';
import type { Transaction } from '../../src/base/records/record-kinds.ts';

export class Replay {
  /**
   * The items, ordered by their last change. Unlike the real ledger, this retains the input of a
   * done item.
   */
  readonly items = Object.assign(new Map<string, ItemState>(), { retained: () => this.retained() });
  /** Each item's last result, retained until a command may have started under a later lease. */
  private readonly results = new Map<string, ItemState>();
  /**
   * Counts the results that new selections have restored, and how many of these items had been
   * leased again since their result.
   */
  readonly restored = { results: 0, afterGrants: 0 };
  members: ReadonlySet<string> = new Set();
  number = 0;
  selection = 0;
  applied = 0;
  /**
   * Statistics on `keep` operations, which add finished items to a new selection in bulk: the items
   * that they have selected, and the keys that they have listed as exceptions.
   */
  readonly kept = { done: 0, failed: 0, shared: 0, except: 0 };

  get leased(): string[] {
    return this.keysIn('leased');
  }

  apply({ number, incarnation, operations }: Transaction): void {
    assert.equal(number, ++this.number);
    const draft = new Draft(this as unknown as ShardState, incarnation);
    for (const operation of operations) {
      for (const item of this.begunBy(operation, draft)) this.results.delete(item);
      if (operation.kind === 'view') draft.enterView(operation);
      else if (operation.kind !== 'roll') assert.equal(draft.apply(operation), null);
    }
    for (const operation of operations) if (operation.kind === 'keep') this.keep(operation, draft);
    for (const [item, state] of draft.changes) {
      if (state.phase === 'done') this.results.set(item, state);
      this.items.delete(item);
      this.items.set(item, state);
    }
    this.members = draft.actor.members;
    this.selection = draft.selection;
    this.applied = draft.applied;
  }

  private begunBy(operation: Operation, draft: Draft): string[] {
    // In a generated history, each view consists of one new master, so it ends all leases.
    if (operation.kind === 'view') return this.leased;
    if (!('item' in operation) || draft.get(operation.item)?.phase !== 'leased') return [];
    return operation.kind === 'select' || 'unstarted' in operation ? [] : [operation.item];
  }

  private *retained(): Generator<[string, ItemState]> {
    for (const [item, result] of this.results) {
      const { phase, grants, selection = 0 } = this.items.get(item) as ItemState;
      if (phase !== 'pending' && phase !== 'failed') continue;
      this.restored.results += 1;
      if (grants > result.grants) this.restored.afterGrants += 1;
      yield [item, { ...result, selection }];
    }
  }

  private keep(
    { from, share, except, pending }: OperationOf<'keep'>,
    { changes, selection }: Draft,
  ): void {
    this.kept.except += except.length;
    for (const [item, state] of this.items) {
      const isFinished = state.phase === 'done' || state.phase === 'failed';
      if (!isFinished && !(pending === true && state.phase === 'pending')) continue;
      if (state.selection !== from || except.includes(item) || changes.has(item)) continue;
      if (share && nameDigest(inputIdentityOf(state)).readUInt32BE(0) % share.size !== share.rank)
        continue;
      this.items.set(item, { ...state, selection });
      if (isFinished) this.kept[state.phase] += 1;
      if (share) this.kept.shared += 1;
    }
  }

  keysIn(group: ItemState['phase'] | 'setAside'): string[] {
    const groupOf = ({ phase, selection = 0 }: ItemState): string =>
      (phase === 'pending' || phase === 'failed') && selection < this.selection
        ? 'setAside'
        : phase;
    return [...this.items]
      .filter(([, state]) => groupOf(state) === group)
      .map(([item, state]) => ({ item, ...priorityOf(state) }))
      .toSorted((a, b) => (group === 'pending' ? a.rank - b.rank || a.position - b.position : 0))
      .map(({ item }) => item);
  }

  /** Compares every item, every count and the order of every index. */
  assertEquals(shard: ShardState): void {
    for (const key of ['number', 'selection', 'applied', 'members'] as const)
      assert.deepEqual(shard[key], this[key], key);
    for (const [item, state] of this.items) {
      const { phase, grants, record, round: revision, selection = 0 } = state;
      const kept =
        phase === 'done' ? withSelection(doneState(grants, record, revision), selection) : state;
      assert.deepEqual(shard.items.get(item), kept);
    }
    assert.equal(shard.items.size, this.items.size);
    for (const group of ['pending', 'leased', 'committing', 'failed', 'withdrawn'] as const)
      assert.deepEqual([...shard[group]], this.keysIn(group), group);
    assert.deepEqual(new Set(shard.setAside), new Set(this.keysIn('setAside')));
    const delayed = this.keysIn('pending').filter((item) => this.items.get(item)?.delay);
    assert.deepEqual(shard.pending.delayed, new Set(delayed));
    assert.deepEqual(
      new Set(Array.from(shard.items.started(), ([item]) => item)),
      new Set([...this.items].flatMap(([item, { grants }]) => (grants > 0 ? [item] : []))),
    );
  }
}
