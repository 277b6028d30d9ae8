/**
 * Gives a file to each mark that a release up to 0.6.0 has left empty (base/async/marks.ts), so
 * that the job survives a copy from now on.
 */
import { createEmptyFile } from '../../base/async/marks.ts';
import { listWithRetry } from '../../base/async/record-reader.ts';
import { storeErrnoOf } from '../../base/errors/errors.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { CAPABILITIES, capabilityMark } from '../../base/records/capabilities.ts';
import { layout } from '../../base/records/layout.ts';
import type { Job } from '../../base/records/record-kinds.ts';
import { keepsMarks, lostSelection } from '../ledger/selection/lost-marks.ts';
import { createSelectionMarker, markListed } from '../ledger/selection/selections.ts';

/** A directory, and a pattern for each level from there down to the marks. */
type Place = readonly [parent: SharedPath, ...levels: RegExp[]];

const NUMBER = /^\d+$/;

const placesOfMarks = (epoch: string): Place[] => [
  ...CAPABILITIES.map((name): Place => [capabilityMark(name)]),
  [layout.views, /^collected\.\d+$/],
  [layout.requests, /^collected\.\d+$/],
  [layout.submissions, /^\d+\.retired$/],
  [layout.submissions, NUMBER, /^(closed|exports|unlisted)$/],
  [layout.submissions, NUMBER, /^(starts|views|batch-jobs)$/, /^(?!\.|.*\.json$)/],
  [layout.state(epoch), /^coverage$/],
  [layout.ledger(epoch), NUMBER, /^\d+-[0-9a-f]+$/],
  [layout.state(epoch), /^rounds$/, /^(versions$|doubts$|limits\.|\d+\.(ended$|only\.|kept\.))/],
  [layout.state(epoch), /^selections$/, /^\d+\.listed$/],
  [layout.state(epoch), /^selections$/, NUMBER, /^[0-9a-f]+$/],
  [layout.state(epoch), /^additions$/, /^[0-9a-f]{64}\.\d+$/],
  [layout.state(epoch), /^(republished|reused)$/, /^[^.]/],
];

const findMarks = async (
  directory: SharedDirectory,
  [parent, pattern, ...deeper]: Place,
): Promise<SharedPath[]> => {
  if (pattern === undefined) return [parent];
  const marks: SharedPath[] = [];
  for (const name of await listWithRetry(directory, parent))
    if (pattern.test(name))
      marks.push(...(await findMarks(directory, [`${parent}/${name}`, ...deeper])));
  return marks;
};

/** Skips a mark that does not exist, or that its owner has just removed. */
const addKeepFile = (directory: SharedDirectory, mark: SharedPath): Promise<void> =>
  createEmptyFile(directory, `${mark}/${layout.keepFile}`).catch((error: unknown) => {
    if (storeErrnoOf(error) !== 'ENOENT' && storeErrnoOf(error) !== 'ENOTDIR') throw error;
  });

const upgradeStoredMarks = async (directory: SharedDirectory, epoch: string): Promise<void> => {
  for (const place of placesOfMarks(epoch))
    for (const mark of await findMarks(directory, place)) await addKeepFile(directory, mark);
  const lost = await lostSelection(directory, epoch);
  if (lost === null) return;
  await createSelectionMarker(directory, epoch, lost);
  await markListed(directory, epoch, lost);
};

/**
 * Upgrades the marks once per job. The root master calls this after it has stored the run's limits
 * and revision, because `hasLostMarks` is false afterwards.
 */
export const upgradeMarks = async (
  directory: SharedDirectory,
  job: Job,
  { isNewJob }: { readonly isNewJob: boolean },
): Promise<void> => {
  if (await keepsMarks(directory, job.epoch)) return;
  if (!isNewJob) await upgradeStoredMarks(directory, job.epoch);
  await createEmptyFile(directory, layout.marksKept(job.epoch));
};
