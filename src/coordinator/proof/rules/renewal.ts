/**
 * One master's state for renewing the lock proof within a view, with a pure function for each
 * transition. Each proof is a numbered generation, g.
 *
 *   idle(g) -- begun --> in flight(g+1) -- renewed, failed --> idle(g+1)
 *   idle(g) -- conceded: failed without this master ---------> idle(g+1)
 *
 * Guarantee: a generation runs at most once, and consumes its number even if it fails [P-94]. After
 * a failure, the proof is invalid and no further renewal is due. The jitter depends only on the
 * epoch and generation, so jobs that started together drift apart while each stays reproducible.
 *
 * Other masters may be in a different state. The proof itself detects that.
 */
import {
  configurationFingerprint,
  envelopeToken,
  renewalRequestToken,
  scheduledDelaySeconds,
  type Generation,
  type RenewalTiming,
} from './digest.ts';
import type { RenewalMetrics } from '../../../base/records/generated/renewal-metrics.ts';
import {
  isRenewalRequest,
  type RenewalRequest,
} from '../../../base/records/generated/renewal-request.ts';
import type { Hex256 } from '../../../base/records/ids.ts';
import type { ProofResult } from './result.ts';
import { RENEWAL_TTL_DIVISOR } from '../../../base/records/timing.ts';

/** The values that are constant within a view. */
interface RenewalConstants {
  readonly epoch: Hex256;
  /** Digest of the view. */
  readonly view: Hex256;
  readonly timing: RenewalTiming;
  /**
   * The view's first proof. Renewals must find the same clients and file system capabilities
   * [P-95].
   */
  readonly first: Pick<ProofResult, 'members' | 'capability'>;
}

/** All times are seconds on this master's monotonic clock. */
export interface RenewalState extends RenewalConstants {
  /** The last completed generation. */
  readonly generation: Generation;
  /** True while generation `generation + 1` is running. */
  readonly isInFlight: boolean;
  /** When the last proof was completed. */
  readonly provedAtSeconds: number;
  readonly successes: number;
  readonly failures: number;
  readonly totalElapsedSeconds: number;
  readonly lastElapsedSeconds: number;
  /** The delay scheduled before the last completed generation; 0 if there was none. */
  readonly lastDelaySeconds: number;
  /** The delay from the last proof to the next generation. */
  readonly nextDelaySeconds: number;
}

/**
 * Computes the renewal interval, timeout and jitter. The timeout is normally at most a third of the
 * member TTL, so that a renewal ends before any master can count as lost. It is raised to
 * `neededMs` if many clients or a slow directory make a proof take longer [P-94].
 */
export const renewalTiming = (
  options: {
    readonly renewIntervalMs: number;
    readonly renewJitter: number;
    readonly clusterTimeoutMs: number;
    readonly memberTtlMs: number;
  },
  neededMs: number,
): RenewalTiming => ({
  intervalSeconds: options.renewIntervalMs / 1000,
  timeoutSeconds:
    Math.max(
      Math.min(options.clusterTimeoutMs, options.memberTtlMs / RENEWAL_TTL_DIVISOR),
      neededMs,
    ) / 1000,
  jitterFraction: options.renewJitter,
});

const delayBefore = ({ epoch, timing }: RenewalConstants, generation: Generation): number =>
  scheduledDelaySeconds(epoch, generation, timing.intervalSeconds, timing.jitterFraction);

/** The initial state, after the first proof of a view. */
export const initialRenewalState = (
  constants: RenewalConstants,
  nowSeconds: number,
): RenewalState => ({
  ...constants,
  generation: 0n,
  isInFlight: false,
  provedAtSeconds: nowSeconds,
  successes: 0,
  failures: 0,
  totalElapsedSeconds: 0,
  lastElapsedSeconds: 0,
  lastDelaySeconds: 0,
  nextDelaySeconds: delayBefore(constants, 1n),
});

/** Newest generation that has begun. */
export const newestGenerationOf = ({ generation, isInFlight }: RenewalState): Generation =>
  isInFlight ? generation + 1n : generation;

/**
 * True if root may begin the next generation: its delay has passed, or it was requested explicitly.
 * `askedUpTo` is the newest generation that has been requested.
 */
export const isDue = (state: RenewalState, nowSeconds: number, askedUpTo: Generation): boolean =>
  !state.isInFlight &&
  state.failures === 0 &&
  (askedUpTo > state.generation || nowSeconds - state.provedAtSeconds >= state.nextDelaySeconds);

/** The time to store a renewal's evidence and to report it. */
const AFTER_RENEWAL_SECONDS = 1;

/**
 * True if a renewal that takes its full timeout would still end within `leftSeconds`, the time
 * until root's time limit. If not, the renewal can safely be skipped: the current proof stays valid
 * for one more timeout after the renewal is due, and root will have left by then.
 */
export const hasTimeForRenewal = ({ timing }: RenewalState, leftSeconds: number): boolean =>
  leftSeconds > timing.timeoutSeconds + AFTER_RENEWAL_SECONDS;

/**
 * True if the last proof is no longer valid: a renewal has failed, or the next one should have
 * completed by now [P-96].
 */
export const hasExpired = (state: RenewalState, nowSeconds: number): boolean =>
  state.failures > 0 ||
  nowSeconds > state.provedAtSeconds + state.nextDelaySeconds + state.timing.timeoutSeconds;

