/**
 * Exports an exploration's corpus as the queue of an AFL++ instance, from which fuzzers can sync.
 * `afl-fuzz` stops reading a queue at a gap in the numbering, and skips a number that is filled in
 * late.
 *
 * Guarantee: queue entry N is the Nth exportable file in the coverage log, the append-only record
 * of kept inputs. It appears atomically and after all lower numbers. Every exporter therefore
 * writes the same bytes under the same name, so a stalled exporter that wakes up after being
 * replaced does no harm.
 */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import {
  fsyncDirectory,
  makeDirectoriesDurable,
  renameOver,
  unlinkQuietly,
  writeNewFile,
} from '../../fs/durable.ts';
import type { HybridContext } from '../../../base/ports/hybrid.ts';
import type { CoverageEntry, KeptInput } from '../../../base/ports/exploration.ts';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { explorerName, namesIn } from './names.ts';

/** `afl-fuzz` ignores larger files. */
const BYTES_MAX = 1024 * 1024;
/** `afl-fuzz` sorts names as text, so a seventh digit would break the order. */
const ENTRIES_MAX = 1_000_000;
/**
 * Each kept input has a `rank` that says how novel its coverage is, with lower being more novel. It
 * is unrelated to the rank of a master. Only inputs up to this rank are exported: those that reach
 * a new edge or a new hit count bucket.
 */
const NEW_RANK_MAX = 1;
/**
 * A corpus file is reported as missing after this many consecutive calls of `run` have failed to
 * find it. The delay is needed because a file written by another host may be invisible for about a
 * minute.
 */
const UNSEEN_ROUNDS_MAX = 120;

/**
 * Selects the inputs of a log entry to export. This must depend only on the entry and must never
 * change, because it determines the queue numbers. If the job has no coverage build (`program` is
 * ''), `rank` is not based on AFL++'s coverage, and is ignored.
 */
const exportableInputsOf = ({ inputs, program }: CoverageEntry): KeptInput[] =>
  inputs
    .filter(({ source, finding }) => source !== 'import' && finding === undefined)
    .filter(({ isRedundant }) => isRedundant !== true)
    .filter(({ bytes }) => bytes > 0 && bytes <= BYTES_MAX)
    .filter(({ rank = 0 }) => program === '' || rank <= NEW_RANK_MAX);

export type ExporterContext = Pick<HybridContext, 'epoch' | 'entries' | 'pathOf'>;

/**
 * After an error, create a new Exporter. It resumes from the files that are already in the queue.
 */
export class Exporter {
  readonly #context: ExporterContext;
  readonly #name: string;
  readonly #queue: string;
  readonly #temporary: string;
  /**
   * The names of files that are already in the queue, and so need not be written. A name is dropped
   * once its log entry has been exported in full. Null until the queue has been listed.
   */
  #present: Set<string> | null = null;
  /** The next entry of the log, and the number of its first file in the queue. */
  #next = { entry: 1, number: 0 };
  #unseenRounds = 0;

  constructor(syncDirectory: string, context: ExporterContext) {
    this.#context = context;
    this.#name = explorerName(context.epoch);
    this.#queue = `${syncDirectory}/${this.#name}/queue`;
    this.#temporary = `${syncDirectory}/${this.#name}/tmp`;
  }

  /** Exports the new log entries, for as long as `mayWrite` returns true. */
  async run(mayWrite: () => boolean): Promise<void> {
    const present = (this.#present ??= await this.#prepareDirectories());
    for await (const entry of this.#context.entries(this.#next.entry)) {
      if (!mayWrite()) return;
      let { number } = this.#next;
      const sizeBefore = present.size;
      const names: string[] = [];
      for (const input of exportableInputsOf(entry).slice(0, ENTRIES_MAX - number)) {
        const id = `${number++}`.padStart(6, '0');
        const name = `id:${id},from:${this.#name},sha256:${input.content.slice(0, 16)}`;
        if (!present.has(name) && !(await this.#write(name, input, mayWrite))) return;
        present.add(name);
        names.push(name);
      }
      if (present.size > sizeBefore) await fsyncDirectory(this.#queue);
      for (const name of names) present.delete(name);
      this.#next = { entry: entry.number + 1, number };
    }
  }

  async #prepareDirectories(): Promise<Set<string>> {
    await makeDirectoriesDurable(this.#queue);
    await makeDirectoriesDurable(this.#temporary);
    for (const leftover of await namesIn(this.#temporary))
      await unlinkQuietly(`${this.#temporary}/${leftover}`);
    return new Set(await namesIn(this.#queue));
  }

  /** Adds one file to the queue. Returns false if it must be tried again later. */
  async #write(name: string, input: KeptInput, mayWrite: () => boolean): Promise<boolean> {
    const path = await this.#context.pathOf(input);
    this.#unseenRounds = path === null ? this.#unseenRounds + 1 : 0;
    if (this.#unseenRounds > UNSEEN_ROUNDS_MAX)
      throw new FlockstepError(
        'E_STORE',
        `cannot pass an input to the fuzzers: its stored copy (SHA-256 ${input.content}) is ` +
          'missing from the output directory. If it was deleted, restore it from a backup',
      );
    if (path === null || !mayWrite()) return false;
    const temporary = `${this.#temporary}/${randomBytes(8).toString('hex')}`;
    await writeNewFile(temporary, await readFile(path), { durable: true, isOwn: true });
    await renameOver(temporary, `${this.#queue}/${name}`);
    return true;
  }
}
