/**
 * Reselects all the items of an unchanged input list with one operation per shard, instead of one
 * per item [P-323].
 *
 * Each item records the number of the last selection that included it. If the list was last used in
 * selection 5, for example, the operation moves all items that still have the number 5 into the
 * current selection. That is correct only if they are exactly the list's items, so their keys are
 * first compared with the list's checksum. The check needs only the ledger, and fails if another
 * run has since added, withdrawn or reselected any of them.
 */
import type { SelectedList } from '../../../base/ports/inputs.ts';
import { KeyChecksum } from '../rules/key-checksum.ts';
import type { ShardState } from '../rules/ledger.ts';
import { chunksOf } from '../rules/new-items.ts';
import { finishedItemOf, type LedgerOutcome, type LedgerRequest } from '../rules/requests.ts';

export interface Shards {
  /** The state of each shard, as far as its log was read. */
  readonly logs: readonly { readonly state: ShardState }[];
  readonly submit: (shard: number, request: LedgerRequest) => Promise<LedgerOutcome>;
}

/** The checksum of the keys of the items that were last selected in `selection`. */
export const checksumOf = (states: readonly ShardState[], selection: number): KeyChecksum => {
  const checksum = new KeyChecksum();
  for (const { items } of states)
    items.visitSelection(selection, (key, at) => checksum.addKey(key, at));
  return checksum;
};

/** Whether the items last selected in `list.selection` are exactly the list's items. */
export const isIntact = async ({ logs, submit }: Shards, list: SelectedList): Promise<boolean> => {
  // First move every shard to this run's selection, after which no item can be added to an earlier
  // one.
  await Promise.all(logs.map(({ state }) => submit(state.shard, { kind: 'fence' })));
  const states = logs.map(({ state }) => state);
  return checksumOf(states, list.selection).text === list.checksum;
};

/** Moves all items of the selection `from` into the current one. */
export const keepAll = async ({ logs, submit }: Shards, from: number): Promise<void> => {
  const keepShard = async (log: Shards['logs'][number], shard: number): Promise<void> => {
    await submit(shard, { kind: 'keep-all', from });
    // The bulk operation skips leased and committing items, and any that the same transaction
    // changes. Select those individually.
    const skipped = log.state.items.keysInSelection(from).map((item) => finishedItemOf(item));
    for (const items of chunksOf(skipped)) await submit(shard, { kind: 'add', items });
  };
  await Promise.all(logs.map(keepShard));
};
