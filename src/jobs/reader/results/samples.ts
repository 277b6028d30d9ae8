/**
 * The few rows that decide how a long table begins: its columns and their order, and whether CSV needs
 * a byte order mark. A sample is the first row with some trait, such as a parameter or a text that is
 * not ASCII. Samples are taken separately for each status, and for current and earlier rows, so that
 * after a filter by these two the samples still have all traits of the rows.
 */
import { lossKindOf } from '../../../runner/changes/lost-items.ts';
import { hasUnreadFields } from './fields.ts';
import type { ItemResult } from './item-result.ts';

export const NOT_ASCII = /[\u0080-\uffff]/;

/** The state of a row as messages call it. */
export const stateInWords = ({ state, stateReason = '' }: ItemResult): string | undefined =>
  state === 'lost' ? lossKindOf(stateReason) : state;

const traitsOf = (row: ItemResult): string[] => {
  const traits = [hasUnreadFields(row) ? 'unread fields' : 'row'];
  const noteText = (column: string, text: string): void =>
    void traits.push(NOT_ASCII.test(text) ? `wide ${column}` : column);
  const state = stateInWords(row);
  if (state !== undefined) traits.push(state);
  for (const key in row) {
    const value = row[key as keyof ItemResult];
    if (typeof value === 'string' && NOT_ASCII.test(value)) traits.push(`wide ${key}`);
  }
  for (const { name, value } of row.parameters) noteText(`{${name}`, value);
  for (const { name, text } of row.fields ?? []) noteText(`.${name}`, text);
  return traits;
};

/** In the order of `rows`. */
export const samplesOf = (rows: Iterable<ItemResult>): ItemResult[] => {
  const samples: ItemResult[] = [];
  const seenByKind = new Map<string, Set<string>>();
  for (const row of rows) {
    const kind = row.current ? row.status : `earlier ${row.status}`;
    const seen = seenByKind.get(kind) ?? new Set<string>();
    const { size } = seen;
    for (const trait of traitsOf(row)) seen.add(trait);
    if (seen.size === size) continue;
    seenByKind.set(kind, seen);
    samples.push(row);
  }
  return samples;
};
