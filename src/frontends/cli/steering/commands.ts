/** `add`, `cancel`, `pause`, `resume` and `stop`: turns their arguments into requests of the library. */
import { addItems } from '../../../library/api/steering/add.ts';
import { cancelItems } from '../../../library/api/steering/cancel.ts';
import { setPaused } from '../../../library/api/steering/pause.ts';
import { stopJob } from '../../../library/api/steering/stop.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { placeAmong, placeOfJob } from '../../../jobs/reader/locate.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { namedPlace } from '../place.ts';
import { fileOptionsOf, sourcesOfItems } from '../../../library/options/settings.ts';
import { steer } from './requester.ts';

export const add = async (parsed: Parsed): Promise<number> => {
  const retryFailed = parsed.values['retry-failed'] === true;
  const { inputs, values, command: words } = sourcesOfItems(parsed);
  const hasInputs = inputs.length > 0 || values !== null;
  if (!hasInputs && !retryFailed)
    refuseUsage(
      'add which inputs? Give --input, --each-line, --table, ::: and values, or --retry-failed',
    );
  if (words.length > 1)
    refuseUsage(
      `add takes one kind of inputs and no command, but ${JSON.stringify(words[1])} follows`,
    );
  const place = placeOfJob(words[0], namedPlace(parsed));
  if (place.output === null)
    refuseUsage('add needs the output directory of the job: give --output');
  const files = fileOptionsOf(inputs, parsed.values, workingDirectory());
  const host = { ...files, dir: place.dir, output: place.output, values };
  return steer(parsed, place, (job) => addItems(job, hasInputs ? host : null, retryFailed));
};

export const cancel = async (parsed: Parsed): Promise<number> => {
  const { place, rest } = placeAmong(parsed.operands.slice(0, 1), namedPlace(parsed));
  const queries = [...rest, ...parsed.operands.slice(1)];
  if (queries.length === 0)
    refuseUsage(
      `cancel which items of ${place.output ?? place.dir}? \`flockstep stop\` ends the whole job`,
    );
  return steer(parsed, place, (job) => cancelItems(job, queries));
};

export const pauseOrResume = async (parsed: Parsed): Promise<number> => {
  const place = placeOfJob(parsed.operands[0], namedPlace(parsed));
  return steer(parsed, place, (job) => setPaused(job, parsed.command.name === 'pause'));
};

export const stop = async (parsed: Parsed): Promise<number> => {
  const place = placeOfJob(parsed.operands[0], namedPlace(parsed));
  return steer(parsed, place, (job) => stopJob(job, parsed.values.now === true));
};
