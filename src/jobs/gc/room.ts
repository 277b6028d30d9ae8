/**
 * Frees some space when the disk or quota is full, because `gc` must write a few small files before
 * it can safely remove anything else.
 */
import { CollectionBudget } from '../../host/fs/collect.ts';
import { layout } from '../../base/records/layout.ts';
import type { CollectionPorts } from './plan.ts';

/**
 * Caches and summaries that are computed from the job's other files. Readers work without them, and
 * masters regenerate them.
 */
const DERIVED = /^(?:derived|overview\.[0-9]+\.json)$/;
/** Files that no run needs, and that --retire would remove anyway. */
const REMOVED_ON_RETIREMENT = /^(?:logs|evidence|command-line\.json)$/;

/**
 * Removes the job's derived files and, if it is being retired, its logs and other inessential
 * files. Call this only while no master is alive.
 */
export const makeRoom = async (
  { directory, clock, removeTree }: CollectionPorts,
  epoch: string,
  isRetiring: boolean,
): Promise<void> => {
  const budget = new CollectionBudget({ filesMax: Infinity, secondsMax: Infinity }, () =>
    clock.now(),
  );
  for (const name of directory.listFresh(layout.state(epoch)) ?? [])
    if (DERIVED.test(name) || (isRetiring && REMOVED_ON_RETIREMENT.test(name)))
      await removeTree(directory.hostPath(`${layout.state(epoch)}/${name}`), budget);
};
