/** What the other steps of a pipeline mean for the end of a run. */
import { startLaterSteps } from '../../jobs/batch/later-steps.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { RealClock } from '../../host/process/clock.ts';
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import { silentLog } from '../../base/ports/log.ts';
import { RetryPolicy } from '../../base/async/retry-policy.ts';
import { errorOf, problemsBefore } from '../../jobs/pipelines/problems.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** Outlasts an outage of the file system for as long as the master did, whose own policy has ended. */
const withDirectory = <T>(
  dir: string,
  memberTtlMs: number,
  use: (directory: RealDirectory) => Promise<T>,
): Promise<T> => {
  const { signal } = new AbortController();
  const policy = new RetryPolicy({ clock: new RealClock(), memberTtlMs, log: silentLog, signal });
  return policy.retry(() => use(openCoordinationForReading(dir)));
};

/** A step whose own items have ended is complete only if the earlier steps are. */
export const withEarlierSteps = async (
  outcome: MasterOutcome,
  dir: string,
  memberTtlMs: number,
): Promise<MasterOutcome> => {
  if (outcome.error !== null) return outcome;
  const error = errorOf(await withDirectory(dir, memberTtlMs, problemsBefore));
  if (error === null) return outcome;
  return {
    ...outcome,
    exitCode: error.exitCode,
    error: { code: error.code, message: error.message },
  };
};

/** Resolves to the messages for the user. Without `memberTtlMs`, as after a failure, it tries once. */
export const handOverToLaterSteps = async (
  dir: string,
  memberTtlMs?: number,
): Promise<string[]> => {
  try {
    const lines = await (memberTtlMs !== undefined
      ? withDirectory(dir, memberTtlMs, startLaterSteps)
      : startLaterSteps(openCoordinationForReading(dir)));
    return lines.map((line) => `flockstep: ${line}\n`);
  } catch (error) {
    // The directory cannot be used, which the master has reported.
    ignoreFailure(error);
    return [];
  }
};
