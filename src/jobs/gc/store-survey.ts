/**
 * Classifies the stored results by which `gc` option, if any, may remove them. A result consists of
 * a JSON record and the content files that it lists. Records are read first, because several
 * results can share one content file, which is removable only if all of them allow it. Unrecognized
 * names are preserved, and results count as replaced only if the ledger shows that they are.
 */
import { lstatSync, type Stats } from 'node:fs';
import { basename } from 'node:path';
import type { RealDirectory } from '../../host/fs/directory.ts';
import type { JobReader } from '../reader/open.ts';
import { InputPickles } from '../store/input-pickles.ts';
import { readResultFile, parseResultOrNull } from '../store/published.ts';
import { ResultRecords } from '../store/records.ts';
import { storedContentsOf } from '../store/contents.ts';
import { formatFreedLine } from '../store/freed.ts';
import { attemptKey, ShortKeys, type AttemptIdentity } from '../store/short-keys.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import { noteItem } from '../../base/async/reading-progress.ts';
import { pythonCallOf, PYTHON_DIRECTORY } from '../../base/records/items/python-call.ts';
import { DAMAGED_SUFFIX, isTableName, outputLayout } from '../../base/records/output-layout.ts';
import {
  linesOfTable,
  parseInlineResult,
  TABLE_BYTES_MAX,
  type Result,
} from '../../base/records/result.ts';
import { replacedItems, shardWith, stateIn } from './replaced.ts';
import { addUsage, noUsage, diskUsageOf, measureTree, type DiskUsage } from './usage.ts';
import { LastLines } from '../reader/logs/last-lines.ts';
import { ReadAhead } from '../store/read-ahead.ts';

export type RemovableFile = DiskUsage & { readonly path: string };

/** The files that one `gc` option removes. */
export class Removable {
  readonly usage = noUsage();
  /**
   * The size of files that have another hard link, for example in an export, so that removing them
   * frees no space.
   */
  linkedBytes = 0;
  /**
   * The files in removal order. Records come before content files, so that an interrupted removal
   * leaves no record without its files.
   */
  readonly entries: RemovableFile[] = [];
  /** The lines to add to the list of freed results (jobs/store/freed.ts). */
  readonly lines: string[] = [];

  add(path: string, usage: DiskUsage, isLinked = false): void {
    addUsage(this.usage, usage);
    this.entries.push({ path, bytes: usage.bytes, inodes: usage.inodes });
    if (isLinked) this.linkedBytes += usage.bytes;
  }
}

const RECORD_NAME = /^[0-9a-f]{64}(?:-[0-9a-f]{12}-[0-9]+)?\.json$/;
/**
 * The stored {out} directory of a failed attempt that had too many files to list in its record.
 * Captures the item and the lease token.
 */
const UNLISTED_NAME = /^([0-9a-f]{64})-[0-9a-f]{12}-([0-9]+)\.out$/;
const CONTENT_NAME = /^(?:[0-9a-f]{32}){1,2}(?:\.damaged)?$/;

export class StoreSurvey {
  /** The usage of everything that neither --files nor --replaced removes. */
  readonly kept = noUsage();
  /** The files that --files and --replaced remove, respectively. */
  readonly files = new Removable();
  readonly replaced = new Removable();
  /** The epochs of the jobs that wrote the result records. */
  readonly epochs = new Set<string>();
  /** The number of current results whose record cannot be read, so that their files are unknown. */
  unreadable = 0;
  private readonly output: RealDirectory;
  private readonly readAhead: ReadAhead;
  /** Undefined if the job has no ledger, as after it was retired. */
  private readonly epoch: string | undefined;
  private readonly states: readonly ShardState[];
  /** The items that have been replaced as a whole, so that none of their results is kept. */
  private readonly replacedItems: ReadonlySet<string>;
  private readonly pickles: InputPickles;
  /** The items whose successful result in `results/` will be preserved. */
  private readonly published = new ShortKeys();
  /** The attempts whose records were found and will be kept. */
  private readonly keptAttempts = new ShortKeys();
  /**
   * The content files that results and items refer to, grouped by the option that may remove them
   * (`kept` if none may). A file that several results share may be in several groups. `kept` then
   * takes precedence over `files`, and `files` over `replaced`.
   */
  private readonly referencedFiles = {
    kept: new ShortKeys(),
    files: new ShortKeys(),
    replaced: new ShortKeys(),
  };
  private visitedCount = 0;
  /**
   * Reads the last line of a long stdout, so that it can still be shown after --files has removed
   * the file. Set only if files will really be removed.
   */
  private lastLines: LastLines | undefined;

