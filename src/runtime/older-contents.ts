/**
 * What becomes of the items of a file's older contents when a scan finds a newer one. A failure from an earlier
 * run is withdrawn, because the input was corrected. An item that a watched file had in this run is superseded.
 */
import type { TakenLease } from '../protocol/lease.ts';
import type { NewItem } from '../protocol/ledger-requests.ts';
import { valuesOf } from '../protocol/values.ts';
import type { Selector } from './ledger-selector.ts';

const isFile = ({ adopted, parameters }: Pick<NewItem, 'adopted' | 'parameters'>): boolean =>
  !adopted && valuesOf(parameters).length === 0;

export class OlderContents {
  private readonly selector: Selector;
  /** Failed items by the identity of their file; gathered at the first use. */
  private failed: Map<string, TakenLease[]> | null = null;
  /** By the origin of a watched file: the item of the content that it had last. */
  private readonly watched = new Map<string, string>();

  constructor(selector: Selector) {
    this.selector = selector;
  }

  /** `found` have just been selected. Resolves to the items that were withdrawn. */
  async withdrawFailed(found: readonly NewItem[]): Promise<TakenLease[]> {
    const { selector } = this;
    const failed = (this.failed ??= this.failedByIdentity());
    const older = found.flatMap((item) => {
      if (failed.size === 0 || !isFile(item)) return [];
      const leases = failed.get(selector.identityOf(item.name ?? '', item.origin)) ?? [];
      return leases.filter((lease) => lease.item !== selector.keyOf(item));
    });
    const outcomes = await Promise.all(
      older.map((lease) => selector.submit({ kind: 'withdraw', ...lease })),
    );
    return older.filter((_, index) => outcomes[index]?.kind === 'moved');
  }

  /** `found` have just been selected, from a watched directory. */
  async supersede(found: readonly NewItem[]): Promise<void> {
    const { selector } = this;
    const older: string[] = [];
    for (const item of found) {
      // An item that is a content alone may stand for other files too.
      if (item.origin === undefined || item.isNamed !== true || !selector.identity.isNamed)
        continue;
      const [before, now] = [this.watched.get(item.origin), selector.keyOf(item)];
      if (before !== undefined && before !== now) older.push(before);
      this.watched.set(item.origin, now);
    }
    await Promise.all(older.map((item) => selector.submit({ kind: 'supersede', item })));
  }

  private failedByIdentity(): Map<string, TakenLease[]> {
    const { selector } = this;
    const found = new Map<string, TakenLease[]>();
    for (const { failed, setAside, items } of selector.states)
      for (const item of [...failed, ...setAside]) {
        const state = items.get(item);
        if (state?.phase !== 'failed' || state.name === null || !isFile(state)) continue;
        const identity = selector.identityOf(state.name, state.origin);
        found.set(identity, [...(found.get(identity) ?? []), { item, token: state.grants }]);
      }
    return found;
  }
}
