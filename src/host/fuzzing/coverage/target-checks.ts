/**
 * Warns, once per problem, about a target whose coverage cannot be measured reliably. Inputs are
 * measured in batches, and the checks rerun a few files from batches 1, 2, 4, 8 and so on, so their
 * amortized cost approaches zero.
 */
import { extname } from 'node:path';
import type { MeasuredFile } from '../../../base/ports/children.ts';
import { edgeOf } from '../../../runner/findings/features.ts';
import type { Measurement } from '../../../base/ports/exploration.ts';
import { plural, printable } from '../../../base/strings/words.ts';

const RERUN_FILES_MAX = 8;

/**
 * Measures files of the batch again, by default with the configured `--extension`. Resolves to null
 * on failure.
 */
export type MeasureAgain = (
  files: readonly MeasuredFile[],
  extension?: string,
) => Promise<(Measurement | undefined)[] | null>;

/** Counts the edges that appear in only one measurement, or whose hit count buckets differ. */
const differingEdges = (a: Measurement | undefined, b: Measurement | undefined): number => {
  const [first, second] = [new Set(a?.features), new Set(b?.features)];
  const unsharedFeatures = [...first, ...second].filter(
    (each) => first.has(each) !== second.has(each),
  );
  return new Set(unsharedFeatures.map(edgeOf)).size;
};

const edgesOf = (measurement: Measurement | undefined): string =>
  measurement?.features?.map(edgeOf).join() ?? '';

const extensionOf = ({ name }: MeasuredFile): string =>
  /^\.([a-z][a-z\d]{0,7})$/i.exec(extname(name))?.[1] ?? '';

export class TargetChecks {
  readonly #warn: (text: string) => void;
  #batches = 0;
  #isUnstable = false;
  #isExtensionSettled: boolean;
  readonly #warnedTopics = new Set<string>();

  /**
   * Set `skipsExtensionCheck` to skip the check of file extensions, because the user has chosen one
   * or the target reads standard input.
   */
  constructor(warn: (text: string) => void, skipsExtensionCheck: boolean) {
    this.#warn = warn;
    this.#isExtensionSettled = skipsExtensionCheck;
  }

  #warnOnce(topic: string, text: string): void {
    if (!this.#warnedTopics.has(topic)) this.#warn(text);
    this.#warnedTopics.add(topic);
  }

  noteTooLarge(bytesMax: number): void {
    this.#warnOnce(
      'size',
      `a new input is larger than ${bytesMax} bytes (--max-item-bytes); ` +
        'such inputs are discarded without being run',
    );
  }

  noteSkippedEmpty(): void {
    this.#warnOnce(
      'empty',
      'a crash on empty input would go unnoticed, because the AFL++ driver never passes ' +
        'an empty input to LLVMFuzzerTestOneInput',
    );
  }

  noteSanitizerRefusal(why: string): void {
    this.#warnOnce(
      'sanitizer',
      `the sanitizer build cannot be started (${printable(why)}); until it can, ` +
        'new crashes are analyzed with the coverage build, and no stored crash is marked as fixed',
    );
  }

  /**
   * Runs the checks if they are due. `files` are the inputs of one batch that neither crashed nor
   * hung.
   */
  async check(files: readonly MeasuredFile[], measureAgain: MeasureAgain): Promise<void> {
    if (files.length === 0 || this.#isUnstable || !Number.isInteger(Math.log2(++this.#batches)))
      return;
    await this.#checkStability(files.slice(0, RERUN_FILES_MAX), measureAgain);
    const fileWithExtension = files.find((file) => extensionOf(file) !== '');
    if (fileWithExtension !== undefined && !this.#isUnstable && !this.#isExtensionSettled)
      await this.#checkExtension(fileWithExtension, measureAgain);
  }

  async #checkStability(files: readonly MeasuredFile[], measureAgain: MeasureAgain): Promise<void> {
    const again = (await measureAgain(files)) ?? [];
    // Ignore reruns that crashed or hung. A timeout in particular does not show instability,
    // because any input may time out on a busy host.
    const counts = again.map((each, at) => (each?.finding ? 0 : differingEdges(files[at], each)));
    const edges = Math.max(0, ...counts);
    if (edges === 0 || this.#isUnstable) return;
    this.#isUnstable = true;
    this.#warn(
      `the coverage build is unstable: two runs of one input differ in ${plural(edges, 'edge')}, ` +
        'so redundant inputs may be kept. Make the target independent of time, random numbers ' +
        'and threads, or exclude the code that varies with AFL_LLVM_DENYLIST',
    );
  }

  /**
   * Tests whether the target depends on the file extension, by comparing the real one with a dummy.
   * Both have the same length, so that the path's length cannot affect coverage.
   */
  async #checkExtension(file: MeasuredFile, measureAgain: MeasureAgain): Promise<void> {
    this.#isExtensionSettled = true;
    const extension = extensionOf(file);
    const [withRealExtension] = (await measureAgain([file], extension)) ?? [];
    const [withDummyExtension] = (await measureAgain([file], 'q'.repeat(extension.length))) ?? [];
    if (
      withRealExtension === undefined ||
      withDummyExtension === undefined ||
      withDummyExtension.finding !== undefined
    )
      return;
    if (
      edgesOf(withRealExtension) !== edgesOf(withDummyExtension) &&
      edgesOf(withRealExtension) !== edgesOf(file)
    )
      this.#warn(
        `the target runs different code when its input's name ends in .${extension}, but inputs ` +
          `are passed without an extension. Add --extension ${extension} to explore that code`,
      );
  }
}
