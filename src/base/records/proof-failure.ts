/**
 * Decodes the error text of a failed lock proof or probe (a file system check on a single host), in
 * order to explain it. Stored records have only this text. A running master takes its decisions from
 * the typed causes of base/errors/failure-kinds.ts.
 */
import type { FailureKind, ProofFailure } from '../errors/failure-kinds.ts';
import { isFullDisk, serverErrnoIn } from '../errors/file-failure.ts';
import { THREADS_OF_LOCK_PROCESS } from './limits.ts';
import { KERNEL_KINDS } from './lock-kinds.ts';
import { LOCK_TEXTS, lockCallFailed, lockHangs } from './lock-texts.ts';
import { BEGAN_LATE, NOT_RETURNED, TIMED_OUT } from './timeout-texts.ts';

export interface DecodedFailure extends ProofFailure {
  /** The text without its origin. */
  readonly detail: string;
  /**
   * The failure involves a lock, data read under a lock, or a remount, so mount options may explain
   * it.
   */
  readonly concernsLocks: boolean;
  /** A master has already appended the likely cause. */
  readonly hasLikelyCause: boolean;
}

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

export const decodeProofFailure = (text: string): DecodedFailure => {
  const { wrongState, probe, taking, staleData, remounted } = LOCK_TEXTS;
  const [, rank, phase = '', detail = text] = ORIGIN.exec(text) ?? [];
  const kind = kindOf(text);
  return {
    kind,
    ...(rank !== undefined && { origin: { rank: Number(rank), phase } }),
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
