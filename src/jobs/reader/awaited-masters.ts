/**
 * Finds the silent masters for which the live ones are waiting beyond the member TTL, after an
 * outage or in a run of flockstep.mpi.
 */
import { hasMasterExited } from '../../coordinator/members/rules/register.ts';
import type { JobReader } from './open.ts';
import type { MemberLiveness } from './liveness.ts';
import { readMasterNotes } from './why/logs.ts';

interface Master extends MemberLiveness {
  readonly incarnation: string;
}

const isSilent = (master: Master): boolean => !master.alive && !hasMasterExited(master);

/**
 * Sets `awaitedUntil` from the notes of the first live master, which is the one that would drop a
 * silent member. Reads nothing unless a master is silent.
 */
export const withAwaitedMasters = <State extends { readonly masters: readonly Master[] }>(
  { directory, view }: JobReader,
  state: State,
): State => {
  const first = state.masters.find(({ alive }) => alive);
  if (first === undefined || !state.masters.some(isSilent)) return state;
  const job = { root: directory.root, epoch: view.epoch };
  const notes = readMasterNotes(job, first.incarnation);
  const latestNotes = new Map(notes.map((note) => [note.member, note]));
  const masters = state.masters.map((master) => {
    const { at = 0, leftMs } = latestNotes.get(master.incarnation) ?? {};
    return isSilent(master) && leftMs !== undefined
      ? { ...master, awaitedUntil: at + leftMs }
      : master;
  });
  return { ...state, masters };
};
