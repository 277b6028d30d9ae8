/**
 * Offers the queue entries, crashes and hangs of all instances in a sync directory to the explorer.
 *
 * A directory is listed only if its time has changed. A file is offered once two rounds agree on its
 * size and time, because `afl-fuzz` writes in place. The keys of offered files are appended to a
 * list, so that the next importer reads none of them again. Each coverage build has a list of its
 * own. Crashes have one for all builds, because a crash that a later build has fixed must not come
 * back as one that does not repeat.
 *
 * A position in each queue is not enough, because `afl-fuzz` renumbers its queue when it resumes.
 */
import { hash } from 'node:crypto';
import { appendFile, readFile, stat } from 'node:fs/promises';
import { makeDirectoriesDurable } from '../../fs/durable.ts';
import { versionKey } from '../../fs/file-stamp.ts';
import type { HybridContext } from '../../../base/ports/hybrid.ts';
import type { Finding } from '../../../base/records/exploration/features.ts';
import { messageOf } from '../../../base/errors/errors.ts';
import { signalName } from '../../workers/command/starter.ts';
import { explorerName, isEntry, namesIn } from './names.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';

/** A resumed instance renames `crashes` to `crashes.DATE`, and `hangs` likewise. */
const FOLDER = /^(?:queue$|crashes|hangs)/;
/** In the order of their urgency. Each hang takes the whole time limit, twice. */
const FILES_AT_ONCE = { crashes: 256, queue: 256, hangs: 4 };
/** A time that has stayed the same for this long cannot hide a later change in the same tick. */
const SETTLED_MS = 3_000;
/** Every directory is listed at this interval, for file systems that keep no times for them. */
const RELIST_MS = 300_000;
/** Fuzzers may start later, but a directory that stays without any is probably the wrong one. */
const FIRST_INSTANCE_MS = 120_000;

type Kind = keyof typeof FILES_AT_ONCE;

interface Waiting {
  readonly kind: Kind;
  /** Below the sync directory. */
  readonly name: string;
  /** Size and time in the last round, or ''. */
  stamp: string;
}

interface QueueListing {
  readonly stamp: string;
  readonly changedAtMs: number;
  readonly listedAtMs: number;
}

export type ImporterContext = Pick<HybridContext, 'epoch' | 'offer' | 'warn'> & {
  readonly clock: Pick<HybridContext['clock'], 'now'>;
};

/** A resumed entry is named `id:NEW,…,orig:` and its first name. */
const firstName = (name: string): string => name.replace(/^.*?,orig:/, '');

/** A crash by AFL_CRASH_EXITCODE has the signal 0, or that of an earlier crash. */
const crashOf = (name: string): Finding => {
  const number = Number(/,sig:(\d\d)\b/.exec(name)?.[1] ?? 0);
  return number === 0 ? { kind: 'crash' } : { kind: 'crash', signal: signalName(number) };
};

const stampOf = (path: string): Promise<string> =>
  stat(path, { bigint: true }).then(
    (status) => (status.size === 0n ? `empty ${versionKey(status)}` : versionKey(status)),
    onFailure(''),
  );

export class Importer {
  readonly #sync: string;
  readonly #context: ImporterContext;
  readonly #own: string;
  readonly #lists: { readonly crashes: string; readonly others: string };
  readonly #listings = new Map<string, QueueListing>();
  readonly #folders = new Map<string, string[]>();
  readonly #waiting = new Map<string, Waiting>();
  readonly #unreadable = new Set<string>();
  #offered: Set<string> | null = null;
  #warnAtMs: number | null = null;

