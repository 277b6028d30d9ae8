/**
 * Validates the arguments of group operations at run time. In plain JavaScript, a misplaced or
 * misnamed argument would otherwise be ignored, so that a receive, for example, would accept a
 * message from any sender.
 */
import { inspect } from 'node:util';
import { refuseUsage } from '../../base/errors/errors.ts';
import { isIncarnation } from '../../base/records/ids.ts';
import { noSuchRank } from '../../coordinator/wire/wait.ts';

/**
 * Includes `bytes` and `data`, so that the result of `probe` or `receive` can be reused as a
 * filter.
 */
const FILTER_KEYS = new Set(['from', 'tag', 'bytes', 'data']);

const warned = new Set<string>();

const shown = (value: unknown): string =>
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
export const checkPeer = (what: string, peer: unknown, size: number): void => {
  if (typeof peer === 'string' ? isIncarnation(peer) : Number.isInteger(peer)) {
    if (Number(peer) < 0) refuseUsage(`${what}: ${noSuchRank(Number(peer), size)}`);
  } else refuseUsage(`${what}: ${shown(peer)} is neither a rank nor the id of a member`);
};

export const checkTag = (what: string, tag: unknown): void => {
  if (!Number.isInteger(tag) || Number(tag) < 0)
    refuseUsage(`${what}: the tag must be a non-negative integer, not ${shown(tag)}`);
};

/**
 * Throws E_USAGE if the filter is not an object, or if it has an unknown key and no `from`, since
 * that key may be a misspelling of `from`. Otherwise, an unknown key causes only a warning, as does
 * a misplaced `deadlineMs` or `signal`.
 */
export const checkFilter = (what: string, filter: unknown): void => {
  if (typeof filter !== 'object' || filter === null)
    refuseUsage(`${what} takes an object such as { from: 1, tag: 7 }, not ${shown(filter)}`);
  const unknown = Object.keys(filter).find((key) => !FILTER_KEYS.has(key));
  if (unknown === undefined) return;
  const isOption = unknown === 'deadlineMs' || unknown === 'signal';
  const remedy = isOption
    ? 'pass it in the second argument of receive'
    : 'a filter accepts only `from` and `tag`';
  if (!isOption && !('from' in filter))
    refuseUsage(`${what}: unknown filter key \`${unknown}\`; ${remedy}`);
  warnOfIgnored(`${what} ignores \`${unknown}\` in its filter; ${remedy}`);
};
