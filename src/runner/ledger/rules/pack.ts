/**
 * A pack is a compressed block of up to 128 pending, failed or withdrawn items, with the same
 * layout in memory and on disk. Each item has a fixed-size row with the fields needed for counting,
 * ordering and searching (sizes in bytes):
 *
 * key (32) ‖ prefix of its identity digest (8) ‖ selection (4) ‖ turn (4) ‖ parameter "#" (4) ‖
 * hash of its name (2) ‖ hash of its basename (2) ‖ rank (1) ‖ flags (1) ‖ line number (1)
 *
 * The identity is the input's path or name. The rank is the item's priority, and the turn is its
 * start order within that rank (order.ts). The item's full state is one line of JSON in the pack's
 * deflated text, which is decoded on demand.
 *
 * Rows are immutable, with two exceptions: the flags are zeroed when the item is removed, and the
 * selection number is raised when a run reselects items in bulk (kept.ts). The row's selection
 * number overrides the one in the JSON.
 */
import { basename } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { FlockstepError, messageOf } from '../../../base/errors/errors.ts';
import { SNAPSHOT_ITEM } from '../../../base/records/generated/snapshot-item.ts';
import { inputIdentityOf } from '../../../base/records/items/item-input.ts';
import { nameDigest } from '../../../base/records/items/item-key.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { numberIn } from '../../../base/records/items/values.ts';
import { merged } from '../../../base/errors/merged.ts';
import { parseJson } from '../../../base/strings/json.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { KEY_BYTES, dataViewOf } from './hash-index.ts';
import { isPosition, priorityOf } from './order.ts';

export const PACK_ROWS = 128;
/**
 * A pack is full once its items' values reach this total length, because its text must fit in one
 * string.
 */
const VALUE_CHARACTERS_MAX = 4 * 1024 * 1024;
/** The length of V8's longest string, and therefore the limit on a pack's decompressed text. */
const TEXT_BYTES_MAX = 2 ** 29 - 24;

export const IDENTITY_AT = KEY_BYTES;
const SELECTION_AT = IDENTITY_AT + 8;
const TURN_AT = SELECTION_AT + 4;
const NUMBER_AT = TURN_AT + 4;
const NAME_AT = NUMBER_AT + 4;
const BASENAME_AT = NAME_AT + 2;
const RANK_AT = BASENAME_AT + 2;
const FLAGS_AT = RANK_AT + 1;
const LINE_AT = FLAGS_AT + 1;
export const ROW_BYTES = LINE_AT + 1;

/** Stored in place of the parameter "#" (the original input position) if the item has none. */
const NO_NUMBER = 0xffff_ffff;

export const FLAG = {
  pending: 1,
  failed: 2,
  withdrawn: 4,
  /** The item has a retry delay. */
  delayed: 8,
  /** The item was leased or cancelled at least once. */
  started: 16,
  /** The item is a named input, rather than one added by a command or program. */
  input: 32,
  /** The item was added by a program, and has no parent item. */
  fromProgram: 64,
  cancelled: 128,
} as const;

export const ANY_PHASE = FLAG.pending | FLAG.failed | FLAG.withdrawn;

export type PackedState = ItemState & { readonly phase: 'pending' | 'failed' | 'withdrawn' };

const flagsOf = (state: PackedState): number =>
  FLAG[state.phase] |
  (state.delay === undefined ? 0 : FLAG.delayed) |
  (state.grants === 0 ? 0 : FLAG.started) |
  (state.adopted || inputIdentityOf(state) === null ? 0 : FLAG.input) |
  (state.adopted && state.parent === null ? FLAG.fromProgram : 0) |
  (state.cancelled === true ? FLAG.cancelled : 0);

/** The upper half of 32-bit FNV-1a over the UTF-16 code units, XORed with its lower half. */
export const hashOfName = (name: string): number => {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < name.length; at++)
    hash = Math.imul(hash ^ name.charCodeAt(at), 0x0100_0193);
  return (hash ^ (hash >>> 16)) & 0xffff;
};

export const hashOfBasename = (path: string): number => hashOfName(basename(path));

/**
 * The basename hash of an item whose name and path (`origin`) have different basenames. A row has
 * room for only one hash, so searches treat this value as matching every basename.
 */
