/**
 * The server of the simulated shared file system, and each client's view of it.
 *
 * The server's state (inodes, names, contents) is separate from the clients' views (visibility
 * delays, negative lookup caches), so a test can inspect the server at any time without disturbing
 * a client.
 *
 * If several clients link the same name, exactly one succeeds. A client sees its own changes at
 * once, and every other change within the fault plan's bounds. Permissions and symbolic links are
 * not modelled, and hard links only as a way to create a file exclusively.
 */
import { invariant } from '../../base/errors/assert.ts';
import type { Faults } from './faults.ts';
import { VersionHistory, isSeenByAll, type Version } from './history.ts';
import type { SeededRandom } from './random.ts';

export interface FileNode {
  readonly kind: 'file';
  readonly inode: number;
  readonly content: VersionHistory<Uint8Array>;
  /**
   * The line length if the file is a register (a master's state file, with two fixed-size lines),
   * otherwise null.
   */
  registerCapacity: number | null;
}

export interface DirectoryNode {
  readonly kind: 'directory';
  readonly inode: number;
  /** The history of each name. A null version means that the name did not exist at that time. */
  readonly entries: Map<string, VersionHistory<Node | null>>;
}

export type Node = FileNode | DirectoryNode;

/** A client's negative lookup cache: expiry times by directory inode and name. */
type NegativeEntries = Map<number, Map<string, number>>;

interface Change {
  /** The client that makes the change, or ADMINISTRATOR, whose changes all clients see at once. */
  readonly client: number;
  /** Whether the change survives a crash of its client without a later sync. */
  readonly durable: boolean;
  /** Which of the fault plan's visibility delays applies to the change. */
  readonly delay: 'names' | 'removals' | 'rewrites' | 'contents';
  /** Used only to describe the change in the trace. */
  readonly path: string;
}

/** The pseudo-client through which a test changes files, without any visibility delay. */
const ADMINISTRATOR = -1;
const MEMOIZED_MAX = 4_096;
const EMPTY = new Uint8Array(0);

export const splitPath = (path: string): string[] => path.split('/').filter((part) => part !== '');

/** Memoizes a function of one string. The cache is cleared when it is full. */
export const memoize = <T>(compute: (text: string) => T): ((text: string) => T) => {
  const known = new Map<string, T>();
  return (text) => {
    const before = known.get(text);
    if (before !== undefined) return before;
    if (known.size >= MEMOIZED_MAX) known.clear();
    const value = compute(text);
    known.set(text, value);
    return value;
  };
};

/** Memoized, because the same paths are looked up repeatedly. */
const partsOf: (path: string) => readonly string[] = memoize(splitPath);

export const joinSimulatedPath = (...parts: string[]): string =>
  parts.filter((part) => part).join('/');

const splitParentAndName = memoize((path): { parent: string; name: string } => {
  const parts = splitPath(path);
  const name = parts.pop();
  invariant(name !== undefined, `${path} names something`);
  return { parent: parts.join('/'), name };
});

/**
 * The shared file system of a world: the server's state, and each client's view of it. A test
 * prepares and inspects it as `world.files`.
 */
export class SimulatedFiles {
  readonly clients: number;
  readonly root: DirectoryNode;
  private readonly faults: Faults;
  private readonly random: SeededRandom;
  private readonly clock: { readonly now: number };
  private readonly negativeCaches: NegativeEntries[];
  /** For each client, the contents and directory entries with changes that its crash could lose. */
  private readonly unsynced: Set<VersionHistory<unknown>>[];
  private nextInode = 1_000;

  constructor(parts: {
    clients: number;
    faults: Faults;
    random: SeededRandom;
    clock: { readonly now: number };
  }) {
    this.clients = parts.clients;
    this.faults = parts.faults;
    this.random = parts.random;
    this.clock = parts.clock;
    this.negativeCaches = Array.from({ length: parts.clients }, () => new Map());
    this.unsynced = Array.from({ length: parts.clients }, () => new Set());
    this.root = this.newDirectory();
  }

  // --- A client's view ---

  /**
   * Looks up a path as this client sees it, subject to visibility delays and its negative cache.
   */
  lookup(client: number, path: string): Node | null {
    let node: Node = this.root;
    for (const name of partsOf(path)) {
      if (node.kind !== 'directory') return null;
      const found = this.lookupIn(client, node, name);
      if (found === null) return null;
      node = found;
    }
    return node;
  }

