/**
 * Validates a step's columns and item names before it starts a new selection, so that a usage error
 * does not set its existing results aside.
 */
import { QueuedJob } from '../batch/queued-job.ts';
import { portsOf } from '../reader/open.ts';
import { LedgerFollower } from '../../runner/ledger/follower.ts';
import type { FoundInput } from '../../base/ports/inputs.ts';
import { rejectAmbiguousColumns } from '../../runner/template/column-names.ts';
import { isJobActive, readActivity } from './activity.ts';
import { upstreamRowOf, type UpstreamRow } from './earlier-results.ts';
import { groupResults, parametersOf } from './items.ts';
import { Product } from './product.ts';
import { itemSourcesOf, readCurrentStep, type EarlierJob, type ResolvedStep } from './step.ts';

type KnownItem = Pick<UpstreamRow, 'name' | 'origin' | 'parameters'>;

/**
 * Returns up to `count` items of an upstream job: its done items if it has ended, or its submitted
 * items if it is queued. Returns none if the items of its latest run are not known yet, because
 * those of the previous run may have different columns.
 */
const knownItemsOf = async (
  { directory, isNew }: EarlierJob,
  count: number,
): Promise<KnownItem[]> => {
  if (isNew) return [];
  const activity = await readActivity(directory);
  const known: KnownItem[] = [];
  if (isJobActive(activity)) {
    if (itemSourcesOf(await readCurrentStep(directory)).length > 0) return [];
    for (const item of (await (await QueuedJob.open(directory))?.items()) ?? []) {
      const { name, origin, parameters = [] } = item;
      if (name !== null && known.push({ name, origin: origin ?? name, parameters }) === count)
        break;
    }
  } else if (activity.isCurrent)
    for await (const change of new LedgerFollower(portsOf(directory)).changes()) {
      if (change.kind !== 'ended' || !change.isCurrent || change.status !== 'done') continue;
      if (known.push(upstreamRowOf(change)) === count) break;
    }
  return known;
};

/**
 * Builds the step's items from the upstream items known so far, only to detect usage errors. `rows`
 * are the step's own input values, such as those after `:::`, and `placeholderNames` are the names
 * of the placeholders in its command line. Throws E_USAGE.
 */
export const checkColumns = async (
  step: ResolvedStep,
  rows: readonly FoundInput[] | null,
  placeholderNames: readonly string[],
): Promise<void> => {
  const { from, gathers, groupBy, nameTemplate, shared } = step;
  const namedPlaceholder = gathers
    ? undefined
    : placeholderNames.find((name) => !/^(?:\d+|out|scratch)[/.]*$/.test(name));
  if ((groupBy ?? nameTemplate ?? rows ?? shared[0] ?? namedPlaceholder) === undefined) return;
  // One item per job is enough to check the columns. A name template is checked against them all.
  const count = nameTemplate === undefined ? 1 : Infinity;
  const [first = [], ...others] = await Promise.all(from.map((job) => knownItemsOf(job, count)));
  const otherJobsByName = others.map((items) => new Map(items.map((item) => [item.name, item])));
  const matches = first.flatMap((item): (readonly [KnownItem, ...KnownItem[]])[] => {
    const found =
      count === 1 ? others.flat() : otherJobsByName.flatMap((each) => each.get(item.name) ?? []);
    return found.length === others.length ? [[item, ...found]] : [];
  });
  const baseItems = gathers
    ? groupResults(matches, groupBy, []).map((group) => ({ ...group, origin: group.name }))
    : matches.map((match) => ({ ...match[0], parameters: parametersOf(match) }));
  const product = new Product(step, rows);
  for (const base of baseItems)
    for (const { parameters } of product.itemsOf({ ...base, id: '', bytes: 0 }))
      rejectAmbiguousColumns(
        placeholderNames,
        parameters.map(({ name }) => name),
      );
};
