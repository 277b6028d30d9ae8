/**
 * A content-addressed store: each file's name is derived from its digest.
 *
 * Guarantee: a file appears under its name atomically, with its data synced and its digest
 * verified. The name is durable after the next sync of `directories`. Several processes may store
 * the same content concurrently. An existing file with the wrong content is replaced.
 */
import { FlockstepError, type DeclaredDetails } from '../../base/errors/errors.ts';
import type {
  Attributes,
  ContentFacts,
  ContentRefusal,
  FilePath,
  OutputFiles,
} from '../../base/ports/output-files.ts';
import { OWN_NAME_TIMEOUT_MS } from '../../base/records/limits.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { type Directories } from './directories.ts';
import { isFailedSync } from './stage-errors.ts';
import { parentOf } from '../../base/strings/paths.ts';
import type { ContentName } from '../../base/records/result.ts';

/**
 * The state of a name in the store. 'durable' means that the right content is on the disk.
 * 'unreliable' means that the name is taken by a file whose data is wrong, or may not be on the
 * disk.
 */
type StoredFileState = 'durable' | 'absent' | 'unreliable';

export class ContentStore {
  readonly #files: OutputFiles;
  readonly #directories: Directories;
  /** Stored files whose fsync has failed, until they are replaced. */
  readonly #syncFailed = new Set<string>();

  constructor(files: OutputFiles, directories: Directories) {
    this.#files = files;
    this.#directories = directories;
  }

  /**
   * Links or copies `source`, which must already be synced, to `target`. If the caller has already
   * hashed `source` and it is unchanged, passing `known` avoids reading it again.
   */
  async place(
    source: FilePath,
    target: string,
    content: ContentName,
    known: ContentFacts | null = null,
  ): Promise<void> {
    await this.#directories.make(parentOf(target));
    // If the source can be linked directly, skip the existence check: the link fails if the name is
    // taken.
    let found =
      known?.links === 1 ? 'absent' : await this.#checkExisting(source, target, content, 0);
    if (found === 'absent') {
      found = (await this.#add(source, target, content, known))
        ? await this.#awaitVisible(target, content)
        : await this.#checkExisting(source, target, content, VISIBILITY_TIMEOUT_MS);
    }
    if (found === 'unreliable') {
      await this.#files.replace(await this.#copy(source, target, content), target);
      this.#syncFailed.delete(target);
      found = await this.#awaitVisible(target, content);
    }
    if (found !== 'durable')
      throw new FlockstepError(
        'E_STORE',
        `${this.#files.hostPath(target)} was just written, but cannot be read back, ` +
          'so the file system may be faulty (`flockstep doctor` can test it)',
      );
    this.#directories.noteName(target);
  }

  /**
   * Checks whether `target` already holds the content, waiting up to `timeoutMs` for it to become
   * visible. If it does, the file is prepared for reuse:
   *
   * - It gets the timestamp of `source`, so that a scratch file system does not purge it as old.
   * - It is synced, because its writer may not have done so. Releases with storage format 2 did not
   *   sync the long output of failed commands.
   */
  async #checkExisting(
    source: FilePath,
    target: string,
    content: ContentName,
    timeoutMs: number,
  ): Promise<StoredFileState> {
    // Refresh the client's cache of directory entries. Otherwise a file that `gc` removed could
    // still appear to exist, if a hard link in an export keeps its inode alive.
    await this.#files.renewNames?.(parentOf(target));
    let storedAttributes: Attributes | undefined;
    const found = await this.#verify(
      target,
      content,
      timeoutMs,
      (seen) => (storedAttributes = seen),
    );
    if (found !== 'durable') return found;
    if (storedAttributes !== undefined)
      await this.#files.renewTime?.(target, storedAttributes, source);
    try {
      if (!this.#syncFailed.has(target)) await this.#files.syncFile(target, { hashes: false });
    } catch (error) {
      if (!isFailedSync(error)) throw error;
      this.#syncFailed.add(target);
    }
    return this.#syncFailed.has(target) ? 'unreliable' : 'durable';
  }

  /**
   * Waits for a file that this process just created. Some clients briefly keep reporting it as
   * absent.
   */
  async #awaitVisible(target: string, content: ContentName): Promise<StoredFileState> {
    return (await this.#files.exists(target))
      ? 'durable'
      : this.#verify(target, content, OWN_NAME_TIMEOUT_MS);
  }

  async #verify(
    target: string,
    content: ContentName,
    timeoutMs: number,
    onAttributes?: (attributes: Attributes) => void,
  ): Promise<StoredFileState> {
    const found = await this.#files.hash(target, content.bytes, timeoutMs, onAttributes);
    if (found.kind === 'absent') return 'absent';
    if (found.kind === 'content' && found.sha256 === content.sha256) return 'durable';
    if (found.kind === 'content' || found.kind === 'too-large') return 'unreliable';
    if (found.kind === 'unreadable') throw this.#unreadableError(target, found);
    throw new FlockstepError(
      'E_RECORD',
      `cannot store a file in the output directory, because ${this.#files.hostPath(target)} ` +
        `${found.text}; move it away, then run the job again`,
    );
  }

  /**
   * Links or copies `source` to `target`. Returns false if another process stored the content
   * first, after which `source` may be gone.
   */
  async #add(
    source: FilePath,
    target: string,
    content: ContentName,
    known: ContentFacts | null,
  ): Promise<boolean> {
    const found = known ?? (await this.#files.hash(source, content.bytes, OWN_NAME_TIMEOUT_MS));
    if (found.kind === 'unreadable') throw this.#unreadableError(String(source), found);
    const isStored =
      found.kind === 'absent' &&
      (await this.#verify(target, content, VISIBILITY_TIMEOUT_MS)) !== 'absent';
    if (isStored) return false;
    if (found.kind !== 'content' || found.sha256 !== content.sha256)
      throw this.#badSourceError(source, found.kind === 'content' ? 'changed' : found.kind);
    // A file with other hard links is copied, because it could be changed through them.
    const outcome = found.links === 1 ? await this.#files.link(source, target) : 'refused';
    if (outcome !== 'refused') return outcome === 'linked';
    const copy = await this.#copy(source, target, content);
    try {
      await this.#files.replace(copy, target);
      return true;
    } catch (error) {
      ignoreFailure(error);
      if (!(await this.#files.exists(target))) throw error;
      return false;
    }
  }

  async #copy(source: FilePath, target: string, content: ContentName): Promise<string> {
    const copy = await this.#files.copyTemporary(parentOf(target), source, content);
    if (copy === null) throw this.#badSourceError(source, 'changed');
    return copy;
  }

  /**
   * Builds the error for an unreadable file. The cause may be this host's user or credentials
   * rather than the file, so the error is E_STORE, a storage failure on this master, instead of a
   * report of damaged data.
   */
  #unreadableError(target: string, { text, errno }: ContentRefusal): FlockstepError {
    const path = this.#files.hostPath(target);
    return new FlockstepError('E_STORE', `${path} ${text}`, { details: { path, errno } });
  }

  #badSourceError(source: FilePath, state: string): FlockstepError {
    const path = this.#files.hostPath(String(source));
    return new FlockstepError(
      'E_RECORD',
      `${path}: an output file waiting to be stored is ${state}`,
      {
        details: { isOfCommand: true } satisfies DeclaredDetails,
      },
    );
  }
}
