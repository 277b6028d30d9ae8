/** Finds what a reader may not read and so cannot compare, as in a colleague's job. */
import { VARIABLE_PREFIX } from '../../../base/records/items/item.ts';
import { layout } from '../../../base/records/layout.ts';
import { listFirstNames } from '../../../base/strings/words.ts';
import { isDenied } from '../../../host/inputs/paths/denied-paths.ts';
import { readAllRevisions } from '../../../runner/ledger/selection/revisions.ts';
import { readSources } from '../../../runner/ledger/selection/source-catalog.ts';
import { jobPathResolver } from './current-command.ts';
import type { ComparedJob } from './job-facts.ts';

/** Names the programs, variables and files that were not checked. Null if there are none. */
export const describeDenied = async ({ job, deniedPaths }: ComparedJob): Promise<string | null> => {
  const { ports, view, directory } = job;
  const { programs = [] } = (await readAllRevisions(ports, view.epoch)).at(-1) ?? {};
  const { roots } = await readSources(ports, view.epoch);
  const pathOf = jobPathResolver(job);
  const names: string[] = [];
  for (const name of [...programs.map((each) => each.name), ...roots.map(({ path }) => path)]) {
    const path = name.startsWith(VARIABLE_PREFIX) ? directory.hostPath(layout.salt) : pathOf(name);
    if (await isDenied(path)) names.push(name);
  }
  const all = names.concat(deniedPaths);
  return all.length === 0 ? null : `not checked (no permission): ${listFirstNames(all)}`;
};
