/** What must hold between two states of a shard of which one follows the other. */
import type { ShardState } from '../../src/runner/ledger/rules/ledger.ts';
import type { ItemState, ItemPhase } from '../../src/base/records/items/item.ts';

const FINAL: ReadonlySet<ItemPhase> = new Set(['done', 'failed']);

/** What of a state a later one is compared with: maps are changed in place, so it is a copy. */
export interface ShardImage {
  readonly number: number;
  readonly view: number;
  readonly items: ReadonlyMap<string, ItemState>;
}

export const imageOf = (state: ShardState): ShardImage => ({
  number: state.number,
  view: state.view,
  items: new Map(state.items),
});

export const checkStep = (prior: ShardImage, after: ShardImage): string | null => {
  if (after.number < prior.number) return 'the number shrank';
  if (after.view < prior.view) return 'the view shrank';
  for (const [id, before] of prior.items) {
    const now = after.items.get(id);
    if (now === undefined) return `${id} was forgotten`;
    if (now === before) continue;
    if (now.grants < before.grants) return `the token of ${id} shrank`;
    if (now.phase === 'done' && before.phase !== 'done') {
      if (before.record !== '' && now.record !== before.record) return `${id} changed its decision`;
      continue;
    }
    if (now.name !== before.name || now.bytes !== before.bytes || now.parent !== before.parent)
      return `${id} changed its origin`;
    if (FINAL.has(before.phase) && now.phase !== before.phase)
      return `${id} left ${before.phase} for ${now.phase}`;
    if (before.phase === 'committing') {
      if (now.phase !== 'committing' && now.phase !== 'done')
        return `${id} left committing for ${now.phase}`;
      if (now.record !== before.record || now.grants !== before.grants)
        return `${id} changed its decision`;
    }
    if (now.owner !== before.owner && now.owner !== '' && now.grants === before.grants)
      return `${id} changed its owner without a grant`;
  }
  return null;
};
