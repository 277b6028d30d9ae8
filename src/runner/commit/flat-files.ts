/**
 * Copies stored files into a flat output directory such as `corpus/`, for tools that expect one.
 * They are not hard-linked, because a tool that rewrites its input would then corrupt the stored
 * file.
 *
 * Guarantee: each file appears atomically, and is durable when the call resolves. The call is
 * idempotent.
 */
import type { OutputFiles } from '../../base/ports/output-files.ts';
import type { ExposedFile } from '../../base/ports/results.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { Directories } from './directories.ts';
import { parentOf } from '../../base/strings/paths.ts';

export class FlatFiles {
  readonly #files: OutputFiles;
  readonly #directories: Directories;

  constructor(files: OutputFiles) {
    this.#files = files;
    this.#directories = new Directories(files);
  }

  /**
   * Copies each file from `files/` into its `folder`, unless it is already there. A file whose
   * content is missing from `files/` is skipped.
   */
  async expose(exposed: readonly ExposedFile[]): Promise<void> {
    await Promise.all(exposed.map((file) => this.#place(file)));
    await this.#directories.sync();
  }

  async #place(file: ExposedFile): Promise<void> {
    const source = outputLayout.file(file.sha256);
    const target = `${file.folder}/${file.name ?? file.sha256}`;
    await this.#directories.make(file.folder);
    if (!(await this.#files.exists(target))) {
      // Create the temporary copy next to the source, because a tool may read every file in the
      // flat directory.
      const makeCopy = (): Promise<string | null> =>
        this.#files.copyTemporary(parentOf(source), source, file);
      let copy = await makeCopy();
      // If the copy failed, another master may have stored the content so recently that this client
      // cannot see it yet. Wait for it, and try again.
      const found = copy ?? (await this.#files.hash(source, file.bytes, VISIBILITY_TIMEOUT_MS));
      if (typeof found === 'object' && found.kind === 'content') copy = await makeCopy();
      if (copy !== null) await this.#files.replace(copy, target);
    }
    this.#directories.noteName(target);
  }
}
