/**
 * Finds done items whose declared output paths (`--makes`) are missing or have changed. Each such
 * problem is reported as a `Loss`.
 *
 * The declarations come from the latest revision, that is, the latest version of the job's command.
 * Normally, each path is compared with the state that the attempt recorded. If the user added
 * `--makes` after the attempt ran, there is no such record. The result then counts as lost if the
 * path is missing, was modified after `--makes` was added, or was also the output path of a later
 * attempt.
 */
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { DECLARED_OUTPUT } from '../../base/records/generated/declared-output.ts';
import { OUTPUT_RECORD_BYTES_MAX, outputKey } from '../../base/records/output-key.ts';
import { makesExpanderForAttempts, currentDeclarations } from '../template/declared-paths.ts';
import { layout } from '../../base/records/layout.ts';
import type { FoundCompletion } from '../ledger/finished-items.ts';
import type { CompletionRecord } from '../ledger/completions.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import type { RevisionRequest } from '../ledger/rules/revisions.ts';
import type { DeniedResults } from './rules/denied-results.ts';
import { OutputWriters, type WriterSources } from './output-writers.ts';
import { visitCompletions } from './rerun-decisions.ts';
import type { CheckDeclaredPath } from '../../base/ports/inputs.ts';
import type { Loss, LostAttempts } from '../../base/ports/store.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';

/** How many results are checked concurrently. */
const BATCH_SIZE = 32;

type Ports = Parameters<typeof visitCompletions>[0];

interface CheckerContext extends WriterSources {
  readonly faultOf: CheckDeclaredPath;
  readonly denied: DeniedResults;
  /**
   * Whether the `--makes` templates can be expanded for an item. That requires an earlier or
   * current run that had both `--makes` and input options.
   */
  readonly isExpandable: boolean;
  /**
   * Finds the first revision, from `revision` onwards, that declares `template`, and returns the
   * path of its file on this host. The file's timestamp shows when the template was declared.
   */
  readonly declarationAfter: (revision: number, template: string) => string;
}

const LOSS_MESSAGES = {
  missing: 'is missing',
  edited: 'has changed',
  'edited-after-takeover': 'was changed, perhaps by an attempt that had been taken over',
  'other-version': 'was written for another version of the input',
  overwritten: 'was overwritten by a later attempt',
};

const makeLoss = (path: string, problem: keyof typeof LOSS_MESSAGES): Loss => ({
  state: 'lost',
  reason: `${escapeRawBytes(path)} ${LOSS_MESSAGES[problem]}`,
  ...((problem === 'edited' || problem === 'other-version') && { change: problem }),
  ...(problem === 'edited-after-takeover' && { change: 'edited' }),
  ...(problem === 'missing' && { change: 'deleted' }),
});

/**
 * Combines the losses of one item into one. A loss has a `change` field if the user may accept it.
 * The combined loss has that field only if every loss does, and then has the most serious kind.
 */
const mergeLosses = (losses: readonly Loss[]): Loss => {
  const changes = losses.map(({ change }) => change);
  const change =
    (['deleted', 'other-version'] as const).find((kind) => changes.includes(kind)) ?? 'edited';
  return {
    state: 'lost',
    reason: losses.map(({ reason }) => reason).join('; '),
    ...(!changes.includes(undefined) && { change }),
  };
};

class DeclaredPathChecker {
  private readonly job: CheckerContext;
  private readonly writers: OutputWriters;

  constructor(job: CheckerContext) {
    this.job = job;
    this.writers = new OutputWriters(job);
  }

  /** Checks the attempt's output for one `--makes` template. Returns null if it is not lost. */
  async lossOf(
    completion: CompletionRecord,
    revision: number,
    template: string,
  ): Promise<Loss | null> {
    const { item, result } = completion;
    const { declaredBy, isExpandable } = this.job;
    const faultOf = this.checkerFor(completion);
    // `made` is the attempt's record of the path. It is undefined if the attempt did not record
    // one.
    const made = result.made?.find((each) => each.template === template);
    const problem = made && (await faultOf(made));
    if (problem === 'missing' && made?.deleted === true) return null;
    // Nothing is lost if the recorded path is intact. An unrecorded path is skipped if the template
    // cannot be expanded, or if the command was killed at a time or memory limit and so did not
    // have to create it.
    if (problem === null || (made === undefined && (!isExpandable || result.cause !== undefined)))
      return null;
    // Only paths of kind 'own' can be lost: those that this item must create outside `{out}`.
    const paths = declaredBy(result, item)
      .filter((each) => each.template === template && each.kind === 'own')
      .map(({ path }) => path);
    // Before reporting a loss, look for the output where the template points now. It may be there
    // for one of two reasons:
    // - The attempt recorded the path relative to a different working directory. Nothing is lost if
    //   the file matches that record.
    // - The attempt recorded no path. An existing file counts as its output, unless a later attempt
    //   had the same path, or the file was modified after `--makes` was added.
    for (const name of new Set(paths)) {
      if (name === made?.name || (await faultOf({ ...made, name })) !== null) continue;
      if (made !== undefined) return null;
      if (await this.writers.hasLaterAttempt(name, result)) return makeLoss(name, 'overwritten');
      const since = {
        ms: (result.startedAt ?? 0) + result.durationMs,
        path: this.job.declarationAfter(revision, template),
      };
      const changeSinceDeclared = await faultOf({ name }, since);
      return changeSinceDeclared && this.diagnoseLoss(name, changeSinceDeclared, completion);
    }
    const name = made?.name ?? paths[0];
    return name === undefined ? null : this.diagnoseLoss(name, problem ?? 'missing', completion);
  }

