/** The options that say how a master runs items and judges their attempts, with their defaults. */
import type { ExploreOptions } from '../../base/records/exploration/options.ts';
import type { MaxFailures } from '../../base/records/failure-limit.ts';
import type { AcceptedEnds } from '../../base/records/items/accepted-ends.ts';
import type { FailureCause } from '../../base/records/items/item.ts';
import type { ItemNeeds } from '../../base/records/items/needs.ts';
import { STREAM_BYTES_MAX_DEFAULT } from '../../base/records/limits.ts';

export interface TaskOptions {
  /** How many commands run at once. Default: the number of CPUs. */
  readonly workers: number;
  /** The program and its arguments, with placeholders such as `{}` and `{out}`. */
  readonly command: readonly string[];
  /** Stands for {} in `command`, as with `xargs -I`. Braces then have no meaning. */
  readonly placeholder?: string;
  /** The directory in which each command starts, with placeholders. It is created if missing. */
  readonly workdir?: string;
  /** With `workdir`: the working directory of the master, which need not be given. */
  readonly here?: string;
  /** Runs finished items again: all of them, or those that are outdated (docs/reference/identity.md). */
  readonly rerun?: 'all' | 'changed';
  /** The paths that each command writes, with placeholders. */
  readonly makes?: readonly string[];
  /** @hidden Removes an item's own paths of `makes` before each attempt. Only the command line sets it. */
  readonly clean?: boolean;
  /**
   * @hidden The job has one item, so a path of `makes` needs no placeholder to be its own. Only the
   * command line sets it.
   */
  readonly hasOneItem?: boolean;
  /** @hidden What `{rel}` leaves out of an input's name. Only the command line sets it. */
  readonly inputPrefixes?: readonly string[];
  /** @hidden With these, `makes` is expanded for finished items. Only the command line sets them. */
  readonly items?: 'files' | 'values' | 'results';
  /** @hidden It accompanies `items`. */
  readonly input?: string;
  /** @hidden The absolute path for each name of `--with`. Only the command line sets it. */
  readonly shared?: Readonly<Record<string, string>>;
  /** Environment variables that commands inherit, and that an item's values never override. */
  readonly inherited?: ReadonlySet<string>;
  /** Creates an item from each file that a command leaves in `{out}`. Default: false. */
  readonly feedback: boolean;
  /** Selects which of those files become items, as `flockstep explore` does. It requires `feedback`. */
  readonly explore?: ExploreOptions;
  /** The time limit of one attempt. Default: 0, which means no limit. */
  readonly timeoutMs: number;
  /** The successive time limits for retries after a timeout. */
  readonly laterTimeoutsMs?: readonly number[];
  /** The memory of a command. An item gets the next value after an attempt that ran out of it. */
  readonly memoryPerItemBytes?: readonly number[];
  /**
   * The total memory for this master's running commands, each of which counts with its
   * `memoryPerItemBytes`. If that option has several values, the default is the host's available
   * memory. Otherwise there is no limit by default.
   */
  readonly memoryCapacityBytes?: number;
  /** Kills a command that exceeds its memory. By default, that only causes a warning. */
  readonly enforceMemory?: boolean;
  /** How much is kept of each output stream of one attempt. Default: 64 MiB. */
  readonly outputBytesMax: number;
  /** The number of attempts before an item counts as failed. Default: 3. */
  readonly maxAttempts: number;
  /** The exit statuses and causes after which an item gets another attempt. Default: all. */
  readonly retryOn?: readonly (number | FailureCause)[];
  /** The delays before the second attempt, the third and so on. The last value repeats. */
  readonly retryDelaysMs?: readonly number[];
  /**
   * Exit statuses that count as success besides 0. 'any' accepts every status, not signals. With
   * 'timeout' or 'memory', a command that reaches the last value of that limit is done too.
   */
  readonly acceptExit: AcceptedEnds;
  /**
   * Stops the job once this many items have failed permanently: `{ count: 100 }` or `{ percent: 10 }`.
   * Default: no limit.
   */
  readonly maxFailures?: MaxFailures;
  /**
   * Time limit of this master: it starts no item that might not finish in time, and the job stays
   * resumable. `why` describes the limit to the user. By default the master runs until the job is
   * done.
   */
  readonly maxTime?: { readonly ms: number; readonly why: string };
  /** The time between TERM and KILL for a command. Default: 2 s. */
  readonly killGraceMs?: number;
  /**
   * An item fails once `maxTime` has interrupted this many attempts that each had the whole time. With 0, it
   * never does. Default: 3.
   */
  readonly maxInterruptions: number;
  /** The resources and time limits of individual items. */
  readonly needs?: ItemNeeds;
  /** With watched inputs, ends the job after it has been idle for this long [P-152]. */
  readonly watchIdleMs?: number | null;
}

/** The default of `workers` depends on the host, and `command` has none. */
export const TASK_DEFAULTS = {
  feedback: false,
  timeoutMs: 0,
  outputBytesMax: STREAM_BYTES_MAX_DEFAULT,
  maxAttempts: 3,
  acceptExit: [0],
  maxInterruptions: 3,
} as const satisfies Omit<TaskOptions, 'workers' | 'command'>;
