/**
 * The table of all error codes, each with one cause and one exit status. docs/reference/errors.md
 * is generated from it.
 *
 * Every error that leaves the package has one of these codes, and a command that fails with the
 * error exits with its `exitCode`. Users should match on `code`, not on the message. They should
 * also avoid `instanceof`, because two copies of the package may be loaded.
 */
import { constants } from 'node:os';
import { boundedText } from '../strings/error-text.ts';
import { isError } from './is-error.ts';

export { boundedText };

/** The entry in `ERRORS` for one code. */
export interface ErrorEntry {
  /** The exit status of a command that fails with this error. */
  readonly exitCode: number;
  /** What happened. */
  readonly cause: string;
  /** What the user can do about it. */
  readonly remedy: string;
}

/** Every error code, with its exit status, its cause and its remedy. */
export const ERRORS = {
  E_USAGE: {
    exitCode: 2,
    cause: 'The command line or an option is invalid.',
    remedy: 'See `flockstep --help`.',
  },
  E_COMMAND: {
    exitCode: 2,
    cause:
      'The command cannot be started on this host, for example because its program is ' +
      'missing or not executable, or its arguments are too long.',
    remedy: 'Fix the command or its environment, then try again.',
  },
  E_LIMIT: {
    exitCode: 78,
    cause: 'The limit on open files or processes is too low.',
    remedy: 'Raise the limit with `ulimit` or in the batch system, or start fewer workers.',
  },
  E_EPOCH: {
    exitCode: 64,
    cause: 'The value of --epoch is malformed, or the directory holds another job.',
    remedy: 'Omit --epoch to resume the job in this directory, or use another directory.',
  },
  E_NOT_QUALIFIED: {
    exitCode: 65,
    cause:
      'A starting master could not prove that a lock on the shared file system excludes other hosts.',
    remedy: 'Run `flockstep doctor DIR` on each host to see what to change.',
  },
  E_SLOW: {
    exitCode: 75,
    cause:
      'The masters did not finish testing the lock within --cluster-timeout. The lock itself did not fail.',
    remedy: 'Run the same command again, with a longer --cluster-timeout.',
  },
  E_NO_CLOBBER: {
    exitCode: 67,
    cause:
      '`gc --retire` could not remove the job, because a path that it needs under ' +
      '`retired/` in the coordination directory already exists. The error message ' +
      'gives the path.',
    remedy:
      'Run `flockstep gc --yes` to clear the leftovers of an earlier removal, or move that path ' +
      'elsewhere.',
  },
  E_BUDGET: {
    exitCode: 68,
    cause: 'An input, a message or a record exceeds a size limit.',
    remedy: 'Use less data, or see docs/reference/limits.md for limits that you can raise.',
  },
  E_DIRECTORY: {
    exitCode: 69,
    cause:
      'The coordination or output directory cannot be used, for example because it is missing, ' +
      'is not writable or belongs to another user.',
    remedy: 'Fix the problem that the error message describes, or use another directory.',
  },
  E_IN_USE: {
    exitCode: 69,
    cause: 'Another run is using this directory, or another master has the same --rank.',
    remedy: 'Wait for the other run to finish or stop it, or use another directory.',
  },
  E_RENDEZVOUS: {
    exitCode: 69,
    cause: 'The masters did not all join in time, or their options differ.',
    remedy: 'Start every master with the same size, run id, options and directory.',
  },
  E_RECORD: {
    exitCode: 69,
    cause:
      "One of flockstep's own files is damaged, or was written by another release. If " +
      'the file is damaged, restore it from a backup or move it away, as the error ' +
      'message advises. If another release wrote it, use that release.',
    remedy: "Do not edit flockstep's files by hand.",
  },
  E_STORE: {
    exitCode: 69,
    cause: 'A file operation failed.',
    remedy:
      'Check the permissions, the mount and the file server, then run the same command again. ' +
      'Any other masters keep running.',
  },
  E_NO_SPACE: {
    exitCode: 75,
    cause: 'The disk is full, or a quota or file size limit was reached. No item is lost.',
    remedy: 'Free up disk space or inodes, then run the same command again to resume.',
  },
  E_LOCK: {
    exitCode: 70,
    cause:
      'A lock call failed or did not return, or a lock on a path (`flockstep lock`) was lost ' +
      'while it was held.',
    remedy: 'Check the mount with `flockstep doctor DIR`, then try again.',
  },
  E_CONTROL: {
    exitCode: 70,
    cause:
      'The masters stopped because it was unsafe to continue: the lock failed, or their ' +
      'messages were inconsistent. This code is also printed when a process kills itself ' +
      'because the file server was down for longer than --outage-timeout; the exit status is ' +
      'then 137.',
    remedy:
      'Diagnose the problem with `flockstep why DIR`, fix it, then run the same command again.',
  },
  E_WORKERS: {
    exitCode: 70,
    cause:
      'This master stopped because the helper process that starts its commands exited, for ' +
      'example after running out of memory.',
    remedy:
      'Other masters will take over the unfinished items. If none is running, run the same ' +
      'command again.',
  },
  E_SETUP: {
    exitCode: 69,
    cause: 'The --setup command failed on this host. Other masters continue.',
    remedy: 'Fix the cause (see `flockstep logs setup`), then run the same command again.',
  },
  E_FUZZER: {
    exitCode: 69,
    cause:
      'afl-fuzz cannot start on this host; the error message gives the reason. Other masters ' +
      'continue.',
    remedy: 'Check that afl-fuzz can run the target on this host, then run the same command again.',
  },
  E_BUILD: {
    exitCode: 69,
    cause:
      "`findings --minimize` cannot find or run the job's --coverage or --sanitizer-build " +
      'executable on this host.',
    remedy:
      'If the executable has moved, resume the job with its new path in --coverage or ' +
      '--sanitizer-build. Otherwise restore it, or use a host that has it.',
  },
  E_RESOURCES: {
    exitCode: 69,
    cause: 'This host does not have enough CPUs, GPUs or memory to run even one item.',
    remedy:
      'Request more resources from the batch system, or lower --cpus-per-item, --gpus-per-item or --memory-per-item.',
  },
  E_BATCH: {
    exitCode: 69,
    cause: 'The batch system rejected a request, did not respond, or could not start a master.',
    remedy:
      "Check the batch system's message, or the batch job's log if it started. Fix the cause, " +
      'then submit again.',
  },
  E_MEMBER_LOST: {
    exitCode: 75,
    cause: 'A master died, or sent no heartbeat within --member-ttl.',
    remedy:
      "Run the same command again to resume the job and rerun that master's unfinished items.",
  },
  E_EVICTED: {
    exitCode: 75,
    cause:
      'This master was silent for so long that the others continued without it and ' +
      'took over its unfinished items.',
    remedy:
      'To continue, repeat the original command, or use `flockstep master --join` if ' +
      'other masters are still working on the job.',
  },
  E_INTERRUPTED: {
    exitCode: 75,
    cause: 'The job was asked to stop before it was done.',
    remedy: 'Run the same command again to resume.',
  },
  E_FAILURES: {
    exitCode: 75,
    cause: 'The job reached --max-failures and stopped.',
    remedy: 'Fix the cause, then run the same command again with --retry-failed.',
  },
  E_OUTDATED: {
    exitCode: 1,
    cause:
      'No work is left, but some results are outdated, edited or lost, in this job or in an ' +
      'earlier step. In a group, the stored results come from other code or values.',
    remedy:
      'Repeat the run with --rerun changed to recompute them, or with --touch to keep them. In a ' +
      'group, the message names the options.',
  },
  E_INCOMPLETE: {
    exitCode: 1,
    cause:
      'The output of `results` or --print lacks some items, because they are unfinished, have ' +
      'failed or cannot be read.',
    remedy: 'Finish the job, or ask `results` for a part of it with --done or --failed.',
  },
  E_EXPORT: {
    exitCode: 1,
    cause:
      'Not all results were exported (--export), for example because the destination is full, or ' +
      'the destination also holds results that are not current.',
    remedy: 'Fix the reported problem, then run the same command again to resume the export.',
  },
  E_EARLIER_FAILED: {
    exitCode: 1,
    cause:
      'Items failed in an earlier step (--from), so they are missing from this step, or its ' +
      'old output is in the way of a gather.',
    remedy: 'Fix the cause, then run the steps again in order.',
  },
  E_EARLIER_UNFINISHED: {
    exitCode: 75,
    cause: 'An earlier step (--from) has work left, or has changed since it was read.',
    remedy: 'Run the steps again in order; each resumes where it stopped.',
  },
  E_EARLIER_GONE: {
    exitCode: 69,
    cause: 'The --from job does not exist, or was removed, renamed or replaced while being read.',
    remedy:
      'Run or submit the earlier step first, and pass its output directory to --from or --with.',
  },
  E_FINDING: {
    exitCode: 77,
    cause: 'An input crashes or hangs the target, and --stop-on-finding stopped the job.',
    remedy: 'See `flockstep findings`. Run the same command to continue the search.',
  },
  E_LEASE: {
    exitCode: 75,
    cause: 'This program lost its lease on the item, for example because --timeout expired.',
    remedy:
      'If the item is unfinished, it will be reassigned. Raise --timeout if items need more ' +
      'time.',
  },
  E_RANKS: {
    exitCode: 1,
    cause: 'A run of `flockstep.mpi` failed or was stopped.',
    remedy:
      'See the output of the root master (rank 0); `flockstep why` shows the last activity of each rank.',
  },
  E_RELEASE: {
    exitCode: 1,
    cause:
      '`leases release` had nothing to release: no master holds the item, or the item has ' +
      'already finished.',
    remedy:
      'Run `flockstep leases list` to see the current leases. An item that has finished needs ' +
      'no action.',
  },
  E_UNANSWERED: {
    exitCode: 75,
    cause:
      'The job is not ready to accept a request such as `add` or `cancel`. The request was not stored.',
    remedy: 'Run `flockstep why` to check the state of the job, then try again.',
  },
  E_OUTCOME_UNKNOWN: {
    exitCode: 76,
    cause:
      'A request was sent but not confirmed. It may or may not take effect, but is never applied twice.',
    remedy: 'Check `flockstep status` or `flockstep results --all`, or repeat the request.',
  },
  E_EXCHANGE: {
    exitCode: 75,
    cause:
      'A collective, message or lock request failed, for example because a member ' +
      'joined or left, the members called different collectives, or a deadline expired.',
    remedy:
      'After a failed collective, call `recover` on all members, then repeat the same ' +
      'collective on each. After a failed message or lock request, check which members ' +
      'remain before you retry.',
  },
  E_SHUTDOWN: {
    exitCode: 71,
    cause: 'A worker or master did not exit in time (--shutdown-grace).',
    remedy: 'Stored results are safe. If any items are unfinished, run the same command again.',
  },
  E_PLATFORM: {
    exitCode: 69,
    cause: 'The operating system is not Linux, or Node is too old.',
    remedy:
      'Use a Linux host, container or virtual machine (WSL 2 on Windows) with Node 20.19 or newer.',
  },
  E_NATIVE: {
    exitCode: 69,
    cause: 'The native flock addon (fs-ext) is not built.',
    remedy:
      'Run `npm rebuild -g --allow-scripts=fs-ext fs-ext` (add --prefix if you installed with it). ' +
      'For a project dependency, run `npm install-scripts approve fs-ext`, then `npm rebuild fs-ext`.',
  },
  E_INVARIANT: {
    exitCode: 70,
    cause: 'An internal check failed.',
    remedy:
      "This is a bug in flockstep. Keep the job's files, and report the bug with this message.",
  },
} as const satisfies Record<string, ErrorEntry>;

