/** Checks the invariants that must hold between two successive states of a shard. */
import type { ShardState } from '../../src/runner/ledger/rules/ledger.ts';
import type { ItemState, ItemPhase } from '../../src/base/records/items/item.ts';

const FINAL: ReadonlySet<ItemPhase> = new Set(['done', 'failed']);

/**
 * The parts of a shard's state that are compared with a later state. This is a copy, because the
 * shard modifies its maps in place.
 */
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