export const ANY_BASENAME = 0;

const basenameHashOf = ({ name, origin }: ItemState): number => {
  const hash = hashOfBasename(name ?? '');
  return origin === undefined || hashOfBasename(origin) === hash ? hash : ANY_BASENAME;
};

/**
 * Builds the error for an item that cannot be decoded. The snapshot file that held it has already
 * passed its checksum, so this indicates a bug in the writer rather than corruption.
 */
const malformedItemError = (reason: string): FlockstepError =>
  new FlockstepError(
    'E_RECORD',
    'internal error: cannot load the job, because flockstep wrote an invalid item to a ledger ' +
      `snapshot (schema violation: ${reason}); please report this bug`,
    {
      details: { reason },
    },
  );

export class Pack {
  readonly view: DataView;
  /** The number of rows, including those of removed items. */
  count = 0;
  /** The number of rows that are still in use. `PackedTable` updates it. */
  used = 0;
  /** Every flag that any row has had, so that a search can skip the pack. */
  allFlags = 0;
  private valueCharacters = 0;
  private readonly rows: Buffer;
  /** The deflated JSON lines. Null until the entries of `states` have been compressed. */
  private text: Uint8Array | null = null;
  private lines: readonly string[] | null = null;
  /** The decoded states, indexed by line number. */
  private states: (ItemState | undefined)[] = [];

  constructor(rows: Buffer = Buffer.alloc(PACK_ROWS * ROW_BYTES)) {
    this.rows = rows;
    this.view = dataViewOf(rows);
  }

  /**
   * `bytes` holds a one-byte row count, the rows and the deflated text. Returns null if it is not a
   * valid pack.
   */
  static decode(bytes: Buffer): Pack | null {
    const count = bytes[0] ?? 0;
    const end = 1 + count * ROW_BYTES;
    if (count === 0 || count > PACK_ROWS || end >= bytes.length) return null;
    const pack = new Pack(bytes.subarray(1, end));
    pack.count = count;
    pack.text = bytes.subarray(end);
    for (let at = 1 + FLAGS_AT; at < end; at += ROW_BYTES) {
      const flags = bytes[at] as number;
      const phase = flags & ANY_PHASE;
      if (phase !== FLAG.pending && phase !== FLAG.failed && phase !== FLAG.withdrawn) return null;
      pack.allFlags |= flags;
    }
    return pack;
  }

  /**
   * Takes a snapshot of the rows from `first` onwards, and returns a function that encodes it.
   * Returns null if none of those rows is in use.
   */
  capture(first: number): (() => Buffer) | null {
    const flags = new Uint8Array(this.count);
    const selections = new Uint32Array(this.count);
    for (let row = first; row < this.count; row++) {
      flags[row] = this.flags(row);
      selections[row] = this.selection(row);
    }
    return flags.some((each) => each !== 0) ? () => this.encode(flags, selections) : null;
  }

  private encode(flags: Uint8Array, selections: Uint32Array): Buffer {
    const rows = Buffer.from(this.rows);
    let count = 0;
    for (let row = 0; row < flags.length; row++) {
      if (flags[row] === 0) continue;
      if (count < row) rows.copyWithin(count * ROW_BYTES, row * ROW_BYTES, (row + 1) * ROW_BYTES);
      rows.writeUInt32BE(selections[row] as number, count * ROW_BYTES + SELECTION_AT);
      rows[count++ * ROW_BYTES + FLAGS_AT] = flags[row] as number;
    }
    return Buffer.concat([Buffer.of(count), rows.subarray(0, count * ROW_BYTES), this.deflated()]);
  }

  get isFull(): boolean {
    return this.count === PACK_ROWS || this.valueCharacters >= VALUE_CHARACTERS_MAX;
  }

