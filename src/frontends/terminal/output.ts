/**
 * Handles the CLI's output: data goes to standard output, and messages to standard error.
 *
 * If any data could not be written, either here or to a file (`recordWriteFailure`), `finishOutput`
 * prints one line per cause and returns a non-zero status. A closed pipe does not count as a
 * failure, and neither does a message that could not be written.
 */
import { closeSync, fstatSync } from 'node:fs';
import { Socket } from 'node:net';
import {
  isFlockstepError,
  messageOf,
  storeError,
  ERRORS,
  remedyOf,
  FlockstepError,
  wrapFileError,
} from '../../base/errors/errors.ts';
import { writeAllAt } from '../../host/fs/durable.ts';
import { isClosedPipe, syncData, writeAll } from '../../host/fs/user-files.ts';
import { jsonText, wrap } from '../../display/text/format.ts';
import { printable } from '../../base/strings/words.ts';
import { mostSevere } from './exit-statuses.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { endReadingLine, eraseReadingLine } from './reading-line.ts';
import { setStreams, streams, type Streams } from './streams.ts';
import { withSourcePositions } from '../../host/process/stack-traces.ts';

const UNREAD_MS = 10_000;

const writeFailures = new Set<FlockstepError>();
let hasStoredRequest = false;

/**
 * Records a failure to report when the command exits, so that the caller can finish its work first.
 */
export const recordWriteFailure = (failure: FlockstepError): void =>
  void writeFailures.add(failure);

/**
 * Records that a request such as `stop` has been stored in the job. If printing the confirmation
 * then fails because the disk is full, `finishOutput` returns status 1 instead of the usual 75.
 * Status 75 would tell the caller that nothing was stored, and that the command must be repeated.
 */
export const noteStoredRequest = (): void => void (hasStoredRequest = true);

/**
 * Standard output or standard error. Nothing more is written after a failure, so the data may be
 * truncated but never has a gap.
 */
export class DataStream {
  /** Set once a write finds that the pipe has no reader. */
  isClosed = false;
  /** Set once `giveUpIfUnread` has ended a write. */
  isUnread = false;
  /** Fails the write that is waiting for the reader, if there is one. */
  private failWrite: ((error: Error) => void) | null = null;
  private readonly stream: 'stdout' | 'stderr';
  private readonly name: string;
  private failure: FlockstepError | null = null;
  private hasWritten = false;

  constructor(stream: 'stdout' | 'stderr') {
    this.stream = stream;
    this.name = stream === 'stdout' ? 'standard output' : 'standard error';
  }

  /** Resolves when the kernel has all the data. A failure is recorded before it is thrown. */
  write(data: string | Uint8Array): Promise<void> {
    this.hasWritten = true;
    return this.runUnlessFailed(() => {
      const stream = streams[this.stream];
      // Remove the progress line, because the process reading the pipe may write to the same
      // terminal.
      if (stream instanceof Socket) endReadingLine();
      if (stream instanceof Socket || stream.fd === undefined)
        return new Promise<void>((resolve, reject) => {
          this.failWrite = reject;
          stream.write(data, (error) => (error ? reject(error) : resolve()));
        }).finally(() => (this.failWrite = null));
      // Write directly, because Node's stream for files ignores short writes.
      writeAllAt(stream.fd, typeof data === 'string' ? Buffer.from(data) : data, null);
      return Promise.resolve();
    });
  }

  /** Like `write`, but does not block the event loop if the terminal is paused with Ctrl-S. */
  writeInBackground(bytes: Uint8Array): Promise<void> {
    const { isTTY, fd } = streams[this.stream];
    if (!isTTY || fd === undefined) return this.write(bytes);
    return this.runUnlessFailed(() => writeAll(fd, bytes));
  }

  /** From now on, fails a write that waits for the reader through a whole interval. */
  giveUpIfUnread(): void {
    let waiting = this.failWrite;
    const check = (): void => {
      if (waiting !== null && waiting === this.failWrite) {
        this.isUnread = true;
        const message = `nothing is reading ${this.name}, so the rest was not printed`;
        waiting(new FlockstepError('E_INTERRUPTED', message, { details: { remedy: null } }));
      }
      waiting = this.failWrite;
    };
    setInterval(check, UNREAD_MS).unref();
  }

  /** Flushes a regular file to disk. Some file systems report write errors only at this point. */
  sync(): Promise<void> {
    return this.runUnlessFailed(async () => {
      const file = this.writtenFile();
      if (file !== null) await syncData(file);
    });
  }

  close(): Promise<void> {
    return this.runUnlessFailed(async () => {
      await this.sync();
      const file = this.writtenFile();
      if (file !== null) closeSync(file);
    });
  }

  /** The descriptor, if data went to a regular file. */
  private writtenFile(): number | null {
    const { fd } = streams[this.stream];
    return this.hasWritten && fd !== undefined && fstatSync(fd).isFile() ? fd : null;
  }

  /**
   * Runs a write operation, and records and throws its failure. A closed pipe only sets `isClosed`.
   * After a failure, throws it again without running the operation.
   */
  private async runUnlessFailed(operation: () => Promise<void>): Promise<void> {
    if (this.failure !== null) throw this.failure;
    try {
      await operation();
    } catch (error) {
      this.isClosed ||= isClosedPipe(error);
      if (isClosedPipe(error)) return;
      this.failure ??= storeError('write to', this.name, error);
      recordWriteFailure(this.failure);
      throw this.failure;
    }
  }
}

