/** Polls input directories for new and changed files while the job runs. */
import { cachedStatus, cachedStatusAsync } from '../../fs/file-stamp.ts';
import type { FoundInput, ScanShare } from '../../../base/ports/inputs.ts';
import {
  listedInput,
  type ListingOptions,
  type DirectorySource,
  type ListedInput,
} from './directories.ts';
import { InputCursor, changedNsOf, type SettledEntry } from './cursor.ts';
import { isOncePerContent } from './entry.ts';
import { InputHints } from './hints.ts';

const WATCH_POLL_MS = 1_000;
/**
 * A new file must stay unchanged for this long. This is slightly less than the polling interval,
 * because timers may fire early.
 */
const SETTLE_MS = 900;

export interface WatchedInput extends ListedInput {
  /**
   * Call this after reading the file. False means that it has changed and will be reported again.
   */
  readonly isUnchanged: () => Promise<boolean>;
  /**
   * When the file last changed, and whether it was reported before with other content. Empty for an
   * entry of a fuzzer's queue, which is identified by its content alone.
   */
  readonly version: Pick<FoundInput, 'watchedNs' | 'isRewritten'>;
}

const versionOf = (entry: SettledEntry): WatchedInput['version'] => {
  const watchedNs = changedNsOf(entry);
  if (watchedNs === undefined || isOncePerContent(entry.name)) return {};
  return { watchedNs, ...(entry.isRewritten === true && { isRewritten: true }) };
};

export class WatchedDirectories {
  private readonly cursors: { source: DirectorySource; cursor: InputCursor }[];
  readonly hints: InputHints;
  private readonly options: ListingOptions;

  constructor(sources: readonly DirectorySource[], options: ListingOptions) {
    const { mayEnter, selection } = options;
    this.options = options;
    this.cursors = sources.map((source) => {
      const admit = async (name: string): Promise<boolean> => {
        const path = `${source.path}/${name}`;
        return selection.admits(name, true) && mayEnter(path, await cachedStatusAsync(path));
      };
      return { source, cursor: new InputCursor(source.path, admit, SETTLE_MS) };
    });
    this.hints = new InputHints(
      sources.map(({ path }) => path),
      (path) => mayEnter(path, cachedStatus(path)),
    );
  }

  /** The directories that were skipped because they belong to other jobs. */
  get jobDirectories(): string[] {
    return this.cursors.flatMap(({ source: { prefix = '' }, cursor }) =>
      [...cursor.jobDirectories].map((name) => prefix + name),
    );
  }

  /** An example of a file that was skipped because its name looks temporary, or null. */
  get unfinished(): string | null {
    return this.cursors.find(({ cursor }) => cursor.unfinished !== null)?.cursor.unfinished ?? null;
  }

  /** Returns the new or changed files that have become stable since the last poll. */
  async poll(share: ScanShare): Promise<WatchedInput[]> {
    const found: WatchedInput[] = [];
    for (const { source, cursor } of this.cursors) {
      for (const entry of await cursor.poll(share))
        if (entry.kind === 'closed' || this.options.selection.admits(entry.name, false))
          found.push({
            ...listedInput(source, entry, this.options.roots),
            isUnchanged: async () => entry.kind === 'closed' || cursor.confirm(entry),
            version: versionOf(entry),
          });
    }
    return found;
  }

  /** Waits until the next poll is due, or until the file watcher reports a change. */
  async wait(signal?: AbortSignal): Promise<void> {
    await this.hints.closeIfTooLarge(
      this.cursors.reduce((sum, { cursor }) => sum + cursor.names, 0),
    );
    await this.hints.wait(WATCH_POLL_MS, signal);
  }
}
