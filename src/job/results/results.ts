/**
 * The outcome of every item of a job, from the ledger and the output directory. Writes nothing,
 * takes no lock, and works while the job runs. If the coordination directory is gone, the output
 * directory alone is used.
 *
 * Limits:
 * - If a release that kept no endings has retired an item's log segment, only the item's key and
 *   the path of its result are known.
 * - Without the coordination directory, items that left neither output nor files are missing.
 */
import { openForReading } from '../../fs/open.ts';
import { hasEnded } from '../../ledger/shard/follower.ts';
import { compareNames } from '../../words/name-order.ts';
import { attemptIn } from '../../records/result.ts';
import type { Sources } from '../../records/record-kinds.ts';
import { isSelected } from '../../ledger/rules/selection.ts';
import { supersededAmong } from '../../records/items/superseded.ts';
import { placeOf, valuesOf } from '../../records/items/values.ts';
import { readAllResults, latestOf } from './tables.ts';
import { readSources } from '../../ledger/selection/source-catalog.ts';
import { LastLines } from '../last-lines.ts';
import { hasResults, type ResultsPlace } from '../locate.ts';
import { findJob, requireJob, type JobReader, type JobReaderOptions } from '../open.ts';
import type { ItemResult, ResultsOptions } from './item-result.ts';
import { resultOf, ResultRows } from './rows.ts';

/**
 * Marks the older contents of each input file. `selections` gives the last selection that named
 * each item. Watched files and files that commands left are never superseded.
 */
const markSuperseded = (
  results: readonly ItemResult[],
  selections: ReadonlyMap<string, number> = new Map(),
  roots: Sources['roots'] = [],
): ItemResult[] => {
  const versions = results.flatMap(({ item, name, origin, parameters, startedAt }) =>
    name === null || placeOf(parameters) === Infinity || valuesOf(parameters).length > 0
      ? []
      : [{ item, file: origin ?? name, selection: selections.get(item) ?? 0, startedAt }],
  );
  const older = new Set(supersededAmong(versions, roots).map(({ item }) => item));
  return results.map((result) =>
    older.has(result.item) ? { ...result, current: false, superseded: true } : result,
  );
};

/** Of the selected contents of a watched file, only the last is current. `times` has `watchedNs` by item. */
const markRewritten = (results: ItemResult[], times: ReadonlyMap<string, string>): ItemResult[] => {
  if (times.size === 0) return results;
  const timeOf = ({ item }: ItemResult): bigint => BigInt(times.get(item) ?? 0);
  const fileOf = ({ origin, name }: ItemResult): string | null => origin ?? name;
  const latest = new Map<string | null, bigint>();
  for (const result of results)
    if (result.current && timeOf(result) > (latest.get(fileOf(result)) ?? 0n))
      latest.set(fileOf(result), timeOf(result));
  return results.map((result) =>
    timeOf(result) < (latest.get(fileOf(result)) ?? 0n) ? { ...result, current: false } : result,
  );
};

/** The latest attempt of each item, from `results/` and `failures/` alone. */
const readOutput = (root: string, lastLines: LastLines): ItemResult[] => {
  const latest = latestOf(readAllResults(openForReading(root)), ({ result, path }) => {
    const { item, reason } = result;
    const about = { ...(reason === undefined ? {} : { reason }), last: lastLines.of(result) };
    const status = reason === undefined ? 'done' : 'failed';
    const ending = { result: attemptIn(result), ...about };
    return resultOf(item, { status, path, ending, fields: lastLines.fieldsOf(result) });
  });
  return markSuperseded([...latest.values()]);
};

/** The hosts of the live masters, by incarnation. */
const liveHosts = async (job: JobReader): Promise<ReadonlyMap<string, string>> => {
  const { members } = await job.members();
  const live = job.view.members.filter((_, rank) => members[rank]?.alive === true);
  return new Map(live.map(({ incarnation, host }) => [incarnation, host]));
};

const readJobResults = async (job: JobReader, options: ListOptions): Promise<ItemResult[]> => {
  const { unfinished = false } = options;
  const { epoch } = job.view;
  const { states, allEndings } = await job.ledger();
  const endings = allEndings();
  const rows = new ResultRows(options);
  const isHeld = unfinished && states.some(({ leased }) => leased.size > 0);
  const hosts = isHeld ? await liveHosts(job) : null;
  const found: ItemResult[] = [];
  const selections = new Map<string, number>();
  const watched = new Map<string, string>();
  for (const { items, selection } of states)
    for (const [item, state] of items) {
      if (state.phase === 'withdrawn') continue;
      selections.set(item, state.selection ?? 0);
      const watchedNs = state.watchedNs ?? endings.get(item)?.result.watchedNs;
      if (watchedNs !== undefined) watched.set(item, watchedNs);
      if (!hasEnded(state)) {
        // An item whose master is dead waits for another master.
        const host = state.phase === 'leased' ? hosts?.get(state.owner) : undefined;
        const status = host === undefined ? 'waiting' : 'running';
        found.push(resultOf(item, { status, host, path: null, state, selection }));
        continue;
      }
      const token = state.grants;
      const ending = endings.get(item)?.token === token ? endings.get(item) : undefined;
      const status = state.phase === 'failed' ? 'failed' : 'done';
      const isCurrent = isSelected(state, selection);
      found.push(
        rows.ofIndexed({ kind: 'ended', epoch, item, token, status, isCurrent, state, ending }),
      );
    }
  const { roots } = await readSources(job.ports, epoch);
  return markRewritten(markSuperseded(found, selections, roots), watched).filter(
    ({ status }) => unfinished || status === 'done' || status === 'failed',
  );
};

/** Sorts by position among the inputs. Items without a position come last, by name. */
export const inOrder = (results: readonly ItemResult[]): ItemResult[] =>
  results
    .map((result) => ({ result, place: placeOf(result.parameters) }))
    .toSorted((a, b) =>
      a.place === b.place
        ? compareNames(a.result.name ?? '', b.result.name ?? '')
        : a.place - b.place,
    )
    .map(({ result }) => result);

/** Null if only the results are left: the records were removed, or the job was retired. */
export const jobOfResults = async (
  { output, dir }: ResultsPlace,
  options?: JobReaderOptions,
): Promise<JobReader | null> => {
  if (dir === null) return null;
  const job = await findJob(dir, options);
  return job === null && hasResults(output) ? null : requireJob(job, dir, 'results');
};

/** The options of `readResults`, for a job that `placeOfResults` has found. */
export type ListOptions = ResultsPlace & Omit<ResultsOptions, keyof ResultsPlace>;

/** Like `readResults`, but all at once. `opened` is the job, if the caller has opened it already. */
export const listResults = async (
  options: ListOptions,
  opened?: JobReader | null,
): Promise<ItemResult[]> => {
  const { output } = options;
  const lastLines = new LastLines(output, options.lastLines ?? true, options.fields);
  const job = opened === undefined ? await jobOfResults(options) : opened;
  const results = inOrder(
    job === null ? readOutput(output, lastLines) : await readJobResults(job, options),
  );
  return options.fields === true ? results.map((result) => ({ fields: [], ...result })) : results;
};
