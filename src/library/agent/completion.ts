/**
 * Converts the outcome that an agent's client program reports for an item into a `CommandResult`,
 * as if a command had run. The output is stored in full.
 */
import type { CommandResult, OutputSpool, StreamDigest } from '../../base/ports/workers.ts';
import { contentDigest } from '../../base/records/content.ts';
import { boundedText } from '../../base/errors/errors.ts';
import { spoolErrnoOf } from '../../base/errors/file-failure.ts';
import { RESULT_TAIL_BYTES, STDOUT_KEPT_BYTES } from '../../base/records/limits.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { REASON_CHARACTERS_MAX, withoutMiddle } from '../../coordinator/wire/reasons.ts';
import type { AgentRequestOf } from '../../coordinator/wire/messages.ts';

/** Writes a file at a path on this host, creating its parent directories. */
export type WriteFile = (path: string, bytes: Uint8Array) => void;

export const decodeTextOrBase64 = (text = '', base64?: string): Buffer =>
  base64 === undefined ? Buffer.from(text, 'utf8') : Buffer.from(base64, 'base64');

export const streamDigestOf = (bytes: Uint8Array): StreamDigest => ({
  bytes: bytes.length,
  sha256: contentDigest(bytes),
  truncated: bytes.length > STDOUT_KEPT_BYTES,
});

/**
 * Saves standard output and standard error to files if they are too long to fit in the result
 * record. If a write fails, returns `spoolErrno`, which prevents the result from being published.
 */
const spoolStreams = (
  streams: Readonly<Record<'stdout' | 'stderr', Buffer>>,
  { directory }: OutputSpool,
  write: WriteFile,
): Pick<CommandResult, 'spooled' | 'spoolErrno'> => {
  const spool = (name: keyof typeof streams): number | null => {
    if (streams[name].length <= STDOUT_KEPT_BYTES) return null;
    write(`${directory}/${name}`, streams[name]);
    return streams[name].length;
  };
  try {
    return { spooled: { stdout: spool('stdout'), stderr: spool('stderr') } };
  } catch (error) {
    ignoreFailure(error);
    return { spoolErrno: spoolErrnoOf(error) };
  }
};

export const resultOfCompletion = (
  completion: AgentRequestOf<'complete'>,
  spool: OutputSpool | undefined,
  write: WriteFile,
): Partial<CommandResult> => {
  const { exitStatus = 0, failed } = completion;
  const stdout = decodeTextOrBase64(completion.stdout, completion.stdoutBase64);
  const reason = withoutMiddle(failed ?? '', REASON_CHARACTERS_MAX);
  // The ledger stores a failure reason as one short line. To preserve a longer reason, such as a
  // traceback, use it as standard error, unless the program supplied its own.
  const details = boundedText(reason) === failed ? '' : failed;
  const stderr = Buffer.from(completion.stderr ?? details ?? '');
  return {
    exitStatus,
    stdout: streamDigestOf(stdout),
    stderr: streamDigestOf(stderr),
    stdoutBase64: stdout.toString('base64', 0, STDOUT_KEPT_BYTES),
    stderrBase64: stderr.toString('base64', 0, STDOUT_KEPT_BYTES),
    stdoutTailBase64: stdout.subarray(-RESULT_TAIL_BYTES).toString('base64'),
    stderrTailBase64: stderr.subarray(-RESULT_TAIL_BYTES).toString('base64'),
    ...(spool && spoolStreams({ stdout, stderr }, spool, write)),
    ...(failed === undefined ? {} : { failed: reason }),
  };
};
