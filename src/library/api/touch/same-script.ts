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

export class ScriptCorrections {
  private readonly job: string;
  private readonly scope: ItemScope | undefined;
  private readonly isDryRun: boolean;
  private readonly notes: SessionNotes<CorrectionNote>;
  private noted: Promise<void> | undefined;

  constructor(dir: string, scope: ItemScope | undefined, isDryRun: boolean) {
    this.job = realPathOf(dir);
    this.scope = scope;
    this.isDryRun = isDryRun;
    // A dry run reads under another name, so that the real run still gets the notes.
    this.notes = new SessionNotes('corrections-1', isDryRun ? `${this.job} dry run` : this.job);
  }

  /** Resolves to whether an earlier step has just accepted a correction under the same names. */
  async begin(): Promise<boolean> {
    const { scope, notes } = this;
    // A script that is repeated finds the correction already accepted.
    if (notes.peek(this.job) !== null) await this.note();
    if (scope === undefined || scope.isEverything === true) return false;
    let follows = false;
    for (const [job, reached] of scope.upstream ?? []) {
      const note = notes.take(job);
      follows ||=
        reached.size > 0 && note?.only === scope.digest && note.run === (await latestRunOf(job));
    }
    return follows;
  }

  /** Tells the later steps about a correction. Await this before storing it. */
  async note(): Promise<void> {
    const { job, scope, notes } = this;
    if (this.isDryRun) return;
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
