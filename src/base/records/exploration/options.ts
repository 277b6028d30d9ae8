/** The options of a job that explores. */
import type { Coverage } from '../generated/coverage.ts';

/** The programs that measure children and repeat crashes. schemas/coverage.json describes the keys. */
export type CoverageBuild = NonNullable<Coverage['build']>;

/** The name of the shell that gives an executor its input with `--stdin`. Its messages begin with it. */
export const STDIN_SHELL = 'flockstep-stdin';

export interface HybridOptions {
  /** The sync directory of AFL++, as an absolute path on this host. */
  readonly sync: string;
  /** The instances of `afl-fuzz` on this host. */
  readonly fuzzers: number;
  /** Other masters were started with this one on this host, and run some of those instances. */
  readonly sharesHost: boolean;
  readonly fuzzerOptions: readonly string[];
}

export interface ExploreOptions {
  readonly engine: 'symcc' | 'command';
  /** Null if the executor lists the features of its children, or if they have none. */
  readonly coverage: CoverageBuild | null;
  readonly keep: 'new' | 'all';
  /** A child with only a new signature is kept while fewer items wait. Null derives it from the workers. */
  readonly reserve: number | null;
  /** The command gets its input on standard input. */
  readonly readsStdin: boolean;
  /** The extension of the file that the command gets, without the dot. */
  readonly extension?: string;
  /** Each worker has a pruning map for SymCC. */
  readonly prunes: boolean;
  /** The job stops after this long without a new edge or class. Null: never. */
  readonly plateauMs: number | null;
  readonly stopsOnFinding: boolean;
  /** An executor above this resident memory is ended. */
  readonly executorMemoryBytes?: number;
  /** Present if inputs are exchanged with AFL++. The job then stays open until it is stopped. */
  readonly hybrid?: HybridOptions;
}
