/**
 * Detects that a job has lost the files written at its creation, which are the first to go when a
 * site purges old files. Without this check, the directory would appear to hold no job.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { RealDirectory } from '../../host/fs/directory.ts';
import { latestViewNumber } from '../../coordinator/members/rules/view.ts';
import { PURGE_REMEDY, readRecordOnce } from '../../base/async/record-reader.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { isHex256 } from '../../base/records/ids.ts';
import { layout } from '../../base/records/layout.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import { VIEW } from '../../base/records/record-kinds.ts';
import { segmentStart } from '../../base/records/segment.ts';

const POLL_INTERVAL_MS = 200;

/** Names the part of the job that has disappeared, or returns null if none has. */
const findMissingPart = (directory: RealDirectory): string | null => {
  const list = (path: string): string[] => directory.listFresh(path) ?? [];
  // A missing file shows a purge only if the job got far enough to write it. Therefore, consider
  // only the jobs (epochs) that have a `selections` directory, which a run creates after the first
  // view and `job.json`.
  //
  // Skip a job that has a `views` directory of its own. Storage formats 1 to 4 moved the views
  // there when a job was retired, so their absence from the usual place is not a loss.
  const epochs = list(layout.epochs).filter((epoch) => {
    const names = isHex256(epoch) ? list(layout.state(epoch)) : [];
    return names.includes('selections') && !names.includes(layout.views);
  });
  if (epochs.length === 0) return null;
  const latest = latestViewNumber(list(layout.views));
  if (latest === 0) return 'run history (views/)';
  const view = readRecordOnce(directory, layout.view(latest), VIEW);
  if (!view.ok || view.value.members.length === 0 || !epochs.includes(view.value.epoch))
    return null;
  const { epoch } = view.value;
  if (!list(layout.state(epoch)).includes('job.json')) return 'job.json file';
  // The ledger is expected to have files only once a run has finished listing its inputs.
  if (!list(layout.selections(epoch)).some((name) => name.endsWith('.listed'))) return null;
  const hasTransactions = (segment: string): boolean =>
    list(segment).some((name) => name !== layout.keepFile);
  const hasFiles = (shard: string): boolean =>
    list(shard).some((name) => segmentStart(name) === 0 || hasTransactions(`${shard}/${name}`));
  const ledger = layout.ledger(epoch);
  return list(ledger).some((shard) => hasFiles(`${ledger}/${shard}`)) ? null : 'ledger';
};

/**
 * Describes what is missing from the coordination directory, or returns null. The answer may be
 * based on stale directory listings.
 */
export const detectPurgeOnce = (dir: string): string | null => {
  // Ignore read errors here. They are reported when the directory is opened.
  const missing = unlessFailing(() => findMissingPart(new RealDirectory(dir)));
  return missing && `the job in ${dir} has lost its ${missing}, possibly in a purge of old files`;
};

/**
 * Like `detectPurgeOnce`, but retries for as long as the files of a newly created job could take to
 * become visible.
 */
export const findPurge = async (dir: string): Promise<string | null> => {
  for (let waitedMs = 0; ; waitedMs += POLL_INTERVAL_MS) {
    const text = detectPurgeOnce(dir);
    if (text === null) return null;
    const isLocal = new RealDirectory(dir).keepsOwnTime();
    if (waitedMs >= (isLocal ? POLL_INTERVAL_MS : VISIBILITY_TIMEOUT_MS)) return text;
    await sleep(POLL_INTERVAL_MS);
  }
};

export const purgeError = (text: string): FlockstepError =>
  new FlockstepError(
    'E_DIRECTORY',
    `${text}, and cannot be resumed. Restore the directory from a backup, or ${PURGE_REMEDY}`,
  );

export const throwIfPurged = async (dir: string): Promise<void> => {
  const text = await findPurge(dir);
  if (text !== null) throw purgeError(text);
};
