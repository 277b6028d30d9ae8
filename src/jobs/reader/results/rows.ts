/**
 * Builds one item's row for `readResults`. The item's result record is read only if the ledger
 * lacks the information. A record is either a separate file or a line in a table file shared by
 * many results.
 */
import { join } from 'node:path';
import type { CompletionRecord } from '../../../runner/ledger/completions.ts';
import { lossesAlone } from '../../../runner/ledger/rules/lease.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import type { EndedItem } from '../../../runner/ledger/shard/follower.ts';
import { ADOPTED, type ItemState } from '../../../base/records/items/item.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import { summaryStreamOf, type Result } from '../../../base/records/result.ts';
import { LastLines } from '../logs/last-lines.ts';
import type { ItemResult, ResultField, ResultsOptions } from './item-result.ts';
import { NOT_MEASURED } from './measures.ts';
import { ResultRecords } from '../../store/records.ts';
import { timeLimitText, memoryLimitText } from '../../../base/records/items/failure-reasons.ts';
import { exists } from '../../../host/fs/file-stamp.ts';

interface ItemFacts {
  readonly status: ItemResult['status'];
  readonly path: string | null;
  readonly state?: ItemState;
  /**
   * The ledger's summary of the last attempt. `last` is its last line of output or its error
   * message.
   */
  readonly ending?: Pick<CompletionRecord, 'result' | 'reason' | 'last'> | undefined;
  /** Host of the master that holds the lease. */
  readonly host?: string | undefined;
  /** Current selection of the item's shard. */
  readonly selection?: number;
  readonly fields?: readonly ResultField[];
}

/**
 * Whether the item failed without running, because no host has the memory that its next attempt
 * needs.
 */
const hasOutgrownHosts = (state: ItemState | undefined): boolean =>
  state?.phase === 'failed' &&
  state.exhausted?.memory !== undefined &&
  (state.cancelled ?? state.losses ?? state.unseenBy) === undefined;

/**
 * Returns the `reason` of a done item that was stopped at a limit or marked as done by --touch, and
 * otherwise ''. If the item was killed for its memory use but has no recorded `memoryBytes`, the
 * job is an exploration, and the limit was --memory-limit.
 */
const limitTextOf = ({ cause, resources = {} }: CompletionRecord['result']): string => {
  const { timeoutMs = 0, memoryBytes } = resources;
  if (cause === ADOPTED) return 'adopted by --touch';
  if (cause === 'timeout') return timeLimitText(timeoutMs);
  if (cause !== 'memory') return '';
  return memoryBytes === undefined
    ? 'exceeded its memory (--memory-limit)'
    : memoryLimitText(memoryBytes);
};

export const buildResultRow = (
  item: string,
  { status, path, state, ending, host, selection = 0, fields = [] }: ItemFacts,
): ItemResult => {
  const attempt = ending?.result;
  const executedAttempt = attempt?.cause === ADOPTED ? undefined : attempt;
  const limitReason = status === 'done' && attempt !== undefined ? limitTextOf(attempt) : '';
  return {
    item,
    content: state?.content ?? attempt?.content ?? item,
    name: state?.name ?? attempt?.name ?? null,
    origin: (state?.byName === true ? undefined : state?.origin) ?? attempt?.origin ?? null,
    current: state === undefined || isSelected(state, selection),
    superseded: false,
    parameters: state?.parameters ?? attempt?.parameters ?? [],
    status,
    reason: status === 'failed' ? (ending?.reason ?? state?.reason ?? '') : limitReason,
    exitStatus: attempt?.exitStatus ?? null,
    signal: attempt?.signal ?? null,
    timedOut: attempt?.timedOut ?? false,
    cause: attempt?.cause ?? (attempt === undefined && hasOutgrownHosts(state) ? 'memory' : null),
    memoryPerItemBytes: attempt?.resources?.memoryBytes ?? null,
    timeoutMs: attempt?.resources?.timeoutMs ?? null,
    finding: attempt?.finding ?? null,
    startedAt: executedAttempt?.startedAt ?? null,
    durationMs: executedAttempt?.durationMs ?? null,
    ...NOT_MEASURED,
    ...attempt?.usage,
    attempts: attempt?.attempts ?? null,
    host: attempt?.host ?? host ?? null,
    worker: attempt?.worker ?? null,
    stdoutBytes: executedAttempt?.stdout.bytes ?? null,
    stderrBytes: executedAttempt?.stderr.bytes ?? null,
    lastLine: ending?.last ?? '',
    ...(fields.length === 0 ? {} : { fields }),
    path,
  };
};

/** Builds a row from the ledger alone. `path` is null. */
export const endedResult = ({ item, status, state, ending, isCurrent }: EndedItem): ItemResult =>
  buildResultRow(item, { status, state, ending, path: null, selection: isCurrent ? 0 : Infinity });

/**
 * Whether the record has no output or files. Such a record is appended to a table file only to
 * supersede the item's older records there.
 */
const isEmpty = (record: Result | null): boolean =>
  record !== null &&
  record.stdout.bytes + record.files.length === 0 &&
  (record.finding ?? record.directories) === undefined;

/**
 * Whether the item has output whose last line the ledger does not supply. For a failed item, the
 * ledger stores the error message instead.
 */
const lacksLastLine = ({ status, ending }: EndedItem): boolean => {
  if (ending === undefined) return false;
  const { stdout, stderr } = ending.result;
  return status === 'done'
    ? stdout.bytes > 0 && ending.last === undefined
    : stdout.bytes + stderr.bytes > 0;
};

