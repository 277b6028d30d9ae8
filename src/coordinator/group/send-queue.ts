/**
 * Queues the outgoing messages for one receiver [P-308]. Only one call is in flight at a time,
 * which preserves their order. Each call carries all queued messages, up to a size limit.
 */
import { deferred, type Deferred } from '../../base/async/queues.ts';
import type { GroupMessage } from '../../base/records/generated/group-message.ts';
import type { LineValue } from '../wire/values/transfer.ts';
import { ignoreRequestFailure } from '../wire/wait.ts';
import { callMember, type GroupContext } from './context.ts';
import { MESSAGE, MESSAGES } from './inbox.ts';
import { carriedBytes } from './value-store.ts';

/**
 * These limits keep a batch, including message headers, below the maximum request size of 256 KiB.
 */
const BATCH_LIMITS = { messages: 256, valueBytes: 192 * 1024 };

export interface OutgoingGroupMessage extends Pick<GroupMessage, 'recovery' | 'tag'> {
  /** The message's value, as the program supplied it. */
  readonly given: LineValue;
  readonly signal: AbortSignal;
}

/**
 * The outcome of a send, if not `accepted`:
 * - `recovering`: the receiver's inbox is full, and the receiver is waiting for this member to join
 *   a recovery.
 * - `dropped`: the receiver is gone, or the signal has aborted.
 */
export type SendOutcome = 'accepted' | 'recovering' | 'dropped';

/** A queued message that has no sequence number yet. */
interface QueuedMessage extends OutgoingGroupMessage {
  readonly end: Deferred<SendOutcome>;
}

/** A message that has its sequence number and is ready to be sent. */
interface NumberedMessage extends QueuedMessage {
  readonly message: GroupMessage;
  readonly bytes: number;
  /**
   * True once a call that carried this message has ended without an answer. If the message's value
   * is stored in a file, the sender must then keep that file, because the receiver may still read
   * it.
   */
  mayHaveArrived?: boolean;
}

export class SendQueue {
  private readonly context: GroupContext;
  private readonly receiverId: string;
  private readonly waiting: QueuedMessage[] = [];
  /**
   * The messages at the head of the queue, which have been given sequence numbers. A resent message
   * keeps its number.
   */
  private numbered: NumberedMessage[] = [];
  private lastSequence = 0;
  private isSending = false;

  constructor(context: GroupContext, receiverId: string) {
    this.context = context;
    this.receiverId = receiverId;
  }

  /** Rejects if the value cannot be stored, or if it is unknown whether the message has arrived. */
  add(outgoing: OutgoingGroupMessage): Promise<SendOutcome> {
    const end = deferred<SendOutcome>();
    this.waiting.push({ ...outgoing, end });
    if (!this.isSending) void this.sendAll();
    return end.promise;
  }

  private async sendAll(): Promise<void> {
    this.isSending = true;
    while (this.waiting.length + this.numbered.length > 0) {
      await this.assignSequenceNumbers();
      this.dropUndeliverable();
      const batch = this.nextBatch();
      const isDone = batch.length > 1 && (await this.sendBatch(batch));
      if (!isDone) await this.sendFirst();
    }
    this.isSending = false;
  }

  private async assignSequenceNumbers(): Promise<void> {
    while (this.numbered.length < BATCH_LIMITS.messages) {
      const next = this.waiting.shift();
      if (next === undefined) return;
      const { recovery, tag, given, end } = next;
      try {
        const value = await this.context.store.carry(given);
        // Never reuse a sequence number, even after an unknown outcome. The receiver can then
        // discard a delayed message that a later one has overtaken.
        this.lastSequence += 1;
        const message = { sequence: this.lastSequence, recovery, tag, value };
        this.numbered.push({ ...next, message, bytes: carriedBytes(value) });
      } catch (error) {
        end.reject(error);
      }
    }
  }

  private dropUndeliverable(): void {
    const isGone = !this.context.rosters.has(this.receiverId);
    const undeliverable = this.numbered.filter(({ signal }) => isGone || signal.aborted);
    this.settle(undeliverable, 'dropped');
  }

  private nextBatch(): NumberedMessage[] {
    let bytes = 0;
    return this.numbered.filter((each) => (bytes += each.bytes) <= BATCH_LIMITS.valueBytes);
  }

  /**
   * Sends several messages in one call. Returns false if some were not accepted, in which case the
   * first of them must be sent on its own.
   *
   * If its inbox is full, the receiver refuses the rest of a batch immediately instead of waiting
   * for room. A waiting batch could otherwise deliver a message that the program had cancelled in
   * the meantime.
   */
  private async sendBatch(batch: readonly NumberedMessage[]): Promise<boolean> {
    const args = { messages: batch.map(({ message }) => message) };
    try {
      const result = await callMember(this.context, this.receiverId, MESSAGES, args);
      const { accepted = 0 }: { accepted?: number } = result ?? {};
      this.settle(batch.slice(0, accepted), 'accepted');
      return accepted === batch.length;
    } catch (error) {
      // The receiver discards duplicates, so it is safe to resend the messages one by one.
      ignoreRequestFailure(error);
      for (const each of batch) each.mayHaveArrived = true;
      return false;
    }
  }

  /**
   * Sends the first message on its own. This call blocks for a while if the receiver's inbox is
   * full.
   */
  private async sendFirst(): Promise<void> {
    this.dropUndeliverable();
    const [first] = this.numbered;
    if (first === undefined) return;
    try {
      const result = await callMember(
        this.context,
        this.receiverId,
        MESSAGE,
        first.message,
        first.signal,
      );
      if (result === null) first.mayHaveArrived = true;
      else if ('isAccepted' in result && result.isAccepted === true)
        this.settle([first], 'accepted');
      else if (this.context.recoveries.isAwaitedBy(this.receiverId))
        this.settle([first], 'recovering');
    } catch (error) {
      this.numbered.shift();
      first.end.reject(error);
    }
  }

  /**
   * Removes messages from the queue and reports their outcome. Also removes the files of their
   * values, unless the receiver may still read them.
   */
  private settle(messages: readonly NumberedMessage[], end: SendOutcome): void {
    const { rosters, store } = this.context;
    const settled = new Set(messages);
    this.numbered = this.numbered.filter((each) => !settled.has(each));
    for (const each of messages) {
      const mayBeRead =
        end === 'accepted' || (each.mayHaveArrived === true && rosters.has(this.receiverId));
      if (!mayBeRead) void store.release(each.message.value);
      each.end.resolve(end);
    }
  }
}
