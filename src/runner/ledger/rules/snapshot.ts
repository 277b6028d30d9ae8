/**
 * Encodes and decodes snapshots. A snapshot is the state of a shard after its transactions 1 .. n,
 * in one file. A delta has the same format, but holds only the items that changed `since` an
 * earlier transaction. An image is a snapshot in binary encoding
 * (base/records/items/snapshot-forms.ts), and may be taken after any transaction.
 *
 * The first line is a digest-protected flockstep-snapshot-v7 header with the length and SHA-256 of
 * the other lines (snapshot-lines.ts).
 *
 * A shard restored from these files behaves like one that read its whole log. A file that fails
 * validation is rejected with a reason.
 *
 * Capturing the state is synchronous and copies no rows. Encoding and decoding are generators, so
 * that the caller can yield to other work between their steps.
 */
import { createHash } from 'node:crypto';
import { check } from '../../../base/errors/assert.ts';
import { parseSealedRecord, sealRecord } from '../../../base/records/envelope.ts';
import { SNAPSHOT, type Snapshot } from '../../../base/records/generated/snapshot.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { segmentStart } from '../../../base/records/segment.ts';
import type { TableChanges } from './item-table.ts';
import { startShardSelection, emptyShard, type ShardState } from './ledger.ts';
import {
  NEWLINE,
  TEXT,
  type SnapshotEncoding,
} from '../../../base/records/items/snapshot-forms.ts';
import {
  applyLines,
  corruptSnapshotText,
  encodeLines,
  parseLine,
  type CapturedLines,
  type ParsedLines,
} from './snapshot-lines.ts';

/** Runs a generator to completion synchronously, and returns its result. */
export const runToCompletion = <T>(steps: Generator<void, T>): T => {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
};

/** The state of a shard, captured for a snapshot or a delta. */
export interface CapturedShard extends CapturedLines {
  readonly header: Omit<Snapshot, 'schema' | 'incarnation' | 'bytes' | 'sha256' | 'digest'>;
}

/**
 * Copies the header fields from a `ShardState`, which documents them. The exception is `kept`, the
 * number of items that are not done.
 */
const headerOf = (state: ShardState): Omit<CapturedShard['header'], 'done'> => {
  const { epoch, shard, shards, number, last, segment, view } = state;
  const { selection, earlier, failedBefore, applied, features } = state;
  return {
    epoch,
    shard,
    shards,
    number,
    last,
    segment,
    view,
    members: [...state.members],
    ...(selection === 0 ? {} : { selection }),
    ...(earlier === 0 ? {} : { earlier }),
    ...(failedBefore === 0 ? {} : { failedBefore }),
    ...(features.size === 0 ? {} : { features: [...features] }),
    ...(applied === 0 ? {} : { applied }),
    kept: state.items.notDone,
  };
};

const withStates = ({ items }: ShardState, keys: readonly string[]): [string, ItemState][] =>
  keys.map((item) => {
    const state = items.get(item);
    check(state !== undefined, 'an indexed item is known');
    return [item, state];
  });

/**
 * Captures the whole state of a shard. With `isPacked`, items that are not done stay in their
 * compressed blocks (pack.ts), so only releases that support the `packed-items` format extension
 * can read the snapshot. Otherwise each such item is decoded and written as a separate line.
 */
export const captureShard = (state: ShardState, isPacked = false): CapturedShard => {
  const { pending, leased, committing, failed, withdrawn, setAside } = state;
  const { packed, done } = state.items;
  // Write the items in their in-memory order, so that a restored shard grants leases in the same
  // order as the original.
  const keys = isPacked
    ? [...leased, ...committing]
    : [...pending, ...leased, ...committing, ...failed, ...withdrawn, ...setAside];
  return {
    header: {
      ...headerOf(state),
      done: done.count,
      ...(isPacked && { requires: ['packed-items'] }),
    },
    items: withStates(state, keys),
    packs: isPacked ? packed.capture(0) : [],
    rows: done.capture(),
    entries: new Uint32Array(done.count).map((_, entry) => entry),
  };
};

