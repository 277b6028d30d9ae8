/** Counts the files that were not kept, until an entry of the coverage log reports them. */
import type { BugState } from '../../../base/records/exploration/bugs.ts';
import type { CoverageEntry } from '../../../base/records/exploration/entry.ts';
import type { BugStates } from './bug-table.ts';

type Counts = Pick<CoverageEntry, 'totals' | 'bugs'>;

export class Discards {
  children = 0;
  unexamined = 0;
  /** The number of findings for each bug id. */
  readonly #findings = new Map<string, number>();

  get isEmpty(): boolean {
    return this.children + this.unexamined + this.#findings.size === 0;
  }

  addFinding(bug: string, count = 1): void {
    const sum = (this.#findings.get(bug) ?? 0) + count;
    if (sum === 0) this.#findings.delete(bug);
    else this.#findings.set(bug, sum);
  }

  add(other: Discards, sign: 1 | -1 = 1): this {
    this.children += sign * other.children;
    this.unexamined += sign * other.unexamined;
    for (const [bug, count] of other.#findings) this.addFinding(bug, sign * count);
    return this;
  }

  /** The counts of an entry with these discards added. `stored` are the bugs before that entry. */
  addTo({ totals, bugs = [] }: Counts, stored: BugStates): Counts {
    const changed = new Map(bugs.map((state) => [state.bug, state]));
    const sums = { ...totals, discarded: totals.discarded + this.children };
    if (this.unexamined > 0) sums.unexamined = (totals.unexamined ?? 0) + this.unexamined;
    for (const [bug, count] of this.#findings) {
      const state = (changed.get(bug) ?? stored.get(bug)) as BugState;
      changed.set(bug, { ...state, discarded: state.discarded + count });
      sums.discardedFindings = (sums.discardedFindings ?? 0) + count;
    }
    return { totals: sums, ...(changed.size === 0 ? {} : { bugs: [...changed.values()] }) };
  }
}
