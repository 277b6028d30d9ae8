/**
 * Reads the outcome of a Python call, and checks whether it is still valid. The worker prints the
 * outcome as the last line of standard output; src/python/flockstep/_executor/outcome.py describes
 * the format.
 */
import { resolve } from 'node:path';
import { withResultSlot } from '../../host/fs/sync-slots.ts';
import { readLastLines } from '../../host/fs/tail.ts';
import { ResultRecords } from '../../jobs/store/records.ts';
import type { EndedItem } from '../../runner/ledger/shard/follower.ts';
import { invariant } from '../../base/errors/assert.ts';
import {
  pythonCallOf,
  OUTCOME_BYTES_MAX,
  parseOutcomeFields,
  versionIn,
  type OutcomeFields,
} from '../../base/records/items/python-call.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { inlineBytesOf, stagedFilesOf, type Result } from '../../base/records/result.ts';
import { plural } from '../../base/strings/words.ts';
import type { PythonFiles, Differences } from '../../jobs/reader/states/python-files.ts';
import { TouchedCalls } from '../../jobs/reader/states/touched-calls.ts';
import { Losses } from '../../jobs/store/lost-results.ts';
import type { ExecutorCall } from './call.ts';

/** The exit status of a worker whose function raised an exception. */
export const RAISED = 1;
/**
 * The exit status of a worker that could not load the call or store its result. The function itself
 * did not fail.
 */
export const HOST_FAILED = 69;

const STDERR_LINES = 20;
const ID_DIGITS = 12;

/**
 * Why running the call again might not reproduce its stored outcome:
 * - `code`: the function's code has changed.
 * - `argv`: the script's command-line arguments have changed.
 * - `file`: a file that the call read or wrote has changed.
 * - `sharing`: the arguments are equal, but differ in which parts are the same object.
 * - `failure`: the outcome is a failure from an earlier run.
 */
type Doubt = 'code' | 'argv' | 'file' | 'sharing' | 'failure';

export interface ExecutorOutcome {
  /** The outcome line, or '' if the worker did not print one. */
  readonly line: string;
  /** Set if the call finished during this run. */
  readonly isNew?: true;
  /**
   * For a done call that wrote to standard error: the number of warnings, or null if the output is
   * too long to scan.
   */
  readonly warnings?: number | null;
  /** If the result is lost, the reason. */
  readonly loss?: string;
  /** Set if this option keeps the call from running. */
  readonly withheldBy?: 'only' | 'touch';
  /** Set if the call did not run again because it would have overwritten this edited file. */
  readonly editedOutput?: string;
  readonly doubt?: Doubt;
  /** If `doubt` is 'file': one of the files that changed. */
  readonly file?: string;
  /**
   * If `doubt` is 'code': the names of two pickles of the function, first the version that produced
   * the outcome, then the current one.
   */
  readonly functions?: readonly [string | null, string];
  readonly failure?: {
    readonly item: string;
    readonly reason: string;
    readonly host: string;
    readonly isCancelled: boolean;
    /** The end of standard error, if the worker printed no outcome. */
    readonly stderr: string;
  };
}

export const withoutDoubt = (outcome: ExecutorOutcome): ExecutorOutcome => {
  const { doubt: _doubt, file: _file, functions: _functions, ...rest } = outcome;
  return rest;
};

/** The data read from storage for a finished call. */
interface Reading {
  readonly token: number;
  /**
   * The result record. Null if the attempt produced none, and 'unseen' if one is expected but
   * cannot be found, perhaps because it is not yet visible on this host.
   */
  readonly record: Result | null | 'unseen';
  /**
   * The last lines of stdout, or of stderr if the worker printed no outcome. Null if the file is
   * not visible on this host.
   */
  readonly lines: readonly string[] | null;
  /** The parsed outcome line, or null if there is no valid one. */
  readonly fields: OutcomeFields | null;
  /** The files that the call read or wrote, and that have changed since. */
  readonly differences: Differences;
}

