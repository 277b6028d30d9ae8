/**
 * An input whose content or values change becomes a new item. This links such an item to its
 * predecessor: the version of the same input that finished last.
 */
import type { ReadPorts } from '../../base/async/record-reader.ts';
import type { Parameters, AttemptResult, ItemState } from '../../base/records/items/item.ts';
import { visitEnded } from '../ledger/ended-items.ts';
import { countsOf } from '../ledger/rules/counts.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import { isSelected } from '../ledger/rules/selection.ts';

/** What both the state of an open item and the attempt of a finished one say about the input. */
export interface InputFacts {
  readonly name?: string | null | undefined;
  readonly origin?: string | undefined;
  readonly byName?: true | undefined;
  readonly content?: string | undefined;
  readonly parameters?: Parameters | undefined;
}

export interface Predecessor {
  readonly item: string;
  readonly state: ItemState;
  readonly result: AttemptResult;
  /** The input of the new item. */
  readonly successor: InputFacts & Pick<ItemState, 'from'>;
}

export const inputIdentity = ({ name, origin, byName }: InputFacts): string | null =>
  (byName === true ? name : (origin ?? name)) ?? null;

/**
 * The predecessors of the open items, by the key of the open item. A predecessor that failed is left out.
 * With `since`, a position in each shard, the items that have finished after it count as open.
 */
export const findPredecessors = async (
  ports: ReadPorts,
  states: readonly ShardState[],
  since?: readonly number[],
): Promise<Map<string, Predecessor>> => {
  const predecessors = new Map<string, Predecessor>();
  const { earlier = 0, pending, leased } = countsOf(states);
  if (earlier === 0 || (since === undefined && pending + leased === 0)) return predecessors;
  const latest = new Map<string | null, Omit<Predecessor, 'successor'>>();
  // An item that is being rerun has had an outcome of its own.
  const hasFinished = new Set<string>();
  for (const shard of states)
    await visitEnded(
      ports,
      [shard],
      ({ ending: { item, result }, state }) => {
        if (state === null || isSelected(state, shard.selection)) {
          if (state?.phase !== 'done') hasFinished.add(item);
          return;
        }
        const identity = inputIdentity(result);
        const isLatest = (state.selection ?? 0) >= (latest.get(identity)?.state.selection ?? 0);
        if (identity !== null && isLatest) latest.set(identity, { item, state, result });
      },
      () => ({ until: since?.[shard.shard] ?? shard.number }),
    );
  const link = (item: string, successor: Predecessor['successor']): void => {
    const version = hasFinished.has(item) ? undefined : latest.get(inputIdentity(successor));
    if (version?.state.phase === 'done') predecessors.set(item, { ...version, successor });
  };
  for (const shard of states)
    for (const item of [...shard.pending, ...shard.leased]) link(item, shard.items.get(item) ?? {});
  if (since !== undefined)
    await visitEnded(
      ports,
      states,
      ({ ending }) => link(ending.item, ending.result),
      ({ shard }) => ({ after: since[shard] ?? 0 }),
    );
  return predecessors;
};
