/**
 * Stores results in the output directory, over real or simulated files. commit.ts describes the
 * order of the calls. A command writes to its attempt's private staging directory (its stage). From
 * there, its files go into `files/`, and a JSON record that describes the result is published in
 * `results/` or `failures/`.
 *
 * Guarantee: every call is idempotent, so any master may repeat it after an error or crash. A
 * record is never committed or visible before the files that it references. However, `files/` may
 * contain files that no record references.
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type {
  ExposedFile,
  Inventory,
  OutputFile,
  ResultPort,
  SpooledStreams,
  StoredResults,
} from '../../base/ports/results.ts';
import type { OutputFiles } from '../../base/ports/output-files.ts';
import { contentDigest } from '../../base/records/content.ts';
import { isTableName, outputLayout, StageLayout } from '../../base/records/output-layout.ts';
import { stageLayouts } from '../../base/records/legacy/stages.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import {
  linesOfTable,
  openResult,
  RESULT_BYTES_MAX,
  stagedFilesOf,
  TABLE_BYTES_MAX,
  type Result,
} from '../../base/records/result.ts';
import { ContentStore } from './content-store.ts';
import { Directories } from './directories.ts';
import { FlatFiles } from './flat-files.ts';
import { ResultFiles, type RecordDirectory } from './result-files.ts';
import { ResultTable } from './result-table.ts';
import { takeInventory, type OutputBudgets } from './inventory.ts';
import { StagingArea, type StreamSaver } from './stage.ts';
import { StoredResultFiles } from './stored-results.ts';
import { SerialQueue } from '../../base/async/queues.ts';

export interface ResultStoreOptions {
  readonly epoch: string;
  readonly budgets: OutputBudgets;
  /** 'files' stores each record in its own file; 'table' appends records to a few shared files. */
  readonly results: 'files' | 'table';
  /** Saves the long output streams of attempts that have no record. */
  readonly keepStream?: StreamSaver;
  /** Called when a successful result becomes visible, and again if its publication is repeated. */
  readonly onPublished?: ((recordSha256: string, result: Result) => void) | undefined;
}

/** How many lines of a result table are parsed before yielding to the event loop. */
const LINES_PER_YIELD = 256;

/**
 * Parses and verifies a record, unless this master built it and passes the already validated
 * `value`.
 */
const openUnlessBuilt = (record: Uint8Array, value?: Result): ReturnType<typeof openResult> =>
  value === undefined ? openResult(record) : { ok: true, value, digest: value.digest };

/** The public methods are documented in `ResultPort` (base/ports/results.ts). */
export class ResultStore implements ResultPort {
  readonly #files: OutputFiles;
  readonly #options: ResultStoreOptions;
  readonly #stageLayout: StageLayout;
  readonly #stage: StagingArea;
  readonly #directories: Directories;
  /**
   * Tracks the directories under `files/` that need an fsync. It is separate from `#directories`,
   * so that a commit does not also wait for `results/` and `failures/` to be synced.
   */
  readonly #contentDirectories: Directories;
  readonly #contents: ContentStore;
  readonly #records: ResultFiles;
  readonly #flatFiles: FlatFiles;
  readonly #tables: Readonly<Record<RecordDirectory, ResultTable>> | null;
  /** The tables that existed at the first call of `mayHaveTableLine`. */
  #tableNames: Promise<string[]> | null = null;
  /** The files of each record in this job's tables, by the record's digest. Read on first use. */
  #filesByRecordDigest: Map<string, OutputFile[]> | null = null;
  readonly #tableReads = new SerialQueue();

  constructor(files: OutputFiles, options: ResultStoreOptions) {
    const { epoch, results } = options;
    const directories = new Directories(files);
    const tableIn = (directory: RecordDirectory): ResultTable =>
      new ResultTable(files, directories, { folder: directory, epoch });
    this.#files = files;
    this.#options = options;
    this.#stageLayout = new StageLayout(epoch);
    this.#stage = new StagingArea(files, this.#stageLayout);
    this.#directories = directories;
    this.#contentDirectories = new Directories(files);
    this.#contents = new ContentStore(files, this.#contentDirectories);
    this.#records = new ResultFiles(files, directories, epoch);
    this.#flatFiles = new FlatFiles(files);
    this.#tables =
      results === 'table' ? { results: tableIn('results'), failures: tableIn('failures') } : null;
  }

  stage(item: string, token: number): Promise<string> {
    return this.#stage.create(item, token);
  }

