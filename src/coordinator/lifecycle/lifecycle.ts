/**
 * Runs the state machine in rules/lifecycle.ts for the lifetime of a master. Applies its effects,
 * publishes its state in the master's register (the state file that peers poll), and owns
 * everything that outlives a view.
 *
 * Guarantee: a result is published only under a valid proof, and a command starts only while this
 * master cannot have been evicted. Waiting for either condition is bounded only by the outage
 * timeout.
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import {
  initialState,
  holdsWork,
  publishedStateOf,
  stepMaster,
  jobStopOf,
  type LifecycleEvent,
  type LifecycleState,
  type StopRequest,
  isExiting,
} from './rules/lifecycle.ts';
import { isAskedToStop } from './enter.ts';
import { emptyProvedFiles, type ProvedFiles } from '../proof/descriptors.ts';
import type { Prover } from '../proof/prover.ts';
import type { FirstError } from '../members/membership.ts';
import { CallTally, Partners, type MemberCallService } from '../rpc/index.ts';
import { linkMember } from '../group/member-link.ts';
import type { ViewMonitor } from '../members/view-monitor.ts';
import type { MemberContext } from './context.ts';
import type { MemberWork } from './work.ts';
import { Condition } from '../../base/async/waiting.ts';
import { outageTimeoutOf, ridesOutOutages, suspensionTimeoutOf } from '../members/outage-policy.ts';
import { ProofRetries } from './proof-retries.ts';
import { OUTAGE_MS_MIN } from '../../base/records/timing.ts';

export type WorkFactory = (lifecycle: MasterLifecycle) => MemberWork;

/** The text of the `draining` event for each stop request. */
const DRAINING_TEXTS: Readonly<Record<StopRequest, string>> = {
  none: '',
  leave: 'leaving the run after finishing the running commands',
  'leave-now': 'leaving the run after terminating the running commands',
  drain: 'finishing the running commands',
  now: 'terminating the running commands',
};

export class MasterLifecycle {
  readonly failure: FirstError;
  readonly work: MemberWork;
  /** True once this master has proved the lock and opened the job in any view. */
  hasBegun = false;
  /** Watches for the end of the current view. Set by the `ViewRun` of that view. */
  monitor: ViewMonitor | null = null;
  readonly callTally = new CallTally();
  /**
   * Tracks the peers with which this master exchanges calls. Null unless its program makes or
   * answers calls.
   */
  readonly partners: Partners | null;
  /** Null unless this master is an agent. */
  readonly memberCalls: MemberCallService | null;
  /**
   * The identities of the coordination directory and the lock files, which must not change between
   * proofs.
   */
  readonly proved: ProvedFiles = emptyProvedFiles();
  private readonly firstMembership: MemberContext;
  private current: LifecycleState;
  /**
   * The object that proved the lock in the most recently proved view. It tracks whether that proof
   * is still valid.
   */
  private prover: Prover | null = null;
  /**
   * Limits how long a proof that timed out is retried. Null if no proof has timed out since the
   * last successful one.
   */
  private retries: ProofRetries | null = null;
  /**
   * Set when this master has missed heartbeats for so long that it may have been evicted. Cleared
   * once a later view is proved. `isBetweenViews` is true if that happened while the master was
   * moving to a new view.
   */
  private silence: { readonly cause: FlockstepError; isBetweenViews: boolean } | null = null;
  /** The time until which commands may run, on this master's clock. */
  private permittedUntilMs = Number.POSITIVE_INFINITY;
  private readonly changed = new Condition();

  constructor(firstMembership: MemberContext, failure: FirstError, createWork: WorkFactory) {
    this.firstMembership = firstMembership;
    this.failure = failure;
    this.current = initialState({
      mayChange:
        firstMembership.options.failFast !== true || ridesOutOutages(firstMembership.options),
      isFounded: firstMembership.view.cause.kind === 'founded',
    });
    this.work = createWork(this);
    const { control, own, ports, peers } = firstMembership;
    this.partners = control.calls === undefined ? null : new Partners({ ...ports, own }, peers);
    this.memberCalls = linkMember(firstMembership, {
      mayAct: () => this.mayAct,
      isViewLatest: () => this.monitor?.isViewLatest() === true,
      tally: this.callTally,
      partners: this.partners,
    });
    failure.listen((cause) => this.dispatch({ kind: 'failed', cause }));
    firstMembership.own.silenceListener = {
      holdsWork: () => holdsWork(this.current),
      onSilence: (cause) => {
        this.silence = { cause, isBetweenViews: this.current.stage === 'changing' };
        this.suspend(cause);
      },
      ...(ridesOutOutages(firstMembership.options) && {
        onWritten: (safeForMs) => this.renewRunPermit(safeForMs),
      }),
    };
  }

