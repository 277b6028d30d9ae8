/**
 * Imports the queue entries, crashes and hangs of all instances in an AFL++ sync directory. Each
 * file is offered to the exploration, which measures it and decides whether to keep it.
 *
 * A directory is normally listed only if its timestamp has changed. Because `afl-fuzz` writes in
 * place, a file is offered only once its size and timestamp are the same in two consecutive import
 * rounds.
 *
 * Each offered file's key, a hash of its instance, kind and original name, is appended to a list on
 * disk, so that a later importer does not read the file again. Remembering a position in each queue
 * would not work, because `afl-fuzz` renumbers its queue when it resumes.
 *
 * Queue entries and hangs have one list per coverage build, so they are offered again after a
 * rebuild. Crashes have a single list for all builds. Otherwise a crash that the new build has
 * fixed would be imported again and reported as not reproducible.
 */
import { hash } from 'node:crypto';
import { appendFile, readFile, stat } from 'node:fs/promises';
import { makeDirectoriesDurable } from '../../fs/durable.ts';
import { versionKey } from '../../fs/file-stamp.ts';
import type { HybridContext } from '../../../base/ports/hybrid.ts';
import type { Finding } from '../../../base/ports/exploration.ts';
import { messageOf } from '../../../base/errors/errors.ts';
import { signalName } from '../../workers/command/starter.ts';
import { explorerName, isEntry, namesIn } from './names.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';

/** A resumed instance renames `crashes` to `crashes.DATE`, and `hangs` likewise. */
const SUBDIRECTORY_PATTERN = /^(?:queue$|crashes|hangs)/;
/**
 * The batch size for each kind of file, most urgent first. Batches of hangs are small, because each
 * hang runs to the time limit twice.
 */
const FILES_AT_ONCE = { crashes: 256, queue: 256, hangs: 4 };
/**
 * A directory's timestamp is trusted only after it has been stable for this long. Until then, a
 * second change within the timestamp's resolution could go unnoticed.
 */
const SETTLED_MS = 3_000;
/**
 * A directory is listed again at this interval even if it appears unchanged, because some file
 * systems do not update directory timestamps.
 */
const RELIST_MS = 300_000;
/**
 * Warn if no fuzzer has appeared after this time, because the sync directory is then probably the
 * wrong one.
 */
const FIRST_INSTANCE_MS = 120_000;

type Kind = keyof typeof FILES_AT_ONCE;

interface WaitingFile {
  readonly kind: Kind;
  /** The file's path relative to the sync directory. */
  readonly name: string;
  /** The file's size and timestamps in the previous round, or '' if it has not been checked yet. */
  stamp: string;
}

interface DirectoryListing {
  readonly stamp: string;
  readonly changedAtMs: number;
  readonly listedAtMs: number;
}

export type ImporterContext = Pick<HybridContext, 'epoch' | 'offer' | 'warn'> & {
  readonly clock: Pick<HybridContext['clock'], 'now'>;
};

/**
 * Returns an entry's original name. On resuming, `afl-fuzz` renames each entry to
 * `id:NEW,…,orig:ORIGINAL`.
 */
const originalName = (name: string): string => name.replace(/^.*?,orig:/, '');

/**
 * Parses the signal from a crash's file name. For a crash detected through AFL_CRASH_EXITCODE, the
 * name shows 0 or the signal of an earlier crash.
 */
const crashOf = (name: string): Finding => {
  const number = Number(/,sig:(\d\d)\b/.exec(name)?.[1] ?? 0);
  return number === 0 ? { kind: 'crash' } : { kind: 'crash', signal: signalName(number) };
};

/**
 * Returns a string that changes whenever the file or directory does. It starts with 'empty' if the
 * size is zero, and is '' if the path cannot be examined.
 */
const stampOf = (path: string): Promise<string> =>
  stat(path, { bigint: true }).then(
    (status) => (status.size === 0n ? `empty ${versionKey(status)}` : versionKey(status)),
    onFailure(''),
  );

