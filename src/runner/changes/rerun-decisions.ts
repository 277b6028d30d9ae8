/**
 * Decides which items are outdated, by comparing the programs and paths that their attempts
 * recorded with the current ones (rules/path-rule.ts).
 */
import type { PathComparisonPort } from '../../base/ports/inputs.ts';
import { comparedPathsOf } from '../../base/records/legacy/named-files.ts';
import { upgradeRevisions } from '../../base/records/legacy/revisions.ts';
import {
  CHANGED_PROGRAM_DIGEST,
  type AttemptResult,
  type ComparedPath,
} from '../../base/records/items/item.ts';
import type { Program } from '../../base/records/record-kinds.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { isAtOrBelow } from '../../base/strings/paths.ts';
import { visitFinishedItems, type FoundCompletion } from '../ledger/finished-items.ts';
import { shardOf, type ShardState } from '../ledger/rules/ledger.ts';
import type { RevisionRequest } from '../ledger/rules/revisions.ts';
import type { DeniedResults } from './rules/denied-results.ts';
import { pathsExemptedBy, PathRule, withDeclared } from './rules/path-rule.ts';
import type { RerunDecision } from './rules/rerun-decision.ts';
import { editedPrograms, hasSetup, isFromSetup } from '../ledger/rules/programs.ts';
import { JobPaths, type ComparedAttempt } from './rules/job-paths.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import type { LedgerPorts } from '../ledger/types.ts';
import { mayHaveDependencies } from './dependency-marks.ts';
import { readPathsToCompare } from './recorded-paths.ts';
import { makesExpanderForAttempts } from '../template/declared-paths.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';

type Ports = Pick<LedgerPorts, 'directory' | 'clock' | 'log'>;

export interface Comparison extends PathComparisonPort {
  /**
   * All revisions (versions of the job's command). The last has the current command and programs.
   */
  readonly revisions: readonly RevisionRequest[];
  /**
   * The current digests of the command's programs, taken after `--setup` has run. If omitted, they
   * come from the last revision and, for programs that the setup provides, from the newest results.
   */
  readonly programs?: readonly Program[] | undefined;
  /**
   * Returns the current version of a program that only an attempt of `revision` has recorded. It
   * serves the reading commands, which cannot search the command for its programs.
   */
  readonly programNow?: ((recorded: Program, revision: number) => Promise<Program>) | undefined;
  /**
   * For each shard, the last transaction whose completion records are compared. Defaults to the
   * last one read.
   */
  readonly until?: readonly number[];
  /** Collects the results with a path that this user may not read. */
  readonly denied: DeniedResults;
  /** Whether to disregard that the input of this attempt changed while its command ran. */
  readonly excusesInput?: (item: string, token: number) => boolean;
}

/** How many results are compared concurrently. */
const BATCH_SIZE = 32;

/**
 * Calls `visit` for each finished attempt, with the paths that the attempt recorded. The same
 * attempt may be visited twice.
 */
export const visitCompletions = async (
  ports: Ports,
  states: readonly ShardState[],
  until: readonly number[],
  visit: (found: FoundCompletion, paths: readonly ComparedPath[]) => Promise<void> | void,
): Promise<void> => {
  const visitWithPaths = (found: FoundCompletion): Promise<void> | void => {
    const { ending, state } = found;
    const hasFailed =
      state?.phase === 'failed' && state.cancelled !== true && ending.result.exitStatus !== null;
    return visit(found, comparedPathsOf(ending.result, hasFailed));
  };
  await visitFinishedItems(ports, states, visitWithPaths, ({ shard }) => ({
    until: until[shard] ?? 0,
    checks: 'digest',
    onDamage: ({ message }) => ports.log.warn({}, message),
  }));
};

/** The absolute paths that `--makes` exempts from the comparison of an attempt. */
const exemptPathsOf = (
  { ending: { item, result } }: FoundCompletion,
  recorded: readonly ComparedPath[],
  declaredBy: ReturnType<typeof makesExpanderForAttempts>,
  { absolute }: PathComparisonPort,
): string[] =>
  (declaredBy?.(result, item) ?? []).flatMap(({ path, kind }) =>
    kind === 'own' ? pathsExemptedBy(absolute(path), recorded, absolute) : [absolute(path)],
  );

/** Whether an earlier revision had a `--makes` value that the last one lacks. */
const dropsDeclaration = (revisions: readonly RevisionRequest[]): boolean =>
  revisions
    .flatMap(({ declared }) => declared?.makes ?? [])
    .some((template) => revisions.at(-1)?.declared?.makes.includes(template) !== true);

/** The paths that an attempt created under `--makes` but that are no longer declared. */
const noLongerDeclared = (
  { made = [] }: AttemptResult,
  declared: readonly string[],
  { absolute }: PathComparisonPort,
): string[] =>
  made
    .map(({ name }) => name)
    .filter((name) => !declared.some((path) => isAtOrBelow(path, absolute(name))));

