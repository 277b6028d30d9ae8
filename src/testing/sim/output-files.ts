/**
 * Implements base/ports/output-files.ts on the simulated file system, so that simulations run the
 * real code that commits results.
 *
 * Each step is a point at which the process may be paused, be killed or get an error. As on Linux,
 * once a file's sync has failed, later syncs report success without making it durable. Simulated
 * commands never create symbolic links or names that are not UTF-8.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type {
  AppendOnlyFile,
  ContentFacts,
  ContentRefusal,
  FilePath,
  OutputFiles,
  SyncedFile,
  TreeEntry,
} from '../../base/ports/output-files.ts';
import { contentDigest } from '../../base/records/content.ts';
import type { ProcessContext } from './context.ts';
import { SimulatedDirectory } from './directory.ts';
import { joinSimulatedPath, splitPath, type FileNode, type Node } from './files.ts';

const POLL_MS = 20;
const ANY_SIZE = Number.MAX_SAFE_INTEGER;

/** The files whose sync has failed. Like kernel state, the set is shared by all processes. */
const syncFailed = new WeakSet<Node>();

/**
 * Reads a file after listing each of its ancestors, which clears failed lookups from the client's
 * cache. The listings go from the top down, because a parent directory may itself be cached as
 * missing.
 */
export const readListed = (
  directory: SimulatedDirectory,
  path: string,
  maxBytes = ANY_SIZE,
): Uint8Array | null => {
  const parents = splitPath(path).slice(0, -1);
  for (let length = 0; length <= parents.length; length += 1)
    directory.listFresh(parents.slice(0, length).join('/'));
  return directory.readFresh(path, maxBytes);
};

export class SimulatedOutputFiles implements OutputFiles {
  readonly #context: ProcessContext;
  readonly #root: string;
  readonly #directory: SimulatedDirectory;
  #namesGenerated = 0;

  constructor(context: ProcessContext, root: string) {
    this.#context = context;
    this.#root = root;
    this.#directory = new SimulatedDirectory(context, { root, registerWritten: () => undefined });
  }

  hostPath(path: string): string {
    return this.#directory.hostPath(path);
  }

  /** On a real host, this yields to the event loop. Every simulated step already does so. */
  turn(): Promise<void> {
    return Promise.resolve();
  }

  /** Derives the name from a counter, so that the seeded random stream does not advance. */
  randomName(): string {
    this.#namesGenerated += 1;
    const { name, scheduler } = this.#context;
    return contentDigest(Buffer.from(`${name} ${scheduler.now} ${this.#namesGenerated}`)).slice(
      0,
      16,
    );
  }

  async exists(path: string): Promise<boolean> {
    return this.#lookupOnServer(path) !== null;
  }

  async stillExists(path: string): Promise<boolean> {
    return (await this.read(path, ANY_SIZE)) !== null;
  }

  async isDirectory(path: string): Promise<boolean> {
    return this.#directory.isDirectory(path);
  }

  async list(path: string): Promise<string[]> {
    return this.#directory.listFresh(path) ?? [];
  }

