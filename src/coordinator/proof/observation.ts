/**
 * Collects a master's local input to a lock proof: its client identity and its capability. The
 * capability lists the file operations that passed the local probes, and the directories (roots) in
 * which they were tested.
 *
 * Ordinary failures are returned as messages instead of thrown, so that the master still takes part
 * in the proof's first phase and its peers see the real cause [P-33].
 */
import {
  type ClientIdentity,
  type IdentityPort,
  type Capability,
  type RootIdentity,
  type LocalFailure,
  type LocalObservation,
  operationsFor,
} from '../../base/ports/identity.ts';
import type { RootObserver } from '../../base/ports/locks.ts';
import { boundedText, hasCode } from '../../base/errors/errors.ts';
import { kindOfError, OTHER_CAUSE } from '../../base/errors/failure-kinds.ts';
import {
  isClientId,
  failedResult,
  isFileSystemCapability,
  type ProofResult,
} from './rules/result.ts';
import { isGeneration, type Generation } from './rules/digest.ts';
import { describe, mustPropagate } from '../../base/async/containment.ts';
import type { LockKind } from '../../base/records/lock-kinds.ts';

export const observeRoots = async (roots: readonly RootObserver[]): Promise<RootIdentity[]> => {
  const observed: RootIdentity[] = [];
  for (const root of roots) {
    const { device, inode, mount } = await root.observe();
    observed.push({ label: root.label, device, inode, ...(mount === undefined ? {} : { mount }) });
  }
  return observed;
};

/** The failure for a thrown error. Its message begins with `prefix`. */
export const localFailureOf = (error: unknown, prefix: string): LocalFailure => ({
  text: boundedText(`${prefix}: ${describe(error)}`),
  cause: { kind: kindOfError(error) },
});

export const otherFailure = (text: string): LocalFailure => ({ text, cause: OTHER_CAUSE });

export interface InputSources {
  /** The failure of an earlier local step, or null. */
  readonly localFailure: LocalFailure | null;
  /**
   * At startup: the local probes, and the roots that they test [P-40]. For later proofs: the
   * capability found at startup, because the probes run only once.
   */
  readonly capability:
    | {
        readonly probe: () => Promise<LocalFailure | null>;
        readonly roots: readonly RootObserver[];
        readonly kind?: LockKind;
      }
    | { readonly known: Capability | null };
  readonly identity: IdentityPort;
}

/**
 * Collects this master's capability and client identity. Each is queried once, and a failure to get
 * one does not prevent querying the other.
 */
export const observeHost = async (sources: InputSources): Promise<LocalObservation> => {
  const failures = sources.localFailure === null ? [] : [sources.localFailure];
  let isDiskFull = false;
  const capability = await observeCapability(
    sources.capability,
    failures,
    () => (isDiskFull = true),
  );
  const identity = observeIdentity(sources.identity, failures);
  if (capability === null && failures.length === 0)
    failures.push(otherFailure('local filesystem capability is unavailable'));
  const localError = boundedText(failures.map(({ text }) => text).join('; '));
  const [first] = failures;
  const observed = { capability, identity, localError, ...(first && { localCause: first.cause }) };
  return isDiskFull ? { ...observed, localCode: 'E_NO_SPACE' } : observed;
};

const observeCapability = async (
  source: InputSources['capability'],
  failures: LocalFailure[],
  onNoSpace: () => void,
): Promise<Capability | null> => {
  if ('known' in source) {
    const known: unknown = source.known;
    if (known === null || known === undefined) return null;
    if (typeof known === 'object' && 'operations' in known && 'roots' in known) return source.known;
    failures.push(otherFailure('filesystem capability input is invalid'));
    return null;
  }
  try {
    const failure = await source.probe();
    if (failure === null)
      return { operations: operationsFor(source.kind), roots: await observeRoots(source.roots) };
    failures.push(failure);
  } catch (error) {
    if (mustPropagate(error)) throw error;
    if (hasCode(error, 'E_NO_SPACE')) {
      onNoSpace();
      failures.push({ text: error.message, cause: { kind: 'full-disk' } });
    } else {
      failures.push(localFailureOf(error, 'filesystem capability probe raised'));
    }
  }
  return null;
};

const observeIdentity = (port: IdentityPort, failures: LocalFailure[]): ClientIdentity | null => {
  try {
    const observed: unknown = port.observe();
    if (isIdentity(observed)) return observed;
    failures.push(otherFailure('client identity probe returned an invalid result'));
  } catch (error) {
    if (mustPropagate(error)) throw error;
    failures.push(localFailureOf(error, 'client identity probe raised'));
  }
  return null;
};

const isIdentity = (value: unknown): value is ClientIdentity =>
  typeof value === 'object' &&
  value !== null &&
  'client' in value &&
  isClientId(value.client) &&
  'synthetic' in value &&
  typeof value.synthetic === 'boolean';

/** Runs a proof, and converts an uncaught exception into a failed result without measurements. */
export const runProofCatchingErrors = async (
  about: { readonly generation: Generation; readonly observation: LocalObservation },
  run: () => Promise<ProofResult>,
): Promise<ProofResult> => {
  try {
    return await run();
  } catch (error) {
    if (mustPropagate(error)) throw error;
    const generation = isGeneration(about.generation) ? about.generation : 0n;
    const { capability: observed } = about.observation;
    const capability = isFileSystemCapability(observed) ? observed : null;
    const facts = { generation, capability, phases: [], elapsedMs: 0 };
    const { text, cause } = localFailureOf(error, 'cluster lock qualification raised');
    return failedResult(facts, { error: text, failure: cause });
  }
};
