/**
 * Manages one member's lock proofs in one view: the first proof (generation 0), its renewals
 * (generations 1 and up), their events and their stored evidence. Used by both jobs and the
 * `qualify` command.
 *
 * Guarantee: each generation is reported once, in order. Once a generation fails, the view's proof
 * stays invalid.
 */
import { hasSleptSince, wallLeadMs } from '../members/host-sleep.ts';
import { invariant } from '../../base/errors/assert.ts';
import { boundedText, FlockstepError } from '../../base/errors/errors.ts';
import {
  envelopeToken,
  exchangeToken,
  lockIdentity,
  type Generation,
  type RenewalTiming,
} from './rules/digest.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import { layout } from '../../base/records/layout.ts';
import {
  LOCK_HOLDERS_MAX,
  RECORD_BYTES_MAX,
  VISIBILITY_DEADLINE_MS,
} from '../../base/records/limits.ts';
import { OUTAGE_MS_MIN } from '../../base/records/timing.ts';
import { proofMs, reachOf } from './rules/phases.ts';
import {
  failedAtFirst,
  renewalMetrics,
  initialRenewalState,
  renewalTiming,
} from './rules/renewal.ts';
import { withLikelyCause, type HostFacts } from '../../base/mounts/mount-diagnoses.ts';
import { failedResult, type ProofResult } from './rules/result.ts';
import {
  boundedBy,
  describe,
  mustPropagate,
  ignoreOrdinaryError,
} from '../../base/async/containment.ts';
import { DelayStore } from './delays.ts';
import { EvidenceStore, exchangeFacts } from './evidence.ts';
import { createExchange, observedExchange } from '../members/exchange.ts';
import { prove } from './prove.ts';
import { emptyProvedFiles, type ProvedFiles } from './descriptors.ts';
import { cleanupStep, shutdownStep } from '../members/membership.ts';
import { NonceFiles } from './nonce-files.ts';
import { largeViewPollMsOf } from '../members/intervals.ts';
import { pollMsForViewSize } from '../members/rules/intervals.ts';
import { Renewal, type RenewalContext } from './renewal.ts';
import { measureVisibility } from './visibility.ts';
import type { RenewalMetrics } from '../../base/records/generated/renewal-metrics.ts';
import type { Visibility } from './rules/visibility.ts';
import { proveSomeKind, type ProofAttempt } from './lock-kind.ts';
import { awaitsSpace, isInconclusive, outageTimeoutOf } from '../members/outage-policy.ts';

/** The totals of a master's renewals, reported once. */
export interface RenewalTotals {
  readonly metrics: RenewalMetrics;
  /** Number of invalid renewal requests that were ignored [P-92]. */
  readonly quarantined: number;
  /** The cause of the last failed generation, or ''. */
  readonly lastFailure: string;
}

export interface ProverContext extends Pick<RenewalContext, 'membership' | 'heartbeat' | 'fatal'> {
  /**
   * Called if a renewal times out without any reported failure. If omitted, such a timeout is
   * fatal.
   */
  readonly onTimeout?: (error: FlockstepError) => void;
  /**
   * False if no work relies on the proof, so that it may expire between generations, as in
   * `qualify`. Default: true.
   */
  readonly isReliedOn?: boolean;
  /** The reason to abandon the exchanges of this view, or null. */
  readonly interrupted?: () => string | null;
  /** Whether a peer's failure with this code ends all masters. By default every failure does. */
  readonly countsFailure?: (code: string) => boolean;
  /** The renewal totals of this master's earlier views. */
  readonly before?: RenewalTotals | null;
  /**
   * The identities (device and inode) of the directory and lock files that this master's earlier
   * proofs used. They reveal whether a file has since been replaced.
   */
  readonly proved?: ProvedFiles;
  /** Whether to measure, after generation 0, how soon clients see each other's writes [P-110]. */
  readonly measuresVisibility?: boolean;
  /** Called with the result of each generation, including the first. */
  readonly onResult?: (result: ProofResult) => void;
}

