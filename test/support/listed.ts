import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from './wait.ts';

/** Whether the latest selection of the job is whole. */
export const isListed = (output: string, directory = join(output, '.flockstep')): boolean => {
  const epochs = join(directory, 'epochs');
  const names = readdirSync(epochs).flatMap((epoch) =>
    readdirSync(join(epochs, epoch, 'selections')),
  );
  return names.includes(`${Math.max(...names.map((name) => Number.parseInt(name, 10)))}.listed`);
};

/**
 * Commands begin while masters still list the inputs, and a stop ends the listing. A test that counts
 * the items of a running or stopped job calls this after the first command has begun.
 */
export const untilListed = (output: string, directory?: string): Promise<void> =>
  waitUntil(() => isListed(output, directory), 'all inputs to be listed');
