/**
 * Point-to-point messages among the members of one view, for code that was written for MPI.
 *
 * Messages from one sender are received in the order of sending, both per tag and across tags, and
 * each at most once. `send` resolves when the message is in the receiver's inbox, and waits while
 * that is full. After a view change every method rejects with E_EXCHANGE: create a new
 * communicator, which has the new ranks.
 */
import { FlockstepError } from '../records/errors.ts';
import { askOrAbort, type Lines, type AgentMessageOf } from './lines.ts';
import type { WaitOptions } from './group.ts';

/** Any JSON value, or a Uint8Array. */
export type MessageData = unknown;

export interface ReceivedMessage {
  readonly from: number;
  readonly tag: number;
  readonly data: MessageData;
}

/** An omitted field matches every message. */
export interface MessageFilter {
  readonly from?: number;
  readonly tag?: number;
}

/** The wire form of message data. It keeps bytes distinct from JSON values. */
type Packed = { readonly json: unknown } | { readonly base64: string };

const packed = (data: MessageData): Packed =>
  data instanceof Uint8Array
    ? { base64: Buffer.from(data).toString('base64') }
    : { json: data ?? null };

const unpacked = (value: Packed): MessageData =>
  'base64' in value ? Uint8Array.from(Buffer.from(value.base64, 'base64')) : value.json;

const filterOf = ({ from, tag }: MessageFilter): MessageFilter => ({
  ...(from === undefined ? {} : { from }),
  ...(tag === undefined ? {} : { tag }),
});

export class Communicator {
  readonly rank: number;
  readonly size: number;
  private readonly lines: Lines;
  private readonly view: number;
  private readonly viewNow: () => number;

  constructor(lines: Lines, place: { rank: number; size: number }, viewNow: () => number) {
    this.lines = lines;
    this.rank = place.rank;
    this.size = place.size;
    this.viewNow = viewNow;
    this.view = viewNow();
  }

  async send(to: number, tag: number, data: MessageData, options: WaitOptions = {}): Promise<void> {
    this.check();
    if (!Number.isSafeInteger(to) || to < 0 || to >= this.size)
      throw new FlockstepError('E_USAGE', `there is no master ${to} in this view`);
    await askOrAbort(this.lines, { type: 'send', to, tag, data: packed(data) }, options);
  }

  async receive(filter: MessageFilter = {}, options: WaitOptions = {}): Promise<ReceivedMessage> {
    this.check();
    const question = { type: 'receive', ...filterOf(filter) } as const;
    const answer = (await askOrAbort(this.lines, question, options)) as AgentMessageOf<'received'>;
    return { from: answer.from, tag: answer.tag, data: unpacked(answer.data as unknown as Packed) };
  }

  /** Describes the first matching message without removing it. Resolves to null if none matches. */
  async probe(
    filter: MessageFilter = {},
  ): Promise<{ readonly from: number; readonly tag: number; readonly bytes: number } | null> {
    this.check();
    const answer = await this.lines.ask({ type: 'probe', ...filterOf(filter) });
    return (answer as AgentMessageOf<'probed'>).message;
  }

  private check(): void {
    if (this.viewNow() !== this.view)
      throw new FlockstepError('E_EXCHANGE', 'the view changed: make a new communicator', {
        details: { reason: 'view' },
      });
  }
}
