/**
 * Collects and measures the children of an exploration, in a scratch directory on this host
 * (implements base/ports/children.ts).
 *
 * The children of one executor run form a batch, whose directory is the executor's {out}. The
 * executor may list the coverage features of child NAME in NAME.features, and those of its input in
 * .features. The children are then moved to a workspace (workspace.ts) to be measured.
 */
import { chmodSync, rmSync, statSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { basename } from 'node:path';
import { copyInput } from '../../fs/input-calls.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import { walkTree, type WalkEntry } from '../../fs/walk.ts';
import type {
  Batch,
  ChildrenPort,
  CopiedInput,
  IsKnown,
  LocalFile,
  SanitizerCrashes,
  MeasurementFailure,
} from '../../../base/ports/children.ts';
import type { Assignment } from '../../../base/ports/workers.ts';
import type { ExploreOptions } from '../../../runner/findings/options.ts';
import { invariant } from '../../../base/errors/assert.ts';
import { errnoOf, isFlockstepError, storeErrorWithAdvice } from '../../../base/errors/errors.ts';
import { OUTPUT_FILES_MAX } from '../../../base/records/limits.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { printable } from '../../../base/strings/words.ts';
import { killMarked } from '../../process/process-group.ts';
import { createPrivateDirectory } from '../../workers/host-resources.ts';
import { configureEngine, warnAboutSymccVariables } from './engines.ts';
import { TargetChecks } from './target-checks.ts';
import { Workspace, type Source, type WorkspaceOptions } from './workspace.ts';
import { ignoreFailure, isProgrammingError } from '../../../base/errors/expected-failures.ts';
import { Scratch } from './scratch.ts';

const FEATURES = '.features';

export interface LocalChildrenOptions {
  readonly explore: ExploreOptions;
  /** The number of words in the command as the user typed it. */
  readonly words: number;
  /** Files larger than this are skipped. */
  readonly bytesMax: number;
  readonly warn: (text: string) => void;
}

export class LocalChildren implements ChildrenPort {
  readonly #options: LocalChildrenOptions;
  readonly #scratch = new Scratch();
  /** The workspaces in use, by batch name. */
  readonly #busy = new Map<string, Workspace>();
  readonly #idle: Workspace[] = [];
  /** The original input of each batch. The executor receives a copy, which it may modify. */
  readonly #originals = new Map<string, string>();
  readonly #workspaceOptions: WorkspaceOptions;
  #workspaceCount = 0;
  #isAborted = false;

  constructor(options: LocalChildrenOptions) {
    this.#options = options;
    const { coverage, extension, readsStdin } = options.explore;
    const checks = new TargetChecks(options.warn, extension !== undefined || readsStdin);
    const mark = randomBytes(16).toString('hex');
    this.#workspaceOptions = { coverage, bytesMax: options.bytesMax, mark, checks };
    warnAboutSymccVariables(options.explore, options.warn);
  }

  outOf(batch: string): string {
    return `${this.#scratch.path}/${batch}`;
  }

  /**
   * Copies the input for the executor. The copy has its own directory, because a program may write
   * other files next to it.
   */
  async copyInput(batch: string, path: string): Promise<CopiedInput> {
    const { extension } = this.#options.explore;
    const directory = `${this.outOf(batch)}.input`;
    const copy = `${directory}/${extension === undefined ? basename(path) : `input.${extension}`}`;
    createPrivateDirectory(directory);
    const target = bytesOfText(copy);
    try {
      rmSync(target, { force: true });
      await copyInput(bytesOfText(path), target);
      chmodSync(target, statSync(target).mode | 0o600);
    } catch (error) {
      const errno = errnoOf(error);
      // The item may be a directory, which is passed on without copying. The copy only serves to
      // protect the job's stored files from the executor, and those are never directories.
      if (errno === 'EISDIR') return {};
      if (errno === 'ENOENT' || errno === 'EACCES')
        return { refusal: `not run: ${printable(path)} cannot be read (${errno})` };
      const advice = "the problem may be this host's temporary directory (TMPDIR)";
      throw storeErrorWithAdvice('copy an input to', copy, error, advice);
    }
    this.#originals.set(batch, path);
    return { copy };
  }

  /** Creates the batch's {out} directory, and adapts the executor's command to its engine. */
  equip(batch: string, worker: number, assignment: Assignment): Assignment {
    const out = this.outOf(batch);
    createPrivateDirectory(out);
    const pruningMap = `${this.#scratch.path}/pruning-${worker}`;
    return configureEngine(assignment, { ...this.#options, out, pruningMap });
  }

  /**
   * Measures the children that the executor wrote to {out}, together with its `input` if that is
   * given. Children whose digest satisfies `isKnown` are skipped.
   */
  async collect(
    batch: string,
    input: LocalFile | null,
    isKnown: IsKnown,
  ): Promise<Batch | MeasurementFailure> {
    const out = this.outOf(batch);
    let entries: WalkEntry[] | null;
    try {
      entries = await walkTree(out, { entriesMax: OUTPUT_FILES_MAX });
    } catch (error) {
      if (!isFlockstepError(error) || isProgrammingError(error)) throw error;
      return { failed: `{out} cannot be listed: ${error.message}` };
    }
    if (entries === null) return { failed: `left more than ${OUTPUT_FILES_MAX} files in {out}` };
    const files = new Map(
      entries
        .filter(({ kind }) => kind === 'file')
        .map(({ name, path }) => [name, path ?? `${out}/${name}`]),
    );
    const children = [...files]
      .filter(([name]) => !name.endsWith(FEATURES))
      .map(([name, path]): Source => ({
        name,
        path,
        role: 'child',
        list: files.get(name + FEATURES),
      }));
    const path = this.#originals.get(batch) ?? input?.path ?? '';
    const inputSources: Source[] =
      input === null ? [] : [{ ...input, path, role: 'input', list: files.get(FEATURES) }];
    return this.#measure(batch, [...inputSources, ...children], isKnown);
  }

  /** Measures files that did not come from the executor, such as those imported from a fuzzer. */
  measure(
    batch: string,
    files: readonly LocalFile[],
    isKnown: IsKnown,
  ): Promise<Batch | MeasurementFailure> {
    const sources = files.map((file): Source => ({ ...file, role: 'outside' }));
    return this.#measure(batch, sources, isKnown);
  }

  async #measure(
    batch: string,
    sources: readonly Source[],
    isKnown: IsKnown,
  ): Promise<Batch | MeasurementFailure> {
    const workspace = this.#idle.pop() ?? this.#newWorkspace();
    this.#busy.set(batch, workspace);
    if (this.#isAborted) await workspace.stop();
    const measured = await workspace.measure(sources, isKnown);
    return 'failed' in measured ? { ...measured, isOfHost: true } : measured;
  }

  async sanitize(
    batch: string,
    files: readonly LocalFile[],
  ): Promise<SanitizerCrashes | MeasurementFailure> {
    const workspace = this.#busy.get(batch);
    invariant(workspace !== undefined, 'a batch is measured before the sanitizer build sees it');
    const found = await workspace.sanitize(files);
    return 'failed' in found ? { ...found, isOfHost: true } : found;
  }

  #newWorkspace(): Workspace {
    return new Workspace(
      `${this.#scratch.path}/workspace-${++this.#workspaceCount}`,
      this.#workspaceOptions,
    );
  }

  async remove(batch: string): Promise<void> {
    const workspace = this.#busy.get(batch);
    // If a removal fails, `close` removes the directory together with its parent.
    await removeGradually(this.outOf(batch)).catch(ignoreFailure);
    if (this.#originals.delete(batch))
      await removeGradually(`${this.outOf(batch)}.input`).catch(ignoreFailure);
    if (workspace === undefined) return;
    if (await workspace.clear()) this.#idle.push(workspace);
    else await workspace.remove().catch(ignoreFailure);
    this.#busy.delete(batch);
  }

  /** Stops the measurement of one batch. Without `batch`, stops all current and future ones. */
  abort(batch?: string): void {
    void (batch === undefined ? this.#stopAll() : this.#busy.get(batch)?.stop());
  }

  async #stopAll(): Promise<void> {
    this.#isAborted = true;
    await Promise.all([...this.#busy.values(), ...this.#idle].map((each) => each.stop()));
  }

  async close(): Promise<void> {
    await this.#stopAll();
    killMarked(this.#workspaceOptions.mark);
    await this.#scratch.remove();
  }
}
