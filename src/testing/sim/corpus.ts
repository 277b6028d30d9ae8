/**
 * Simulates a master's access to its inputs and results (the interface in base/ports/corpus.ts).
 * Inputs are under `input/` and results under `output/` in the simulated file system, so both are
 * subject to its visibility delays. Results are stored by the real commit code
 * (runner/commit/result-store.ts).
 */
import { ResultStore } from '../../runner/commit/result-store.ts';
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type {
  FoundInput,
  OpenedContent,
  ItemToOpen,
  ScanEntry,
  ScanShare,
} from '../../base/ports/inputs.ts';
import { retryOutcome } from '../../base/async/retry-policy.ts';
import { serverErrnoIn } from '../../base/errors/file-failure.ts';
import { contentDigest } from '../../base/records/content.ts';
import { rankOfOrigin } from '../../base/records/items/input-share.ts';
import { layout } from '../../base/records/layout.ts';
import { ITEM_BYTES_MAX_DEFAULT, OUTPUT_FILES_MAX_DEFAULT } from '../../base/records/limits.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { ProcessContext } from './context.ts';
import { SimulatedDirectory } from './directory.ts';
import { joinSimulatedPath } from './files.ts';
import { readListed, SimulatedOutputFiles } from './output-files.ts';
import { parentOf } from '../../base/strings/paths.ts';
import { outputLayout } from '../../base/records/output-layout.ts';

/** The input directory in `world.files`. */
export const INPUT_ROOT = 'input';
/** The output directory in `world.files`. */
export const OUTPUT_ROOT = 'output';

/** The source of the inputs: the files below `input/`, a list that rank 0 stores, or none. */
export type SimulatedInputs =
  | { readonly kind: 'directory' }
  | { readonly kind: 'none' }
  | { readonly kind: 'list'; readonly files: Readonly<Record<string, Uint8Array | string>> };

export interface CorpusBudgets {
  readonly itemBytesMax: number;
  readonly outputFilesMax: number;
  readonly outputBytesMax: number;
}

/**
 * How long `open` waits for content that another host has just stored. After that, its caller
 * retries.
 */
const VISIBILITY_WAIT_MS = 100;
const POLL_MS = 20;

