/** Chooses the items whose stored results are checked, and names those that are lost or edited. */
import type { FinishedItems, ItemEntries, Loss, LostAttempts } from '../../base/ports/store.ts';
import { plural, printable } from '../../base/strings/words.ts';
import { searchEnded } from '../ledger/ended-items.ts';
import { shardOf, type ShardState } from '../ledger/rules/ledger.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import { attemptsDigest } from '../ledger/rules/state-digest.ts';
import type { LedgerPorts } from '../ledger/types.ts';
import type { TakenLease } from '../ledger/rules/lease.ts';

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

/** Whether this attempt is the result of a done item in the selection. */
export const isKept = (states: readonly ShardState[], { item, token }: TakenLease): boolean => {
  const { items, selection = 0 } = states[shardOf(item, states.length)] ?? {};
  const state = items?.get(item);
  return state?.phase === 'done' && state.grants === token && isSelected(state, selection);
};

export type LossKind = 'lost' | 'edited';

export const lossKindOf = ({ isEdited }: Loss): LossKind => (isEdited ? 'edited' : 'lost');

/** Such as "2 results are lost" or "1 result was edited". */
export const countedResults = (count: number, state: LossKind | 'outdated'): string => {
  const [one, many] = state === 'edited' ? ['was', 'were'] : ['is', 'are'];
  return `${plural(count, 'result')} ${count === 1 ? one : many} ${state}`;
};

export interface LossNotice {
  readonly kind: LossKind;
  /** Such as "2 results are lost: ann (its file calls is missing), …". */
  readonly text: string;
}

/** One notice for each kind of loss in the selection. */
export const lossNotices = (
  ports: Pick<LedgerPorts, 'directory'>,
  states: readonly ShardState[],
  losses: LostAttempts,
): LossNotice[] => {
  const selected = [...losses].filter(
    ([item, { token, loss }]) => loss.state === 'lost' && isKept(states, { item, token }),
  );
  const nameInLedger = (item: string): string => {
    const shard = states[shardOf(item, states.length)] as ShardState;
    const query = { mentioning: [item], onDamage: (): void => undefined };
    for (const { ending } of searchEnded(ports.directory, shard, query))
      if (ending.item === item && ending.result.name !== undefined) return ending.result.name;
    return item.slice(0, 12);
  };
  return (['lost', 'edited'] as const).flatMap((kind) => {
    const found = selected.filter(([, { loss }]) => lossKindOf(loss) === kind);
    if (found.length === 0) return [];
    const named = found
      .slice(0, NAMES_SHOWN)
      .map(([item, { name, loss }]) => `${name ?? nameInLedger(item)} (${loss.reason})`)
      .toSorted();
    const more = found.length > NAMES_SHOWN ? ` and ${found.length - NAMES_SHOWN} more` : '';
    const text = `${countedResults(found.length, kind)}: ${printable(named.join(', '))}${more}`;
    return [{ kind, text }];
  });
};

const REMEDIES: Readonly<Record<LossKind, string>> = {
  lost: '--rerun changed remakes what is lost',
  edited: '--rerun changed replaces edited output, and --touch accepts it',
};

export const withLossRemedy = ({ kind, text }: LossNotice): string => `${text}; ${REMEDIES[kind]}`;
