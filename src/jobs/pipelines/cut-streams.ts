/**
 * Prevents a step's command from using an upstream stdout that --max-output truncated ("cut").
 * flockstep cannot know in advance whether the command needs that file, and simply omitting it
 * could go unnoticed in a shell pipeline or wildcard. Instead, `stdout` is a link to a dummy file
 * (the placeholder), and the attempt fails if that file's access time shows that it was read.
 *
 * The placeholder is on local storage, because shared file systems update access times late or
 * never.
 */
import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cachedStatus } from '../../host/fs/file-stamp.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

const REMEDY_FOR_CUT =
  'repeat the earlier step with --rerun changed and a higher --max-output, ' +
  'or make its command write to {out}';

/**
 * Padded to a multiple of the page size, which forces `wc -c` to read the file. For other sizes it
 * only calls stat, which would go undetected.
 */
const PLACEHOLDER = '[flockstep: output truncated by --max-output]\n'.padEnd(65_536);

/**
 * Recognizes a link to a placeholder. `mv` or `cp -r` may put the link into {out}, where the next
 * step must also treat it as truncated output.
 */
export const isPlaceholder = (target: string): boolean =>
  /\/flockstep-cut-\w+\/stdout$/.test(target);

/**
 * The placeholder directories that still exist. Any that an abandoned attempt leaves behind are
 * removed when the process exits.
 */
const directories = new Set<string>();

const remove = (directory: string): void => {
  rmSync(directory, { recursive: true, force: true });
  directories.delete(directory);
  if (directories.size === 0) process.off('exit', removeAll);
};

const removeAll = (): void => directories.forEach(remove);

/**
 * Resets the access time to zero. Even on a relatime mount, a read updates an access time that is
 * older than the modification time (mount(8)).
 */
const markUnread = (path: string): void => utimesSync(path, 0, new Date());

const placeholderIn = (directory: string): string => join(directory, 'stdout');

/**
 * Creates a placeholder and returns its directory. Null if `parent` is not writable or does not
 * track access times.
 */
const createPlaceholder = (parent: string): string | null => {
  let directory: string | null = null;
  try {
    directory = mkdtempSync(join(parent, 'flockstep-cut-'));
    if (directories.size === 0) process.on('exit', removeAll);
    directories.add(directory);
    const path = placeholderIn(directory);
    writeFileSync(path, PLACEHOLDER);
    markUnread(path);
    readFileSync(path);
    const recordsReads = statSync(path).atimeMs !== 0;
    markUnread(path);
    if (recordsReads) return directory;
  } catch (error) {
    // The caller tries another directory, or fails the item.
    ignoreFailure(error);
  }
  if (directory !== null) remove(directory);
  return null;
};

/** The truncated streams of one attempt. They share a placeholder. */
export class CutStreams {
  private directory: string | null = null;
  private firstLabel = '';
  private count = 0;
  private wasRead = false;

  /** The failure message, which names the first truncated stream and counts the others. */
  get cause(): string {
    const others = this.count > 1 ? `, like ${this.count - 1} more` : '';
    return `${this.firstLabel} is cut${others} (${REMEDY_FOR_CUT})`;
  }

  /**
   * Registers a truncated stream, and returns the path of the placeholder that its `stdout` should
   * link to. Null if this host cannot detect reads.
   */
  add(label: string): string | null {
    this.firstLabel ||= label;
    this.count += 1;
    this.directory ??= createPlaceholder('/dev/shm') ?? createPlaceholder(tmpdir());
    return this.directory === null ? null : placeholderIn(this.directory);
  }

  /** Returns a failure reason if the placeholder may have been read, otherwise null. */
  checkForRead(): string | null {
    if (this.directory !== null)
      this.wasRead = cachedStatus(placeholderIn(this.directory))?.atimeNs !== 0n;
    return this.wasRead ? this.cause : null;
  }

  /** Like `checkForRead`, and removes the placeholder. */
  end(): string | null {
    const cause = this.checkForRead();
    if (this.directory !== null) remove(this.directory);
    this.directory = null;
    return cause;
  }
}
