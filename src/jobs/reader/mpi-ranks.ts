/** Reads what the masters of flockstep.mpi have stored about their ranks. */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { isMpiRanks, type MpiRanks } from '../../base/records/generated/mpi-ranks.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { parseJson } from '../../base/strings/json.ts';

const recordOf = (directory: SharedDirectory, master: number): MpiRanks | null => {
  const bytes = directory.readFresh(layout.mpiRanks(master), RECORD_BYTES_MAX);
  const value = bytes === null ? null : parseJson(Buffer.from(bytes).toString('utf8'));
  return isMpiRanks(value) ? value : null;
};

/**
 * Returns one record per master, or none unless flockstep.mpi has used the directory. The number of
 * masters is taken from master 0's record, because an earlier launch with more masters may have
 * left extra records.
 */
export const readRanks = (directory: SharedDirectory): MpiRanks[] => {
  const length = recordOf(directory, 0)?.masters ?? 0;
  return Array.from({ length }, (_, master) => recordOf(directory, master) ?? []).flat();
};
