/**
 * Picks the few rows (samples) that determine a table's header: its columns, their order, and
 * whether CSV needs a byte order mark. A sample is the first row with a given trait, such as a
 * particular parameter or non-ASCII text. Samples are taken separately for each status, and for
 * current and non-current rows, so they stay representative when the rows are filtered by either.
 */
import { hasUnreadFields } from './fields.ts';
import type { ItemResult } from './item-result.ts';
import { compareKeyedRows, type Keyed } from './sorted-rows.ts';

export const NOT_ASCII = /[\u0080-\uffff]/;

/**
 * Returns labels for the traits of a row. They are only compared, never shown. "wide" marks
 * non-ASCII text, and the prefixes "{" and "." keep parameters and fields of the same name apart.
 */
const traitsOf = (row: ItemResult): string[] => {
  const traits = [hasUnreadFields(row) ? 'unread fields' : 'row'];
  const noteText = (column: string, text: string): void =>
    void traits.push(NOT_ASCII.test(text) ? `wide ${column}` : column);
  if (row.state !== undefined) traits.push(row.state);
  for (const key in row) {
    const value = row[key as keyof ItemResult];
    if (typeof value === 'string' && NOT_ASCII.test(value)) traits.push(`wide ${key}`);
  }
  for (const { name, value } of row.parameters) noteText(`{${name}`, value);
  for (const { name, text } of row.fields ?? []) noteText(`.${name}`, text);
  return traits;
};

/** Collects the samples of rows that arrive in any order. */
export class Sampler {
  /** For each kind of row, the first row with each trait. */
  readonly #firsts = new Map<string, Map<string, Keyed<ItemResult>>>();

  add(next: Keyed<ItemResult>): void {
    const { current, status } = next.value;
    const kind = current ? status : `earlier ${status}`;
    let firsts = this.#firsts.get(kind);
    if (firsts === undefined)
      this.#firsts.set(kind, (firsts = new Map<string, Keyed<ItemResult>>()));
    for (const trait of traitsOf(next.value)) {
      const first = firsts.get(trait);
      if (first === undefined || compareKeyedRows(next, first) < 0) firsts.set(trait, next);
    }
  }

  samples(): ItemResult[] {
    const all = new Set([...this.#firsts.values()].flatMap((firsts) => [...firsts.values()]));
    return [...all].sort(compareKeyedRows).map(({ value }) => value);
  }
}

/** Returns the samples of rows that are already sorted, in the same order. */
export const samplesOf = (rows: Iterable<ItemResult>): ItemResult[] => {
  const sampler = new Sampler();
  let place = 0;
  for (const value of rows) sampler.add({ place: place++, name: '', rank: 0, value });
  return sampler.samples();
};
