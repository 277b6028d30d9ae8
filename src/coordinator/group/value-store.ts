/**
 * Converts values between two forms, and manages the files of large values:
 * - `LineValue` is the form used by the client, the library in the user's program, which talks to
 *   the agent in JSON lines. It is either plain JSON or packed. A packed value is binary data,
 *   given as base64 or as a file.
 * - `Carried` is the form used in envelopes, the JSON messages that masters exchange.
 *
 * A value that is too large for an envelope is stored in `payloads/`, and the envelope carries its
 * file name and checksum. Clients read and write these files directly, so that large arrays never
 * pass through the agent. The last reader removes a file; `gc` removes files whose readers have
 * died.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../base/ports/clock.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { deferred, SerialQueue, type Deferred } from '../../base/async/queues.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { contentDigest } from '../../base/records/content.ts';
import { FlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import type { Packed } from '../../base/records/generated/agent-request.ts';
import type { Value as Carried } from '../../base/records/generated/group-request.ts';
import { layout } from '../../base/records/layout.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { parentOf } from '../../base/strings/paths.ts';
import { nextPollMs } from '../members/rules/intervals.ts';
import type { AgentRequestOf } from '../wire/messages.ts';
import { createVerifier } from '../wire/values/checksum.ts';
import { parseHeader, survivesJson } from '../wire/values/pack.ts';
import type { LineValue } from '../wire/values/transfer.ts';
import type { MemberLink } from './member-link.ts';

export type { Carried };
/**
 * The client's confirmation that it has read a value. After an allreduce, it may include the
 * reduced `result`.
 */
export type Receipt = Pick<AgentRequestOf<'read'>, 'ok' | 'result'>;
type ValueFile = Extract<Carried, { file: string }>;
type HashedFile = Extract<Carried, { sha256: string }>;
/** The forms of a value that the client can read. */
export type ClientTraits = Pick<AgentRequestOf<'hello'>, 'readsPacked' | 'readsCrc32'>;

/**
 * The largest value that is sent inline in an envelope. The limit keeps every RPC reply small
 * enough for the callee to cache it in case the call is retransmitted.
 */
export const CARRIED_BYTES_MAX = 48 * 1024;
/** The largest file that the agent decodes on behalf of a client that reads only JSON. */
const UNPACKED_BYTES_MAX = 4 * 1024 * 1024;
/**
 * The agent hashes a file in parts of this size and yields between them, so that a large file does
 * not delay its heartbeat.
 */
const HASHED_PART_BYTES = 1024 * 1024;
/** The part of a client's value file name that follows `ValueStore.prefix`. */
const CLIENT_FILE_SUFFIX = /^[0-9]{1,16}\.value$/;
/** The range of polling intervals while waiting for a file to become visible. */
const POLL = { leastMs: 5, mostMs: 500 };

export const carriedBytes = (value: Carried): number => Buffer.byteLength(JSON.stringify(value));

const pathOf = (file: string): string => `${layout.payloads}/${file}`;

const refuseUnreadable = (what: string): never =>
  refuseUsage(
    `received ${what}, but this client reads only JSON, because it did not set \`readsPacked\``,
  );

export class ValueStore {
  /** The path prefix of the value files that the client writes. */
  readonly prefix: string;
  private readonly directory: SharedDirectory;
  private readonly clock: Clock;
  private readonly id: string;
  private readonly client: ClientTraits;
  private readonly receipts = new Map<number, Deferred<Receipt>>();
  private readonly releases = new SerialQueue();
  /** A counter that numbers both receipts and the files that the agent writes. */
  private lastNumber = 0;

  constructor(
    { id, directory }: MemberLink,
    { clock, client }: { clock: Clock; client: ClientTraits },
  ) {
    this.directory = directory;
    this.clock = clock;
    this.id = id;
    this.client = client;
    this.prefix = directory.hostPath(pathOf(`${id}.`));
  }

  /**
   * Converts a client's value for sending, and writes it to a file if it is too large. Throws
   * E_USAGE if the value refers to a file that is not the client's.
   */
  async carry({ json, packed }: LineValue, bytesMax = CARRIED_BYTES_MAX): Promise<Carried> {
    if (packed !== undefined && 'path' in packed) return this.fileOf(packed);
    const carried = packed ?? { text: JSON.stringify(json ?? null) };
    if (carriedBytes(carried) <= bytesMax) return carried;
    const bytes =
      'text' in carried
        ? Buffer.from(`{"value":${carried.text},"marks":[]}\n`)
        : Buffer.from(carried.base64, 'base64');
    this.lastNumber += 1;
    const file = `${this.id}.a${this.lastNumber}.value`;
    const options = { durable: false, alone: true, maxBytes: bytes.length };
    await this.directory.createOnce(pathOf(file), bytes, options);
    return { file, bytes: bytes.length, sha256: contentDigest(bytes) };
  }

