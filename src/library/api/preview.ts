/**
 * Predicts what a run would do, without writing anything. If the output directory holds a job,
 * every input is selected in an in-memory copy of the ledger; otherwise the inputs are only
 * counted. To save time, a large file that the job has never hashed is read only if the prediction
 * depends on its digest.
 */
import { streamLimitOf } from '../../runner/scheduler/output-limits.ts';
import { resolve } from 'node:path';
import { collectDoubts } from '../../runner/changes/rules/doubts.ts';
import { itemsOf } from '../../runner/explore/adoption.ts';
import { entriesOf } from '../../runner/explore/log.ts';
import {
  commandValuesOf,
  preview,
  createPreviewInputs,
  scanInputs,
  type OnPendingItem,
  type PendingItem,
  type Preview,
  type PreviewOptions,
} from '../../host/inputs/preview.ts';
import { countInScope, isInScope, type ItemScope } from '../../runner/ledger/rules/scope.ts';
import { AFTER_ABANDONED_RERUN } from '../../runner/plan/advice.ts';
import type { PlanNotice } from '../../runner/plan/notices.ts';
import { reviewPlan } from '../../runner/plan/verdict.ts';
import {
  countUnrepresented,
  planItem,
  rerunDecisionOf,
  type PlanFacts,
} from '../../runner/plan/plan.ts';
import { reasonsText } from '../../runner/plan/reasons.ts';
import { findPredecessors } from '../../runner/plan/versions.ts';
import { withAwaitedSteps, type EarlierStep } from './awaited-steps.ts';
import { searchPathOf } from './command-ports.ts';
import { corpusOptions } from './master.ts';
import type { HostOptions, StepHostOptions } from '../options/host-options.ts';
import type { FoundInput, InputPort, ListedValues, TimeMarks } from '../../base/ports/inputs.ts';
import { silentLog, type Log } from '../../base/ports/log.ts';
import { catalogInMemory } from '../../base/ports/sources.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { itemContentOf, type NewItem } from '../../runner/ledger/rules/requests.ts';
import { countsOf, hasFailures } from '../../runner/ledger/rules/counts.ts';
import type { ItemState, LedgerCounts } from '../../base/records/items/item.ts';
import type { Job } from '../../base/records/record-kinds.ts';
import { revisionRequest } from '../../runner/ledger/rules/revisions.ts';
import { numberIn } from '../../base/records/items/values.ts';
import { resolveFinalLink, isCoordination } from '../../jobs/reader/locate.ts';
import { findJob } from '../../jobs/reader/open.ts';
import { SLOW_READ_BYTES } from '../../host/inputs/files/identifier.ts';
import {
  IMPORT_BATCH_SIZE,
  enteredJob,
  knownInputsLookup,
  newItemOf,
} from '../../runner/scheduler/input-import.ts';
import { readJob, warnIfOncePerContentIgnored } from '../../runner/ledger/selection/job-record.ts';
import { ledgerCopy, storedPositionsOf } from '../../runner/ledger/copy.ts';
import { readLedger } from '../../runner/ledger/reader.ts';
import type { Protected } from '../../host/inputs/paths/clean-paths.ts';
import { ItemNumbers } from '../../runner/ledger/selection/item-numbers.ts';
import { Selector } from '../../runner/ledger/selection/selector.ts';
import type { LedgerPorts } from '../../runner/ledger/types.ts';
import { selectReused } from '../../runner/steering/add.ts';
import { readAdditionsOfRun } from '../../runner/steering/additions.ts';
import { applyRequests } from '../../runner/steering/apply.ts';
import { readHeldCancels } from '../../runner/steering/held-cancels.ts';
import { readLogEnd, type LogEnd } from '../../runner/steering/log.ts';
import { CorrectedInputs } from '../../runner/ledger/selection/corrected-inputs.ts';
import type { MasterOptions } from '../../runner/master/options.ts';
import { checkRepeatedCommand, previewRevision } from '../../runner/ledger/selection/revisions.ts';
import { PathComparison } from '../../host/inputs/paths/path-comparison.ts';
import {
  checkCanContinue,
  lastSelection,
  readRefusal,
} from '../../runner/ledger/selection/selections.ts';
import { readSources } from '../../runner/ledger/selection/source-catalog.ts';
import { checkCommand } from '../../host/workers/command/check.ts';
import {
  coverageAsPrograms,
  installedToolsIn,
  programFiles,
  programsOf,
  textsAsPrograms,
} from '../../host/workers/command/programs.ts';
import { readSalt, variablesOf } from '../../host/workers/command/variables.ts';
import { layout } from '../../base/records/layout.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { identityRuleOf } from '../../base/records/legacy/identity-rule.ts';
import { commandIdentity } from '../../runner/template/template.ts';
import { realStore } from '../../jobs/store/store-port.ts';
import { declarationsOf } from '../../runner/template/declared-paths.ts';
import type { RealCorpus } from '../../host/inputs/corpus.ts';
import { PlannedActions } from '../../host/inputs/paths/planned-actions.ts';
import { throwDenied, throwIfDenied } from '../../host/inputs/paths/denied-paths.ts';
import { declaredPathChecker } from '../../host/inputs/paths/made-paths.ts';
import { DeniedResults } from '../../runner/changes/rules/denied-results.ts';
import { DeclaredOwners } from '../../runner/changes/declared-owners.ts';
import { evaluateResults, type ResultsEvaluation } from '../../runner/changes/evaluation.ts';
import type { JobPaths } from '../../runner/changes/rules/job-paths.ts';
import { timeMarksOf } from '../../runner/changes/path-notices.ts';
import { commandLimitsOf } from '../../runner/scheduler/attempt-limits.ts';
import {
  findAbandonedRevision,
  countUnreplacedResults,
} from '../../runner/ledger/selection/abandoned-rerun.ts';
import { hasResult } from '../../runner/ledger/rules/selection.ts';
import { restoreRetained } from '../../runner/ledger/rules/retained.ts';

