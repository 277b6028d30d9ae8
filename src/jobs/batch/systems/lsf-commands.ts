/** Runs the commands of LSF, and reads their answers. */
import { type Environment, withoutVariables } from '../../../base/records/environment.ts';
import { exactEnvironment } from '../../../host/process/raw-bytes.ts';
import { runProgram } from '../program.ts';

/** These change what the commands print, or keep bsub from queueing a job and returning. */
const CHANGES_ANSWERS = /^(BSUB_(QUIET2?|STDERR|BLOCK|CHK_RESREQ)|LSB_B[A-Z]+_FORMAT)$/;

/** Without LSB_NTRIES, a command waits for a server that is down, and bsub for a limit on jobs. */
export const environmentFor = (environment: Environment): NodeJS.ProcessEnv => ({
  ...withoutVariables(environment, CHANGES_ANSWERS),
  LSB_NTRIES: '1',
});

export const ask = (command: readonly string[], timeoutMs?: number): Promise<string[]> =>
  runProgram(command, { environment: environmentFor(exactEnvironment()), timeoutMs });

/**
 * The text below the last heading of this name, as bjobs and bqueues print limits: a line of headings,
 * and a line of values in the same columns. A queue's maximum follows its default.
 */
export const limitIn = (lines: readonly string[], name: RegExp): string => {
  const at = lines.findLastIndex((line) => /^[A-Z ]+$/.test(line) && name.test(line));
  return at < 0 ? '' : (lines[at + 1] ?? '').slice(lines[at]?.search(name)).trim();
};
