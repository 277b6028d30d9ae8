/**
 * The two streams of a command: data goes to standard output, messages to standard error.
 *
 * A command whose data was not written completely, here or to a file (`noteWriteFailure`), ends
 * with one line for each cause and a non-zero status (`finishOutput`). A closed pipe is no failure,
 * and neither is a message that could not be written.
 */
import { closeSync, fstatSync } from 'node:fs';
import { Socket } from 'node:net';
import {
  isFlockstepError,
  messageOf,
  storeError,
  ERRORS,
  remedyOf,
  type FlockstepError,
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

const writeFailures = new Set<FlockstepError>();
let hasStoredRequest = false;

/** Makes the command end with this failure, for a caller that has work to finish first. */
export const noteWriteFailure = (failure: FlockstepError): void => void writeFailures.add(failure);

/** A steering command has stored its request, so its exit status must not say that it has not. */
export const noteStoredRequest = (): void => void (hasStoredRequest = true);

/** Standard output or standard error. Nothing is written after a failure, so that the data has no hole. */
export class DataStream {
  /** A write has found that nobody reads the pipe any more. */
  isClosed = false;
  private readonly stream: 'stdout' | 'stderr';
  private readonly name: string;
  private failure: FlockstepError | null = null;
  private isUsed = false;

  constructor(stream: 'stdout' | 'stderr') {
    this.stream = stream;
    this.name = stream === 'stdout' ? 'standard output' : 'standard error';
  }

  /** Resolves when the kernel has all the data. A failure is recorded before it is thrown. */
  write(data: string | Uint8Array): Promise<void> {
    this.isUsed = true;
    return this.checked(() => {
      const stream = streams[this.stream];
      // The reader of a pipe may write to the same terminal.
      if (stream instanceof Socket) endReadingLine();
      if (stream instanceof Socket || stream.fd === undefined)
        return new Promise((resolve, reject) => {
          stream.write(data, (error) => (error ? reject(error) : resolve()));
        });
      // Node's stream for files ignores a short write.
      writeAllAt(stream.fd, typeof data === 'string' ? Buffer.from(data) : data, null);
      return Promise.resolve();
    });
  }

  /** As `write`, but a terminal that Ctrl-S has stopped does not block the event loop. */
  writeInBackground(bytes: Uint8Array): Promise<void> {
    const { isTTY, fd } = streams[this.stream];
    if (!isTTY || fd === undefined) return this.write(bytes);
    return this.checked(() => writeAll(fd, bytes));
  }

  /** A file system may report a failed write only now. */
  sync(): Promise<void> {
    return this.checked(async () => {
      const file = this.writtenFile();
      if (file !== null) await syncData(file);
    });
  }

  close(): Promise<void> {
    return this.checked(async () => {
      await this.sync();
      const file = this.writtenFile();
      if (file !== null) closeSync(file);
    });
  }

  /** The descriptor, if data went to a regular file. */
  private writtenFile(): number | null {
    const { fd } = streams[this.stream];
    return this.isUsed && fd !== undefined && fstatSync(fd).isFile() ? fd : null;
  }

  private async checked(operation: () => Promise<void>): Promise<void> {
    if (this.failure !== null) throw this.failure;
    try {
      await operation();
    } catch (error) {
      this.isClosed ||= isClosedPipe(error);
      if (isClosedPipe(error)) return;
      this.failure ??= storeError('write to', this.name, error);
      noteWriteFailure(this.failure);
      throw this.failure;
    }
  }
}

export const DATA = { stdout: new DataStream('stdout'), stderr: new DataStream('stderr') };

/** Rejects if standard output cannot be written, which ends the command. */
export const printData = (text: string | Uint8Array): Promise<void> => DATA.stdout.write(text);
/** One object as one line. */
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
/** For a command that continues if standard output cannot be written, and fails at its end. */
export const printJsonOrNoteFailure = (value: object): Promise<void> =>
  printJson(value).catch(noteWriteFailure);

export const printMessage = (text: string | Uint8Array): Promise<void> =>
  new Promise((resolve) => {
    if (typeof text === 'string' && text.endsWith('\n')) eraseReadingLine();
    else endReadingLine();
    streams.stderr.write(text, () => resolve());
  });

/** The first step of every command. It forgets the failures of an earlier command in this process. */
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

/** Undefined unless the stream is a terminal that knows its width. One that does not reports 0. */
export const terminalColumns = (stream: 'stdout' | 'stderr'): number | undefined =>
  (streams[stream].isTTY && streams[stream].columns) || undefined;

/** Prints one line on standard error, after the name of the program. */
export const printNotice = (text: string): Promise<void> => printMessage(`flockstep: ${text}\n`);

/** For what a user should know about a command that goes on. */
export const printWarning = (text: string): void => void printNotice(`warning: ${printable(text)}`);

/** One line: what happened, what to do, and the code to look up. `command` is as for `remedyOf`. */
export const errorLine = (error: FlockstepError, command?: string): string => {
  const message = printable(error.message).replace(/\.$/, '');
  const { remedy } = error.details;
  const advice = typeof remedy === 'string' ? printable(remedy) : remedyOf(error.code, command);
  return `flockstep: ${message}. ${advice} [${error.code}]`;
};

/** The error line, wrapped to the width of a terminal, with a final newline. */
export const errorText = (
  error: FlockstepError,
  command?: string,
  columns: number | undefined = terminalColumns('stderr'),
): string => `${wrap(errorLine(error, command), (columns ?? Infinity) - 1).join('\n')}\n`;

/** Reports a write failure early, because the job may continue for days. */
export const failureWarning = ({ message }: FlockstepError): string =>
  `flockstep: warning: ${printable(message)}; the job continues\n`;

/** Prints any failure as one line, unless `finishOutput` will, and returns its exit status. */
export const reportFailure = async (error: unknown, command?: string): Promise<number> => {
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

interface Ending {
  readonly exitCode: number;
  readonly error: { readonly code: string; readonly message: string } | null;
}

/** A report with the exit status that the write failures so far give to the command. */
export const withWriteFailures = <T extends Ending>(report: T): T => {
  let worst = report;
  for (const { exitCode, code, message } of writeFailures)
    if (mostSevere([worst.exitCode, exitCode]) !== worst.exitCode)
      worst = { ...worst, exitCode, error: { code, message } };
  return worst;
};

/** The last step of every command: closes standard output, prints the write failures, gives the status. */
export const finishOutput = async (exitCode: number): Promise<number> => {
  endReadingLine();
  await DATA.stdout.close().catch(noteWriteFailure);
  for (const failure of writeFailures) await printMessage(errorText(failure));
  const status = withWriteFailures({ exitCode, error: null }).exitCode;
  return hasStoredRequest && status === ERRORS.E_NO_SPACE.exitCode ? 1 : status;
};
