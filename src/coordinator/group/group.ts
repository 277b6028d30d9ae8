/**
 * Wires together an agent's communication with the other members: collectives, messages, calls and
 * locks.
 */
import type { Procedure } from '../rpc/index.ts';
import type { MemberLink } from './member-link.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { assertNever } from '../../base/errors/assert.ts';
import { GROUP_REQUEST } from '../../base/records/generated/group-request.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { Iterations } from './iterate/iterations.ts';
import type { AgentMessage, AgentRequestOf } from '../wire/messages.ts';
import type { OperationWait } from '../wire/wait.ts';
import { ProgramActivity, type GroupOperation } from './activity.ts';
import { Callee } from './callee.ts';
import { Caller } from './caller.ts';
import { Collectives } from './collectives.ts';
import { defineRepeatableProcedure, type GroupContext, type AgentHooks } from './context.ts';
import { Delivery } from './delivery.ts';
import { Departures } from './departures.ts';
import { IdleMembers } from './idle-members.ts';
import { MessageInbox } from './inbox.ts';
import { NamedLocks } from './locks/named-locks.ts';
import { MessageOutbox } from './outbox.ts';
import { Recoveries } from './recoveries.ts';
import { Reductions } from './reductions.ts';
import { RootAnswers } from './root-answers.ts';
import { RootRequests } from './root-requests.ts';
import { Rosters } from './rosters.ts';
import { GROUP_PROCEDURE, RoundCoordinator } from './round-coordinator.ts';
import { SenderLiveness } from './senders.ts';
import { StateFile } from './state-file.ts';
import { ValueStore } from './value-store.ts';

export class Group implements GroupContext {
  readonly agent: AgentHooks;
  readonly link: MemberLink;
  readonly clock: Clock;
  readonly rosters: Rosters;
  readonly recoveries = new Recoveries();
  readonly store: ValueStore;
  readonly idle: IdleMembers;
  readonly activity: ProgramActivity;
  readonly iterations: Iterations;
  /** The procedures that other members can call on this agent. */
  readonly procedures: readonly Procedure[];
  readonly collectives: Collectives;
  private readonly roundCoordinator: RoundCoordinator;
  private readonly rootAnswers: RootAnswers;
  readonly inbox: MessageInbox;
  private readonly outbox: MessageOutbox;
  private readonly caller: Caller;
  private readonly callee: Callee;
  readonly locks: NamedLocks;
  readonly stateFile: StateFile;

  constructor(link: MemberLink, view: View, agent: AgentHooks) {
    const { clock } = agent;
    const { id, directory } = link;
    this.agent = agent;
    this.link = link;
    this.clock = clock;
    this.rosters = new Rosters(id, view, new Departures(directory, clock), agent.showRanks);
    this.store = new ValueStore(link, agent);
    this.locks = new NamedLocks(this);
    this.activity = new ProgramActivity(clock, agent.program, this.locks);
    const reductions = new Reductions(this);
    const requests = new RootRequests(this, (request) => this.rootAnswers.answerOwn(request));
    this.collectives = new Collectives(this, requests, new Delivery(this, reductions));
    this.roundCoordinator = new RoundCoordinator(this, this.collectives);
    this.rootAnswers = new RootAnswers(this, this.roundCoordinator);
    link.calls.setBulletinReader({
      collect: () => requests.collect() || this.rootAnswers.collect(),
      isWaiting: () => requests.isWaiting,
      isServing: () => this.rootAnswers.isServing,
      hasUnreadAnswers: () => this.rootAnswers.hasUnreadAnswers,
    });
    const senders = new SenderLiveness(this);
    this.idle = new IdleMembers(this);
    this.inbox = new MessageInbox(this, senders, this.idle);
    this.outbox = new MessageOutbox(this, senders);
    this.caller = new Caller(this);
    this.callee = new Callee(this);
    this.procedures = [
      defineRepeatableProcedure(GROUP_PROCEDURE, GROUP_REQUEST, (request, { from, signal }) =>
        this.roundCoordinator.answer(request, from, signal),
      ),
      reductions.procedure,
      ...this.inbox.procedures,
      this.callee.procedure,
      this.idle.procedure,
      this.locks.procedure,
    ];
    this.iterations = new Iterations(this);
    this.stateFile = new StateFile(this, view);
  }

  /** Switches to a new view. */
  enter(view: View): void {
    this.rosters.enter(view);
    this.roundCoordinator.onView();
    this.rootAnswers.onView();
    this.inbox.onView();
    this.outbox.onView();
    this.caller.onView();
    this.locks.onView();
    this.callee.onView();
  }

  /** Called when the program disconnects from the agent. */
  onClientGone(): void {
    this.stateFile.freeze();
    this.callee.onClientGone();
  }

  /**
   * Records that this member is leaving cleanly. With `drainsCalls`, it first refuses new calls and
   * lets those in progress commit, and the record lists the calls that it accepted.
   */
  async announceDeparture(
    departure: 'finished' | 'left',
    { drainsCalls }: { drainsCalls: boolean },
  ): Promise<void> {
    const accepted = drainsCalls ? await this.callee.drain() : null;
    await this.rosters.departures.announce(this.link.id, departure, accepted);
  }

  async answer(request: GroupOperation, wait: OperationWait): Promise<AgentMessage> {
    let answer: AgentMessage | null = null;
    this.activity.begin(request);
    try {
      answer = await this.iterations.runOperation(request, wait, () => this.perform(request, wait));
      return answer;
    } finally {
      const hasFoundNothing = answer?.type === 'probed' && answer.message === null;
      this.activity.end(request, answer === null ? wait.signal.aborted : hasFoundNothing);
    }
  }

  async unlock({ id, lock }: AgentRequestOf<'unlock'>): Promise<AgentMessage> {
    this.activity.noteActive();
    await this.locks.release(lock);
    return { type: 'unlocked', id };
  }

  /**
   * `isInterrupted` means that the run ended abnormally. The member's state file is then kept, as
   * evidence for `status` and `why`.
   */
  async close(how: { readonly isInterrupted: boolean }): Promise<void> {
    const { callee, inbox, store, stateFile } = this;
    await Promise.all([callee.close(), inbox.discardAll(), store.idle(), stateFile.close(how)]);
  }

  private async perform(request: GroupOperation, wait: OperationWait): Promise<AgentMessage> {
    const { id } = request;
    switch (request.type) {
      case 'call':
        return this.caller.call(request, wait.signal);
      case 'exchange':
        return this.collectives.exchange(request, wait);
      case 'recover':
        return this.recoveries.during(this.collectives.recover(id, wait));
      case 'iterate':
        return this.iterations.answer(request, wait);
      case 'send':
        await this.outbox.send(request, wait);
        return { type: 'sent', id };
      case 'receive':
        return this.inbox.receive(request, wait);
      case 'probe':
        return { type: 'probed', id, message: await this.inbox.probe(request) };
      case 'lock':
        return { type: 'locked', id, token: await this.locks.acquire(request, wait) };
      default:
        return assertNever(request, 'request');
    }
  }
}
