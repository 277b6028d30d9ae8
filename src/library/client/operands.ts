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
 * Throws E_USAGE if the filter is not an object, or if it has an unknown key, which may be a
 * misspelling of `from` or `tag`. A misplaced `deadlineMs` or `signal` cannot select the wrong
 * message, so it causes only a warning.
 */
export const checkFilter = (operation: string, filter: unknown): void => {
  if (typeof filter !== 'object' || filter === null)
    refuseUsage(
      `${operation} takes an object such as { from: 1, tag: 7 }, not ${formatValue(filter)}`,
    );
  for (const key of Object.keys(filter).filter((each) => !FILTER_KEYS.has(each))) {
    if (key !== 'deadlineMs' && key !== 'signal')
      refuseUsage(
        `${operation}: unknown filter key \`${key}\`; a filter accepts only \`from\` and \`tag\``,
      );
    warnOfIgnored(
      `${operation} ignores \`${key}\` in its filter; pass it in the second argument of receive`,
    );
  }
};

/** A misspelled `version` would return the results for other data. */
export const checkOptionNames = (operation: string, options: object, names: string[]): void => {
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined)
    refuseUsage(`${operation}: unknown option \`${unknown}\`; the options are ${names.join(', ')}`);
};
