/**
 * Builds the notices about outdated items. It groups the selected items by reason, and suggests
 * options that affect exactly the items of each group.
 */
import type { ReadPorts } from '../../base/async/record-reader.ts';
import type { Advice } from '../../base/ports/advice.ts';
import { groupBy } from '../../base/records/collections.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { compareNames } from '../../base/strings/name-order.ts';
import { listFirstNames, plural, printable, shellWords } from '../../base/strings/words.ts';
import { visitFinishedItems, type FoundCompletion } from '../ledger/finished-items.ts';
import { countsOf } from '../ledger/rules/counts.ts';
import { dependsOnSetup, isFromSetup } from '../ledger/rules/programs.ts';
import type { ItemScope } from '../ledger/rules/scope.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import {
  mayHaveChanges,
  planItem,
  wasStarted,
  itemStateIn,
  remediesOfNew,
  type ItemPlan,
  type PlanFacts,
  type Remedy,
} from './plan.ts';
import { hasReason, reasonsText, type Reason } from './reasons.ts';
import { inputIdentity } from './versions.ts';

export interface PlanNotice {
  readonly state: ItemPlan['state'];
  readonly count: number;
  /** The first item's reasons. The other items have reasons of the same kinds. */
  readonly reasons: readonly Reason[];
  readonly text: string;
  /** The part of `text` that names the items and their reasons. */
  readonly subject: string;
  readonly advice: readonly Advice[];
}

export interface NoticeOptions {
  /**
   * Whether the advice may use `--only` and `--touch`. False for jobs that support neither, such as
   * those with `--watch`.
   */
  readonly mayNameItems: boolean;
  /**
   * Set if the caller, such as `status`, has not examined all inputs: it may have missed new input
   * files, or skipped large files that have changed. The advice then names the items with `--only`
   * where possible, because a plain `--touch` would also affect the unexamined inputs.
   */
  readonly unseen?: 'new-inputs' | 'changed-inputs';
  /** The number of inputs that the next run is known to add. */
  readonly unlisted?: number;
  /**
   * True if the notices are for a run in progress. Items with edited inputs are then described as
   * they were before the run, even if it has already started them.
   */
  readonly isRunning?: boolean;
  /** The run's `--only`. It does not recompute the other items, even if their input has changed. */
  readonly scope?: ItemScope | undefined;
}

/** A selected item with its plan. `name` is null until it is known. */
interface PlannedItem {
  readonly item: string;
  readonly plan: ItemPlan;
  name: string | null;
  /** The path or name by which `--only` selects the item. Null until it is known. */
  identity: string | null;
}

type Group = [PlannedItem, ...PlannedItem[]];

/** What one pass over the selected items has found. */
export interface PlanSurvey {
  /** The items that the user should be told about, sorted by name. */
  readonly items: readonly PlannedItem[];
  /** For each remedy, such as `--touch`, how many selected items it would affect. */
  readonly totals: ReadonlyMap<Remedy, number>;
  /** `--setup` provides one of the programs. `--touch` does not run it, and rejects such a job. */
  readonly needsSetup: boolean;
}

const NAMES_SHOWN = 3;
const COMMAND_CHARACTERS_SHOWN = 80;
/** Keeps a suggested command short enough to read and copy. */
const NAMES_CHARACTERS_MAX = 200;

/**
 * Whether the user should be told about an item. Nothing is said if no option would help. A waiting
 * or failed item is mentioned only if something that it depends on has changed.
 */
const needsNotice = ({ state, reasons, remedies }: ItemPlan): boolean => {
  if (remedies.length === 0) return false;
  if (state === 'waiting') return hasReason(reasons, 'columns', 'renamed', 'input', 'shared');
  if (state !== 'failed') return true;
  return hasReason(reasons, 'command', 'files', 'limit', 'input', 'shared', 'columns', 'renamed');
};

/**
 * Groups items by all of their reasons. An item with an additional change thus gets a separate
 * notice, so that the user does not accept that change unknowingly.
 */
const groupKeyOf = ({ state, reasons }: ItemPlan): string =>
  JSON.stringify([
    state,
    reasons.map(({ kind, names }) => [kind, kind === 'columns' ? names : names?.length]),
  ]);

const UNSTARTED = { phase: 'pending', attempts: 0, interruptions: 0, losses: 0 } as const;

/**
 * Yields each selected item with its plan: its state, the reasons for that state, and the options
 * that would remedy it. Skips new items, because there may be millions and they all have the same
 * plan.
 */
