/**
 * The errors for a command's output files that cannot be published from the attempt's staging
 * directory. None of them sets `details.errno`, so that base/async/retry-policy.ts does not retry
 * the step.
 */
import {
  FlockstepError,
  hasCode,
  isFlockstepError,
  type DeclaredDetails,
} from '../../base/errors/errors.ts';

/** True for the failure of an fsync itself, as opposed to the open before it. */
export const isFailedSync = (error: unknown): error is FlockstepError =>
  hasCode(error, 'E_STORE', 'E_NO_SPACE') && error.details.operation === 'sync';

/** The kernel could not write a command's output. Only running the command again restores it. */
export const lostOutput = (failedSync: FlockstepError): FlockstepError =>
  new FlockstepError('E_STORE', failedSync.message, {
    details: { syncErrno: String(failedSync.details.errno) } satisfies DeclaredDetails,
    cause: failedSync,
  });

/**
 * A worker failed to write a command's long stdout or stderr to the staging directory. There is no
 * other copy of that output.
 */
export const lostSpool = (item: string, errno: string): FlockstepError =>
  new FlockstepError(
    'E_STORE',
    `cannot write the stdout or stderr of item ${item} to the output directory: ${errno}`,
    {
      details: { syncErrno: errno } satisfies DeclaredDetails,
    },
  );

/** Returns the errno of a `lostOutput` or `lostSpool`, or null for any other error. */
export const lostOutputErrno = (error: unknown): string | null =>
  (isFlockstepError(error) ? error.details.syncErrno : null) ?? null;

const SHOWN_END_CHARACTERS = 100;

/**
 * Elides the middle of a long path, so that the cause still fits in a length-limited error message.
 */
export const elideLongPath = (path: string): string =>
  path.length <= 3 * SHOWN_END_CHARACTERS
    ? path
    : `${path.slice(0, SHOWN_END_CHARACTERS)}…${path.slice(-SHOWN_END_CHARACTERS)}`.replaceAll(
        /\p{Surrogate}/gu,
        '',
      );

/**
 * A staged file changed after the command ended. `isOfCommand` attributes the error to the command
 * rather than the disk, so that only the attempt fails.
 */
export const changedOutput = (path: string): FlockstepError =>
  new FlockstepError(
    'E_STORE',
    `${elideLongPath(path)}: changed after its command had ended (a process that it left behind?)`,
    { details: { isOfCommand: true } satisfies DeclaredDetails },
  );

export const isChangedOutput = (error: unknown): error is FlockstepError =>
  isFlockstepError(error) && error.details.isOfCommand === true;
