/**
 * Waits for upstream runs that are still starting. If a script starts all steps at once with `&`, a
 * step could read an upstream job before that job's new run has written anything, and so use stale
 * results. To detect this, each run leaves a marker on its host as soon as it starts
 * (host/process/start-marks.ts).
 */
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { isCoordination, locateJob } from '../reader/locate.ts';
import { isJobActive, readActivity } from './activity.ts';
import { ancestorsOf } from './step.ts';
import {
  awaitMark,
  earlierRuns,
  mayAwait,
  startedTogether,
  type MarkedRun,
} from '../../host/process/start-marks.ts';
import { findFailedRun } from '../../host/process/failed-runs.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { realPathOf } from '../../host/fs/paths.ts';
import { COORDINATION_DIRECTORY } from '../../host/fs/job-links.ts';

const POLL_INTERVAL_MS = 250;
/** How long a wait may last before the user is told about it. */
const ANNOUNCE_AFTER_MS = 2_000;

/**
 * The real path of the job's coordination directory, or its default location if it does not exist
 * yet.
 */
const coordinationOf = (output: string): string =>
  unlessFailing(() => realpathSync(locateJob(output).dir)) ??
  realPathOf(resolve(output, COORDINATION_DIRECTORY));

const isStarting = async (run: MarkedRun): Promise<boolean> => {
  if (!mayAwait(run)) return false;
  const { pid, dir } = run;
  if (!isCoordination(dir)) return true;
  const activity = await readActivity(openCoordinationForReading(dir));
  const isMember = activity.job?.view.members.some((member) => member.pid === pid) === true;
  return !isMember && !isJobActive(activity);
};

const awaitStart = async (run: MarkedRun): Promise<void> => {
  while (await isStarting(run)) await sleep(POLL_INTERVAL_MS);
};

/** A job is checked only once, because it is no longer active after the step has waited for it. */
const checkedJobs = new Set<string>();

const refuseAfterFailedRuns = async (jobs: readonly string[]): Promise<void> => {
  for (const dir of jobs.filter((each) => !checkedJobs.has(each))) {
    checkedJobs.add(dir);
    const error = findFailedRun(dir);
    // If the job is active, only one of its masters, or a second run, has failed.
    if (error !== null && !isJobActive(await readActivity(openCoordinationForReading(dir))))
      throw error;
  }
};

/**
 * Waits for runs on this host that started before this process and belong to `jobs` or their
 * upstream jobs. The wait ends when each run has exited or its job appears as active. Throws if
 * one of them has been refused.
 */
export const awaitStartingRuns = async (
  jobs: readonly string[],
  notify: (text: string) => void,
): Promise<void> => {
  const announcing = (wait: Promise<void>, text: string): Promise<void> => {
    const timer = setTimeout(() => notify(text), ANNOUNCE_AFTER_MS);
    return wait.finally(() => clearTimeout(timer));
  };
  // A process that started at about the same time as this one may not have left its marker yet.
  const others = startedTogether();
  for (const other of others)
    await announcing(
      awaitMark(other),
      `waiting for process ${other.pid} to finish starting (up to a minute), in case it is a ` +
        "flockstep run that produces this step's inputs",
    );
  const upstream = new Set(jobs.map(coordinationOf));
  for (const dir of [...upstream].filter(isCoordination))
    for (const { path } of await ancestorsOf(openCoordinationForReading(dir))) upstream.add(path);
  for (const run of earlierRuns(others).filter(({ dir }) => upstream.has(dir)))
    await announcing(
      awaitStart(run),
      `waiting for process ${run.pid} to start its run in ${run.dir}`,
    );
  await refuseAfterFailedRuns([...upstream].filter(isCoordination));
};
