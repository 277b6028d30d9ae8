/**
 * Reads command output that is too long to be stored in the log. The log then holds only references
 * (byte ranges) to a separate file. While the command runs, that file is in the attempt's staging
 * directory. Afterwards it is in `files/` or, if the attempt has no result record, next to the log.
 */
import { join } from 'node:path';
import { hashFileOrThrow } from '../../../host/fs/content.ts';
import { existsNow } from '../../../host/fs/file-stamp.ts';
import { readFilePart } from '../../../host/fs/read.ts';
import { layout } from '../../../base/records/layout.ts';
import { failedStreamName, outputLayout } from '../../../base/records/output-layout.ts';
import { stageLayouts } from '../../../base/records/legacy/stages.ts';
import { ResultRecords } from '../../store/records.ts';
import type { LogEntry } from './log-reader.ts';

const READ_BYTES = 64 * 1024;

type Reference = Extract<LogEntry, { kind: 'reference' }>;
type Output = Extract<LogEntry, { kind: 'output' }>;

interface LoggedJob {
  readonly directory: string;
  readonly epoch: string;
  /** Null if the output directory is unknown. */
  readonly output: string | null;
}

/** Reads one attempt's stdout or stderr sequentially, from wherever its file currently is. */
class LongStream {
  private readonly job: LoggedJob;
  private latestReference: Reference;
  /** The offset of the next byte to read. */
  private position: number;
  /** The file that the last bytes came from. */
  private path: string | null = null;
  /**
   * The stream's path in `files/`, or null if that file is missing or damaged. Undefined until the
   * attempt's result record is found.
   */
  private stored: string | null | undefined;
  private records: ResultRecords | undefined;

  constructor(job: LoggedJob, first: Reference) {
    this.job = job;
    this.latestReference = first;
    this.position = first.offset;
  }

  /**
   * Yields the output up to the end of `reference`. The file may lag behind the log, so this
   * includes any bytes that earlier calls could not read yet.
   */
  async *readUpTo(reference = this.latestReference): AsyncIterable<Output> {
    this.latestReference = reference;
    const { stream, at, offset, length } = reference;
    while (this.position < offset + length) {
      const bytes = await this.read(Math.min(READ_BYTES, offset + length - this.position));
      if (bytes === null) return;
      this.position += bytes.length;
      yield { kind: 'output', stream, at, bytes };
    }
  }

  private async read(length: number): Promise<Buffer | null> {
    for await (const path of this.candidatePaths()) {
      const bytes = path === null ? null : readFilePart(path, this.position, length);
      if (bytes === null || bytes.length === 0) continue;
      this.path = path;
      return Buffer.from(bytes);
    }
    return null;
  }

  /**
   * Yields the stream's possible locations in the order in which it moves through them, so that a
   * concurrent move cannot hide it.
   */
  private async *candidatePaths(): AsyncIterable<string | null> {
    const { directory, epoch, output } = this.job;
    const { item, token, stream } = this.latestReference;
    yield this.path;
    if (output !== null)
      for (const stages of stageLayouts(epoch))
        yield join(output, stages.stream(item, token, stream));
    yield join(directory, layout.logs(epoch), failedStreamName(item, token, stream));
    // The output directory may be gone if the logs are in a separate coordination directory.
    if (output !== null && existsNow(output)) yield await this.findStoredFile(output);
  }

  /** Null if the file is missing or damaged. */
  private async findStoredFile(output: string): Promise<string | null> {
    if (this.stored !== undefined) return this.stored;
    const { item, token, stream } = this.latestReference;
    const attempt = { epoch: this.job.epoch, item, token };
    const records = (this.records ??= new ResultRecords(output));
    const record = records.ofAttempt(attempt) ?? records.ofAttempt(attempt, 'failed');
    const file = record?.[stream].file;
    if (file === undefined) return null;
    const path = join(output, outputLayout.file(file.sha256));
    const found = await hashFileOrThrow(path, { maxBytes: file.bytes });
    this.stored = found.kind === 'content' && found.sha256 === file.sha256 ? path : null;
    return this.stored;
  }
}

/** After each reference entry, yields the output that it refers to, if that is still stored. */
export async function* withLongOutput<Entry extends LogEntry>(
  entries: Iterable<Entry> | AsyncIterable<Entry>,
  job: LoggedJob,
): AsyncIterable<Entry | Output> {
  const streams = new Map<Reference['stream'], LongStream>();
  for await (const entry of entries) {
    if (entry.kind === 'execution') streams.clear();
    if (entry.kind === 'end') for (const stream of streams.values()) yield* stream.readUpTo();
    yield entry;
    if (entry.kind !== 'reference') continue;
    const stream = streams.get(entry.stream) ?? new LongStream(job, entry);
    streams.set(entry.stream, stream);
    yield* stream.readUpTo(entry);
  }
}
