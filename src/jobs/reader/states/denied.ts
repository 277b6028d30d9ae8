/** Finds what a reader may not read and so cannot compare, as in a colleague's job. */
import { statSync } from 'node:fs';
import { deniedError, type FlockstepError } from '../../../base/errors/errors.ts';
import { VARIABLE_PREFIX } from '../../../base/records/items/item.ts';
import { layout } from '../../../base/records/layout.ts';
import { listFirstNames } from '../../../base/strings/words.ts';
import { isDenied } from '../../../host/inputs/paths/denied-paths.ts';
import { readAllRevisions } from '../../../runner/ledger/selection/revisions.ts';
import { readSources } from '../../../runner/ledger/selection/source-catalog.ts';
import { jobPathResolver } from './current-command.ts';
import type { ComparedJob } from './job-facts.ts';

export interface Denials {
  /** Names the programs, variables and files that were not checked. Null if there are none. */
  readonly notice: string | null;
  /** E_STORE if one of them belongs to this user's own job. A colleague's job may keep secrets. */
  readonly error: FlockstepError | null;
}

const deniedNamesIn = async ({ job, deniedPaths }: ComparedJob): Promise<string[]> => {
  const { ports, view, directory } = job;
  const { programs = [] } = (await readAllRevisions(ports, view.epoch)).at(-1) ?? {};
  const { roots } = await readSources(ports, view.epoch);
  const pathOf = jobPathResolver(job);
  const names: string[] = [];
  for (const name of [...programs.map((each) => each.name), ...roots.map(({ path }) => path)]) {
    const path = name.startsWith(VARIABLE_PREFIX) ? directory.hostPath(layout.salt) : pathOf(name);
    if (await isDenied(path)) names.push(name);
  }
  return names.concat(deniedPaths);
};

const isOwnJob = ({ job }: ComparedJob): boolean =>
  statSync(job.directory.root).uid === process.geteuid?.();

export const findDenials = async (steps: readonly ComparedJob[]): Promise<Denials> => {
  const all = new Set<string>();
  let error: FlockstepError | null = null;
  for (const step of steps)
    for (const name of await deniedNamesIn(step)) {
      all.add(name);
      if (error === null && isOwnJob(step)) error = deniedError(name);
    }
  const notice = all.size === 0 ? null : `not checked (no permission): ${listFirstNames([...all])}`;
  return { notice, error };
};
