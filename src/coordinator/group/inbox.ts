/**
 * Receives point-to-point messages. The sender calls `flockstep.message`, which puts the message
 * into the receiver's inbox. `receive` selects from the inbox by sender and tag.
 *
 * Messages from one sender to one receiver arrive in order, each at most once. They are stored
 * under the sender's id, so they survive membership changes, even the sender's departure. Each
 * sender has its own quota in the inbox, and blocks while that quota is used up.
 *
 * A recovery isolates messages, as a new communicator does in MPI: a program that repeats a round
 * must not receive messages sent for the failed round. These old messages are delivered only to
 * communicators created before the recovery.
 */
import type { Procedure } from '../rpc/index.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { GROUP_MESSAGE, type GroupMessage } from '../../base/records/generated/group-message.ts';
import { GROUP_MESSAGES } from '../../base/records/generated/group-messages.ts';
import type { MemberState } from '../../base/records/generated/member-state.ts';
import type { AgentMessageOf, AgentRequestOf } from '../wire/messages.ts';
import { type OperationWait } from '../wire/wait.ts';
import { Condition } from '../../base/async/waiting.ts';
import { defineRepeatableProcedure, type GroupContext } from './context.ts';
import { IDLE_CHECK_MS, type IdleMembers } from './idle-members.ts';
import type { LazyError, SenderLiveness, MessageSelector } from './senders.ts';
import { carriedBytes, type Carried } from './value-store.ts';

export const MESSAGE = 'flockstep.message';
/** Delivers a batch of messages in one call. */
export const MESSAGES = 'flockstep.messages';
/** How much the inbox holds for each sender. The files of large values do not count. */
const SENDER_QUOTA = { messages: 1024, bytes: 8 * 1024 * 1024 };
/**
 * The longest that a sender's call blocks on a full inbox before the message is refused. Without a
 * limit, a send that the program has abandoned would occupy its RPC slot indefinitely.
 */
const FULL_INBOX_WAIT_MS_MAX = 1_000;
/** How many combinations of sender and tag `unreceived` reports. */
const UNRECEIVED_SHOWN = 3;

interface StoredMessage {
  readonly sender: string;
  /** The sender's rank when the message arrived. */
  readonly rank: number;
  readonly tag: number;
  /** Null if the value was dropped to make room for newer messages. */
  value: Carried | null;
  /** The number of the last recovery that the sender took part in. */
  readonly recovery: number;
  /**
   * The number of the first recovery after this message was sent, or Infinity if there has been
   * none.
   */
  oldSinceRecovery: number;
}

/** Selects the messages that a receive or probe accepts. */
interface Filter extends MessageSelector {
  /** Messages sent before the recovery with this number do not match. */
  readonly recovery: number;
}

/** The inbox's bookkeeping for one sender. */
interface SenderState {
  /** The highest sequence number that has arrived. */
  sequence: number;
  /** `messages` and `bytes` are the amounts of SENDER_QUOTA in use. */
  messages: number;
  bytes: number;
}

/**
 * A snapshot of the sender, taken when its call arrives, because the sender may leave while the
 * call is blocked.
 */
interface Origin extends Pick<StoredMessage, 'sender' | 'rank'> {
  readonly state: SenderState;
}

const sizeOf = (value: Carried): number => {
  if ('file' in value) return value.bytes;
  return 'text' in value
    ? Buffer.byteLength(value.text)
    : Buffer.byteLength(value.base64, 'base64');
};

export class MessageInbox {
  readonly procedures: readonly Procedure[];
  private readonly context: GroupContext;
  private readonly senders: SenderLiveness;
  private readonly idle: IdleMembers;
  private readonly stored: StoredMessage[] = [];
  private readonly senderStates = new Map<string, SenderState>();
  private readonly pendingReceives = new Map<Filter, Deferred<StoredMessage>>();
  private readonly roomMade = new Condition();
  /** The number of the latest recovery for which old messages have been marked. */
  private markedRecovery = 0;
  private isWatchingIdle = false;

  constructor(context: GroupContext, senders: SenderLiveness, idle: IdleMembers) {
    this.context = context;
    this.senders = senders;
    this.idle = idle;
    context.recoveries.onChange = () => this.onRecovery();
    this.procedures = [
      defineRepeatableProcedure(MESSAGE, GROUP_MESSAGE, async (message, { from }) => ({
        isAccepted: await this.accept(message, this.originOf(from)),
      })),
      defineRepeatableProcedure(MESSAGES, GROUP_MESSAGES, async ({ messages }, { from }) => {
        const origin = this.originOf(from);
        const firstRefused = messages.findIndex((message) => !this.tryAccept(message, origin));
        return { accepted: firstRefused < 0 ? messages.length : firstRefused };
      }),
    ];
  }

