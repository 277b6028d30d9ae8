/** Runs the requested `named-locks` scenario, with the `--lock` value that the mount needs. */
import type { Rig, RigSpec } from '../rig.ts';
import { compareLocks } from './comparison.ts';
import { countUnderLock } from './counter.ts';
import { countThroughFaults, raceAndCount } from './path-lock.ts';

export const runNamedLocks = async (
  rig: Rig,
  { expected, name }: RigSpec,
  [scenario, ...rest]: readonly string[],
): Promise<void> => {
  const lock = expected.kind === 'refused' ? 'names' : 'auto';
  if (scenario === 'comparison') await compareLocks(rig, lock, rest);
  else if (scenario === 'path-race') await raceAndCount(rig, name, Number(rest[0]));
  else if (scenario === 'path-faults') await countThroughFaults(rig);
  else console.error(`  counter: ${JSON.stringify(await countUnderLock(rig, lock))}`);
};
