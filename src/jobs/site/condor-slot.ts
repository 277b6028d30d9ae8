import type { Environment } from '../../base/records/environment.ts';
import type { ReadFile } from '../../host/process/control-group.ts';

/**
 * Reads the CPU count or the memory (in MiB) of the enclosing HTCondor slot from its ClassAd. Null
 * outside HTCondor.
 */
export const condorSlot = (
  environment: Environment,
  attribute: 'Cpus' | 'Memory',
  read: ReadFile,
): number | null => {
  const path = environment['_CONDOR_MACHINE_AD'];
  const line = new RegExp(`^${attribute} = ([1-9][0-9]*)$`, 'im');
  return path === undefined ? null : Number(line.exec(read(path))?.[1]) || null;
};
