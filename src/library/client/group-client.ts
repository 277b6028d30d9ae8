/**
 * The program's side of collectives, messages and calls. The protocol logic is in the agent. Small
 * values travel inside a request, and large ones are written to files that the request refers to.
 * This class copies each value when the program passes it, and keeps requests in order while their
 * files are being written.
 *
 * A request is sent to the agent synchronously unless it has to wait for such a file, because the
 * program may block its event loop before it awaits the answer.
 */
import type { CallOptions, CallResult } from '../../coordinator/rpc/index.ts';
import { deferred } from '../../base/async/queues.ts';
import { isFlockstepError, messageOf, refuseUsage } from '../../base/errors/errors.ts';
import { CallSite } from './call-site.ts';
import { orAbort, type AgentConnection, type AgentQuestion } from './lines.ts';
import {
  VIEW_STATUS,
  type AgentMessage,
  type AgentMessageOf,
  type AgentRequestOf,
} from '../../coordinator/wire/messages.ts';
import type { ObservedMembership } from './membership.ts';
import { checkProcedureName } from './procedures.ts';
import type { CollectiveKind } from '../../coordinator/group/collective-kinds.ts';
import { withoutMiddle, REASON_CHARACTERS_MAX } from '../../coordinator/wire/reasons.ts';
import {
  INLINE_BYTES_MAX,
  pathOfValue,
  type LineValue,
  type Outgoing,
  type Transfer,
} from '../../coordinator/wire/values/transfer.ts';
import {
  reduce,
  reduceInIsolation,
  reducerDigest,
  prepareSharedResult,
  type Reducer,
} from '../../coordinator/wire/values/reduction.ts';
import { ignoreRequestFailure, type WaitOptions } from '../../coordinator/wire/wait.ts';

export interface Collective {
  readonly kind: CollectiveKind;
  readonly root?: number;
  /** The digest of an allreduce's reducer. */
  readonly reducer?: string;
  readonly value?: unknown;
  /**
   * Use this instead of `value` if computing the contribution may throw. An exception fails the
   * collective. The root of a `scatter` returns `shares`, which holds one value for each member.
   */
  readonly contribution?: () =>
    { readonly value: unknown } | { readonly shares: readonly unknown[] };
}

/** The fields that carry one value in a request to the agent. */
type PayloadFields = NonNullable<AgentRequestOf<'read'>['result']>;

export const toPayloadFields = ({ json, packed }: LineValue): PayloadFields =>
  ({ payload: json, packed }) as PayloadFields;

/**
 * Extracts all members' values from the agent's answer. Where a value refers to a file that this
 * member wrote, substitutes the original from `sent`, so that it can be read from memory instead of
 * from disk.
 */
const valuesOf = (
  { payloads, packed }: AgentMessageOf<'exchanged'>,
  sent: readonly LineValue[],
): LineValue[] =>
  payloads.map((json, rank) => {
    const value = { json, packed: packed?.[rank] ?? undefined };
    const path = pathOfValue(value);
    if (path === undefined) return value;
    return sent.find((own) => pathOfValue(own) === path) ?? value;
  });

interface CollectiveAnswer extends AgentMessageOf<'exchanged'> {
  readonly values: readonly LineValue[];
}

type Exchange = Omit<AgentRequestOf<'exchange'>, 'id'>;

/** A request whose values have been copied, but whose files may not be written yet. */
interface PreparedRequest<T> {
  readonly outgoing?: readonly Outgoing[];
  /** Called with one value for each entry of `outgoing`. If it throws, nothing has been sent. */
  readonly send: (...values: LineValue[]) => T;
  /** Runs if a file could not be written or `send` has thrown, before any later request is sent. */
  readonly onFailure?: (cause: unknown) => void;
}

export class GroupClient {
  /**
   * The number that the agent assigned to the program's latest recovery (see `Cluster.recover`), or
   * 0 before the first.
   */
  recovery = 0;
  private readonly lines: AgentConnection;
  private readonly transfer: Transfer;
  private readonly membership: ObservedMembership;
  /** Resolves when the newest request has been sent or has failed. Null if no request is queued. */
  private lastRequestSent: Promise<void> | null = null;
  /**
   * The latest views that the program has been told about. Requests pass them to the agent as
   * `toldView`, so that ranks never change meaning without the program's knowledge.
   *
   * The program is told about a new view when an operation fails with the reason `view`:
   * - The failure of any operation updates `ranks`, which is sent with calls.
   * - Only the failure of a collective updates `collectives`, which is sent with collectives.
   *
   * A recovery updates both.
   */
  private readonly notifiedViews = { collectives: 0, ranks: 0 };

  constructor(lines: AgentConnection, transfer: Transfer, membership: ObservedMembership) {
    this.lines = lines;
    this.transfer = transfer;
    this.membership = membership;
  }

  /**
   * Leaves the group after all queued requests have been sent. `finished` tells the other members
   * that this program has done its part, so they must not wait for its messages.
   */
  leave({ finished }: { readonly finished: boolean }): void {
    void this.sendInOrder({ send: () => this.lines.send({ type: 'leave', finished }) });
  }