  /**
   * Called after this master has written its register. Peers cannot evict it and take over its
   * items for another `safeForMs`, so its commands are permitted to run for that long [P-332].
   */
  private renewRunPermit(safeForMs: number): void {
    if (this.silence !== null) return;
    const nowMs = this.firstMembership.ports.clock.now();
    // An exiting master no longer checks whether it has been evicted, so it must not extend
    // `permittedUntilMs` once that time has passed.
    if (isExiting(this.current) && nowMs > this.permittedUntilMs) return;
    this.permittedUntilMs = nowMs + safeForMs;
    this.work.permitRunning?.(safeForMs);
  }

  get state(): LifecycleState {
    return this.current;
  }

  /** Applies an event. This is the only place where the state changes. */
  dispatch(event: LifecycleEvent): void {
    const { state, effects } = stepMaster(this.current, event);
    if (state === this.current) return;
    invariant(
      !state.mayPublish || (state.mayStart && state.stage !== 'suspended'),
      'a suspended or paused master must not store results',
    );
    const isNewRequest = state.stopRequest !== this.current.stopRequest;
    this.current = state;
    if (isNewRequest)
      this.firstMembership.control.onEvent({
        kind: 'draining',
        why: DRAINING_TEXTS[state.stopRequest],
        ...(effects.some(({ kind }) => kind === 'kill') ? { isImmediate: true } : {}),
      });
    for (const effect of effects) {
      if (effect.kind === 'fail') this.failure.set(effect.cause);
      this.work.apply(effect);
    }
    this.publishState();
    this.changed.notifyAll();
    this.firstMembership.ports.wakeup.nudge();
  }

  /** Writes the lifecycle state and the stop request to the register if either has changed. */
  private publishState(): void {
    const { own } = this.firstMembership;
    const lifecycle = publishedStateOf(this.current) ?? own.current.lifecycle;
    const kind = jobStopOf(this.current);
    const stop = kind === null ? null : { kind };
    if (own.current.lifecycle === lifecycle && own.current.stop?.kind === stop?.kind) return;
    own.publish({ lifecycle, stop });
  }

  /** Fails this master with the given error, unless it has already failed. */
  fatal(error: unknown): void {
    this.failure.set(error);
  }

  /** Called when this master has moved to the next view. */
  onEntered(): void {
    this.dispatch({ kind: 'entered' });
    const { silence } = this;
    if (silence?.isBetweenViews !== true || !ridesOutOutages(this.firstMembership.options)) return;
    // The master missed its heartbeats while it was moving to this view, after it had read the
    // view. The view lists it as a member, but a later one may already have evicted it, so it must
    // suspend again.
    silence.isBetweenViews = false;
    this.suspend(silence.cause);
  }

  /** Called when the lock is proved and the job is open in a view. */
  onProved(prover: Prover): void {
    this.prover = prover;
    this.firstMembership.own.checkSilence();
    if (this.current.stage === 'opening') {
      this.retries = null;
      this.silence = null;
    }
    this.dispatch({ kind: 'proved' });
    if (!this.hasBegun) this.work.begin();
    this.hasBegun = true;
  }

  /**
   * Suspends publication because the proof is no longer valid, although the lock has not failed
   * [P-180]. `expectsViewChange` is true if a later view could fix the problem, for example by
   * evicting a silent member.
   */
  suspend(cause: FlockstepError, expectsViewChange = true): void {
    const { options, ports } = this.firstMembership;
    const outageTimeoutMs = outageTimeoutOf(options);
    const { stage } = this.current;
    this.dispatch({
      kind: 'proof-lost',
      cause,
      untilMs: ports.clock.now() + suspensionTimeoutOf(options),
      expectsViewChange: expectsViewChange || outageTimeoutMs !== null,
    });
    if (stage === 'suspended' || this.current.stage !== 'suspended') return;
    // Do not warn again if this is a retry, or if a recent outage already explains the suspension.
    const isReported =
      this.retries !== null || (ports.outages?.sinceLastMs ?? Infinity) < OUTAGE_MS_MIN;
    ports.log[isReported ? 'info' : 'warn'](
      { error: cause.message },
      this.current.mayStart
        ? 'commands keep running, but their results will not be stored until the shared ' +
            'directory passes the lock test again. Last error'
        : 'no new commands will start until the shared directory passes the lock test ' +
            'again. Last error',
    );
    if (outageTimeoutMs !== null)
      this.retries ??= ProofRetries.untilOutageTimeout(outageTimeoutMs, cause);
  }

