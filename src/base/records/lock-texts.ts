/**
 * The parts of a failed proof's text by which masters tell its causes apart.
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
  /** Stands for the errno if the process that held the descriptors has ended. */
  processGone: 'ELOCKGONE',
  /** Begins the explanation that a master appends to a failure. */
  likelyCause: 'likely cause: ',
} as const;

export const lockCallFailed = (call: string, errno: string): string =>
  `${call} failed with ${errno}`;

export const lockHangs = (kind: LockKind): string => `${kind} hangs`;

export const isGrantedTwice = (failure: string): boolean =>
  failure.includes(LOCK_TEXTS.grantedToPeer) || failure.includes(LOCK_TEXTS.grantedLocally);

const MISSING = new RegExp(
  `\\b${lockCallFailed('(flock|fcntl)', '(ENOSYS|EOPNOTSUPP|ENOLCK)')}\\b`,
);

/**
 * Whether a failure says that a kind of lock is local or missing. A lock that hangs or fails in
 * another way is a fault of the mount, which another kind would only hide.
 */
export const isLocalOrMissing = (failure: string): boolean =>
  isGrantedTwice(failure) || MISSING.test(failure);

/** The failure of one master in one phase of the proof. */
export const phaseFailure = (rank: number, phase: string, said: string): string =>
  `master ${rank} ${phase} failed: ${said}`;

/** The inverse of `phaseFailure`. Null for a failure that names no master and phase. */
export const parsePhaseFailure = (
  failure: string,
): { rank: number; phase: string; said: string } | null => {
  const [, rank, phase = '', said = ''] = /^master (\d+) (.+?) failed: (.*)$/s.exec(failure) ?? [];
  return rank === undefined ? null : { rank: Number(rank), phase, said };
};

/** The threads of a lock process. */
const TASKS_OF_LOCK_PROCESS = 8;

/** Whether a lock process could not start for the limit of processes, which host/process/task-limits.ts names. */
export const blamesTaskLimit = (text: string): boolean => {
  const free = /only (\d+) of \d+ processes and threads are left here/.exec(text)?.[1];
  return free !== undefined && (Number(free) < TASKS_OF_LOCK_PROCESS || text.includes('EAGAIN'));
};
