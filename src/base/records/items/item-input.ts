/** The fields of an item that describe its input, as opposed to its progress. */
import type { Transaction } from '../generated/transaction.ts';

type Select = Extract<Transaction['operations'][number], { kind: 'select' }>;

export type ItemInput = Readonly<NonNullable<Select['input']>>;

export type SizeAndTime = Required<Pick<ItemInput, 'bytes' | 'modifiedNs'>> & {
  readonly inode?: string | undefined;
};

export const INPUT_KEYS = [
  'name',
  'bytes',
  'parent',
  'adopted',
  'content',
  'stored',
  'parameters',
  'origin',
  'byName',
  'position',
  'modifiedNs',
  'inode',
  'watchedNs',
  'unhashed',
  'finding',
  'rank',
  'needs',
  'from',
] as const satisfies readonly (keyof ItemInput)[];

/** Copies only the input's keys, in the order in which records store them. */
export const assignInput = <T extends object>(target: T, item: ItemInput): T & ItemInput => {
  const input: Partial<Record<keyof ItemInput, unknown>> = target;
  for (const key of INPUT_KEYS) {
    const value = item[key];
    if (value !== undefined) input[key] = value;
  }
  return input as T & ItemInput;
};

export const inputOf = (item: ItemInput): ItemInput => assignInput({}, item);

const INPUT_KEY_SET: ReadonlySet<string> = new Set(INPUT_KEYS);

/** Replaces the whole input of `item`, so that no optional key of the former input remains. */
export const withInput = <T extends ItemInput>(item: T, input: ItemInput): T => {
  const others = Object.entries(item).filter(([key]) => !INPUT_KEY_SET.has(key));
  return { ...Object.fromEntries(others), ...inputOf(input) } as T;
};

/**
 * The identity that distinguishes inputs with equal content: a file's `origin` (its identifying
 * path), or else the item's name. `byName` marks an item that is identified by its name even if it
 * has an origin.
 */
export const inputIdentityOf = ({
  name,
  origin,
  byName,
}: Pick<ItemInput, 'name' | 'origin' | 'byName'>): string | null =>
  byName === true ? name : (origin ?? name);
