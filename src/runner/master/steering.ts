/**
 * Makes a master act on the request log (stop, pause, cancel, add) throughout its lifetime [P-244
 * to P-249]. Item requests are those that change the ledger, such as cancel and add.
 *
 * The root master polls the log periodically and whenever a CLI command wakes it. It applies the
 * item requests and publishes its progress in its register (state file), which the other masters
 * read anyway. They poll the log themselves only while the root master is unresponsive or work is
 * suspended, and after they have stalled.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { inputOf } from '../../base/records/items/item-input.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import { memberIntervalsOf } from '../../coordinator/members/intervals.ts';
import { EVICTED_TEXT } from '../../coordinator/members/rules/view-change.ts';
import { leasesOf } from '../ledger/rules/lease.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { AttemptOutcome } from '../scheduler/attempt-outcome.ts';
import { applyRequests, type RequestEffect } from '../steering/apply.ts';
import type { RequestFollower } from '../steering/follower.ts';
import { appendRequest, type AppendOptions } from '../steering/log.ts';
import { stateOfView, type OpenedView, type RequestState } from '../steering/rules/state.ts';
import type { SteeredLedger } from '../steering/target.ts';
import type { JobWork } from './job-work.ts';
import type { Membership } from './membership.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { FOR_PEOPLE } from '../../base/ports/log.ts';
import type { MasterLifecycle } from '../../coordinator/lifecycle/lifecycle.ts';
import { Condition } from '../../base/async/waiting.ts';
import { CANCELLED } from '../../base/records/items/failure-reasons.ts';

/**
 * The minimum polling interval for the log: normally, and while a CLI command is waiting for a
 * reply.
 */
const POLL_MS = { usual: 1_000, called: 200 };
/**
 * The root master counts as unresponsive after this many missed heartbeats. Polling for new views
 * uses the same threshold.
 */
const MISSED_BEATS = 2;
/** A master counts as stalled if its loop overruns its polling interval by this much. */
const STALL_MS = 2_000;
/** The root master caches the effects of this many requests, for CLI commands to query. */
const EFFECTS_MAX = 256;

const PAUSED = 'the job is paused: no new commands will start until you run `flockstep resume`';
const RESUMED = 'the job is resumed';

/**
 * A master's progress through the request log, as published in its register. The three numbers are
 * positions in the log:
 * - `seen`: the master has read the log up to here.
 * - `obeyed`: the stops and pauses up to here have taken effect, so the master will start no
 *   command that they forbid.
 * - `applied`: the item requests up to here are in the ledger, and the master has caught up with
 *   their changes.
 */
type RequestProgress = Required<Omit<NonNullable<Frame['steering']>, 'cancels'>>;

const PROGRESS_KEYS = ['paused', 'seen', 'obeyed', 'applied'] as const;

const progressIn = ({ steering }: Pick<Frame, 'steering'>): RequestProgress => {
  const { paused = false, seen = 0, obeyed = 0, applied = 0 } = steering ?? {};
  return { paused, seen, obeyed, applied };
};

const throwEvicted = (): never => {
  throw new FlockstepError('E_EVICTED', EVICTED_TEXT);
};

export class Steering {
  /** Root only: the effects of the latest item requests, by position in the log. */
  readonly effects = new Map<number, RequestEffect>();
  private membership: Membership;
  private readonly master: MasterLifecycle;
  private readonly job: JobWork;
  private readonly requestLog: RequestFollower;
  private activeAtMs: number;
  /** When a new request was last found. */
  private requestFoundAtMs = Number.NEGATIVE_INFINITY;
  private reading: Promise<void> | null = null;
  private applying: Promise<void> | null = null;
  /** The number of unfinished log reads that were triggered by a stall. */
  private pendingStallReads = 0;
  /**
   * This master takes no work until it has caught up with the item requests up to this position.
   */
  private requiredPosition = 0;
  private readonly progressChanged = new Condition();
  private isPauseLogged = false;

  constructor(membership: Membership, master: MasterLifecycle, job: JobWork) {
    this.membership = membership;
    this.master = master;
    this.job = job;
    this.requestLog = membership.requests;
    this.activeAtMs = membership.ports.clock.now();
    membership.control.feeder?.((position) => this.applyUntil(position));
  }

  get followed(): RequestProgress {
    return progressIn(this.membership.own.current);
  }

  /**
   * True shortly after a new request is found. The CLI command that stored it is then likely to
   * make an RPC call for the result.
   */
  get hasRecentRequest(): boolean {
    return this.membership.ports.clock.now() - this.requestFoundAtMs < STALL_MS;
  }

  /**
   * True on the root master while an item request has not been applied. The job must not end until
   * it has.
   */
  get hasPending(): boolean {
    return this.membership.rank === 0 && this.followed.applied < this.state.lastOnItems;
  }

