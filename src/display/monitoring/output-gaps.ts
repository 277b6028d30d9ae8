/**
 * Warns when finished items may be missing from the output of `--print` or `--joblog`.
 *
 * Before its first command, a master creates a marker file for each of these flags that is in use.
 * The process that writes the output removes the marker once all of that master's items are
 * written. A marker that outlives its master therefore indicates a possible gap. Every run with the
 * flag warns about it, until one of those runs completes the job.
 *
 * The warning can be a false alarm, because the master may have been killed with nothing left to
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
import { isServerErrno } from '../../base/errors/file-failure.ts';
import { layout } from '../../base/records/layout.ts';
import { findJob } from '../../jobs/reader/open.ts';

export type OutputFlag = 'print' | 'joblog';

export interface MasterId {
  readonly epoch: string;
  readonly incarnation: string;
}

const markerPath = (dir: string, { epoch, incarnation }: MasterId, flag: OutputFlag): string =>
  join(dir, layout.outputMarker(epoch, incarnation, flag));

/**
 * The markers are synced to disk, so that a crash cannot lose them while preserving results that
 * were stored later.
 */
export const createMarkers = async (
  dir: string,
  master: MasterId,
  flags: readonly OutputFlag[],
): Promise<void> => {
  const markerDirectory = join(dir, layout.outputs(master.epoch));
  await makeDirectoryDurable(markerDirectory);
  const options = { durable: true, isOwn: true };
  for (const flag of flags)
    await writeNewFile(markerPath(dir, master, flag), new Uint8Array(), options);
  await fsyncDirectory(markerDirectory);
};

/**
 * Retries transient errors. A master's retry policy cannot be used, because the process that writes
 * the output may not be a master.
 */
const withRetries = <T>(step: () => Promise<T>): Promise<T> =>
  retryBriefly(step, sleep, (error) => isServerErrno(storeErrnoOf(error)));

export const removeMarker = (dir: string, master: MasterId, flag: OutputFlag): Promise<void> =>
  withRetries(() => unlinkIfPresent(markerPath(dir, master, flag)));

/**
 * Lists the masters that have left a marker behind. Members of the latest view are excluded,
 * because they may still be writing, unless they are in `ownIncarnations`: the masters whose output
 * this process writes.
 */
export const findMastersWithGaps = async (
  dir: string,
  flag: OutputFlag,
  ownIncarnations: ReadonlySet<string>,
): Promise<MasterId[]> => {
  const job = await withRetries(() => findJob(dir));
  if (job === null) return [];
  const { directory, view } = job;
  const { epoch } = view;
  const members = new Set(view.members.map(({ incarnation }) => incarnation));
  return ((await withRetries(async () => directory.listFresh(layout.outputs(epoch)))) ?? [])
    .filter((name) => name.endsWith(`.${flag}`))
    .map((name) => ({ epoch, incarnation: name.slice(0, name.lastIndexOf('.')) }))
    .filter(({ incarnation }) => ownIncarnations.has(incarnation) || !members.has(incarnation));
};

/** `recoveryCommand` is the command line that the user can run to get the missing output. */
export const gapWarning = (flag: OutputFlag, recoveryCommand: string): string => {
  const cause = 'a master of this job was interrupted or had a write error';
  return flag === 'print'
    ? `--print may not have printed the output of some finished items, because ${cause}. ` +
        `\`${recoveryCommand}\` prints the whole output`
    : `--joblog may be missing items that had finished, because ${cause}. ` +
        `\`${recoveryCommand}\` lists every item`;
};
