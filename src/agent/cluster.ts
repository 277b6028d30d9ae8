/**
 * The client API of one cluster member. The coordination itself runs in an agent, behind an
 * `AgentChannel`.
 *
 * Every promise settles, at the latest when the member ends. The class installs no signal handler
 * and keeps no global state. Errors are FlockstepErrors. An aborted signal rejects with its reason,
 * except that `call` still resolves to an outcome. Revoking an item does not stop the work on it:
 * watch the item's `signal`.
 */
import { FlockstepError, knownCode, messageOf } from '../records/errors.ts';
import type { CallOptions, CallResult } from '../calls/index.ts';
import type { AgentChannel, ItemFiles } from './channel.ts';
import { Communicator } from './communicator.ts';
import type { AgentMessage } from './messages.ts';
import { Item } from './item.ts';
import { Lines, askOrAbort, agentEndedError, type AgentMessageOf } from './lines.ts';
import type { WaitOptions } from './group.ts';
import { deferred, type Deferred } from '../ports/queues.ts';
import { REASON_CHARACTERS_MAX, withoutMiddle } from './reasons.ts';

const EVENTS = [
  'waiting',
  'joined',
  'view',
  'qualified',
  'renewed',
  'revoked',
  'settled',
  'stopping',
  'notice',
  'progress',
  'ended',
] as const;

/**
 * The agent's messages that are not answers to requests. Their fields are in
 * schemas/agent-message.json.
 */
export type ClusterEvent = AgentMessageOf<(typeof EVENTS)[number]>;

/** A procedure that this member serves to other members. */
export interface ServedProcedure {
  /**
   * `none` only reads. `outside` has side effects, so a crash may leave the call's outcome unknown.
   */
  readonly effect: 'none' | 'outside';
  readonly deadlineMs?: number;
  /** Returns the result. If it throws, the caller gets a failure with the error's message. */
  run(args: object, from: string): Promise<object> | object;
}

export interface MemberOptions {
  readonly procedures?: Readonly<Record<string, ServedProcedure>>;
  readonly onEvent?: (event: ClusterEvent) => void;
  /** Aborting this signal makes the member leave. */
  readonly signal?: AbortSignal;
}

export interface ClusterEnd {
  readonly exitCode: number;
  readonly error: { readonly code: string; readonly message: string } | null;
}

export type NewInput = { readonly name?: string | null } & (
  { readonly content: string | Uint8Array } | { readonly path: string }
);

export class Cluster {
  rank = 0;
  size = 1;
  /** The view number, which increases with each change of members. */
  view = 0;
  epoch = '';
  /** Generation of the latest proof of the lock, or null before the first proof. */
  generation: string | null = null;
  /** Resolves when this member has ended. Rejects if its agent exited without sending `ended`. */
  readonly ended: Promise<ClusterEnd>;
  private readonly lines: Lines;
  private readonly files: ItemFiles;
  private readonly options: MemberOptions;
  private readonly claimants: Deferred<Item | null>[] = [];
  private readonly items = new Map<string, Item>();
  private readonly listeners = new Set<(event: ClusterEvent) => void>();
  /** Number of claims that were sent to the agent and whose callers have since aborted. */
  private spareClaims = 0;
  private end: ClusterEnd | null = null;
  private failure: FlockstepError | null = null;
  private readonly opened = deferred();
  private readonly ending = deferred<ClusterEnd>();
  private readonly gone = deferred();

  private constructor(channel: AgentChannel, files: ItemFiles, options: MemberOptions) {
    this.files = files;
    this.options = options;
    if (options.onEvent !== undefined) this.listeners.add(options.onEvent);
    this.ended = this.ending.promise;
    this.lines = new Lines(
      channel,
      (message) => this.receive(message),
      (why) => this.channelEnded(why),
    );
    channel.onProgramExit?.((failure) => this.abandon(failure));
  }

  /**
   * Joins the cluster and resolves once the job is open. On failure it waits for the agent to exit,
   * then rejects with the cause.
   */
  static async enter(
    channel: AgentChannel,
    files: ItemFiles,
    options: MemberOptions = {},
  ): Promise<Cluster> {
    const cluster = new Cluster(channel, files, options);
    try {
      await cluster.join();
      return cluster;
    } catch (error) {
      cluster.lines.close();
      await cluster.gone.promise;
      throw error;
    }
  }

