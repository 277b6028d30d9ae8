/**
 * The client's side of collectives, messages and calls. The agent has their rules. This side copies each
 * value when the program passes it, and keeps the order of requests while large values are written.
 */
import type { CallOptions, CallResult } from '../../protocol/rpc/index.ts';
import { SerialQueue } from '../../base/ports/queues.ts';
import { boundedText, isFlockstepError, messageOf } from '../../base/records/errors.ts';
import { CallSite } from './call-site.ts';
import { orAbort, type Lines, type Question } from './lines.ts';
import {
  VIEW_STATUS,
  type AgentMessage,
  type AgentMessageOf,
  type AgentRequestOf,
} from './messages.ts';
import type { Place } from './place.ts';
import { checkProcedureName } from './procedures.ts';
import { withoutMiddle, REASON_CHARACTERS_MAX } from './reasons.ts';
import { INLINE_BYTES_MAX, type LineValue, type Transfer } from './values/transfer.ts';
import { ignoreRefusal, type WaitOptions } from './wait.ts';

export interface Collective {
  readonly kind: string;
  readonly root?: number;
  /** Returns what this member contributes: one value, or the shares of a scatter. It may refuse. */
  readonly contribution: () =>
    { readonly value: unknown } | { readonly shares: readonly unknown[] };
}

const packedField = ({ packed }: LineValue): Pick<LineValue, 'packed'> & object =>
  packed === undefined ? {} : { packed };

const shareOf = (value: LineValue): object => ({ payload: value.json, ...packedField(value) });

export class GroupClient {
  /** Identifies the program's last recovery. */
  recovery = 0;
  private readonly lines: Lines;
  private readonly transfer: Transfer;
  private readonly place: Place;
  private readonly order = new SerialQueue();
  /** The views in which the program was last told of a change: by a collective, and by anything. */
  private readonly toldViews = { collectives: 0, ranks: 0 };

  constructor(lines: Lines, transfer: Transfer, place: Place) {
    this.lines = lines;
    this.transfer = transfer;
    this.place = place;
  }

  /** Runs `step` after the requests that the program has made before. */
  inOrder<T>(step: () => T | Promise<T>): Promise<T> {
    return this.order.run(async () => step());
  }

  /** Resolves to the values by rank. The agent leaves out those that this member does not need. */
  async exchange(
    { kind, root, contribution }: Collective,
    options: WaitOptions,
  ): Promise<unknown[]> {
    const { collectives: toldView } = this.toldViews;
    const head = { type: 'exchange', kind, payload: null, view: this.place.seenView, toldView };
    const site = new CallSite();
    let fields: () => Promise<object>;
    try {
      options.signal?.throwIfAborted();
      fields = this.prepare(contribution());
    } catch (error) {
      fields = () => Promise.reject(error as Error);
    }
    const { answer } = await this.inOrder(async () => {
      try {
        const question = { ...head, ...(root === undefined ? {} : { root }), ...(await fields()) };
        return { answer: this.lines.begin(question as Question, options, site) };
      } catch (error) {
        // The agent must count the round, or it would pair the next one with it.
        const refused = withoutMiddle(boundedText(messageOf(error)), REASON_CHARACTERS_MAX);
        this.lines.ask({ ...head, refused } as unknown as Question).catch(ignoreRefusal);
        throw error;
      }
    });
    const { payloads, packed, receipt } = (await this.told(
      orAbort(answer, options),
      true,
    )) as AgentMessageOf<'exchanged'>;
    return this.read(
      payloads.map((json, rank) => ({ json, packed: packed?.[rank] ?? undefined })),
      receipt,
    );
  }

  async recover(options: WaitOptions): Promise<AgentMessageOf<'recovered'>['group']> {
    options.signal?.throwIfAborted();
    const { group, recovery } = (await this.ask(
      async () => ({ type: 'recover' }),
      options,
    )) as AgentMessageOf<'recovered'>;
    this.toldViews.collectives = this.place.current.view;
    this.toldViews.ranks = this.place.current.view;
    this.recovery = recovery;
    return group;
  }