  /**
   * Prepares a value for the client. Throws E_RECORD if its file is missing or found damaged.
   * `pathFor` locates that file, which is in `payloads/` by default.
   */
  async deliver(value: Carried, pathFor = pathOf): Promise<LineValue> {
    if ('text' in value || this.client.readsPacked !== true) {
      if ('file' in value && value.bytes > UNPACKED_BYTES_MAX)
        refuseUnreadable(`a value of ${value.bytes} bytes`);
      return { json: await this.readJson(value, pathFor) };
    }
    if ('base64' in value) return { json: null, packed: value };
    await this.awaitFullyVisible(pathFor(value.file), value.bytes);
    const { file, ...content } =
      this.client.readsCrc32 === true ? value : await this.withSha256(value, pathFor);
    return { json: null, packed: { path: this.directory.hostPath(pathFor(file)), ...content } };
  }

  /**
   * Returns the file's descriptor with a SHA-256 as its only checksum. If the SHA-256 has to be
   * computed, the CRC-32 is verified in the same pass, so that a damaged file never gets a valid
   * digest. Throws E_RECORD if the file is damaged.
   */
  async withSha256(value: ValueFile, pathFor = pathOf): Promise<HashedFile> {
    const { file, bytes } = value;
    if ('sha256' in value) return { file, bytes, sha256: value.sha256 };
    const path = pathFor(file);
    const verifier = createVerifier(this.directory.hostPath(path), value);
    const hash = createHash('sha256');
    for (let offset = 0; offset < bytes; offset += HASHED_PART_BYTES) {
      if (offset > 0) await this.clock.sleep(1);
      const part = await this.readPart(path, bytes, offset, HASHED_PART_BYTES);
      if (part === null) break;
      verifier.update(part);
      hash.update(part);
    }
    verifier.finish();
    return { file, bytes, sha256: hash.digest('hex') };
  }

  /**
   * Like `deliver`, for a value that has only one reader. Releases the value once it has been read
   * or the read has failed.
   */
  async deliverOnce(value: Carried): Promise<{ json: unknown; packed?: Packed; receipt?: number }> {
    try {
      const { json, packed } = await this.deliver(value);
      const { fields, read } = this.receiptFor([{ json, packed }]);
      void read.then(() => this.release(value));
      return { json, ...(packed && { packed }), ...fields };
    } catch (error) {
      void this.release(value);
      throw error;
    }
  }

  /** Throws E_RECORD for a damaged value, and E_USAGE for one that JSON cannot hold. */
  async readJson(value: Carried, pathFor = pathOf): Promise<unknown> {
    if ('text' in value) return JSON.parse(value.text);
    const bytes =
      'file' in value
        ? await this.read(pathFor(value.file), value)
        : Buffer.from(value.base64, 'base64');
    const header = parseHeader(bytes.subarray(0, bytes.indexOf(0x0a) + 1));
    if (header.marks.some((mark) => mark.bytes !== undefined))
      refuseUnreadable('a value with arrays');
    if (!header.marks.every(survivesJson))
      refuseUnreadable('a value with NaN, an infinity or a large integer');
    return header.value;
  }

  /**
   * Creates a receipt, with which the client confirms that it has read these values. `fields` must
   * be added to the message that delivers them. `read` resolves to the confirmation, or immediately
   * if all the values are plain JSON.
   */
  receiptFor(values: readonly LineValue[]): {
    fields: { receipt?: number };
    read: Promise<Receipt>;
  } {
    if (values.every(({ packed }) => packed === undefined))
      return { fields: {}, read: Promise.resolve({ ok: true }) };
    this.lastNumber += 1;
    const read = deferred<Receipt>();
    this.receipts.set(this.lastNumber, read);
    return { fields: { receipt: this.lastNumber }, read: read.promise };
  }

  noteRead(read: AgentRequestOf<'read'>): void {
    this.receipts.get(read.receipt)?.resolve(read);
    this.receipts.delete(read.receipt);
  }

  /**
   * Converts the client's allreduce result for sending. Returns null if there is no result or it
   * cannot be stored.
   */
  async carryResult({ result }: Receipt): Promise<Carried | null> {
    if (!result) return null;
    return this.carry({ json: result.payload, packed: result.packed }).catch(onFailure(null));
  }

