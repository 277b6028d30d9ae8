/**
 * Produces the items of `--from`. The root master, and any master that joins, polls the upstream
 * jobs until they have ended. The input listing is complete only then, so the step cannot finish
 * before its upstream jobs.
 *
 * Items cannot be removed from a selection. If an upstream result is replaced after it has become
 * an item, the step therefore ends as unfinished, and its next run makes a new selection.
 */
import { hash } from 'node:crypto';
import { yieldIfDue } from '../../host/fs/listing.ts';
import type { Problem, StepEnd } from '../reader/step-record.ts';
import type { FoundInput, ScanEntry } from '../../base/ports/inputs.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { plural } from '../../base/strings/words.ts';
import { Corrections, type CorrectionSources } from './corrections.ts';
import type { Conclusion, NamedItem, UpstreamResults } from './earlier-results.ts';
import {
  groupResults,
  groupValueOf,
  itemOfGroup,
  itemOfMatch,
  subdirectoryNamesOf,
  parametersOf,
  columnValueIn,
  type ResultGroup,
  type MatchedResults,
  type StepItem,
} from './items.ts';
import { isOutdated, isUnfinished, namesText, problem } from './problems.ts';
import { positionOf } from '../../runner/ledger/rules/order.ts';
import { followUpstreamJobs, openUpstream, type ScanContext } from './following.ts';
import { isForecastRow } from './forecast.ts';
import type { EarlierJob } from './step.ts';
import { Product } from './product.ts';
import { RemovedOutputs } from './removed-outputs.ts';
import type { UsesColumn } from './used-columns.ts';

export interface ItemSources extends CorrectionSources {
  /** The rows of the step's own `:::` or table, or null if it has none. */
  readonly rows: () => Promise<readonly ScanEntry[] | null>;
  readonly findWordsOfScripts: () => Promise<UsesColumn>;
  /** Called with the parameters of each item. */
  readonly onValues: (parameters: Parameters) => void;
  /** In a dry run, called for each item that awaits new results of the `--from` job. */
  readonly onDependent?: (item: StepItem, job: EarlierJob) => void;
}

/** The combined conclusions about all `--from` jobs. `read` has one entry per job. */
export interface UpstreamFindings extends Omit<Conclusion, 'read' | 'removed'> {
  readonly read: StepEnd['read'];
}

export const allEntries = async (scan: AsyncIterable<ScanEntry>): Promise<ScanEntry[]> => {
  const entries: ScanEntry[] = [];
  for await (const entry of scan) entries.push(entry);
  return entries;
};

export const inputsAmong = (entries: readonly ScanEntry[]): FoundInput[] =>
  entries.flatMap((entry) => (entry.kind === 'input' ? [entry.input] : []));

export class StepScan {
  private readonly context: ScanContext;
  private readonly sources: ItemSources;
  private readonly earlier: readonly UpstreamResults[];
  /** The name of each upstream job's subdirectory in `{}`. Empty if there is only one job. */
  private readonly labels: readonly string[];
  private readonly corrections: Corrections;
  /** The IDs of the results and groups that have already been turned into items. */
  private readonly offered = new Set<string>();
  private readonly problems: Problem[] = [];
  /** The items or groups that cannot run, because an upstream result is missing. */
  private missing: NamedItem[] = [];
  /** Set once the upstream jobs have ended, and so only for the items of a gather. */
  private removedOutputs: RemovedOutputs | undefined;

  constructor(context: ScanContext, sources: ItemSources) {
    const { step } = context;
    this.context = context;
    this.sources = sources;
    this.labels = subdirectoryNamesOf(step);
    this.corrections = new Corrections(context, sources);
    const keyedBy = step.from.length === 1 ? 'origin' : 'name';
    this.earlier = step.from.map((job) => openUpstream(job, keyedBy, context));
  }

