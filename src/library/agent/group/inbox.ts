/**
 * Point-to-point messages. The sender calls `flockstep.message`, which puts the message into the
 * receiver's inbox. `receive` selects from it by sender and tag.
 *
 * Messages from one sender to one receiver arrive in order, each at most once. They are kept by the
 * sender's id, so they stay when anybody joins or leaves, the sender included. The inbox is bounded,
 * and a sender waits while it is full.
 *
 * A recovery separates messages, as a new communicator does in MPI: a program that repeats a round must not
 * take what was sent for the failed one. Only a communicator from before the recovery still gets those.
 */
import type { Procedure } from '../../../protocol/rpc/index.ts';
import { deferred, SerialQueue, type Deferred } from '../../../base/ports/queues.ts';
import { messageOf, refuseUsage } from '../../../base/records/errors.ts';
import {
  isGroupMessage,
  whyGroupMessage,
  type GroupMessage,
} from '../../../base/records/generated/group-message.ts';
import { ignoreFailure } from '../../../base/records/expected-failures.ts';
import type { AgentMessageOf, AgentRequestOf } from '../messages.ts';
import { Condition, groupFailure, unlessAborted, type Wait } from '../wait.ts';
import { callMember, procedureOf, type GroupContext } from './context.ts';
import type { FinishedMembers } from './finished-members.ts';
import { nameIn, type Roster } from './rosters.ts';
import { carriedBytes, type Carried } from './value-store.ts';

const MESSAGE = 'flockstep.message';
export const INBOX_MESSAGES_MAX = 1024;
/** The files of large values do not count. */
const INBOX_BYTES_MAX = 8 * 1024 * 1024;
/** A full inbox holds a call for at most this long, so that a sender that has given up frees its slot. */
const HELD_MS_MAX = 1_000;

interface Stored {
  readonly sender: string;
  /** The sender's rank when the message arrived. */
  readonly rank: number;
  readonly tag: number;
  readonly value: Carried;
  /** The sender's last recovery. */
  readonly recovery: number;
  /** The recovery that has made the message old, or Infinity. */
  oldSince: number;
}

interface Filter {
  /** The ranks that the program means. */
  readonly roster: Roster;
  readonly from: number | string | undefined;
  readonly tag: number | undefined;
  readonly recovery: number;
}

const recoveringFailure = (what: string, roster: Roster, id: string): Error =>
  groupFailure('broken', `${what}: ${nameIn(roster, id)} is recovering; call recover() too`);

export class Inbox {
  readonly procedure: Procedure;
  private readonly context: GroupContext;
  private readonly finished: FinishedMembers;
  private readonly stored: Stored[] = [];
  private storedBytes = 0;
  private readonly receivers = new Map<Filter, Deferred<Stored>>();
  private readonly roomMade = new Condition();
  /** The highest sequence number received from each member. */
  private readonly lastReceived = new Map<string, number>();
  /**
   * The members to which this member has sent a message, and from which it has received none since. They
   * may owe it an answer.
   */
  private readonly written = new Set<string>();
  private lastSent = 0;
  private markedRecovery = 0;
  /** Serializes the sends to each member, which keeps their order. */
  private readonly sends = new SerialQueue();

  constructor(context: GroupContext, finished: FinishedMembers) {
    this.context = context;
    this.finished = finished;
    context.recoveries.onChange = () => this.onRecovery();
    this.procedure = procedureOf(
      MESSAGE,
      [isGroupMessage, whyGroupMessage],
      async (message, { from }) => ({ isAccepted: await this.accept(message, from) }),
    );
  }

  onView(): void {
    const { rosters } = this.context;
    for (const id of this.lastReceived.keys()) if (!rosters.has(id)) this.lastReceived.delete(id);
    for (const filter of this.receivers.keys()) void this.failIfHopeless(filter);
  }

  private onRecovery(): void {
    const { number } = this.context.recoveries.last;
    if (number > this.markedRecovery) for (const message of this.stored) this.markIfOld(message);
    this.markedRecovery = number;
    for (const filter of this.receivers.keys()) void this.failIfHopeless(filter);
  }

