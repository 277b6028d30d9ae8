/**
 * Follows one item's output across its attempts. The ledger shows which master runs each attempt,
 * and only that master's log is read. No cooperation from the masters is needed.
 *
 * Guarantee: each record is yielded once, and each attempt's records are in order. A log may lag
 * behind the ledger, so the follower waits a bounded time for the end of one attempt before showing
 * the next. Records that arrive later are still yielded, marked as a continuation.
 */
import type { LogRecord } from '../../../base/records/generated/log-record.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../../base/records/timing.ts';
import type { Transaction } from '../../../base/records/record-kinds.ts';
import { entryOf, executionEntryOf, incarnationOf, listLogs, type LogEntry } from './log-reader.ts';
import { LogTail } from './log-tail.ts';

/**
 * How long to wait for a live master to log more of an attempt that is over. A cancelled command
 * may be silent during its grace period, and then print its last lines.
 */
const LIVE_MASTER_WAIT_MS = 45_000;
/**
 * The minimum time to wait for an attempt's log records. A master buffers them for up to 1.25 s
 * before writing them.
 */
const LOG_WAIT_MS_MIN = 3_000;

/**
 * `isContinued` marks an execution header that is repeated because more of its output has arrived
 * after the follower moved on.
 */
export type FollowedEntry = LogEntry & { readonly isContinued?: true };

export interface ItemObservation {
  readonly nowMs: number;
  readonly state: Pick<ItemState, 'phase' | 'grants' | 'owner'>;
  /** The IDs of the masters that are alive. */
  readonly alive: ReadonlySet<string>;
  /** True if no master will continue any attempt, even if the ledger still shows a lease. */
  readonly isStopped: boolean;
}

interface Attempt {
  readonly token: number;
  /** The name of the log file of the attempt's master. */
  readonly file: string;
  /** The ledger has a result for this attempt, so the log should have one too. */
  hasRun: boolean;
  /** Its master was already gone when following started, so its log is complete. */
  isLogComplete: boolean;
  /** The attempt's start record, once found, and a reader that continues from there. */
  started?: { readonly record: Extract<LogRecord, { kind: 'start' }>; readonly tail: LogTail };
  /** When the ledger first showed that the attempt was over. */
  overAtMs?: number;
  /**
   * 'open' while the follower waits for the attempt's end record, and 'ended' once it has read it.
   * 'overdue' means that it has given up waiting and moved on to later attempts.
   */
  stage: 'open' | 'overdue' | 'ended';
  /** Set once the attempt's header has been yielded. */
  isShown?: true;
}

export class AttemptFollower {
  private readonly logs: string;
  private readonly item: string;
  private readonly attempts = new Map<number, Attempt>();
  /** The readers that scan for the start records of attempts, by log file name. */
  private readonly searches = new Map<string, LogTail>();
  /** The item's highest lease token as of the previous read. Null before the first read. */
  private grants: number | null = null;
  private logFiles: readonly string[] = [];
  /** The attempt whose output is currently being shown, if any. */
  private current: Attempt | null = null;

  /** `logs` is the path of the log directory on this host. */
  constructor(logs: string, item: string) {
    this.logs = logs;
    this.item = item;
  }

  /** Whether every attempt that is known has ended or is overdue. */
  get isIdle(): boolean {
    return [...this.attempts.values()].every(({ stage }) => stage !== 'open');
  }

  /** Call this for each transaction of the item's shard. */
  note({ incarnation, operations }: Pick<Transaction, 'incarnation' | 'operations'>): void {
    for (const operation of operations) {
      if (!('item' in operation) || operation.item !== this.item) continue;
      const hasRun = 'result' in operation;
      if (hasRun || operation.kind === 'claim')
        this.attemptOf(operation.token, `${incarnation}.ndjson`).hasRun ||= hasRun;
    }
  }

  /**
   * Yields the new log entries. `observation` is the item's state in the ledger, which the caller
   * must have read before this call.
   */
  *read(observation: ItemObservation): Iterable<FollowedEntry> {
    this.search(observation);
    const attempts = [...this.attempts.values()].sort((a, b) => a.token - b.token);
    for (const attempt of attempts) {
      if (attempt.stage === 'ended') continue;
      const isLast = !attempts.some(({ token, started }) => token > attempt.token && started);
      const isOverdue = this.isOverdue(attempt, observation);
      for (const entry of this.entriesOf(attempt, !isOverdue)) {
        // Extend the wait while output keeps arriving, because a cancelled command may write
        // throughout its grace period.
        if (isLast && attempt.overAtMs !== undefined) attempt.overAtMs = observation.nowMs;
        yield entry;
      }
      if (attempt.stage !== 'open') continue;
      if (!this.isOverdue(attempt, observation)) return;
      attempt.stage = 'overdue';
      if (attempt === this.current) yield* this.switchTo(null);
    }
  }