  async walk(path: string, entriesMax: number): Promise<TreeEntry[] | null> {
    await this.#context.pass(`walk ${path}`);
    const namesBelow = (subdirectory: string): string[] =>
      (this.#directory.listFresh(joinSimulatedPath(path, subdirectory)) ?? [])
        .map((leaf) => joinSimulatedPath(subdirectory, leaf))
        .flatMap((name) =>
          this.#directory.isDirectory(joinSimulatedPath(path, name)) ? namesBelow(name) : [name],
        );
    const names = namesBelow('').toSorted();
    if (names.length > entriesMax) return null;
    return names.map((name) => ({ name, kind: 'file' }));
  }

  async read(path: string, maxBytes: number): Promise<Uint8Array | null> {
    return readListed(this.#directory, path, maxBytes);
  }

  async readLink(): Promise<null> {
    return null;
  }

  /** Simulated files have no timestamps, so the content digest serves as the version. */
  async versionOf(path: FilePath): Promise<string | null> {
    const bytes = await this.read(String(path), ANY_SIZE);
    return bytes === null ? null : contentDigest(bytes);
  }

  async hash(
    file: FilePath,
    maxBytes: number,
    timeoutMs = 0,
  ): Promise<ContentFacts | ContentRefusal> {
    const { scheduler, owner } = this.#context;
    const path = String(file);
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const bytes = await this.read(path, ANY_SIZE);
      if (bytes !== null && bytes.length > maxBytes)
        return { kind: 'too-large', text: `is larger than ${maxBytes} bytes` };
      if (bytes !== null)
        return { kind: 'content', sha256: contentDigest(bytes), bytes: bytes.length, links: 1 };
      if (waitedMs >= timeoutMs) return { kind: 'absent', text: 'does not exist' };
      await scheduler.delay(owner, POLL_MS, `await ${path}`);
    }
  }

  makeDirectory(path: string): Promise<void> {
    const { client, files } = this.#context;
    return this.#context.perform('make-directory', path, () => {
      if (this.#lookupOnServer(path)?.kind === 'file')
        throw new FlockstepError('E_DIRECTORY', `${path} is not a directory`);
      this.#requireParent(path, 'make-directory');
      files.makeDirectory(client, this.#fullPath(path), { durable: false });
    });
  }

  async makeEmptyDirectory(path: string): Promise<void> {
    await this.removeTree(path);
    await this.makeDirectory(path);
  }

  async touch(path: string): Promise<void> {
    await this.#write(path, new Uint8Array());
  }

  async create(path: string, bytes: Uint8Array): Promise<boolean> {
    const node = await this.#write(path, bytes);
    if (node !== null) await this.#sync(path, node);
    return node !== null;
  }

  async writeTemporary(directory: string, bytes: Uint8Array): Promise<string> {
    const path = `${directory}/.${this.randomName()}`;
    try {
      await this.create(path, bytes);
      return path;
    } catch (error) {
      this.#unlink(path);
      throw error;
    }
  }

  async copyTemporary(
    directory: string,
    source: FilePath,
    { sha256 }: { readonly sha256: string },
  ): Promise<string | null> {
    const bytes = await this.read(String(source), ANY_SIZE);
    if (bytes === null || contentDigest(bytes) !== sha256) return null;
    return this.writeTemporary(directory, bytes);
  }

  async createAppendOnly(path: string): Promise<AppendOnlyFile> {
    const node = await this.#write(path, new Uint8Array());
    if (node === null) throw this.#context.storeFailure('EEXIST', 'write', path);
    return {
      append: (bytes) => this.#directory.append(path, bytes),
      sync: () => this.#sync(path, node),
      close: () => undefined,
    };
  }

  link(source: FilePath, target: string): Promise<'linked' | 'exists'> {
    const { client, files, faults } = this.#context;
    return this.#context.perform('link', target, () => {
      const node = this.#lookupOnServer(String(source));
      if (node === null && this.#lookupOnServer(target) === null)
        throw this.#context.storeFailure('ENOENT', 'link', String(source));
      this.#requireParent(target, 'link');
      if (node === null || !files.link(client, this.#fullPath(target), node, { durable: false }))
        return 'exists';
      const isLost = faults.strikes('lostReplies', faults.plan.lostReplies, `link ${target}`);
      return isLost ? 'exists' : 'linked';
    });
  }

  async replace(temporary: string, target: string): Promise<void> {
    try {
      await this.move(temporary, target);
    } finally {
      this.#unlink(temporary);
    }
  }

  move(source: string, target: string): Promise<void> {
    const { client, files } = this.#context;
    return this.#context.perform('rename', target, () => {
      const node = this.#lookupOnServer(source);
      if (node === null) return;
      this.#requireParent(target, 'rename');
      // A rename is simulated with unlinks and a link, and a simulated unlink is durable
      // immediately. If an old target was unlinked, the new link must therefore be durable too.
      // Otherwise a crash could leave the target missing, which a real rename never does.
      const durable = this.#unlink(target);
      files.link(client, this.#fullPath(target), node, { durable });
      this.#unlink(source);
    });
  }

  remove(path: string): Promise<void> {
    return this.#directory.remove(path);
  }

  removeTree(path: string): Promise<void> {
    return this.#directory.removeTree(path);
  }

  async syncFile(file: FilePath): Promise<SyncedFile | null> {
    const path = String(file);
    const version = await this.versionOf(path);
    const node = this.#lookupOnServer(path);
    if (node?.kind === 'file') await this.#sync(path, node);
    return version === null ? null : { version };
  }

  syncDirectory(directory: FilePath): Promise<void> {
    const path = String(directory);
    const { client, files } = this.#context;
    return this.#context.perform('sync-name', path, () => {
      const node = this.#lookupOnServer(path);
      if (node?.kind !== 'directory') return;
      for (const entry of node.entries.values()) files.sync(client, entry);
    });
  }

  /** Creates a file. Returns null if the name exists. */
  #write(path: string, bytes: Uint8Array): Promise<FileNode | null> {
    const { client, files } = this.#context;
    return this.#context.perform('write', path, () => {
      this.#requireParent(path, 'write');
      const node = files.newFile(client, bytes, { durable: false, path });
      return files.link(client, this.#fullPath(path), node, { durable: false }) ? node : null;
    });
  }

  async #sync(path: string, node: FileNode): Promise<void> {
    const { client, files } = this.#context;
    try {
      await this.#context.perform('sync', path, () => {
        if (!syncFailed.has(node)) files.sync(client, node.content);
      });
    } catch (error) {
      syncFailed.add(node);
      throw error;
    }
  }

  #requireParent(path: string, operation: string): void {
    if (!this.#directory.isDirectory(splitPath(path).slice(0, -1).join('/')))
      throw this.#context.storeFailure('ENOENT', operation, path);
  }

  #unlink(path: string): boolean {
    return this.#context.files.unlink(this.#context.client, this.#fullPath(path));
  }

  /** Looks up a path on the server, bypassing this client's caches and visibility delays. */
  #lookupOnServer(path: string): Node | null {
    return this.#context.files.truth(this.#fullPath(path));
  }

  #fullPath(path: string): string {
    return joinSimulatedPath(this.#root, path);
  }
}
