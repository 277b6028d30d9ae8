/**
 * Simulates the shared directory (the interface in base/ports/directory.ts) for one process, and
 * upholds that interface's guarantees under every fault plan.
 *
 * Each step of an operation (write, sync, link, sync-name, verify) is a separate point at which the
 * process may be paused, be killed or get an error.
 *
 * A register is the file in which a master publishes its state. It has two fixed-size lines, which
 * are overwritten alternately.
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type {
  CreateOnceOutcome,
  FileReading,
  RegisterWriter,
  SharedDirectory,
  TrailWriter,
  LineReading,
} from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import {
  REGISTER_TAIL_MODULUS,
  RECORD_BYTES_MAX,
  FRAME_FILES_KEPT,
} from '../../base/records/limits.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { ProcessContext } from './context.ts';
import { joinSimulatedPath, memoize, splitPath, type FileNode, type Node } from './files.ts';
import { tornRead } from './torn-read.ts';
import { decodeLine } from '../../coordinator/members/rules/register.ts';
import { baseName, parentOf } from '../../base/strings/paths.ts';

/** How many files `readTogether` reads concurrently: the default size of Node's thread pool. */
const READS_AT_ONCE = 4;

const NEWLINE = 0x0a;
const SPACE = 0x20;

/**
 * Lets all masters share one decoding of a register line. Keying by buffer and offset is safe
 * because the bytes written to a simulated file are never modified, and a torn read gets its own
 * buffer.
 */
const decodedLines = new WeakMap<ArrayBufferLike, Map<number, LineReading>>();

/** The content of a register before its first write: two blank lines of `capacity` bytes each. */
const blankRegister = (capacity: number): Uint8Array => {
  const blank = new Uint8Array(2 * capacity).fill(SPACE);
  blank[capacity - 1] = NEWLINE;
  blank[2 * capacity - 1] = NEWLINE;
  return blank;
};

/**
 * Allocates a buffer but does not zero its first `written` bytes, which the caller overwrites. This
 * saves time, because registers are many and large.
 */
const allocateUnzeroed = (length: number, written: number): Uint8Array => {
  const bytes = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
  return bytes.fill(0, written);
};

