/**
 * The few rows that decide how a long table begins: its columns and their order, and whether CSV needs
 * a byte order mark. Each is the first row with some trait, among those of its status that are current
 * or are not. So any filter by these two leaves the samples with the same traits as the rows.
 */
import { hasUnreadFields } from './fields.ts';
import type { ItemResult } from './item-result.ts';

export const NOT_ASCII = /[\u0080-\uffff]/;

const TEXTS = ['name', 'origin', 'reason', 'host', 'lastLine', 'stateReason'] as const;

const traitsOf = (row: ItemResult): string[] => {
  const traits = [hasUnreadFields(row) ? 'unread fields' : 'row'];
  const noteText = (column: string, text: string): void =>
    void traits.push(NOT_ASCII.test(text) ? `wide ${column}` : column);
  if (row.state !== undefined) traits.push(row.state);
  for (const key of TEXTS) noteText(key, row[key] ?? '');
  for (const { name, value } of row.parameters) noteText(`{${name}`, value);
  for (const { name, text } of row.fields ?? []) noteText(`.${name}`, text);
  return traits;
};

/** In the order of `rows`. */
export const samplesOf = (
  rows: Iterable<ItemResult>,
  moreTraitsOf: (row: ItemResult) => readonly string[] = () => [],
): ItemResult[] => {
  const samples: ItemResult[] = [];
  const seenByKind = new Map<string, Set<string>>();
  for (const row of rows) {
    const kind = row.current ? row.status : `earlier ${row.status}`;
    const seen = seenByKind.get(kind) ?? new Set<string>();
    const { size } = seen;
    for (const trait of traitsOf(row)) seen.add(trait);
    for (const trait of moreTraitsOf(row)) seen.add(trait);
    if (seen.size === size) continue;
    seenByKind.set(kind, seen);
    samples.push(row);
  }
  return samples;
};
