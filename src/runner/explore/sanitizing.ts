/**
 * Gives the sanitizer build each file that is about to join the corpus.
 *
 * Guarantee: the build has seen a file before the log keeps it, and the entry that keeps the file
 * also holds what the build has found. So no crash of a master leaves a kept file unseen, and no
 * later run shows it to the same build again. Masters that race for one content may each run it.
 */
import type { ChildrenPort, Unmeasured } from '../../base/ports/children.ts';
import { deferred } from '../../base/async/queues.ts';
import type { Keeper, LocalCandidate } from './keeper.ts';

export class Sanitizing {
  readonly #keeper: Keeper;
  readonly #children: ChildrenPort;
  /** The contents that another batch of this master is about to keep, and the end of that batch. */
  readonly #busy = new Map<string, Promise<void>>();

  constructor(keeper: Keeper, children: ChildrenPort) {
    this.#keeper = keeper;
    this.#children = children;
  }

  /** Like `Keeper.keep`, for the files of `batch`. Keeps none of them if the build cannot run. */
  async keep(batch: string, candidates: readonly LocalCandidate[]): Promise<Unmeasured | null> {
    const keeper = this.#keeper;
    const chosen = await keeper.chosenForCorpus(candidates);
    const waits = chosen.flatMap(({ content }) => this.#busy.get(content) ?? []);
    if (waits.length > 0) return Promise.all(waits).then(() => this.keep(batch, candidates));
    const ended = deferred();
    for (const { content } of chosen) this.#busy.set(content, ended.promise);
    try {
      // A file that was examined has been run on the sanitizer build already.
      const unseen = chosen.filter(({ examination }) => examination === undefined);
      const found =
        unseen.length === 0 ? undefined : await this.#children.sanitize?.(batch, unseen);
      if (found !== undefined && 'failed' in found) return found;
      // Leave out the files that were not chosen. The reserve may have room for one by now, and would
      // then keep a file that the sanitizer build has not seen.
      const isChosen = new Set(chosen);
      const isLeftOut = (each: LocalCandidate): boolean =>
        !isChosen.has(each) && !each.finding && ['child', 'import', 'seed'].includes(each.source);
      keeper.discards.children += candidates.filter(
        (each) => isLeftOut(each) && each.source === 'child',
      ).length;
      await keeper.keep(
        candidates
          .filter((each) => !isLeftOut(each))
          .map((each) => ({ ...each, sanitizerCrash: found?.get(each.path) })),
      );
      return null;
    } finally {
      for (const { content } of chosen) this.#busy.delete(content);
      ended.resolve();
    }
  }
}
