/**
 * A small in-memory shared directory for ledger tests, deterministic for a given seed. It can
 * inject faults: locks that do not exclude, lost replies, names that become visible late, and a
 * full disk.
 */
import { FlockstepError } from '../../src/base/errors/errors.ts';
import { isNumberName } from '../../src/base/records/ids.ts';
import { layout } from '../../src/base/records/layout.ts';
import { segmentName } from '../../src/base/records/segment.ts';
import type { Lease } from '../../src/base/records/items/item.ts';
import type { Clock } from '../../src/base/ports/clock.ts';
import type { CreateOnceOutcome, SharedDirectory } from '../../src/base/ports/directory.ts';
import type { LockDescriptor, LockOutcome, LockPort } from '../../src/base/ports/locks.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import { Ledger } from '../../src/runner/ledger/ledger.ts';
import type { LedgerOptions, LedgerPorts } from '../../src/runner/ledger/types.ts';

export interface Faults {
  /** All fields except `lateTurns` are probabilities. */
  lyingLock: number;
  lostReply: number;
  /**
   * The probability that a read or listing misses a file created in the last `lateTurns`
   * operations.
   */
  late: number;
  lateTurns: number;
  failedReply: number;
}

export const EPOCH = 'e'.repeat(64);
export const ORIGIN = '0'.repeat(32);

/** Whether a simulated master has died. A dead master's file operations never return. */
export interface Life {
  dead: boolean;
}

const noFaults: Faults = {
  lyingLock: 0,
  lostReply: 0,
  late: 0,
  lateTurns: 0,
  failedReply: 0,
};

export const seeded = (seed: number): (() => number) => {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
  };
};

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A clock that advances only when all tasks are sleeping. */
class VirtualClock implements Clock {
  #now = 0;
  readonly #sleepers: { at: number; resolve: () => void }[] = [];
  #pumping = false;
  now(): number {
    return this.#now;
  }
  wall(): number {
    return this.#now;
  }
  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    if (ms <= 0) return turn();
    return new Promise((resolve) => {
      const sleeper = { at: this.#now + ms, resolve };
      this.#sleepers.push(sleeper);
      signal?.addEventListener('abort', () => {
        const index = this.#sleepers.indexOf(sleeper);
        if (index >= 0) this.#sleepers.splice(index, 1);
        resolve();
      });
      if (!this.#pumping) {
        this.#pumping = true;
        setImmediate(() => this.#pump());
      }
    });
  }
  #pump(): void {
    this.#sleepers.sort((a, b) => b.at - a.at);
    const next = this.#sleepers.pop();
    if (next !== undefined) {
      this.#now = Math.max(this.#now, next.at);
      next.resolve();
    }
    if (this.#sleepers.length > 0) setImmediate(() => this.#pump());
    else this.#pumping = false;
  }
}

export class World {
  readonly files = new Map<string, { bytes: Uint8Array; born: number }>();
  readonly directories = new Set<string>(['']);
  readonly holders = new Map<string, object>();
  /** Paths that were read speculatively, before the reader had any evidence that they exist. */
  readonly guessed: string[] = [];
  readonly clock = new VirtualClock();
  faults: Faults;
  /** The number of files that can still be created. */
  space = Infinity;
  operations = 0;
  /** The number of directories that were renamed. */
  retired = 0;
  /** Called for every file that is created. */
  onLink: (path: string, bytes: Uint8Array) => void = () => undefined;
  readonly random: () => number;

  constructor(seed: number, faults: Partial<Faults> = {}) {
    this.random = seeded(seed);
    this.faults = { ...noFaults, ...faults };
    // In a real job, the master that creates the job creates these directories.
    for (let shard = 0; shard < 16; shard++)
      this.#addDirectory(layout.segment(EPOCH, shard, segmentName(1, ORIGIN)));
  }

  #addDirectory(path: string): void {
    const segments = path.split('/');
    for (let i = 1; i <= segments.length; i++) this.directories.add(segments.slice(0, i).join('/'));
  }

  chance(probability: number): boolean {
    return probability > 0 && this.random() < probability;
  }

