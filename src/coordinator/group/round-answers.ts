/**
 * Packs root's answers to all members' collective requests into one broadcast value (root's
 * bulletin), and extracts a single member's answer from it [P-315].
 */
import type { GroupAnswers } from '../../base/records/generated/group-answers.ts';
import type { GroupReply } from '../../base/records/generated/group-reply.ts';
import { isUnseenOutcome, type RoundOutcome, type RootRequest } from './round-coordinator.ts';

export interface AnsweredRequest {
  readonly from: string;
  readonly request: RootRequest;
  readonly reply: GroupReply;
}

/**
 * Whether the collective's shared outcome can serve as the reply. A request to withdraw from the
 * collective needs an individual reply, because it may report a failure that root must acknowledge.
 */
const takesOutcome = (request: RootRequest): boolean => request.type !== 'withdraw';

/**
 * Builds root's bulletin. Members whose collective completed share a single copy of its outcome.
 * Any other reply is listed once, with the id and request serial number of each recipient.
 */
export const packAnswers = (answered: readonly AnsweredRequest[]): GroupAnswers => {
  let outcome: RoundOutcome | null = null;
  const replies = new Map<string, GroupAnswers['replies'][number]>();
  for (const { from, request, reply } of answered) {
    if (reply.state === 'done' && takesOutcome(request)) {
      if (outcome === null || reply.outcome.number > outcome.number) outcome = reply.outcome;
      continue;
    }
    const text = JSON.stringify(reply);
    const listed = replies.get(text) ?? { reply, to: {} };
    listed.to[from] = request.position.serial;
    replies.set(text, listed);
  }
  return { outcome, replies: [...replies.values()] };
};

/**
 * The reply to a member's request, or null if there is none yet. `view` is the member's current
 * view.
 */
export const findReply = (
  { outcome, replies }: GroupAnswers,
  request: RootRequest,
  { ownId, view }: { readonly ownId: string; readonly view: number },
): object | null => {
  const listed = replies.find(({ to }) => to[ownId] === request.position.serial);
  if (listed !== undefined) return listed.reply;
  // Ignore an outcome from a later view. That view may have dropped this member, in which case the
  // outcome lacks its contribution.
  if (outcome === null || outcome.view > view) return null;
  return takesOutcome(request) && isUnseenOutcome(request.position, outcome)
    ? { state: 'done', outcome }
    : null;
};
