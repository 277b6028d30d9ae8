/**
 * Notices that a job has lost the files that were written when it began, which a purge by age takes
 * first. Without them the directory would pass for an empty one.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { RealDirectory } from '../../host/fs/directory.ts';
import { latestViewNumber } from '../../coordinator/members/rules/view.ts';
import { PURGE_REMEDY, readRecordOnce } from '../../base/async/record-reader.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { unlessExpectedFailure } from '../../base/errors/expected-failures.ts';
import { isToken } from '../../base/records/ids.ts';
import { layout } from '../../base/records/layout.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/limits.ts';
import { VIEW } from '../../base/records/record-kinds.ts';
import { segmentStart } from '../../base/records/segment.ts';

const LOOK_AGAIN_MS = 200;

const missingIn = (directory: RealDirectory): string | null => {
  const list = (path: string): string[] => directory.listFresh(path) ?? [];
  // A run makes this folder after the view and the job record. Formats 1 to 4 retired their
  // views there.
  const epochs = list(layout.epochs).filter((epoch) => {
    const names = isToken(epoch) ? list(layout.state(epoch)) : [];
    return names.includes('selections') && !names.includes(layout.views);
  });
  if (epochs.length === 0) return null;
  const latest = latestViewNumber(list(layout.views));
  if (latest === 0) return 'views';
  const view = readRecordOnce(directory, layout.view(latest), VIEW);
  if (!view.ok || view.value.members.length === 0 || !epochs.includes(view.value.epoch))
    return null;
  const { epoch } = view.value;
  if (!list(layout.state(epoch)).includes('job.json')) return 'job record';
  if (!list(layout.selections(epoch)).some((name) => name.endsWith('.listed'))) return null;
  const hasFiles = (shard: string): boolean =>
    list(shard).some((name) => segmentStart(name) === 0 || list(`${shard}/${name}`).length > 0);
  const ledger = layout.ledger(epoch);
  return list(ledger).some((shard) => hasFiles(`${ledger}/${shard}`)) ? null : 'ledger';
};

/** Says what the coordination directory has lost, or returns null. Its listings may be stale. */
export const purgeSeenIn = (dir: string): string | null => {
  // Whoever opens the directory reports why it cannot be read.
  const missing = unlessExpectedFailure(() => missingIn(new RealDirectory(dir)));
  return missing && `the job in ${dir} has lost its ${missing}, as after a purge of old files`;
};

/** Like `purgeSeenIn`, but waits until the files of a job that has just begun must be visible. */
export const findPurge = async (dir: string): Promise<string | null> => {
  for (let waitedMs = 0; ; waitedMs += LOOK_AGAIN_MS) {
    const text = purgeSeenIn(dir);
    if (text === null) return null;
    const isLocal = new RealDirectory(dir).keepsOwnTime();
    if (waitedMs >= (isLocal ? LOOK_AGAIN_MS : VISIBILITY_TIMEOUT_MS)) return text;
    await sleep(LOOK_AGAIN_MS);
  }
};

export const purgeError = (text: string): FlockstepError =>
  new FlockstepError('E_DIRECTORY', `${text}; restore it from a backup, or ${PURGE_REMEDY}`);

export const refusePurged = async (dir: string): Promise<void> => {
  const text = await findPurge(dir);
  if (text !== null) throw purgeError(text);
};
