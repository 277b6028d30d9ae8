/** Why each item of a dry run would run. */
import {
  editText,
  finishedState,
  type FinishedFacts,
} from '../../runner/changes/rules/finished.ts';
import type { NewItem } from '../../runner/ledger/rules/requests.ts';
import type { Selector } from '../../runner/ledger/selection/selector.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { knownTo } from '../../runner/scheduler/input-import.ts';

export const NEVER_RUN = 'it has not run yet';

export class RunReasons {
  private readonly selector: Selector;
  private readonly facts: FinishedFacts;
  private readonly known: ReturnType<typeof knownTo>;
  /** What selecting an item erases. */
  private readonly ended = new Map<string, string>();
  private readonly changed = new Set<string>();

  constructor(selector: Selector, facts: FinishedFacts) {
    this.selector = selector;
    this.facts = facts;
    this.known = knownTo(selector, selector.count);
  }

  /** Call this before the item is selected. */
  note(item: NewItem): void {
    const key = this.selector.keyOf(item);
    const state = this.selector.stateOf(key);
    if (state === undefined) {
      if (item.name !== null && this.known.has(item.name, item.origin))
        this.changed.add(item.origin ?? item.name);
    } else if (state.phase === 'done' || state.phase === 'failed') {
      const found = finishedState(key, state, this.facts);
      if (found.state === 'outdated' || found.state === 'lost') this.ended.set(key, found.reason);
      else if (state.phase === 'failed') this.ended.set(key, 'it has failed');
    }
  }

  /** `shared` are the paths of `--with` that differ from the last run. */
  of(
    pending: ItemState & { readonly item: string },
    shared: readonly string[],
    repeatsAll: boolean,
  ): string {
    const { item, name, origin, from, grants } = pending;
    if (grants > 0) return repeatsAll ? '--rerun all' : (this.ended.get(item) ?? 'it is not done');
    if (!this.changed.has(origin ?? name ?? item)) return NEVER_RUN;
    if (shared.length > 0) return editText(shared);
    return `its input${from === undefined ? '' : ' from the earlier step'} has changed`;
  }
}