  private constructor(
    output: RealDirectory,
    states: readonly ShardState[],
    replaced: ReadonlySet<string>,
  ) {
    this.output = output;
    this.readAhead = new ReadAhead(output);
    this.epoch = states[0]?.epoch;
    this.states = states;
    this.replacedItems = replaced;
    this.pickles = new InputPickles(output.root);
  }

  /**
   * Surveys the results in `output`. `job` is null if it was retired. Pass `freesFiles` if the
   * caller will remove `files`, so that the last line of each freed stdout is read and preserved.
   */
  static async of(
    job: JobReader | null,
    output: RealDirectory,
    freesFiles = false,
  ): Promise<StoreSurvey> {
    const replaced = await replacedItems(job, output);
    const survey = new StoreSurvey(output, (await job?.ledger())?.states ?? [], replaced);
    if (freesFiles) survey.lastLines = new LastLines(output.root);
    for (const directory of [outputLayout.results, outputLayout.failures, outputLayout.history])
      for await (const [path, status] of survey.entriesOf(directory))
        if (status.isDirectory()) await survey.classifyDirectory(path);
        else survey.classifyRecords(path, status);
    survey.noteLedger();
    for (const directory of [outputLayout.files, PYTHON_DIRECTORY])
      for await (const [path, status] of survey.entriesOf(directory))
        await survey.classifyContent(path, status);
    return survey;
  }

  /** Yields the entries of a store directory, descending into its two-hex-digit subdirectories. */
  private async *entriesOf(top: string): AsyncGenerator<[string, Stats]> {
    const isRecord = (path: string): boolean => RECORD_NAME.test(basename(path));
    const directories: string[] = [];
    for (const depth of [0, 1, 2])
      for await (const paths of depth === 0
        ? [[top]]
        : this.readAhead.pathsIn(directories.splice(0), isRecord))
        for (const path of paths) {
          const status = lstatSync(this.output.hostPath(path), { throwIfNoEntry: false });
          if (status === undefined) continue;
          noteItem('measuring disk usage', ++this.visitedCount);
          const shouldDescend = depth === 0 || (depth === 1 && /\/[0-9a-f]{2}$/.test(path));
          // Symbolic links are not followed. Records behind one count as `unreadable`, which
          // protects their files.
          if (shouldDescend && status.isDirectory()) {
            addUsage(this.kept, diskUsageOf(status));
            directories.push(path);
          } else yield [path, status];
        }
  }

  private *recordsIn(path: string): Generator<Result | null> {
    if (!isTableName(basename(path))) return yield readResultFile(this.readAhead, path);
    const table = this.output.readFresh(path, TABLE_BYTES_MAX) ?? Buffer.alloc(0);
    for (const line of linesOfTable(table)) yield parseResultOrNull(line);
  }

  /**
   * Classifies a file that holds one result record or a table of them. The file is kept if any of
   * its records is.
   */
  private classifyRecords(path: string, status: Stats): void {
    const name = basename(path);
    const isInHistory = path.startsWith(outputLayout.history);
    const holdsRecords = status.isFile() && (RECORD_NAME.test(name) || isTableName(name));
    let isKept = !holdsRecords;
    if (status.isSymbolicLink()) this.unreadable += 1;
    for (const record of holdsRecords ? this.recordsIn(path) : []) {
      if (record === null) {
        isKept ||= !isInHistory;
        if (this.epoch === undefined && !isInHistory) this.unreadable += 1;
        continue;
      }
      this.epochs.add(record.epoch);
      if (this.replacedItems.has(record.item)) {
        if (this.isLatest(record))
          this.replaced.lines.push(formatFreedLine('replaced', attemptKey(record)));
      } else if (!this.isReplaced(record, isInHistory)) {
        if (!isInHistory && record.reason === undefined) this.published.add(record.item);
        isKept = true;
        this.keep(record);
      } else if (this.epoch === undefined)
        for (const content of storedContentsOf(record, this.output.root))
          this.referencedFiles.replaced.add(basename(content.path));
    }
    if (isKept) addUsage(this.kept, diskUsageOf(status));
    else this.replaced.add(path, diskUsageOf(status));
  }

  /**
   * Classifies a directory. A failed attempt with too many files to list is stored as its whole
   * {out} directory.
   */
  private async classifyDirectory(path: string): Promise<void> {
    const usage = await measureTree(this.output.hostPath(path));
    const { epoch } = this;
    const [, item, token] = UNLISTED_NAME.exec(basename(path)) ?? [];
    if (item === undefined || epoch === undefined) return addUsage(this.kept, usage);
    const attempt = { epoch, item, token: Number(token) };
    if (path === outputLayout.unlisted(item, attempt) && this.hasSuccessor(attempt))
      this.replaced.add(path, usage);
    else addUsage(this.kept, usage);
  }

