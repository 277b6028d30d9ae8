/** Reads a record that is written without fsync, and so may not survive a crash. */
import { hasCode } from '../../base/errors/errors.ts';
import { openRecord, type RecordKind } from '../../base/records/envelope.ts';
import { nullIfUnreachable } from './presence.ts';
import { readRegularFile } from './read.ts';

/** Null if the record is missing, damaged or private. Throws E_STORE if its state is unknown. */
export const readOptionalRecord = <T extends { digest: string }>(
  path: string,
  maxBytes: number,
  kind: RecordKind<T>,
): T | null => {
  try {
    const bytes = readRegularFile(path, maxBytes);
    const opened = bytes && openRecord(bytes, kind);
    return opened?.ok === true ? opened.value : null;
  } catch (error) {
    return hasCode(error, 'E_RECORD') ? null : nullIfUnreachable('read', path)(error);
  }
};
