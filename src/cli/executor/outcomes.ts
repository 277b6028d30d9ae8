/** Reads how a call has ended. src/python/flockstep/_outcome.py describes its last line. */
import { join } from 'node:path';
import { lastLinesOf } from '../../fs/tail.ts';
import { namedFileNow } from '../../inputs/named-files.ts';
import type { ResultRecords } from '../../job/results/records.ts';
import type { EndedItem } from '../../ledger/shard/follower.ts';
import { inlineBytesOf, type Result } from '../../records/result.ts';
import { plural } from '../../words/words.ts';
import { PYTHON_FOLDER } from './hold.ts';

const RAISED = 1;
/** The worker could not load the call or store its result, so the call is not to blame. */
export const HOST_FAILED = 69;

const TAIL_BYTES = 256 * 1024;
const STDERR_LINES = 20;
const ID_DIGITS = 12;

/** Why a stored outcome may differ from that of a new run. */
export type Doubt = 'code' | 'file' | 'failure';

export interface Outcome {
  /** '' if the worker has not answered. */
  readonly line: string;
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
  return path === null ? [] : lastLinesOf(path, TAIL_BYTES).filter((line) => line !== '');
};

/** Null while this host does not see the record. */
export const outcomeOf = (records: ResultRecords, ended: EndedItem): Outcome | null => {
  const { item, status, state, ending } = ended;
  const record = records.ofEnded(ended);
  if (record === 'unseen') return null;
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

interface Fields {
  readonly pickle?: string;
  /** A module was edited between the call's submission and its run. */
  readonly edited?: boolean;
  /** The path of each file that an argument names, with its size and time. */
  readonly files?: readonly (readonly [string, string])[];
}

/** Null if the line was cut. */
const fieldsIn = (line: string): Fields | null => {
  try {
    return JSON.parse(line) as Fields | null;
  } catch {
    return null;
  }
};

/** Whether the value is gone: its line was cut, or its file was removed. */
export const isLost = (output: string, { line }: Outcome): boolean => {
  const fields = fieldsIn(line);
  if (fields?.pickle?.startsWith('@') !== true) return fields === null;
  return namedFileNow(join(output, PYTHON_FOLDER, fields.pickle.slice(1))) === null;
};

/** What the call has used in another version than the present one. */
export const changeSince = ({ line }: Outcome): 'code' | 'file' | undefined => {
  const { edited = false, files = [] } = fieldsIn(line) ?? {};
  if (edited) return 'code';
  const isChanged = ([path, stamp]: readonly [string, string]): boolean => {
    const now = namedFileNow(path);
    return now !== null && `${now.bytes} ${now.modifiedNs}` !== stamp;
  };
  return files.some(isChanged) ? 'file' : undefined;
};
