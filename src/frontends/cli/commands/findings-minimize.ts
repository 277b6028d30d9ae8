/**
 * Implements `findings --minimize`: shrinks the input of each bug in turn, and stores the results.
 */
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { DIRECTORY_MODE } from '../../../host/fs/modes.ts';
import { replaceFile } from '../../../host/fs/user-files.ts';
import type { Bug } from '../../../jobs/reader/exploration/bugs.ts';
import {
  keptPathOf,
  minimizedPath,
  reproducerOf,
} from '../../../jobs/reader/exploration/minimized.ts';
import { missingPathsOf } from '../../../jobs/reader/exploration/moved-build.ts';
import {
  ERRORS,
  FlockstepError,
  isFlockstepError,
  messageOf,
  refuseUsage,
  storeError,
  asStoreError,
} from '../../../base/errors/errors.ts';
import { isProgrammingError } from '../../../base/errors/expected-failures.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { bugStateOf, type ListedBug } from '../../../display/text/findings.ts';
import { withScratch } from '../../../host/fuzzing/coverage/scratch.ts';
import { locateInOwnPath } from '../../../host/process/locate-program.ts';
import { withFormerVariables } from '../../../host/fuzzing/crashes/former-variables.ts';
import { minimize, type MinimizeOptions } from '../../../host/fuzzing/crashes/minimize.ts';
import { TMIN } from '../../../host/fuzzing/crashes/tmin.ts';
import { printWarning } from '../../terminal/output.ts';
import { listen } from '../../terminal/stop-signals.ts';
import { makeDirectories } from '../../../host/process/make-directories.ts';

export type Minimization = NonNullable<ListedBug['minimization']>;

interface Options {
  readonly output: string;
  readonly build: CoverageBuild | null;
  /** The time limit per bug. */
  readonly limitMs: number;
  readonly onMinimized: (bug: Bug, minimization: Minimization) => Promise<void>;
}

/** Why a bug in each of these states cannot be minimized. */
const REFUSAL_BY_STATE: Partial<Record<ListedBug['state'], string>> = {
  hang: 'hangs have no stack trace, so a smaller input cannot be checked for the same bug',
  unreproduced: 'the crash cannot be reproduced',
  moved: 'its inputs now trigger a different bug; `flockstep findings` shows which',
  fixed: 'it is fixed',
};

const requireBuild = (build: CoverageBuild | null): CoverageBuild => {
  if (build === null)
    refuseUsage('--minimize: the job has no coverage build; resume the job with --coverage first');
  const [missing] = missingPathsOf(build);
  if (missing !== undefined)
    throw new FlockstepError('E_BUILD', `--minimize: ${missing} does not exist`);
  for (const program of [build.argv[0], build.sanitizerArgv?.[0]]) {
    const why = program === undefined ? null : locateInOwnPath(program).refusal;
    if (why !== null) throw new FlockstepError('E_BUILD', `--minimize: ${why}`);
  }
  return build;
};

/**
 * Minimizes one bug's input, and stores the result in the output directory if it is smaller than
 * the smallest input that the exploration found. It starts from an earlier minimized input if there
 * is one, and falls back to the original if that no longer reproduces the bug.
 */
const minimizeOne = async (
  bug: Bug,
  output: string,
  options: MinimizeOptions,
): Promise<Minimization> => {
  const { input, bytes: bytesBefore, isMinimized } = reproducerOf(output, bug, options.build);
  const refusal = REFUSAL_BY_STATE[bugStateOf(bug)];
  if (refusal !== undefined) return { outcome: 'impossible', bytesBefore, reason: refusal };
  const paths = [input, ...(isMinimized ? [keptPathOf(output, bug)] : [])].filter(existsSync);
  if (paths.length === 0)
    return { outcome: 'impossible', bytesBefore, reason: 'its input is missing' };
  const candidates = await Promise.all(
    paths.map((path) => readFile(path).catch(asStoreError('read', path))),
  );
  const result = await minimize(bug, candidates, options).catch((error: unknown) => {
    if (isFlockstepError(error) || isProgrammingError(error)) throw error;
    throw new FlockstepError('E_BUILD', `--minimize: ${messageOf(error)}`);
  });
  if (result.outcome === 'impossible') return { ...result, bytesBefore };
  const { outcome, best } = result;
  const path = minimizedPath(output, bug, options.build);
  if (best === null) return { outcome, bytesBefore };
  try {
    if (best.length < bug.smallest.bytes) {
      await makeDirectories(dirname(path), DIRECTORY_MODE);
      await replaceFile(path, best);
    } else if (isMinimized) await rm(path);
  } catch (error) {
    throw storeError('write', path, error);
  }
  return { outcome, bytesBefore };
};

/** Minimizes each bug's input in turn, and resolves to the exit status. */
export const minimizeEach = async (bugs: readonly Bug[], options: Options): Promise<number> => {
  if (bugs.length === 0) return 0;
  const { output, limitMs, onMinimized } = options;
  const build = requireBuild(options.build);
  const tminRefusal = locateInOwnPath(TMIN).refusal;
  if (tminRefusal !== null) printWarning(`${tminRefusal}; minimizing is slower without it`);
  const interruption = new AbortController();
  const interrupted = interruption.signal;
  const stopListening = listen((signal) => signal !== 'SIGUSR1' && interruption.abort());
  let status = 0;
  try {
    for (const bug of bugs) {
      const buildForBug = withFormerVariables(build, bug.smallest.variables);
      const minimizeOptions = {
        build: buildForBug,
        hasTmin: tminRefusal === null,
        limitMs,
        interrupted,
      };
      const result = await withScratch((directory) =>
        minimizeOne(bug, output, { ...minimizeOptions, directory }),
      );
      await onMinimized(bug, result);
      if (result.outcome === 'impossible') status = 1;
      if (interrupted.aborted) return ERRORS.E_INTERRUPTED.exitCode;
    }
    return status;
  } finally {
    stopListening();
  }
};