  /** The number of unreceived messages for each of the first few combinations of sender and tag. */
  get unreceived(): MemberState['unreceived'] {
    const kinds = new Map<string, MemberState['unreceived'][number]>();
    for (const { sender, tag, oldSinceRecovery } of this.stored) {
      if (oldSinceRecovery < Infinity) continue;
      const { count = 0 } = kinds.get(`${sender} ${tag}`) ?? {};
      kinds.set(`${sender} ${tag}`, { sender, tag, count: count + 1 });
    }
    return [...kinds.values()].slice(0, UNRECEIVED_SHOWN);
  }

  onView(): void {
    const { rosters } = this.context;
    for (const id of this.senderStates.keys()) if (!rosters.has(id)) this.senderStates.delete(id);
    for (const filter of this.pendingReceives.keys()) void this.failIfUnsatisfiable(filter);
  }

  private onRecovery(): void {
    const { number } = this.context.recoveries.last;
    if (number > this.markedRecovery) for (const message of this.stored) this.markIfOld(message);
    this.markedRecovery = number;
    for (const filter of this.pendingReceives.keys()) void this.failIfUnsatisfiable(filter);
  }

  /**
   * Marks a message as old if it was sent before the last recovery. Messages from members that
   * joined after that recovery are exempt. Such a sender did not take part in the recovery, so even
   * its new messages carry a lower recovery number.
   */
  private markIfOld(message: StoredMessage): void {
    const { recoveries, rosters } = this.context;
    const { number, members } = recoveries.last;
    const senderPredatesRecovery = members.includes(message.sender) || !rosters.has(message.sender);
    if (senderPredatesRecovery && message.recovery < number)
      message.oldSinceRecovery = Math.min(message.oldSinceRecovery, number);
  }

  async receive(
    request: AgentRequestOf<'receive'>,
    wait: OperationWait,
  ): Promise<AgentMessageOf<'received'>> {
    const { store } = this.context;
    const filter = this.filterOf(request);
    const message = this.take(filter) ?? (await this.awaitMessage(filter, wait));
    this.senders.forgetProbes();
    const { sender, tag, value } = message;
    const from = this.rankOf(message, filter) ?? -1;
    if (value === null)
      throw new FlockstepError(
        'E_RECORD',
        `receive: an unread message from member ${from} (tag ${tag}), sent before ` +
          "recover(), was discarded because this member's message queue was full. To skip " +
          'such old messages, create a new communicator after recover()',
      );
    const { json, ...fields } = await store.deliverOnce(value);
    const data = json as AgentMessageOf<'received'>['data'];
    return { type: 'received', id: request.id, from, sender, tag, data, ...fields };
  }

  async probe(request: AgentRequestOf<'probe'>): Promise<AgentMessageOf<'probed'>['message']> {
    const filter = this.filterOf(request);
    const failure =
      this.find(filter) === undefined ? await this.senders.failureOfProbe(filter) : null;
    // A message may have arrived meanwhile.
    const found = this.find(filter);
    if (found === undefined && failure !== null) throw failure();
    if (found === undefined) return null;
    this.senders.forgetProbes();
    const { tag, value } = found;
    const bytes = value === null ? 0 : sizeOf(value);
    return { from: this.rankOf(found, filter) ?? -1, tag, bytes };
  }

  /** Removes the files of the messages that the program has not received. */
  async discardAll(): Promise<void> {
    const values = this.stored.flatMap(({ value }) => value ?? []);
    await Promise.all(values.map((value) => this.context.store.release(value)));
  }

  private filterOf(request: AgentRequestOf<'receive' | 'probe'>): Filter {
    const { rosters, recoveries } = this.context;
    const { view, from, member, tag, recovery = recoveries.last.number } = request;
    const roster = rosters.forRequest(view);
    return { roster, isFixed: view !== undefined, from: member ?? from, tag, recovery };
  }

  /**
   * The rank by which a receive knows the sender. This is normally its rank in the member list
   * (roster) that the receive uses. If the sender is not in that roster, the result is:
   * - null, if the sender is a current member, and so joined later
   * - its rank when the message arrived, if it has left and the roster does not use that rank
   * - -1, if it has left and the roster gives that rank to another member
   */
  private rankOf({ sender, rank }: StoredMessage, { roster }: Filter): number | null {
    const known = roster.ids.indexOf(sender);
    if (known >= 0) return known;
    if (this.context.rosters.has(sender)) return null;
    return rank >= roster.ids.length ? rank : -1;
  }

  private matches(filter: Filter, message: StoredMessage): boolean {
    const { from, tag = message.tag } = filter;
    if (tag !== message.tag || filter.recovery >= message.oldSinceRecovery) return false;
    if (typeof from === 'string') return from === message.sender;
    const rank = this.rankOf(message, filter);
    return rank !== null && (from ?? rank) === rank;
  }

  private find(filter: Filter): StoredMessage | undefined {
    return this.stored.find((message) => this.matches(filter, message));
  }

  private take(filter: Filter): StoredMessage | undefined {
    const message = this.find(filter);
    if (message === undefined) return undefined;
    this.stored.splice(this.stored.indexOf(message), 1);
    this.freeRoom(message);
    return message;
  }

