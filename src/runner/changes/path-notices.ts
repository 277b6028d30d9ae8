/**
 * Names the paths for which the results that a run keeps do not vouch. An input that cannot be compared is
 * always named, and output only if something has changed it since the last attempt of the job.
 */
import type {
  DependenciesPort,
  FoundPath,
  ListedValues,
  OutputChanges,
} from '../../base/ports/inputs.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { compareNames } from '../../base/strings/name-order.ts';
import { parentOf } from '../../base/strings/paths.ts';
import { fewNames } from '../../base/strings/words.ts';
import type { JobPaths } from './rules/job-paths.ts';

/** The number of items all of whose paths are looked at. Of the others, only redirections are. */
const ITEMS_EXAMINED = 10;

export interface Sample {
  /** The first items of the run. */
  readonly first: readonly ListedValues[];
  /** All of them are done, so their output should exist. */
  readonly expectsAll: boolean;
}

export interface ExaminedPaths {
  /** The paths that may be input. */
  readonly inputs: readonly FoundPath[];
  /** The names of the undeclared output that has changed. */
  readonly changed: readonly string[];
}

/** `tool -o out/{}` writes `out/a.bam`, which looks like an input that is found by its beginning. */
const isPrefixOfOutput = async (
  { place, kind, similar = [] }: FoundPath,
  outputs: OutputChanges,
): Promise<boolean> => {
  if (place === undefined || (kind ?? 'absent') !== 'absent' || similar.length === 0) return false;
  for (const name of similar) if (!(await outputs.isYoungerThanJob(name))) return false;
  return true;
};

export const examinePaths = async (
  { first: items, expectsAll }: Sample,
  job: JobPaths,
  port: Pick<DependenciesPort, 'findPaths' | 'findTargets'>,
  outputs: OutputChanges,
): Promise<ExaminedPaths> => {
  const inputs: FoundPath[] = [];
  const written: string[] = [];
  for (const path of (await port.findPaths?.(items.slice(0, ITEMS_EXAMINED))) ?? []) {
    const { name, similar = [] } = path;
    const reason = job.classify([path])[0]?.reason;
    if (reason === 'written' || reason === 'created' || reason === 'common') written.push(name);
    else if (await isPrefixOfOutput(path, outputs)) written.push(...similar);
    else inputs.push(path);
  }
  const changed: string[] = [];
  for (const name of written)
    if ((await outputs.changeOf(name, true)) === 'changed') changed.push(name);
  const targets = (port.findTargets?.(items) ?? []).filter(({ isDeclared }) => !isDeclared);
  await Promise.all(
    [...new Map(targets.map((target) => [target.name, target])).values()].map(
      async ({ name, isNamedAgain }) => {
        const change = await outputs.changeOf(name);
        // A script that names its target again may have renamed or removed it.
        if (change === 'changed' || (change === 'removed' && !isNamedAgain && expectsAll))
          changed.push(name);
      },
    ),
  );
  return { inputs, changed };
};

export const changedOutputText = (names: readonly string[]): string | null => {
  // The directory of a file that is named says nothing more.
  const folders = new Set(names.map(parentOf));
  const shown = [...new Set(names)].filter((name) => !folders.has(name)).toSorted(compareNames);
  if (shown.length === 0) return null;
  return (
    `not compared, and changed since the last command ran: ${fewNames(shown.map((name) => escapeRawBytes(name)))}: ` +
    'it is output, which a rerun overwrites; keep inputs elsewhere, and declare the results of each item with --makes'
  );
};
