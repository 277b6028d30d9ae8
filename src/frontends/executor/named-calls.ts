/** Applies an executor's `only=` to calls as they arrive. */
import { refuseUsage } from '../../base/errors/errors.ts';
import { ITEM_NUMBER } from '../../base/records/items/values.ts';
import { closestWord } from '../../base/strings/closest.ts';
import { globMatcher, type Matcher } from '../../base/strings/glob.ts';
import { nameDigest } from '../../base/records/items/item-key.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import type { ExecutorCall } from './call.ts';

export class NamedCalls {
  private readonly only: readonly string[];
  private readonly states: () => readonly ShardState[];
  private readonly matched = new Set<string>();
  private readonly globs = new Map<string, Matcher | null>();
  /** The names seen so far, for a suggestion. */
  private readonly names: string[] = [];

  constructor(only: readonly string[], states: () => readonly ShardState[]) {
    this.only = only;
    this.states = states;
  }

  /** Whether a value of `only=` matches the call, which is shown as `name`. */
  includes({ id }: ExecutorCall, name: string): boolean {
    const matching = this.only.filter(
      (query) =>
        query === name ||
        query === `${ITEM_NUMBER}${id + 1}` ||
        this.globOf(query)?.(name) === true,
    );
    for (const query of matching) this.matched.add(query);
    this.names.push(name);
    return matching.length > 0;
  }

  /** Throws E_USAGE if a value has matched no call. */
  checkAllMatched(): void {
    for (const query of this.only.filter((each) => !this.matched.has(each))) {
      const closest = closestWord(query, this.names);
      const hint = closest === null ? '' : `; the closest name is ${JSON.stringify(closest)}`;
      refuseUsage(`only=${JSON.stringify(query)} matches no call${hint}`);
    }
  }

  /** A glob needs `*` or `?`, because `f([1, 2])` is a name. A stored call's name is never one. */
  private globOf(query: string): Matcher | null {
    if (!/[*?]/.test(query)) return null;
    if (!this.globs.has(query)) {
      const isName = this.states().some(
        ({ items }) => items.keysOf(query, nameDigest(query)).length > 0,
      );
      this.globs.set(query, isName ? null : globMatcher(query));
    }
    return this.globs.get(query) ?? null;
  }
}
