/**
 * Evaluates a probation, the trial lock proof between root and a candidate (a master that wants to
 * join), and builds the message that rejects a candidate [P-197].
 *
 * Guarantee: a candidate is rejected only for a failure that one side has observed and reported. A
 * timeout, a full disk, a dead lock helper process or an I/O error on root leaves the probation
 * undecided.
 */
import { optionThatKeepsLocal } from '../../../base/mounts/lock-advice.ts';
import {
  suspicionOf,
  suspicionText,
  type Suspicion,
  type HostFacts,
} from '../../../base/mounts/mount-diagnoses.ts';
import { type LockKind, type LockOption } from '../../../base/records/lock-kinds.ts';
import { ATTESTATION } from './phases.ts';
import type { ProofResult } from './result.ts';
import { isSlow, type FailureCause } from '../../../base/errors/failure-kinds.ts';
import { decodeProofFailure, type DecodedFailure } from '../../../base/records/proof-failure.ts';

/**
 * The ranks within a probation, in which root is the examiner. A proof reports the error of the
 * lowest failing rank, so the candidate's own failure takes precedence over root's.
 */
export const CANDIDATE = 0;
export const EXAMINER = 1;

export type ProbationDecision =
  | { readonly kind: 'passed'; readonly lock: LockKind }
  | { readonly kind: 'refused'; readonly text: string }
  | { readonly kind: 'undecided'; readonly why: string };

export interface ProbationFacts {
  /** The host descriptions, keyed by `CANDIDATE` and `EXAMINER` (root). */
  readonly hosts: ReadonlyMap<number, HostFacts>;
  /** The number of clients among the members. */
  readonly clients: number;
  /** The lock types that the probation may try. */
  readonly preference: LockOption;
  /**
   * The number of clients, including this candidate's, whose probation failed in a way that root's
   * own mount could have caused (see `mayBeRootsFault`).
   */
  readonly failedClients: number;
}

/** The phases in which a failure on root can be caused by the candidate's mount. */
const SHARED_PHASES: ReadonlySet<string> = new Set(['raced', 'excluded', 'reacquired']);

const hostOf = ({ hosts }: ProbationFacts, rank: number): string =>
  hosts.get(rank)?.host || 'without a name';

/** The likely cause of the failure, based only on the mounts of `ranks`. */
const suspicionFromMounts = (
  { hosts }: ProbationFacts,
  ranks: readonly number[],
  failure: DecodedFailure,
): Suspicion | null =>
  suspicionOf(new Map([...hosts].filter(([rank]) => ranks.includes(rank))), failure);

/**
 * Names one side of the probation in a message. Prefers the host name, because ranks within a
 * probation differ from the ranks that users see.
 */
const onHost = (host: string, rank: number): string =>
  host === '' ? `master ${rank}` : `on ${host}`;

/**
 * Describes the likely cause when all members share one client. Only two mounts are then involved,
 * and either could be the faulty one.
 */
const describeCauseBetweenTwoMounts = (
  facts: ProbationFacts,
  failure: DecodedFailure,
): string | null => {
  const [candidateCause, rootCause] = [CANDIDATE, EXAMINER].map(
    (rank) => suspicionFromMounts(facts, [rank], failure)?.code,
  );
  const suspicion = suspicionFromMounts(facts, [CANDIDATE, EXAMINER], failure);
  return suspicionText(suspicion, candidateCause === rootCause ? () => 'on both hosts' : onHost);
};

/** Whether a mount option of this side keeps every permitted lock type local to its host. */
const hasLocalOnlyLocks = ({ hosts, preference }: ProbationFacts, rank: number): boolean => {
  const mount = hosts.get(rank)?.mount;
  return mount !== undefined && optionThatKeepsLocal(mount, preference) !== null;
};

/**
 * True if the lock was granted to both sides at once, and nothing shows that the candidate's mount,
 * rather than root's, is at fault.
 */
export const mayBeRootsFault = (facts: ProbationFacts, failure: FailureCause): boolean =>
  facts.clients === 1 && failure.kind === 'granted-twice' && !hasLocalOnlyLocks(facts, CANDIDATE);

/**
 * Describes whether the candidate's mount or root's is probably at fault, when all members are on
 * one client. Even if root's mount is suspected, root keeps running and only advises the user.
 * Handing the job to the candidate might not help, because every host's mount may have the same
 * fault.
 */
const describeSuspectMount = (facts: ProbationFacts, failure: DecodedFailure): string => {
  const root = hostOf(facts, EXAMINER);
  const remedy = `stop the job and restart it without ${root}`;
  if (hasLocalOnlyLocks(facts, CANDIDATE))
    return hasLocalOnlyLocks(facts, EXAMINER)
      ? 'The mount options on both hosts keep locks local, and must be changed'
      : `The mount options on ${hostOf(facts, CANDIDATE)} keep locks local, and must be changed`;
  if (hasLocalOnlyLocks(facts, EXAMINER))
    return `The mount options on ${root} keep locks local to that host, so ${remedy}`;
  if (mayBeRootsFault(facts, failure) && facts.failedClients > 1)
    return (
      `${facts.failedClients} different mounts have now failed this test with ` +
      `${root}. Run \`flockstep doctor\` on each host; if only ${root} is at fault, ` +
      `${remedy}`
    );
  return "Either host's mount may be at fault, so check both with `flockstep doctor`";
};

const refusalText = (facts: ProbationFacts, failure: DecodedFailure, detail: string): string => {
  const refused = `host ${hostOf(facts, CANDIDATE)} cannot join`;
  const parts =
    facts.clients > 1
      ? [
          `${refused}: it failed a lock test that the running masters passed (${detail}). ` +
            'Check its mount with `flockstep doctor`',
          suspicionText(suspicionFromMounts(facts, [CANDIDATE], failure), onHost),
        ]
      : [
          `${refused}: locks do not work between it and host ${hostOf(facts, EXAMINER)} ` +
            `(${detail}). ${describeSuspectMount(facts, failure)}`,
          describeCauseBetweenTwoMounts(facts, failure),
        ];
  return parts.filter((part) => part !== null).join('; ');
};

/**
 * Decides a probation from its proof's result. `isSilent` means that the other master or the server
 * did not respond.
 */
export const decideProbation = (
  {
    clean,
    error,
    failure,
    lock = 'flock',
  }: Pick<ProofResult, 'clean' | 'error' | 'failure' | 'lock'>,
  isSilent: boolean,
  facts: ProbationFacts,
): ProbationDecision => {
  if (clean) return { kind: 'passed', lock };
  const { rank, phase = '' } = failure.origin ?? {};
  const isReportedByRoot = rank === EXAMINER;
  const isRootsOwnFailure = isReportedByRoot && !SHARED_PHASES.has(phase);
  const hasLostLocks = phase === ATTESTATION || failure.kind === 'lock-process-lost';
  if (
    isSilent ||
    isSlow(failure) ||
    failure.kind === 'full-disk' ||
    hasLostLocks ||
    isRootsOwnFailure
  )
    return { kind: 'undecided', why: error };
  const described = { ...decodeProofFailure(error), ...failure };
  const detail = `${isReportedByRoot ? 'a member reported: ' : ''}${described.detail.replace(
    / \(master \d[^)]*\)/,
    '',
  )}`;
  return { kind: 'refused', text: refusalText(facts, described, detail) };
};
