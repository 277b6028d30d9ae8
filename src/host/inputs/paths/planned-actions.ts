/**
 * Collects, for a dry run, what a real run would back up, delete or overwrite at the items'
 * `--makes` paths.
 */
import type { FindConflict, ListedItem } from '../../../base/ports/inputs.ts';
import type { CommandValues } from '../../../runner/template/expansion.ts';
import type { RealCorpus } from '../corpus.ts';
import type { PlannedAction } from './old-output.ts';

export class PlannedActions {
  readonly actions: PlannedAction[] = [];
  /**
   * The items passed to `addOther` that a real run would reject. `addShown` returns its rejection
   * to the caller instead.
   */
  readonly refused: { readonly name: string; readonly refusal: string }[] = [];
  private readonly corpus: RealCorpus;

  constructor(corpus: RealCorpus) {
    this.corpus = corpus;
  }

  /**
   * Plans one of the first few items, whose commands the dry run prints. Resolves to the reason why
   * the item would be rejected, or null.
   */
  async addShown(values: CommandValues, conflictOf?: FindConflict): Promise<string | null> {
    const plan = await this.corpus.planDeclared(values, conflictOf);
    if ('refusal' in plan) return plan.refusal;
    this.actions.push(...plan.actions);
    return null;
  }

  /** Plans an item whose command is not printed, without opening its input. */
  async addOther(item: ListedItem, conflictOf?: FindConflict): Promise<void> {
    const refusal = await this.addShown({ ...this.corpus.valuesOf(item), out: null }, conflictOf);
    if (refusal !== null) this.refused.push({ name: item.name ?? item.id, refusal });
  }
}
