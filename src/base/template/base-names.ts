/**
 * In a command, `{/}` of `cases/a/` is empty, as in GNU parallel. The name of an item or of a
 * directory must not be, so there it is `a`.
 */
import type { Parameters } from '../records/items/item.ts';

const BASE_NAME = /(?<!\/)\/\.?$/;

const trimmed = (path: string): string => path.replace(/(?<=[^/])\/+$/, '');

/** The values from which to replace `{word}`. */
export const forBaseName = <Values extends { path: string; parameters?: Parameters }>(
  word: string,
  values: Values,
): Values => {
  if (!BASE_NAME.test(word)) return values;
  const parameters = values.parameters?.map((each) => ({ ...each, value: trimmed(each.value) }));
  return { ...values, path: trimmed(values.path), ...(parameters && { parameters }) };
};
