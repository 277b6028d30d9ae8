/**
 * Manages the nonces of a lock proof. A lock's holder writes a random nonce while it has the lock,
 * so that the next holder can distinguish current from stale data [P-42]. This is needed because a
 * lock can work while reads are stale: some clients serve a file's old content for a second, with
 * or without a lock.
 *
 * One master on each client, its representative, writes each nonce twice, to test two read methods:
 * - `reopen`: to its nonce file, whose two lines it overwrites alternately. Each write also changes
 *   the file's length, so that other clients notice it [P-3].
 * - `fresh-name`: to a new file, which the reader finds by listing the directory.
 *
 * The masters announce the files' names to each other before any of them opens the files [P-2].
 *
 * Guarantee: the directory holds at most two files per representative, even after crashes, because
 * in a view's first proof the lowest rank removes every file that no member announced. Nonces are
 * never written to the lock file.
 */
import {
  openRecord,
  parseSealedRecord,
  sealRecord,
  sealText,
} from '../../base/records/envelope.ts';
import { NONCE, type Nonce } from '../../base/records/generated/nonce.ts';
import { layout } from '../../base/records/layout.ts';
import { REGISTER_PAGE_BYTES, REGISTER_TAIL_MODULUS } from '../../base/records/limits.ts';
import type { ReadMethod } from './rules/phases.ts';
import { isServerErrno } from '../../base/errors/file-failure.ts';
import { FlockstepError, storeErrnoOf } from '../../base/errors/errors.ts';
import type { RegisterWriter, SharedDirectory } from '../../base/ports/directory.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import type { Random } from '../../base/ports/random.ts';
import { describe, mustPropagate } from '../../base/async/containment.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

export const NONCE_BYTES = 16;
export const NONCE_FILE_BYTES_MAX = 2 * REGISTER_PAGE_BYTES + REGISTER_TAIL_MODULUS;
/**
 * The names that `sweep` may remove. This excludes files created by the file system client, such as
 * `.nfs…`.
 */
const REMOVABLE_NAME = /^[0-9a-f]{32}\.(file|fresh|replaced|proof|bell)$/;

/** Encodes one line of a nonce file that is rewritten in place. */
export const nonceLine = (nonce: string, sequence: number): Uint8Array => {
  const line = Buffer.alloc(REGISTER_PAGE_BYTES, ' ');
  line.write(sealText({ schema: NONCE.schema, nonce, sequence }), 0, 'utf8');
  line[REGISTER_PAGE_BYTES - 1] = 0x0a;
  return line;
};

/**
 * Extracts the latest nonce from a file that holds either one record or two alternately written
 * lines. Returns null if the bytes are damaged.
 */
export const parseLatestNonce = (bytes: Uint8Array): string | null => {
  let latest: Nonce | null = null;
  for (const lineIndex of [0, 1]) {
    const start = lineIndex * REGISTER_PAGE_BYTES;
    const line = Buffer.from(bytes.subarray(start, start + REGISTER_PAGE_BYTES)).toString('utf8');
    const opened = parseSealedRecord(line.trimEnd(), NONCE);
    if (opened.ok && (latest === null || opened.value.sequence > latest.sequence))
      latest = opened.value;
  }
  return latest?.nonce ?? null;
};

export interface NonceReadings {
  /** For each read method: null if it returned the nonce, otherwise what was wrong. */
  readonly problems: Readonly<Record<ReadMethod, string | null>>;
  /** An error that a read has thrown, if any. One from the server takes precedence. */
  readonly error: unknown;
}

export type NoncePorts = Pick<ControlPorts, 'directory' | 'random'>;

/**
 * One master's nonce files, created by the first `open`. `sweeps` enables the removal of leftover
 * files. A proof that runs concurrently with others must set it to false, or it would remove their
 * files.
 */
export class NonceFiles {
  readonly #directory: SharedDirectory;
  readonly #random: Random;
  readonly #root: string;
  readonly #sweeps: boolean;
  /** This master's nonce file; null before `open` and after `close`. */
  #own: { readonly name: string; readonly writer: RegisterWriter } | null = null;
  /** The nonce whose `fresh-name` file has not been removed yet, or null. */
  #freshNonce: string | null = null;
  #sequence = 0;
  #closed = false;

  constructor(ports: NoncePorts, epoch: string, { sweeps = true } = {}) {
    this.#sweeps = sweeps;
    this.#directory = ports.directory;
    this.#random = ports.random;
    this.#root = layout.litmus(epoch);
  }