/**
 * Whether any item has started but not finished. This includes set-aside items, because a run
 * compares paths before it selects its items.
 */
export const hasUnfinished = ({ items }: ShardState): boolean => {
  for (const [, { phase, grants }] of items.started())
    if ((phase === 'pending' || phase === 'leased') && grants > 0) return true;
  return false;
};

/**
 * Estimates the current versions of the command's programs without running `--setup`, which may
 * build some of them. It assumes that the setup would provide the versions that the newest selected
 * results used. All other programs are taken from `revisionPrograms`.
 *
 * If commands were using different versions at the same time, the setup may produce a separate
 * build on each host. No single version is then current, so the setup's programs are left out.
 */
const withLastSetup = async (
  revisionPrograms: readonly Program[],
  ports: Ports,
  states: readonly ShardState[],
  until: readonly number[],
): Promise<readonly Program[]> => {
  if (!hasSetup(revisionPrograms)) return revisionPrograms;
  const periods = new Map<string, { programs: Program[]; from: number; to: number }>();
  for (const shard of states)
    await visitCompletions(ports, [shard], until, ({ ending: { result }, state }) => {
      if (state?.phase !== 'done' || !isSelected(state, shard.selection ?? 0)) return;
      const programs = (result.programs ?? []).filter(isFromSetup);
      if (programs.some(({ sha256 }) => sha256 === CHANGED_PROGRAM_DIGEST)) return;
      const key = JSON.stringify(programs);
      const start = result.startedAt ?? 0;
      const end = start + result.durationMs;
      const { from = start, to = end } = periods.get(key) ?? {};
      periods.set(key, { programs, from: Math.min(from, start), to: Math.max(to, end) });
    });
  const [newest, secondNewest] = [...periods.values()].toSorted((a, b) => b.to - a.to);
  const added =
    newest !== undefined && newest.from > (secondNewest?.to ?? 0) ? newest.programs : [];
  return [...revisionPrograms.filter((each) => !isFromSetup(each)), ...added];
};

/**
 * Tracks edited files for results that were produced by a different command than the current one.
 * Those results are outdated anyway, but a user who wants to accept them needs to see what else
 * changed.
 */
class OtherCommandEdits {
  private readonly rule: PathRule;
  private readonly now: PathComparisonPort;
  private readonly declaredBy: ReturnType<typeof makesExpanderForAttempts>;
  private readonly differing = new Map<string, RerunDecision>();

  constructor(
    rule: PathRule,
    now: PathComparisonPort,
    declaredBy: ReturnType<typeof makesExpanderForAttempts>,
  ) {
    this.rule = rule;
    this.now = now;
    this.declaredBy = declaredBy;
  }

  async note(found: FoundCompletion, recorded: readonly ComparedPath[]): Promise<void> {
    this.rule.noteWrites(recorded, null);
    if (found.state?.round === undefined) return;
    const { now } = this;
    const paths = withDeclared(
      recorded,
      exemptPathsOf(found, recorded, this.declaredBy, now),
      now.absolute,
    );
    const read = paths.filter(({ during }) => during === undefined);
    // The result is outdated anyway, so a path that may not be read is no obstacle.
    const edited = (await now.differing(read, () => undefined)).map(({ name }) => name);
    const { item, token } = found.ending;
    if (edited.length > 0) this.differing.set(item, { token, edited });
  }

  *verdicts(): Generator<[string, RerunDecision]> {
    for (const [item, { token, edited: names }] of this.differing) {
      const edited = names
        .filter((name) => !this.rule.isCreated(name))
        .map((name) => escapeRawBytes(name));
      if (edited.length > 0) yield [item, { token, edited }];
    }
  }
}

export interface ComparedResults {
  readonly paths: JobPaths;
  /**
   * The files and programs that changed or are in doubt, by item. An item without an entry is
   * outdated only if its revision's command or programs differ from the current ones.
   */
  readonly verdicts: Map<string, RerunDecision>;
}

/**
 * Whether `recorded` lists every program in `present`. If `--setup` finished before the revision
 * was stored, its programs are listed in the revision instead of in the attempts.
 */
const listsAllPrograms = (recorded: readonly Program[], present: readonly Program[]): boolean =>
  present.every(({ name }) => recorded.some((each) => each.name === name));

const visitConcurrently: typeof visitCompletions = async (ports, states, until, visit) => {
  const batch: Parameters<typeof visit>[] = [];
  const flush = (): Promise<void> =>
    forEachConcurrently(batch.splice(0), BATCH_SIZE, (given) => visit(...given));
  await visitCompletions(ports, states, until, async (...given) => {
    if (batch.push(given) === BATCH_SIZE) await flush();
  });
  await flush();
};

const classifyItem = (
  { ending, state }: FoundCompletion,
  states: readonly ShardState[],
): Pick<ComparedAttempt, 'isDone' | 'isSelected'> => {
  const selection = states[shardOf(ending.item, states.length)]?.selection ?? 0;
  return { isDone: state?.phase !== 'failed', isSelected: isSelected(state ?? {}, selection) };
};

