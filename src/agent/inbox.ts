/**
 * Point-to-point messages between the masters of a view. The sender calls `flockstep.message`,
 * which puts the message into the receiver's inbox. `receive` selects from it by sender and tag.
 *
 * Messages from one sender to one receiver arrive in order, each at most once. The inbox is
 * bounded, and a sender waits while it is full. `send` resolves when the message is in the inbox,
 * which does not mean that it will be received. After a failure with reason `unknown`, the message
 * may or may not have arrived.
 */
import {
  isGroupMessage,
  whyGroupMessage,
  type GroupMessage,
} from '../records/generated/group-message.ts';
import { type ReadingProcedure, type Calls, rankOfEndpoint } from '../calls/index.ts';
import type { Clock } from '../ports/clock.ts';
import {
  Condition,
  GroupOperation,
  boundedBytes,
  groupFailure,
  viewEnded,
  type WaitOptions,
  type GroupView,
} from './group.ts';
import { SerialQueue } from '../ports/queues.ts';
import type { MessageFilter, ReceivedMessage } from './communicator.ts';

export const MESSAGE = 'flockstep.message';
export const INBOX_MESSAGES_MAX = 1024;
export const INBOX_BYTES_MAX = 8 * 1024 * 1024;
/**
 * A full inbox holds a call for at most this long, then replies `full`, and the sender calls again.
 */
const HELD_MS_MAX = 1_000;

interface Stored extends ReceivedMessage {
  readonly bytes: number;
}

interface Receiver {
  readonly wanted: MessageFilter;
  readonly take: (message: ReceivedMessage | null) => void;
}

const matches = (wanted: MessageFilter, message: ReceivedMessage): boolean =>
  (wanted.from === undefined || wanted.from === message.from) &&
  (wanted.tag === undefined || wanted.tag === message.tag);

export class Inbox {
  readonly procedure: ReadingProcedure;
  private readonly clock: Clock;
  private calls: Calls | null = null;
  private group: GroupView | null = null;
  private stored: Stored[] = [];
  private storedBytes = 0;
  private readonly receivers = new Set<Receiver>();
  private readonly spaceFreed = new Condition();
  /** The highest sequence number received from each rank, and sent to each rank. */
  private lastReceived = new Map<number, number>();
  private lastSent = new Map<number, number>();
  /** Serializes the sends to each rank, which keeps their order. */
  private sends = new SerialQueue();

  constructor(clock: Clock) {
    this.clock = clock;
    this.procedure = {
      name: MESSAGE,
      effect: 'none',
      checkArguments: (value) => (isGroupMessage(value) ? '' : whyGroupMessage()),
      checkResult: () => '',
      run: async (args, { from, signal }) => ({
        ok: true,
        result: { state: await this.accept(args as GroupMessage, from, signal) },
      }),
    };
  }

  /**
   * Switches to the calls of a view. A new view reassigns the ranks, so all messages are discarded.
   */
  enter(group: GroupView, calls: Calls): void {
    this.calls = calls;
    if (this.group?.view === group.view) return;
    this.group = group;
    this.stored = [];
    this.storedBytes = 0;
    this.lastReceived = new Map();
    this.lastSent = new Map();
    this.sends = new SerialQueue();
    for (const { take } of this.receivers) take(null);
    this.receivers.clear();
    this.spaceFreed.notifyAll();
  }

  /** Resolves when the message is in the receiver's inbox. Throws E_EXCHANGE or E_BUDGET. */
  async send(to: number, tag: number, data: unknown, options: WaitOptions = {}): Promise<void> {
    const { calls, group } = this;
    if (calls === null || group === null || !(to < group.size))
      throw groupFailure('view', `message to ${to}: there is no such master in this view`);
    boundedBytes('a message', data);
    const isCurrent = (): boolean => this.group?.view === group.view && !calls.isClosed;
    const operation = new GroupOperation(`message to ${to}`, this.clock, options, isCurrent);
    const sending = this.sends.run(() => {
      operation.check();
      const sequence = (this.lastSent.get(to) ?? 0) + 1;
      // The number is used up even if the outcome stays unknown, so that the receiver drops a
      // delayed message which a later one has overtaken.
      this.lastSent.set(to, sequence);
      return this.deliver(operation, calls, to, { view: group.view, sequence, tag, data });
    }, String(to));
    await operation.within(sending);
  }

