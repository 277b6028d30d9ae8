import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from './wait.ts';

/** Whether all inputs of the job's latest selection have been listed. */
export const isListed = (output: string, directory = join(output, '.flockstep')): boolean => {
  const epochs = join(directory, 'epochs');
  const names = readdirSync(epochs).flatMap((epoch) =>
    readdirSync(join(epochs, epoch, 'selections')),
  );
  return names.includes(`${Math.max(...names.map((name) => Number.parseInt(name, 10)))}.listed`);
};

/**
 * Waits until all inputs are listed. Commands start while masters are still listing the inputs, and
 * a stop aborts the listing. A test that counts the items of a running or stopped job therefore
 * calls this after the first command has started.
 */
export const untilListed = (output: string, directory?: string): Promise<void> =>
  waitUntil(() => isListed(output, directory), 'all inputs to be listed');
