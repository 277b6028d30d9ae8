/**
 * Computes the plan for each item: its state, every reason for that state, and the remedies that
 * would work. An edited input becomes a new item, and the item for its previous version is its
 * predecessor (versions.ts).
 */
import { groupBy } from '../../base/records/collections.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { differingColumns } from '../../base/records/items/values.ts';
import type { FinishedFacts } from '../changes/rules/finished.ts';
import { hasUndeclaredOutput } from '../changes/undeclared-outputs.ts';
import { shardOf, type ShardState } from '../ledger/rules/ledger.ts';
import { editedPrograms } from '../ledger/rules/programs.ts';
import { editedFor } from '../changes/rules/rerun-decision.ts';
import type { JobRevision } from '../ledger/rules/revisions.ts';
import { hasResult } from '../ledger/rules/selection.ts';
import {
  ACCEPTED_BY,
  CANCELLED_BY_USER,
  FAILED,
  INTERRUPTED_ATTEMPT,
  NEW,
  changedColumns,
  changedFiles,
  hasReason,
  reasonOfLoss,
  type Reason,
} from './reasons.ts';
import { inputIdentity, type InputFacts, type Predecessor } from './versions.ts';

/** A way to bring an item up to date, by running it or by accepting what already exists. */
export type Remedy =
  /** Repeating the job's command line runs the item, without any further option. */
  | 'run'
  /** `--rerun changed` runs the item. */
  | 'rerun-changed'
  /** `--retry-failed` runs the item. */
  | 'retry-failed'
  /** `--touch` accepts the result. For 'touch-only', the item must also be named with `--only`. */
  | 'touch'
  | 'touch-only'
  /**
   * `--touch` accepts the existing `--makes` paths as the result, provided that none is missing.
   * For 'adopt-only', the item must also be named with `--only`.
   */
  | 'adopt'
  | 'adopt-only';

export interface ItemPlan {
  /**
   * `edited` means that declared output was modified, `freed` that `gc --files` removed the
   * result's files, and `waiting` that the item is unfinished. A result stays `up-to-date` if only
   * an installed tool has changed, and then has that reason.
   */
  readonly state: 'up-to-date' | 'outdated' | 'edited' | 'lost' | 'freed' | 'failed' | 'waiting';
  readonly reasons: readonly Reason[];
  readonly remedies: readonly Remedy[];
}

/** An input change found by a read-only command such as `status`, before any run has listed it. */
export interface InputChange {
  readonly reasons: readonly Reason[];
  /** The next run will not select the input at all. */
  readonly isDropped?: true;
  /**
   * The input has reverted to an earlier version. This is the key of that version's done item,
   * which the next run will select.
   */
  readonly returnsTo?: string | undefined;
}

/**
 * Everything that plans are computed from. `changes` describes how each earlier revision (version
 * of the command) differs from the current one. The other inherited fields are keyed by item:
 * `verdicts` holds changed files, `losses` lost output, and `misfits` results that conflict with
 * the current limits or accepted exit statuses.
 */
export interface PlanFacts extends FinishedFacts, Pick<JobRevision, 'revisions'> {
  readonly states: readonly ShardState[];
  readonly predecessors: ReadonlyMap<string, Predecessor>;
  /** The input changes that no run has listed yet, by item. */
  readonly inputs?: ReadonlyMap<string, InputChange>;
  /** The `--with` paths that have changed since the predecessors ran. */
  readonly shared?: readonly string[];
}

const UP_TO_DATE: ItemPlan = { state: 'up-to-date', reasons: [], remedies: [] };

export const itemStateIn = (states: readonly ShardState[], item: string): ItemState | undefined =>
  states[shardOf(item, states.length)]?.items.get(item);

/** Returns false only if every done item is up to date and no unfinished item has a predecessor. */
export const mayHaveChanges = (facts: PlanFacts): boolean => {
  const { changes, verdicts, losses, misfits, predecessors, inputs } = facts;
  return [changes, verdicts, losses, misfits, predecessors, inputs].some((each) => each?.size);
};

