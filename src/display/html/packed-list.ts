/**
 * Keeps the columns of a report compressed in memory while they are being built, and serializes
 * them to JSON in chunks.
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';

const BLOCK_VALUES = 4096;

/** An append-only list that is compressed in blocks. */
export class PackedList<T extends string | number> {
  length = 0;
  private readonly blocks: Uint8Array[] = [];
  /** The newest values, which are not compressed yet. */
  private values: T[] = [];

  push(value: T): void {
    this.length += 1;
    if (this.values.length === BLOCK_VALUES) {
      const block = deflateRawSync(JSON.stringify(this.values), { level: constants.Z_BEST_SPEED });
      // Copy the block so that zlib's larger output buffer can be garbage-collected.
      this.blocks.push(new Uint8Array(block));
      this.values = [];
    }
    this.values.push(value);
  }

  padTo(length: number, value: T): this {
    while (this.length < length) this.push(value);
    return this;
  }

  map(change: (value: T) => T): PackedList<T> {
    const changed = new PackedList<T>();
    for (const value of this) changed.push(change(value));
    return changed;
  }

  *[Symbol.iterator](): Generator<T> {
    for (const block of this.blocks) yield* JSON.parse(inflateRawSync(block).toString()) as T[];
    yield* this.values;
  }

  /** Serializes the list to a JSON array, one block at a time. */
  *json(): Generator<string> {
    yield '[';
    for (const block of this.blocks) yield `${inflateRawSync(block).toString().slice(1, -1)},`;
    yield JSON.stringify(this.values).slice(1);
  }
}

/** Like `T`, but any array of strings or numbers in it may be a PackedList. */
export type Packed<T> = T extends readonly (infer Value extends string | number)[]
  ? T | PackedList<Value>
  : { readonly [Key in keyof T]: Packed<T[Key]> };

const hasPackedList = (value: unknown): value is object =>
  value instanceof PackedList ||
  (typeof value === 'object' && value !== null && Object.values(value).some(hasPackedList));

/** Serializes a value to JSON in chunks. Each PackedList is written as an ordinary array. */
export function* jsonParts(value: unknown): Generator<string> {
  if (value instanceof PackedList) return yield* value.json();
  if (!hasPackedList(value)) return yield JSON.stringify(value);
  const isArray = Array.isArray(value);
  let delimiter = isArray ? '[' : '{';
  for (const [key, part] of Object.entries(value)) {
    if (part === undefined) continue;
    yield isArray ? delimiter : `${delimiter}${JSON.stringify(key)}:`;
    yield* jsonParts(part);
    delimiter = ',';
  }
  yield isArray ? ']' : '}';
}