/**
 * Minimum sleep between polls in a renewal, as a fraction of the time left: initially 100 ms with
 * the defaults.
 */
const RENEWAL_SLEEP_FRACTION = 1 / 100;

/**
 * The time limit for storing a proof's measured delays. It matches the time that a failing master
 * has to store its evidence.
 */
const DELAYS_STORE_MS = 800;

export class Prover {
  /** The result of the last completed generation, or null. */
  latest: ProofResult | null = null;
  /** Null when there is nothing to renew: one client, or renewal is off. */
  renewal: Renewal | null = null;
  /** Host descriptions by rank, of the masters that reported one. */
  facts: ReadonlyMap<number, HostFacts> = new Map();
  /**
   * How soon clients see each other's writes. Null unless `measuresVisibility` is set and the lock
   * was verified.
   */
  visibility: Visibility | null = null;
  /** True if a master or the server did not answer in time. */
  hasTimedOut = false;
  private readonly context: ProverContext;
  private firstProof: ProofResult | null = null;
  private nonceFiles: NonceFiles | null = null;
  private readonly proved: ProvedFiles;
  private hasReportedTotals = false;
  /**
   * True if this view's first proof failed in the middle of a run, with an error that ends the job.
   */
  private hasFirstProofEndedJob = false;
  private evidence: EvidenceStore | null = null;
  private readonly delays: DelayStore;
  /** The circumstances in which this view's first proof began. */
  private began = { atMs: 0, wallLeadMs: 0, isDuringOutage: false };

  constructor(context: ProverContext) {
    this.context = context;
    this.proved = context.proved ?? emptyProvedFiles();
    this.delays = new DelayStore(context.membership.ports.directory, context.membership.view);
  }

  /**
   * The time limit of one renewal [P-94]. If there is no outage timeout, it also limits storing the
   * renewal's evidence.
   */
  private get renewalTimeoutMs(): number {
    return 1000 * this.timing.timeoutSeconds;
  }

  /**
   * The renewal interval, timeout and jitter. They are the same on all masters, because they derive
   * from shared options and exchanged round-trip times.
   */
  private get timing(): RenewalTiming {
    const { options, view } = this.context.membership;
    const { length } = view.members;
    const locks = options.renewWhole === true ? length : Math.min(length, LOCK_HOLDERS_MAX);
    return renewalTiming(options, this.estimateProofMs(locks));
  }

  /**
   * Estimates how long a proof that tests `locks` locks may take, assuming the slowest reported
   * round trip and a separate client for each master [P-88].
   */
  private estimateProofMs(locks: number): number {
    return proofMs(
      { locks, masters: this.context.membership.view.members.length },
      Math.max(...[...this.facts.values()].map((each) => each.roundTripMs ?? 0)),
    );
  }

  /** The time limit of generation 0. */
  get firstProofMs(): number {
    const { options, view } = this.context.membership;
    return Math.max(options.clusterTimeoutMs, this.estimateProofMs(view.members.length));
  }

  /**
   * Creates an exchange (a barrier that gathers a message from every master) with its own deadline.
   */
  exchange(timeoutMs: number, generation: Generation = 0n): Exchange {
    const { membership, interrupted, countsFailure } = this.context;
    const { own, peers, rank, view, ports } = membership;
    const token = exchangeToken(lockIdentity(view.epoch), generation);
    const exchange = createExchange(
      {
        ...ports,
        rank,
        size: view.members.length,
        own,
        peers,
        ...(interrupted === undefined ? {} : { interrupted }),
        ...(countsFailure === undefined ? {} : { countsFailure }),
        largeViewPollMs: largeViewPollMsOf(membership),
        // Work continues during a renewal, so its exchanges can poll slowly.
        ...(generation === 0n ? {} : { sleepFraction: RENEWAL_SLEEP_FRACTION }),
      },
      envelopeToken(token, view.digest),
      ports.clock.now() + timeoutMs,
    );
    return observedExchange(exchange, (outcome) => {
      if (!outcome.ok && outcome.silent === true) this.hasTimedOut = true;
    });
  }

