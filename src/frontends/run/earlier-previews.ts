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
import type { Touch } from '../../library/api/touch/touch.ts';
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

/** The items whose edited or adopted output a dry run of `--touch` would accept. */
interface CorrectionsNote {
  /** The digest of its `--only`. */
  readonly only: string | undefined;
  readonly run: string;
  readonly items: readonly string[];
}

/** Previews `--touch` as if the earlier steps had accepted what their dry runs have found. */
export const previewTouch = async (touch: Touch, settings: Settings): Promise<void> => {
  const { scope } = settings.master;
  const [own, only] = [realPathOf(settings.dir), scope?.digest];
  const notes = new SessionNotes<CorrectionsNote>('previewed-corrections-1', own);
  const corrections: (readonly string[])[] = [];
  for (const job of scope?.isEverything === true ? [] : (scope?.upstream?.keys() ?? [])) {
    const note = notes.take(job);
    if (note !== null && note.only === only && note.run === (await latestRunOf(job)))
      corrections.push(note.items);
  }
  await touch.preview(corrections.flat());
  notes.leave(own, { only, run: await latestRunOf(own), items: touch.corrected });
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
