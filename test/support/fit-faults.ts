/** Draws the faults of a mount that the lock proof accepts. */
import {
  drawFaultPlan,
  NO_FAULTS,
  SeededRandom,
  type FaultBounds,
  type FaultPlan,
} from '../../src/testing/sim/index.ts';

/**
 * Like `drawn`, but either new names or rewritten files are always current. If both can be late,
 * the proof may rightly refuse the mount [P-42].
 */
export const drawFitFaults = (seed: number, bounds: FaultBounds): FaultPlan => {
  const random = new SeededRandom(`${seed} faults`);
  const plan = drawFaultPlan(random, bounds);
  const { names, rewrites } = NO_FAULTS.visibility;
  if (random.chance(0.5)) return { ...plan, visibility: { ...plan.visibility, names } };
  return {
    ...plan,
    visibility: { ...plan.visibility, rewrites },
    staleReads: NO_FAULTS.staleReads,
    tornReads: NO_FAULTS.tornReads,
  };
};
