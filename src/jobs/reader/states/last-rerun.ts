/** Describes the `--rerun` of a job's last run, which a command must repeat to resume that run. */
import { readRecordOnce } from '../../../base/async/record-reader.ts';
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { layout } from '../../../base/records/layout.ts';
import { REVISION, type Revision } from '../../../base/records/record-kinds.ts';
import { highestNumber } from '../../../base/records/segment.ts';
import { scopeOfRevision } from '../../../runner/ledger/selection/revisions.ts';

export interface LastRerun {
  readonly mode: NonNullable<Revision['rerun']>;
  /** Whether `--only` restricted it. */
  readonly isRestricted: boolean;
  /** False if it is still running, or was interrupted. */
  readonly hasEnded: boolean;
}

/** Null if the last run had no `--rerun`. */
export const readLastRerun = (directory: SharedDirectory, epoch: string): LastRerun | null => {
  const names = directory.listFresh(layout.revisions(epoch)) ?? [];
  const last = highestNumber(names, /^[1-9][0-9]{0,9}\.json$/);
  if (last === 0) return null;
  const read = readRecordOnce(directory, layout.revision(epoch, last), REVISION);
  if (!read.ok || read.value.rerun === null) return null;
  return {
    mode: read.value.rerun,
    isRestricted: scopeOfRevision(names, last) !== undefined,
    hasEnded: names.includes(`${last}.ended`),
  };
};
