/**
 * Warns once about a target that measures badly. It runs a few files of batches 1, 2, 4, 8 and so on
 * again, so its cost for each execution tends to nothing.
 */
import { extname } from 'node:path';
import type { MeasuredFile } from '../../../base/ports/children.ts';
import { edgeOf, type Measurement } from '../../../base/records/exploration/features.ts';
import { plural, printable } from '../../../base/strings/words.ts';

const FILES_MAX = 8;

/** Measures files of the batch again, by default with the build's extension. Null after a failure. */
export type MeasureAgain = (
  files: readonly MeasuredFile[],
  extension?: string,
) => Promise<(Measurement | undefined)[] | null>;

/** The edges that only one measurement has, or has with another class of counts. */
const differingEdges = (a: Measurement | undefined, b: Measurement | undefined): number => {
  const [first, second] = [new Set(a?.features), new Set(b?.features)];
  const single = [...first, ...second].filter((each) => first.has(each) !== second.has(each));
  return new Set(single.map(edgeOf)).size;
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
  readonly #said = new Set<string>();

  constructor(warn: (text: string) => void, hasExtension: boolean) {
    this.#warn = warn;
    this.#isExtensionSettled = hasExtension;
  }

  #warnOnce(topic: string, text: string): void {
    if (!this.#said.has(topic)) this.#warn(text);
    this.#said.add(topic);
  }

  noteTooLarge(bytesMax: number): void {
    this.#warnOnce(
      'size',
      `a new input is larger than ${bytesMax} bytes; ` +
        'such inputs are discarded without being run (--max-item-bytes)',
    );
  }

  noteSkippedEmpty(): void {
    this.#warnOnce(
      'empty',
      'an empty input was not tested, because the driver of AFL++ does not pass it ' +
        'to LLVMFuzzerTestOneInput',
    );
  }

  noteSanitizerRefusal(why: string): void {
    this.#warnOnce(
      'sanitizer',
      `the sanitizer build cannot be started (${printable(why)}); until it can, ` +
        'the coverage build examines new crashes, and no stored crash counts as fixed',
    );
  }

  /** `files` have run in one batch without a finding. */
  async check(files: readonly MeasuredFile[], measureAgain: MeasureAgain): Promise<void> {
    if (files.length === 0 || this.#isUnstable || !Number.isInteger(Math.log2(++this.#batches)))
      return;
    await this.#checkStability(files.slice(0, FILES_MAX), measureAgain);
    const named = files.find((file) => extensionOf(file) !== '');
    if (named !== undefined && !this.#isUnstable && !this.#isExtensionSettled)
      await this.#checkExtension(named, measureAgain);
  }

  async #checkStability(files: readonly MeasuredFile[], measureAgain: MeasureAgain): Promise<void> {
    const again = (await measureAgain(files)) ?? [];
    // A busy host may make any input a hang.
    const counts = again.map((each, at) => (each?.finding ? 0 : differingEdges(files[at], each)));
    const edges = Math.max(0, ...counts);
    if (edges === 0 || this.#isUnstable) return;
    this.#isUnstable = true;
    this.#warn(
      `the coverage build is unstable: two runs of one input differ in ${plural(edges, 'edge')}, ` +
        'so children may be kept needlessly; make it independent of time, random numbers and threads, ' +
        'or leave that code out with AFL_LLVM_DENYLIST',
    );
  }

  /** The other name is as long, so that only a program that reads the extension can differ. */
  async #checkExtension(file: MeasuredFile, measureAgain: MeasureAgain): Promise<void> {
    this.#isExtensionSettled = true;
    const extension = extensionOf(file);
    const [own] = (await measureAgain([file], extension)) ?? [];
    const [other] = (await measureAgain([file], 'q'.repeat(extension.length))) ?? [];
    if (own === undefined || other === undefined || other.finding !== undefined) return;
    if (edgesOf(own) !== edgesOf(other) && edgesOf(own) !== edgesOf(file))
      this.#warn(
        `the coverage build treats files named *.${extension} differently, ` +
          `but gets its inputs without an extension; add --extension ${extension}`,
      );
  }
}
