/**
 * The output directory as the commit path uses it, over real or simulated files. commit.ts gives
 * the order of the calls.
 *
 * Guarantee: any master may repeat any call after an error or a crash, with the same outcome. A
 * record is not committed or visible before the contents that it names. Not guaranteed: that every
 * content in `files/` belongs to a record.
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
import {
  isTableName,
  outputLayout,
  StageLayout,
  stageLayouts,
} from '../../base/records/output-layout.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import {
  linesOfTable,
  openResult,
  RESULT_BYTES_MAX,
  stagedOf,
  TABLE_BYTES_MAX,
  type Result,
} from '../../base/records/result.ts';
import { ContentStore } from './content-store.ts';
import { Directories } from './directories.ts';
import { FlatFiles } from './flat-files.ts';
import { ResultFiles, type Folder } from './result-files.ts';
import { ResultTable } from './result-table.ts';
import { takeInventory, type OutputBudgets } from './inventory.ts';
import { Stage, type StreamKeeper } from './stage.ts';
import { StoredResultFiles } from './stored-results.ts';
import { SerialQueue } from '../../base/async/queues.ts';

export interface ResultStoreOptions {
  readonly epoch: string;
  readonly budgets: OutputBudgets;
  /** A file for each record, or a few growing files. */
  readonly results: 'files' | 'table';
  /** Takes the long output of attempts that have no record. */
  readonly keepStream?: StreamKeeper;
  /** Called when the record of a success has become visible, also by a repeated call. */
  readonly onPublished?: ((recordSha256: string, result: Result) => void) | undefined;
}

const LINES_PER_TURN = 256;

/** `value` is present if this master has built the record, and has checked it then. */
const openUnlessBuilt = (record: Uint8Array, value?: Result): ReturnType<typeof openResult> =>
  value === undefined ? openResult(record) : { ok: true, value, digest: value.digest };

export class ResultStore implements ResultPort {
  readonly #files: OutputFiles;
  readonly #options: ResultStoreOptions;
  readonly #stages: StageLayout;
  readonly #stage: Stage;
  readonly #directories: Directories;
  /** Separate from `#directories`, so that a commit waits only for the sync of its contents' names. */
  readonly #contentNames: Directories;
  readonly #contents: ContentStore;
  readonly #records: ResultFiles;
  readonly #flatFiles: FlatFiles;
  readonly #tables: Readonly<Record<Folder, ResultTable>> | null;
  /** The tables that existed at the first call of `mayHaveTableLine`. */
  #tableNames: Promise<string[]> | null = null;
  /** The files of each record in this job's tables, by the record's digest. Read on first use. */
  #tabledFiles: Map<string, OutputFile[]> | null = null;
  readonly #tableReads = new SerialQueue();

  constructor(files: OutputFiles, options: ResultStoreOptions) {
    const { epoch, results } = options;
    const directories = new Directories(files);
    const tableIn = (folder: Folder): ResultTable =>
      new ResultTable(files, directories, { folder, epoch });
    this.#files = files;
    this.#options = options;
    this.#stages = new StageLayout(epoch);
    this.#stage = new Stage(files, this.#stages);
    this.#directories = directories;
    this.#contentNames = new Directories(files);
    this.#contents = new ContentStore(files, this.#contentNames);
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
    return this.#files.hostPath(this.#stages.attempt(item, token));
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
    for (const { sha256, bytes } of stagedOf(result)) {
      const found = await this.#files.hash(outputLayout.file(sha256), bytes);
      if (found.kind !== 'content' || found.sha256 !== sha256) return false;
    }
    this.#stage.noteSealed(result.item, result.token);
    if (!isInline) await this.#stage.keepRecord(result.item, result.token, record);
    return true;
  }

