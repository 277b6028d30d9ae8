/** How a program built with AFL++ takes its inputs. Like AFL++, this reads marks in its file. */
import { createReadStream } from 'node:fs';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { asksForLeaks } from '../crashes/sanitizer-options.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/** AFL++ replaces this word by the path of the input. */
export const AFL_INPUT = '@@';
/**
 * The path of the input for a build that also gets it on standard input, because AFL++ gives /dev/null
 * to a program with @@. Standard input is always a regular file here, which Linux opens anew under this
 * path, with an offset of its own. Unlike /dev/stdin, the name cannot be removed, even by root.
 */
export const STDIN_PATH = '/dev/fd/0';

export interface Harness {
  /** The main program is AFL++'s driver for `LLVMFuzzerTestOneInput`. */
  readonly isLibFuzzer: boolean;
  /** Under AFL++, one process runs many inputs. */
  readonly isPersistent: boolean;
  /** The fork server starts at `__AFL_INIT`. */
  readonly isDeferred: boolean;
  /** The AFL_CRASH_EXITCODE that the program needs, if the user has set none. */
  readonly impliedStatus: number | null;
  /** The exit statuses that are crashes. */
  readonly crashStatuses: readonly number[];
}

const MARKS = {
  driver: 'AFL_DRIVER_DONT_DEFER',
  persistent: '##SIG_AFL_PERSISTENT##',
  deferred: '##SIG_AFL_DEFER_FORKSRV##',
  asan: '__asan_init',
  lsan: '__lsan_init',
  // Only Rust's unwinding runtime uses this message, and it stays in a stripped program.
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

const read = async (program: string): Promise<Harness> => {
  // The tool that starts an unreadable program reports it.
  const marks = await marksIn(program).catch(onFailure(new Set<string>()));
  const seeksLeaks = marks.has(MARKS.asan) ? asksForLeaks(process.env) : marks.has(MARKS.lsan);
  const chosen = Number.parseInt(process.env['AFL_CRASH_EXITCODE'] ?? '', 10);
  // The persistent loop of cargo-afl aborts after a panic, so it needs no second run for the status.
  const exitsOnPanic = marks.has(MARKS.unwinds) && !marks.has(MARKS.persistent);
  const impliedStatus = exitsOnPanic && Number.isNaN(chosen) ? PANIC_STATUS : null;
  return {
    isLibFuzzer: marks.has(MARKS.driver),
    isPersistent: marks.has(MARKS.persistent),
    isDeferred: marks.has(MARKS.deferred),
    impliedStatus,
    // AFL++ accepts a negative status, and compares its low byte.
    crashStatuses: [
      ...(Number.isNaN(chosen) ? [] : [chosen & 0xff]),
      ...(impliedStatus === null ? [] : [impliedStatus]),
      ...(seeksLeaks ? [LEAK_STATUS] : []),
    ],
  };
};

const known = new Map<string, Promise<Harness>>();

/** Reads the program of each build once. */
export const harnessOf = ({
  argv: [program = ''],
  digest,
}: Pick<CoverageBuild, 'argv' | 'digest'>): Promise<Harness> => {
  const key = `${digest} ${program}`;
  const harness = known.get(key) ?? read(program);
  known.set(key, harness);
  return harness;
};

/** The variables to add to the user's, so that AFL++ and the examination see the same crashes. */
export const impliedVariables = ({ impliedStatus }: Harness): Record<string, string> =>
  impliedStatus === null ? {} : { AFL_CRASH_EXITCODE: `${impliedStatus}` };

/** With its only argument, such as -1000, the driver is told how many inputs a process runs. */
const isLoopCount = (word: string): boolean => /^-\d+$/.test(word);

/** Outside AFL++ the driver runs its arguments as files, but crashes if the first is an option. */
export const standaloneDriverWords = (words: readonly string[]): string[] => {
  const own = words.filter((word) => ![AFL_INPUT, STDIN_PATH, '-'].includes(word));
  return own[0]?.startsWith('-') === true ? [AFL_INPUT, ...own] : [...own, AFL_INPUT];
};

/**
 * The words for a libFuzzer harness without arguments of its own under a fork server, or null for
 * any other program. The driver of AFL++ 4.04c takes a lone path for a count of 0, and aborts.
 */
export const bareDriverArgv = (
  { argv: [program = '', ...words] }: CoverageBuild,
  { isLibFuzzer }: Harness,
): string[] | null => {
  const own = words.filter((word) => word !== AFL_INPUT);
  return isLibFuzzer && own.length <= 1 && own.every(isLoopCount) ? [program, ...own] : null;
};

/** The name of the file that the program gets. */
export const withExtension = (name: string, extension: string | undefined): string =>
  extension === undefined ? name : `${name}.${extension}`;
