/**
 * An index of the stored files that each result refers to, so that a search for lost results need
 * not read every result record. Each process appends to its own file in `derived/contents-2`. A
 * line holds a checksum and many entries. An entry holds the key of an attempt and the abbreviated
 * path of each of its files, followed by `cut/<limit>` if its output was truncated.
 *
 * Entries never become stale, because an attempt's files do not change. If an entry is missing or
 * damaged, the search reads the record instead.
 *
 * An empty marker file, `whole-<digest>`, records that a search found nothing lost, so that the
 * next search can be skipped. The digest covers the successful attempts, the names of the stored
 * files and the names of the index files, so a change to any of these invalidates the marker.
 */
import { hash, randomBytes } from 'node:crypto';
import { basename, dirname } from 'node:path';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { layout } from '../../base/records/layout.ts';
import { SNAPSHOT_BYTES_MAX } from '../../base/records/limits.ts';
import { linesOfTable, type Result } from '../../base/records/result.ts';
import { readOutcomeFields } from './pickles.ts';
import { storedContentsOf } from './contents.ts';
import { cutLimitOf } from './cut-output.ts';
import { attemptKey, shortKey } from './short-keys.ts';

/**
 * Entries are buffered until they fill a line, so a job with fewer results than this gets no index.
 * It does not need one: reading so few records is faster than listing the directories of stored
 * files, which using the index requires.
 */
export const ENTRIES_PER_LINE = 256;

const INTACT_MARKER_PREFIX = 'whole-';
const CUT_LIMIT_PREFIX = 'cut/';

const checksumOf = (text: string): string => shortKey(hash('sha256', text));

export interface IndexFiles {
  /** The names of the files that hold entries, one for each process that has written any. */
  readonly parts: readonly string[];
  /** The names of the `whole-<digest>` marker files. */
  readonly marks: readonly string[];
}

interface Entry {
  readonly key: string;
  readonly paths: readonly string[];
  /**
   * The size limit at which the attempt's output was truncated, or Infinity if it was not
   * (cut-output.ts).
   */
  readonly cutLimit: number;
}

/** One digest of the successful attempts, and one of the names of the stored files. */
type SearchBasis = Readonly<Record<'attempts' | 'store', string>>;

const markerNameOf = (parts: readonly string[], { attempts, store }: SearchBasis): string =>
  INTACT_MARKER_PREFIX + hash('sha256', JSON.stringify([parts, attempts, store]));

export const isMarkedIntact = ({ parts, marks }: IndexFiles, basis: SearchBasis): boolean =>
  marks.includes(markerNameOf(parts, basis));

export class ContentIndex {
  private readonly directory: SharedDirectory;
  private readonly epoch: string;
  private readonly indexDirectory: string;
  /** The name of this process's index file. */
  private readonly name = randomBytes(8).toString('hex');
  private readonly unwritten: string[] = [];
  private hasWritten = false;

  constructor(directory: SharedDirectory, epoch: string) {
    this.directory = directory;
    this.epoch = epoch;
    this.indexDirectory = layout.contentIndex(epoch);
  }

  /**
   * Adds an entry for a result in the output directory `output`, and writes a line once enough
   * entries are buffered.
   */
  async note(record: Result, output: string): Promise<void> {
    const paths = storedContentsOf(record, output, await readOutcomeFields(record, output)).map(
      ({ path }) => `${dirname(path)}/${shortKey(basename(path))}`,
    );
    const cutLimit = cutLimitOf(record);
    if (cutLimit !== Infinity) paths.push(CUT_LIMIT_PREFIX + cutLimit);
    if (this.unwritten.push([attemptKey(record), ...paths].join(' ')) < ENTRIES_PER_LINE) return;
    await this.append(this.unwritten.splice(0).join(',')).catch(ignoreFailure);
  }

  private async append(entries: string): Promise<void> {
    const { directory, indexDirectory } = this;
    // Do not recreate the job's directory if `gc` has removed it in the meantime.
    if (directory.listFresh(layout.state(this.epoch)) === null) return;
    await directory.makeDirectory(indexDirectory);
    await directory.append(
      `${indexDirectory}/${this.name}`,
      Buffer.from(`${checksumOf(entries)}:${entries}\n`),
    );
    this.hasWritten = true;
  }

  /** Lists the current index files and markers. */
  list(): IndexFiles {
    const names = this.directory.listFresh(this.indexDirectory) ?? [];
    return {
      parts: names.filter((name) => !name.startsWith(INTACT_MARKER_PREFIX)),
      marks: names.filter((name) => name.startsWith(INTACT_MARKER_PREFIX)),
    };
  }

  /**
   * Writes the marker that records that a search found nothing lost. `used` is what `list` returned
   * when the search started. The marker is computed from that listing rather than a fresh one, so
   * that it does not count if `discard` deleted the index during the search.
   */
  async markIntact(used: IndexFiles, basis: SearchBasis): Promise<void> {
    const { directory, indexDirectory } = this;
    const parts = [...new Set([...used.parts, ...(this.hasWritten ? [this.name] : [])])].sort();
    // A job without an index is so small that each search can read its records.
    if (parts.length === 0) return;
    try {
      for (const name of used.marks) await directory.remove(`${indexDirectory}/${name}`);
      await directory.append(`${indexDirectory}/${markerNameOf(parts, basis)}`, new Uint8Array());
    } catch (error) {
      ignoreFailure(error);
    }
  }

  *entries({ parts }: IndexFiles): Generator<Entry> {
    for (const name of parts) {
      const reading = this.directory.examine(`${this.indexDirectory}/${name}`, SNAPSHOT_BYTES_MAX);
      for (const line of reading.kind === 'bytes' ? linesOfTable(reading.bytes) : []) {
        const [checksum, entries] = Buffer.from(line).toString('latin1').trimEnd().split(':');
        if (entries === undefined || checksum !== checksumOf(entries)) continue;
        for (const entry of entries.split(',')) {
          const [key, ...paths] = entry.split(' ') as [string, ...string[]];
          const cut = paths.at(-1)?.startsWith(CUT_LIMIT_PREFIX) === true ? paths.pop() : undefined;
          yield { key, paths, cutLimit: Number(cut?.slice(CUT_LIMIT_PREFIX.length) ?? Infinity) };
        }
      }
    }
  }

  /**
   * Deletes the index, which forces the next search to read every record. Call this after finding a
   * damaged record. A search that uses the index only checks that files exist, so it would not
   * notice the damage.
   */
  async discard(): Promise<void> {
    for (const name of this.directory.listFresh(this.indexDirectory) ?? [])
      await this.directory.remove(`${this.indexDirectory}/${name}`).catch(ignoreFailure);
  }
}
