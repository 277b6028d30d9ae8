/** Reads the full record of an item: the command's output and the files that it left. */
import { dirname } from 'node:path';
import { openForReading } from '../../fs/open.ts';
import type { EndedItem } from '../../ledger/shard/follower.ts';
import type { SharedDirectory } from '../../ports/directory.ts';
import { outputLayout, StageLayout } from '../../records/output-layout.ts';
import { parseInlineResult, stagedOf, type Result } from '../../records/result.ts';
import { TableIndex, type TableFiles, type TableLine } from './table-index.ts';
import { latestOf, readResultFile } from './tables.ts';
import type { ItemResult } from './item-result.ts';

type Output = TableFiles & Pick<SharedDirectory, 'examine' | 'hostPath'>;
type Attempt = Pick<EndedItem, 'epoch' | 'item' | 'token'>;

export class ResultRecords {
  readonly #output: Output;
  #tables: TableIndex | null = null;

  constructor(output: string | Output) {
    this.#output = typeof output === 'string' ? openForReading(output) : output;
  }

  /** Null if the item has left nothing, or while its record is being replaced. */
  of({ path, item }: Pick<ItemResult, 'path' | 'item'>): Result | null {
    if (path === null) return null;
    if (!path.endsWith('.jsonl')) return readResultFile(this.#output, path);
    const found = (this.#tables ?? this.updateTables()).linesOf(item).flatMap((line) => {
      const result = dirname(line.path) === dirname(path) ? line.read() : null;
      return result === null ? [] : [{ result }];
    });
    return latestOf(found, ({ result }) => result).get(item) ?? null;
  }

  /**
   * The record of exactly this attempt, also before it is published and after it was replaced. Null
   * if the attempt has left nothing. 'unseen' if this host does not see the record yet, or if it was
   * removed, as that of a failure is when the item ends again.
   */
  ofEnded(ended: EndedItem): Result | null | 'unseen' {
    const { state, status, ending } = ended;
    if (state.cancelled === true || (status === 'done' && state.record === '')) return null;
    const held = state.sealed === undefined ? null : parseInlineResult(state.sealed);
    const found = held ?? this.ofAttempt(ended, status);
    if (found !== null) return found;
    // The ledger does not say whether a failed command without output has left files.
    const bytes = (ending?.result.stdout.bytes ?? 0) + (ending?.result.stderr.bytes ?? 0);
    return status === 'failed' && bytes === 0 ? null : 'unseen';
  }

  /** Searches the output directory alone. Null if no record of the attempt is visible there. */
  ofAttempt(attempt: Attempt, status: EndedItem['status'] = 'done'): Result | null {
    const found = this.#inTables(attempt) ?? this.#inFiles(attempt, status);
    if (found !== null) return found;
    this.updateTables();
    return this.#inTables(attempt);
  }

  /** Whether all contents that the record names are in `files/`. */
  isPublished(record: Result): boolean {
    return stagedOf(record).every(({ sha256 }) => this.#isVisible(outputLayout.file(sha256)));
  }

  /**
   * The path on this host of a content that the record names; null if it is not visible. A path in a
   * stage ends with the publication, so ask again if the file is gone.
   */
  contentPath(record: Result, sha256: string): string | null {
    const published = outputLayout.file(sha256);
    if (this.#isVisible(published)) return this.#output.hostPath(published);
    const staged = stagedOf(record).find((file) => file.sha256 === sha256)?.path;
    const paths = typeof staged === 'string' ? [staged, published] : [];
    const path = paths.find((each) => this.#isVisible(each));
    return path === undefined ? null : this.#output.hostPath(path);
  }

  /** The lines that hold this attempt, as of the last update of the tables. */
  linesOf({ item, epoch, token }: Attempt): TableLine[] {
    const lines = (this.#tables ?? this.updateTables()).linesOf(item, epoch);
    return lines.filter((line) => line.token === token);
  }

  updateTables(): TableIndex {
    this.#tables ??= new TableIndex(this.#output);
    this.#tables.update();
    return this.#tables;
  }

  #inTables(attempt: Attempt): Result | null {
    for (const line of this.linesOf(attempt)) {
      const record = line.read();
      if (record?.item === attempt.item) return record;
    }
    return null;
  }

  #inFiles(attempt: Attempt, status: EndedItem['status']): Result | null {
    const { item, epoch, token } = attempt;
    const read = (path: string): Result | null => {
      const record = readResultFile(this.#output, path);
      return record?.epoch === epoch && record.token === token ? record : null;
    };
    const published = status === 'done' ? outputLayout.result(item) : outputLayout.failure(item);
    const stages = [epoch, ''].map((owner) => new StageLayout(owner).sealed(item, token));
    // In the order in which a record moves, so that no move between two reads hides it.
    const places =
      status === 'done'
        ? [...stages, published, outputLayout.replaced(item, attempt)]
        : [published];
    let record = read(published);
    for (const path of places) record ??= this.#isListed(path) ? read(path) : null;
    return record;
  }

  #isVisible(path: string): boolean {
    return this.#output.examine(path, 0).kind !== 'absent' || this.#isListed(path);
  }

  /** A listing also clears the client's cached absence of the name. */
  #isListed(path: string): boolean {
    const folder = dirname(path);
    if (folder === '.') return true;
    const list = (): string[] | null => this.#output.listFresh(folder);
    const names = list() ?? (this.#isListed(folder) ? list() : null);
    return names?.includes(path.slice(folder.length + 1)) === true;
  }
}
