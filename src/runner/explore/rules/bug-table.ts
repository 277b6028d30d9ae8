/**
 * Groups findings into bugs. The table depends only on the coverage log (the shared record of kept
 * inputs), so all masters group them identically.
 *
 * Two properties identify a bug:
 *
 * - Its "family" is the crash type and the function names in the stack. It has no line numbers, so
 *   that a bug keeps its ID when the target's source is edited.
 * - Its "site" is the source line of a failed check, such as an assertion, and 0 for any other
 *   crash. Only the site distinguishes two checks in the same function. An edit may move it, so
 *   after a rebuild, the bug's stored inputs are rerun to find the new line.
 *
 * A bug's `program` is the digest of the coverage build with which it was last seen, and `kept` is
 * the number of stored inputs that still trigger it.
 */
import {
  groupingKeyOf,
  STACK_OVERFLOW,
  shortHash,
  failedCheckLineOf,
  bugTitleOf,
} from '../../findings/bugs.ts';
import { FAILED_CHECK } from '../../../base/records/crash-causes.ts';
import type {
  BugState,
  CrashCause,
  CoverageTotals,
  Finding,
} from '../../../base/ports/exploration.ts';
import { isRefinedBy } from '../../../base/records/legacy/coarse-bugs.ts';

/**
 * Whether two stack overflows count as the same runaway recursion. It is enough that their stacks
 * share a function, because different inputs can recurse through it along different call paths.
 */
const isSameRecursion = (a: CrashCause, b: CrashCause): boolean =>
  a.type === STACK_OVERFLOW &&
  b.type === STACK_OVERFLOW &&
  a.frames.some((frame) => b.frames.some((other) => other.function === frame.function));

/**
 * Whether two crashes are the same bug. They must come from the same build, because line numbers
 * may be compared.
 */
export const isSameBug = (a: CrashCause, b: CrashCause): boolean =>
  (groupingKeyOf(a) === groupingKeyOf(b) && failedCheckLineOf(a) === failedCheckLineOf(b)) ||
  isSameRecursion(a, b);

/** The properties by which findings are grouped into bugs: their kind and their cause. */
export type FindingGroup = CrashCause & Pick<BugState, 'kind'>;
export type BugStates = ReadonlyMap<string, BugState>;
type BugTotals = Pick<CoverageTotals, 'bugs' | 'fixedBugs' | 'unreproduced' | 'newestBug'>;

/**
 * The maximum number of inputs kept per bug. They demonstrate its variants and serve to test a fix.
 */
const INPUTS_MAX = 100;
/**
 * Findings without a stack trace are grouped only by kind and crash type, so one group may hide
 * many distinct bugs. Such groups keep more inputs. These limits are taken from AFL++.
 */
const FRAMELESS_INPUTS_MAX = { crash: 10_000, unreproduced: 10_000, hang: 512 };

/**
 * Returns the key for grouping a finding that has no stack trace. Only its kind and its signal, if
 * any, are known.
 */
export const signalGroupOf = ({ kind, signal }: Finding): FindingGroup => ({
  kind,
  type: signal ?? kind,
  frames: [],
});

export const idOf = (group: FindingGroup): string =>
  shortHash(`${group.kind} ${groupingKeyOf(group)} ${failedCheckLineOf(group)}`);

/** The properties, other than coverage, that distinguish the inputs of one bug. */
export interface BugSample {
  readonly bytes: number;
  /** The source line of the first frame. */
  readonly line: number | undefined;
}

/**
 * Whether the input is the bug's first, its smallest, or crashes on a new line. A new line may
 * indicate a second defect that needs its own fix.
 */
export const needsSample = (bug: BugState, { bytes, line }: BugSample): boolean =>
  bug.kept === 0 ||
  (bug.frames.length > 0 && bytes < bug.smallestBytes) ||
  (line !== undefined && bug.lines?.includes(line) !== true);

export const canKeepMoreInputs = ({ kind, frames, kept }: BugState): boolean =>
  kept < (frames.length > 0 ? INPUTS_MAX : FRAMELESS_INPUTS_MAX[kind]);

/** True if no input still triggers this bug or any bug to which its inputs were reassigned. */
export const isFixed = (bug: BugState, all: BugStates): boolean => {
  const ids = new Set([bug.bug]);
  for (const id of ids) for (const next of all.get(id)?.movedTo ?? []) ids.add(next);
  return [...ids].every((id) => all.get(id)?.kept === 0);
};

/** The stored bugs, overlaid with the changes from one batch of inputs. */
export class BugTable {
  readonly changed = new Map<string, BugState>();
  readonly #stored: BugStates;
  readonly #buildDigest: string;
  /** The bugs triggered by an input in this batch. */
  readonly #triggered = new Set<string>();
  /** The ID of the last crash bug that this batch discovered or showed to be no longer fixed. */
  #lastOpened: string | undefined;

