/**
 * A minimal environment for testing the lock proof in isolation: one disk, several clients with
 * individual faults, an in-memory message exchange, and a clock that advances only when every task
 * is waiting. It implements only as much of the directory and lock interfaces as the proof needs.
 * Each round of the proof is called a generation.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { exchangeToken, lockIdentity } from '../../../src/coordinator/proof/rules/digest.ts';
import { FlockstepError } from '../../../src/base/errors/errors.ts';
import { layout } from '../../../src/base/records/layout.ts';
import type { Clock } from '../../../src/base/ports/clock.ts';
import type { CreateOnceOutcome, SharedDirectory } from '../../../src/base/ports/directory.ts';
import {
  type ClientIdentity,
  type LocalObservation,
  LOCAL_OPERATIONS,
} from '../../../src/base/ports/identity.ts';
import type {
  DirectoryAnchor,
  FileIdentity,
  LockDescriptor,
  LockOutcome,
  LockPort,
  RootObserver,
} from '../../../src/base/ports/locks.ts';
import { prove, type ProofInput } from '../../../src/coordinator/proof/prove.ts';
import type { ProofResult } from '../../../src/coordinator/proof/rules/result.ts';
import { Bus, VirtualClock } from './barrier.ts';

export { Bus, VirtualClock };

export const EPOCH = 'ab'.repeat(32);

/** Observes a directory inside the coordination directory by its public path. */
export const rootObserver = (label: string, locks: LockPort, path: string): RootObserver => ({
  label,
  observe: async () => {
    const anchor = await locks.anchor(path);
    await anchor.close();
    return anchor.identity;
  },
});

/** What goes wrong on one master's client. */
export interface Faults {
  /** Every lock attempt reports "acquired", without excluding other masters. */
  readonly lockAlwaysAcquired?: boolean;
  /** Locks whose path contains this text are granted locally, even if another master holds them. */
  readonly grantsLocally?: string;
  /**
   * The server denies a lock to any client that already holds one, but does not make clients
   * exclude each other.
   */
  readonly oneLockEach?: boolean;
  /** Locks are mandatory: a file cannot be read while another master holds its lock. */
  readonly mandatory?: boolean;
  /**
   * The client's locks are lost when the process that holds them dies, and closing them reports an
   * error.
   */
  readonly losesLocks?: boolean;
  /** The duration of each lock attempt. */
  readonly lockTakesMs?: number;
  /** Every attempt fails with this errno. */
  readonly lockErrno?: string;
  /** Opening the lock file waits for this. */
  readonly openAfter?: Promise<void>;
  /** The lock call never returns. */
  readonly lockHangs?: boolean;
  /** Closing the file does not release its lock. */
  readonly closeKeepsLock?: boolean;
  /**
   * The client caches a file's content after reading it, either forever (true) or for this many
   * milliseconds.
   */
  readonly staleReopen?: boolean | number;
  /** Like `staleReopen`, but for directory listings. */
  readonly staleListing?: boolean | number;
  /** This master's file or lock operation number `index` throws `error`. */
  readonly throwAtOperation?: { readonly index: number; readonly error: unknown };
}

interface Inode {
  readonly identity: FileIdentity;
  content: Uint8Array;
  holder: object | null;
}

export class Disk {
  /** Regular files by path: the lock file and the nonce files. */
  readonly files = new Map<string, Inode>();
  rootIdentity: FileIdentity;
  openDescriptors = 0;
  /** The total number of descriptors ever opened. */
  openedDescriptors = 0;
  #inodes = 100;

  constructor() {
    this.rootIdentity = this.newIdentity();
  }