  /**
   * Runs generation 0, and reports and stores its result. Throws if a successful result cannot be
   * stored.
   */
  async proveFirst(): Promise<ProofResult> {
    const { options, ports, view, rank, observation, control, own } = this.context.membership;
    const { clock } = ports;
    const { localCode, localError } = observation;
    const beganMs = clock.now();
    this.began = {
      atMs: beganMs,
      wallLeadMs: wallLeadMs(clock),
      isDuringOutage: ports.outages?.sinceLastMs === 0,
    };
    await this.exchangeFacts(this.exchange(options.clusterTimeoutMs));
    const budgetMs = this.firstProofMs;
    // The proof's messages have no field for an error code, so publish it in this master's state,
    // where the peers pick it up.
    if (localCode !== undefined) {
      const { failedGeneration } = this;
      own.update({ failure: { failedGeneration, code: localCode, text: localError } });
    }
    const reported = [...this.facts.values()].map(({ lock = 'flock' }) => lock);
    const preferences = [this.context.membership.lock.preference, ...reported];
    let attemptBeganMs: number | null = beganMs;
    const outcome = await proveSomeKind(this.context.membership, preferences, (attempt) => {
      // The first lock type shares its deadline with the exchange of host descriptions. A fallback
      // type gets a new deadline.
      const deadlineMs = (attemptBeganMs ?? clock.now()) + budgetMs;
      attemptBeganMs = null;
      return this.proveLockKind(attempt, deadlineMs);
    });
    const lock = outcome.lock ?? 'flock';
    // The choice of lock type is final once a proof has verified that type. It is also final if any
    // member asked for the type explicitly, even if the lock is still unverified. This prevents a
    // joiner from being admitted with a different type.
    const isDecided = outcome.verified || reported.some((preference) => preference !== 'auto');
    if (outcome.clean) this.context.membership.lock.adopt(lock, isDecided);
    // A proof that overran its time limit by this much was held up by a stall or an outage.
    const wasStalled = outcome.elapsedMs - budgetMs >= OUTAGE_MS_MIN;
    const { failure } = outcome;
    // A failed proof is inconclusive if it says nothing about the lock, for example because of an
    // outage. Treat it as a timeout, so that the proof is repeated in the next view.
    //
    // The exception is an error from the probes, with which a master tests locking on its own host.
    // The probes run only once, so the next proof would report the same error. Besides, they have
    // already waited for the outage timeout.
    const isAtStartup = this.context.membership.view.cause.kind === 'founded';
    const mayRepeat =
      isInconclusive(failure, options, wasStalled) ||
      (!isAtStartup && awaitsSpace(failure, options));
    if (!outcome.clean && failure.isFromLockProbe !== true && mayRepeat) this.hasTimedOut = true;
    const result = this.withCause(outcome);
    this.firstProof = result;
    this.latest = result;
    this.context.onResult?.(result);
    if (result.clean)
      control.onEvent({
        kind: 'qualified',
        lock,
        verified: result.verified,
        clients: result.clients,
        generation: String(result.generation),
        transcript: result.transcript,
        elapsedMs: result.elapsedMs,
      });
    if (result.verified && this.context.measuresVisibility === true)
      this.visibility = await measureVisibility({
        ...ports,
        epoch: view.epoch,
        rank,
        representatives: result.representatives,
        exchange: () => this.exchange(options.clusterTimeoutMs + VISIBILITY_DEADLINE_MS),
      });
    await Promise.all([this.storeEvidence(result, this.visibility), this.storeDelays(result)]);
    return result;
  }

  private proveLockKind(
    { lock, observation, wrapExchange }: ProofAttempt,
    deadlineMs: number,
  ): Promise<ProofResult> {
    const { ports, view, rank } = this.context.membership;
    // Forget which lock files have been opened, so that all masters start this attempt in the same
    // state. A failed attempt with another lock type may have opened them on some masters only.
    this.proved.locks.clear();
    return prove({
      ...ports,
      generation: 0n,
      epoch: view.epoch,
      view: view.view,
      rank,
      members: view.members.map((member) => member.rank),
      exchange: wrapExchange(this.exchange(deadlineMs - ports.clock.now())),
      lock,
      deadlineMs,
      observation,
      proved: this.proved,
      admitted: (known) => ports.reach?.(reachOf(known, rank)),
    });
  }