/** The size of a set of inputs, and a sample of their names. */
export interface Names {
  count: number;
  /** The first few names, up to the `count` passed to `previewHost`. */
  readonly first: string[];
}

export interface RunPreview extends Preview, Pick<Protected, 'earlierResultAt'> {
  /** Why the upstream steps are incomplete. */
  readonly earlierProblems?: readonly string[];
  /** Why the upstream steps would remain unfinished, even if this step does not need all results. */
  readonly earlierUnfinished?: readonly string[];
  /** The upstream steps that would have to run first. */
  readonly earlierSteps?: readonly EarlierStep[];
  /** Omitted if the output directory holds no job yet. */
  readonly job?: {
    /** The job's item counts as they would be once the run had listed all its inputs. */
    readonly counts: LedgerCounts;
    /** Names of the inputs that would not run again. */
    readonly done: Names;
    readonly failed: Names;
    /** The number of done items that `--only` excludes although they are not up to date. */
    readonly excluded: number;
    /** The number of items that `--only` would leave without any result. */
    readonly leftOut: number;
    /** Whether the run would leave out items of the previous run, or bring back older ones. */
    readonly changesItems: boolean;
    /**
     * Messages for the user about outdated results. The run would either keep such a result or, if
     * its input has changed, replace it by running a new item.
     */
    readonly notices: readonly PlanNotice[];
    /** Why the run would end with E_OUTDATED if it had nothing to do, or null. */
    readonly verdict: PlanNotice | null;
    /** The number of failed items that affect the exit status. */
    readonly failures: number;
    /** The paths that changed while a command ran. */
    readonly doubts: readonly string[];
    /** The placeholder values of the first few inputs. */
    readonly listed: readonly ListedValues[];
    /** What past attempts recorded about the paths in the command. */
    readonly paths: JobPaths;
    /**
     * Paths whose timestamps show when the job started and when its commands ended. Null while any
     * item is leased, because that item's command may have written files later than the timestamps
     * suggest.
     */
    readonly timeMarks: TimeMarks | null;
    /** Whether the run would select exactly the same items as the previous run. */
    readonly isSameSelection: boolean;
    /**
     * Whether the run would start by restoring old results. An item that is marked for a rerun
     * retains its previous result, which can be restored if the rerun was interrupted.
     */
    readonly restoresResults: boolean;
    /** The numbers of the latest view and request that the preview read. */
    readonly view: number;
    readonly request: number;
  };
}

export interface StoredJob {
  readonly ports: LedgerPorts;
  readonly job: Job;
  /** The number of the job's latest view. */
  readonly view: number;
}

export const findStoredJob = async (root: string, log: Log): Promise<StoredJob | null> => {
  const found = isCoordination(root) ? await findJob(resolveFinalLink(root)) : null;
  if (found?.hasLedger() !== true) return null;
  const { ports, view } = found;
  return { ports: { ...ports, log }, job: await readJob(ports, view.epoch), view: view.view };
};