  newIdentity = (): FileIdentity => ({ device: '7', inode: String(++this.#inodes) });

  create(path: string, content: Uint8Array): Inode {
    const inode = { identity: this.newIdentity(), content, holder: null };
    this.files.set(path, inode);
    return inode;
  }

  names(directory: string): string[] {
    return [...this.files.keys()]
      .filter((path) => path.startsWith(`${directory}/`))
      .map((path) => path.slice(directory.length + 1))
      .sort();
  }
}

/** The lock file that master 0 holds in generation 0 of a proof between two clients. */
export const LOCK_PATH = `${layout.state(EPOCH)}/${layout.clusterLock(1, 1)}`;

const storeError = (errno: string, path: string): Error =>
  new FlockstepError('E_STORE', `${errno}: ${path}`, { details: { errno } });

/** The directory and lock interfaces as seen from one master's client. */
export class Client {
  operations = 0;
  preparations = 0;
  readonly #disk: Disk;
  readonly #faults: Faults;
  readonly #contents = new Map<string, { readonly value: Uint8Array; readonly atMs: number }>();
  readonly #listings = new Map<string, { readonly value: string[]; readonly atMs: number }>();
  readonly #clock: Clock;
  #held = 0;

  constructor(disk: Disk, faults: Faults = {}, clock: Clock = new VirtualClock()) {
    this.#disk = disk;
    this.#faults = faults;
    this.#clock = clock;
  }

  /** Returns the cached value, or null if there is none or it has expired. */
  #cached<T>(
    seen: { readonly value: T; readonly atMs: number } | undefined,
    stale: boolean | number = false,
  ): T | null {
    const forMs = typeof stale === 'number' ? stale : stale ? Infinity : -1;
    return seen !== undefined && this.#clock.now() - seen.atMs <= forMs ? seen.value : null;
  }

  #operation(): void {
    const fault = this.#faults.throwAtOperation;
    if (this.operations++ === fault?.index) throw fault.error;
  }

  readonly locks: LockPort = {
    open: async (path) => {
      this.#operation();
      const disk = this.#disk;
      return this.#descriptor(disk.files.get(path) ?? disk.create(path, new Uint8Array()), path);
    },
    anchor: async () => {
      this.#operation();
      return this.#anchor();
    },
  };

  #anchor(): DirectoryAnchor {
    const disk = this.#disk;
    disk.openDescriptors++;
    disk.openedDescriptors++;
    return {
      identity: disk.rootIdentity,
      openLock: async (name) => {
        this.#operation();
        const path = `${layout.state(EPOCH)}/${name}`;
        const inode = disk.files.get(path);
        if (inode === undefined) throw storeError('ENOENT', path);
        await this.#faults.openAfter;
        return this.#descriptor(inode, path);
      },
      prepareLock: async (name, record) => {
        this.#operation();
        this.preparations++;
        const path = `${layout.state(EPOCH)}/${name}`;
        const inode = disk.files.get(path) ?? disk.create(path, new Uint8Array());
        if (inode.content.length === 0) {
          inode.content = record;
          return 'wrote';
        }
        return Buffer.compare(inode.content, record) === 0 ? 'same' : 'different';
      },
      close: async () => this.#closeDescriptor(),
    };
  }

