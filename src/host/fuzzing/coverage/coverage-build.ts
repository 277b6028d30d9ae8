/**
 * Locates the `--coverage` program and test-runs it, so that an unsuitable build fails early with
 * one clear message.
 */
import { hash, randomBytes } from 'node:crypto';
import { statSync, writeFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { hashFile, sha256OfFile } from '../../fs/content.ts';
import { buildProgramFiles, installedToolsIn } from '../../workers/command/programs.ts';
import { workingDirectory } from '../../process/raw-bytes.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { bytesOfText, hasRawBytes } from '../../../base/strings/bytes.ts';
import { locateInOwnPath, locateProgram } from '../../process/locate-program.ts';
import { killMarked } from '../../process/process-group.ts';
import { withoutWrappers } from '../../process/wrappers.ts';
import { crashVariables } from '../crashes/sanitizer-options.ts';
import { harnessOf, impliedVariables, standaloneDriverWords } from './harness.ts';
import { withScratch } from './scratch.ts';
import { SHOWMAP, Showmap, causeOfFailure } from './showmap.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

const refuse = (why: string): never => {
  refuseUsage(`--coverage: ${why}`);
};

/**
 * Runs the build on a trivial input. Returns null if it yields coverage, and otherwise the reason.
 */
const probe = async (build: CoverageBuild, directory: string): Promise<string | null> => {
  const mark = randomBytes(16).toString('hex');
  const showmap = new Showmap(build, directory, mark);
  try {
    await mkdir(`${directory}/inputs`);
    writeFileSync(`${directory}/inputs/0`, '\n');
    const measured = await showmap.measure('inputs', 1);
    if ('failed' in measured) return causeOfFailure(measured);
    return (measured.get(0)?.features?.length ?? 0) > 0 ? null : 'no edge was reached';
  } finally {
    await showmap.close();
    killMarked(mark);
  }
};

const toAbsolutePath = (path: string): string =>
  path.startsWith('/') || hasRawBytes(workingDirectory())
    ? path
    : `${workingDirectory()}/${path.replace(/^(?:\.\/+)+/, '')}`;

/**
 * Whether an argument is the path of an existing file. It must contain '.' or '/', because a plain
 * word, such as a subcommand, may match a file name by coincidence.
 */
const namesFile = (word: string): boolean =>
  unlessFailing(() => /[./]/.test(word) && (statSync(word).isFile() || word.includes('/'))) ??
  false;

export const withAbsoluteFileArguments = (words: readonly string[]): string[] =>
  words.map((word) => (namesFile(word) ? toAbsolutePath(word) : word));

/** Reduces absolute paths to their last component, because mount points differ between hosts. */
export const portableWords = (words: readonly string[]): string[] =>
  words.map((word) => word.replace(/^\/.*\//, '/'));

/**
 * Returns the executable whose content identifies the build, skipping wrappers such as `timeout`.
 */
const targetFileOf = (file: string, words: readonly string[]): string =>
  locateInOwnPath(withoutWrappers([file, ...words])[0] ?? file).file ?? file;

/** The digests of the other programs that a build runs, such as the binary behind a script. */
const helperDigestsOf = async (argv: readonly string[], target: string): Promise<string[]> => {
  const files = await buildProgramFiles(argv);
  for (const tool of await installedToolsIn(files)) files.delete(tool);
  const helpers = [...files.values()].filter(
    (file) => file !== '' && resolve(file) !== resolve(target),
  );
  const digests = await Promise.all(helpers.map((file) => sha256OfFile(bytesOfText(file))));
  return digests.filter((digest) => digest !== null);
};

/**
 * Returns the absolute path of `program`, and the digests of the executable that `targetFileOf` finds
 * and of its helpers.
 */
export const locateBuild = async (
  program: string,
  words: readonly string[],
): Promise<{ file: string; digests: string } | { refusal: string }> => {
  const { file, refusal } = locateProgram(program, process.env['PATH']);
  if (file === null) return { refusal };
  const target = targetFileOf(file, words);
  const found = await hashFile(target, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true });
  if (found.kind !== 'content') return { refusal: `${program} ${found.text}` };
  const argv = [toAbsolutePath(file), ...withAbsoluteFileArguments(words)];
  const helpers = await helperDigestsOf(argv, target);
  return { file: toAbsolutePath(file), digests: [found.sha256, ...helpers].join() };
};

/**
 * Locates and tests the `--coverage` command. `hangMs` is the time after which an execution counts
 * as a hang, `extension` is added to the name of its input file, and `memoryBytes` is its memory
 * limit. Throws E_USAGE unless `afl-showmap` gets coverage from the program.
 */
export const openCoverageBuild = async (
  [program = '', ...words]: readonly string[],
  hangMs: number,
  extension?: string,
  memoryBytes?: number,
): Promise<CoverageBuild> => {
  const found = await locateBuild(program, words);
  if ('refusal' in found) return refuse(found.refusal);
  const missing = locateInOwnPath(SHOWMAP).refusal;
  if (missing !== null) refuse(`${missing}; it comes with AFL++`);
  const extensionField = extension === undefined ? {} : { extension };
  const digestParts = [found.digests, portableWords(words), ...Object.values(extensionField)];
  const { file } = found;
  const harness = await harnessOf({
    argv: [file],
    digest: hash('sha256', JSON.stringify(digestParts)),
  });
  const { isLibFuzzer, crashStatuses } = harness;
  // The digest identifies the build, and the job measures its corpus again when it changes. It
  // includes the exit statuses that count as crashes, because changing them can turn a corpus input
  // into a crash.
  const digest = hash('sha256', JSON.stringify([...digestParts, ...crashStatuses]));
  const resolvedWords = withAbsoluteFileArguments(words);
  const argv = [file, ...(isLibFuzzer ? standaloneDriverWords(resolvedWords) : resolvedWords)];
  const directoryField = hasRawBytes(workingDirectory()) ? {} : { directory: workingDirectory() };
  const variables = crashVariables({ ...process.env, ...impliedVariables(harness) });
  // The memory limit is not part of the digest, because it does not affect coverage.
  const memoryField = memoryBytes === undefined ? {} : { memoryBytes };
  const build = {
    argv,
    digest,
    hangMs,
    ...memoryField,
    ...extensionField,
    ...directoryField,
    variables,
  };
  const why = await withScratch((directory) => probe(build, directory));
  if (why !== null)
    refuse(`${SHOWMAP} got no coverage from ${program} (${why}); build it with afl-cc`);
  return build;
};