const NO_DIFFERENCES: Differences = { inputs: [], outputs: [] };

/** Whether the worker exited in one of the ways that print an outcome line. */
const hasOutcomeLine = (record: Result | null): boolean =>
  [0, RAISED, HOST_FAILED].includes(record?.exitStatus ?? -1);

/**
 * Matches the first line of a message from Python's `warnings` module, or a `logging` line that
 * contains WARNING.
 */
const WARNING = /^.*(?::\d+: [A-Z]\w*: |\bWARNING\b)/gm;

const countWarnings = ({ stderr }: Result): number | null =>
  stderr.file !== undefined || stderr.truncated === true
    ? null
    : (inlineBytesOf(stderr).toString().match(WARNING)?.length ?? 0);

/** Builds the outcome as the worker reported it, without checking whether it is still valid. */
const reportedOutcomeOf = (
  ended: EndedItem,
  record: Result | null,
  lines: readonly string[],
): ExecutorOutcome => {
  const line = hasOutcomeLine(record) ? (lines.at(-1) ?? '') : '';
  if (ended.status === 'done')
    return record?.stderr.bytes ? { line, warnings: countWarnings(record) } : { line };
  const { item, state, ending } = ended;
  const failure = {
    item: item.slice(0, ID_DIGITS),
    reason: `${ending?.reason ?? state.reason} (${plural(state.attempts, 'attempt')})`,
    host: ending?.result.host ?? '',
    isCancelled: state.cancelled === true,
    stderr: hasOutcomeLine(record) ? '' : lines.slice(-STDERR_LINES).join('\n'),
  };
  return { line, failure };
};

/**
 * Reads and validates outcomes. It uses the same checks for lost results and changed files as
 * `results` and `why`. It also compares the call's code and arguments, which only the running
 * script can supply.
 */
export class Outcomes {
  private readonly output: string;
  private readonly records: ResultRecords;
  private readonly losses: Losses;
  private readonly files: PythonFiles;
  readonly accepted: TouchedCalls;
  private prefetched = new Map<string, Reading>();

  constructor(output: string, files: PythonFiles, records = new ResultRecords(output)) {
    this.output = resolve(output);
    this.records = records;
    this.losses = new Losses(output);
    this.files = files;
    this.accepted = new TouchedCalls(output);
  }

  /**
   * Reads the outcomes of calls that have just finished. An entry is null if its record is not yet
   * visible on this host.
   */
  async readNew(
    calls: readonly { readonly ended: EndedItem; readonly call: ExecutorCall }[],
  ): Promise<(ExecutorOutcome | null)[]> {
    const items = calls.map(({ ended }) => ended);
    const readings = await this.readAll(items, false);
    return calls.map(({ ended, call }) => {
      const reading = readings.get(ended.item) as Reading;
      const outcome = this.evaluate(ended, call, reading);
      this.noteOutputs(reading, outcome);
      return outcome && { ...outcome, isNew: true };
    });
  }

  /**
   * Prefetches the data that `ofStored` needs for these items, replacing any previously prefetched
   * data.
   */
  async prefetchStored(items: readonly EndedItem[]): Promise<void> {
    this.prefetched = await this.readAll(items, true);
  }

  hasPrefetched({ item, token }: EndedItem): boolean {
    return this.prefetched.get(item)?.token === token;
  }

  /**
   * Returns the result record of an attempt. Uses the copy that `prefetchStored` prefetched, if
   * there is one, and otherwise reads it from storage.
   */
  readonly ofAttempt: ResultRecords['ofAttempt'] = (attempt, status) => {
    const reading = this.prefetched.get(attempt.item);
    const record = reading?.token === attempt.token ? reading.record : 'unseen';
    return record === 'unseen' ? this.records.ofAttempt(attempt, status) : record;
  };

  /** Returns the outcome of a call that had already finished before this script submitted it. */
  ofStored(ended: EndedItem, call: ExecutorCall): ExecutorOutcome | null {
    const outcome = this.previewStored(ended, call);
    this.noteOutputs(this.prefetched.get(ended.item) as Reading, outcome);
    return outcome;
  }

