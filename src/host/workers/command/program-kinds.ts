/** Tells scripts and binaries from data files. */
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { pooledInputCalls } from '../../fs/input-calls.ts';
import { ELF_MAGIC } from '../../process/locate-program.ts';

export const SCRIPT_EXTENSION =
  /\.(?:sh|bash|zsh|py|r|pl|rb|[cm]?[jt]s|jl|lua|awk|tcl|php|jar|m)$/i;

/**
 * Returns the first bytes of a file, or '' if it cannot be read. The read is asynchronous, because
 * a data file may first have to be recalled from tape.
 */
export const readMagicBytes = async (path: string): Promise<string> => {
  const head = Buffer.alloc(ELF_MAGIC.length);
  try {
    const descriptor = await pooledInputCalls.open(bytesOfText(path), 'r');
    try {
      await pooledInputCalls.read(descriptor, head, 0);
    } finally {
      await pooledInputCalls.close(descriptor);
    }
  } catch (error) {
    ignoreFailure(error);
    return '';
  }
  return head.toString('latin1');
};