  /**
   * Resolves to this member's next item, or to null once the job is over or the member has left.
   */
  async claim({ signal }: { readonly signal?: AbortSignal } = {}): Promise<Item | null> {
    signal?.throwIfAborted();
    if (this.end !== null || this.failure !== null) return this.claimAfterEnd();
    const claimant = deferred<Item | null>();
    const withdraw = (error: unknown): void => {
      const at = this.claimants.indexOf(claimant);
      if (at >= 0) this.claimants.splice(at, 1);
      claimant.reject(error);
    };
    const abandon = (): void => {
      if (!this.claimants.includes(claimant)) return;
      this.spareClaims += 1;
      withdraw(signal?.reason);
    };
    this.claimants.push(claimant);
    signal?.addEventListener('abort', abandon, { once: true });
    try {
      if (this.spareClaims > 0) this.spareClaims -= 1;
      else this.lines.send({ type: 'claim', count: 1 }, withdraw);
      return await claimant.promise;
    } finally {
      signal?.removeEventListener('abort', abandon);
    }
  }

  /** Yields items until the job is over. Leaving the loop early leaves no further item claimed. */
  async *work(options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<Item, void, void> {
    for (;;) {
      const item = await this.claim(options);
      if (item === null) return;
      yield item;
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<Item, void, void> {
    return this.work();
  }

  /** Adds an input to the job. `added` is false if an item with the same content exists. */
  async publish(input: NewInput): Promise<{ item: string; added: boolean }> {
    const { name = null } = input;
    const source =
      'path' in input
        ? { path: input.path }
        : typeof input.content === 'string'
          ? { content: input.content }
          : { contentBase64: Buffer.from(input.content).toString('base64') };
    const answer = await this.lines.ask({ type: 'publish', name, ...source });
    const { item, added } = answer as AgentMessageOf<'published'>;
    return { item, added };
  }

  /**
   * Controls when the job may end: true keeps it open, false lets it end at any time, and null lets
   * it end only while a claim is waiting.
   */
  hold(on: boolean | null): void {
    this.lines.send({ type: 'hold', on });
  }

  async call(
    peer: number | string,
    procedure: string,
    args: object,
    options: CallOptions = {},
  ): Promise<CallResult> {
    const question = {
      type: 'call',
      peer,
      procedure,
      arguments: args as Record<string, unknown>,
      guarded: options.guarded ?? false,
    } as const;
    return resultOf((await this.lines.ask(question, options)) as AgentMessageOf<'answer'>);
  }

  /**
   * Contributes a payload and resolves to the payloads of all members, indexed by rank. All members
   * must begin their exchanges in the same order.
   */
  exchange<T = unknown>(payload: unknown, options: WaitOptions = {}): Promise<T[]> {
    return this.exchangeOf('exchange', payload, options);
  }

  async barrier(options: WaitOptions = {}): Promise<void> {
    await this.exchangeOf('barrier', null, options);
  }

  /** Resolves to the value of the member `root`, on every member. */
  async broadcast<T>(value: T, root = 0, options: WaitOptions = {}): Promise<T> {
    this.checkRank(root);
    const own = this.rank === root ? value : null;
    return (await this.exchangeOf<T>('broadcast', own, options))[root] as T;
  }

  /** Resolves to all values, indexed by rank, on the member `root`, and to null on the others. */
  async gather<T>(value: T, root = 0, options: WaitOptions = {}): Promise<T[] | null> {
    this.checkRank(root);
    const values = await this.exchangeOf<T>('gather', value, options);
    return this.rank === root ? values : null;
  }

  /**
   * Reduces all members' values in rank order. With a pure reducer, every member gets the same
   * result.
   */
  async allreduce<T>(
    value: T,
    reducer: (left: T, right: T) => T,
    options: WaitOptions = {},
  ): Promise<T> {
    return (await this.exchangeOf<T>('allreduce', value, options)).reduce(reducer);
  }

  /** Returns a communicator for point-to-point messages within the current view. */
  communicator(): Communicator {
    return new Communicator(this.lines, this, () => this.view);
  }

  /** Subscribes to future events and returns a function that unsubscribes. */
  onEvent(listener: (event: ClusterEvent) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Leaves the cluster once this member's items are completed or released. */
  leave(): Promise<ClusterEnd> {
    this.lines.send({ type: 'leave' });
    return this.ended;
  }

  /** Stops the whole job. `now` also revokes the items that members hold. */
  stop(kind: 'drain' | 'now' = 'drain'): Promise<ClusterEnd> {
    this.lines.send({ type: 'stop', kind });
    return this.ended;
  }

  private async join(): Promise<void> {
    const { procedures = {}, signal } = this.options;
    signal?.throwIfAborted();
    const abort = (): void => void this.leave().catch(() => undefined);
    signal?.addEventListener('abort', abort, { once: true });
    void this.ended
      .catch(() => undefined)
      .finally(() => signal?.removeEventListener('abort', abort));
    const refused = (error: Error): void => {
      this.opened.reject(error);
      this.lines.close();
    };
    this.lines.greet();
    for (const [procedure, { effect, deadlineMs }] of Object.entries(procedures))
      this.lines.send(
        { type: 'serve', procedure, effect, ...(deadlineMs === undefined ? {} : { deadlineMs }) },
        refused,
      );
    this.lines.send({ type: 'join' }, refused);
    await this.opened.promise;
  }

  private async exchangeOf<T>(kind: string, value: unknown, options: WaitOptions): Promise<T[]> {
    const payload = (value ?? null) as Record<string, unknown>;
    const answer = await askOrAbort(this.lines, { type: 'exchange', kind, payload }, options);
    return (answer as AgentMessageOf<'exchanged'>).payloads as T[];
  }

  private checkRank(rank: number): void {
    if (!Number.isSafeInteger(rank) || rank < 0 || rank >= this.size)
      throw new FlockstepError('E_USAGE', `there is no master ${rank} in this view`);
  }

  private receive(message: AgentMessage): void {
    switch (message.type) {
      case 'item':
        return this.deliverItem(message);
      case 'settled':
        this.items.get(keyOf(message))?.settle(message.outcome);
        this.items.delete(keyOf(message));
        break;
      case 'revoked':
        this.items.get(keyOf(message))?.revoke(message.reason);
        break;
      case 'request':
        return void this.serve(message);
      case 'open':
        return this.opened.resolve();
      case 'joined':
      case 'view':
        this.rank = message.rank;
        this.size = message.size;
        this.view = message.view;
        if (message.type === 'joined') this.epoch = message.epoch;
        break;
      case 'qualified':
      case 'renewed':
        this.generation = message.generation;
        break;
      case 'ended':
        this.finish(message);
        break;
      default:
        break;
    }
    if (isEvent(message)) for (const listener of this.listeners) listener(message);
  }

  private deliverItem(message: AgentMessageOf<'item'>): void {
    const item = new Item(message, { lines: this.lines, files: this.files });
    this.items.set(keyOf(message), item);
    const claimant = this.claimants.shift();
    if (claimant !== undefined) return claimant.resolve(item);
    this.spareClaims -= 1;
    void item.release().catch(() => undefined);
  }

  private async serve({
    id,
    procedure,
    arguments: args,
    from,
  }: AgentMessageOf<'request'>): Promise<void> {
    try {
      const { procedures = {} } = this.options;
      const served = Object.hasOwn(procedures, procedure) ? procedures[procedure] : undefined;
      if (served === undefined) throw new Error(`${procedure} is not served`);
      const result = (await served.run(args, from)) as Record<string, unknown>;
      this.lines.send({ type: 'respond', id, ok: true, result });
    } catch (error) {
      this.lines.send({
        type: 'respond',
        id,
        ok: false,
        text: withoutMiddle(messageOf(error), REASON_CHARACTERS_MAX),
      });
    }
  }

  private finish({ exitCode, error }: AgentMessageOf<'ended'>): void {
    this.end = { exitCode, error };
    this.opened.reject(
      new FlockstepError(
        knownCode(error?.code ?? 'E_INTERRUPTED'),
        error?.message ?? 'it has ended',
      ),
    );
    for (const { resolve, reject } of this.claimants.splice(0))
      this.claimAfterEnd().then(resolve, reject);
    for (const item of this.items.values()) item.revoke('the member has ended');
    this.items.clear();
    this.ending.resolve(this.end);
    this.lines.close();
  }

  /**
   * The result of `claim` after the end: null if the job finished, or was left or stopped on
   * request; otherwise the error.
   */
  private async claimAfterEnd(): Promise<null> {
    if (this.failure !== null) throw this.failure;
    const { error = null } = this.end ?? {};
    if (error === null || error.code === 'E_INTERRUPTED') return null;
    throw new FlockstepError(knownCode(error.code), error.message);
  }

  /** The agent releases the items that a leaving program has not ended. */
  private abandon(failure: string | Error | null): void {
    if (failure === null) this.lines.send({ type: 'leave' });
    else for (const item of this.items.values()) item.fail(failure).catch(() => undefined);
  }

  private channelEnded(why: string): void {
    this.gone.resolve();
    if (this.end !== null) return;
    const error = agentEndedError(why);
    this.failure = error;
    this.opened.reject(error);
    for (const { reject } of this.claimants.splice(0)) reject(error);
    for (const item of this.items.values()) item.revoke(why);
    this.items.clear();
    this.ending.reject(error);
  }
}

const isEvent = (message: AgentMessage): message is ClusterEvent =>
  EVENTS.some((type) => type === message.type);

const keyOf = ({ item, token }: { item: string; token: number }): string => `${item}.${token}`;

const resultOf = ({ outcome, ok, status, text, result }: AgentMessageOf<'answer'>): CallResult => {
  if (outcome === 'unknown') return { kind: 'unknown', text, known: null };
  if (outcome === 'refused') return { kind: 'refused', status, text };
  return ok
    ? { kind: 'replied', ok: true, result: result ?? {} }
    : { kind: 'replied', ok: false, status, text, result };
};