export const DATA = { stdout: new DataStream('stdout'), stderr: new DataStream('stderr') };

/** Rejects if standard output cannot be written, which ends the command. */
export const printData = (text: string | Uint8Array): Promise<void> => DATA.stdout.write(text);
/** Prints an object as one line of JSON. */
export const printJson = (value: object): Promise<void> => printData(`${jsonText(value)}\n`);
/** Prints a command's record as JSON or as text. Resolves to its exit status. */
export const printRecord = async <T extends { readonly exitCode: number }>(
  record: T,
  { json = false }: Pick<FlagValues, 'json'>,
  textOf: (record: T) => string,
): Promise<number> => {
  await (json ? printJson(record) : printData(textOf(record)));
  return record.exitCode;
};
/** Like `printJson`, but a write failure is deferred until the command exits. */
export const printJsonDeferringFailure = (value: object): Promise<void> =>
  printJson(value).catch(recordWriteFailure);

/** Writes to standard error, after clearing any progress line. Write errors are ignored. */
export const printMessage = (text: string | Uint8Array): Promise<void> =>
  new Promise((resolve) => {
    if (typeof text === 'string' && text.endsWith('\n')) eraseReadingLine();
    else endReadingLine();
    streams.stderr.write(text, () => resolve());
    // Both streams may lead into the same pipe.
    if (DATA.stdout.isUnread || DATA.stderr.isUnread) resolve();
  });

/**
 * The first step of every command. Clears any failures left by an earlier command in this process.
 */
export const beginOutput = (given: Streams): void => {
  setStreams(given);
  writeFailures.clear();
  hasStoredRequest = false;
  for (const name of ['stdout', 'stderr'] as const) {
    DATA[name] = new DataStream(name);
    // A closed pipe must not end a master that has work to finish.
    given[name].on('error', () => {});
  }
};

/**
 * The terminal's width. Undefined if the stream is not a terminal, or reports an unknown width as
 * 0.
 */
export const terminalColumns = (stream: 'stdout' | 'stderr'): number | undefined =>
  (streams[stream].isTTY && streams[stream].columns) || undefined;

/** Prints one line on standard error, prefixed with the program's name. */
export const printNotice = (text: string): Promise<void> => printMessage(`flockstep: ${text}\n`);

/** Prints a non-fatal warning on standard error. */
export const printWarning = (text: string): void => void printNotice(`warning: ${printable(text)}`);

/**
 * Formats an error as one line: the message, the advice and the error code. `command` is the
 * subcommand, which the advice may refer to.
 */
export const errorLine = (error: FlockstepError, command?: string): string => {
  const message = printable(error.message);
  const sentence = /[.?]$/.test(message) ? message : `${message}.`;
  const { remedies = [], remedy = remedies.length > 0 ? null : remedyOf(error.code, command) } =
    error.details;
  return `flockstep: ${sentence}${remedy === null ? '' : ` ${printable(remedy)}`} [${error.code}]`;
};

/** The error line, wrapped to the width of a terminal, then its commands and a final newline. */
export const errorText = (
  error: FlockstepError,
  command?: string,
  columns: number | undefined = terminalColumns('stderr'),
): string =>
  [
    ...wrap(errorLine(error, command), (columns ?? Infinity) - 1),
    ...(error.details.remedies ?? []).map((line) => `  ${printable(line)}`),
    '',
  ].join('\n');

/**
 * Formats an immediate warning about a write failure. The error itself is reported only at exit,
 * which may be days later.
 */
export const failureWarning = ({ message }: FlockstepError): string =>
  'flockstep: warning: the job continues, but some output that you requested could not be ' +
  `written: ${printable(message)}\n`;

/**
 * Prints an error and returns its exit status. A recorded write failure is not printed here,
 * because `finishOutput` prints it.
 */
export const reportFailure = async (thrown: unknown, command?: string): Promise<number> => {
  const error = wrapFileError(thrown);
  if (isFlockstepError(error)) {
    if (!writeFailures.has(error)) await printMessage(errorText(error, command));
    return error.exitCode;
  }
  const stack =
    error instanceof Error && error.stack !== undefined
      ? `\n${withSourcePositions(error.stack)}`
      : '';
  const { exitCode } = ERRORS.E_INVARIANT;
  await printMessage(`flockstep: unexpected: ${messageOf(error)} [E_INVARIANT]${stack}\n`);
  return exitCode;
};

interface ExitOutcome {
  readonly exitCode: number;
  readonly error: { readonly code: string; readonly message: string } | null;
}

/**
 * Applies the write failures recorded so far to a report, if they are more severe than its own exit
 * status.
 */
export const withWriteFailures = <T extends ExitOutcome>(report: T): T => {
  let worst = report;
  for (const { exitCode, code, message } of writeFailures)
    if (mostSevere([worst.exitCode, exitCode]) !== worst.exitCode)
      worst = { ...worst, exitCode, error: { code, message } };
  return worst;
};

/**
 * The last step of every command: closes standard output, prints any write failures, and returns
 * the final exit status.
 */
export const finishOutput = async (exitCode: number): Promise<number> => {
  endReadingLine();
  await DATA.stdout.close().catch(recordWriteFailure);
  for (const failure of writeFailures) await printMessage(errorText(failure));
  const status = withWriteFailures({ exitCode, error: null }).exitCode;
  return hasStoredRequest && status === ERRORS.E_NO_SPACE.exitCode ? 1 : status;
};
