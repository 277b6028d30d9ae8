/**
 * Follows `--only` through a pipeline. It reaches the items that it names, in any step, and all
 * items that depend on those.
 */
import { unlessExpectedFailure } from '../../base/errors/expected-failures.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { visitFinishedItems } from '../../runner/ledger/finished-items.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import type { InputFacts } from '../../runner/plan/versions.ts';
import { QueuedJob } from '../batch/queued-job.ts';
import { findJob } from '../reader/open.ts';
import { itemsMatching } from '../reader/results/item-patterns.ts';
import type { Searchable } from '../reader/results/item-query.ts';
import { visitCurrent } from '../reader/states/current-items.ts';
import { followLink, type StepRecord } from '../reader/step-record.ts';
import { createOutdatedExplainer, type ReplacedResults } from './affected-items.ts';
import type { NamedItem } from './earlier-results.ts';
import { columnValueIn } from './items.ts';
import { groupBy } from '../../base/records/collections.ts';
import { itemSourcesOf, readCurrentStep } from './step.ts';

type JobItem = Searchable & NamedItem & { readonly origin?: string; readonly isDone: boolean };

/** The items of one job that `--only` reaches. */
export interface Reach {
  readonly items: readonly NamedItem[];
  /** Those of `items` that do not merely stem from a group that a named item has left. */
  readonly current: readonly NamedItem[];
  /** Whether one of them has no result, or cannot be listed until an earlier step has one. */
  readonly isIncomplete: boolean;
  /**
   * The columns of every version of these items, and of those that they depend on. An item that has
   * moved to another group affects the group that it has left as well.
   */
  readonly versions: readonly Parameters[];
}

export const NO_REACH: Reach = { items: [], current: [], isIncomplete: false, versions: [] };

/** Reads the columns of the named items' results that are no longer selected. */
const readFormerVersions = async (
  directory: RealDirectory,
  items: readonly NamedItem[],
): Promise<Parameters[]> => {
  const names = new Set<string | null | undefined>(items.map(({ name }) => name));
  const job = names.size === 0 ? null : await findJob(directory);
  if (job?.hasLedger() !== true) return [];
  const versions: Parameters[] = [];
  for (const shard of (await job.ledger()).states.filter(({ earlier }) => earlier > 0))
    await visitFinishedItems(job.ports, [shard], ({ ending: { result }, state }) => {
      if (state !== null && !isSelected(state, shard.selection) && names.has(result.name))
        versions.push(result.parameters ?? []);
    });
  return versions;
};

/** Reads the items of a job's last run, and those that `submit` has queued since, with their keys. */
const readItems = async (directory: RealDirectory): Promise<[string, JobItem][]> => {
  const items = new Map<string, JobItem>();
  const add = (
    key: string,
    { name, origin, content, parameters = [] }: InputFacts,
    isDone: boolean,
  ): void =>
    void items.set(key, {
      name: name ?? key,
      parameters,
      isDone,
      ...(origin && { origin }),
      ...(content && { content }),
    });
  const job = await findJob(directory);
  if (job?.hasLedger() === true)
    await visitCurrent(
      job,
      ({ item, input, state }) => add(item, input, state.phase === 'done'),
      () => true,
    );
  for (const queued of (await (await QueuedJob.open(directory))?.items()) ?? [])
    add(queued.item ?? `queued ${queued.name}`, queued, false);
  return [...items];
};

interface Dependents<Item> {
  readonly items: Item[];
  readonly isIncomplete: boolean;
}

/**
 * Finds the items of a step that depend on reached ones. `upstream` has one entry for each link of
 * `record`.
 */