/** What has changed since the last attempt of a finished item, apart from its input. */
const reasonsOfAttempt = (item: string, state: ItemState, facts: PlanFacts): Reason[] => {
  // `round` is the number of the revision under which the item ran, and `grants` is the token of
  // its last attempt.
  const { round = 0, grants } = state;
  const { changes, verdicts, revisions } = facts;
  const reasons: Reason[] = [];
  const change = changes.get(round);
  const files = [...(editedFor(verdicts, item, state) ?? change?.edited ?? [])];
  // A revision change that lists no edited files is a change to the command itself.
  if (change?.edited.length === 0) {
    reasons.push({ kind: 'command', text: 'the command has changed', before: change.before });
    const [before, now] = [revisions[round - 1], revisions.at(-1)];
    files.push(...editedPrograms(before?.programs ?? [], now?.programs ?? []));
  }
  const byKind = groupBy([...new Set(files)], (name) => (facts.isTool?.(name) ? 'tool' : 'files'));
  for (const kind of ['files', 'tool'] as const) {
    const names = byKind.get(kind);
    if (names !== undefined) reasons.push(changedFiles(kind, names));
  }
  const [misfit, lost] = [facts.misfits.get(item), facts.losses.get(item)];
  if (misfit?.token === grants) reasons.push({ kind: 'limit', text: misfit.reason });
  if (lost?.token === grants) reasons.push(reasonOfLoss(lost.loss));
  return reasons;
};

/**
 * Adds a reason if the input change also changes a `--makes` path, because the old result then
 * cannot be carried over.
 */
const withDeclaredPaths = (reasons: readonly Reason[], { revisions }: PlanFacts): Reason[] => {
  // Collect the names of the placeholders whose values have changed, with '' standing for `{}`. For
  // a plain table row, `{}` expands to all the cells, so it changes whenever a column does. That
  // does not apply if the item's input is a file or an upstream result.
  const isRowOnlyChange = !hasReason(reasons, 'input');
  const changedPlaceholders = reasons.flatMap(({ kind, names = [], changesId }) => [
    ...(changesId === true ? ['id'] : []),
    ...(kind === 'columns' ? [...names, ...(isRowOnlyChange ? [''] : [])] : []),
  ]);
  const usesChangedPlaceholder = (template: string): boolean =>
    [...template.matchAll(/\{([^{}]*?)[/.]*\}/g)].some(([, placeholder = '']) =>
      changedPlaceholders.includes(placeholder),
    );
  const template =
    changedPlaceholders.length > 0 &&
    revisions.at(-1)?.declared?.makes.find(usesChangedPlaceholder);
  return template
    ? [...reasons, { kind: 'other-paths', text: `${template} now expands to a different path` }]
    : [...reasons];
};

/**
 * The form of `--touch` that accepts a result despite all these reasons. Empty if there is none.
 */
const touchRemediesFor = (reasons: readonly Reason[]): Remedy[] => {
  const needed = reasons.map(({ kind }) => ACCEPTED_BY[kind]);
  if (needed.includes(null)) return [];
  return [needed.includes('touch-only') ? 'touch-only' : 'touch'];
};

const stateOfResult = (reasons: readonly Reason[]): ItemPlan['state'] => {
  if (hasReason(reasons, 'lost', 'deleted', 'other-version')) return 'lost';
  if (hasReason(reasons, 'edited')) return 'edited';
  if (reasons.some(({ kind }) => kind !== 'freed' && kind !== 'tool')) return 'outdated';
  return hasReason(reasons, 'freed') ? 'freed' : 'up-to-date';
};

const declaresPaths = ({ revisions }: PlanFacts): boolean =>
  revisions.at(-1)?.declared !== undefined;

/** Plans an item that has a result. `rerunRemedy` is the remedy that would run it again. */
const planOfResult = (reasons: readonly Reason[], rerunRemedy: Remedy): ItemPlan => {
  if (reasons.length === 0) return UP_TO_DATE;
  const state = stateOfResult(reasons);
  return {
    state,
    reasons,
    remedies: state === 'freed' ? [] : [rerunRemedy, ...touchRemediesFor(reasons)],
  };
};

