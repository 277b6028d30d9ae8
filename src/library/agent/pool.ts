/**
 * The worker pool of an agent. It runs no commands. Instead, the agent's client program requests
 * items, processes them and reports the outcomes. Each request for one item is a claim, which the
 * pool presents to the master as a ready worker. A claim is open until it gets its item.
 *
 * An item is revoked (taken back from the client) when it times out or the job is stopped
 * immediately, as by `stop --now`. The pool cannot stop the client from working on a revoked item,
 * but it rejects the completion of any item that the client does not currently hold.
 *
 * There are two kinds of claim. In the library's `map` operation, each function call is an item,
 * and the map's claims accept only its own items. A plain claim accepts only items that belong to
 * no map. Ready workers are interchangeable: the pool picks a matching claim only when the master
 * assigns an item.
 */
import { FlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import { invariant } from '../../base/errors/assert.ts';
import { isMapCall } from '../../base/records/items/map-call.ts';
import type { FollowedMap, MapCall } from '../../base/ports/map-calls.ts';
import { Condition } from '../../base/async/waiting.ts';
import { deferred } from '../../base/async/queues.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type {
  Assignment,
  SubmitInputOutcome,
  SubmittedInput,
  CommandResult,
  Settlement,
  ShutdownOutcome,
  WorkerEvents,
  WorkerPool,
} from '../../base/ports/workers.ts';
import type { AgentMessage, AgentRequestOf } from '../../coordinator/wire/messages.ts';
import { streamDigestOf, resultOfCompletion, type WriteFile } from './completion.ts';
import type { OutagePort } from '../../base/ports/outages.ts';
import { pausingClock } from '../../base/async/pausing-clock.ts';

type Lease = Pick<Assignment, 'item' | 'token'>;
/** How an attempt ended. */
type AttemptOutcome = Partial<CommandResult>;

interface HeldItem {
  readonly worker: number;
  readonly assignment: Assignment;
  readonly sinceMs: number;
  /** Aborted when the attempt ends, to cancel the timers that would revoke the item. */
  readonly timer: AbortController;
}

export interface ClientPoolOptions {
  /** The maximum number of open claims plus held items, excluding those that belong to maps. */
  readonly size: number;
  readonly clock: Clock;
  readonly outages?: OutagePort | undefined;
  readonly send: (message: AgentMessage) => void;
  readonly writeFile: WriteFile;
}

/** The set of items that a claim accepts. */
type ItemFilter = Pick<ReadonlySet<string>, 'has'>;

const PLAIN_ITEMS: ItemFilter = { has: (item) => !isMapCall(item) };
const EMPTY = new Uint8Array(0);
/**
 * How long the client may still complete an item that it has abandoned, by leaving its loop over
 * the items while holding it. A program may `break` out of the loop and complete the item just
 * afterwards.
 */
const ABANDONED_MS = 5_000;
const ABANDONED_REASON = 'its loop exited before the item was finished; claim() keeps an item';

export class ClientPool implements WorkerPool {
  readonly size: number;
  readonly takesNoneAhead = true;
  readonly bringsInputs = true;
  private readonly options: ClientPoolOptions;
  /** The numbers of the workers that are neither ready nor holding an item. */
  private readonly freeWorkers: number[];
  /** The workers that have been reported to the master as ready. */
  private readonly readyWorkers = new Set<number>();
  /**
   * The number of open claims, keyed by the set of items that they accept. There is one entry for
   * plain claims, and one for each map in progress.
   */
  private readonly claims = new Map<ItemFilter, number>([[PLAIN_ITEMS, 0]]);
  private readonly held = new Set<HeldItem>();
  private readonly emptied = new Condition();
  private events: WorkerEvents | null = null;
  private readonly started = deferred<WorkerEvents>();
  /**
   * The value of the client's last `hold` request. True keeps the job open for more inputs, and
   * false lets it finish. Null, the default, keeps it open unless the client is waiting on a plain
   * claim.
   */
  private hold: boolean | null = null;
  private ended = false;
  private isClientGone = false;
  private takesClaims = true;

  constructor(options: ClientPoolOptions) {
    this.options = options;
    this.size = options.size;
    this.freeWorkers = Array.from({ length: options.size }, (_, index) => index + 1);
  }

  /** Whether the client has asked for an item, and holds none. */
  get isAwaited(): boolean {
    return this.held.size === 0 && [...this.claims.values()].some((count) => count > 0);
  }

  get holdsItems(): boolean {
    return this.held.size > 0;
  }

  // --- Called for the client ---

