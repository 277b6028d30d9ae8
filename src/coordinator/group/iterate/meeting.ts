/** What a member does after the members of `iterate` have told each other where they are [P-310]. */
import type { IterationMessage } from '../../../base/records/generated/iteration-message.ts';
import { differenceOf } from './identity.ts';
import type { Program } from './records.ts';

export type MemberStatus = Extract<IterationMessage, { type: 'standing' }>;
export type Failure = NonNullable<MemberStatus['failure']>;

export type MeetingVerdict =
  /** All run the same program, and compute the next round. */
  | { readonly kind: 'compute'; readonly program: Program }
  /** Another member must leave or catch up first. */
  | { readonly kind: 'meet-again' }
  /** The others are in a later call of `iterate`, so this one is over if it is theirs. */
  | { readonly kind: 'behind' }
  | { readonly kind: 'refused'; readonly difference: string }
  | { readonly kind: 'failed'; readonly rank: number; readonly failure: Failure };

/** `statuses` are by rank. The oldest member has the lowest rank, so a running program prevails. */
export const verdictOf = (statuses: readonly MemberStatus[], own: MemberStatus): MeetingVerdict => {
  const failures = statuses.flatMap(({ failure }, rank) => (failure ? { rank, failure } : []));
  // A member that cannot read the state fails the others' collective, and all go back to an earlier state.
  const isDamaged = statuses.some(({ damaged }) => damaged !== undefined);
  const cause = failures.find(({ failure }) => !failure.isConsequence);
  const failed = isDamaged ? cause : (cause ?? failures[0]);
  if (failed !== undefined) return { kind: 'failed', ...failed };
  const latest = Math.max(...statuses.map(({ program }) => program.position));
  if (own.program.position < latest) return { kind: 'behind' };
  const leading = statuses.find(({ program }) => program.position === latest) ?? own;
  const difference = differenceOf(own, leading);
  if (difference !== '') return { kind: 'refused', difference };
  const areAlike = statuses.every((each) => differenceOf(each, leading) === '');
  return areAlike ? { kind: 'compute', program: leading.program } : { kind: 'meet-again' };
};