/** True unless a column named `id` overrides the built-in `{id}` placeholder. */
export const hasBuiltInId = ({ parameters = [] }: InputFacts): boolean =>
  !parameters.some(({ name }) => name === 'id');

/**
 * Compares the names and column values of two versions of an input, and returns the difference as a
 * reason. The list is empty if there is no difference.
 */
export const changesOfRow = (before: InputFacts, now: InputFacts): Reason[] => {
  const columns = differingColumns(before.parameters ?? [], now.parameters ?? []);
  const kind = inputIdentity(before) === inputIdentity(now) ? 'columns' : 'renamed';
  const isInBoth = (column: string): boolean =>
    [before, now].every(({ parameters }) => parameters?.some(({ name }) => name === column));
  const header = !columns.every(isInBoth) && { changesHeader: true as const };
  if (columns.length > 0)
    return [{ ...changedColumns(kind, columns), changesId: hasBuiltInId(now), ...header }];
  return kind === 'renamed' ? [{ kind, text: 'its name has changed' }] : [];
};

/** Lists the differences between the predecessor's input and that of the new item. */
const changesSincePredecessor = (
  { item, result, successor, hasOtherWith }: Predecessor,
  { shared = [] }: PlanFacts,
): Reason[] => {
  const reasons = changesOfRow(result, successor);
  const isRowOnlyChange = reasons.length > 0 && successor.from === undefined;
  if (!isRowOnlyChange && successor.content !== (result.content ?? item)) {
    const text = `its input${successor.from === undefined ? '' : ' from the earlier step'} has changed`;
    reasons.push({ kind: 'input', text, changesId: hasBuiltInId(successor) });
  }
  if (shared.length > 0) reasons.push(changedFiles('shared', shared));
  else if (hasOtherWith || reasons.length === 0)
    reasons.push({ kind: 'shared', text: 'a file or directory passed to --with has changed' });
  return reasons;
};

/** Whether an unfinished item's command may have started. */
export const wasStarted = ({
  phase,
  attempts,
  interruptions = 0,
  losses = 0,
}: ItemState): boolean => phase !== 'pending' || attempts + interruptions + losses > 0;

/**
 * Counts the waiting items that `--only` excludes, and for which later steps have no previous result
 * to use instead [P-370].
 */
export const countUnrepresented = (
  { states, predecessors }: PlanFacts,
  isExcluded: (state: ItemState) => boolean,
): number => {
  let count = 0;
  for (const { pending, items } of states)
    for (const item of pending) {
      const state = items.get(item) as ItemState;
      if (isExcluded(state) && (!predecessors.has(item) || wasStarted(state))) count += 1;
    }
  return count;
};

/** Plans an unfinished item that is a new version of an input that already has a result. */
const planOfSuccessor = (
  state: ItemState,
  predecessor: Predecessor,
  facts: PlanFacts,
): ItemPlan => {
  const reasons = [
    ...withDeclaredPaths(changesSincePredecessor(predecessor, facts), facts),
    ...reasonsOfAttempt(predecessor.item, predecessor.state, facts),
  ];
  // An interrupted attempt may have damaged the predecessor's output. That cannot be checked for
  // output that was not declared with `--makes`, so the old result can no longer be accepted.
  if (wasStarted(state) && hasUndeclaredOutput(predecessor.result, predecessor.state))
    reasons.push(INTERRUPTED_ATTEMPT);
  // The new version's `--makes` paths may already exist, written by another tool, in which case
  // `--touch` can adopt them.
  const mayAdopt = !wasStarted(state) && declaresPaths(facts) && hasReason(reasons, 'other-paths');
  return {
    state: 'waiting',
    reasons,
    remedies: ['run', ...(mayAdopt ? ['adopt' as const] : touchRemediesFor(reasons))],
  };
};

/** The remedies of an item that has neither an attempt nor a predecessor. */
export const remediesOfNew = (facts: PlanFacts): Remedy[] =>
  declaresPaths(facts) ? ['run', 'adopt'] : ['run'];

