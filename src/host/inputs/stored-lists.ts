/**
 * Records the lists and tables from which a selection was read, so that commands such as `status`
 * can detect edits to them. No run depends on the record, so it is not synced.
 */
import { sealRecord } from '../../base/records/envelope.ts';
import { INPUT_LISTS, type InputLists } from '../../base/records/generated/input-lists.ts';
import { layout } from '../../base/records/layout.ts';
import { replaceSmallFile } from '../fs/small-files.ts';
import type { Placeholders, ValuesSpec } from './values/load.ts';

/** The list files that a selection was read from and, if it has values, how they were read. */
export type Lists = Pick<InputLists, 'files' | 'values'>;

/**
 * The content of `Lists.values`: the arguments that `loadValues` needs to read the values again.
 */
export interface LoadValuesArguments {
  readonly spec: ValuesSpec;
  readonly placeholders: Placeholders;
}

/** Writes the record for `selection`. `directory` is the coordination directory. */
export const storeLists = (
  { directory, epoch }: { readonly directory: string; readonly epoch: string },
  selection: number,
  lists: Lists,
): void => {
  const record = sealRecord({ schema: INPUT_LISTS.schema, selection, ...lists });
  replaceSmallFile(`${directory}/${layout.inputLists(epoch)}`, Buffer.from(record).toString());
};
