/**
 * Handles leftovers: directories in an export that do not hold current results. Decides whether
 * they may be removed, and formats the warnings about them.
 */
import { relative } from 'node:path';
import type { JobReader } from '../reader/open.ts';
import { readStep } from '../reader/step-record.ts';
import { lastSelection, readRefusal } from '../../runner/ledger/selection/selections.ts';
import { shellWords } from '../../base/strings/words.ts';

/**
 * Returns why the last run may have omitted items that the user still wants, for example because it
 * rejected an input. Such items are not current, but an export must keep their results. Null if
 * there is no such reason.
 */
export const whyItemsAreMissing = async ({
  directory,
  view,
}: JobReader): Promise<string | null> => {
  if ((await readRefusal(directory, view.epoch)) !== null)
    return 'skipped some inputs that it could not use';
  const problems = (await readStep(directory))?.end?.problems ?? [];
  return problems.length === 0 ? null : 'skipped items that an earlier step had not completed';
};

/**
 * Whether a resumed run has not finished listing its inputs. Items become current only as they are
 * listed, so `--current` would omit the rest.
 */
export const hasUnlistedInputs = async ({ directory, view }: JobReader): Promise<boolean> => {
  const { selection, isIncomplete } = await lastSelection(directory, view.epoch);
  return isIncomplete && selection > 1;
};

/** Whether the last run left out a done item that the run before it had selected. */
export const hasJustDroppedItems = async (job: JobReader | null): Promise<boolean> =>
  job === null ||
  (await job.ledger()).states.some(({ items, selection }) => {
    const [first] = items.doneWhere((entry) => items.done.selection(entry) === selection - 1);
    return first !== undefined;
  });

/**
 * What a leftover directory holds:
 *
 * - `older`: an earlier result of an item that is now unfinished, or whose latest result was not
 *   exported.
 * - `earlier`: the latest result of an item that is no longer current.
 * - `foreign`: a result of another job.
 */
export type LeftoverKind = 'older' | 'earlier' | 'foreign';

/**
 * Returns the warning about one kind of leftovers. It suggests a command only if that command would
 * remove them. `output` is the job's output directory, and `typed` is the export directory as the
 * user typed it.
 */
export const leftoverText = async (
  kind: LeftoverKind,
  job: JobReader | null,
  { output, typed }: { readonly output: string; readonly typed: string },
): Promise<{ readonly text: string; readonly remedy?: string }> => {
  if (kind === 'older')
    return {
      text: 'these directories still hold older results, because their items are unfinished or were not exported',
    };
  if (kind === 'foreign')
    return {
      text:
        'these directories were left in place, because they hold results of another job ' +
        '(possibly a retired or deleted one)',
    };
  const text =
    'these directories were left in place, though their items are not in the latest selection';
  if (job === null || (await hasUnlistedInputs(job)) || (await whyItemsAreMissing(job)) !== null)
    return { text };
  const relativeOutput = relative('.', output);
  const outputArgument = /^(?:\.\.|-|$)/.test(relativeOutput) ? output : relativeOutput;
  const pruneCommand = `flockstep results ${shellWords([outputArgument, '--done', '--current', '--export', typed])}`;
  return { text, remedy: `to remove them: ${pruneCommand}` };
};
