/** Reads how a call has ended. src/python/flockstep/_executor/outcome.py describes its last line. */
import { resolve } from 'node:path';
import { withResultSlot } from '../../host/fs/sync-slots.ts';
import { readLastLines } from '../../host/fs/tail.ts';
import { ResultRecords } from '../../jobs/store/records.ts';
import type { EndedItem } from '../../runner/ledger/shard/follower.ts';
import { invariant } from '../../base/errors/assert.ts';
import {
  callOf,
  OUTCOME_BYTES_MAX,
  outcomeFieldsIn,
  versionIn,
  type OutcomeFields,
} from '../../base/records/items/python-call.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { inlineBytesOf, stagedOf, type Result } from '../../base/records/result.ts';
import { plural } from '../../base/strings/words.ts';
import type { PythonFiles, Differences } from '../../jobs/reader/states/python-files.ts';
import { Losses } from '../../jobs/store/lost-results.ts';
import type { Call } from './call.ts';

const RAISED = 1;
/** The worker could not load the call or store its result, so the call is not to blame. */
export const HOST_FAILED = 69;

const STDERR_LINES = 20;
const ID_DIGITS = 12;

/** Why a stored outcome may differ from that of a new run. */
type Doubt = 'code' | 'argv' | 'file' | 'sharing' | 'failure';

export interface Outcome {
  /** '' if the worker has not answered. */
  readonly line: string;
  /** The call has ended during this run. */
  readonly isNew?: true;
  /** For a done call that wrote to standard error: its warnings, or null if that is too long to count. */
  readonly warnings?: number | null;
  /** Why the value is gone. */
  readonly loss?: string;
  readonly doubt?: Doubt;
  /** With the doubt 'file': one that has changed. */
  readonly file?: string;
  /** With the doubt 'code': the files of the function then and now. */
  readonly functions?: readonly [string | null, string];
  readonly failure?: {
    readonly item: string;
    readonly reason: string;
    readonly host: string;
    readonly isCancelled: boolean;
    /** The end of standard error, if the worker has not answered. */
    readonly stderr: string;
  };
}

/** What the files say about an ended call. */
interface Reading {
  readonly token: number;
  readonly record: Result | null | 'unseen';
  /** The end of the stream that tells how the call has ended. Null if this host does not see it. */
  readonly lines: readonly string[] | null;
  readonly fields: OutcomeFields | null;
  readonly differences: Differences;
}

const NO_DIFFERENCES: Differences = { inputs: [], outputs: [] };

const hasAnswer = (record: Result | null): boolean =>
  [0, RAISED, HOST_FAILED].includes(record?.exitStatus ?? -1);

/** The first line of a warning from the module `warnings`, or from `logging` with the level's name. */
const WARNING = /^.*(?::\d+: [A-Z]\w*: |\bWARNING\b)/gm;

const warningsIn = ({ stderr }: Result): number | null =>
  stderr.file !== undefined || stderr.truncated === true
    ? null
    : (inlineBytesOf(stderr).toString().match(WARNING)?.length ?? 0);

const answerIn = (ended: EndedItem, record: Result | null, lines: readonly string[]): Outcome => {
  const line = hasAnswer(record) ? (lines.at(-1) ?? '') : '';
  if (ended.status === 'done')
    return record?.stderr.bytes ? { line, warnings: warningsIn(record) } : { line };
  const { item, state, ending } = ended;
  const failure = {
    item: item.slice(0, ID_DIGITS),
    reason: `${ending?.reason ?? state.reason} (${plural(state.attempts, 'attempt')})`,
    host: ending?.result.host ?? '',
    isCancelled: state.cancelled === true,
    stderr: hasAnswer(record) ? '' : lines.slice(-STDERR_LINES).join('\n'),
  };
  return { line, failure };
};

/** Asks the same `Losses` and `PythonFiles` as `results` and `why`, and adds what only the script knows. */
export class Outcomes {
  private readonly output: string;
  private readonly records: ResultRecords;
  private readonly losses: Losses;
  private readonly files: PythonFiles;
  private stored = new Map<string, Reading>();

  constructor(output: string, files: PythonFiles, records = new ResultRecords(output)) {
    this.output = resolve(output);
    this.records = records;
    this.losses = new Losses(output);
    this.files = files;
  }

  /** For calls that have just ended. Null for each whose record this host does not see yet. */
  async ofNew(
    calls: readonly { readonly ended: EndedItem; readonly call: Call }[],
  ): Promise<(Outcome | null)[]> {
    const items = calls.map(({ ended }) => ended);
    const readings = await this.readAll(items, false);
    return calls.map(({ ended, call }) => {
      const outcome = this.judge(ended, call, readings.get(ended.item) as Reading);
      return outcome && { ...outcome, isNew: true };
    });
  }

  /** Reads what `ofStored` needs for these items, and forgets the others. */
  async readStored(items: readonly EndedItem[]): Promise<void> {
    this.stored = await this.readAll(items, true);
  }

  hasRead({ item, token }: EndedItem): boolean {
    return this.stored.get(item)?.token === token;
  }

