/** Finds the last line of a command's output, and a failure's message, in its published result. */
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { lastLine } from '../../../base/strings/error-text.ts';
import { messageBeforeBacktrace } from '../../../base/strings/failure-message.ts';
import { valuesOf } from '../../../base/records/items/values.ts';
import {
  MARKER_BYTES_MAX,
  TAIL_BYTES_MAX,
  lastLineOfCut,
  lastLineOfTail,
  tailOf,
} from '../../../base/records/output-cut.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { openForReading } from '../../../host/fs/open.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import {
  lastLineOfResult,
  summaryStreamOf,
  inlineBytesOf,
  type ContentName,
  type Result,
} from '../../../base/records/result.ts';
import { fieldsOf } from '../results/fields.ts';
import type { ResultField } from '../results/item-result.ts';
import { readResultFile } from '../../store/published.ts';
import { readTables } from '../../store/table-index.ts';
import { isStreamIntact } from '../../store/damage.ts';
import { readRetainedLines, type RetainedLine } from '../../store/freed.ts';
import { attemptKey } from '../../store/short-keys.ts';
import { unlessUnreachableSync } from '../../../host/fs/presence.ts';

/** Enough to hold the tail of a truncated stream, and the marker that precedes that tail. */
const TAIL_BYTES = TAIL_BYTES_MAX + MARKER_BYTES_MAX;

/** The maximum length of a last line that is parsed for JSON fields. */
const OBJECT_BYTES_MAX = 1024 * 1024;

interface StreamEnd {
  readonly bytes: Uint8Array;
  /** True if `bytes` is the whole stream rather than just its tail. */
  readonly isAll: boolean;
}

/** Reads only the end of the file. Null if it cannot be opened. */
const readFileEnd = (path: string, bytesMax: number): StreamEnd | null => {
  const descriptor = unlessUnreachableSync(path, () =>
    openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW),
  );
  if (descriptor === null) return null;
  try {
    const bytes = Buffer.alloc(bytesMax);
    const from = Math.max(0, fstatSync(descriptor).size - bytesMax);
    const read = readSync(descriptor, bytes, 0, bytesMax, from);
    return { bytes: bytes.subarray(0, read), isAll: from === 0 };
  } finally {
    closeSync(descriptor);
  }
};

/** Reads the last `bytesMax` bytes of the stored file with this digest. */
type ReadEnd = (sha256: string, bytesMax: number) => StreamEnd;

/** `isUntruncated` is false if the command's output was truncated before it was stored. */
const lastLineIn = ({ bytes, isAll }: StreamEnd, isUntruncated: boolean): string => {
  if (!isUntruncated) return lastLineOfCut(bytes);
  return isAll ? lastLine(Buffer.from(bytes).toString('utf8')) : lastLineOfTail(bytes);
};

/** The complete last line; null if it may have started before `bytes`. */
const wholeLineOf = ({ bytes, isAll }: StreamEnd): string | null => {
  const text = Buffer.from(bytes).toString('utf8').trimEnd();
  return isAll || /[\r\n]/.test(text) ? lastLine(text, Infinity) : null;
};

/** Like `wholeLineOf`, for the stored bytes of a truncated stream. */
const wholeLineOfTruncated = (kept: Uint8Array): string | null =>
  wholeLineOf({ bytes: tailOf(kept) ?? new Uint8Array(), isAll: false });

/** The complete last line of standard output; null if it was truncated or is too long. */
const wholeLastLine = (readEnd: ReadEnd, { stdout }: Result): string | null => {
  const { file, sha256, truncated } = stdout;
  if (file === undefined) {
    const bytes = inlineBytesOf(stdout);
    return truncated ? wholeLineOfTruncated(bytes) : wholeLineOf({ bytes, isAll: true });
  }
  const end = readEnd(file.sha256, TAIL_BYTES);
  // If the file's digest differs from the stream's, the file holds a truncated copy.
  if (file.sha256 !== sha256) return wholeLineOfTruncated(end.bytes);
  return wholeLineOf(end) ?? wholeLineOf(readEnd(file.sha256, OBJECT_BYTES_MAX));
};

/**
 * Reads a result's last line from its record or, if the output is long, from the end of the
 * separate file that holds it.
 */
export class LastLines {
  /** Whether any line was reported as empty because its file could not be read. */
  hasMissedFile = false;
  private readonly root: string;
  private readonly readsFiles: boolean;
  private readonly readsFields: boolean;
  /** The stream file that was most recently verified as intact, to avoid checking it again. */
  private checked: ContentName | undefined;
  /**
   * The last lines that `gc` preserved when it freed their files, by attempt. Loaded on first use.
   */
  private retainedLines: Map<string, RetainedLine> | undefined;

