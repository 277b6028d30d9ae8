/**
 * Reads one item's records from a growing log.
 *
 * Guarantee: each complete record is yielded once, in order. Each read reopens the file, because
 * only an open makes an NFS client refresh the file's size. It then reads to end-of-file, without
 * calling stat.
 */
import type { LogRecord } from '../../../base/records/generated/log-record.ts';
import { parseRecord, readIndex, readLines, rangesFrom } from './log-reader.ts';
import { queryOfItem } from '../../../base/records/log-index.ts';

export class LogTail {
  private readonly path: string;
  private readonly item: string;
  /** The offset after the last line that was read. */
  private offset: number;
  /**
   * Whether to use the log's index to skip other items' records. It is needed only until the first
   * lines have been read.
   */
  private usesIndex = true;

  constructor(path: string, item: string, offset = 0) {
    this.path = path;
    this.item = item;
    this.offset = offset;
  }

  /**
   * Yields the new records with their offsets. The pages of a write may reach the file server in
   * any order, and a missing page reads as NULs, which valid records never contain. With
   * `awaitsPages`, reading stops at such a line, and resumes there on the next call.
   */
  *read(awaitsPages: boolean): Iterable<{ readonly record: LogRecord; readonly offset: number }> {
    for (const { text, offset, bytes } of readLines(this.path, this.ranges())) {
      if (awaitsPages && (text === null || text.includes('\0'))) return;
      this.offset = offset + bytes + 1;
      this.usesIndex = false;
      // Most lines belong to other items, and searching is cheaper than parsing.
      if (text?.includes(this.item) !== true) continue;
      const record = parseRecord(text);
      if (typeof record !== 'string' && record.item === this.item) yield { record, offset };
    }
  }

  private ranges(): { from: number; to: number }[] {
    if (!this.usesIndex) return [{ from: this.offset, to: Infinity }];
    const { items, gaps } = readIndex(this.path, queryOfItem(this.item));
    const ranges = [...(items.get(this.item)?.ranges ?? []), ...gaps];
    return rangesFrom(ranges, this.offset).sort((a, b) => a.from - b.from);
  }
}