  /** Whether the attempt belongs to this job and the ledger shows no later one for its item. */
  private isLatest({ epoch, item, token }: AttemptIdentity): boolean {
    return epoch === this.epoch && token >= (stateIn(this.states, item)?.grants ?? 0);
  }

  /**
   * Whether a later attempt has replaced this result. A failure (a record with a `reason`) is
   * replaced by any finished attempt, but a success only by another success.
   */
  private isReplaced(record: Result, isInHistory: boolean): boolean {
    if (record.reason !== undefined) return this.hasSuccessor(record);
    if (this.isLatest(record)) return false;
    return (
      stateIn(this.states, record.item)?.phase === 'done' ||
      (isInHistory && this.published.has(record.item))
    );
  }

  /** Whether a later attempt has finished the item. */
  private hasSuccessor(attempt: AttemptIdentity): boolean {
    const phase = stateIn(this.states, attempt.item)?.phase;
    return (phase === 'done' || phase === 'failed') && !this.isLatest(attempt);
  }

  /** Notes a record that stays, and decides whether --files may free the files that it lists. */
  private keep(record: Result): void {
    const { item, reason } = record;
    const isDone =
      this.epoch === undefined ||
      (this.isLatest(record) && stateIn(this.states, item)?.phase === 'done');
    // A Python call's files hold its return value, so they are never freed while it counts as done.
    const isFreeable = isDone && reason === undefined && pythonCallOf(record) === null;
    const contents = storedContentsOf(record, this.output.root);
    // The stored targets of symbolic links are preserved, because downstream steps need them to
    // identify their inputs.
    for (const { path, link } of contents)
      this.referencedFiles[isFreeable && link !== true ? 'files' : 'kept'].add(basename(path));
    for (const name of this.pickles.findNewFiles(record)) this.referencedFiles.kept.add(name);
    const key = attemptKey(record);
    this.keptAttempts.add(key);
    if (isFreeable && contents.some(({ link }) => link !== true))
      this.files.lines.push(formatFreedLine('files', key, this.lastLines?.lineToRetain(record)));
  }

  /**
   * Protects the files that the ledger refers to: those of results that are still being committed,
   * and the pickled inputs of Python calls. Also counts the current results whose record was not
   * found.
   */
  private noteLedger(): void {
    const records = new ResultRecords(this.output);
    for (const { epoch, items, committing } of this.states)
      for (const item of committing) {
        const { sealed, grants: token = 0 } = items.get(item) ?? {};
        const record =
          sealed === undefined
            ? records.ofAttempt({ epoch, item, token })
            : parseInlineResult(sealed);
        if (record === null) this.unreadable += 1;
        else this.keep(record);
      }
    for (const { epoch, items, selection } of this.states)
      for (const [item, state] of items) {
        for (const name of this.pickles.findNewFiles(state)) this.referencedFiles.kept.add(name);
        const { phase, record, grants: token } = items.retainedResult(item) ?? state;
        const isExpected = phase === 'done' && record !== '' && isSelected(state, selection);
        if (isExpected && !this.keptAttempts.has(attemptKey({ epoch, item, token })))
          this.unreadable += 1;
      }
  }

  /**
   * Whether a stored file may be the only copy of an item's input, as happens with `--feedback`, an
   * agent or an exploration. If the ledger is gone, this is assumed for every file that no result
   * record refers to.
   */
  private mayBeInput(name: string): boolean {
    if (this.epoch === undefined)
      return !this.referencedFiles.files.has(name) && !this.referencedFiles.replaced.has(name);
    // An item created from a stored file is keyed by the file's SHA-256. Shorter names belong to
    // pickles.
    return name.length === 64 && shardWith(this.states, name)?.items.mayBeAdopted(name) === true;
  }

  private async classifyContent(path: string, status: Stats): Promise<void> {
    const name = basename(path);
    const isLinked = status.nlink > 1;
    if (!status.isFile() || !CONTENT_NAME.test(name))
      addUsage(this.kept, await measureTree(this.output.hostPath(path)));
    else if (name.endsWith(DAMAGED_SUFFIX)) this.replaced.add(path, diskUsageOf(status), isLinked);
    else if (this.referencedFiles.kept.has(name) || this.mayBeInput(name))
      addUsage(this.kept, diskUsageOf(status));
    else if (this.referencedFiles.files.has(name))
      this.files.add(path, diskUsageOf(status), isLinked);
    else this.replaced.add(path, diskUsageOf(status), isLinked);
  }
}
