/**
 * Stamps the files that the words of a command name, before its start and after its end.
 * ledger/rules/versions.ts says what the entries mean.
 *
 * A file that several commands name is stamped once for each look. A command's two stamps then
 * enclose more than its own time, so a command that writes a file never seems to have only read it.
 */
import { constants } from 'node:fs';
import { freshInputStatus } from '../fs/file-stamp.ts';
import { pooledInputCalls } from '../fs/input-calls.ts';
import { closeWith, openWith } from '../fs/read.ts';
import type { FilesOfCommand } from '../ports/inputs.ts';
import { SerialQueue } from '../ports/queues.ts';
import type { NamedFile } from '../records/items/item.ts';
import { matchesStamp } from '../records/items/stamp.ts';
import { bytesOfText, escapeRawBytes } from '../words/bytes.ts';
import { namedFileOf, type FileFinder } from './file-finder.ts';
import { isLikeLog } from './named-files.ts';

const WORDS_REMEMBERED = 4096;
const TAIL_BYTES = 256;

interface Seen {
  readonly file: NamedFile;
  /** Its last bytes, which an append leaves in place. Null if they were not read. */
  readonly tail: Buffer | null;
}

/** The bytes that are now where the file ended when it was stamped. The read may start a recall. */
const tailOf = async ({ name, bytes }: NamedFile): Promise<Buffer | null> => {
  const calls = pooledInputCalls;
  const tail = Buffer.alloc(Math.min(bytes, TAIL_BYTES));
  let descriptor: number | null = null;
  try {
    descriptor = await openWith(
      calls,
      bytesOfText(name),
      constants.O_RDONLY | constants.O_NONBLOCK,
    );
    return tail.subarray(0, await calls.read(descriptor, tail, bytes - tail.length));
  } catch {
    return null;
  } finally {
    if (descriptor !== null) await closeWith(calls, descriptor);
  }
};

export class WordFiles {
  private readonly finder: FileFinder;
  private readonly warn: (text: string) => void;
  /** The words of recent commands. */
  private readonly recent = new Set<string>();
  /** The last stamps of shared words, and those among them that are of the present look. */
  private readonly seen = new Map<string, Seen | null>();
  private readonly fresh = new Map<string, Promise<Seen | null>>();
  /** However many commands wait for a file, it occupies one thread. */
  private readonly stamping = new SerialQueue();
  private readonly appended = new Map<Seen, Promise<boolean>>();
  /** The shared files that a command has left unchanged. */
  private readonly read = new Set<string>();
  /** The files that are certainly output. */
  private readonly made = new Set<string>();
  private hasWarned = false;

  constructor(finder: FileFinder, warn: (text: string) => void) {
    this.finder = finder;
    this.warn = warn;
  }

  /** Call this at each look. */
  expire(): void {
    this.fresh.clear();
    this.appended.clear();
    if (this.recent.size < WORDS_REMEMBERED) return;
    for (const each of [this.recent, this.seen, this.read, this.made]) each.clear();
  }

  /** Call this before the command starts. */
  async begin(words: readonly string[]): Promise<FilesOfCommand> {
    const isFirst = this.recent.size === 0;
    const repeated = new Set(words.filter((word) => this.recent.has(word)));
    for (const word of words) this.recent.add(word);
    const before = await Promise.all(
      words.map((word) => (isFirst || repeated.has(word) ? this.shared(word) : this.own(word))),
    );
    let atEnd: (Promise<Seen | null> | null)[] = [];
    const entriesAt = async (word: string, at: number): Promise<NamedFile[]> => {
      const after = repeated.has(word)
        ? await this.shared(word)
        : ((await atEnd[at]) ?? (await this.own(word)));
      if (after === null) return [];
      return this.entriesOf(before[at] ?? null, after.file, repeated.has(word));
    };
    return {
      end: () => {
        atEnd = words.map((word, at) =>
          repeated.has(word) || !before[at] ? null : this.own(word),
        );
      },
      files: async () => (await Promise.all(words.map(entriesAt))).flat(),
    };
  }

  private async own(word: string): Promise<Seen | null> {
    const file = await this.finder.find(word);
    return file ? { file, tail: null } : null;
  }

  private shared(word: string): Promise<Seen | null> {
    const now = this.fresh.get(word) ?? this.stamping.run(() => this.stamp(word), word);
    this.fresh.set(word, now);
    return now;
  }

  private async stamp(word: string): Promise<Seen | null> {
    const last = this.seen.get(word) ?? null;
    const cached = await this.finder.find(word);
    // No command has opened it yet, and so made this host learn of a recent edit.
    const file =
      cached && last === null
        ? namedFileOf(word, await freshInputStatus(bytesOfText(word)))
        : cached;
    if (file && last !== null && matchesStamp(last.file, file)) return last;
    const now = file ? { file, tail: await tailOf(file) } : null;
    this.seen.set(word, now);
    return now;
  }

  private async entriesOf(
    before: Seen | null,
    after: NamedFile,
    isShared: boolean,
  ): Promise<NamedFile[]> {
    const written = { ...after, written: true } as const;
    if (before === null) {
      this.made.add(after.name);
      return [written];
    }
    if (matchesStamp(before.file, after)) {
      if (this.seen.has(after.name)) this.read.add(after.name);
      return [after];
    }
    const isAppended = after.bytes > before.file.bytes && (await this.keepsTail(before));
    const wasRead = this.read.has(after.name);
    if (isAppended && isLikeLog(before.file)) this.made.add(after.name);
    // A rewritten input makes its readers outdated, which needs no warning.
    if (isShared && (isAppended || !wasRead)) this.warnOfDoubt(after.name);
    return isAppended ? [written] : [before.file, written];
  }

  private async keepsTail(seen: Seen): Promise<boolean> {
    const { file, tail } = seen;
    if (tail === null) return false;
    const keeps = this.appended.get(seen) ?? tailOf(file).then((now) => now?.equals(tail) === true);
    this.appended.set(seen, keeps);
    return keeps;
  }

  private warnOfDoubt(name: string): void {
    if (this.hasWarned || this.made.has(name)) return;
    this.hasWarned = true;
    this.warn(
      `${escapeRawBytes(name)} has changed while commands ran, so it counts as their output; ` +
        'if it is their input, give --rerun all afterwards',
    );
  }
}
