/**
 * Parsers for flags that take comma-separated lists: increasing limits, retry delays and failure
 * causes.
 */
import { FAILURE_CAUSES, type FailureCause } from '../../base/records/items/item.ts';
import { integer, type ValueKind } from './values.ts';

const VALUES_MAX = 16;

const lacksUnit = (word: string): boolean => /^[0-9.]+$/.test(word);

const parseList = <T>(text: string, read: (word: string) => T | undefined): T[] | undefined => {
  const values = text.split(',').map((word) => read(word.trim()));
  return values.every((value) => value !== undefined) ? values : undefined;
};

/**
 * Parses a comma-separated list of amounts, or returns undefined if it is invalid. The units
 * determine whether the comma is trusted to be a separator rather than a decimal comma:
 *
 * - "1G,5G" is accepted, because every amount has a unit.
 * - "1,5G" is rejected, because it may mean 1.5G.
 * - "1,5" is accepted unless `needsUnits` is set. It is set for table cells, because a spreadsheet
 *   may write 1.5 that way.
 */
const parseAmounts = (
  text: string,
  kind: ValueKind<number>,
  needsUnits: boolean,
): number[] | undefined => {
  const words = text.split(',').map((word) => word.trim());
  // A 0 after a comma needs no unit, as in "1h,0", unless the list also starts with 0.
  const wordsNeedingUnit = words.filter((word) => word !== '0' || word === words[0]);
  const isUnambiguous =
    !wordsNeedingUnit.some(lacksUnit) || (!needsUnits && words.every(lacksUnit));
  return isUnambiguous && words.length <= VALUES_MAX ? parseList(text, kind.read) : undefined;
};

/** 0 means no limit, so it counts as larger than any other value. */
const isIncreasing = (values: readonly number[]): boolean =>
  values.every((value, at) => at === 0 || (values[at - 1] || Infinity) < (value || Infinity));

/** Accepts either one value or a list of increasing values, such as `example`. */
export const orIncreasingList = (
  kind: ValueKind<number>,
  { example, needsUnits }: { readonly example: string; readonly needsUnits: boolean },
): ValueKind<number | readonly number[]> => ({
  ...kind,
  accepts: `${kind.accepts}, or a list of increasing values such as ${example}`,
  read: (text) => {
    if (!text.includes(',')) return kind.read(text);
    const values = parseAmounts(text, kind, needsUnits);
    return values !== undefined && isIncreasing(values) ? values : undefined;
  },
});

export const delays = (kind: ValueKind<number>): ValueKind<readonly number[]> => ({
  placeholder: kind.placeholder,
  accepts: `${kind.accepts}, or a list such as 10s,5m`,
  read: (text) => parseAmounts(text, kind, false),
});

export const causes = (): ValueKind<readonly (number | FailureCause)[]> => ({
  placeholder: 'LIST',
  accepts: `a list of exit statuses (1 to 255) or failure causes (${FAILURE_CAUSES.join(', ')}), such as 75,signal`,
  read: (text) =>
    parseList(
      text,
      (word) => FAILURE_CAUSES.find((cause) => cause === word) ?? integer('N', 1, 255).read(word),
    ),
});
