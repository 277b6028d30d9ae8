/**
 * A rank of flockstep.mpi has the variables of a launcher, for its libraries. flockstep within that rank
 * reads the environment as the rank's master had it. See python/flockstep/mpi/_rank/variables.py.
 */
import type { Environment } from '../../base/records/environment.ts';

/** Variables that are restored together. Null stands for one that is not set. */
type Group = Readonly<Record<string, readonly [given: string | null, former: string | null]>>;

/** A group stays if the program, or a launcher within the rank, has changed one of its variables. */
export const outsideRank = (environment: Environment): Environment => {
  const replaced = environment['FLOCKSTEP_MPI_REPLACED'] ?? '';
  if (replaced === '') return environment;
  const restored = new Map(Object.entries(environment));
  restored.delete('FLOCKSTEP_MPI_REPLACED');
  for (const group of JSON.parse(replaced) as Group[]) {
    const variables = Object.entries(group);
    if (variables.some(([name, [given]]) => (environment[name] ?? null) !== given)) continue;
    for (const [name, [, former]] of variables) {
      if (former === null) restored.delete(name);
      else restored.set(name, former);
    }
  }
  return Object.fromEntries(restored);
};
