/**
 * Lets commands find a job's coordination directory from its output directory, and vice versa. Each
 * directory holds a small link file with the path of the other. The path is relative, because hosts
 * may have different mount points. No link is needed in the default layout, where the coordination
 * directory is `.flockstep` inside the output directory.
 *
 * Only commands that look for a job read the files; masters never do.
 */
import { rmSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { readSmallFile, replaceSmallFile } from './small-files.ts';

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
  const text = readSmallFile(join(directory, JOB_LINKS[side])).trimEnd();
  return text === '' ? null : resolve(directory, text);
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
  replaceSmallFile(join(output, JOB_LINKS.output), `${relative(output, coordinationDirectory)}\n`);
  replaceSmallFile(
    join(coordinationDirectory, JOB_LINKS.coordination),
    `${relative(coordinationDirectory, output)}\n`,
  );
};
