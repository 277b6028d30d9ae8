/**
 * Adapts an exploration's executor command to its engine, such as SymCC, by adding environment
 * variables and input redirection.
 */
import type { Assignment } from '../../../base/ports/workers.ts';
import { STDIN_SHELL, type ExploreOptions } from '../../../runner/findings/options.ts';

interface RunContext {
  readonly explore: ExploreOptions;
  /** The number of words in the command as the user typed it. */
  readonly words: number;
  /** The executor's {out} directory, in which it writes the children. */
  readonly out: string;
  /**
   * The path of SymCC's coverage map for `--prune`. Each worker has its own, because SymCC rewrites
   * it in place without a lock.
   */
  readonly pruningMap: string;
}

/** SymCC takes standard input as symbolic only if SYMCC_INPUT_FILE is not set at all. */
const FROM_STDIN = 'unset SYMCC_INPUT_FILE; exec "$@" <"$FLOCKSTEP_INPUT"';

/**
 * Whether SYMCC_NO_SYMBOLIC_INPUT is enabled in the environment. Users often forget to unset it
 * after building with SymCC. The pattern lists the values that SymCC treats as false.
 */
const inheritsNoSymbolicInput = (): boolean =>
  !/^(?:|0|off|no)$/i.test(process.env['SYMCC_NO_SYMBOLIC_INPUT'] ?? '');

/** Warns about environment variables that would make SymCC generate fewer children, or none. */
export const warnAboutSymccVariables = (
  { engine, prunes }: ExploreOptions,
  warn: (text: string) => void,
): void => {
  if (engine !== 'symcc') return;
  if (inheritsNoSymbolicInput())
    warn('SYMCC_NO_SYMBOLIC_INPUT is ignored, because it would stop SymCC from generating inputs');
  if (!prunes && (process.env['SYMCC_AFL_COVERAGE_MAP'] ?? '') !== '')
    warn(
      'SYMCC_AFL_COVERAGE_MAP is set, so all workers overwrite one map file and SymCC may miss ' +
        'branches. Unset it; to skip branches that were already tried, use --prune',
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
  // If the command has no placeholder, flockstep has appended the input's path to it. The slice
  // removes that path, since the input arrives on standard input.
  const commandArgv = readsStdin
    ? ['/bin/sh', '-c', FROM_STDIN, STDIN_SHELL, ...argv.slice(0, context.words)]
    : argv;
  return {
    ...assignment,
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
    argv: commandArgv,
    environment: { ...environment, ...(engine === 'symcc' ? symccVariables(input, context) : {}) },
  };
};
