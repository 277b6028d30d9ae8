/**
 * The client API of one cluster member. The coordination itself runs in an agent, behind an
 * `AgentChannel`.
 */
import { FlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import type { CallOptions, CallResult } from '../../coordinator/rpc/index.ts';
import { CallSite } from './call-site.ts';
import type { AgentChannel, ItemFiles } from '../../coordinator/wire/channel.ts';
import { Communicator } from './communicator.ts';
import { GroupClient } from './group-client.ts';
import { IterationClient, type IterateOptions, type Step } from './iterate.ts';
import { RoundCommunicator } from './round-communicator.ts';
import {
  FAIL_FAST,
  ITERATION_NOTICE,
  type AgentMessage,
  type AgentMessageOf,
} from '../../coordinator/wire/messages.ts';
import { Item } from './item.ts';
import { Lines, errorOfEnd } from './lines.ts';
import { Maps, type MapOptions } from './map/maps.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { Membership } from './membership.ts';
import { checkProcedureName, serve } from './procedures.ts';
import type { ArgumentsOf, Procedures, ResultOf } from './procedures.ts';
import { Transfer } from '../../coordinator/wire/values/transfer.ts';
import { ignoreRefusal, type WaitOptions } from '../../coordinator/wire/wait.ts';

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

/** The options of a member that do not concern the job. */
export interface MemberOptions<P = Procedures> {
  /** What the other members may call, by name. Their types become those of `Cluster.call`. */
  readonly procedures?: P;
  /** Gets every event, from the first on. */
  readonly onEvent?: (event: ClusterEvent) => void;
  /** Aborting this signal makes the member leave. */
  readonly signal?: AbortSignal;
}

/** How a member has ended: 0 if no item is left, 1 if some have failed, or else the status of `error`. */
export interface ClusterEnd {
  readonly exitCode: number;
  readonly error: { readonly code: string; readonly message: string } | null;
  /** Present if the last proof of the lock has failed. The counts are those of the last view. */
  readonly failedRenewal?: {
    readonly generation: string;
    readonly attempts: number;
    readonly successes: number;
    readonly failures: number;
  };
}

/** An input for `Cluster.publish`: its content or the path of a file, and optionally a name. */
export type NewInput = { readonly name?: string | null } & (
  { readonly content: string | Uint8Array } | { readonly path: string }
);

/** The group that `Cluster.recover` has formed, and how it differs from the one before. */
export interface Recovery {
  /** This member's new rank. */
  readonly rank: number;
  readonly size: number;
  /** The ids of the members, by rank. */
  readonly members: readonly string[];
  /** The members that took part in the last completed operation and are gone, with their former ranks. */
  readonly gone: readonly { readonly id: string; readonly rank: number; readonly host: string }[];
  /** The ids of the members that did not take part in it. They have none of the program's state. */
  readonly joined: readonly string[];
}

/**
 * One member of a group of programs that share a directory. `join` makes one.
 *
 * All members must call the collectives (`barrier`, `broadcast`, `scatter`, `gather`, `exchange` and
 * `allreduce`) in the same order. A collective returns a value only if exactly the expected members have
 * taken part in it. Otherwise it rejects with E_EXCHANGE, and the survivors go on with `recover`.
 *
 * Values arrive as they were sent: JSON, typed arrays and `Buffer`s, also within objects, up to 2 GiB.
 * Whatever would change, such as a `Date` or a `Map`, is refused with E_USAGE.
 *
 * `P` is the type of the procedures, which `call` follows. A `Cluster` without it takes any member.
 *
 * Every promise settles, at the latest when the member ends. Errors are FlockstepErrors. An aborted signal
 * rejects with its reason, except that `call` still resolves to an outcome.
 *
 * @example
 * await using cluster = await join({ dir: 'job', output: 'out', create: true });
 * const largest = await cluster.allreduce(cluster.rank, Math.max);
 */
// oxlint-disable-next-line typescript/no-explicit-any -- Only `any` lets every typed member be a `Cluster`.
export class Cluster<P = any> {
  /** This member's identity, which never changes. Calls and messages take it in place of a rank. */
  id = '';
  /** The view number, which increases with each change of members. */
  view = 0;
  /** The id of the job, which is the same in all its runs. */
  epoch = '';
  /** Generation of the latest proof of the lock, or null before the first proof. */
  generation: string | null = null;
  /** Resolves when this member has ended. Rejects if its agent exited without sending `ended`. */
  readonly ended: Promise<ClusterEnd>;
  private readonly membership = new Membership();
  private readonly channel: AgentChannel;
  private readonly transfer: Transfer;
  private readonly group: GroupClient;
  private readonly maps: Maps;
  private readonly iterations: IterationClient;
  private readonly lines: Lines;
  private readonly files: ItemFiles;
  private readonly options: MemberOptions;
  private readonly claimants: Deferred<Item | null>[] = [];
  private readonly items = new Map<string, Item>();
  private readonly listeners = new Set<(event: ClusterEvent) => void>();
  /** Number of claims that were sent to the agent and whose callers have since aborted. */
  private spareClaims = 0;
  private end: ClusterEnd | null = null;
  /** Why this member has ended, unless the job was finished, left or stopped on request. */
  private failure: FlockstepError | null = null;
  private isFailureReported = false;
  /** False until the job is open. A failure before that is reported by `join`. */
  private isOpen = false;
  private readonly opened = deferred();
  private readonly ending = deferred<ClusterEnd>();
  private readonly gone = deferred();
  private isSignalled = false;
  /** Settles when a stop signal or the member's end has ended all claims. */
  private readonly claimsEnded = deferred<Pick<ClusterEnd, 'error'>>();

  private constructor(channel: AgentChannel, files: ItemFiles, options: MemberOptions) {
    this.channel = channel;
    this.files = files;
    this.options = options;
    if (options.onEvent !== undefined) this.listeners.add(options.onEvent);
    this.ended = this.ending.promise;
    this.lines = new Lines(
      channel,
      (message) => this.receive(message),
      (error) => this.channelEnded(error),
    );
    this.transfer = new Transfer(files);
    this.group = new GroupClient(this.lines, this.transfer, this.membership);
    this.maps = new Maps(this.lines, files, this.claimsEnded.promise);
    this.iterations = new IterationClient(this.group, this.transfer, this.maps.history, channel);
    this.ended.then(this.claimsEnded.resolve, this.claimsEnded.reject);
    channel.onProgramExit?.((failure, status) => this.abandon(failure, status));
  }

  /** This member's position among the current members. It shifts when one of a lower rank is gone. */
  get rank(): number {
    return this.membership.readRank();
  }

  set rank(rank: number) {
    this.membership.assign({ rank });
  }

  /**
   * The current number of members. The first collective expects the members of the moment at which the
   * program has last read this, so it fails if another one has joined since.
   */
  get size(): number {
    return this.membership.readMembers().size;
  }

  set size(size: number) {
    this.membership.assign({ size });
  }

  /** The ids of the current members, by rank. */
  get members(): readonly string[] {
    return this.membership.readMembers().members;
  }

  set members(members: readonly string[]) {
    this.membership.assign({ members });
  }

  /**
   * @internal Use `join`. Resolves once the job is open. On failure it waits for the agent to exit,
   * then rejects with the cause.
   */
  static async enter<P = Procedures>(
    channel: AgentChannel,
    files: ItemFiles,
    options: MemberOptions<P> = {},
  ): Promise<Cluster<P>> {
    const cluster = new Cluster<P>(channel, files, options as MemberOptions);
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
   * Resolves to this member's next item, or to null once the job is over, the member has left, or a stop
   * signal has come.
   */
  async claim({ signal }: { readonly signal?: AbortSignal } = {}): Promise<Item | null> {
    signal?.throwIfAborted();
    if (this.end !== null || this.failure !== null) return this.claimAfterEnd();
    if (this.isSignalled) return null;
    const site = new CallSite();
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
    } catch (error) {
      throw error === signal?.reason ? error : site.locate(error);
    } finally {
      signal?.removeEventListener('abort', abandon);
    }
  }

  /**
   * Yields items until the job is over. If the loop is left by an exception or `break`, its last item
   * fails an attempt unless it is ended within 5 s. To keep an item for longer, take it with `claim`.
   */
  async *work(options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<Item, void, void> {
    for (;;) {
      const item = await this.claim(options);
      if (item === null) return;
      let isLeft = true;
      try {
        yield item;
        isLeft = false;
      } finally {
        if (isLeft) item.abandon();
      }
    }
  }

  /** `for await (const item of cluster)` is `work()`. */
  [Symbol.asyncIterator](): AsyncGenerator<Item, void, void> {
    return this.work();
  }

  /**
   * Calls `fn` once for each value, and resolves to all results in order. The members that run the same
   * map share the calls, and a dead member's calls move to the others. A call that throws gets
   * `maxAttempts` attempts, and then rejects the map with a `MapError`.
   *
   * The same program again uses the stored results. It compares the value and its index, the text of
   * `fn`, `version`, and the earlier maps with what they have returned. **It compares no variable, function
   * or file that `fn` uses.** After a change of those, give another `version`.
   *
   * @example
   * const scores = await cluster.map(seeds, (seed) => simulate(seed, steps), { version: steps });
   */
  async map<T, R>(
    values: Iterable<T>,
    fn: (value: T, index: number) => R,
    options: MapOptions = {},
  ): Promise<Awaited<R>[]> {
    // A map is known by the maps before it, which a member that joins or resumes has not run.
    if (this.iterations.isRunning) refuseUsage('map: it cannot run during iterate');
    return this.maps.run(values, fn, options);
  }

  /**
   * Computes in rounds, and resolves to the last state on every member. In each round, all members call
   * `step` with the same state, and what rank 0 returns is the next one. `step` may use every collective,
   * and `communicator()`. If members join or are gone, the new ones repeat the round.
   *
   * Each state is stored, and the same program again goes on from it. It compares the first state, the text
   * of `step`, `version`, and what earlier calls of `map` and `iterate` have returned. With `compareCode: false`,
   * the text of `step` does not count. **Other arguments or an edited main file only give a warning,** so put
   * the data and the parameters into `version`.
   *
   * If `step` or `until` throws, every member gets an `IterationError`, and the stored state stays.
   *
   * @example
   * const last = await cluster.iterate(
   *   { round: 0, total: 0 },
   *   async ({ round, total }, { rank, size }) => ({
   *     round: round + 1,
   *     total: total + (await cluster.allreduce(sumOfShare(round, rank, size), add)),
   *   }),
   *   { until: ({ round }) => round === 100 },
   * );
   */
  iterate<State>(first: State, step: Step<State>, options: IterateOptions<State>): Promise<State> {
    return this.iterations.run(first, step, options);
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

  /**
   * Runs a procedure on the member with this rank or id. The procedure runs at most once, and the call
   * outlives the joining and leaving of other members. It rejects only on misuse: every failure is an
   * outcome.
   *
   * The first call of a rank that has passed to another member is refused with the status VIEW.
   *
   * @example
   * const procedures = { square: { effect: 'none', run: ({ x }: { x: number }) => x * x } } as const;
   * const cluster = await join({ dir: 'job', output: 'out', create: true, procedures });
   * const answer = await cluster.call(0, 'square', { x: 7 }, { deadlineMs: 5_000 });
   * if (answer.kind === 'replied' && answer.ok) console.log(answer.result + 1);
   */
  call<Name extends (keyof P & string) | (string & {})>(
    peer: number | string,
    procedure: Name,
    args: ArgumentsOf<P, Name>,
    options: CallOptions = {},
  ): Promise<CallResult<ResultOf<P, Name>>> {
    const answer = this.group.call({ peer, procedure }, args, options);
    return answer as Promise<CallResult<ResultOf<P, Name>>>;
  }

  /** Contributes a payload and resolves to the payloads of all members, indexed by rank. */
  exchange<T = unknown>(payload: unknown, options: WaitOptions = {}): Promise<T[]> {
    return this.iterations.guard(this.collect('exchange', payload, options));
  }

  /** Resolves when all members have called it. */
  barrier(options: WaitOptions = {}): Promise<void> {
    return this.iterations.guard(this.collect('barrier', null, options).then(() => undefined));
  }

  /** Resolves to the value of the member `root`, on every member. The others' `value` is ignored. */
  broadcast<T>(value: T, root = 0, options: WaitOptions = {}): Promise<T> {
    const isRoot = this.membership.current.rank === root;
    // The root gets a copy too, so that the members stay alike if they change what they get.
    let own: unknown = null;
    const contribution = (): { value: unknown } => {
      if (isRoot) own = this.transfer.copy(value ?? null);
      return { value: own };
    };
    const round = this.group.exchange({ kind: 'broadcast', root, contribution }, options);
    return this.iterations.guard(round.then((values) => (isRoot ? own : values[root]) as T));
  }

  /**
   * Resolves to `values[rank]` of the member `root`, which gives one value for each member. The others'
   * `values` are ignored.
   */
  scatter<T>(values: readonly T[] | null, root = 0, options: WaitOptions = {}): Promise<T> {
    const contribution = (): { value: null } | { shares: readonly T[] } => {
      if (this.membership.current.rank !== root) return { value: null };
      if (!Array.isArray(values)) refuseUsage('scatter: the root must give an array of values');
      return { shares: values };
    };
    const round = this.group.exchange({ kind: 'scatter', root, contribution }, options);
    return this.iterations.guard(round.then((shares) => shares[root] as T));
  }

  /** Resolves to all values, indexed by rank, on the member `root`, and to null on the others. */
  gather<T>(value: T, root = 0, options: WaitOptions = {}): Promise<T[] | null> {
    const isRoot = this.membership.current.rank === root;
    const round = this.collect<T>('gather', value, options, root);
    return this.iterations.guard(round.then((values) => (isRoot ? values : null)));
  }

  /**
   * Reduces all members' values in rank order. With a pure reducer, every member gets the same
   * result. The reducer gets copies, so it may add `right` to `left` in place. For values above 32 KiB,
   * a reducer that uses no variable from outside runs on rank 0 alone.
   *
   * @example
   * const total = await cluster.allreduce(count, (left, right) => left + right);
   */
  allreduce<T>(value: T, reducer: (left: T, right: T) => T, options: WaitOptions = {}): Promise<T> {
    return this.iterations.guard(this.group.allreduce(value, reducer, options));
  }

  /**
   * Forms the group anew after a collective has failed. It resolves when all current members have called
   * it, and outlives further deaths. All survivors have failed in the same collective, so they can
   * repeat it.
   *
   * The exception is a member that has given up a collective at the moment when the others completed it.
   * `recover` then rejects with the reason `mismatch`. Call it again, and take one member's state.
   *
   * @example
   * try {
   *   sums = await cluster.allreduce(sumsOfShare(cluster.rank, cluster.size), add);
   * } catch (error) {
   *   if (!isFlockstepError(error) || error.code !== 'E_EXCHANGE') throw error;
   *   const { gone, joined } = await cluster.recover();
   *   if (joined.length > 0) throw new Error('a new member lacks the state of the others');
   * }
   */
  recover(options: WaitOptions = {}): Promise<Recovery> {
    return this.group.recover(options);
  }

  /**
   * Returns a communicator for point-to-point messages, with the current members and their ranks. In a
   * step of `iterate`, it has those of the round.
   */
  communicator(): Communicator {
    const { round } = this.iterations;
    if (round !== null) return new RoundCommunicator(this.group, round);
    return new Communicator(this.group, this.membership.readMembers());
  }

  /** Subscribes to future events and returns a function that unsubscribes. */
  onEvent(listener: (event: ClusterEvent) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /**
   * Says that this member has done its part, and leaves once its items are completed or released. The
   * exit code is 0 if the job has no item left, and 75 if it has. If the member has failed, this still
   * resolves, to the exit code and the error of that failure.
   */
  leave(): Promise<ClusterEnd> {
    return this.depart({ finished: true });
  }

  /**
   * `await using` ends the member with its block. The items that it still holds fail an attempt. An
   * exception may have ended the block, so only `leave` tells the others that the member has done its part.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    this.abandon('its member was disposed of while it held the item');
    await this.depart({ finished: false }).catch((error: unknown) => {
      ignoreRefusal(error);
      this.warnIfUnreported();
    });
  }

  /** Stops the whole job. `now` also revokes the items that members hold. */
  stop(kind: 'drain' | 'now' = 'drain'): Promise<ClusterEnd> {
    this.lines.send({ type: 'stop', kind });
    return this.ended;
  }

  private async join(): Promise<void> {
    const { procedures = {}, signal } = this.options;
    signal?.throwIfAborted();
    const abort = (): void => void this.lines.send({ type: 'leave' });
    signal?.addEventListener('abort', abort, { once: true });
    void this.ended
      .catch(handledElsewhere)
      .finally(() => signal?.removeEventListener('abort', abort));
    const refused = (error: Error): void => {
      this.opened.reject(error);
      this.lines.close();
    };
    this.lines.greet();
    for (const [procedure, served] of Object.entries(procedures)) {
      checkProcedureName(procedure);
      const { effect, deadlineMs } = { deadlineMs: undefined, ...served };
      this.lines.send(
        { type: 'serve', procedure, effect, ...(deadlineMs === undefined ? {} : { deadlineMs }) },
        refused,
      );
    }
    this.lines.send({ type: 'join' }, refused);
    await this.opened.promise;
  }

  private depart({ finished }: { readonly finished: boolean }): Promise<ClusterEnd> {
    this.group.leave(finished);
    return this.ended;
  }

  private collect<T>(
    kind: string,
    value: unknown,
    options: WaitOptions,
    root?: number,
  ): Promise<T[]> {
    const collective = {
      kind,
      ...(root === undefined ? {} : { root }),
      contribution: () => ({ value }),
    };
    return this.group.exchange(collective, options) as Promise<T[]>;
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
        return void serve(message, this.options.procedures ?? {}, {
          lines: this.lines,
          transfer: this.transfer,
        });
      case 'open':
        this.transfer.prefix = message.valuePrefix;
        this.isOpen = true;
        return this.opened.resolve();
      case 'joined':
      case 'view':
        this.membership.current = message;
        this.view = message.view;
        this.id = message.members[message.rank] ?? '';
        if (message.type === 'joined') this.epoch = message.epoch;
        break;
      case 'qualified':
      case 'renewed':
        this.generation = message.generation;
        break;
      case 'stopping':
        if (message.endsClaims === true) this.endClaims(message.why);
        break;
      case 'notice':
        if (message.kind === FAIL_FAST.lost) this.warn(message.text);
        if (message.kind === ITERATION_NOTICE) this.channel.tell?.(message.text);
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
    if (this.maps.take(item)) return;
    const claimant = this.claimants.shift();
    if (claimant !== undefined) return claimant.resolve(item);
    this.spareClaims -= 1;
    void item.release().catch(ignoreRefusal);
  }

  private endClaims(why: string): void {
    this.isSignalled = true;
    this.claimsEnded.resolve({ error: { code: 'E_INTERRUPTED', message: why } });
    for (const { resolve } of this.claimants.splice(0)) resolve(null);
    // A loop over the items needs no `leave`, because the member ends with the job. Now that the member
    // lives on, it must not keep such a program alive.
    this.channel.onProgramIdle?.(
      () => this.lines.hasOpenQuestions || this.items.size > 0,
      () => this.lines.send({ type: 'leave' }),
    );
  }

  private finish(ended: AgentMessageOf<'ended'>): void {
    const { exitCode, error, failedRenewal } = ended;
    this.end = { exitCode, error, ...(failedRenewal && { failedRenewal }) };
    const cause = errorOfEnd(ended);
    this.opened.reject(cause ?? new FlockstepError('E_INTERRUPTED', 'it has ended'));
    if (cause?.code !== 'E_INTERRUPTED') this.failure = cause;
    for (const { resolve, reject } of this.claimants.splice(0))
      this.claimAfterEnd().then(resolve, reject);
    // The program may never begin another operation, and `leave` does not reject.
    this.warnIfUnreported();
    const why = this.failure === null ? '' : `: ${this.failure.message}`;
    for (const item of this.items.values()) item.revoke(`the member has ended${why}`);
    this.items.clear();
    this.ending.resolve(this.end);
    this.lines.close();
  }

  /**
   * The result of `claim` after the end: null if the job finished, or was left or stopped on
   * request; otherwise the error.
   */
  private async claimAfterEnd(): Promise<null> {
    if (this.failure === null) return null;
    this.isFailureReported = true;
    throw this.failure;
  }

  private warnIfUnreported(): void {
    const { failure, end } = this;
    if (failure === null || !this.isOpen) return;
    if (this.isFailureReported || this.lines.hasReportedEnd) return;
    const named = Object.entries(end?.failedRenewal ?? {}).map((entry) => entry.join(' '));
    const counts = named.length === 0 ? '' : `; lock renewals: ${named.join(', ')}`;
    this.warn(`this member has failed: ${failure.message} [${failure.code}]${counts}`);
  }

  private warn(text: string): void {
    this.isFailureReported = true;
    this.channel.warn?.(text);
  }

  /** The agent releases the items that a leaving program has not ended. */
  private abandon(failure: string | Error | null, exitStatus?: number): void {
    if (failure === null)
      this.lines.send({ type: 'leave', ...(exitStatus === 0 && { finished: false }) });
    else for (const item of this.items.values()) item.fail(failure).catch(ignoreRefusal);
  }

  private channelEnded(error: FlockstepError): void {
    this.gone.resolve();
    if (this.end !== null) return;
    this.failure = error;
    this.opened.reject(error);
    this.isFailureReported = this.claimants.length > 0;
    for (const { reject } of this.claimants.splice(0)) reject(error);
    for (const item of this.items.values()) item.revoke(error.message);
    this.items.clear();
    this.ending.reject(error);
  }
}

const isEvent = (message: AgentMessage): message is ClusterEvent =>
  EVENTS.some((type) => type === message.type);

const keyOf = ({ item, token }: { item: string; token: number }): string => `${item}.${token}`;
