/**
 * Examines the existing content of a `--makes` path before an attempt, and chooses which files to
 * back up. It does not modify them. A file belongs to the job if the job has a record of writing
 * it, and otherwise to the user. Only the user's files are backed up.
 */
import type { DeclaredOutput } from '../../../base/records/generated/declared-output.ts';
import type { DryRun } from '../../../base/records/generated/dry-run.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { fileTimesOf } from '../../fs/file-stamp.ts';
import { findBackupPath } from './kept-copies.ts';
import type { OutputRecords } from './output-records.ts';
import { isDeletable, findJobFiles, type FileList } from './ownership.ts';
import { freshStat } from './statuses.ts';
import { pathIn, readTree, realPathOrNull, type Tree } from './trees.ts';

export type PlannedAction = NonNullable<DryRun['oldOutputs']>[number];

/**
 * The maximum size of the backups from one directory, which could otherwise exceed a quota on every
 * attempt.
 */
export const BACKUP_BYTES_MAX = 1024 ** 3;
/**
 * The maximum size of a link target that is backed up. A link to a larger file usually points to an
 * input, so only the link itself is saved.
 */
const LINKED_BYTES_MAX = 1024 ** 2;

export interface OldOutput {
  readonly path: string;
  /**
   * The files at the path. If the path is a symbolic link that the command may write through, these
   * are the files at its target.
   */
  readonly tree: Tree;
  /** The files in `tree` that belong to the job. */
  readonly own: FileList;
  /**
   * Who created the path (unrelated to the origin of an input file):
   * - 'created': an attempt of this job, or the path holds no files.
   * - 'foreign': someone else, before the job first used it.
   * - 'unknown': the job adopted the path with `--touch`, or used it without leaving a record.
   */
  readonly origin: NonNullable<DeclaredOutput['origin']>;
  /**
   * The job's record of the files that it wrote here. Undefined if there is none, and null if it is
   * damaged.
   */
  readonly record: DeclaredOutput | null | undefined;
  /** True if no attempt has used the path, and `--touch` has not adopted it. */
  readonly isNew: boolean;
}

const creatorOf = (
  { tree, record, isNew }: Omit<OldOutput, 'origin'>,
  jobStartMs: number,
): OldOutput['origin'] => {
  if (tree.files.size === 0) return 'created';
  if (record) return record.origin ?? (record.found === 'foreign' ? 'foreign' : 'created');
  if (isNew) return 'foreign';
  const hasOlder = [...tree.files.values()].some(
    (each) => fileTimesOf(each).modifiedMs < jobStartMs,
  );
  return hasOlder ? 'unknown' : 'created';
};

/**
 * Prepares the backup of files that a command could overwrite through a symbolic link. For each
 * link that belongs to the user and points to a small file, the returned tree has the stat result
 * of the target instead of the link, so that the target's content is backed up.
 */
const withLinkedFiles = async (tree: Tree, own: FileList): Promise<Tree> => {
  const files = new Map(tree.files);
  for (const [name, status] of tree.files) {
    if (!status.isSymbolicLink() || own.has(name)) continue;
    const target = await freshStat(bytesOfText(pathIn(tree.root, name)));
    if (target?.isFile() === true && target.size <= LINKED_BYTES_MAX) files.set(name, target);
  }
  return { ...tree, files };
};

/**
 * Determines which files in `found` belong to the job, and who created the path. `wasAttempted` is
 * true if the ledger shows an earlier attempt that declared the path, even if that attempt left no
 * record of its files.
 */
export const examineOutput = async (
  found: Tree,
  records: OutputRecords,
  { cleans, wasAttempted }: { readonly cleans: boolean; readonly wasAttempted: boolean },
): Promise<OldOutput> => {
  const path = found.root;
  const record = await records.read(path);
  const jobStartMs = (found.files.size > 0 ? await records.startOfJobMs() : null) ?? Infinity;
  let [tree, own] = [found, await findJobFiles(found, record ?? null, jobStartMs)];
  if (!cleans && own.size === 0 && found.files.get('.')?.isSymbolicLink() === true) {
    tree = await readTree((await realPathOrNull(path)) ?? path);
    own = await findJobFiles(tree, record ?? null, jobStartMs);
  }
  if (!cleans) tree = await withLinkedFiles(tree, own);
  const old = { path, tree, own, record, isNew: record === undefined && !wasAttempted };
  return { ...old, origin: creatorOf(old, jobStartMs) };
};

