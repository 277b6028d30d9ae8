/**
 * Transfers values between a program and its agent. A small value goes inline in the JSON line of a
 * request, and a large one in a separate file.
 */
import { createHash } from 'node:crypto';
import {
  FlockstepError,
  hasCode,
  storeError,
  storeErrorWithAdvice,
} from '../../../base/errors/errors.ts';
import type { Packed } from '../../../base/records/generated/agent-request.ts';
import { whyUnparsable } from '../../../base/strings/wire-text.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import type { ItemFiles } from '../channel.ts';
import { createVerifier, extendCrc32 } from './checksum.ts';
import {
  assemble,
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

/**
 * A value as it appears in a JSON line. `packed` holds or refers to its binary encoding (pack.ts).
 * If `packed` is present, `json` is ignored.
 */
export interface LineValue {
  readonly json: unknown;
  readonly packed?: Packed | undefined;
}

/**
 * A value that is ready to be sent: a function that holds a copy of the value, taken when the
 * program passed it. Calling the function writes the value's file, if one is needed, and returns
 * the value as it appears in the JSON line. Pass `withSha256` for a value that may be stored
 * permanently.
 */
export type Outgoing = (options?: WriteOptions) => LineValue | Promise<LineValue>;

/**
 * Larger values go to a file. This much still fits in a message between masters after base64
 * encoding.
 */
export const INLINE_BYTES_MAX = 32 * 1024;
/** Files are checksummed and written in parts of at most this size. */
const PART_BYTES = 4 * 1024 * 1024;
/**
 * If a packed value has more chunks than this, they are concatenated before writing, because each
 * chunk would otherwise cost a system call.
 */
const CHUNKS_MAX = 64;
/**
 * The agent limits the nesting depth of a request. These brackets are prepended to a value when
 * checking its depth, to account for the levels that the request will add around it.
 */
const REQUEST_LEVELS = '[[[[';

/** The packed form of a large value, in memory that the program cannot change. */
interface Snapshot {
  readonly chunks: readonly Uint8Array[];
  /**
   * Rebuilds the value, possibly reusing the snapshot's memory. Call it at most once, after the
   * file is written.
   */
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
  /**
   * The results of `copy`. The program cannot modify them, so they can be written without another
   * snapshot.
   */
  private readonly copies = new WeakSet<object>();
  /**
   * The content of each written file, retained for as long as the `LineValue` that refers to it is
   * alive.
   */
  private readonly snapshots = new WeakMap<LineValue, Snapshot>();
  private filesWritten = 0;

  constructor(files: ItemFiles) {
    this.files = files;
  }

  /**
   * Returns a copy of the value as a receiver would see it. The caller must not hand the copy to
   * the program until it has been sent.
   */
  copy(value: unknown): unknown {
    const chunks = pack(value);
    const unpacker = new Unpacker(sizeOf(chunks));
    for (const chunk of chunks) unpacker.push(chunk);
    const copy = unpacker.finish();
    if (copy instanceof Object) this.copies.add(copy);
    return copy;
  }

  /**
   * Prepares a value for sending. Throws E_USAGE if it would not arrive unchanged, and E_BUDGET if
   * it is too large. `wrapperDepth` is the number of outer levels that flockstep added around the
   * program's value; they are omitted from the path in an error message.
   */
  prepare(value: unknown, inlineBytesMax = INLINE_BYTES_MAX, wrapperDepth = 0): Outgoing {
    const parts = partsOf(value, wrapperDepth);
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
      parts.marks.length === 0 && whyUnparsable(REQUEST_LEVELS + bytes.toString()) === null;
    const inline = isJson
      ? { json: parts.json }
      : { json: null, packed: { base64: bytes.toString('base64') } };
    return () => inline;
  }

  /**
   * Like `prepare`, for a request field whose JSON must be an object. Any other value is sent in
   * packed form.
   */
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
   * Reads a value. Throws E_RECORD if it is missing or damaged. A value that this instance wrote is
   * served from memory the first time. Later reads use the file, because the program may have
   * modified that memory.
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
      if (hasCode(error, 'E_RECORD')) throw error;
      const advice = 'check the file system, then run the program again';
      const { message } = storeErrorWithAdvice('read', path, error, advice);
      throw new FlockstepError('E_RECORD', message);
    }
    verifier.finish();
    return unpacker.finish();
  }

  private async write(
    chunks: readonly Uint8Array[],
    { withSha256 = false }: WriteOptions = {},
  ): Promise<LineValue> {
    this.filesWritten += 1;
    const path = `${this.prefix}${this.filesWritten}.value`;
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
