/** Reads how a call has ended. src/python/flockstep/_outcome.py describes its last line. */
import { lastLinesOf } from '../fs/tail.ts';
import { ResultRecords } from '../job/results/records.ts';
import type { EndedItem } from '../ledger/shard/follower.ts';
import {
  callOf,
  OUTCOME_BYTES_MAX,
  outcomeFieldsIn,
  versionIn,
} from '../records/items/python-call.ts';
import { inlineBytesOf, type Result } from '../records/result.ts';
import { plural } from '../words/words.ts';
import type { CallFiles } from '../job/store/call-files.ts';
import { Losses } from '../job/store/losses.ts';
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

const lastLines = (
  records: ResultRecords,
  record: Result,
  stream: 'stdout' | 'stderr',
): string[] => {
  const { file } = record[stream];
  if (!file) return inlineBytesOf(record[stream]).toString().trimEnd().split('\n');
  const path = records.contentPath(record, file.sha256);
  return path === null ? [] : lastLinesOf(path, OUTCOME_BYTES_MAX).filter((line) => line !== '');
};

/** Null while this host does not see the call's output. */
const answerIn = (
  records: ResultRecords,
  ended: EndedItem,
  record: Result | null,
): Outcome | null => {
  const { item, status, state, ending } = ended;
  const hasAnswer = [0, RAISED, HOST_FAILED].includes(record?.exitStatus ?? -1);
  const lines =
    record === null ? [''] : lastLines(records, record, hasAnswer ? 'stdout' : 'stderr');
  if (lines.length === 0) return null;
  const line = hasAnswer ? (lines.at(-1) ?? '') : '';
  if (status === 'done') return { line };
  const failure = {
    item: item.slice(0, ID_DIGITS),
    reason: `${ending?.reason ?? state.reason} (${plural(state.attempts, 'attempt')})`,
    host: ending?.result.host ?? '',
    isCancelled: state.cancelled === true,
    stderr: hasAnswer ? '' : lines.slice(-STDERR_LINES).join('\n'),
  };
  return { line, failure };
};

/** Asks the same `Losses` and `CallFiles` as `results` and `why`, and adds what only the script knows. */
export class Outcomes {
  private readonly records: ResultRecords;
  private readonly losses: Losses;
  private readonly files: CallFiles;
  private ahead = new Map<string, Result>();

  constructor(output: string, files: CallFiles, records = new ResultRecords(output)) {
    this.records = records;
    this.losses = new Losses(output);
    this.files = files;
  }

  /** For a call that has just ended. Null while this host does not see its record. */
  ofNew(ended: EndedItem, call: Call): Outcome | null {
    const record = this.records.ofEnded(ended);
    return record === 'unseen' ? null : this.judge(ended, call, record, false);
  }

  /** Spares `ofStored` its blocking reads for these items, until the next call. */
  async readAhead(items: readonly EndedItem[]): Promise<void> {
    const done = items.filter(({ state }) => state.phase === 'done');
    const records = (await this.records.readFinished(done)).filter((record) => record !== null);
    await this.files.compareAhead(records);
    this.ahead = new Map(records.map((record) => [record.item, record]));
  }

  private ofFinished(ended: EndedItem): Result | null {
    const record = this.ahead.get(ended.item);
    return record?.token === ended.token ? record : this.records.ofFinished(ended);
  }

  /** For a call that had ended before the script made it. */
  ofStored(ended: EndedItem, call: Call): Outcome | null {
    const { phase } = ended.state;
    const record = phase === 'done' ? this.ofFinished(ended) : this.records.ofEnded(ended);
    if (record === 'unseen') return null;
    const isPublished = phase === 'done' || (phase === 'failed' && record !== null);
    const loss = isPublished ? this.losses.ofRecord(record) : null;
    if (loss !== null) return { line: '', loss: loss.reason };
    return this.judge(ended, call, record, ended.status === 'done');
  }

  private judge(
    ended: EndedItem,
    call: Call,
    record: Result | null,
    checksOutputs: boolean,
  ): Outcome | null {
    const answer = answerIn(this.records, ended, record);
    if (answer === null) return null;
    const fields = outcomeFieldsIn(answer.line);
    if (fields === null)
      return answer.failure ? answer : { ...answer, loss: 'max_output has cut its output' };
    const outputs = checksOutputs ? this.files.changedOutputs(ended.item, fields) : [];
    this.files.noteOutputs(fields);
    const stored = callOf(record ?? {});
    if (fields.edited === true || versionIn(ended.item) !== call.version)
      return { ...answer, doubt: 'code', functions: [stored?.function ?? null, call.function] };
    if ((fields.argv ?? call.argv) !== call.argv) return { ...answer, doubt: 'argv' };
    // An older release has not recorded what pickled arguments share. Those in JSON share nothing.
    const shared = fields.shared ?? (stored?.arguments.startsWith('[') === true ? '' : call.shared);
    if (shared !== call.shared) return { ...answer, doubt: 'sharing' };
    const file = this.files.changedInputs(fields)[0] ?? outputs[0];
    return file === undefined ? answer : { ...answer, doubt: 'file', file };
  }
}
