/**
 * Serves `flockstep.call`, the RPC that wraps every call to a procedure defined by the program. The
 * RPC slot table ensures that a retransmitted call runs only once. The procedure's name, arguments
 * and result are nested inside the RPC, so the arguments and result may have any size and need not
 * be objects.
 */
import { setMaxListeners } from 'node:events';
import {
  BUILT_IN_PREFIX,
  type CallContext,
  type CallResult,
  type Procedure,
} from '../rpc/index.ts';
import { boundedText, messageOf } from '../../base/errors/errors.ts';
import type { AcceptedCalls } from '../../base/records/generated/accepted-calls.ts';
import { MEMBER_CALL, type MemberCall } from '../../base/records/generated/member-call.ts';
import type { MemberReply } from '../../base/records/generated/member-reply.ts';
import { VIEW_STATUS } from '../wire/messages.ts';
import { CallAdmission } from './call-admission.ts';
import { defineRepeatableProcedure, type GroupContext } from './context.ts';
import { StatefulProcedures } from './stateful-procedures.ts';
import type { DeclaredProcedure, ProcedureRequest, Response } from './served.ts';

export const CALL = 'flockstep.call';
/**
 * How many times a procedure that misses its deadline is tried. Matches the limit in the RPC layer.
 */
const ATTEMPTS_MAX = 3;

const failureReply = (
  outcome: MemberReply['outcome'],
  status: string,
  text: string,
): MemberReply => ({
  outcome,
  status,
  text: boundedText(text),
  value: null,
});

/** The outcome of a call that had no effect, because its callee left first. */
export const CALLEE_LEFT = {
  kind: 'refused',
  status: 'PEER_GONE',
  text: 'the called member left before the call took effect',
} as const satisfies CallResult;

export class Callee {
  readonly procedure: Procedure;
  private readonly context: GroupContext;
  /** Runs the procedures whose effects are stored: those of effect class `journal` or `marked`. */
  private readonly stateful: StatefulProcedures;
  private readonly admission = new CallAdmission();
  /** The rank whose journal this member served first. */
  private firstJournalRank: number | undefined;

  constructor(context: GroupContext) {
    this.context = context;
    this.stateful = new StatefulProcedures(context);
    // Turn exceptions into error replies. Otherwise the RPC layer would run the call again.
    this.procedure = defineRepeatableProcedure(CALL, MEMBER_CALL, (call, callContext) =>
      this.answer(call, callContext).catch((error: unknown) =>
        failureReply('replied', 'SERVERFAULT', messageOf(error)),
      ),
    );
  }

  onView(): void {
    this.admission.retainCallers(this.context.rosters.current.ids);
  }

  /**
   * Called when this member leaves. Refuses further calls, and gives the running calls of
   * stateful procedures time to commit, that is, to store their effects in the journal.
   */
  async drain(): Promise<AcceptedCalls> {
    const accepted = this.admission.close();
    await this.stateful.drain();
    return accepted;
  }

  /**
   * If the program disconnects during `drain`, cancels its uncommitted calls, because it can no
   * longer respond to them.
   */
  onClientGone(): void {
    if (this.admission.isClosed) this.context.agent.served.cancelUncommitted();
  }

  close(): Promise<void> {
    return this.stateful.close();
  }

