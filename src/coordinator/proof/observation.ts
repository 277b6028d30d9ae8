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
  type LocalObservation,
  operationsFor,
} from '../../base/ports/identity.ts';
import type { RootObserver } from '../../base/ports/locks.ts';
import { boundedText, isFlockstepError } from '../../base/errors/errors.ts';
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

export interface InputSources {
  /** The failure of an earlier local step, or null. */
  readonly localError: string | null;
  /**
   * At startup: the local probes, which return '' or a failure, and the roots that they test
   * [P-40]. For later proofs: the capability found at startup, because the probes run only once.
   */
  readonly capability:
    | {
        readonly probe: () => Promise<unknown>;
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
  const errors = sources.localError === null ? [] : [sources.localError];
  let isDiskFull = false;
  const capability = await observeCapability(sources.capability, errors, () => (isDiskFull = true));
  const identity = observeIdentity(sources.identity, errors);
  if (capability === null && errors.length === 0)
    errors.push('local filesystem capability is unavailable');
  const observed = { capability, identity, localError: boundedText(errors.join('; ')) };
  return isDiskFull ? { ...observed, localCode: 'E_NO_SPACE' } : observed;
};

const observeCapability = async (
  source: InputSources['capability'],
  errors: string[],
  onNoSpace: () => void,
): Promise<Capability | null> => {
  if ('known' in source) {
    const known: unknown = source.known;
    if (known === null || known === undefined) return null;
    if (typeof known === 'object' && 'operations' in known && 'roots' in known) return source.known;
    errors.push('filesystem capability input is invalid');
    return null;
  }
  try {
    const failure = await source.probe();
    if (failure === '')
      return { operations: operationsFor(source.kind), roots: await observeRoots(source.roots) };
    errors.push(
      typeof failure === 'string'
        ? failure
        : 'filesystem capability probe returned an invalid result',
    );
  } catch (error) {
    if (mustPropagate(error)) throw error;
    if (isFlockstepError(error) && error.code === 'E_NO_SPACE') {
      onNoSpace();
      errors.push(error.message);
    } else {
      errors.push(`filesystem capability probe raised: ${describe(error)}`);
    }
  }
  return null;
};

const observeIdentity = (port: IdentityPort, errors: string[]): ClientIdentity | null => {
  try {
    const observed: unknown = port.observe();
    if (isIdentity(observed)) return observed;
    errors.push('client identity probe returned an invalid result');
  } catch (error) {
    if (mustPropagate(error)) throw error;
    errors.push(`client identity probe raised: ${describe(error)}`);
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
    return failedResult(facts, { error: `cluster lock qualification raised: ${describe(error)}` });
  }
};
