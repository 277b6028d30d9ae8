/**
 * Decodes the error text of a failed lock proof or probe (a file system check on a single host)
 * into typed facts. Masters exchange and store a failure only as text, possibly across releases. No
 * other module inspects that text.
 */
import { isFullDisk, serverErrnoIn } from '../errors/file-failure.ts';
import { KERNEL_KINDS } from './lock-kinds.ts';
import { LOCK_TEXTS, lockCallFailed, lockHangs } from './lock-texts.ts';
import { BEGAN_LATE, NOT_RETURNED, TIMED_OUT } from './timeout-texts.ts';

export type FailureKind =
  /** A master did not answer in time, or earlier steps used up the time. */
  | 'timeout'
  /** A file call was still running at the deadline. */
  | 'file-call-hung'
  /** A call on a lock file was still running at the deadline. */
  | 'lock-call-hung'
  /**
   * The client has no connection to its server, and fails calls instead of blocking, as GlusterFS
   * does.
   */
  | 'disconnected'
  /** Two processes held the same lock. */
  | 'granted-twice'
  /** The mount does not implement this type of lock. */
  | 'lock-unsupported'
  /** A lock call failed with ENOLCK, as it does if the NFS lock daemon is unreachable. */
  | 'no-lock-service'
  /**
   * The process and thread limit prevented the lock process (the helper that makes lock calls) from
   * starting.
   */
  | 'task-limit'
  /** The lock process exited, which does not imply a problem with the mount. */
  | 'lock-process-lost'
  | 'full-disk'
  | 'other';

export interface ProofFailure {
  readonly kind: FailureKind;
  /** The master and the phase that failed, if the text names them. */
  readonly origin: { readonly rank: number; readonly phase: string } | null;
  /** The text without its origin. */
  readonly detail: string;
  /** The failure comes from a single-host check (probe) that makes a lock call. */
  readonly isFromLockProbe: boolean;
  /** Both flock and fcntl have failed. */
  readonly hasTriedBothLocks: boolean;
  /**
   * The failure involves a lock, data read under a lock, or a remount, so mount options may explain
   * it.
   */
  readonly concernsLocks: boolean;
  /** A master has already appended the likely cause. */
  readonly hasLikelyCause: boolean;
}

/** With fewer free processes and threads than this, the lock process cannot start. */
const THREADS_OF_LOCK_PROCESS = 8;

const ORIGIN = /^master (\d+) (.+?) failed: (.*)$/s;
/** Written by host/process/task-limits.ts. */
const FREE_TASKS = /only (\d+) of \d+ processes and threads are left here/;
/** Matches the text that precedes the errno in the message of a failed lock call. */
const BEFORE_ERRNO = `\\b(${lockCallFailed('(flock|fcntl)', '')}|${LOCK_TEXTS.wrongState} )`;
const UNSUPPORTED = new RegExp(`${BEFORE_ERRNO}(ENOSYS|EOPNOTSUPP)\\b`);
const NO_SERVICE = new RegExp(`${BEFORE_ERRNO}ENOLCK\\b`);
/** The word boundaries exclude the directory name `.flockstep`. */
const LOCK_CALL = /\b(flock|fcntl)\b/;

const includesAny = (text: string, ...parts: string[]): boolean =>
  parts.some((part) => text.includes(part));

const isAtTaskLimit = (text: string): boolean => {
  const free = FREE_TASKS.exec(text)?.[1];
  return free !== undefined && (Number(free) < THREADS_OF_LOCK_PROCESS || text.includes('EAGAIN'));
};

/**
 * Classifies an error text. Definite failures are tested first, so that a message with several
 * causes is never mistaken for a timeout.
 */
const kindOf = (text: string): FailureKind => {
  const { grantedToPeer, grantedLocally, lockFile, serviceHangs, processEnded } = LOCK_TEXTS;
  if (includesAny(text, grantedToPeer, grantedLocally)) return 'granted-twice';
  if (NO_SERVICE.test(text)) return 'no-lock-service';
  if (UNSUPPORTED.test(text)) return 'lock-unsupported';
  if (isFullDisk(text)) return 'full-disk';
  if (isAtTaskLimit(text)) return 'task-limit';
  if (text.startsWith(TIMED_OUT) || text.endsWith(BEGAN_LATE)) return 'timeout';
  const hangs = [`${lockFile} ${NOT_RETURNED}`, serviceHangs, ...KERNEL_KINDS.map(lockHangs)];
  if (includesAny(text, ...hangs)) return 'lock-call-hung';
  if (text.endsWith(NOT_RETURNED)) return 'file-call-hung';
  if (serverErrnoIn(text) === 'ENOTCONN') return 'disconnected';
  return includesAny(text, processEnded, LOCK_TEXTS.processGone) ? 'lock-process-lost' : 'other';
};

export const decodeProofFailure = (text: string): ProofFailure => {
  const { wrongState, probe, taking, staleData, remounted } = LOCK_TEXTS;
  const [, rank, phase = '', detail = text] = ORIGIN.exec(text) ?? [];
  const kind = kindOf(text);
  return {
    kind,
    origin: rank === undefined ? null : { rank: Number(rank), phase },
    detail,
    isFromLockProbe: text.includes(probe),
    hasTriedBothLocks: text.includes(LOCK_TEXTS.bothFailed),
    concernsLocks:
      kind === 'granted-twice' ||
      LOCK_CALL.test(text) ||
      includesAny(text, wrongState, probe, taking, staleData, remounted),
    hasLikelyCause: text.includes(LOCK_TEXTS.likelyCause),
  };
};

/**
 * The message that a master stores when it exits after a failed renewal. Do not reword it:
 * `causeOfRenewalFailure` parses the stored text.
 */
export const renewalFailureText = (generation: bigint, cause: string): string =>
  `proving the lock again failed (renewal ${generation}): ${cause}`;

/** Extracts the cause from a `renewalFailureText`. Any other message is returned unchanged. */
export const causeOfRenewalFailure = (message: string): string =>
  message.replace(/^.*?proving the lock again failed[^:]*: /, '');

/** Removes the name of the failed lock call from the text of a `task-limit` failure. */
export const causeOfTaskLimit = (text: string): string =>
  text.replace(/^.*(?=the lock process )/, '');

/**
 * Whether a longer deadline could help. A hung lock call does not count, because it may never
 * return.
 */
export const isSlow = ({ kind }: ProofFailure): boolean =>
  kind === 'timeout' || kind === 'file-call-hung';

/** Whether a master or the server gave no answer, as opposed to a wrong one. */
export const isUnanswered = (failure: ProofFailure): boolean =>
  isSlow(failure) || failure.kind === 'lock-call-hung' || failure.kind === 'disconnected';

/**
 * Whether this lock type is host-local or unavailable, so that another type is worth trying. A hang
 * or any other failure indicates a broken mount, which switching types would only hide.
 */
export const isLocalOrMissing = ({ kind }: ProofFailure): boolean =>
  kind === 'granted-twice' || kind === 'lock-unsupported' || kind === 'no-lock-service';
