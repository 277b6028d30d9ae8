/** The public types of `readResults`: its options, and the outcome of one item. */
import type { Parameters } from '../../../base/records/items/item.ts';
import type { MeasuredUsage } from './measures.ts';

/** One value of the JSON object that a command printed as its last line. */
export interface ResultField {
  /** Its key. The keys of nested objects are joined by dots. */
  readonly name: string;
  /**
   * The value as display text: strings are unquoted, numbers are exactly as printed, null is '',
   * and anything else is JSON.
   */
  readonly text: string;
  /** The value as JSON, with the digits that were printed. NaN and Infinity are strings. */
  readonly json: string;
}

/** The outcome of one item. `readResults` yields it. */
export interface ItemResult extends MeasuredUsage {
  /**
   * The item's key, under which its result is published. '' if the job is submitted and has not
   * listed its inputs yet.
   */
  readonly item: string;
  /** SHA-256 of the content, unless the input was identified by its size and time. */
  readonly content: string;
  /**
   * The name of the input. Null for a file that a command produced and that became an item, or if
   * the name was not stored.
   */
  readonly name: string | null;
  /**
   * Distinguishes files with identical names: the original name of the input directory, followed by
   * the file's path within it. Null if the item is not an input file, or if the job uses storage
   * format 1 or 2.
   */
  readonly origin: string | null;
  /**
   * Whether the last run with input options included the item. If the coordination directory was
   * removed without `gc --retire`, this is unknown, and every item that is not superseded counts as
   * current.
   */
  readonly current: boolean;
  /** Whether the job has a newer version of this input file. The new version is a separate item. */
  readonly superseded: boolean;
  /** The values that define the item; "#" is its position among the inputs, from 1. */
  readonly parameters: Parameters;
  /** `running` means that a live master has claimed the item. */
  readonly status: 'done' | 'failed' | 'running' | 'waiting';
  /**
   * Why the item failed, or ''. In an exploration, a done item has a reason if its executor
   * exceeded the memory limit.
   */
  readonly reason: string;
  /** Set for a done item that is not up to date. Only `readResults` provides it. */
  readonly state?: 'outdated' | 'lost' | 'freed';
  /** Why the item has that `state`. */
  readonly stateReason?: string;
  /** The exit status of the last attempt, if it had one. */
  readonly exitStatus: number | null;
  /** The signal that killed the command, if any. */
  readonly signal: string | null;
  /** Whether the command reached its time limit. */
  readonly timedOut: boolean;
  /**
   * How the last attempt failed: 'exit', 'signal', 'timeout' or 'memory'. 'adopted' means that
   * `--touch` marked the item as done without running it. Otherwise null.
   */
  readonly cause: string | null;
  /** The memory that the last attempt was given, if any. */
  readonly memoryPerItemBytes: number | null;
  /** The time limit of the last attempt, if any. */
  readonly timeoutMs: number | null;
  /** 'crash' if an exploration found that this input crashes the target, and otherwise null. */
  readonly finding: 'crash' | null;
  /** When the last attempt started, in Unix milliseconds by the clock of its host. */
  readonly startedAt: number | null;
  /** How long the last attempt ran. */
  readonly durationMs: number | null;
  /** The number of attempts, including the last. */
  readonly attempts: number | null;
  /** The host of the last attempt. */
  readonly host: string | null;
  /** The number of the worker that ran the last attempt. */
  readonly worker: number | null;
  /** The size of the standard output. */
  readonly stdoutBytes: number | null;
  /** The size of the standard error. */
  readonly stderrBytes: number | null;
  /**
   * The last line of standard output, or of standard error if the item failed. It has at most 200
   * characters.
   */
  readonly lastLine: string;
  /**
   * Present only with the option `fields`. Empty unless the last line of standard output is a JSON
   * object.
   */
  readonly fields?: readonly ResultField[];
  /**
   * The path of the result record, or of the table file that contains it. Null if the command
   * produced neither output nor files.
   */
  readonly path: string | null;
}

/** Which job `readResults` reads, and how much of it. */
export interface ResultsOptions {
  /** Output directory of the job. */
  readonly output: string;
  /** Coordination directory. Default: that of the last job that published in `output`. */
  readonly dir?: string;
  /** If false, also return the items that were not in the last run. Default: true. */
  readonly current?: boolean;
  /** Also return the items that have not finished. */
  readonly unfinished?: boolean;
  /** If false, the ends of long outputs are not read, and their `lastLine` is ''. */
  readonly lastLines?: boolean;
  /** Also return `fields`. This is slower, because it reads the stored results. */
  readonly fields?: boolean;
}