const planOfUnfinished = (item: string, state: ItemState, facts: PlanFacts): ItemPlan => {
  const predecessor = facts.predecessors.get(item);
  if (predecessor !== undefined) return planOfSuccessor(state, predecessor, facts);
  const isNew = !wasStarted(state) && state.retains !== true;
  const remedies: Remedy[] = isNew ? remediesOfNew(facts) : ['run'];
  // The item was queued for a rerun, but still has its old result. The next run restores that
  // result first, so `--touch` can accept it.
  if (state.retains === true) remedies.push('touch');
  return { state: 'waiting', reasons: [isNew ? NEW : INTERRUPTED_ATTEMPT], remedies };
};

const planOfFailure = (
  { cancelled }: ItemState,
  changes: readonly Reason[],
  rerunRemedy: Remedy,
  facts: PlanFacts,
): ItemPlan => {
  // A failure is no result worth keeping, so a plain run tries the changed command.
  const isRetried = cancelled !== true && hasReason(changes, 'command', 'files');
  const remedies: Remedy[] = [changes.length > 0 ? rerunRemedy : 'retry-failed'];
  if (isRetried && rerunRemedy !== 'run') remedies.push('run');
  if (cancelled !== true && rerunRemedy !== 'run' && declaresPaths(facts))
    remedies.push('adopt-only');
  const reasons = changes.length > 0 ? changes : [cancelled ? CANCELLED_BY_USER : FAILED];
  return { state: 'failed', reasons, remedies };
};

/** Plans an item on the assumption that the next run still selects its input. */
const planOfListed = (item: string, state: ItemState, facts: PlanFacts): ItemPlan => {
  const { reasons: inputReasons = [], returnsTo } = facts.inputs?.get(item) ?? {};
  const earlierVersion = returnsTo === undefined ? undefined : itemStateIn(facts.states, returnsTo);
  if (returnsTo !== undefined && earlierVersion !== undefined) {
    const reasons = reasonsOfAttempt(returnsTo, earlierVersion, facts);
    const plan = planOfResult(reasons, 'rerun-changed');
    const isReusable = plan.state === 'up-to-date' && !hasReason(inputReasons, 'earlier-step');
    return isReusable ? plan : planOfResult([...inputReasons, ...reasons], 'rerun-changed');
  }
  if (!hasResult(state) && state.phase !== 'failed') {
    const plan = planOfUnfinished(item, state, facts);
    if (inputReasons.length === 0) return plan;
    return { ...plan, reasons: [...inputReasons, ...plan.reasons], remedies: ['run'] };
  }
  const reasons = [
    ...withDeclaredPaths(inputReasons, facts),
    ...reasonsOfAttempt(item, state, facts),
  ];
  const rerunRemedy = hasReason(inputReasons, 'input', 'shared', 'columns', 'renamed')
    ? 'run'
    : 'rerun-changed';
  return hasResult(state)
    ? planOfResult(reasons, rerunRemedy)
    : planOfFailure(state, reasons, rerunRemedy, facts);
};

export const planItem = (item: string, state: ItemState, facts: PlanFacts): ItemPlan => {
  const plan = planOfListed(item, state, facts);
  return facts.inputs?.get(item)?.isDropped === true ? { ...plan, remedies: [] } : plan;
};

/** What is known about the results before a run has listed its inputs. */
export type ResultFacts = Omit<PlanFacts, 'states' | 'predecessors' | 'inputs'>;

/** Completes `ResultFacts`, so that single items can be planned. */
export const NO_ITEMS: Pick<PlanFacts, 'states' | 'predecessors'> = {
  states: [],
  predecessors: new Map(),
};

/**
 * Returns a test for whether `--rerun changed`, or else a plain run, runs a finished item again. A
 * changed input needs no such decision, because it becomes a new item.
 */
export const rerunDecisionOf = (
  found: ResultFacts,
  remedy: 'rerun-changed' | 'run' = 'rerun-changed',
): ((item: string, state: ItemState) => boolean) => {
  const facts: PlanFacts = { ...found, ...NO_ITEMS };
  if (!mayHaveChanges(facts)) return () => false;
  return (item, state) => planItem(item, state, facts).remedies.includes(remedy);
};
