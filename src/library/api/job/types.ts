/** The public types of `openJob` and `submit`. */
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import type { FlockstepError } from '../../../base/errors/errors.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import type { Steering } from '../../../base/records/generated/steering.ts';

/** The options of `openJob`. */
export interface OpenJobOptions {
  /** The coordination directory, if several jobs share the output directory. */
  readonly dir?: string;
  /** The path of the cluster key file, required for requests to a job that uses one. */
  readonly clusterKey?: string;
  /** How long a request waits for the masters. Default: two minutes. */
  readonly answerTimeoutMs?: number;
  /** Receives each line that the command line would print for the user, such as a refused input. */
  readonly onMessage?: (text: string) => void;
}

/**
 * The inputs for `submit` or `job.add`. Pass at most one of `input`, `eachLine`, `table`, `values` and
 * `rows`.
 */
export interface JobInputs {
  /** Directories, or files that list paths. */
  readonly input?: string | readonly string[];
  /** Patterns that select files in input directories. */
  readonly include?: readonly string[];
  /** Patterns for files and directories to skip. */
  readonly exclude?: readonly string[];
  /** A file with an item on each line. */
  readonly eachLine?: string;
  /** A file with an item in each row. */
  readonly table?: string;
  /** An item for each value. The command receives it as `{}`. */
  readonly values?: readonly (string | number)[];
  /** An item for each row. The command receives its columns as `{name}`. */
  readonly rows?: readonly Readonly<Record<string, string | number | boolean>>[];
  /** Retries these inputs if they failed; without inputs, all failed items. */
  readonly retryFailed?: boolean;
}

/**
 * The command, the inputs and the nodes of a job for `submit`. Pass at most one of `input`, `eachLine`,
 * `table`, `values` and `rows`.
 */
export interface SubmitOptions extends JobInputs, OpenJobOptions {
  /** The program and its arguments, with placeholders. They are not interpreted by a shell. */
  readonly command: readonly string[];
  /** The output directory, which every node must see. */
  readonly output: string;
  /** The number of nodes. Default: 1. */
  readonly nodes?: number;
  /** The time limit of each batch job, such as '2h'. */
  readonly time?: string;
  /** Any other options of `flockstep submit`, as in `['--partition', 'long']`. */
  readonly flags?: readonly string[];
}

/** A finished item, with the output of its last attempt. */
export interface EndedResult extends ItemResult {
  /** How the item finished. */
  readonly status: 'done' | 'failed';
  /**
   * The files that the command left in `{out}`. Identical files are stored only once, so do not
   * modify the file at `path`: other items may share it. If `isLink` is true, the command created a
   * symbolic link, and the file at `path` contains the link's target as text.
   */
  readonly files: readonly {
    readonly name: string;
    readonly path: string;
    readonly bytes: number;
    readonly isLink: boolean;
  }[];
  /** Reads the standard output. */
  stdout(): Promise<Buffer>;
  /**
   * Reads the standard error. For a done item with no standard output and no files, it is available
   * only through `flockstep logs`.
   */
  stderr(): Promise<Buffer>;
}

export interface Abortable {
  /** Aborting cancels the wait. */
  readonly signal?: AbortSignal;
}

/** The options of `job.follow`. */
export interface FollowOptions extends Abortable {
  /**
   * If false, yields only the items that have finished so far, instead of waiting for the job to
   * end. While a run is still listing its inputs, results from earlier runs may be missing;
   * `status()` reports `incomplete` during that time. Default: true.
   */
  readonly wait?: boolean;
  /** Includes `fields` in each result. Default: false. */
  readonly fields?: boolean;
}

/** How a job ended. `job.wait` resolves to it. */
export interface JobEnd {
  /**
   * The exit status of `flockstep wait`: 0 if all items are done, 1 if some have failed, and usually 75
   * if work is left.
   */
  readonly exitCode: number;
  /** Why the job stopped with work left, or null. */
  readonly error: FlockstepError | null;
  /** The status of the job at its end. */
  readonly status: Status;
}

/**
 * A handle for monitoring and controlling a job without joining it. Its methods print nothing,
 * install no signal handler, and hold nothing open between calls. They read the job inside your
 * process, so a file system that hangs blocks your event loop. Options of the type `Abortable` may
 * have an abort `signal`.
 *
 * `add`, `cancel`, `pause`, `resume` and `stop` store a request in the job, like the commands of
 * those names (docs/reference/requests.md). The `exitCode` of their outcome is 1 if the request was
 * only partly carried out, or was not confirmed in time. Once the request is stored, aborting only
 * cancels the wait for its confirmation. They reject with `E_DIRECTORY` if the `root` user calls
 * them on another user's job.
 */
export interface Job {
  /** The absolute path of the output directory. */
  readonly output: string;
  /** The absolute path of the coordination directory. */
  readonly dir: string;
  /**
   * Resolves to the job's current status, whose fields are in schemas/status.json.
   *
   * @example
   * const { state, items } = await job.status();
   * console.log(`${state}: ${items.done} done`);
   */
  status(): Promise<Status>;
  /**
   * Yields the items of the job's selection that have finished, and then each further item as it finishes,
   * until the job ends. It also waits for items that you add from within the loop. A failed item is
   * yielded like any other, and an item that runs again is yielded again.
   *
   * @throws The `error` of `wait` if the job ends with work left, as after `stop`.
   * @throws `E_RECORD` if a result or one of its files was removed. Both errors come after the last
   * item.
   *
   * @example
   * for await (const { name, status, reason } of job.follow())
   *   if (status === 'failed') console.log(name, reason);
   */
  follow(options?: FollowOptions): AsyncGenerator<EndedResult, void, void>;
  /** Resolves when no master is alive and no batch job remains that could start one. */
  wait(options?: Abortable & { readonly onStatus?: (status: Status) => void }): Promise<JobEnd>;
  /**
   * Adds items to the job. If the job was started with `submit`, a node is requested to run them,
   * even if the job had ended. If a job that was not submitted has ended, the items wait for its
   * next run.
   *
   * @throws `E_USAGE` if neither inputs nor `retryFailed` are given.
   */
  add(inputs: JobInputs, options?: Abortable): Promise<Steering>;
  /**
   * Cancels items. Each item is identified by its name, `#N`, the path of its input or its key.
   *
   * @throws `E_USAGE` if no item is given.
   */
  cancel(items: string | readonly string[], options?: Abortable): Promise<Steering>;
  /** Lets the running commands finish, and starts no more until `resume`. */
  pause(options?: Abortable): Promise<Steering>;
  /** Continues a paused job. */
  resume(options?: Abortable): Promise<Steering>;
  /** Stops the job once the running commands have finished. `now` terminates those commands too. */
  stop(options?: Abortable & { readonly now?: boolean }): Promise<Steering>;
}
