/**
 * Reconstructs an exploration's bugs by reading its whole coverage log, the append-only record of
 * the inputs that it has kept.
 */
import { entriesOf } from '../../../runner/explore/log.ts';
import {
  isFixed,
  signalGroupOf,
  type FindingGroup,
} from '../../../runner/explore/rules/bug-table.ts';
import type { BugState } from '../../../base/ports/exploration.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { FindingInputs, type FindingInput } from './campaign.ts';
import type { JobReader } from '../open.ts';

export interface Bug extends Pick<BugState, 'kind' | 'type' | 'frames' | 'isCheck'> {
  /** 16 hex digits. */
  readonly id: string;
  /** The number of inputs that triggered the bug, including discarded ones. */
  readonly count: number;
  /** Unix milliseconds. */
  readonly foundAt: number;
  /**
   * When a later build ran all of the bug's inputs without failing. Null if that never happened, or
   * if the bug has come back.
   */
  readonly fixedAt: number | null;
  /**
   * The ids of the bugs that this bug's inputs now trigger instead. Non-empty only if no input
   * triggers this bug any more but some still crash or hang, so it is neither open nor fixed.
   */
  readonly movedTo: readonly string[];
  /**
   * The source lines in the top stack frame at which the inputs crash. Each may be a separate
   * defect.
   */
  readonly lines?: readonly number[];
  /** Oldest first. Never empty. */
  readonly inputs: readonly FindingInput[];
  /** The smallest input that still triggers the bug or, if none does, the smallest overall. */
  readonly smallest: FindingInput;
}

/**
 * Returns the path of the bug's crash report. Skips inputs that now trigger a different bug,
 * because their reports describe that bug.
 */
export const reportPathOf = ({ id, smallest, inputs }: Bug): string | null =>
  [smallest, ...inputs].find(({ bug, reportPath }) => bug === id && reportPath !== null)
    ?.reportPath ?? null;

export interface Bugs {
  /** Oldest first. */
  readonly bugs: readonly Bug[];
  /**
   * The coverage build of the last run. Null if there was none, or if the log is in storage format
   * 4, which does not record it.
   */
  readonly build: CoverageBuild | null;
}

interface CollectedBug {
  readonly foundAt: number;
  readonly inputs: Set<FindingInput>;
  /**
   * The fallback classification, by signal. Used for logs in storage format 4, which do not record
   * bugs.
   */
  readonly bySignal: FindingGroup;
}

const bugOf = (
  id: string,
  { foundAt, inputs: all, bySignal }: CollectedBug,
  states: ReadonlyMap<string, BugState>,
): Bug[] => {
  const state = states.get(id);
  const inputs = [...all].filter(({ bug }) => state !== undefined || bug === id);
  if (inputs.length === 0) return [];
  const stillTriggering = inputs.filter(({ bug, fixedAt }) => bug === id && fixedAt === null);
  const isGone = state === undefined ? stillTriggering.length === 0 : state.kept === 0;
  const wasFixed = isGone && (state === undefined || isFixed(state, states));
  const { kind, type, frames, isCheck } = state ?? bySignal;
  const bug = {
    id,
    kind,
    type,
    frames,
    ...(isCheck && { isCheck }),
    count: inputs.length + (state?.discarded ?? 0),
    foundAt,
    fixedAt: wasFixed ? inputs.reduce((last, each) => Math.max(last, each.fixedAt ?? 0), 0) : null,
    movedTo: isGone && !wasFixed ? (state?.movedTo ?? []) : [],
    lines: state?.lines ?? [],
    inputs,
    smallest: (stillTriggering.length > 0 ? stillTriggering : inputs).reduce((a, b) =>
      b.bytes < a.bytes ? b : a,
    ),
  };
  return [bug];
};

export const bugsOf = async ({ ports, view }: Pick<JobReader, 'ports' | 'view'>): Promise<Bugs> => {
  const found = new FindingInputs();
  const collected = new Map<string, CollectedBug>();
  const states = new Map<string, BugState>();
  let build: CoverageBuild | null = null;
  for await (const entry of entriesOf(ports, view.epoch)) {
    if (entry.build !== undefined || entry.program !== build?.digest) build = entry.build ?? null;
    for (const state of entry.bugs ?? []) states.set(state.bug, state);
    for (const input of entry.inputs) {
      const added = found.add(input, entry.at);
      if (added === null || input.finding === undefined) continue;
      const bySignal = signalGroupOf(input.finding);
      const group = collected.get(added.bug) ?? {
        foundAt: added.foundAt,
        inputs: new Set(),
        bySignal,
      };
      group.inputs.add(added);
      collected.set(added.bug, group);
    }
  }
  return { bugs: [...collected].flatMap(([id, group]) => bugOf(id, group, states)), build };
};