  private readonly readEnd: ReadEnd = (sha256, bytesMax) => {
    const end = readFileEnd(join(this.root, outputLayout.file(sha256)), bytesMax);
    this.hasMissedFile ||= end === null;
    return end ?? { bytes: new Uint8Array(), isAll: true };
  };

  /**
   * `root` is the output directory. Without `readsFiles`, `of` uses only the record and opens no
   * file. Without `readsFields`, `fieldsOf` returns no fields.
   */
  constructor(root: string, readsFiles = true, readsFields = false) {
    this.root = root;
    this.readsFiles = readsFiles;
    this.readsFields = readsFields;
  }

  /**
   * The last line as displayed: of standard error if the attempt failed and wrote any, and
   * otherwise of standard output.
   */
  of(result: Result): string {
    const { file, sha256 } = summaryStreamOf(result);
    if (!this.readsFiles || file === undefined) return lastLineOfResult(result);
    if (!this.isFileIntact(result, file)) return this.retainedLineOf(result)[0];
    return lastLineIn(this.readEnd(file.sha256, TAIL_BYTES), file.sha256 === sha256);
  }

  /**
   * A failed command's error message: the message before its backtrace, if there is one, or else
   * its last line.
   */
  messageOf(result: Result): string {
    const stream = summaryStreamOf(result);
    const { file, sha256, truncated = false } = stream;
    const isInFile = file !== undefined && this.isFileIntact(result, file);
    const kept = isInFile ? this.readEnd(file.sha256, TAIL_BYTES).bytes : inlineBytesOf(stream);
    const isTruncated = isInFile ? file.sha256 !== sha256 : truncated;
    const end = (isTruncated ? tailOf(kept) : kept) ?? new Uint8Array();
    return messageBeforeBacktrace(Buffer.from(end).toString('utf8')) ?? this.of(result);
  }

  fieldsOf(result: Result): readonly ResultField[] {
    return this.readsFields ? fieldsOf(this.fullLastLineOf(result) ?? '') : [];
  }

  /**
   * Returns the last line to preserve before `gc` frees the file that holds a long stdout.
   * Undefined if there is no such file.
   */
  lineToRetain(result: Result): RetainedLine | undefined {
    const { file } = result.stdout;
    if (file === undefined || !this.isFileIntact(result, file)) return undefined;
    const uncut = this.fullLastLineOf(result);
    return [this.of(result), uncut !== null && fieldsOf(uncut).length > 0 ? uncut : null];
  }

  /** The complete last line of standard output; null if it is not available. */
  fullLastLineOf(result: Result): string | null {
    const { file } = result.stdout;
    const isGone = file !== undefined && !this.isFileIntact(result, file);
    return isGone ? this.retainedLineOf(result)[1] : wholeLastLine(this.readEnd, result);
  }

  private isFileIntact(result: Result, file: ContentName): boolean {
    if (file !== this.checked && !isStreamIntact(this.root, result, file)) return false;
    this.checked = file;
    return true;
  }

  private retainedLineOf(result: Result): RetainedLine {
    const kept = (this.retainedLines ??= readRetainedLines(openForReading(this.root))).get(
      attemptKey(result),
    );
    this.hasMissedFile ||= kept === undefined;
    return kept ?? ['', null];
  }
}

interface Failures {
  readonly output: string;
  readonly epoch: string;
  readonly items: readonly string[];
}

const recordsOf = function* ({ output, epoch, items }: Failures): Generator<Result> {
  const directory = openForReading(output);
  const missing = new Set(items);
  for (const item of items) {
    const result = readResultFile(directory, outputLayout.failure(item));
    if (result === null) continue;
    missing.delete(item);
    yield result;
  }
  if (missing.size === 0) return;
  for (const { result } of readTables(directory, epoch, 'failures'))
    if (missing.has(result.item)) yield result;
};

export interface FailureMessage {
  readonly message: string;
  /** The item's column values, which may appear in the message. */
  readonly values: readonly string[];
}

/** The messages of failed items, by item. Omits items without output or a readable record. */
export const failureMessages = (failures: Failures): ReadonlyMap<string, FailureMessage> => {
  const messages = new Map<string, FailureMessage>();
  // Ignore read errors, because the final report must be printed even without these messages.
  unlessFailing(() => {
    const reader = new LastLines(failures.output);
    for (const record of recordsOf(failures)) {
      const values = valuesOf(record.parameters ?? []).map(({ value }) => value);
      messages.set(record.item, { message: reader.messageOf(record), values });
    }
  });
  return messages;
};
