/**
 * Results in a few growing files instead of one an item: `results/<job>-<writer>.jsonl`, the same sealed
 * records, one a line; `failures/…` likewise.
 *
 * Guarantee: as of result files; of several lines about one item that with the highest token counts. Not
 * guaranteed: that each line is whole: one that was being written when its master died is cut short, and
 * its result stands in another line.
 */
import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { storeError } from '../errors.ts';
import { outputLayout } from '../protocol/output-layout.ts';
import { FILE_MODE, makeDirectoryOnce, writeAllAt } from './durable.ts';
import type { GroupSync } from './group-sync.ts';
import { closeQuietly, openError, openFresh } from './read.ts';
import { Turns, type PutResult, type ResultFiles, type ResultPlace } from './result-files.ts';

/** A table is read whole: a longer one goes on in the next file. */
const TABLE_BYTES_MAX = 256 * 1024 * 1024;
/** Lines are kept until they are durable: more are settled at once. */
const UNSETTLED_BYTES_MAX = 32 * 1024 * 1024;
const FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;

class GrowingFile {
  private readonly nameNext: () => string;
  private descriptor: number | null = null;
  private path = '';
  private bytes = 0;
  private unsettledBytes = 0;
  /** Lines that are not known to be durable, and the files in which they stand. */
  private readonly lines: Uint8Array[] = [];
  private readonly paths = new Set<string>();
  /** A sync has failed: only a new file can be relied on. */
  private isDoubtful = false;

  constructor(nameNext: () => string) {
    this.nameNext = nameNext;
  }

  append(line: Uint8Array): void {
    this.write(line);
    this.lines.push(line);
    this.unsettledBytes += line.length;
  }

  /** Nothing rests on it. */
  appendOnly(line: Uint8Array): void {
    this.write(line);
  }

  get isFull(): boolean {
    return this.unsettledBytes > UNSETTLED_BYTES_MAX;
  }

  async settle(sync: (paths: readonly string[]) => Promise<void>): Promise<void> {
    if (this.isDoubtful) {
      this.end();
      this.paths.clear();
      for (const line of this.lines) this.write(line);
      this.isDoubtful = false;
    }
    const { length } = this.lines;
    try {
      await sync([...this.paths]);
    } catch (error) {
      this.isDoubtful = true;
      throw error;
    }
    for (const { length: bytes } of this.lines.splice(0, length)) this.unsettledBytes -= bytes;
    if (this.lines.length === 0) this.paths.clear();
  }

  private write(line: Uint8Array): void {
    const descriptor = (this.descriptor ??= this.open());
    try {
      writeAllAt(descriptor, line, null);
    } catch (error) {
      // A part of it may stand there.
      closeQuietly(descriptor);
      this.descriptor = null;
      throw storeError('write', this.path, error);
    }
    this.paths.add(this.path);
    this.bytes += line.length;
    if (this.bytes > TABLE_BYTES_MAX) this.end();
  }

  private open(): number {
    this.path = this.nameNext();
    this.bytes = 0;
    try {
      return openFresh(this.path, FLAGS, FILE_MODE);
    } catch (error) {
      throw openError('create', this.path, error);
    }
  }

  private end(): void {
    if (this.descriptor !== null) closeQuietly(this.descriptor);
    this.descriptor = null;
  }
}

export class ResultTable implements ResultPlace {
  private readonly root: string;
  private readonly group: GroupSync;
  /** Of earlier jobs and runs that made a file for each. */
  private readonly files: ResultFiles;
  private directories = new Set<string>();
  private readonly turns = new Turns();
  private readonly tables: Readonly<Record<'results' | 'failures', GrowingFile>>;

  constructor(
    root: string,
    about: { readonly epoch: string; readonly group: GroupSync; readonly files: ResultFiles },
  ) {
    this.root = root;
    this.group = about.group;
    this.files = about.files;
    const tableIn = (folder: 'results' | 'failures'): GrowingFile =>
      new GrowingFile(() => {
        const name = `${about.epoch.slice(0, 12)}-${randomBytes(8).toString('hex')}`;
        this.directories.add(root);
        this.directories.add(`${root}/${outputLayout[folder]}`);
        return `${root}/${outputLayout[folder]}/${name}.jsonl`;
      });
    this.tables = { results: tableIn('results'), failures: tableIn('failures') };
  }

  async put({ item, token, record }: PutResult): Promise<'published'> {
    await this.files.supersede(item, token);
    await makeDirectoryOnce(`${this.root}/${outputLayout.results}`);
    this.tables.results.append(record);
    if (this.tables.results.isFull) await this.settle();
    return 'published';
  }

  read(item: string): Uint8Array | null {
    return this.files.read(item);
  }

  async putFailure({ record }: PutResult): Promise<void> {
    await makeDirectoryOnce(`${this.root}/${outputLayout.failures}`);
    this.tables.failures.appendOnly(record);
  }

  supersede(item: string, token: number): Promise<void> {
    return this.files.supersede(item, token);
  }

  noteDirectory(path: string): void {
    this.directories.add(path);
  }

  settle(): Promise<void> {
    return this.turns.run(async () => {
      await this.files.settle();
      // Directories are taken late: after a failed sync the table first moves to a new file.
      await this.tables.results.settle(async (files) => {
        const { directories } = this;
        this.directories = new Set();
        try {
          await this.group.sync({ files, directories });
        } catch (error) {
          for (const path of directories) this.directories.add(path);
          throw error;
        }
      });
    });
  }
}
