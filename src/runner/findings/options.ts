/** The options of `flockstep explore`. */
import type { Coverage } from '../../base/records/generated/coverage.ts';

/**
 * The builds of the target used to measure coverage and reproduce crashes. schemas/coverage.json
 * describes the keys.
 */
export type CoverageBuild = NonNullable<Coverage['build']>;

/**
 * The name (`$0`) of the shell that feeds the executor its input under `--stdin`. The shell
 * prefixes its error messages with this name.
 */
export const STDIN_SHELL = 'flockstep-stdin';

export interface HybridOptions {
  /** The sync directory of AFL++, as an absolute path on this host. */
  readonly sync: string;
  /** The number of `afl-fuzz` instances on this host. */
  readonly fuzzers: number;
  /**
   * Whether other masters were launched on this host together with this one, and run some of the
   * `afl-fuzz` instances.
   */
  readonly sharesHost: boolean;
  readonly fuzzerOptions: readonly string[];
}

export interface ExploreOptions {
  /** Whether the executor is a SymCC build of the target, or any other command. */
  readonly engine: 'symcc' | 'command';
  /**
   * Null if the executor reports its children's coverage itself, or if no coverage is available.
   */
  readonly coverage: CoverageBuild | null;
  /** Whether to keep only the children that add coverage, or all of them. */
  readonly keep: 'new' | 'all';
  /**
   * Some children reach no new edge or hit count, but only a new combination of known ones. Such a
   * child is kept only while fewer than this many items are pending. If null, the threshold is
   * derived from the number of workers.
   */
  readonly reserve: number | null;
  /** The command gets its input on standard input. */
  readonly readsStdin: boolean;
  /** The extension of the file that the command gets, without the dot. */
  readonly extension?: string;
  /**
   * `--prune`: each worker gives SymCC its own coverage map, and SymCC skips the branches that are
   * already in it.
   */
  readonly prunes: boolean;
  /**
   * The job stops after this long without a new edge or hit-count range. Null disables the limit.
   */
  readonly plateauMs: number | null;
  readonly stopsOnFinding: boolean;
  /** The executor is killed if its resident memory exceeds this. */
  readonly executorMemoryBytes?: number;
  /** Present if inputs are exchanged with AFL++. The job then stays open until it is stopped. */
  readonly hybrid?: HybridOptions;
}
