/**
 * Stores each result record in its own file: `results/<2 hex>/<item>.json` or
 * `failures/<2 hex>/<item>.json`.
 *
 * Guarantee: an older attempt does not replace a newer one, and a replaced result moves to
 * `history/`. A record's data is durable when `put` resolves, and its directory entry after the
 * next `Directories.sync`.
 *
 * Limits: a reader may see a partially written record. Also, checking the existing record and
 * replacing it are separate steps, so a master that stalls between them may replace a newer record;
 * `verify` reports this.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { OutputFiles } from '../../base/ports/output-files.ts';
import { isUnknownFormat } from '../../base/records/envelope.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { openResult, RESULT_BYTES_MAX, type Result } from '../../base/records/result.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import { type Directories } from './directories.ts';
import { parentOf } from '../../base/strings/paths.ts';

export type RecordDirectory = 'results' | 'failures';

const pathOf = (directory: RecordDirectory, item: string): string =>
  directory === 'results' ? outputLayout.result(item) : outputLayout.failure(item);

export class ResultFiles {
  readonly #files: OutputFiles;
  readonly #directories: Directories;
  readonly #epoch: string;
  /**
   * Whether `results/` and `failures/` existed at startup, in which case they may hold records of
   * another job.
   */
  readonly #existed: Readonly<Record<RecordDirectory, Promise<boolean>>>;

  constructor(files: OutputFiles, directories: Directories, epoch: string) {
    this.#files = files;
    this.#directories = directories;
    this.#epoch = epoch;
    this.#existed = {
      results: files.exists(outputLayout.results),
      failures: files.exists(outputLayout.failures),
    };
  }

  /** Returns 'duplicate', and changes nothing, if the record of a later attempt exists. */
  async put(
    directory: RecordDirectory,
    { item, token }: Result,
    record: Uint8Array,
  ): Promise<'published' | 'duplicate'> {
    const path = pathOf(directory, item);
    await this.#directories.make(parentOf(path));
    if (!(await this.#files.create(path, record))) {
      // An identical file is rewritten too, because its writer's fsync may have failed.
      const temporary = await this.#files.writeTemporary(parentOf(path), record);
      try {
        const existingBytes = await this.#readFresh(path);
        const isSame = existingBytes !== null && Buffer.compare(existingBytes, record) === 0;
        const existing = isSame ? null : this.#parseRecord(path, item, existingBytes);
        if (existing !== null && !this.#isEarlier(existing, token)) return 'duplicate';
        if (existing !== null && directory === 'results') await this.#moveToHistory(existing);
        await this.#files.replace(temporary, path);
      } finally {
        await this.#files.remove(temporary);
      }
    }
    this.#directories.noteName(path);
    return 'published';
  }

  /** Returns the bytes of an item's result file, or null if there is none. */
  read(item: string): Promise<Uint8Array | null> {
    return this.#readFresh(outputLayout.result(item));
  }

  /**
   * Refreshes the name cache before reading, because a stale entry may point to a record that
   * another master has moved to `history/`.
   */
  async #readFresh(path: string): Promise<Uint8Array | null> {
    await this.#files.renewNames?.(parentOf(path));
    return this.#files.read(path, RESULT_BYTES_MAX);
  }

  /**
   * Removes the item's record if it belongs to an attempt before `token` or to another job. Returns
   * true if `directories` must then be synced.
   */
  async removeEarlier(directory: RecordDirectory, item: string, token: number): Promise<boolean> {
    // On the first attempt in a new output directory, there can be no earlier record. Returning
    // early saves a file system request in this common case.
    if (token === 1 && !(await this.#existed[directory])) return false;
    const path = pathOf(directory, item);
    const existingBytes = await (token === 1
      ? this.#files.read(path, RESULT_BYTES_MAX)
      : this.#readFresh(path));
    // For later tokens, sync the directory even if the file is absent: an earlier attempt may have
    // removed it and died before syncing.
    if (existingBytes === null && token === 1) return false;
    const existing = this.#parseRecord(path, item, existingBytes);
    if (existing !== null && !this.#isEarlier(existing, token)) return false;
    if (existing !== null && directory === 'results') await this.#moveToHistory(existing);
    else if (existingBytes !== null && directory === 'failures') await this.#files.remove(path);
    this.#directories.noteName(path);
    return true;
  }

  /** Whether the record may be replaced: it comes from an earlier attempt or from another job. */
  #isEarlier({ epoch, token }: Result, currentToken: number): boolean {
    if (isFaultInjected('older-result-kept')) return false;
    return epoch !== this.#epoch || token < currentToken;
  }

  async #moveToHistory(result: Result): Promise<void> {
    const target = outputLayout.replaced(result.item, result);
    await this.#directories.make(parentOf(target));
    await this.#files.move(outputLayout.result(result.item), target);
    this.#directories.noteName(target);
  }

  /**
   * Parses a record. Returns null if it is incomplete (for example, truncated) or belongs to
   * another item. Throws E_RECORD if its format is unknown to this release.
   */
  #parseRecord(path: string, item: string, bytes: Uint8Array | null): Result | null {
    const opened = bytes === null ? null : openResult(bytes);
    if (opened?.ok === true) return opened.value.item === item ? opened.value : null;
    if (opened === null || !isUnknownFormat(opened.reason)) return null;
    const hostPath = this.#files.hostPath(path);
    const text =
      `cannot read ${hostPath}, because another release of flockstep wrote it ` +
      `(${opened.reason}). Upgrade flockstep, or move the file away so that it can be replaced`;
    throw new FlockstepError('E_RECORD', text, {
      details: { path: hostPath, reason: opened.reason },
    });
  }
}
