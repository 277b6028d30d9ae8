/**
 * An invitation is a file with which root asks a joiner to start its probation, a trial lock proof
 * between the two [P-196]. It is created in the roster directory, where masters announce
 * themselves. All its data is in the file name, so the joiner needs only the directory listing that
 * it already polls. Root removes the file when the probation ends.
 */
import type { SharedPath } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';

export interface Invitation {
  /** The joiner's incarnation (the random id of its process). */
  readonly candidate: string;
  /**
   * The id of this probation. It is part of the names of the probation's other files: its lock
   * files, and the file to which root writes its proof messages.
   */
  readonly id: string;
  readonly view: number;
}

const NAME = /^([0-9a-f]{32})\.([0-9a-f]{32})\.([1-9][0-9]{0,14})\.probation$/;

export const invitationPath = (run: string, { candidate, id, view }: Invitation): SharedPath =>
  `${layout.roster(run)}/${candidate}.${id}.${view}.probation`;

/** The invitations in a listing of the roster. */
export const invitationsIn = (names: readonly string[]): Invitation[] =>
  names.flatMap((name) => {
    const [, candidate, id, view] = NAME.exec(name) ?? [];
    return candidate === undefined || id === undefined ? [] : { candidate, id, view: Number(view) };
  });
