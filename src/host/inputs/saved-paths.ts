/**
 * Tracks which `--makes` paths have temporary backups of the user's files (paths/saved-files.ts),
 * with one note file per path. An attempt normally finalizes its backups when it ends, by either
 * discarding them or making them permanent. If its master is killed and no later attempt uses the
 * path, the notes let the job find and finalize those backups when it ends.
 */
import { hash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { relative, resolve } from 'node:path';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { bytesOfText, escapeRawBytes, textOfBytes } from '../../base/strings/bytes.ts';
import { printable } from '../../base/strings/words.ts';
import { DIRECTORY_MODE, FILE_MODE, unlinkQuietly } from '../fs/durable.ts';
import { freshStatusAsync } from '../fs/file-stamp.ts';
import { listEntries } from '../fs/listing.ts';
import { finalizeBackups } from './paths/saved-files.ts';

export class SavedPaths {
  /** The directory that holds the notes. */
  private readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Adds a note for a path. A failure is ignored, because a missing note loses no data. */
  async add(path: string): Promise<void> {
    await mkdir(this.directory, { recursive: true, mode: DIRECTORY_MODE })
      .then(() => writeFile(this.notePathOf(path), this.noteContentOf(path), { mode: FILE_MODE }))
      .catch(ignoreFailure);
  }

  remove(path: string): Promise<void> {
    return unlinkQuietly(this.notePathOf(path));
  }

  /** Finalizes all remaining backups. Call this only while no command is running. */
  async finalizeAll(warn: (text: string) => void): Promise<void> {
    if ((await freshStatusAsync(this.directory)) === null) return;
    for (const { bytes } of await listEntries(this.directory).catch(onFailure([]))) {
      const note = `${this.directory}/${bytes.toString()}`;
      const name = await readFile(note).then(textOfBytes, onFailure(null));
      if (name)
        await finalizeBackups(relative('.', resolve(this.directory, name)), (text) =>
          warn(printable(escapeRawBytes(text))),
        );
      if (name !== null) await unlinkQuietly(note);
    }
  }

  /**
   * Returns the content of a path's note: the path relative to the directory of notes, so that it
   * stays valid when the project moves.
   */
  private noteContentOf(path: string): Buffer {
    return bytesOfText(relative(this.directory, path));
  }

  private notePathOf(path: string): string {
    return `${this.directory}/${hash('sha256', this.noteContentOf(path)).slice(0, 32)}`;
  }
}
