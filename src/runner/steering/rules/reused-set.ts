/**
 * Compactly encodes the set of done items that an `add` request reuses (stored as `kept`). A
 * resumed Python script requests nearly all items of its previous run, so the request can list the
 * few exceptions instead of every key.
 *
 * Selections have increasing numbers, and each item records the number of the last selection that
 * included it. A set consists of explicit `keys` and an optional `since` part, which means "all
 * done items whose selection number is at least n, except these".
 */
import type { ShardState } from '../../ledger/rules/ledger.ts';
import { isSelected } from '../../ledger/rules/selection.ts';
import type { Addition } from '../../../base/records/record-kinds.ts';

export type ReusedSet = NonNullable<Addition['kept']>;

/** The maximum number of keys in one set, which keeps a stored list far below its size limit. */
export const REUSED_KEYS_MAX = 1_000_000;

/** Counts the keys that a set stores explicitly, whether as members or as exceptions. */
export const countListedKeys = ({ keys, since }: ReusedSet): number =>
  keys.length + (since?.except.length ?? 0);

const append = (lists: Map<number, string[]>, selection: number, item: string): void => {
  const list = lists.get(selection) ?? [];
  lists.set(selection, list);
  list.push(item);
};

/**
 * Encodes `keys` with as few listed keys as possible, using a `since` part if that is shorter.
 * `selectedAnyway` holds items that are selected anyway, so it is harmless if `since` covers them
 * too. Any other unwanted item must be listed as an exception, even an unfinished one, because it
 * may be done by the time the request is applied.
 */
export const encodeReusedSet = (
  states: readonly ShardState[],
  keys: ReadonlySet<string>,
  selectedAnyway: ReadonlySet<string>,
): ReusedSet => {
  const [wanted, unwanted] = [new Map<number, string[]>(), new Map<number, string[]>()];
  for (const { items } of states)
    for (const [item, { selection = 0 }] of items)
      if (keys.has(item)) append(wanted, selection, item);
      else if (!selectedAnyway.has(item)) append(unwanted, selection, item);
  const listsWhere = (lists: Map<number, string[]>, isIn: (each: number) => boolean): string[][] =>
    [...lists].filter(([selection]) => isIn(selection)).map(([, list]) => list);
  // The keys to list if `since` begins at selection `first`: the wanted items that it misses, and
  // the unwanted items that it covers.
  const keysToListSince = (first: number): string[][][] => [
    listsWhere(wanted, (each) => each < first),
    listsWhere(unwanted, (each) => each >= first),
  ];
  let best = { selection: Infinity, length: keys.size };
  for (const selection of wanted.keys()) {
    const lists = keysToListSince(selection).flat();
    const length = lists.reduce((sum, list) => sum + list.length, 0);
    if (length < best.length) best = { selection, length };
  }
  const { selection } = best;
  const [older = [], except = []] = keysToListSince(selection).map((lists) => lists.flat());
  return selection === Infinity ? { keys: older } : { keys: older, since: { selection, except } };
};

/** Splits `keys` into explicit sets of at most `REUSED_KEYS_MAX` keys each. */
export const splitIntoExplicitSets = (keys: readonly string[]): ReusedSet[] =>
  Array.from({ length: Math.ceil(keys.length / REUSED_KEYS_MAX) }, (_, part) => ({
    keys: keys.slice(part * REUSED_KEYS_MAX, (part + 1) * REUSED_KEYS_MAX),
  }));

/**
 * A set with the context needed to apply it, possibly several selections after its request was
 * stored.
 */
export interface AppliedSet extends ReusedSet {
  /**
   * Keeps `since` from covering the items of another script that uses the same job. Returns true
   * for a selection that such a script started after the request was stored.
   *
   * Suppose that script A stores "all done items since selection 3", and script B then runs as
   * selection 4. The items with the number 4 may belong only to B, so they are excluded from A's
   * set.
   *
   * That alone would also exclude the items that both scripts use. To preserve those, B stores the
   * items of A's set as an explicit list before it starts its selection
   * (frontends/executor/earlier-calls.ts).
   */
  readonly isForeign?: (selection: number) => boolean;
}

/** Yields the done items of the set, and whether each is in the current selection. */
export function* doneIn(
  states: readonly ShardState[],
  { keys, since, isForeign }: AppliedSet,
): Generator<{ readonly item: string; readonly isCurrent: boolean }> {
  const [listed, except] = [new Set(keys), new Set(since?.except)];
  for (const { items, selection } of states)
    for (const [item, state] of items.doneWhere()) {
      const isSince = since !== undefined && isSelected(state, since.selection);
      const isCovered = isSince && isForeign?.(state.selection ?? 0) !== true;
      const isReused = (isCovered && !except.has(item)) || listed.has(item);
      if (isReused) yield { item, isCurrent: isSelected(state, selection) };
    }
}

/** Yields the done items of the set that are not yet in the current selection. */
export function* unselectedIn(states: readonly ShardState[], set: AppliedSet): Generator<string> {
  for (const { item, isCurrent } of doneIn(states, set)) if (!isCurrent) yield item;
}