  /**
   * The job's state according to the last entry of the request log. That entry is ignored if it
   * belongs to an earlier job in the same directory, which `gc --retire` has ended.
   */
  private get state(): Pick<RequestState, 'paused' | 'lastOnItems'> {
    const { state } = this.requestLog.end;
    return state.epoch === this.membership.view.epoch ? state : { paused: false, lastOnItems: 0 };
  }

  /**
   * True while there may be requests that this master has not acted on, so it must take no work.
   */
  private get isBehind(): boolean {
    return this.pendingStallReads > 0 || this.followed.applied < this.requiredPosition;
  }

  enterView(membership: Membership): void {
    this.membership = membership;
  }

  /**
   * The root master calls this before any master works in the view. It appends an `open` entry,
   * which can succeed only after it has read the whole log.
   */
  async openAsRoot(job: Pick<OpenedView, 'creator' | 'selection'>): Promise<void> {
    const { view, options, ports } = this.membership;
    const opened = { ...job, view: view.view, needs: [...(options.needs?.columns ?? [])] };
    await this.append((state) => ({
      request: { kind: 'open' },
      facts: stateOfView(state, opened) ?? throwEvicted(),
    }));
    const { store } = ports;
    if (store !== undefined)
      await withRetry(ports.directory, () => store.beginView(this.requestLog.end.state.removal));
  }

  /** Clears any pause. The root master calls this when no items are left. */
  async endRun(): Promise<void> {
    if (!this.state.paused) return;
    const { view } = this.membership.view;
    await this.append((state) =>
      state.view > view ? throwEvicted() : { request: { kind: 'resume' } },
    );
  }

  private async append(entry: AppendOptions['entry']): Promise<void> {
    const { ports, view } = this.membership;
    this.requestLog.advanceTo((await appendRequest(ports, { epoch: view.epoch, entry })).record);
    this.obey();
  }

  /** Called when root has opened the job in this view, before this master works in it. */
  async open(): Promise<void> {
    await this.requestLog.enterView(this.membership.ports, this.rootProgress.seen);
    this.requiredPosition = this.state.lastOnItems;
    this.obey();
  }

  /** Resolves once the requests that were stored before this view opened are in the ledger. */
  async awaitCaughtUp(): Promise<void> {
    while (this.followed.applied < this.requiredPosition) await this.progressChanged.wait();
  }

  /** If this master has just stalled, suspends work until the log has been read again. */
  checkStall(): void {
    const { ports } = this.membership;
    const now = ports.clock.now();
    const wasStalled = now - this.activeAtMs > memberIntervalsOf(this.membership).pollMs + STALL_MS;
    this.activeAtMs = now;
    if (!wasStalled || !this.master.state.hasWorked) return;
    this.pendingStallReads += 1;
    this.obey();
    void this.inBackground(async () => {
      await this.requestLog.refresh(ports);
      this.requiredPosition = this.state.lastOnItems;
      this.pendingStallReads -= 1;
    });
  }

  /**
   * Called on each loop iteration within a view. `isCalled` means that a CLI command has just
   * created a wake-up file.
   */
  poll(isCalled = false): void {
    const { ports } = this.membership;
    this.checkStall();
    const now = ports.clock.now();
    const { seen } = this.rootProgress;
    const isDue = now - this.requestLog.listedAtMs >= this.pollIntervalMs(now, isCalled);
    if (this.reading === null && (isDue || seen > this.requestLog.end.position)) {
      const read = (): Promise<void> =>
        isDue ? this.requestLog.refresh(ports) : this.requestLog.readUntil(ports, seen);
      this.reading = this.inBackground(read).finally(() => (this.reading = null));
    }
    this.obey();
  }

  /**
   * The interval at which to poll the log. It is infinite while this master can rely on the root
   * master's register to announce new requests. `peers.root` is null on the root master itself.
   */
  private pollIntervalMs(now: number, isCalled: boolean): number {
    const { beatMs } = memberIntervalsOf(this.membership);
    const { root } = this.membership.peers;
    if (root === null && isCalled) return POLL_MS.called;
    const followsRoot =
      root?.frame?.lifecycle !== 'suspended' &&
      this.master.state.stage === 'working' &&
      (root?.silentForMs(now) ?? Infinity) < MISSED_BEATS * beatMs;
    return followsRoot ? Infinity : Math.max(POLL_MS.usual, beatMs);
  }

  private get rootProgress(): RequestProgress {
    const { root } = this.membership.peers;
    return root === null ? this.followed : progressIn(root.frame ?? {});
  }

  /**
   * Runs `task` and acts on any requests that it has read. A failure is fatal. The main loop is
   * woken only if there was progress, so that an idle master stays asleep.
   */
  private async inBackground(task: () => Promise<void>): Promise<void> {
    const before = this.followed;
    try {
      await task();
      this.obey();
    } catch (error) {
      this.master.fatal(error);
    }
    const { seen, applied } = this.followed;
    if (seen !== before.seen || applied !== before.applied) this.membership.ports.wakeup.nudge();
  }

