/**
 * Keeps `--touch --only NAME` from hiding a correction, when a script passes it to every step. The
 * name vouches for the corrected item in the first step that has it. In later steps, the same name
 * would also vouch for results that were computed without the correction.
 */
import type { FoundInput } from '../../../base/ports/inputs.ts';
import { valuesOf } from '../../../base/records/items/values.ts';
import { realPathOf } from '../../../host/fs/paths.ts';
import { SessionNotes } from '../../../host/process/session-notes.ts';
import { latestRunOf } from '../../../jobs/pipelines/forecast.ts';
import type { ItemScope } from '../../../runner/ledger/rules/scope.ts';
import type { Predecessor } from '../../../runner/plan/versions.ts';

/** Says that `--touch` has accepted output that the user supplied, in this run or an earlier one. */
interface CorrectionNote {
  /** The digest of the run's `--only`, or ''. */
  readonly only: string;
  readonly run: string;
}

/** Says which items a dry run of `--touch` would accept with the user's output. */
interface PreviewNote extends CorrectionNote {
  readonly items: readonly string[];
}

export class ScriptCorrections {
  private readonly job: string;
  private readonly scope: ItemScope | undefined;
  private readonly isDryRun: boolean;
  private readonly notes: SessionNotes<CorrectionNote>;
  private readonly previews: SessionNotes<PreviewNote>;
  /** In a dry run, the items that this step would correct, and those that earlier steps would. */
  private readonly previewed = { own: [] as string[], upstream: new Set<string>() };
  private noted: Promise<void> | undefined;

  constructor(dir: string, scope: ItemScope | undefined, isDryRun: boolean) {
    this.job = realPathOf(dir);
    this.scope = scope;
    this.isDryRun = isDryRun;
    // A dry run reads under another name, so that the real run still gets the notes.
    this.notes = new SessionNotes('corrections-1', isDryRun ? `${this.job} dry run` : this.job);
    this.previews = new SessionNotes('previewed-corrections-1', this.job);
  }

  /** Resolves to whether an earlier step has just accepted a correction under the same names. */
  async begin(): Promise<boolean> {
    const { scope, notes } = this;
    // A script that is repeated finds the correction already accepted.
    if (!this.isDryRun && notes.peek(this.job) !== null) await this.leaveNote();
    if (scope === undefined || scope.isEverything === true) return false;
    let follows = false;
    for (const [job, reached] of scope.upstream ?? []) {
      const run = await latestRunOf(job);
      const applies = (note: CorrectionNote | null): boolean =>
        reached.size > 0 && note?.only === scope.digest && note.run === run;
      if (applies(notes.take(job))) follows = true;
      const preview = this.isDryRun ? this.previews.take(job) : null;
      if (applies(preview))
        for (const item of preview?.items ?? []) this.previewed.upstream.add(item);
    }
    return follows;
  }

  /** Tells the later steps about a correction. Await this before storing it. */
  async note(item: string): Promise<void> {
    if (this.isDryRun) this.previewed.own.push(item);
    else await this.leaveNote();
  }

  /** In a dry run, whether the input is made of a result that an earlier step would correct. */
  wouldReach({ from = [] }: FoundInput): boolean {
    return from.some((each) => 'item' in each && this.previewed.upstream.has(each.item));
  }

  /** Passes the findings of a dry run on to those of the later steps. */
  async end(): Promise<void> {
    if (!this.isDryRun) return;
    const [only, run] = [this.scope?.digest ?? '', await latestRunOf(this.job)];
    this.previews.leave(this.job, { only, run, items: this.previewed.own });
  }

  private async leaveNote(): Promise<void> {
    const { job, scope, notes } = this;
    await (this.noted ??= latestRunOf(job).then((run) =>
      notes.leave(job, { only: scope?.digest ?? '', run }),
    ));
  }
}

/** Whether the item reads other output of an earlier step than its predecessor did. */
export const hasOtherUpstreamOutput = (
  { from, id, idWith }: FoundInput,
  { item, result: { content = item, parameters = [] } }: Predecessor,
): boolean => from !== undefined && (idWith?.(valuesOf(parameters)) ?? id) !== content;