/** The `code` of a FlockstepError, and a key of `ERRORS`. */
export type ErrorCode = keyof typeof ERRORS;

/**
 * The advice to print after an error's message, or null for none. `command` is the flockstep
 * command whose help a usage error refers to.
 */
export const remedyOf = (code: ErrorCode, command?: string): string | null => {
  // The causes of these errors vary too much for general advice to add anything to their messages.
  if (code === 'E_DIRECTORY' || code === 'E_RECORD' || code === 'E_RENDEZVOUS') return null;
  if (code === 'E_USAGE' && command !== undefined) return `See \`flockstep ${command} --help\`.`;
  return ERRORS[code].remedy;
};

/**
 * Validates an error code that was received from another process. A code that this release does not
 * know becomes E_CONTROL.
 */
export const knownCode = (code: string): ErrorCode =>
  Object.hasOwn(ERRORS, code) ? (code as ErrorCode) : 'E_CONTROL';

const BRAND: unique symbol = Symbol.for('flockstep.error') as never;

/**
 * The keys of `FlockstepError.details` that code may branch on. To add a key, declare it here, and
 * use `satisfies DeclaredDetails` where the error is created. Read it as `details.key`, which
 * compiles only for a declared key.
 */
export interface DeclaredDetails {
  /** The file that the error is about. */
  readonly path?: string;
  /** The file operation that failed, as it was given to `storeError`. */
  readonly operation?: string;
  /** The errno of the system call that failed, such as `ENOENT`. */
  readonly errno?: string | undefined;
  /** For E_EXCHANGE a `FailureReason`. For E_RECORD, why the record was refused. */
  readonly reason?: string;
  /** The errno of a failed sync that lost an attempt's output. */
  readonly syncErrno?: string;
  /**
   * True if the item's command caused the error, so only the attempt fails and the master
   * continues.
   */
  readonly isOfCommand?: boolean;
  /** What happened to a job while it was being followed. */
  readonly job?: 'removed' | 'replaced';
  /**
   * For E_INTERRUPTED during startup, the point that the master had not yet reached, such as "work
   * began".
   */
  readonly stoppedBefore?: string;
  /** For E_EVICTED, the later view that this master has seen. */
  readonly view?: number;
  /** The generation of the lock proof that failed, in decimal. */
  readonly failedGeneration?: string;
  /** A file of the lock proof was read before its writer had finished it. */
  readonly tooEarly?: boolean;
  /** For E_BATCH, true if it is certain that the failed request did not queue a batch job. */
  readonly isRefusal?: boolean;
  /** For E_BATCH, the lines printed by the batch system's command, such as `sbatch`. */
  readonly lines?: readonly string[];
  /** For E_BATCH, the end of the batch command's standard error. */
  readonly stderr?: string;
  /** For E_BATCH, the batch command's exit status. */
  readonly status?: number | null;
  /** For E_BATCH, the signal that killed the batch command, unless flockstep sent it. */
  readonly signal?: string | null;
  /** For E_BATCH, true if the batch command timed out. */
  readonly isTimedOut?: boolean;
  /** For E_BATCH, true if the batch command was not found on this host. */
  readonly isNotInPath?: boolean;
  /**
   * For E_USAGE, what is wrong with an option that the user passed through to the batch system. The
   * text does not say whether it came from `--sbatch` or `--batch-option`, so that the caller can
   * add the right flag.
   */
  readonly batchOptionFault?: string;
  /** Advice to print instead of the code's general advice. Null if the message needs none. */
  readonly remedy?: string | null;
  /** Lines with complete commands. They replace the general advice, and are never wrapped. */
  readonly remedies?: readonly string[];
}