  /** Like `ofStored`, but does not count the call's files as written in this run. */
  previewStored(ended: EndedItem, call: ExecutorCall): ExecutorOutcome | null {
    invariant(this.hasPrefetched(ended), 'a stored outcome is read before its call is added');
    const reading = this.prefetched.get(ended.item) as Reading;
    const { record, fields } = reading;
    if (record === 'unseen') return null;
    const { phase } = ended.state;
    const isPublished = phase === 'done' || (phase === 'failed' && record !== null);
    const loss = isPublished ? this.losses.checkRecord(record, fields) : null;
    return loss === null ? this.evaluate(ended, call, reading) : { line: '', loss: loss.reason };
  }

  /** The paths that a prefetched call has written. */
  storedOutputsOf({ item }: EndedItem): string[] {
    const fields = this.prefetched.get(item)?.fields;
    return fields ? this.files.pathsOf(fields, 'outputs') : [];
  }

  /** The paths that a prefetched call has read: all of them, or those that have changed since. */
  inputsOf({ item }: EndedItem, which: 'all' | 'changed'): string[] {
    const { fields, differences = NO_DIFFERENCES } = this.prefetched.get(item) ?? {};
    if (which === 'changed') return differences.inputs.map(({ path }) => path);
    return fields ? this.files.pathsOf(fields, 'inputs') : [];
  }

  /** The paths that the call with this outcome has written. */
  outputsOf({ line }: ExecutorOutcome): string[] {
    const fields = parseOutcomeFields(line);
    return fields ? this.files.pathsOf(fields, 'outputs') : [];
  }

  /**
   * Accepts a stored result as up to date for `call`, and returns the outcome without its doubt.
   * Returns the outcome as it is if the result cannot be accepted. If the call `wasRerun` since,
   * changed output may be what that attempt left, so it is not accepted.
   */
  async accept(
    { item, token }: EndedItem,
    call: ExecutorCall,
    outcome: ExecutorOutcome,
    wasRerun: boolean,
  ): Promise<ExecutorOutcome> {
    const fields = parseOutcomeFields(outcome.line);
    const files = fields && (await this.files.describeChanges(fields));
    if (files === null) return outcome;
    if (wasRerun && files.some(({ kind }) => kind === 'written' || kind === 'filled'))
      return outcome;
    const { version, argv, shared } = call;
    this.accepted.add({ item, token, version, argv, shared, files });
    return withoutDoubt(outcome);
  }

  /**
   * Reads the result records of these items in bulk, keyed by item. The map omits the following
   * items, which `readAll` then looks up individually:
   * - Items whose record is not at its usual location.
   * - Cancelled items.
   * - Items whose record is already in memory. While a result is being committed, the ledger holds
   *   its record in `state.sealed`, if it is small.
   */
  private async readRecords(
    items: readonly EndedItem[],
    isPreexisting: boolean,
  ): Promise<Map<string, Result>> {
    const { records } = this;
    const found = new Map<string, Result>();
    const take = (read: readonly (Result | null)[]): void => {
      for (const record of read) if (record !== null) found.set(record.item, record);
    };
    const wanted = items.filter(({ state }) => state.sealed === undefined && !state.cancelled);
    const committing = wanted.filter(({ state }) => state.phase === 'committing');
    take(await Promise.all(committing.map((ended) => records.readStaged(ended))));
    if (!isPreexisting && wanted.length > 0) records.expireTables();
    for (const status of ['done', 'failed'] as const) {
      const rest = wanted.filter((ended) => ended.status === status && !found.has(ended.item));
      take(await records.readFinished(rest, status));
    }
    return found;
  }

