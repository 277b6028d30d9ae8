/**
 * The message fragments that proof-failure.ts uses to explain a failed lock proof.
 *
 * They must not change, because `why` reads them from stored evidence.
 */
import type { LockKind } from './lock-kinds.ts';

export const LOCK_TEXTS = {
  /** Two masters held one lock. */
  grantedToPeer: 'got the lock while another master held it',
  /** Two processes of one host held one lock. */
  grantedLocally: 'acquired a lock that is held',
  /** Appended to the flock failure message if fcntl failed too. */
  bothFailed: '; fcntl failed too: try --lock names',
  /** The name prefix of the single-host checks (probes) that make a lock call. */
  probe: 'advisory_lock',
  /** Appears in the name of every proof step that operates on the lock file. */
  lockFile: 'cluster lock',
  taking: 'taking the cluster lock',
  wrongState: 'lock state was',
  staleData: 'data was not current',
  remounted: 'was mounted anew',
  notReturned: 'did not return',
  serviceHangs: 'the lock service of the mount hangs',
  processEnded: 'the lock process ended',
  /** A pseudo-errno, used if the helper process that held the lock file descriptors has exited. */
  processGone: 'ELOCKGONE',
  /** The prefix of the explanation that a master appends to a failure message. */
  likelyCause: 'likely cause: ',
} as const;

export const lockCallFailed = (call: string, errno: string): string =>
  `${call} failed with ${errno}`;

export const lockHangs = (kind: LockKind): string => `${kind} hangs`;

/** The failure of one master in one phase of the proof. */
export const phaseFailure = (rank: number, phase: string, message: string): string =>
  `master ${rank} ${phase} failed: ${message}`;
