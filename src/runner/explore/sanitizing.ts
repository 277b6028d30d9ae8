/**
 * Runs the sanitizer build on each file that is about to join the corpus.
 *
 * Guarantee: a file is checked before it is added to the coverage log (the shared record of kept
 * inputs), and the same log entry records the outcome. A master crash therefore never leaves a kept
 * file unchecked, and later runs do not recheck it with the same build. Masters that find the same
 * file concurrently may each check it.
 */
import type { ChildrenPort, MeasurementFailure } from '../../base/ports/children.ts';
import { deferred } from '../../base/async/queues.ts';
import type { CorpusWriter, LocalCandidate } from './corpus-writer.ts';

export class Sanitizing {
  readonly #corpusWriter: CorpusWriter;
  readonly #children: ChildrenPort;
  /**
   * The files that this master is currently checking, by digest. Each promise resolves when the
   * file's batch is complete.
   */
  readonly #busy = new Map<string, Promise<void>>();

  constructor(corpusWriter: CorpusWriter, children: ChildrenPort) {
    this.#corpusWriter = corpusWriter;
    this.#children = children;
  }

  /**
   * Like `CorpusWriter.keep`, but first runs the sanitizer build on the files to be kept. `batch`
   * is the name under which they were measured. Resolves to null on success. If the sanitizer build
   * cannot run, it keeps none of them and resolves to the failure.
   */
  async keep(
    batch: string,
    candidates: readonly LocalCandidate[],
  ): Promise<MeasurementFailure | null> {
    const corpusWriter = this.#corpusWriter;
    const chosen = await corpusWriter.chosenForCorpus(candidates);
    const waits = chosen.flatMap(({ content }) => this.#busy.get(content) ?? []);
    if (waits.length > 0) return Promise.all(waits).then(() => this.keep(batch, candidates));
    const ended = deferred();
    for (const { content } of chosen) this.#busy.set(content, ended.promise);
    try {
      // Skip files that were examined as possible crashes, because that already ran them on the
      // sanitizer build.
      const unchecked = chosen.filter(({ examination }) => examination === undefined);
      const crashes =
        unchecked.length === 0 ? undefined : await this.#children.sanitize?.(batch, unchecked);
      if (crashes !== undefined && 'failed' in crashes) return crashes;
      // Drop the files that were not chosen, and so were not checked. `CorpusWriter.keep` evaluates
      // its candidates again, and accepts more of them if few items are pending by then. It could
      // otherwise keep an unchecked file.
      const chosenSet = new Set(chosen);
      const isLeftOut = (each: LocalCandidate): boolean =>
        !chosenSet.has(each) && !each.finding && ['child', 'import', 'seed'].includes(each.source);
      corpusWriter.discards.children += candidates.filter(
        (each) => isLeftOut(each) && each.source === 'child',
      ).length;
      await corpusWriter.keep(
        candidates
          .filter((each) => !isLeftOut(each))
          .map((each) => ({ ...each, sanitizerCrash: crashes?.get(each.path) })),
      );
      return null;
    } finally {
      for (const { content } of chosen) this.#busy.delete(content);
      ended.resolve();
    }
  }
}
