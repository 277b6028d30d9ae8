/**
 * A wake-up file asks root to poll the members' state immediately [P-189]. It is created in the
 * roster, the directory in which new masters announce themselves. Root already lists that directory
 * to find joiners, so looking for wake-up files costs no extra reads. A master creates one only
 * after a long quiet period, when root's polling has backed off.
 *
 * Root may miss a wake-up file. That only causes a delay, because root still polls every member
 * once per heartbeat.
 */
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

const SUFFIX = '.bell';

export const wakeupPath = (run: string, incarnation: string): SharedPath =>
  `${layout.roster(run)}/${incarnation}${SUFFIX}`;

/**
 * Creates a wake-up file, unless it already exists. Such a file has two other uses:
 * - When many masters start together, rank 0 creates one so that the others can identify it from
 *   the directory listing alone [P-190].
 * - A process that is not a member creates one to prompt root to check for its RPCs [P-244].
 */
export const wakeRoot = async (
  directory: SharedDirectory,
  run: string,
  incarnation: string,
): Promise<void> => {
  const options = { durable: false, alone: true };
  await directory.createOnce(wakeupPath(run, incarnation), Buffer.from('\n'), options);
};

export const incarnationOfWakeup = (name: string): string => name.slice(0, -SUFFIX.length);

export const isWakeupFile = (name: string): boolean => name.endsWith(SUFFIX);

/** Removes the wake-up files in a listing of the roster, and returns true if there were any. */
export const takeWakeupFiles = (
  directory: SharedDirectory,
  run: string,
  names: readonly string[],
): boolean => {
  const files = names.filter(isWakeupFile);
  for (const name of files) directory.remove(`${layout.roster(run)}/${name}`).catch(ignoreFailure);
  return files.length > 0;
};