/** Additional facts about an error. Undeclared keys are informational only. */
export type ErrorDetails = DeclaredDetails & Readonly<Record<string, unknown>>;

/**
 * The error that the library throws. Test for it with `isFlockstepError`, and match on `code`, not
 * on the message.
 *
 * @example
 * ```ts
 * try {
 *   const cluster = await join({ dir: 'job', output: 'out' });
 *   await cluster.leave();
 * } catch (error) {
 *   if (!isFlockstepError(error) || error.code !== 'E_DIRECTORY') throw error;
 *   console.error(error.message);
 *   console.error(ERRORS[error.code].remedy);
 * }
 * ```
 */
export class FlockstepError extends Error {
  /** What went wrong. The codes are listed in docs/reference/errors.md. */
  readonly code: ErrorCode;
  /** The status with which a command would exit after this error. */
  readonly exitCode: number;
  /** Additional information. With `E_EXCHANGE`, `details.reason` is a `FailureReason`. */
  readonly details: ErrorDetails;
  /** Creates an error with the exit code that `ERRORS` has for `code`. */
  constructor(
    code: ErrorCode,
    message: string,
    // `details` is not typed as `ErrorDetails`, because a user's program may give any key any
    // value.
    options: { details?: Record<string, unknown>; cause?: unknown } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'FlockstepError';
    this.code = code;
    this.exitCode = ERRORS[code].exitCode;
    this.details = options.details ?? {};
    Object.defineProperty(this, BRAND, { value: true });
  }
}

