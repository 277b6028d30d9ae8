/**
 * Creates the inputs of a simulated job and collects its outcomes. model/cluster.ts starts its
 * masters.
 */
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import type { SimulatedWorld } from '../../src/testing/sim/index.ts';
import { outcomeOf, type Started } from '../model/cluster.ts';

/** The input named N holds "item N". */
export const putInputs = (world: SimulatedWorld, count: number): void => {
  for (let index = 0; index < count; index++)
    world.files.put(`input/${index}`, Buffer.from(`item ${index}`));
};

/** Rejects if a master threw or was killed. */
export const outcomesOf = async (
  masters: readonly Pick<Started, 'exit'>[],
): Promise<MasterOutcome[]> => (await Promise.all(masters.map(({ exit }) => exit))).map(outcomeOf);
