/** Runs the requested `named-locks` scenario, with the `--lock` value that the mount needs. */
import type { Rig, RigSpec } from '../rig.ts';
import { compareLocks } from './comparison.ts';
import { countUnderLock } from './counter.ts';

export const runNamedLocks = async (
  rig: Rig,
  { expected }: RigSpec,
  [scenario]: readonly string[],
): Promise<void> => {
  const lock = expected.kind === 'refused' ? 'names' : 'auto';
  if (scenario === 'comparison') await compareLocks(rig.clients, lock);
  else console.error(`  counter: ${JSON.stringify(await countUnderLock(rig, lock))}`);
};
