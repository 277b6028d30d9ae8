/** What an engine adds to the command of an execution. */
import type { Assignment } from '../../../base/ports/workers.ts';
import { STDIN_SHELL, type ExploreOptions } from '../../../base/records/exploration/options.ts';

interface RunContext {
  readonly explore: ExploreOptions;
  /** The number of words of the command as it was typed. */
  readonly words: number;
  readonly out: string;
  /** A file of this worker alone, because SymCC rewrites it in place without a lock. */
  readonly pruningMap: string;
}

/** SymCC takes standard input as symbolic only if SYMCC_INPUT_FILE is not set at all. */
const FROM_STDIN = 'unset SYMCC_INPUT_FILE; exec "$@" <"$FLOCKSTEP_INPUT"';

/** Users export this to build with SymCC. The values are those that SymCC reads as false. */
const inheritsNoSymbolicInput = (): boolean =>
  !/^(?:|0|off|no)$/i.test(process.env['SYMCC_NO_SYMBOLIC_INPUT'] ?? '');

/** Warns of the exported variables with which SymCC would write fewer children, or none. */
export const warnOfVariables = (
  { engine, prunes }: ExploreOptions,
  warn: (text: string) => void,
): void => {
  if (engine !== 'symcc') return;
  if (inheritsNoSymbolicInput())
    warn('SYMCC_NO_SYMBOLIC_INPUT is ignored, because SymCC would write no children with it');
  if (!prunes && (process.env['SYMCC_AFL_COVERAGE_MAP'] ?? '') !== '')
    warn(
      'SYMCC_AFL_COVERAGE_MAP is set, so SymCC skips the branches in that file, ' +
        'which all workers rewrite without a lock; unset it, or use --prune',
    );
};

const symccVariables = (input: string, context: RunContext): Record<string, string> => ({
  SYMCC_OUTPUT_DIR: context.out,
  SYMCC_INPUT_FILE: input,
  SYMCC_ENABLE_LINEARIZATION: process.env['SYMCC_ENABLE_LINEARIZATION'] ?? '1',
  ...(inheritsNoSymbolicInput() ? { SYMCC_NO_SYMBOLIC_INPUT: '' } : {}),
  ...(context.explore.prunes ? { SYMCC_AFL_COVERAGE_MAP: context.pruningMap } : {}),
});

export const configureEngine = (assignment: Assignment, context: RunContext): Assignment => {
  const { argv, environment } = assignment;
  const { engine, readsStdin, executorMemoryBytes: memoryBytes } = context.explore;
  const input = environment['FLOCKSTEP_INPUT'] ?? '';
  // The slice drops the path that is appended to a command without a placeholder.
  const words = readsStdin
    ? ['/bin/sh', '-c', FROM_STDIN, STDIN_SHELL, ...argv.slice(0, context.words)]
    : argv;
  return {
    ...assignment,
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
    argv: words,
    environment: { ...environment, ...(engine === 'symcc' ? symccVariables(input, context) : {}) },
  };
};
