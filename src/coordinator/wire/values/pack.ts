/**
 * Encodes and decodes the values that group members exchange. The packed form
 * (docs/reference/agent.md) is one line of JSON, followed by the raw bytes of the value's typed
 * arrays.
 *
 * The line holds the parts of the value that JSON can represent. For every other part, such as a
 * typed array, a bigint or NaN, it holds a mark: an entry that gives the part's path within the
 * value and its type. A value that the receiver could not rebuild exactly is rejected.
 */
import { types } from 'node:util';
import { FlockstepError, messageOf, refuseUsage } from '../../../base/errors/errors.ts';
import { PACKED_HEADER, type PackedHeader } from '../../../base/records/generated/packed-header.ts';
import { arrayOver, elementTypeOf, NdArray } from './nd-array.ts';

/** Limit on the packed size of one value. */
export const VALUE_BYTES_MAX = 2 * 1024 ** 3;
/**
 * Deeper values are rejected, because both this file and the Python implementation are recursive.
 */
export const DEPTH_MAX = 200;
const NEWLINE = 0x0a;
/**
 * Larger integers are sent only in hex, because Python may be configured to reject that many
 * decimal digits.
 */
const DECIMAL_BITS_MAX = 2048;

type Mark = PackedHeader['marks'][number];
export type Chunks = [header: Uint8Array, ...arrays: Uint8Array[]];
type Path = (string | number)[];

/**
 * A value split into its JSON part, marks and arrays. `json` may contain a `bigint`. `arrays` are
 * views of the value's own memory.
 */
export interface Parts {
  readonly json: unknown;
  readonly marks: readonly Mark[];
  readonly arrays: readonly Uint8Array[];
}

const describeType = (value: unknown): string => {
  if (typeof value !== 'object' || value === null) return `a ${typeof value}`;
  const { constructor } = Object.getPrototypeOf(value) as { constructor?: { name?: string } };
  return `an instance of ${constructor?.name || 'a class'}`;
};

