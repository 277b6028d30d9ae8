/**
 * The `qualify` command: enters a view, proves the lock, renews the proof as often as requested and
 * leaves, without running workers [P-120]. Each proof is called a generation. The command stores
 * only a new view and the evidence of its proofs, and never touches the ledger.
 *
 * Guarantee: `runQualification` never rejects, and all masters that are not interrupted exit with
 * the same code [P-121]: 0 if verified, 1 if there is only one client, 75 for a timeout without a
 * lock failure, and 65 for any other failure after the masters have found each other.
 *
 * There is one exception. The masters wait for each other at a final barrier, and a master that
 * loses contact there may fail although the others succeed.
 */
import { FlockstepError, isFlockstepError, messageOf, hasCode } from '../../base/errors/errors.ts';
import { qualificationDigest } from '../members/rules/configuration.ts';
import type { HostFacts } from '../../base/mounts/mount-diagnoses.ts';
import type { ProofResult } from '../proof/rules/result.ts';
import type { Visibility } from '../proof/rules/visibility.ts';
import { agree } from '../members/agreement.ts';
import { enterView, closePorts } from './enter.ts';
import { diagnoseFailedProof } from '../proof/failed-proof.ts';
import {
  shutdownStep,
  recordAbort,
  type FirstError,
  type ViewMembership,
  publishFailure,
} from '../members/membership.ts';
import type { LifecycleControl } from './context.ts';
import type { MembershipOptions } from '../members/options.ts';
import type { MasterOutcome } from '../members/events.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { Prover } from '../proof/prover.ts';
import { elapsedMs } from './outcome.ts';
import { ViewMonitor } from '../members/view-monitor.ts';

export interface QualificationOptions extends Pick<
  MembershipOptions,
  | 'run'
  | 'size'
  | 'rank'
  | 'epoch'
  | 'carrier'
  | 'lock'
  | 'joinTimeoutMs'
  | 'memberTtlMs'
  | 'clusterTimeoutMs'
> {
  /** How many times the proof is repeated after the first, without pause. */
  readonly renewals: number;
}

/** One generation as this master saw it. */
export interface GenerationSummary {
  /** The sequence number of the proof, in decimal. The initial proof is 0. */
  readonly generation: string;
  /** True if the proof showed that the lock excludes other clients. */
  readonly verified: boolean;
  /** The digest of the proof on which the masters agreed. */
  readonly transcript: string;
  readonly elapsedMs: number;
  /** The reason why the proof failed, or ''. */
  readonly error: string;
}

export interface QualificationSummary {
  readonly epoch: string;
  readonly view: number;
  /** True if the directory was already in use, and so already had an epoch (a job id). */
  readonly resumed: boolean;
  /** The result of the last generation. */
  readonly result: ProofResult;
  /** All generations in order, including the initial proof. */
  readonly generations: readonly GenerationSummary[];
  /** The host description of each master that reported one, by rank. */
  readonly facts: ReadonlyMap<number, HostFacts>;
  /** How long writes took to become visible to other masters, or null if not measured. */
  readonly visibility: Visibility | null;
  readonly elapsedMs: number;
}

/** How a proof of the lock ended. `runQualification` resolves to it. */
export interface QualificationOutcome extends Pick<MasterOutcome, 'exitCode' | 'error' | 'rank'> {
  /** Null if the masters did not find each other. */
  readonly summary: QualificationSummary | null;
}

/** Poll interval while no generation is in flight. */
const POLL_MS = 2;
/** The smallest renewal interval; 0 would turn renewal off. */
const BACK_TO_BACK_MS = 1;

/** Proves the lock of a directory one or more times. Never rejects. */
export const runQualification = async (
  options: QualificationOptions,
  ports: ControlPorts,
  control: LifecycleControl,
): Promise<QualificationOutcome> => {
  const outcome = await enterView<MembershipOptions, ControlPorts, QualificationOutcome>(
    {
      // `failFast` fixes the membership: no master can join a qualification.
      options: {
        ...options,
        lock: options.lock ?? 'flock',
        renewIntervalMs: BACK_TO_BACK_MS,
        renewJitter: 0,
        failFast: true,
      },
      ports,
      control,
      configuration: qualificationDigest(options),
      clusterKey: '',
      // If the masters cannot see each other's files, the directory does not qualify.
      isolatedCode: 'E_NOT_QUALIFIED',
    },
    (membership, failure) => new QualificationRun(membership, failure, options.renewals).run(),
  );
  await closePorts(ports);
  return outcome;
};

class QualificationRun {
  private readonly membership: ViewMembership;
  private readonly failure: FirstError;
  private readonly renewals: number;
  private readonly prover: Prover;
  private readonly generations: GenerationSummary[] = [];