  /** Like `ResultRecords.ofAttempt`, but uses what `readStored` has found. */
  readonly ofAttempt: ResultRecords['ofAttempt'] = (attempt, status) => {
    const reading = this.stored.get(attempt.item);
    const record = reading?.token === attempt.token ? reading.record : 'unseen';
    return record === 'unseen' ? this.records.ofAttempt(attempt, status) : record;
  };

  /** For a call that had ended before the script made it. */
  ofStored(ended: EndedItem, call: Call): Outcome | null {
    invariant(this.hasRead(ended), 'a stored outcome is read before its call is added');
    const reading = this.stored.get(ended.item) as Reading;
    const { record, fields } = reading;
    if (record === 'unseen') return null;
    const { phase } = ended.state;
    const isPublished = phase === 'done' || (phase === 'failed' && record !== null);
    const loss = isPublished ? this.losses.ofRecord(record, fields) : null;
    return loss === null ? this.judge(ended, call, reading) : { line: '', loss: loss.reason };
  }

  /**
   * Reads the records that are in their usual place, and leaves the search for the others to the caller.
   * A short record needs no read, because the ledger holds it (`sealed`) until its item is done.
   */
  private async readRecords(
    items: readonly EndedItem[],
    isStored: boolean,
  ): Promise<Map<string, Result>> {
    const { records } = this;
    const found = new Map<string, Result>();
    const take = (read: readonly (Result | null)[]): void => {
      for (const record of read) if (record !== null) found.set(record.item, record);
    };
    const wanted = items.filter(({ state }) => state.sealed === undefined && !state.cancelled);
    const committing = wanted.filter(({ state }) => state.phase === 'committing');
    take(await Promise.all(committing.map((ended) => records.readStaged(ended))));
    if (!isStored && wanted.length > 0) records.expireTables();
    for (const status of ['done', 'failed'] as const) {
      const rest = wanted.filter((ended) => ended.status === status && !found.has(ended.item));
      take(await records.readFinished(rest, status));
    }
    return found;
  }

  private async readAll(
    items: readonly EndedItem[],
    isStored: boolean,
  ): Promise<Map<string, Reading>> {
    const found = await this.readRecords(items, isStored);
    const readings = new Map<string, Reading>();
    const read = async (ended: EndedItem): Promise<void> => {
      const { item, token, status, state } = ended;
      const isFinished = isStored && state.phase === 'done';
      const record =
        found.get(item) ??
        (isFinished ? this.records.ofFinished(ended) : this.records.ofEnded(ended));
      const lines = record === 'unseen' ? null : await this.lastLinesOf(record);
      const isAnswered = record !== 'unseen' && hasAnswer(record);
      const fields = isAnswered ? outcomeFieldsIn(lines?.at(-1) ?? '') : null;
      const differences = fields
        ? await this.files.differences(fields, isStored && status === 'done')
        : NO_DIFFERENCES;
      if (isFinished && record !== 'unseen') await this.losses.prefetch(record, fields);
      readings.set(item, { token, record, lines, fields, differences });
    };
    await Promise.all(items.map(read));
    return readings;
  }

  private async lastLinesOf(record: Result | null): Promise<string[] | null> {
    if (record === null) return [];
    const stream = record[hasAnswer(record) ? 'stdout' : 'stderr'];
    if (!stream.file) return inlineBytesOf(stream).toString().trimEnd().split('\n');
    const { sha256, bytes } = stream.file;
    const read = async (path?: string | Buffer | null): Promise<string[] | null> =>
      typeof path === 'string'
        ? withResultSlot(() => readLastLines(resolve(this.output, path), bytes, OUTCOME_BYTES_MAX))
        : null;
    const published = outputLayout.file(sha256);
    // The file may move from its stage between two reads. The last search also clears a client's cache.
    const lines =
      (await read(published)) ??
      (await read(stagedOf(record).find((file) => file.sha256 === sha256)?.path)) ??
      (await read(published)) ??
      (await read(this.records.contentPath(record, sha256)));
    return lines?.filter((line) => line !== '') ?? null;
  }

  private judge(ended: EndedItem, call: Call, reading: Reading): Outcome | null {
    const { record, lines, fields, differences } = reading;
    if (record === 'unseen' || lines === null) return null;
    const answer = answerIn(ended, record, lines);
    if (fields === null)
      return answer.failure ? answer : { ...answer, loss: 'max_output has cut its output' };
    const outputs = this.files.changedOutputs(ended.item, differences);
    this.files.noteOutputs(fields);
    const stored = callOf(record ?? {});
    if (fields.edited === true || versionIn(ended.item) !== call.version)
      return { ...answer, doubt: 'code', functions: [stored?.function ?? null, call.function] };
    if ((fields.argv ?? call.argv) !== call.argv) return { ...answer, doubt: 'argv' };
    // Version 0.1.0 may not have recorded what pickled arguments share. Those in JSON share nothing.
    const shared = fields.shared ?? (stored?.arguments.startsWith('[') === true ? '' : call.shared);
    if (shared !== call.shared) return { ...answer, doubt: 'sharing' };
    const file = differences.inputs[0] ?? outputs[0];
    return file === undefined ? answer : { ...answer, doubt: 'file', file };
  }
}