  #closeDescriptor(): void {
    this.#disk.openDescriptors--;
    this.#operation();
  }

  #descriptor(inode: Inode, path: string): LockDescriptor {
    this.#disk.openDescriptors++;
    this.#disk.openedDescriptors++;
    const self = {};
    let isHeld = false;
    return {
      identity: inode.identity,
      tryExclusive: async (): Promise<LockOutcome> => {
        this.#operation();
        const { lockHangs, lockErrno, lockAlwaysAcquired, lockTakesMs } = this.#faults;
        const { grantsLocally, oneLockEach } = this.#faults;
        if (lockTakesMs !== undefined) await this.#clock.sleep(lockTakesMs);
        if (lockHangs === true) return new Promise(() => undefined);
        if (lockErrno !== undefined)
          return { kind: 'failed', errno: lockErrno, text: `${lockErrno} (injected)` };
        if (lockAlwaysAcquired === true) return { kind: 'acquired' };
        if (grantsLocally !== undefined && path.includes(grantsLocally)) {
          inode.holder ??= self;
          return { kind: 'acquired' };
        }
        if (oneLockEach === true) {
          if (this.#held > 0) return { kind: 'contended' };
          this.#held++;
          isHeld = true;
          return { kind: 'acquired' };
        }
        if (inode.holder !== null && inode.holder !== self) return { kind: 'contended' };
        inode.holder = this.#faults.losesLocks === true ? null : self;
        return { kind: 'acquired' };
      },
      read: async () => {
        this.#operation();
        const isHeld = inode.holder !== null && inode.holder !== self;
        if (isHeld && this.#faults.mandatory === true) throw storeError('EACCES', path);
        return inode.content;
      },
      close: async () => {
        if (this.#faults.losesLocks === true && path.endsWith('.lock') && !path.includes('free')) {
          this.#closeDescriptor();
          throw new FlockstepError('E_LOCK', 'the lock process ended with SIGKILL');
        }
        if (isHeld) this.#held--;
        isHeld = false;
        if (inode.holder === self && this.#faults.closeKeepsLock !== true) inode.holder = null;
        this.#closeDescriptor();
      },
    };
  }

  readonly directory: SharedDirectory = {
    makeDurable: async () => {},
    readFresh: (path) => {
      this.#operation();
      const seen = this.#cached(this.#contents.get(path), this.#faults.staleReopen);
      if (seen !== null) return seen;
      const content = this.#disk.files.get(path)?.content ?? null;
      const atMs = this.#clock.now();
      if (content !== null) this.#contents.set(path, { value: Uint8Array.from(content), atMs });
      return content;
    },
    listFresh: (path) => {
      this.#operation();
      const seen = this.#cached(this.#listings.get(path), this.#faults.staleListing);
      if (seen !== null) return seen;
      const names = this.#disk.names(path);
      this.#listings.set(path, { value: names, atMs: this.#clock.now() });
      return names;
    },
    createRegister: (path, capacity) => {
      this.#operation();
      if (this.#disk.files.has(path)) throw storeError('EEXIST', path);
      const inode = this.#disk.create(path, new Uint8Array());
      return {
        write: (line, sequence) => {
          this.#operation();
          if (line.length !== capacity || line[capacity - 1] !== 0x0a)
            throw new Error('a register line has a wrong shape');
          const content = new Uint8Array(2 * capacity + (sequence % 32));
          content.set(inode.content.subarray(0, 2 * capacity));
          content.set(line, (sequence % 2) * capacity);
          inode.content = content;
        },
        close: () => this.#operation(),
      };
    },
    createTrail: () => {
      throw new Error('not used by the proof');
    },
    replace: async (path, bytes) => {
      this.#operation();
      this.#disk.files.delete(path);
      this.#disk.create(path, bytes);
    },
    createOnce: async (path, bytes): Promise<CreateOnceOutcome> => {
      this.#operation();
      const existing = this.#disk.files.get(path);
      if (existing !== undefined) return { outcome: 'exists', bytes: existing.content };
      this.#disk.create(path, bytes);
      return { outcome: 'created' };
    },
    makeDirectory: async () => this.#operation(),
    makeContainers: async () => this.#operation(),
    remove: async (path) => {
      this.#operation();
      this.#disk.files.delete(path);
    },
    append: () => Promise.reject(new Error('not used by the proof')),
    examine: () => assert.fail('not used by the proof'),
    move: () => Promise.reject(new Error('not used by the proof')),
    retire: () => Promise.reject(new Error('not used by the proof')),
    removeDirectory: () => Promise.reject(new Error('not used by the proof')),
    hostPath: (path) => path,
  };
}

let drawn = 0;
/** A deterministic source of "random" values that never repeats. */
export const testRandom = {
  hex: (count: number): string =>
    createHash('sha256')
      .update(`draw ${drawn++}`)
      .digest('hex')
      .slice(0, 2 * count),
};

export interface MasterPlan {
  readonly client: string;
  readonly faults?: Faults;
  readonly synthetic?: boolean;
  readonly overrides?: (input: ProofInput) => ProofInput;
}

export interface Scenario {
  readonly masters: readonly (MasterPlan | string)[];
  readonly disk?: Disk;
  readonly clock?: VirtualClock;
  readonly generation?: bigint;
  readonly isWhole?: boolean;
  readonly timeoutMs?: number;
  /** Ranks that never show up. */
  readonly absent?: readonly number[];
  /** If true, promise rejections are returned in the outcome instead of failing the test. */
  readonly mayReject?: boolean;
  readonly prepareBus?: (bus: Bus) => void;
}

export interface Outcome {
  readonly results: readonly ProofResult[];
  readonly rejections: readonly unknown[];
  readonly bus: Bus;
  readonly disk: Disk;
  readonly clients: readonly Client[];
  readonly clock: VirtualClock;
}

export const observationFor = (
  disk: Disk,
  client: string,
  synthetic = false,
): LocalObservation => ({
  localError: '',
  capability: {
    operations: LOCAL_OPERATIONS,
    roots: [{ label: 'state root', ...disk.rootIdentity }],
  },
  identity: {
    client,
    synthetic,
    host: 'host',
    pid: 1,
    kernel: 'kernel',
    mount: { type: 'test', source: 'test', options: '' },
  } satisfies ClientIdentity,
});

/** Runs one generation on all masters of a scenario and returns what each of them concluded. */
export const runGeneration = async (scenario: Scenario): Promise<Outcome> => {
  const disk = scenario.disk ?? new Disk();
  const clock = scenario.clock ?? new VirtualClock();
  const plans = scenario.masters.map((plan) =>
    typeof plan === 'string' ? { client: plan } : plan,
  );
  const members = plans.map((_, rank) => rank);
  const deadlineMs = clock.now() + (scenario.timeoutMs ?? 30_000);
  const bus = new Bus(members, clock, deadlineMs);
  scenario.prepareBus?.(bus);
  const clients = plans.map((plan) => new Client(disk, plan.faults, clock));
  const runs = plans.flatMap((plan, rank) => {
    if (scenario.absent?.includes(rank) === true) return [];
    const client = clients[rank] as Client;
    const generation = scenario.generation ?? 0n;
    const plain: ProofInput = {
      epoch: EPOCH,
      view: 1,
      generation,
      ...(scenario.isWhole === undefined ? {} : { isWhole: scenario.isWhole }),
      rank,
      members,
      exchange: bus.exchangeOf(rank, exchangeToken(lockIdentity(EPOCH), generation)),
      locks: client.locks,
      directory: client.directory,
      random: testRandom,
      clock,
      deadlineMs,
      observation: observationFor(disk, plan.client, plan.synthetic),
      roots: [rootObserver('state root', client.locks, layout.state(EPOCH))],
    };
    const input = plan.overrides?.(plain) ?? plain;
    // As in a real master, the token is derived from the generation that this master considers
    // current.
    const token = exchangeToken(lockIdentity(input.epoch), input.generation);
    const exchange =
      input.exchange === plain.exchange ? bus.exchangeOf(rank, token) : input.exchange;
    return [prove({ ...input, exchange })];
  });
  const settled = await clock.drive(Promise.allSettled(runs));
  const rejections = settled.flatMap((each) => (each.status === 'rejected' ? [each.reason] : []));
  if (rejections.length > 0 && scenario.mayReject !== true) throw rejections[0];
  const results = settled.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  return { results, rejections, bus, disk, clients, clock };
};
