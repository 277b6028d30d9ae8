/**
 * Decides whether an allocation that has ended should be replaced.
 *
 * Each node that `submit` requests is a slot, which may go through several allocations ("starts").
 * A slot is identified by the sequence number (ticket) of its first batch job; see ../tickets.ts.
 * Its starts are numbered from 1, and each records its progress in marker files. Replacement limits
 * apply per slot, so a bad node does not use up the replacements of the others. The limits are
 * checked both when an allocation ends and when the next one starts, because the batch system
 * restarts lost allocations on its own.
 */
import { endsJob } from '../../../coordinator/members/rules/view-change.ts';
import { plural } from '../../../base/strings/words.ts';

export interface Start {
  readonly slot: string;
  readonly number: number;
}

/**
 * The marker files of one start:
 *
 * - `began`: the script has started a master.
 * - `worked`: at least one command ran to completion.
 * - `idle`: the master exited because it had nothing to do, or because the job was paused.
 */
export type AllocationMark = 'began' | 'worked' | 'idle';

/** The file name of a marker. The suffix `json` names the record of how the start ended. */
export const markName = ({ slot, number }: Start, mark: AllocationMark | 'json'): string =>
  `${slot}.${number}.${mark}`;

const startsWithMark = (markerNames: readonly string[], mark: AllocationMark): Start[] =>
  markerNames.flatMap((name) => {
    const [slot = '', number = '', kind] = name.split('.');
    return kind === mark ? [{ slot, number: Number(number) }] : [];
  });

export interface SlotHistory {
  readonly starts: number;
  /**
   * The number of starts that ended with work remaining. If this is N, the next start is the Nth
   * replacement.
   */
  readonly interrupted: number;
  /** The number of consecutive starts, up to the latest, in which no command finished. */
  readonly fruitless: number;
}

export const historyOf = (markerNames: readonly string[], slot: string): SlotHistory => {
  const numbers = (mark: AllocationMark): number[] =>
    startsWithMark(markerNames, mark).flatMap((start) =>
      start.slot === slot ? [start.number] : [],
    );
  const starts = Math.max(0, ...numbers('began'));
  const idle = numbers('idle');
  return {
    starts,
    interrupted: starts - idle.length,
    fruitless: starts - Math.max(0, ...numbers('worked'), ...idle),
  };
};

/** A slot is always allowed this many consecutive allocations in which no command finishes. */
const FRUITLESS_MIN = 3;

/**
 * Returns why a slot with this history must not be started again, or null. A slot is given up after
 * --max-replacements, or after too many consecutive allocations in which no command finished.
 *
 * The second limit allows for a long command that resumes from checkpoints. It may legitimately
 * span `maxInterruptions` allocations, or more if it started near the end of the first. If
 * `maxInterruptions` is 0, interruptions are unlimited and this limit does not apply.
 */
export const reasonToGiveUpSlot = (
  { interrupted, fruitless }: SlotHistory,
  {
    replacementsMax,
    maxInterruptions,
  }: { readonly replacementsMax: number; readonly maxInterruptions: number },
): string | null => {
  if (maxInterruptions > 0 && fruitless > Math.max(FRUITLESS_MIN, maxInterruptions))
    return `no command finished in its last ${fruitless} allocations`;
  if (interrupted <= replacementsMax) return null;
  return `it has had ${plural(replacementsMax, 'replacement')} (--max-replacements)`;
};

/**
 * How an allocation ended:
 *
 * - `job-ended`: the work is done, or has failed in a way that affects every node.
 * - `idle`: the node is released.
 * - `interrupted`: a new allocation could continue the work.
 * - `unfit`: a new allocation would fail in the same way, but the other nodes continue.
 */
export type AllocationOutcome = 'job-ended' | 'idle' | 'interrupted' | 'unfit';

interface MasterExit {
  readonly exitCode: number;
  readonly error: { readonly code: string; readonly message: string } | null;
  /** Null if the master never joined a view. */
  readonly rank: number | null;
}

/** Errors that might not recur in a new allocation, in addition to those with exit status 75. */
const TRANSIENT_ERRORS: ReadonlySet<string> = new Set([
  'E_WORKERS',
  'E_STORE',
  'E_SHUTDOWN',
  'E_RENDEZVOUS',
]);

/**
 * Classifies the end of an allocation from its master's exit. `wasAskedToLeave` is true if a signal
 * or the end of the allocation made this master exit. Without it, E_INTERRUPTED means that the
 * whole job was stopped, for example by `--plateau`, so the node must not be replaced.
 */
export const classifyAllocationEnd = (
  { exitCode, error, rank }: MasterExit,
  wasAskedToLeave: boolean,
): AllocationOutcome => {
  if (error === null || ['E_FAILURES', 'E_FINDING', 'E_OUTDATED', 'E_EXPORT'].includes(error.code))
    return 'job-ended';
  if (error.code.startsWith('E_EARLIER_')) return 'job-ended';
  if (exitCode === 0) return 'idle';
  if (error.code === 'E_INTERRUPTED' && !wasAskedToLeave) return 'job-ended';
  if (error.code === 'E_NO_SPACE') return 'unfit';
  if (exitCode === 75 || TRANSIENT_ERRORS.has(error.code)) return 'interrupted';
  return rank !== null && endsJob(error.code) ? 'job-ended' : 'unfit';
};
