/**
 * Resolves an `--only` value: first as a single item, in the same way as `cancel`, and otherwise as
 * a glob.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { closestWord } from '../../../base/strings/closest.ts';
import { globMatcher } from '../../../base/strings/glob.ts';
import { baseName } from '../../../base/strings/paths.ts';
import { inputIdentity, type InputFacts } from '../../../runner/plan/versions.ts';
import { findAmong, rejectAmbiguousQuery, type Searchable } from './item-query.ts';
import { shellWord } from '../../../base/strings/words.ts';

/** Pairs of an item's key and its searchable fields. */
type Candidates<T> = readonly (readonly [string, T])[];

/** Finds the items that `query` names. Throws E_USAGE if a plain name matches several inputs. */
export const itemsMatching = <T extends Searchable & InputFacts>(
  items: Candidates<T>,
  query: string,
): { readonly items: T[]; readonly isGlob: boolean } => {
  const exact = findAmong(items, query).map(({ state }) => state);
  const identities = [...new Set(exact.flatMap((each) => inputIdentity(each) ?? []))];
  if (identities.length > 1) rejectAmbiguousQuery(`--only ${shellWord(query)}`, identities);
  const matches = exact.length === 0 && /[*?[]/.test(query) ? globMatcher(query) : null;
  if (matches === null) return { items: exact, isGlob: false };
  const matching = (partOf: (name: string) => string): T[] =>
    items
      .map(([, each]) => each)
      .filter(({ name }) => typeof name === 'string' && matches(partOf(name)));
  const fullNameMatches = matching((name) => name);
  const found =
    fullNameMatches.length > 0
      ? fullNameMatches
      : matching((name) => baseName(name.replace(/\/+$/, '')));
  return { items: found, isGlob: true };
};

export const refuseUnmatched = (items: Candidates<Searchable>, query: string): never => {
  const closest = closestWord(
    query,
    items.flatMap(([, { name }]) => name ?? []),
  );
  const hint = closest === null ? '' : `; the closest name is ${shellWord(closest)}`;
  return refuseUsage(`--only ${shellWord(query)} matches no item${hint}`);
};