/**
 * Selects all inputs in the copy of the ledger. For each finished item that would run again, adds
 * its previous state to `reopened`.
 *
 * The returned `oldest` lets the caller tell whether the previous run selected all of these inputs
 * too. Each item records the number of the last selection that included it, and `oldest` is the
 * lowest such number among the inputs that are not new.
 */
const selectInputs = async (
  corpus: InputPort,
  selector: Selector,
  namesMax: number,
  reopened: Map<string, ItemState>,
  isExcluded: (item: string, state: ItemState) => boolean,
): Promise<
  Pick<Preview, 'refused'> & {
    excluded: number;
    done: Names;
    failed: Names;
    oldest: number;
    hasNew: boolean;
    listed: ListedValues[];
  }
> => {
  const listed: ListedValues[] = [];
  const done: Names = { count: 0, first: [] };
  const failed: Names = { count: 0, first: [] };
  let [oldest, hasNew, excluded] = [Infinity, false, 0];
  const corrected = new CorrectedInputs(selector);
  const stateOf = (item: NewItem): ItemState | undefined => selector.stateOf(selector.keyOf(item));
  const select = async (items: readonly NewItem[]): Promise<void> => {
    const statesBefore = items.map(stateOf);
    for (const state of statesBefore) oldest = Math.min(oldest, state?.selection ?? Infinity);
    hasNew ||= statesBefore.includes(undefined);
    await selector.add(items);
    for (const [at, item] of items.entries()) {
      const state = statesBefore[at];
      const hadFinished = state?.phase === 'done' || state?.phase === 'failed';
      if (hadFinished && stateOf(item)?.phase === 'pending')
        reopened.set(selector.keyOf(item), state);
    }
    await corrected.withdrawFailed(items);
    for (const item of items) {
      const state = stateOf(item);
      if (state === undefined || (!hasResult(state) && state.phase !== 'failed')) continue;
      const names = state.phase === 'failed' ? failed : done;
      if (names === done && isExcluded(selector.keyOf(item), state)) excluded += 1;
      else if (names.count++ < namesMax) names.first.push(item.name ?? item.item);
    }
  };
  const batch: NewItem[] = [];
  const take = async (input: FoundInput): Promise<void> => {
    batch.push(newItemOf(input));
    if (listed.length < namesMax && corpus.valuesOf) listed.push(corpus.valuesOf(input));
    if (batch.length === IMPORT_BATCH_SIZE) await select(batch.splice(0));
  };
  const refused = await scanInputs(corpus, take, knownInputsLookup(selector, selector.count));
  await select(batch);
  return { done, failed, excluded, refused, oldest, hasNew, listed };
};

type Pending = ItemState & { readonly item: string };

/** The `count` pending items with the lowest item numbers (`{#}`). */
const firstPending = (
  states: readonly ShardState[],
  count: number,
  scope?: ItemScope,
): Pending[] => {
  const lowestNumbered = (all: readonly Pending[]): Pending[] =>
    all.toSorted((a, b) => numberIn(a.parameters) - numberIn(b.parameters) || 0).slice(0, count);
  let found: Pending[] = [];
  for (const { pending, items } of count === 0 ? [] : states)
    for (const item of pending) {
      const state = items.get(item) as ItemState;
      if (isInScope(scope, state)) found.push({ item, ...state });
      if (found.length > count + IMPORT_BATCH_SIZE) found = lowestNumbered(found);
    }
  return lowestNumbered(found);
};

/**
 * Describes the items that the run would start. `first` holds the placeholder values of the first
 * `count` items and the reason that each would run, and `toRun` is their total number. With
 * `--makes`, the remaining items are also added to `planned`, so that all declared outputs are
 * checked.
 */
const describePending = async (
  { states, owners, denied }: EvaluatedJob,
  {
    corpus,
    facts,
    reopened,
  }: { corpus: RealCorpus; facts: PlanFacts; reopened: ReadonlyMap<string, ItemState> },
  { inputs: { output, outputs }, options }: PreviewedRun,
  count: number,
): Promise<Pick<RunPreview, 'first' | 'planned' | 'toRun'>> => {
  denied.throwIfCurrent(states);
  const first: RunPreview['first'][number][] = [];
  const planned = new PlannedActions(corpus);
  const pending = firstPending(
    states,
    count > 0 && outputs !== undefined ? Infinity : count,
    options.scope,
  );
  for (const item of pending.slice(0, count)) {
    const values = await commandValuesOf(corpus, { ...item, id: itemContentOf(item) }, output);
    if (values === null) continue;
    const refusal = await planned.addShown(values, owners.conflictsOf(item));
    const { reasons } = planItem(item.item, reopened.get(item.item) ?? item, facts);
    const isForcedRerun = reasons.length === 0 || (options.rerun === 'all' && item.grants > 0);
    const reason = isForcedRerun ? `--rerun ${options.rerun}` : reasonsText(reasons);
    first.push({ ...values, reason, ...(refusal && { refusal }) });
  }
  for (const item of pending.slice(count))
    await planned.addOther({ ...item, id: itemContentOf(item) }, owners.conflictsOf(item));
  return { first, planned, toRun: countInScope(options.scope, states, 'pending') };
};

