/**
 * Lets a dry run preview a step as if its upstream jobs had run first. The results that they would
 * compute are presented with made-up output, so that everything that depends on them looks new.
 */
import { hash } from 'node:crypto';
import { findJob } from '../reader/open.ts';
import { isCoordination, resolveFinalLink } from '../reader/locate.ts';
import { visitCurrent } from '../reader/states/current-items.ts';
import { planItem } from '../../runner/plan/plan.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { groupBy } from '../../base/records/collections.ts';
import type { ItemScope } from '../../runner/ledger/rules/scope.ts';
import type { JobActivity } from './activity.ts';
import type { Conclusion, NamedItem, UpstreamResults, UpstreamRow } from './earlier-results.ts';
import { createReaderForRun, type JobPlan } from './job-plan.ts';
import { jobsOf, type EarlierJob, type ResolvedStep } from './step.ts';

type ComingItem = NamedItem & { readonly origin: string };

/** What the dry run of an upstream job has found. */
export interface EarlierPreview {
  /** Identifies the job's last real run at that time. */
  readonly run: string;
  /** The items that would run. */
  readonly items: readonly ComingItem[];
  readonly hasUnknownItems: boolean;
  /** Whether the job would lose items. */
  readonly changesItems: boolean;
  /** The digest of its `--only`. */
  readonly only?: string;
}

/** What an upstream job's next run would compute. */
export type Forecast = Pick<EarlierPreview, 'items' | 'hasUnknownItems' | 'changesItems'>;

const UNKNOWN_OUTPUT = hash('sha256', 'not computed yet');
const NO_CONCLUSION: Conclusion = {
  read: { position: '', endings: '' },
  problems: [],
  missing: [],
};

export const latestRunOf = async (dir: string): Promise<string> =>
  (isCoordination(dir) ? await findJob(resolveFinalLink(dir)) : null)?.view.digest ?? '';

/** Returns the preview of a job, unless the job has run since. */
export const currentPreviewOf = async (
  { previewOf }: Pick<ResolvedStep, 'previewOf'>,
  { directory }: Pick<EarlierJob, 'directory'>,
): Promise<EarlierPreview | null> => {
  const preview = previewOf?.(directory.root) ?? null;
  return preview !== null && preview.run === (await latestRunOf(directory.root)) ? preview : null;
};

/** The items that the job's command line would run with `--rerun changed`. */
const dueItemsIn = async ({ job, facts }: JobPlan): Promise<ComingItem[]> => {
  const items: ComingItem[] = [];
  await visitCurrent(
    job,
    ({ item, input, state }) => {
      const { remedies } = planItem(item, state, facts);
      const name = input.name ?? item;
      if (remedies.includes('run') || remedies.includes('rerun-changed'))
        items.push({ name, origin: input.origin ?? name, parameters: input.parameters ?? [] });
    },
    () => true,
  );
  return items;
};

/** Returns the forecasts of the upstream jobs that are new or would change. */
export const readForecasts = async (
  step: ResolvedStep,
  scope: ItemScope | undefined,
): Promise<Map<EarlierJob, Forecast>> => {
  const reader = createReaderForRun();
  const forecasts = new Map<EarlierJob, Forecast>();
  for (const job of jobsOf(step)) {
    const preview = await currentPreviewOf(step, job);
    // An unreadable job is reported when the step reads it.
    const plan = job.isNew ? null : await reader.readEarlier(job).catch(onFailure(null));
    const named = scope?.upstream?.get(job.directory.root);
    const due = (plan ? await dueItemsIn(plan) : []).filter(
      ({ name }) => named?.has(name) !== false,
    );
    const all = [...due, ...(preview?.items ?? [])];
    const forecast = {
      items: [...new Map(all.map((item) => [item.origin, item])).values()],
      hasUnknownItems: preview?.hasUnknownItems ?? job.isNew === true,
      changesItems:
        preview?.changesItems ?? (scope === undefined && plan?.whyOtherItems !== undefined),
    };
    if (job.isNew || forecast.items.length > 0 || forecast.hasUnknownItems || forecast.changesItems)
      forecasts.set(job, forecast);
  }
  return forecasts;
};

export const isForecastRow = ({ output }: UpstreamRow): boolean => output === UNKNOWN_OUTPUT;

const rowOf = (item: ComingItem): UpstreamRow => ({
  ...item,
  epoch: '',
  item: UNKNOWN_OUTPUT,
  token: 0,
  watchedNs: '0',
  isFailed: false,
  made: undefined,
  isCurrent: true,
  output: UNKNOWN_OUTPUT,
});

/** An upstream job's results as they would be after its next run. */
export class ForecastResults implements UpstreamResults {
  readonly job: EarlierJob;
  readonly changedKeys = new Set<string>();
  readonly hasEnded = true;
  /** Null if the job has never run. */
  private readonly present: UpstreamResults | null;
  private readonly coming: ReadonlyMap<string, UpstreamRow[]>;

  constructor(
    job: EarlierJob,
    present: UpstreamResults | null,
    { items }: Forecast,
    keyedBy: 'name' | 'origin',
  ) {
    this.job = job;
    this.present = present;
    this.coming = groupBy(items.map(rowOf), (row) => row[keyedBy]);
  }

  get activity(): JobActivity | null {
    return this.present?.activity ?? null;
  }

  get keys(): Iterable<string> {
    return new Set([...(this.present?.keys ?? []), ...this.coming.keys()]);
  }

  rowsOf(key: string): UpstreamRow[] {
    return this.coming.get(key) ?? this.present?.rowsOf(key) ?? [];
  }

  async poll(signal?: AbortSignal): Promise<void> {
    await this.present?.poll(signal);
    for (const key of this.keys) this.changedKeys.add(key);
  }

  async conclude(options: { readonly mayWrite: boolean }): Promise<Conclusion> {
    const { read, problems, missing } = (await this.present?.conclude(options)) ?? NO_CONCLUSION;
    const names = new Set([...this.coming.values()].flat().map(({ name }) => name));
    return {
      read,
      problems: problems.filter(({ kind }) => kind !== 'unfinished'),
      missing: missing.filter(({ name }) => !names.has(name)),
    };
  }
}