  /**
   * Runs a collective, and resolves to the members' values by rank. The agent omits the values that
   * this member does not need.
   */
  async exchange(collective: Collective, options: WaitOptions): Promise<unknown[]> {
    const answer = await this.runCollective(collective, options);
    return this.read(answer.values, answer.receipt);
  }

  async allreduce<T>(value: T, reducer: Reducer<T>, options: WaitOptions): Promise<T> {
    const collective = { kind: 'allreduce', value, reducer: reducerDigest(reducer) } as const;
    const answer = await this.runCollective(collective, options);
    const { receipt, reduction } = answer;
    // Normally, each member reads all values and reduces them itself. To save reads, the agent may
    // ask this member to reduce them for the whole group, by setting `reduction` to 'wanted'. The
    // result then goes back to the agent in the `read` request (`readReport`).
    //
    // One result can serve all members only if the reducer uses none of this program's variables,
    // which may differ between members. It is therefore run in isolation from them. If that fails,
    // no result is shared, and each member reduces the values after all.
    if (reduction !== 'wanted' || receipt === undefined)
      return reduce((await this.read(answer.values, receipt)) as T[], reducer);
    const readReport: AgentRequestOf<'read'> = { type: 'read', receipt, ok: false };
    const readAll = async (): Promise<T[]> => (await this.read(answer.values)) as T[];
    let values: T[];
    try {
      const reduced = reduceInIsolation(await readAll(), reducer);
      if (reduced !== null) {
        readReport.ok = true;
        const shared = await prepareSharedResult(reduced.result, this.transfer);
        if (shared !== null) readReport.result = toPayloadFields(shared);
        return reduced.result;
      }
      // Read the values again, because the failed reducer may have modified them.
      values = await readAll();
      readReport.ok = true;
    } finally {
      this.lines.send(readReport);
    }
    return reduce(values, reducer);
  }

  /**
   * Sends this member's contribution to a collective, and resolves to the agent's answer. The
   * values in the answer are not decoded yet.
   */
  private async runCollective(
    collective: Collective,
    options: WaitOptions,
  ): Promise<CollectiveAnswer> {
    const { value, contribution = () => ({ value }), ...fields } = collective;
    const { kind, root } = fields;
    const { collectives: toldView } = this.notifiedViews;
    const view = this.membership.seenView;
    const head: Exchange = {
      type: 'exchange',
      kind,
      ...toPayloadFields({ json: null }),
      view,
      toldView,
    };
    // If this member cannot contribute, for example because its value cannot be serialized, it must
    // still take part by reporting the failure. Collectives are matched by their order, so its next
    // one would otherwise be paired with the other members' current one.
    const reportFailure = (cause: unknown): void => {
      const refused = withoutMiddle(messageOf(cause), REASON_CHARACTERS_MAX);
      this.lines.ask({ ...head, refused }).catch(ignoreRequestFailure);
    };
    let given: ReturnType<typeof contribution>;
    let outgoing: Outgoing[];
    try {
      options.signal?.throwIfAborted();
      if (root !== undefined && !(Number.isInteger(root) && root >= 0))
        refuseUsage(`${kind}: the root must be a rank, such as 0`);
      given = contribution();
      const values = 'value' in given ? [given.value ?? null] : given.shares;
      const bytesMax = INLINE_BYTES_MAX / values.length;
      outgoing = Array.from(values, (each) => this.transfer.prepare(each, bytesMax));
    } catch (error) {
      await this.sendInOrder({ send: () => reportFailure(error) });
      throw error;
    }
    const site = new CallSite();
    let sent: readonly LineValue[] = [];
    const send = (...values: LineValue[]): Promise<AgentMessage> => {
      sent = values;
      const shares = values.map(toPayloadFields);
      const question = { ...head, ...fields, ...('value' in given ? shares[0] : { shares }) };
      return this.lines.startRequest(question, options, site);
    };
    const answer = this.sendInOrder({ outgoing, send, onFailure: reportFailure });
    const message = await this.trackViewChange(orAbort(answer, options), true);
    const exchanged = message as AgentMessageOf<'exchanged'>;
    return { ...exchanged, values: valuesOf(exchanged, sent) };
  }

  async recover(options: WaitOptions): Promise<AgentMessageOf<'recovered'>['group']> {
    options.signal?.throwIfAborted();
    const { group, recovery } = (await this.ask(
      () => ({ type: 'recover' }),
      options,
    )) as AgentMessageOf<'recovered'>;
    this.noteRecovery(recovery, this.membership.current.view);
    return group;
  }

  noteRecovery(recovery: number, view: number): void {
    this.notifiedViews.collectives = view;
    this.notifiedViews.ranks = view;
    this.recovery = recovery;
  }

