/**
 * Handles trailing slashes for the basename placeholders. In a command, `{/}` expands to nothing
 * for `cases/a/`, as in GNU parallel. Item and directory names must not be empty, so in those it
 * expands to `a`.
 */
import type { Parameters } from '../../base/records/items/item.ts';

/** Matches the text inside a basename placeholder, which ends in `/` or `/.` but not in `//`. */
const BASE_NAME = /(?<!\/)\/\.?$/;

const withoutTrailingSlashes = (path: string): string => path.replace(/(?<=[^/])\/+$/, '');

/**
 * Returns the values to use when expanding `{word}`, with trailing slashes removed if it is a
 * basename placeholder.
 */
export const forBaseName = <Values extends { path: string; parameters?: Parameters }>(
  word: string,
  values: Values,
): Values => {
  if (!BASE_NAME.test(word)) return values;
  const parameters = values.parameters?.map((each) => ({
    ...each,
    value: withoutTrailingSlashes(each.value),
  }));
  return {
    ...values,
    path: withoutTrailingSlashes(values.path),
    ...(parameters && { parameters }),
  };
};
