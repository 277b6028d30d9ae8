/** Warns about placeholders in the command that do not match the input options. */
import { foreignPlaceholders } from '../../runner/template/foreign-placeholders.ts';
import { parseValueSources } from '../../base/records/items/combinations.ts';
import { leavesGroupsToCommand, splitOperands } from './groups.ts';
import type { Parsed } from './parse.ts';

const LEFT_TO_COMMAND =
  'your command appears to run `parallel`, so ::: and its values are passed to that ' +
  'program and do not create flockstep items';

/**
 * These warnings are printed even with --quiet, because items could otherwise be marked as done
 * after running the wrong command.
 */
export const placeholderWarnings = (parsed: Parsed): string[] => {
  const { values } = parsed;
  if (parsed.command.takesCommand !== true) return [];
  const parallelWarnings = leavesGroupsToCommand(parsed) ? [LEFT_TO_COMMAND] : [];
  if (values.placeholder !== undefined) return parallelWarnings;
  const { command, combinations } = splitOperands(parsed);
  const columnCount =
    parseValueSources(combinations).length + (values['each-line'] === undefined ? 0 : 1);
  const hasFile = values.input !== undefined;
  // With --table, --from or --header, the number of columns is not known yet, so positional
  // placeholders are checked later.
  const isColumnCountKnown =
    (values.table ?? values.from ?? values.header) === undefined && (columnCount > 0 || hasFile);
  return [
    ...parallelWarnings,
    ...foreignPlaceholders(command, isColumnCountKnown ? columnCount : Infinity, hasFile),
  ];
};
