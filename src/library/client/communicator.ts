/** The client's interface for point-to-point messages. */
import { types } from 'node:util';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { GroupClient } from './group-client.ts';
import type { AgentRequestOf } from '../../coordinator/wire/messages.ts';
import { checkFilter, checkPeer, checkTag } from './operands.ts';
import type { Ranks } from './membership.ts';
import { noSuchRankText, type WaitOptions } from '../../coordinator/wire/wait.ts';

/** A message that `Communicator.receive` returned. */
export interface ReceivedMessage<Data = unknown> {
  /**
   * The sender's rank in the communicator. It is -1 if the sender left before the communicator was
   * created and its former rank now belongs to another member.
   */
  readonly from: number;
  /** The sender's id. The property is not enumerable. */
  readonly sender?: string;
  /** The tag that the sender specified. */
  readonly tag: number;
  /** The value that was sent. */
  readonly data: Data;
}

/** Selects messages. An omitted field matches every message. */
export interface MessageFilter {
  /** A rank in the communicator, or the id of a member. */
  readonly from?: number | string;
  /** The tag that the message must have. */
  readonly tag?: number;
}

/** The wire format of message data. The wrapper lets a client that reads only JSON receive bytes. */
type Wrapped = { readonly json: unknown } | { readonly base64: string };

/** Byte arrays up to this size are small enough to send inline as base64. */
const BASE64_DATA_BYTES_MAX = 23 * 1024;

const wrapData = (data: unknown): Wrapped => {
  if (!types.isUint8Array(data) || data.length > BASE64_DATA_BYTES_MAX)
    return { json: data ?? null };
  const base64 = Buffer.from(data).toString('base64');
  return { base64, ...(Buffer.isBuffer(data) && { isBuffer: true }) };
};

/** Also accepts unwrapped data, which clients in other languages may send. */
const unwrapData = (data: unknown): unknown => {
  if (typeof data !== 'object' || data === null) return data;
  if ('json' in data) return data.json;
  if (!('base64' in data) || typeof data.base64 !== 'string') return data;
  const bytes = Buffer.from(data.base64, 'base64');
  return 'isBuffer' in data ? bytes : Uint8Array.from(bytes);
};

/**
 * Sends and receives messages between two members (docs/reference/groups.md#messages). Its ranks
 * are fixed when `Cluster.communicator` creates it, and never change.
 *
 * @example
 * const world = cluster.communicator();
 * if (world.rank === 1) await world.send(0, 7, Float64Array.of(1, 2));
 * if (world.rank === 0) console.log((await world.receive<Float64Array>({ from: 1, tag: 7 })).data);
 */
export class Communicator {
  /** This member's rank. */
  readonly rank: number;
  /** The number of members when the communicator was created. */
  readonly size: number;
  /** The ids of the members, by rank. */
  readonly members: readonly string[];
  private readonly client: GroupClient;
  /** The view whose member list defines the ranks. */
  private readonly view: number;
  /** The number of the latest recovery (`Cluster.recover`) when this communicator was created. */
  private readonly recovery: number;

  /** @internal Use `Cluster.communicator`. */
  constructor(client: GroupClient, ranks: Ranks) {
    this.client = client;
    this.rank = ranks.rank;
    this.size = ranks.members.length;
    this.members = ranks.members;
    this.view = ranks.view;
    this.recovery = client.recovery;
  }

  /**
   * Sends `data` to the member with this rank or id. The tag is a whole number from 0 to 2³¹ − 1.
   * The promise resolves when the message is in the receiver's inbox, and waits while that is full.
   *
   * Messages that wait for the same receiver travel together, so `Promise.all` over many sends is
   * far faster than awaiting each in turn. A value above 32 KiB is written only while the event
   * loop runs, so await such a send before you start a long computation.
   *
   * @throws `E_EXCHANGE` with the reason `view` if the receiver is gone.
   * @throws `E_USAGE` if the communicator has no such rank.
   */
  async send(
    to: number | string,
    tag: number,
    data: unknown,
    options: WaitOptions = {},
  ): Promise<void> {
    checkPeer('send', to, this.size);
    checkTag('send', tag);
    if (typeof to === 'number' && this.members[to] === undefined)
      refuseUsage(`send: ${noSuchRankText(to, this.size)}`);
    const receiver = typeof to === 'string' ? { member: to } : { to };
    await this.client.send({ ...receiver, tag, view: this.view }, wrapData(data), options);
  }

  /**
   * Takes the first matching message, and waits if there is none. Without `from`, it takes a
   * message from any member (docs/reference/groups.md#receiving-from-any-sender).
   *
   * @throws `E_EXCHANGE` with the reason `view` instead of waiting for a member that is gone, with
   * `broken` for one that is recovering, and with `deadline` when `deadlineMs` has passed.
   * @throws `E_USAGE` if the communicator has no such rank.
   *
   * @example
   * const { from, data } = await world.receive<number>({ tag: 7 }, { deadlineMs: 5_000 });
   */
  async receive<Data = unknown>(
    filter: MessageFilter = {},
    options: WaitOptions = {},
  ): Promise<ReceivedMessage<Data>> {
    const message = await this.client.receive(
      { type: 'receive', ...this.requestFieldsOf('receive', filter) },
      options,
    );
    const { from, sender, tag, data } = message;
    return Object.defineProperty({ from, tag, data: unwrapData(data) as Data }, 'sender', {
      value: sender,
    });
  }

  /**
   * Describes the first matching message without removing it. It resolves to null if none matches.
   *
   * @throws `E_EXCHANGE` if the sender has died or is recovering, or if the program polls only
   * members that have left (docs/reference/groups.md#polling).
   *
   * @example
   * const shouldStop = (await world.probe({ from: 0, tag: 9 })) !== null;
   */
  async probe(
    filter: MessageFilter = {},
  ): Promise<{ readonly from: number; readonly tag: number; readonly bytes: number } | null> {
    return this.client.probe({ type: 'probe', ...this.requestFieldsOf('probe', filter) });
  }

  private requestFieldsOf(
    operation: string,
    filter: MessageFilter,
  ): Omit<AgentRequestOf<'probe'>, 'type' | 'id'> {
    checkFilter(operation, filter);
    const { from = null, tag } = filter;
    if (from !== null) checkPeer(operation, from, this.size);
    if (tag !== undefined) checkTag(operation, tag);
    return {
      view: this.view,
      recovery: this.recovery,
      ...(typeof from === 'string' && { member: from }),
      ...(typeof from === 'number' && { from }),
      ...(tag === undefined ? {} : { tag }),
    };
  }
}
