/**
 * Renews the proof of the lock on one master. Each proof is a generation. When the next one is due,
 * root writes a request to its register (the state file that its peers poll), each peer accepts it
 * once, and all run the proof [P-91 to P-99]. Commands keep running in the meantime, and their
 * results are not lost.
 *
 * Guarantee: a generation that finds a fault ends the job on every master, and all report the same
 * numbers of successful and failed renewals. A mere timeout is handled by `onTimeout`. Invalid
 * requests are counted and ignored.
 *
 * A proof is only a spot check, so a fault that comes and goes between two generations is not
 * detected.
 */
import { boundedText, FlockstepError } from '../../base/errors/errors.ts';
import type { Generation, RenewalTiming } from './rules/digest.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import type { RenewalMetrics } from '../../base/records/generated/renewal-metrics.ts';
import { rejectedResult, type ProofResult } from './rules/result.ts';
import {
  begun,
  conceded,
  failed,
  hasTimeForRenewal,
  hasExpired,
  isDue,
  newestGenerationOf,
  nextRequest,
  renewalMetrics,
  initialRenewalState,
  renewed,
  validateRenewalRequest,
  validateRenewalResult,
  type RenewalState,
} from './rules/renewal.ts';
import { boundedBy, mustPropagate } from '../../base/async/containment.ts';
import { observedExchange } from '../members/exchange.ts';
import type { ProvedFiles } from './descriptors.ts';
import { invariant } from '../../base/errors/assert.ts';
import type { LocalFailure } from '../../base/ports/identity.ts';
import { localFailureOf, observeHost } from './observation.ts';
import { prove } from './prove.ts';
import type { ViewMembership } from '../members/membership.ts';
import type { NonceFiles } from './nonce-files.ts';
import { ROOT_CHANGE_CODES, detectRootChange } from './root-change.ts';
import { renewalFailureText } from '../../base/records/proof-failure.ts';
import { awaitsSpace, isInconclusive } from '../members/outage-policy.ts';
import { OUTAGE_MS_MIN } from '../../base/records/timing.ts';

export interface RenewalContext {
  readonly membership: ViewMembership;
  readonly timing: RenewalTiming;
  /**
   * False if no work relies on the proof, so that it may expire between generations (`qualify`).
   */
  readonly isReliedOn: boolean;
  /** The time at which this master's time limit expires, on its own clock. */
  readonly endsAtMs?: number | undefined;
  /** Creates the message exchange for one generation, with one deadline for all phases. */
  readonly exchange: (generation: Generation, deadlineMs: number) => Exchange;
  /** The files in which lock holders write random test values. Every renewal reuses them. */
  readonly nonceFiles: NonceFiles;
  /** The identities of the files that earlier proofs tested, to detect their replacement. */
  readonly proved: ProvedFiles;
  /** Writes a heartbeat [P-93]. */
  readonly heartbeat: () => Promise<void>;
  /** Reports and stores the result of each generation. */
  readonly record: (result: ProofResult) => Promise<void>;
  /** Ends the job with this error. */
  readonly fatal: (error: unknown) => void;
  /**
   * Called if a renewal times out without any reported failure. No result may then be published
   * until the next view is proved [P-180]. Null if no further view can follow, which makes a
   * timeout fatal.
   */
  readonly onTimeout: ((error: FlockstepError) => void) | null;
  /** Wakes the master's main loop, because a renewal has ended or has been requested. */
  readonly changed: () => void;
}

const controlError = (text: string): FlockstepError => new FlockstepError('E_CONTROL', text);

export class Renewal {
  /** The number of invalid renewal requests that were ignored [P-92]. */
  quarantined = 0;
  /** The cause of the failed generation, or ''. */
  failure = '';
  private readonly context: RenewalContext;
  private readonly firstProof: ProofResult;
  private state: RenewalState;
  private running: Promise<void> | null = null;
  /**
   * The text of the last request checked. A request stays in root's register across many polls, and
   * must be checked only once.
   */
  private lastChecked = '';
  /** Text of the last request accepted, so that it is not counted as invalid if it reappears. */
  private lastAccepted = '';
  /** The newest generation that was requested through `ask`, or 0 if none was. */
  private requestedUpTo: Generation = 0n;

  /** `first` is the result of the view's first proof. */
  constructor(context: RenewalContext, first: ProofResult) {
    const { epoch, digest } = context.membership.view;
    const { timing } = context;
    this.context = context;
    this.firstProof = first;
    this.state = initialRenewalState({ epoch, view: digest, timing, first }, this.nowSeconds);
  }

  private get nowSeconds(): number {
    return this.context.membership.ports.clock.now() / 1000;
  }

  /** Called when work begins, so that the delay before the first renewal counts from then. */
  startFirstInterval(): void {
    this.state = { ...this.state, provedAtSeconds: this.nowSeconds };
  }

  get inFlight(): boolean {
    return this.running !== null;
  }

  /**
   * When the next generation is due on this master's clock, which approximates when root requests
   * it.
   */
  get dueAtMs(): number {
    const { isInFlight, failures, provedAtSeconds, nextDelaySeconds } = this.state;
    const isAwaited = !isInFlight && failures === 0;
    return isAwaited ? 1000 * (provedAtSeconds + nextDelaySeconds) : Number.POSITIVE_INFINITY;
  }