/** Warns about options that conflict with the stored job. */
const warnOfConflictingOptions = (job: Job, options: MasterOptions, log: Log): void => {
  warnIfOncePerContentIgnored(job, options.oncePerContent, log);
  for (const name of ['epoch', 'shards'] as const)
    if (options[name] !== null && options[name] !== job[name])
      log.warn(
        {},
        `a real run would be refused: this job was created with --${name} ${job[name]}, ` +
          `not ${options[name]}`,
      );
};

const countSelected = (states: readonly ShardState[]): number => {
  const { items, earlier = 0 } = countsOf(states);
  return items - earlier;
};

const reportUnfinished = (
  states: readonly ShardState[],
  onOpen: OnPendingItem,
  scope?: ItemScope,
): void => {
  for (const { pending, leased, items } of states)
    for (const item of [...pending, ...leased]) {
      if (!isInScope(scope, items.get(item))) continue;
      const { name = null, origin, parameters } = items.get(item) ?? {};
      onOpen(parameters ?? [], { item, name, origin, parameters });
    }
};

/** Selects the items that `add` requests created, and the children that an exploration kept. */
export const selectRequested = async (
  { ports, run, selector }: Pick<Parameters<typeof applyRequests>[0], 'ports' | 'run' | 'selector'>,
  end: LogEnd,
  options: MasterOptions,
): Promise<void> => {
  const withoutPublishing = { results: {}, onCancelled: () => Promise.resolve() };
  await applyRequests({ ports, run, selector, selectsDone: true, ...withoutPublishing }, end);
  for await (const { items, kept } of readAdditionsOfRun(ports, run, {
    end,
    until: end.position,
  })) {
    await selector.add(items);
    if (kept !== undefined) await selectReused(selector, kept);
  }
  if (options.explore !== undefined)
    for await (const entry of entriesOf(ports, run.epoch))
      await selector.adopt(itemsOf(entry.inputs));
};

interface PreviewedRun {
  readonly inputs: PreviewOptions;
  readonly options: MasterOptions;
  readonly host: HostOptions;
}

/** A job whose results have been compared with the present command line. */
export interface EvaluatedJob {
  readonly ports: LedgerPorts;
  readonly epoch: string;
  readonly states: readonly ShardState[];
  /** Which results are outdated or lost, and why. */
  readonly judgement: ResultsEvaluation;
  /** Finds conflicts between items over the paths declared with `--makes`. */
  readonly owners: DeclaredOwners;
  readonly denied: DeniedResults;
}

/** Finds the results that are outdated or lost. */
export const evaluateJob = async (
  { ports, epoch, states }: Omit<EvaluatedJob, 'judgement' | 'owners' | 'denied'>,
  host: HostOptions,
  options: MasterOptions,
): Promise<EvaluatedJob> => {
  const { command, rerun = null } = options;
  const salt = (): Uint8Array | null => readSalt(ports.directory.hostPath(layout.salt), false);
  const programs = [
    ...(await programsOf(command, options)),
    ...textsAsPrograms(command, host.equipment?.setup),
    ...coverageAsPrograms(options),
    ...variablesOf(command, exactEnvironment(), salt),
  ];
  const request = revisionRequest(
    commandIdentity(options),
    programs,
    rerun,
    declarationsOf(options),
  );
  await checkRepeatedCommand(ports, epoch, request, throwIfDenied);
  const denied = new DeniedResults();
  const judgement = await evaluateResults(ports, states, {
    epoch,
    denied,
    revisions: (await previewRevision(ports, epoch, request, options.scope)).revisions,
    files: new PathComparison(undefined, host).port,
    store: realStore(ports, resolve(host.output), { streamBytesMax: streamLimitOf(options) }),
    faultOfMade: declaredPathChecker(throwDenied),
    limits: commandLimitsOf(options),
    listTools: async () => installedToolsIn(await programFiles(command, undefined, options)),
  });
  const context = {
    ports,
    revisions: judgement.revisions,
    faultOfMade: declaredPathChecker(throwDenied),
    absolute: resolve,
  };
  const owners = new DeclaredOwners({ ...context, readStates: async () => states });
  return { ports, epoch, states, judgement, owners, denied };
};