// `flockstep/lock` is bundled with its own copy of the class, so `instanceof` must check the brand.
Object.defineProperty(FlockstepError, Symbol.hasInstance, {
  value(this: unknown, value: unknown): boolean {
    if (this === FlockstepError) return isFlockstepError(value);
    return Function.prototype[Symbol.hasInstance].call(this, value);
  },
});

export function refuseUsage(message: string): never {
  throw new FlockstepError('E_USAGE', message);
}

/**
 * Whether `value` is a FlockstepError, including one from another copy of the package.
 */
export const isFlockstepError = (value: unknown): value is FlockstepError =>
  typeof value === 'object' && value !== null && BRAND in value;

export const hasCode = (error: unknown, ...codes: ErrorCode[]): error is FlockstepError =>
  isFlockstepError(error) && codes.includes(error.code);

/** The errnos of Linux's key management, as for a Kerberos ticket. Node does not list them. */
const KEY_ERRNOS = { ENOKEY: 126, EKEYEXPIRED: 127, EKEYREVOKED: 128, EKEYREJECTED: 129 };

/**
 * Names an errno by its number. Node has no name for some errnos of shared file systems (EDQUOT,
 * ESTALE), and reports them as "UNKNOWN" or "Unknown system error -122". The addon for locks
 * reports a positive number, and an empty name.
 */
