/**
 * Chooses the lock type: from local probes at startup, and by trying flock and then fcntl in a
 * view's first proof [P-103, P-104].
 *
 * Guarantee: each type that is tried gets a complete proof. A failed proof gives all masters the
 * same cause, and that cause alone determines whether they fall back to fcntl (see
 * base/errors/failure-kinds.ts), so they all try the same types. If they did diverge, the proof
 * would fail, because the masters finish by comparing a digest that covers the lock type.
 */
import { boundedWithSuffix } from '../../base/strings/error-text.ts';
import { kindsToTry, type LockKind, type LockOption } from '../../base/records/lock-kinds.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { retryOutcome, withRetry } from '../../base/async/retry-policy.ts';
import { mustPropagate } from '../../base/async/containment.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import type { LocalFailure, LocalObservation } from '../../base/ports/identity.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { LOCK_TEXTS } from '../../base/records/lock-texts.ts';
import { serverErrnoIn } from '../../base/errors/file-failure.ts';
import { decodeProofFailure } from '../../base/records/proof-failure.ts';
import { LockChoice } from '../members/lock-choice.ts';
import { readNewestEvidence } from './evidence.ts';
import { observeHost, otherFailure } from './observation.ts';
import { failedResult, type ProofResult } from './rules/result.ts';
import { isLocalOrMissing, isUnanswered, OTHER_CAUSE } from '../../base/errors/failure-kinds.ts';

/**
 * Truncating a probe error to this length leaves room for the appended advice, and for the rank
 * that peers prepend.
 */
const LOCAL_ERROR_CHARACTERS_MAX = 400;

type ProbePorts = Pick<ControlPorts, 'probes' | 'roots' | 'identity' | 'locks' | 'directory'>;

const typedFailure = (failure: LocalFailure | string): LocalFailure | null => {
  if (typeof failure !== 'string') return failure;
  if (failure === '') return null;
  const { kind, isFromLockProbe = false } = decodeProofFailure(failure);
  const errno = serverErrnoIn(failure) ?? undefined;
  return { text: failure, cause: { kind, isFromLockProbe }, errno };
};

/**
 * Tests on this host alone whether the file system supports a lock type, and collects this master's
 * client identity.
 */
const probe = (ports: ProbePorts, kind: LockKind): Promise<LocalObservation> => {
  const isSupported = (ports.locks.kinds ?? ['flock']).includes(kind);
  const probeWithRetry = (): Promise<LocalFailure | null> =>
    retryOutcome(
      (step) => withRetry(ports.directory, step),
      async () => typedFailure(await ports.probes(kind)),
      (failure) => failure?.errno ?? null,
    );
  const run = async (): Promise<LocalFailure | null> =>
    isSupported ? probeWithRetry() : otherFailure(`this program does not support --lock ${kind}`);
  const capability = { probe: run, roots: ports.roots, kind };
  return observeHost({ localFailure: null, capability, identity: ports.identity });
};

/**
 * The lock type that a view uses, according to the newest stored proof record. Null unless that
 * record is of a successful proof in this view.
 */
export const readLockKindOfView = (directory: SharedDirectory, view: View): LockKind | null => {
  try {
    const record = readNewestEvidence(directory, view.epoch);
    return record?.view === view.view && record.clean ? (record.lock ?? 'flock') : null;
  } catch (error) {
    if (mustPropagate(error)) throw error;
    return null;
  }
};

/** A master's choice of lock type, and the results of its local probes at startup. */
export interface LocalLock {
  readonly lock: LockChoice;
  readonly observation: LocalObservation;
}

/**
 * Runs the local probes at startup. With `auto`, a host without flock proposes fcntl, or `names` if
 * `joinsByNames` finds that it is joining a job that uses `--lock names`.
 */
export const probeAtStart = async (
  ports: ProbePorts,
  option: LockOption,
  joinsByNames: () => Promise<boolean>,
): Promise<LocalLock> => {
  const probeWithPreference = async (preference: LockOption): Promise<LocalLock> => {
    const lock = new LockChoice(preference);
    return { lock, observation: await probe(ports, lock.kind) };
  };
  const first = await probeWithPreference(option);
  const { localCause: cause = OTHER_CAUSE } = first.observation;
  if (option !== 'auto' || !isLocalOrMissing(cause)) return first;
  if (await joinsByNames()) return probeWithPreference('names');
  const second = await probeWithPreference('fcntl');
  if (second.observation.localError === '') return second;
  const localError = `${first.observation.localError.slice(0, LOCAL_ERROR_CHARACTERS_MAX)}${LOCK_TEXTS.bothFailed}`;
  const localCause = { ...cause, hasTriedBothLocks: true };
  return { ...first, observation: { ...first.observation, localError, localCause } };
};

/**
 * This master's local observations for a proof of `kind`. Probes that have already passed for this
 * type are not repeated.
 */
const observationFor = async (
  { lock, observation, ports }: LocalLock & { readonly ports: ProbePorts },
  kind: LockKind,
): Promise<LocalObservation> => {
  if (kind === lock.probedFirst) return observation;
  const known = lock.probedLater.get(kind);
  if (known !== undefined)
    return observeHost({ localFailure: null, capability: { known }, identity: ports.identity });
  const probed = await probe(ports, kind);
  if (probed.capability !== null) lock.probedLater.set(kind, probed.capability);
  return probed;
};

/** The inputs of a proof that depend on which kind of lock is tried. */
export interface ProofAttempt {
  readonly lock: LockKind;
  readonly observation: LocalObservation;
  /**
   * Wraps the message exchange, so that this attempt's messages cannot be confused with the
   * previous attempt's.
   */
  readonly wrapExchange: (exchange: Exchange) => Exchange;
}

/**
 * Proves the lock type that the masters request or, with `auto`, each type in turn until one
 * passes. `preferences` must be the same on all masters. On success, the caller adopts the result's
 * type.
 */
export const proveSomeKind = async (
  own: LocalLock & { readonly ports: ProbePorts },
  preferences: readonly LockOption[],
  attempt: (attempt: ProofAttempt) => Promise<ProofResult>,
): Promise<ProofResult> => {
  const run = async (lock: LockKind): Promise<ProofResult> => {
    const wrapExchange = (exchange: Exchange): Exchange =>
      lock === 'flock' ? exchange : (phase, payload) => exchange(`${lock}-${phase}`, payload);
    return attempt({ lock, observation: await observationFor(own, lock), wrapExchange });
  };
  const [kind, fallback] = kindsToTry(preferences);
  if (kind === undefined) {
    const asked = [...new Set(preferences)].sort().join(', ');
    const error = `the masters ask for different locks (${asked}): all need the same --lock`;
    return failedResult({ generation: 0n, capability: null, phases: [], elapsedMs: 0 }, { error });
  }
  const first = await run(kind);
  const { failure } = first;
  // Do not fall back to fcntl if the error comes from a host whose local probes have already failed
  // with both lock types.
  if (fallback === undefined || failure.hasTriedBothLocks === true || !isLocalOrMissing(failure))
    return first;
  const second = await run(fallback);
  if (second.clean || isUnanswered(second.failure)) return second;
  return { ...first, error: boundedWithSuffix(first.error, LOCK_TEXTS.bothFailed) };
};