  inventory(item: string, token: number): Promise<Inventory> {
    const { epoch, budgets } = this.#options;
    const attempt = { epoch, item, token, ...this.#stage.partsOf(item, token) };
    return takeInventory(this.#files, attempt, budgets);
  }

  isStageIntact(item: string, token: number): Promise<boolean> {
    return this.#stage.isIntact(item, token);
  }

  spool(item: string, token: number): string {
    return this.#files.hostPath(this.#stageLayout.attempt(item, token));
  }

  spooled(item: string, token: number): Promise<SpooledStreams> {
    return this.#stage.spooled(item, token);
  }

  async seal(
    item: string,
    token: number,
    _files: readonly OutputFile[],
    record: Uint8Array,
    isInline = false,
    value?: Result,
  ): Promise<void> {
    const opened = openUnlessBuilt(record, value);
    invariant(
      opened.ok && opened.value.item === item && opened.value.token === token,
      'a stage is sealed with a record of its own attempt',
    );
    await this.#storeContents(opened.value);
    if (!isInline) await this.#stage.keepRecord(item, token, record);
  }

  async sealStored(record: Uint8Array, result: Result, isInline: boolean): Promise<boolean> {
    for (const { sha256, bytes } of stagedFilesOf(result)) {
      const found = await this.#files.hash(outputLayout.file(sha256), bytes);
      if (found.kind !== 'content' || found.sha256 !== sha256) return false;
    }
    this.#stage.noteSealed(result.item, result.token);
    if (!isInline) await this.#stage.keepRecord(result.item, result.token, record);
    return true;
  }

  /**
   * Stores a result's files in `files/`. Each file's data is synced before it is linked there, and
   * the links are synced before a record refers to them.
   */
  async #storeContents(result: Result): Promise<void> {
    if (stagedFilesOf(result).length === 0) return;
    await this.#stage.seal(result, (file, known) =>
      this.#contents.place(file.path, outputLayout.file(file.sha256), file, known),
    );
    await this.#contentDirectories.sync();
  }

  upgradeStage(item: string, token: number): Promise<void> {
    return this.#stage.upgrade(item, token);
  }

