/** Examines what is at a declared path before an attempt, and chooses the files to save. It changes none. */
import type { DeclaredOutput } from '../../../base/records/generated/declared-output.ts';
import type { DryRun } from '../../../base/records/generated/dry-run.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { freshStatusAsync, timesOf } from '../../fs/file-stamp.ts';
import { copyNameOf } from './kept-copies.ts';
import type { OutputRecords } from './output-records.ts';
import { isDeletable, ownFilesIn, type FileList } from './ownership.ts';
import { pathIn, readTree, realOf, type Tree } from './trees.ts';

export type PlannedAction = NonNullable<DryRun['oldOutputs']>[number];

/** Bounds the copies from one directory, which could otherwise exceed a quota at every attempt. */
export const COPIED_BYTES_MAX = 1024 ** 3;
/** A link to a larger file usually stages an input, so only the link is saved. */
const LINKED_BYTES_MAX = 1024 ** 2;

export interface OldOutput {
  readonly path: string;
  /** If the command may write through a link at the path, this is what lies behind the link. */
  readonly tree: Tree;
  readonly own: FileList;
  readonly origin: NonNullable<DeclaredOutput['origin']>;
  /** Undefined if the path has no record, and null if that is damaged. */
  readonly record: DeclaredOutput | null | undefined;
  /** The job has neither attempted nor adopted the path. */
  readonly isNew: boolean;
}

const originOf = (
  { tree, record, isNew }: Omit<OldOutput, 'origin'>,
  jobStartMs: number,
): OldOutput['origin'] => {
  if (tree.files.size === 0) return 'created';
  if (record) return record.origin ?? (record.found === 'foreign' ? 'foreign' : 'created');
  if (isNew) return 'foreign';
  const hasOlder = [...tree.files.values()].some((each) => timesOf(each).modifiedMs < jobStartMs);
  return hasOlder ? 'unknown' : 'created';
};

/** A command may write through a link of the user's, so the file behind it stands in for it. */
const withLinkedFiles = async (tree: Tree, own: FileList): Promise<Tree> => {
  const files = new Map(tree.files);
  for (const [name, status] of tree.files) {
    if (!status.isSymbolicLink() || own.has(name)) continue;
    const target = await freshStatusAsync(bytesOfText(pathIn(tree.root, name)));
    if (target?.isFile() === true && target.size <= LINKED_BYTES_MAX) files.set(name, target);
  }
  return { ...tree, files };
};

/** `wasAttempted` says that the ledger has an attempt of the path, which may have left no record. */
export const examineOutput = async (
  found: Tree,
  records: OutputRecords,
  { cleans, wasAttempted }: { readonly cleans: boolean; readonly wasAttempted: boolean },
): Promise<OldOutput> => {
  const path = found.root;
  const record = await records.read(path);
  const jobStartMs = (found.files.size > 0 ? await records.startOfJobMs() : null) ?? Infinity;
  let [tree, own] = [found, await ownFilesIn(found, record ?? null, jobStartMs)];
  if (!cleans && own.size === 0 && found.files.get('.')?.isSymbolicLink() === true) {
    tree = await readTree((await realOf(path)) ?? path);
    own = await ownFilesIn(tree, record ?? null, jobStartMs);
  }
  if (!cleans) tree = await withLinkedFiles(tree, own);
  const old = { path, tree, own, record, isNew: record === undefined && !wasAttempted };
  return { ...old, origin: originOf(old, jobStartMs) };
};

/** The files that `--clean` must not delete. */
export const foreignIn = ({ tree, own }: OldOutput): string[] =>
  [...tree.files.keys()].filter((name) => !isDeletable(own, name));

export const SKIP_REASON =
  'flockstep copies at most 1 GiB from a directory, and only what it can list';

const OLDER_REASON = 'it is older than the job; --touch adopts it as a result';

interface Choice {
  readonly toSave: readonly string[];
  /** The user's files that get no copy, because they are too large or cannot be listed. */
  readonly skipped: readonly string[];
}

/** `jobStartMs` is asked only for a new path, which a command may overwrite if it is older than the job. */
export const chooseFiles = async (
  old: OldOutput,
  cleans: boolean,
  jobStartMs: () => Promise<number | null>,
): Promise<Choice> => {
  if (cleans) return { toSave: foreignIn(old), skipped: [] };
  const { files, directories } = old.tree;
  const choice = { toSave: [] as string[], skipped: [] as string[] };
  if (old.isNew && files.size > 0) {
    const startMs = (await jobStartMs()) ?? Infinity;
    const times = [...files.values(), ...directories.values()].map(timesOf);
    if (times.every(({ modifiedMs, changedMs }) => Math.max(modifiedMs, changedMs) < startMs))
      return choice;
  }
  let bytes = 0n;
  for (const [name, status] of [...files].toSorted(([, a], [, b]) => Number(a.size - b.size))) {
    const hasContent = status.isFile() || status.isSymbolicLink();
    if (old.own.has(name) || !(hasContent || status.isDirectory())) continue;
    bytes += status.size;
    const fits = hasContent && (name === '.' || bytes <= COPIED_BYTES_MAX);
    (fits ? choice.toSave : choice.skipped).push(name);
  }
  return choice;
};

/** What an attempt would do before its command. */
export const planFor = async (
  old: OldOutput,
  cleans: boolean,
  records: OutputRecords,
): Promise<PlannedAction[]> => {
  const { path, tree } = old;
  const { toSave, skipped } = await chooseFiles(old, cleans, () => records.startOfJobMs());
  const shown = (name: string): string => escapeRawBytes(pathIn(path, name));
  const isDeleted = cleans && tree.directories.size + tree.files.size > toSave.length;
  const actions: PlannedAction[] = isDeleted ? [{ path: shown('.'), action: 'delete' }] : [];
  const reason = 'the job has no record of writing it';
  for (const name of toSave) {
    const keptAs = escapeRawBytes(await copyNameOf(path, name));
    actions.push({ path: shown(name), action: cleans ? 'move' : 'copy', keptAs, reason });
  }
  // A first run would otherwise replace the output of another tool without a word.
  if (!cleans && old.isNew && tree.files.size > 0 && toSave.length + skipped.length === 0)
    actions.push({ path: shown('.'), action: 'overwrite', reason: OLDER_REASON });
  for (const name of skipped)
    actions.push({ path: shown(name), action: 'overwrite', reason: SKIP_REASON });
  return actions;
};