  /**
   * Reads everything needed to evaluate these items, keyed by item. `isPreexisting` is true if they
   * finished before this script submitted them, and false if they have just finished.
   */
  private async readAll(
    items: readonly EndedItem[],
    isPreexisting: boolean,
  ): Promise<Map<string, Reading>> {
    const found = await this.readRecords(items, isPreexisting);
    const readings = new Map<string, Reading>();
    const read = async (ended: EndedItem): Promise<void> => {
      const { item, token, status, state } = ended;
      const isFinished = isPreexisting && state.phase === 'done';
      const record =
        found.get(item) ??
        (isFinished ? this.records.ofFinished(ended) : this.records.ofEnded(ended));
      const lines = record === 'unseen' ? null : await this.lastLinesOf(record);
      const expectsOutcomeLine = record !== 'unseen' && hasOutcomeLine(record);
      const reported = expectsOutcomeLine ? parseOutcomeFields(lines?.at(-1) ?? '') : null;
      const fields = reported && this.accepted.applyTo(reported, ended);
      const differences = fields
        ? await this.files.differences(fields, isPreexisting && status === 'done')
        : NO_DIFFERENCES;
      if (isFinished && record !== 'unseen') await this.losses.prefetch(record, fields);
      readings.set(item, { token, record, lines, fields, differences });
    };
    await Promise.all(items.map(read));
    return readings;
  }

  private noteOutputs({ fields }: Reading, outcome: ExecutorOutcome | null): void {
    if (fields !== null && outcome?.loss === undefined) this.files.noteOutputs(fields);
  }

  private async lastLinesOf(record: Result | null): Promise<string[] | null> {
    if (record === null) return [];
    const stream = record[hasOutcomeLine(record) ? 'stdout' : 'stderr'];
    if (!stream.file) return inlineBytesOf(stream).toString().trimEnd().split('\n');
    const { sha256, bytes } = stream.file;
    const read = async (path?: string | Buffer | null): Promise<string[] | null> =>
      typeof path === 'string'
        ? withResultSlot(() => readLastLines(resolve(this.output, path), bytes, OUTCOME_BYTES_MAX))
        : null;
    const published = outputLayout.file(sha256);
    // A master moves the output file from a private staging directory to its final path
    // (`published`), and may do so between two of these reads. Therefore, try the final path both
    // before and after the staging path. The last attempt also refreshes the NFS client's cache.
    const lines =
      (await read(published)) ??
      (await read(stagedFilesOf(record).find((file) => file.sha256 === sha256)?.path)) ??
      (await read(published)) ??
      (await read(this.records.contentPath(record, sha256)));
    return lines?.filter((line) => line !== '') ?? null;
  }

  /**
   * Returns the outcome, marked with a `loss` or `doubt` if it may no longer be valid for `call`.
   * Returns null if its record or output is not yet visible on this host.
   */
  private evaluate(ended: EndedItem, call: ExecutorCall, reading: Reading): ExecutorOutcome | null {
    const { record, lines, fields, differences } = reading;
    if (record === 'unseen' || lines === null) return null;
    const reported = reportedOutcomeOf(ended, record, lines);
    if (fields === null)
      return reported.failure
        ? reported
        : { ...reported, loss: 'its output was truncated (raise max_output to prevent this)' };
    const outputs = this.files.changedOutputs(ended.item, differences);
    const stored = pythonCallOf(record ?? {});
    const versions = [versionIn(ended.item), this.accepted.versionOf(ended.item)];
    if (fields.edited === true || !versions.includes(call.version))
      return { ...reported, doubt: 'code', functions: [stored?.function ?? null, call.function] };
    if ((fields.argv ?? call.argv) !== call.argv) return { ...reported, doubt: 'argv' };
    // `shared` records which parts of the arguments are the same object (aliasing). Version 0.1.0
    // did not always store it for pickled arguments, so if it is missing, assume that it is
    // unchanged. JSON arguments have no aliasing.
    const shared = fields.shared ?? (stored?.arguments.startsWith('[') === true ? '' : call.shared);
    if (shared !== call.shared) return { ...reported, doubt: 'sharing' };
    const file = differences.inputs[0]?.name ?? outputs[0];
    return file === undefined ? reported : { ...reported, doubt: 'file', file };
  }
}
