/**
 * Checks that a stored file has the content that its name says. A damaged file is renamed, so that
 * every reader finds its results lost, and so that the job can store the content again.
 */
import { existsSync, renameSync, type BigIntStats } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { hashFile } from '../../host/fs/content.ts';
import { freshStatus, isSameFile, modifiedUsOf } from '../../host/fs/file-stamp.ts';
import { storeError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { isOfFileSystem } from '../../base/errors/file-failure.ts';
import { DAMAGED_ENDING, outputLayout } from '../../base/records/output-layout.ts';
import { COPIED_BYTES_MAX, digestOfFile } from './file-digests.ts';
import type { ContentName, Result } from '../../base/records/result.ts';

export const IS_DAMAGED = 'is damaged';
export const IS_MISSING = 'is missing';

/** Whether the file has the size and time of its record. A file that is only linked is then not read. */
export const hasStamp = (
  status: BigIntStats,
  { bytes, modifiedUs }: { readonly bytes?: number; readonly modifiedUs?: number | undefined },
): boolean => Number(status.size) === bytes && modifiedUsOf(status) === modifiedUs;

/** `read` is the status of the damaged file, which a run may have replaced since. */
const setAside = (path: string, read: BigIntStats | null): void => {
  // This fails in another user's job, where each reader finds the damage anew.
  unlessFailing(() => {
    // A rename goes by the name, which an NFS client may still have cached for a file that an export
    // keeps.
    freshStatus(dirname(path));
    if (isSameFile(read, freshStatus(path))) renameSync(path, path + DAMAGED_ENDING);
  });
};

/**
 * A client writes back its cache, and clocks differ, so a stream's time may follow its command's end
 * by this much.
 */
const WRITTEN_WITHIN_MS = 60_000;

/**
 * For a reader of the last line alone. No record has the time of a stream, so a large one is read
 * whole only if its size differs or it was written after its command.
 */
export const isWholeStream = (output: string, result: Result, file: ContentName): boolean => {
  const path = join(output, outputLayout.file(file.sha256));
  const status = freshStatus(path);
  if (status === null) return false;
  const latestMs = (result.startedAt ?? 0) + result.durationMs + WRITTEN_WITHIN_MS;
  const isUntouched = Number(status.size) === file.bytes && modifiedUsOf(status) <= latestMs * 1000;
  if (isUntouched && file.bytes > COPIED_BYTES_MAX) return true;
  const digest = digestOfFile(path, Number(status.size));
  if (digest === null) return false;
  if (file.sha256.startsWith(digest)) return true;
  setAside(path, status);
  return false;
};

/**
 * Reads the whole file. Resolves to null, or to a text such as "is damaged". Throws if the file system
 * has failed, because that says nothing about the file.
 */
export const faultOfContent = async (
  path: string,
  digest: string,
  onStatus: (status: BigIntStats) => void = () => undefined,
): Promise<string | null> => {
  const found = await hashFile(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true, onStatus });
  if (found.kind === 'content') return found.sha256.startsWith(digest) ? null : IS_DAMAGED;
  if (found.kind === 'absent') return IS_MISSING;
  const { text, errno } = found;
  if (errno === undefined || !isOfFileSystem(errno)) return text;
  throw storeError('read', path, Object.assign(new Error(text), { code: errno }));
};

/** Like `faultOfContent` for a stored file, which is renamed if it is damaged. */
export const faultOfFile = async (path: string): Promise<string | null> => {
  let read: BigIntStats | null = null;
  const fault = await faultOfContent(path, basename(path), (status) => (read = status));
  if (fault === IS_DAMAGED) setAside(path, read);
  return fault === IS_MISSING && existsSync(path + DAMAGED_ENDING) ? IS_DAMAGED : fault;
};
