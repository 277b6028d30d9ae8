/** Runs LSF's commands and parses their output. */
import { type Environment, withoutVariables } from '../../../base/records/environment.ts';
import { exactEnvironment } from '../../../host/process/raw-bytes.ts';
import { runProgram } from '../program.ts';

/**
 * Variables to remove, because they change the commands' output, or make bsub block or queue
 * nothing.
 */
const INTERFERING_VARIABLES = /^(BSUB_(QUIET2?|STDERR|BLOCK|CHK_RESREQ)|LSB_B[A-Z]+_FORMAT)$/;

/**
 * Returns the environment for LSF commands. It sets LSB_NTRIES=1, because they would otherwise keep
 * retrying while the server is down, as would bsub when a job limit is reached.
 */
export const lsfEnvironment = (environment: Environment): NodeJS.ProcessEnv => ({
  ...withoutVariables(environment, INTERFERING_VARIABLES),
  LSB_NTRIES: '1',
});

export const runLsfCommand = (command: readonly string[], timeoutMs?: number): Promise<string[]> =>
  runProgram(command, { environment: lsfEnvironment(exactEnvironment()), timeoutMs });

/**
 * Extracts a limit from the output of bjobs or bqueues, which print a line of headings above a line
 * of values. Uses the last matching heading, because a queue's maximum is printed after its
 * default.
 */
export const limitIn = (lines: readonly string[], name: RegExp): string => {
  const at = lines.findLastIndex((line) => /^[A-Z ]+$/.test(line) && name.test(line));
  return at < 0 ? '' : (lines[at + 1] ?? '').slice(lines[at]?.search(name)).trim();
};
