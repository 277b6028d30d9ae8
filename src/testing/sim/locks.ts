/**
 * Simulates file locks of every type. Locks are exclusive, belong to open file descriptions, and
 * are tracked by the server per inode. A lock is released when its file is closed, its process dies
 * or its client crashes.
 *
 * By default, locks work correctly. From a given virtual time, a `LockRule` can make them:
 * - always be granted, or always be denied
 * - never be granted again after a release
 * - be limited to one per client
 * - fail with an errno, or hang
 * - be local to each client (the classic misconfigured mount)
 * - be mandatory, which still provides mutual exclusion
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError, boundedText } from '../../base/errors/errors.ts';
import type {
  DirectoryAnchor,
  FileIdentity,
  LockDescriptor,
  LockOutcome,
  LockPort,
  OpenLockOptions,
} from '../../base/ports/locks.ts';
import { SimulatedCrash, type ProcessContext } from './context.ts';
import type { Faults, LockMode } from './faults.ts';
import { joinSimulatedPath, splitPath, type DirectoryNode, type FileNode } from './files.ts';
import { LOCK_KINDS, type LockKind } from '../../base/records/lock-kinds.ts';
import { lockCallFailed } from '../../base/records/lock-texts.ts';

const READ_BYTES_MAX = 4096;

interface Holder {
  /** The open file description that owns the lock. It is compared only by identity. */
  readonly description: object;
  readonly client: number;
  readonly process: string;
  /** When the lock of a crashed client expires. Infinity while the client is up. */
  untilMs: number;
}

/**
 * The holders of each inode's lock.
 *
 * @internal `SimulatedWorld` builds it; a test changes how locks behave with a `LockRule`.
 */
export class LockTable {
  private readonly holders = new Map<number, Holder[]>();
  /** The inodes whose lock has ever been released, for the 'never-after-release' mode. */
  private readonly released = new Set<number>();
  private readonly clock: { readonly now: number };
  private readonly faults: Faults;

  constructor(parts: { clock: { readonly now: number }; faults: Faults }) {
    this.clock = parts.clock;
    this.faults = parts.faults;
  }

  /** The processes that hold an inode's lock. Only a faulty lock mode allows more than one. */
  holdersOf(inode: number): string[] {
    return this.unexpiredHolders(inode).map((holder) => holder.process);
  }

  /** Tries to take the lock for `holder`, and returns whether it was granted. */
  attempt(inode: number, holder: Omit<Holder, 'untilMs'>, mode: LockMode): boolean {
    const holders = this.unexpiredHolders(inode);
    const isHeld = holders.some((other) => other.description === holder.description);
    const conflicting = holders.filter((other) => other.description !== holder.description);
    const detail = `${holder.process} the lock on inode ${inode}`;
    const granted = this.decide(mode, { inode, isHeld, conflicting, client: holder.client });
    if (mode === 'mandatory' && isHeld) return false;
    if (granted && conflicting.length > 0)
      this.faults.note('lock granted twice', `(a fault gave ${detail}, which was already held)`);
    if (!granted && conflicting.length === 0)
      this.faults.note(
        'lock denied though free',
        `(a fault denied ${detail}, which nobody else held)`,
      );
    if (granted && !isHeld)
      this.holders.set(inode, [...holders, { ...holder, untilMs: Number.POSITIVE_INFINITY }]);
    return granted;
  }

  /** Whether a different open file description holds the lock. */
  isHeldByOther(inode: number, description: object): boolean {
    return this.unexpiredHolders(inode).some((holder) => holder.description !== description);
  }

  release(inode: number, description: object): void {
    const holders = this.unexpiredHolders(inode);
    const rest = holders.filter((holder) => holder.description !== description);
    if (rest.length < holders.length) this.released.add(inode);
    this.holders.set(inode, rest);
  }

  /** Releases a process's locks, as the kernel does when the process ends. */
  releaseProcess(process: string): void {
    this.dropWhere((holder) => holder.process === process);
  }

  /**
   * Simulates the server dropping a client's locks without notifying the client, as happens after a
   * network partition.
   */
  loseClient(client: number): void {
    this.dropWhere((holder) => holder.client === client);
    this.faults.note('locks lost', `client ${client}`);
  }

