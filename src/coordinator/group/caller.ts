/** Calls other members' procedures on behalf of the program. */
import { PROGRAM_CALLS_MAX, type CallResult } from '../rpc/index.ts';
import { deferred, limitTo, type ConcurrencyLimit } from '../../base/async/queues.ts';
import { messageOf, boundedText, hasCode } from '../../base/errors/errors.ts';
import { isMemberReply } from '../../base/records/generated/member-reply.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { VIEW_STATUS, type AgentMessageOf, type AgentRequestOf } from '../wire/messages.ts';
import { wasAccepted } from './call-admission.ts';
import { CALL, CALLEE_LEFT } from './callee.ts';
import type { GroupContext } from './context.ts';
import { rankOf } from './rosters.ts';

type Answer = AgentMessageOf<'answer'>;
type Call = AgentRequestOf<'call'>;

const USE_ID_ADVICE = 'other ranks may have changed too, so call the current members by id';

const failedAnswer = (id: number, call: Exclude<CallResult, { ok: true }>): Answer => {
  const status = call.kind === 'unknown' ? '' : call.status;
  const text = boundedText(call.text);
  const result = (call.kind === 'replied' ? call.result : null) as Answer['result'];
  return { type: 'answer', id, outcome: call.kind, ok: false, status, text, result };
};

export class Caller {
  private readonly context: GroupContext;
  /**
   * Limits the concurrent calls to each member, so that RPC slots remain free for messages and
   * collectives.
   */
  private readonly limits = new Map<string, ConcurrencyLimit>();

  constructor(context: GroupContext) {
    this.context = context;
  }

  onView(): void {
    for (const id of this.limits.keys()) if (!this.context.rosters.has(id)) this.limits.delete(id);
  }

  /**
   * Throws E_USAGE if there is no such member. Every other failure is reported in the returned
   * answer.
   */
  async call(request: Call, signal: AbortSignal): Promise<Answer> {
    const { rosters, store } = this.context;
    const { id, peer, procedure, toldView: notifiedView } = request;
    const given = { json: request.arguments, packed: request.packed };
    let member: string;
    try {
      member = rosters.resolveRecipient(
        `call to "${procedure}"`,
        peer,
        { notifiedView },
        USE_ID_ADVICE,
      );
    } catch (error) {
      store.discard([given]);
      if (!hasCode(error, 'E_EXCHANGE')) throw error;
      return failedAnswer(id, { kind: 'refused', status: VIEW_STATUS, text: error.message });
    }
    const rank = rankOf(peer);
    const address = typeof rank === 'number' && { address: { rank, view: rosters.view } };
    const args = { procedure, value: await store.carry(given), ...address };
    const result = await this.sendInTurn(member, args, request, signal);
    // If the outcome is `unknown`, keep the arguments, because the callee may still read them.
    if (result.kind !== 'unknown' || !rosters.has(member)) void store.release(args.value);
    // A member that leaves cleanly records which calls it accepted, so a call missing from that
    // record never ran. This does not hold for a guarded call (one that is safe to repeat), which
    // may have run before it was resent in a new RPC session.
    if (request.guarded !== true && this.cameTooLate(member, result))
      return failedAnswer(id, CALLEE_LEFT);
    if (result.kind !== 'replied' || !result.ok) return failedAnswer(id, result);
    if (!isMemberReply(result.result))
      return failedAnswer(id, {
        kind: 'unknown',
        text:
          `the outcome of procedure "${procedure}" is unknown, because the reply was invalid; ` +
          'check that all members run the same release of flockstep',
        known: null,
      });
    const { outcome, status, text, value } = result.result;
    if (status === VIEW_STATUS && address) rosters.markNotified();
    const answer = { type: 'answer', id, outcome, ok: status === 'OK', status, text } as const;
    if (value === null) return { ...answer, result: null };
    try {
      const { json, ...fields } = await store.deliverOnce(value);
      return { ...answer, result: json as Answer['result'], ...fields };
    } catch (error) {
      ignoreFailure(error);
      const text =
        `procedure "${procedure}" ran, and a retry would run it again. Its result could ` +
        `not be read: ${messageOf(error)}`;
      return failedAnswer(id, { kind: 'unknown', text, known: null });
    }
  }

  /** Whether the member left cleanly without accepting this unanswered call [P-260]. */
  private cameTooLate(member: string, result: CallResult): boolean {
    const { rosters } = this.context;
    // `known` identifies the call by its RPC slot and sequence number.
    if (result.kind !== 'unknown' || result.known === null || rosters.has(member)) return false;
    const accepted = rosters.departures.acceptedCallsOf(member);
    return accepted !== null && !wasAccepted(accepted, result.known);
  }

  /**
   * Sends the call once the member's concurrency limit allows. The deadline and the signal also
   * apply while the call is queued.
   */
  private sendInTurn(
    member: string,
    args: object,
    { guarded = false, deadlineMs = Infinity }: Call,
    signal: AbortSignal,
  ): Promise<CallResult> {
    const { link, clock } = this.context;
    const result = deferred<CallResult>();
    const untilMs = clock.now() + deadlineMs;
    const waiting = new AbortController();
    const endWait = (outcome: () => CallResult | Promise<CallResult>): Promise<unknown> => {
      if (waiting.signal.aborted) return Promise.resolve();
      waiting.abort('ended');
      return Promise.resolve(outcome()).then(result.resolve, result.reject);
    };
    const giveUp = (status: string, text: string): void =>
      void endWait(() => ({ kind: 'refused', status, text: `${text} before it was sent` }));
    const send = (): Promise<CallResult> =>
      link.calls.call(member, CALL, args, { guarded, signal, deadlineMs: untilMs - clock.now() });
    const cancel = (): void => giveUp('CANCELLED', 'the call was cancelled');
    if (signal.aborted) cancel();
    const limit = this.limits.get(member) ?? limitTo(PROGRAM_CALLS_MAX);
    this.limits.set(member, limit);
    void limit(() => endWait(send));
    signal.addEventListener('abort', cancel, { once: true });
    if (deadlineMs < Infinity && !waiting.signal.aborted)
      void clock
        .sleep(deadlineMs, waiting.signal)
        .then(() => giveUp('DEADLINE', 'the call timed out'));
    return result.promise;
  }
}
