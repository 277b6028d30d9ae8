/** Moves or copies a path to `NAME.yours`, and never replaces anything. */
import { mkdir, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errnoOf } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { yoursName } from '../../../base/strings/yours.ts';
import { fsyncDirectory, renameWithRetry, unlinkQuietly } from '../../fs/durable.ts';
import { cachedStatusAsync, modifiedUsOf } from '../../fs/file-stamp.ts';
import { copyInput, pooledInputCalls } from '../../fs/input-calls.ts';
import { secondsOf, syncFile, temporaryName } from '../../fs/user-files.ts';
import { cachedLstat, freshLstat } from './trees.ts';

/** The name that the next move or copy of the path would get. */
export const nextYoursName = async (path: string): Promise<string> => {
  for (let count = 1; ; count += 1)
    if ((await freshLstat(yoursName(path, count))) === null) return yoursName(path, count);
};

/**
 * Returns false if the target exists. rename(2) would replace it, and not every file system has hard
 * links, so an empty file or directory reserves the name first.
 */
export const renameIfFree = async (source: string, name: string): Promise<boolean> => {
  const isDirectory = (await cachedLstat(source))?.isDirectory() === true;
  const target = bytesOfText(name);
  try {
    await (isDirectory ? mkdir(target) : writeFile(target, '', { flag: 'wx' }));
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false;
    throw error;
  }
  try {
    await renameWithRetry(bytesOfText(source), target);
    return true;
  } catch (error) {
    // The server may have renamed the source in spite of the error, so only an empty target is removed.
    if (isDirectory) await pooledInputCalls.rmdir(target).catch(ignoreFailure);
    else if ((await freshLstat(name))?.size === 0n) await unlinkQuietly(target);
    throw error;
  }
};

export const renameToYours = async (source: string, path: string): Promise<string> => {
  for (let count = 1; ; count += 1)
    if (await renameIfFree(source, yoursName(path, count))) return yoursName(path, count);
};

/** Makes a synced copy with the modification time of the original. */
export const copyWithTime = async (path: string, copy: string | Buffer): Promise<void> => {
  await copyInput(bytesOfText(path), copy);
  await syncFile(copy);
  const status = await cachedStatusAsync(bytesOfText(path));
  if (status !== null)
    await utimes(copy, new Date(), secondsOf(modifiedUsOf(status))).catch(ignoreFailure);
};

/** The copy is durable before the command overwrites the original. */
export const copyToYours = async (path: string): Promise<string> => {
  const temporary = join(dirname(path), temporaryName());
  const copy = bytesOfText(temporary);
  try {
    await copyWithTime(path, copy);
    const kept = await renameToYours(temporary, path);
    await fsyncDirectory(bytesOfText(dirname(path)));
    return kept;
  } finally {
    await unlinkQuietly(copy);
  }
};
