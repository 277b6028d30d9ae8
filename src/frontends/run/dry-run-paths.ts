/**
 * The part of `--dry-run` that reports on the paths in the command. Each is classified as
 * "compared" (a change to it makes results outdated), "output" or "not compared". It also reports
 * what a run would do to existing output.
 */
import { resolve } from 'node:path';
import {
  classOf,
  namesWith,
  notComparedTexts,
  type PathReason,
  type ClassifiedPath,
} from '../../runner/changes/rules/path-classes.ts';
import { JobPaths } from '../../runner/changes/rules/job-paths.ts';
import { fileWordsOf } from '../../runner/template/file-words.ts';
import { targetsOfAll } from '../../runner/template/redirections.ts';
import { outputChanges } from '../../host/inputs/paths/output-changes.ts';
import { describeChangedOutput } from '../../runner/changes/path-notices.ts';
import { namesFile } from '../../host/inputs/named-files.ts';
import { findPaths, fixedPartOf } from '../../host/inputs/paths/found-paths.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { programFiles } from '../../host/workers/command/programs.ts';
import { patternMatcher } from '../../runner/template/wildcards.ts';
import { listCompanionFiles } from '../../jobs/pipelines/shared/files.ts';
import type { RunPreview } from '../../library/api/preview.ts';
import type { Settings } from '../../library/options/settings.ts';
import { hasReason } from '../../runner/plan/reasons.ts';

/**
 * Returns a function that finds the words of an item's command that may name files, using this
 * process's environment and working directory. `companions` are the `PATH.*` files beside shared
 * inputs, such as their indexes.
 */
const createFileWordFinder = (
  master: Settings['master'],
  companions?: string[],
): ReturnType<typeof fileWordsOf> => {
  const place = { environment: exactEnvironment(), here: process.cwd() };
  return fileWordsOf(master, place, namesFile, companions);
};

/** Whether a path that is not compared itself stands for files that `--with` or `--from` tracks. */
const isCovered = async (
  { name, reason }: ClassifiedPath,
  shared: readonly string[],
  earlierResultAt: RunPreview['earlierResultAt'],
): Promise<boolean> => {
  if (reason !== 'wildcard' && reason !== 'prefix' && reason !== 'large-directory') return false;
  if (reason !== 'large-directory' && shared.some(patternMatcher(resolve(name)))) return true;
  const directory = resolve(fixedPartOf(name));
  return directory !== process.cwd() && Boolean(await earlierResultAt?.(directory, true));
};

/** Classifies the paths in the command. Only the items that the dry run lists are examined. */
export const classifiedPathsIn = async (
  { first, job, earlierResultAt }: RunPreview,
  { master, step }: Settings,
): Promise<ClassifiedPath[]> => {
  const { command, shared = {} } = master;
  const wordsOf = createFileWordFinder(master, Object.values(shared).flatMap(listCompanionFiles));
  const programs = await programFiles(command, undefined, master);
  const found = await findPaths([...first, ...(job?.listed ?? [])], wordsOf, programs);
  // Whether the run would reuse results of the current command. If so, a path counts as compared
  // only if its state was recorded with those results, because there is otherwise nothing to
  // compare it with.
  const keepsResults =
    job !== undefined &&
    job.done.count > 0 &&
    !job.notices.some(({ reasons }) => hasReason(reasons, 'command', 'files', 'limit'));
  const all: ClassifiedPath[] = [];
  for (const path of (job?.paths ?? new JobPaths()).classify(found, keepsResults))
    if (!(await isCovered(path, Object.values(shared), earlierResultAt))) all.push(path);
  const sharedPaths = (step?.shared ?? []).map(({ given: name }): ClassifiedPath => ({
    name,
    reason: 'shared',
  }));
  const isProgram = ({ reason }: ClassifiedPath): boolean => reason === 'program';
  return [
    ...all.filter(isProgram),
    ...sharedPaths,
    ...all.filter((each) => !isProgram(each) && each.reason !== 'shared'),
  ];
};

/**
 * Returns the lines that list the paths of each class. Omits paths that could be either input or
 * output, because the dry run prints a separate warning about them.
 */
export const pathLines = (
  all: readonly ClassifiedPath[],
  { job }: RunPreview,
  shownMax: number,
  hasSetup: boolean,
): string[] => {
  const list = (names: readonly string[]): string =>
    names.slice(0, shownMax).join(', ') +
    (names.length > shownMax ? ' and more (see --verbose)' : '');
  const line = (title: string, isWanted: (reason: PathReason) => boolean): string[] => {
    const names = namesWith(all, isWanted);
    return names.length === 0 ? [] : [`${title}: ${list(names)}`];
  };
  return [
    ...line(
      'these paths are compared between runs to detect changes',
      (reason) => classOf(reason) === 'compared' && reason !== 'input' && reason !== 'absent',
    ),
    ...line(
      'results will become outdated if these missing paths are created',
      (reason) => reason === 'absent',
    ),
    ...line('output', (reason) => classOf(reason) === 'output'),
    ...notComparedTexts(all, { shown: list, skipsSetup: hasSetup && job !== undefined }),
  ];
};

/**
 * Describes what would happen to existing output. Each path that may contain the user's own data
 * gets a separate line.
 */
export const actionLines = ({ planned: { actions } }: RunPreview, shownMax: number): string[] => {
  const deleted = actions.filter(({ action }) => action === 'delete').map(({ path }) => path);
  const more =
    deleted.length > shownMax ? ` and ${deleted.length - shownMax} more (--verbose lists all)` : '';
  return [
    ...(deleted.length === 0
      ? []
      : [`would delete: ${deleted.slice(0, shownMax).join(', ')}${more}`]),
    ...actions.flatMap(({ action, path, keptAs, reason }) =>
      keptAs === undefined ? [] : `would ${action}: ${path} to ${keptAs}: ${reason}`,
    ),
  ];
};

/** Warns if a file to which the command redirects was modified since the last run. */
export const changedOutputWarning = async (
  { first, job }: RunPreview,
  { master }: Settings,
): Promise<string | null> => {
  if (!job?.timeMarks) return null;
  const targets = targetsOfAll(first, createFileWordFinder(master));
  return describeChangedOutput(targets, outputChanges(job.timeMarks), false);
};