  async #delay(life: Life): Promise<void> {
    this.operations++;
    if (life.dead) return new Promise(() => undefined);
    for (let turns = Math.floor(this.random() * 4); turns > 0; turns--) await turn();
  }

  #visible(path: string): Uint8Array | null {
    this.operations++;
    const file = this.files.get(path);
    if (file === undefined) return null;
    const young = this.operations - file.born < this.faults.lateTurns;
    return young && this.chance(this.faults.late) ? null : file.bytes;
  }

  #list(path: string): string[] | null {
    if (!this.directories.has(path)) return null;
    const prefix = `${path}/`;
    const below = (name: string): string => name.slice(prefix.length);
    const directories = [...this.directories].filter((name) => name.startsWith(prefix)).map(below);
    const files = [...this.files.keys()]
      .filter((name) => name.startsWith(prefix) && this.#visible(name) !== null)
      .map(below);
    return [...directories, ...files].filter((name) => !name.includes('/')).sort();
  }

  /** Renames a directory together with its contents. */
  #retire(path: string, target: string): 'moved' | 'absent' | 'taken' {
    if (!this.directories.has(path)) return 'absent';
    if (this.directories.has(target)) return 'taken';
    this.retired++;
    this.directories.delete(path);
    this.directories.add(target);
    for (const [name, file] of this.files) {
      if (!name.startsWith(`${path}/`)) continue;
      this.files.delete(name);
      this.files.set(`${target}${name.slice(path.length)}`, file);
    }
    return 'moved';
  }

  async #createOnce(path: string, bytes: Uint8Array, life: Life): Promise<CreateOnceOutcome> {
    await this.#delay(life);
    const parent = path.slice(0, path.lastIndexOf('/'));
    if (!this.directories.has(parent)) throw new FlockstepError('E_STORE', `link ${path}: ENOENT`);
    const existing = this.files.get(path);
    if (existing === undefined) {
      if (this.space <= 0) throw new FlockstepError('E_NO_SPACE', `write ${path}: ENOSPC`);
      this.space--;
      this.files.set(path, { bytes, born: this.operations });
      this.onLink(path, bytes);
    }
    await this.#delay(life);
    if (this.chance(this.faults.failedReply))
      throw new FlockstepError('E_STORE', `link ${path}: EIO`);
    if (existing !== undefined) return { outcome: 'exists', bytes: existing.bytes };
    // Simulates a lost reply: the link succeeded, but its retransmission found the name taken.
    return this.chance(this.faults.lostReply)
      ? { outcome: 'exists', bytes }
      : { outcome: 'created' };
  }

  /**
   * The directory as one master sees it. `known` holds the names that the master has evidence of,
   * so that speculative lookups can be recorded in `guessed`.
   */
  directory(life: Life = { dead: false }): SharedDirectory {
    const unused = (): never => {
      throw new Error('the ledger does not use this');
    };
    const known = new Set<string>();
    return {
      makeDurable: async () => {},
      readFresh: (path) => {
        if (!this.files.has(path) && !known.has(path)) this.guessed.push(path);
        // A reader may modify what it has read, as a shard does with the rows of a snapshot.
        const bytes = this.#visible(path);
        return bytes && Buffer.from(bytes);
      },
      listFresh: (path) => {
        const names = this.#list(path);
        for (const name of names ?? []) {
          const number = name.replace(/\.json$/, '');
          if (!isNumberName(number)) continue;
          for (let n = Number(number); n > 0; n--) known.add(`${path}/${n}.json`);
        }
        return names;
      },
      createRegister: unused,
      createTrail: unused,
      replace: unused,
      examine: unused,
      move: unused,
      createOnce: (path, bytes) => this.#createOnce(path, bytes, life),
      makeDirectory: async (path) => {
        await this.#delay(life);
        this.#addDirectory(path);
      },
      makeContainers: async (paths) => {
        await this.#delay(life);
        for (const path of paths) this.#addDirectory(path);
      },
      retire: async (path, target) => {
        await this.#delay(life);
        return this.#retire(path, target);
      },
      removeDirectory: async (path) => {
        await this.#delay(life);
        if ([...this.files.keys()].some((name) => name.startsWith(`${path}/`))) return false;
        this.directories.delete(path);
        return true;
      },
      remove: async (path) => {
        await this.#delay(life);
        this.files.delete(path);
      },
      append: unused,
      hostPath: (path) => path,
    };
  }

  locks(life: Life = { dead: false }): LockPort {
    return {
      open: async (path): Promise<LockDescriptor> => {
        await this.#delay(life);
        const self = {};
        return {
          identity: { device: '1', inode: path },
          tryExclusive: async (): Promise<LockOutcome> => {
            await this.#delay(life);
            const holder = this.holders.get(path);
            if (holder !== undefined && holder !== self && !this.chance(this.faults.lyingLock))
              return { kind: 'contended' };
            this.holders.set(path, self);
            return { kind: 'acquired' };
          },
          read: async () => new Uint8Array(),
          close: async () => {
            await this.#delay(life);
            if (this.holders.get(path) === self) this.holders.delete(path);
          },
        };
      },
      anchor: () => Promise.reject(new Error('the ledger does not use this')),
    };
  }

  ports(life: Life = { dead: false }): LedgerPorts {
    return {
      directory: this.directory(life),
      locks: this.locks(life),
      clock: this.clock,
      random: {
        hex: (count) =>
          Array.from({ length: count }, () =>
            Math.floor(this.random() * 256)
              .toString(16)
              .padStart(2, '0'),
          ).join(''),
      },
      log: silentLog,
    };
  }

  ledger(options: Partial<LedgerOptions> & { incarnation: string }, life?: Life): Ledger {
    return new Ledger(
      {
        epoch: EPOCH,
        origin: ORIGIN,
        shards: 4,
        view: 1,
        members: [options.incarnation],
        maxAttempts: 3,
        ...options,
      },
      this.ports(life),
    );
  }
}

export const incarnationOf = (index: number): string => (index + 1).toString(16).padStart(32, '0');

/** Returns item IDs that are spread over the shards like real digests. */
export const itemOf = (index: number): string =>
  Math.imul(index + 1, 0x9e3779b1)
    .toString(16)
    .replace('-', '')
    .padStart(8, '0')
    .concat(index.toString(16).padStart(56, '0'));

export const newItem = (
  index: number,
): {
  item: string;
  name: string | null;
  bytes: number;
  parent: string | null;
  adopted: boolean;
} => ({ item: itemOf(index), name: `input-${index}`, bytes: index, parent: null, adopted: false });

export const someResult = {
  exitStatus: 0,
  signal: null,
  durationMs: 1,
  stdout: { bytes: 0, sha256: '0'.repeat(64) },
  stderr: { bytes: 0, sha256: '0'.repeat(64) },
};

/** Claims items that can run concurrently or, if none are left, items that must run alone. */
export const claimSome = async (ledger: Ledger, count: number): Promise<Lease[]> => {
  const leases = await ledger.claim(count);
  return leases.length > 0 ? leases : ledger.claim(count, 'alone');
};
