/** Finds the program of `--sanitizer-build` and tries it, so that a wrong one costs one message. */
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { messageOf, refuseUsage } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import { anchoredWords, portableWords, locateBuild } from '../coverage/coverage-build.ts';
import { withScratch } from '../coverage/scratch.ts';
import { withoutWrappers } from '../../process/wrappers.ts';
import { Processes } from './processes.ts';
import { Target } from './target.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

const refuse = (why: string): never => {
  refuseUsage(`--sanitizer-build: ${printable(why)}`);
};

/** Returns why the build cannot run, or ''. A crash on this input is no fault of the build. */
const probe = async (build: CoverageBuild, directory: string): Promise<string> => {
  const processes = new Processes();
  let target: Target | undefined;
  try {
    await writeFile(`${directory}/newline`, '\n');
    target = new Target(build, true, directory, processes);
    const { ending, fault } = await target.run(`${directory}/newline`);
    return ending === null ? 'it does not exit on an input of one byte' : fault;
  } catch (error) {
    ignoreFailure(error);
    return messageOf(error);
  } finally {
    await target?.close();
    processes.killAll();
  }
};

/**
 * Without `words`, the program gets the arguments of `coverageLine`. That is the line from which the
 * coverage build was opened, because the `argv` of a libFuzzer harness names a file even with --stdin.
 * Throws E_USAGE.
 */
export const withSanitizerBuild = async (
  coverage: CoverageBuild,
  [program = '', ...words]: readonly string[],
  coverageLine: readonly string[] = coverage.argv,
): Promise<CoverageBuild> => {
  const found = await locateBuild(program, words);
  if ('refusal' in found) return refuse(found.refusal);
  const own = anchoredWords(words.length > 0 ? words : withoutWrappers(coverageLine).slice(1));
  // The constant changes the digest of jobs that predate `--makes`, which did not run kept inputs with this
  // build. Their corpus is therefore measured again.
  const parts = ['kept inputs', coverage.digest, found.sha256, portableWords(words)];
  const build = {
    ...coverage,
    sanitizerArgv: [found.file, ...own],
    digest: hash('sha256', JSON.stringify(parts)),
  };
  const why = await withScratch((directory) => probe(build, directory));
  return why === '' ? build : refuse(`${program} cannot run (${why})`);
};
