/**
 * The parts of a failed proof's text by which proof-failure.ts tells its causes apart.
 *
 * They are part of the format and must not change: a peer reports its failure only as a text, that peer
 * may run another release, and `why` reads the text from stored evidence.
 */
import type { LockKind } from './lock-kinds.ts';

export const LOCK_TEXTS = {
  /** Two masters held one lock. */
  grantedToPeer: 'got the lock while another master held it',
  /** Two processes of one host held one lock. */
  grantedLocally: 'acquired a lock that is held',
  /** Ends the failure of flock, if fcntl has failed as well. */
  bothFailed: '; fcntl failed too: try --lock names',
  /** Begins the names of the local probes that make a lock call. */
  probe: 'advisory_lock',
  /** Occurs in the name of each step on the lock file. */
  lockFile: 'cluster lock',
  taking: 'taking the cluster lock',
  wrongState: 'lock state was',
  staleData: 'data was not current',
  remounted: 'was mounted anew',
  notReturned: 'did not return',
  serviceHangs: 'the lock service of the mount hangs',
  processEnded: 'the lock process ended',
  /** Stands for the errno if the process that held the descriptors has ended. */
  processGone: 'ELOCKGONE',
  /** Begins the explanation that a master appends to a failure. */
  likelyCause: 'likely cause: ',
} as const;

export const lockCallFailed = (call: string, errno: string): string =>
  `${call} failed with ${errno}`;

export const lockHangs = (kind: LockKind): string => `${kind} hangs`;

/** The failure of one master in one phase of the proof. */
export const phaseFailure = (rank: number, phase: string, said: string): string =>
  `master ${rank} ${phase} failed: ${said}`;