/** Captures a delta of the `changes` that followed the transaction with the digest `since`. */
export const captureChanges = (
  state: ShardState,
  since: string,
  changes: TableChanges,
): CapturedShard => {
  const { packed, done, leased, committing } = state.items;
  const keys = [...changes.others];
  const held = keys.filter((item) => leased.has(item) || committing.has(item));
  const entries = keys.map((item) => done.find(item)).filter((entry) => entry >= 0);
  return {
    header: { ...headerOf(state), done: entries.length, requires: ['packed-items'], since },
    items: withStates(state, held),
    packs: packed.capture(changes.firstRow),
    rows: done.capture(),
    entries: Uint32Array.from(entries),
  };
};

/**
 * Encodes a snapshot or a delta in steps, and returns the bytes of its file. `incarnation` is the
 * writer's ID.
 */
export function* encodeSnapshot(
  captured: CapturedShard,
  incarnation: string,
  encoding: SnapshotEncoding = TEXT,
): Generator<void, Uint8Array> {
  const chunks: Buffer[] = [];
  const bodyHash = createHash('sha256');
  for (const line of encodeLines(captured)) {
    chunks.push(...encoding.write(line, bodyHash));
    yield;
  }
  const header = sealRecord({
    schema: SNAPSHOT.schema as Snapshot['schema'],
    ...captured.header,
    incarnation,
    bytes: chunks.reduce((bytes, { length }) => bytes + length, 0),
    sha256: bodyHash.digest('hex'),
  });
  return Buffer.concat([header, ...chunks]);
}

type ShardId = Pick<ShardState, 'epoch' | 'shard' | 'shards'>;

export interface ParsedSnapshot extends ParsedLines {
  readonly header: Snapshot;
}

/** Checks and parses a snapshot or a delta in steps. Returns the reason if it is invalid. */
export function* parseSnapshot(
  bytes: Uint8Array,
  { epoch, shard, shards }: ShardId,
  encoding: SnapshotEncoding = TEXT,
): Generator<void, ParsedSnapshot | string> {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const end = buffer.indexOf(NEWLINE);
  if (end < 0)
    return buffer.length === 0 ? 'empty' : corruptSnapshotText('its header is truncated');
  const opened = parseSealedRecord(buffer.toString('utf8', 0, end), SNAPSHOT);
  if (!opened.ok) return opened.reason;
  const header = opened.value;
  if (header.epoch !== epoch) return corruptSnapshotText('its header names a different job');
  if (header.shard !== shard || header.shards !== shards)
    return corruptSnapshotText('its header names a different shard');
  const body = buffer.subarray(end + 1);
  if (body.length !== header.bytes)
    return corruptSnapshotText(`it has ${body.length} bytes of data instead of ${header.bytes}`);
  const bodyHash = createHash('sha256');
  const lines: ParsedLines = { items: new Map(), packs: [], done: [], doneRows: 0 };
  let reason: string | null = null;
  for (let start = 0; start < body.length;) {
    const line = encoding.read(body, start, bodyHash);
    if (line === null)
      return corruptSnapshotText(
        encoding === TEXT ? 'its last line is incomplete' : 'a line is damaged',
      );
    reason ??= parseLine(lines, line);
    start = line.end;
    yield;
  }
  if (bodyHash.digest('hex') !== header.sha256)
    return corruptSnapshotText('its checksum does not match');
  return reason ?? { ...lines, header };
}

/**
 * Applies a parsed snapshot or delta to `state`, in steps. For a snapshot, `state` must be empty.
 * For a delta, the last transaction applied to `state` must be the one that the header's `since`
 * identifies.
 */
