/** Matches the items of the selection with the inputs that the next run will list. */
import { groupBy } from '../../../base/records/collections.ts';
import { valuesOf } from '../../../base/records/items/values.ts';
import type { InputChange } from '../../../runner/plan/plan.ts';
import { inputIdentity, type InputFacts } from '../../../runner/plan/versions.ts';
import { JobReader } from '../open.ts';
import { findReusable, visitCurrent, type StoredItem } from './current-items.ts';

export interface Mismatch {
  readonly item: string;
  readonly input: InputFacts;
  /** The input that takes the item's place, if one can be identified. */
  readonly successor: InputFacts | undefined;
  /**
   * The key of an older done item with the same input as `successor`, if any. The next run reuses
   * its result.
   */
  readonly returnsTo: string | undefined;
}

export interface Matching {
  /** The items whose input is no longer listed as it was. */
  readonly mismatches: readonly Mismatch[];
  /** For each new input that replaces no item: the done item that it will reuse, or null. */
  readonly added: readonly (string | null)[];
  /** Maps each matched item to the key of its input. */
  readonly keys: ReadonlyMap<string, string>;
}

/**
 * Without `--name`, an edited row is matched to its item by its first cell, which usually
 * identifies the row.
 */
const firstCellOf = ({ parameters }: InputFacts): string | null => {
  const [first] = valuesOf(parameters);
  return first === undefined ? null : `${first.name}\0${first.value}`;
};

/**
 * `present` holds the current inputs, by key. `keyOf` returns the key of the input from which an
 * item was created.
 */
export const matchInputs = async (
  job: JobReader,
  present: ReadonlyMap<string, InputFacts>,
  keyOf: (stored: Pick<StoredItem, 'item' | 'input'>) => string,
): Promise<Matching> => {
  const unmatched = new Map(present);
  const missing = new Map<string, InputFacts>();
  const keys = new Map<string, string>();
  const match = (stored: StoredItem): void => {
    const key = keyOf(stored);
    unmatched.delete(key);
    if (present.has(key)) keys.set(stored.item, key);
    else missing.set(stored.item, stored.input);
  };
  await visitCurrent(job, match, () => true);
  const reusable = await findReusable(job, unmatched, keyOf);
  for (const [key, item] of reusable) keys.set(item, key);
  // Pair an item whose input is gone with a new input that has the same identity or, failing that,
  // the same first cell. The pair must be unique on both sides.
  const indexes = [inputIdentity, firstCellOf].map((labelOf) => ({
    labelOf,
    inputs: groupBy([...unmatched], ([, input]) => labelOf(input)),
    items: groupBy([...missing.values()], labelOf),
  }));
  const mismatches = Array.from(missing, ([item, input]): Mismatch => {
    for (const { labelOf, inputs, items } of indexes) {
      const label = labelOf(input);
      const [found, rival] = inputs.get(label) ?? [];
      if (label === null || found === undefined || rival !== undefined) continue;
      if (items.get(label)?.length !== 1) continue;
      const [key, successor] = found;
      unmatched.delete(key);
      return { item, input, successor, returnsTo: reusable.get(key) };
    }
    return { item, input, successor: undefined, returnsTo: undefined };
  });
  const added = Array.from(unmatched.keys(), (key) => reusable.get(key) ?? null);
  return { mismatches, added, keys };
};

/** Merges `change` into any change that is already recorded for the item. */
export const addChange = (
  changes: Map<string, InputChange>,
  item: string,
  change: InputChange,
): void => {
  const known = changes.get(item);
  const reasons = [...(known?.reasons ?? []), ...change.reasons];
  changes.set(item, { ...known, ...change, reasons });
};
