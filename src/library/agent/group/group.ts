/** Everything that one agent has with the other members: collectives, messages and calls. */
import type { Procedure } from '../../../protocol/rpc/index.ts';
import type { MemberLink } from '../../../protocol/master/member-link.ts';
import type { Clock } from '../../../base/ports/clock.ts';
import { assertNever } from '../../../base/records/assert.ts';
import { isGroupRequest, whyGroupRequest } from '../../../base/records/generated/group-request.ts';
import type { View } from '../../../base/records/record-kinds.ts';
import type { AgentMessage, AgentRequestOf } from '../messages.ts';
import type { Wait } from '../wait.ts';
import { Callee, type CallBuiltIn } from './callee.ts';
import { callProcedure } from './caller.ts';
import { Collectives } from './collectives.ts';
import { procedureOf, type GroupContext } from './context.ts';
import { FinishedMembers } from './finished-members.ts';
import { Inbox } from './inbox.ts';
import { Recoveries } from './recoveries.ts';
import { Rosters } from './rosters.ts';
import { GROUP, RoundKeeper } from './round-keeper.ts';
import type { Served } from './served.ts';
import { ValueStore } from './value-store.ts';

export type GroupOperation = AgentRequestOf<
  'call' | 'exchange' | 'recover' | 'send' | 'receive' | 'probe'
>;

export interface GroupOptions {
  readonly clock: Clock;
  readonly served: Served;
  readonly readsPacked: boolean;
  readonly isLeaving: () => boolean;
  readonly callBuiltIn: CallBuiltIn;
}

export class Group implements GroupContext {
  readonly link: MemberLink;
  readonly clock: Clock;
  readonly rosters: Rosters;
  readonly recoveries = new Recoveries();
  readonly store: ValueStore;
  readonly finished: FinishedMembers;
  /** What this agent serves to the others. */
  readonly procedures: readonly Procedure[];
  private readonly collectives: Collectives;
  private readonly keeper: RoundKeeper;
  private readonly inbox: Inbox;
  private readonly callee: Callee;

  constructor(link: MemberLink, view: View, options: GroupOptions) {
    const { clock, served, readsPacked, isLeaving, callBuiltIn } = options;
    const { id, directory } = link;
    this.link = link;
    this.clock = clock;
    this.rosters = new Rosters(id, view);
    this.store = new ValueStore({ directory, clock, id, readsPacked });
    this.finished = new FinishedMembers(directory);
    this.collectives = new Collectives(this, isLeaving);
    this.keeper = new RoundKeeper(this, this.collectives);
    this.inbox = new Inbox(this, this.finished);
    this.callee = new Callee(this, served, callBuiltIn);
    this.procedures = [
      procedureOf(GROUP, [isGroupRequest, whyGroupRequest], (request, { from, signal }) =>
        this.keeper.answer(request, from, signal),
      ),
      this.inbox.procedure,
      this.callee.procedure,
    ];
  }

  enter(view: View): void {
    this.rosters.enter(view);
    this.keeper.onView();
    this.inbox.onView();
  }

  async answer(request: GroupOperation, wait: Wait): Promise<AgentMessage> {
    const { id } = request;
    switch (request.type) {
      case 'call':
        return callProcedure(this, request, wait.signal);
      case 'exchange':
        return this.collectives.exchange(request, wait);
      case 'recover':
        return this.recoveries.during(this.collectives.recover(id, wait));
      case 'send':
        await this.inbox.send(request, wait);
        return { type: 'sent', id };
      case 'receive':
        return this.inbox.receive(request, wait);
      case 'probe':
        return { type: 'probed', id, message: this.inbox.probe(request) };
      default:
        return assertNever(request, 'request');
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.callee.close(), this.inbox.discardAll(), this.store.idle()]);
  }
}