const errnoByNumber = (number: number): string => {
  const known = Object.entries({ ...constants.errno, ...KEY_ERRNOS, EBADFD: 77, ESHUTDOWN: 108 });
  return known.find(([, value]) => value === Math.abs(number))?.[0] ?? `errno ${Math.abs(number)}`;
};

/** The errno of a Node system error, or undefined. */
export const errnoOf = (error: unknown): string | undefined => {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined;
  if (typeof error.code !== 'string') return undefined;
  const unnamed =
    error.code === '' || error.code === 'UNKNOWN' || error.code.startsWith('Unknown system error');
  return unnamed && 'errno' in error && typeof error.errno === 'number'
    ? errnoByNumber(error.errno)
    : error.code;
};

/**
 * The state of the outage that caused a file call's error. It is `ongoing` if the process does not
 * wait out outages, and `ended` if the call has waited but cannot be repeated.
 */
type OutageState = 'ongoing' | 'ended' | 'timed-out';

const outageStates = new WeakMap<object, OutageState>();

/** Records that the whole directory failed, so `error` says nothing about the file. Returns it. */
export const markOutageError = (error: unknown, state: OutageState): unknown => {
  if (isError(error)) outageStates.set(error, state);
  return error;
};

/** The state that `markOutageError` recorded for this error or for its cause. */
export const outageOf = (error: unknown): OutageState | undefined =>
  isError(error) ? (outageStates.get(error) ?? outageOf(error.cause)) : undefined;

const ENGINE_ERRORS = new Set(['TypeError', 'ReferenceError', 'RangeError']);

/**
 * V8's RangeErrors for running out of memory, as under `ulimit -v`, and for exceeding the maximum
 * string length. These are not bugs.
 */
const ENGINE_LIMITS = /^(?:Array buffer allocation failed|Invalid string length)/;

/**
 * Whether `error` indicates a bug: a failed assertion, or an error thrown by the JavaScript engine.
 * Node's own errors have a `code`, and of these only ERR_INVALID_ARG_TYPE counts. Its other
 * TypeErrors mostly come from bad data, such as a NUL in a path or invalid UTF-8.
 */
export const isProgrammingError = (error: unknown): boolean => {
  const code = errnoOf(error);
  if (code !== undefined) return code === 'E_INVARIANT' || code === 'ERR_INVALID_ARG_TYPE';
  return isError(error) && ENGINE_ERRORS.has(error.name) && !ENGINE_LIMITS.test(error.message);
};

/** The errno of an error created by `storeError`, or null. */
export const storeErrnoOf = (error: unknown): string | null =>
  (isFlockstepError(error) ? error.details.errno : undefined) ?? null;

/** Node says "Unknown system error -122" twice, in place of an errno's name and its meaning. */
const withErrnoName = (message: string): string =>
  message.replace(/(Unknown system error (-\d+)): \1/, (_all, _text, number: string) => {
    const errno = errnoByNumber(Number(number));
    return `${errno}: ${UNNAMED_ERRNO_TEXTS[errno] ?? 'unknown error'}`;
  });

/** A bounded one-line message for any thrown value. */
export const messageOf = (error: unknown): string =>
  boundedText(isError(error) ? withErrnoName(error.message) : String(error));

