/**
 * Reports items that have ended but may be missing from `--print` or `--joblog`.
 *
 * Before its first command a master creates a marker for each of the two flags. The process that
 * writes the output removes the marker when all of that master's items are written. A marker that
 * outlives its master therefore stands for a possible gap, and every run with the flag reports it
 * until one of them completes the job.
 *
 * Not guaranteed: that a reported gap is real. The master may have been killed with nothing left to
 * write.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  fsyncDirectory,
  makeDirectoryDurable,
  unlinkIfPresent,
  writeNewFile,
} from '../../host/fs/durable.ts';
import { retryBriefly } from '../../base/async/retry-policy.ts';
import { storeErrnoOf } from '../../base/errors/errors.ts';
import { isMomentary } from '../../base/errors/file-failure.ts';
import { layout } from '../../base/records/layout.ts';
import { findJob } from '../../jobs/reader/open.ts';

export type OutputFlag = 'print' | 'joblog';

export interface MasterId {
  readonly epoch: string;
  readonly incarnation: string;
}

const markerPath = (dir: string, { epoch, incarnation }: MasterId, flag: OutputFlag): string =>
  join(dir, layout.outputMarker(epoch, incarnation, flag));

/** The markers are durable, because the results that follow them are. */
export const createMarkers = async (
  dir: string,
  master: MasterId,
  flags: readonly OutputFlag[],
): Promise<void> => {
  const folder = join(dir, layout.outputs(master.epoch));
  await makeDirectoryDurable(folder);
  const options = { durable: true, isOwn: true };
  for (const flag of flags)
    await writeNewFile(markerPath(dir, master, flag), new Uint8Array(), options);
  await fsyncDirectory(folder);
};

/** The process that writes the output may have no master, and so no retry policy. */
const retried = <T>(step: () => Promise<T>): Promise<T> =>
  retryBriefly(step, sleep, (error) => isMomentary(storeErrnoOf(error)));

export const removeMarker = (dir: string, master: MasterId, flag: OutputFlag): Promise<void> =>
  retried(() => unlinkIfPresent(markerPath(dir, master, flag)));

/**
 * The masters that have left a marker. Members of the latest view may still be writing and do not count,
 * except those in `own`, whose output this process writes.
 */
export const mastersWithGaps = async (
  dir: string,
  flag: OutputFlag,
  own: ReadonlySet<string>,
): Promise<MasterId[]> => {
  const job = await retried(() => findJob(dir));
  if (job === null) return [];
  const { directory, view } = job;
  const { epoch } = view;
  const members = new Set(view.members.map(({ incarnation }) => incarnation));
  return ((await retried(async () => directory.listFresh(layout.outputs(epoch)))) ?? [])
    .filter((name) => name.endsWith(`.${flag}`))
    .map((name) => ({ epoch, incarnation: name.slice(0, name.lastIndexOf('.')) }))
    .filter(({ incarnation }) => own.has(incarnation) || !members.has(incarnation));
};

/** `line` is the command line that gives what may be missing. */
export const gapWarning = (flag: OutputFlag, line: string): string => {
  const cause = 'a master of this job was interrupted, or could not write';
  return flag === 'print'
    ? `--print may have skipped items that had finished: ${cause}. \`${line}\` prints the whole output`
    : `--joblog may lack items that had finished: ${cause}. \`${line}\` lists every item`;
};
