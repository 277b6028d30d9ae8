/**
 * Simulates the files of the journal that records remote calls (the interface in
 * base/ports/journal.ts). The journal consists of append-only files called segments. Each process
 * that opens it starts a new numbered period, called a life, and records it in `lives/`. A segment
 * is created under a hidden temporary name, and later renamed to `<life>.<index>.ndjson`.
 *
 * Each step is a separate operation at which the process may be paused, be killed or get an error.
 * Unsynced writes may be lost when the client crashes. An append that fails with ENOSPC leaves half
 * of its bytes behind, as on a full disk.
 */
import { isFlockstepError } from '../../base/errors/errors.ts';
import type { JournalFiles, SegmentHandle, SegmentName } from '../../base/ports/journal.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { ProcessContext } from './context.ts';
import type { SimulatedDirectory } from './directory.ts';
import { joinSimulatedPath, splitPath, type FileNode } from './files.ts';
import { parseJournalGenerations, segmentsIn } from '../../base/records/journal-names.ts';

const EMPTY = new Uint8Array(0);

/**
 * A journal's directory. `path` is relative to the shared directory, and `full` to the root of the
 * simulated file system.
 */
type JournalDirectory = Readonly<Record<'path' | 'full', string>>;

class SimulatedSegment implements SegmentHandle {
  private readonly context: ProcessContext;
  private readonly place: JournalDirectory;
  private readonly node: FileNode;
  private fileName: string;
  /** True once the segment has its final name. Until then, closing it removes the file. */
  private isNamed = false;
  /** Grows in place, so that an append does not copy the whole segment. */
  private backing: Uint8Array = new Uint8Array(1024);
  private length = 0;

  constructor(context: ProcessContext, place: JournalDirectory, node: FileNode, fileName: string) {
    this.context = context;
    this.place = place;
    this.node = node;
    this.fileName = fileName;
  }

  async append(bytes: Uint8Array): Promise<void> {
    const path = joinSimulatedPath(this.place.path, this.fileName);
    const before = this.length;
    try {
      await this.context.perform('append', path, () => this.grow(bytes));
    } catch (error) {
      // If the error was injected after the write, all the bytes are already in the file.
      const isWritten = this.length > before;
      if (!isWritten && isFlockstepError(error) && error.code === 'E_NO_SPACE')
        this.grow(bytes.subarray(0, bytes.length >> 1));
      throw error;
    }
  }

  async sync(): Promise<void> {
    await this.context.perform('sync', joinSimulatedPath(this.place.path, this.fileName), () =>
      this.context.files.sync(this.context.client, this.node.content),
    );
  }

  async name({ life, index }: SegmentName): Promise<void> {
    const { client, files } = this.context;
    const target = `${life}.${index}.ndjson`;
    await this.context.perform('rename', joinSimulatedPath(this.place.path, target), () => {
      files.link(client, joinSimulatedPath(this.place.full, target), this.node, { durable: false });
      files.unlink(client, joinSimulatedPath(this.place.full, this.fileName));
    });
    this.fileName = target;
    this.isNamed = true;
  }

  async close(): Promise<void> {
    if (!this.isNamed)
      this.context.files.unlink(
        this.context.client,
        joinSimulatedPath(this.place.full, this.fileName),
      );
  }

  private grow(bytes: Uint8Array): void {
    const { client, files } = this.context;
    const length = this.length + bytes.length;
    if (length > this.backing.length) {
      const larger = new Uint8Array(2 * length);
      larger.set(this.backing.subarray(0, this.length));
      this.backing = larger;
    }
    this.backing.set(bytes, this.length);
    this.length = length;
    files.write(client, this.node, this.backing.subarray(0, length), { durable: false });
  }
}

/**
 * The files of a simulated master's call journal.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedJournalFiles implements JournalFiles {
  readonly path: string;
  private readonly context: ProcessContext;
  private readonly directory: SimulatedDirectory;
  private readonly full: string;
  private segmentsCreated = 0;

  /**
   * `parts.path` is relative to the shared directory, and `parts.root` is that directory's path in
   * the simulated file system.
   */
  constructor(
    context: ProcessContext,
    parts: { directory: SimulatedDirectory; root: string; path: string },
  ) {
    this.context = context;
    this.directory = parts.directory;
    this.path = parts.path;
    this.full = joinSimulatedPath(parts.root, parts.path);
  }

  async prepare(): Promise<void> {
    await this.directory.makeDirectory(`${this.path}/lives`);
    for (const name of this.names(''))
      if (name.startsWith('.')) await this.directory.remove(`${this.path}/${name}`);
  }

  lives(): number[] {
    return parseJournalGenerations(this.names('lives'));
  }

  segments(): SegmentName[] {
    return segmentsIn(this.names(''));
  }

  async createLife(life: number, bytes: Uint8Array): Promise<boolean> {
    const made = await this.directory.createOnce(`${this.path}/lives/${life}.json`, bytes);
    return made.outcome === 'created';
  }

  async removeLife(life: number): Promise<void> {
    // Failures are ignored, because the leftover record of an old life is harmless.
    await this.directory.remove(`${this.path}/lives/${life}.json`).catch(ignoreFailure);
  }

  read({ life, index }: SegmentName): Uint8Array | null {
    return this.directory.readFresh(`${this.path}/${life}.${index}.ndjson`, Infinity);
  }

  async create(): Promise<SegmentHandle> {
    const { client, files, name } = this.context;
    this.segmentsCreated += 1;
    const fileName = `.${name}-${this.segmentsCreated}-${this.context.scheduler.now}`;
    const node = await this.context.perform('write', `${this.path}/${fileName}`, () => {
      const made = files.newFile(client, EMPTY, { durable: false, path: fileName });
      files.link(client, joinSimulatedPath(this.full, fileName), made, { durable: false });
      return made;
    });
    return new SimulatedSegment(this.context, { path: this.path, full: this.full }, node, fileName);
  }

  async syncNames(): Promise<void> {
    const { client, files } = this.context;
    await this.context.perform('sync-name', this.path, () => {
      for (const name of files.pristineNames(this.full) ?? [])
        files.syncName(client, joinSimulatedPath(this.full, name));
    });
  }

  async remove({ life, index }: SegmentName): Promise<void> {
    await this.directory.remove(`${this.path}/${life}.${index}.ndjson`);
  }

  /** Saves damaged bytes from the journal under `damaged/`. */
  async setAside(life: number, bytes: Uint8Array): Promise<void> {
    await this.directory.makeDirectory(`${this.path}/damaged`);
    await this.directory.append(`${this.path}/damaged/${life}.ndjson`, bytes);
  }

  private names(subdirectory: string): string[] {
    const path = splitPath(`${this.path}/${subdirectory}`).join('/');
    return this.directory.listFresh(path) ?? [];
  }
}
