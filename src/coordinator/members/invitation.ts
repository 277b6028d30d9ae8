/**
 * An invitation is a file in the roster by which root asks one candidate to begin its probation
 * [P-196]. Its name holds all data, so the candidate needs no request beyond its listing of the
 * roster. Root removes the file when the probation ends.
 */
import type { SharedPath } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';

export interface Invitation {
  readonly candidate: string;
  /** Names the register in which root writes its messages, and the lock files of this probation. */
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
