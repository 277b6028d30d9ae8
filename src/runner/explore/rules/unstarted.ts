/** Decides whether an executor could run on this host at all. A target may exit with any status. */
import type { CommandResult } from '../../../base/ports/workers.ts';
import { boundedText } from '../../../base/errors/errors.ts';
import { STDIN_SHELL } from '../../../base/records/exploration/options.ts';
import { isStartStatus, LOADER_ERROR } from '../../../base/records/exploration/start-failure.ts';

/** Each backend of SymCC prints this before `main`. */
const GREETING = 'This is SymCC running with';

const stderrOf = ({ stderrBase64 = '' }: CommandResult): string =>
  Buffer.from(stderrBase64, 'base64').toString();

/** The shell that redirects standard input reports a failed start only by a status and a message. */
export const withStartError = (result: CommandResult): CommandResult => {
  const said = stderrOf(result);
  if ((result.exitStatus ?? 0) === 0 || !said.startsWith(`${STDIN_SHELL}: `)) return result;
  const why = said.slice(STDIN_SHELL.length).replace(/^: (?:(?:line )?\d+: )?(?:exec: )?/, '');
  return { ...result, exitStatus: null, startError: boundedText(why.split('\n')[0] ?? '') };
};

/**
 * Whether an execution without children has failed to start. `listed` are the exit statuses that the user
 * accepts. A message of the loader counts with any status, because a wrapper script may hide the status.
 */
export const isUnstarted = (result: CommandResult, listed: readonly number[]): boolean => {
  const { exitStatus, timedOut } = result;
  const said = stderrOf(result);
  if (exitStatus === null || timedOut || said.includes(GREETING)) return false;
  return LOADER_ERROR.test(said) || (isStartStatus(exitStatus) && !listed.includes(exitStatus));
};

/** A shell reports a signal as 128 plus its number. */
const STATUS_OF_SIGILL = 132;

/**
 * Whether an execution without children has hit an instruction that this host lacks, given that the
 * coverage build runs its input. SymCC's banner proves nothing here, because it precedes the target's code.
 */
export const lacksInstruction = (result: CommandResult, listed: readonly number[]): boolean =>
  result.signal === 'SIGILL' ||
  (result.exitStatus === STATUS_OF_SIGILL && !listed.includes(STATUS_OF_SIGILL));
