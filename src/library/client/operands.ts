/**
 * Validates the arguments of group operations at run time. In plain JavaScript, a misplaced or
 * misnamed argument would otherwise be ignored, so that a receive, for example, would accept a
 * message from any sender.
 */
import { inspect } from 'node:util';
import { refuseUsage } from '../../base/errors/errors.ts';
import { isIncarnation } from '../../base/records/ids.ts';
import { noSuchRankText } from '../../coordinator/wire/wait.ts';

/**
 * Includes `bytes` and `data`, so that the result of `probe` or `receive` can be reused as a
 * filter.
 */
const FILTER_KEYS = new Set(['from', 'tag', 'bytes', 'data']);

const warned = new Set<string>();

const formatValue = (value: unknown): string =>
  inspect(value, { depth: 0, breakLength: Infinity }).slice(0, 80);

/** Each distinct warning is printed only once. */
export const warnOfIgnored = (text: string): void => {
  if (!warned.has(text)) process.emitWarning(text, 'IgnoredOptionWarning');
  warned.add(text);
};

/**
 * Throws E_USAGE unless `peer` has the form of a rank or member ID. The agent checks whether that
 * member exists.
 */
export const checkPeer = (operation: string, peer: unknown, size: number): void => {
  if (typeof peer === 'string' ? isIncarnation(peer) : Number.isInteger(peer)) {
    if (Number(peer) < 0) refuseUsage(`${operation}: ${noSuchRankText(Number(peer), size)}`);
  } else refuseUsage(`${operation}: ${formatValue(peer)} is neither a rank nor the id of a member`);
};

export const checkTag = (operation: string, tag: unknown): void => {
  if (!Number.isInteger(tag) || Number(tag) < 0)
    refuseUsage(`${operation}: the tag must be a non-negative integer, not ${formatValue(tag)}`);
};

/**
 * Throws E_USAGE if the filter is not an object, or if it has an unknown key and no `from`, since
 * that key may be a misspelling of `from`. Otherwise, an unknown key causes only a warning, as does
 * a misplaced `deadlineMs` or `signal`.
 */
export const checkFilter = (operation: string, filter: unknown): void => {
  if (typeof filter !== 'object' || filter === null)
    refuseUsage(
      `${operation} takes an object such as { from: 1, tag: 7 }, not ${formatValue(filter)}`,
    );
  const unknownKey = Object.keys(filter).find((key) => !FILTER_KEYS.has(key));
  if (unknownKey === undefined) return;
  const isOption = unknownKey === 'deadlineMs' || unknownKey === 'signal';
  const remedy = isOption
    ? 'pass it in the second argument of receive'
    : 'a filter accepts only `from` and `tag`';
  if (!isOption && !('from' in filter))
    refuseUsage(`${operation}: unknown filter key \`${unknownKey}\`; ${remedy}`);
  warnOfIgnored(`${operation} ignores \`${unknownKey}\` in its filter; ${remedy}`);
};
