/**
 * Withdraws a failed item when its input file's content has changed. The user has presumably
 * corrected the input, and the new content is a separate item.
 */
import type { TakenLease } from '../rules/lease.ts';
import type { NewItem } from '../rules/requests.ts';
import { valuesOf } from '../../../base/records/items/values.ts';
import type { Selector } from './selector.ts';

/**
 * Whether the item is an input whose content can change while its name stays the same. That applies
 * to the user's files, and to values with an `origin`: a stable name assigned by a pipeline step or
 * by `--name`. It does not apply to `adopted` items, which are output files of other items.
 */
const isEditableInput = ({
  adopted,
  parameters,
  origin,
}: Pick<NewItem, 'adopted' | 'parameters' | 'origin'>): boolean =>
  !adopted && (origin !== undefined || valuesOf(parameters).length === 0);

export class CorrectedInputs {
  private readonly selector: Selector;
  /** The failed items, keyed by their input's path or name. Built on first use. */
  private failed: Map<string, TakenLease[]> | null = null;

  constructor(selector: Selector) {
    this.selector = selector;
  }

  /**
   * Withdraws the failed earlier versions of the inputs in `found`, which were just selected.
   * Resolves to the items that were withdrawn.
   */
  async withdrawFailed(found: readonly NewItem[]): Promise<TakenLease[]> {
    const { selector } = this;
    if (!found.some(isEditableInput)) return [];
    const failed = (this.failed ??= this.failedByIdentity());
    const older = found.flatMap((item) => {
      if (failed.size === 0 || !isEditableInput(item)) return [];
      const leases = failed.get(selector.identityOf(item.name ?? '', item.origin)) ?? [];
      return leases.filter((lease) => lease.item !== selector.keyOf(item));
    });
    const outcomes = await Promise.all(
      older.map((lease) => selector.submit({ kind: 'withdraw', ...lease })),
    );
    return older.filter((_, index) => outcomes[index]?.kind === 'moved');
  }

  private failedByIdentity(): Map<string, TakenLease[]> {
    const { selector } = this;
    const found = new Map<string, TakenLease[]>();
    for (const { items } of selector.states)
      for (const [item, state] of items.failures()) {
        if (state.name === null || !isEditableInput(state)) continue;
        const identity = selector.identityOf(state.name, state.origin);
        found.set(identity, [...(found.get(identity) ?? []), { item, token: state.grants }]);
      }
    return found;
  }
}