  private freeRoom({ sender, value }: StoredMessage): void {
    const state = this.senderStates.get(sender);
    if (state === undefined || value === null) return;
    state.messages -= 1;
    state.bytes -= carriedBytes(value);
    this.roomMade.notifyAll();
  }

  private async awaitMessage(filter: Filter, wait: OperationWait): Promise<StoredMessage> {
    wait.signal.throwIfAborted();
    const arrival = deferred<StoredMessage>();
    const giveUp = (): void => this.fail(filter, () => wait.signal.reason as Error);
    wait.signal.addEventListener('abort', giveUp, { once: true });
    this.pendingReceives.set(filter, arrival);
    this.roomMade.notifyAll();
    void this.failIfUnsatisfiable(filter);
    return arrival.promise;
  }

  /**
   * Rejects a pending receive with `failure`. Does nothing if the receive has already ended, or if
   * `failure` is null.
   */
  private fail(filter: Filter, failure: LazyError | null): void {
    if (failure === null) return;
    this.pendingReceives.get(filter)?.reject(failure());
    this.pendingReceives.delete(filter);
  }

  private async failIfUnsatisfiable(filter: Filter): Promise<void> {
    this.fail(filter, await this.senders.failureOfReceive(filter));
    if (!this.isWatchingIdle) await this.failOnceAllAreIdle();
  }

  /**
   * Watches the pending receives, and fails those that can no longer be satisfied once every member
   * is idle. Does nothing if the membership has never changed.
   */
  private async failOnceAllAreIdle(): Promise<void> {
    const { senders, pendingReceives } = this;
    const { rosters, clock } = this.context;
    const mayFail = (filter: Filter): boolean => senders.failureIfAllIdle(filter) !== null;
    // A member that polls for messages may be working on a task between polls. It counts as idle
    // only if it has replied to the last message that this member sent it.
    const hasAnswered = (id: string): boolean => !senders.owesReply(id);
    if (rosters.current === rosters.first) return;
    this.isWatchingIdle = true;
    do {
      await clock.sleep(IDLE_CHECK_MS);
      if ([...pendingReceives.keys()].some(mayFail) && (await this.idle.areAllIdle(hasAnswered)))
        for (const filter of pendingReceives.keys())
          this.fail(filter, senders.failureIfAllIdle(filter));
    } while (pendingReceives.size > 0);
    this.isWatchingIdle = false;
  }

  /**
   * Accepts a message, waiting up to FULL_INBOX_WAIT_MS_MAX for room in its sender's quota. Returns
   * false if there is still none.
   */
  private async accept(message: GroupMessage, origin: Origin): Promise<boolean> {
    const { clock } = this.context;
    if (this.tryAccept(message, origin)) return true;
    this.dropOld(origin.sender);
    // `roomMade` also fires when space is freed for other senders, so keep waiting until this
    // message fits or the time is up.
    const untilMs = clock.now() + FULL_INBOX_WAIT_MS_MAX;
    while (!this.tryAccept(message, origin)) {
      if (clock.now() >= untilMs) return false;
      await this.roomMade.waitUpTo(clock, Math.ceil(untilMs - clock.now()));
    }
    return true;
  }

  /** Like `accept`, but does not wait. A duplicate is acknowledged without being stored again. */
  private tryAccept({ sequence, ...sent }: GroupMessage, { sender, rank, state }: Origin): boolean {
    if (sequence <= state.sequence) return true;
    if (!this.tryPlace({ ...sent, sender, rank, oldSinceRecovery: Infinity }, state)) return false;
    state.sequence = sequence;
    this.senders.noteArrived(sender);
    return true;
  }

  private originOf(sender: string): Origin {
    const state = this.senderStates.get(sender) ?? { sequence: 0, messages: 0, bytes: 0 };
    this.senderStates.set(sender, state);
    return { sender, rank: this.context.rosters.current.ids.indexOf(sender), state };
  }

  /**
   * Drops the values of messages from before a recovery, which would use up the sender's quota if
   * the program never received them. Their entries remain, so that a receive on an older
   * communicator reports the loss instead of hanging.
   */
  private dropOld(sender: string): void {
    for (const message of this.stored) {
      if (
        message.sender !== sender ||
        message.oldSinceRecovery === Infinity ||
        message.value === null
      )
        continue;
      this.freeRoom(message);
      void this.context.store.release(message.value);
      message.value = null;
    }
  }

  /**
   * Hands a message to a waiting receive, or else stores it. Returns false if no receive is waiting
   * for it and the sender's quota is used up.
   */
  private tryPlace(
    message: StoredMessage & { readonly value: Carried },
    state: SenderState,
  ): boolean {
    this.markIfOld(message);
    for (const [filter, arrival] of this.pendingReceives) {
      if (!this.matches(filter, message)) continue;
      this.pendingReceives.delete(filter);
      arrival.resolve(message);
      return true;
    }
    const bytes = state.bytes + carriedBytes(message.value);
    if (state.messages >= SENDER_QUOTA.messages || bytes > SENDER_QUOTA.bytes) return false;
    this.stored.push(message);
    state.messages += 1;
    state.bytes = bytes;
    return true;
  }
}
