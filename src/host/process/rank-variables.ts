/**
 * flockstep.mpi sets launcher-style environment variables in each rank, for libraries that expect
 * them. When flockstep itself runs inside such a rank, it must see the original values, which this
 * file restores. See python/flockstep/mpi/_rank/variables.py.
 */
import type { Environment } from '../../base/records/environment.ts';

/**
 * The environment variable in which a `flockstep.mpi` master lists the variables that it changed
 * for a rank. Its value is a JSON array of `Group` objects.
 */
export const REPLACED_VARIABLE = 'FLOCKSTEP_MPI_REPLACED';

/**
 * Variables that are restored together, each with the value given to the rank and its original
 * value. Null means unset.
 */
type Group = Readonly<Record<string, readonly [given: string | null, former: string | null]>>;

/**
 * Returns the environment with the original values restored. A group is left unchanged if the
 * program, or a launcher within the rank, has modified any of its variables.
 */
export const withoutRankVariables = (environment: Environment): Environment => {
  const replaced = environment[REPLACED_VARIABLE] ?? '';
  if (replaced === '') return environment;
  const restored = new Map(Object.entries(environment));
  restored.delete(REPLACED_VARIABLE);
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
