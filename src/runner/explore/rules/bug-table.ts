/**
 * Puts findings into bugs. The table follows from the coverage log alone, so every master decides
 * alike.
 *
 * A bug keeps its id when the target is edited. Its family has no lines. Failed checks in one
 * function differ only by their line, so after a rebuild their stored inputs say which is which.
 */
import {
  FAILED_CHECK,
  familyOf,
  OVERFLOW,
  shortHash,
  siteOf,
  titleOf,
  type BugState,
  type Cause,
} from '../../../base/records/exploration/bugs.ts';
import { isRefinedBy } from '../../../base/records/exploration/coarse-bugs.ts';
import type { CoverageTotals } from '../../../base/records/exploration/entry.ts';
import type { Finding } from '../../../base/records/exploration/features.ts';

/** Two cycles with a common function are parts of one recursion, and the input chooses between them. */
const isSameRecursion = (a: Cause, b: Cause): boolean =>
  a.type === OVERFLOW &&
  b.type === OVERFLOW &&
  a.frames.some((frame) => b.frames.some((other) => other.function === frame.function));

/** For two crashes of the same build. */
export const isSameBug = (a: Cause, b: Cause): boolean =>
  (familyOf(a) === familyOf(b) && siteOf(a) === siteOf(b)) || isSameRecursion(a, b);

export type Group = Cause & Pick<BugState, 'kind'>;
export type BugStates = ReadonlyMap<string, BugState>;
type BugTotals = Pick<CoverageTotals, 'bugs' | 'fixedBugs' | 'unreproduced' | 'newestBug'>;

/** The most inputs that are kept for one bug. They show its variants, and test its fix. */
const INPUTS_MAX = 100;
/** A group without frames may hide many bugs. These are the limits of AFL++. */
const FRAMELESS_INPUTS_MAX = { crash: 10_000, unreproduced: 10_000, hang: 512 };

/** The group of a finding of which only the signal is known. */
export const signalGroupOf = ({ kind, signal }: Finding): Group => ({
  kind,
  type: signal ?? kind,
  frames: [],
});

export const idOf = (group: Group): string =>
  shortHash(`${group.kind} ${familyOf(group)} ${siteOf(group)}`);

/** What sets one input of a bug apart, besides its edges. */
export interface Sample {
  readonly bytes: number;
  /** The source line of the first frame. */
  readonly line: number | undefined;
}

/** A crash on another source line may be a second fault, which a fix of the first would not cover. */
export const needsSample = (bug: BugState, { bytes, line }: Sample): boolean =>
  bug.kept === 0 ||
  (bug.frames.length > 0 && bytes < bug.smallestBytes) ||
  (line !== undefined && bug.lines?.includes(line) !== true);

export const hasRoom = ({ kind, frames, kept }: BugState): boolean =>
  kept < (frames.length > 0 ? INPUTS_MAX : FRAMELESS_INPUTS_MAX[kind]);

/** True if no input triggers the bug any more, nor any other bug to which its inputs have moved. */
export const isFixed = (bug: BugState, all: BugStates): boolean => {
  const ids = new Set([bug.bug]);
  for (const id of ids) for (const next of all.get(id)?.movedTo ?? []) ids.add(next);
  return [...ids].every((id) => all.get(id)?.kept === 0);
};

/** The bugs of a map, with the changes of one batch on top. */
export class BugTable {
  readonly changed = new Map<string, BugState>();
  readonly #stored: BugStates;
  readonly #program: string;
  /** The bugs that an input of this batch shows. */
  readonly #shown = new Set<string>();
  #opened: string | undefined;

  constructor(stored: BugStates, program: string) {
    this.#stored = stored;
    this.#program = program;
  }

  get(id: string): BugState | undefined {
    return this.changed.get(id) ?? this.#stored.get(id);
  }

