/**
 * Encodes and parses the body of a ledger snapshot, a file that stores the state of a shard's items
 * (snapshot.ts). Incremental and binary snapshots use the same three kinds of lines:
 *
 * - An item line is one flockstep-snapshot-item-v7 record, for an item that is not done.
 * - A pack line has the tag `p`, and holds a compressed block of items that are not done (pack.ts).
 * - A done line has the tag `f` or `t`, and holds one binary row per done item (done-table.ts).
 *
 * A row consists of the item's key (32 bytes), its lease token (4), the version number of its
 * command (4), the digest of its input's path or name (16), and its selection number together with
 * a digest of the input's file metadata (12). With the tag `t`, each row is followed by the digest
 * of the result record (32).
 *
 * An item that was done more than once has several rows. The row with the highest token wins,
 * unless the item also appears in an item line or a pack. base/records/legacy/snapshot-rows.ts
 * upgrades the done lines of older versions.
 */
import { SNAPSHOT_ITEM } from '../../../base/records/generated/snapshot-item.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { upgradeDoneRows, type DoneRows } from '../../../base/records/legacy/snapshot-rows.ts';
import { UNTAGGED, type SnapshotLine } from '../../../base/records/items/snapshot-forms.ts';
import { parseJson } from '../../../base/strings/json.ts';
import { RECORD_BYTES, STORED_ROW_BYTES, type CapturedRows } from './done-table.ts';
import { dataViewOf } from './hash-index.ts';
import type { ItemTable } from './item-table.ts';
import { Pack } from './pack.ts';

/** A multiple of three, so that base64 needs no padding. */
const ROWS_PER_LINE = 768;

export interface CapturedLines {
  /** The items to write as item lines, with their keys. */
  readonly items: readonly (readonly [string, ItemState])[];
  /** For each pack, a function that encodes it. */
  readonly packs: readonly (() => Buffer)[];
  /** The table of done items, as it was when captured. */
  readonly rows: CapturedRows;
  /** The numbers of the done rows to write. */
  readonly entries: Uint32Array;
}

export interface ParsedLines {
  readonly items: Map<string, ItemState>;
  readonly packs: Pack[];
  readonly done: (DoneRows & { readonly rows: Buffer })[];
  doneRows: number;
}

/** `hasRecords` is true if each row is followed by the digest of its result record. */
const rowBytesOf = (hasRecords: boolean): number =>
  STORED_ROW_BYTES + (hasRecords ? RECORD_BYTES : 0);

function* doneLines(
  { rows, entries }: CapturedLines,
  hasRecords: boolean,
): Generator<SnapshotLine> {
  const rowBytes = rowBytesOf(hasRecords);
  const matchingEntries = entries.filter((entry) => rows.hasRecord(entry) === hasRecords);
  for (let first = 0; first < matchingEntries.length; first += ROWS_PER_LINE) {
    const lineEntries = matchingEntries.subarray(first, first + ROWS_PER_LINE);
    const bytes = Buffer.alloc(lineEntries.length * rowBytes);
    const view = dataViewOf(bytes);
    lineEntries.forEach((entry, index) => rows.store(entry, view, index * rowBytes));
    yield { tag: hasRecords ? 't' : 'f', bytes };
  }
}

export function* encodeLines(captured: CapturedLines): Generator<SnapshotLine> {
  for (const [item, { phase, ...others }] of captured.items)
    yield { tag: UNTAGGED, bytes: Buffer.from(JSON.stringify({ item, phase, ...others })) };
  for (const encode of captured.packs) yield { tag: 'p', bytes: encode() };
  yield* doneLines(captured, false);
  yield* doneLines(captured, true);
}

export const corruptSnapshotText = (detail: string): string =>
  `this ledger snapshot is corrupt (${detail}), so runs ignore it and rely on older records`;

const parseItem = ({ items }: ParsedLines, text: string): string | null => {
  const line = parseJson(text);
  if (line === undefined) return corruptSnapshotText('a line is invalid JSON');
  if (!SNAPSHOT_ITEM.is(line))
    return corruptSnapshotText(`a line is malformed: ${SNAPSHOT_ITEM.why()}`);
  const { item, ...state } = line;
  if (items.has(item)) return corruptSnapshotText(`it lists item ${item} twice`);
  items.set(item, state);
  return null;
};

const parseDone = (parsed: ParsedLines, { rows, hasRecords }: DoneRows): string | null => {
  const count = (rows?.length ?? 0) / rowBytesOf(hasRecords);
  if (rows === null || count === 0 || !Number.isInteger(count))
    return corruptSnapshotText('its list of done items is truncated');
  parsed.done.push({ rows, hasRecords });
  parsed.doneRows += count;
  return null;
};

/** Adds a line to `parsed`. Returns why the line is invalid, or null. */
export const parseLine = (parsed: ParsedLines, { tag, bytes }: SnapshotLine): string | null => {
  if (tag === UNTAGGED) {
    const older = upgradeDoneRows(bytes, STORED_ROW_BYTES);
    return older === null ? parseItem(parsed, bytes.toString('utf8')) : parseDone(parsed, older);
  }
  if (tag !== 'p') return parseDone(parsed, { rows: bytes, hasRecords: tag === 't' });
  const pack = Pack.decode(bytes);
  if (pack === null) return corruptSnapshotText('its list of items cannot be decompressed');
  parsed.packs.push(pack);
  return null;
};

/**
 * Loads the lines into `table`, yielding after each. Done rows go first, because the other lines
 * override them.
 */
export function* applyLines(table: ItemTable, lines: ParsedLines): Generator<void, void> {
  table.done.reserve(lines.doneRows);
  table.packed.reserve(lines.packs.reduce((sum, { count }) => sum + count, 0));
  for (const rows of lines.done) yield table.restoreDone(rows);
  for (const [item, state] of lines.items) yield table.set(item, state);
  for (const pack of lines.packs) yield table.restorePack(pack);
}
