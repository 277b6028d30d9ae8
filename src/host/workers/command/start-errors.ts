/** Explains why a command failed to start, in cases where the errno alone would be misleading. */
import { locateProgram, ELF_MAGIC } from '../../process/locate-program.ts';
import { errnoOf, messageOf } from '../../../base/errors/errors.ts';
import { bytesOfText, escapeRawBytes, textOfBytes } from '../../../base/strings/bytes.ts';
import { readHead } from '../../fs/tail.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import type { StartRequest } from './starter.ts';
import { makeDirectories } from '../../process/make-directories.ts';

/** Creates the `--workdir` directory. On failure, rejects with a message for the user. */
export const createWorkingDirectory = async (directory: string): Promise<void> => {
  try {
    await makeDirectories(bytesOfText(directory));
  } catch (error) {
    const errno = errnoOf(error);
    if (errno === undefined) throw error;
    const why =
      errno === 'EEXIST'
        ? 'is a file; {//} is the directory of a file'
        : `cannot be created (${errno})`;
    throw new Error(`--workdir ${escapeRawBytes(directory)} ${why}`, { cause: error });
  }
};

/** The kernel reads at most this many bytes of a script's `#!` line. */
const FIRST_LINE_BYTES = 256;

/**
 * If the program exists, ENOENT means that its interpreter or dynamic loader is missing. Returns
 * the explanation, or null.
 */
const explainMissingInterpreter = (file: string): string | null => {
  const head = unlessFailing(() => readHead(bytesOfText(file), FIRST_LINE_BYTES));
  if (head === null) return null;
  const text = textOfBytes(head);
  if (text.startsWith(ELF_MAGIC)) return 'it was built for another system, whose loader is missing';
  const interpreter = /^#![ \t]*([^ \t\n]+)/.exec(text)?.[1];
  if (interpreter === undefined) return null;
  return interpreter.endsWith('\r')
    ? 'it has Windows line endings; convert it with dos2unix'
    : `its first line names the interpreter ${escapeRawBytes(interpreter)}, which is missing`;
};

export const describeStartFailure = ({ argv, common }: StartRequest, error: unknown): string => {
  const [program = ''] = argv;
  const errno = errnoOf(error);
  const file = errno === 'ENOENT' ? locateProgram(program, common['PATH']).file : null;
  return `${program}: ${errno ?? 'unknown'} (${(file && explainMissingInterpreter(file)) ?? messageOf(error)})`;
};
