/** Finds the words of a command that the user may expect to be found from here, despite `--workdir`. */
import { isAbsolute, resolve } from 'node:path';
import { shellLine } from '../command/expansion.ts';
import { namesFile } from '../inputs/named-files.ts';
import { beginOfSources } from '../records/items/combinations.ts';
import type { Parsed } from './parse.ts';

export const workdirWarnings = ({ values: { workdir, quiet }, operands }: Parsed): string[] => {
  if (workdir === undefined || quiet === true || resolve(workdir) === resolve()) return [];
  const end = beginOfSources(operands);
  const word = operands
    .slice(1, end < 0 ? undefined : end)
    .find((each) => !isAbsolute(each) && namesFile(each) && !namesFile(`${each}/`));
  if (word === undefined) return [];
  const shown = shellLine([word]);
  return [
    `the command looks for ${shown} in its --workdir; for the file here, write "$PWD"/${shown}`,
  ];
};