  /**
   * Makes the locks of a crashed client expire after `lockSustainMs`, a setting of the simulation's
   * fault plan. Until then, they still exclude other processes.
   */
  crashClient(client: number): void {
    const untilMs = this.clock.now + this.faults.plan.lockSustainMs;
    for (const holders of this.holders.values())
      for (const holder of holders)
        if (holder.client === client) holder.untilMs = Math.min(holder.untilMs, untilMs);
  }

  private decide(
    mode: LockMode,
    attempt: { inode: number; isHeld: boolean; conflicting: Holder[]; client: number },
  ): boolean {
    const { inode, isHeld, conflicting, client } = attempt;
    if (mode === 'always-grant') return true;
    if (mode === 'always-deny') return false;
    if (mode === 'one-per-client') return isHeld || !this.hasLock(client);
    if (mode === 'client-local') return !conflicting.some((other) => other.client === client);
    if (mode === 'never-after-release' && this.released.has(inode) && !isHeld) return false;
    return conflicting.length === 0;
  }

  private hasLock(client: number): boolean {
    const inodes = [...this.holders.keys()];
    return inodes.some((inode) =>
      this.unexpiredHolders(inode).some((holder) => holder.client === client),
    );
  }

  private unexpiredHolders(inode: number): Holder[] {
    return (this.holders.get(inode) ?? []).filter((holder) => holder.untilMs > this.clock.now);
  }

  private dropWhere(isGone: (holder: Holder) => boolean): void {
    for (const [inode, holders] of this.holders) {
      const rest = holders.filter((holder) => !isGone(holder));
      if (rest.length < holders.length) this.released.add(inode);
      this.holders.set(inode, rest);
    }
  }
}

/**
 * The file locks of one simulated process.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedLocks implements LockPort {
  readonly kinds = LOCK_KINDS;
  private readonly context: ProcessContext;
  private readonly table: LockTable;
  private readonly root: string;
  private readonly deviceOf: () => string;

  constructor(
    context: ProcessContext,
    options: { table: LockTable; root: string; deviceOf: () => string },
  ) {
    this.context = context;
    this.table = options.table;
    this.root = options.root;
    this.deviceOf = options.deviceOf;
  }

  async open(path: string, options: OpenLockOptions): Promise<LockDescriptor> {
    await this.context.pass(`open ${path}`);
    const parts = splitPath(joinSimulatedPath(this.root, path));
    const directory = this.context.files.lookup(this.context.client, parts.slice(0, -1).join('/'));
    if (directory?.kind !== 'directory') throw this.context.storeFailure('ENOENT', 'open', path);
    return this.openIn(directory, parts[parts.length - 1] as string, path, options);
  }

  /**
   * Opens a directory and keeps hold of it, so that lock files are still opened in the same
   * directory if its path is later replaced.
   */
  async anchor(path: string, kind: LockKind = 'flock'): Promise<DirectoryAnchor> {
    await this.context.pass(`anchor ${path}`);
    const node = this.context.files.lookup(this.context.client, joinSimulatedPath(this.root, path));
    if (node === null) throw this.context.storeFailure('ENOENT', 'anchor', path);
    if (node.kind !== 'directory') throw this.context.storeFailure('ENOTDIR', 'anchor', path);
    const pathOf = (name: string): string => joinSimulatedPath(path, name);
    return {
      identity: this.identityOf(node.inode),
      openLock: async (name) => {
        await this.context.pass(`open ${pathOf(name)}`);
        return this.openIn(node, name, pathOf(name), { create: false, kind });
      },
      prepareLock: (name, record) => this.prepare(node, name, pathOf(name), { record, kind }),
      close: () => this.context.pass(`close ${path}`),
    };
  }

  private identityOf(inode: number): FileIdentity {
    return { device: this.deviceOf(), inode: String(inode) };
  }

  private openIn(
    directory: DirectoryNode,
    name: string,
    path: string,
    options: OpenLockOptions,
  ): SimulatedLockDescriptor {
    const { client, files } = this.context;
    if (options.create) {
      // O_CREAT goes to the server, so it finds an existing file regardless of the client's cache.
      if (files.serverEntry(directory, name) === null) {
        const created = files.newFile(client, new Uint8Array(0), { durable: true, path });
        files.linkIn(client, directory, name, created, { durable: true });
      } else files.askServer(client, directory, name);
    }
    const node = files.lookupIn(client, directory, name);
    if (node === null) throw this.context.storeFailure('ENOENT', 'open', path);
    if (node.kind !== 'file')
      throw new FlockstepError('E_RECORD', `${path} is not a regular file`, { details: { path } });
    const lock = { table: this.table, node, path, kind: options.kind ?? 'flock' };
    return new SimulatedLockDescriptor(this.context, this.identityOf(node.inode), lock);
  }

  /**
   * Creates and locks a lock file, and writes `record` into it if it is empty. Otherwise, returns
   * whether its content is the same as `record`.
   */
  private async prepare(
    directory: DirectoryNode,
    name: string,
    path: string,
    { record, kind }: { record: Uint8Array; kind: LockKind },
  ): Promise<'wrote' | 'same' | 'different'> {
    await this.context.pass(`prepare ${path}`);
    const descriptor = this.openIn(directory, name, path, { create: true, kind });
    try {
      await this.takeForPreparation(descriptor, path);
      const found = await descriptor.read();
      if (found.length > 0) return Buffer.compare(found, record) === 0 ? 'same' : 'different';
      await this.context.perform('write', path, () => descriptor.fill(record));
      return 'wrote';
    } finally {
      await descriptor.close();
    }
  }

  private async takeForPreparation(descriptor: LockDescriptor, path: string): Promise<void> {
    const outcome = await descriptor.tryExclusive();
    if (outcome.kind === 'contended')
      throw new FlockstepError('E_IN_USE', `${path} is locked by another process`, {
        details: { path },
      });
    if (outcome.kind === 'failed')
      throw new FlockstepError('E_LOCK', boundedText(`${path}: ${outcome.text}`), {
        details: { path, errno: outcome.errno },
      });
  }
}

