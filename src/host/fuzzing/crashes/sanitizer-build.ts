/**
 * Locates the `--sanitizer-build` program and test-runs it, so that an unsuitable build fails early
 * with one clear message.
 */
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { messageOf, refuseUsage } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import {
  withAbsoluteFileArguments,
  portableWords,
  locateBuild,
} from '../coverage/coverage-build.ts';
import { withScratch } from '../coverage/scratch.ts';
import { withoutWrappers } from '../../process/wrappers.ts';
import { Processes } from './processes.ts';
import { TargetRunner } from './target.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

const refuse = (why: string): never => {
  refuseUsage(`--sanitizer-build: ${printable(why)}`);
};

/**
 * Runs the build on a trivial input. Returns null if it works, and otherwise the reason. A crash on
 * this input does not count as a failure.
 */
const probe = async (build: CoverageBuild, directory: string): Promise<string | null> => {
  const processes = new Processes();
  let target: TargetRunner | undefined;
  try {
    await writeFile(`${directory}/newline`, '\n');
    target = new TargetRunner(build, true, directory, processes);
    const { ending, fault } = await target.run(`${directory}/newline`);
    return ending === null ? 'it does not exit on a one-byte test input' : fault;
  } catch (error) {
    ignoreFailure(error);
    return messageOf(error);
  } finally {
    await target?.close();
    processes.killAll();
  }
};

/**
 * Adds a sanitizer build to `coverage`. Throws E_USAGE if it cannot be run.
 *
 * If the user gave the sanitizer build no arguments, it gets those of the coverage build. They are
 * taken from `coverageCommand`, the original command line, because `coverage.argv` may have been
 * rewritten: a libFuzzer harness is given a file argument there even with --stdin.
 */
export const withSanitizerBuild = async (
  coverage: CoverageBuild,
  [program = '', ...words]: readonly string[],
  coverageCommand: readonly string[] = coverage.argv,
): Promise<CoverageBuild> => {
  const found = await locateBuild(program, words);
  if ('refusal' in found) return refuse(found.refusal);
  const resolvedWords = withAbsoluteFileArguments(
    words.length > 0 ? words : withoutWrappers(coverageCommand).slice(1),
  );
  // The constant 'kept inputs' serves as a version tag. Older releases did not run corpus inputs
  // through the sanitizer build. The tag makes the digest differ from theirs, so resuming one of
  // their jobs measures its corpus again.
  const parts = ['kept inputs', coverage.digest, found.digests, portableWords(words)];
  const build = {
    ...coverage,
    sanitizerArgv: [found.file, ...resolvedWords],
    digest: hash('sha256', JSON.stringify(parts)),
  };
  const why = await withScratch((directory) => probe(build, directory));
  return why === null ? build : refuse(`${program} cannot run (${why})`);
};
