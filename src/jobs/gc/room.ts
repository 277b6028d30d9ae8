/**
 * Makes room for the few files with which `gc` fences its removals, when the disk or the quota is
 * full.
 */
import { CollectionBudget } from '../../host/fs/collect.ts';
import { layout } from '../../base/records/layout.ts';
import type { CollectionPorts } from './plan.ts';

/** Readers do without these, and masters write them anew. */
const DERIVED = /^(?:derived|overview\.[0-9]+\.json)$/;
/** No run needs these, and the user has asked to remove them with the job. */
const RETIRED = /^(?:logs|evidence|command-line\.json)$/;

/** Call this only while no master lives. */
export const makeRoom = async (
  { directory, clock, removeTree }: CollectionPorts,
  epoch: string,
  isRetiring: boolean,
): Promise<void> => {
  const budget = new CollectionBudget({ filesMax: Infinity, secondsMax: Infinity }, () =>
    clock.now(),
  );
  for (const name of directory.listFresh(layout.state(epoch)) ?? [])
    if (DERIVED.test(name) || (isRetiring && RETIRED.test(name)))
      await removeTree(directory.hostPath(`${layout.state(epoch)}/${name}`), budget);
};
