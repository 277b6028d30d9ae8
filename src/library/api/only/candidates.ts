/** Finds the items of one job that the names given to `--only` refer to. */
import { resolve } from 'node:path';
import { groupBy } from '../../../base/records/collections.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { itemsMatching } from '../../../jobs/reader/results/item-patterns.ts';
import type { Searchable } from '../../../jobs/reader/results/item-query.ts';
import { visitFinishedItems } from '../../../runner/ledger/finished-items.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import type { InputFacts } from '../../../runner/plan/versions.ts';
import { newItemOf } from '../../../runner/scheduler/input-import.ts';
import type { ListedCopy } from '../listed-copy.ts';

/** An item that a name given to `--only` could match. */
export interface Candidate extends Searchable, Pick<InputFacts, 'byName'> {
  readonly origin?: string;
  /**
   * The item was selected by an earlier run, but not by this one, and the upstream pipeline step is
   * incomplete. It may be selected again once that step has produced its result.
   */
  readonly isAwaited?: true;
  /** The input was rejected, so it has no item and can be matched only by its name. */
  readonly isRefused?: true;
  readonly isDone?: boolean;
}

/**
 * Returns the candidates with their item keys. `copy` is a scratch copy of the job's ledger into
 * which this run's inputs have been listed, so it holds both old and new items.
 */
const findCandidates = async (copy: ListedCopy): Promise<[string, Candidate][]> => {
  const { stored, selector, inputs, isComplete } = copy;
  const candidates = new Map<string, Candidate>();
  const add = (item: string, input: Candidate, state: ItemState): void => {
    if (isSelected(state, selector.selection)) candidates.set(item, input);
    else if (!isComplete) candidates.set(item, { ...input, isAwaited: true });
  };
  if (stored !== null)
    await visitFinishedItems(
      stored.ports,
      copy.storedStates,
      ({ ending: { item, result }, state }) => {
        if (state?.phase === 'done') add(item, result, state);
      },
    );
  for (const { items } of selector.states)
    for (const [item, state] of items)
      if (state.phase !== 'done' && state.phase !== 'withdrawn') add(item, state, state);
  for (const input of inputs) {
    const found = selector.itemOf(newItemOf(input));
    // If the item is already in the job, prefer its stored parameters. They include the number that
    // `results` shows, which is the one that a user would give as `#N`.
    const { parameters = found.parameters } = candidates.get(found.item) ?? {};
    const isDone = selector.stateOf(found.item)?.phase === 'done';
    candidates.set(found.item, { ...found, isDone, ...(parameters && { parameters }) });
  }
  for (const { name } of copy.refused) candidates.set(`refused ${name}`, { name, isRefused: true });
  return [...candidates];
};

/** Returns a function that finds the items whose input is the file at a path. */
const fileLookup = ({ inputs, corpus, selector }: ListedCopy): ((path: string) => Candidate[]) => {
  let byPath: ReadonlyMap<string, ListedCopy['inputs']> | undefined;
  return (path) => {
    byPath ??= groupBy(inputs, (input) => resolve(corpus.valuesOf(input).path));
    return (byPath.get(resolve(path)) ?? []).map((input) => selector.itemOf(newItemOf(input)));
  };
};

export interface ListedItems {
  readonly candidates: readonly [string, Candidate][];
  /** Finds the items for one value of `--only`. Throws E_USAGE if it is ambiguous. */
  readonly match: (query: string) => { readonly items: Candidate[]; readonly isGlob: boolean };
}

export const listedItemsOf = async (copy: ListedCopy): Promise<ListedItems> => {
  const candidates = await findCandidates(copy);
  const candidatesByName = groupBy(candidates, ([, { name }]) => name);
  const itemsOfFile = fileLookup(copy);
  return {
    candidates,
    match: (query) => {
      const found = itemsMatching(candidatesByName.get(query) ?? candidates, query);
      return found.items.length > 0 ? found : { items: itemsOfFile(query), isGlob: false };
    },
  };
};