  /**
   * Times one read of the shared directory; 0 if it fails. Rounded up, so that peers receive
   * exactly this value.
   */
  private measureRoundTripMs(): number {
    const { clock, directory } = this.context.membership.ports;
    const beganMs = clock.now();
    try {
      directory.readFresh(layout.marker, RECORD_BYTES_MAX);
      const elapsedMs = clock.now() - beganMs;
      // Discard a measurement that spans an outage. Proof deadlines, and the time for which a proof
      // stays valid, scale with this value, and would grow to hours.
      return elapsedMs < OUTAGE_MS_MIN ? Math.ceil(elapsedMs) : 0;
    } catch (error) {
      if (mustPropagate(error)) throw error;
      return 0;
    }
  }

  /**
   * Exchanges the masters' host descriptions. A failure is only logged, and leaves the descriptions
   * empty in the evidence. If the masters cannot communicate, the proof that follows reports it.
   */
  private async exchangeFacts(exchange: Exchange): Promise<void> {
    const { rank, observation, ports, view, lock } = this.context.membership;
    try {
      const { identity } = observation;
      const roundTripMs = this.measureRoundTripMs();
      this.facts = await exchangeFacts(exchange, {
        rank,
        identity,
        roundTripMs,
        lock: lock.preference,
      });
    } catch (error) {
      if (mustPropagate(error)) throw error;
      ports.log.warn(
        { error: describe(error) },
        'could not collect host and mount details from every master (they are needed ' +
          'only for diagnosis)',
      );
    }
    this.evidence = new EvidenceStore(ports.directory, {
      epoch: view.epoch,
      view: view.view,
      writer: rank,
      facts: this.facts,
    });
  }

  /**
   * Stores the evidence of a generation [P-100]. Only root stores a successful result. Every master
   * tries to store a failure, and the first one wins; that attempt has a time limit and never
   * changes the reported error.
   */
  private async storeEvidence(result: ProofResult, visibility: Visibility | null): Promise<void> {
    const { rank, ports } = this.context.membership;
    const { evidence } = this;
    if (evidence === null) return;
    // An interrupted proof is no evidence against the lock.
    if (!result.clean && (this.context.interrupted?.() ?? null) !== null) return;
    if (!result.clean) {
      await shutdownStep(ports, 'saving a diagnostic record of the unsuccessful lock proof', () =>
        evidence.store(result, visibility),
      );
      return;
    }
    if (rank !== 0) return;
    const storeMs = this.evidenceTimeoutMs(result);
    const bounded = boundedBy(ports.clock, ports.clock.now() + storeMs);
    const what =
      'could not save the result of the lock proof within ' +
      `${(storeMs / 1000).toFixed(1)} s, because a write to the coordination ` +
      'directory';
    await bounded(what, () => evidence.store(result, visibility));
  }

  /**
   * The time limit for storing the record of a successful proof. A failing write is retried for
   * about one TTL, and a short outage timeout must leave it time to report its own error.
   *
   * Without an outage timeout, the first record gets the cluster timeout, in case the disk syncs
   * slowly. That extra time is safe, because no work starts until the first record is stored.
   */
  private evidenceTimeoutMs({ generation }: ProofResult): number {
    const { options } = this.context.membership;
    const { memberTtlMs, clusterTimeoutMs } = options;
    const outageTimeoutMs = outageTimeoutOf(options);
    if (outageTimeoutMs !== null) return Math.max(outageTimeoutMs, memberTtlMs + clusterTimeoutMs);
    return generation === 0n ? clusterTimeoutMs : this.renewalTimeoutMs;
  }

