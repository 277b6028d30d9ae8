/**
 * Builds the command line and environment for running a target on one input, outside the AFL++ fork
 * server.
 */
import { existsSync, readSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { versionKey } from '../../fs/file-stamp.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { shellWord } from '../../../base/strings/words.ts';
import { AFL_INPUT, standaloneDriverWords, withExtension } from '../coverage/harness.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { withFileSync } from '../../fs/descriptors.ts';
import { OUT_OF_MEMORY } from '../../../runner/findings/memory.ts';
import { memoryLimitPrefix } from './out-of-memory.ts';
import { sanitizerVariables } from './sanitizer-options.ts';

/**
 * Strings whose presence in an executable shows which runtimes it was linked with. `driver` is a
 * `main` that calls `LLVMFuzzerTestOneInput`, `persistent` is AFL++'s persistent mode, and
 * `counters` is AFL++'s coverage instrumentation.
 */
const SIGNATURES = {
  driver: ['AFL_DRIVER_DONT_DEFER', 'ERROR: libFuzzer'],
  persistent: ['##SIG_AFL_PERSISTENT##'],
  counters: ['__afl_area_ptr'],
  rust: ['/rustc/'],
  ASAN: ['__asan_init'],
  LSAN: ['__lsan_init', 'liblsan.so'],
  MSAN: ['__msan_init'],
  TSAN: ['__tsan_init'],
  UBSAN: ['__ubsan_handle_'],
};
export type Trait = keyof typeof SIGNATURES | 'mergesCalls';
export const SANITIZERS = ['ASAN', 'MSAN', 'TSAN', 'LSAN', 'UBSAN'] as const;
type Sanitizer = (typeof SANITIZERS)[number];
/**
 * Sanitizer options that are omitted from the command shown for reproducing a crash. They are on by
 * default, or affect only the report's format, its destination and how the program exits
 * afterwards. Any other option may affect whether the program fails: even the stack unwinding
 * method changes the content of uninitialized memory.
 */
const OMITTED_OPTIONS = [
  'symbolize',
  'log_path',
  'color',
  'print_summary',
  'print_suppressions',
  'stack_trace_format',
  'symbolize_vs_style',
  'strip_path_prefix',
  'abort_on_error',
  'exitcode',
  'exit_code',
  'handle_segv',
  'handle_sigbus',
  'handle_sigfpe',
];
const OMITTED_OPTION_PATTERN = new RegExp(
  String.raw`(?<=^|[\s,:])(?:${OMITTED_OPTIONS.join('|')})=(?:"[^"]*"|'[^']*'|[^\s,:]*)[\s,:]*`,
  'g',
);

const CHUNK_BYTES = 1024 * 1024;
/** Chunks overlap by this much, so that a string that crosses a boundary is still found. */
const CHUNK_OVERLAP_BYTES = 1024;
const traitsByVersion = new Map<string, ReadonlySet<Trait>>();

/**
 * Matches the optimization levels at which gcc may merge identical calls, so that different crashes
 * show the same line. gcc records its options in the executable's debug information.
 */
const GCC_OPTIMIZES = / -O(?:[2-9sz]|fast)\b/;
/** Matches the options of gcc's own runtime libraries, which say nothing about the user's code. */
const GCC_LIBRARY_OPTIONS = / -fbuilding-libgcc| -fno-builtin -fno-exceptions/;

const mergesCalls = (chunk: Buffer): boolean => {
  for (let at = chunk.indexOf('GNU C'); at >= 0; at = chunk.indexOf('GNU C', at + 1)) {
    const options = chunk.toString('latin1', at, chunk.indexOf(0, at));
    if (GCC_OPTIMIZES.test(options) && !GCC_LIBRARY_OPTIONS.test(options)) return true;
  }
  return false;
};

const scanForTraits = (path: Buffer): Set<Trait> => {
  const traits = new Set<Trait>();
  const buffer = Buffer.alloc(CHUNK_BYTES + CHUNK_OVERLAP_BYTES);
  return withFileSync(path, 'r', (descriptor) => {
    for (let at = 0, count; (count = readSync(descriptor, buffer, { position: at })) > 0;) {
      const chunk = buffer.subarray(0, count);
      for (const [trait, signs] of Object.entries(SIGNATURES))
        if (signs.some((sign) => chunk.includes(sign))) traits.add(trait as Trait);
      if (mergesCalls(chunk)) traits.add('mergesCalls');
      at += CHUNK_BYTES;
    }
    return traits;
  });
};

/**
 * Scans an executable for its traits: the runtimes that it contains, and whether gcc's optimizer
 * may have merged calls. Returns an empty set if the file does not exist on this host.
 */
const traitsOf = (program: string): ReadonlySet<Trait> =>
  unlessFailing(() => {
    const found = statSync(bytesOfText(program), { bigint: true });
    const version = `${program} ${versionKey(found)}`;
    if (found.isFile() && !traitsByVersion.has(version))
      traitsByVersion.set(version, scanForTraits(bytesOfText(program)));
    return traitsByVersion.get(version) ?? new Set();
  }) ?? new Set();

export interface Invocation {
  readonly program: string;
  /** The arguments, in which @@ stands for the input path. */
  readonly words: readonly string[];
  readonly readsFile: boolean;
  readonly readsStdin: boolean;
  /** The base name of the input file, with the job's `--extension` if any. */
  readonly inputName: string;
  /** The user's variables that affect whether the program crashes. */
  readonly variables: Readonly<Record<string, string>>;
  readonly traits: ReadonlySet<Trait>;
  readonly sanitizers: readonly Sanitizer[];
}

const variablesOf = ({ variables = [] }: CoverageBuild): Record<string, string> => {
  const all = variables.map((text) => /^([A-Za-z_]\w*)=(.*)$/s.exec(text));
  const { AFL_PRELOAD, ...others } = Object.fromEntries(
    all.flatMap((match) => (match === null ? [] : [[match[1] ?? '', match[2] ?? ''] as const])),
  );
  return AFL_PRELOAD === undefined ? others : { ...others, LD_PRELOAD: AFL_PRELOAD };
};

export const invocationOf = (build: CoverageBuild, isOfSanitizerBuild: boolean): Invocation => {
  const [path = '', ...given] = (isOfSanitizerBuild && build.sanitizerArgv) || build.argv;
  const program = resolve(path);
  const traits = traitsOf(program);
  // A fuzzing driver needs a file argument. Without one, the AFL++ driver waits for a fork server,
  // and libFuzzer starts fuzzing.
  const words = traits.has('driver') ? standaloneDriverWords(given) : given;
  const readsFile = words.some((word) => word.includes(AFL_INPUT));
  // The runtime of ASan contains LSan.
  const linked = SANITIZERS.filter(
    (name) => traits.has(name) && !(name === 'LSAN' && traits.has('ASAN')),
  );
  return {
    program,
    words,
    readsFile,
    // A persistent-mode target normally receives its input in __AFL_FUZZ_TESTCASE_BUF. Without a
    // fork server, it fills that buffer from standard input.
    readsStdin: !readsFile || (traits.has('persistent') && !traits.has('driver')),
    inputName: withExtension('input', build.extension),
    variables: variablesOf(build),
    traits,
    // If no sanitizer is detected in a sanitizer build, it may be a wrapper script, so assume the
    // usual ones.
    sanitizers: isOfSanitizerBuild && linked.length === 0 ? ['ASAN', 'UBSAN'] : linked,
  };
};

export const formatAssignments = (variables: Readonly<Record<string, string>>): string[] =>
  Object.entries(variables).map(([name, value]) => `${name}=${shellWord(value)}`);

/** Formats the shell command. `input` is the input's path, already quoted. */
export const commandLine = ({ program, words, readsStdin }: Invocation, input: string): string => {
  const withInput = (word: string): string =>
    word
      .split(AFL_INPUT)
      .map((part) => (part === '' && word !== '' ? '' : shellWord(part)))
      .join(input);
  const line = [shellWord(program), ...words.map(withInput)].join(' ');
  return readsStdin ? `${line} <${input}` : line;
};

/**
 * Returns the environment variables to include in the command that reproduces a crash. They are
 * derived from the variables that were set when the crash was diagnosed.
 */
const shownVariables = ({ program, variables, sanitizers }: Invocation): Record<string, string> => {
  const shown: Record<string, string> = { ...variables, AFL_CRASH_EXITCODE: '' };
  const used = sanitizerVariables(variables, 'report');
  // If the build exists only on another host, its sanitizers are unknown, so include the options
  // for all of them.
  const linked = existsSync(bytesOfText(program)) ? sanitizers : SANITIZERS;
  for (const sanitizer of SANITIZERS) {
    const name = `${sanitizer}_OPTIONS`;
    if (linked.includes(sanitizer) || name in variables)
      shown[name] = (used[name] ?? '').replaceAll(OMITTED_OPTION_PATTERN, '').replace(/:$/, '');
  }
  return Object.fromEntries(Object.entries(shown).filter(([, value]) => value !== ''));
};

/**
 * Returns a POSIX shell command with which a user can reproduce a crash from any directory. The
 * program runs on a copy of the input.
 */
export const reproducingCommand = (
  build: CoverageBuild,
  inputPath: string,
  isOfSanitizerBuild: boolean,
  bugType = '',
): string => {
  const invocation = invocationOf(build, isOfSanitizerBuild);
  const { inputName } = invocation;
  const stored = shellWord(resolve(inputPath));
  const command = commandLine(invocation, '"$f"');
  const isLimited = bugType === OUT_OF_MEMORY.type && build.memoryBytes !== undefined;
  const limit = isLimited ? [memoryLimitPrefix(build, invocation.sanitizers.length > 0)] : [];
  const steps = [
    // The program may open other files by relative paths.
    ...(build.directory === undefined ? [] : [`cd ${shellWord(build.directory)}`]),
    `f=$(mktemp -d)/${shellWord(inputName)}`,
    `cat ${stored} >"$f"`,
    [...formatAssignments(shownVariables(invocation)), ...limit, command].join(' '),
  ];
  return `(${steps.join(' && ')})`;
};