  /** The data is synced before it gets its name, and the name before a record refers to it. */
  async #storeContents(result: Result): Promise<void> {
    if (stagedOf(result).length === 0) return;
    await this.#stage.seal(result, (file, known) =>
      this.#contents.place(file.path, outputLayout.file(file.sha256), file, known),
    );
    await this.#contentNames.sync();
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
    const sealed = this.#stages.sealed(item, token);
    const record = inline ?? (await this.#files.read(sealed, RESULT_BYTES_MAX));
    if (record === null) return this.#findPublished(item, token, recordSha256);
    const opened = openUnlessBuilt(record, value);
    if (!opened.ok) throw this.#damaged(sealed, opened.reason);
    if (contentDigest(record) !== recordSha256)
      throw this.#damaged(sealed, 'it does not match the result committed in the ledger');
    await this.#records.removeEarlier('failures', item, token);
    const outcome = await this.#put('results', opened.value, record);
    if (outcome === 'published') this.#options.onPublished?.(recordSha256, opened.value);
    return outcome;
  }

  async settle(): Promise<void> {
    // A repeated publication may have stored contents.
    await this.#contentNames.sync();
    if (isFaultInjected('table-synced-last'))
      return this.#directories.sync().then(() => this.#tables?.results.sync());
    if (!isFaultInjected('no-table-sync')) await this.#tables?.results.sync();
    // Synced after the table, which moves to a new file if its last sync has failed.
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
    if (names.some((name) => !isTableName(name, this.#options.epoch))) return true;
    return wasGrantedBefore && (this.#tables !== null || names.length > 0);
  }

  async #listTables(): Promise<string[]> {
    const folders = [outputLayout.results, outputLayout.failures];
    const names = await Promise.all(folders.map((folder) => this.#files.list(folder)));
    return names.flat().filter((name) => isTableName(name));
  }

  async resultFiles(
    item: string,
    token: number,
    recordSha256: string,
  ): Promise<OutputFile[] | null> {
    await this.#files.turn();
    let sealed: Uint8Array | null = null;
    for (const stages of stageLayouts(this.#options.epoch))
      sealed ??= await this.#files.read(stages.sealed(item, token), RESULT_BYTES_MAX);
    for (const record of [sealed, await this.#records.read(item)]) {
      if (record === null || contentDigest(record) !== recordSha256) continue;
      const opened = openResult(record);
      if (opened.ok) return opened.value.files;
    }
    const tabled = await this.#tableReads.run(
      async () => (this.#tabledFiles ??= await this.#readTables()),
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

  /** The path on this host at which a step is about to make the directory `{}` of an attempt. */
  protected inputDirectory(item: string, token: number): string {
    return this.#stage.input(item, token);
  }

  /** Notes files, relative to the stage, that a step has put there. */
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
        if (found.size % LINES_PER_TURN === 0) await this.#files.turn();
      }
    }
    return found;
  }

  /** Publishes a record, after the contents that it names. */
  async #put(
    folder: Folder,
    result: Result,
    record: Uint8Array,
  ): Promise<'published' | 'duplicate'> {
    const { item, token, reason } = result;
    invariant(
      (folder === 'failures') === (reason !== undefined),
      'a record has a reason exactly if it is of a failure',
    );
    const hasContents = stagedOf(result).length > 0;
    if (hasContents)
      for (const file of this.#stage.unsealedOf(result))
        await this.#contents.place(file.path, outputLayout.file(file.sha256), file);
    // Only the record of a failure may leave out long output that is in the stage.
    if (hasContents || folder === 'results') this.#stage.notePublished(item, token);
    if (this.#tables === null) return this.#records.put(folder, result, record);
    // An earlier run may have written a file for each record.
    await this.#records.removeEarlier(folder, item, token);
    await this.#tables[folder].append(record);
    return 'published';
  }

  /**
   * Looks for the result of a missing stage. A stage is removed only after its result, or a later
   * one, is published.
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
   * A sealed result has no second copy, so the ledger's decision cannot be carried out without it.
   */
  #damaged(sealed: string, reason: string): FlockstepError {
    const path = this.#files.hostPath(sealed);
    const text = `${path}: ${reason}; restore the correct file from a backup to continue`;
    return new FlockstepError('E_RECORD', text, { details: { path, reason } });
  }
}
