/**
 * Reads the tail of a master's event log ("notes") and command log for `why`, to find the running
 * commands and the outcomes of recent ones.
 */
import { lastLinesOf } from '../../../host/fs/tail.ts';
import { printable } from '../../../base/strings/words.ts';
import { isLogRecord, type LogRecord } from '../../../base/records/generated/log-record.ts';
import { isNote, type Note } from '../../../base/records/generated/note.ts';
import { layout } from '../../../base/records/layout.ts';
import { lastLine } from '../../../base/strings/error-text.ts';
import { parseJson } from '../../../base/strings/json.ts';
import { mergeOutages, type JobOutage } from '../rules/outages.ts';
import type { SharedDirectory } from '../../../base/ports/directory.ts';

const NOTES_TAIL_BYTES = 64 * 1024;
const LOG_TAIL_BYTES = 1024 * 1024;
const DURATIONS_MAX = 200;

type EndRecord = Extract<LogRecord, { kind: 'end' }>;

export interface RunningCommand {
  readonly item: string;
  readonly token: number;
  /**
   * Null if the start record precedes the part of the log that was read. `atLeastMs` is then a
   * lower bound on the running time.
   */
  readonly startedAt: number | null;
  readonly atLeastMs: number;
}

export interface RecentCommands {
  readonly running: readonly RunningCommand[];
  /** How long the most recently ended commands ran, in milliseconds. */
  readonly durations: readonly number[];
  /** How the last command failed; null if it did not. */
  readonly lastFailure: string | null;
}

/** Skips a line that is damaged, or whose master died while writing it. */
const recordsIn = <T>(lines: readonly string[], is: (value: unknown) => value is T): T[] =>
  lines.map(parseJson).filter((value) => is(value));

interface Job {
  /** The coordination directory. */
  readonly root: string;
  readonly epoch: string;
}

const readNotes = (path: string): Note[] => recordsIn(lastLinesOf(path, NOTES_TAIL_BYTES), isNote);

export const readMasterNotes = ({ root, epoch }: Job, incarnation: string): Note[] =>
  readNotes(`${root}/${layout.notes(epoch, incarnation)}`);

/** The outages of all runs of a job, oldest first. */
export const readOutages = (directory: SharedDirectory, epoch: string): JobOutage[] =>
  mergeOutages(
    (directory.listFresh(layout.logs(epoch)) ?? [])
      .filter((name) => name.endsWith('.outages'))
      .map((name) => readNotes(directory.hostPath(`${layout.logs(epoch)}/${name}`))),
  );

const describeFailure = (end: EndRecord | undefined, lastError: string): string | null => {
  if (end === undefined) return null;
  if (end.startError !== null) return printable(end.startError);
  if (end.exitStatus === 0) return null;
  const how = end.signal ?? `exit status ${end.exitStatus}`;
  return printable(lastError === '' ? how : `${how}: ${lastError}`);
};

/**
 * Reads the command log of the master whose ID is `incarnation`. In a log record, `at` is the time
 * in milliseconds since the command started.
 */
export const readRecentCommands = ({ root, epoch }: Job, incarnation: string): RecentCommands => {
  const path = `${root}/${layout.log(epoch, incarnation)}`;
  const running = new Map<string, RunningCommand>();
  const ends: EndRecord[] = [];
  const lastErrors = new Map<string, string>();
  for (const record of recordsIn(lastLinesOf(path, LOG_TAIL_BYTES), isLogRecord)) {
    const { item, token } = record;
    const key = `${item}-${token}`;
    if (record.kind === 'start')
      running.set(key, { item, token, startedAt: record.startedAt, atLeastMs: 0 });
    else if (record.kind === 'output') {
      const { startedAt = null } = running.get(key) ?? {};
      running.set(key, { item, token, startedAt, atLeastMs: record.at });
      if (record.stream === 'stderr' && 'text' in record)
        lastErrors.set(key, lastLine(record.text, Infinity));
      else if (record.stream === 'stderr') lastErrors.delete(key);
    } else {
      running.delete(key);
      ends.push(record);
    }
  }
  const last = ends.at(-1);
  return {
    running: [...running.values()],
    durations: ends.slice(-DURATIONS_MAX).map(({ at }) => at),
    lastFailure: describeFailure(last, lastErrors.get(`${last?.item}-${last?.token}`) ?? ''),
  };
};
