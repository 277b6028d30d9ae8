/**
 * Finds what lies among a job's `--makes` paths but is no current output: the paths of removed
 * items, visible backups, and what failed items and deleted jobs have left behind.
 */
import { dirname, join, resolve } from 'node:path';
import type { MadePath } from '../../base/records/items/item.ts';
import { pathsUpFrom } from '../../base/strings/paths.ts';
import { cachedStatusAsync } from '../../host/fs/file-stamp.ts';
import { listEntryNames } from '../../host/fs/listing.ts';
import { unlessUnreachable } from '../../host/fs/presence.ts';
import { EarlierBackups } from '../../host/inputs/paths/earlier-backups.ts';
import { HELD_PREFIX } from '../../host/inputs/paths/held-output.ts';
import { MatchReader } from '../../host/inputs/paths/matches.ts';
import { siblingPath } from '../../host/inputs/paths/trees.ts';
import type { JobReader } from '../reader/open.ts';
import { workingDirectoryOfJob } from '../reader/stored-line.ts';
import { resultFinderFor } from './declared-outputs.ts';
import { relatedJobs } from './related-jobs.ts';
import { earlierJobAt, type EarlierJob } from './step.ts';

interface Row {
  readonly origin: string;
  readonly isCurrent: boolean;
  readonly isFailed: boolean;
  readonly made: readonly MadePath[] | undefined;
}

const PLACEHOLDERS = /\{[^{}]*\}/g;
/** Without a directory of its own, a declaration would match most of the project. */
const HAS_FIXED_DIRECTORY = /^[^{]*[^{./]\/.*\{/;

/** The `NAME.yours` files beside these paths. Hidden backups are elsewhere, or match no wildcard. */
const findVisibleBackups = async (paths: readonly MadePath[]): Promise<MadePath[]> => {
  const backups = new EarlierBackups();
  const found: MadePath[] = [];
  for (const { template, name: path } of paths.filter(({ file }) => file !== undefined))
    for (const name of await backups.listed(path))
      if (!name.startsWith('.')) found.push({ template, name: siblingPath(path, name) });
  return found;
};

/** The files that unfinished reruns have held aside in these directories (held-output.ts). */
const findHeldOutput = async (
  template: string,
  parents: readonly string[],
): Promise<MadePath[]> => {
  const found: MadePath[] = [];
  for (const parent of parents)
    for (const name of (await unlessUnreachable(parent, () => listEntryNames(parent))) ?? [])
      if (name.startsWith(HELD_PREFIX))
        found.push({ template, name: join(parent, name), directory: {} });
  return found;
};

/** The unused paths that fit a declaration. A failed item or a deleted job leaves no record. */
const findUnrecorded = async (
  here: string,
  current: readonly MadePath[],
  isUnused: (path: string) => boolean,
): Promise<MadePath[]> => {
  const matches = new MatchReader(cachedStatusAsync, { searchesLarge: true });
  const expand = async (pattern: string): Promise<string[]> =>
    (await matches.expand(pattern, Infinity)) ?? [];
  const found: MadePath[] = [];
  for (const [template, example] of new Map(current.map((each) => [each.template, each]))) {
    if (!HAS_FIXED_DIRECTORY.test(template)) continue;
    const pattern = resolve(here, template.replaceAll(PLACEHOLDERS, '*'));
    const isDirectory = example.directory !== undefined;
    for (const name of (await expand(pattern)).filter(isUnused))
      if ((await cachedStatusAsync(name))?.isDirectory() === isDirectory)
        found.push({ template, name, ...(isDirectory && { directory: {} }) });
    if (isDirectory)
      found.push(...(await findHeldOutput(template, await expand(dirname(pattern)))));
  }
  return found;
};

/** One step's declaration may also fit the files of another, as `out/{}.bam` fits `out/a.raw.bam`. */
const withoutOtherSteps = async (
  { directory: own }: JobReader,
  gathered: readonly EarlierJob[],
  paths: readonly MadePath[],
): Promise<MadePath[]> => {
  if (paths.length === 0) return [];
  const jobs: EarlierJob[] = [];
  const first = gathered.filter(({ isNew }) => !isNew).map(({ directory }) => directory);
  for await (const { root } of relatedJobs(first))
    if (root !== own.root) jobs.push(earlierJobAt(root, root));
  const resultAt = resultFinderFor(jobs);
  const others: MadePath[] = [];
  for (const each of paths) if (!(await resultAt?.(each.name, true))) others.push(each);
  return others;
};

/**
 * `rows` are the job's finished items, and `gathered` are all the jobs that the gather reads. The
 * names in the result are absolute.
 */
export const findOldOutputs = async (
  job: JobReader,
  rows: readonly Row[],
  gathered: readonly EarlierJob[],
): Promise<MadePath[]> => {
  const here = rows.some(({ made }) => made !== undefined) ? workingDirectoryOfJob(job) : null;
  if (here === null) return [];
  const pathsOf = ({ made = [] }: Row): MadePath[] =>
    made.map((each) => ({ ...each, name: resolve(here, each.name) }));
  const current = rows.filter(({ isCurrent }) => isCurrent);
  const currentPaths = current.flatMap(pathsOf);
  const inUse = new Set(currentPaths.map(({ name }) => name));
  const aboveInUse = new Set([...inUse].flatMap((path) => pathsUpFrom(path)));
  const isUnused = (path: string): boolean =>
    !aboveInUse.has(path) && !pathsUpFrom(path).some((up) => inUse.has(up));
  // A failed item records no paths, but those of its earlier versions are still its own.
  const failed = new Set(current.filter(({ isFailed }) => isFailed).map(({ origin }) => origin));
  const removed = rows.filter(({ isCurrent, origin }) => !isCurrent && !failed.has(origin));
  return [
    ...[...removed.flatMap(pathsOf), ...(await findVisibleBackups(currentPaths))].filter(
      ({ name }) => isUnused(name),
    ),
    ...(await withoutOtherSteps(job, gathered, await findUnrecorded(here, currentPaths, isUnused))),
  ];
};