function* plansOfSelection(
  facts: PlanFacts,
  { isRunning, scope }: NoticeOptions,
): Generator<PlannedItem> {
  const { states, predecessors } = facts;
  for (const { items, selection } of states)
    for (const [item, state] of items.started())
      if (state.phase !== 'withdrawn' && isSelected(state, selection) && !predecessors.has(item))
        yield {
          item,
          plan: planItem(item, state, facts),
          name: state.name,
          identity: inputIdentity(state),
        };
  for (const [item, { successor }] of predecessors) {
    const state = itemStateIn(states, item) as ItemState;
    const plan =
      isRunning === true && wasStarted(state)
        ? planItem(item, { ...state, ...UNSTARTED }, { ...facts, losses: new Map() })
        : planItem(item, state, facts);
    const name = successor.name ?? null;
    const identity = inputIdentity(successor);
    const isExcluded = plan.state === 'waiting' && scope?.identities.has(identity ?? '') === false;
    yield { item, plan: isExcluded ? { ...plan, state: 'outdated' } : plan, name, identity };
  }
}

/** Such as "2 results are lost" or "1 result was edited". */
export const countedResults = (count: number, state: ItemPlan['state']): string => {
  if (state === 'waiting') return `${plural(count, 'result')} will be recomputed`;
  if (state === 'failed') return `${plural(count, 'item')} failed earlier but may now succeed`;
  if (state === 'up-to-date')
    return `${plural(count, 'result')} came from another version of a tool`;
  const [one, many] = state === 'edited' ? ['was', 'were'] : ['is', 'are'];
  return `${plural(count, 'result')} ${count === 1 ? one : many} ${state}`;
};

const nameOf = ({ item, name }: PlannedItem): string => name || item.slice(0, 12);

/** Names the first few items with their reasons, such as "ann, bob (ref has changed)". */
export const describeItems = (items: readonly { name: string; reason: string }[]): string =>
  items.every(({ reason }) => reason === items[0]?.reason)
    ? `${listFirstNames(items.map(({ name }) => name))} (${items[0]?.reason})`
    : listFirstNames(items.map(({ name, reason }) => `${name} (${reason})`));

const describeGroup = (group: Group): Pick<PlanNotice, 'text' | 'subject'> => {
  const [{ plan }] = group;
  const items = describeItems(
    group.map((each) => ({ name: nameOf(each), reason: reasonsText(each.plan.reasons) })),
  );
  const before = plan.reasons.find(({ kind }) => kind === 'command')?.before;
  const command =
    before === undefined
      ? ''
      : `; ${nameOf(group[0])} ran ${JSON.stringify(before.slice(0, COMMAND_CHARACTERS_SHOWN))}`;
  const text = printable(`${countedResults(group.length, plan.state)}: ${items}${command}`);
  return { text, subject: items };
};

export const onlyOption = (name: string): string[] =>
  name.startsWith('-') ? [`--only=${name}`] : ['--only', name];

/** Builds advice that adds `--only NAME` to `options` for as many of the names as fit. */
export const adviceNaming = (
  names: readonly string[],
  purpose: Advice['purpose'],
  options: readonly string[],
): Advice => {
  const named = [...options];
  let characters = 0;
  for (const [at, name] of names.entries()) {
    const words = onlyOption(name);
    characters += shellWords(words).length + 1;
    if (at > 0 && characters > NAMES_CHARACTERS_MAX) return { purpose, options: named, first: at };
    named.push(...words);
  }
  return { purpose, options: named };
};