/**
 * A shared directory as one simulated process sees it.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedDirectory implements SharedDirectory {
  private readonly context: ProcessContext;
  private readonly root: string;
  /** Called after each write to a register, to wake the other processes on this host. */
  private readonly registerWritten: (path: string) => void;
  /** For each path that this process has appended to, a buffer with spare room (see `grow`). */
  private readonly appendBuffers = new Map<string, Uint8Array<ArrayBuffer>>();
  /** Converts a path in this directory to a path from the root of the simulated file system. */
  private readonly fullPath = memoize((path) => {
    const parts = splitPath(path);
    if (path.startsWith('/') || parts.some((part) => part === '.' || part === '..'))
      throw new FlockstepError(
        'E_INVARIANT',
        `${path} must be a relative path inside the shared directory`,
      );
    return joinSimulatedPath(this.root, ...parts);
  });
  private temporaryCount = 0;

  constructor(
    context: ProcessContext,
    options: { root: string; registerWritten: (path: string) => void },
  ) {
    this.context = context;
    this.root = options.root;
    this.registerWritten = options.registerWritten;
  }

  readFresh(path: string, maxBytes: number): Uint8Array | null {
    return this.context.performNow('read', path, () => {
      const reading = this.readFile(path, maxBytes);
      if (reading.kind === 'odd') throw recordError(path, `is ${reading.reason}`);
      if (reading.kind === 'too-large')
        throw recordError(
          path,
          `is too large to read: it has ${reading.bytes} bytes, but the limit is ${maxBytes}`,
        );
      return reading.kind === 'bytes' ? reading.bytes : null;
    });
  }

  examine(path: string, maxBytes: number): FileReading {
    return this.context.performNow('read', path, () => this.readFile(path, maxBytes));
  }

  async readTogether(
    files: readonly { readonly path: string; readonly known: Uint8Array | null }[],
    maxBytes: number,
  ): Promise<ReadonlyMap<string, Uint8Array>> {
    const found = new Map<string, Uint8Array>();
    const waiting = [...files].values();
    const readRemaining = async (): Promise<void> => {
      for (const { path } of waiting)
        await this.context.perform('read', path, () => {
          const reading = this.readFile(path, maxBytes);
          if (reading.kind === 'bytes' && reading.bytes.length > 0) found.set(path, reading.bytes);
        });
    };
    await Promise.all(
      Array.from({ length: READS_AT_ONCE }, () => readRemaining().catch(ignoreFailure)),
    );
    return found;
  }

  async move(path: string, target: string): Promise<void> {
    const { client, files } = this.context;
    await this.context.perform('rename', path, () => {
      const node = files.truth(this.fullPath(path));
      if (node === null) return;
      this.requireParent(target, 'rename');
      files.unlink(client, this.fullPath(path));
      files.link(client, this.fullPath(target), node, { durable: false });
    });
  }

  decodeLine(line: Uint8Array): LineReading {
    let lines = decodedLines.get(line.buffer);
    if (lines === undefined) decodedLines.set(line.buffer, (lines = new Map()));
    let reading = lines.get(line.byteOffset);
    if (reading === undefined) lines.set(line.byteOffset, (reading = decodeLine(line)));
    return reading;
  }

  listFresh(path: string): string[] | null {
    const { client, files } = this.context;
    return this.context.performNow('list', path, () => {
      const node = files.lookup(client, this.fullPath(path));
      return node?.kind === 'directory' ? files.list(client, node) : null;
    });
  }

  createRegister(path: string, capacity: number): RegisterWriter {
    const { client, files, faults } = this.context;
    const full = this.fullPath(path);
    const durable = faults.plan.registerSync;
    const node = this.context.performNow('register-create', path, () => {
      this.requireParent(path, 'register-create');
      const created = files.newFile(client, blankRegister(capacity), { durable: true, path });
      created.registerCapacity = capacity;
      if (!files.link(client, full, created, { durable: true }))
        throw this.context.storeFailure('EEXIST', 'register-create', path);
      return created;
    });
    let closed = false;
    return {
      write: (line, sequence) => {
        invariant(!closed, 'a register is written only before it is closed');
        invariant(
          line.length === capacity && line[capacity - 1] === NEWLINE,
          'a register line fills its slot and ends with a newline',
        );
        this.context.performNow('register-write', path, () => {
          // The file ends with padding whose length depends on `sequence`, so that each write also
          // changes its size.
          const next = allocateUnzeroed(
            2 * capacity + (sequence % REGISTER_TAIL_MODULUS),
            2 * capacity,
          );
          next.set(node.content.latest.value.subarray(0, 2 * capacity));
          next.set(line, (sequence % 2) * capacity);
          files.write(client, node, next, { durable });
          this.registerWritten(path);
        });
      },
      close: () => {
        closed = true;
      },
    };
  }

  /**
   * Creates a register's trail: a directory with one file for each of its latest writes (frames).
   */
  createTrail(path: string): TrailWriter {
    const { client, files, faults } = this.context;
    const durable = faults.plan.registerSync;
    this.context.performNow('make-directory', path, () => {
      this.requireParent(path, 'make-directory');
      files.makeDirectory(client, this.fullPath(path), { durable });
    });
    const retainedFrames: string[] = [];
    return {
      write: (frame, sequence) => {
        const name = `${path}/${sequence}.json`;
        this.context.performNow('trail-write', name, () => {
          this.requireParent(name, 'trail-write');
          const node = files.newFile(client, frame, { durable, path: name });
          if (!files.link(client, this.fullPath(name), node, { durable }))
            throw this.context.storeFailure('EEXIST', 'trail-write', name);
          retainedFrames.push(this.fullPath(name));
          while (retainedFrames.length > FRAME_FILES_KEPT)
            files.unlink(client, retainedFrames.shift() ?? '');
        });
      },
    };
  }

  async createOnce(
    path: string,
    bytes: Uint8Array,
    options: { durable?: boolean; maxBytes?: number } = {},
  ): Promise<CreateOnceOutcome> {
    // A deliberate bug, which tests enable to check that they detect an overwritten record.
    if (isFaultInjected('create-once-replaces'))
      return this.replace(path, bytes).then(() => ({ outcome: 'created' }));
    const { client, files } = this.context;
    const { durable = true, maxBytes = RECORD_BYTES_MAX } = options;
    // As with real files, the caller must not change `bytes` during the call.
    const temporary = await this.writeTemporary(bytes, path);
    try {
      if (durable)
        await this.context.perform('sync', path, () => files.sync(client, temporary.node.content));
      const failure = await this.linkOnce(path, temporary.node);
      const outcome = await this.verify(path, bytes, maxBytes);
      if (outcome === null) throw failure ?? this.context.storeFailure('ENOENT', 'verify', path);
      const { faults } = this.context;
      if (
        outcome.outcome === 'exists' &&
        faults.lockMode(client, path, 'names') === 'always-grant'
      ) {
        faults.note('name created twice', `${this.context.name} ${path}`);
        return { outcome: 'created' };
      }
      // Also sync a record that another process created, because the caller is about to rely on it.
      if (durable)
        await this.context.perform('sync-name', path, () =>
          files.syncName(client, this.fullPath(path)),
        );
      return outcome;
    } finally {
      // A killed process never gets here, so it leaves its temporary file behind.
      files.unlink(client, temporary.path);
    }
  }

  async replace(path: string, bytes: Uint8Array): Promise<void> {
    const { client, files } = this.context;
    const temporary = await this.writeTemporary(bytes, path);
    await this.context.perform('rename', path, () => {
      this.requireParent(path, 'rename');
      files.unlink(client, this.fullPath(path));
      files.link(client, this.fullPath(path), temporary.node, { durable: false });
      files.unlink(client, temporary.path);
    });
  }

  async makeDirectory(path: string): Promise<void> {
    const { client, files, faults } = this.context;
    const parts = splitPath(path);
    for (let length = 1; length <= parts.length; length += 1) {
      const step = parts.slice(0, length).join('/');
      await this.context.perform('make-directory', step, () => {
        const before = files.truth(this.fullPath(step));
        if (before?.kind === 'file') throw notDirectory(step);
        this.requireParent(step, 'make-directory');
        files.makeDirectory(client, this.fullPath(step), { durable: true });
        // If the server's reply is lost, the retransmitted request gets EEXIST. This operation
        // ignores that error, so the fault is only recorded.
        if (before === null)
          faults.strikes('lostReplies', faults.plan.lostReplies, `make-directory ${step}`);
      });
    }
  }

  async makeContainers(paths: readonly string[]): Promise<void> {
    for (const path of paths) await this.makeDirectory(path);
  }

  async retire(path: string, target: string): Promise<'moved' | 'absent' | 'taken'> {
    const { client, files } = this.context;
    return this.context.perform('rename', path, () => {
      const node = files.truth(this.fullPath(path));
      if (node?.kind !== 'directory') return 'absent';
      this.requireParent(target, 'rename');
      if (files.truth(this.fullPath(target)) !== null) return 'taken';
      files.unlink(client, this.fullPath(path));
      files.link(client, this.fullPath(target), node, { durable: true });
      return 'moved';
    });
  }

  async removeDirectory(path: string): Promise<boolean> {
    const { client, files } = this.context;
    return this.context.perform('remove', path, () => {
      const node = files.truth(this.fullPath(path));
      if (node === null) return true;
      if (node.kind !== 'directory') throw this.context.storeFailure('ENOTDIR', 'remove', path);
      if (files.list(client, node).length > 0) return false;
      files.unlink(client, this.fullPath(path));
      return true;
    });
  }

  async remove(path: string): Promise<void> {
    const { client, files, faults } = this.context;
    await this.context.perform('remove', path, () => {
      if (files.truth(this.fullPath(path))?.kind === 'directory')
        throw this.context.storeFailure('EISDIR', 'remove', path);
      // If the server's reply is lost, the retransmitted request gets ENOENT. This operation
      // ignores that error, so the fault is only recorded.
      if (files.unlink(client, this.fullPath(path)))
        faults.strikes('lostReplies', faults.plan.lostReplies, `remove ${path}`);
    });
  }

  async append(path: string, bytes: Uint8Array): Promise<void> {
    const { client, files } = this.context;
    const added = new Uint8Array(bytes);
    await this.context.perform('append', path, () => {
      this.requireParent(path, 'append');
      let node: Node | null = files.truth(this.fullPath(path));
      if (node === null) {
        node = files.newFile(client, new Uint8Array(0), { durable: false, path });
        files.link(client, this.fullPath(path), node, { durable: false });
      }
      if (node.kind !== 'file') throw this.context.storeFailure('EISDIR', 'append', path);
      files.write(client, node, this.grow(path, node.content.latest.value, added), {
        durable: false,
      });
    });
  }

  hostPath(path: string): string {
    return `/simulated/client-${this.context.client}/${this.fullPath(path)}`;
  }

  /** Syncs a file and every directory entry on its path. */
  async makeDurable(path: string): Promise<void> {
    const { client, files } = this.context;
    await this.context.perform('sync', path, () => {
      const node = files.truth(this.fullPath(path));
      if (node?.kind === 'file') files.sync(client, node.content);
    });
    const parts = splitPath(this.fullPath(path));
    await this.context.perform('sync-name', path, () => {
      for (let length = parts.length; length > 0; length -= 1)
        files.syncName(client, parts.slice(0, length).join('/'));
    });
  }

  /** Removes a directory tree, if it exists. Not part of `SharedDirectory`. */
  async removeTree(path: string): Promise<void> {
    const { client, files } = this.context;
    await this.context.perform('remove', path, () => files.unlink(client, this.fullPath(path)));
  }

  /** Like `isDirectory` for many names in one directory, which is looked up only once. */
  directoriesAmong(path: string, names: readonly string[]): Set<string> {
    const { client, files } = this.context;
    const parent = files.lookup(client, this.fullPath(path));
    if (parent?.kind !== 'directory') return new Set();
    return new Set(
      names.filter((name) => files.lookupIn(client, parent, name)?.kind === 'directory'),
    );
  }

  /** Whether this client sees a directory at `path`. Not part of `SharedDirectory`. */
  isDirectory(path: string): boolean {
    return (
      this.context.files.lookup(this.context.client, this.fullPath(path))?.kind === 'directory'
    );
  }

  /**
   * Throws ENOENT or ENOTDIR, like a system call, unless this client sees the parent directory of
   * `path`.
   */
  private requireParent(path: string, operation: string): void {
    const { client, files } = this.context;
    const node = files.lookup(client, parentOf(this.fullPath(path)));
    if (node === null) throw this.context.storeFailure('ENOENT', operation, path);
    if (node.kind !== 'directory') throw this.context.storeFailure('ENOTDIR', operation, path);
  }

  private readFile(path: string, maxBytes: number): FileReading {
    const node = this.context.files.lookup(this.context.client, this.fullPath(path));
    if (node?.kind === 'directory') return { kind: 'odd', reason: 'not a regular file' };
    if (node === null || this.isStaleHandle(node, path)) return { kind: 'absent' };
    const bytes = this.readNode(node, path);
    if (bytes.length > maxBytes) return { kind: 'too-large', bytes: bytes.length };
    return { kind: 'bytes', bytes };
  }

  private readNode(node: FileNode, path: string): Uint8Array {
    const { client, faults, random, scheduler } = this.context;
    const index = node.content.viewIndex(client, scheduler.now);
    const seen = node.content.at(index)?.value ?? new Uint8Array(0);
    if (node.registerCapacity !== null) {
      const torn = tornRead({ node, index, path, faults, random });
      // Written bytes are never modified, so all readers can share them without a copy.
      return torn ?? seen;
    }
    // This client sees the name of a new file before its content, so return a random prefix.
    if (seen.length === 0 && index < node.content.count - 1) {
      const fullContent = node.content.latest.value;
      return Uint8Array.from(fullContent.subarray(0, random.below(fullContent.length)));
    }
    return new Uint8Array(seen);
  }

  /**
   * Decides whether reading a file that the server has removed, but this client still sees, fails
   * with ESTALE or returns the old content.
   */
  private isStaleHandle(node: FileNode, path: string): boolean {
    const { client, files, random, faults } = this.context;
    const full = this.fullPath(path);
    if (files.truth(full) !== null || node.content.count === 0) return false;
    const directory = files.truth(parentOf(full));
    if (directory?.kind !== 'directory' || random.chance(0.5)) return false;
    files.askServer(client, directory, baseName(full));
    faults.note('stale handle', path);
    return true;
  }

  private async writeTemporary(
    content: Uint8Array,
    path: string,
  ): Promise<{ node: FileNode; path: string }> {
    const { client, files, name } = this.context;
    this.temporaryCount += 1;
    const temporaryPath = this.fullPath(`${layout.temporary}/${name}-${this.temporaryCount}`);
    return this.context.perform('write', path, () => {
      this.requireParent(path, 'write');
      if (files.truth(this.fullPath(layout.temporary)) === null)
        files.makeDirectory(client, this.fullPath(layout.temporary), { durable: true });
      const directory = files.truth(this.fullPath(layout.temporary));
      if (directory?.kind !== 'directory')
        throw this.context.storeFailure('ENOTDIR', 'write', layout.temporary);
      const node = files.newFile(client, content, { durable: false, path });
      files.linkIn(client, directory, baseName(temporaryPath), node, { durable: false });
      return { node, path: temporaryPath };
    });
  }

  /**
   * Links the name and returns any error instead of throwing it, because `verify` decides the
   * outcome.
   */
  private async linkOnce(path: string, node: FileNode): Promise<Error | null> {
    const { client, files, faults } = this.context;
    try {
      await this.context.perform('link', path, () => {
        this.requireParent(path, 'link');
        const linked = files.link(client, this.fullPath(path), node, { durable: false });
        const lost =
          linked && faults.strikes('lostReplies', faults.plan.lostReplies, `link ${path}`);
        if (!linked || lost) throw this.context.storeFailure('EEXIST', 'link', path);
      });
      return null;
    } catch (error) {
      ignoreFailure(error);
      return error as Error;
    }
  }

  /**
   * Reads the file back to determine whether this process or another one created it. The lookup
   * uses the server's state, because on a real mount the preceding link call refreshes the client's
   * caches.
   */
  private async verify(
    path: string,
    content: Uint8Array,
    maxBytes: number,
  ): Promise<CreateOnceOutcome | null> {
    const { files } = this.context;
    return this.context.perform('verify', path, () => {
      const node = files.truth(this.fullPath(path));
      if (node === null) return null;
      if (node.kind !== 'file') throw recordError(path, 'is not a regular file');
      const found = node.content.latest.value;
      if (Buffer.compare(found, content) === 0) return { outcome: 'created' };
      if (found.length > maxBytes)
        throw recordError(
          path,
          'already exists and is too large to read: ' +
            `it has ${found.length} bytes, but the limit is ${maxBytes}`,
        );
      return { outcome: 'exists', bytes: this.readNode(node, path) };
    });
  }

  /**
   * Returns `before` with `added` appended. The buffer is reused unless it is full or another
   * process has written to the file, so that building a log takes linear time.
   */
  private grow(path: string, before: Uint8Array, added: Uint8Array): Uint8Array {
    const length = before.length + added.length;
    let backing = this.appendBuffers.get(path);
    if (backing?.buffer !== before.buffer || length > backing.length) {
      backing = new Uint8Array(Math.max(1024, 2 * length));
      backing.set(before);
      this.appendBuffers.set(path, backing);
    }
    backing.set(added, before.length);
    return backing.subarray(0, length);
  }
}

const recordError = (path: string, what: string): FlockstepError =>
  new FlockstepError('E_RECORD', `${path} ${what}`, { details: { path } });

const notDirectory = (path: string): FlockstepError =>
  new FlockstepError('E_DIRECTORY', `${path} is not a directory`, { details: { path } });