  private async answer(memberCall: MemberCall, call: CallContext): Promise<MemberReply> {
    const { procedure, value, address } = memberCall;
    const { agent, rosters, store } = this.context;
    if (!this.admission.admit(call)) return this.replyOfResult(CALLEE_LEFT);
    setMaxListeners(0, call.signal);
    if (procedure.startsWith(BUILT_IN_PREFIX))
      return this.replyOfResult(
        await agent.callBuiltIn(procedure, (await store.readJson(value)) as object),
      );
    const declared = agent.served.procedures.get(procedure);
    if (declared === undefined)
      return failureReply('replied', 'OP_ILLEGAL', `no such procedure: ${procedure}`);
    const from = `rank-${rosters.shown.ids.indexOf(call.from)}`;
    const { json, packed } = await store.deliver(value);
    const args = (json ?? {}) as ProcedureRequest['arguments'];
    const request = {
      procedure,
      arguments: args,
      from,
      caller: call.from,
      ...(packed && { packed }),
    };
    const ask = (more: Partial<ProcedureRequest>): Promise<Response | null> =>
      this.ask(declared, { ...request, ...more }, call.signal);
    const askUnlessLeaving: typeof ask = (more) =>
      this.admission.isClosed ? Promise.resolve(null) : ask(more);
    const { effect } = declared;
    if (effect === 'journal') {
      await rosters.reach(address?.view ?? 0, call.signal);
      const refusal = this.refusalIfRankChanged(address?.rank);
      if (refusal !== null) return refusal;
    }
    const responseOrResult =
      effect === 'journal' || effect === 'marked'
        ? ((await this.stateful.run(declared, call.mark, askUnlessLeaving)) ?? CALLEE_LEFT)
        : await ask({});
    if (responseOrResult === null)
      return failureReply(
        'unknown',
        '',
        `the outcome of procedure "${procedure}" is unknown: it did not return in time, ` +
          'or the called member left while it was running',
      );
    return 'kind' in responseOrResult
      ? this.replyOfResult(responseOrResult)
      : this.replyOfResponse(responseOrResult);
  }

  /**
   * A journal belongs to a rank, so a member that has a new rank no longer has the state that the
   * caller means [P-381]. `calledRank` is undefined for a call by id.
   */
  private refusalIfRankChanged(calledRank: number | undefined): MemberReply | null {
    const { rank } = this.context.rosters;
    const expected = calledRank ?? this.firstJournalRank ?? rank;
    if (expected === rank) {
      this.firstJournalRank ??= rank;
      return null;
    }
    return failureReply(
      'refused',
      VIEW_STATUS,
      `the called member has moved from rank ${expected} to rank ${rank}, and a journal stays ` +
        'with its rank; call the rank that has the state',
    );
  }

  /**
   * Asks the program to run a procedure. Returns null if the member is leaving, or if the procedure
   * misses its deadline and must never be rerun (its effect class is `outside`). Other procedures
   * are retried, and this method throws if every attempt misses the deadline.
   */
  private async ask(
    { procedure, effect, deadlineMs }: DeclaredProcedure,
    request: ProcedureRequest,
    leaving: AbortSignal,
  ): Promise<Response | null> {
    if (deadlineMs === undefined) return this.context.agent.served.ask(request, leaving);
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      const attemptEnded = new AbortController();
      const stop = (): void => attemptEnded.abort('ended');
      leaving.addEventListener('abort', stop);
      void this.context.clock.sleep(deadlineMs, attemptEnded.signal).then(stop);
      const response = await this.context.agent.served.ask(request, attemptEnded.signal);
      leaving.removeEventListener('abort', stop);
      stop();
      const isLeaving = leaving.aborted || this.admission.isClosed;
      if (response !== null || isLeaving || effect === 'outside') return response;
    }
    throw new Error(`procedure "${procedure}" did not return within ${deadlineMs} ms`);
  }

  private async replyOfResponse(response: Response): Promise<MemberReply> {
    const {
      ok,
      result,
      packed,
      thrown = false,
      text = 'the procedure rejected the call without giving a reason',
    } = response;
    const hasValue = ok || result !== undefined || packed !== undefined;
    const value = hasValue ? await this.context.store.carry({ json: result ?? {}, packed }) : null;
    if (ok) return { outcome: 'replied', status: 'OK', text: '', value };
    return {
      ...failureReply('replied', thrown ? 'SERVERFAULT' : 'REFUSED_BY_PROCEDURE', text),
      value,
    };
  }

  private async replyOfResult(result: CallResult): Promise<MemberReply> {
    if (result.kind === 'unknown') return failureReply('unknown', '', result.text);
    if (result.kind === 'refused') return failureReply('refused', result.status, result.text);
    const value = result.result && (await this.context.store.carry({ json: result.result }));
    if (result.ok) return { outcome: 'replied', status: 'OK', text: '', value };
    return { ...failureReply('replied', result.status, result.text), value };
  }
}
