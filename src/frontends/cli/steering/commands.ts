/**
 * Implements `add`, `cancel`, `pause`, `resume` and `stop` by converting their arguments into
 * library calls.
 */
import { addItems } from '../../../library/api/steering/add.ts';
import { cancelItems } from '../../../library/api/steering/cancel.ts';
import { setPaused } from '../../../library/api/steering/pause.ts';
import { stopJob } from '../../../library/api/steering/stop.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { changeableDirs, locateJobInOperands, locateJob } from '../../../jobs/reader/locate.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { jobDirsOf, namedDirs } from '../job-dirs.ts';
import { fileOptionsOf, sourcesOfItems } from '../../../library/options/settings.ts';
import { steer } from './requester.ts';

export const add = async (parsed: Parsed): Promise<number> => {
  const retryFailed = parsed.values['retry-failed'] === true;
  const { inputs, values, command: words } = sourcesOfItems(parsed);
  const hasInputs = inputs.length > 0 || values !== null;
  if (!hasInputs && !retryFailed)
    refuseUsage(
      '`flockstep add` requires --input, --each-line, --table, ::: VALUE..., or --retry-failed',
    );
  if (words.length > 1)
    refuseUsage(
      `unexpected argument ${JSON.stringify(words[1])}: ` +
        "`flockstep add` uses the job's existing command; " +
        'give only the new inputs, with --input, --each-line, --table or :::',
    );
  const dirs = changeableDirs(locateJob(words[0], namedDirs(parsed)));
  if (dirs.output === null)
    refuseUsage("`flockstep add` needs the job's output directory: pass --output");
  const files = fileOptionsOf(inputs, parsed.values, workingDirectory());
  const host = { ...files, dir: dirs.dir, output: dirs.output, values };
  return steer(parsed, dirs, (job) => addItems(job, hasInputs ? host : null, retryFailed));
};

export const cancel = async (parsed: Parsed): Promise<number> => {
  const { dirs, rest } = locateJobInOperands(parsed.operands.slice(0, 1), namedDirs(parsed));
  const queries = [...rest, ...parsed.operands.slice(1)];
  if (queries.length === 0)
    refuseUsage(
      `specify which items to cancel in ${dirs.output ?? dirs.dir}, ` +
        'or use `flockstep stop` to stop the whole job',
    );
  return steer(parsed, dirs, (job) => cancelItems(job, queries));
};

export const pauseOrResume = async (parsed: Parsed): Promise<number> =>
  steer(parsed, jobDirsOf(parsed), (job) => setPaused(job, parsed.command.name === 'pause'));

export const stop = async (parsed: Parsed): Promise<number> =>
  steer(parsed, jobDirsOf(parsed), (job) => stopJob(job, parsed.values.now === true));
