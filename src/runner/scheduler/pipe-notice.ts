/**
 * Warns about the first successful item whose shell pipeline may have hidden a failure. A pipeline
 * returns the exit status of its last program, so output on stderr is the only sign that an earlier
 * program failed.
 */
import { scriptsIn } from '../template/shell/invocation.ts';
import { Scanner } from '../template/shell/scanner.ts';
import type { Assignment, CommandResult } from '../../base/ports/workers.ts';
import { lastOutputLine } from './attempt.ts';

export const hasUncheckedPipe = (argv: readonly string[]): boolean =>
  argv.some((word) => word.includes('|')) &&
  !argv.some((word) => /pipefail|PIPESTATUS/i.test(word)) &&
  scriptsIn(argv).some(({ index, shell }) => {
    const scanner = new Scanner(argv[index] ?? '', shell);
    scanner.scan();
    return scanner.commands.some(({ isPiped }) => isPiped);
  });

/** Returns the function to call for each command that has succeeded. */
export const createPipeWarner = (
  warn: ((text: string) => void) | undefined,
): ((assignment: Assignment, result: CommandResult) => void) => {
  let hasWarned = false;
  return ({ name, item, argv }, result) => {
    if (hasWarned || result.stderr.bytes === 0 || !hasUncheckedPipe(argv)) return;
    hasWarned = true;
    warn?.(
      `${name ?? item} is done, but wrote to standard error (${lastOutputLine(result)}). ` +
        'A program in its shell pipeline may have failed unnoticed, because the shell reports ' +
        'only the status of the last program. To detect such failures, use `bash -o pipefail -c`',
    );
  };
};
