/**
 * Decides which files at a declared path belong to the job.
 *
 * A file is the job's only if the path's record lists it and it still matches that entry: it has the listed
 * content, or it is the same inode and nothing has touched it. Every other file is the user's. A timestamp
 * can keep a file off the list, but never puts one on it that an attempt has not changed.
 */
import type { BigIntStats } from 'node:fs';
import type {
  DeclaredOutput,
  ListedFile,
} from '../../../base/records/generated/declared-output.ts';
import { changeBetween, keyAcrossRenames, keyAcrossMounts, timesOf } from '../../fs/file-stamp.ts';
import { fileDiffers, fitsDigests } from './path-states.ts';
import { contentOf, pathIn, type Tree } from './trees.ts';
import { forEachConcurrently } from '../../../base/async/concurrency.ts';

/** The job's files at one path, by their names in its tree. */
export type FileList = ReadonlyMap<string, ListedFile>;

/** A small file can be rewritten within one tick of a coarse clock, so its inode proves nothing. */
const ALWAYS_READ_BYTES = 64 * 1024;
/** Bounds what is read after an attempt. The remaining files are listed by their inodes alone. */
const HASHED_BYTES_MAX = 64 * 1024 * 1024;
export const FILES_AT_ONCE = 16;

const entryOf = (name: string, status: BigIntStats): ListedFile => ({
  name,
  bytes: Number(status.size),
  inode: keyAcrossMounts(status),
});

const matches = async (entry: ListedFile, path: string, status: BigIntStats): Promise<boolean> => {
  const { bytes, inode, content } = entry;
  if (bytes !== Number(status.size)) return false;
  const isUntouched = inode === keyAcrossMounts(status);
  if (content === undefined || (isUntouched && bytes > ALWAYS_READ_BYTES)) return isUntouched;
  return content === (await contentOf(path, status));
};

/** A record of version 1 has one digest for the whole path, so it lists all of its files or none. */
const listOfVersion1 = async (
  { found, left }: DeclaredOutput,
  { root, files, directories }: Tree,
  jobStartMs: number,
): Promise<ListedFile[]> => {
  if (left === undefined || found === 'foreign') return [];
  const file = files.get('.');
  const isSame =
    left.file === undefined
      ? fitsDigests([...directories, ...files], left.tree)
      : file?.isFile() === true && !(await fileDiffers(root, left.file, file));
  // That version did not always notice a file that its command had moved in.
  return [...(isSame ? files : [])]
    .filter(([, status]) => timesOf(status).modifiedMs >= jobStartMs)
    .map(([name, status]) => entryOf(name, status));
};

export const ownFilesIn = async (
  tree: Tree,
  record: DeclaredOutput | null,
  jobStartMs: number,
): Promise<FileList> => {
  const listed =
    record === null ? [] : (record.files ?? (await listOfVersion1(record, tree, jobStartMs)));
  const own = new Map<string, ListedFile>();
  await forEachConcurrently(listed.values(), FILES_AT_ONCE, async (entry) => {
    const status = tree.files.get(entry.name);
    if (status !== undefined && (await matches(entry, pathIn(tree.root, entry.name), status)))
      own.set(entry.name, entry);
  });
  return own;
};

/** Whether `--clean` may delete the file. */
export const isDeletable = (own: FileList, name: string): boolean =>
  own.has(name) && own.get(name)?.overwrote !== true;

export const isUnwritten = (before: BigIntStats | undefined, now: BigIntStats): boolean =>
  before !== undefined && changeBetween(before, now) !== 'written';

/** What was at a path when its command started. */
interface Start {
  readonly before: Tree;
  readonly own: FileList;
  /** The names of the files that were saved. */
  readonly saved: ReadonlySet<string>;
  /** By the clock of the path's own file system. */
  readonly startMs: number;
}

/** `mv`, `cp -p` and `tar x` bring in a modification time from before the start, or from the future. */
const isWrittenSince = (startMs: number, status: BigIntStats): boolean => {
  const { modifiedMs, changedMs } = timesOf(status);
  return startMs <= modifiedMs && modifiedMs <= changedMs && !status.isDirectory();
};

/** The job's files after an attempt: those that it wrote, and those that were the job's and still are. */
export const listAfterAttempt = async (start: Start, tree: Tree): Promise<ListedFile[]> => {
  const list: ListedFile[] = [];
  const earlierFiles = new Map<string, ListedFile>();
  for (const [name, entry] of start.own)
    earlierFiles.set(keyAcrossRenames(start.before.files.get(name) as BigIntStats), entry);
  let hashedBytes = 0;
  const smallestFirst = [...tree.files].toSorted(([, a], [, b]) => Number(a.size - b.size));
  await forEachConcurrently(smallestFirst.values(), FILES_AT_ONCE, async ([name, status]) => {
    const [old, earlier] = [start.before.files.get(name), start.own.get(name)];
    if (isUnwritten(old, status)) {
      if (earlier !== undefined) list.push(earlier);
      return;
    }
    if (!isWrittenSince(start.startMs, status)) {
      const renamed = earlierFiles.get(keyAcrossRenames(status));
      if (renamed !== undefined) list.push({ ...renamed, ...entryOf(name, status) });
      return;
    }
    hashedBytes += Number(status.size);
    const isHashed = hashedBytes <= HASHED_BYTES_MAX;
    const content = isHashed ? await contentOf(pathIn(tree.root, name), status) : undefined;
    const overwrote = old !== undefined && !start.saved.has(name) && !isDeletable(start.own, name);
    list.push({
      ...entryOf(name, status),
      ...(content !== undefined && { content }),
      ...(overwrote && { overwrote }),
    });
  });
  return list;
};