interface OpenLock {
  readonly table: LockTable;
  readonly node: FileNode;
  readonly path: string;
  readonly kind: LockKind;
}

class SimulatedLockDescriptor implements LockDescriptor {
  readonly identity: FileIdentity;
  private readonly context: ProcessContext;
  private readonly lock: OpenLock;
  private closed = false;

  constructor(context: ProcessContext, identity: FileIdentity, lock: OpenLock) {
    this.context = context;
    this.identity = identity;
    this.lock = lock;
  }

  async tryExclusive(): Promise<LockOutcome> {
    const { client, faults, name: process } = this.context;
    const { table, node, path, kind } = this.lock;
    this.assertOpen();
    await this.context.pass(`${kind} ${path}`);
    const mode = faults.lockMode(client, path, kind);
    if (mode === 'hang') {
      faults.note('lock hangs', `${process} ${path}`);
      return new Promise<LockOutcome>(() => undefined);
    }
    if (typeof mode === 'object') {
      faults.note('lock errno', `${mode.errno} ${process} ${path}`);
      const text = `${lockCallFailed(kind, mode.errno)}: simulated lock failure`;
      return { kind: 'failed', errno: mode.errno, text };
    }
    const holder = { description: this, client, process };
    if (!table.attempt(node.inode, holder, mode)) return { kind: 'contended' };
    if (faults.plan.lockRefresh) node.content.reveal(client);
    return { kind: 'acquired' };
  }

  async read(): Promise<Uint8Array> {
    const { table, node, path, kind } = this.lock;
    this.assertOpen();
    await this.context.pass(`read ${path}`);
    const { client, faults, scheduler } = this.context;
    const isMandatory = faults.lockMode(client, path, kind) === 'mandatory';
    if (isMandatory && table.isHeldByOther(node.inode, this)) {
      faults.note(
        'read refused by a lock',
        `(${this.context.name} cannot read ${path}, because the file is locked)`,
      );
      throw this.context.storeFailure('EACCES', 'read', path);
    }
    const seen = node.content.view(client, scheduler.now)?.value ?? new Uint8Array(0);
    return Uint8Array.from(seen.subarray(0, READ_BYTES_MAX));
  }

  /** Writes the record into an empty lock file. Used only by `prepareLock`. */
  fill(record: Uint8Array): void {
    if (!this.context.owner.alive) throw new SimulatedCrash(this.context.name);
    this.context.files.write(this.context.client, this.lock.node, Uint8Array.from(record), {
      durable: true,
    });
  }

  async close(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    await this.context.pass(`close ${this.lock.path}`);
    this.lock.table.release(this.lock.node.inode, this);
  }

  private assertOpen(): void {
    invariant(!this.closed, `lock descriptor of ${this.lock.path} is open`);
  }
}
