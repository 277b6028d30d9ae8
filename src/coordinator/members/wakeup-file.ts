/**
 * A wake-up file is a file in the roster by which a master asks root to poll the registers now [P-189]. It
 * costs root nothing extra, because root lists the roster for candidates anyway. A master creates one
 * only after a long silence, when polling has backed off.
 *
 * Not guaranteed: that root sees the wake-up file. Root still polls every register once per heartbeat.
 */
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

const ENDING = '.bell';

export const wakeupPath = (run: string, incarnation: string): SharedPath =>
  `${layout.roster(run)}/${incarnation}${ENDING}`;

/**
 * Rank 0 of a large run creates one to identify itself to the other candidates [P-190], and a caller from
 * outside the view to make root list its mail [P-244]. An existing file has the same effect.
 */
export const wakeRoot = async (
  directory: SharedDirectory,
  run: string,
  incarnation: string,
): Promise<void> => {
  const options = { durable: false, alone: true };
  await directory.createOnce(wakeupPath(run, incarnation), Buffer.from('\n'), options);
};

export const incarnationOfWakeup = (name: string): string => name.slice(0, -ENDING.length);

export const isWakeupFile = (name: string): boolean => name.endsWith(ENDING);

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
