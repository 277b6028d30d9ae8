/** Collects what a run would do to the declared paths of all its items, for a dry run. */
import type { ConflictOf, ListedItem } from '../../../base/ports/inputs.ts';
import type { CommandValues } from '../../../base/template/expansion.ts';
import type { RealCorpus } from '../corpus.ts';
import type { PlannedAction } from './old-output.ts';

export class PlannedActions {
  readonly actions: PlannedAction[] = [];
  /** The refused items among those whose commands the dry run does not show. */
  readonly refused: { readonly name: string; readonly refusal: string }[] = [];
  private readonly corpus: RealCorpus;

  constructor(corpus: RealCorpus) {
    this.corpus = corpus;
  }

  /** Takes an item whose command is shown. Resolves to why it would not run. */
  async addShown(values: CommandValues, conflictOf?: ConflictOf): Promise<string | null> {
    const plan = await this.corpus.planDeclared(values, conflictOf);
    if ('refusal' in plan) return plan.refusal;
    this.actions.push(...plan.actions);
    return null;
  }

  /** Takes any other item, without opening its input. */
  async addOther(item: ListedItem, conflictOf?: ConflictOf): Promise<void> {
    const refusal = await this.addShown({ ...this.corpus.valuesOf(item), out: null }, conflictOf);
    if (refusal !== null) this.refused.push({ name: item.name ?? item.id, refusal });
  }
}
