/**
 * Decides which files at a `--makes` path belong to the job.
 *
 * For each such path, the job keeps a record of the files that it wrote there (output-records.ts).
 * A file belongs to the job only if the record lists it and it still has the recorded content, or
 * the same inode and ctime. Every other file is the user's. A recent timestamp alone never adds a
 * file to the record: the file must also differ from its state before the attempt.
 */
import type { BigIntStats } from 'node:fs';
import type {
  DeclaredOutput,
  ListedFile,
} from '../../../base/records/generated/declared-output.ts';
import { isWrittenByJob, wholePathOf } from '../../../base/records/legacy/declared-output.ts';
import {
  changeBetween,
  keyAcrossRenames,
  keyAcrossMounts,
  fileTimesOf,
} from '../../fs/file-stamp.ts';
import { fileDiffers, fitsDigests } from './path-states.ts';
import { hashTreeEntry, pathIn, type Tree } from './trees.ts';
import { forEachConcurrently } from '../../../base/async/concurrency.ts';

/** The job's files under one declared path, by relative name. */
export type FileList = ReadonlyMap<string, ListedFile>;

/**
 * Files up to this size are always compared by content. A small file can be rewritten within one
 * tick of a coarse clock, so an unchanged ctime proves nothing.
 */
const ALWAYS_READ_BYTES = 64 * 1024;
/**
 * The maximum number of bytes to hash after an attempt. The remaining files are recorded without a
 * digest.
 */
const HASHED_BYTES_MAX = 64 * 1024 * 1024;
export const FILES_AT_ONCE = 16;

export const entryOf = (name: string, status: BigIntStats): ListedFile => ({
  name,
  bytes: Number(status.size),
  inode: keyAcrossMounts(status),
});

const matches = async (entry: ListedFile, path: string, status: BigIntStats): Promise<boolean> => {
  const { bytes, inode, content } = entry;
  if (bytes !== Number(status.size)) return false;
  const isUntouched = inode === keyAcrossMounts(status);
  if (content === undefined || (isUntouched && bytes > ALWAYS_READ_BYTES)) return isUntouched;
  return content === (await hashTreeEntry(path, status));
};

/** Lists the job's files for a record that has only a digest of the whole path. */
const listOfWholePath = async (
  record: DeclaredOutput,
  { root, files, directories }: Tree,
  jobStartMs: number | null,
): Promise<ListedFile[]> => {
  const left = wholePathOf(record);
  if (left === undefined || jobStartMs === null) return [];
  const file = files.get('.');
  const isSame =
    left.file === undefined
      ? fitsDigests([...directories, ...files], left.tree)
      : file?.isFile() === true && !(await fileDiffers(root, left.file, file));
  return [...(isSame ? files : [])]
    .filter(([, status]) => isWrittenByJob(fileTimesOf(status), jobStartMs))
    .map(([name, status]) => entryOf(name, status));
};

/**
 * Returns the files in `tree` that `record` lists and that have not changed since. `jobStartMs`
 * matters only for a record of version 1, which lists no files without it.
 */
export const findJobFiles = async (
  tree: Tree,
  record: DeclaredOutput | null,
  jobStartMs: number | null,
): Promise<FileList> => {
  const listed =
    record === null ? [] : (record.files ?? (await listOfWholePath(record, tree, jobStartMs)));
  const own = new Map<string, ListedFile>();
  await forEachConcurrently(listed.values(), FILES_AT_ONCE, async (entry) => {
    const status = tree.files.get(entry.name);
    if (status !== undefined && (await matches(entry, pathIn(tree.root, entry.name), status)))
      own.set(entry.name, entry);
  });
  return own;
};

/**
 * Whether `--clean` may delete the file: it belongs to the job, and did not overwrite a user's file
 * that had no backup.
 */
export const isDeletable = (own: FileList, name: string): boolean =>
  own.has(name) && own.get(name)?.overwrote !== true;