  async publish(
    item: string,
    token: number,
    recordSha256: string,
    inline?: Uint8Array,
    value?: Result,
  ): Promise<'published' | 'duplicate' | 'missing'> {
    const sealed = this.#stageLayout.sealed(item, token);
    const record = inline ?? (await this.#files.read(sealed, RESULT_BYTES_MAX));
    if (record === null) return this.#findPublished(item, token, recordSha256);
    const opened = openUnlessBuilt(record, value);
    if (!opened.ok) throw this.#damagedRecordError(sealed, opened.reason);
    if (contentDigest(record) !== recordSha256)
      throw this.#damagedRecordError(sealed, 'its checksum differs from the one in the ledger');
    await this.#records.removeEarlier('failures', item, token);
    const outcome = await this.#put('results', opened.value, record);
    if (outcome === 'published') this.#options.onPublished?.(recordSha256, opened.value);
    return outcome;
  }

  async settle(): Promise<void> {
    // Repeating another master's publication may have added files to `files/`.
    await this.#contentDirectories.sync();
    if (isFaultInjected('table-synced-last'))
      return this.#directories.sync().then(() => this.#tables?.results.sync());
    if (!isFaultInjected('no-table-sync')) await this.#tables?.results.sync();
    // Sync the directories after the table. If an earlier fsync failed, syncing the table creates a
    // new file, whose directory entry must become durable too.
    await this.#directories.sync();
  }

  async publishFailure(item: string, token: number, record: Uint8Array): Promise<void> {
    const opened = openResult(record);
    invariant(opened.ok, 'the record of a failure is whole');
    if (!isFaultInjected('no-failure-sync')) await this.seal(item, token, [], record, true);
    await this.#put('failures', opened.value, record);
    await this.#tables?.failures.sync();
    await this.#directories.sync();
  }

  async supersede(item: string, token: number): Promise<void> {
    const hadResult = await this.#records.removeEarlier('results', item, token);
    const hadFailure = await this.#records.removeEarlier('failures', item, token);
    if (hadResult || hadFailure) await this.#directories.sync();
  }

  async mayHaveTableLine(wasGrantedBefore: boolean): Promise<boolean> {
    const names = await (this.#tableNames ??= this.#listTables().catch((error: unknown) => {
      this.#tableNames = null;
      throw error;
    }));
    // Another job's table may have a line for any item. This job's tables can have one only if the
    // item was leased before.
    if (names.some((name) => !isTableName(name, this.#options.epoch))) return true;
    return wasGrantedBefore && (this.#tables !== null || names.length > 0);
  }

  async #listTables(): Promise<string[]> {
    const recordDirectories = [outputLayout.results, outputLayout.failures];
    const names = await Promise.all(
      recordDirectories.map((directory) => this.#files.list(directory)),
    );
    return names.flat().filter((name) => isTableName(name));
  }

  async resultFiles(
    item: string,
    token: number,
    recordSha256: string,
  ): Promise<OutputFile[] | null> {
    await this.#files.turn();
    let sealed: Uint8Array | null = null;
    for (const stageLayout of stageLayouts(this.#options.epoch))
      sealed ??= await this.#files.read(stageLayout.sealed(item, token), RESULT_BYTES_MAX);
    for (const record of [sealed, await this.#records.read(item)]) {
      if (record === null || contentDigest(record) !== recordSha256) continue;
      const opened = openResult(record);
      if (opened.ok) return opened.value.files;
    }
    const tabled = await this.#tableReads.run(
      async () => (this.#filesByRecordDigest ??= await this.#readTables()),
    );
    return tabled.get(recordSha256) ?? null;
  }

  stored(): StoredResults | null {
    return this.#tables === null ? new StoredResultFiles(this.#files, this.#options.epoch) : null;
  }

  expose(files: readonly ExposedFile[]): Promise<void> {
    return this.#flatFiles.expose(files);
  }

  discard(item: string, token: number, { needsRoom = false } = {}): Promise<void> {
    return this.#stage.discard(item, token, needsRoom ? undefined : this.#options.keepStream);
  }

  /**
   * The path, on this host, at which a pipeline step will create the attempt's input directory
   * (`{}`).
   */
  protected inputDirectory(item: string, token: number): string {
    return this.#stage.input(item, token);
  }

  /**
   * Registers files that a pipeline step placed in the stage. `names` are relative to the stage.
   */
  protected noteStaged(item: string, token: number, names: readonly string[]): void {
    this.#stage.noteMade(item, token, names);
  }

  async #readTables(): Promise<Map<string, OutputFile[]>> {
    const found = new Map<string, OutputFile[]>();
    for (const name of await this.#files.list(outputLayout.results)) {
      if (!isTableName(name, this.#options.epoch)) continue;
      const table = await this.#files.read(`${outputLayout.results}/${name}`, TABLE_BYTES_MAX);
      for (const line of linesOfTable(table ?? new Uint8Array())) {
        const opened = openResult(line);
        if (opened.ok) found.set(contentDigest(line), opened.value.files);
        if (found.size % LINES_PER_YIELD === 0) await this.#files.turn();
      }
    }
    return found;
  }

  /** Publishes a record, after storing the files that it references. */
  async #put(
    directory: RecordDirectory,
    result: Result,
    record: Uint8Array,
  ): Promise<'published' | 'duplicate'> {
    const { item, token, reason } = result;
    invariant(
      (directory === 'failures') === (reason !== undefined),
      'a record has a reason exactly if it is of a failure',
    );
    const hasContents = stagedFilesOf(result).length > 0;
    if (hasContents)
      for (const file of this.#stage.unsealedOf(result))
        await this.#contents.place(file.path, outputLayout.file(file.sha256), file);
    // Discarding a stage normally saves its long stdout and stderr first (`keepStream`).
    // `notePublished` turns that off, because they are now in `files/`. Do not call it for a
    // failure record that references no stored files: that record may have been published without
    // its streams, whose only copy is then still in the stage.
    if (hasContents || directory === 'results') this.#stage.notePublished(item, token);
    if (this.#tables === null) return this.#records.put(directory, result, record);
    // Remove any record file left by an earlier run that did not use `--results table`.
    await this.#records.removeEarlier(directory, item, token);
    await this.#tables[directory].append(record);
    return 'published';
  }

  /**
   * Checks whether a result whose stage is missing has already been published. A stage is removed
   * only after its result, or a later one, is published.
   */
  async #findPublished(
    item: string,
    token: number,
    recordSha256: string,
  ): Promise<'published' | 'duplicate' | 'missing'> {
    const visible = await this.#records.read(item);
    if (visible === null) return 'missing';
    if (contentDigest(visible) === recordSha256) {
      this.#directories.noteName(outputLayout.result(item));
      return 'published';
    }
    const opened = openResult(visible);
    const isLater =
      opened.ok && opened.value.epoch === this.#options.epoch && opened.value.token > token;
    return isLater ? 'duplicate' : 'missing';
  }

  /**
   * The error for a damaged staged record. There is no other copy, so the committed result cannot
   * be published.
   */
  #damagedRecordError(sealed: string, reason: string): FlockstepError {
    const path = this.#files.hostPath(sealed);
    const text =
      `${path}: the only copy of a finished item's result is unusable (${reason}). ` +
      'If you cannot restore this file, start the job again in a new output directory';
    return new FlockstepError('E_RECORD', text, { details: { path, reason } });
  }
}
