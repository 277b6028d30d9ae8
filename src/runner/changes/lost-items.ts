/** Chooses the items whose stored results are checked, and names those that are lost. */
import type { FinishedItems, ItemEntries, LostAttempts } from '../../base/ports/store.ts';
import { plural, printable } from '../../base/strings/words.ts';
import { searchEnded } from '../ledger/ended-items.ts';
import { shardOf, type ShardState } from '../ledger/rules/ledger.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import { attemptsDigest } from '../ledger/rules/state-digest.ts';
import type { LedgerPorts } from '../ledger/types.ts';

const NAMES_SHOWN = 3;

/** Omits items that finish during the pass, so that it ends beside a quick job. */
function* doneItems(states: readonly ShardState[]): ItemEntries {
  const counts = states.map(({ items }) => items.done.count);
  for (const [shard, { items }] of states.entries())
    yield* items.doneWhere((entry) => entry < (counts[shard] ?? 0));
}

export const finishedItems = (states: readonly ShardState[]): FinishedItems => ({
  failed: () => states.flatMap(({ items }) => [...items.failures()]),
  done: () => doneItems(states),
  digest: () => attemptsDigest(states),
});

/** Such as "2 results are lost: ann (its file calls is missing), …". Null if the selection has none. */
export const lostText = (
  ports: Pick<LedgerPorts, 'directory'>,
  states: readonly ShardState[],
  losses: LostAttempts,
): string | null => {
  const shardWith = (item: string): ShardState =>
    states[shardOf(item, states.length)] as ShardState;
  const lost = [...losses].filter(([item, { token, loss }]) => {
    const { items, selection } = shardWith(item);
    const state = loss.state === 'lost' ? items.get(item) : undefined;
    return state?.phase === 'done' && state.grants === token && isSelected(state, selection);
  });
  if (lost.length === 0) return null;
  const nameInLedger = (item: string): string => {
    const query = { mentioning: [item], onDamage: (): void => undefined };
    for (const { ending } of searchEnded(ports.directory, shardWith(item), query))
      if (ending.item === item && ending.result.name !== undefined) return ending.result.name;
    return item.slice(0, 12);
  };
  const named = lost
    .slice(0, NAMES_SHOWN)
    .map(([item, { name, loss }]) => `${name ?? nameInLedger(item)} (${loss.reason})`)
    .toSorted();
  const more = lost.length > NAMES_SHOWN ? ` and ${lost.length - NAMES_SHOWN} more` : '';
  const verb = lost.length === 1 ? 'is' : 'are';
  return `${plural(lost.length, 'result')} ${verb} lost: ${printable(named.join(', '))}${more}`;
};

export const withLostRemedy = (text: string): string =>
  `${text}; --rerun changed remakes what is lost`;
