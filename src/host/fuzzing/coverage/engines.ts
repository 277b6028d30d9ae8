/** What an engine adds to the command of an execution. */
import type { Assignment } from '../../../base/ports/workers.ts';
import { STDIN_SHELL, type ExploreOptions } from '../../../base/records/exploration/options.ts';

interface Place {
  readonly explore: ExploreOptions;
  /** The number of words of the command as it was typed. */
  readonly words: number;
  readonly out: string;
  /** A file of this worker alone, because SymCC rewrites it in place without a lock. */
  readonly pruningMap: string;
}

/** SymCC takes standard input as symbolic only if SYMCC_INPUT_FILE is not set at all. */
const FROM_STDIN = 'unset SYMCC_INPUT_FILE; exec "$@" <"$FLOCKSTEP_INPUT"';

const symccVariables = (input: string, place: Place): Record<string, string> => ({
  SYMCC_OUTPUT_DIR: place.out,
  SYMCC_INPUT_FILE: input,
  SYMCC_ENABLE_LINEARIZATION: process.env['SYMCC_ENABLE_LINEARIZATION'] ?? '1',
  ...(place.explore.prunes ? { SYMCC_AFL_COVERAGE_MAP: place.pruningMap } : {}),
});

export const equipped = (assignment: Assignment, place: Place): Assignment => {
  const { argv, environment } = assignment;
  const { engine, readsStdin, executorMemoryBytes: memoryBytes } = place.explore;
  const input = environment['FLOCKSTEP_INPUT'] ?? '';
  // The slice drops the path that is appended to a command without a placeholder.
  const words = readsStdin
    ? ['/bin/sh', '-c', FROM_STDIN, STDIN_SHELL, ...argv.slice(0, place.words)]
    : argv;
  return {
    ...assignment,
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
    argv: words,
    environment: { ...environment, ...(engine === 'symcc' ? symccVariables(input, place) : {}) },
  };
};