/** The programs that have changed since an attempt, and its input if that changed while it ran. */
const editedNamesOf = async (
  { ending: { item, token, result }, state }: FoundCompletion,
  ofRevision: readonly Program[],
  present: readonly Program[],
  { excusesInput, programNow }: Pick<Comparison, 'excusesInput' | 'programNow'>,
): Promise<string[]> => {
  const own = result.programs ?? [];
  const unlisted = own.filter(({ name }) => !present.some((each) => each.name === name));
  const others =
    programNow === undefined
      ? []
      : await Promise.all(unlisted.map((each) => programNow(each, state?.round ?? 0)));
  const hasInputChanged = result.inputChanged === true && !excusesInput?.(item, token);
  return editedPrograms([...ofRevision, ...own], [...present, ...others])
    .concat(hasInputChanged ? [result.name ?? 'an input'] : [])
    .map((name) => escapeRawBytes(name));
};

/**
 * Compares each finished attempt's programs and paths with the current ones. Differing paths are
 * evaluated only after all attempts have been read, because one item's record can show that a path
 * of another item is output.
 */
export const readRerunDecisions = async (
  ports: Ports,
  states: readonly ShardState[],
  { until = states.map(({ number }) => number), ...now }: Comparison,
): Promise<ComparedResults> => {
  const verdicts = new Map<string, RerunDecision>();
  let isUnfinished: boolean | undefined;
  const rule = new PathRule(() => (isUnfinished ??= states.some(hasUnfinished)));
  const compared: ComparedResults = { verdicts, paths: new JobPaths(rule) };
  const revisions = upgradeRevisions(now.revisions);
  const [firstShard] = states;
  const lastRevision = revisions.at(-1);
  const isEmpty = until.every((number) => number === 0);
  if (firstShard === undefined || lastRevision === undefined || isEmpty) return compared;
  let { programs = lastRevision.programs } = now;
  const isRebuilt = editedPrograms(lastRevision.programs, programs).length > 0;
  const isCommandUnchanged =
    !isRebuilt && listsAllPrograms(lastRevision.programs, programs) && !dropsDeclaration(revisions);
  if (isCommandUnchanged && !(await mayHaveDependencies(ports, firstShard.epoch))) return compared;
  if (now.programs === undefined) programs = await withLastSetup(programs, ports, states, until);
  const declaredBy = makesExpanderForAttempts(now.revisions);
  const pathsToCompare = await readPathsToCompare(ports, firstShard.epoch, lastRevision, now);
  const otherCommandEdits = new OtherCommandEdits(rule, now, declaredBy);
  const attemptsToEvaluate = new Map<string, ComparedAttempt>();
  const revisionIfSameCommand = ({ state }: FoundCompletion): typeof lastRevision | null => {
    const revision = revisions[(state?.round ?? 0) - 1];
    return revision?.sha256 === lastRevision.sha256 ? revision : null;
  };
  const compare = async (found: FoundCompletion, own: readonly ComparedPath[]): Promise<void> => {
    const recorded = pathsToCompare(found, own);
    const { item, token, result } = found.ending;
    const revision = revisionIfSameCommand(found);
    if (revision === null) return otherCommandEdits.note(found, recorded);
    const declared = exemptPathsOf(found, recorded, declaredBy, now);
    compared.paths.noteUndeclared(noLongerDeclared(result, declared, now));
    const paths = withDeclared(recorded, declared, now.absolute);
    const differing = (await now.differing(paths, now.denied.recorderFor(found.ending))).filter(
      ({ name }) => !declared.some((path) => isAtOrBelow(now.absolute(name), path)),
    );
    // `round` is the ledger's name for the item's revision.
    const { round: number = 0 } = found.state ?? {};
    rule.noteWrites(paths, differing, number);
    const edited = await editedNamesOf(found, revision.programs, programs, now);
    if (edited.length > 0 || isRebuilt || result.programs !== undefined)
      verdicts.set(item, { token, edited });
    const same = paths.filter((path) => path.during === 'changed' && !differing.includes(path));
    const state = classifyItem(found, states);
    const attempt = { token, edited, differing, same, revision: number, ...state };
    if (differing.length + same.length > 0) attemptsToEvaluate.set(item, attempt);
  };
  await visitConcurrently(ports, states, until, compare);
  if (attemptsToEvaluate.size > 0 && rule.needsReads)
    await visitCompletions(ports, states, until, (found, paths) => {
      if (revisionIfSameCommand(found) !== null)
        rule.noteReads(
          found.ending.item,
          pathsToCompare(found, paths),
          found.state?.phase !== 'failed',
        );
    });
  for (const [item, attempt] of attemptsToEvaluate) {
    const decision = compared.paths.evaluateAttempt(attempt);
    if (decision.edited.length + decision.doubted.length > 0) verdicts.set(item, decision);
  }
  for (const decision of otherCommandEdits.verdicts()) verdicts.set(...decision);
  return compared;
};
