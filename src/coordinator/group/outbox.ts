/**
 * Sends point-to-point messages. See inbox.ts for the receiving side and the delivery guarantees.
 */
import { messageOf, refuseUsage } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { AgentRequestOf } from '../wire/messages.ts';
import { groupFailure, type OperationWait } from '../wire/wait.ts';
import { unlessAborted } from '../../base/async/waiting.ts';
import type { GroupContext } from './context.ts';
import { SendQueue } from './send-queue.ts';
import { recoveringFailure, type SenderLiveness } from './senders.ts';

const FIXED_RANKS_ADVICE =
  'other ranks may have changed too. Nothing was sent, so check the new ranks ' +
  'before you send again, or keep ranks fixed with communicator()';

export class MessageOutbox {
  private readonly context: GroupContext;
  private readonly senders: SenderLiveness;
  /** One queue per receiver, keyed by member id. */
  private readonly queues = new Map<string, SendQueue>();

  constructor(context: GroupContext, senders: SenderLiveness) {
    this.context = context;
    this.senders = senders;
  }

  onView(): void {
    for (const id of this.queues.keys()) if (!this.context.rosters.has(id)) this.queues.delete(id);
  }

  /** Resolves when the message is in the receiver's inbox. */
  async send(request: AgentRequestOf<'send'>, wait: OperationWait): Promise<void> {
    const { rosters, store, recoveries } = this.context;
    const { tag, view } = request;
    const to =
      request.member ??
      request.to ??
      refuseUsage('send: the request needs a `to` or `member` field');
    const given = { json: request.data, packed: request.packed };
    const operation = `send to member ${to}`;
    const known = rosters.forRequest(view);
    let id: string;
    try {
      id = rosters.resolveRecipient(operation, to, { view }, FIXED_RANKS_ADVICE);
    } catch (error) {
      store.discard([given]);
      ignoreFailure(error);
      // Without a communicator (`view` is undefined), ranks are not fixed, so an unknown rank may
      // belong to a member that has left or not yet joined. Report it as a membership change
      // instead of a usage error.
      throw view === undefined ? groupFailure('view', messageOf(error)) : error;
    }
    this.senders.noteSent(id);
    const queue = this.queues.get(id) ?? new SendQueue(this.context, id);
    this.queues.set(id, queue);
    const { signal } = wait;
    const sent = queue.add({ recovery: recoveries.last.number, tag, given, signal });
    const outcome = await unlessAborted(sent, signal);
    if (outcome === 'accepted') return;
    if (outcome === 'recovering') throw recoveringFailure(operation, rosters.current, id);
    signal.throwIfAborted();
    const ranks = { roster: known, isFixed: view !== undefined };
    const how = `${rosters.describeDeparture(id)} and may not have received the message`;
    throw rosters.lossFailure(operation, ranks, id, how);
  }
}