export const dependentsAmong = <Item extends InputFacts>(
  items: readonly Item[],
  record: StepRecord,
  upstream: readonly Reach[],
): Dependents<Item> => {
  const dependents = new Set<Item>();
  let isIncomplete = upstream.some((reach) => reach.isIncomplete);
  for (const [at, link] of record.from.entries()) {
    const reached = upstream[at]?.items ?? [];
    const replaced: ReplacedResults = {
      items: new Map(reached.map(({ name, parameters }) => [name, { parameters, reason: name }])),
      whyOtherItems: undefined,
    };
    const explain = createOutdatedExplainer(replaced, record, itemSourcesOf(record).includes(link));
    if (explain === null) continue;
    const groupOf = (parameters: Parameters): string | undefined =>
      columnValueIn(parameters, record.groupBy);
    const groups = new Set(upstream[at]?.versions.flatMap((each) => groupOf(each) ?? []));
    const isAffectedGroup = ({ parameters = [] }: Item): boolean =>
      record.groupBy !== undefined && groups.has(groupOf(parameters) ?? '');
    const found = items.filter((item) => explain(item) !== undefined || isAffectedGroup(item));
    for (const item of found) dependents.add(item);
    // Each reached item, or each of their groups, must have arrived in this step.
    const arrived = new Set(
      found.map((item) =>
        record.gathers ? columnValueIn(item.parameters ?? [], record.groupBy) : explain(item),
      ),
    );
    const hasArrived = ({ name, parameters }: NamedItem): boolean =>
      arrived.has(record.gathers ? columnValueIn(parameters, record.groupBy) : name);
    isIncomplete ||= itemSourcesOf(record).includes(link)
      ? !reached.every(hasArrived)
      : found.length === 0;
  }
  return { items: [...dependents], isIncomplete };
};

/** Like `dependentsAmong`, but without the groups that the reached items have left. */
export const currentDependentsAmong = <Item extends InputFacts>(
  items: readonly Item[],
  record: StepRecord,
  upstream: readonly Reach[],
): Item[] =>
  dependentsAmong(
    items,
    record,
    upstream.map((reach) => ({ ...reach, items: reach.current, versions: [] })),
  ).items;

export class ReachFinder {
  /** The values of `--only` that name an item in one of the jobs examined so far. */
  readonly matched = new Set<string>();
  private readonly queries: readonly string[];
  private readonly reaches = new Map<string, Reach>();
  private readonly added = new Map<string, NamedItem[]>();
  private readonly named = new Map<string, { all: JobItem[]; named: JobItem[] }>();

  constructor(queries: readonly string[]) {
    this.queries = queries;
  }

  /** Counts items as named that the job's ledger does not show as such. */
  add({ root }: RealDirectory, items: readonly NamedItem[]): void {
    this.added.set(root, [...(this.added.get(root) ?? []), ...items]);
    this.reaches.clear();
  }

  /** Looks for the names in a job, and updates `matched`. */
  async search(directory: RealDirectory): Promise<{ all: JobItem[]; named: JobItem[] }> {
    const known = this.named.get(directory.root);
    if (known !== undefined) return known;
    const items = await readItems(directory);
    const byName = groupBy(items, ([, { name }]) => name);
    const named = this.queries.flatMap((query) => {
      // An ambiguous name is an error only in the step that it is meant for.
      const found = unlessExpectedFailure(
        () => itemsMatching(byName.get(query) ?? items, query).items,
      );
      if (found?.length !== 0) this.matched.add(query);
      return found ?? [];
    });
    const outcome = { all: items.map(([, item]) => item), named };
    this.named.set(directory.root, outcome);
    return outcome;
  }

  async reachOf(directory: RealDirectory): Promise<Reach> {
    const known = this.reaches.get(directory.root);
    if (known !== undefined) return known;
    // The entry ends the recursion if the jobs form a cycle.
    this.reaches.set(directory.root, NO_REACH);
    const { all, named } = await this.search(directory);
    const record = await readCurrentStep(directory);
    const upstream: Reach[] = [];
    for (const link of record?.from ?? []) {
      const earlier = followLink(directory, link);
      upstream.push(earlier === null ? NO_REACH : await this.reachOf(earlier));
    }
    const dependents = record && dependentsAmong(all, record, upstream);
    const added = this.added.get(directory.root) ?? [];
    const done = new Set(
      added.length === 0 ? [] : all.filter(({ isDone }) => isDone).map(({ name }) => name),
    );
    const items = [...named, ...(dependents?.items ?? [])];
    const reach = {
      items: [...items, ...added],
      current: [
        ...named,
        ...(record ? currentDependentsAmong(all, record, upstream) : []),
        ...added,
      ],
      isIncomplete:
        dependents?.isIncomplete === true ||
        items.some(({ isDone }) => !isDone) ||
        added.some(({ name }) => !done.has(name)),
      versions: [
        ...upstream.flatMap(({ versions }) => versions),
        ...items.map(({ parameters }) => parameters),
        ...(await readFormerVersions(directory, items)),
      ],
    };
    this.reaches.set(directory.root, reach);
    return reach;
  }
}
