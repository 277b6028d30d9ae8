/** The client's side of values: puts each into a line or a file of its own, and reads it back. */
import { createHash } from 'node:crypto';
import { messageOf, storeError } from '../../../base/errors/errors.ts';
import type { Packed } from '../../../base/records/generated/agent-request.ts';
import { whyUnparsable } from '../../../base/strings/wire-text.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import type { ItemFiles } from '../channel.ts';
import { createVerifier, extendCrc32 } from './checksum.ts';
import {
  assemble,
  damagedValue,
  pack,
  packParts,
  parseHeader,
  partsOf,
  sizeOf,
  unpack,
  Unpacker,
  type Chunks,
} from './pack.ts';

interface WriteOptions {
  readonly withSha256?: boolean;
}

/** A value as a protocol line carries it. If `packed` is present, `json` is ignored. */
export interface LineValue {
  readonly json: unknown;
  readonly packed?: Packed | undefined;
}

/**
 * A copy of a value, taken when the program passed it. The function writes its file, if it needs one.
 * A value that may be stored needs `withSha256`.
 */
export type Outgoing = (options?: WriteOptions) => LineValue | Promise<LineValue>;

/** A larger value gets a file. As base64, this much still fits an envelope. */
export const INLINE_BYTES_MAX = 32 * 1024;
const PART_BYTES = 4 * 1024 * 1024;
/** More arrays are joined before they are written, because each costs a system call. */
const CHUNKS_MAX = 64;
/** Stands for the JSON nesting that a request adds around a value, which counts towards the limit on depth. */
const REQUEST_LEVELS = '[[[[';

/** The packed form of a large value, in memory that the program cannot change. */
interface Snapshot {
  readonly chunks: readonly Uint8Array[];
  /** The value may take over the memory, so this is called at most once, after the file is written. */
  readonly toValue: () => unknown;
}

const snapshotOf = (chunks: Chunks): Snapshot => {
  if (chunks.length > CHUNKS_MAX) {
    const bytes = Buffer.concat(chunks);
    return { chunks: [bytes], toValue: () => unpack(bytes) };
  }
  const [header, ...originals] = chunks;
  const arrays = originals.map((array) => new Uint8Array(array));
  return { chunks: [header, ...arrays], toValue: () => assemble(parseHeader(header), arrays) };
};

export const pathOfValue = ({ packed }: LineValue): string | undefined =>
  packed !== undefined && 'path' in packed ? packed.path : undefined;

export class Transfer {
  /** The path prefix of this client's value files. The agent supplies it when the job is open. */
  prefix = '';
  private readonly files: ItemFiles;
  /** The results of `copy`, which the program cannot change while they are written. */
  private readonly copies = new WeakSet<object>();
  /** The content of each written file, for as long as the caller keeps the result of its `Outgoing`. */
  private readonly snapshots = new WeakMap<LineValue, Snapshot>();
  private written = 0;

  constructor(files: ItemFiles) {
    this.files = files;
  }

  /** The value as a receiver would get it. The caller keeps it from the program until it is sent. */
  copy(value: unknown): unknown {
    const chunks = pack(value);
    const unpacker = new Unpacker(sizeOf(chunks));
    for (const chunk of chunks) unpacker.push(chunk);
    const copy = unpacker.finish();
    if (copy instanceof Object) this.copies.add(copy);
    return copy;
  }

  /** Throws E_USAGE for a value that would change, and E_BUDGET for one that is too large. */
  prepare(value: unknown, inlineBytesMax = INLINE_BYTES_MAX, wrappers = 0): Outgoing {
    const parts = partsOf(value, wrappers);
    const chunks = packParts(parts);
    const isCopy = value instanceof Object && this.copies.delete(value);
    const isLarge = sizeOf(chunks) > inlineBytesMax;
    if (isLarge && isCopy && chunks.length <= CHUNKS_MAX)
      return (options) => this.write(chunks, options);
    if (isLarge) {
      const snapshot = snapshotOf(chunks);
      return async (options) => {
        const written = await this.write(snapshot.chunks, options);
        this.snapshots.set(written, snapshot);
        return written;
      };
    }
    const bytes = Buffer.concat(chunks);
    const isJson =
      parts.marks.length === 0 && whyUnparsable(REQUEST_LEVELS + bytes.toString()) === '';
    const inline = isJson
      ? { json: parts.json }
      : { json: null, packed: { base64: bytes.toString('base64') } };
    return () => inline;
  }

  /** Like `prepare`, for a field of a request that holds only objects. */
  prepareObject(value: unknown): () => Promise<LineValue & { json: Record<string, unknown> }> {
    const outgoing = this.prepare(value);
    return async () => {
      const { json, packed } = await outgoing();
      if (packed !== undefined) return { json: {}, packed };
      if (typeof json === 'object' && json !== null && !Array.isArray(json))
        return { json: json as Record<string, unknown> };
      const base64 = Buffer.concat(pack(json)).toString('base64');
      return { json: {}, packed: { base64 } };
    };
  }

  /**
   * Throws E_RECORD if the value is missing or damaged. The first read of a result of `Outgoing` comes from
   * memory. A later one needs the file, because the program may have changed that memory.
   */
  async read(value: LineValue): Promise<unknown> {
    const snapshot = this.snapshots.get(value);
    this.snapshots.delete(value);
    if (snapshot !== undefined) return snapshot.toValue();
    const { json, packed } = value;
    if (packed === undefined) return json;
    if ('base64' in packed) return unpack(Buffer.from(packed.base64, 'base64'));
    const { path, bytes } = packed;
    const { files } = this;
    const unpacker = new Unpacker(bytes);
    const verifier = createVerifier(path, packed);
    try {
      for await (const part of files.readParts?.(path) ?? [await files.read(path)]) {
        verifier.update(part);
        unpacker.push(part);
      }
    } catch (error) {
      ignoreFailure(error);
      throw damagedValue(`${path} cannot be read: ${messageOf(error)}`);
    }
    verifier.finish();
    return unpacker.finish();
  }

  private async write(
    chunks: readonly Uint8Array[],
    { withSha256 = false }: WriteOptions = {},
  ): Promise<LineValue> {
    this.written += 1;
    const path = `${this.prefix}${this.written}.value`;
    const hash = withSha256 ? createHash('sha256') : null;
    let crc32 = 0;
    function* hashedParts(): Generator<Uint8Array> {
      for (const chunk of chunks)
        for (let start = 0; start < chunk.length; start += PART_BYTES) {
          const part = chunk.subarray(start, start + PART_BYTES);
          hash?.update(part);
          crc32 = extendCrc32(crc32, part);
          yield part;
        }
    }
    try {
      await (this.files.writeParts?.(path, hashedParts()) ??
        this.files.write(path, Buffer.concat([...hashedParts()])));
    } catch (error) {
      throw storeError('write', path, error);
    }
    const file = { path, bytes: sizeOf(chunks), crc32 };
    return { json: null, packed: hash ? { ...file, sha256: hash.digest('hex') } : file };
  }
}
