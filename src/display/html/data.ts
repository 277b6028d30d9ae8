/**
 * The data embedded in the HTML page that `report` writes. It uses columns instead of one object
 * per item, because a job may have 100 000 items. Unknown numbers are stored as -1.
 */

/** Index i of each column belongs to item i. */
export interface ItemColumns {
  readonly names: readonly string[];
  /**
   * One letter per item: d (done), s (done but stale, that is, not up to date), f (failed), r
   * (running), w (waiting), or e for the earlier result of an item that is not current. An `e` item
   * has no start time and is excluded from all statistics.
   */
  readonly status: string;
  /**
   * The state of a done item that is outdated, edited, lost or freed, and the reason for an item's state.
   * Both are indexes into `ReportData.stateTexts`.
   */
  readonly state: readonly number[];
  readonly reason: readonly number[];
  /** Milliseconds since `ReportData.from`. */
  readonly start: readonly number[];
  /** The duration in milliseconds. */
  readonly took: readonly number[];
  /**
   * Index into `ReportData.hosts`. Likewise, `outcome`, `cause` and `line` are indexes into
   * `outcomes`, `causes` and `lines`.
   */
  readonly host: readonly number[];
  readonly worker: readonly number[];
  readonly attempts: readonly number[];
  readonly outcome: readonly number[];
  readonly cause: readonly number[];
  readonly line: readonly number[];
  /** CPU time in milliseconds, and peak memory in MiB. */
  readonly cpu: readonly number[];
  readonly memory: readonly number[];
}

/** Attempts after which their item was tried again. `item` holds indexes into `ItemColumns`. */
export type AttemptColumns = Pick<ItemColumns, 'start' | 'took' | 'host' | 'worker'> & {
  readonly item: readonly number[];
};

/** A column of the item table that shows a parameter or an output field. */
export interface Parameter {
  readonly name: string;
  readonly values: readonly string[];
  /** For each item, an index into `values`. */
  readonly value: readonly number[];
}

export interface ReportCause {
  /**
   * The failure reason and error message that these items share, without the parts that are
   * specific to one item.
   */
  readonly text: string;
  /** Index of an example item; `said` is its message. */
  readonly item: number;
  readonly said: string;
}

export interface JobEvent {
  /** Milliseconds since `ReportData.from`; null if unknown. */
  readonly at: number | null;
  /**
   * What happened: masters started, joined or left (`view`), a lock proof ended (`proof`), masters
   * or their leases were lost (`loss`), the file server was unavailable (`outage`), or a master
   * aborted the run (`end`).
   */
  readonly kind: 'view' | 'proof' | 'loss' | 'outage' | 'end';
  readonly text: string;
}

/** Hosts with the same kernel and mount. */
export interface Machines {
  readonly hosts: readonly string[];
  readonly masters: number;
  readonly kernel: string;
  readonly mount: string;
}

/** An exploration's coverage over time. Index i of each array belongs to the same point in time. */
export interface CoverageHistory {
  /** Unix milliseconds, ascending. */
  readonly at: readonly number[];
  readonly edges: readonly number[];
  readonly findings: readonly number[];
  /**
   * Totals for the whole exploration: children kept and discarded, and inputs imported from
   * fuzzers.
   */
  readonly kept: number;
  readonly discarded: number;
  readonly imported: number;
}

/**
 * `outdated` means that no item is left to run, but the job is not up to date. `unknown` means that
 * only the job's results remain, without its coordination records.
 */
export type ReportJobState = 'queued' | 'running' | 'finished' | 'outdated' | 'stopped' | 'unknown';

export interface ReportData {
  readonly version: 1;
  /** When the report was generated, in Unix milliseconds. */
  readonly madeAt: number;
  /** When the earliest attempt started, in Unix milliseconds. Other times are relative to this. */
  readonly from: number;
  /** Output directory. */
  readonly place: string;
  readonly state: ReportJobState;
  /** The command that resumes a stopped job. */
  readonly resume?: string;
  readonly items: ItemColumns;
  /**
   * Maps an item's index to the argument that identifies it to `flockstep logs`. Present only for
   * items whose name cannot be typed as it is.
   */
  readonly words: Readonly<Record<number, string>>;
  readonly retried: AttemptColumns;
  /** The parameters of the items, followed by the fields parsed from their last lines of output. */
  readonly parameters: readonly Parameter[];
  /** The first few parameters and fields for which the table has no room. */
  readonly omitted: readonly string[];
  readonly hosts: readonly string[];
  /** The ways in which commands ended, such as "exit 3", "timed out" or the name of a signal. */
  readonly outcomes: readonly string[];
  /** The items' last lines of output or, for failed items, their error messages. */
  readonly lines: readonly string[];
  readonly stateTexts: readonly string[];
  readonly causes: readonly ReportCause[];
  readonly events: readonly JobEvent[];
  /** The commands that the job has used, oldest first. */
  readonly commands: readonly string[];
  readonly machines: readonly Machines[];
  /** The outcome of the lock proof, as text; '' if the job's records no longer exist. */
  readonly proof: string;
  readonly coverage?: CoverageHistory;
  /** The number of open bugs, if the job is an exploration. */
  readonly bugs?: number;
}

/**
 * The built-in headings of the page's item table. They are all listed here so that the columns for
 * the user's parameters and output fields can be given headings that do not collide with them.
 */
export const ITEM_HEADINGS = [
  'item',
  'status',
  'reason',
  'exit',
  'took',
  'tries',
  'host',
  'began',
  'last line',
  'cpu time',
  'peak memory',
] as const;
