/**
 * Creates a directory and its missing parents, and reports the real cause of a failure.
 *
 * After most errors, Node's recursive mkdir calls stat, and reports that call's ENOENT instead.
 * That would hide a read-only remount or a full quota, so a plain mkdir follows to find the cause.
 */
import { mkdirSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errnoOf, outageOf } from '../../base/errors/errors.ts';

type Path = string | Buffer;

/** The parent to create before a plain mkdir. Throws `error` if it may not be hiding another. */
const parentAfter = (error: unknown, path: Path): Path => {
  const text = typeof path === 'string' ? path : path.toString('latin1');
  const parent = dirname(text);
  if (errnoOf(error) !== 'ENOENT' || parent === text) throw error;
  return typeof path === 'string' ? parent : Buffer.from(parent, 'latin1');
};

/** Whether something may be at the path although a plain mkdir has failed. */
const mayExist = (error: unknown): boolean =>
  errnoOf(error) === 'EEXIST' || outageOf(error) === 'ended';

export const makeDirectories = async (path: Path, mode = 0o777): Promise<void> => {
  try {
    return void (await mkdir(path, { recursive: true, mode }));
  } catch (error) {
    await makeDirectories(parentAfter(error, path), mode);
  }
  try {
    await mkdir(path, mode);
  } catch (error) {
    if (!mayExist(error)) throw error;
    await mkdir(path, { recursive: true, mode });
  }
};

export const makeDirectoriesSync = (path: Path, mode = 0o777): void => {
  try {
    return void mkdirSync(path, { recursive: true, mode });
  } catch (error) {
    makeDirectoriesSync(parentAfter(error, path), mode);
  }
  try {
    mkdirSync(path, mode);
  } catch (error) {
    if (!mayExist(error)) throw error;
    mkdirSync(path, { recursive: true, mode });
  }
};
