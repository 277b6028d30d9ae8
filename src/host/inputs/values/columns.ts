/**
 * Compares the columns of an input table with those of the tables that earlier runs of the job
 * used.
 */
import type { SourceCatalog } from '../../../base/ports/sources.ts';

export interface KnownColumns {
  /**
   * The indexes of the table's columns, in the order in which the job first saw this set of
   * columns.
   */
  readonly order: readonly number[];
  /**
   * A notice that columns were added or removed, which makes every row a new item. Otherwise null.
   */
  readonly remark: string | null;
  /** True if the job's previous table had different columns, or there was no previous table. */
  readonly areNew: boolean;
}

const columnsNotIn = (columns: readonly string[], others: readonly string[]): string[] =>
  columns.filter((name) => !others.includes(name));

const columnChangeNotice = (
  columns: readonly string[],
  before: readonly string[],
): string | null => {
  const [added, removed] = [columnsNotIn(columns, before), columnsNotIn(before, columns)];
  // A table that has no column in common with the previous one is treated as a different table
  // rather than an edit, and gets no notice.
  if (added.length === columns.length) return null;
  const changes = [
    ...(added.length === 0 ? [] : [`added: ${added.join(', ')}`]),
    ...(removed.length === 0 ? [] : [`removed: ${removed.join(', ')}`]),
  ];
  return (
    `the columns of the table have changed (${changes.join('; ')}), so every row is a new item. ` +
    'The earlier results are kept, and are reused if you undo the edit'
  );
};

/**
 * Records a table's columns in the job's catalog, and compares them with the earlier ones. The
 * catalog lists each distinct set of columns once, with the most recently used set last.
 */
export const recordColumns = async (
  catalog: SourceCatalog,
  columns: readonly string[],
): Promise<KnownColumns> => {
  let originalOrder = columns;
  let remark: string | null = null;
  let areNew = true;
  await catalog.update((known) => {
    const same = known.tables.find(
      (table) => table.length === columns.length && columnsNotIn(table, columns).length === 0,
    );
    const last = known.tables.at(-1);
    originalOrder = same ?? columns;
    remark = same === undefined && last !== undefined ? columnChangeNotice(columns, last) : null;
    areNew = same === undefined || same !== last;
    if (!areNew) return known;
    return {
      ...known,
      tables: [...known.tables.filter((table) => table !== same), [...originalOrder]],
    };
  });
  return { order: originalOrder.map((name) => columns.indexOf(name)), remark, areNew };
};