/**
 * The files that `--clean` must not delete: the user's files, and those that a command overwrote
 * without a backup.
 */
export const undeletableFilesIn = ({ tree, own }: OldOutput): string[] =>
  [...tree.files.keys()].filter((name) => !isDeletable(own, name));

const SKIP_REASON = 'backups are limited to 1 GiB per directory';
const UNREADABLE_REASON = 'unreadable directories cannot be backed up';

/** Why the files that `chooseFilesToBackUp` skipped get no backup. */
export const skipReasonOf = ({ tree }: OldOutput, names: readonly string[]): string => {
  const reasons = names.map((name) =>
    tree.files.get(name)?.isDirectory() === true ? UNREADABLE_REASON : SKIP_REASON,
  );
  return [...new Set(reasons)].join(', and ');
};

const PREDATES_JOB_REASON =
  'it existed before this job. Copy it elsewhere first, or pass --touch to keep it as the result';

interface BackupChoice {
  readonly toSave: readonly string[];
  /** The user's files that are not backed up, because they are too large or cannot be listed. */
  readonly skipped: readonly string[];
}

/**
 * Chooses the files to back up. Without `--clean`, a path that predates the job and is being used
 * for the first time gets no backup. `jobStartMs` is called only to check for that case.
 */
export const chooseFilesToBackUp = async (
  old: OldOutput,
  cleans: boolean,
  jobStartMs: () => Promise<number | null>,
): Promise<BackupChoice> => {
  if (cleans) return { toSave: undeletableFilesIn(old), skipped: [] };
  const { files, directories } = old.tree;
  const choice = { toSave: [] as string[], skipped: [] as string[] };
  if (old.isNew && files.size > 0) {
    const startMs = (await jobStartMs()) ?? Infinity;
    const times = [...files.values(), ...directories.values()].map(fileTimesOf);
    if (times.every(({ modifiedMs, changedMs }) => Math.max(modifiedMs, changedMs) < startMs))
      return choice;
  }
  let bytes = 0n;
  for (const [name, status] of [...files].toSorted(([, a], [, b]) => Number(a.size - b.size))) {
    const hasContent = status.isFile() || status.isSymbolicLink();
    if (old.own.has(name) || !(hasContent || status.isDirectory())) continue;
    bytes += status.size;
    const fits = hasContent && (name === '.' || bytes <= BACKUP_BYTES_MAX);
    (fits ? choice.toSave : choice.skipped).push(name);
  }
  return choice;
};

/**
 * Lists what an attempt would do to the old output before starting its command, for `--dry-run`.
 */
export const planOutputActions = async (
  old: OldOutput,
  cleans: boolean,
  records: OutputRecords,
): Promise<PlannedAction[]> => {
  const { path, tree } = old;
  const { toSave, skipped } = await chooseFilesToBackUp(old, cleans, () => records.startOfJobMs());
  const shown = (name: string): string => escapeRawBytes(pathIn(path, name));
  const isDeleted = cleans && tree.directories.size + tree.files.size > toSave.length;
  const actions: PlannedAction[] = isDeleted ? [{ path: shown('.'), action: 'delete' }] : [];
  const reason = 'the file may be your own, so it gets a backup';
  for (const name of toSave) {
    const keptAs = escapeRawBytes(await findBackupPath(path, name));
    actions.push({ path: shown(name), action: cleans ? 'move' : 'copy', keptAs, reason });
  }
  // The path predates the job and gets no backup. Report that it would be overwritten, because it
  // may be another tool's output.
  if (!cleans && old.isNew && tree.files.size > 0 && toSave.length + skipped.length === 0)
    actions.push({ path: shown('.'), action: 'overwrite', reason: PREDATES_JOB_REASON });
  for (const name of skipped)
    actions.push({
      path: shown(name),
      action: 'overwrite',
      reason: `${skipReasonOf(old, [name])}. Copy it elsewhere first`,
    });
  return actions;
};
