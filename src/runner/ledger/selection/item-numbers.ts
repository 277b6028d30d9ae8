/**
 * Assigns `{#}` in a job whose commands use it. Commands name their output after the number, so an
 * input keeps it for good, across edits, and no other input gets it. A new input gets the number
 * that the scan proposes if that is free, and otherwise the next after the highest.
 *
 * The numbers depend on the order of the inputs, so one master must scan them all (path-owners.ts).
 */
import type { ReadPorts } from '../../../base/async/record-reader.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { ITEM_NUMBER, numberIn } from '../../../base/records/items/values.ts';
import { usesNumber } from '../../template/expansion.ts';
import type { CommandSource } from '../../template/template.ts';
import { visitFinishedItems } from '../finished-items.ts';
import type { ShardState } from '../rules/ledger.ts';
import type { NewItem } from '../rules/requests.ts';
import type { RevisionRequest } from '../rules/revisions.ts';
import { withNumberOf } from '../rules/selection.ts';

type NumberedInput = Partial<Pick<ItemState, 'name' | 'origin' | 'parameters'>>;

const identityOf = (item: string, { origin, name }: NumberedInput): string =>
  origin ?? name ?? item;

export class ItemNumbers {
  /** The numbers of the stored items, whose names may have changed. */
  private readonly byItem = new Map<string, number>();
  private readonly byInput = new Map<string, number>();
  private readonly taken = new Set<number>();
  private highest = 0;

  /** Undefined unless the command uses `{#}`, or an earlier one to which the user may return. */
  static ifUsed(
    source: CommandSource,
    revisions: readonly RevisionRequest[],
  ): ItemNumbers | undefined {
    const isUsed = usesNumber(source) || revisions.some(({ command }) => command.includes('{#}'));
    return isUsed ? new ItemNumbers() : undefined;
  }

  /** Reads the numbers in use. Call this before `assign`. */
  async load(ports: ReadPorts, states: readonly ShardState[]): Promise<this> {
    const uses: { item: string; identity: string; number: number; atMs: number }[] = [];
    const note = (item: string, input: NumberedInput, atMs: number): void => {
      const number = numberIn(input.parameters);
      if (number !== Infinity) uses.push({ item, identity: identityOf(item, input), number, atMs });
    };
    // A done item's number is stored only in the record of its last attempt.
    await visitFinishedItems(ports, states, ({ ending: { item, result }, state }) => {
      if (state !== null) note(item, result, result.startedAt ?? 0);
    });
    for (const { items, pending, leased, failed, setAside } of states)
      for (const item of [...pending, ...leased, ...failed, ...setAside])
        note(item, items.get(item) ?? {}, Number.MAX_SAFE_INTEGER);
    // Inputs can share a number from before the command used it, or from release 0.6.0 or earlier.
    // The last one to run keeps it.
    const holders = new Map<number, string>();
    for (const { number, identity } of uses.sort((a, b) => a.atMs - b.atMs))
      holders.set(number, identity);
    for (const { item, identity, number } of uses.filter(
      (use) => holders.get(use.number) === use.identity,
    )) {
      this.byItem.set(item, number);
      this.take(identity, number);
    }
    return this;
  }

  /** Returns the scanned input with its number. `item` is its key in the ledger. */
  assign(item: string, found: NewItem): NewItem {
    const [identity, proposed] = [identityOf(item, found), numberIn(found.parameters)];
    if (proposed === Infinity) return found;
    const number =
      this.byItem.get(item) ??
      this.byInput.get(identity) ??
      (this.taken.has(proposed) ? this.highest + 1 : proposed);
    this.take(identity, number);
    const parameters = [{ name: ITEM_NUMBER, value: `${number}` }];
    return number === proposed ? found : { ...found, ...withNumberOf({ parameters }, found) };
  }

  private take(identity: string, number: number): void {
    this.byInput.set(identity, number);
    this.taken.add(number);
    this.highest = Math.max(this.highest, number);
  }
}
