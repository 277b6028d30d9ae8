/** How root's bulletin answers the requests of all members, and how a member finds its answer [P-315]. */
import type { GroupAnswers } from '../../base/records/generated/group-answers.ts';
import type { GroupReply } from '../../base/records/generated/group-reply.ts';
import { isNewsTo, type Outcome, type ToRoot } from './round-keeper.ts';

export interface Answered {
  readonly from: string;
  readonly request: ToRoot;
  readonly reply: GroupReply;
}

/** A withdrawal may carry a fault, so its member must learn that root has read it. */
const takesOutcome = (request: ToRoot): boolean => request.type !== 'withdraw';

export const answersOf = (answered: readonly Answered[]): GroupAnswers => {
  let outcome: Outcome | null = null;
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

/** The reply to a member's request, or null if there is none yet. `view` is the last that it has entered. */
export const replyIn = (
  { outcome, replies }: GroupAnswers,
  request: ToRoot,
  { ownId, view }: { readonly ownId: string; readonly view: number },
): object | null => {
  const listed = replies.find(({ to }) => to[ownId] === request.position.serial);
  if (listed !== undefined) return listed.reply;
  // A later view may have dropped this member, and its rounds then lack this member's contribution.
  if (outcome === null || outcome.view > view) return null;
  return takesOutcome(request) && isNewsTo(request.position, outcome)
    ? { state: 'done', outcome }
    : null;
};
