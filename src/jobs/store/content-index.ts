/**
 * Remembers which stored files each result names, so that a search for losses need not read the
 * records. Each process appends to a file of its own in `derived/contents-2`. A line is a checksum and
 * many entries; an entry is the key of an attempt and the beginning of each of its paths. That of a
 * result with cut output has `cut/<limit>` too.
 *
 * An entry stays true for ever. A missing or damaged one only costs the read of a record.
 *
 * An empty file `whole-<digest>` says that a search has found no loss. The digest covers the done
 * attempts, the names in the store and the files of the index, so a change to any of them voids it.
 */
import { hash, randomBytes } from 'node:crypto';
import { basename, dirname } from 'node:path';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { layout } from '../../base/records/layout.ts';
import { SNAPSHOT_BYTES_MAX } from '../../base/records/limits.ts';
import { linesOfTable, type Result } from '../../base/records/result.ts';
import { readOutcomeFields } from './pickles.ts';
import { contentsOf } from './contents.ts';
import { cutLimitOf } from './cut-output.ts';
import { attemptKey, shortKey } from './short-keys.ts';

/** Fewer records take less time to read than their directories take to list. */
export const ENTRIES_PER_LINE = 256;

const WHOLE = 'whole-';
const CUT = 'cut/';

const checksumOf = (text: string): string => shortKey(hash('sha256', text));

export interface IndexFiles {
  readonly parts: readonly string[];
  readonly marks: readonly string[];
}

interface Entry {
  readonly key: string;
  readonly paths: readonly string[];
  /** As from `cutLimitOf`. */
  readonly cutLimit: number;
}

/** The digests of the done attempts and of the store's names. */
type SearchBasis = Readonly<Record<'attempts' | 'store', string>>;

const markOf = (parts: readonly string[], { attempts, store }: SearchBasis): string =>
  WHOLE + hash('sha256', JSON.stringify([parts, attempts, store]));

export const isMarkedWhole = ({ parts, marks }: IndexFiles, basis: SearchBasis): boolean =>
  marks.includes(markOf(parts, basis));

export class ContentIndex {
  private readonly directory: SharedDirectory;
  private readonly epoch: string;
  private readonly folder: string;
  private readonly name = randomBytes(8).toString('hex');
  private readonly unwritten: string[] = [];
  private hasWritten = false;

  constructor(directory: SharedDirectory, epoch: string) {
    this.directory = directory;
    this.epoch = epoch;
    this.folder = layout.contentIndex(epoch);
  }

  async note(record: Result, output: string): Promise<void> {
    const paths = contentsOf(record, output, await readOutcomeFields(record, output)).map(
      ({ path }) => `${dirname(path)}/${shortKey(basename(path))}`,
    );
    const cutLimit = cutLimitOf(record);
    if (cutLimit !== Infinity) paths.push(CUT + cutLimit);
    if (this.unwritten.push([attemptKey(record), ...paths].join(' ')) < ENTRIES_PER_LINE) return;
    await this.append(this.unwritten.splice(0).join(',')).catch(ignoreFailure);
  }

  private async append(entries: string): Promise<void> {
    const { directory, folder } = this;
    // A job that was retired meanwhile must not reappear.
    if (directory.listFresh(layout.state(this.epoch)) === null) return;
    await directory.makeDirectory(folder);
    await directory.append(
      `${folder}/${this.name}`,
      Buffer.from(`${checksumOf(entries)}:${entries}\n`),
    );
    this.hasWritten = true;
  }

  /** The files of the index as they are now. */
  list(): IndexFiles {
    const names = this.directory.listFresh(this.folder) ?? [];
    return {
      parts: names.filter((name) => !name.startsWith(WHOLE)),
      marks: names.filter((name) => name.startsWith(WHOLE)),
    };
  }

  /** `used` are the files as the search has found them, so that a `discard` since then voids the mark. */
  async markWhole(used: IndexFiles, basis: SearchBasis): Promise<void> {
    const { directory, folder } = this;
    const parts = [...new Set([...used.parts, ...(this.hasWritten ? [this.name] : [])])].sort();
    // A job without an index is so small that each search can read its records.
    if (parts.length === 0) return;
    try {
      for (const name of used.marks) await directory.remove(`${folder}/${name}`);
      await directory.append(`${folder}/${markOf(parts, basis)}`, new Uint8Array());
    } catch (error) {
      ignoreFailure(error);
    }
  }

  *entries({ parts }: IndexFiles): Generator<Entry> {
    for (const name of parts) {
      const reading = this.directory.examine(`${this.folder}/${name}`, SNAPSHOT_BYTES_MAX);
      for (const line of reading.kind === 'bytes' ? linesOfTable(reading.bytes) : []) {
        const [checksum, entries] = Buffer.from(line).toString('latin1').trimEnd().split(':');
        if (entries === undefined || checksum !== checksumOf(entries)) continue;
        for (const entry of entries.split(',')) {
          const [key, ...paths] = entry.split(' ') as [string, ...string[]];
          const cut = paths.at(-1)?.startsWith(CUT) === true ? paths.pop() : undefined;
          yield { key, paths, cutLimit: Number(cut?.slice(CUT.length) ?? Infinity) };
        }
      }
    }
  }

  /** Call this after finding a damaged record, which no listing shows. The next search reads them all. */
  async discard(): Promise<void> {
    for (const name of this.directory.listFresh(this.folder) ?? [])
      await this.directory.remove(`${this.folder}/${name}`).catch(ignoreFailure);
  }
}
