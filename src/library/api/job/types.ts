/** The public types of `openJob` and `submit`. */
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import type { FlockstepError } from '../../../base/errors/errors.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import type { Steering } from '../../../base/records/generated/steering.ts';

/** The options of `openJob`. */
export interface OpenJobOptions {
  /** The coordination directory, if several jobs share the output directory. */
  readonly dir?: string;
  /** The file with the key, for requests to a job that has one. */
  readonly clusterKey?: string;
  /** How long a request waits for the masters. Default: two minutes. */
  readonly answerTimeoutMs?: number;
  /** Gets each line that the command line would print for people, such as a refused input. */
  readonly onMessage?: (text: string) => void;
}

/** Give at most one of `input`, `eachLine`, `table`, `values` and `rows`. */
export interface JobInputs {
  /** Directories, or files that list paths. */
  readonly input?: string | readonly string[];
  /** Patterns that select files in input directories. */
  readonly include?: readonly string[];
  readonly exclude?: readonly string[];
  /** A file with an item on each line. */
  readonly eachLine?: string;
  /** A file with an item in each row. */
  readonly table?: string;
  /** An item for each value. The command has it as `{}`. */
  readonly values?: readonly (string | number)[];
  /** An item for each row. The command has its columns as `{name}`. */
  readonly rows?: readonly Readonly<Record<string, string | number | boolean>>[];
  /** Runs these inputs again if they have failed; without inputs, all failed items. */
  readonly retryFailed?: boolean;
}

/** The command, the inputs and the nodes of a job for `submit`. */
export interface SubmitOptions extends JobInputs, OpenJobOptions {
  /** The program and its arguments, with placeholders. No shell reads them. */
  readonly command: readonly string[];
  readonly output: string;
  /** Default: 1. */
  readonly nodes?: number;
  /** The time limit of each batch job, such as '2h'. */
  readonly time?: string;
  /** Any other options of `flockstep submit`, as in `['--partition', 'long']`. */
  readonly flags?: readonly string[];
}

/** An item that has ended, with what its last attempt has left. */
export interface EndedResult extends ItemResult {
  readonly status: 'done' | 'failed';
  /** The files of `{out}`. Items with equal files share a `path`, so do not change it. */
  readonly files: readonly {
    readonly name: string;
    readonly path: string;
    readonly bytes: number;
    /** It was a symbolic link, and the content of `path` is its target. */
    readonly isLink: boolean;
  }[];
  stdout(): Promise<Buffer>;
  stderr(): Promise<Buffer>;
}

export interface Abortable {
  readonly signal?: AbortSignal;
}

/** The options of `job.follow`. */
export interface FollowOptions extends Abortable {
  /** If false, yields only the items that have ended so far. */
  readonly wait?: boolean;
  /** Also returns `fields`. */
  readonly fields?: boolean;
}

/** How a job has ended. `job.wait` resolves to it. */
export interface JobEnd {
  /** The exit status of `flockstep wait`: 0 if all items are done, 1 if some have failed. */
  readonly exitCode: number;
  /** Why the job has ended with work left, or null. */
  readonly error: FlockstepError | null;
  readonly status: Status;
}

/**
 * A job, seen from outside. It holds nothing open between calls.
 *
 * `add`, `cancel`, `pause`, `resume` and `stop` resolve to the record that the command prints with
 * `--json`. Once the request is stored, their signal only ends the wait for the masters.
 */
export interface Job {
  /** The absolute paths of the output directory and of the coordination directory. */
  readonly output: string;
  readonly dir: string;
  /** The record of `flockstep status --json`. */
  status(): Promise<Status>;
  /**
   * Yields the items that have ended, and then each item as it ends, until the job ends. If work is
   * left then, it throws the `error` of `wait`.
   */
  follow(options?: FollowOptions): AsyncGenerator<EndedResult, void, void>;
  /** Resolves when no master is alive and no batch job will bring one. */
  wait(options?: Abortable & { readonly onStatus?: (status: Status) => void }): Promise<JobEnd>;
  add(inputs: JobInputs, options?: Abortable): Promise<Steering>;
  /** Each item is given by its name, `#N`, the path of its input or its key. */
  cancel(items: string | readonly string[], options?: Abortable): Promise<Steering>;
  pause(options?: Abortable): Promise<Steering>;
  resume(options?: Abortable): Promise<Steering>;
  /** `now` also ends the running commands. */
  stop(options?: Abortable & { readonly now?: boolean }): Promise<Steering>;
}