/**
 * The errnos of a full disk or quota. They are reported as E_NO_SPACE, which stops the job so that
 * it can be resumed.
 */
export const NO_SPACE_ERRNOS: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

const UNNAMED_ERRNO_TEXTS: Readonly<Record<string, string>> = {
  EDQUOT: 'disk quota exceeded',
  ESTALE: 'stale file handle',
  EBADFD: 'file descriptor in bad state',
  ENOKEY: 'required key not available',
  EKEYEXPIRED: 'key has expired',
  EKEYREVOKED: 'key has been revoked',
  EKEYREJECTED: 'key was rejected by service',
};

/** What an errno means, without the call and the paths that Node repeats in its message. */
const systemText = (errno: string, error: unknown): string => {
  const message = messageOf(error);
  const unnamed = UNNAMED_ERRNO_TEXTS[errno];
  return unnamed ?? /^[A-Z0-9]+: (.+?), [a-z]+\b/.exec(message)?.[1] ?? message;
};

const TICKET_REMEDY = 'Get a new Kerberos ticket with kinit, then run the same command again.';

/**
 * Wraps a failed file operation in an error that names the operation, the path and the errno. A
 * programming error becomes E_INVARIANT, so that it is neither retried nor blamed on the file
 * system. Peers receive only the message, from which file-failure.ts decodes the errno, so the
 * punctuation around the errno must not change.
 */
export const storeError = (operation: string, path: string, error: unknown): FlockstepError => {
  if (isFlockstepError(error)) return error;
  if (isProgrammingError(error)) {
    const text = boundedText(`${operation} ${path}: unexpected: ${messageOf(error)}`);
    return new FlockstepError('E_INVARIANT', text, { cause: error });
  }
  const errno = errnoOf(error) ?? 'unknown';
  const suffix = outageOf(error) === 'timed-out' ? ', for longer than --outage-timeout' : '';
  const advice = errno in KEY_ERRNOS && { remedy: TICKET_REMEDY };
  return new FlockstepError(
    NO_SPACE_ERRNOS.has(errno) ? 'E_NO_SPACE' : 'E_STORE',
    boundedText(`${operation} ${path}: ${errno} (${systemText(errno, error)})${suffix}`),
    { details: { operation, path, errno, ...advice }, cause: error },
  );
};

/** The error for a recorded path that this user may not read. */
export const deniedError = (path: string): FlockstepError =>
  storeError(
    'cannot examine',
    path,
    Object.assign(new Error('permission denied'), { code: 'EACCES' }),
  );

/** Like `storeError`, but the message of a failed file operation is a sentence that ends in advice. */
export const storeErrorWithAdvice = (
  operation: string,
  path: string,
  error: unknown,
  advice: string,
): FlockstepError => {
  const failure = storeError(operation, path, error);
  if (isFlockstepError(error) || isProgrammingError(error)) return failure;
  const { code, message, details } = failure;
  return new FlockstepError(code, `cannot ${message}; ${advice}`, {
    details: { ...details, remedy: null },
    cause: error,
  });
};

/** Makes a synchronous file call, and throws its failure as a `storeError`. */
export const withStoreError = <T>(operation: string, path: string, call: () => T): T => {
  try {
    return call();
  } catch (error) {
    throw storeError(operation, path, error);
  }
};

/**
 * Like `withStoreError`, for a promise: `await readFile(path).catch(asStoreError('read', path))`.
 */
export const asStoreError =
  (operation: string, path: string) =>
  (error: unknown): never => {
    throw storeError(operation, path, error);
  };

/**
 * Converts a raw file system error into a `storeError`, so that it counts as a failed file
 * operation and not as a bug. Returns any other error unchanged.
 */
export const wrapFileError = (error: unknown): unknown => {
  const { syscall, path = 'a file' } = (error ?? {}) as NodeJS.ErrnoException;
  if (syscall === 'uv_cwd') {
    const details = { remedy: 'Enter it again with: cd "$PWD"' };
    const message = 'the current directory has been removed or unmounted';
    return new FlockstepError('E_DIRECTORY', message, { details, cause: error });
  }
  const isFileError = typeof syscall === 'string' && !/^(spawn|kill)/.test(syscall);
  return isFileError ? storeError(syscall, path, error) : error;
};