  constructor(membership: ViewMembership, failure: FirstError, renewals: number) {
    this.membership = membership;
    this.failure = failure;
    this.renewals = renewals;
    this.prover = new Prover({
      membership,
      isReliedOn: false,
      measuresVisibility: true,
      heartbeat: async () => {},
      fatal: (error) => {
        failure.set(error);
        membership.ports.wakeup.nudge();
      },
      onResult: ({ generation, verified, transcript, elapsedMs, error }) => {
        const summary = { generation: String(generation), verified, transcript, elapsedMs, error };
        this.generations.push(summary);
      },
    });
  }

  async run(): Promise<QualificationOutcome> {
    const { control, options, rank, view, resumed, own } = this.membership;
    try {
      const { size } = options;
      const joined = { rank, size, view: view.view, epoch: view.epoch, resumed };
      control.onEvent({ kind: 'joined', ...joined });
      const result = await this.prover.proveFirst();
      if (!result.clean) throw await diagnoseFailedProof(this.membership, result);
      if (this.renewals > 0) await this.renew();
      await this.leave();
      own.publish({ lifecycle: 'left' });
      return this.outcome(null);
    } catch (error) {
      this.failure.set(error);
      return await this.fail();
    }
  }

  private async renew(): Promise<void> {
    const { membership, failure, prover } = this;
    const { peers, ports, control, rank } = membership;
    await prover.prepareRenewal();
    const { renewal } = prover;
    if (renewal === null) return;
    const monitor = new ViewMonitor(membership);
    monitor.restartSilenceTimers();
    while (renewal.generation < BigInt(this.renewals)) {
      peers.pollWatched();
      await monitor.check();
      if (failure.error !== null) throw failure.error;
      if (control.drain.aborted || control.now.aborted)
        throw new FlockstepError(
          'E_INTERRUPTED',
          'stopped on request before all the repeats of the lock test ' +
            `(--renew ${this.renewals}) had finished`,
        );
      renewal.poll(true);
      // Root waits for the generation that it started; a peer polls for root's next request.
      if (rank === 0 && renewal.inFlight) await renewal.settled();
      else await ports.wakeup.idle(ports.clock.now() + POLL_MS);
    }
    await renewal.settled();
    if (failure.error !== null) throw failure.error;
  }

  /** Waits at a final barrier, so that no master reports success while another has failed. */
  private async leave(): Promise<void> {
    const { membership, failure, prover } = this;
    const exchange = prover.exchange(membership.options.clusterTimeoutMs);
    prover.reportRenewals();
    await agree({ exchange, rank: membership.rank, failure }, 'leave', async () => {
      await prover.close();
      return null;
    });
  }

  /**
   * Shuts down after a failure. Once the masters have found each other, failures are reported as
   * "not qualified", so that all masters exit with the same code. Interruptions, timeouts and
   * internal errors keep their own codes.
   */
  private async fail(): Promise<QualificationOutcome> {
    const { membership, failure, prover } = this;
    const { own, ports } = membership;
    const error = prover.addCauseToError(this.reportedError(failure.error));
    const { failedGeneration } = prover;
    publishFailure(own, error, failedGeneration, 'stopping');
    await prover.settled();
    if (isFlockstepError(failure.error)) prover.concede(failure.error);
    prover.reportRenewals();
    await shutdownStep(ports, 'removing temporary lock test files, which are harmless', () =>
      prover.close(),
    );
    await prover.storeConceded(error);
    await recordAbort(membership, error, failedGeneration);
    own.publish({ lifecycle: 'failed' });
    return this.outcome(error);
  }

  private reportedError(error: unknown): FlockstepError {
    const peerFailure = this.membership.peers.failure();
    if (peerFailure?.code === 'E_INTERRUPTED')
      return new FlockstepError('E_INTERRUPTED', peerFailure.text);
    if (hasCode(error, 'E_INTERRUPTED', 'E_INVARIANT', 'E_SLOW')) return error;
    return new FlockstepError('E_NOT_QUALIFIED', messageOf(error), { cause: error });
  }

  private outcome(error: FlockstepError | null): QualificationOutcome {
    const { membership, prover, generations } = this;
    const { rank, view, resumed } = membership;
    const result = prover.latest;
    const exitCodeWithoutError = result?.verified === true ? 0 : 1;
    return {
      exitCode: error === null ? exitCodeWithoutError : error.exitCode,
      error: error === null ? null : { code: error.code, message: error.message },
      rank,
      summary: result && {
        epoch: view.epoch,
        view: view.view,
        resumed,
        result,
        generations,
        facts: prover.facts,
        visibility: prover.visibility,
        elapsedMs: elapsedMs(membership),
      },
    };
  }
}