  /**
   * Appends an item. Must not be called on a pack that was loaded from a file, or after `shrink`.
   */
  add(item: string, state: PackedState): number {
    const { rows, view } = this;
    const at = this.count * ROW_BYTES;
    const { rank, position } = priorityOf(state);
    const number = numberIn(state.parameters);
    const flags = flagsOf(state);
    rows.write(item, at, KEY_BYTES, 'hex');
    nameDigest(inputIdentityOf(state)).copy(rows, at + IDENTITY_AT, 0, SELECTION_AT - IDENTITY_AT);
    view.setUint32(at + SELECTION_AT, state.selection ?? 0);
    view.setUint32(at + TURN_AT, position);
    view.setUint32(at + NUMBER_AT, number < NO_NUMBER ? number : NO_NUMBER);
    view.setUint16(at + NAME_AT, hashOfName(state.name ?? ''));
    view.setUint16(at + BASENAME_AT, basenameHashOf(state));
    view.setUint8(at + RANK_AT, rank);
    view.setUint8(at + FLAGS_AT, flags);
    view.setUint8(at + LINE_AT, this.count);
    this.allFlags |= flags;
    for (const { value } of state.parameters ?? []) this.valueCharacters += value.length;
    this.states.push(state);
    this.text = null;
    return this.count++;
  }

  /** Marks the row's item as removed. */
  clear(row: number): void {
    this.view.setUint8(row * ROW_BYTES + FLAGS_AT, 0);
  }

  select(row: number, selection: number): void {
    this.view.setUint32(row * ROW_BYTES + SELECTION_AT, selection);
  }

  key(row: number): string {
    return this.rows.toString('hex', row * ROW_BYTES, row * ROW_BYTES + KEY_BYTES);
  }

  flags(row: number): number {
    return this.view.getUint8(row * ROW_BYTES + FLAGS_AT);
  }

  selection(row: number): number {
    return this.view.getUint32(row * ROW_BYTES + SELECTION_AT);
  }

  /** Rank and turn as one number. A lower one starts first. */
  priority(row: number): number {
    const at = row * ROW_BYTES;
    return this.view.getUint8(at + RANK_AT) * 2 ** 32 + this.view.getUint32(at + TURN_AT);
  }

  /** The item's input position, or null if its state must be decoded to find it. */
  position(row: number): number | null {
    const turn = this.view.getUint32(row * ROW_BYTES + TURN_AT);
    if (isPosition(turn)) return turn;
    return this.view.getUint32(row * ROW_BYTES + NUMBER_AT) === NO_NUMBER ? Infinity : null;
  }

  nameHash(row: number): number {
    return this.view.getUint16(row * ROW_BYTES + NAME_AT);
  }

  lastPartHash(row: number): number {
    return this.view.getUint16(row * ROW_BYTES + BASENAME_AT);
  }

  /** The first four bytes of the item's key. */
  keyStart(row: number): number {
    return this.view.getUint32(row * ROW_BYTES);
  }

  identityHash(row: number): number {
    return this.view.getInt32(row * ROW_BYTES + IDENTITY_AT);
  }

  /**
   * Decodes a row's full state, and caches it until `shrink`. Throws E_RECORD if it is malformed.
   */
  state(row: number): ItemState {
    const line = this.view.getUint8(row * ROW_BYTES + LINE_AT);
    const state = (this.states[line] ??= this.parse(this.key(row), line));
    const selection = this.selection(row);
    return selection === (state.selection ?? 0) ? state : merged(state, { selection });
  }

  /** The decompressed JSON lines, including those of removed items. */
  inflated(): Buffer {
    try {
      return inflateRawSync(this.deflated(), { maxOutputLength: TEXT_BYTES_MAX });
    } catch (error) {
      ignoreFailure(error);
      throw malformedItemError(messageOf(error));
    }
  }

  /** Frees the decoded states. */
  shrink(): void {
    this.deflated();
    this.states = [];
    this.lines = null;
  }

  private parse(item: string, line: number): ItemState {
    this.lines ??= this.inflated().toString().split('\n');
    const state = parseJson(this.lines[line] ?? '') as ItemState | undefined;
    if (!SNAPSHOT_ITEM.is({ item, ...state })) throw malformedItemError(SNAPSHOT_ITEM.why());
    return state as ItemState;
  }

  private deflated(): Uint8Array {
    if (this.text !== null) return this.text;
    const lines = this.states.map((state) => JSON.stringify(state)).join('\n');
    // Copy the result so that zlib's output buffer, which is ten times as large, can be freed.
    return (this.text = new Uint8Array(deflateRawSync(lines, { level: 1 })));
  }
}
