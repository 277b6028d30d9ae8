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

/** Whether the files still have the values of an item. Null if they cannot be read as before. */
const rowTest = async (
  job: JobReader,
  { files, values }: Lists,
): Promise<((cells: Parameters) => boolean) | null> => {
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
  const rows = new Set<string>();
  for (const entry of entries()) {
    if ('why' in entry) continue;
    const cells = entry.values.map((value, at) => ({ name: columns[at] as string, value }));
    rows.add(keyOf([...cells, ...(entry.beside ?? [])]));
  }
  // An input file or an earlier step contributes the first values of such an item.
  const isCombined =
    placeholders.hasOtherColumns === true ||
    (spec.kind === 'combinations' && spec.multiplies === 'files');
  return (cells) =>
    rows.has(keyOf(isCombined ? cells.filter(({ name }) => columns.includes(name)) : cells));
};

/** The finished items whose values were edited or removed. */
export const editedRows = async (job: JobReader, lists: EditedLists): Promise<Edit[]> => {
  const { names } = lists;
  if (names.length === 0) return [];
  const hasRow = await rowTest(job, lists);
  const edits: Edit[] = [];
  await visitCurrent(job, ({ ending: { item, token, result } }) => {
    const cells = valuesOf(result.parameters);
    if (cells.length > 0 && hasRow?.(cells) !== true)
      edits.push(...names.map((name) => ({ item, token, name })));
  });
  return edits;
};
