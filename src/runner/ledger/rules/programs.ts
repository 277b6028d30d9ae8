/** Compares the program digests recorded for commands and attempts, to detect edited programs. */
import {
  ABSENT_PROGRAM,
  FROM_SETUP,
  SET_BY_SETUP,
  SETUP_PROGRAM,
  UNSET_VARIABLE,
} from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';

/** Whether the command has a `--setup` script, which is listed as one of its programs. */
export const hasSetup = (programs: readonly Program[]): boolean =>
  programs.some(({ name }) => name === SETUP_PROGRAM);

export const isFromSetup = ({ name }: Program): boolean => name.endsWith(FROM_SETUP);

/** Whether `--setup` provides one of the programs, or might provide one that was not found. */
export const dependsOnSetup = (programs: readonly Program[]): boolean =>
  hasSetup(programs) &&
  programs.some((each) => isFromSetup(each) || each.sha256 === ABSENT_PROGRAM);

/**
 * The names of the programs whose digest differs between `recorded`, the list recorded for an
 * earlier command or attempt, and `present`, the current list. If `recorded` lists a name twice,
 * the later entry wins.
 *
 * A program listed on only one side does not count: the command may have created it, or an older
 * release may not have detected it. Nor does a program that is now missing, or a variable that
 * `--setup` sets. However, removing `--setup` does count as an edit.
 */
export const editedPrograms = (
  recorded: readonly Program[],
  present: readonly Program[],
): string[] => {
  const digests = new Map(recorded.map(({ name, sha256 }) => [name, sha256]));
  return present
    .filter(({ name, sha256 }) => ![digests.get(name) ?? sha256, ABSENT_PROGRAM].includes(sha256))
    .filter(({ name, sha256 }) => ![digests.get(name), sha256].includes(SET_BY_SETUP))
    .map(({ name }) => name)
    .concat(hasSetup(recorded) && !hasSetup(present) ? [SETUP_PROGRAM] : []);
};

/** The variables that had a value and now have none. Empty if a new `--setup` may provide them. */
export const droppedVariables = (
  recorded: readonly Program[],
  present: readonly Program[],
): string[] => {
  const edited = editedPrograms(recorded, present);
  if (edited.includes(SETUP_PROGRAM) || hasSetup(recorded) !== hasSetup(present)) return [];
  return present
    .filter(({ name, sha256 }) => sha256 === UNSET_VARIABLE && edited.includes(name))
    .map(({ name }) => name);
};
