/**
 * Sorts result rows by input position, using about 70 bytes of memory per row.
 *
 * This is a merge sort: rows with the same status are collected into sorted batches ("runs"), each
 * stored as compressed blocks. Reading merges the runs of the requested statuses, decoding one
 * block per run at a time. Most values repeat from row to row, so each run stores one full row as a
 * template, and each row stores only the values that differ from it.
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { numberIn } from '../../../base/records/items/values.ts';
import { compareNames } from '../../../base/strings/name-order.ts';
import type { ItemResult } from './item-result.ts';
import { buildResultRow } from './rows.ts';
import { partitionPoint } from '../../../base/records/binary-search.ts';

export type ItemRowStatus = ItemResult['status'];

export interface RowEntry {
  readonly row: ItemResult;
  /** Orders rows of equal position and name. */
  readonly rank: number;
  /**
   * The number of the last selection that included the item, which duplicate-names.ts uses to find
   * the newest version of an input. Null if the row's `superseded` flag must not be recomputed.
   */
  readonly selection: number | null;
  /** When a watched file last changed, by the clock of its file system; null for other inputs. */
  readonly watchedNs: string | null;
}

/**
 * The row that the others in a sorted run are encoded against: the first one added, without its
 * `fields` and `state`.
 */
type Template = ItemResult;

export interface SortedRun {
  readonly template: Template;
  readonly blocks: readonly Uint8Array[];
}

const RUN_CHARACTERS = 2 * 1024 * 1024;
const BLOCK_CHARACTERS = 16 * 1024;

const ROW_KEYS = Object.keys(
  buildResultRow('', { status: 'waiting', path: null }),
) as readonly (keyof ItemResult)[];
/** The properties that are encoded as differences from the template. */
const PLAIN_KEYS = ROW_KEYS.filter((key) => key !== 'content' && key !== 'parameters');
/**
 * Identifies the encoding of rows, so that rows cached on disk (stored-listing.ts) are ignored if
 * they were encoded differently.
 */
export const ENCODING = ['differences', ...PLAIN_KEYS];

type Encoded = [
  rank: RowEntry['rank'],
  selection: RowEntry['selection'],
  watchedNs: RowEntry['watchedNs'],
  /** Null if it equals the item's key, as it does for most items. */
  content: string | null,
  /** A plain string is a parameter value whose name is the same as in the template. */
  parameters: (string | Parameter)[],
  fields: ItemResult['fields'] | null,
  /** Alternating indexes into PLAIN_KEYS and their values. */
  differences: unknown[],
];
type Parameter = ItemResult['parameters'][number];

const templateOf = (row: ItemResult): Template =>
  Object.fromEntries(ROW_KEYS.map((key) => [key, row[key]])) as unknown as Template;

const encode = ({ row, rank, selection, watchedNs }: RowEntry, template: Template): string => {
  const differences: unknown[] = [];
  for (let at = 0; at < PLAIN_KEYS.length; at++) {
    const key = PLAIN_KEYS[at] as keyof ItemResult;
    const value = row[key];
    if (value !== template[key]) differences.push(at, value);
  }
  const parameters = row.parameters.map((each, at) =>
    each.name === template.parameters[at]?.name && Object.keys(each).length === 2
      ? each.value
      : each,
  );
  const content = row.content === row.item ? null : row.content;
  const encoded: Encoded = [
    rank,
    selection,
    watchedNs,
    content,
    parameters,
    row.fields ?? null,
    differences,
  ];
  return JSON.stringify(encoded);
};

/** The row gets a `fields` property only if the template has one. */
const decode = (encoded: Encoded, template: Template): RowEntry => {
  const [rank, selection, watchedNs, content, parameters, fields, differences] = encoded;
  const row: Record<string, unknown> = { ...template };
  for (let at = 0; at < differences.length; at += 2)
    row[PLAIN_KEYS[differences[at] as number] as string] = differences[at + 1];
  row['content'] = content ?? row['item'];
  row['parameters'] = parameters.map((each, at) =>
    typeof each === 'string' ? { name: template.parameters[at]?.name, value: each } : each,
  );
  if (template.fields !== undefined) row['fields'] = fields ?? [];
  return { row: row as unknown as ItemResult, rank, selection, watchedNs };
};