  lookupIn(client: number, directory: DirectoryNode, name: string): Node | null {
    const remembered = this.negativeCaches[client]?.get(directory.inode);
    const absentUntilMs = remembered?.get(name);
    if (absentUntilMs !== undefined) {
      if (this.clock.now < absentUntilMs) {
        if (this.serverEntry(directory, name) !== null) this.faults.note('negative entry', name);
        return null;
      }
      remembered?.delete(name);
    }
    const found = directory.entries.get(name)?.view(client, this.clock.now)?.value ?? null;
    if (found === null) this.rememberAbsent(client, directory, name);
    return found;
  }

  /** Lists the names that this client sees, and clears its negative cache for the directory. */
  list(client: number, directory: DirectoryNode): string[] {
    this.negativeCaches[client]?.delete(directory.inode);
    const names: string[] = [];
    for (const [name, entry] of directory.entries) {
      if ((entry.view(client, this.clock.now)?.value ?? null) !== null) names.push(name);
      else this.purge(directory, name, entry);
    }
    return names.sort();
  }

  // --- The server's state ---

  /** Looks up a path on the server. */
  truth(path: string): Node | null {
    let node: Node = this.root;
    for (const name of partsOf(path)) {
      if (node.kind !== 'directory') return null;
      const found = this.serverEntry(node, name);
      if (found === null) return null;
      node = found;
    }
    return node;
  }

  /** A copy of the file's content on the server, or null if there is no such file. */
  pristine(path: string): Uint8Array | null {
    const node = this.truth(path);
    return node?.kind === 'file' ? Uint8Array.from(node.content.latest.value) : null;
  }

  /** The sorted names of a directory on the server, or null if there is no such directory. */
  pristineNames(path: string): string[] | null {
    const node = this.truth(path);
    if (node?.kind !== 'directory') return null;
    return [...node.entries.keys()].filter((name) => this.serverEntry(node, name)).sort();
  }

  serverEntry(directory: DirectoryNode, name: string): Node | null {
    return directory.entries.get(name)?.latest.value ?? null;
  }

  // --- Changes by clients ---

  /**
   * Creates a file that has no name until `link` gives it one. `options.path` is only for the
   * trace.
   */
  newFile(
    client: number,
    bytes: Uint8Array,
    options: { durable: boolean; path: string },
  ): FileNode {
    const change: Change = {
      client,
      durable: options.durable,
      delay: 'contents',
      path: options.path,
    };
    const version = this.newVersion<Uint8Array>(new Uint8Array(bytes), change);
    // A new file starts with an empty version that all clients see at once. This models a client
    // that sees the file's name before its content has arrived.
    const first = this.newVersion<Uint8Array>(EMPTY, { ...change, client: ADMINISTRATOR });
    const content = new VersionHistory(first);
    content.push(version);
    if (!options.durable) this.unsynced[client]?.add(content);
    return { kind: 'file', inode: this.nextInode++, content, registerCapacity: null };
  }

  /** Creates a name. Returns false if the server already has it. */
  link(client: number, path: string, node: Node, options: { durable: boolean }): boolean {
    const { parent, name } = splitParentAndName(path);
    const directory = client < 0 ? this.truth(parent) : this.lookup(client, parent);
    invariant(directory?.kind === 'directory', `${parent} is a directory that ${client} sees`);
    return this.linkIn(client, directory, name, node, options);
  }

  linkIn(
    client: number,
    directory: DirectoryNode,
    name: string,
    node: Node,
    options: { durable: boolean },
  ): boolean {
    const entry = directory.entries.get(name);
    if (entry !== undefined && entry.latest.value !== null) {
      this.askServer(client, directory, name);
      return false;
    }
    this.negativeCaches[client]?.get(directory.inode)?.delete(name);
    const change: Change = { client, durable: options.durable, delay: 'names', path: name };
    this.putEntry(directory, name, node, change);
    return true;
  }

  /**
   * Removes a name on the server, or returns false if there is none. Removals are durable at once,
   * since no guarantee depends on them.
   */
  unlink(client: number, path: string): boolean {
    const { parent, name } = splitParentAndName(path);
    const directory = this.truth(parent);
    if (directory?.kind !== 'directory' || this.serverEntry(directory, name) === null) return false;
    this.putEntry(directory, name, null, { client, durable: true, delay: 'removals', path });
    const entry = directory.entries.get(name);
    if (entry !== undefined) this.purge(directory, name, entry);
    return true;
  }