export class Importer {
  readonly #sync: string;
  readonly #context: ImporterContext;
  readonly #explorerName: string;
  /** The paths of the two files that list the keys of offered files. */
  readonly #lists: { readonly crashes: string; readonly others: string };
  readonly #listings = new Map<string, DirectoryListing>();
  readonly #subdirectories = new Map<string, string[]>();
  /** The files that have been found but not yet offered, by key. */
  readonly #waiting = new Map<string, WaitingFile>();
  readonly #unreadable = new Set<string>();
  /** The keys of the files already offered. Null until they have been loaded from `#lists`. */
  #offered: Set<string> | null = null;
  #warnAtMs: number | null = null;

  /**
   * `build` is the digest of the coverage build. Files are offered again for a different build, in
   * which they may reach new code.
   */
  constructor(sync: string, build: string, context: ImporterContext) {
    this.#sync = sync;
    this.#context = context;
    this.#explorerName = explorerName(context.epoch);
    this.#lists = {
      crashes: `${sync}/${this.#explorerName}/offered-crashes`,
      others: `${sync}/${this.#explorerName}/offered-${build.slice(0, 16) || 'unmeasured'}`,
    };
  }

  /** Runs one import round. */
  async run(mayOffer: () => boolean): Promise<void> {
    await this.#scan();
    this.#warnIfNoFuzzer();
    for (const kind of ['crashes', 'queue', 'hangs'] as const) {
      const stableKeys = await this.#findStableFiles(kind);
      // Offer only one batch of hangs per round, so that they do not delay other files.
      const count =
        kind === 'hangs' ? Math.min(stableKeys.length, FILES_AT_ONCE.hangs) : stableKeys.length;
      for (let at = 0; at < count; at += FILES_AT_ONCE[kind])
        if (
          !mayOffer() ||
          !(await this.#offer(kind, stableKeys.slice(at, at + FILES_AT_ONCE[kind])))
        )
          return;
    }
  }

  /** Imports the remaining crashes at shutdown, after this master's fuzzers have exited. */
  async offerLastCrashes(): Promise<void> {
    await this.#scan();
    await this.#findStableFiles('crashes');
    const stableKeys = await this.#findStableFiles('crashes');
    while (await this.#offer('crashes', stableKeys.splice(0, FILES_AT_ONCE.crashes), true));
  }

  #warnIfNoFuzzer(): void {
    const { clock, warn } = this.#context;
    this.#warnAtMs ??= clock.now() + FIRST_INSTANCE_MS;
    if (clock.now() < this.#warnAtMs) return;
    this.#warnAtMs = Infinity;
    if (
      ![...this.#subdirectories.values()].some((subdirectories) => subdirectories.includes('queue'))
    )
      warn(`--afl-sync: no instance of afl-fuzz has appeared in ${this.#sync} so far`);
  }

  async #scan(): Promise<void> {
    if (this.#offered === null) {
      await makeDirectoriesDurable(`${this.#sync}/${this.#explorerName}`);
      const texts = await Promise.all(
        Object.values(this.#lists).map((list) => readFile(list, 'latin1').catch(onFailure(''))),
      );
      this.#offered = new Set(texts.join('\n').split('\n'));
    }
    const instances = new Set((await namesIn(this.#sync)).filter((name) => !name.startsWith('.')));
    for (const instance of instances) {
      if (instance === this.#explorerName) continue;
      const subdirectories = (await this.#listIfChanged(instance))?.filter((name) =>
        SUBDIRECTORY_PATTERN.test(name),
      );
      if (subdirectories !== undefined) this.#subdirectories.set(instance, subdirectories);
      for (const subdirectory of this.#subdirectories.get(instance) ?? [])
        await this.#scanSubdirectory(instance, subdirectory, instances);
    }
  }

  async #scanSubdirectory(
    instance: string,
    subdirectory: string,
    allInstances: ReadonlySet<string>,
  ): Promise<void> {
    const kind = SUBDIRECTORY_PATTERN.exec(subdirectory)?.[0] as Kind;
    for (const leaf of (await this.#listIfChanged(`${instance}/${subdirectory}`))?.toSorted() ??
      []) {
      // Skip queue entries that were synced from another instance, since the original is imported.
      // Crashes and hangs are always offered.
      const isCopy =
        leaf.includes(this.#explorerName) ||
        allInstances.has(/,sync:([^,]+)/.exec(leaf)?.[1] ?? '');
      if (!isEntry(leaf) || (kind === 'queue' && isCopy)) continue;
      const key = hash('sha256', `${instance}/${kind}/${originalName(leaf)}`).slice(0, 16);
      const name = `${instance}/${subdirectory}/${leaf}`;
      if (this.#offered?.has(key) !== true && this.#waiting.get(key)?.name !== name)
        this.#waiting.set(key, { kind, name, stamp: '' });
    }
  }

  /**
   * Lists a directory, or returns null if it is unchanged since the last listing or cannot be read.
   */
  async #listIfChanged(name: string): Promise<string[] | null> {
    const path = `${this.#sync}/${name}`;
    const now = this.#context.clock.now();
    const last = this.#listings.get(name);
    const isSettled = last !== undefined && last.listedAtMs - last.changedAtMs >= SETTLED_MS;
    const isRecent = isSettled && now - last.listedAtMs < RELIST_MS;
    // `afl-fuzz` no longer writes to `crashes.DATE` or `hangs.DATE`, so skip even the stat.
    if (isRecent && /\/(?:crashes|hangs)./.test(name)) return null;
    const stamp = await stampOf(path);
    if (isRecent && stamp === last.stamp) return null;
    const changedAtMs = stamp === last?.stamp ? last.changedAtMs : now;
    this.#listings.set(name, { stamp, changedAtMs, listedAtMs: now });
    return namesIn(path).catch((error: unknown) => {
      ignoreFailure(error);
      if (!this.#unreadable.has(name)) this.#context.warn(`--afl-sync: ${messageOf(error)}`);
      this.#unreadable.add(name);
      this.#listings.delete(name);
      return null;
    });
  }

  /** The keys of the waiting files that have not changed since the last round. */
  async #findStableFiles(kind: Kind): Promise<string[]> {
    const keys: string[] = [];
    for (const [key, file] of this.#waiting) {
      if (file.kind !== kind) continue;
      const stamp = await stampOf(`${this.#sync}/${file.name}`);
      // If the file is missing, `afl-fuzz` has renamed it or is replacing it with a trimmed
      // version. Both update the directory's timestamp, so a later scan finds the file again.
      if (stamp === '') this.#waiting.delete(key);
      else if (stamp === file.stamp && !stamp.startsWith('empty')) keys.push(key);
      file.stamp = stamp;
    }
    return keys;
  }

  /**
   * Offers one batch of files, and records those that did not change meanwhile. Returns false if
   * the batch is empty or must be offered again later. `isLast` marks a batch offered during
   * shutdown, when the exploration declines all others.
   */
  async #offer(kind: Kind, keys: readonly string[], isLast = false): Promise<boolean> {
    const files = keys.map((key) => {
      const { name = '', stamp } = this.#waiting.get(key) ?? {};
      const crash = kind === 'crashes' ? crashOf(name) : null;
      // An input whose process died of SIGKILL is not marked as a suspected crash. The signal may
      // have come from the memory limit, and in persistent mode, where one process runs many
      // inputs, the memory may have been used up by earlier ones.
      const suspected = crash === null || crash.signal === 'SIGKILL' ? {} : { suspected: crash };
      return { key, name, stamp, path: `${this.#sync}/${name}`, ...suspected };
    });
    if (files.length === 0 || !(await this.#context.offer(files, isLast))) return false;
    let lines = '';
    for (const { key, path, stamp } of files) {
      if ((await stampOf(path)) !== stamp) continue;
      this.#waiting.delete(key);
      this.#offered?.add(key);
      lines += `${key}\n`;
    }
    await appendFile(this.#lists[kind === 'crashes' ? kind : 'others'], lines);
    return true;
  }
}
