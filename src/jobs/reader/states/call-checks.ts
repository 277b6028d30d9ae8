/**
 * Tells the reading commands which Python calls have outdated code. Only a running script can
 * compare the code exactly, so it records which results it has found outdated, and the source text
 * of each version. An executor never consults this record to decide whether a call runs.
 */
import { realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import {
  CALL_CHECKS,
  type OutdatedCall,
  type SourceText,
} from '../../../base/records/generated/call-checks.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { withInputSlot } from '../../../host/fs/sync-slots.ts';
import { readExecutorRecord, writeExecutorRecord } from './executor-records.ts';
import { sourceDigest } from './python-source.ts';
import { unlessUnreachable } from '../../../host/fs/presence.ts';

const FILE_NAME = 'checks.json';

/** What has changed, as the subject of "has changed". */
export const CAUSE_TEXTS: Readonly<Record<OutdatedCall['cause'], string>> = {
  code: 'the function or something that it uses',
  argv: 'the command line',
  sharing: 'the way the arguments share objects',
};

/** A file with code that a call uses, as the script names it. `path` is absolute. */
export type SourceFile = Omit<SourceText, 'content'>;

export class CallChecks {
  hasUnsavedChanges = false;
  private readonly output: string;
  private readonly project: string;
  private readonly sources: Map<string, readonly SourceText[]>;
  private readonly outdated: Map<string, OutdatedCall['cause']>;
  /** The answers of `editedSourcesOf`, by version. */
  private readonly edited = new Map<string, Promise<string[]>>();

  constructor(output: string) {
    const stored = readExecutorRecord(output, FILE_NAME, CALL_CHECKS);
    this.output = output;
    this.project = realpathSync(dirname(resolve(output)));
    this.sources = new Map(stored?.sources.map(({ version, files }) => [version, files]));
    this.outdated = new Map(stored?.outdated.map(({ item, cause }) => [item, cause]));
  }

  /** Why the item's result was outdated when a script last submitted its call. */
  causeOf(item: string): OutdatedCall['cause'] | undefined {
    return this.outdated.get(item);
  }

  /** The files whose text has been edited since a script last derived `version` from it. */
  editedSourcesOf(version: string): Promise<string[]> {
    const edited = this.edited.get(version) ?? this.findEditedSources(version);
    this.edited.set(version, edited);
    return edited;
  }

  /** Without a `cause`, records that the script has no objection to the item's result. */
  noteResult(item: string, cause?: OutdatedCall['cause']): void {
    this.hasUnsavedChanges ||= this.outdated.get(item) !== cause;
    if (cause === undefined) this.outdated.delete(item);
    else this.outdated.set(item, cause);
  }

  async noteSources(version: string, files: readonly SourceFile[]): Promise<void> {
    const texts: SourceText[] = [];
    for (const file of files) {
      const content = await this.digestNow(file);
      if (content !== null)
        texts.push({ ...file, path: relative(this.project, file.path), content });
    }
    if (JSON.stringify(texts) === JSON.stringify(this.sources.get(version) ?? [])) return;
    this.sources.set(version, texts);
    this.hasUnsavedChanges = true;
  }

  /** Writes the record if it has changed. It drops the items for which `isStored` is false. */
  async store(isStored: (item: string) => boolean): Promise<void> {
    if (!this.hasUnsavedChanges) return;
    const record = {
      schema: CALL_CHECKS.schema,
      sources: Array.from(this.sources, ([version, files]) => ({ version, files })),
      outdated: Array.from(this.outdated, ([item, cause]) => ({ item, cause })).filter(({ item }) =>
        isStored(item),
      ),
    };
    this.hasUnsavedChanges = false;
    try {
      await writeExecutorRecord(this.output, FILE_NAME, record);
    } catch (error) {
      this.hasUnsavedChanges = true;
      throw error;
    }
  }

  /** Like an input, a file that is not visible on this host counts as unchanged. */
  private async findEditedSources(version: string): Promise<string[]> {
    const edited: string[] = [];
    for (const file of this.sources.get(version) ?? []) {
      const content = await this.digestNow({ ...file, path: join(this.project, file.path) });
      if (content !== null && content !== file.content) edited.push(file.path);
    }
    return edited;
  }

  private async digestNow({ path, names }: SourceFile): Promise<string | null> {
    const text = await withInputSlot(() =>
      unlessUnreachable(path, () => readFile(bytesOfText(path), 'utf8')),
    );
    return text === null ? null : sourceDigest(text, names);
  }
}
