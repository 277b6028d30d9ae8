/** What `--print` of a run has left out, and the line that prints all of it. */
import { resolve } from 'node:path';
import { plural, shellWords } from '../../base/strings/words.ts';
import { COORDINATION_DIRECTORY } from '../../host/inputs/files/job-directories.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import type { Settings } from '../../library/options/settings.ts';

type Dirs = Pick<Settings, 'output' | 'outputAsTyped' | 'dir'>;

/** The line that prints what a run of all present inputs would print, quoted for a shell. */
export const printLine = ({ output, outputAsTyped, dir }: Dirs, tag: boolean): string =>
  shellWords([
    'flockstep',
    'results',
    ...(resolve(dir) === resolve(output, COORDINATION_DIRECTORY) ? [] : ['--dir', dir, '--output']),
    outputAsTyped.startsWith('-') ? `./${outputAsTyped}` : outputAsTyped,
    '--current',
    '--print',
    ...(tag ? ['--tag'] : []),
  ]);

/**
 * `printed` is the number of items that this process has printed, or null if each master prints its
 * own. Returns null if no item that has ended was left out.
 */
export const unprintedWarning = (
  { items, published, failed, earlier = 0, perMaster, masters, resumed }: Report,
  printed: number | null,
  line: string,
): string | null => {
  if (printed === null && (!resumed || perMaster.length < masters)) return null;
  const ofRun = printed ?? perMaster.reduce((sum, each) => sum + each.published + each.failed, 0);
  const left = published - earlier + failed - ofRun;
  if (left <= 0) return null;
  return (
    `--print omitted ${left} of ${plural(items - earlier, 'item')}, which this run did not execute; ` +
    `\`${line}\` prints the whole output`
  );
};
