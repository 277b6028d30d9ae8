/**
 * The typed cause of a failed lock proof or probe (a file system check on a single host). It is set
 * where the failure arises and is sent to the peers beside the message. It alone decides whether
 * the proof is repeated, another lock type is tried, or the job is aborted.
 */
import { errnoOf, FlockstepError, isFlockstepError, NO_SPACE_ERRNOS } from './errors.ts';
import { isError } from './is-error.ts';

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

export interface FailureCause {
  readonly kind: FailureKind;
  /** The failure comes from a probe that makes a lock call. */
  readonly isFromLockProbe?: boolean;
  /** The probes have failed with both flock and fcntl. */
  readonly hasTriedBothLocks?: boolean;
}

export interface ProofFailure extends FailureCause {
  /** The master and the phase that failed, if a master has reported the failure. */
  readonly origin?: { readonly rank: number; readonly phase: string };
}

export const OTHER_CAUSE: FailureCause = { kind: 'other' };

/** Kinds are kept outside `details`, which users see. */
const kindsOfErrors = new WeakMap<object, FailureKind>();

/** Records the kind of a failure that its errno does not reveal. */
export const withFailureKind = <E extends Error>(kind: FailureKind, error: E): E => {
  kindsOfErrors.set(error, kind);
  return error;
};

export const lockFailure = (kind: FailureKind, text: string): FlockstepError =>
  withFailureKind(kind, new FlockstepError('E_LOCK', text));

const kindOfErrno = (errno: string | undefined): FailureKind => {
  if (errno === 'ENOTCONN') return 'disconnected';
  return errno !== undefined && NO_SPACE_ERRNOS.has(errno) ? 'full-disk' : 'other';
};

/** The kind of a failed attempt to take a lock. */
export const kindOfLockCall = ({
  errno,
  failureKind,
}: {
  readonly errno: string;
  readonly failureKind?: FailureKind;
}): FailureKind => {
  if (errno === 'ENOLCK') return 'no-lock-service';
  if (errno === 'ENOSYS' || errno === 'EOPNOTSUPP') return 'lock-unsupported';
  return failureKind ?? 'other';
};

const kindOfErrnoIn = (error: Error): FailureKind => {
  if (!isFlockstepError(error)) return kindOfErrno(errnoOf(error));
  const { errno = '' } = error.details;
  const failureKind = kindOfErrno(errno);
  return error.code === 'E_LOCK' ? kindOfLockCall({ errno, failureKind }) : failureKind;
};

/** The kind of a thrown error, or else that of the error which it wraps. */
export const kindOfError = (error: unknown): FailureKind => {
  if (!isError(error)) return 'other';
  const kind = kindsOfErrors.get(error) ?? kindOfErrnoIn(error);
  return kind === 'other' ? kindOfError(error.cause) : kind;
};

/** The kind of a failure with which a peer has ended, by its error code. */
export const kindOfCode = (code: string): FailureKind => {
  if (code === 'E_NO_SPACE') return 'full-disk';
  return code === 'E_SLOW' ? 'timeout' : 'other';
};

/**
 * Whether a longer deadline could help. A hung lock call does not count, because it may never
 * return.
 */
export const isSlow = ({ kind }: FailureCause): boolean =>
  kind === 'timeout' || kind === 'file-call-hung';

/** Whether a master or the server gave no answer, as opposed to a wrong one. */
export const isUnanswered = (failure: FailureCause): boolean =>
  isSlow(failure) || failure.kind === 'lock-call-hung' || failure.kind === 'disconnected';

/**
 * Whether this lock type is host-local or unavailable, so that another type is worth trying. A hang
 * or any other failure indicates a broken mount, which switching types would only hide.
 */
export const isLocalOrMissing = ({ kind }: FailureCause): boolean =>
  kind === 'granted-twice' || kind === 'lock-unsupported' || kind === 'no-lock-service';
