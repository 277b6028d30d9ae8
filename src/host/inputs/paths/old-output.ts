/** Examines what is at a declared path before an attempt, and chooses the files to save. It changes none. */
import type { BigIntStats } from 'node:fs';
import type { DeclaredOutput } from '../../../base/records/generated/declared-output.ts';
import type { DryRun } from '../../../base/records/generated/dry-run.ts';
import { escapeRawBytes } from '../../../base/strings/bytes.ts';
import { timesOf } from '../../fs/file-stamp.ts';
import { copyNameOf } from './kept-copies.ts';
import type { OutputRecords } from './output-records.ts';
import { isDeletable, ownFilesIn, type FileList } from './ownership.ts';
import { pathIn, readTree, realOf, type Tree } from './trees.ts';

export type PlannedAction = NonNullable<DryRun['oldOutputs']>[number];

/** Bounds the copies from one directory, which could otherwise exceed a quota at every attempt. */
export const COPIED_BYTES_MAX = 1024 ** 3;

export interface OldOutput {
  readonly path: string;
  /** A link of the user's through which the command writes. `tree` is then what lies behind it. */
  readonly link: BigIntStats | undefined;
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
  const root = found.files.get('.');
  const link = !cleans && own.size === 0 && root?.isSymbolicLink() === true ? root : undefined;
  if (link !== undefined) {
    tree = await readTree((await realOf(path)) ?? path);
    own = await ownFilesIn(tree, record ?? null, jobStartMs);
  }
  const old = { path, link, tree, own, record, isNew: record === undefined && !wasAttempted };
  return { ...old, origin: originOf(old, jobStartMs) };
};

/** The files that `--clean` must not delete. */
export const foreignIn = ({ tree, own }: OldOutput): string[] =>
  [...tree.files.keys()].filter((name) => !isDeletable(own, name));

export const SKIP_REASON =
  'flockstep copies at most 1 GiB from a directory, and only what it can list';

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
  for (const name of skipped)
    actions.push({ path: shown(name), action: 'overwrite', reason: SKIP_REASON });
  return actions;
};
