/**
 * Finds the done items whose declared paths (`--makes`) are missing or have changed.
 *
 * The last revision says what is declared. An attempt that ran before a declaration has no record of its
 * path. It is lost if the path is missing, has been written since the revision that declared it, or a later
 * attempt has had the same path.
 */
import {
  declaredByAttempts,
  presentDeclarations,
  type DeclaredPath,
} from '../../base/template/declared-paths.ts';
import { layout } from '../../base/records/layout.ts';
import type { FoundEnding } from '../ledger/ended-items.ts';
import type { Ending } from '../ledger/endings.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import type { RevisionRequest } from '../ledger/rules/revisions.ts';
import { visitEndings } from './verdicts.ts';
import type { FaultOfMade } from '../../base/ports/inputs.ts';
import type { Loss, LostAttempts } from '../../base/ports/store.ts';
import type { AttemptResult } from '../../base/records/items/item.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';

/** The results whose paths are compared at the same time. */
const BATCH = 32;

type Ports = Parameters<typeof visitEndings>[0];
type Visit = (visit: Parameters<typeof visitEndings>[3]) => Promise<void>;

interface Judged {
  readonly visit: Visit;
  readonly declaredBy: (result: AttemptResult, item: string) => DeclaredPath[];
  readonly faultOf: FaultOfMade;
  /** Whether the templates can be expanded, which needs a run that had both `--makes` and input options. */
  readonly isExpandable: boolean;
  /** The path on this host of the record of the first later revision that declares `template`. */
  readonly declarationAfter: (revision: number, template: string) => string;
}

type Fault = NonNullable<Awaited<ReturnType<FaultOfMade>>> | 'was written again since';

const lossAt = (path: string, fault: Fault): Loss => ({
  state: 'lost',
  reason: `${escapeRawBytes(path)} ${fault}`,
  ...(fault === 'has changed' && { isEdited: true }),
});

class Judge {
  private readonly job: Judged;
  /** For each path, when its last attempt began. This is read only for attempts that have not recorded the path. */
  private starts: Promise<Map<string, number>> | undefined;

  constructor(job: Judged) {
    this.job = job;
  }

  /** Null unless the attempt has lost the path of this template. */
  async lossOf({ item, result }: Ending, revision: number, template: string): Promise<Loss | null> {
    const { declaredBy, faultOf, isExpandable } = this.job;
    const made = result.made?.find((each) => each.template === template);
    const fault = made && (await faultOf(made));
    // A command that was ended at a limit need not have made its paths.
    if (fault === null || (made === undefined && (!isExpandable || result.cause !== undefined)))
      return null;
    const paths = declaredBy(result, item)
      .filter((each) => each.template === template && each.kind === 'own')
      .map(({ path }) => path);
    // The attempt may have recorded the path relative to another working directory than the current one.
    for (const name of new Set(paths)) {
      if (name === made?.name || (await faultOf({ ...made, name })) !== null) continue;
      if (made !== undefined) return null;
      if (await this.isOverwritten(name, result)) return lossAt(name, 'was written again since');
      const since = {
        ms: (result.startedAt ?? 0) + result.durationMs,
        path: this.job.declarationAfter(revision, template),
      };
      const later = await faultOf({ name }, since);
      return later && lossAt(name, later);
    }
    const name = made?.name ?? paths[0];
    return name === undefined ? null : lossAt(name, fault ?? 'is missing');
  }

  /**
   * An attempt that has declared a whole directory has no other record of the inputs in it. So the directory
   * is still compared after the line has come to declare only some of its files.
   */
  async changeOfNarrowed(
    { item, result }: Ending,
    templates: readonly string[],
  ): Promise<Loss | null> {
    for (const made of result.made ?? []) {
      if (templates.includes(made.template)) continue;
      const isNarrowed = this.job
        .declaredBy(result, item)
        .some(({ path }) => path.startsWith(`${made.name}/`));
      const fault = isNarrowed ? await this.job.faultOf(made) : null;
      if (fault !== null) return lossAt(made.name, fault);
    }
    return null;
  }

  private async isOverwritten(path: string, { startedAt = 0 }: AttemptResult): Promise<boolean> {
    return ((await (this.starts ??= this.readStarts())).get(path) ?? 0) > startedAt;
  }

  private async readStarts(): Promise<Map<string, number>> {
    const starts = new Map<string, number>();
    await this.job.visit(({ ending: { item, result } }) => {
      for (const { path } of this.job.declaredBy(result, item))
        starts.set(path, Math.max(starts.get(path) ?? 0, result.startedAt ?? 0));
    });
    return starts;
  }
}

export interface DeclaredSearch {
  readonly epoch: string;
  /** All revisions of the job. The last one has the present declarations. */
  readonly revisions: readonly RevisionRequest[];
  readonly faultOf: FaultOfMade;
  /** For each shard, the last transaction whose endings count. Default: all that were read. */
  readonly until?: readonly number[];
}

/** Adds these losses to those of the store. */
export const withDeclaredLosses = async (
  stored: LostAttempts,
  ports: Ports,
  states: readonly ShardState[],
  { epoch, revisions, faultOf, until = states.map(({ number }) => number) }: DeclaredSearch,
): Promise<LostAttempts> => {
  const [declared, declaredBy] = [presentDeclarations(revisions), declaredByAttempts(revisions)];
  if (declared === undefined || declaredBy === null) return stored;
  const visit: Visit = (each) => visitEndings(ports, states, until, each);
  const judge = new Judge({
    visit,
    declaredBy,
    faultOf,
    isExpandable: declared.items !== undefined,
    declarationAfter: (revision, template) => {
      const index = revisions.findIndex(
        (each, at) => at + 1 >= revision && each.declared?.makes.includes(template),
      );
      return ports.directory.hostPath(layout.revision(epoch, index + 1));
    },
  });
  const losses = new Map(stored);
  const check = async ({ ending, state }: FoundEnding): Promise<void> => {
    const { item, token, result } = ending;
    let loss: Loss | null = null;
    for (const template of declared.makes)
      loss ??= await judge.lossOf(ending, state?.round ?? 0, template);
    loss ??= await judge.changeOfNarrowed(ending, declared.makes);
    if (loss !== null) losses.set(item, { token, name: result.name, loss });
  };
  const batch: FoundEnding[] = [];
  await visit(async (found) => {
    const { ending, state } = found;
    if (state?.phase !== 'done' || stored.get(ending.item)?.loss.state === 'lost') return;
    if (batch.push(found) === BATCH) await Promise.all(batch.splice(0).map(check));
  });
  await Promise.all(batch.map(check));
  return losses;
};
