/**
 * The memory that commands may use: what is available on the host, limited by the batch job and the
 * control group.
 */
import type { Environment } from '../../base/records/environment.ts';
import { condorSlot } from './condor-slot.ts';
import { cgroupMemoryLimit } from '../../host/process/control-group.ts';
import { textOrEmpty } from '../../host/process/small-file.ts';
import { ENCLOSING_JOBS } from '../batch/systems/enclosing.ts';

const MEGABYTE = 2 ** 20;

/**
 * The memory allocated to all of the batch job's tasks on this host, or null if the environment
 * does not specify it.
 */
export const allocatedMemoryBytes = (
  environment: Environment,
  read = textOrEmpty,
): number | null => {
  const ofSlot = condorSlot(environment, 'Memory', read);
  if (ofSlot !== null) return ofSlot * MEGABYTE;
  return ENCLOSING_JOBS.flatMap((system) => system.memoryBytes?.(environment) ?? [])[0] ?? null;
};

const readAvailableBytes = (): number => {
  const kilobytes = /^MemAvailable: +([0-9]+) kB$/m.exec(textOrEmpty('/proc/meminfo'))?.[1];
  return kilobytes === undefined ? Infinity : Number(kilobytes) * 1024;
};

export const memoryHere = (environment: Environment): number =>
  Math.min(
    readAvailableBytes(),
    cgroupMemoryLimit(),
    allocatedMemoryBytes(environment) ?? Infinity,
  );
