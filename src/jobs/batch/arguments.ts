/** The arguments of a submission's masters, for the commands that steer the job while it is queued. */
import { readFileSync } from 'node:fs';
import { withStoreError } from '../../base/errors/errors.ts';
import { bytesOfText, textOfBytes } from '../../base/strings/bytes.ts';
import { splitWords } from '../../base/strings/words.ts';
import { STORED_INPUT_BYTES_MAX } from './stored-inputs.ts';
import { isListed, type StoredSubmission } from './submission.ts';

export const storeArguments = async (
  submission: StoredSubmission,
  words: readonly string[],
): Promise<void> => {
  const bytes = bytesOfText(words.map((word) => `${word}\0`).join(''));
  const options = { maxBytes: STORED_INPUT_BYTES_MAX };
  await submission.directory.createOnce(submission.path('arguments'), bytes, options);
};

const readText = (path: string): string =>
  withStoreError('read', path, () => textOfBytes(readFileSync(path)));

/**
 * Releases that predate `--with` stored only the script, with a line for each option and one for the
 * command. An option with control characters is left out, and such a word of the command stays escaped.
 */
export const argumentsOfReleasedScript = (script: string): string[] =>
  script
    .split('\n')
    .filter((line) => line.startsWith('  --') || line.startsWith("  '--"))
    .map((line) => line.slice(0, line.lastIndexOf(line.endsWith('&') ? ' <' : ' \\')))
    .flatMap((line) => splitWords(line) ?? []);

export const storedArguments = (submission: StoredSubmission): string[] => {
  const { directory } = submission;
  const path = submission.path('arguments');
  if (!isListed(directory, path)) return argumentsOfReleasedScript(readText(submission.script));
  return readText(directory.hostPath(path)).split('\0').slice(0, -1);
};