  /**
   * Yields no items if `isBlocked` (a `--with` input is unavailable). Returns null if the scan was
   * aborted.
   */
  async *entries(isBlocked: boolean): AsyncGenerator<ScanEntry, UpstreamFindings | null> {
    const { step, storage, job, share, persist } = this.context;
    const rows = isBlocked ? [] : await this.sources.rows();
    yield* rows?.filter(({ kind }) => kind === 'refused') ?? [];
    const product = new Product(step, rows && inputsAmong(rows));
    for await (const _ of followUpstreamJobs(this.earlier, this.context)) {
      yield* this.offerNewResults(product);
      await share.flush?.('all');
    }
    if (share.signal?.aborted === true) return null;
    for (const input of await this.corrections.conclude()) yield* this.yieldIfIncluded(input);
    const read = await this.conclude();
    const matches = await this.allMatches();
    const groups = step.gathers ? this.completeGroups(matches) : null;
    for (const group of groups ?? [])
      yield* this.offer(
        await persist(() => itemOfGroup(group, this.labels, storage)),
        product,
        group.matches,
      );
    await share.flush?.('all');
    const expected = (groups ?? matches).length * product.itemsPerResult;
    if (storage !== null && ((await job?.countSelected?.()) ?? 0) > expected) {
      const names = step.from.map(({ name }) => name).join(' or ');
      this.problems.push(
        problem('unfinished', `results of ${names} changed while the next step read them`),
      );
    }
    const missing = this.missing.flatMap((each) => product.expandMissing(each));
    for (const { name, parameters } of this.removedOutputs?.withheld ?? [])
      missing.push({ name, parameters });
    this.problems.push(...(this.removedOutputs?.conclude() ?? []));
    return { read, problems: this.problems, missing };
  }

  /** Yields the items for the results of the latest poll, unless the step gathers them. */
  private async *offerNewResults(product: Product): AsyncGenerator<ScanEntry> {
    const { gathers, groupBy } = this.context.step;
    const matches: MatchedResults[] = [];
    for (const { changedKeys } of this.earlier) {
      for (const key of changedKeys) {
        const match = this.matchOf(key);
        if (match !== null) matches.push(match);
        await yieldIfDue();
      }
    }
    // Validate the --group-by column now, rather than after the upstream job has ended.
    const [first] = matches;
    if (groupBy !== undefined && first !== undefined)
      groupValueOf({ name: first[0].name, parameters: parametersOf(first) }, groupBy);
    if (gathers) return;
    for (const match of matches.toSorted(([a], [b]) => positionOf(a) - positionOf(b) || 0))
      yield* this.offer(itemOfMatch(match, this.labels), product, [match]);
  }

  /** In a dry run, the `--from` jobs whose next run would affect an item made of these results. */
  private awaitedBy(matches: readonly MatchedResults[]): EarlierJob[] {
    const { step, forecasts } = this.context;
    if (forecasts === undefined) return [];
    return step.from.filter((job, at) => {
      const forecast = forecasts.get(job);
      if (forecast === undefined) return false;
      if (step.gathers && (forecast.hasUnknownItems || forecast.changesItems)) return true;
      return matches.some((match) => isForecastRow(match[at] ?? match[0]));
    });
  }

  private async *offer(
    found: StepItem,
    product: Product,
    matches: readonly MatchedResults[],
  ): AsyncGenerator<ScanEntry> {
    if (this.offered.has(found.id)) return;
    this.offered.add(found.id);
    const awaited = this.awaitedBy(matches);
    // A group may change although all its known members stay the same.
    const base = awaited.length === 0 ? found : { ...found, id: hash('sha256', found.id) };
    for (const item of product.itemsOf(base)) {
      this.sources.onValues(item.parameters);
      for (const job of awaited) this.sources.onDependent?.(item, job);
      const input = this.removedOutputs ? await this.removedOutputs.admit(item) : item;
      if (input === null) continue;
      if (!(await this.corrections.tryReuse(input))) yield* this.yieldIfIncluded(input);
    }
  }