  /** Throws E_USAGE if open claims plus held items would exceed `size`. */
  claim(count: number): void {
    const held = [...this.held].filter(({ assignment }) => PLAIN_ITEMS.has(assignment.item));
    const open = held.length + this.claimsOf(PLAIN_ITEMS);
    if (open + count > this.size)
      refuseUsage(
        `cannot claim ${count} more ${count === 1 ? 'item' : 'items'}: this member already holds ` +
          `or has requested ${open}, and its limit is ${this.size} (--workers)`,
      );
    this.claimAmong(PLAIN_ITEMS, count);
  }

  /**
   * Adds `count` claims that accept only `items`. If these are a map's items, the job is also kept
   * from finishing until `endClaims` is called, even if `count` is 0.
   */
  claimAmong(items: ItemFilter, count: number): void {
    this.claims.set(items, this.takesClaims ? this.claimsOf(items) + count : 0);
    this.matchWorkers();
  }

  endClaims(items: ItemFilter): void {
    this.claims.delete(items);
    this.matchWorkers();
  }

  /** Ends the open claims, and ignores all later ones. The client keeps the items that it holds. */
  stopClaims(): void {
    this.takesClaims = false;
    for (const items of this.claims.keys()) this.claims.set(items, 0);
    this.matchWorkers();
  }

  /** Asks the master to deliver the outcomes of a map's calls, once the pool has started. */
  follow(calls: readonly MapCall[]): Promise<FollowedMap> {
    return this.started.promise.then(({ follow }) => {
      invariant(follow !== undefined, 'the master must support map requests');
      return follow(calls);
    });
  }

  async hasResults(): Promise<boolean> {
    return (await (await this.started.promise).hasResults?.()) !== false;
  }

  /** Throws E_LEASE if the client does not hold the item. */
  complete(request: AgentRequestOf<'complete'>): void {
    const held = this.requireHeld(request);
    this.end(held, resultOfCompletion(request, held.assignment.spool, this.options.writeFile));
  }

  /** Throws E_LEASE if the client does not hold the item. */
  release(lease: Lease): void {
    this.end(this.requireHeld(lease), { released: true });
  }

  /**
   * Fails the attempt unless the client completes or releases the item within ABANDONED_MS. Ignores
   * an item that is not held.
   */
  abandon(lease: Lease): void {
    const held = this.find(lease);
    if (held === undefined) return;
    void this.revokeAfter(held, ABANDONED_MS, ABANDONED_REASON, { failed: ABANDONED_REASON });
  }

  /**
   * Marks the client as disconnected, so that any item assigned later is released immediately.
   * Returns whether the client still holds items.
   */
  disconnect(): boolean {
    this.isClientGone = true;
    return this.held.size > 0;
  }

  /** Resolves when the client holds no item. */
  async whenEmpty(): Promise<void> {
    while (this.held.size > 0) await this.emptied.wait();
  }

  /**
   * Releases the client's items or, if `failed` is given, fails their attempts with that reason.
   */
  endHeld(failed?: string): void {
    const attemptOutcome = failed === undefined ? ({ released: true } as const) : { failed };
    for (const held of this.held) this.end(held, attemptOutcome);
  }

  setHold(hold: boolean | null): void {
    this.hold = hold;
  }

  /** Passes an input that the client has published to the master, which adds it as an item. */
  bring(input: SubmittedInput): Promise<SubmitInputOutcome> {
    const bring = this.events?.bring;
    invariant(bring !== undefined, 'the master must support publishing inputs');
    return bring(input);
  }

  // --- Called by the master ---

  async start(events: WorkerEvents): Promise<void> {
    this.events = events;
    this.started.resolve(events);
    for (const worker of this.readyWorkers) events.ready(worker);
  }

  wants(item: string): boolean {
    return this.claimFor(item) !== undefined;
  }

  assign(worker: number, assignment: Assignment): void {
    if (this.ended) return;
    invariant(
      this.readyWorkers.delete(worker),
      `worker ${worker} must request an item before receiving one`,
    );
    const { clock, send } = this.options;
    const held = { worker, assignment, sinceMs: clock.now(), timer: new AbortController() };
    this.held.add(held);
    const claim = this.claimFor(assignment.item);
    if (claim !== undefined) this.claims.set(claim, this.claimsOf(claim) - 1);
    if (this.isClientGone || claim === undefined) {
      this.end(held, { released: true });
      return this.matchWorkers();
    }
    if (assignment.timeoutMs > 0)
      void this.revokeAfter(held, assignment.timeoutMs, 'it timed out', { timedOut: true });
    send({
      type: 'item',
      item: assignment.item,
      token: assignment.token,
      name: assignment.name ?? null,
      path: assignment.environment['FLOCKSTEP_INPUT'] ?? '',
      out: assignment.environment['FLOCKSTEP_OUT'] ?? '',
    });
  }

