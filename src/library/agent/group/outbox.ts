/** Sends point-to-point messages. inbox.ts is the receiver's side, and has the rules. */
import { SerialQueue } from '../../../base/ports/queues.ts';
import { messageOf, refuseUsage } from '../../../base/records/errors.ts';
import type { GroupMessage } from '../../../base/records/generated/group-message.ts';
import { ignoreFailure } from '../../../base/records/expected-failures.ts';
import type { AgentRequestOf } from '../messages.ts';
import { groupFailure, unlessAborted, type Wait } from '../wait.ts';
import { callMember, type GroupContext } from './context.ts';
import { MESSAGE } from './inbox.ts';
import { recoveringFailure, type Senders } from './senders.ts';

const FIXED_RANKS = 'send with a communicator(), whose ranks do not shift';

export class Outbox {
  private readonly context: GroupContext;
  private readonly senders: Senders;
  private lastSent = 0;
  /** Serializes the sends to each member, which keeps their order. */
  private readonly sends = new SerialQueue();

  constructor(context: GroupContext, senders: Senders) {
    this.context = context;
    this.senders = senders;
  }

  /** Resolves when the message is in the receiver's inbox. */
  async send(request: AgentRequestOf<'send'>, wait: Wait): Promise<void> {
    const { rosters, store, recoveries } = this.context;
    const { tag, view } = request;
    const to = request.member ?? request.to ?? refuseUsage('send needs `to` or `member`');
    const given = { json: request.data, packed: request.packed };
    const what = `message to ${to}`;
    const known = rosters.meant(view);
    let id: string;
    try {
      id = rosters.recipient(what, to, { view }, FIXED_RANKS);
    } catch (error) {
      store.discard([given]);
      ignoreFailure(error);
      // The member may have left before, or may be yet to join.
      throw view === undefined ? groupFailure('view', messageOf(error)) : error;
    }
    const recovery = recoveries.last.number;
    this.senders.noteSent(id);
    const deliver = async (): Promise<void> => {
      const value = await store.carry(given);
      // The number is used up even if the outcome stays unknown, so that the receiver drops a
      // delayed message which a later one has overtaken.
      this.lastSent += 1;
      const args: GroupMessage = { sequence: this.lastSent, recovery, tag, value };
      while (!wait.signal.aborted && rosters.has(id)) {
        const call = { procedure: MESSAGE, args, signal: wait.signal };
        const result = await callMember(this.context, id, call);
        if (result === null && rosters.has(id)) wait.signal.throwIfAborted();
        if (result !== null && 'isAccepted' in result && result.isAccepted === true) return;
        if (!recoveries.isAwaitedBy(id)) continue;
        void store.release(value);
        throw recoveringFailure(what, rosters.current, id);
      }
      void store.release(value);
      wait.signal.throwIfAborted();
      throw rosters.lossFailure(
        what,
        { roster: known, isFixed: view !== undefined },
        id,
        rosters.departureOf(id),
      );
    };
    await unlessAborted(this.sends.run(deliver, id), wait.signal);
  }
}
