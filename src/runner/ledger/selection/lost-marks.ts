/**
 * Recognizes a job that has lost its marks (base/async/marks.ts). Releases up to 0.6.0 left them
 * empty, so a clone of such a job has none, and a missing mark then proves nothing.
 */
import { listWithRetry, readRecordOnce } from '../../../base/async/record-reader.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { layout } from '../../../base/records/layout.ts';
import { REQUEST_RECORD_BYTES_MAX } from '../../../base/records/limits.ts';
import { STORED_REQUEST } from '../../../base/records/record-kinds.ts';
import { highestNumber } from '../../../base/records/segment.ts';
import { baseName } from '../../../base/strings/paths.ts';

/** Whether every mark of the job holds a file, and therefore survives a copy. */
export const keepsMarks = async (directory: SharedDirectory, epoch: string): Promise<boolean> =>
  (await listWithRetry(directory, layout.state(epoch))).includes(baseName(layout.marksKept(epoch)));

/** The job's selection according to the request log, or 0. */
const loggedSelection = (directory: SharedDirectory, epoch: string): number => {
  const last = highestNumber(directory.listFresh(layout.requests) ?? [], /^\d+\.json$/);
  if (last === 0) return 0;
  const path = layout.request(last);
  const read = readRecordOnce(directory, path, STORED_REQUEST, REQUEST_RECORD_BYTES_MAX);
  return read.ok && read.value.state.epoch === epoch ? read.value.state.selection : 0;
};

/**
 * Returns the number of the last run's selection if its mark is gone, and otherwise null. A run
 * creates that mark before it enters the selection in the request log.
 */
export const lostSelection = async (
  directory: SharedDirectory,
  epoch: string,
): Promise<number | null> => {
  if (await keepsMarks(directory, epoch)) return null;
  const selection = await withRetry(directory, () => loggedSelection(directory, epoch));
  if (selection === 0) return null;
  const names = await listWithRetry(directory, layout.selections(epoch));
  return names.includes(`${selection}`) ? null : selection;
};

export const hasLostMarks = async (directory: SharedDirectory, epoch: string): Promise<boolean> =>
  (await lostSelection(directory, epoch)) !== null;