  private *yieldIfIncluded(input: StepItem): Generator<ScanEntry> {
    if (this.context.share.only?.(input.name, input.origin) !== false)
      yield { kind: 'input', input };
  }

  /**
   * Returns the match for an item's name or origin: the corresponding result from each upstream
   * job. Null unless each job has exactly one.
   */
  private matchOf(key: string): MatchedResults | null {
    const found = this.earlier.map((each) => each.rowsOf(key));
    const hasOneResultPerJob = found.every((rows) => rows.length === 1 && rows[0]?.output !== null);
    return hasOneResultPerJob ? (found.map(([row]) => row) as unknown as MatchedResults) : null;
  }

  private async conclude(): Promise<StepEnd['read']> {
    const conclusions: Conclusion[] = [];
    const mayWrite = this.context.storage !== null;
    for (const each of this.earlier)
      conclusions.push(await this.context.persist(() => each.conclude({ mayWrite })));
    this.problems.push(...conclusions.flatMap(({ problems }) => problems));
    this.missing = conclusions.flatMap(({ missing }) => missing);
    const removed = conclusions.flatMap((each) => each.removed);
    if (removed.length > 0) {
      const scriptsMention = await this.sources.findWordsOfScripts();
      this.removedOutputs = new RemovedOutputs(this.context, removed, scriptsMention);
    }
    return conclusions.map(({ read }) => read);
  }

  /**
   * Returns all matches. Also reports results that have no counterpart in another upstream job,
   * unless failed or unfinished items explain that.
   */
  private async allMatches(): Promise<MatchedResults[]> {
    const explained = new Set(this.missing.map(({ name }) => name));
    const matches: MatchedResults[] = [];
    const unpaired: NamedItem[] = [];
    for (const key of new Set(this.earlier.flatMap(({ keys }) => [...keys]))) {
      const match = this.matchOf(key);
      if (match !== null) matches.push(match);
      else
        unpaired.push(
          ...this.earlier
            .flatMap((each) => each.rowsOf(key))
            .filter(({ name }) => !explained.has(name)),
        );
      await yieldIfDue();
    }
    if (unpaired.length === 0 || isUnfinished(this.problems)) return matches;
    const jobs = this.earlier.map(({ job }) => job.name).join(' and ');
    const names = namesText([...new Set(unpaired.map(({ name }) => name))]);
    this.problems.push(
      problem('failed', `${jobs} do not each have one item of these names: ${names}`),
    );
    this.missing = this.missing.concat(unpaired);
    return matches;
  }

  /**
   * Returns the groups that can run, because they have all their upstream results. A group with a
   * missing result is blocked. A missing item without the --group-by column could belong to any
   * group, so it blocks all of them.
   *
   * If any groups are blocked, they replace the upstream items in `this.missing`. With
   * --allow-failed, no group is blocked.
   */
  private completeGroups(matches: MatchedResults[]): ResultGroup[] {
    const { groupBy, allowsFailed } = this.context.step;
    const lacking = allowsFailed && !isOutdated(this.problems) ? [] : this.missing;
    const values = new Set(lacking.map(({ parameters }) => columnValueIn(parameters, groupBy)));
    if (isUnfinished(this.problems)) return [];
    const groups = groupResults(matches, groupBy, values);
    const isBlocked = ({ parameters }: ResultGroup): boolean =>
      values.has(undefined) || values.has(columnValueIn(parameters, groupBy));
    this.missing = groups.filter(isBlocked);
    const names = this.missing.map(({ name }) => name);
    const what =
      groupBy === undefined
        ? 'nothing is gathered'
        : `${plural(names.length, 'group')} (${namesText(names)}) cannot run`;
    if (names.length > 0) this.problems.push(problem('failed', `${what} without --allow-failed`));
    // No group is blocked, for example because there are none. Report the missing items themselves,
    // so that downstream steps still see them.
    else this.missing = lacking;
    return groups.filter((group) => !isBlocked(group));
  }
}
