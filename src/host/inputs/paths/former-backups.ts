/**
 * Protects the permanent backups of the paths that an item no longer declares. Its command may still
 * remove their directory, so they are held like those of a declared path (earlier-backups.ts).
 *
 * One note per item and path says where the item has backups. Notes are best-effort.
 */
import { hash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { relative, resolve } from 'node:path';
import { groupBy } from '../../../base/records/collections.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import { backupNameOf } from '../../../base/strings/yours.ts';
import { DIRECTORY_MODE, FILE_MODE } from '../../fs/modes.ts';
import { listEntryNames } from '../../fs/listing.ts';
import type { SavedPaths } from '../saved-paths.ts';
import type { EarlierBackups } from './earlier-backups.ts';
import { linkAside } from './saved-files.ts';
import { makeDirectories } from '../../process/make-directories.ts';
import { unlessUnreachable } from '../../fs/presence.ts';

const DIGEST_DIGITS = 16;

const digestOf = (text: string): string =>
  hash('sha256', bytesOfText(text)).slice(0, DIGEST_DIGITS);

export class FormerBackups {
  /** The directory that holds the notes. */
  private readonly directory: string;
  private readonly saved: SavedPaths;
  private readonly backups: EarlierBackups;
  /** The names of the notes, by the digest of their item's name. They are listed only once. */
  private listing: Promise<Map<string, string[]>> | undefined;

  constructor(directory: string, saved: SavedPaths, backups: EarlierBackups) {
    this.directory = directory;
    this.saved = saved;
    this.backups = backups;
  }

  /** Notes that the item has backups next to `path`, if it does. Call this after an attempt. */
  async note(itemName: string, path: string): Promise<void> {
    if ((await this.backups.current(path)).length === 0) return;
    const content = relative(this.directory, path);
    const [listing, key] = [await this.list(), digestOf(itemName)];
    const [known, name] = [listing.get(key) ?? [], key + digestOf(content)];
    if (known.includes(name)) return;
    listing.set(key, [...known, name]);
    await makeDirectories(this.directory, DIRECTORY_MODE);
    await writeFile(`${this.directory}/${name}`, bytesOfText(content), { mode: FILE_MODE });
  }

  /**
   * Holds the item's backups that lie outside its `declared` paths, and resolves to a function that
   * restores any that are missing. Throws file system errors.
   */
  async hold(
    itemName: string,
    declared: readonly string[],
    warn: (text: string) => void,
  ): Promise<() => Promise<void>> {
    const held: string[] = [];
    for (const name of (await this.list()).get(digestOf(itemName)) ?? []) {
      const note = `${this.directory}/${name}`;
      const content = (await unlessUnreachable(note, () => readFile(note).then(textOfBytes))) ?? '';
      const absolute = resolve(this.directory, content);
      if (content === '' || declared.some((each) => isAtOrBelow(absolute, resolve(each)))) continue;
      const path = relative('.', absolute);
      const names = await this.backups.current(path);
      if (names.length === 0) continue;
      // Another item may declare the path now, so these links are held under another name.
      const key = backupNameOf(path, 1);
      await this.saved.hold(key, () => linkAside(key, names), warn);
      held.push(key);
    }
    return async () => {
      for (const key of held) await this.saved.finalize(key, warn);
    };
  }

  private list(): Promise<Map<string, string[]>> {
    const { directory } = this;
    return (this.listing ??= unlessUnreachable(directory, () => listEntryNames(directory)).then(
      (names) => new Map(groupBy(names ?? [], (name) => name.slice(0, DIGEST_DIGITS))),
      (error: unknown) => {
        this.listing = undefined;
        throw error;
      },
    ));
  }
}
