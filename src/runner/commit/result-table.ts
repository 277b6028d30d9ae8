/**
 * Stores records as lines of a few growing files (`--results table`): `<folder>/<job>-<16
 * hex>.jsonl`.
 *
 * Guarantee: when `sync` resolves, every line whose `append` had resolved before the call is in a file
 * whose fsync has never failed. That file's name is durable after the next sync of `directories`. Not
 * guaranteed: that each line is complete or unique, because a record is written again after a crash or
 * an error.
 */
import { invariant } from '../../base/errors/assert.ts';
import type { AppendOnlyFile, OutputFiles } from '../../base/ports/output-files.ts';
import { outputLayout, tableName } from '../../base/records/output-layout.ts';
import type { Directories } from './directories.ts';
import type { Folder } from './result-files.ts';
import { Batcher, SerialQueue } from '../../base/async/queues.ts';

/** Readers load a table whole, so a longer one continues in a new file. */
const TABLE_BYTES_MAX = 256 * 1024 * 1024;
/** Bounds the memory of lines that are kept until they are synced. */
const UNSYNCED_BYTES_MAX = 32 * 1024 * 1024;
/** A longer line is written alone, so that no write is much larger than one record may be. */
const JOINED_LINE_BYTES_MAX = 64 * 1024;

export class ResultTable {
  readonly #files: OutputFiles;
  readonly #directories: Directories;
  readonly #folder: string;
  readonly #epoch: string;
  readonly #queue = new SerialQueue();
  /**
   * The lines that wait share a write. Their attempts then end in one turn of the master, which tells
   * the others with one write of its register.
   */
  readonly #lines = new Batcher<Uint8Array>((_, lines) => this.#write(Buffer.concat(lines)));
  /** Invariant: an open file holds all of `#unsynced`. */
  #file: AppendOnlyFile | null = null;
  #fileBytes = 0;
  #unsynced: Uint8Array[] = [];
  #unsyncedBytes = 0;

  constructor(
    files: OutputFiles,
    directories: Directories,
    { folder, epoch }: { readonly folder: Folder; readonly epoch: string },
  ) {
    this.#files = files;
    this.#directories = directories;
    this.#folder = outputLayout[folder];
    this.#epoch = epoch;
  }

  append(line: Uint8Array): Promise<void> {
    return line.length > JOINED_LINE_BYTES_MAX ? this.#write(line) : this.#lines.add('', line);
  }

  sync(): Promise<void> {
    return this.#queue.run(() => this.#sync());
  }

  #write(lines: Uint8Array): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#unsyncedBytes > UNSYNCED_BYTES_MAX) await this.#sync();
      await this.#withFile((file) => file.append(lines));
      this.#unsynced.push(lines);
      this.#unsyncedBytes += lines.length;
      this.#fileBytes += lines.length;
    });
  }

  async #sync(): Promise<void> {
    if (this.#unsynced.length === 0) return;
    await this.#withFile((file) => file.sync());
    invariant(this.#fileBytes >= this.#unsyncedBytes, 'the synced table holds all kept lines');
    this.#unsynced = [];
    this.#unsyncedBytes = 0;
    if (this.#fileBytes > TABLE_BYTES_MAX) this.#close();
  }

  /** After any error the file is abandoned, and the next call writes the kept lines to a new one. */
  async #withFile(use: (file: AppendOnlyFile) => Promise<void>): Promise<void> {
    try {
      await use(this.#file ?? (await this.#open()));
    } catch (error) {
      this.#close();
      throw error;
    }
  }

  async #open(): Promise<AppendOnlyFile> {
    await this.#directories.make(this.#folder);
    const file = await this.#files.createAppendOnly(
      `${this.#folder}/${tableName(this.#epoch, this.#files.randomName())}`,
    );
    this.#file = file;
    this.#directories.noteName(`${this.#folder}/`);
    for (const line of this.#unsynced) await file.append(line);
    this.#fileBytes = this.#unsyncedBytes;
    return file;
  }

  #close(): void {
    this.#file?.close();
    this.#file = null;
  }
}
