/**
 * Tracks the results whose files `gc --files` has removed (freed) but which a downstream step
 * needs. These count as lost, so that they can be rerun.
 *
 * Each file in `derived/needed` lists one attempt key per line: a short digest of the job, item and
 * lease token. A rerun has a new token and therefore a new key, so the old entry does not affect
 * the new result.
 */
import { randomBytes } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { listInJob } from '../../runner/ledger/selection/selections.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { layout } from '../../base/records/layout.ts';
import { TABLE_BYTES_MAX } from '../../base/records/result.ts';
import { ShortKeys } from './short-keys.ts';

/** Each process appends to its own file, which has this random name. */
const OWN_NAME = randomBytes(8).toString('hex');

/** Resolves to false if the job is not writable, for example because it belongs to another user. */
export const recordNeeded = async (
  directory: SharedDirectory,
  epoch: string,
  keys: readonly string[],
): Promise<boolean> => {
  const neededDirectory = layout.neededResults(epoch);
  try {
    // Do not recreate the job's directory if `gc` has removed it in the meantime.
    if (directory.listFresh(layout.state(epoch)) === null) return false;
    await directory.makeDirectory(neededDirectory);
    await directory.append(`${neededDirectory}/${OWN_NAME}`, Buffer.from(`\n${keys.join('\n')}\n`));
    return true;
  } catch (error) {
    if (isExpectedFailure(error)) return false;
    throw error;
  }
};

export const readNeeded = async (directory: SharedDirectory, epoch: string): Promise<ShortKeys> => {
  const neededDirectory = layout.neededResults(epoch);
  const needed = new ShortKeys();
  const derived = await listInJob(directory, epoch, dirname(neededDirectory));
  const names =
    derived?.includes(basename(neededDirectory)) === true
      ? directory.listFresh(neededDirectory)
      : null;
  for (const name of names ?? []) {
    const reading = directory.examine(`${neededDirectory}/${name}`, TABLE_BYTES_MAX);
    const text = reading.kind === 'bytes' ? Buffer.from(reading.bytes).toString('latin1') : '';
    for (const [key] of text.matchAll(/^[0-9a-f]{13}$/gm)) needed.add(key);
  }
  return needed;
};