export function* applySnapshot(state: ShardState, parsed: ParsedSnapshot): Generator<void, void> {
  const { number, last, segment, view, members, features = [] } = parsed.header;
  const { selection = 0, earlier = 0, failedBefore = 0, applied = 0 } = parsed.header;
  if (selection > state.selection) startShardSelection(state, selection);
  Object.assign(state, { number, last, segment, view, earlier, failedBefore, applied });
  state.rolled = segmentStart(segment) - 1;
  state.members = new Set(members);
  for (const feature of features) state.features.add(feature);
  yield* applyLines(state.items, parsed);
}

export type Restored =
  | { readonly ok: true; readonly state: ShardState; readonly header: Snapshot }
  | { readonly ok: false; readonly reason: string };

const refuse = (reason: string): Restored => ({ ok: false, reason });

/** Restores a shard from a snapshot or an image, in steps. */
export function* decodeSnapshot(
  bytes: Uint8Array,
  shardId: ShardId,
  encoding: SnapshotEncoding = TEXT,
): Generator<void, Restored> {
  const parsed = yield* parseSnapshot(bytes, shardId, encoding);
  if (typeof parsed === 'string') return refuse(parsed);
  const { header, items, packs, doneRows } = parsed;
  if (header.since !== undefined)
    return refuse(corruptSnapshotText('it holds only recent changes instead of all items'));
  if (encoding === TEXT && segmentStart(header.segment) !== header.number + 1)
    return refuse(corruptSnapshotText('its link to the next ledger directory is wrong'));
  const state = emptyShard(shardId.epoch, shardId.shard, shardId.shards);
  yield* applySnapshot(state, parsed);
  const kept = packs.reduce((sum, { count }) => sum + count, items.size);
  if (state.items.notDone !== kept) return refuse(corruptSnapshotText('it lists an item twice'));
  if (state.items.done.count !== doneRows)
    return refuse(corruptSnapshotText('it lists a done item twice'));
  if (kept !== header.kept || doneRows !== header.done)
    return refuse(corruptSnapshotText('its item count does not match its header'));
  return { ok: true, state, header };
}

const mismatchText = (detail: string): string =>
  `this snapshot does not match the ledger that it summarizes (${detail}). ` +
  'Runs may still load it, so stop the job and move the file away';

/**
 * Describes the first way in which the shard state `actualState` differs from `expectedState`.
 * Returns null if they are equal.
 */
export const describeDifference = (
  expectedState: ShardState,
  actualState: ShardState,
): string | null => {
  for (const key of ['epoch', 'shard', 'shards', 'number', 'last', 'segment', 'rolled'] as const)
    if (expectedState[key] !== actualState[key])
      return mismatchText(`field '${key}' is ${actualState[key]} instead of ${expectedState[key]}`);
  for (const key of ['view', 'selection', 'earlier', 'failedBefore', 'applied'] as const)
    if (expectedState[key] !== actualState[key])
      return mismatchText(`field '${key}' is ${actualState[key]} instead of ${expectedState[key]}`);
  if ([...expectedState.members].toSorted().join() !== [...actualState.members].toSorted().join())
    return mismatchText('they list different members');
  for (const [item, state] of expectedState.items) {
    const found = actualState.items.get(item);
    if (found === undefined) return mismatchText(`item ${state.name ?? item} is missing`);
    for (const key of ITEM_KEYS) {
      if (found[key] === state[key]) continue;
      const [actual, expected] = [found[key], state[key]].map((value) => JSON.stringify(value));
      if (actual !== expected)
        return mismatchText(
          `field '${key}' of item ${state.name ?? item} is ${actual} instead of ${expected}`,
        );
    }
  }
  return expectedState.items.size === actualState.items.size
    ? null
    : mismatchText('the snapshot has extra items');
};

/** The fields of an item's state that `describeDifference` compares. */
const ITEM_KEYS = [
  'phase',
  'name',
  'bytes',
  'parent',
  'adopted',
  'grants',
  'attempts',
  'owner',
  'record',
  'sealed',
  'reason',
  'content',
  'stored',
  'round',
  'losses',
  'interruptions',
  'overruns',
  'request',
  'origin',
  'selection',
  'from',
  'delay',
  'exhausted',
  'retains',
] as const;
