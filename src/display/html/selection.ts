/** Filters and sorts the item table of the report. It must stay fast with 100 000 items. */
import type { ItemColumns, ReportData } from './data.ts';

export interface Filter {
  /** Words that must all occur in an item's text fields, ignoring case. */
  readonly text: string;
  /** A letter of `ItemColumns.status`; '' for all. */
  readonly status: string;
  /** Indexes into the report's causes and hosts; null for all. */
  readonly cause: number | null;
  readonly host: number | null;
}

export const NO_FILTER: Filter = { text: '', status: '', cause: null, host: null };

/** What the table is sorted by: the order of the inputs, a column or a parameter. */
export type SortKey =
  'input' | Exclude<keyof ItemColumns, 'line' | 'cause' | 'state'> | { readonly parameter: number };

export interface SortOrder {
  readonly key: SortKey;
  readonly isDescending: boolean;
}

/**
 * Runs of digits are padded to this length, so that comparing them as text compares their values.
 */
const NUMBER_DIGITS = 15;

/** A key for natural order: case-9 before case-10, 0.5 before 10. */
const naturalOrderKey = (text: string): string =>
  text.toLowerCase().replaceAll(/\d+/g, (digits) => digits.padStart(NUMBER_DIGITS, '0'));

/**
 * The sort position of each string. Numbers come first, ordered by value, followed by other strings
 * in natural order.
 */
const ranksOf = (texts: readonly string[]): Float64Array => {
  const keys = texts.map(naturalOrderKey);
  const numbers = texts.map((text) => (text.trim() === '' ? Number.NaN : Number(text)));
  const sorted = Uint32Array.from(keys.keys()).sort((a, b) => {
    const [first = 0, second = 0] = [numbers[a], numbers[b]];
    if (Number.isNaN(first) !== Number.isNaN(second)) return Number.isNaN(first) ? 1 : -1;
    if (!Number.isNaN(first) && first !== second) return first - second;
    const [left = '', right = ''] = [keys[a], keys[b]];
    return left < right ? -1 : left > right ? 1 : a - b;
  });
  const ranks = new Float64Array(texts.length);
  for (const [rank, index] of sorted.entries()) ranks[index] = rank;
  return ranks;
};

/**
 * The sort order of the status letters: failed, stale, running, waiting, done, earlier. Failures
 * come first, because they are of most interest to users.
 */
const STATUS_ORDER = 'fsrwde';

/** The form in which texts are compared, because an accent can be written in two ways. */
const searchForm = (text: string): string => text.toLowerCase().normalize();

/** The runs of letters and of digits in a text, each between spaces. */
const wholeWords = (text: string): string => ` ${text.match(/\p{L}+|\p{N}+/gu)?.join(' ')} `;

/**
 * Computes which items the table shows, and in what order. Unrelated to a run's selection of
 * inputs.
 */
export class ItemRowFinder {
  private readonly data: ReportData;
  private texts: string[] | null = null;
  /** Caches the item indexes in each sort order that has been used. */
  private readonly orders = new Map<string, Uint32Array>();

  constructor(data: ReportData) {
    this.data = data;
  }

  /**
   * Builds the search index on first use. Sort orders are not precomputed here, because that would
   * block the page while it loads.
   */
  searchIndex(): readonly string[] {
    const { items, lines, hosts, outcomes, parameters, stateTexts } = this.data;
    this.texts ??= items.names.map((name, index) => {
      const line = lines[items.line[index] ?? -1] ?? '';
      const host = hosts[items.host[index] ?? -1] ?? '';
      const outcome = outcomes[items.outcome[index] ?? -1] ?? '';
      const state = stateTexts[items.state[index] ?? -1] ?? '';
      const reason = stateTexts[items.reason[index] ?? -1] ?? '';
      let text = `${name}\n${line}\n${host}\n${outcome}\n${state}\n${reason}`;
      for (const { values, value } of parameters) text += `\n${values[value[index] ?? -1] ?? ''}`;
      return searchForm(text);
    });
    return this.texts;
  }

  /**
   * Returns a number for each item by which to sort it, or a negative one if its value is unknown.
   */
  private sortValuesOf(key: SortKey): ArrayLike<number> {
    const { items, hosts, outcomes, parameters, stateTexts } = this.data;
    const ranked = (texts: readonly string[], indexes: readonly number[]): ArrayLike<number> => {
      const ranks = ranksOf(texts);
      return Float64Array.from(indexes, (index) => ranks[index] ?? -1);
    };
    if (typeof key === 'object') {
      const { values, value } = parameters[key.parameter] ?? { values: [], value: [] };
      return ranked(values, value);
    }
    switch (key) {
      case 'input':
        return Float64Array.from(items.names.keys());
      case 'names':
        return ranksOf(items.names);
      case 'status':
        return Float64Array.from(items.status, (letter) => STATUS_ORDER.indexOf(letter));
      case 'reason':
        return ranked(stateTexts, items.reason);
      case 'host':
        return ranked(hosts, items.host);
      case 'outcome':
        return ranked(outcomes, items.outcome);
      case 'start':
      case 'took':
      case 'cpu':
      case 'memory':
      case 'worker':
      case 'attempts':
        return items[key];
    }
  }

  /** Unknown values sort last in both directions. */
  private orderOf({ key, isDescending }: SortOrder): Uint32Array {
    const name = JSON.stringify([key, isDescending]);
    const known = this.orders.get(name);
    if (known !== undefined) return known;
    const numbers = this.sortValuesOf(key);
    const sign = isDescending ? -1 : 1;
    const order = Uint32Array.from(this.data.items.names.keys()).sort((a, b) => {
      const [left = -1, right = -1] = [numbers[a], numbers[b]];
      if (left === right) return a - b;
      if (left < 0 || right < 0) return right - left;
      return sign * (left - right);
    });
    this.orders.set(name, order);
    return order;
  }

  /** Moves the item named `phrase` to the top, followed by those whose names have it as words. */
  private withNamesFirst(rows: Uint32Array, phrase: string): Uint32Array {
    const texts = this.searchIndex();
    const wanted = wholeWords(phrase);
    const groups: [number[], number[], number[]] = [[], [], []];
    for (const item of rows) {
      const [name = ''] = (texts[item] ?? '').split('\n', 1);
      groups[name === phrase ? 0 : wholeWords(name).includes(wanted) ? 1 : 2].push(item);
    }
    return Uint32Array.from(groups.flat());
  }

  /** Returns the indexes of the matching items. Unless a column is sorted, the best come first. */
  rows(filter: Filter, order: SortOrder): Uint32Array {
    const all = this.orderOf(order);
    const { items } = this.data;
    const phrase = searchForm(filter.text).trim();
    const words = phrase.split(/\s+/).filter((word) => word !== '');
    const { status, cause, host } = filter;
    if (words.length === 0 && status === '' && cause === null && host === null) return all;
    const texts = words.length === 0 ? [] : this.searchIndex();
    const rows = all.filter(
      (item) =>
        (status === '' || items.status[item] === status) &&
        (cause === null || items.cause[item] === cause) &&
        (host === null || items.host[item] === host) &&
        words.every((word) => texts[item]?.includes(word) === true),
    );
    return words.length > 0 && order.key === 'input' ? this.withNamesFirst(rows, phrase) : rows;
  }
}
