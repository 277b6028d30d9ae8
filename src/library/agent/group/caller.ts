/** Makes the client's calls of other members' procedures. */
import { rankOfEndpoint } from '../../../protocol/rpc/index.ts';
import { isFlockstepError, messageOf } from '../../../base/records/errors.ts';
import { isMemberReply } from '../../../base/records/generated/member-reply.ts';
import { ignoreFailure } from '../../../base/records/expected-failures.ts';
import { answerOf } from '../events.ts';
import { VIEW_STATUS, type AgentMessageOf, type AgentRequestOf } from '../messages.ts';
import { CALL } from './callee.ts';
import type { GroupContext } from './context.ts';

type Answer = AgentMessageOf<'answer'>;

/** Throws E_USAGE if there is no such member. Every other failure is an answer. */
export const callProcedure = async (
  context: GroupContext,
  request: AgentRequestOf<'call'>,
  signal: AbortSignal,
): Promise<Answer> => {
  const { link, rosters, store } = context;
  const { id, peer, procedure, guarded = false, toldView, deadlineMs } = request;
  const given = { json: request.arguments, packed: request.packed };
  const rank = typeof peer === 'string' ? rankOfEndpoint(peer) : peer;
  let member: string;
  try {
    member = rosters.recipient(procedure, Number.isNaN(rank) ? peer : rank, { toldView });
  } catch (error) {
    store.discard([given]);
    if (!isFlockstepError(error) || error.code !== 'E_EXCHANGE') throw error;
    return answerOf(id, { kind: 'refused', status: VIEW_STATUS, text: error.message });
  }
  const args = { procedure, value: await store.carry(given) };
  const result = await link.calls.call(member, CALL, args, { guarded, signal, deadlineMs });
  // After `unknown`, the procedure may yet read its arguments.
  if (result.kind !== 'unknown' || !rosters.has(member)) void store.release(args.value);
  if (result.kind !== 'replied' || !result.ok) return answerOf(id, result);
  if (!isMemberReply(result.result))
    return answerOf(id, { kind: 'unknown', text: 'the reply is invalid', known: null });
  const { outcome, status, text, value } = result.result;
  const answer = { type: 'answer', id, outcome, ok: status === 'OK', status, text } as const;
  if (value === null) return { ...answer, result: null };
  try {
    const { json, ...fields } = await store.deliverOnce(value);
    return { ...answer, result: json as Answer['result'], ...fields };
  } catch (error) {
    ignoreFailure(error);
    const text = `the procedure has run, but its result is lost: ${messageOf(error)}`;
    return answerOf(id, { kind: 'unknown', text, known: null });
  }
};
