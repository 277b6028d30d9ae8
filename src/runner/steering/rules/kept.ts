/**
 * Names done items in a request without a key for each. A script that resumes names nearly all items
 * of its last run, so the request lists the few that it has not named.
 */
import type { ShardState } from '../../ledger/rules/ledger.ts';
import { isSelected } from '../../ledger/rules/selection.ts';
import type { Addition } from '../../../base/records/record-kinds.ts';

export type KeptSet = NonNullable<Addition['kept']>;

/** Keeps a list far below its limit of bytes. */
export const KEPT_KEYS_MAX = 1_000_000;

export const keysIn = ({ keys, since }: KeptSet): number =>
  keys.length + (since?.except.length ?? 0);

const append = (lists: Map<number, string[]>, selection: number, item: string): void => {
  const list = lists.get(selection) ?? [];
  lists.set(selection, list);
  list.push(item);
};

/**
 * Names the items with these `keys` as briefly as possible: either one by one, or as "all items since
 * selection n, except these". The set may include further items only if they are `named`. The exceptions
 * also list items that are not done, because one may be done when the request is applied.
 */
export const keptSetOf = (
  states: readonly ShardState[],
  keys: ReadonlySet<string>,
  named: ReadonlySet<string>,
): KeptSet => {
  const [wanted, others] = [new Map<number, string[]>(), new Map<number, string[]>()];
  for (const { items } of states)
    for (const [item, { selection = 0 }] of items)
      if (keys.has(item)) append(wanted, selection, item);
      else if (!named.has(item)) append(others, selection, item);
  const within = (lists: Map<number, string[]>, isIn: (each: number) => boolean): string[][] =>
    [...lists].filter(([selection]) => isIn(selection)).map(([, list]) => list);
  const partsFrom = (first: number): string[][][] => [
    within(wanted, (each) => each < first),
    within(others, (each) => each >= first),
  ];
  let best = { selection: Infinity, length: keys.size };
  for (const selection of wanted.keys()) {
    const lists = partsFrom(selection).flat();
    const length = lists.reduce((sum, list) => sum + list.length, 0);
    if (length < best.length) best = { selection, length };
  }
  const { selection } = best;
  const [older = [], except = []] = partsFrom(selection).map((lists) => lists.flat());
  return selection === Infinity ? { keys: older } : { keys: older, since: { selection, except } };
};

/** Names these items by their keys, in sets that each fit into a list. */
export const listedSets = (keys: readonly string[]): KeptSet[] =>
  Array.from({ length: Math.ceil(keys.length / KEPT_KEYS_MAX) }, (_, part) => ({
    keys: keys.slice(part * KEPT_KEYS_MAX, (part + 1) * KEPT_KEYS_MAX),
  }));

/** A set as it is applied, perhaps several selections after its request. */
export interface AppliedSet extends KeptSet {
  /**
   * True for a selection that another script has begun since the request. `since` does not cover its
   * items, so that script lists those that were covered (frontends/executor/earlier-calls.ts).
   */
  readonly isForeign?: (selection: number) => boolean;
}

/** The done items of the set, and whether each is in the present selection. */
export function* doneIn(
  states: readonly ShardState[],
  { keys, since, isForeign }: AppliedSet,
): Generator<{ readonly item: string; readonly isCurrent: boolean }> {
  const [listed, except] = [new Set(keys), new Set(since?.except)];
  for (const { items, selection } of states)
    for (const [item, state] of items.doneWhere()) {
      const isSince = since !== undefined && isSelected(state, since.selection);
      const isCovered = isSince && isForeign?.(state.selection ?? 0) !== true;
      const isKept = (isCovered && !except.has(item)) || listed.has(item);
      if (isKept) yield { item, isCurrent: isSelected(state, selection) };
    }
}

/** The done items of the set that are not in the present selection yet. */
export function* unselectedIn(states: readonly ShardState[], set: AppliedSet): Generator<string> {
  for (const { item, isCurrent } of doneIn(states, set)) if (!isCurrent) yield item;
}