/**
 * The inputs and results of a simulated master.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedCorpus extends ResultStore implements CorpusPort {
  private readonly context: ProcessContext;
  private readonly epoch: string;
  private readonly inputs: SimulatedInputs;
  private readonly shared: SimulatedDirectory;
  private readonly input: SimulatedDirectory;
  private readonly output: SimulatedDirectory;
  private readonly budgets: Pick<CorpusBudgets, 'itemBytesMax'>;

  constructor(
    context: ProcessContext,
    options: {
      epoch: string;
      inputs: SimulatedInputs;
      shared: SimulatedDirectory;
      budgets?: Partial<CorpusBudgets>;
      /** `files` (default) writes one file per result; `table` appends results to a few files. */
      results?: 'files' | 'table';
    },
  ) {
    super(new SimulatedOutputFiles(context, OUTPUT_ROOT), {
      epoch: options.epoch,
      results: options.results ?? 'files',
      budgets: {
        outputFilesMax: options.budgets?.outputFilesMax ?? OUTPUT_FILES_MAX_DEFAULT,
        outBytesMax: options.budgets?.outputBytesMax ?? Number.MAX_SAFE_INTEGER,
        outputFileBytesMax: Number.MAX_SAFE_INTEGER,
      },
    });
    this.context = context;
    this.epoch = options.epoch;
    this.inputs = options.inputs;
    this.shared = options.shared;
    const noNotifications = { registerWritten: () => undefined };
    this.input = new SimulatedDirectory(context, { root: INPUT_ROOT, ...noNotifications });
    this.output = new SimulatedDirectory(context, { root: OUTPUT_ROOT, ...noNotifications });
    this.budgets = { itemBytesMax: options.budgets?.itemBytesMax ?? ITEM_BYTES_MAX_DEFAULT };
  }

  /**
   * Yields the inputs that this master must read: those that `only` accepts if it is given, and
   * otherwise those assigned to `rank` among `size` masters. `persist` retries a step during a file
   * system outage.
   */
  async *scan(share: ScanShare): AsyncIterable<ScanEntry> {
    const { only, rank, size } = share;
    if (this.inputs.kind === 'none') return;
    if (this.inputs.kind === 'list') {
      if (rank !== 0 || only !== undefined) return;
      for (const [name, content] of Object.entries(this.inputs.files))
        yield await this.storeInput(name, Buffer.from(content));
      return;
    }
    const { persist = <T>(step: () => Promise<T>): Promise<T> => step() } = share;
    // Retries reads that fail with a transient error, as host/inputs/files/reader.ts does during an
    // outage.
    const readWithRetry = (read: () => Promise<ScanEntry | null>): Promise<ScanEntry | null> =>
      retryOutcome(persist, read, (found) =>
        found?.kind === 'refused' ? serverErrnoIn(found.text) : null,
      );
    const names = await persist(async () => [...this.walk(this.input, '')]);
    for (const name of names) {
      share.listed?.(name);
      if (only !== undefined ? !only(name) : rankOfOrigin(name, size) !== rank) continue;
      await this.context.pass(`scan ${name}`);
      const entry = await readWithRetry(async () => {
        let found = this.scanFile(name);
        // Retry a rejected file up to three times, to imitate `retryInputRead` in
        // host/fs/content.ts.
        for (let retries = 0; retries < 3 && found?.kind === 'refused'; retries += 1)
          found = this.scanFile(name);
        return found;
      });
      if (entry?.kind === 'refused' && only !== undefined) yield { ...entry, origin: name };
      else if (entry !== null) yield entry;
      else share.listed?.(name);
    }
  }

  namesInputs(): boolean {
    return this.inputs.kind !== 'none';
  }

  sources(): string | null {
    return this.inputs.kind === 'directory' ? INPUT_ROOT : null;
  }

  async open(item: ItemToOpen): Promise<OpenedContent> {
    await this.context.pass(`open ${item.id.slice(0, 8)}`);
    // The content is in one of three places. An `adopted` item is another item's output, so it is
    // among the results. A file that was found by a scan is in the input directory. Anything else
    // was copied to the coordination directory.
    const isInInputDirectory =
      !item.adopted && item.name !== null && this.inputs.kind === 'directory';
    const [directory, path] = item.adopted
      ? ([this.output, outputLayout.file(item.id)] as const)
      : isInInputDirectory
        ? ([this.input, item.name as string] as const)
        : ([this.shared, layout.input(this.epoch, item.id)] as const);
    // Try to read an input directly before falling back to `readWhenVisible`, which lists its
    // possibly large directory. host/inputs/files/file-inputs.ts does the same.
    const seen = isInInputDirectory ? directory.readFresh(path, Number.MAX_SAFE_INTEGER) : null;
    const bytes =
      seen ??
      (await this.readWhenVisible(directory, path, isInInputDirectory ? 0 : VISIBILITY_WAIT_MS));
    if (bytes === null)
      return isInInputDirectory
        ? { missing: `${path} does not exist` }
        : { unseen: `content ${item.id}` };
    const id = contentDigest(bytes);
    if (id !== item.id) return { changed: { name: item.name, id, bytes: bytes.length } };
    return { path: directory.hostPath(path) };
  }

  /** Stores content among the results under its digest, so that it can become an item. */
  async keep(
    content: { readonly path: string } | { readonly bytes: Uint8Array },
  ): Promise<{ id: string; bytes: number } | { refused: string }> {
    await this.context.pass('keep a content');
    if (!('bytes' in content))
      return { refused: 'cannot be read, because a simulation has no access to real files' };
    const { bytes } = content;
    if (bytes.length > this.budgets.itemBytesMax) return { refused: `has ${bytes.length} bytes` };
    const id = contentDigest(bytes);
    await this.store(this.output, outputLayout.file(id), bytes);
    return { id, bytes: bytes.length };
  }

  /**
   * Returns '', which means that there is enough free space. Simulated disks have no size limit.
   */
  async lacksRoom(): Promise<string> {
    return '';
  }

  /** Returns null if the file was removed after it was listed. */
  private scanFile(name: string): ScanEntry | null {
    try {
      const bytes = this.input.readFresh(name, Number.MAX_SAFE_INTEGER);
      if (bytes === null) return null;
      if (bytes.length > this.budgets.itemBytesMax) return tooLarge(name, bytes);
      const input: FoundInput = { name, id: contentDigest(bytes), bytes: bytes.length };
      return { kind: 'input', input };
    } catch (error) {
      ignoreFailure(error);
      return { kind: 'refused', name, reason: 'unreadable', text: messageOf(error) };
    }
  }

  private async storeInput(name: string, bytes: Uint8Array): Promise<ScanEntry> {
    if (bytes.length > this.budgets.itemBytesMax) return tooLarge(name, bytes);
    const id = contentDigest(bytes);
    await this.store(this.shared, layout.input(this.epoch, id), bytes);
    return { kind: 'input', input: { name, id, bytes: bytes.length } };
  }

  /**
   * Stores a file that is named after its digest. Throws E_RECORD if a file of that name already
   * exists with different content, because that file must be damaged.
   */
  private async store(
    directory: SimulatedDirectory,
    path: string,
    bytes: Uint8Array,
  ): Promise<void> {
    await directory.makeDirectory(parentOf(path));
    const maxBytes = Number.MAX_SAFE_INTEGER;
    const stored = await directory.createOnce(path, bytes, { maxBytes });
    if (stored.outcome === 'exists')
      throw new FlockstepError(
        'E_RECORD',
        `${path} is damaged: its content does not match the digest in its name`,
      );
  }

  private async readWhenVisible(
    directory: SimulatedDirectory,
    path: string,
    timeoutMs: number,
  ): Promise<Uint8Array | null> {
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const bytes = readListed(directory, path);
      if (bytes !== null || waitedMs >= timeoutMs) return bytes;
      await this.context.scheduler.delay(this.context.owner, POLL_MS, `await ${path}`);
    }
  }

  /** Lists the regular files below `path`, sorted. */
  private walk(directory: SimulatedDirectory, path: string): string[] {
    const found: string[] = [];
    const names = (directory.listFresh(path) ?? []).filter((name) => !name.startsWith('.'));
    const subdirectories = directory.directoriesAmong(path, names);
    for (const name of names) {
      const child = joinSimulatedPath(path, name);
      if (subdirectories.has(name)) found.push(...this.walk(directory, child));
      else found.push(child);
    }
    return found.sort();
  }
}

const tooLarge = (name: string, { length }: Uint8Array): ScanEntry => ({
  kind: 'refused',
  name,
  reason: 'too-large',
  text: `has ${length} bytes`,
});
