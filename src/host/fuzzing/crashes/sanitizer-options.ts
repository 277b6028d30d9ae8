/**
 * Builds the sanitizer options that make every detected error terminate the program with a signal.
 * AFL++ sets such options only if the user has set none. Each variable consists of our defaults,
 * the user's value, and our required options, in that order, because the last value of an option
 * wins.
 *
 * Most options are shared between variables. ASan reads ASAN_OPTIONS, LSAN_OPTIONS and
 * UBSAN_OPTIONS in this order into the same fields, and MSan and TSan read UBSAN_OPTIONS after
 * their own.
 */
import type { Environment } from '../../../base/records/environment.ts';

type Purpose = 'measure' | 'report';

interface Options {
  readonly defaults?: readonly string[];
  readonly required?: readonly string[];
}

const HALT = 'halt_on_error=1';
/** The options that are specific to each variable, as opposed to `sharedOptions`. */
const OPTIONS_BY_VARIABLE: Readonly<Record<string, Options>> = {
  // As in AFL++, leak detection in an ASan build is off unless the user enables it.
  ASAN_OPTIONS: { defaults: ['detect_leaks=0', 'detect_odr_violation=0'], required: [HALT] },
  LSAN_OPTIONS: { defaults: ['print_suppressions=0'] },
  UBSAN_OPTIONS: { required: [HALT] },
  // afl-fuzz refuses to start without this exit code.
  MSAN_OPTIONS: { required: [HALT, 'exit_code=86'] },
  TSAN_OPTIONS: { required: [HALT] },
};

/** Options that make the sanitizer intercept fatal signals (1) or leave them alone (0). */
const signalHandlerOptions = (value: 0 | 1): string[] =>
  ['segv', 'sigbus', 'abort', 'sigfpe', 'sigill'].map((name) => `handle_${name}=${value}`);

/**
 * `exitcode` must not be 0, or LSan does not terminate the program. Reports go to stderr, because
 * any other `log_path` would create a file for every crash.
 */
const FATAL = ['abort_on_error=1', 'exitcode=23', 'log_path=stderr'];
/**
 * Options for fast measurement. `malloc_context_size` is the number of stack frames recorded per
 * allocation. It must be at least 2, because LSan does not report leaks with a shorter stack.
 */
const FAST = ['symbolize=0', 'malloc_context_size=2'];
/** Options for complete, symbolized stacks. */
const STACKS = ['symbolize=1', 'malloc_context_size=30', 'fast_unwind_on_malloc=0'];
/** Options that fix the format of a report, so that it can be parsed. */
const PARSEABLE = [
  'print_summary=1',
  'color=never',
  'stack_trace_format=DEFAULT',
  'symbolize_vs_style=0',
  'strip_path_prefix=',
];
const UBSAN_REPORT = ['print_stacktrace=1', 'report_error_type=1'];

const isNamedIn = (text: string, option: string): boolean =>
  text.split(/[\s,:]/).some((word) => word.startsWith(option.replace(/=.*/, '=')));

const sharedOptions = (userOptions: string, purpose: Purpose): Required<Options> => {
  const defaults = [
    'allocator_may_return_null=1',
    ...(purpose === 'measure' ? signalHandlerOptions(0) : []),
  ];
  // Suppressions match function names, so they need symbolize=1, but afl-fuzz refuses to start
  // unless the options contain "symbolize=0". Passing both works, because the sanitizer uses the
  // last value.
  const measuring = isNamedIn(userOptions, 'suppressions=') ? [...FAST, ...STACKS] : FAST;
  const reporting = [...STACKS, ...PARSEABLE, ...signalHandlerOptions(1)];
  return {
    // Omit a default that the user has set in any variable, because a default in a later variable
    // would override the user's value in an earlier one.
    defaults: defaults.filter((option) => !isNamedIn(userOptions, option)),
    required: [...FATAL, ...(purpose === 'measure' ? measuring : reporting)],
  };
};

/**
 * Returns the sanitizer variables to add to `environment`. `purpose` is 'measure' when collecting
 * coverage, and 'report' when diagnosing a crash. In both cases, an error that a sanitizer detects
 * ends the program with SIGABRT. For 'report', the sanitizer also intercepts fatal signals, and
 * prints a symbolized report to stderr before it aborts.
 */
export const sanitizerVariables = (
  environment: Environment,
  purpose: Purpose,
): Record<string, string> => {
  const userOptions = Object.keys(OPTIONS_BY_VARIABLE).map((name) => environment[name] ?? '');
  const shared = sharedOptions(userOptions.join(':'), purpose);
  return Object.fromEntries(
    Object.entries(OPTIONS_BY_VARIABLE).map(([name, { defaults = [], required = [] }]) => {
      const more = name === 'UBSAN_OPTIONS' && purpose === 'report' ? UBSAN_REPORT : [];
      const before = [...shared.defaults, ...defaults, environment[name] ?? ''];
      const after = [...shared.required, ...required, ...more];
      return [name, [...before, ...after].filter((text) => text !== '').join(':')];
    }),
  );
};

/** Whether the user has enabled leak detection for an ASan build. */
export const asksForLeaks = (environment: Environment): boolean => {
  const userOptions = ['ASAN', 'LSAN', 'UBSAN'].map((name) => environment[`${name}_OPTIONS`] ?? '');
  const last = userOptions
    .join(':')
    .split(/[\s,:]/)
    .findLast((word) => word.startsWith('detect_leaks='));
  return /=['"]?(?:1|yes|true)/.test(last ?? '');
};

/**
 * The environment variables that are stored with a crash. This is an allowlist, because other users
 * may be able to read the stored values.
 */
export const AFFECTS_CRASHES = new Set([
  ...Object.keys(OPTIONS_BY_VARIABLE),
  'AFL_CRASH_EXITCODE',
  'AFL_PRELOAD',
  'LD_LIBRARY_PATH',
  'LD_PRELOAD',
  'MALLOC_CHECK_',
  'MALLOC_PERTURB_',
  'GLIBC_TUNABLES',
]);

/** NAME=VALUE for each of the user's variables that affects whether the program crashes. */
export const crashVariables = (environment: Environment): string[] =>
  Object.entries(environment)
    .filter(([name, value = '']) => AFFECTS_CRASHES.has(name) && value !== '')
    .map(([name, value = '']) => `${name}=${value}`)
    .toSorted();
