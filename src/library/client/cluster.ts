/**
 * Defines `Cluster`, the API through which a program acts as a member of a group. The coordination
 * itself runs in an agent, with which this class communicates over an `AgentChannel`.
 */
import { FlockstepError, hasCode, refuseUsage } from '../../base/errors/errors.ts';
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
import { AgentConnection, errorOfEnd } from './lines.ts';
import { LockClient, type HeldLock } from './locks.ts';
import { Maps, type MapOptions } from './map/maps.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { ObservedMembership } from './membership.ts';
import { describeMap, describeProgram } from './program.ts';
import { unlessAborted } from '../../base/async/waiting.ts';
import { checkProcedureName, serve } from './procedures.ts';
import type { ArgumentsOf, Procedures, ResultOf } from './procedures.ts';
import { Transfer } from '../../coordinator/wire/values/transfer.ts';
import { ignoreRequestFailure, type WaitOptions } from '../../coordinator/wire/wait.ts';

const EVENTS = [
  'waiting',
  'joined',
  'view',
  'ranks',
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
 * An unsolicited message from the agent. Its `type` is `waiting`, `joined`, `view`, `ranks`,
 * `qualified`, `renewed`, `revoked`, `settled`, `stopping`, `notice`, `progress` or `ended`. See
 * docs/reference/agent.md#messages for the main ones, and schemas/agent-message.json for all
 * fields.
 */
export type ClusterEvent = AgentMessageOf<(typeof EVENTS)[number]>;

/** The options of a member that do not concern the job. */
export interface MemberOptions<P = Procedures> {
  /**
   * The procedures that other members may call, by name. `Cluster.call` infers its types from them.
   */
  readonly procedures?: P;
  /** Receives every event, including those that come before `join` resolves. */
  readonly onEvent?: (event: ClusterEvent) => void;
  /**
   * If false, the member may claim items even if a different program has computed the job's results
   * (docs/reference/groups.md#items). Default: true.
   */
  readonly compareCode?: boolean;
  /** Aborting this signal makes the member leave. */
  readonly signal?: AbortSignal;
}

/** How a member has ended. */
export interface ClusterEnd {
  /**
   * 0 if the job has no items left, 1 if items have failed, and 75 if some items have not finished
   * yet. If the member has failed, this is the exit code of `error`.
   */
  readonly exitCode: number;
  /** Why the member failed or was interrupted, or null. */
  readonly error: { readonly code: string; readonly message: string } | null;
  /**
   * Present if the last proof of the lock failed. `generation` identifies that proof. The other
   * fields count the renewals of the proof since the membership last changed. Errors from later
   * operations carry the same object in `details.failedRenewal`.
   */
  readonly failedRenewal?: {
    readonly generation: string;
    readonly attempts: number;
    readonly successes: number;
    readonly failures: number;
  };
}

/**
 * An input for `Cluster.publish`: its content or the path of a file, and optionally a name. A
 * `content` may be up to 1 MiB.
 */
export type NewInput = { readonly name?: string | null } & (
  { readonly content: string | Uint8Array } | { readonly path: string }
);

/** The group that `Cluster.recover` formed, and how it differs from the one before. */
export interface Recovery {
  /** This member's new rank. */
  readonly rank: number;
  /** The new number of members. */
  readonly size: number;
  /** The ids of the members, by rank. */
  readonly members: readonly string[];
  /**
   * The members that took part in the last completed operation and are gone, with their former
   * ranks.
   */
  readonly gone: readonly { readonly id: string; readonly rank: number; readonly host: string }[];
  /**
   * The ids of the new members. They run their program from the beginning, so send them your state.
   */
  readonly joined: readonly string[];
}

/**
 * One member of a group of programs that share a directory. `join` creates one. In `Cluster<P>`,
 * `P` is the type of the option `procedures`, from which `call` takes its types.
 *
 * Every operation settles, at the latest when the member ends. Besides the errors that each method
 * lists, an operation rejects with the member's own error if the member has failed
 * (docs/reference/groups.md#when-a-member-fails). An operation that carries a value can also reject
 * with `E_USAGE`, `E_BUDGET` or `E_RECORD` (docs/reference/groups.md#values).
 *
 * @example
 * await using cluster = await join({ dir: 'job', output: 'out', create: true });
 * console.log(`rank ${cluster.rank} of ${cluster.size}`);
 * await cluster.leave();
 */
// oxlint-disable-next-line typescript/no-explicit-any -- Only `any` lets every typed member be a `Cluster`.
export class Cluster<P = any> {
  /** This member's identity, which never changes. Calls and messages take it in place of a rank. */
  id = '';
  /** The view number, which increases with each change of members. */
  view = 0;
  /** The id of the job, which is the same in all its runs. */
  epoch = '';
  /** Identifies the latest proof of the lock. It is null before the first proof. */
  generation: string | null = null;
  /** Resolves when this member stops. It rejects if the agent dies. */
  readonly ended: Promise<ClusterEnd>;
  private readonly membership = new ObservedMembership();
  private readonly channel: AgentChannel;
  private readonly transfer: Transfer;
  private readonly group: GroupClient;
  private readonly locks: LockClient;
  private readonly maps: Maps;
  private readonly iterations: IterationClient;
  private readonly lines: AgentConnection;
  private readonly files: ItemFiles;
  private readonly options: MemberOptions;
  /** The calls of `claim` that are waiting for an item, oldest first. */
  private readonly claimants: Deferred<Item | null>[] = [];
  /** The items that this member holds, keyed by item ID and lease token. */
  private readonly items = new Map<string, Item>();
  private readonly listeners = new Set<(event: ClusterEvent) => void>();
  /**
   * The number of claims that are still open in the agent although their callers have aborted. The
   * next `claim` reuses such a claim instead of sending another.
   */
  private abandonedClaimCount = 0;
  /** The comparison that precedes the first claim. Null once it has succeeded. */
  private itemProgramCheck: Promise<void> | null | undefined;
  private end: ClusterEnd | null = null;
  /**
   * The error that ended this member. Null if the job finished, or the member left or was stopped
   * on request.
   */
  private failure: FlockstepError | null = null;
  private isFailureReported = false;
  /** False until the agent has opened the job. A failure before that is reported by `join`. */
  private isJobOpen = false;
  private readonly jobOpened = deferred();
  private readonly ending = deferred<ClusterEnd>();
  private readonly channelClosed = deferred();
  private hasReceivedStopSignal = false;
  /**
   * Settles when this member can claim no more items, because a stop signal has arrived or the
   * member has ended.
   */
  private readonly claimsEnded = deferred<Pick<ClusterEnd, 'error'>>();

  private constructor(channel: AgentChannel, files: ItemFiles, options: MemberOptions) {
    this.channel = channel;
    this.files = files;
    this.options = options;
    if (options.onEvent !== undefined) this.listeners.add(options.onEvent);
    this.ended = this.ending.promise;
    this.lines = new AgentConnection(
      channel,
      (message) => this.receive(message),
      (error) => this.channelEnded(error),
    );
    this.transfer = new Transfer(files);
    this.group = new GroupClient(this.lines, this.transfer, this.membership);
    this.locks = new LockClient(this.lines);
    this.maps = new Maps(this.lines, files, this.claimsEnded.promise, (...given) =>
      this.compareProgram(...given),
    );
    this.iterations = new IterationClient(this.group, this.transfer, this.maps.history, channel);
    this.ended.then(this.claimsEnded.resolve, this.claimsEnded.reject);
    channel.onProgramExit?.((failure, status) => this.abandon(failure, status));
  }

  /**
   * This member's position in `members`. It stays the same when another member finishes, but can
   * decrease when one dies (docs/reference/groups.md#ranks-and-ids).
   */
  get rank(): number {
    return this.membership.readRank();
  }

  set rank(rank: number) {
    this.membership.assign({ rank });
  }

  /**
   * The length of `members`. If another member joins after you have read `size`, your first
   * collective fails, because you may have divided the work by the old number
   * (docs/reference/groups.md#which-members-a-collective-expects).
   */
  get size(): number {
    return this.membership.readMembers().size;
  }

  set size(size: number) {
    this.membership.assign({ size });
  }

  /** The ids of the members, by rank. They may include members that have finished. */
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
      channel.close();
      await cluster.channelClosed.promise;
      throw error;
    }
  }

  /**
   * Resolves to this member's next item, which the member holds until you finish it. It resolves to
   * null once the job is over, the member has left, or a stop signal has arrived.
   *
   * @throws `E_USAGE` if the member would hold or wait for more than `workers` items.
   * @throws `E_OUTDATED` if a different program has computed the job's results.
   */
  async claim({ signal }: { readonly signal?: AbortSignal } = {}): Promise<Item | null> {
    signal?.throwIfAborted();
    if (this.itemProgramCheck === undefined)
      this.itemProgramCheck = this.compareProgram(this.options.compareCode);
    if (this.itemProgramCheck !== null) await unlessAborted(this.itemProgramCheck, signal);
    this.itemProgramCheck = null;
    if (this.end !== null || this.failure !== null) return this.claimAfterEnd();
    if (this.hasReceivedStopSignal) return null;
    const site = new CallSite();
    const claimant = deferred<Item | null>();
    const withdraw = (error: unknown): void => {
      const at = this.claimants.indexOf(claimant);
      if (at >= 0) this.claimants.splice(at, 1);
      claimant.reject(error);
    };
    const abandon = (): void => {
      if (!this.claimants.includes(claimant)) return;
      this.abandonedClaimCount += 1;
      withdraw(signal?.reason);
    };
    this.claimants.push(claimant);
    signal?.addEventListener('abort', abandon, { once: true });
    try {
      if (this.abandonedClaimCount > 0) this.abandonedClaimCount -= 1;
      else this.lines.send({ type: 'claim', count: 1 }, withdraw);
      return await claimant.promise;
    } catch (error) {
      throw error === signal?.reason ? error : site.locate(error);
    } finally {
      signal?.removeEventListener('abort', abandon);
    }
  }

  /**
   * Yields items until the job is over (docs/reference/groups.md#items). The end of the job ends
   * this member too, so use collectives before then.
   *
   * If `break` or an exception leaves the loop, you have 5 s to finish the last item, and then its
   * attempt fails. To keep an item for longer, take it with `claim`.
   *
   * @example
   * for await (const item of cluster.work()) {
   *   const content = await item.read();
   *   await item.complete({ stdout: `${content.length}\n` });
   * }
   */
  async *work(options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<Item, void, void> {
    for (;;) {
      const item = await this.claim(options);
      if (item === null) return;
      let didExitLoop = true;
      try {
        yield item;
        didExitLoop = false;
      } finally {
        if (didExitLoop) item.abandon();
      }
    }
  }

  /** Makes `for await (const item of cluster)` the same as a loop over `cluster.work()`. */
  [Symbol.asyncIterator](): AsyncGenerator<Item, void, void> {
    return this.work();
  }

  /**
   * Calls `fn`, which may be async, for each value, and resolves to all results in order. The
   * members that run the same map share the calls, and a dead member's calls move to the others.
   * Values and results may be anything that members can exchange.
   *
   * The results are stored, and the next run of the program reuses them. The rules are in
   * docs/reference/library.md#clustermap.
   *
   * @throws `E_OUTDATED` if the program's arguments or source files have changed since then.
   * @throws A `MapError` on every member if a call fails all `maxAttempts` attempts.
   * @throws `E_USAGE` inside a call of another map, or during `iterate`.
   * @throws `E_INTERRUPTED` after a stop signal.
   *
   * @example
   * const gain = 1.5;
   * const scaled = await cluster.map([1, 2, 3], (value) => value * gain, { version: gain });
   */
  async map<T, R>(
    values: Iterable<T>,
    fn: (value: T, index: number) => R,
    options: MapOptions = {},
  ): Promise<Awaited<R>[]> {
    // Stored results are looked up by a map's identity, which depends on the maps that ran before
    // it. A member that joins or resumes during `iterate` skips earlier rounds, so it would compute
    // a different identity from the others.
    if (this.iterations.isRunning) refuseUsage('map: cannot be called during iterate');
    return this.maps.run(values, fn, options);
  }

  /**
   * Computes in rounds, and resolves to the last state on every member. In each round, all members
   * call `step` with the same state, and the value that rank 0 returns becomes the next state.
   * `step` may use every collective, and `communicator()`. If a member joins, leaves or dies, the
   * current members repeat the round.
   *
   * Each state is stored, and the next run of the program resumes from it. The rules are in
   * docs/reference/iterate.md.
   *
   * @throws `E_OUTDATED` if the program's arguments or source files have changed since then.
   * @throws An `IterationError` on every member if `step` or `until` throws. The stored state is
   *   kept.
   *
   * @example
   * const last = await cluster.iterate(
   *   { round: 0, total: 0 },
   *   async ({ round, total }, { rank }) => ({
   *     round: round + 1,
   *     total: total + (await cluster.allreduce(rank * round, (left, right) => left + right)),
   *   }),
   *   { until: ({ round }) => round === 100 },
   * );
   */
  iterate<State>(first: State, step: Step<State>, options: IterateOptions<State>): Promise<State> {
    return this.iterations.run(first, step, options);
  }

  /**
   * Adds an input to the job. `added` is false if an item with the same content exists. You can
   * publish a name again with different content (docs/reference/agent.md#republishing-an-input).
   *
   * @example
   * await cluster.publish({ name: 'first', content: 'a line of text' });
   */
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
   * Controls whether the job may end once all its items have finished:
   * - true keeps the job open, so that you can publish more items later.
   * - null, the initial setting, lets it end only while this member is waiting for an item.
   * - false lets it end whatever this member is doing.
   */
  hold(on: boolean | null): void {
    this.lines.send({ type: 'hold', on });
  }

  /**
   * Runs a procedure on the member with this rank or id. A call that fails or is aborted does not
   * reject, but resolves to an outcome (docs/reference/calls.md#outcomes), such as `unknown` if
   * this member fails meanwhile. Other members may join or leave during the call.
   *
   * @throws `E_USAGE` if there is no such rank, the name is invalid, or the arguments cannot be
   * sent.
   *
   * @example
   * const procedures = { square: { effect: 'none', run: ({ x }: { x: number }) => x * x } } as const;
   * const cluster = await join({ dir: 'job', output: 'out', create: true, procedures });
   * const answer = await cluster.call(0, 'square', { x: 7 }, { deadlineMs: 5_000 });
   * if (answer.kind === 'replied' && answer.ok) console.log(answer.result + 1);
   * await cluster.leave();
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

  /**
   * Resolves to the payloads of all members, by rank, like `MPI_Allgather`. Every member reads all
   * payloads and holds them in memory, so with large values, `gather` and `broadcast` move less
   * data.
   *
   * @throws `E_EXCHANGE` if the round fails.
   */
  exchange<T = unknown>(payload: unknown, options: WaitOptions = {}): Promise<T[]> {
    const round = this.group.exchange({ kind: 'exchange', value: payload }, options);
    return this.iterations.guard(round as Promise<T[]>);
  }

  /**
   * Resolves when all members have called it.
   *
   * @throws `E_EXCHANGE` if the round fails.
   *
   * @example
   * await cluster.barrier({ deadlineMs: 60_000 });
   */
  barrier(options: WaitOptions = {}): Promise<void> {
    const round = this.group.exchange({ kind: 'barrier' }, options);
    return this.iterations.guard(round.then(() => undefined));
  }

  /**
   * Resolves to the value of the member `root`, on every member. The others' `value` is ignored.
   *
   * @throws `E_EXCHANGE` if the round fails.
   *
   * @example
   * const seed = await cluster.broadcast(Math.random());
   */
  broadcast<T>(value: T, root = 0, options: WaitOptions = {}): Promise<T> {
    const isRoot = this.membership.current.rank === root;
    // Return a copy on the root too, as on the other members, so that modifying the result never
    // modifies the caller's `value`.
    let own: unknown = null;
    const contribution = (): { value: unknown } => {
      if (isRoot) own = this.transfer.copy(value ?? null);
      return { value: own };
    };
    const round = this.group.exchange({ kind: 'broadcast', root, contribution }, options);
    return this.iterations.guard(round.then((values) => (isRoot ? own : values[root]) as T));
  }

  /**
   * Resolves to `values[rank]` of the member `root`, which passes one value for each member. The
   * others' `values` are ignored.
   *
   * @throws `E_EXCHANGE` if the round fails.
   * @throws `E_USAGE` on the root, unless it passes an array with one value for each member.
   *
   * @example
   * const starts = cluster.rank === 0 ? cluster.members.map((_, rank) => rank * 100) : null;
   * const start = await cluster.scatter(starts);
   */
  scatter<T>(values: readonly T[] | null, root = 0, options: WaitOptions = {}): Promise<T> {
    const contribution = (): { value: null } | { shares: readonly T[] } => {
      if (this.membership.current.rank !== root) return { value: null };
      if (!Array.isArray(values)) refuseUsage('scatter: the root must pass an array of values');
      return { shares: values };
    };
    const round = this.group.exchange({ kind: 'scatter', root, contribution }, options);
    return this.iterations.guard(round.then((shares) => shares[root] as T));
  }

  /**
   * Resolves to all values, indexed by rank, on the member `root`, and to null on the others.
   *
   * @throws `E_EXCHANGE` if the round fails.
   *
   * @example
   * const pids = await cluster.gather(process.pid);
   * if (pids !== null) console.log(pids.join(' '));
   */
  gather<T>(value: T, root = 0, options: WaitOptions = {}): Promise<T[] | null> {
    const isRoot = this.membership.current.rank === root;
    const round = this.group.exchange({ kind: 'gather', root, value }, options);
    return this.iterations.guard(round.then((values) => (isRoot ? (values as T[]) : null)));
  }

  /**
   * Combines the values of all members in the order of their ranks. With three members and the
   * reducer `f`, every member gets `f(f(v0, v1), v2)`. The reducer gets copies, so it may change
   * them.
   *
   * For values above 32 KiB, a reducer that uses no variable or function of your program is faster,
   * because rank 0 can run it for all. The others then wait for rank 0's program, so await the
   * result before you start a long computation.
   *
   * @throws `E_EXCHANGE` if the round fails.
   * @throws If the reducer throws, you get that exception, and the group needs no recovery.
   *
   * @example
   * const total = await cluster.allreduce(cluster.rank + 1, (left, right) => left + right);
   */
  allreduce<T>(value: T, reducer: (left: T, right: T) => T, options: WaitOptions = {}): Promise<T> {
    return this.iterations.guard(this.group.allreduce(value, reducer, options));
  }

  /**
   * Brings the members back into the same round after a collective fails, so that they can repeat
   * it. It resolves when all current members have called it, even if further members die meanwhile.
   * See docs/reference/groups.md#recovery for the rules.
   *
   * If `recover` fails at its deadline, call it again. The others may have completed the recovery
   * meanwhile, and the second call then returns the group that they formed.
   *
   * @throws `E_EXCHANGE` with the reason `mismatch` if one member missed the result of a collective
   * that the others completed. Call `recover` again, and broadcast one member's state.
   */
  recover(options: WaitOptions = {}): Promise<Recovery> {
    return this.group.recover(options);
  }

  /**
   * Returns a communicator for point-to-point messages, with `members` and their ranks.
   * Inside a step of `iterate`, it uses the members and ranks of that round.
   */
  communicator(): Communicator {
    const { round } = this.iterations;
    if (round !== null) return new RoundCommunicator(this.group, round);
    return new Communicator(this.group, this.membership.readMembers());
  }

  /**
   * Waits for the lock `name`, runs `block`, releases the lock, and resolves to the block's result.
   * The name is any string of 1 to 1024 characters. Members and their tasks get the lock in the
   * order of their requests. The rules are in docs/reference/groups.md#locks.
   *
   * `options` limit only the wait, and a `deadlineMs` of 0 tries once. **A holder that is paused or
   * cut off can lose the lock before its `signal` aborts,** so have the resource check `token`
   * where that matters.
   *
   * @throws `E_EXCHANGE` with the reason `deadline` if the lock was not acquired in time.
   * @throws `E_USAGE` if the name is invalid, or inside a block that holds the same lock.
   * @throws `E_EVICTED`, `E_CONTROL` or `E_INTERRUPTED` if the lock was lost, once the block has
   * ended.
   *
   * @example
   * const page = await cluster.withLock(
   *   'downloads',
   *   async ({ signal }) => (await fetch('https://example.org/', { signal })).text(),
   *   { deadlineMs: 60_000 },
   * );
   */
  withLock<T>(
    name: string,
    block: (lock: HeldLock) => T,
    options: WaitOptions = {},
  ): Promise<Awaited<T>> {
    return this.locks.withLock(name, block, options);
  }

  /** Subscribes to future events and returns a function that unsubscribes. */
  onEvent(listener: (event: ClusterEvent) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /**
   * Tells the others that this member has finished, and ends it once its items are completed or
   * released. Await every `send` first. If the member has failed, this still resolves, to the exit
   * code and the error of that failure.
   *
   * @example
   * process.exitCode = (await cluster.leave()).exitCode;
   */
  leave(): Promise<ClusterEnd> {
    this.group.leave({ finished: true });
    return this.ended;
  }

  /**
   * Supports `await using`, which ends the member when the block exits. Each item that the member
   * still holds counts as a failed attempt. The member does not count as finished unless the block
   * has called `leave`.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    this.abandon('its member was disposed of while it held the item');
    this.group.leave({ finished: false });
    await this.ended.catch((error: unknown) => {
      ignoreRequestFailure(error);
      this.warnIfUnreported();
    });
  }

  /**
   * Tells all members to stop, and resolves when this one has ended. A later run resumes the job.
   * With 'drain', the members may still complete the items that they hold. With 'now', those are
   * taken back.
   *
   * @throws `E_USAGE` for any other `kind`.
   */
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
    const onRefused = (error: Error): void => {
      this.jobOpened.reject(error);
      this.channel.close();
    };
    this.lines.greet();
    for (const [procedure, served] of Object.entries(procedures)) {
      checkProcedureName(procedure);
      const { effect, deadlineMs } = { deadlineMs: undefined, ...served };
      this.lines.send(
        { type: 'serve', procedure, effect, ...(deadlineMs === undefined ? {} : { deadlineMs }) },
        onRefused,
      );
    }
    this.lines.send({ type: 'join' }, onRefused);
    await this.jobOpened.promise;
  }

  /**
   * Has the agent compare this program with the one that computed the job's items, or the calls of
   * `map`. If the member stops meanwhile, the operation that follows reports that.
   */
  private compareProgram(compareCode = true, map?: string): Promise<void> | null {
    const program = this.channel.mainProgram?.();
    if (program === undefined || this.end !== null) return null;
    const request = {
      used: map === undefined ? describeProgram(program) : describeMap(program),
      compareCode,
      ...(map !== undefined && { map }),
    };
    return this.lines.ask({ type: 'compare', ...request }).then(
      () => {},
      (error: unknown) => {
        if (!hasCode(error, 'E_INTERRUPTED')) throw error;
      },
    );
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
        return void serve(message, this.options.procedures ?? {}, this.lines, this.transfer);
      case 'locks-lost':
        return this.locks.loseAll(
          new FlockstepError(
            'E_INTERRUPTED',
            'this member left the group, so it can no longer hold locks',
          ),
        );
      case 'open':
        this.transfer.prefix = message.valuePrefix;
        this.isJobOpen = true;
        return this.jobOpened.resolve();
      case 'joined':
        this.membership.current = message;
        this.view = message.view;
        this.id = message.members[message.rank] ?? '';
        this.epoch = message.epoch;
        break;
      case 'view':
        this.view = message.view;
        break;
      case 'ranks':
        this.membership.current = message;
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
    const item = new Item(message, this.lines, this.files);
    this.items.set(keyOf(message), item);
    if (this.maps.runIfMapCall(item)) return;
    const claimant = this.claimants.shift();
    if (claimant !== undefined) return claimant.resolve(item);
    this.abandonedClaimCount -= 1;
    // The caller that claimed this item has aborted, and no other is waiting.
    void item.release().catch(ignoreRequestFailure);
  }

  private endClaims(why: string): void {
    this.hasReceivedStopSignal = true;
    this.claimsEnded.resolve({ error: { code: 'E_INTERRUPTED', message: why } });
    for (const { resolve } of this.claimants.splice(0)) resolve(null);
    // A program that loops over items need not call `leave`, because the member normally ends with
    // the job. A stop signal ends the loop but not the member, which would keep the process alive.
    // Therefore, leave automatically once the program has nothing else to do.
    this.channel.onProgramIdle?.(
      () => this.lines.hasOpenQuestions || this.items.size > 0,
      () => this.lines.send({ type: 'leave' }),
    );
  }

  private finish(ended: AgentMessageOf<'ended'>): void {
    const { exitCode, error, failedRenewal } = ended;
    this.end = { exitCode, error, ...(failedRenewal && { failedRenewal }) };
    const cause = errorOfEnd(ended);
    this.jobOpened.reject(
      cause ??
        new FlockstepError(
          'E_INTERRUPTED',
          'could not join the job: this member was shut down while it was still starting',
        ),
    );
    this.locks.loseAll(
      cause ??
        new FlockstepError(
          'E_INTERRUPTED',
          'this member has shut down and can no longer hold locks; join again to take a lock',
        ),
    );
    if (cause?.code !== 'E_INTERRUPTED') this.failure = cause;
    for (const { resolve, reject } of this.claimants.splice(0))
      this.claimAfterEnd().then(resolve, reject);
    // Warn now, or the failure could go unnoticed: the program may never start another operation,
    // and `leave` does not reject.
    this.warnIfUnreported();
    const why = this.failure === null ? '' : ` (${this.failure.message})`;
    for (const item of this.items.values())
      item.revoke(
        `this member has shut down${why}. Unless its result was already recorded, the item is ` +
          'left for another member or a later run',
      );
    this.items.clear();
    this.ending.resolve(this.end);
    this.channel.close();
  }

  /**
   * The result of `claim` once the member has ended. Resolves to null if the job finished, or the
   * member left or was stopped on request. Otherwise, rejects with the member's error.
   */
  private async claimAfterEnd(): Promise<null> {
    if (this.failure === null) return null;
    this.isFailureReported = true;
    throw this.failure;
  }

  private warnIfUnreported(): void {
    const { failure, end } = this;
    if (failure === null || !this.isJobOpen) return;
    if (this.isFailureReported || this.lines.hasReportedEnd) return;
    const renewalFields = Object.entries(end?.failedRenewal ?? {}).map((entry) => entry.join(' '));
    const counts =
      renewalFields.length === 0 ? '' : ` (lock renewals: ${renewalFields.join(', ')})`;
    this.warn(
      `this member has failed: ${failure.message}${counts}. ` +
        `Run \`flockstep explain ${failure.code}\` for advice`,
    );
  }

  private warn(text: string): void {
    this.isFailureReported = true;
    this.channel.warn?.(text);
  }

  /**
   * Gives up the items that the member holds, when the program exits or disposes of the member. If
   * `failure` is given, fails each item with that reason. Otherwise, sends `leave`, and the agent
   * releases any unfinished items. `exitStatus` is the exit status of the program, if it is
   * exiting.
   */
  private abandon(failure: string | Error | null, exitStatus?: number): void {
    if (failure === null)
      this.lines.send({ type: 'leave', ...(exitStatus === 0 && { finished: false }) });
    else for (const item of this.items.values()) item.fail(failure).catch(ignoreRequestFailure);
  }

  private channelEnded(error: FlockstepError): void {
    this.channelClosed.resolve();
    if (this.end !== null) return;
    this.failure = error;
    this.locks.loseAll(error);
    this.jobOpened.reject(error);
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
