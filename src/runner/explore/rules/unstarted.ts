/**
 * Detects an executor that could not run on this host at all. The exit status alone is not enough,
 * because a target may exit with any status.
 */
import type { CommandResult } from '../../../base/ports/workers.ts';
import { boundedText } from '../../../base/errors/errors.ts';
import { STDIN_SHELL } from '../../findings/options.ts';
import { isStartFailureStatus, LOADER_ERROR } from '../../findings/start-failure.ts';

/** Each backend of SymCC prints this before `main`. */
const RUNTIME_BANNER = 'This is SymCC running with';

const stderrOf = ({ stderrBase64 = '' }: CommandResult): string =>
  Buffer.from(stderrBase64, 'base64').toString();

/**
 * With `--stdin`, a shell starts the executor, and reports a failure to do so only through its exit
 * status and stderr. This converts such a report to `startError`.
 */
export const withStartError = (result: CommandResult): CommandResult => {
  const stderr = stderrOf(result);
  if ((result.exitStatus ?? 0) === 0 || !stderr.startsWith(`${STDIN_SHELL}: `)) return result;
  const why = stderr.slice(STDIN_SHELL.length).replace(/^: (?:(?:line )?\d+: )?(?:exec: )?/, '');
  return { ...result, exitStatus: null, startError: boundedText(why.split('\n')[0] ?? '') };
};

/**
 * Whether an execution that produced no children failed to start. `acceptedStatuses` contains the
 * exit statuses that the user accepts. A dynamic loader error counts regardless of the status,
 * which a wrapper script may hide.
 */
export const isUnstarted = (
  result: CommandResult,
  acceptedStatuses: readonly number[],
): boolean => {
  const { exitStatus, timedOut } = result;
  const stderr = stderrOf(result);
  if (exitStatus === null || timedOut || stderr.includes(RUNTIME_BANNER)) return false;
  return (
    LOADER_ERROR.test(stderr) ||
    (isStartFailureStatus(exitStatus) && !acceptedStatuses.includes(exitStatus))
  );
};

/** A shell reports a signal as 128 plus its number. */
const STATUS_OF_SIGILL = 132;

/**
 * Whether an execution that produced no children hit an instruction that this CPU lacks. Assumes
 * that the coverage build runs the same input successfully. SymCC's banner is ignored here, because
 * it is printed before the target's code runs. `acceptedStatuses` is as for `isUnstarted`.
 */
export const lacksInstruction = (
  result: CommandResult,
  acceptedStatuses: readonly number[],
): boolean =>
  result.signal === 'SIGILL' ||
  (result.exitStatus === STATUS_OF_SIGILL && !acceptedStatuses.includes(STATUS_OF_SIGILL));
