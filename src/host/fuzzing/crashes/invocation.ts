/** How a build is started on one input, outside the fork server of AFL++. */
import { existsSync, readSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { versionKey } from '../../fs/file-stamp.ts';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { bytesOfText, replaceRawBytes } from '../../../base/strings/bytes.ts';
import { shellWords } from '../../../base/strings/words.ts';
import { AFL_INPUT, standaloneDriverWords, withExtension } from '../coverage/harness.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { withFileSync } from '../../fs/descriptors.ts';
import { OUT_OF_MEMORY } from '../../../base/records/exploration/memory.ts';
import { limitingWords } from './out-of-memory.ts';
import { sanitizerVariables } from './sanitizer-options.ts';

/** Texts by which a program's file shows what it was linked with. */
const SIGNS = {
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
export type Trait = keyof typeof SIGNS | 'mergesCalls';
export const SANITIZERS = ['ASAN', 'MSAN', 'TSAN', 'LSAN', 'UBSAN'] as const;
type Sanitizer = (typeof SANITIZERS)[number];
/**
 * These options only decide how a report looks, where it goes and how the program ends after it, or
 * are on by default. Any other may decide whether the program fails: even the way in which a stack is
 * recorded changes what uninitialised memory holds.
 */
const LEFT_OUT = [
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
const LEFT_OUT_OPTION = new RegExp(
  String.raw`(?<=^|[\s,:])(?:${LEFT_OUT.join('|')})=(?:"[^"]*"|'[^']*'|[^\s,:]*)[\s,:]*`,
  'g',
);

const CHUNK_BYTES = 1024 * 1024;
const SIGN_BYTES_MAX = 1024;
const traitsByVersion = new Map<string, ReadonlySet<Trait>>();

/** gcc records its options with the debugging information. */
const GCC_OPTIMIZES = / -O(?:[2-9sz]|fast)\b/;
const OF_GCC_LIBRARY = / -fbuilding-libgcc| -fno-builtin -fno-exceptions/;

const mergesCalls = (chunk: Buffer): boolean => {
  for (let at = chunk.indexOf('GNU C'); at >= 0; at = chunk.indexOf('GNU C', at + 1)) {
    const options = chunk.toString('latin1', at, chunk.indexOf(0, at));
    if (GCC_OPTIMIZES.test(options) && !OF_GCC_LIBRARY.test(options)) return true;
  }
  return false;
};

const scan = (path: Buffer): Set<Trait> => {
  const traits = new Set<Trait>();
  const buffer = Buffer.alloc(CHUNK_BYTES + SIGN_BYTES_MAX);
  return withFileSync(path, 'r', (descriptor) => {
    for (let at = 0, count; (count = readSync(descriptor, buffer, { position: at })) > 0;) {
      const chunk = buffer.subarray(0, count);
      for (const [trait, signs] of Object.entries(SIGNS))
        if (signs.some((sign) => chunk.includes(sign))) traits.add(trait as Trait);
      if (mergesCalls(chunk)) traits.add('mergesCalls');
      at += CHUNK_BYTES;
    }
    return traits;
  });
};

/** Empty if the program is not on this host. */
const traitsOf = (program: string): ReadonlySet<Trait> =>
  unlessFailing(() => {
    const found = statSync(bytesOfText(program), { bigint: true });
    const version = `${program} ${versionKey(found)}`;
    if (found.isFile() && !traitsByVersion.has(version))
      traitsByVersion.set(version, scan(bytesOfText(program)));
    return traitsByVersion.get(version) ?? new Set();
  }) ?? new Set();

export interface Invocation {
  readonly program: string;
  /** With @@ for the input. */
  readonly words: readonly string[];
  readonly readsFile: boolean;
  readonly readsStdin: boolean;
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
  // Without a file, the driver of AFL++ waits for a fork server, and libFuzzer begins to fuzz.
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
    // Without a fork server, __AFL_FUZZ_TESTCASE_BUF is filled from standard input.
    readsStdin: !readsFile || (traits.has('persistent') && !traits.has('driver')),
    inputName: withExtension('input', build.extension),
    variables: variablesOf(build),
    traits,
    // A sanitizer build that shows none may be a script.
    sanitizers: isOfSanitizerBuild && linked.length === 0 ? ['ASAN', 'UBSAN'] : linked,
  };
};

/** A word for any POSIX shell. Bytes that are not UTF-8, and those of a terminal, stay printable. */
export const shellWord = (text: string): string => {
  const printed = (bytes: Iterable<number>): string =>
    `'"$(printf '${Array.from(bytes, (byte) => `\\${byte.toString(8)}`).join('')}')"'`;
  // A substitution would drop a newline.
  const visible = shellWords([text]).replaceAll(/(?!\n)[\p{Cc}\p{Bidi_C}]/gu, (letter) =>
    printed(Buffer.from(letter)),
  );
  return replaceRawBytes(visible, (byte) => printed([byte]));
};

export const assignments = (variables: Readonly<Record<string, string>>): string[] =>
  Object.entries(variables).map(([name, value]) => `${name}=${shellWord(value)}`);

/** The command for a shell. `input` is the input's path, quoted already. */
export const commandLine = ({ program, words, readsStdin }: Invocation, input: string): string => {
  const withInput = (word: string): string =>
    word
      .split(AFL_INPUT)
      .map((part) => (part === '' && word !== '' ? '' : shellWord(part)))
      .join(input);
  const line = [shellWord(program), ...words.map(withInput)].join(' ');
  return readsStdin ? `${line} <${input}` : line;
};

/** The variables with which the crash was examined. */
const shownVariables = ({ program, variables, sanitizers }: Invocation): Record<string, string> => {
  const shown: Record<string, string> = { ...variables, AFL_CRASH_EXITCODE: '' };
  const used = sanitizerVariables(variables, 'report');
  // The command may be meant for another host, whose build cannot be read here.
  const linked = existsSync(bytesOfText(program)) ? sanitizers : SANITIZERS;
  for (const sanitizer of SANITIZERS) {
    const name = `${sanitizer}_OPTIONS`;
    if (linked.includes(sanitizer) || name in variables)
      shown[name] = (used[name] ?? '').replaceAll(LEFT_OUT_OPTION, '').replace(/:$/, '');
  }
  return Object.fromEntries(Object.entries(shown).filter(([, value]) => value !== ''));
};

/**
 * The command with which a person repeats a crash. A line for a POSIX shell in any directory. The
 * program gets a copy of the file.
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
  const limit = isLimited ? [limitingWords(build, invocation.sanitizers.length > 0)] : [];
  const steps = [
    // The program may open other files by relative paths.
    ...(build.directory === undefined ? [] : [`cd ${shellWord(build.directory)}`]),
    `f=$(mktemp -d)/${shellWord(inputName)}`,
    `cat ${stored} >"$f"`,
    [...assignments(shownVariables(invocation)), ...limit, command].join(' '),
  ];
  return `(${steps.join(' && ')})`;
};
