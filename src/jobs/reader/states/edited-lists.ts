/** Finds the lists and tables that were edited since the last run, and the items whose rows they lack. */
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { INPUT_LISTS } from '../../../base/records/generated/input-lists.ts';
import type { Parameters } from '../../../base/records/items/item.ts';
import { valuesOf } from '../../../base/records/items/values.ts';
import { layout } from '../../../base/records/layout.ts';
import { sha256OfFile } from '../../../host/fs/content.ts';
import type { Lists, ValuesReading } from '../../../host/inputs/stored-lists.ts';
import { lastSelection } from '../../../runner/ledger/selection/selections.ts';
import type { JobReader } from '../open.ts';
import { readStep } from '../step-record.ts';
import { readHint } from '../stored-line.ts';
import { visitCurrent, type Edit } from './current-items.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';

export interface EditedLists extends Lists {
  /** The edited files, as the user named them. A file that is gone does not count. */
  readonly names: readonly string[];
}

const pathOf = ({ directory }: JobReader, relative: string): string =>
  resolve(realpathSync(directory.root), relative);

/** Up to release 0.3.0, only a step recorded its tables. */
const readLists = async ({ directory, view }: JobReader): Promise<Lists> => {
  const stored = readHint(directory, layout.inputLists(view.epoch), INPUT_LISTS);
  const { selection } = await lastSelection(directory, view.epoch);
  if (stored?.selection === selection) return stored;
  return { files: (await readStep(directory))?.tables ?? [] };
};

const compareLists = async (job: JobReader): Promise<EditedLists> => {
  const lists = await readLists(job);
  const names: string[] = [];
  for (const { given, relative, sha256 } of lists.files)
    if (((await sha256OfFile(pathOf(job, relative))) ?? sha256) !== sha256) names.push(given);
  return { ...lists, names };
};

const compared = new WeakMap<JobReader, Promise<EditedLists>>();

/** Hashes the lists once for each reader, which also reads the ledger only once. */
export const editedLists = (job: JobReader): Promise<EditedLists> => {
  const lists = compared.get(job) ?? compareLists(job);
  compared.set(job, lists);
  return lists;
};

/** The order of the columns does not count. */
const keyOf = (cells: Parameters): string =>
  JSON.stringify(cells.map(({ name, value }) => JSON.stringify([name, value])).toSorted());

interface Rows {
  readonly keys: ReadonlySet<string>;
  /** Whether a row is refused or repeated, so that `keys` does not represent it. */
  readonly hasOtherRows: boolean;
  /** The key of the row from which an item with these values was made. */
  readonly keyOfItem: (cells: Parameters) => string;
}

/** The rows that the files have now. Null if they cannot be read as before. */
const readRows = async (job: JobReader, { files, values }: Lists): Promise<Rows | null> => {
  if (values === undefined) return null;
  const { filesOf, load, withFiles } = await import('../../../host/inputs/values/load.ts');
  const { spec, placeholders } = JSON.parse(values) as ValuesReading;
  const paths = new Map(files.map(({ given, relative }) => [given, pathOf(job, relative)]));
  // A pipe can be read only once.
  if (!filesOf(spec).every((given) => paths.has(given))) return null;
  const moved = withFiles(spec, (given) => paths.get(given) ?? given);
  const loaded = await load(moved, placeholders, {}).catch(onFailure(null));
  if (loaded === null) return null;
  const { columns, entries } = loaded;
  const keys = new Set<string>();
  let count = 0;
  for (const entry of entries()) {
    count += 1;
    if ('why' in entry) continue;
    const cells = entry.values.map((value, at) => ({ name: columns[at] as string, value }));
    keys.add(keyOf([...cells, ...(entry.beside ?? [])]));
  }
  // An input file or an earlier step contributes the first values of such an item.
  const isCombined =
    placeholders.hasOtherColumns === true ||
    (spec.kind === 'combinations' && spec.multiplies === 'files');
  const keyOfItem = (cells: Parameters): string =>
    keyOf(isCombined ? cells.filter(({ name }) => columns.includes(name)) : cells);
  return { keys, hasOtherRows: count > keys.size, keyOfItem };
};

/**
 * The finished items whose rows may have been edited. An edit replaces a row with a new one, so if no
 * row is new, the missing ones were deleted, and no run would redo their items.
 */
export const editedRows = async (job: JobReader, lists: EditedLists): Promise<Edit[]> => {
  const { names } = lists;
  if (names.length === 0) return [];
  const rows = await readRows(job, lists);
  const newRows = new Set(rows?.keys);
  const edits: Edit[] = [];
  await visitCurrent(job, ({ ending: { item, token, result } }) => {
    const cells = valuesOf(result.parameters);
    const key = rows?.keyOfItem(cells) ?? '';
    if (rows?.keys.has(key) === true) newRows.delete(key);
    else if (cells.length > 0) edits.push(...names.map((name) => ({ item, token, name })));
  });
  if (rows === null || rows.hasOtherRows || edits.length === 0) return edits;
  // The values of an unfinished item are in its state.
  for (const { items, selection } of (await job.ledger()).states)
    for (const [, state] of items.notDone === 0 ? [] : items)
      if (isSelected(state, selection)) newRows.delete(rows.keyOfItem(valuesOf(state.parameters)));
  return newRows.size === 0 ? [] : edits;
};