  /**
   * Stores how long each lock's next holder took to see the previous holder's write [P-109]. These
   * delays are for diagnosis only, so a failure to store them is ignored.
   */
  private async storeDelays(result: ProofResult): Promise<void> {
    if (result.delays === undefined) return;
    const { membership } = this.context;
    const { clock } = membership.ports;
    const renewalDeadlineMs = this.renewalTimeoutMs;
    const sleepMs = RENEWAL_SLEEP_FRACTION * renewalDeadlineMs;
    const largeViewMs = pollMsForViewSize(membership.view.members.length, null);
    const timing = { renewalDeadlineMs, pollMs: Math.max(sleepMs, largeViewMs) };
    const bounded = boundedBy(clock, clock.now() + DELAYS_STORE_MS);
    await bounded('storing the delays', () => this.delays.store(result, timing)).catch(
      ignoreOrdinaryError,
    );
  }

  /** Enables renewals, if the lock was verified across clients and renewal is on. */
  async prepareRenewal(): Promise<void> {
    const { membership, heartbeat, fatal, isReliedOn = true, onTimeout = null } = this.context;
    const { options, view, ports } = membership;
    const proof = this.firstProof;
    if (proof?.verified !== true || options.renewIntervalMs === 0) return;
    this.nonceFiles = new NonceFiles(ports, view.epoch);
    this.renewal = new Renewal(
      {
        membership,
        timing: this.timing,
        isReliedOn,
        endsAtMs: membership.control.endsAtMs,
        exchange: (generation, deadlineMs) =>
          this.exchange(deadlineMs - ports.clock.now(), generation),
        nonceFiles: this.nonceFiles,
        proved: this.proved,
        heartbeat,
        record: (result) => this.recordRenewal(result),
        fatal,
        onTimeout,
        changed: () => ports.wakeup.nudge(),
      },
      proof,
    );
  }

  /**
   * Appends the likely cause to a lock failure's message, based on the masters' mount options. This
   * master's mount is inspected again, because it may have been remounted during the job.
   */
  private appendCauseToText(text: string): string {
    const { ports, rank } = this.context.membership;
    const facts = new Map(this.facts);
    try {
      facts.set(rank, ports.identity.observe());
    } catch (error) {
      if (mustPropagate(error)) throw error;
    }
    return withLikelyCause(text, facts);
  }

  private withCause(result: ProofResult): ProofResult {
    return result.clean ? result : { ...result, error: this.appendCauseToText(result.error) };
  }

  /** Returns the error with its likely cause added, if it is a failure of the lock. */
  addCauseToError(error: FlockstepError): FlockstepError {
    const text = this.appendCauseToText(error.message);
    if (text === error.message) return error;
    return new FlockstepError(error.code, text, { details: { ...error.details }, cause: error });
  }

  /** True while work may rely on the proof [P-96]. */
  get isProofValid(): boolean {
    return !this.predatesOutage && (this.renewal === null || this.renewal.isProofValid());
  }

  /**
   * True if an outage has begun or ended since the lock was verified in this view. A server that
   * has failed over may lock differently, however short the interruption was [P-350]. A
   * sleep of this host counts as an outage, because it hides any that occurred meanwhile.
   */
  get predatesOutage(): boolean {
    const { outages, clock } = this.context.membership.ports;
    if (outages === undefined || this.firstProof?.verified !== true) return false;
    if (hasSleptSince(clock, this.began.wallLeadMs)) return true;
    const { sinceLastMs } = outages;
    // An outage can concern a single slow file, and last for minutes while proofs succeed. Those
    // proofs stay valid until it ends, or the masters would do nothing but repeat them.
    if (sinceLastMs === 0) return !this.began.isDuringOutage;
    return sinceLastMs < clock.now() - this.began.atMs;
  }

  /**
   * Finds the underlying cause of the error that ends the job, and returns the error to report to
   * the peers.
   *
   * It also updates this master's renewal counts, so that all masters report the same ones [P-99].
   * The next generation counts as failed, although this master never started it, in two cases:
   * - The peers have already started that generation, or report that it failed.
   * - The cause of the error is that one of the job's directories was replaced.
   */
  async explain(error: FlockstepError): Promise<FlockstepError> {
    if (this.renewal === null) return this.addCauseToError(error);
    const explained = await this.renewal.explain(error);
    this.renewal.concede(explained);
    return this.addCauseToError(explained);
  }

