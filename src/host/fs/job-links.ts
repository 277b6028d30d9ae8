/**
 * Lets commands find a job's coordination directory from its output directory, and vice versa. Each
 * directory holds a small link file with the path of the other. The path is relative, because hosts
 * may have different mount points. No link is needed in the default layout, where the coordination
 * directory is `.flockstep` inside the output directory.
 *
 * The files are written on a best-effort basis. Only commands that look for a job read them;
 * masters never do.
 */
import { randomBytes } from 'node:crypto';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { textOrEmpty } from '../process/small-file.ts';
import { FILE_MODE } from './modes.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** The name of the link file in each directory. */
export const JOB_LINKS = { output: '.flockstep-dir', coordination: '.flockstep-output' } as const;

/** The default coordination directory, inside the output directory. */
export const COORDINATION_DIRECTORY = '.flockstep';

/**
 * The path by which messages refer to the job with the coordination directory `dir`. If `dir` is in
 * its default place, users know the job by its output directory.
 */
export const jobDisplayPath = (dir: string): string =>
  basename(dir) === COORDINATION_DIRECTORY ? dirname(dir) : dir;

/**
 * Given one of a job's two directories, returns the other. `side` says which of the two `directory`
 * is. Returns null if it has no link file.
 */
export const linkedFrom = (directory: string, side: keyof typeof JOB_LINKS): string | null => {
  const text = textOrEmpty(join(directory, JOB_LINKS[side])).trimEnd();
  return text === '' ? null : resolve(directory, text);
};

/**
 * Atomically replaces a small advisory file. Failures are ignored, because masters do not depend on
 * it.
 */
export const writeHint = (path: string, text: string): void => {
  if (textOrEmpty(path) === text) return;
  const temporary = `${path}-${randomBytes(8).toString('hex')}`;
  try {
    writeFileSync(temporary, text, { flag: 'wx', mode: FILE_MODE });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    ignoreFailure(error);
  }
};

/**
 * Writes the link files between a coordination directory and an output directory. Both paths must
 * be absolute, and both directories must exist.
 */
export const linkJobDirectories = (coordinationDirectory: string, output: string): void => {
  if (coordinationDirectory === join(output, COORDINATION_DIRECTORY)) {
    // Remove any link left by a previous job that used this output directory with a different
    // coordination directory.
    rmSync(join(output, JOB_LINKS.output), { force: true });
    return;
  }
  writeHint(join(output, JOB_LINKS.output), `${relative(output, coordinationDirectory)}\n`);
  writeHint(
    join(coordinationDirectory, JOB_LINKS.coordination),
    `${relative(coordinationDirectory, output)}\n`,
  );
};