  write(client: number, node: FileNode, bytes: Uint8Array, options: { durable: boolean }): void {
    const change: Change = { client, durable: options.durable, delay: 'rewrites', path: '' };
    node.content.push(this.newVersion(bytes, change));
    if (!options.durable) this.unsynced[client]?.add(node.content);
  }

  /** Makes all versions so far survive a crash of their writer. */
  sync(
    client: number,
    history: VersionHistory<never> | VersionHistory<Uint8Array> | VersionHistory<Node | null>,
  ): void {
    history.makeDurable();
    this.unsynced[client]?.delete(history as VersionHistory<unknown>);
  }

  /** Makes the directory entry for `path` survive a crash of its writer. */
  syncName(client: number, path: string): void {
    const { parent, name } = splitParentAndName(path);
    const directory = this.truth(parent);
    const entry = directory?.kind === 'directory' ? directory.entries.get(name) : undefined;
    if (entry !== undefined) this.sync(client, entry);
  }

  makeDirectory(client: number, path: string, options: { durable: boolean }): void {
    this.link(client, path, this.newDirectory(), options);
  }

  /** Refreshes the client's view of one name, as any request to the server about that name does. */
  askServer(client: number, directory: DirectoryNode, name: string): void {
    directory.entries.get(name)?.reveal(client);
    this.negativeCaches[client]?.get(directory.inode)?.delete(name);
  }

  // --- Changes by the test, which all clients see at once ---

  /** Creates or replaces a file, and creates missing parent directories. */
  put(path: string, bytes: Uint8Array): FileNode {
    const { parent, name } = splitParentAndName(path);
    const directory = this.putDirectory(parent);
    const node = this.newFile(ADMINISTRATOR, bytes, { durable: true, path });
    this.putEntry(directory, name, node, administratorChange('names', path));
    for (const negativeCache of this.negativeCaches)
      negativeCache.get(directory.inode)?.delete(name);
    return node;
  }

  putDirectory(path: string): DirectoryNode {
    let directory: DirectoryNode = this.root;
    for (const name of splitPath(path)) {
      let next = this.serverEntry(directory, name);
      if (next === null) {
        next = this.newDirectory();
        this.putEntry(directory, name, next, administratorChange('names', path));
        for (const negativeCache of this.negativeCaches)
          negativeCache.get(directory.inode)?.delete(name);
      }
      invariant(next.kind === 'directory', `${path} leads through directories`);
      directory = next;
    }
    return directory;
  }

  /** Gives a file a new inode with the same bytes, like `cp f t && mv t f`. */
  replaceFile(path: string): void {
    const bytes = this.pristine(path);
    invariant(bytes !== null, `${path} is a file`);
    this.put(path, bytes);
  }

  /** Replaces a directory by a copy with new inodes. Open handles still refer to the old tree. */
  replaceDirectory(path: string): void {
    const node = this.truth(path);
    invariant(node?.kind === 'directory' && node !== this.root, `${path} is a directory`);
    const { parent, name } = splitParentAndName(path);
    const directory = this.truth(parent);
    invariant(directory?.kind === 'directory', `${parent} is a directory`);
    this.putEntry(directory, name, this.copyTree(node), administratorChange('names', path));
  }

  /** The sorted paths of all files on the server. */
  paths(): string[] {
    const found: string[] = [];
    const walk = (directory: DirectoryNode, prefix: string): void => {
      for (const name of [...directory.entries.keys()].toSorted()) {
        const node = this.serverEntry(directory, name);
        if (node?.kind === 'directory') walk(node, `${prefix}${name}/`);
        else if (node !== null) found.push(`${prefix}${name}`);
      }
    };
    walk(this.root, '');
    return found;
  }

  /**
   * Hides the latest change of a name from this client until `untilMs`. Meanwhile it sees the
   * previous state.
   */
  holdBack(client: number, path: string, untilMs: number): void {
    const { parent, name } = splitParentAndName(path);
    const directory = this.truth(parent);
    const entry = directory?.kind === 'directory' ? directory.entries.get(name) : undefined;
    invariant(entry !== undefined, `${path} is there`);
    (entry.latest.lateUntilMs ??= new Map()).set(client, untilMs);
  }

  /** Removes a name for all clients at once. */
  removeNow(path: string): boolean {
    return this.unlink(ADMINISTRATOR, path);
  }

