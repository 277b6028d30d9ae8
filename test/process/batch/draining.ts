/** Lets a test wait until a master has started to drain in response to a signal. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from '../../support/wait.ts';

/**
 * Longer than the 10 s after which a master in a cancelled Slurm job terminates its commands, as if
 * it had received a second stop signal. A command that outlasts this wait was left to finish.
 */
export const PAST_SECOND_REQUEST_MS = 11_500;

export const untilDraining = (output: string): Promise<void> => {
  const registers = join(output, '.flockstep/registers');
  const drains = (name: string): boolean =>
    name.endsWith('.json') &&
    readFileSync(join(registers, name)).includes('"lifecycle":"draining"');
  return waitUntil(() => readdirSync(registers).some(drains), 'a master to drain');
};