  private attemptOf(token: number, file: string): Attempt {
    const attempt = this.attempts.get(token) ?? {
      token,
      file,
      hasRun: false,
      isLogComplete: false,
      stage: 'open',
    };
    this.attempts.set(token, attempt);
    return attempt;
  }

  /**
   * Finds the start records of new attempts. Normally only the log of the attempt's master is
   * searched. All logs are searched if the follower never saw which master claimed the attempt,
   * which can happen if it loaded the ledger from a snapshot or the item was cancelled.
   */
  private search({ state, alive }: ItemObservation): void {
    const isFirst = this.grants === null;
    if (['leased', 'committing', 'done'].includes(state.phase))
      this.attemptOf(state.grants, `${state.owner}.ndjson`).hasRun ||= state.phase !== 'leased';
    let hasUnknownAttempt = false;
    for (let token = (this.grants ?? 0) + 1; token <= state.grants; token += 1)
      hasUnknownAttempt ||= !this.attempts.has(token);
    this.grants = state.grants;
    const awaited = [...this.attempts.values()]
      .filter(({ started, stage }) => started === undefined && stage === 'open')
      .map(({ file }) => file);
    if (hasUnknownAttempt || awaited.some((file) => !this.logFiles.includes(file)))
      this.logFiles = listLogs(this.logs);
    for (const file of this.logFiles)
      if (hasUnknownAttempt || awaited.includes(file))
        this.searchIn(file, alive.has(incarnationOf(file)));
    if (!isFirst) return;
    // An attempt that its master resumed after rejoining began in that master's earlier log.
    if (state.phase === 'leased' && this.attempts.get(state.grants)?.started === undefined)
      for (const file of this.logFiles) this.searchIn(file, alive.has(incarnationOf(file)));
    for (const attempt of this.attempts.values())
      attempt.isLogComplete = !alive.has(incarnationOf(attempt.file));
  }

  private searchIn(file: string, isAlive: boolean): void {
    const path = `${this.logs}/${file}`;
    const search = this.searches.get(file) ?? new LogTail(path, this.item);
    this.searches.set(file, search);
    for (const { record, offset } of search.read(isAlive))
      if (record.kind === 'start')
        this.attemptOf(record.token, file).started ??= {
          record,
          tail: new LogTail(path, this.item, offset),
        };
  }

  /**
   * Whether to stop waiting for the attempt's end record. Also starts the timeout, the first time
   * that the attempt is seen to be over.
   */
  private isOverdue(
    attempt: Attempt,
    { nowMs, state, alive, isStopped }: ItemObservation,
  ): boolean {
    // A token higher than the ledger's belongs to an attempt that started after the ledger was
    // read.
    const isHeld = attempt.token > state.grants || state.phase === 'leased';
    if (attempt.token >= state.grants && isHeld && !isStopped) return false;
    attempt.overAtMs ??= nowMs;
    const { hasRun, started, file } = attempt;
    const isAlive = alive.has(incarnationOf(file));
    if (attempt.isLogComplete && !isAlive) return true;
    // Wait longer if an end record is likely to arrive: the ledger has a result, or a live master
    // has logged the start.
    const isExpected =
      this.logFiles.includes(file) && (hasRun || (isAlive && started !== undefined));
    const timeoutMs = isExpected
      ? isAlive
        ? LIVE_MASTER_WAIT_MS
        : VISIBILITY_TIMEOUT_MS
      : LOG_WAIT_MS_MIN;
    return nowMs - attempt.overAtMs >= timeoutMs;
  }

  /**
   * Yields the attempt's new entries. With `awaitsPages`, it stops at a log line that has only
   * partly reached the file server, instead of skipping it, and tries that line again next time.
   */
  private *entriesOf(attempt: Attempt, awaitsPages: boolean): Iterable<FollowedEntry> {
    for (const { record } of attempt.started?.tail.read(awaitsPages) ?? []) {
      if (record.token !== attempt.token) continue;
      yield* this.switchTo(attempt);
      if (record.kind === 'start') continue;
      yield entryOf(record);
      if (record.kind !== 'end') continue;
      attempt.stage = 'ended';
      this.current = null;
      return;
    }
  }

  /**
   * Makes `attempt` the one being shown, and yields its header. Null abandons the current attempt,
   * which is reported as unfinished.
   */
  private *switchTo(attempt: Attempt | null): Iterable<FollowedEntry> {
    if (attempt === this.current) return;
    if (attempt === null) yield { kind: 'unfinished' };
    this.current = attempt;
    if (attempt?.started === undefined) return;
    const head = executionEntryOf(attempt.file, attempt.started.record);
    yield attempt.isShown === true ? { ...head, isContinued: true } : head;
    attempt.isShown = true;
  }
}