  /**
   * Simulates a kernel crash on a client. For each file and directory entry, the unsynced changes
   * after a random point are lost. Changes that another client has already seen always survive.
   */
  crashClient(client: number): void {
    this.negativeCaches[client]?.clear();
    for (const history of this.unsynced[client] ?? []) {
      const dropped = history.dropUnsynced(client, (count) => this.random.below(count + 1));
      const lost = dropped[0];
      if (lost === undefined) continue;
      this.faults.note(
        'lost at crash',
        `(client ${client} crashed; unsynced changes lost: ${dropped.length})`,
      );
      if (lost.value instanceof Uint8Array)
        this.keepPrefix(history as VersionHistory<Uint8Array>, lost.value);
    }
    this.unsynced[client]?.clear();
  }

  /** Keeps a random prefix of the first lost write, which may have reached the disk in part. */
  private keepPrefix(history: VersionHistory<Uint8Array>, lost: Uint8Array): void {
    const before = history.latest.value;
    const end = this.random.below(lost.length + 1);
    const bytes = Uint8Array.from(before.length > end ? before : lost.subarray(0, end));
    bytes.set(lost.subarray(0, end));
    history.push(this.newVersion(bytes, administratorChange('rewrites', 'crash')));
  }

  private newDirectory(): DirectoryNode {
    return { kind: 'directory', inode: this.nextInode++, entries: new Map() };
  }

  private putEntry(
    directory: DirectoryNode,
    name: string,
    node: Node | null,
    change: Change,
  ): void {
    const version = this.newVersion(node, change);
    let entry = directory.entries.get(name);
    if (entry === undefined) {
      entry = new VersionHistory<Node | null>(
        this.newVersion<Node | null>(null, administratorChange('names', '')),
      );
      directory.entries.set(name, entry);
    }
    entry.push(version);
    if (!change.durable) this.unsynced[change.client]?.add(entry as VersionHistory<unknown>);
  }

  private newVersion<T>(value: T, change: Change): Version<T> {
    return {
      value,
      atMs: this.clock.now,
      writer: change.client,
      lateUntilMs: this.drawDelays(change),
      durable: change.durable,
      observed: change.client === ADMINISTRATOR,
    };
  }

  /**
   * Draws the time at which each client sees the change. Returns null if all see it immediately,
   * which avoids a map entry for each of possibly hundreds of clients.
   */
  private drawDelays({ client: writer, delay, path }: Change): Map<number, number> | null {
    const { faults } = this;
    const { now } = this.clock;
    const isLate = faults.plan.visibility[delay].probability > 0;
    if (writer === ADMINISTRATOR || (!isLate && faults.plan.partition === null)) return null;
    let delays: Map<number, number> | null = null;
    for (let client = 0; client < this.clients; client += 1) {
      if (client === writer) continue;
      const cutOffMs = delay === 'contents' ? 0 : faults.cutOffUntilMs(client, writer);
      const delayMs = isLate ? faults.delayMs(delay, `client ${client} ${path}`) : 0;
      const untilMs = Math.max(now, cutOffMs) + delayMs;
      if (untilMs > now) (delays ??= new Map()).set(client, untilMs);
    }
    return delays;
  }

  private copyTree(node: DirectoryNode): DirectoryNode {
    const copy = this.newDirectory();
    for (const name of node.entries.keys()) {
      const child = this.serverEntry(node, name);
      if (child === null) continue;
      const childCopy =
        child.kind === 'directory'
          ? this.copyTree(child)
          : this.newFile(ADMINISTRATOR, child.content.latest.value, { durable: true, path: name });
      this.putEntry(copy, name, childCopy, administratorChange('names', name));
    }
    return copy;
  }

  private rememberAbsent(client: number, directory: DirectoryNode, name: string): void {
    const { negativeEntryMs } = this.faults.plan;
    const negativeCache = this.negativeCaches[client];
    if (negativeEntryMs <= 0 || negativeCache === undefined) return;
    const names = negativeCache.get(directory.inode) ?? new Map<string, number>();
    names.set(name, this.clock.now + negativeEntryMs);
    negativeCache.set(directory.inode, names);
  }

  /** Forgets a removed name once no client sees it. */
  private purge(directory: DirectoryNode, name: string, entry: VersionHistory<Node | null>): void {
    const { latest } = entry;
    if (latest.value === null && latest.durable && isSeenByAll(latest, this.clock.now))
      directory.entries.delete(name);
  }
}

const administratorChange = (delay: Change['delay'], path: string): Change => ({
  client: ADMINISTRATOR,
  durable: true,
  delay,
  path,
});
