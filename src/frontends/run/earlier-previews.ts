/**
 * Passes what a dry run has found to the dry runs of later steps in the same session. They could not
 * otherwise see a new step's items, or an edit to an earlier step's command line.
 */
import { realPathOf } from '../../host/fs/paths.ts';
import type { PendingItem } from '../../host/inputs/preview.ts';
import { SessionNotes } from '../../host/process/session-notes.ts';
import type { EarlierPreview } from '../../jobs/pipelines/earlier-preview.ts';
import { latestRunOf } from '../../jobs/pipelines/forecast.ts';
import type { RunPreview } from '../../library/api/preview.ts';
import type { Settings } from '../../library/options/settings.ts';

/** Later steps learn about this many items. They count any others as unknown. */
const ITEMS_MAX = 100_000;

const notesOf = ({ dir }: Settings): SessionNotes<EarlierPreview> =>
  new SessionNotes('preview-2', realPathOf(dir));

/** The output directories of the jobs that have been previewed, in any session. */
const previewedOutputs = new SessionNotes<true>('previewed-1', '', null);

/** Makes a step's preview include the effects of running its earlier steps first. */
export const withEarlierPreviews = (settings: Settings): Settings => {
  if (settings.step === undefined) return settings;
  const notes = notesOf(settings);
  const step: Settings['step'] = {
    ...settings.step,
    previewOf: (job) => notes.take(job),
    wasPreviewed: (output) => previewedOutputs.peek(output) === true,
  };
  return { ...settings, step };
};

/** Collects the items that would run, for the dry runs of later steps. */
export class PreviewNote {
  private readonly items: EarlierPreview['items'][number][] = [];

  add({ name, origin, parameters = [] }: PendingItem): void {
    if (name !== null && this.items.length < ITEMS_MAX)
      this.items.push({ name, origin: origin ?? name, parameters });
  }

  async leave(settings: Settings, preview: RunPreview): Promise<void> {
    const { toRun, job, earlierSteps = [], earlierUnfinished = [] } = preview;
    const { items } = this;
    const only = settings.master.scope?.digest;
    if (job === undefined) previewedOutputs.leave(realPathOf(settings.output), true);
    notesOf(settings).leave(realPathOf(settings.dir), {
      run: await latestRunOf(settings.dir),
      items,
      hasUnknownItems:
        items.length < toRun || earlierSteps.some(({ hasUnknownItems }) => hasUnknownItems),
      changesItems:
        job?.changesItems === true || earlierSteps.some(({ changesItems }) => changesItems),
      ...(only !== undefined && {
        only,
        leftOut: job?.leftOut ?? preview.items - toRun,
        earlierUnfinished,
      }),
    });
  }
}