/**
 * Root's request for the next generation. It includes the view, so that a request left in a file
 * from an earlier view is rejected.
 */
export const nextRequest = ({ epoch, view, timing, generation }: RenewalState): RenewalRequest => {
  const next = generation + 1n;
  const configuration = configurationFingerprint(epoch, timing);
  return {
    schema: 'flockstep-renewal-request-v1',
    epoch,
    view,
    generation: next.toString(),
    configuration,
    token: envelopeToken(renewalRequestToken(epoch, next, configuration), view),
  };
};

/** Why `request` is not a valid request for the next generation, or null [P-92]. */
export const validateRenewalRequest = (state: RenewalState, request: unknown): string | null => {
  if (!isRenewalRequest(request)) return 'the request is malformed';
  const expected = nextRequest(state);
  const fields = Object.keys(expected) as (keyof RenewalRequest)[];
  const mismatchedField = fields.find((field) => request[field] !== expected[field]);
  return mismatchedField === undefined
    ? null
    : `the request's '${mismatchedField}' field has an unexpected value`;
};

export const begun = (state: RenewalState): RenewalState => ({ ...state, isInFlight: true });

/** Why a result does not renew the proof, or null [P-95]. */
export const validateRenewalResult = (
  { first }: RenewalState,
  result: ProofResult,
): string | null => {
  const { clean, verified, error, members, capability } = result;
  if (!clean) return error;
  if (!verified) return 'only one client is left: no lock can be proved across clients';
  // Comparing JSON is safe: the same code built both values, so their keys are in the same order.
  if (JSON.stringify(members) !== JSON.stringify(first.members))
    return 'clients changed without the agreement of the view';
  return JSON.stringify(capability) === JSON.stringify(first.capability)
    ? null
    : 'filesystem capability is not that of the view';
};

/** The state after a generation has ended, whether it succeeded or failed. */
const ended = (state: RenewalState, elapsedMs: number): RenewalState => {
  const generation = state.generation + 1n;
  return {
    ...state,
    generation,
    isInFlight: false,
    totalElapsedSeconds: state.totalElapsedSeconds + elapsedMs / 1000,
    lastElapsedSeconds: elapsedMs / 1000,
    lastDelaySeconds: state.nextDelaySeconds,
    nextDelaySeconds: delayBefore(state, generation + 1n),
  };
};

export const renewed = (
  state: RenewalState,
  elapsedMs: number,
  nowSeconds: number,
): RenewalState => ({
  ...ended(state, elapsedMs),
  successes: state.successes + 1,
  provedAtSeconds: nowSeconds,
});

export const failed = (state: RenewalState, elapsedMs: number): RenewalState => ({
  ...ended(state, elapsedMs),
  failures: state.failures + 1,
});

/**
 * Counts a generation as failed although this master never started it, so that all masters report
 * the same counts [P-99]. This happens in two cases:
 * - The peers report that the generation failed.
 * - The current proof expires before root's request for the generation arrives. The generation
 *   cannot have succeeded on root either, because a proof needs every master.
 *
 * Does nothing while a generation is in flight, because that generation is counted when it ends.
 */
export const conceded = (state: RenewalState, generation: Generation): RenewalState =>
  !state.isInFlight && state.failures === 0 && generation === state.generation + 1n
    ? failed(state, 0)
    : state;

/** The state of a view whose first proof has failed: generation 0 is its only attempt. */
export const failedAtFirst = (state: RenewalState, elapsedMs: number): RenewalState => ({
  ...state,
  failures: 1,
  totalElapsedSeconds: elapsedMs / 1000,
  lastElapsedSeconds: elapsedMs / 1000,
});

/**
 * The renewal metrics that a master reports when it ends. Generation numbers restart in each view,
 * so the main fields cover only the current view, and `earlier` sums up the views before it.
 * `before` holds the metrics of the previous view.
 */
export const renewalMetrics = (
  state: RenewalState,
  before: RenewalMetrics | null,
): RenewalMetrics => {
  const { timing, successes, failures } = state;
  const { intervalSeconds, jitterFraction, timeoutSeconds } = timing;
  return {
    schema: 'flockstep-renewal-metrics-v1',
    intervalSeconds,
    jitterFraction,
    maximumIntervalSeconds: intervalSeconds * (1 + jitterFraction),
    lastScheduledIntervalSeconds: state.lastDelaySeconds,
    nextScheduledIntervalSeconds: state.nextDelaySeconds,
    timeoutSeconds,
    generation: state.generation.toString(),
    inFlightGeneration: state.isInFlight ? newestGenerationOf(state).toString() : '0',
    attempts: successes + failures,
    successes,
    failures,
    totalElapsedSeconds: state.totalElapsedSeconds,
    lastElapsedSeconds: state.lastElapsedSeconds,
    earlier: {
      views: before === null ? 0 : before.earlier.views + 1,
      attempts: totalOverEarlierViews(before, 'attempts'),
      successes: totalOverEarlierViews(before, 'successes'),
      failures: totalOverEarlierViews(before, 'failures'),
      totalElapsedSeconds: totalOverEarlierViews(before, 'totalElapsedSeconds'),
    },
  };
};

const totalOverEarlierViews = (
  before: RenewalMetrics | null,
  field: 'attempts' | 'successes' | 'failures' | 'totalElapsedSeconds',
): number => (before === null ? 0 : before.earlier[field] + before[field]);