/** Formats a path within a value for a message, as in `value.sums[0]`. */
export const describePath = (path: Readonly<Path>, root = 'value'): string =>
  `${root}${path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`)).join('')}`;

/** Also true for the plain objects of another realm, such as a `vm` context. */
export const isPlain = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

/** Traverses one value, and collects its marks and arrays while building its JSON part. */
class ValueSplitter {
  readonly marks: Mark[] = [];
  readonly arrays: Uint8Array[] = [];
  private readonly path: Path = [];
  /** How many outer levels flockstep added around the program's value. Errors omit them. */
  private readonly wrapperDepth: number;

  constructor(wrapperDepth: number) {
    this.wrapperDepth = wrapperDepth;
  }

  /** Returns the value's JSON part. */
  visit(value: unknown): unknown {
    if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
    if (value === undefined) return this.mark({ type: 'undefined' }, undefined);
    if (Object.is(value, -0)) return this.mark({ type: 'negative-zero' }, 0);
    // Mark a whole number beyond the safe integer range as a float. JSON writes only enough digits
    // to identify the float, so Python would otherwise parse a different integer: 2 ** 60 is
    // written as 1152921504606847000.
    if (Number.isInteger(value) && !Number.isSafeInteger(value))
      return this.mark({ type: 'float' }, value);
    if (Number.isFinite(value)) return value;
    if (typeof value === 'number')
      return this.mark({ type: 'float', number: String(value) }, String(value));
    if (typeof value === 'bigint') return this.visitBigInt(value);
    if (typeof value !== 'object') return this.refuse(value);
    if (value instanceof NdArray) {
      const { data, dtype, shape } = value as NdArray;
      return this.markBytes(data, { type: 'array', dtype, shape: [...shape], class: 'NdArray' });
    }
    if (ArrayBuffer.isView(value)) return this.visitTyped(value);
    if (this.path.length - this.wrapperDepth >= DEPTH_MAX)
      refuseUsage(`the value contains itself, or is nested deeper than ${DEPTH_MAX} levels`);
    if (Array.isArray(value)) return this.visitList(value);
    if (!isPlain(value) || Object.getOwnPropertySymbols(value).length > 0) this.refuse(value);
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [key, this.visitAt(key, each)]),
    );
  }

  private visitAt(key: string | number, value: unknown): unknown {
    this.path.push(key);
    const json = this.visit(value);
    this.path.pop();
    return json;
  }

  /**
   * Encodes a bigint. Its exact value goes into the mark's `number` field, in hex. The returned
   * JSON part is a fallback for receivers that ignore that field:
   * - Up to DECIMAL_BITS_MAX bits, it is the integer itself, which is written in decimal.
   * - For a larger integer, it is an explanatory string, and the mark's type is `float`. Such a
   *   receiver tries to convert the string to a float and fails, instead of getting a wrong number.
   */
  private visitBigInt(value: bigint): bigint | string {
    const digits = (value < 0n ? -value : value).toString(16);
    const number = `${value < 0n ? '-' : ''}0x${digits}`;
    return digits.length * 4 <= DECIMAL_BITS_MAX
      ? this.mark({ type: 'integer', number }, value)
      : this.mark({ type: 'float', number }, `an integer of more than ${DECIMAL_BITS_MAX} bits`);
  }

  private visitList(list: readonly unknown[]): unknown[] {
    if (!Array.isArray(Object.getPrototypeOf(list))) this.refuse(list);
    return Array.from(list, (each, index) => this.visitAt(index, each));
  }

  private visitTyped(array: ArrayBufferView): null {
    if (Buffer.isBuffer(array)) return this.markBytes(array, { type: 'bytes', class: 'Buffer' });
    if (types.isUint8Array(array)) return this.markBytes(array, { type: 'bytes' });
    if (types.isUint8ClampedArray(array))
      return this.markBytes(array, { type: 'bytes', class: 'Uint8ClampedArray' });
    const dtype = elementTypeOf(array) ?? this.refuse(array);
    const { length } = array as Float64Array;
    return this.markBytes(array, { type: 'array', dtype, shape: [length] });
  }

  private markBytes(array: ArrayBufferView, mark: Omit<Mark, 'path'>): null {
    this.arrays.push(new Uint8Array(array.buffer, array.byteOffset, array.byteLength));
    return this.mark({ ...mark, bytes: array.byteLength }, null);
  }

  /** Adds a mark at the current path, and returns `json`, which stands in for the marked part. */
  private mark<T>(mark: Omit<Mark, 'path'>, json: T): T {
    this.marks.push({ path: [...this.path], ...mark });
    return json;
  }

  private refuse(value: unknown): never {
    refuseUsage(
      `${describePath(this.path.slice(this.wrapperDepth))} is ${describeType(value)}, ` +
        'which cannot be sent without loss: ' +
        'send plain objects, arrays, typed arrays, strings and numbers',
    );
  }
}

/**
 * Splits a value into parts. Throws E_USAGE for a value that would not arrive unchanged. The path
 * in the error omits the outermost `wrapperDepth` levels, which flockstep added around the
 * program's value.
 */
export const partsOf = (value: unknown, wrapperDepth = 0): Parts => {
  const splitter = new ValueSplitter(wrapperDepth);
  const json = splitter.visit(value) ?? null;
  return { json, marks: splitter.marks, arrays: splitter.arrays };
};

export const sizeOf = (chunks: readonly Uint8Array[]): number =>
  chunks.reduce((sum, { length }) => sum + length, 0);

const stringifyWithBigInts = (json: unknown): string => {
  if (typeof json === 'bigint') return String(json);
  if (typeof json !== 'object' || json === null) return JSON.stringify(json ?? null);
  if (Array.isArray(json)) return `[${json.map(stringifyWithBigInts).join()}]`;
  const fields = Object.entries(json).filter(([, each]) => each !== undefined);
  return `{${fields.map(([key, each]) => `${JSON.stringify(key)}:${stringifyWithBigInts(each)}`).join()}}`;
};

/**
 * Serializes the JSON part. Uses the faster `JSON.stringify` unless the value contains a `bigint`,
 * which that function rejects.
 */
export const stringifyParts = ({ json, marks }: Parts): string =>
  marks.some(({ type }) => type === 'integer') ? stringifyWithBigInts(json) : JSON.stringify(json);

const headerOf = (parts: Parts): Buffer => {
  try {
    return Buffer.from(
      `{"value":${stringifyParts(parts)},"marks":${JSON.stringify(parts.marks)}}\n`,
    );
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new FlockstepError(
      'E_BUDGET',
      'the value is too large to encode as JSON: use typed arrays',
    );
  }
};

/** The chunks that together are the packed form. Throws E_BUDGET above the limit. */
export const packParts = (parts: Parts): Chunks => {
  const chunks: Chunks = [headerOf(parts), ...parts.arrays];
  const bytes = sizeOf(chunks);
  if (bytes > VALUE_BYTES_MAX)
    throw new FlockstepError(
      'E_BUDGET',
      `the value has ${bytes} bytes, but the limit is 2 GiB: send it in parts`,
    );
  return chunks;
};

/** Equal values give equal bytes, if their keys have the same order. Throws E_USAGE or E_BUDGET. */
export const pack = (value: unknown): Uint8Array[] => packParts(partsOf(value));

export const damagedValue = (why: string): FlockstepError =>
  new FlockstepError(
    'E_RECORD',
    `a message or saved state in the shared directory is damaged (${why}). Check the file ` +
      'system, then run the program again',
  );

/** Parses the JSON line of a packed value. Throws E_RECORD if it is invalid. */
export const parseHeader = (line: Uint8Array): PackedHeader => {
  let header: unknown;
  try {
    header = JSON.parse(Buffer.from(line.buffer, line.byteOffset, line.length).toString());
  } catch (error) {
    throw damagedValue(messageOf(error));
  }
  if (!PACKED_HEADER.is(header)) throw damagedValue(PACKED_HEADER.why());
  return header;
};

/** Parses a mark's `number`: a bigint in hex, or a float such as NaN or -Infinity. */
const parseMarkedNumber = (text: string): number | bigint => {
  if (text.startsWith('-')) return -parseMarkedNumber(text.slice(1));
  return text.startsWith('0x') ? BigInt(text) : Number(text);
};

/** Whether the marked number is unchanged by a plain JSON round trip. */
export const survivesJson = ({ type, number }: Mark): boolean => {
  if (number === undefined) return true;
  return (
    type === 'integer' &&
    String(Number(parseMarkedNumber(number))) === String(parseMarkedNumber(number))
  );
};

/**
 * Rebuilds a part that was sent as raw bytes. The mark's `class` says what the sender had. A
 * `scalar` is a single NumPy value, which becomes a number, bigint or boolean where possible.
 */
const decodeBinaryPart = (mark: Mark, buffer: ArrayBuffer): unknown => {
  const { dtype, shape = [] } = mark;
  if (dtype === undefined) {
    if (mark.class === 'Buffer') return Buffer.from(buffer);
    return new (mark.class === 'Uint8ClampedArray' ? Uint8ClampedArray : Uint8Array)(buffer);
  }
  const { data } = new NdArray(arrayOver(dtype, buffer), shape, dtype);
  const fitsPlainTypedArray = elementTypeOf(data) === dtype && mark.class !== 'NdArray';
  if (mark.class === 'scalar' && (fitsPlainTypedArray || dtype === 'bool')) {
    const [only = 0] = data;
    if (dtype === 'bool') return only !== 0;
    return Number.isSafeInteger(Number(only)) ? Number(only) : only;
  }
  return fitsPlainTypedArray && shape.length === 1 ? data : new NdArray(data, shape, dtype);
};

/**
 * Sets the value at `path`, and returns the root. Defines the property instead of assigning it,
 * because the key may be `__proto__`.
 */
const withValueAt = (root: unknown, path: Readonly<Path>, value: unknown): unknown => {
  const key = path.at(-1);
  if (key === undefined) return value;
  let holder = root;
  for (const step of path.slice(0, -1))
    holder = Object.getOwnPropertyDescriptor(holder ?? 0, step)?.value;
  if (typeof holder !== 'object' || holder === null)
    throw damagedValue('part of its structure is missing');
  const property = { value, writable: true, enumerable: true, configurable: true };
  Object.defineProperty(holder, key, property);
  return root;
};

/** Rebuilds a value without copying `arrays`, each of which must span its whole buffer. */
export const assemble = (
  header: PackedHeader,
  arrays: readonly Uint8Array<ArrayBuffer>[],
): unknown => {
  let value: unknown = header.value;
  let next = 0;
  for (const mark of header.marks) {
    const array = mark.bytes === undefined ? undefined : arrays[next++];
    if (array !== undefined)
      value = withValueAt(value, mark.path, decodeBinaryPart(mark, array.buffer));
    else if (mark.number !== undefined)
      value = withValueAt(value, mark.path, parseMarkedNumber(mark.number));
    else if (mark.type === 'undefined') value = withValueAt(value, mark.path, undefined);
    else if (mark.type === 'negative-zero') value = withValueAt(value, mark.path, -0);
  }
  return value;
};

/** Rebuilds a value from chunks. The data is copied, so the caller may reuse each chunk. */
export class Unpacker {
  private readonly totalBytes: number;
  /** The pieces of the header line, until its newline arrives. */
  private readonly headerPieces: Uint8Array[] = [];
  private header: PackedHeader | null = null;
  private arrays: Uint8Array<ArrayBuffer>[] = [];
  /** The array that is being filled. `offset` is the number of bytes that it has received. */
  private arrayIndex = 0;
  private offset = 0;

  /** `bytes` is the size of the packed form, which bounds what a damaged header can allocate. */
  constructor(bytes: number) {
    this.totalBytes = bytes;
  }

  /** Adds the next chunk. Throws E_RECORD if the data is invalid. */
  push(chunk: Uint8Array): void {
    let rest = this.header === null ? this.takeHeader(chunk) : chunk;
    while (rest.length > 0) {
      const array = this.arrays[this.arrayIndex];
      if (array === undefined) throw damagedValue('it is longer than its recorded size');
      const part = rest.subarray(0, array.length - this.offset);
      array.set(part, this.offset);
      rest = rest.subarray(part.length);
      this.offset += part.length;
      if (this.offset < array.length) return;
      this.arrayIndex += 1;
      this.offset = 0;
    }
  }

  /** Throws E_RECORD if bytes are missing. */
  finish(): unknown {
    if (this.header === null || sizeOf(this.arrays.slice(this.arrayIndex)) > 0)
      throw damagedValue('it is truncated');
    return assemble(this.header, this.arrays);
  }

  /** Returns the part of the chunk that follows the header. */
  private takeHeader(chunk: Uint8Array): Uint8Array {
    const end = chunk.indexOf(NEWLINE) + 1 || chunk.length;
    this.headerPieces.push(Buffer.from(chunk.subarray(0, end)));
    if (chunk[end - 1] === NEWLINE) {
      const line = Buffer.concat(this.headerPieces.splice(0));
      this.header = parseHeader(line);
      const sizes = this.header.marks.flatMap(({ bytes }) => bytes ?? []);
      if (sizes.reduce((sum, each) => sum + each, line.length) !== this.totalBytes)
        throw damagedValue('its size does not match the recorded sizes of its arrays');
      this.arrays = sizes.map((bytes) => new Uint8Array(bytes));
    }
    return chunk.subarray(end);
  }
}

/** Throws E_RECORD if the bytes are not a valid packed value. */
export const unpack = (bytes: Uint8Array): unknown => {
  const unpacker = new Unpacker(bytes.length);
  unpacker.push(bytes);
  return unpacker.finish();
};