const warnOfAbandonedRerun = async (job: EvaluatedJob): Promise<void> => {
  const { ports, epoch, states, judgement } = job;
  const revision = await findAbandonedRevision(ports, epoch, judgement.revisions);
  const text = revision === null ? null : countUnreplacedResults(states, revision).text;
  if (text !== null) ports.log.warn({ ...AFTER_ABANDONED_RERUN }, text);
};

/**
 * Copies a job into memory, in the state in which the next run would find it. `next` is the view
 * number that the next run would use.
 */
export const copyJob = async (
  { ports, job: { epoch, shards }, view }: StoredJob,
  inputs: PreviewOptions,
): Promise<{ states: readonly ShardState[]; corpus: RealCorpus; next: number }> => {
  const states = await readLedger({ epoch, shards }, ports);
  const catalog = catalogInMemory(await readSources(ports, epoch));
  const next = Math.max(view, ...states.map((state) => state.view)) + 1;
  return { states, corpus: createPreviewInputs({ ...inputs, epoch, catalog }), next };
};

/**
 * Collects the data needed to determine each item's state. The job's inputs must already be listed.
 * `shared` holds the `--with` paths that have changed.
 */
export const planFactsOf = async (
  { ports, states, judgement }: EvaluatedJob,
  shared: readonly string[] = [],
): Promise<PlanFacts> => ({
  ...judgement,
  states,
  shared,
  predecessors: await findPredecessors(ports, states),
});

const describePlan = async (
  { ports }: EvaluatedJob,
  facts: PlanFacts,
  { options, host }: PreviewedRun,
): Promise<Pick<NonNullable<RunPreview['job']>, 'notices' | 'verdict' | 'failures' | 'doubts'>> => {
  const { scope, feedback, explore, rerun } = options;
  const { states, verdicts } = facts;
  // Whether the advice may suggest `--only` and `--touch`, which these kinds of job do not support.
  const mayName = !feedback && explore === undefined && host.watch !== true;
  const isForcedRerun = rerun === 'all' && scope === undefined;
  return {
    ...(isForcedRerun
      ? { notices: [], verdict: null }
      : await reviewPlan(ports, facts, { mayNameItems: mayName, scope })),
    failures: countInScope(scope, states, 'failed'),
    doubts: collectDoubts(states, verdicts),
  };
};

const selectorOfCopy = async (
  { ports, job }: StoredJob,
  { states, corpus, next }: Awaited<ReturnType<typeof copyJob>>,
  rule: Omit<Parameters<typeof ledgerCopy>[1], 'view'>,
  { retryFailed = false, feedback }: PreviewedRun['options'],
  end: Awaited<ReturnType<typeof readLogEnd>>,
): Promise<Selector> => {
  const heldCancellations = await readHeldCancels(ports, end);
  const selector = new Selector(
    {
      ...rule,
      retriesFailed: retryFailed,
      heldCancels: () => Promise.resolve(heldCancellations),
      ...(feedback ? { filesOf: (...result) => corpus.resultFiles(...result) } : {}),
    },
    ledgerCopy(states, { view: next, ...rule }, ports.log),
  );
  selector.identity = identityRuleOf(job);
  corpus.enterJob(enteredJob(selector));
  return selector;
};

/** Previews a run of an existing job, by replaying the start of the run on a copy of its ledger. */
/** Tells which failed items a run without `--rerun` would retry. Undefined if it retries none. */
const retryDecisionOf = (
  judgement: Parameters<typeof rerunDecisionOf>[0],
  states: readonly ShardState[],
  { rerun, explore }: PreviewedRun['options'],
): ReturnType<typeof rerunDecisionOf> | undefined =>
  rerun === undefined && explore === undefined && states.some(hasFailures)
    ? rerunDecisionOf(judgement, 'run')
    : undefined;

