/** Reads and replaces the records that a Python executor keeps beside its pickles. */
import { join } from 'node:path';
import { asStoreError } from '../../../base/errors/errors.ts';
import { sealRecord, type RecordKind } from '../../../base/records/envelope.ts';
import { PYTHON_DIRECTORY } from '../../../base/records/items/python-call.ts';
import { existsNow } from '../../../host/fs/file-stamp.ts';
import { readOptionalRecord } from '../../../host/fs/optional-record.ts';
import { replaceFile } from '../../../host/fs/user-files.ts';

const BYTES_MAX = 256 * 2 ** 20;

/** Returns null if the record is missing or damaged. */
export const readExecutorRecord = <T extends { digest: string }>(
  output: string,
  name: string,
  kind: RecordKind<T>,
): T | null => {
  const path = join(output, PYTHON_DIRECTORY, name);
  return existsNow(path) ? readOptionalRecord(path, BYTES_MAX, kind) : null;
};

export const writeExecutorRecord = (output: string, name: string, body: object): Promise<void> => {
  const path = join(output, PYTHON_DIRECTORY, name);
  return replaceFile(path, Buffer.from(sealRecord(body))).catch(asStoreError('write', path));
};
