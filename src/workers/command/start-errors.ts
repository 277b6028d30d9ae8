/** Says why a command has not started, where the errno alone would mislead. */
import { mkdir } from 'node:fs/promises';
import { errnoOf, messageOf } from '../../records/errors.ts';
import { bytesOfText, escapeRawBytes } from '../../words/bytes.ts';
import type { StartRequest } from './starter.ts';

/** Rejects with a message for the user. */
export const makeWorkingDirectory = async (directory: string): Promise<void> => {
  try {
    await mkdir(bytesOfText(directory), { recursive: true });
  } catch (error) {
    const errno = errnoOf(error);
    if (errno === undefined) throw error;
    const why =
      errno === 'EEXIST'
        ? 'is a file; {//} is the directory of a file'
        : `cannot be made (${errno})`;
    throw new Error(`--workdir ${escapeRawBytes(directory)} ${why}`, { cause: error });
  }
};

export const whyNotStarted = ({ argv: [program = ''] }: StartRequest, error: unknown): string =>
  `${program}: ${errnoOf(error) ?? 'unknown'} (${messageOf(error)})`;
