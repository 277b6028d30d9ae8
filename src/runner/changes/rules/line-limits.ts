/** Checks finished attempts against the current `--accept-exit`, `--timeout` and memory limit. */
import {
  accepts,
  type AcceptedEnds,
  type LimitName,
  type StoredFailure,
} from '../../../base/records/items/accepted-ends.ts';
import type { AttemptResult } from '../../../base/records/items/item.ts';
import { timeText } from '../../../base/strings/error-text.ts';
import { sizeText } from '../../../base/strings/words.ts';

/** A limit is the last value of its list. It is 0 without one, and null if each item has its own. */
export interface LineLimits {
  readonly acceptExit: AcceptedEnds;
  readonly timeout: number | null;
  /** 0 unless the limit is enforced. */
  readonly memory: number | null;
}

/** The last attempt of a finished item. `failure` is present if the item has failed. */
interface Ended {
  readonly result: AttemptResult;
  readonly failure?: StoredFailure | undefined;
}

const TEXT_OF = { timeout: timeText, memory: sizeText };
const NOUN_OF = { timeout: 'limit', memory: 'memory limit' };

const limitOf = ({ resources = {} }: AttemptResult, name: LimitName): number | undefined =>
  name === 'timeout' ? resources.timeoutMs : resources.memoryBytes;

/** The item's own limit that ended the attempt. A kill by the kernel for lack of memory does not count. */
const limitReachedBy = ({ result, failure }: Ended): LimitName | null => {
  if (result.timedOut === true) return 'timeout';
  const isOwn = failure === undefined || failure === 'memory';
  return result.cause === 'memory' && isOwn ? 'memory' : null;
};

const misfitAtLimit = (
  { result, failure }: Ended,
  name: LimitName,
  today: LineLimits,
): string | null => {
  const isDone = failure === undefined;
  // Formats 1 to 4 did not record the limit, which was at most the command's time.
  const before = limitOf(result, name) ?? result.durationMs;
  const now = today[name] ?? before;
  if (now === 0 || now > before || (isDone && now < before))
    return `its ${NOUN_OF[name]} was ${TEXT_OF[name](before)}`;
  // At an accepted limit, an item can still fail for its declared paths.
  if (accepts(today.acceptExit, name) === isDone || (!isDone && failure !== name)) return null;
  return `--accept-exit ${isDone ? 'no longer' : 'now'} includes ${name}`;
};

const misfitOfDone = (result: AttemptResult, today: LineLimits, sinceMs: number): string | null => {
  const { exitStatus, durationMs, usage, startedAt = 0 } = result;
  if (exitStatus !== null && !accepts(today.acceptExit, exitStatus))
    return `--accept-exit no longer includes its exit status ${exitStatus}`;
  const { timeout, memory } = today;
  // A command may outlast its own limit by a moment, and may exceed its memory between two samples.
  if (timeout && durationMs > timeout && timeout < (limitOf(result, 'timeout') ?? Infinity))
    return `it exceeded the time limit of ${timeText(timeout)}`;
  if (memory && (usage?.peakMemoryBytes ?? 0) > memory && startedAt < sinceMs)
    return `it exceeded the memory limit of ${sizeText(memory)}`;
  return null;
};

/** Why the attempt would have ended differently under the current limits, or null. They apply since `sinceMs`. */
export const misfitOf = (ended: Ended, today: LineLimits, sinceMs: number): string | null => {
  const { result, failure } = ended;
  const name = limitReachedBy(ended);
  if (name !== null) return misfitAtLimit(ended, name, today);
  if (failure === undefined) return misfitOfDone(result, today, sinceMs);
  const { exitStatus } = result;
  const isAccepted = exitStatus !== null && accepts(today.acceptExit, exitStatus);
  return isAccepted && failure === 'exit'
    ? `--accept-exit now includes its exit status ${exitStatus}`
    : null;
};