const previewInJob = async (
  stored: StoredJob,
  previewedRun: PreviewedRun,
  count: number,
  onOpen?: OnPendingItem,
): Promise<RunPreview> => {
  const { ports, job, view } = stored;
  const { epoch } = job;
  const { inputs, options } = previewedRun;
  warnOfConflictingOptions(job, options, ports.log);
  const copy = await copyJob(stored, inputs);
  const { states, corpus, next } = copy;
  const timeMarks = countsOf(states).leased > 0 ? null : timeMarksOf(ports.directory, epoch, null);
  const previousSelection = {
    ...(await lastSelection(ports.directory, epoch)),
    items: countSelected(states),
  };
  // A run without input options continues the previous selection. Null if the run makes a new one.
  const continued = corpus.namesInputs() ? null : previousSelection;
  if (continued !== null) checkCanContinue(continued);
  const selection = continued?.selection ?? next;
  const { rerun = null, retryFailed = false, scope } = options;
  const restoresResults = continued === null && restoreRetained(states).size > 0;
  const evaluated = await evaluateJob({ ports, epoch, states }, previewedRun.host, options);
  const { judgement } = evaluated;
  const isOutdated = rerunDecisionOf(judgement);
  const hasChanged = rerun === 'changed' ? isOutdated : retryDecisionOf(judgement, states, options);
  const numbers = await ItemNumbers.ifUsed(options, judgement.revisions)?.load(ports, states);
  const rerunRule = { outdated: judgement.outdated, hasChanged, scope, numbers };
  const storedStates = storedPositionsOf(states);
  const end = await readLogEnd(ports, epoch);
  const selector = await selectorOfCopy(stored, copy, { selection, ...rerunRule }, options, end);
  const run = { epoch, selection, inputOptions: corpus.inputOptions() };
  await selectRequested({ ports, run, selector }, end, options);
  const reopened = new Map<string, ItemState>();
  const { refused, oldest, hasNew, ...summary } = await selectInputs(
    corpus,
    selector,
    count,
    reopened,
    (item, state) => scope !== undefined && isOutdated(item, state),
  );
  if (continued !== null) await (retryFailed ? selector.retryFailed() : selector.retryChanged());
  if (continued === null) await warnOfAbandonedRerun(evaluated);
  if (onOpen !== undefined) reportUnfinished(states, onOpen, scope);
  const items = countSelected(states);
  const hadRefused = (await readRefusal(ports.directory, epoch)) !== null;
  const hasSameRefusalStatus = continued !== null || hadRefused === refused.length > 0;
  const hasSameItems =
    !hasNew && oldest >= previousSelection.selection && items === previousSelection.items;
  const { changed } = (await inputs.step?.previewed()) ?? {};
  const facts = await planFactsOf({ ...evaluated, states: storedStates() }, changed);
  return {
    items,
    ...(await describePending(evaluated, { corpus, facts, reopened }, previewedRun, count)),
    refused,
    job: {
      counts: countsOf(states),
      isSameSelection: !previousSelection.isIncomplete && hasSameItems && hasSameRefusalStatus,
      restoresResults,
      leftOut: scope ? countUnrepresented(facts, (state) => !isInScope(scope, state)) : 0,
      changesItems: items < previousSelection.items || oldest < previousSelection.selection,
      ...summary,
      timeMarks,
      ...(await describePlan(evaluated, facts, previewedRun)),
      paths: judgement.paths,
      view,
      request: end.position,
    },
  };
};

/**
 * Previews a run, expanding at most `count` commands. `onOpen` is called for each item that still
 * has to run. Throws the same errors as openHost.
 */
export const previewHost = async (
  host: StepHostOptions,
  options: MasterOptions,
  count: number,
  onOpen?: OnPendingItem,
): Promise<RunPreview> => {
  const inputs = {
    ...(await corpusOptions(host, options)),
    isLocal: true,
    // With feedback, large files must be hashed too, because a new input may be identical to a file
    // that a command produced.
    ...(options.feedback ? {} : { hashedBytesMax: SLOW_READ_BYTES }),
  };
  checkCommand(options, searchPathOf(host));
  const stored = await findStoredJob(inputs.directory, host.log ?? silentLog);
  const open: PendingItem[] = [];
  const noteOpen: OnPendingItem = (parameters, item) => {
    open.push(item);
    onOpen?.(parameters, item);
  };
  const visit = host.step?.previewOf === undefined ? onOpen : noteOpen;
  const found = await (stored === null
    ? preview(inputs, count, visit, options.scope)
    : previewInJob(stored, { inputs, options, host }, count, visit));
  const step = await inputs.step?.previewed();
  if (step === undefined) return found;
  return {
    ...withAwaitedSteps(found, step.awaited, open, count),
    earlierResultAt: inputs.earlierResultAt,
    earlierProblems: step.problems,
    earlierUnfinished: step.unfinished,
  };
};