  /**
   * Acts on the requests read so far: stops or pauses work, kills the commands of cancelled items,
   * and publishes this master's progress.
   */
  private obey(): void {
    const { ports, rank, options, view } = this.membership;
    const { opened, pool } = this.job;
    const { work, ledger } = opened ?? {};
    const { stop, end } = this.requestLog;
    const { paused } = this.state;
    const before = this.followed;
    // A stop request also clears a pause. Dispatch the stop first, so that no command starts in
    // between.
    if (stop !== null && opened !== null)
      this.master.dispatch({ kind: 'stop-requested', stopRequest: stop });
    if (this.isBehind) work?.setHold('requests', true);
    work?.setHold('user', paused);
    work?.setHold('requests', this.isBehind);
    for (const lease of ledger?.lost.takeCancelled() ?? []) pool?.kill?.(lease);
    const mayStillStart = (paused || stop !== null) && work?.hasAssignmentsAhead === true;
    this.publish({
      paused,
      seen: end.position,
      ...(mayStillStart ? {} : { obeyed: end.position }),
    });
    if (end.position !== before.seen && this.master.state.stage === 'working')
      this.requestFoundAtMs = ports.clock.now();
    // Log a pause only after the root master has opened this view. Until then, the pause may be
    // left over from a retired job that used the same epoch, and may not apply to this job.
    if (paused === this.isPauseLogged || stop !== null || end.state.view < view.view) return;
    this.isPauseLogged = paused;
    // A joiner also prints the message, because its output is separate from the root master's.
    if (rank === 0 || options.join !== undefined)
      ports.log.info(FOR_PEOPLE, paused ? PAUSED : RESUMED);
  }

  private publish(patch: Partial<RequestProgress>): void {
    const before = this.followed;
    const steering = { ...before, ...patch };
    if (PROGRESS_KEYS.every((key) => steering[key] === before[key])) return;
    this.membership.own.update({ steering });
    this.progressChanged.notifyAll();
  }

  /**
   * Brings the ledger up to date with the item requests: the root master applies them, and the
   * others read the resulting transactions. Called on each main loop iteration, after the peers'
   * registers have been read.
   */
  followItems(): void {
    const { job } = this;
    if (this.applying !== null || !job.isReady) return;
    const { ledger, work } = job.parts;
    const { applied } = this.rootProgress;
    let task: Promise<void> | null | undefined = null;
    if (this.hasPending) task = work.perform((outcome) => this.applyAsRoot(ledger, outcome));
    else if (applied > this.followed.applied) task = this.readLeases(ledger, applied);
    if (task) this.applying = this.inBackground(() => task).finally(() => (this.applying = null));
  }

  /**
   * Root only: reads up to a stored request, and applies it unless the job is opening or ending.
   */
  async applyUntil(position: number): Promise<void> {
    await this.requestLog.readUntil(this.membership.ports, position);
    this.obey();
    await this.applying;
    this.followItems();
    await this.applying;
  }

  /**
   * Reads the shards in which this master holds leases, to learn of cancelled items, and then
   * reports that it has caught up with the log position `applied`.
   */
  private async readLeases(ledger: Ledger, applied: number): Promise<void> {
    const { incarnation } = this.membership;
    await ledger.readShards((state) => leasesOf(state, incarnation).length > 0);
    this.publish({ applied });
  }

  private async applyAsRoot(ledger: Ledger, outcome: AttemptOutcome): Promise<void> {
    const { own } = this.membership;
    const { end } = this.requestLog;
    for (const [position, effect] of await applyRequests(
      this.steeredLedgerOf(ledger, outcome),
      end,
    ))
      this.effects.set(position, effect);
    for (const position of [...this.effects.keys()].slice(0, -EFFECTS_MAX))
      this.effects.delete(position);
    // Publish the latest transaction number of each shard. A master whose item was cancelled then
    // knows that the transaction exists, even if its directory listing is stale.
    const { work } = own.current;
    own.note({ work: work && { ...work, positions: ledger.owners.knownPositions() } });
    await this.readLeases(ledger, end.state.lastOnItems);
  }

  private steeredLedgerOf(ledger: Ledger, outcome: AttemptOutcome): SteeredLedger {
    const { ports, view } = this.membership;
    const { epoch } = view;
    return {
      ports,
      run: { epoch, selection: ledger.selector.selection },
      selector: ledger.selector,
      results: ports.corpus(epoch),
      selectsDone: true,
      onCancelled: async (item) => {
        const state = ledger.item(item);
        if (state === null) return;
        const attempts = Math.max(1, state.attempts);
        const lease = { item, ...inputOf(state), token: state.grants, attempts };
        await outcome.publishUnattempted(lease, CANCELLED);
      },
    };
  }
}
