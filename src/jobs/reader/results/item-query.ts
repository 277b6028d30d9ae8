/**
 * Finds the items that a user's query refers to: by name, trailing path components, values,
 * position or id.
 */
import { maybeMentioning } from '../../../runner/ledger/rules/item-search.ts';
import type { ShardState } from '../../../runner/ledger/rules/ledger.ts';
import type { ItemState, Parameters } from '../../../base/records/items/item.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import type { ItemResult } from './item-result.ts';
import { ITEM_NUMBER, valuesOf } from '../../../base/records/items/values.ts';

export const ID_CHARACTERS_MIN = 4;

export const isIdPrefix = (query: string): boolean =>
  /^[0-9a-f]{1,64}$/.test(query) && query.length >= ID_CHARACTERS_MIN;

/** Both `a=1 b=2` and `1 2` match the item with these values. */
const hasValues = (query: string, values: Parameters): boolean =>
  values.length > 0 &&
  (values.map(({ value }) => value).join(' ') === query ||
    values.map(({ name, value }) => `${name}=${value}`).join(' ') === query);

/**
 * Matches the leading values of a row, which often identify it. For a row with name=hang and
 * size=1, `hang`, `hang 1` and `name=hang` all match.
 */
const hasFirstValues = (query: string, parameters: Parameters): boolean => {
  let values = '';
  let pairs = '';
  for (const { name, value } of valuesOf(parameters)) {
    values += ` ${value}`;
    pairs += ` ${name}=${value}`;
    if (values.slice(1) === query || pairs.slice(1) === query) return true;
  }
  return false;
};

/**
 * The fields that a query can match. Once an item is done, its state in the ledger lacks several of
 * them, but its result still has them.
 */
export type Searchable = Partial<
  Pick<ItemState, 'name' | 'content' | 'parameters'> & Pick<ItemResult, 'origin'>
>;

type Matcher = (query: string, item: string, itemFields: Searchable) => boolean;

/**
 * Trailing slashes are ignored when matching, because a directory item's name may have one and
 * shell completion adds one.
 */
const withoutSlash = (path: string): string => path.replace(/(?<=[^/])\/+$/, '');

/** In order of precedence: the first matcher that matches any item decides. */
const MATCHERS: readonly Matcher[] = [
  (query, _item, { name }) => name === query,
  (query, _item, { origin }) => origin === query,
  // Match the full key or content digest. The items of a job that is still in the batch queue have
  // '' as their key, so an empty query must be excluded or it would match them all.
  (query, item, { content }) => query !== '' && (item === query || content === query),
  (query, _item, { parameters = [] }) =>
    parameters.some(
      ({ name, value }) => name === ITEM_NUMBER && `${ITEM_NUMBER}${value}` === query,
    ),
  (query, _item, { parameters }) => hasValues(query, valuesOf(parameters)),
  (query, _item, { name }) =>
    typeof name === 'string' && withoutSlash(name) === withoutSlash(query),
  (query, _item, { name }) => withoutSlash(name ?? '').endsWith(`/${withoutSlash(query)}`),
  (query, item) => isIdPrefix(query) && item.startsWith(query),
  // An empty first or last cell leaves a leading or trailing space in the name, which the user
  // cannot see.
  (query, _item, { name }) => query !== '' && name?.trim() === query,
  (query, _item, { parameters = [] }) => query !== '' && hasFirstValues(query, parameters),
];

/** Whether the query matches this item in any way, regardless of precedence. */
export const matchesQuery = (query: string, item: string, itemFields: Searchable): boolean =>
  MATCHERS.some((matches) => matches(query, item, itemFields));

/**
 * Returns a substring that every matching item must contain in its key, name or values, for use as
 * a prefilter.
 */
export const requiredSubstringOf = (query: string): string =>
  withoutSlash(query)
    .split(/[\s=#]/)
    .reduce((longest, word) => (word.length < longest.length ? longest : word));

export interface FoundItem<T extends Searchable = ItemState> {
  readonly item: string;
  readonly state: T;
}

/** Returns several items if the query is ambiguous. */
export const findAmong = <T extends Searchable>(
  items: readonly (readonly [string, T])[],
  query: string,
): readonly FoundItem<T>[] => {
  for (const matches of MATCHERS) {
    const found = items.filter(([item, state]) => matches(query, item, state));
    if (found.length > 0) return found.map(([item, state]) => ({ item, state }));
  }
  return [];
};

/**
 * Yields the items that may match. A shard's state has no names or values for done items, so they
 * can match only by id.
 */
function* candidatesIn({ items }: ShardState, query: string): Generator<[string, ItemState]> {
  yield* maybeMentioning(items, [requiredSubstringOf(query)]);
  const firstByte = Number.parseInt(query.slice(0, 2), 16);
  if (isIdPrefix(query))
    yield* items.doneWhere((entry) => items.done.keyStart(entry) >>> 24 === firstByte);
}

export const findItems = (states: readonly ShardState[], query: string): readonly FoundItem[] => {
  const candidates: [string, ItemState][] = [];
  for (const shard of states)
    for (const [item, state] of candidatesIn(shard, query))
      if (state.phase !== 'withdrawn' && matchesQuery(query, item, state))
        candidates.push([item, state]);
  return findAmong(candidates, query);
};

/**
 * If several results match, prefers those of the last run, and then those that are not superseded.
 */
export const findResults = (
  results: Iterable<ItemResult>,
  query: string,
): readonly FoundItem<ItemResult>[] => {
  const candidates: [string, ItemResult][] = [];
  for (const result of results)
    if (matchesQuery(query, result.item, result)) candidates.push([result.item, result]);
  const found = findAmong(candidates, query);
  const preferred = [
    found.filter(({ state }) => state.current),
    found.filter(({ state }) => !state.superseded),
  ];
  return preferred.find(({ length }) => length > 0) ?? found;
};

const NAMES_SHOWN = 3;

/** Throws E_USAGE for a query that matches several items. `names` lists the matches. */
export function rejectAmbiguousQuery(quoted: string, names: readonly string[]): never {
  const shown = names.slice(0, NAMES_SHOWN).map(printable).join(', ');
  refuseUsage(
    `${names.length} items match ${quoted}: ${shown}${names.length > NAMES_SHOWN ? ' …' : ''}`,
  );
}
