/**
 * Detects a table whose columns are separated by spaces, in order to reject it with advice.
 *
 * Such a table looks the same as a single column of text that contains spaces. The command's
 * placeholders can reveal which was meant, but parsing must not depend on them, because
 * `flockstep add` reads tables without a command.
 */
import { parseCommand, placeholdersIn } from '../../../runner/template/template.ts';
import { positionBeyond } from '../../../runner/template/foreign-placeholders.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { BUILT_IN_PLACEHOLDER } from './header.ts';

const REMEDY =
  'the table has only one column, because spaces do not separate columns. ' +
  'Use commas or tabs; to convert the file, run ' +
  String.raw`awk -v OFS='\t' '{$1=$1; print}' FILE`;

/**
 * Throws E_USAGE if a placeholder refers to a space-separated column. If a shell variable in the
 * command refers to such a column, the result is only a notice, because the command's script may
 * define that variable itself.
 */
export const checkSpaces = (
  columns: readonly string[],
  rows: readonly { readonly cells: readonly string[] | string }[],
  command: readonly string[],
): string[] => {
  const isSpaced = columns.length === 1 && rows.some(({ cells }) => /\S\s+\S/.test(cells[0] ?? ''));
  if (!isSpaced) return [];
  const names = columns
    .flatMap((name) => name.match(/[^\s#]+/g) ?? [])
    .filter((name) => !columns.includes(name) && !BUILT_IN_PLACEHOLDER.test(name));
  const slot = placeholdersIn(parseCommand({ command })).find(({ word }) =>
    names.includes(word.replace(/[/.]+$/, '')),
  );
  const placeholder = slot?.text ?? positionBeyond(command, 1);
  if (placeholder !== undefined) refuseUsage(`the command uses ${placeholder}, but ${REMEDY}`);
  const variable = [...command.join(' ').matchAll(/\$\{?(\w+)/g)].find(([, name = '']) =>
    names.includes(name),
  );
  return variable === undefined ? [] : [`the command uses $${variable[1]}, but ${REMEDY}`];
};