  /**
   * Called when `error` ends the job. Counts a generation that failed on the other masters as
   * failed here too, although this master took no part in it [P-99]. Also notes whether the job is
   * ending because this view's first proof failed.
   */
  concede(error: FlockstepError): void {
    this.renewal?.concede(error);
    this.hasFirstProofEndedJob = this.firstProof?.clean === false && error.code === 'E_CONTROL';
  }

  /**
   * Stores the evidence of a generation that failed without this master taking part. Call this late
   * in the shutdown: only the first record of a generation is kept, and a master that took part can
   * write a more detailed one.
   */
  async storeConceded(error: FlockstepError): Promise<void> {
    const generation = BigInt(this.failedGeneration);
    if (generation === 0n || this.latest?.generation === generation) return;
    const lock = this.firstProof?.lock;
    const facts = { generation, lock, capability: null, phases: [], elapsedMs: 0 };
    await this.storeEvidence(failedResult(facts, { error: error.message }), null);
  }

  /** The number of the failed generation, in decimal; '0' if none failed. */
  get failedGeneration(): string {
    return this.renewal?.failedGeneration ?? '0';
  }

  /** The renewal totals of all this master's views so far; null if there was nothing to renew. */
  get renewalTotals(): RenewalTotals | null {
    return this.ownTotals ?? this.context.before ?? null;
  }

  /**
   * Like `renewalTotals`, but null unless this view has renewals or its first proof failed in the
   * middle of the job.
   */
  get ownTotals(): RenewalTotals | null {
    const { renewal, firstProof } = this;
    const { metrics = null, quarantined = 0, lastFailure = '' } = this.context.before ?? {};
    if (renewal !== null)
      return {
        metrics: renewal.metrics(metrics),
        quarantined: quarantined + renewal.quarantined,
        lastFailure: boundedText(renewal.failure || lastFailure),
      };
    if (firstProof === null || !this.hasFirstProofEndedJob) return null;
    const { epoch, digest } = this.context.membership.view;
    const state = initialRenewalState(
      { epoch, view: digest, timing: this.timing, first: firstProof },
      0,
    );
    return {
      metrics: renewalMetrics(failedAtFirst(state, firstProof.elapsedMs), metrics),
      quarantined,
      lastFailure: boundedText(firstProof.error),
    };
  }

  /**
   * Emits the totals once per master, in its last view: at once on failure, otherwise at the end.
   */
  reportRenewals(): void {
    const { renewalTotals } = this;
    if (renewalTotals === null || this.hasReportedTotals) return;
    this.hasReportedTotals = true;
    const hasFailed = (this.ownTotals?.metrics.failures ?? 0) > 0;
    this.context.membership.control.onEvent({ kind: 'renewals', ...renewalTotals, hasFailed });
  }

  /** Waits until no renewal is in progress, for at most one renewal's time limit. */
  settled(): Promise<void> {
    const { ports } = this.context.membership;
    const settle = async (): Promise<void> => this.renewal?.settled();
    return cleanupStep(ports, 'the renewal', settle, this.renewalTimeoutMs);
  }

  /**
   * Removes the temporary files in which this master writes random test values (nonces) during
   * renewals.
   */
  async close(): Promise<void> {
    await this.nonceFiles?.close();
  }

  /** Reports the result of a renewal, and stores its evidence. */
  private async recordRenewal(outcome: ProofResult): Promise<void> {
    const result = this.withCause(outcome);
    invariant(
      this.latest !== null && result.generation > this.latest.generation,
      'generations are reported once, in order',
    );
    this.latest = result;
    this.context.onResult?.(result);
    this.context.membership.control.onEvent({
      kind: 'renewed',
      generation: String(result.generation),
      verified: result.verified,
      transcript: result.transcript,
      elapsedMs: result.elapsedMs,
    });
    await Promise.all([this.storeEvidence(result, null), this.storeDelays(result)]);
  }
}
