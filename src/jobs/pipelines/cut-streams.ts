/**
 * Keeps a command from using a standard output that --max-output has cut. Only the command knows
 * whether it needs that file, and a pipe or a wildcard would hide a missing one. So `stdout` is a link
 * to a placeholder, and the attempt fails if the placeholder's access time shows a read.
 *
 * Placeholders lie on this host, because shared file systems record reads late or never.
 */
import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cachedStatus } from '../../host/fs/file-stamp.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

export const REMEDY_FOR_CUT =
  'run the step that printed it again with --rerun changed and a higher --max-output, or let it write into {out}';

/** `wc -c` reads a file only if its size is a multiple of the page size. */
const PLACEHOLDER = '[flockstep: --max-output has cut this output]\n'.padEnd(65_536);

/** `mv` and `cp -r` pass the link on to {out}, where it stands for a cut stream in the next step too. */
export const isPlaceholder = (target: string): boolean =>
  /\/flockstep-cut-\w+\/stdout$/.test(target);

/** The directories of abandoned attempts stay until the process exits. */
const directories = new Set<string>();

const remove = (directory: string): void => {
  rmSync(directory, { recursive: true, force: true });
  directories.delete(directory);
  if (directories.size === 0) process.off('exit', removeAll);
};

const removeAll = (): void => directories.forEach(remove);

/** Even with relatime, a read updates an access time that is older than the file (mount(8)). */
const markUnread = (path: string): void => utimesSync(path, 0, new Date());

const placeholderIn = (directory: string): string => join(directory, 'stdout');

/** Returns the directory of a new placeholder, or null unless `parent` takes one and records reads. */
const makePlaceholder = (parent: string): string | null => {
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
    // The caller tries another place, or refuses the item.
    ignoreFailure(error);
  }
  if (directory !== null) remove(directory);
  return null;
};

/** The cut streams of one attempt. They share a placeholder. */
export class CutStreams {
  private directory: string | null = null;
  private first = '';
  private count = 0;
  private wasRead = false;

  get cause(): string {
    const others = this.count > 1 ? `, like ${this.count - 1} more` : '';
    return `${this.first} is cut${others} (${REMEDY_FOR_CUT})`;
  }

  /** Returns the target for the link, or null if this host cannot notice a read. */
  add(label: string): string | null {
    this.first ||= label;
    this.count += 1;
    this.directory ??= makePlaceholder('/dev/shm') ?? makePlaceholder(tmpdir());
    return this.directory === null ? null : placeholderIn(this.directory);
  }

  /** Returns the cause of a failure unless the placeholder has certainly not been read. */
  findRead(): string | null {
    if (this.directory !== null)
      this.wasRead = cachedStatus(placeholderIn(this.directory))?.atimeNs !== 0n;
    return this.wasRead ? this.cause : null;
  }

  /** Like `findRead`, and removes the placeholder. */
  end(): string | null {
    const cause = this.findRead();
    if (this.directory !== null) remove(this.directory);
    this.directory = null;
    return cause;
  }
}
