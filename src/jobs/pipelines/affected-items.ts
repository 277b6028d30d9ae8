/** Decides which results of a step are outdated because of changes in its upstream steps. */
import { unlessExpectedFailure } from '../../base/errors/expected-failures.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { valuesOf } from '../../base/records/items/values.ts';
import { ItemNames } from '../../runner/template/item-names.ts';
import type { InputFacts } from '../../runner/plan/versions.ts';
import { type StepRecord } from '../reader/step-record.ts';
import type { NamedItem } from './earlier-results.ts';
import { columnValueIn } from './items.ts';

/** How a step turns upstream results into items. */
type StepShape = Pick<StepRecord, 'gathers' | 'groupBy' | 'multiplies' | 'nameTemplate'>;

/** Returns why the result for this input is outdated, or undefined if it is not affected. */
export type OutdatedExplainer = (input: InputFacts) => string | undefined;

/** The results of an upstream job that its next run will replace. */
export interface ReplacedResults {
  /** Keyed by item name. `reason` explains why the result will be replaced. */
  readonly items: Map<string, Pick<NamedItem, 'parameters'> & { readonly reason: string }>;
  /**
   * Set if rerunning the upstream steps may add or remove items, and gives the reason. That can
   * affect every --group-by group.
   */
  readonly whyOtherItems: string | undefined;
}

/**
 * Matches this step's items to upstream items by name. If the step has its own `:::` or table, it
 * appends those values to the upstream name (product.ts), so each prefix is tried: "a.txt 5"
 * matches the upstream item "a.txt".
 */
const byName =
  ({ items }: ReplacedResults, { multiplies }: StepShape): OutdatedExplainer =>
  ({ name, parameters = [] }) => {
    const words = multiplies === true ? (name ?? '').split(' ') : [name];
    const prefixes = words.map((_, at) => words.slice(0, at + 1).join(' '));
    // A name does not end in the middle of a value, such as the sample "ann 2".
    const first = prefixes.findLastIndex((prefix) =>
      parameters.some(({ value }) => value === prefix),
    );
    return prefixes
      .slice(Math.max(first, 0))
      .map((prefix) => items.get(prefix))
      .find(Boolean)?.reason;
  };

/**
 * Matches the items of a step with `--name`, by giving each replaced item the names that the step
 * would give it.
 */
const byTemplate = ({ items }: ReplacedResults, template: string): OutdatedExplainer => {
  const inherited = new Set(
    [...items.values()].flatMap(({ parameters }) => parameters.map(({ name }) => name)),
  );
  // The template may also use columns from the step's own values, or from other upstream jobs.
  const reasonsByRow = new Map<string, Map<string | null, string>>();
  return ({ name, parameters = [] }) => {
    const row = valuesOf(parameters).filter(
      ({ name: column }) => !inherited.has(column) && template.includes(`{${column}`),
    );
    const nameOf = (earlier: string, columns: Parameters): string | null =>
      unlessExpectedFailure(() => new ItemNames(template).take(earlier, [...columns, ...row], ''));
    const key = JSON.stringify(row);
    const reasons =
      reasonsByRow.get(key) ??
      new Map(
        Array.from(items, ([earlier, item]) => [nameOf(earlier, item.parameters), item.reason]),
      );
    reasonsByRow.set(key, reasons);
    // A name that cannot be derived may be any item's.
    return reasons.get(name ?? '') ?? reasons.get(null);
  };
};

const byGroup = (
  { items, whyOtherItems }: ReplacedResults,
  { groupBy }: StepShape,
): OutdatedExplainer => {
  const reasons = new Map(
    Array.from(items.values(), ({ parameters, reason }) => [
      columnValueIn(parameters, groupBy),
      reason,
    ]),
  );
  // `reasons.get(undefined)` finds a replaced upstream item that lacks the --group-by column. Such
  // an item may belong to any group, so it affects them all.
  return ({ parameters = [] }) =>
    reasons.get(columnValueIn(parameters, groupBy)) ?? reasons.get(undefined) ?? whyOtherItems;
};

/** Treats every result as affected, for a step whose items cannot be matched to upstream items. */
const forAll = ({ items, whyOtherItems }: ReplacedResults): OutdatedExplainer => {
  const [first] = items.values();
  return () => first?.reason ?? whyOtherItems;
};

/**
 * Returns a function that explains why one of the step's results is outdated by the changes in an
 * upstream job. `suppliesItems` is false for a `--with` job. Null if that job has no changes.
 */
export const createOutdatedExplainer = (
  replaced: ReplacedResults,
  record: StepShape,
  suppliesItems: boolean,
): OutdatedExplainer | null => {
  if (replaced.items.size === 0 && replaced.whyOtherItems === undefined) return null;
  if (!suppliesItems) return forAll(replaced);
  if (record.gathers) return byGroup(replaced, record);
  const { nameTemplate } = record;
  if (nameTemplate === undefined) return byName(replaced, record);
  return replaced.whyOtherItems === undefined
    ? byTemplate(replaced, nameTemplate)
    : forAll(replaced);
};