  /**
   * Marks a message that was sent before the last recovery. A member that has joined since then has
   * taken part in no recovery, so the number in its messages is low although they are new.
   */
  private markIfOld(message: Stored): void {
    const { recoveries, rosters } = this.context;
    const { number, members } = recoveries.last;
    const isOfBefore = members.includes(message.sender) || !rosters.has(message.sender);
    if (isOfBefore && message.recovery < number)
      message.oldSince = Math.min(message.oldSince, number);
  }

  /** Resolves when the message is in the receiver's inbox. */
  async send(request: AgentRequestOf<'send'>, wait: Wait): Promise<void> {
    const { rosters, store } = this.context;
    const { tag, view } = request;
    const to = request.member ?? request.to ?? refuseUsage('send needs `to` or `member`');
    const given = { json: request.data, packed: request.packed };
    const what = `message to ${to}`;
    const known = view === undefined ? rosters.told() : rosters.at(view);
    let id: string;
    try {
      id = rosters.recipient(what, to, { view });
    } catch (error) {
      store.discard([given]);
      ignoreFailure(error);
      // The member may have left before, or may be yet to join.
      throw view === undefined ? groupFailure('view', messageOf(error)) : error;
    }
    const recovery = this.context.recoveries.last.number;
    this.written.add(id);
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
        if (!this.context.recoveries.isAwaitedBy(id)) continue;
        void store.release(value);
        throw recoveringFailure(what, rosters.current, id);
      }
      void store.release(value);
      wait.signal.throwIfAborted();
      throw rosters.viewFailure(what, known);
    };
    await unlessAborted(this.sends.run(deliver, id), wait.signal);
  }

  async receive(
    request: AgentRequestOf<'receive'>,
    wait: Wait,
  ): Promise<AgentMessageOf<'received'>> {
    const { store } = this.context;
    const filter = this.filterOf(request);
    const message = this.take(filter) ?? (await this.awaitMessage(filter, wait));
    const { sender, tag, value } = message;
    const { json, ...fields } = await store.deliverOnce(value);
    const head = { id: request.id, from: this.rankOf(message, filter) ?? -1, sender, tag };
    const data = json as AgentMessageOf<'received'>['data'];
    return { type: 'received', ...head, data, ...fields };
  }

  probe(request: AgentRequestOf<'probe'>): AgentMessageOf<'probed'>['message'] {
    const filter = this.filterOf(request);
    const found = this.stored.find((message) => this.matches(filter, message));
    if (found === undefined) return null;
    const { tag, value } = found;
    const bytes =
      'file' in value
        ? value.bytes
        : 'text' in value
          ? Buffer.byteLength(value.text)
          : Buffer.byteLength(value.base64, 'base64');
    return { from: this.rankOf(found, filter) ?? -1, tag, bytes };
  }

  /** Removes the files of the messages that the program has not received. */
  async discardAll(): Promise<void> {
    await Promise.all(this.stored.map(({ value }) => this.context.store.release(value)));
  }

  private filterOf(request: AgentRequestOf<'receive' | 'probe'>): Filter {
    const { rosters, recoveries } = this.context;
    const { view, from, member, tag, recovery = recoveries.last.number } = request;
    const roster = view === undefined ? rosters.told() : rosters.at(view);
    return { roster, from: member ?? from, tag, recovery };
  }

  /**
   * The sender's rank in the receiver's roster, or null if the sender has joined after that roster was
   * made. A sender that had left before gets its last rank if the roster has no such rank, and otherwise
   * -1.
   */
  private rankOf({ sender, rank }: Stored, { roster }: Filter): number | null {
    const known = roster.ids.indexOf(sender);
    if (known >= 0) return known;
    if (this.context.rosters.has(sender)) return null;
    return rank >= roster.ids.length ? rank : -1;
  }

  private matches(filter: Filter, message: Stored): boolean {
    const { from, tag = message.tag } = filter;
    if (tag !== message.tag || filter.recovery >= message.oldSince) return false;
    if (typeof from === 'string') return from === message.sender;
    const rank = this.rankOf(message, filter);
    return rank !== null && (from ?? rank) === rank;
  }

  private take(filter: Filter): Stored | undefined {
    const message = this.stored.find((each) => this.matches(filter, each));
    if (message !== undefined) this.remove(message);
    return message;
  }

  private remove(message: Stored): void {
    this.stored.splice(this.stored.indexOf(message), 1);
    this.storedBytes -= carriedBytes(message.value);
    this.roomMade.notifyAll();
  }

  private async awaitMessage(filter: Filter, wait: Wait): Promise<Stored> {
    wait.signal.throwIfAborted();
    const arrival = deferred<Stored>();
    const giveUp = (): void => {
      if (this.receivers.delete(filter)) arrival.reject(wait.signal.reason);
    };
    wait.signal.addEventListener('abort', giveUp, { once: true });
    this.receivers.set(filter, arrival);
    this.roomMade.notifyAll();
    void this.failIfHopeless(filter);
    return arrival.promise;
  }

  private async failIfHopeless(filter: Filter): Promise<void> {
    const { rosters, recoveries } = this.context;
    const { roster, from } = filter;
    const sender = typeof from === 'number' ? roster.ids[from] : from;
    const fail = (failure: () => Error): void => {
      this.receivers.get(filter)?.reject(failure());
      this.receivers.delete(filter);
    };
    const hasChanged = sender === undefined ? roster !== rosters.current : !rosters.has(sender);
    if (hasChanged && !(from === undefined && (await this.haveAllFinished(roster)))) {
      const remedy = from === undefined ? 'a new communicator has the current members' : '';
      return fail(() => rosters.viewFailure('receive', roster, remedy));
    }
    const senders = sender === undefined ? roster.ids : [sender];
    const recovering = senders.find((id) => recoveries.isAwaitedBy(id));
    if (recovering !== undefined) fail(() => recoveringFailure('receive', roster, recovering));
  }

  /**
   * Whether a receive from anybody may go on, although the members have changed: some are left, none is
   * new, and those that are gone have finished. One that has not answered this member's last message may
   * have left from a `finally` block, so it does not count as finished.
   */
  private async haveAllFinished(roster: Roster): Promise<boolean> {
    const { ids } = this.context.rosters.current;
    if (ids.length === 1 || !ids.every((id) => roster.ids.includes(id))) return false;
    const gone = roster.ids.filter((id) => !ids.includes(id));
    return !gone.some((id) => this.written.has(id)) && this.finished.includeAll(gone);
  }

  private async accept({ sequence, ...sent }: GroupMessage, sender: string): Promise<boolean> {
    const { clock, rosters } = this.context;
    const message = {
      ...sent,
      sender,
      rank: rosters.current.ids.indexOf(sender),
      oldSince: Infinity,
    };
    if (this.tryAccept(message, sequence)) return true;
    this.dropOld();
    await this.roomMade.waitUpTo(clock, HELD_MS_MAX);
    return this.tryAccept(message, sequence);
  }

  /** A program that never asks for the messages from before a recovery must not lose its inbox to them. */
  private dropOld(): void {
    for (const message of this.stored.filter(({ oldSince }) => oldSince < Infinity)) {
      this.remove(message);
      void this.context.store.release(message.value);
    }
  }

  /** False if the inbox is full and no receive waits for this message. */
  private tryAccept(message: Stored, sequence: number): boolean {
    if (sequence <= (this.lastReceived.get(message.sender) ?? 0)) return true;
    this.markIfOld(message);
    const bytes = carriedBytes(message.value);
    const receiver = [...this.receivers].find(([filter]) => this.matches(filter, message));
    if (receiver !== undefined) {
      const [filter, arrival] = receiver;
      this.receivers.delete(filter);
      arrival.resolve(message);
    } else if (
      this.stored.length < INBOX_MESSAGES_MAX &&
      this.storedBytes + bytes <= INBOX_BYTES_MAX
    ) {
      this.stored.push(message);
      this.storedBytes += bytes;
    } else return false;
    this.lastReceived.set(message.sender, sequence);
    this.written.delete(message.sender);
    return true;
  }
}
