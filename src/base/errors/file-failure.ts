/** Classifies the errors of file operations, for example as transient or as part of an outage. */
import { errnoOf, NO_SPACE_ERRNOS } from './errors.ts';

/**
 * Errors caused by a failed connection to the file server, an expired credential, or a temporary
 * problem on the server.
 */
const SERVER_ERRNOS = [
  'EIO',
  'ESTALE',
  'EAGAIN',
  'EINTR',
  'ETIMEDOUT',
  'ENOTCONN',
  // GPFS, while its daemon restarts.
  'ENODEV',
  // CephFS and GlusterFS, for a file that was open before the client reconnected.
  'EBADF',
  'EBADFD',
  'EREMOTEIO',
  'EPROTO',
  'EPIPE',
  'ECONNABORTED',
  'ECONNREFUSED',
  'ECONNRESET',
  'ESHUTDOWN',
  'EHOSTDOWN',
  'EHOSTUNREACH',
  'ENETDOWN',
  'ENETRESET',
  'ENETUNREACH',
  'ENOKEY',
  'EKEYEXPIRED',
  'EKEYREVOKED',
  'EKEYREJECTED',
];
const SERVER_ERRNO_SET: ReadonlySet<string> = new Set(SERVER_ERRNOS);
/** The server errors, plus errors that are usually permanent but are still worth retrying. */
const TRANSIENT: ReadonlySet<string> = new Set([
  ...SERVER_ERRNOS,
  'EROFS',
  'EACCES',
  'EPERM',
  'EBUSY',
  'ENOMEM',
  'ENOBUFS',
  'EMFILE',
  'ENFILE',
]);

/**
 * Answers from a working file system that no command of this user could read the path either. Any
 * word of a command is tried as a path, so these are common.
 */
export const UNREACHABLE_ERRNOS: ReadonlySet<string> = new Set([
  'ENOENT',
  'ENOTDIR',
  'ENAMETOOLONG',
  'ELOOP',
  'EINVAL',
  'EILSEQ',
  'EISDIR',
  'ENXIO',
  'ENOTSUP',
  'ENOSYS',
  'EACCES',
  'EPERM',
  // Node's error for a NUL in a path.
  'ERR_INVALID_ARG_VALUE',
]);

export const isServerErrno = (errno: string | null): boolean =>
  errno !== null && SERVER_ERRNO_SET.has(errno);

/** The errno of a failed write, in a form that a result's `spoolErrno` accepts. */
export const spoolErrnoOf = (error: unknown): string =>
  /^E[A-Z]+$/.exec(errnoOf(error) ?? '')?.[0] ?? 'EIO';

/** Whether a whole file system may fail with this errno for a while, and then recover. */
export const isOutageErrno = (errno: string | null): boolean =>
  errno === 'EACCES' ||
  errno === 'EROFS' ||
  (isServerErrno(errno) && errno !== 'EAGAIN' && errno !== 'EINTR' && errno !== 'EPIPE');

export const isFullDiskErrno = (errno: string | null): boolean =>
  errno === 'ENOSPC' || errno === 'EDQUOT';

/** Extracts the errnos from a message formatted by `storeError` or by Node. */
const errnosIn = (text: string): string[] =>
  [...text.matchAll(/: (E[A-Z]+)(?: \(|: )/g)].map(([, errno = '']) => errno);

/** The first server or connection errno in a message, or null. */
export const serverErrnoIn = (text: string): string | null =>
  errnosIn(text).find(isServerErrno) ?? null;

/**
 * Whether a message reports a full disk. A proof that failed for this reason is no evidence against
 * the lock.
 */
export const isFullDisk = (text: string): boolean =>
  errnosIn(text).some((errno) => NO_SPACE_ERRNOS.has(errno));

export const mayBeTransient = (errno: string | null): boolean =>
  errno !== null && TRANSIENT.has(errno);

/**
 * Whether the errno indicates a problem with the host or server, rather than with the file itself.
 */
export const isFileSystemFault = (errno: string): boolean =>
  TRANSIENT.has(errno) && errno !== 'EACCES' && errno !== 'EPERM';
