/**
 * Tracks which calls a member has accepted. Callers keep sending to a departing member until a new
 * view drops it. The member therefore stores a record of its accepted calls when it leaves, so that
 * callers can determine which of their unanswered calls never ran [P-260].
 */
import { addressOfMark, type CallContext, type SlotAddress } from '../rpc/index.ts';
import type { AcceptedCalls } from '../../base/records/generated/accepted-calls.ts';

export class CallAdmission {
  isClosed = false;
  /**
   * The last call accepted in each RPC slot, by caller. A slot carries one call at a time, in
   * sequence, so the last call also accounts for all earlier ones.
   */
  private readonly lastCalls = new Map<string, Map<string, SlotAddress>>();

  /**
   * Records the call as accepted. Returns false if it must not run, because this member is leaving.
   */
  admit({ from, mark }: CallContext): boolean {
    if (this.isClosed) return false;
    const address = addressOfMark(mark);
    const slots = this.lastCalls.get(from) ?? new Map<string, SlotAddress>();
    slots.set(`${address.session}.${address.slot}`, address);
    this.lastCalls.set(from, slots);
    return true;
  }

  /**
   * Forgets callers that are no longer members. A caller reads the record of accepted calls only
   * after it sees this member leave, which a dropped caller never will.
   */
  retainCallers(members: readonly string[]): void {
    for (const id of this.lastCalls.keys()) if (!members.includes(id)) this.lastCalls.delete(id);
  }

  close(): AcceptedCalls {
    this.isClosed = true;
    return { slots: [...this.lastCalls.values()].flatMap((slots) => [...slots.values()]) };
  }
}

export const wasAccepted = ({ slots }: AcceptedCalls, call: SlotAddress): boolean =>
  slots.some(
    ({ session, slot, sequence }) =>
      session === call.session && slot === call.slot && sequence >= call.sequence,
  );