  async send(
    head: Pick<AgentRequestOf<'send'>, 'to' | 'member' | 'tag' | 'view'>,
    data: unknown,
    options: WaitOptions,
  ): Promise<void> {
    options.signal?.throwIfAborted();
    const outgoing = this.transfer.prepare(data, INLINE_BYTES_MAX, 1);
    const question = async (): Promise<Question> => {
      const value = await outgoing();
      return { type: 'send', ...head, data: value.json, ...packedField(value) } as Question;
    };
    await this.ask(question, options);
  }

  async receive(
    question: Question,
    options: WaitOptions,
  ): Promise<Pick<AgentMessageOf<'received'>, 'from' | 'sender' | 'tag'> & { data: unknown }> {
    options.signal?.throwIfAborted();
    const answer = await this.told(orAbort(this.lines.ask(question, options), options));
    const { from, sender, tag, data: json, packed, receipt } = answer as AgentMessageOf<'received'>;
    const [data] = await this.read([{ json, packed }], receipt);
    return { from, sender, tag, data };
  }

  async probe(question: Question): Promise<AgentMessageOf<'probed'>['message']> {
    return ((await this.told(this.lines.ask(question))) as AgentMessageOf<'probed'>).message;
  }

  async call(
    { peer, procedure }: { readonly peer: number | string; readonly procedure: string },
    args: unknown,
    options: CallOptions,
  ): Promise<CallResult<unknown>> {
    checkProcedureName(procedure);
    const { guarded = false } = options;
    const head = { type: 'call', peer, procedure, guarded, toldView: this.toldViews.ranks };
    const site = new CallSite();
    const value = await this.transfer.prepareObject(args ?? {})();
    const question = { ...head, arguments: value.json, ...packedField(value) } as Question;
    const answer = (await this.lines.begin(question, options, site)) as AgentMessageOf<'answer'>;
    const { outcome, ok, status, text, packed, receipt } = answer;
    if (status === VIEW_STATUS) this.toldViews.ranks = this.place.current.view;
    if (outcome === 'unknown') return { kind: 'unknown', text, known: null };
    if (outcome === 'refused') return { kind: 'refused', status, text };
    try {
      const [result] = await this.read([{ json: answer.result, packed }], receipt);
      if (ok) return { kind: 'replied', ok, result };
      return { kind: 'replied', ok, status, text, result: result as object | null };
    } catch (error) {
      const lost = `the procedure has run, but its result is lost: ${messageOf(error)}`;
      return { kind: 'unknown', text: lost, known: null };
    }
  }

  private prepare(given: ReturnType<Collective['contribution']>): () => Promise<object> {
    if ('value' in given) {
      const outgoing = this.transfer.prepare(given.value ?? null);
      return async () => shareOf(await outgoing());
    }
    const bytesMax = INLINE_BYTES_MAX / given.shares.length;
    const outgoing = Array.from(given.shares, (share) => this.transfer.prepare(share, bytesMax));
    return async () => {
      const shares: object[] = [];
      for (const each of outgoing) shares.push(shareOf(await each()));
      return { shares };
    };
  }

  private async ask(
    question: () => Promise<Question>,
    options: WaitOptions,
  ): Promise<AgentMessage> {
    const site = new CallSite();
    const { answer } = await this.inOrder(async () => ({
      answer: this.lines.begin(await question(), options, site),
    }));
    return this.told(orAbort(answer, options));
  }

  /** Notes that a failure with the reason `view` reaches the program. */
  private async told<T>(answer: Promise<T>, isCollective = false): Promise<T> {
    try {
      return await answer;
    } catch (error) {
      if (isFlockstepError(error) && error.details.reason === 'view') {
        this.toldViews.ranks = this.place.current.view;
        if (isCollective) this.toldViews.collectives = this.place.current.view;
      }
      throw error;
    }
  }

  private async read(values: readonly LineValue[], receipt?: number): Promise<unknown[]> {
    const read: unknown[] = [];
    try {
      for (const value of values) read.push(await this.transfer.read(value));
      return read;
    } finally {
      if (receipt !== undefined)
        this.lines.send({ type: 'read', receipt, ok: read.length === values.length });
    }
  }
}
