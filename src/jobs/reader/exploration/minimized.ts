/**
 * Chooses the input that reproduces a bug, preferring the one created by `findings --minimize`.
 * That file is not in the job's records, so it is found by its path.
 */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import type { Bug } from './bugs.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { exists } from '../../../host/fs/file-stamp.ts';

export interface Reproducer {
  /** Absolute. */
  readonly input: string;
  readonly bytes: number;
  readonly isMinimized: boolean;
}

export const minimizedPath = (output: string, { id }: Bug, build: CoverageBuild | null): string =>
  join(
    output,
    'bugs',
    id,
    `minimized${build?.extension === undefined ? '' : `.${build.extension}`}`,
  );

/**
 * The path of the bug's smallest input: its copy in crashes/ or hangs/ or, if that is missing, the
 * one in files/.
 */
export const keptPathOf = (output: string, { smallest }: Bug): string => {
  const copy = join(output, smallest.path);
  const stored = join(output, outputLayout.file(smallest.item));
  return !exists(copy) && exists(stored) ? stored : copy;
};

/** The smallest input that is known to trigger the bug. */
export const reproducerOf = (output: string, bug: Bug, build: CoverageBuild | null): Reproducer => {
  const { bytes } = bug.smallest;
  const kept = { input: keptPathOf(output, bug), bytes, isMinimized: false };
  const input = minimizedPath(output, bug, build);
  const status = unlessFailing(() => lstatSync(input));
  if (status === null) return kept;
  // Distrust the minimized input if the bug is still open but some of its inputs have stopped
  // failing since minimization. The build that fixed those may have fixed the minimized input too.
  const isDoubtful =
    bug.fixedAt === null && bug.inputs.some(({ fixedAt }) => (fixedAt ?? 0) > status.mtimeMs);
  const isBetter = status.isFile() && status.size < bytes && !isDoubtful;
  return isBetter ? { input, bytes: status.size, isMinimized: true } : kept;
};
