/** Converts the exploration flags into settings. `explore` is `run` with these settings applied. */
import { join, resolve } from 'node:path';
import type { ExploreOptions } from '../../runner/findings/options.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { usesOut } from '../../runner/template/expansion.ts';
import { hasRawBytes } from '../../base/strings/bytes.ts';
import { openCoverageBuild } from '../../host/fuzzing/coverage/coverage-build.ts';
import { AFL_INPUT, STDIN_PATH } from '../../host/fuzzing/coverage/harness.ts';
import { withSanitizerBuild } from '../../host/fuzzing/crashes/sanitizer-build.ts';
import { printable, splitWords } from '../../base/strings/words.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { isExploring } from '../../library/options/unused.ts';
import { withoutWrappers } from '../../host/process/wrappers.ts';
import type { Settings } from '../../library/options/settings.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { FUZZER } from '../../host/fuzzing/afl/fuzzer.ts';
import { locateInOwnPath } from '../../host/process/locate-program.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { placementOf, type Launched } from '../../jobs/site/launcher.ts';
import { localTaskCount } from '../../jobs/site/cpus.ts';
import { exists } from '../../host/fs/file-stamp.ts';

/** The default timeout, the same as in SymCC's own drivers. */
const TIMEOUT_MS = 90_000;
/**
 * The default memory limit of the coverage build, the same as libFuzzer's default for
 * -rss_limit_mb.
 */
const BUILD_MEMORY_BYTES = 2 ** 31;
/**
 * The afl-fuzz options that users may not pass. flockstep sets the paths and instance names itself.
 * With -N, afl-fuzz would trim files in place, modifying the exploration's queue through hard
 * links.
 */
const RESERVED_FUZZER_OPTION = /^-(?:[iofMSN]|-$)/;

/** Splits a flag's value into words, unless it is the path of an existing file, spaces included. */
const wordsOf = (flag: string, typed: string): string[] =>
  (exists(typed) ? [typed] : splitWords(typed)) ??
  refuseUsage(`${flag}: unterminated quote in ${typed}`);

/** Matches a file name derived from the input's, such as {}.out. */
const DERIVED_NAME = new RegExp(String.raw`${AFL_INPUT}[\w.~-]`);

const withStdinPath = (word: string): string => {
  if (DERIVED_NAME.test(word))
    refuseUsage(
      `'${printable(word.replaceAll(AFL_INPUT, '{}'))}' is not a usable path with --stdin, ` +
        `because it adds a suffix to {}, which is then ${STDIN_PATH}. ` +
        'Use a fixed file name, or omit --stdin',
    );
  return word.replaceAll(AFL_INPUT, STDIN_PATH);
};

/**
 * Builds the command line of the coverage build from `typed`, the value of --coverage. If that
 * value names only a program, the arguments depend on the engine:
 * - With SymCC, they are copied from the job's command, which runs a different build of the same
 *   program.
 * - With any other engine, the coverage build gets only the input.
 */
const coverageWords = (
  typed: string,
  { command, placeholder = '{}' }: Pick<Settings['master'], 'command' | 'placeholder'>,
  { engine, readsStdin }: Pick<ExploreOptions, 'engine' | 'readsStdin'>,
): string[] => {
  const [program = '', ...own] = wordsOf('--coverage', typed);
  const given = own.length > 0 || engine !== 'symcc' ? own : withoutWrappers(command).slice(1);
  const words = given.map((word) => word.replaceAll(placeholder, AFL_INPUT));
  if (readsStdin) return [program, ...words.map(withStdinPath)];
  const hasInput = words.some((word) => word.includes(AFL_INPUT));
  return [program, ...words, ...(hasInput ? [] : [AFL_INPUT])];
};

const checkFlags = ({ values, given }: Parsed, settings: Settings, engine: string): void => {
  if (settings.values !== null) refuseUsage('exploration needs files: pass the seeds with --input');
  if (settings.master.command.includes(AFL_INPUT))
    refuseUsage(`use {} as the input placeholder, not ${AFL_INPUT}`);
  if (given.has('workdir')) refuseUsage('--workdir cannot be used in an exploration');
  if (values.prune === true && engine !== 'symcc') refuseUsage('--prune needs --engine symcc');
  if (given.has('hang-timeout') && values.coverage === undefined)
    refuseUsage('--hang-timeout needs --coverage');
  if (given.has('sanitizer-build') && values.coverage === undefined)
    refuseUsage('--sanitizer-build needs --coverage');
  if (given.has('extension') && values.stdin === true)
    refuseUsage('--extension and --stdin are mutually exclusive');
  if (given.has('reserve') && values.keep === 'all')
    refuseUsage('--reserve and --keep all are mutually exclusive');
  const isShell = /(?:^|\/)(?:ba|da|z)?sh$/.test(withoutWrappers(settings.master.command)[0] ?? '');
  if (isShell && engine === 'symcc' && /^\S+$/.test(values.coverage ?? ''))
    refuseUsage(
      "cannot infer the coverage build's arguments, because the command is a shell script; " +
        `specify them, as in --coverage '${values.coverage} {}'`,
    );
};

