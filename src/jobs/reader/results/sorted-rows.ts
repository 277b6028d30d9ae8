/**
 * Sorts rows of results by their position among the inputs, in about 70 bytes of memory for each.
 *
 * Rows of one status are collected into sorted runs, and a run is kept as compressed blocks. Reading
 * merges the runs of the wanted statuses, and decodes one block of each at a time.
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { numberIn } from '../../../base/records/items/values.ts';
import { compareNames } from '../../../base/strings/name-order.ts';
import type { ItemResult } from './item-result.ts';
import { resultOf } from './rows.ts';
import { firstNot } from '../../../base/records/binary-search.ts';

export type Status = ItemResult['status'];

export interface Entry {
  readonly row: ItemResult;
  /** Orders rows of equal position and name. */
  readonly rank: number;
  /** The last selection that named the item. Null if the row is already marked as superseded or not. */
  readonly selection: number | null;
  readonly watchedNs: string | null;
}

export interface Run {
  readonly status: Status;
  readonly blocks: readonly Uint8Array[];
}

const RUN_CHARACTERS = 4 * 1024 * 1024;
const BLOCK_CHARACTERS = 32 * 1024;

const BLANK = resultOf('', { status: 'waiting', path: null });
const BLANK_WITH_FIELDS = { fields: [], ...BLANK };
/** The order of the values in an encoded row. */
export const ROW_KEYS = Object.keys(BLANK) as readonly (keyof ItemResult)[];

type Encoded = [Entry['rank'], Entry['selection'], Entry['watchedNs'], unknown[], unknown[]];

/** The content of most items is their key, and is then left out. */
const encode = ({ row, rank, selection, watchedNs }: Entry): string => {
  const values = ROW_KEYS.map((key) =>
    key === 'content' && row.content === row.item ? null : row[key],
  );
  return JSON.stringify([rank, selection, watchedNs, values, row.fields ?? []]);
};

const decode = (encoded: Encoded, hasFields: boolean): Entry => {
  const [rank, selection, watchedNs, values, fields] = encoded;
  const row: Record<string, unknown> = hasFields ? { ...BLANK_WITH_FIELDS, fields } : { ...BLANK };
  for (let at = 0; at < ROW_KEYS.length; at++) row[ROW_KEYS[at] as string] = values[at];
  row['content'] ??= row['item'];
  return { row: row as unknown as ItemResult, rank, selection, watchedNs };
};

interface Keyed<T> {
  readonly place: number;
  readonly name: string;
  readonly rank: number;
  readonly value: T;
}

const keyed = <T>({ row, rank }: Entry, value: T): Keyed<T> => ({
  place: numberIn(row.parameters),
  name: row.name ?? '',
  rank,
  value,
});

/** Items without a position come last, by name. */
const compare = <T>(a: Keyed<T>, b: Keyed<T>): number =>
  a.place === b.place ? compareNames(a.name, b.name) || a.rank - b.rank : a.place - b.place;

const blocksOf = (sorted: readonly Keyed<string>[]): Uint8Array[] => {
  const blocks: Uint8Array[] = [];
  let text = '';
  for (const [at, { value }] of sorted.entries()) {
    text += text === '' ? `[${value}` : `,${value}`;
    if (text.length < BLOCK_CHARACTERS && at < sorted.length - 1) continue;
    blocks.push(deflateRawSync(`${text}]`, { level: constants.Z_BEST_SPEED }));
    text = '';
  }
  // Copied, because zlib returns each as a part of a larger buffer.
  const all = Buffer.concat(blocks);
  let offset = 0;
  return blocks.map(({ length }) => all.subarray(offset, (offset += length)));
};

export class RowSorter {
  readonly #runs: Run[] = [];
  readonly #unsorted = new Map<Status, Keyed<string>[]>();
  #characters = 0;

  add(entry: Entry): void {
    const { status } = entry.row;
    const text = encode(entry);
    if (!this.#unsorted.has(status)) this.#unsorted.set(status, []);
    this.#unsorted.get(status)?.push(keyed(entry, text));
    this.#characters += text.length;
    if (this.#characters >= RUN_CHARACTERS) this.#endRuns();
  }

  /** All rows so far. */
  runs(): readonly Run[] {
    this.#endRuns();
    return [...this.#runs];
  }

  #endRuns(): void {
    for (const [status, rows] of this.#unsorted)
      this.#runs.push({ status, blocks: blocksOf(rows.sort(compare)) });
    this.#unsorted.clear();
    this.#characters = 0;
  }
}

function* entriesOf({ blocks }: Run, hasFields: boolean): Generator<Keyed<Entry>, void> {
  for (const block of blocks)
    for (const encoded of JSON.parse(inflateRawSync(block).toString()) as Encoded[]) {
      const entry = decode(encoded, hasFields);
      yield keyed(entry, entry);
    }
}

export function* mergeRuns(runs: readonly Run[], hasFields = false): Generator<Entry> {
  /** The next entry of each run, with the first in order at the end. */
  const heads: { readonly next: Keyed<Entry>; readonly rest: ReturnType<typeof entriesOf> }[] = [];
  const advance = (rest: ReturnType<typeof entriesOf>): void => {
    const next = rest.next().value;
    if (next === undefined) return;
    const index = firstNot(heads.length, (at) => compare(heads[at]?.next ?? next, next) > 0);
    heads.splice(index, 0, { next, rest });
  };
  for (const run of runs) advance(entriesOf(run, hasFields));
  for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
    yield head.next.value;
    advance(head.rest);
  }
}
