/**
 * Decides which items have been replaced by another item, so that `gc --replaced` may remove their
 * results.
 */
import type { RealDirectory } from '../../host/fs/directory.ts';
import type { JobReader } from '../reader/open.ts';
import { readListing } from '../reader/results/results.ts';
import { shardOf, type ShardState } from '../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import {
  callKeyOf,
  generationIn,
  identityIn,
  versionIn,
} from '../../base/records/items/python-call.ts';
import { layout } from '../../base/records/layout.ts';
import type { ResultListing } from '../reader/results/listing.ts';
import { readStepIn } from '../reader/step-record.ts';

export const shardWith = (states: readonly ShardState[], item: string): ShardState | undefined =>
  states.length === 0 ? undefined : states[shardOf(item, states.length)];

export const stateIn = (states: readonly ShardState[], item: string): ItemState | undefined =>
  shardWith(states, item)?.items.get(item);

/**
 * Returns the keys of Python executor calls that were later run again and have a newer result. A
 * key contains the call's identity, the version of its code, and a generation that counts its
 * reruns (unrelated to the generations of the lock proof).
 *
 * There is one exception. Suppose that a script runs with version A of its code, then with version
 * B, and then goes back to A and reuses A's results. Those results are older than B's, but still in
 * use. Each call's last result for such a reused version is therefore not returned.
 */
const olderCalls = (job: JobReader, states: readonly ShardState[]): string[] => {
  const reused = new Set(job.directory.listFresh(layout.reusedVersions(job.view.epoch)));
  const latestGenerations = new Map<string, number>();
  const calls: string[] = [];
  const comparisonKeyOf = (item: string): string =>
    identityIn(item) + (reused.has(versionIn(item)) ? versionIn(item) : '');
  for (const { items } of states)
    for (const [item] of items.doneWhere()) {
      if (item !== callKeyOf(identityIn(item), versionIn(item), generationIn(item))) continue;
      calls.push(item);
      for (const key of [identityIn(item), comparisonKeyOf(item)])
        latestGenerations.set(key, Math.max(latestGenerations.get(key) ?? 0, generationIn(item)));
    }
  return calls.filter(
    (item) => generationIn(item) < (latestGenerations.get(comparisonKeyOf(item)) ?? 0),
  );
};

/**
 * Pairs each superseded item with its successor, the item for a newer version of the same input, if
 * the successor is done. Until then, the older result is the only one and must be preserved.
 */
const successorsIn = (listing: ResultListing): [item: string, successor: string][] => {
  const older = new Map<string | null, string[]>();
  for (const { item, name, origin, superseded } of listing.rows(['done']))
    if (superseded) older.set(origin ?? name, [...(older.get(origin ?? name) ?? []), item]);
  const pairs: [string, string][] = [];
  for (const { item: successor, name, origin, superseded } of listing.rows(['done']))
    for (const item of superseded ? [] : (older.get(origin ?? name) ?? []))
      pairs.push([item, successor]);
  return pairs;
};

/**
 * Returns a function that identifies the `--from` jobs of the run with a given selection number.
 * Items with the same name but different upstream jobs are separate data, and do not replace each
 * other.
 */
const createUpstreamLookup = ({
  directory,
  view,
}: JobReader): ((selection: number) => Promise<string>) => {
  const known = new Map<number, string>();
  return async (selection) => {
    if (!known.has(selection)) {
      const step = await readStepIn(directory, layout.step(view.epoch, selection));
      known.set(selection, JSON.stringify(step?.from.map(({ relative }) => relative) ?? []));
    }
    return known.get(selection) as string;
  };
};

/**
 * Returns the keys of the replaced items, or an empty set if there is no ledger. An item that was
 * merely omitted from the last run does not count as replaced.
 */
export const replacedItems = async (
  job: JobReader | null,
  output: RealDirectory,
): Promise<Set<string>> => {
  if (job === null) return new Set();
  const { states } = await job.ledger();
  // `earlier` counts the finished items that are not current. Only those can have been replaced.
  if (states.every(({ earlier }) => earlier === 0)) return new Set();
  const selectionOf = (item: string): number => stateIn(states, item)?.selection ?? 0;
  const replaced = olderCalls(job, states);
  // Look for results of older versions of an input only if the last run listed all of its inputs.
  // Otherwise an input that it did not reach may have reverted to its earlier content, and need the
  // older result again.
  if (!(await lastSelection(job.directory, job.view.epoch)).isIncomplete) {
    const dirs = { output: output.root, dir: job.directory.root };
    const listing = await readListing({ ...dirs, lastLines: false, storedRowsMin: Infinity }, job);
    const upstreamJobsOf = createUpstreamLookup(job);
    for (const [item, successor] of successorsIn(listing)) {
      const [older, newer] = [selectionOf(item), selectionOf(successor)];
      // Require the successor to come from the same or a later selection, because `successorsIn`
      // can also pair an item with an older result. It takes any result for the same input that is
      // not marked as superseded, and results from before a move of the input directory can lack
      // that mark.
      if (older <= newer && (await upstreamJobsOf(older)) === (await upstreamJobsOf(newer)))
        replaced.push(item);
    }
  }
  return new Set(
    replaced.filter((item) => {
      const state = stateIn(states, item);
      return state?.phase === 'done' && !isSelected(state, shardWith(states, item)?.selection ?? 0);
    }),
  );
};
