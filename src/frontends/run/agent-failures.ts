/**
 * Writes the failed attempts of an agent's client program to the master's log, so that `logs` shows
 * their tracebacks. Write errors are ignored, because the full text of an item's last failure is
 * also stored in its result record.
 */
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Assignment, AttemptListener, CommandResult } from '../../base/ports/workers.ts';
import type { LogRecord } from '../../base/records/generated/log-record.ts';
import { contentDigest } from '../../base/records/content.ts';
import { layout } from '../../base/records/layout.ts';
import { LogWriter } from '../../host/workers/log-writer.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** Output is split into chunks of this size, to stay below the size limit of a log record. */
const PART_BYTES = 48 * 1024;

/** The attempt's standard error or, if that is empty, the failure message that the program gave. */
const failureTextOf = ({
  failed,
  stderr,
  stderrBase64 = '',
  stderrTailBase64 = '',
}: CommandResult): Buffer => {
  if (stderr.bytes === 0) return Buffer.from(failed === undefined ? '' : `${failed}\n`);
  const rest = stderr.truncated
    ? [Buffer.from('\n[...]\n'), Buffer.from(stderrTailBase64, 'base64')]
    : [];
  return Buffer.concat([Buffer.from(stderrBase64, 'base64'), ...rest]);
};

/** Returns the size and digest of a stream that is logged in full. */
const summarizeStream = (bytes: Buffer): CommandResult['stderr'] => ({
  bytes: bytes.length,
  sha256: contentDigest(bytes),
  truncated: false,
});

function* recordsOf({ name = null }: Assignment, result: CommandResult): Generator<LogRecord> {
  const { item, token, worker, durationMs: at, timedOut } = result;
  const schema = 'flockstep-log-v1';
  const attempt = { item, token, worker };
  const text = failureTextOf(result);
  yield { schema, kind: 'start', ...attempt, name, startedAt: Date.now() - at, host: hostname() };
  for (let start = 0; start < text.length; start += PART_BYTES) {
    const base64 = text.toString('base64', start, start + PART_BYTES);
    yield { schema, kind: 'output', ...attempt, stream: 'stderr', at, base64 };
  }
  // A program can fail an item without giving an exit status. Log status 1, so that the attempt
  // does not appear successful.
  const outcome = { exitStatus: result.exitStatus || 1, signal: null, timedOut, startError: null };
  yield {
    schema,
    kind: 'end',
    ...attempt,
    at,
    ...outcome,
    stdout: summarizeStream(Buffer.alloc(0)),
    stderr: summarizeStream(text),
  };
}

export const createFailureLog = (dir: string): AttemptListener & { close(): Promise<void> } => {
  let path = '';
  let writer: LogWriter | null = null;
  return {
    begin: async ({ epoch, incarnation }) => {
      path = join(dir, layout.log(epoch, incarnation));
    },
    commandEnded: (assignment, result) => {
      if (result.failed === undefined && !result.timedOut && !result.exitStatus) return;
      writer ??= new LogWriter(path, () => undefined);
      for (const record of recordsOf(assignment, result)) writer.append(record);
    },
    settled: () => {},
    close: async () => writer?.close().catch(ignoreFailure),
  };
};
