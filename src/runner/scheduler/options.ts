/**
 * The options that control how a master runs items and evaluates their attempts, with their
 * defaults.
 */
import type { ExploreOptions } from '../findings/options.ts';
import type { MaxFailures } from '../../base/records/failure-limit.ts';
import type { AcceptedEnds } from '../../base/records/items/accepted-ends.ts';
import type { FailureCause } from '../../base/records/items/item.ts';
import type { ItemNeeds } from '../../base/records/items/needs.ts';

export interface TaskOptions {
  /** How many commands run at once. Default: the number of CPUs. */
  readonly workers: number;
  /** The program and its arguments, with placeholders such as `{}` and `{out}`. */
  readonly command: readonly string[];
  /**
   * The string that replaces {} as the placeholder in `command`, as with `xargs -I`. Braces are
   * then literal.
   */
  readonly placeholder?: string;
  /** The directory in which each command starts, with placeholders. It is created if missing. */
  readonly workdir?: string;
  /** The master's own working directory. It is optional, and used only with `workdir`. */
  readonly here?: string;
  /** Runs finished items again: all of them, or those that are outdated (docs/reference/identity.md). */
  readonly rerun?: 'all' | 'changed';
  /** The paths that each command writes, with placeholders. */
  readonly makes?: readonly string[];
  /** @hidden Removes an item's `makes` paths before each attempt. Only the CLI sets this. */
  readonly clean?: boolean;
  /**
   * @hidden True if the job has a single item, so a `makes` path belongs to that item even without
   *   a placeholder. Only the CLI sets this.
   */
  readonly hasOneItem?: boolean;
  /** @hidden The prefixes that `{rel}` strips from an input's name. Only the CLI sets this. */
  readonly inputPrefixes?: readonly string[];
  /**
   * @hidden The kind of items, which is needed to expand `makes` for finished items. Only the CLI
   *   sets this.
   */
  readonly items?: 'files' | 'values' | 'results';
  /** @hidden The input path, which is used together with `items` to expand `makes`. */
  readonly input?: string;
  /** @hidden The absolute path for each name of `--with`. Only the command line sets it. */
  readonly shared?: Readonly<Record<string, string>>;
  /** Environment variables that commands inherit, and that an item's values never override. */
  readonly inherited?: ReadonlySet<string>;
  /** Creates an item from each file that a command leaves in `{out}`. Default: false. */
  readonly feedback: boolean;
  /**
   * Selects which files in `{out}` become items, as `flockstep explore` does. It requires
   * `feedback`.
   */
  readonly explore?: ExploreOptions;
  /** The time limit of one attempt. Default: 0, which means no limit. */
  readonly timeoutMs: number;
  /** The successive time limits for retries after a timeout. */
  readonly laterTimeoutsMs?: readonly number[];
  /**
   * The successive memory limits of a command. After an attempt runs out of memory, the item is
   * retried with the next value.
   */
  readonly memoryPerItemBytes?: readonly number[];
  /**
   * The total memory for this master's running commands. Each command reserves its
   * `memoryPerItemBytes`. If that option has several values, the default is the host's available
   * memory. Otherwise there is no limit by default.
   */
  readonly memoryCapacityBytes?: number;
  /** Kills a command that exceeds its memory. By default, that only causes a warning. */
  readonly enforceMemory?: boolean;
  /**
   * Cuts each output stream of an attempt after this many bytes. By default, standard error is cut
   * after 64 MiB, and an item fails if its standard output exceeds 1 GiB.
   */
  readonly outputBytesMax?: number;
  /** The number of attempts before an item counts as failed. Default: 3. */
  readonly maxAttempts: number;
  /** The exit statuses and causes after which an item gets another attempt. Default: all. */
  readonly retryOn?: readonly (number | FailureCause)[];
  /** The delays before the second attempt, the third and so on. The last value repeats. */
  readonly retryDelaysMs?: readonly number[];
  /**
   * Exit statuses that count as success besides 0. 'any' accepts every exit status, but not death
   * by a signal. With 'timeout' or 'memory', a command that hits the final value of that limit also
   * succeeds.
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
   * An item fails once `maxTime` has interrupted this many of its attempts. Only attempts that ran
   * for nearly the whole time limit count. 0 means no limit. Default: 3.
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
  maxAttempts: 3,
  acceptExit: [0],
  maxInterruptions: 3,
} as const satisfies Omit<TaskOptions, 'workers' | 'command'>;
