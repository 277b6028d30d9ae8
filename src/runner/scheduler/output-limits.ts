/** Decides how much of a command's output is stored. Standard output is cut only on request. */
import type { CommandResult, OutputSpool } from '../../base/ports/workers.ts';
import { STREAM_BYTES_MAX_DEFAULT, WHOLE_STDOUT_BYTES_MAX } from '../../base/records/limits.ts';
import { sizeText } from '../../base/strings/words.ts';
import type { TaskOptions } from './options.ts';

type Options = Pick<TaskOptions, 'outputBytesMax' | 'explore'>;

/** An exploration's results are its findings, so the output of its target may be cut. */
const needsWholeStdout = ({ outputBytesMax, explore }: Options): boolean =>
  (outputBytesMax ?? explore) === undefined;

export const streamLimitOf = ({ outputBytesMax }: Options): number =>
  outputBytesMax ?? STREAM_BYTES_MAX_DEFAULT;

export const spoolLimitsOf = (options: Options): Omit<OutputSpool, 'directory'> => ({
  bytesMax: streamLimitOf(options),
  ...(needsWholeStdout(options) && { stdoutBytesMax: WHOLE_STDOUT_BYTES_MAX }),
});

/** Returns why the attempt has failed if it printed more than can be stored whole, or null. */
export const overlongOutputOf = (
  { stdout }: Pick<CommandResult, 'stdout'>,
  options: Options,
): string | null =>
  needsWholeStdout(options) && stdout.bytes > WHOLE_STDOUT_BYTES_MAX
    ? `its standard output exceeds ${sizeText(WHOLE_STDOUT_BYTES_MAX)}; write it to {out}, ` +
      'or set the limit with --max-output'
    : null;