  /**
   * Revokes all items. The client cannot be killed, so its later completions are refused instead.
   */
  killAll(): void {
    for (const held of this.held) this.revoke(held, 'the job is being stopped', { released: true });
  }

  expectsInputs(): boolean {
    if (this.ended || this.isClientGone) return false;
    const hasOpenMap = this.claims.size > 1;
    return hasOpenMap || (this.hold ?? this.claimsOf(PLAIN_ITEMS) === 0);
  }

  settled({ item, token }: Lease, outcome: Settlement): void {
    this.options.send({ type: 'settled', item, token, outcome });
  }

  /**
   * There are no processes to stop: waits up to `graceMs` for the held items, then revokes the
   * rest.
   */
  async shutdown(options: { seed: string; graceMs: number }): Promise<ShutdownOutcome> {
    const { clock } = this.options;
    const startedMs = clock.now();
    while (this.held.size > 0 && clock.now() < startedMs + options.graceMs) await clock.sleep(10);
    this.killAll();
    this.ended = true;
    return {
      clean: true,
      acknowledged: Array.from({ length: this.size }, (_, index) => index + 1),
      pending: [],
      quarantinedAcks: 0,
      communicationErrors: 0,
      elapsedMs: Math.round(clock.now() - startedMs),
    };
  }

  private claimsOf(items: ItemFilter): number {
    return this.claims.get(items) ?? 0;
  }

  private claimFor(item: string): ItemFilter | undefined {
    for (const [items, count] of this.claims) if (count > 0 && items.has(item)) return items;
    return undefined;
  }

  /**
   * Adjusts the number of ready workers to match the number of open claims. A surplus worker is
   * withdrawn, unless the master is already assigning it an item.
   */
  private matchWorkers(): void {
    const open = [...this.claims.values()].reduce((sum, count) => sum + count, 0);
    while (this.readyWorkers.size < open) {
      const worker = this.freeWorkers.shift() ?? this.readyWorkers.size + this.held.size + 1;
      this.readyWorkers.add(worker);
      this.events?.ready(worker);
    }
    for (const worker of this.readyWorkers) {
      if (this.readyWorkers.size === open) return;
      if (this.events?.recall?.(worker) !== true) continue;
      this.readyWorkers.delete(worker);
      this.freeWorkers.push(worker);
    }
  }

  private find({ item, token }: Lease): HeldItem | undefined {
    for (const held of this.held)
      if (held.assignment.item === item && held.assignment.token === token) return held;
    return undefined;
  }

  private requireHeld({ item, token }: Lease): HeldItem {
    const held = this.find({ item, token });
    if (held !== undefined) return held;
    throw new FlockstepError(
      'E_LEASE',
      `the request was rejected, because this member does not hold item ${item.slice(0, 12)} ` +
        `(token ${token}); the item may have been finished or reassigned, so stop working on it`,
    );
  }

  private end(held: HeldItem, attemptOutcome: AttemptOutcome): void {
    if (!this.held.delete(held)) return;
    const { worker } = held;
    held.timer.abort();
    if (this.held.size === 0) this.emptied.notifyAll();
    this.freeWorkers.push(worker);
    const nothing = streamDigestOf(EMPTY);
    this.events?.result({
      worker,
      item: held.assignment.item,
      token: held.assignment.token,
      exitStatus: null,
      signal: null,
      timedOut: false,
      startError: null,
      durationMs: Math.round(this.options.clock.now() - held.sinceMs),
      stdout: nothing,
      stderr: nothing,
      stdoutBase64: '',
      ...attemptOutcome,
    });
  }

  private async revokeAfter(
    held: HeldItem,
    delayMs: number,
    why: string,
    attemptOutcome: AttemptOutcome,
  ): Promise<void> {
    const { clock, outages } = this.options;
    await pausingClock(clock, outages).sleep(delayMs, held.timer.signal);
    if (this.held.has(held)) this.revoke(held, why, attemptOutcome);
  }

  private revoke(held: HeldItem, reason: string, attemptOutcome: AttemptOutcome): void {
    const { item, token } = held.assignment;
    this.options.send({ type: 'revoked', item, token, reason });
    this.end(held, attemptOutcome);
  }
}
