/**
 * Lets a dry run preview a step as if its upstream jobs had run first. The results that they would
 * compute are presented with made-up output, so that everything that depends on them looks new.
 */
import { hash } from 'node:crypto';
import { findJob } from '../reader/open.ts';
import { isCoordination, resolveFinalLink } from '../reader/locate.ts';
import { groupBy } from '../../base/records/collections.ts';
import type { JobActivity } from './activity.ts';
import type { ComingItem, EarlierPreview } from './earlier-preview.ts';
import type { Conclusion, UpstreamResults, UpstreamRow } from './earlier-results.ts';
import { problem } from './problems.ts';
import type { EarlierJob, ResolvedStep } from './step.ts';

/** What an upstream job's next run would compute. */
export interface Forecast extends Pick<
  EarlierPreview,
  'items' | 'hasUnknownItems' | 'changesItems'
> {
  /** Why the job would still be unfinished after that run. */
  readonly unfinished: readonly string[];
}

/** Whether the run would change the job's results. */
export const changesResults = ({ items, hasUnknownItems, changesItems }: Forecast): boolean =>
  items.length > 0 || hasUnknownItems || changesItems;

const UNKNOWN_OUTPUT = hash('sha256', 'not computed yet');
const NO_CONCLUSION: Conclusion = {
  read: { position: '', endings: '' },
  problems: [],
  missing: [],
  removed: [],
};

export const latestRunOf = async (dir: string): Promise<string> =>
  (isCoordination(dir) ? await findJob(resolveFinalLink(dir)) : null)?.view.digest ?? '';

/** Returns the preview of the job in `dir`, unless the job has run since. */
export const currentPreviewOf = async (
  { previewOf }: Pick<ResolvedStep, 'previewOf'>,
  dir: string,
): Promise<EarlierPreview | null> => {
  const preview = previewOf?.(dir) ?? null;
  return preview !== null && preview.run === (await latestRunOf(dir)) ? preview : null;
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
  private readonly unfinished: readonly string[];

  constructor(
    job: EarlierJob,
    present: UpstreamResults | null,
    { items, unfinished }: Forecast,
    keyedBy: 'name' | 'origin',
  ) {
    this.job = job;
    this.present = present;
    this.unfinished = unfinished;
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
    const { read, problems, missing, removed } =
      (await this.present?.conclude(options)) ?? NO_CONCLUSION;
    const names = new Set([...this.coming.values()].flat().map(({ name }) => name));
    return {
      read,
      problems: [
        ...problems.filter(({ kind }) => kind !== 'unfinished'),
        ...this.unfinished.map((text) => problem('unfinished', text)),
      ],
      missing: missing.filter(({ name }) => !names.has(name)),
      // The items that would run may remake those paths.
      removed: names.size === 0 ? removed : [],
    };
  }
}