  /** Throws E_EXCHANGE on cancellation, at the deadline or on a view change. */
  async receive(wanted: MessageFilter, options: WaitOptions = {}): Promise<ReceivedMessage> {
    const found = this.stored.find((message) => matches(wanted, message));
    if (found !== undefined) {
      this.remove(found);
      return { from: found.from, tag: found.tag, data: found.data };
    }
    const { signal, deadlineMs } = options;
    const { group } = this;
    const timer = new AbortController();
    let giveUp = (): void => {};
    const message = await new Promise<ReceivedMessage | null>((resolve) => {
      const receiver = { wanted, take: resolve };
      giveUp = (): void => {
        this.receivers.delete(receiver);
        resolve(null);
      };
      this.receivers.add(receiver);
      signal?.addEventListener('abort', giveUp);
      if (signal?.aborted === true) giveUp();
      if (deadlineMs !== undefined)
        void this.clock.sleep(deadlineMs, timer.signal).then(() => {
          if (!timer.signal.aborted) giveUp();
        });
    });
    timer.abort();
    signal?.removeEventListener('abort', giveUp);
    if (message !== null) return message;
    if (signal?.aborted === true) throw groupFailure('cancelled', 'receive was cancelled');
    if (this.group === group) throw groupFailure('deadline', 'no message came in time');
    throw viewEnded('receive');
  }

  probe(wanted: MessageFilter): { from: number; tag: number; bytes: number } | null {
    const found = this.stored.find((message) => matches(wanted, message));
    return found === undefined ? null : { from: found.from, tag: found.tag, bytes: found.bytes };
  }

  private async deliver(
    operation: GroupOperation,
    calls: Calls,
    to: number,
    message: { view: number; sequence: number; tag: number; data: unknown },
  ): Promise<void> {
    for (;;) {
      const { state } = (await operation.call(calls, to, MESSAGE, message)) as { state: string };
      if (state === 'accepted') return;
      if (state === 'gone') throw viewEnded(`message to ${to}`);
      if (state === 'early') await operation.pause(20);
    }
  }

  private async accept(
    message: GroupMessage,
    from: string,
    signal: AbortSignal,
  ): Promise<'accepted' | 'full' | 'early' | 'gone'> {
    const rank = rankOfEndpoint(from);
    const bytes = boundedBytes('a message', message.data);
    const state = this.stateOf(message.view, rank);
    if (state !== 'now') return state;
    const { sequence, tag, data } = message;
    if (sequence <= (this.lastReceived.get(rank) ?? 0)) return 'accepted';
    const incoming: Stored = { from: rank, tag, data, bytes };
    if (!this.hasRoom(incoming)) {
      await this.spaceFreed.wait(this.clock, HELD_MS_MAX, signal);
      const again = this.stateOf(message.view, rank);
      if (again !== 'now') return again;
      if (sequence <= (this.lastReceived.get(rank) ?? 0)) return 'accepted';
      if (!this.hasRoom(incoming)) return 'full';
    }
    this.lastReceived.set(rank, sequence);
    this.store(incoming);
    return 'accepted';
  }

  private stateOf(view: number, rank: number): 'now' | 'early' | 'gone' {
    if (this.group === null || view > this.group.view) return 'early';
    return view < this.group.view || !(rank < this.group.size) ? 'gone' : 'now';
  }

  private hasRoom(incoming: Stored): boolean {
    for (const { wanted } of this.receivers) if (matches(wanted, incoming)) return true;
    return (
      this.stored.length < INBOX_MESSAGES_MAX &&
      this.storedBytes + incoming.bytes <= INBOX_BYTES_MAX
    );
  }

  private store(incoming: Stored): void {
    for (const receiver of this.receivers) {
      if (!matches(receiver.wanted, incoming)) continue;
      this.receivers.delete(receiver);
      receiver.take({ from: incoming.from, tag: incoming.tag, data: incoming.data });
      return;
    }
    this.stored.push(incoming);
    this.storedBytes += incoming.bytes;
  }

  private remove(message: Stored): void {
    this.stored.splice(this.stored.indexOf(message), 1);
    this.storedBytes -= message.bytes;
    this.spaceFreed.notifyAll();
  }
}
