/**
 * Backs up files that Python calls wrote and the user has since edited, before new calls can
 * overwrite them.
 *
 * There is no way to know which files a call will write, so the edited outputs of other calls are
 * backed up too. Once all calls have finished, each backup is deleted or retained by the same rules
 * as for a command's `--makes` paths.
 */
import { resolve } from 'node:path';
import { SerialQueue } from '../../base/async/queues.ts';
import { identityIn, PYTHON_DIRECTORY } from '../../base/records/items/python-call.ts';
import { BACKUP_BYTES_MAX } from '../../host/inputs/paths/old-output.ts';
import { EarlierBackups } from '../../host/inputs/paths/earlier-backups.ts';
import { copyAside, linkAside } from '../../host/inputs/paths/saved-files.ts';
import { readTree, realPathOrNull } from '../../host/inputs/paths/trees.ts';
import { SavedPaths } from '../../host/inputs/saved-paths.ts';
import type { EditedOutput, PythonFiles } from '../../jobs/reader/states/python-files.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { printable } from '../../base/strings/words.ts';
import { printWarning } from '../terminal/output.ts';

const warn = (text: string): void => printWarning(printable(escapeRawBytes(text)));

export class EditedOutputs {
  private readonly saved: SavedPaths;
  private readonly files: PythonFiles;
  private readonly queue = new SerialQueue();
  /**
   * The edited files that have no backup yet. Null if `saveBefore` must search for edited files
   * again.
   */
  private unsaved: readonly EditedOutput[] | null = null;
  /** The paths of the edited files that the last search found. */
  private found = new Set<string>();
  /** The item keys of the calls that may have run since the last search for edited files. */
  private readonly started: string[] = [];
  /**
   * The total size of the backups of files that were not written by the calls about to run. It is
   * limited to BACKUP_BYTES_MAX.
   */
  private otherBytes = 0;

  constructor(output: string, files: PythonFiles) {
    this.saved = new SavedPaths(resolve(output, PYTHON_DIRECTORY, 'saved'));
    this.files = files;
  }

  /** Resolves to the paths of the edited files. */
  find(): Promise<ReadonlySet<string>> {
    return this.queue.run(async () => {
      this.unsaved ??= await this.findEdited();
      return this.found;
    });
  }

  /**
   * Backs up edited files, and must complete before `items` may run. Files that these calls wrote
   * earlier are always backed up; those of other calls only up to a total of BACKUP_BYTES_MAX. If a
   * backup fails, rejects with an error that names the file.
   */
  saveBefore(items: readonly string[]): Promise<void> {
    return this.queue.run(async () => {
      const edited = this.unsaved ?? (await this.findEdited());
      for (const item of items) this.started.push(item);
      const identities = new Set(items.map(identityIn));
      const deferred: EditedOutput[] = [];
      this.unsaved = edited;
      for (const file of edited) {
        const isWrittenByTheseCalls = file.writers.some((identity) => identities.has(identity));
        const fits = !isWrittenByTheseCalls && this.otherBytes + file.bytes <= BACKUP_BYTES_MAX;
        if (fits) this.otherBytes += file.bytes;
        if (isWrittenByTheseCalls || fits) await this.save(file.path);
        else deferred.push(file);
      }
      this.unsaved = deferred;
    });
  }

  /**
   * Deletes or retains the backups, if any may have been made. Call this whenever there are no
   * unfinished calls.
   */
  async noteIdle(): Promise<void> {
    if (this.unsaved !== null) await this.settle();
  }

  /** Deletes or retains the backups. Must not be called while any call is running. */
  settle(): Promise<void> {
    return this.queue.run(async () => {
      this.unsaved = null;
      this.otherBytes = 0;
      await this.saved.finalizeAll(printWarning);
    });
  }

  /** Finds the edited files, and protects the backups that earlier runs have kept. */
  private async findEdited(): Promise<readonly EditedOutput[]> {
    const { paths, edited } = await this.files.writtenFiles(this.started.splice(0));
    const backups = new EarlierBackups();
    for (const path of paths) {
      const names = await backups.listed(path);
      if (names.length > 0) await this.saved.hold(path, () => linkAside(path, names), warn);
    }
    this.found = new Set(edited.map(({ path }) => path));
    return edited;
  }

  private async save(path: string): Promise<void> {
    const tree = await readTree((await realPathOrNull(path)) ?? path);
    await this.saved.hold(path, () => copyAside({ path }, tree, ['.']), warn);
  }
}
