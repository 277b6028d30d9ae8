/**
 * Implements `--results table`, which appends result records as lines to a few shared files:
 * `<directory>/<job>-<16 hex>.jsonl`.
 *
 * Guarantee: `sync` makes all previously appended lines durable. A file whose fsync has failed is
 * not trusted, so its unsynced lines are rewritten to a new file. A new file's directory entry is
 * durable after the next `Directories.sync`. Files may contain partial or duplicate lines, because
 * records are rewritten after a crash or error.
 */
import { invariant } from '../../base/errors/assert.ts';
import type { AppendOnlyFile, OutputFiles } from '../../base/ports/output-files.ts';
import { outputLayout, tableName } from '../../base/records/output-layout.ts';
import type { Directories } from './directories.ts';
import type { RecordDirectory } from './result-files.ts';
import { Batcher, SerialQueue } from '../../base/async/queues.ts';

/** Readers load a whole table into memory, so a new file is started beyond this size. */
const TABLE_BYTES_MAX = 256 * 1024 * 1024;
/** Limits the memory used by lines that are retained until they are synced. */
const UNSYNCED_BYTES_MAX = 32 * 1024 * 1024;
/** Longer lines are not batched, so that no write is much larger than the maximum record size. */
const JOINED_LINE_BYTES_MAX = 64 * 1024;

export class ResultTable {
  readonly #files: OutputFiles;
  readonly #directories: Directories;
  readonly #directory: string;
  readonly #epoch: string;
  readonly #queue = new SerialQueue();
  /**
   * Combines concurrent appends into one write. Their attempts then also finish together, so the
   * master can report them all to its peers in a single status update.
   */
  readonly #lines = new Batcher<Uint8Array>((_, lines) => this.#write(Buffer.concat(lines)));
  /**
   * The file being appended to. If it is not null, every line in `#unsynced` has been written to
   * it.
   */
  #file: AppendOnlyFile | null = null;
  #fileBytes = 0;
  #unsynced: Uint8Array[] = [];
  #unsyncedBytes = 0;

  constructor(
    files: OutputFiles,
    directories: Directories,
    { folder, epoch }: { readonly folder: RecordDirectory; readonly epoch: string },
  ) {
    this.#files = files;
    this.#directories = directories;
    this.#directory = outputLayout[folder];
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

  /**
   * After any error the file is abandoned, and the next call rewrites the unsynced lines to a new
   * file.
   */
  async #withFile(use: (file: AppendOnlyFile) => Promise<void>): Promise<void> {
    try {
      await use(this.#file ?? (await this.#open()));
    } catch (error) {
      this.#close();
      throw error;
    }
  }

  async #open(): Promise<AppendOnlyFile> {
    await this.#directories.make(this.#directory);
    const file = await this.#files.createAppendOnly(
      `${this.#directory}/${tableName(this.#epoch, this.#files.randomName())}`,
    );
    this.#file = file;
    this.#directories.noteName(`${this.#directory}/`);
    for (const line of this.#unsynced) await file.append(line);
    this.#fileBytes = this.#unsyncedBytes;
    return file;
  }

  #close(): void {
    this.#file?.close();
    this.#file = null;
  }
}