  /** Reports the outcome of the previous `iterate` instruction, and resolves to the next one. */
  async iterate(
    report: Omit<AgentRequestOf<'iterate'>, 'type' | 'id'>,
  ): Promise<AgentMessageOf<'iterated'>['instruction']> {
    const answer = await this.ask(() => ({ type: 'iterate', ...report }), {});
    return (answer as AgentMessageOf<'iterated'>).instruction;
  }

  async send(
    head: Pick<AgentRequestOf<'send'>, 'to' | 'member' | 'tag' | 'view'>,
    data: unknown,
    options: WaitOptions,
  ): Promise<void> {
    options.signal?.throwIfAborted();
    const outgoing = this.transfer.prepare(data, INLINE_BYTES_MAX, 1);
    const questionOf = (value: LineValue): AgentQuestion =>
      ({ type: 'send', ...head, data: value.json, packed: value.packed }) as AgentQuestion;
    await this.ask(questionOf, options, [outgoing]);
  }

  async receive(
    question: AgentQuestion,
    options: WaitOptions,
  ): Promise<Pick<AgentMessageOf<'received'>, 'from' | 'sender' | 'tag'> & { data: unknown }> {
    options.signal?.throwIfAborted();
    const answer = await this.trackViewChange(orAbort(this.lines.ask(question, options), options));
    const { from, sender, tag, data: json, packed, receipt } = answer as AgentMessageOf<'received'>;
    const [data] = await this.read([{ json, packed }], receipt);
    return { from, sender, tag, data };
  }

  async probe(question: AgentQuestion): Promise<AgentMessageOf<'probed'>['message']> {
    return ((await this.trackViewChange(this.lines.ask(question))) as AgentMessageOf<'probed'>)
      .message;
  }

  async call(
    { peer, procedure }: { readonly peer: number | string; readonly procedure: string },
    args: unknown,
    options: CallOptions,
  ): Promise<CallResult<unknown>> {
    checkProcedureName(procedure);
    const { guarded = false } = options;
    const head = { type: 'call', peer, procedure, guarded, toldView: this.notifiedViews.ranks };
    const site = new CallSite();
    const value = await this.transfer.prepareObject(args === undefined ? {} : args)();
    const question = { ...head, arguments: value.json, packed: value.packed } as AgentQuestion;
    const answer = (await this.lines.startRequest(
      question,
      options,
      site,
    )) as AgentMessageOf<'answer'>;
    const { outcome, ok, status, text, packed, receipt } = answer;
    if (status === VIEW_STATUS) this.notifiedViews.ranks = this.membership.current.view;
    if (outcome === 'unknown') return { kind: 'unknown', text, known: null };
    if (outcome === 'refused') return { kind: 'refused', status, text };
    try {
      const [result] = await this.read([{ json: answer.result, packed }], receipt);
      if (ok) return { kind: 'replied', ok, result };
      return { kind: 'replied', ok, status, text, result: result as object | null };
    } catch (error) {
      const lost = `the procedure ran, but its result was lost: ${messageOf(error)}`;
      return { kind: 'unknown', text: lost, known: null };
    }
  }

  private ask(
    questionOf: (...values: LineValue[]) => AgentQuestion,
    options: WaitOptions,
    outgoing: readonly Outgoing[] = [],
  ): Promise<AgentMessage> {
    const site = new CallSite();
    const send = (...values: LineValue[]): Promise<AgentMessage> =>
      this.lines.startRequest(questionOf(...values), options, site);
    return this.trackViewChange(orAbort(this.sendInOrder({ outgoing, send }), options));
  }

  /**
   * Waits for the earlier requests to be sent, writes this one's files one at a time, and sends it.
   * Each `await` is conditional, so a request with nothing to wait for is sent before this returns.
   */
  private async sendInOrder<T>(request: PreparedRequest<T | Promise<T>>): Promise<T> {
    const earlier = this.lastRequestSent;
    const turn = deferred();
    this.lastRequestSent = turn.promise;
    let answer: T | Promise<T>;
    try {
      if (earlier !== null) await earlier;
      const values: LineValue[] = [];
      for (const write of request.outgoing ?? []) {
        const value = write();
        values.push(value instanceof Promise ? await value : value);
      }
      answer = request.send(...values);
    } catch (error) {
      request.onFailure?.(error);
      throw error;
    } finally {
      if (this.lastRequestSent === turn.promise) this.lastRequestSent = null;
      turn.resolve();
    }
    return answer;
  }

  /**
   * Awaits an answer. If it fails with the reason `view`, records that the program has been
   * notified of the membership change.
   */
  private async trackViewChange<T>(answer: Promise<T>, isCollective = false): Promise<T> {
    try {
      return await answer;
    } catch (error) {
      if (isFlockstepError(error) && error.details.reason === 'view') {
        this.notifiedViews.ranks = this.membership.current.view;
        if (isCollective) this.notifiedViews.collectives = this.membership.current.view;
      }
      throw error;
    }
  }

  /**
   * Decodes the values, reading their files if they have any. If the agent sent them with a
   * `receipt` number, it expects a `read` request with that number, which says whether reading
   * succeeded.
   */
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
