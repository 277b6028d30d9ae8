/**
 * The messages that wait for one receiver. One call is under way at a time, which keeps their order, and
 * it carries all that wait, up to a limit [P-308].
 */
import { deferred, type Deferred } from '../../base/async/queues.ts';
import type { GroupMessage } from '../../base/records/generated/group-message.ts';
import type { LineValue } from '../wire/values/transfer.ts';
import { ignoreRefusal } from '../wire/wait.ts';
import { callMember, type GroupContext } from './context.ts';
import { MESSAGE, MESSAGES } from './inbox.ts';
import { carriedBytes } from './value-store.ts';

/** With the other fields of its messages, a batch stays below the 256 KiB that a request may have. */
const BATCH = { messages: 256, valueBytes: 192 * 1024 };

export interface Outgoing extends Pick<GroupMessage, 'recovery' | 'tag'> {
  readonly given: LineValue;
  readonly signal: AbortSignal;
}

/**
 * - `recovering`: the receiver's inbox is full, and it waits for this member in a recovery.
 * - `dropped`: the receiver is gone, or the signal has aborted.
 */
export type SendEnd = 'accepted' | 'recovering' | 'dropped';

interface Waiting extends Outgoing {
  readonly end: Deferred<SendEnd>;
}

interface Numbered extends Waiting {
  readonly message: GroupMessage;
  readonly bytes: number;
  /** True once a call with it has ended without an answer. Its file then belongs to the receiver. */
  mayHaveArrived?: boolean;
}

export class SendQueue {
  private readonly context: GroupContext;
  private readonly id: string;
  private readonly waiting: Waiting[] = [];
  /** The oldest messages. They keep their numbers when they are sent again. */
  private numbered: Numbered[] = [];
  private lastSequence = 0;
  private isSending = false;
  /** False if the receiver is an agent before 0.2.0. */
  private takesBatches = true;

  constructor(context: GroupContext, id: string) {
    this.context = context;
    this.id = id;
  }

  /** Rejects if the value cannot be stored, or if it is unknown whether the message has arrived. */
  add(outgoing: Outgoing): Promise<SendEnd> {
    const end = deferred<SendEnd>();
    this.waiting.push({ ...outgoing, end });
    if (!this.isSending) void this.sendAll();
    return end.promise;
  }

  private async sendAll(): Promise<void> {
    this.isSending = true;
    while (this.waiting.length + this.numbered.length > 0) {
      await this.number();
      this.dropHopeless();
      const batch = this.nextBatch();
      const isDone = batch.length > 1 && this.takesBatches && (await this.sendBatch(batch));
      if (!isDone) await this.sendFirst();
    }
    this.isSending = false;
  }

  private async number(): Promise<void> {
    while (this.numbered.length < BATCH.messages) {
      const next = this.waiting.shift();
      if (next === undefined) return;
      const { recovery, tag, given, end } = next;
      try {
        const value = await this.context.store.carry(given);
        // The number is used up even if the outcome stays unknown, so that the receiver drops a
        // delayed message which a later one has overtaken.
        this.lastSequence += 1;
        const message = { sequence: this.lastSequence, recovery, tag, value };
        this.numbered.push({ ...next, message, bytes: carriedBytes(value) });
      } catch (error) {
        end.reject(error);
      }
    }
  }

  private dropHopeless(): void {
    const isGone = !this.context.rosters.has(this.id);
    const hopeless = this.numbered.filter(({ signal }) => isGone || signal.aborted);
    this.settle(hopeless, 'dropped');
  }

  private nextBatch(): Numbered[] {
    let bytes = 0;
    return this.numbered.filter((each) => (bytes += each.bytes) <= BATCH.valueBytes);
  }

  /**
   * Resolves to false if the first of the remaining messages must go alone. The receiver answers a batch
   * at once, so a message that is given up while an inbox is full does not arrive later with a batch.
   */
  private async sendBatch(batch: readonly Numbered[]): Promise<boolean> {
    const args = { messages: batch.map(({ message }) => message) };
    try {
      const result = await callMember(this.context, this.id, MESSAGES, args);
      const { accepted = 0 }: { accepted?: number } = result ?? {};
      this.settle(batch.slice(0, accepted), 'accepted');
      return accepted === batch.length;
    } catch (error) {
      // The receiver drops each message that it has already got, so they can be sent again one by one.
      ignoreRefusal(error);
      this.takesBatches = false;
      for (const each of batch) each.mayHaveArrived = true;
      return false;
    }
  }

  /** The receiver holds this call for a while if its inbox is full. */
  private async sendFirst(): Promise<void> {
    this.dropHopeless();
    const [first] = this.numbered;
    if (first === undefined) return;
    try {
      const result = await callMember(this.context, this.id, MESSAGE, first.message, first.signal);
      if (result === null) first.mayHaveArrived = true;
      else if ('isAccepted' in result && result.isAccepted === true)
        this.settle([first], 'accepted');
      else if (this.context.recoveries.isAwaitedBy(this.id)) this.settle([first], 'recovering');
    } catch (error) {
      this.numbered.shift();
      first.end.reject(error);
    }
  }

  private settle(messages: readonly Numbered[], end: SendEnd): void {
    const { rosters, store } = this.context;
    const settled = new Set(messages);
    this.numbered = this.numbered.filter((each) => !settled.has(each));
    for (const each of messages) {
      const isNeeded = end === 'accepted' || (each.mayHaveArrived === true && rosters.has(this.id));
      if (!isNeeded) void store.release(each.message.value);
      each.end.resolve(end);
    }
  }
}