/** A value with the sort key of its row: by `place`, then `name`, then `rank`. */
export interface Keyed<T> {
  /** The item's position among the inputs, {#}; Infinity if it has none. */
  readonly place: number;
  readonly name: string;
  readonly rank: number;
  readonly value: T;
}

export const withSortKey = <T>({ row, rank }: RowEntry, value: T): Keyed<T> => ({
  place: numberIn(row.parameters),
  name: row.name ?? '',
  rank,
  value,
});

/** Items without a position come last, by name. */
export const compareKeyedRows = <T>(a: Keyed<T>, b: Keyed<T>): number =>
  a.place === b.place ? compareNames(a.name, b.name) || a.rank - b.rank : a.place - b.place;

/** Packs encoded rows into blocks, each a compressed JSON array. */
const blocksOf = (sorted: readonly Keyed<string>[]): Uint8Array[] => {
  const blocks: Uint8Array[] = [];
  let text = '';
  for (const [at, { value }] of sorted.entries()) {
    text += text === '' ? `[${value}` : `,${value}`;
    if (text.length < BLOCK_CHARACTERS && at < sorted.length - 1) continue;
    blocks.push(deflateRawSync(`${text}]`, { level: constants.Z_BEST_SPEED }));
    text = '';
  }
  // Copy the blocks into one buffer, because each is a slice that would keep a larger zlib buffer
  // alive.
  const all = Buffer.concat(blocks);
  let offset = 0;
  return blocks.map(({ length }) => all.subarray(offset, (offset += length)));
};

export class RowSorter {
  readonly #runs: SortedRun[] = [];
  readonly #unsorted = new Map<ItemRowStatus, { template: Template; rows: Keyed<string>[] }>();
  #characters = 0;

  add(entry: RowEntry): void {
    const { status } = entry.row;
    let run = this.#unsorted.get(status);
    if (run === undefined)
      this.#unsorted.set(status, (run = { template: templateOf(entry.row), rows: [] }));
    const text = encode(entry, run.template);
    run.rows.push(withSortKey(entry, text));
    this.#characters += text.length;
    if (this.#characters >= RUN_CHARACTERS) this.#endRuns();
  }

  /** All rows so far. */
  runs(): readonly SortedRun[] {
    this.#endRuns();
    return [...this.#runs];
  }

  #endRuns(): void {
    for (const { template, rows } of this.#unsorted.values())
      this.#runs.push({ template, blocks: blocksOf(rows.sort(compareKeyedRows)) });
    this.#unsorted.clear();
    this.#characters = 0;
  }
}

function* entriesOf(run: SortedRun, hasFields: boolean): Generator<Keyed<RowEntry>, void> {
  const template = hasFields ? { fields: [], ...run.template } : run.template;
  for (const block of run.blocks)
    for (const encoded of JSON.parse(inflateRawSync(block).toString()) as Encoded[]) {
      const entry = decode(encoded, template);
      yield withSortKey(entry, entry);
    }
}

export function* mergeRuns(runs: readonly SortedRun[], hasFields = false): Generator<RowEntry> {
  /** The next entry of each run, in descending order so that the smallest can be popped. */
  const heads: { readonly next: Keyed<RowEntry>; readonly rest: ReturnType<typeof entriesOf> }[] =
    [];
  const advance = (rest: ReturnType<typeof entriesOf>): void => {
    const next = rest.next().value;
    if (next === undefined) return;
    const index = partitionPoint(
      heads.length,
      (at) => compareKeyedRows(heads[at]?.next ?? next, next) > 0,
    );
    heads.splice(index, 0, { next, rest });
  };
  for (const run of runs) advance(entriesOf(run, hasFields));
  for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
    yield head.next.value;
    advance(head.rest);
  }
}
