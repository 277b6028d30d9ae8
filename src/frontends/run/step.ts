/**
 * Handles the end of a run that is a pipeline step: checks the upstream steps, and starts the
 * downstream ones.
 */
import { startLaterSteps } from '../../jobs/batch/later-steps.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { RealClock } from '../../host/process/clock.ts';
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import type { Settings } from '../../library/options/settings.ts';
import { silentLog } from '../../base/ports/log.ts';
import { RetryPolicy } from '../../base/async/retry-policy.ts';
import { upstreamErrorOf, readUpstreamProblems } from '../../jobs/pipelines/problems.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { readNextCommands } from '../../jobs/pipelines/next-commands.ts';
import { printMessage } from '../terminal/output.ts';

/**
 * Calls `use` with the job's coordination directory, retrying file errors for as long as a master
 * would. It needs its own retry policy, because the master has already stopped.
 */
const withDirectory = <T>(
  dir: string,
  memberTtlMs: number,
  use: (directory: RealDirectory) => Promise<T>,
): Promise<T> => {
  const { signal } = new AbortController();
  const policy = new RetryPolicy({ clock: new RealClock(), memberTtlMs, log: silentLog, signal });
  return policy.retry(() => use(openCoordinationForReading(dir)));
};

/** Prints the commands that complete the job in `dir` and its earlier steps. */
export const printNextCommands = async (dir: string): Promise<void> => {
  const directory = unlessFailing(() => openCoordinationForReading(dir));
  for (const line of directory ? await readNextCommands(directory) : [])
    await printMessage(`  ${line}\n`);
};

/**
 * Gives a run that has finished its work the error of an incomplete or outdated upstream step. That
 * error precedes the run's own E_OUTDATED, because the steps must be updated in order.
 */
export const checkUpstreamOutcome = async (
  outcome: MasterOutcome,
  { dir, master: { memberTtlMs, scope } }: Settings,
): Promise<MasterOutcome> => {
  if (outcome.error !== null && outcome.error.code !== 'E_OUTDATED') return outcome;
  const problems = await withDirectory(dir, memberTtlMs, readUpstreamProblems);
  const error = upstreamErrorOf(
    problems.filter(({ kind }) => kind === 'outdated' || scope?.awaitsEarlierStep !== false),
  );
  if (error === null) return outcome;
  const { suggestions: _, ...rest } = outcome;
  return {
    ...rest,
    exitCode: error.exitCode,
    error: { code: error.code, message: error.message },
  };
};

/**
 * Starts the downstream steps, and resolves to messages for the user. File errors are retried only
 * if `memberTtlMs` is given.
 */
export const handOverToDownstreamSteps = async (
  dir: string,
  memberTtlMs?: number,
): Promise<string[]> => {
  try {
    const lines = await (memberTtlMs !== undefined
      ? withDirectory(dir, memberTtlMs, startLaterSteps)
      : startLaterSteps(openCoordinationForReading(dir)));
    return lines.map((line) => `flockstep: ${line}\n`);
  } catch (error) {
    // The directory is unusable, and the master has already reported that.
    ignoreFailure(error);
    return [];
  }
};
