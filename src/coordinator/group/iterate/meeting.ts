/**
 * Decides what a member of `iterate` does after a meeting [P-310]. In a meeting, the members tell
 * each other their status: which program they run, and any failure that they have had. They meet at
 * the start and after every failure.
 */
import type { IterationMessage } from '../../../base/records/generated/iteration-message.ts';
import { describeDifference } from './identity.ts';
import type { IterationProgram } from './records.ts';

/** The message that each member sends in a meeting. Its type on the wire is `standing`. */
export type IterationStatus = Extract<IterationMessage, { type: 'standing' }>;
export type IterationFailure = NonNullable<IterationStatus['failure']>;

export type MeetingDecision =
  /** All members run the same program, and can compute the next round. */
  | { readonly kind: 'compute'; readonly program: IterationProgram }
  /** Another member must leave or catch up first. */
  | { readonly kind: 'meet-again' }
  /**
   * The others have reached a later call of `iterate`. If they run the same program, they have
   * already finished this member's computation.
   */
  | { readonly kind: 'behind' }
  /** This member runs a different program and must leave. `difference` describes how. */
  | { readonly kind: 'refused'; readonly difference: string }
  /** The member with this rank failed, which ends the computation for all members. */
  | { readonly kind: 'failed'; readonly rank: number; readonly failure: IterationFailure };

/**
 * `statuses` is indexed by rank. If members in the same `iterate` call run different programs, the
 * program of the lowest rank continues and the others are refused. The lowest rank is the oldest
 * member, so a joiner cannot displace a running program.
 */
export const decideAfterMeeting = (
  statuses: readonly IterationStatus[],
  own: IterationStatus,
): MeetingDecision => {
  const failures = statuses.flatMap(({ failure }, rank) => (failure ? { rank, failure } : []));
  // Report an original failure if there is one, and otherwise a secondary failure: one that is only
  // a consequence of another member's problem.
  //
  // If a state file is damaged, ignore secondary failures altogether. The member that could not
  // read it has made the others' collective fail, but all can continue from an earlier state.
  const isDamaged = statuses.some(({ damaged }) => damaged !== undefined);
  const cause = failures.find(({ failure }) => !failure.isConsequence);
  const failed = isDamaged ? cause : (cause ?? failures[0]);
  if (failed !== undefined) return { kind: 'failed', ...failed };
  const latestPosition = Math.max(...statuses.map(({ program }) => program.position));
  if (own.program.position < latestPosition) return { kind: 'behind' };
  const leading = statuses.find(({ program }) => program.position === latestPosition) ?? own;
  const difference = describeDifference(own, leading);
  if (difference !== null) return { kind: 'refused', difference };
  const areAlike = statuses.every((each) => describeDifference(each, leading) === null);
  return areAlike ? { kind: 'compute', program: leading.program } : { kind: 'meet-again' };
};
