/** Tells scripts and binaries from data files. */
import { constants } from 'node:fs';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { pooledInputCalls } from '../../fs/input-calls.ts';
import { ELF_MAGIC } from '../../process/locate-program.ts';
import { unlessUnreachable } from '../../fs/presence.ts';
import { withOpened } from '../../fs/read.ts';

export const SCRIPT_EXTENSION =
  /\.(?:sh|bash|zsh|py|r|pl|rb|[cm]?[jt]s|jl|lua|awk|tcl|php|jar|m)$/i;

/**
 * Returns the first bytes of a file, or '' if it is out of reach. The read is asynchronous, because
 * a data file may first have to be recalled from tape.
 */
export const readMagicBytes = async (path: string): Promise<string> => {
  const head = Buffer.alloc(ELF_MAGIC.length);
  const read = (descriptor: number): Promise<number> => pooledInputCalls.read(descriptor, head, 0);
  const count = await unlessUnreachable(path, () =>
    withOpened(pooledInputCalls, bytesOfText(path), constants.O_RDONLY, read),
  );
  return head.toString('latin1', 0, count ?? 0);
};