/**
 * Whether the last line may be a JSON object. The ledger's copy of the line is truncated, but if it
 * does not start with `{`, the record need not be read.
 */
const mayHaveFields = ({ status, ending }: EndedItem): boolean => {
  const isText = status === 'done' && /^\s*[^\s{]/.test(ending?.last ?? '');
  return !isText && ending?.result.stdout.bytes !== 0;
};

/**
 * Provides access to an attempt's result record. `table` is set if the record is in a table file.
 * `read` loads the record at most once.
 */
interface RecordSource {
  readonly table: string | undefined;
  readonly read: () => Result | null;
}

export class ResultRows {
  readonly records: ResultRecords;
  /**
   * The kinds of data that are missing from at least one row, because an option was off or a file
   * was not visible.
   */
  readonly omitted = new Set<'lastLines' | 'fields' | 'record'>();
  readonly #options: ResultsOptions;
  readonly #lastLines: LastLines;

  constructor(options: Pick<ResultsOptions, 'output' | 'lastLines' | 'fields'>) {
    this.#options = options;
    this.records = new ResultRecords(options.output);
    this.#lastLines = new LastLines(options.output, options.lastLines, options.fields);
  }

  /**
   * Builds the row of an item that may have just finished. `records` caches the positions of the
   * records in the table files, so those files are reread if the item is not in that cache.
   */
  of(ended: EndedItem): ItemResult {
    if (this.records.linesOf(ended, ended.status).length === 0) this.records.expireTables();
    return this.#rowOf(ended, true);
  }

  /**
   * Builds a row using the cached index of the table files. The item must have finished before that
   * index was last invalidated with `records.expireTables()`.
   */
  ofIndexed(ended: EndedItem): ItemResult {
    return this.#rowOf(ended, ended.state.phase === 'committing');
  }

  /** Fetches the records that `ofIndexed` is about to read. */
  prefetch(items: readonly EndedItem[]): Promise<void> {
    const { lastLines = true, fields = false } = this.#options;
    return this.records.prefetch(
      items,
      (ended) => (lastLines && lacksLastLine(ended)) || (fields && mayHaveFields(ended)),
    );
  }

  /**
   * With `isThorough`, a record that is not in its published place is also looked for in the
   * attempt's staging directory and in `history/`.
   */
  #rowOf(ended: EndedItem, isThorough: boolean): ItemResult {
    let record: ReturnType<ResultRecords['ofEnded']> | undefined;
    const source: RecordSource = {
      table: this.records.linesOf(ended, ended.status)[0]?.path,
      read: () => {
        if (record === undefined) record = this.records.ofEnded(ended, isThorough);
        if (record === 'unseen') this.omitted.add('record');
        return record === 'unseen' ? null : record;
      },
    };
    const path = this.#pathOf(ended, source);
    const row = endedResult(ended);
    const lastLine = path === null ? row.lastLine : this.#lastLineOf(ended, source);
    const fields = path === null ? [] : this.#fieldsOf(ended, source);
    const lacksCompletion = ended.status === 'done' && ended.ending === undefined;
    if (lacksCompletion || this.#lastLines.hasMissedFile) this.omitted.add('record');
    Object.assign(row, { lastLine, path });
    return this.#options.fields === true ? { fields, ...row } : row;
  }

  #pathOf(
    { item, status, state, ending }: EndedItem,
    { table, read }: RecordSource,
  ): string | null {
    const { stdout, stderr } = ending?.result ?? {};
    if (status === 'done') {
      if (state.record === '') return null;
      if (table === undefined) return outputLayout.result(item);
      return (stdout?.bytes ?? 0) === 0 && isEmpty(read()) ? null : table;
    }
    const failure = table ?? outputLayout.failure(item);
    // An item that failed because its masters kept dying has a failure record, even though none of
    // its attempts finished.
    if (ending === undefined) return (lossesAlone(state) ?? 0) > 0 ? failure : null;
    if (stdout?.bytes !== 0 || stderr?.bytes !== 0) return failure;
    // The ledger does not record whether a failed command produced files.
    const hasFiles =
      table === undefined ? exists(join(this.#options.output, failure)) : !isEmpty(read());
    return hasFiles ? failure : null;
  }

  /**
   * Returns the last line of the item's output. For a failed item, the ledger stores the error
   * message instead, so the line is read from the result record if possible. The two can differ:
   *
   * - If the output ends in a backtrace, the message is the line before it.
   * - In storage formats 1 and 2, the message may come from the start of truncated output.
   */
  #lastLineOf(ended: EndedItem, { table, read }: RecordSource): string {
    const ledgerLine = ended.ending?.last;
    const isKnown = !lacksLastLine(ended);
    if (!isKnown && this.#options.lastLines === false) this.omitted.add('lastLines');
    const mayRead = this.#options.lastLines !== false || table !== undefined;
    const record = !isKnown && mayRead ? read() : null;
    if (record === null) return ledgerLine ?? '';
    const isTruncated = summaryStreamOf(record).truncated === true;
    return this.#lastLines.of(record) || (isTruncated ? '' : (ledgerLine ?? ''));
  }

  #fieldsOf(ended: EndedItem, { read }: RecordSource): readonly ResultField[] {
    if (!mayHaveFields(ended)) return [];
    if (this.#options.fields !== true) this.omitted.add('fields');
    const record = this.#options.fields === true ? read() : null;
    return record === null ? [] : this.#lastLines.fieldsOf(record);
  }
}