  /** Creates this master's nonce file on the first call, and returns its name. */
  async open(): Promise<string> {
    if (this.#own !== null) return this.#own.name;
    await this.#directory.makeDirectory(this.#root);
    const name = this.#random.hex(NONCE_BYTES);
    await this.#retry(() => {
      const writer = this.#directory.createRegister(this.#filePath(name), REGISTER_PAGE_BYTES);
      this.#own = { name, writer };
    });
    // Both lines must be valid before any peer reads the file.
    await this.#writeInPlace(this.#random.hex(NONCE_BYTES));
    await this.#writeInPlace(this.#random.hex(NONCE_BYTES));
    return name;
  }

  /** Writes a new random nonce in place and under a fresh name. The caller must hold its lock. */
  async write(): Promise<string> {
    const nonce = this.#random.hex(NONCE_BYTES);
    await this.#writeInPlace(nonce);
    this.#freshNonce = nonce;
    const path = this.#freshPath(nonce);
    const record = sealRecord({ schema: NONCE.schema, nonce, sequence: this.#sequence });
    const created = await this.#directory.createOnce(path, record, {
      durable: false,
      alone: true,
    });
    if (created.outcome !== 'created')
      throw new FlockstepError('E_STORE', `a fresh nonce name exists already: ${path}`);
    return nonce;
  }

  /**
   * Reads a holder's nonce file before the holder writes its nonce. This puts the old content into
   * this client's cache, so that the proof detects a cache that is not invalidated. Returns false
   * while the file is not yet visible here.
   */
  prime(file: string): boolean {
    try {
      this.#directory.listFresh(this.#root);
      return this.#directory.readFresh(this.#filePath(file), NONCE_FILE_BYTES_MAX) !== null;
    } catch (error) {
      if (mustPropagate(error)) throw error;
      // A read error matters only later, when the file is read under the lock.
      return true;
    }
  }

  /** Reads the nonce once by each method, without waiting. The caller must hold the lock. */
  read(file: string, nonce: string): NonceReadings {
    const errors: unknown[] = [];
    const tryRead = (read: () => string | null): string | null => {
      try {
        return read();
      } catch (error) {
        if (mustPropagate(error)) throw error;
        errors.push(error);
        return describe(error);
      }
    };
    const problems = {
      reopen: tryRead(() => this.#readByReopening(file, nonce)),
      'fresh-name': tryRead(() => this.#readByFreshName(nonce)),
    };
    return {
      problems,
      error: errors.find((error) => isServerErrno(storeErrnoOf(error))) ?? errors[0],
    };
  }

  /** Removes the freshly named file that the last `write` created. */
  async removeFreshFile(): Promise<void> {
    const nonce = this.#freshNonce;
    if (nonce === null) return;
    this.#freshNonce = null;
    await this.#directory.remove(this.#freshPath(nonce));
  }

  /** Lists the files that `sweep` may remove. Returns an empty list if `sweeps` is false. */
  list(): string[] {
    const names = this.#sweeps ? this.#directory.listFresh(this.#root) : null;
    return (names ?? []).filter((name) => REMOVABLE_NAME.test(name));
  }

  /**
   * Removes the files left by dead masters: those in `listed` that no member announced. `listed`
   * must have been read before the announcements. Otherwise, a stalled master could remove the
   * files of a later view.
   */
  async sweep(listed: readonly string[], announced: ReadonlySet<string>): Promise<void> {
    for (const name of listed)
      if (!announced.has(name.slice(0, 2 * NONCE_BYTES)))
        await this.#directory.remove(`${this.#root}/${name}`);
  }

  /** Removes this master's own files. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.removeFreshFile();
    const own = this.#own;
    this.#own = null;
    if (own === null) return;
    own.writer.close();
    await this.#directory.remove(this.#filePath(own.name));
  }

  #writeInPlace(nonce: string): Promise<void> {
    this.#sequence += 1;
    const sequence = this.#sequence;
    return this.#retry(() => this.#own?.writer.write(nonceLine(nonce, sequence), sequence));
  }

  async #retry(write: () => void): Promise<void> {
    await withRetry(this.#directory, () => {
      // A slow directory may answer after the caller has timed out and called `close`.
      if (this.#closed) throw new FlockstepError('E_STORE', 'the nonce files are closed');
      write();
    });
  }

  #readByReopening(file: string, nonce: string): string | null {
    const bytes = this.#directory.readFresh(this.#filePath(file), NONCE_FILE_BYTES_MAX);
    if (bytes === null) return 'file is absent';
    const found = parseLatestNonce(bytes);
    if (found === null) return 'content is damaged';
    return found === nonce ? null : 'content is stale';
  }

  #readByFreshName(nonce: string): string | null {
    const names = this.#directory.listFresh(this.#root);
    if (names === null) return 'directory is absent';
    if (!names.includes(`${nonce}.fresh`)) return 'name is not listed';
    const bytes = this.#directory.readFresh(this.#freshPath(nonce), REGISTER_PAGE_BYTES);
    if (bytes === null) return 'name is listed but absent';
    const opened = openRecord(bytes, NONCE);
    if (!opened.ok) return `content is damaged: ${opened.reason}`;
    return opened.value.nonce === nonce ? null : 'content is foreign';
  }

  #filePath = (name: string): string => `${this.#root}/${name}.file`;
  #freshPath = (nonce: string): string => `${this.#root}/${nonce}.fresh`;
}