  /** Removes the files that a client has written for a request that was never sent. */
  discard(values: readonly LineValue[]): void {
    for (const { packed } of values)
      if (packed !== undefined && 'path' in packed && this.isClientFile(packed.path))
        void this.release(this.fileOf(packed));
  }

  /** Ends one reader's use of a value that has `readers` readers. The last removes the file. */
  release(value: Carried, readers = 1): Promise<void> {
    return this.releaseTogether([value], readers);
  }

  /**
   * Like `release`, for several values with the same readers. Finished readers are counted with
   * marker files named after the first file in `values`, so every reader must pass the same file
   * first.
   */
  releaseTogether(values: readonly Carried[], readers: number): Promise<void> {
    const files = values.flatMap((value) => ('file' in value ? value.file : []));
    const [file] = files;
    if (file === undefined) return Promise.resolve();
    const markerCount = readers > 1 ? readers : 0;
    const markers = Array.from({ length: markerCount }, (_, index) => `${file}.${index + 1}`);
    return this.releases.run(async () => {
      try {
        if (markerCount > 0 && (await this.addMarker(file)) < markerCount) return;
        await Promise.all(
          [...files, ...markers].map((name) => this.directory.remove(pathOf(name))),
        );
      } catch (error) {
        // A leftover file is harmless, and `gc` removes it.
        ignoreFailure(error);
      }
    }, file);
  }

  /** Resolves when no release is under way. */
  idle(): Promise<void> {
    return this.releases.idle();
  }

  /**
   * Records that one more reader has finished with the file, and returns how many have finished so
   * far. Each reader exclusively creates the next free marker file (`<file>.1`, `<file>.2`, …).
   * Merely counting markers in a directory listing would not work, because the last two readers
   * could each miss the other's marker.
   */
  private async addMarker(file: string): Promise<number> {
    const { directory, id } = this;
    for (let number = 1; ; number += 1) {
      const names = directory.listFresh(layout.payloads) ?? [];
      number = Math.max(number, 1 + names.filter((name) => name.startsWith(`${file}.`)).length);
      const marker = pathOf(`${file}.${number}`);
      const { outcome } = await directory.createOnce(marker, Buffer.from(id), { durable: false });
      if (outcome === 'created') return number;
    }
  }

  private isClientFile(path: string): boolean {
    return path.startsWith(this.prefix) && CLIENT_FILE_SUFFIX.test(path.slice(this.prefix.length));
  }

  private fileOf(packed: Extract<Packed, { path: string }>): ValueFile {
    const { path, bytes } = packed;
    if (!this.isClientFile(path))
      refuseUsage(
        `invalid value file "${path}"; expected ${this.prefix}N.value, where N is a number`,
      );
    const checksum = 'sha256' in packed ? { sha256: packed.sha256 } : { crc32: packed.crc32 };
    return { file: `${this.id}.${path.slice(this.prefix.length)}`, bytes, ...checksum };
  }

  private async read(path: string, value: ValueFile): Promise<Uint8Array> {
    await this.awaitFullyVisible(path, value.bytes);
    const { directory } = this;
    const found = await withRetry(directory, () => directory.readFresh(path, value.bytes));
    const bytes = found ?? new Uint8Array();
    const verifier = createVerifier(directory.hostPath(path), value);
    verifier.update(bytes);
    verifier.finish();
    return bytes;
  }

  private async readPart(
    path: string,
    fileBytes: number,
    offset: number,
    length: number,
  ): Promise<Uint8Array | null> {
    const { directory } = this;
    return withRetry(directory, () =>
      directory.readPart === undefined
        ? (directory.readFresh(path, fileBytes)?.subarray(offset, offset + length) ?? null)
        : directory.readPart(path, offset, length),
    );
  }

  /**
   * Waits until the whole file is visible on this host, which may happen after the envelope that
   * refers to it has arrived.
   */
  private async awaitFullyVisible(path: string, bytes: number): Promise<void> {
    const { directory, clock } = this;
    const sinceMs = clock.now();
    for (;;) {
      const lastByte = await this.readPart(path, bytes, bytes - 1, 1);
      if (lastByte?.length === 1) return;
      const waitedMs = clock.now() - sinceMs;
      if (waitedMs >= VISIBILITY_TIMEOUT_MS)
        throw new FlockstepError(
          'E_RECORD',
          'the data sent to this member is lost, because its file ' +
            `${directory.hostPath(path)} is ${lastByte ? 'truncated' : 'missing'}; check ` +
            'that no other program deletes or changes files there',
        );
      await clock.sleep(nextPollMs(waitedMs, POLL));
      // Listing the directory invalidates a cached "file not found" result.
      await withRetry(directory, () => directory.listFresh(parentOf(path)));
    }
  }
}
