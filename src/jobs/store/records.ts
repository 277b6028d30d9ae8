/**
 * Reads the full result record of an item, which describes the command's output and the files that
 * it created.
 *
 * A record starts in its attempt's stage (a private staging area) or inline in the ledger. It is
 * then published, as a file or as a line of a result table, and a record file moves to `history/`
 * when a newer result replaces it.
 */
import { dirname } from 'node:path';
import { openForReading } from '../../host/fs/open.ts';
import { readWholeFile } from '../../host/fs/read.ts';
import { withResultSlot } from '../../host/fs/sync-slots.ts';
import type { EndedItem } from '../../runner/ledger/shard/follower.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { outputLayout, StageLayout } from '../../base/records/output-layout.ts';
import { stageLayouts } from '../../base/records/legacy/stages.ts';
import {
  parseInlineResult,
  RESULT_BYTES_MAX,
  stagedFilesOf,
  type Result,
} from '../../base/records/result.ts';
import { TableIndex, type TableFiles, type TableLine } from './table-index.ts';
import { TableReader } from './table-reader.ts';
import { renewName, renewDirectoryAsync } from '../../host/fs/name-cache.ts';
import { latestOf, readResultFile, parseResultOrNull } from './published.ts';
import { ReadAhead } from './read-ahead.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { callsFor } from '../../host/fs/file-calls.ts';

type Output = TableFiles & Pick<SharedDirectory, 'examine' | 'hostPath' | 'prefetcher'>;
type Status = EndedItem['status'];
type Attempt = Pick<EndedItem, 'epoch' | 'item' | 'token'>;
/**
 * An item and the path of its record file or result table (`.jsonl`), relative to the output
 * directory. The path is null if the item has no record.
 */
type Row = { readonly path: string | null; readonly item: string };

const fileOf = ({ item }: Attempt, status: Status): string =>
  status === 'done' ? outputLayout.result(item) : outputLayout.failure(item);

const isRecordOf = ({ epoch, token }: Attempt, record: Result | null): boolean =>
  record?.epoch === epoch && record.token === token;

export class ResultRecords {
  readonly #output: Output;
  readonly #tables: Readonly<Record<Status, TableIndex>>;
  readonly #reader: TableReader;
  private readonly ahead: ReadAhead;

