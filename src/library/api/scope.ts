/**
 * Finds the items that the names given to `--only` refer to. This happens before the job is
 * modified.
 */
import { hash } from 'node:crypto';
import { resolve } from 'node:path';
import { silentLog } from '../../base/ports/log.ts';
import { groupBy } from '../../base/records/collections.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { itemsMatching, refuseUnmatched } from '../../jobs/reader/results/item-patterns.ts';
import type { Searchable } from '../../jobs/reader/results/item-query.ts';
import { visitFinishedItems } from '../../runner/ledger/finished-items.ts';
import type { ItemScope } from '../../runner/ledger/rules/scope.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import { inputIdentity, type InputFacts } from '../../runner/plan/versions.ts';
import { newItemOf } from '../../runner/scheduler/input-import.ts';
import type { Settings } from '../options/settings.ts';
import { listInCopy, type ListedCopy } from './listed-copy.ts';

/** An item that a name given to `--only` could match. */
interface Candidate extends Searchable, Pick<InputFacts, 'byName'> {
  readonly origin?: string;
  /**
   * The item was selected by an earlier run, but not by this one, and the upstream pipeline step is
   * incomplete. It may be selected again once that step has produced its result.
   */
  readonly isAwaited?: true;
  /** The input was rejected, so it has no item and can be matched only by its name. */
  readonly isRefused?: true;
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
    candidates.set(found.item, { ...found, ...(parameters && { parameters }) });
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

/**
 * Adds the set of items that `--only` matches to the settings. This reads the input lists, so they
 * must not be pipes. Throws E_USAGE if a name matches no item.
 */
export const resolveOnlyScope = async (settings: Settings): Promise<Settings> => {
  const { only, master } = settings;
  if (only === undefined) return settings;
  const copy = await listInCopy({ ...settings, log: silentLog }, master, {
    hashesLargeFiles: false,
  });
  const candidates = await findCandidates(copy);
  const candidatesByName = groupBy(candidates, ([, { name }]) => name);
  const itemsOfFile = fileLookup(copy);
  const exact: Candidate[] = [];
  const named = only.flatMap((query) => {
    const { items, isGlob } = itemsMatching(candidatesByName.get(query) ?? candidates, query);
    const found = items.length > 0 ? items : itemsOfFile(query);
    if (!isGlob || items.length === 0) exact.push(...found);
    return found.length > 0 ? found : refuseUnmatched(candidates, query);
  });
  const identitiesOf = (items: readonly Candidate[]): Set<string> =>
    new Set(items.flatMap((each) => inputIdentity(each) ?? []));
  const identities = identitiesOf(named);
  const scope: ItemScope = {
    identities,
    exact: identitiesOf(exact),
    hasRefused: named.some(({ isRefused }) => isRefused),
    digest: hash('sha256', JSON.stringify(only.toSorted())).slice(0, 32),
    awaitsEarlierStep:
      identitiesOf(named.filter(({ isAwaited }) => !isAwaited)).size < identities.size,
  };
  return { ...settings, master: { ...master, scope } };
};
