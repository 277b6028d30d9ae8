/**
 * Resolves a command's operands to a job. The user may give the output directory, the coordination
 * directory, or nothing. An operand is a directory if a job exists there, and otherwise an item.
 * All commands and library functions that read a job use this file.
 *
 * If the two directories are separate, each has a link file that holds the path to the other.
 */
import { lstatSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { existsNow, freshStatus } from '../../host/fs/file-stamp.ts';
import { errnoOf, FlockstepError, hasCode, refuseUsage } from '../../base/errors/errors.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { isOutageErrno } from '../../base/errors/file-failure.ts';
import { outageText } from '../../base/strings/outage-text.ts';
import { COORDINATION_DIRECTORY, linkedFrom } from '../../host/fs/job-links.ts';
import { layout } from '../../base/records/layout.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { purgeError, detectPurgeOnce } from '../store/purge.ts';
import { unlessUnreachableSync } from '../../host/fs/presence.ts';

/** A job's two directories. The last component of each path is never a symbolic link. */
export interface JobDirs {
  /** Coordination directory. */
  readonly dir: string;
  /** Null if only the coordination directory is known and it has no link to an output directory. */
  readonly output: string | null;
  /** The user named only the coordination directory; `output` was derived from it. */
  readonly isDirNamed: boolean;
  /** Set if `output` is a copy: the original output directory, to which `dir` belongs. */
  readonly original?: string;
}

/** The directories given with --dir and --output, or with their environment variables. */
export interface NamedDirs {
  readonly dir?: string | undefined;
  readonly output?: string | undefined;
  /**
   * The options that came from environment variables. An operand that names a different job
   * overrides them.
   */
  readonly inherited?: readonly ('dir' | 'output')[];
  /** Called with a warning if a directory is ignored or cannot be accessed. */
  readonly warn?: (text: string) => void;
}

export interface ResultsDirs {
  readonly output: string;
  /** Null if the coordination directory was removed, or this user may not read it. */
  readonly dir: string | null;
}

export const OUTPUT_DEFAULT = 'flockstep-out';

export const isCoordination = (path: string): boolean => existsNow(join(path, layout.marker));

export const hasResults = (output: string): boolean =>
  [outputLayout.results, outputLayout.failures].some((subdirectory) =>
    existsNow(join(output, subdirectory)),
  );

/** A path that is absent or out of reach is returned unchanged, and reported when it is opened. */
const realPathOf = (path: string): string =>
  unlessUnreachableSync(path, () => realpathSync(path)) ?? path;

const isLink = (path: string): boolean =>
  unlessUnreachableSync(path, () => lstatSync(path))?.isSymbolicLink() === true;

/**
 * Makes the path absolute, and resolves it if its last component is a symbolic link. Otherwise,
 * links in its parent directories are left unresolved.
 */
export const resolveFinalLink = (typed: string): string => {
  const path = resolve(typed);
  return isLink(path) ? realPathOf(path) : path;
};

const isSamePath = (one: string | null, other: string | null): boolean =>
  one !== null && other !== null && realPathOf(one) === realPathOf(other);

/**
 * Returns the directory that the link file in `path` points to, or null if there is none. `side`
 * says which kind of directory `path` is. The stored path is relative to the real directory, so
 * symbolic links are resolved first; otherwise `..` would lead elsewhere.
 */
const readLinkFile = (path: string, side: 'output' | 'coordination'): string | null =>
  linkedFrom(realPathOf(path), side);

const outputOf = (dir: string): string | null => {
  const output =
    basename(dir) === COORDINATION_DIRECTORY ? dirname(dir) : readLinkFile(dir, 'coordination');
  return output === null ? null : resolveFinalLink(output);
};

const locateFromDir = (typed: string): JobDirs => {
  const dir = resolveFinalLink(typed);
  // If `.flockstep` is a symbolic link to a moved directory, the output directory is the link's
  // parent.
  return { dir, output: outputOf(dir) ?? outputOf(resolve(typed)), isDirNamed: true };
};

const locateFromOutput = (output: string, dir: string): JobDirs => {
  const dirs = { dir, output, isDirNamed: false };
  if (dir === join(output, COORDINATION_DIRECTORY)) return dirs;
  const original = outputOf(dir);
  if (original === null || original === output || isSamePath(original, output)) return dirs;
  // `dir` points back to a different output directory, so `output` was either copied or moved from
  // there. It is a copy if that directory still exists and still points to `dir`.
  return isSamePath(coordinationOf(original), dir) ? { ...dirs, original } : dirs;
};

/**
 * Finds the job whose output or coordination directory is `typed`, a path as the user typed it.
 * Null if there is none.
 */
const locateAt = (typed: string): JobDirs | null => {
  // Do this first, to invalidate any negative cache entries for the directory and the links in it.
  if (freshStatus(resolve(typed)) === null) return null;
  const path = resolveFinalLink(typed);
  for (const dir of [readLinkFile(path, 'output'), join(path, COORDINATION_DIRECTORY)])
    if (dir !== null && isCoordination(dir)) return locateFromOutput(path, resolveFinalLink(dir));
  return isCoordination(path) ? locateFromDir(typed) : null;
};

/** The path of an output directory's coordination directory, whether or not it still exists. */
export const coordinationOf = (output: string): string =>
  readLinkFile(output, 'output') ?? resolve(output, COORDINATION_DIRECTORY);

const locateHere = (): JobDirs | null => locateAt('.') ?? locateAt(OUTPUT_DEFAULT);

/** The error that hides a job at `path`, if access is denied or its file system is failing. */
const findAccessError = (path: string): FlockstepError | null => {
  const linked = readLinkFile(path, 'output');
  for (const dir of [
    path,
    join(path, COORDINATION_DIRECTORY),
    ...(linked === null ? [] : [linked]),
  ])
    try {
      lstatSync(join(dir, layout.marker));
    } catch (error) {
      ignoreFailure(error);
      const errno = errnoOf(error) ?? null;
      if (errno === 'EACCES')
        return new FlockstepError(
          'E_DIRECTORY',
          `permission denied: this user may not access ${dir}`,
          {
            details: { path: dir },
          },
        );
      if (errno !== null && isOutageErrno(errno))
        return new FlockstepError('E_DIRECTORY', outageText({ call: 'lstat', path: dir, errno }), {
          details: { path: dir, errno, remedy: null },
        });
    }
  return null;
};

const SEARCHED_DIRECTORIES_MAX = 100;
const EXAMPLE_JOBS_MAX = 3;

/**
 * Names a few jobs in subdirectories of the working directory, for the "no job found" error. Users
 * often get that error after pasting a suggested command that omits the job's directory.
 */
const examplesText = (): string =>
  unlessFailing(() => {
    const names = readdirSync('.', { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .slice(0, SEARCHED_DIRECTORIES_MAX)
      .map(({ name }) => name)
      .filter((name) => isCoordination(join(name, COORDINATION_DIRECTORY)));
    return names.length === 0 ? '' : `, such as ${names.slice(0, EXAMPLE_JOBS_MAX).join(' or ')}`;
  }) ?? '';

const ADVICE = 'specify the output directory of a run, or its coordination directory';

const buildNoJobError = (typed: string | undefined, advice = ADVICE): FlockstepError => {
  const accessError =
    typed === undefined
      ? (findAccessError(resolve('.')) ?? findAccessError(resolve(OUTPUT_DEFAULT)))
      : findAccessError(resolve(typed));
  if (accessError !== null) return accessError;
  const purge = (typed === undefined ? ['.', OUTPUT_DEFAULT] : [typed])
    .map((path) => detectPurgeOnce(coordinationOf(path)))
    .find((text) => text !== null);
  if (purge !== undefined) return purgeError(purge);
  if (typed === undefined)
    return new FlockstepError(
      'E_DIRECTORY',
      `no job found in . or ${OUTPUT_DEFAULT}: specify the output directory of a run${examplesText()}`,
    );
  const absence = isLink(resolve(typed)) ? 'is a dangling symbolic link' : 'does not exist';
  const why = existsNow(typed) ? 'holds no job' : absence;
  return new FlockstepError('E_DIRECTORY', `${typed} ${why}: ${advice}`);
};

const locateFromFlags = (typed: string | undefined, { dir, output }: NamedDirs): JobDirs => {
  const outputOverride =
    output === undefined ? {} : { output: resolveFinalLink(output), isDirNamed: false };
  if (dir !== undefined) {
    if (!isCoordination(dir))
      throw buildNoJobError(dir, '--dir must be the coordination directory of a run');
    return { ...locateFromDir(dir), ...outputOverride };
  }
  const given = typed ?? output;
  const dirs = given === undefined ? locateHere() : locateAt(given);
  if (dirs === null) throw buildNoJobError(given);
  return { ...dirs, ...outputOverride };
};

/**
 * Discards --dir and --output values from the environment if they refer to a different job than
 * `typed`.
 */
const withoutConflictingVariables = (typed: string, named: NamedDirs): NamedDirs => {
  const { dir, output, inherited = [] } = named;
  const dirs = inherited.length === 0 ? null : locateAt(typed);
  if (dirs === null) return named;
  const isOtherDir =
    dir !== undefined &&
    (dirs.original !== undefined || !isSamePath(dir, dirs.dir)) &&
    !isSamePath(locateFromDir(dir).output, typed);
  const isOtherOutput =
    output !== undefined && dirs.output !== null && !isSamePath(output, dirs.output);
  return {
    ...named,
    ...(isOtherDir && inherited.includes('dir') ? { dir: undefined } : {}),
    ...(isOtherOutput && inherited.includes('output') ? { output: undefined } : {}),
  };
};

/**
 * Finds the job's directories. The flags in `named` override the operand `typed`. Throws
 * E_DIRECTORY if there is no job.
 */
export const locateJob = (typed: string | undefined, named: NamedDirs = {}): JobDirs => {
  if (typed === undefined) return locateFromFlags(typed, named);
  const flags = withoutConflictingVariables(typed, named);
  const dirs = locateFromFlags(typed, flags);
  if (flags.dir === undefined || isSamePath(typed, dirs.dir)) return dirs;
  if (isSamePath(typed, dirs.output)) return { ...dirs, isDirNamed: false };
  named.warn?.(`the argument '${typed}' is ignored, because --dir selects the job in ${flags.dir}`);
  return dirs;
};

const epochsIn = (dir: string): string[] =>
  unlessUnreachableSync(dir, () => readdirSync(join(dir, layout.epochs))) ?? [];

/**
 * Returns the directories that a command may modify. If the user has copied one of a job's two
 * directories, the link file in the copy still points to the original job. A command that is run on
 * the copy must not change the original, so:
 *
 * - A copied output directory is rejected.
 * - A copied coordination directory is treated as having no output directory.
 */
export const changeableDirs = (dirs: JobDirs): JobDirs => {
  const { dir, output, original, isDirNamed } = dirs;
  if (output === null) return dirs;
  if (original !== undefined)
    throw new FlockstepError(
      'E_DIRECTORY',
      `${output} seems to be a copy: it refers to the job in ${dir}, ` +
        `whose output directory is ${original}. ` +
        'Pass both --dir and --output to specify which job to change',
    );
  const owner = coordinationOf(output);
  if (!isDirNamed || isSamePath(owner, dir)) return dirs;
  // The output directory points to another coordination directory, `owner`. If the two have an
  // epoch in common, `dir` is a copy of it. Otherwise they are separate jobs that share an output
  // directory.
  const epochs = epochsIn(owner);
  return epochsIn(dir).some((epoch) => epochs.includes(epoch)) ? { ...dirs, output: null } : dirs;
};

/** Like `locateJob`, but also accepts an output directory whose coordination directory is gone. */
export const locateResults = (typed: string | undefined, named: NamedDirs): ResultsDirs => {
  try {
    const { dir, output } = locateJob(typed, named);
    if (output !== null) return { dir, output };
  } catch (error) {
    // After a file error, the records may still exist and show that the results are outdated.
    if (!hasCode(error, 'E_DIRECTORY') || named.dir !== undefined) throw error;
    const isInherited = named.inherited?.includes('output') === true;
    const asked = isInherited ? (typed ?? named.output) : (named.output ?? typed);
    const remainingOutput = (asked === undefined ? ['.', OUTPUT_DEFAULT] : [asked]).find(
      hasResults,
    );
    if (remainingOutput === undefined) throw error;
    const denial = findAccessError(resolve(remainingOutput));
    if (denial?.details.errno !== undefined) throw denial;
    if (denial !== null)
      named.warn?.(
        `this user may not access ${denial.details.path}, so items that produced no output are not listed`,
      );
    return { dir: null, output: resolveFinalLink(remainingOutput) };
  }
  refuseUsage('cannot find the output directory of this job; specify it with --output');
};

/**
 * Like `locateJob`, for commands that also take an item. The first of two operands is the
 * directory. A single operand is the directory if it holds a job, and otherwise the item.
 */
export const locateJobInOperands = (
  operands: readonly string[],
  named: NamedDirs,
): { readonly dirs: JobDirs; readonly rest: readonly string[] } => {
  const [first, ...others] = operands;
  if (first === undefined) return { dirs: locateJob(undefined, named), rest: [] };
  const isJob = locateAt(first) !== null;
  if (others.length > 0 && !isJob) throw buildNoJobError(first);
  if (isJob) return { dirs: locateJob(first, named), rest: others };
  const isNamed = named.dir !== undefined || named.output !== undefined;
  const dirs = isNamed ? locateJob(undefined, named) : locateHere();
  if (dirs === null) throw buildNoJobError(first);
  return { dirs, rest: operands };
};