/** Builds advice that settles all of `items`, and as few others as a short command allows. */
export const adviceFor = (
  items: readonly PlannedItem[],
  { totals, needsSetup }: PlanSurvey,
  { mayNameItems, unseen }: NoticeOptions,
): Advice[] => {
  const anyHas = (kind: Reason['kind']): boolean =>
    items.some(({ plan }) => hasReason(plan.reasons, kind));
  if (anyHas('earlier-step')) return [];
  const countWith = (remedy: Remedy): number =>
    items.filter(({ plan }) => plan.remedies.includes(remedy)).length;
  const affectsOthers = (...remedies: Remedy[]): boolean =>
    remedies.some((remedy) => (totals.get(remedy) ?? 0) > countWith(remedy));
  const buildRerunAdvice = (): Advice => {
    const options = countWith('run') === items.length ? [] : ['--rerun', 'changed'];
    const isExact =
      !affectsOthers('run') && (options.length === 0 || !affectsOthers('rerun-changed'));
    // `--only` cannot be suggested for a table row whose name has changed, because the new name is
    // unknown until a run lists the inputs.
    if (isExact || !mayNameItems || anyHas('renamed')) return { purpose: 'rerun', options };
    const byName = adviceNaming(items.map(nameOf), 'rerun', ['--rerun', 'changed']);
    return byName.first === undefined ? byName : { purpose: 'rerun', options };
  };
  const buildKeepAdvice = (): Advice => {
    // By default, the advice names each item with `--only`. It may use a short form instead,
    // `--touch` or `--touch --only '*'`, provided that no other known item is affected. But a short
    // form also covers any inputs that the caller has not examined, so:
    // - If all inputs were examined, it is used as soon as there are more than a few names.
    // - If new inputs may have been missed, it is used only if the names do not fit in one command.
    // - If changed inputs may have been missed, it is never used.
    const byName = adviceNaming(items.map(nameOf), 'keep', ['--touch']);
    const hasExaminedAll = unseen === undefined || anyHas('columns');
    const isTooLong = byName.first !== undefined || (hasExaminedAll && items.length > NAMES_SHOWN);
    if (isTooLong && unseen !== 'changed-inputs') {
      if (countWith('touch') === items.length && !affectsOthers('touch', 'adopt'))
        return { purpose: 'keep', options: ['--touch'] };
      if (!affectsOthers('touch', 'touch-only', 'adopt', 'adopt-only'))
        return { purpose: 'keep', options: ['--touch', '--only', '*'] };
    }
    return byName;
  };
  const mayKeep =
    mayNameItems && !needsSetup && countWith('touch') + countWith('touch-only') === items.length;
  if (!mayKeep) return [buildRerunAdvice()];
  const areDeleted = items.every(({ plan }) => hasReason(plan.reasons, 'deleted'));
  return [
    buildRerunAdvice(),
    { ...buildKeepAdvice(), ...(areDeleted && { acceptsDeletion: true }) },
  ];
};

/** Plans every selected item once, and reads the names of those that need a notice. */
export const surveyPlan = async (
  ports: ReadPorts,
  facts: PlanFacts,
  options: NoticeOptions,
): Promise<PlanSurvey> => {
  const totals = new Map<Remedy, number>();
  const nothingToSay = { items: [], totals, needsSetup: false };
  if (!mayHaveChanges(facts)) return nothingToSay;
  const noticedItems = new Map<string, PlannedItem>();
  const addToTotals = (remedies: readonly Remedy[], items: number): void => {
    for (const remedy of remedies) totals.set(remedy, (totals.get(remedy) ?? 0) + items);
  };
  const { items, earlier = 0 } = countsOf(facts.states);
  let newItems = items - earlier;
  for (const planned of plansOfSelection(facts, options)) {
    const { state, remedies } = planned.plan;
    newItems -= 1;
    // `--touch` cannot harm a result that is up to date, so such a result is no reason to avoid it.
    addToTotals(state === 'up-to-date' ? remedies.filter((each) => each !== 'touch') : remedies, 1);
    if (needsNotice(planned.plan)) noticedItems.set(planned.item, planned);
  }
  if (noticedItems.size === 0) return nothingToSay;
  addToTotals(remediesOfNew(facts), newItems + (options.unlisted ?? 0));
  let needsSetup = dependsOnSetup(facts.revisions.at(-1)?.programs ?? []);
  const readInput = ({ ending: { item, result } }: FoundCompletion): void => {
    const planned = noticedItems.get(item);
    if (planned !== undefined && !facts.predecessors.has(item)) {
      planned.name ??= result.name ?? null;
      planned.identity = inputIdentity(result);
    }
    needsSetup ||= result.programs?.some(isFromSetup) === true;
  };
  const mentioning = [...noticedItems.keys()];
  await visitFinishedItems(ports, facts.states, readInput, () => ({ mentioning }));
  const sorted = [...noticedItems.values()].toSorted((a, b) => compareNames(nameOf(a), nameOf(b)));
  return { items: sorted, totals, needsSetup };
};

const groupsOf = (items: readonly PlannedItem[]): Group[] =>
  [...groupBy(items, ({ plan }) => groupKeyOf(plan)).values()] as Group[];

/** Returns one notice for each group of selected items that have the same state and reasons. */
export const noticesOf = (survey: PlanSurvey, options: NoticeOptions): PlanNotice[] =>
  groupsOf(survey.items).map((group) => ({
    state: group[0].plan.state,
    count: group.length,
    reasons: group[0].plan.reasons,
    ...describeGroup(group),
    advice: adviceFor(group, survey, options),
  }));