export const asFinished = (files: readonly ListedFile[]): ListedFile[] =>
  files.map((file) => ({ ...file, finished: true }));

export const isUnmodified = (before: BigIntStats | undefined, now: BigIntStats): boolean =>
  before !== undefined && changeBetween(before, now) !== 'written';

/** The state of a path when its command started. */
export interface StateAtStart {
  readonly before: Tree;
  /** The files in `before` that belonged to the job. */
  readonly own: FileList;
  /** The names of the files that were backed up. */
  readonly saved: ReadonlySet<string>;
  /** The start time, by the clock of the path's own file system. */
  readonly startMs: number;
}

/**
 * Whether a file was written after `startMs`. This excludes files brought in by `mv`, `cp -p` or
 * `tar x`, whose modification time is before the start or in the future.
 */
const isWrittenSince = (startMs: number, status: BigIntStats): boolean => {
  const { modifiedMs, changedMs } = fileTimesOf(status);
  return startMs <= modifiedMs && modifiedMs <= changedMs && !status.isDirectory();
};

const hasOverwrittenUser = ({ before, saved, own }: StateAtStart, name: string): boolean =>
  before.files.has(name) && !saved.has(name) && !isDeletable(own, name);

/** Whether the attempt has written the file, which holds no unsaved data of the user's. */
export const isWorkOfAttempt = (start: StateAtStart, name: string, status: BigIntStats): boolean =>
  isWrittenSince(start.startMs, status) && !hasOverwrittenUser(start, name);

/**
 * Lists the job's files after an attempt: those that the attempt wrote, and those that already
 * belonged to the job and are unmodified.
 */
export const listAfterAttempt = async (start: StateAtStart, tree: Tree): Promise<ListedFile[]> => {
  const list: ListedFile[] = [];
  const earlierFiles = new Map<string, ListedFile>();
  for (const [name, entry] of start.own)
    earlierFiles.set(keyAcrossRenames(start.before.files.get(name) as BigIntStats), entry);
  let hashedBytes = 0;
  const smallestFirst = [...tree.files].toSorted(([, a], [, b]) => Number(a.size - b.size));
  await forEachConcurrently(smallestFirst.values(), FILES_AT_ONCE, async ([name, status]) => {
    const [old, earlier] = [start.before.files.get(name), start.own.get(name)];
    if (isUnmodified(old, status)) {
      // Holding a file aside changes its ctime.
      if (earlier !== undefined) list.push({ ...earlier, ...entryOf(name, status) });
      return;
    }
    if (!isWrittenSince(start.startMs, status)) {
      const renamed = earlierFiles.get(keyAcrossRenames(status));
      if (renamed !== undefined) list.push({ ...renamed, ...entryOf(name, status) });
      return;
    }
    hashedBytes += Number(status.size);
    const isHashed = hashedBytes <= HASHED_BYTES_MAX;
    const content = isHashed ? await hashTreeEntry(pathIn(tree.root, name), status) : undefined;
    const overwrote = hasOverwrittenUser(start, name);
    list.push({
      ...entryOf(name, status),
      ...(content !== undefined && { content }),
      ...(overwrote && { overwrote }),
    });
  });
  return list;
};

/**
 * Whether the path provably differs from what its last attempt left. Only sizes and contents count,
 * because copying a project changes inodes and timestamps.
 */
export const hasChangedSince = async (record: DeclaredOutput, tree: Tree): Promise<boolean> => {
  if (record.empty === true) return tree.files.size > 0;
  for (const { name, bytes, content } of record.files ?? []) {
    const status = tree.files.get(name);
    // The record may describe the target of a link.
    if (status?.isFile() !== true) continue;
    if (bytes !== Number(status.size)) return true;
    const now = content && (await hashTreeEntry(pathIn(tree.root, name), status));
    if (now !== undefined && now !== content) return true;
  }
  return false;
};