  constructor(stored: BugStates, buildDigest: string) {
    this.#stored = stored;
    this.#buildDigest = buildDigest;
  }

  get(id: string): BugState | undefined {
    return this.changed.get(id) ?? this.#stored.get(id);
  }

  #all(): Map<string, BugState> {
    return new Map([...this.#stored, ...this.changed]);
  }

  /**
   * Finds or creates the bug of a finding. `former` is the bug to which the same input belonged
   * before.
   */
  find(group: FindingGroup, bytes: number, former?: string): BugState {
    const known = this.#matchRecursion(group, former) ?? this.#match(group, former);
    if (known?.program === this.#buildDigest) return known;
    const observed = { ...group, program: this.#buildDigest, smallestBytes: bytes, lines: [] };
    if (known !== undefined) return { ...known, ...observed };
    const coarse =
      former === undefined || this.#triggered.has(former) ? undefined : this.get(former);
    if (coarse?.kind === 'crash' && isRefinedBy(coarse, group)) return { ...coarse, ...observed };
    const bySignal = this.#matchSignal(group);
    if (bySignal !== undefined) return bySignal;
    let bug = idOf(group);
    // The ID may be taken by a bug that was on this line before the source was edited.
    while (this.get(bug) !== undefined) bug = shortHash(bug);
    return { bug, ...observed, kept: 0, discarded: 0 };
  }

  /**
   * Version 0.1.0 recorded the signal as the crash type of a failed check. This finds such a stored
   * bug for a new failed check, so that it is not counted as a second bug.
   */
  #matchSignal(group: FindingGroup): BugState | undefined {
    if (group.type !== FAILED_CHECK) return undefined;
    return [...this.#all().values()].find(
      (bug) =>
        bug.program === this.#buildDigest &&
        isRefinedBy(bug, group) &&
        isSameBug(bug, { ...group, type: bug.type }),
    );
  }

  /**
   * Finds a known stack overflow in the same recursion. It prefers the bug `former`, and then one
   * of the same family.
   */
  #matchRecursion(group: FindingGroup, former: string | undefined): BugState | undefined {
    if (group.type !== STACK_OVERFLOW) return undefined;
    const related = [...this.#all().values()].filter((bug) => isSameRecursion(bug, group));
    return (
      related.find(({ bug }) => bug === former) ??
      related.find((bug) => groupingKeyOf(bug) === groupingKeyOf(group)) ??
      related[0]
    );
  }

  /**
   * Finds a known bug of the same family. In order of preference, that is:
   * - one at the same site in this build
   * - the bug `former`, if it was last seen with an earlier build
   * - the bug from an earlier build with the nearest site, because an edit may have moved it; a bug
   *   with no inputs left matches only at the same site
   */
  #match(group: FindingGroup, former: string | undefined): BugState | undefined {
    const distanceOf = (bug: BugState): number =>
      Math.abs(failedCheckLineOf(bug) - failedCheckLineOf(group));
    const isCurrent = (bug: BugState): boolean => bug.program === this.#buildDigest;
    const withDefaultId = this.get(idOf(group));
    if (withDefaultId !== undefined && isCurrent(withDefaultId) && distanceOf(withDefaultId) === 0)
      return withDefaultId;
    const name = groupingKeyOf(group);
    const family = [...this.#all().values()].filter(
      (bug) => bug.kind === group.kind && groupingKeyOf(bug) === name,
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

  /** Stores a bug returned by `find`, and increases its input count by `added`. */
  keep(bug: BugState, { bytes, line }: BugSample, added: 0 | 1): void {
    if (bug.kind === 'crash' && bug.kept === 0) this.#lastOpened = bug.bug;
    this.#triggered.add(bug.bug);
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

  /** Counts the bugs. `formerNewest` is the ID of the bug that was the newest before this batch. */
  totals(formerNewest: string | undefined): BugTotals {
    const all = this.#all();
    const ofKind = (kind: BugState['kind']): BugState[] =>
      [...all.values()].filter((bug) => bug.kind === kind);
    const unfixed = ofKind('crash').filter(({ kept }) => kept > 0);
    const newest =
      unfixed.find(({ bug }) => bug === (this.#lastOpened ?? formerNewest)) ?? unfixed.at(-1);
    return {
      bugs: unfixed.length,
      fixedBugs: ofKind('crash').filter((bug) => isFixed(bug, all)).length,
      unreproduced: ofKind('unreproduced').reduce((sum, { kept }) => sum + kept, 0),
      ...(newest === undefined ? {} : { newestBug: { id: newest.bug, title: bugTitleOf(newest) } }),
    };
  }
}