  /** `build` is the digest of the coverage build: another one may find other files new. */
  constructor(sync: string, build: string, context: ImporterContext) {
    this.#sync = sync;
    this.#context = context;
    this.#own = explorerName(context.epoch);
    this.#lists = {
      crashes: `${sync}/${this.#own}/offered-crashes`,
      others: `${sync}/${this.#own}/offered-${build.slice(0, 16) || 'unmeasured'}`,
    };
  }

  /** One round. */
  async run(mayOffer: () => boolean): Promise<void> {
    await this.#scan();
    this.#warnIfAlone();
    for (const kind of ['crashes', 'queue', 'hangs'] as const) {
      const whole = await this.#whole(kind);
      // Few hangs in each round, so that they delay nothing else.
      const count = kind === 'hangs' ? Math.min(whole.length, FILES_AT_ONCE.hangs) : whole.length;
      for (let at = 0; at < count; at += FILES_AT_ONCE[kind])
        if (!mayOffer() || !(await this.#offer(kind, whole.slice(at, at + FILES_AT_ONCE[kind]))))
          return;
    }
  }

  /** For a master that stops, after its fuzzers have ended. */
  async offerLastCrashes(): Promise<void> {
    await this.#scan();
    await this.#whole('crashes');
    const whole = await this.#whole('crashes');
    while (await this.#offer('crashes', whole.splice(0, FILES_AT_ONCE.crashes), true));
  }

  #warnIfAlone(): void {
    const { clock, warn } = this.#context;
    this.#warnAtMs ??= clock.now() + FIRST_INSTANCE_MS;
    if (clock.now() < this.#warnAtMs) return;
    this.#warnAtMs = Infinity;
    if (![...this.#folders.values()].some((folders) => folders.includes('queue')))
      warn(`--afl-sync: no instance of afl-fuzz has appeared in ${this.#sync} so far`);
  }

  async #scan(): Promise<void> {
    if (this.#offered === null) {
      await makeDirectoriesDurable(`${this.#sync}/${this.#own}`);
      const texts = await Promise.all(
        Object.values(this.#lists).map((list) => readFile(list, 'latin1').catch(onFailure(''))),
      );
      this.#offered = new Set(texts.join('\n').split('\n'));
    }
    const instances = new Set((await namesIn(this.#sync)).filter((name) => !name.startsWith('.')));
    for (const instance of instances) {
      if (instance === this.#own) continue;
      const folders = (await this.#ifChanged(instance))?.filter((name) => FOLDER.test(name));
      if (folders !== undefined) this.#folders.set(instance, folders);
      for (const folder of this.#folders.get(instance) ?? [])
        await this.#scanFolder(instance, folder, instances);
    }
  }

  async #scanFolder(instance: string, folder: string, all: ReadonlySet<string>): Promise<void> {
    const kind = FOLDER.exec(folder)?.[0] as Kind;
    for (const leaf of (await this.#ifChanged(`${instance}/${folder}`))?.toSorted() ?? []) {
      // A copied entry is imported from its first instance. Crashes and hangs are always offered.
      const isCopy = leaf.includes(this.#own) || all.has(/,sync:([^,]+)/.exec(leaf)?.[1] ?? '');
      if (!isEntry(leaf) || (kind === 'queue' && isCopy)) continue;
      const key = hash('sha256', `${instance}/${kind}/${firstName(leaf)}`).slice(0, 16);
      const name = `${instance}/${folder}/${leaf}`;
      if (this.#offered?.has(key) !== true && this.#waiting.get(key)?.name !== name)
        this.#waiting.set(key, { kind, name, stamp: '' });
    }
  }

  /** The names in a directory, or null if they are the same as last time. */
  async #ifChanged(name: string): Promise<string[] | null> {
    const path = `${this.#sync}/${name}`;
    const now = this.#context.clock.now();
    const last = this.#listings.get(name);
    const isSettled = last !== undefined && last.listedAtMs - last.changedAtMs >= SETTLED_MS;
    const isRecent = isSettled && now - last.listedAtMs < RELIST_MS;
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
  async #whole(kind: Kind): Promise<string[]> {
    const keys: string[] = [];
    for (const [key, file] of this.#waiting) {
      if (file.kind !== kind) continue;
      const stamp = await stampOf(`${this.#sync}/${file.name}`);
      // A file that is gone was renamed or is being trimmed, and its directory changes.
      if (stamp === '') this.#waiting.delete(key);
      else if (stamp === file.stamp && !stamp.startsWith('empty')) keys.push(key);
      file.stamp = stamp;
    }
    return keys;
  }

  async #offer(kind: Kind, keys: readonly string[], isLast = false): Promise<boolean> {
    const files = keys.map((key) => {
      const { name = '', stamp } = this.#waiting.get(key) ?? {};
      const crash = kind === 'crashes' ? crashOf(name) : null;
      // The memory limit also kills a persistent loop that has grown, whatever its last input is.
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