  get generation(): Generation {
    return this.state.generation;
  }

  /** `before` holds the metrics of this master's previous view. */
  metrics(before: RenewalMetrics | null): RenewalMetrics {
    return renewalMetrics(this.state, before);
  }

  /** True while the last proof is valid [P-96]. */
  isProofValid(): boolean {
    return !hasExpired(this.state, this.nowSeconds);
  }

  /**
   * Starts a generation if needed. A peer does so when root requests one. Root does so when one is
   * due and `mayBegin` is true, meaning that the masters are not voting on whether to finish.
   */
  poll(mayBegin: boolean): void {
    if (this.running !== null || this.state.failures > 0) return;
    const begins =
      this.context.membership.rank === 0 ? this.beginsAsRoot(mayBegin) : this.beginsAsPeer();
    if (begins) {
      this.state = begun(this.state);
      this.runInBackground(() => this.renew());
    } else if (this.context.isReliedOn && !this.isProofValid())
      this.runInBackground(() => this.expire());
  }

  /** Whether a renewal would end before this master's time limit expires. */
  private get hasTimeToRenew(): boolean {
    const { endsAtMs = Number.POSITIVE_INFINITY } = this.context;
    return hasTimeForRenewal(this.state, endsAtMs / 1000 - this.nowSeconds);
  }

  /** If a generation should begin now, publishes the request for it and returns true. */
  private beginsAsRoot(mayBegin: boolean): boolean {
    if (
      !mayBegin ||
      !this.hasTimeToRenew ||
      !isDue(this.state, this.nowSeconds, this.requestedUpTo)
    )
      return false;
    const { own } = this.context.membership;
    own.update({ renewal: { ...nextRequest(this.state) } });
    own.flush();
    return true;
  }

  /** Accepts root's request and returns true, if the request is new and valid. */
  private beginsAsPeer(): boolean {
    const { peers, ports } = this.context.membership;
    const request = peers.frame(0)?.renewal ?? null;
    const text = JSON.stringify(request);
    if (request === null || text === this.lastChecked || text === this.lastAccepted) return false;
    this.lastChecked = text;
    const error = validateRenewalRequest(this.state, request);
    if (error === null) this.lastAccepted = text;
    else {
      this.quarantined += 1;
      ports.log.warn(
        { error },
        'work will stop unless the root master sends a valid request to renew the lock ' +
          'proof. Its latest request was ignored',
      );
    }
    return error === null;
  }

  private runInBackground(task: () => Promise<void>): void {
    const { fatal, changed } = this.context;
    this.running = task()
      .catch(fatal)
      .finally(() => {
        this.running = null;
        changed();
      });
  }

  private async renew(): Promise<void> {
    const { membership, exchange, nonceFiles, proved, record } = this.context;
    const { ports, view, rank, options } = membership;
    const { clock } = ports;
    const generation = newestGenerationOf(this.state);
    const deadlineMs = clock.now() + this.state.timing.timeoutSeconds * 1000;
    let isSilent = false;
    const result = await prove({
      ...ports,
      generation,
      isWhole: options.renewWhole === true,
      epoch: view.epoch,
      view: view.view,
      rank,
      members: view.members.map((member) => member.rank),
      exchange: observedExchange(exchange(generation, deadlineMs), (reported) => {
        if (!reported.ok && reported.silent === true) isSilent = true;
      }),
      lock: this.firstProof.lock ?? 'flock',
      deadlineMs,
      provedClient: membership.observation.identity?.client,
      observation: await observeHost({
        localFailure: await this.tryHeartbeat(deadlineMs),
        capability: { known: this.firstProof.capability },
        identity: ports.identity,
      }),
      nonceFiles,
      proved,
    });
    const refusal = validateRenewalResult(this.state, result);
    if (refusal === null) {
      invariant(
        result.verified && result.generation === this.state.generation + 1n,
        'only a verified proof of the next generation renews the lock',
      );
      invariant(this.state.failures === 0, 'a failed proof is never renewed');
      this.state = renewed(this.state, result.elapsedMs, this.nowSeconds);
      await record(result);
      return;
    }
    this.state = failed(this.state, result.elapsedMs);
    this.failure = refusal;
    const text = renewalFailureText(generation, refusal);
    const { failure } = result;
    const error =
      failure.kind === 'full-disk'
        ? new FlockstepError('E_NO_SPACE', boundedText(text))
        : controlError(text);
    const wasStalled = clock.now() - deadlineMs >= OUTAGE_MS_MIN;
    const mayRepeat =
      isSilent || isInconclusive(failure, options, wasStalled) || awaitsSpace(failure, options);
    const fatalError = mayRepeat ? await this.findFatalCause(error) : error;
    // Report the failure before storing its record. A master reports only its first error, and the
    // proof is already invalid. Any operation that failed for lack of a proof while the record was
    // being stored would therefore hide the real cause.
    this.reportFailure(error, fatalError);
    await record(rejectedResult(result, refusal));
  }

