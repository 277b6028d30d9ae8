/** Finds the tables and lists from which the steps of a pipeline take their items. */
import { resolve } from 'node:path';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { relatedJobs } from '../../jobs/pipelines/related-jobs.ts';
import { findJob } from '../../jobs/reader/open.ts';
import { workingDirectoryOfJob } from '../../jobs/reader/stored-line.ts';
import { textsOf } from '../options/job-spec.ts';
import { readRepeatableLine } from './status/command-line.ts';

export const listsOfPipeline = async (own: RealDirectory): Promise<string[]> => {
  const paths: string[] = [];
  for await (const directory of relatedJobs([own])) {
    const job = await findJob(directory);
    const flags = job && readRepeatableLine(directory, job.view.epoch)?.flags;
    const here = job && workingDirectoryOfJob(job);
    if (!flags || here === null) continue;
    for (const path of [...textsOf(flags, 'table'), ...textsOf(flags, 'each-line')])
      paths.push(resolve(here, path));
  }
  return paths;
};