  constructor(output: string | Output) {
    this.#output = typeof output === 'string' ? openForReading(output) : output;
    this.#reader = new TableReader(this.#output);
    this.ahead = new ReadAhead(this.#output);
    this.#tables = {
      done: new TableIndex(this.#output, outputLayout.results),
      failed: new TableIndex(this.#output, outputLayout.failures),
    };
  }

  /**
   * Reads the item's record from `path`. Returns null if the item has no record, or while the
   * record is being replaced.
   */
  of({ path, item }: Row): Result | null {
    if (path === null) return null;
    if (!path.endsWith('.jsonl')) {
      renewName(this.#output.hostPath(path));
      return readResultFile(this.ahead, path);
    }
    const tables = this.#tables[dirname(path) === outputLayout.failures ? 'failed' : 'done'];
    const found = tables.linesOf(item).flatMap((line) => {
      const result = line.read();
      return result === null ? [] : [{ result }];
    });
    return latestOf(found, ({ result }) => result).get(item) ?? null;
  }

  /** Like `of`, but reads a record file asynchronously if it is on a network file system. */
  async read(row: Row): Promise<Result | null> {
    if (row.path === null || row.path.endsWith('.jsonl')) return this.of(row);
    const path = this.#output.hostPath(row.path);
    if (callsFor(path).isQuick) return this.of(row);
    await renewDirectoryAsync(dirname(path));
    return parseResultOrNull(await readWholeFile(path, RESULT_BYTES_MAX));
  }

  /** Prefetches the record files for these rows, so that `of` need not wait for the file server. */
  async prefetchRows(rows: readonly Row[]): Promise<void> {
    const concurrency = this.#output.prefetcher?.()?.lanes;
    if (concurrency === undefined) return;
    const paths = rows.flatMap(({ path }) =>
      path === null || path.endsWith('.jsonl') ? [] : path,
    );
    await forEachConcurrently(new Set(paths.map(dirname)), concurrency, (directory) =>
      renewDirectoryAsync(this.#output.hostPath(directory)),
    );
    await this.ahead.load(paths, (path) => path);
  }

  /**
   * Prefetches the record files that `ofEnded` will read, for the items that satisfy `needsRecord`.
   */
  prefetch(items: readonly EndedItem[], needsRecord: (ended: EndedItem) => boolean): Promise<void> {
    return this.ahead.load(items, (ended) => {
      const { status, state } = ended;
      const isInFile = state.phase !== 'committing' && this.linesOf(ended, status).length === 0;
      return isInFile && needsRecord(ended) ? fileOf(ended, status) : null;
    });
  }

  /**
   * Reads the record of the attempt that finished this item, even if the record is not yet
   * published or has been replaced. If `isThorough` is false, the stage and `history/` are not
   * searched.
   *
   * Returns null if the attempt produced no record. Returns 'unseen' if a record is expected but
   * cannot be found. It may not be visible on this host yet, or it may have been removed, as a
   * failure record is once a rerun of its item finishes.
   */
  ofEnded(ended: EndedItem, isThorough = true): Result | null | 'unseen' {
    const { state, status, ending } = ended;
    if (state.cancelled === true || (status === 'done' && state.record === '')) return null;
    const inlineRecord = state.sealed === undefined ? null : parseInlineResult(state.sealed);
    const found =
      inlineRecord ?? (isThorough ? this.ofAttempt(ended, status) : this.#published(ended, status));
    if (found !== null) return found;
    // A failed command that printed nothing has a record only if it created files. The ledger does
    // not show whether it did, so assume that there is no record.
    const bytes = (ending?.result.stdout.bytes ?? 0) + (ending?.result.stderr.bytes ?? 0);
    return status === 'failed' && bytes === 0 ? null : 'unseen';
  }

  /**
   * Searches only the output directory, not the ledger. Returns null if no record of the attempt is
   * visible there.
   *
   * The tables are searched again after the files, because a record may move from its stage into a
   * table while the files are being searched.
   */
  ofAttempt(attempt: Attempt, status: Status = 'done'): Result | null {
    const findInNewLines = (): Result | null => {
      this.expireTables();
      return this.#inTables(attempt, status);
    };
    return (
      this.#published(attempt, status) ??
      findInNewLines() ??
      this.#inFiles(attempt, status) ??
      findInNewLines()
    );
  }

  /**
   * Like `ofAttempt`, but needs fewer file operations. The ledger must already have marked the item
   * as done.
   */
  ofFinished(attempt: Attempt): Result | null {
    const record =
      this.#published(attempt, 'done') ??
      this.#inFile(attempt, outputLayout.replaced(attempt.item, attempt));
    if (record !== null || this.#tables.done.isEmpty) return record;
    this.expireTables();
    return this.#inTables(attempt, 'done');
  }

  /**
   * Indexes the result tables without blocking. Errors are ignored here, because the next table
   * lookup reports them.
   */
  async indexTables(status: Status = 'done'): Promise<void> {
    await this.#tables[status].updateWith(this.#reader).catch(ignoreFailure);
  }

  /**
   * Reads the published records of finished items concurrently, without blocking. An entry is null
   * if the record is elsewhere or unreadable. In that case, call `ofFinished`, which either finds
   * the record or throws the error.
   */
  async readFinished(
    attempts: readonly Attempt[],
    status: Status = 'done',
  ): Promise<(Result | null)[]> {
    if (attempts.length === 0) return [];
    await this.indexTables(status);
    return Promise.all(
      attempts.map((attempt) => this.#readPublished(attempt, status).catch(onFailure(null))),
    );
  }

  /**
   * Reads the staged record of an item that is being committed, without blocking. Returns null once
   * the record has left the stage.
   */
  async readStaged(attempt: Attempt): Promise<Result | null> {
    const sealed = new StageLayout(attempt.epoch).sealed(attempt.item, attempt.token);
    return this.#readFile(attempt, sealed).catch(onFailure(null));
  }

  async #readPublished(attempt: Attempt, status: Status): Promise<Result | null> {
    for (const line of this.linesOf(attempt, status)) {
      const record = parseResultOrNull(await this.#reader.line(line));
      if (record?.item === attempt.item) return record;
    }
    return this.#readFile(attempt, fileOf(attempt, status));
  }

  async #readFile(attempt: Attempt, file: string): Promise<Result | null> {
    const path = this.#output.hostPath(file);
    const record = parseResultOrNull(
      await withResultSlot(() => readWholeFile(path, RESULT_BYTES_MAX)),
    );
    return isRecordOf(attempt, record) ? record : null;
  }

  /** Whether all files that the record refers to are in `files/`. */
  isPublished(record: Result): boolean {
    return stagedFilesOf(record).every(({ sha256 }) => this.#isVisible(outputLayout.file(sha256)));
  }

  /**
   * The path on this host of a file that the record refers to, or null if it is not visible. A
   * staged file moves when it is published, so call this again if the returned path disappears.
   */
  contentPath(record: Result, sha256: string): string | null {
    const published = outputLayout.file(sha256);
    if (this.#isVisible(published)) return this.#output.hostPath(published);
    const staged = stageLayouts(record.epoch).map(
      (layout) => stagedFilesOf(record, layout).find((file) => file.sha256 === sha256)?.path,
    );
    const paths = [...staged, published].filter((each) => typeof each === 'string');
    const path = paths.find((each) => this.#isVisible(each));
    return path === undefined ? null : this.#output.hostPath(path);
  }

  /** The lines of the result tables that hold this attempt. */
  linesOf({ item, epoch, token }: Attempt, status: Status): TableLine[] {
    return this.#tables[status].linesOf(item, epoch).filter((line) => line.token === token);
  }

  /** Forces the next table lookup to read newly appended lines. */
  expireTables(): void {
    for (const tables of Object.values(this.#tables)) tables.expire();
  }

  /** Looks only in the result tables and the item's current record file. */
  #published(attempt: Attempt, status: Status): Result | null {
    return this.#inTables(attempt, status) ?? this.#inFile(attempt, fileOf(attempt, status));
  }

  #inTables(attempt: Attempt, status: Status): Result | null {
    for (const line of this.linesOf(attempt, status)) {
      const record = line.read();
      if (record?.item === attempt.item) return record;
    }
    return null;
  }

  #inFile(attempt: Attempt, path: string): Result | null {
    const record = readResultFile(this.ahead, path);
    return isRecordOf(attempt, record) ? record : null;
  }

  /** Looks in every file that may hold the attempt's record, bypassing cached lookups. */
  #inFiles(attempt: Attempt, status: Status): Result | null {
    const { item, epoch, token } = attempt;
    const published = fileOf(attempt, status);
    const stages = stageLayouts(epoch).map((layout) => layout.sealed(item, token));
    // Check the locations in the order in which a record moves through them, so that a concurrent
    // move cannot hide it.
    const places =
      status === 'done'
        ? [...stages, published, outputLayout.replaced(item, attempt)]
        : [published];
    let record: Result | null = null;
    for (const path of places) record ??= this.#isListed(path) ? this.#inFile(attempt, path) : null;
    return record;
  }

  #isVisible(path: string): boolean {
    return this.#output.examine(path, 0).kind !== 'absent' || this.#isListed(path);
  }

  /**
   * Checks that a path exists by listing its directory. This also makes an NFS client forget a
   * cached "no such file" answer for the path.
   */
  #isListed(path: string): boolean {
    const directory = dirname(path);
    if (directory === '.') return this.#output.existsNow?.(path) ?? true;
    const list = (): string[] | null => this.#output.listFresh(directory);
    const names = list() ?? (this.#isListed(directory) ? list() : null);
    return names?.includes(path.slice(directory.length + 1)) === true;
  }
}
