/** Checks whether an upstream step's results, and its `--with` files, are still up to date. */
import { realpathSync } from 'node:fs';
import { join, normalize, resolve } from 'node:path';
import type { Environment } from '../../base/records/environment.ts';
import { describeWithOption } from '../../base/records/shared-names.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { printable } from '../../base/strings/words.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { existsNow } from '../../host/fs/file-stamp.ts';
import { locateJob } from '../reader/locate.ts';
import type { JobReader } from '../reader/open.ts';
import { readJobFacts, type ComparedJob } from '../reader/states/job-facts.ts';
import { readStep } from '../reader/step-record.ts';
import { isJobActive, readActivity } from './activity.ts';
import { readStepList } from './lists.ts';
import { THIS_STEP } from './problems.ts';
import { firstAdded, firstChanged, type SharedFile } from './shared/files.ts';
import type { EarlierJob } from './step.ts';

export type NamedJob = Pick<EarlierJob, 'name' | 'directory'>;

export const describeOutdatedStep = (name: string, reason: string): string =>
  printable(`${name === THIS_STEP ? name : `the earlier step ${name}`} is outdated: ${reason}`);

/**
 * Returns a reader for the job. Null if it has no ledger, or is still active, because the current
 * run may bring it up to date.
 */
export const endedJobIn = async (directory: RealDirectory): Promise<JobReader | null> => {
  const activity = await readActivity(directory);
  return !isJobActive(activity) && activity.job?.hasLedger() === true ? activity.job : null;
};

/**
 * Describes the changes to `--with` paths. A missing path is not reported as a change, because
 * rerunning the items without it could only fail.
 */
export const describeSharedChanges = async (directory: RealDirectory): Promise<string[]> => {
  const view = (await endedJobIn(directory))?.view;
  if (view === undefined) return [];
  const reasons: string[] = [];
  for (const { name, given, isJob, version, ...link } of (await readStep(directory))?.with ?? []) {
    const path = [resolve(realpathSync(directory.root), link.relative), link.path].find(existsNow);
    if (isJob || path === undefined || version?.list === undefined) continue;
    const files = [
      ...((await readStepList<SharedFile>({ directory, epoch: view.epoch }, version.list)) ?? []),
    ];
    const changed = await firstChanged(path, files);
    const file = changed ?? (await firstAdded(path, files));
    const what = changed === null ? 'was added' : 'has changed';
    if (file !== null)
      reasons.push(`${escapeRawBytes(join(given, file))} (${describeWithOption(name)}) ${what}`);
  }
  return reasons;
};

/**
 * Guesses the job's working directory by removing its name, as the user typed it, from the end of
 * its output path. For example, a job named `out/align` at /work/out/align is assumed to have run
 * in /work. Falls back to the current directory.
 */
const workingDirectoryOf = ({ name, directory }: NamedJob): string => {
  const suffix = `/${normalize(name).replace(/\/$/, '')}`;
  const { output } = locateJob(directory.root);
  return output?.endsWith(suffix) === true ? output.slice(0, 1 - suffix.length) : '.';
};

/** Compares an upstream job's results with the files as they are now, and with `shell`. */
export const compareEarlierJob = (
  earlier: NamedJob,
  job: JobReader,
  shell: Environment,
  inputBytesMax?: number,
): Promise<ComparedJob> =>
  readJobFacts(job, null, {
    workingDirectory: workingDirectoryOf(earlier),
    inputBytesMax,
    shell,
  });
