/**
 * Finds the kind of lock that masters use: at a master's start from its local probes, and in a first
 * proof by trying flock and then fcntl [P-103, P-104].
 *
 * Guarantee: each kind that is tried gets the complete proof. All masters decide by the same failure
 * text (base/records/proof-failure.ts), so they try the same kinds. Masters that do not can never agree on
 * a transcript.
 */
import { boundedWith } from '../../base/strings/error-text.ts';
import { kindsToTry, type LockKind, type LockOption } from '../../base/records/lock-kinds.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { retryOutcome, withRetry } from '../../base/async/retry-policy.ts';
import { momentaryErrnoIn } from '../../base/errors/file-failure.ts';
import { mustPropagate } from '../../base/async/containment.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import type { LocalObservation } from '../../base/ports/identity.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { LOCK_TEXTS } from '../../base/records/lock-texts.ts';
import { LockChoice } from '../members/lock-choice.ts';
import { newestEvidence } from './evidence.ts';
import { observeHost } from './observation.ts';
import { failedResult, type ProofResult } from './rules/result.ts';
import { decodeFailure, isLocalOrMissing, isUnanswered } from '../../base/records/proof-failure.ts';

/** Leaves room for the advice after it, and for the rank that the peers put before it. */
const LOCAL_ERROR_CHARACTERS_MAX = 400;

type ProbePorts = Pick<ControlPorts, 'probes' | 'roots' | 'identity' | 'locks' | 'directory'>;

const probe = (ports: ProbePorts, kind: LockKind): Promise<LocalObservation> => {
  const isOffered = (ports.locks.kinds ?? ['flock']).includes(kind);
  const probes = (): Promise<string> =>
    retryOutcome(
      (step) => withRetry(ports.directory, step),
      () => ports.probes(kind),
      momentaryErrnoIn,
    );
  const run = async (): Promise<string> =>
    isOffered ? probes() : `the lock port of this program does not support ${kind}`;
  const capability = { probe: run, roots: ports.roots, kind };
  return observeHost({ localError: '', capability, identity: ports.identity });
};

/** The kind of lock in the newest evidence, if that is a clean proof of this view; otherwise null. */
export const lockOfView = (directory: SharedDirectory, view: View): LockKind | null => {
  try {
    const record = newestEvidence(directory, view.epoch);
    return record?.view === view.view && record.clean ? (record.lock ?? 'flock') : null;
  } catch (error) {
    if (mustPropagate(error)) throw error;
    return null;
  }
};

export interface LocalLock {
  readonly lock: LockChoice;
  readonly observation: LocalObservation;
}

/**
 * Runs the local probes at a master's start. With `auto`, a host without flock asks for fcntl, and
 * a host without either asks for names only if `joinsByNames` says that its job uses them.
 */
export const probeAtStart = async (
  ports: ProbePorts,
  option: LockOption,
  joinsByNames: () => Promise<boolean>,
): Promise<LocalLock> => {
  const asking = async (wish: LockOption): Promise<LocalLock> => {
    const lock = new LockChoice(wish);
    return { lock, observation: await probe(ports, lock.kind) };
  };
  const first = await asking(option);
  if (option !== 'auto' || !isLocalOrMissing(decodeFailure(first.observation.localError)))
    return first;
  if (await joinsByNames()) return asking('names');
  const second = await asking('fcntl');
  if (second.observation.localError === '') return second;
  const localError = `${first.observation.localError.slice(0, LOCAL_ERROR_CHARACTERS_MAX)}${LOCK_TEXTS.bothFailed}`;
  return { ...first, observation: { ...first.observation, localError } };
};

/** This master's contribution to a proof of `kind`. The local probes pass once for each kind. */
const observationFor = async (
  { lock, observation, ports }: LocalLock & { readonly ports: ProbePorts },
  kind: LockKind,
): Promise<LocalObservation> => {
  if (kind === lock.probedFirst) return observation;
  const known = lock.probedLater.get(kind);
  if (known !== undefined)
    return observeHost({ localError: '', capability: { known }, identity: ports.identity });
  const probed = await probe(ports, kind);
  if (probed.capability !== null) lock.probedLater.set(kind, probed.capability);
  return probed;
};

/** The inputs of a proof that depend on which kind of lock is tried. */
export interface Attempt {
  readonly lock: LockKind;
  readonly observation: LocalObservation;
  /** Keeps the messages of this attempt apart from those of the one before. */
  readonly ofAttempt: (exchange: Exchange) => Exchange;
}

/**
 * Proves the kind that the masters ask for, or each that `auto` allows until one passes. `wishes`
 * must be the same on all of them. The caller adopts the kind of a clean result.
 */
export const proveSomeKind = async (
  own: LocalLock & { readonly ports: ProbePorts },
  wishes: readonly LockOption[],
  attempt: (attempt: Attempt) => Promise<ProofResult>,
): Promise<ProofResult> => {
  const run = async (lock: LockKind): Promise<ProofResult> => {
    const ofAttempt = (exchange: Exchange): Exchange =>
      lock === 'flock' ? exchange : (phase, payload) => exchange(`${lock}-${phase}`, payload);
    return attempt({ lock, observation: await observationFor(own, lock), ofAttempt });
  };
  const [kind, fallback] = kindsToTry(wishes);
  if (kind === undefined) {
    const asked = [...new Set(wishes)].sort().join(', ');
    const error = `the masters ask for different locks (${asked}): all need the same --lock`;
    return failedResult({ generation: 0n, capability: null, phases: [], elapsedMs: 0 }, { error });
  }
  const first = await run(kind);
  const failure = decodeFailure(first.error);
  // A host whose own probes failed has tried fcntl already.
  if (fallback === undefined || failure.hasTriedBothLocks || !isLocalOrMissing(failure))
    return first;
  const second = await run(fallback);
  if (second.clean || isUnanswered(decodeFailure(second.error))) return second;
  return { ...first, error: boundedWith(first.error, LOCK_TEXTS.bothFailed) };
};
