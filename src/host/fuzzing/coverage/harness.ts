/**
 * Detects how a program built with AFL++ receives its inputs. Like AFL++ itself, it searches the
 * executable for marker strings.
 */
import { createReadStream } from 'node:fs';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { asksForLeaks } from '../crashes/sanitizer-options.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/** AFL++ replaces this word by the path of the input. */
export const AFL_INPUT = '@@';
/**
 * The input path for a build that reads both a file argument and standard input. @@ cannot be used,
 * because AFL++ then connects standard input to /dev/null. Standard input is always a regular file
 * here, so opening this path on Linux gives an independent file offset. Unlike /dev/stdin, the path
 * cannot be deleted, even by the root user.
 */
export const STDIN_PATH = '/dev/fd/0';

export interface Harness {
  /** True if `main` is AFL++'s driver for `LLVMFuzzerTestOneInput`. */
  readonly isLibFuzzer: boolean;
  /** True if the program uses persistent mode, in which one process runs many inputs. */
  readonly isPersistent: boolean;
  /** True if the fork server is deferred until `__AFL_INIT`. */
  readonly isDeferred: boolean;
  /**
   * The exit status that flockstep sets as AFL_CRASH_EXITCODE, so that a Rust panic counts as a
   * crash. Null if the program does not need this, or if the user has set the variable.
   */
  readonly impliedStatus: number | null;
  /** The exit statuses that count as crashes. */
  readonly crashStatuses: readonly number[];
}

const MARKS = {
  driver: 'AFL_DRIVER_DONT_DEFER',
  persistent: '##SIG_AFL_PERSISTENT##',
  deferred: '##SIG_AFL_DEFER_FORKSRV##',
  asan: '__asan_init',
  lsan: '__lsan_init',
  // Only Rust's unwinding runtime contains this message, and it survives stripping.
  unwinds: 'Rust panics must be rethrown',
};
const OVERLAP_BYTES = Math.max(...Object.values(MARKS).map(({ length }) => length));
/** The exit status of `__AFL_LEAK_CHECK`. */
const LEAK_STATUS = 23;
/** The exit status of a Rust program after a panic has unwound `main` (std/src/rt.rs). */
const PANIC_STATUS = 101;

const marksIn = async (program: string): Promise<Set<string>> => {
  const found = new Set<string>();
  let tail = Buffer.alloc(0);
  for await (const chunk of createReadStream(program, { highWaterMark: 2 ** 20 })) {
    const bytes = Buffer.concat([tail, chunk as Buffer]);
    for (const mark of Object.values(MARKS)) if (bytes.includes(mark)) found.add(mark);
    tail = bytes.subarray(-OVERLAP_BYTES);
  }
  return found;
};

const inspectExecutable = async (program: string): Promise<Harness> => {
  // Read errors are ignored here. They are reported when the program is started.
  const marks = await marksIn(program).catch(onFailure(new Set<string>()));
  const detectsLeaks = marks.has(MARKS.asan) ? asksForLeaks(process.env) : marks.has(MARKS.lsan);
  const userCrashStatus = Number.parseInt(process.env['AFL_CRASH_EXITCODE'] ?? '', 10);
  // A Rust panic normally ends in an exit status, which must be declared as a crash. That is
  // unnecessary in cargo-afl's persistent mode, where a panic aborts the process and is detected by
  // its signal.
  const exitsOnPanic = marks.has(MARKS.unwinds) && !marks.has(MARKS.persistent);
  const impliedStatus = exitsOnPanic && Number.isNaN(userCrashStatus) ? PANIC_STATUS : null;
  return {
    isLibFuzzer: marks.has(MARKS.driver),
    isPersistent: marks.has(MARKS.persistent),
    isDeferred: marks.has(MARKS.deferred),
    impliedStatus,
    // AFL++ accepts a negative status, and compares its low byte.
    crashStatuses: [
      ...(Number.isNaN(userCrashStatus) ? [] : [userCrashStatus & 0xff]),
      ...(impliedStatus === null ? [] : [impliedStatus]),
      ...(detectsLeaks ? [LEAK_STATUS] : []),
    ],
  };
};

const harnessCache = new Map<string, Promise<Harness>>();

/** Inspects a build's executable. The result is cached per build. */
export const harnessOf = ({
  argv: [program = ''],
  digest,
}: Pick<CoverageBuild, 'argv' | 'digest'>): Promise<Harness> => {
  const key = `${digest} ${program}`;
  const harness = harnessCache.get(key) ?? inspectExecutable(program);
  harnessCache.set(key, harness);
  return harness;
};

/**
 * Environment variables to add to the user's, so that AFL++ and flockstep's crash analysis agree on
 * what counts as a crash.
 */
export const impliedVariables = ({ impliedStatus }: Harness): Record<string, string> =>
  impliedStatus === null ? {} : { AFL_CRASH_EXITCODE: `${impliedStatus}` };

/**
 * True for an argument such as -1000. If AFL++'s libFuzzer driver gets no other argument, this one
 * sets the number of inputs per process.
 */
const isLoopCount = (word: string): boolean => /^-\d+$/.test(word);

/**
 * Returns the arguments for running AFL++'s libFuzzer driver on its own, outside an AFL++ tool. The
 * driver then treats its arguments as input files, and crashes if the first one is an option, so in
 * that case the input goes first.
 */
export const standaloneDriverWords = (words: readonly string[]): string[] => {
  const otherWords = words.filter((word) => ![AFL_INPUT, STDIN_PATH, '-'].includes(word));
  return otherWords[0]?.startsWith('-') === true
    ? [AFL_INPUT, ...otherWords]
    : [...otherWords, AFL_INPUT];
};

/**
 * Returns the argv for running a libFuzzer harness under a fork server. Returns null for any other
 * program, or if the harness has arguments of its own. @@ is dropped, because the driver of AFL++
 * 4.04c parses a lone path as a loop count of 0, and aborts.
 */
export const bareDriverArgv = (
  { argv: [program = '', ...words] }: CoverageBuild,
  { isLibFuzzer }: Harness,
): string[] | null => {
  const otherWords = words.filter((word) => word !== AFL_INPUT);
  return isLibFuzzer && otherWords.length <= 1 && otherWords.every(isLoopCount)
    ? [program, ...otherWords]
    : null;
};

/** Appends `extension` to a file name, if there is one. */
export const withExtension = (name: string, extension: string | undefined): string =>
  extension === undefined ? name : `${name}.${extension}`;