  /**
   * Writes the heartbeat that precedes each renewal. It is not retried, because a failed attempt
   * may have partly taken effect. Returns the failure, or null on success [P-93].
   */
  private async tryHeartbeat(untilMs: number): Promise<LocalFailure | null> {
    const { heartbeat, membership } = this.context;
    try {
      await boundedBy(membership.ports.clock, untilMs)('the heartbeat', heartbeat);
      return null;
    } catch (error) {
      if (mustPropagate(error)) throw error;
      return localFailureOf(error, 'pre-renewal work lease heartbeat failed');
    }
  }

  /** Handles a proof that has expired because the next renewal did not begin in time. */
  private async expire(): Promise<void> {
    const next = this.state.generation + 1n;
    const error = controlError(
      `the lock proof expired because renewal ${next} did not begin in time`,
    );
    const fatalError = await this.findFatalCause(error);
    if (fatalError !== null) this.countAsFailed(next, fatalError.message);
    this.reportFailure(error, fatalError);
  }

  /**
   * After a timeout, returns the error that ends the job, or null if another view may succeed. The
   * timeout is fatal if it was caused by one of the job's directories being replaced.
   */
  private async findFatalCause(failure: FlockstepError): Promise<FlockstepError | null> {
    const { onTimeout, membership, proved } = this.context;
    if (onTimeout === null) return failure;
    const change = await detectRootChange(membership, proved);
    if (change?.kind !== 'changed') return null;
    return controlError(boundedText(`${change.text} (${failure.message})`));
  }

  /** Ends the job with `fatalError`. If that is null, reports `failure` as a mere timeout. */
  private reportFailure(failure: FlockstepError, fatalError: FlockstepError | null): void {
    const { onTimeout, fatal } = this.context;
    if (fatalError === null) onTimeout?.(failure);
    else fatal(fatalError);
  }

  /**
   * Checks whether an I/O error or a peer's silence was caused by a job directory being replaced or
   * remounted. If so, returns that cause, and counts the next generation as failed [P-99].
   */
  async explain(error: FlockstepError): Promise<FlockstepError> {
    const isExplained = this.state.failures > 0 || 'failedGeneration' in error.details;
    if (isExplained || !ROOT_CHANGE_CODES.has(error.code)) return error;
    const change = await detectRootChange(this.context.membership, this.context.proved);
    // A master that was evicted because it stalled may still be slow, so that the directory check
    // times out. That is no evidence of a change, so keep the eviction as the cause unless a change
    // was actually observed.
    const isCheckInconclusive = error.code === 'E_EVICTED' && change?.kind === 'unreadable';
    if (change === null || isCheckInconclusive) return error;
    this.countAsFailed(this.state.generation + 1n, change.text);
    return new FlockstepError('E_CONTROL', boundedText(`${change.text} (${error.message})`), {
      cause: error,
    });
  }

  /**
   * Called when `cause` ends the job. If the other masters have started or failed a generation
   * without this master, counts it as failed here too, so that all masters report the same counts
   * [P-99].
   */
  concede(cause: FlockstepError): void {
    const { rank, peers } = this.context.membership;
    const request = rank === 0 ? null : (peers.frame(0)?.renewal ?? null);
    const { failedGeneration } = cause.details;
    const reported = typeof failedGeneration === 'string' ? BigInt(failedGeneration) : 0n;
    const isRequestPending = validateRenewalRequest(this.state, request) === null;
    this.countAsFailed(isRequestPending ? this.state.generation + 1n : reported, cause.message);
  }

  private countAsFailed(generation: Generation, cause: string): void {
    const before = this.state;
    this.state = conceded(before, generation);
    if (this.state !== before) this.failure = cause;
  }

  /** The number of the failed generation, in decimal; '0' if none failed. */
  get failedGeneration(): string {
    return this.state.failures > 0 ? this.state.generation.toString() : '0';
  }

  /** Resolves when no generation is in flight. */
  async settled(): Promise<void> {
    await this.running;
  }

  /** The generation that would begin next, or why this master cannot request one. */
  next(): { readonly generation: Generation } | { readonly refusal: string } {
    if (this.context.membership.rank !== 0)
      return { refusal: 'only the root master (rank 0) can renew the lock proof' };
    if (this.state.failures > 0)
      return { refusal: 'the lock proof cannot be renewed, because an earlier renewal failed' };
    if (!this.hasTimeToRenew)
      return {
        refusal:
          'the lock proof was not renewed, because the run is about to reach its time limit ' +
          '(--max-time)',
      };
    return { generation: newestGenerationOf(this.state) + 1n };
  }

  /** The newest generation that has begun or has been requested through `ask`. */
  get begunOrAsked(): Generation {
    const newest = newestGenerationOf(this.state);
    return this.requestedUpTo > newest ? this.requestedUpTo : newest;
  }

  /**
   * Root only: requests that this generation start as soon as `poll` allows, without waiting for
   * the renewal interval.
   */
  ask(generation: Generation): void {
    if (generation > this.requestedUpTo) this.requestedUpTo = generation;
    this.context.changed();
  }
}
