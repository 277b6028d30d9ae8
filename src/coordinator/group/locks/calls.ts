/** The RPCs that agents use to implement named locks. Each of them is safe to repeat. */
import type { LockCall } from '../../../base/records/generated/lock-call.ts';
import { isLockReply, type LockReply } from '../../../base/records/generated/lock-reply.ts';
import { HEARTBEAT_MS } from '../../../base/records/timing.ts';
import type { GroupContext } from '../context.ts';

export const LOCK_PROCEDURE = 'flockstep.lock';
/**
 * The maximum length of each list in a call or reply. It keeps both small enough to be sent inline
 * in a register (a master's state file).
 */
export const LOCK_BATCH_MAX = 24;

export type LockCallOf<Type extends LockCall['type']> = Extract<LockCall, { type: Type }>;

/**
 * Makes one lock RPC. A failure is returned as an `again` reply, which tells the caller to retry: a
 * call that may have taken effect must be repeated until it is answered or the callee is gone.
 * Never settles if this member shuts down first.
 */
export const callLockProcedure = async (
  { link, rosters, clock }: GroupContext,
  member: string,
  call: LockCall,
): Promise<LockReply> => {
  const answer = await link.calls.call(member, LOCK_PROCEDURE, call, { guarded: true });
  if (answer.kind === 'replied' && answer.ok && isLockReply(answer.result)) return answer.result;
  if (link.calls.isClosed) return new Promise(() => {});
  if (rosters.has(member)) await clock.sleep(HEARTBEAT_MS);
  return { type: 'again' };
};
