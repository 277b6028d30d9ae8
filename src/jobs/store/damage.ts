/**
 * Checks that the content of a stored file matches the digest in its name. A damaged file is
 * renamed, so that all readers treat the results that refer to it as lost, and so that the job can
 * store the content again.
 */
import { renameSync, type BigIntStats } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { hashFileOrThrow } from '../../host/fs/content.ts';
import { freshStatus, isSameFile, modifiedUsOf, exists } from '../../host/fs/file-stamp.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { DAMAGED_SUFFIX, outputLayout } from '../../base/records/output-layout.ts';
import { SMALL_CONTENT_BYTES_MAX, digestOfFile } from './file-digests.ts';
import type { ContentName, Result } from '../../base/records/result.ts';

export interface ContentFault {
  readonly kind: 'damaged' | 'missing' | 'unreadable';
  /** Follows the file's name in a message. */
  readonly text: string;
}

const DAMAGED: ContentFault = { kind: 'damaged', text: 'is damaged' };
export const MISSING: ContentFault = { kind: 'missing', text: 'is missing' };

/**
 * Whether the file still has its recorded size and modification time. If so, a caller that only
 * links the file can skip reading it.
 */
export const matchesRecordedStatus = (
  status: BigIntStats,
  { bytes, modifiedUs }: { readonly bytes?: number; readonly modifiedUs?: number | undefined },
): boolean => Number(status.size) === bytes && modifiedUsOf(status) === modifiedUs;

/**
 * Renames a damaged file. `statusWhenRead` is the file's status when it was read, and is used to
 * check that no run has replaced the file since.
 */
const renameDamaged = (path: string, statusWhenRead: BigIntStats | null): void => {
  // The rename fails if the job belongs to another user. Each reader then has to detect the damage
  // itself.
  unlessFailing(() => {
    // Refresh the directory first, in case a run has already replaced the damaged file with a good
    // one. While an export still has a hard link to the old file, an NFS client may keep resolving
    // the name to it from its cache. The check below would then pass, and the rename would move the
    // good file.
    freshStatus(dirname(path));
    if (isSameFile(statusWhenRead, freshStatus(path))) renameSync(path, path + DAMAGED_SUFFIX);
  });
};

/**
 * How much later than the end of its command an output file's modification time may be, allowing
 * for delayed cache write-back and clock skew.
 */
const WRITTEN_WITHIN_MS = 60_000;

/**
 * Checks a stored stdout or stderr file for callers that read only its last line. Records do not
 * include the modification time of these files, so a large file is hashed only if its size is wrong
 * or it was modified after its command ended.
 */
export const isStreamIntact = (output: string, result: Result, file: ContentName): boolean => {
  const path = join(output, outputLayout.file(file.sha256));
  const status = freshStatus(path);
  if (status === null) return false;
  const latestMs = (result.startedAt ?? 0) + result.durationMs + WRITTEN_WITHIN_MS;
  const isUntouched = Number(status.size) === file.bytes && modifiedUsOf(status) <= latestMs * 1000;
  if (isUntouched && file.bytes > SMALL_CONTENT_BYTES_MAX) return true;
  const digest = digestOfFile(path, Number(status.size));
  if (digest === null) return false;
  if (file.sha256.startsWith(digest)) return true;
  renameDamaged(path, status);
  return false;
};

/**
 * Hashes the whole file. Resolves to null if it matches `digest`, and otherwise to a description of
 * the problem. Throws on a file system failure, because the file itself may be intact.
 */
export const verifyContent = async (
  path: string,
  digest: string,
  onStatus: (status: BigIntStats) => void = () => undefined,
): Promise<ContentFault | null> => {
  const found = await hashFileOrThrow(path, {
    maxBytes: Number.MAX_SAFE_INTEGER,
    follow: true,
    onStatus,
  });
  if (found.kind === 'content') return found.sha256.startsWith(digest) ? null : DAMAGED;
  if (found.kind === 'absent') return MISSING;
  return { kind: 'unreadable', text: found.text };
};

/** Applies `verifyContent` to a stored file, and renames the file if it is damaged. */
export const verifyStoredFile = async (path: string): Promise<ContentFault | null> => {
  let statusWhenRead: BigIntStats | null = null;
  const problem = await verifyContent(path, basename(path), (status) => (statusWhenRead = status));
  if (problem?.kind === 'damaged') renameDamaged(path, statusWhenRead);
  return problem?.kind === 'missing' && exists(path + DAMAGED_SUFFIX) ? DAMAGED : problem;
};