/**
 * Opens the coverage build, together with the sanitizer build if there is one. Resolves to null
 * without --coverage.
 */
const openBuilds = async (
  { values }: Parsed,
  master: Settings['master'],
  execution: Pick<ExploreOptions, 'engine' | 'readsStdin'>,
): Promise<ExploreOptions['coverage']> => {
  const {
    coverage,
    extension,
    'hang-timeout': hangMs = 0,
    'sanitizer-build': sanitizerBuild,
  } = values;
  if (coverage === undefined) return null;
  const { 'memory-limit': limit = BUILD_MEMORY_BYTES } = values;
  const argv = coverageWords(coverage, master, execution);
  const build = await openCoverageBuild(
    argv,
    hangMs,
    extension,
    limit === 'none' ? undefined : limit,
  );
  if (sanitizerBuild === undefined) return build;
  const words = wordsOf('--sanitizer-build', sanitizerBuild);
  const own = words.length > 1 ? coverageWords(sanitizerBuild, master, execution) : words;
  return withSanitizerBuild(build, own, argv);
};

/**
 * Applies the flags for exploring alongside AFL++: `--afl-sync`, `--fuzzers` and
 * `--fuzzer-options`. Throws E_USAGE if they are invalid.
 */
const hybridOf = (values: FlagValues, settings: Settings): Pick<ExploreOptions, 'hybrid'> => {
  const { fuzzers, 'afl-sync': sync, 'fuzzer-options': typed } = values;
  if (typed !== undefined && fuzzers === undefined) refuseUsage('--fuzzer-options needs --fuzzers');
  if (fuzzers === undefined && sync === undefined) return {};
  const fuzzerOptions =
    splitWords(typed ?? '') ?? refuseUsage(`--fuzzer-options: unterminated quote in ${typed}`);
  const reserved = fuzzerOptions.find((word) => RESERVED_FUZZER_OPTION.test(word));
  if (reserved !== undefined) refuseUsage(`--fuzzer-options cannot include ${reserved}`);
  if (values.extension !== undefined && fuzzerOptions.some((word) => word.startsWith('-e')))
    refuseUsage('--extension and -e in --fuzzer-options are mutually exclusive');
  if ((fuzzers ?? 0) > 0) {
    if (values.coverage === undefined)
      refuseUsage('--fuzzers needs --coverage, which names the instrumented program to fuzz');
    const missing = locateInOwnPath(FUZZER).refusal;
    if (missing !== null) refuseUsage(`--fuzzers: ${missing}; it comes with AFL++`);
  }
  const hybrid = {
    sync: resolve(sync ?? join(settings.output, outputLayout.afl)),
    fuzzers: fuzzers ?? 0,
    sharesHost:
      settings.parent !== null || localTaskCount(process.env, placementOf(process.env)) > 1,
    fuzzerOptions,
  };
  return { hybrid };
};

/**
 * Returns the number of CPUs left for workers, after reserving one for each fuzzer on the host.
 * Under Slurm, `cpus` may be only this task's share of the host. The fuzzers are then divided among
 * the host's tasks too.
 */
export const cpusAfterFuzzers = (cpus: number, fuzzers: number, launched: Launched): number => {
  const countsWholeHost = launched.kind === 'task' && launched.placement.localSize !== null;
  const tasks = countsWholeHost ? 1 : localTaskCount(process.env, launched);
  return Math.max(1, cpus - Math.ceil(fuzzers / tasks));
};

/**
 * Returns the settings unchanged unless the job is an exploration. Throws E_USAGE for invalid
 * flags.
 */
export const withExploration = async (settings: Settings, parsed: Parsed): Promise<Settings> => {
  if (!isExploring(parsed)) return settings;
  const { values, given } = parsed;
  const { master } = settings;
  const engine = values.engine ?? (usesOut(master) ? 'command' : 'symcc');
  checkFlags(parsed, settings, engine);
  const execution = { engine, readsStdin: values.stdin ?? false };
  const { extension, 'memory-limit': limit } = values;
  const hybrid = hybridOf(values, settings);
  const build = await openBuilds(parsed, master, execution);
  const place = hasRawBytes(settings.output) ? {} : { output: settings.output };
  const explore: ExploreOptions = {
    ...execution,
    ...hybrid,
    coverage: build && { ...build, ...place },
    ...(extension === undefined ? {} : { extension }),
    ...(typeof limit === 'number' ? { executorMemoryBytes: limit } : {}),
    keep: values.keep ?? 'new',
    reserve: values.reserve ?? null,
    prunes: values.prune ?? false,
    plateauMs: values.plateau ?? null,
    stopsOnFinding: values['stop-on-finding'] ?? false,
  };
  return {
    ...settings,
    // `explore --masters` starts plain `master` commands. Passing --engine puts them in exploration
    // mode.
    passedOn: { ...settings.passedOn, engine },
    master: {
      ...master,
      explore,
      feedback: true,
      timeoutMs: given.has('timeout') ? master.timeoutMs : TIMEOUT_MS,
      // Accept any exit status from a SymCC target, because rejecting a generated input is normal.
      acceptExit: given.has('accept-exit') || engine !== 'symcc' ? master.acceptExit : 'any',
    },
  };
};