  /**
   * Handles a declaration that was narrowed after the attempt ran, for example from
   * `--makes out/{}` to `--makes out/{}/result.txt`. The other files in the directory may now be
   * inputs. The attempt recorded only the directory as a whole, so the whole directory must still
   * be checked for changes.
   */
  async checkNarrowedDeclaration(
    completion: CompletionRecord,
    templates: readonly string[],
  ): Promise<Loss | null> {
    const { item, result } = completion;
    for (const made of result.made ?? []) {
      if (templates.includes(made.template)) continue;
      const isNarrowed = this.job
        .declaredBy(result, item)
        .some(({ path }) => path.startsWith(`${made.name}/`));
      const problem = isNarrowed ? await this.checkerFor(completion)(made) : null;
      if (problem === 'missing' && made.deleted === true) continue;
      if (problem !== null) return this.diagnoseLoss(made.name, problem, completion);
    }
    return null;
  }

  private checkerFor(completion: CompletionRecord): CheckDeclaredPath {
    const onDenied = this.job.denied.recorderFor(completion);
    return (made, since) => this.job.faultOf(made, since, () => onDenied(made.name));
  }

  private async diagnoseLoss(
    path: string,
    problem: 'missing' | 'changed',
    completion: CompletionRecord,
  ): Promise<Loss> {
    return makeLoss(
      path,
      problem === 'missing' ? problem : await this.writers.causeOfChange(path, completion),
    );
  }
}

/** The inputs of the search for lost `--makes` paths. */
export interface DeclaredSearch {
  readonly epoch: string;
  /** All revisions of the job. The last one has the current declarations. */
  readonly revisions: readonly RevisionRequest[];
  readonly faultOf: CheckDeclaredPath;
  readonly denied: DeniedResults;
  /** Resolves a path from the directory in which the job runs. */
  readonly absolute: (name: string) => string;
  /**
   * For each shard, the last transaction whose finished attempts are checked. Defaults to the last
   * one read.
   */
  readonly until?: readonly number[];
}

/**
 * Returns `stored`, the losses found in the result store, merged with the losses of declared paths.
 */
export const withDeclaredLosses = async (
  stored: LostAttempts,
  ports: Ports,
  states: readonly ShardState[],
  {
    epoch,
    revisions,
    faultOf,
    denied,
    absolute,
    until = states.map(({ number }) => number),
  }: DeclaredSearch,
): Promise<LostAttempts> => {
  const [declared, declaredBy] = [
    currentDeclarations(revisions),
    makesExpanderForAttempts(revisions),
  ];
  if (declared === undefined || declaredBy === null) return stored;
  const visit = (each: Parameters<typeof visitCompletions>[3]): Promise<void> =>
    visitCompletions(ports, states, until, each);
  const checker = new DeclaredPathChecker({
    visit,
    declaredBy,
    faultOf,
    denied,
    recordedWriter: async (path) => {
      const file = layout.declaredOutput(epoch, outputKey(epoch, absolute(path), absolute('.')));
      const opened = await withRetry(ports.directory, () =>
        readRecordOnce(ports.directory, file, DECLARED_OUTPUT, OUTPUT_RECORD_BYTES_MAX),
      );
      return opened.ok ? opened.value : undefined;
    },
    isExpandable: declared.items !== undefined,
    declarationAfter: (revision, template) => {
      const index = revisions.findIndex(
        (each, at) => at + 1 >= revision && each.declared?.makes.includes(template),
      );
      return ports.directory.hostPath(layout.revision(epoch, index + 1));
    },
  });
  const losses = new Map(stored);
  const check = async ({ ending, state }: FoundCompletion): Promise<void> => {
    const { item, token, result } = ending;
    const checked = [await checker.checkNarrowedDeclaration(ending, declared.makes)];
    // `round` is the ledger's name for the item's revision.
    for (const template of declared.makes)
      checked.push(await checker.lossOf(ending, state?.round ?? 0, template));
    const found = checked.filter((loss) => loss !== null);
    if (found.length === 0) return;
    const storeLoss = stored.get(item)?.loss ?? [];
    losses.set(item, { token, name: result.name, loss: mergeLosses(found.concat(storeLoss)) });
  };
  const batch: FoundCompletion[] = [];
  await visit(async (found) => {
    const { ending, state } = found;
    if (state?.phase !== 'done' || stored.get(ending.item)?.loss.state === 'lost') return;
    if (batch.push(found) === BATCH_SIZE)
      await forEachConcurrently(batch.splice(0), BATCH_SIZE, check);
  });
  await forEachConcurrently(batch, BATCH_SIZE, check);
  return losses;
};