  #all(): Map<string, BugState> {
    return new Map([...this.#stored, ...this.changed]);
  }

  /** Finds or creates the bug of a finding. `former` is the bug to which the same input belonged before. */
  find(group: Group, bytes: number, former?: string): BugState {
    const known = this.#matchRecursion(group, former) ?? this.#match(group, former);
    if (known?.program === this.#program) return known;
    const seen = { ...group, program: this.#program, smallestBytes: bytes, lines: [] };
    if (known !== undefined) return { ...known, ...seen };
    const coarse = former === undefined || this.#shown.has(former) ? undefined : this.get(former);
    if (coarse?.kind === 'crash' && isRefinedBy(coarse, group)) return { ...coarse, ...seen };
    const bySignal = this.#matchSignal(group);
    if (bySignal !== undefined) return bySignal;
    let bug = idOf(group);
    // An edit has moved the bug with this id away from this line.
    while (this.get(bug) !== undefined) bug = shortHash(bug);
    return { bug, ...seen, kept: 0, discarded: 0 };
  }

  /** Version 0.1.0 may have stored a failed check under its signal. */
  #matchSignal(group: Group): BugState | undefined {
    if (group.type !== FAILED_CHECK) return undefined;
    return [...this.#all().values()].find(
      (bug) =>
        bug.program === this.#program &&
        isRefinedBy(bug, group) &&
        isSameBug(bug, { ...group, type: bug.type }),
    );
  }

  #matchRecursion(group: Group, former: string | undefined): BugState | undefined {
    if (group.type !== OVERFLOW) return undefined;
    const related = [...this.#all().values()].filter((bug) => isSameRecursion(bug, group));
    return (
      related.find(({ bug }) => bug === former) ??
      related.find((bug) => familyOf(bug) === familyOf(group)) ??
      related[0]
    );
  }

  #match(group: Group, former: string | undefined): BugState | undefined {
    const distanceOf = (bug: BugState): number => Math.abs(siteOf(bug) - siteOf(group));
    const isCurrent = (bug: BugState): boolean => bug.program === this.#program;
    const usual = this.get(idOf(group));
    if (usual !== undefined && isCurrent(usual) && distanceOf(usual) === 0) return usual;
    const name = familyOf(group);
    const family = [...this.#all().values()].filter(
      (bug) => bug.kind === group.kind && familyOf(bug) === name,
    );
    const earlier = family.filter((bug) => !isCurrent(bug));
    return (
      family.find((bug) => isCurrent(bug) && distanceOf(bug) === 0) ??
      earlier.find(({ bug }) => bug === former) ??
      earlier
        .filter((bug) => bug.kept > 0 || distanceOf(bug) === 0)
        .toSorted((a, b) => distanceOf(a) - distanceOf(b))[0]
    );
  }

  /** Stores what `find` has returned, with `added` more inputs. */
  keep(bug: BugState, { bytes, line }: Sample, added: 0 | 1): void {
    if (bug.kind === 'crash' && bug.kept === 0) this.#opened = bug.bug;
    this.#shown.add(bug.bug);
    const smallestBytes = Math.min(bug.smallestBytes, bytes);
    const lines = [...new Set([...(bug.lines ?? []), line ?? []].flat())].toSorted((a, b) => a - b);
    this.changed.set(bug.bug, { ...bug, smallestBytes, lines, kept: bug.kept + added });
  }

  /** Removes one input from the bug, because it no longer crashes or now triggers the bug `to`. */
  release(id: string, to?: string): void {
    const bug = this.get(id);
    if (bug === undefined) return;
    const moved = to === undefined ? {} : { movedTo: [...new Set([...(bug.movedTo ?? []), to])] };
    this.changed.set(id, { ...bug, ...moved, kept: bug.kept - 1 });
  }

  totals(formerNewest: string | undefined): BugTotals {
    const all = this.#all();
    const ofKind = (kind: BugState['kind']): BugState[] =>
      [...all.values()].filter((bug) => bug.kind === kind);
    const open = ofKind('crash').filter(({ kept }) => kept > 0);
    const newest = open.find(({ bug }) => bug === (this.#opened ?? formerNewest)) ?? open.at(-1);
    return {
      bugs: open.length,
      fixedBugs: ofKind('crash').filter((bug) => isFixed(bug, all)).length,
      unreproduced: ofKind('unreproduced').reduce((sum, { kept }) => sum + kept, 0),
      ...(newest === undefined ? {} : { newestBug: { id: newest.bug, title: titleOf(newest) } }),
    };
  }
}
