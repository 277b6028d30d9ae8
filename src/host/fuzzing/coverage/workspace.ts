/**
 * A local directory in which the coverage of successive batches of files is measured. It contains:
 *
 * - `inputs/`: the files to measure, renamed to numbers so that tools never see a name chosen by
 *   the executor.
 * - `again/`: the files that are measured a second time.
 * - `crashes/`: reruns of crashing inputs, and their reports.
 * - `sanitized/`: runs of the sanitizer build on inputs that did not crash the coverage build, and
 *   their reports.
 *
 * A workspace is reused, because creating and removing directories costs more than measuring a
 * small batch.
 */
import { constants, copyFileSync, readFileSync, renameSync, unlinkSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { hashFile, hashSmallFile } from '../../fs/content.ts';
import { yieldIfDue } from '../../fs/listing.ts';
import { QUICK_REMOVAL_BYTES_MAX, removeGradually } from '../../fs/remove-gradually.ts';
import type {
  Batch,
  IsKnown,
  LocalFile,
  MeasuredFile,
  SanitizerCrashes,
  MeasurementFailure,
} from '../../../base/ports/children.ts';
import { parseFeatures } from '../../../runner/findings/features.ts';
import type { Measurement } from '../../../base/ports/exploration.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { errnoOf, NO_SPACE_ERRNOS, storeError } from '../../../base/errors/errors.ts';
import { BatchExaminer } from '../crashes/batch.ts';
import { createPrivateDirectory } from '../../workers/host-resources.ts';
import { harnessOf } from './harness.ts';
import { fitsBatch, Showmap } from './showmap.ts';
import type { MeasureAgain, TargetChecks } from './target-checks.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';

export interface Source extends Omit<LocalFile, 'path'> {
  readonly path: string | Buffer;
  /**
   * 'child' is a file that the executor generated, 'input' is the file that it ran on, and
   * 'outside' is any other, such as an import from a fuzzer. A child is moved into the workspace.
   * The others are copied, because they may change or be on another disk.
   */
  readonly role: 'child' | 'input' | 'outside';
  /** The path of the file in which the executor listed this file's coverage features. */
  readonly list?: string | Buffer | undefined;
}

export interface WorkspaceOptions {
  /** The coverage build. If null, the executor reports coverage features itself. */
  readonly coverage: CoverageBuild | null;
  /** Files larger than this are skipped. */
  readonly bytesMax: number;
  /**
   * A tag added to the environment of the coverage build's processes, so that leftover ones can be
   * found and killed.
   */
  readonly mark: string;
  readonly checks?: TargetChecks;
}

/**
 * Moves or copies a file into the workspace. Returns false if it cannot be read. Throws if the disk
 * is full, since that is not a problem with the file.
 */
const transfer = async ({ role, path }: Source, target: string): Promise<boolean> => {
  try {
    if (role === 'child') renameSync(path, target);
    // Without COPYFILE_EXCL, Node truncates the new file, and ext4 then writes it to the disk at
    // once.
    else await copyFile(path, target, constants.COPYFILE_EXCL);
    return true;
  } catch (error) {
    ignoreFailure(error);
    if (NO_SPACE_ERRNOS.has(errnoOf(error) ?? '')) throw storeError('write', target, error);
    return false;
  }
};

const readListedFeatures = (list: Source['list']): Measurement => {
  const text = list === undefined ? null : unlessFailing(() => readFileSync(list, 'latin1'));
  return text === null ? { features: null } : parseFeatures(text);
};

const isHang = (measurement?: Measurement): boolean => measurement?.finding?.kind === 'hang';

export class Workspace {
  readonly #directory: string;
  readonly #options: WorkspaceOptions;
  readonly #showmap: Showmap | null;
  /** Diagnoses the inputs that crash. Null without a coverage build. */
  readonly #crashExaminer: BatchExaminer | null;
  /** Runs the sanitizer build on inputs that did not crash. Null without a coverage build. */
  readonly #sanitizerExaminer: BatchExaminer | null;
  /** The files in `inputs/`, indexed by their number. */
  #files: MeasuredFile[] = [];
  /**
   * False if `inputs/` may contain untracked files. The workspace then cannot be reused, because a
   * later batch would measure them too.
   */
  #isTidy = true;
  #isStopped = false;

  constructor(directory: string, options: WorkspaceOptions) {
    const { coverage, mark, checks } = options;
    this.#directory = directory;
    this.#options = options;
    this.#showmap = coverage === null ? null : new Showmap(coverage, directory, mark);
    const onRefusal = (why: string): void => checks?.noteSanitizerRefusal(why);
    this.#crashExaminer =
      coverage && new BatchExaminer(coverage, `${directory}/crashes`, mark, onRefusal);
    this.#sanitizerExaminer =
      coverage && new BatchExaminer(coverage, `${directory}/sanitized`, mark);
  }

  /** Measures one batch of files. Call `clear` before measuring the next. */
  async measure(sources: readonly Source[], isKnown: IsKnown): Promise<Batch | MeasurementFailure> {
    this.#isTidy = false;
    // Recreate the directory for each batch, because a cleaner of old temporary files may have
    // removed it.
    createPrivateDirectory(`${this.#directory}/inputs`);
    const skipped = await this.#fillInputs(sources, isKnown);
    const failure = this.#showmap && (await this.#run(this.#showmap));
    if (failure !== null) return failure;
    this.#isTidy = true;
    return { files: this.#files, skipped };
  }

  async #run(showmap: Showmap): Promise<MeasurementFailure | null> {
    const failure =
      (await this.#runBatch(showmap)) ??
      (await this.#measureEmptyAndLarge(showmap)) ??
      (await showmap.checkMemory(this.#files)) ??
      (await showmap.checkStatuses(this.#files));
    if (failure !== null) return failure;
    await this.#checkTarget(showmap);
    return this.#crashExaminer?.examine(this.#files) ?? null;
  }

  /** Runs the sanitizer build on files from the batch that was just measured. */
  async sanitize(files: readonly LocalFile[]): Promise<SanitizerCrashes | MeasurementFailure> {
    return (await this.#sanitizerExaminer?.sanitize(files)) ?? new Map();
  }

  /**
   * Fills `inputs/`, skipping duplicates and known content. Returns the number of children or
   * imported files that were skipped.
   */
  async #fillInputs(sources: readonly Source[], isKnown: IsKnown): Promise<number> {
    const files = this.#files;
    const { bytesMax, checks } = this.#options;
    const options = { maxBytes: bytesMax };
    const seen = new Set<string>();
    let skipped = 0;
    for (const source of sources) {
      await yieldIfDue();
      const { name, role, suspected, isStored, variables } = source;
      const isInput = role === 'input';
      const path = `${this.#directory}/inputs/${files.length}`;
      const wasTransferred = await transfer(source, path);
      const found = wasTransferred
        ? (hashSmallFile(path, options) ?? (await hashFile(path, options)))
        : null;
      if (
        found?.kind === 'content' &&
        (isInput || !(seen.has(found.sha256) || isKnown(found.sha256)))
      ) {
        const { sha256: content, bytes } = found;
        const listed = readListedFeatures(this.#showmap === null ? source.list : undefined);
        files.push({
          name,
          path,
          content,
          bytes,
          isInput,
          ...listed,
          ...(suspected && { suspected }),
          ...(isStored && { isStored }),
          ...(variables && { variables }),
        });
        seen.add(content);
        continue;
      }
      if (wasTransferred) unlinkSync(path);
      if (found?.kind === 'too-large' && !isInput) checks?.noteTooLarge(bytesMax);
      if (!isInput) skipped += 1;
    }
    return skipped;
  }

  /**
   * Measures the files that the batch mode of `afl-showmap` accepts. A hang counts only if it
   * happens twice, because a busy host may delay any input.
   */
  async #runBatch(showmap: Showmap): Promise<MeasurementFailure | null> {
    const files = this.#files;
    const numbers = [...files.keys()].filter((number) => fitsBatch(files[number]?.bytes ?? 0));
    if (numbers.length === 0) return null;
    const measured = await showmap.measure('inputs', files.length);
    if ('failed' in measured) return measured;
    if (!numbers.every((number) => measured.has(number)))
      return { failed: 'afl-showmap did not measure all children; is it older than AFL++ 4.00?' };
    const hangs = numbers.filter((number) => isHang(measured.get(number)));
    const again = hangs.length === 0 ? null : await this.#runAgain(showmap, hangs);
    if (again !== null && 'failed' in again) return again;
    for (const number of numbers)
      Object.assign(files[number] as MeasuredFile, again?.get(number) ?? measured.get(number));
    return null;
  }

  async #runAgain(
    showmap: Showmap,
    numbers: readonly number[],
    extension?: string,
  ): ReturnType<Showmap['measure']> {
    const rerunDirectory = `${this.#directory}/again`;
    createPrivateDirectory(rerunDirectory);
    for (const number of numbers)
      copyFileSync(`${this.#directory}/inputs/${number}`, `${rerunDirectory}/${number}`);
    const measured = await showmap.measure('again', numbers.length, extension);
    await removeGradually(rerunDirectory);
    return measured;
  }

  async #checkTarget(showmap: Showmap): Promise<void> {
    const { coverage, checks } = this.#options;
    const measureAgain: MeasureAgain = async (files, extension) => {
      const numbers = files.map((file) => this.#files.indexOf(file));
      const measured = await this.#runAgain(showmap, numbers, extension);
      return 'failed' in measured ? null : numbers.map((number) => measured.get(number));
    };
    const withoutFindings = this.#files.filter(
      ({ finding, bytes }) => !finding && fitsBatch(bytes),
    );
    await checks?.check(withoutFindings, measureAgain);
    const hasEmpty = this.#files.some(({ bytes }) => bytes === 0);
    if (hasEmpty && coverage !== null && (await harnessOf(coverage)).isLibFuzzer)
      checks?.noteSkippedEmpty();
  }

  /**
   * Individually measures the files that batch mode cannot handle: those that are too large or
   * empty.
   */
  async #measureEmptyAndLarge(showmap: Showmap): Promise<MeasurementFailure | null> {
    for (const file of this.#files.filter(({ bytes }) => !fitsBatch(bytes))) {
      const first = await showmap.measureAlone(file.path);
      const measured =
        'failed' in first || !isHang(first) ? first : await showmap.measureAlone(file.path);
      if ('failed' in measured) return measured;
      Object.assign(file, measured);
    }
    return null;
  }

  /** Removes the files of the batch. Returns false if the workspace cannot be reused. */
  async clear(): Promise<boolean> {
    if (!this.#isTidy) return false;
    const files = this.#files;
    this.#files = [];
    try {
      for (const { path, bytes } of files) {
        await yieldIfDue();
        if (bytes <= QUICK_REMOVAL_BYTES_MAX) unlinkSync(path);
        else await removeGradually(path);
      }
      await this.#crashExaminer?.clear();
      await this.#sanitizerExaminer?.clear();
      return !this.#isStopped;
    } catch (error) {
      ignoreFailure(error);
      return false;
    }
  }

  /** Aborts a running measurement, and makes all later ones fail. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all([
      this.#showmap?.close(),
      this.#crashExaminer?.stop(),
      this.#sanitizerExaminer?.stop(),
    ]);
  }

  async remove(): Promise<void> {
    await this.stop();
    await removeGradually(this.#directory);
  }
}