  /**
   * Like `suspend`, for a new view in which the initial proof did not complete. `proofMs` is the
   * time spent on that proof.
   */
  suspendUnopened(cause: FlockstepError, expectsViewChange: boolean, proofMs: number): void {
    const isFirst = this.retries === null;
    this.suspend(cause, expectsViewChange);
    if (!ridesOutOutages(this.firstMembership.options)) {
      if (!this.current.isFounded) this.retries ??= ProofRetries.forQuickFailure(proofMs, cause);
    } else if (this.retries !== null) {
      this.retries.awaitsMember = expectsViewChange;
      if (isFirst && !expectsViewChange) this.retries.spentMs = proofMs;
    }
  }

  /**
   * Charges `elapsedMs` against the time limit for retrying a proof. Throws if this master must
   * stop waiting for the proof. Must be called periodically while a new view is being proved.
   */
  checkRetries(elapsedMs: number): void {
    const { retries } = this;
    if (retries === null || (this.current.stage !== 'opening' && retries.awaitsMember)) return;
    retries.spend(elapsedMs);
    if (retries.spentMs >= OUTAGE_MS_MIN && this.mayStopWithoutProof)
      throw new FlockstepError(
        'E_INTERRUPTED',
        'stopped on request while waiting for the file server to respond',
      );
  }

  /**
   * True if a stop was requested, and either it is immediate or no results are waiting to be
   * published.
   */
  private get mayStopWithoutProof(): boolean {
    const { control, options } = this.firstMembership;
    const { stopRequest } = this.current;
    if (!ridesOutOutages(options)) return false;
    if (control.now.aborted || stopRequest === 'now') return true;
    // An agent never counts as idle here, because its peers may still be waiting for its replies.
    const isIdle = control.member === undefined && this.work.isSettled;
    return isIdle && (isAskedToStop(control) || stopRequest !== 'none');
  }

  /**
   * Pauses work if a stop was requested during a view change, when no main loop runs to apply the
   * request.
   */
  checkStopRequest(): void {
    if (isAskedToStop(this.firstMembership.control)) this.dispatch({ kind: 'halted' });
  }

  /** Suspends publication if an outage has invalidated the proof [P-350]. */
  checkOutage(): void {
    if (this.current.stage !== 'working' || this.prover?.predatesOutage !== true) return;
    this.suspend(new FlockstepError('E_CONTROL', 'the lock test predates a file system outage'));
  }

  /** True if a result may be published right now. */
  get hasValidProof(): boolean {
    if (this.firstMembership.own.isSilent) return false;
    if (isFaultInjected('publish-without-proof')) return this.current.mayStart;
    return this.current.mayPublish && this.prover?.isProofValid === true;
  }

  /**
   * Resolves when a result may be published. Rejects if this master has failed. `beforeCheck` runs
   * before each test of the condition, so that the caller can detect problems of its own, such as a
   * stall.
   */
  awaitValidProof(beforeCheck: () => void): Promise<void> {
    return this.waitUntil(beforeCheck, () => {
      // The order of these two tests matters, because the proof can expire between them. If expiry
      // were tested first, the master could skip the suspension and then find the proof invalid.
      // This waiter would stay blocked, because it relies on the end of a suspension to wake it.
      if (this.hasValidProof) return true;
      this.checkOutage();
      if (this.current.stage === 'working' && this.prover?.isProofValid !== true)
        this.suspend(new FlockstepError('E_CONTROL', 'the periodic lock test is overdue'));
      return false;
    });
  }

  /** Like `awaitValidProof`, but resolves when a command may be started. */
  awaitMayStart(beforeCheck: () => void): Promise<void> {
    return this.waitUntil(beforeCheck, () => this.current.mayStart);
  }

  private async waitUntil(beforeCheck: () => void, isAllowed: () => boolean): Promise<void> {
    for (;;) {
      this.firstMembership.own.checkSilence();
      beforeCheck();
      this.checkStopRequest();
      const mayProceed = isAllowed();
      if (this.failure.error !== null) throw this.failure.error;
      if (mayProceed) return;
      await this.changed.wait();
    }
  }

  /** True if calls may be answered right now. */
  get mayAct(): boolean {
    return (
      this.current.stage === 'working' &&
      !this.firstMembership.own.isSilent &&
      this.prover?.isProofValid === true
    );
  }
}
