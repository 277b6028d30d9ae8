/**
 * Forms the Cartesian product of a step's upstream results (or groups) and the rows of its own
 * `:::` or table, and names the resulting items.
 */
import { hash } from 'node:crypto';
import { checkSharedNames } from '../../runner/template/expansion.ts';
import { ItemNames, NAME_CHARACTERS_MAX } from '../../runner/template/item-names.ts';
import type { FoundInput } from '../../base/ports/inputs.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import {
  ITEM_NUMBER,
  VALUES_BYTES_MAX,
  numberIn,
  valuesOf,
} from '../../base/records/items/values.ts';
import { truncateToJsonBytes } from '../../base/strings/error-text.ts';
import type { NamedItem } from './earlier-results.ts';
import { PARAMETERS_MAX, type StepItem } from './items.ts';
import type { ResolvedStep } from './step.ts';

/** The number of a numbered column such as {2}, or 0 for a named one. */
const numberOf = (column: string): number => (/^[1-9][0-9]*$/.test(column) ? Number(column) : 0);

/**
 * Concatenates the column values of an upstream item (`earlier`) and of a row. The row's numbered
 * columns are renumbered to follow the upstream item's, as they would be after another `:::`. For
 * example, if the upstream item has {1}, the row's {1} becomes {2}.
 */
const joinedValues = (earlier: Parameters, row: Parameters): Parameters => {
  const firstNumberedIndex = row.length - numberOf(row.at(-1)?.name ?? '');
  const isNumbered =
    firstNumberedIndex >= 0 &&
    row.slice(firstNumberedIndex).every(({ name }, at) => numberOf(name) === at + 1);
  const highestEarlierNumber = Math.max(0, ...earlier.map(({ name }) => numberOf(name)));
  const added = isNumbered
    ? row.map(({ name, value }, at) => ({
        name:
          at < firstNumberedIndex ? name : `${highestEarlierNumber + at - firstNumberedIndex + 1}`,
        value,
      }))
    : row;
  for (const { name } of added)
    if (earlier.some((each) => each.name === name))
      refuseUsage(
        `the table and the --from job both have a column named '${name}'; rename it in the table`,
      );
  const values = [...earlier, ...added];
  const characters = values.reduce((sum, { value }) => sum + value.length, 0);
  if (values.length >= PARAMETERS_MAX || characters > VALUES_BYTES_MAX)
    refuseUsage(
      values.length >= PARAMETERS_MAX
        ? `an item would have ${values.length} columns, including those inherited through ` +
            `--from, but the limit is ${PARAMETERS_MAX - 1}; use fewer columns`
        : `an item's values, including those inherited through --from, total ${characters} ` +
            `characters, but the limit is ${VALUES_BYTES_MAX}; use shorter values`,
    );
  return values;
};

export class Product {
  private readonly step: ResolvedStep;
  /** Null if the upstream jobs are the step's only input. */
  private readonly rows: readonly FoundInput[] | null;
  private readonly names: ItemNames | null;

  constructor(step: ResolvedStep, rows: readonly FoundInput[] | null) {
    this.step = step;
    this.rows = rows;
    this.names = step.nameTemplate === undefined ? null : new ItemNames(step.nameTemplate);
  }

  /** The number of items that each result or group becomes. */
  get itemsPerResult(): number {
    return this.rows?.length ?? 1;
  }

  /** Returns the items that one upstream result or group expands to. Throws E_USAGE. */
  itemsOf(base: StepItem): StepItem[] {
    const items = this.rows?.map((row, at) => this.combine(base, row, at)) ?? [base];
    checkSharedNames(
      this.step.shared.map(({ name }) => name),
      items[0]?.parameters.map(({ name }) => name) ?? [],
    );
    return items.map((item) => {
      const name = this.names?.take(base.name, item.parameters, `the item ${item.origin}`);
      return name === undefined ? item : { ...item, name, origin: name };
    });
  }

  /**
   * Given an upstream item that has no result, returns the items that this step lacks as a
   * consequence, one per row.
   *
   * An upstream item without column values is returned as it is. It may be a dummy that stands for
   * a failure further upstream, in which case the columns of the missing items are unknown.
   */
  expandMissing({ name, parameters }: NamedItem): NamedItem[] {
    const base = { name, parameters, origin: name, id: '', bytes: 0 };
    const items = valuesOf(parameters).length === 0 ? null : this.rows;
    return (items?.map((row, at) => this.combine(base, row, at)) ?? [base]).map((item) => ({
      name: item.name,
      parameters: item.parameters,
    }));
  }

  private combine(base: StepItem, row: FoundInput, at: number): StepItem {
    const gathersAllResults = this.step.gathers && this.step.groupBy === undefined;
    const joined = (text: string): string =>
      gathersAllResults ? `${row.name}` : `${text} ${row.name}`;
    const expand = (place: number): number => (place - 1) * this.itemsPerResult + at + 1;
    const number = expand(numberIn(base.parameters));
    const idOf = (baseId: string): string =>
      hash('sha256', `flockstep-product-v1\0${baseId}\0${row.id}\0${row.name}`);
    const { idWith } = base;
    const inherited = (values: Parameters): Parameters =>
      values.slice(0, values.length - valuesOf(row.parameters).length);
    return {
      ...base,
      id: idOf(base.id),
      ...(base.position !== undefined && { position: expand(base.position) }),
      ...(idWith && { idWith: (values: Parameters) => idOf(idWith(inherited(values))) }),
      name: truncateToJsonBytes(joined(base.name), NAME_CHARACTERS_MAX, 'beginning'),
      // Items with the same origin are treated as versions of one input, so origins must be
      // unambiguous. Quoting distinguishes "a b" + "c" from "a" + "b c".
      origin: joined(base.origin.includes(' ') ? JSON.stringify(base.origin) : base.origin),
      parameters: [
        ...(number === Infinity ? [] : [{ name: ITEM_NUMBER, value: `${number}` }]),
        ...joinedValues(valuesOf(base.parameters), valuesOf(row.parameters)),
      ],
    };
  }
}
