/** Builds the commands that complete a job, or a pipeline, in which items failed or were left out. */
import { onFailure } from '../../base/errors/expected-failures.ts';
import { decodeFinalMessage } from '../../base/records/items/item.ts';
import { printable } from '../../base/strings/words.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { readMasterNotes } from '../reader/why/logs.ts';
import type { JobReader } from '../reader/open.ts';
import { openCount } from '../reader/rules/why.ts';
import { SuggestedCommands } from '../reader/states/suggested-commands.ts';
import { followLink } from '../reader/step-record.ts';
import { isJobActive, readActivity } from './activity.ts';
import { isOutdated } from './problems.ts';
import { readCurrentStep } from './step.ts';

/** The option, if any, that kept the job's last run from running all items. */
export const restrictionOfLastRun = ({
  directory,
  view,
}: JobReader): '--touch' | '--only' | null => {
  const [root] = view.members;
  if (root === undefined) return null;
  const notes = readMasterNotes({ root: directory.root, epoch: view.epoch }, root.incarnation);
  return decodeFinalMessage(notes.findLast(({ kind }) => kind === 'ended')?.text ?? '').restriction;
};

/** `name` is null for the job that the user asked about. */
const lineOf = async (
  directory: RealDirectory,
  name: string | null,
  followsOthers: boolean,
): Promise<string | null> => {
  const activity = await readActivity(directory);
  const { job, state } = activity;
  if (job === null || state === null || isJobActive(activity)) return null;
  const commands = new SuggestedCommands(job, name);
  const labelled = (purpose: string, command: string): string =>
    printable(`${followsOthers ? 'then, ' : ''}to ${purpose}: ${command}`);
  const line = (purpose: string, ...options: string[]): string =>
    labelled(purpose, commands.commandFor({ purpose: 'rerun', options }));
  const of = name === null ? '' : ` of ${name}`;
  if (commands.unfinishedRerun !== null && state.phase !== 'done')
    return labelled(`resume the rerun${of}`, commands.resumeCommand());
  const hasRemaining = openCount(state.items) > 0 && restrictionOfLastRun(job) !== null;
  if (state.items.failed > 0)
    return line(
      `${hasRemaining ? 'run the remaining and' : 'retry'} the failed items${of}`,
      '--retry-failed',
    );
  if (hasRemaining) return line(`run the remaining items${of}`);
  const { problems = [], missing } = (await readCurrentStep(directory))?.end ?? {};
  const hasWithheldItems = isOutdated(problems) && missing !== undefined;
  return followsOthers || hasWithheldItems ? line(`update ${name ?? 'this step'}`) : null;
};

/** Returns one line for each step that has to run, in order, with a purpose and a command. */
export const readNextCommands = async (last: RealDirectory): Promise<string[]> => {
  const lines: string[] = [];
  const hasLine = new Map<string, boolean>();
  const visit = async (directory: RealDirectory, name: string | null): Promise<boolean> => {
    const known = hasLine.get(directory.root);
    if (known !== undefined) return known;
    // The entry ends the recursion if the jobs form a cycle.
    hasLine.set(directory.root, false);
    let followsOthers = false;
    for (const link of (await readCurrentStep(directory))?.from ?? []) {
      const earlier = followLink(directory, link);
      if (earlier !== null && (await visit(earlier, link.name))) followsOthers = true;
    }
    const line = await lineOf(directory, name, followsOthers);
    if (line !== null) lines.push(line);
    hasLine.set(directory.root, line !== null);
    return line !== null;
  };
  return visit(last, null).then(() => lines, onFailure([]));
};
