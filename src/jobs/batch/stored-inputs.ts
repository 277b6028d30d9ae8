/**
 * Stores copies of the input lists and tables that `flockstep submit` has checked, so that the
 * batch jobs later read the same content. They are saved as submissions/<n>/inputs/<sha256>, where
 * <n> numbers the job's submissions.
 *
 * The batch script refers to a copy by both <n> and digest, because a later submission may reuse
 * the script and must still find the original copies.
 */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { readRegularFile } from '../../host/fs/read.ts';
import type { Copies } from '../../host/inputs/copies.ts';
import { FlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import type { Submission } from '../../base/records/record-kinds.ts';

export const STORED_INPUT_BYTES_MAX = 2 ** 30;

export interface CheckedInput {
  /** The file name as given on the command line. '-' is standard input. */
  readonly name: string;
  readonly sha256: string;
  readonly content: Buffer;
}

export const checkedInput = (name: string, content: Buffer): CheckedInput => ({
  name,
  sha256: hash('sha256', content),
  content,
});

const inputsDirectoryOf = (submission: number): string => `${layout.submission(submission)}/inputs`;

/** Stores the copies, and resolves to the value for the `inputs` field of submission.json. */
export const storeInputs = async (
  directory: RealDirectory,
  submission: number,
  inputs: readonly CheckedInput[],
): Promise<NonNullable<Submission['inputs']>> => {
  for (const { sha256, content } of inputs) {
    await directory.makeDirectory(inputsDirectoryOf(submission));
    const options = { maxBytes: STORED_INPUT_BYTES_MAX };
    await directory.createOnce(`${inputsDirectoryOf(submission)}/${sha256}`, content, options);
  }
  return inputs.map(({ name, sha256, content }) => ({ name, sha256, bytes: content.length }));
};

/**
 * Reads and verifies a stored copy. `dir` is the coordination directory. Throws E_RECORD if the
 * copy is missing or damaged.
 */
export const readStoredInput = (
  dir: string,
  submission: number,
  { name, sha256 }: Pick<CheckedInput, 'name' | 'sha256'>,
): Buffer => {
  const path = join(dir, inputsDirectoryOf(submission), sha256);
  const bytes = readRegularFile(path, STORED_INPUT_BYTES_MAX);
  if (bytes !== null && hash('sha256', bytes) === sha256)
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  throw new FlockstepError(
    'E_RECORD',
    `${path}: the stored copy of ${name === '-' ? 'standard input' : name} is ` +
      `${bytes === null ? 'missing' : 'damaged'}: stop the job, and submit it again`,
    { details: { path } },
  );
};

/** Formats the value of the `--stored-input` flag, by which the batch script refers to a copy. */
export const referenceTo = (
  submission: number,
  { name, sha256 }: Pick<CheckedInput, 'name' | 'sha256'>,
): string => `${submission}/${sha256}=${name}`;

/**
 * Parses `--stored-input` values. Each `read` loads and verifies the copy again, so that no master
 * keeps a long list in memory.
 */
export const storedCopies = (dir: string, references: readonly string[]): Copies =>
  new Map(
    references.map((reference) => {
      const [, number, sha256 = '', name = ''] =
        /^([1-9][0-9]{0,9})\/([0-9a-f]{64})=(.+)$/s.exec(reference) ??
        refuseUsage('--stored-input is only for the scripts of `flockstep submit`');
      return [name, { sha256, read: () => readStoredInput(dir, Number(number), { name, sha256 }) }];
    }),
  );
