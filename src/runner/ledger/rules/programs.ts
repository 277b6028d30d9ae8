/** Compares the programs that revisions and attempts have recorded. */
import { ABSENT_PROGRAM, FROM_SETUP, SETUP_PROGRAM } from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';

export const hasSetup = (programs: readonly Program[]): boolean =>
  programs.some(({ name }) => name === SETUP_PROGRAM);

export const isFromSetup = ({ name }: Program): boolean => name.endsWith(FROM_SETUP);

/** Whether the setup provides a program, or may provide one that is absent without it. */
export const dependsOnSetup = (programs: readonly Program[]): boolean =>
  hasSetup(programs) &&
  programs.some((each) => isFromSetup(each) || each.sha256 === ABSENT_PROGRAM);

/**
 * If two entries of `run` have one name, the later counts. A program that only one side has does
 * not count as edited, because the command may have written it or the release that ran it may not have detected it.
 * Neither does one that is gone. The exception is a setup that is no longer given.
 */
export const editedPrograms = (run: readonly Program[], present: readonly Program[]): string[] => {
  const digests = new Map(run.map(({ name, sha256 }) => [name, sha256]));
  return present
    .filter(({ name, sha256 }) => ![digests.get(name) ?? sha256, ABSENT_PROGRAM].includes(sha256))
    .map(({ name }) => name)
    .concat(hasSetup(run) && !hasSetup(present) ? [SETUP_PROGRAM] : []);
};
