/**
 * Stores the arguments with which a submitted job's masters will start, so that commands such as
 * `add` can read them while the job is still queued.
 */
import { readFileSync } from 'node:fs';
import { withStoreError } from '../../base/errors/errors.ts';
import { bytesOfText, textOfBytes } from '../../base/strings/bytes.ts';
import { splitWords } from '../../base/strings/words.ts';
import { STORED_INPUT_BYTES_MAX } from './stored-inputs.ts';
import { existsInFreshListing, type StoredSubmission } from './submission.ts';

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
 * Recovers the arguments from the batch script, for releases that predate `--with` and stored only
 * the script. The script has one line per option and one for the command. Options that contain
 * control characters are omitted, and command arguments that contain them remain escaped.
 */
export const parseLegacyScriptArguments = (script: string): string[] =>
  script
    .split('\n')
    .filter((line) => line.startsWith('  --') || line.startsWith("  '--"))
    .map((line) => line.slice(0, line.lastIndexOf(line.endsWith('&') ? ' <' : ' \\')))
    .flatMap((line) => splitWords(line) ?? []);

export const readStoredArguments = (submission: StoredSubmission): string[] => {
  const { directory } = submission;
  const path = submission.path('arguments');
  if (!existsInFreshListing(directory, path))
    return parseLegacyScriptArguments(readText(submission.script));
  return readText(directory.hostPath(path)).split('\0').slice(0, -1);
};
