/**
 * Hints for builds whose crash reports cannot distinguish different bugs, with the compiler options
 * that fix this.
 */
import { FAILED_CHECK } from '../../../base/records/crash-causes.ts';
import type { CrashCause } from '../../../base/ports/exploration.ts';
import { isRethrown } from './cause.ts';
import type { Trait } from './invocation.ts';

export const HINTS = {
  counters:
    "this data race may be in AFL++'s own counters and may hide real races; " +
    'build with AFL_LLVM_THREADSAFE_INST=1',
  rethrown:
    'the stack trace shows only where the exception was rethrown, so different bugs may look ' +
    'alike; install gdb to find the original throw',
  noStack:
    'without a stack trace, different bugs look alike; build with -g -fsanitize=address, or install gdb',
  noLines:
    'without line numbers, different bugs may look alike; build with -g -O0, and do not strip',
  noRustLines:
    'without line numbers, different bugs may look alike; build with -C debuginfo=1 -C strip=none -C opt-level=0',
  merged:
    'the optimiser may have merged several checks, so different bugs may report the same line; build with -g -O0',
} as const;

/**
 * Matches a race report that may concern an AFL++ coverage counter, which is one byte of a global
 * array.
 */
const RACE_ON_COUNTER = / of size 1 at [^]*Location is global/;
/**
 * Matches the source paths of Rust libraries. Their frames do not identify a bug, because many
 * callers can fail the same check there.
 */
const DEPENDENCY = /\/\.cargo\/|\/rustlib\/|^\/rustc\/|^library\/(?:core|alloc|std)\//;
/**
 * Matches a message that contains its own source location, which optimization cannot change.
 * Locations in the C++ standard library are excluded, because they do not identify the bug.
 */
const NAMES_LOCATION = /: runtime error: |^(?!.*\/include\/c\+\+\/).*Assertion .*failed/m;

/**
 * Returns the hint for a crash, if any. `report` is the stored report, and `traits` describes the
 * build that produced it.
 */
export const hintOf = (
  { type, frames, isCheck }: CrashCause,
  report: string,
  traits: ReadonlySet<Trait>,
): string | undefined => {
  if (type === 'data-race' && traits.has('counters') && RACE_ON_COUNTER.test(report))
    return HINTS.counters;
  const top = frames.find(({ file = '' }) => !DEPENDENCY.test(file));
  if (top === undefined && type !== 'panic')
    return /^SIG(?!KILL)|^uncaught/.test(type) ? HINTS.noStack : undefined;
  if (isRethrown(type, report)) return HINTS.rethrown;
  const isRust = type === 'panic' || traits.has('rust');
  if (top?.file === undefined || (isRust && top.line === undefined))
    return isRust ? HINTS.noRustLines : HINTS.noLines;
  // When the optimizer merges several calls into one, LLVM gives it no line number, and gcc gives
  // it the line of one of them.
  if (top.line === undefined) return isCheck === true ? HINTS.merged : HINTS.noLines;
  const isLocatedOnlyByStack =
    isCheck === true && type !== 'panic' && type !== FAILED_CHECK && !NAMES_LOCATION.test(report);
  return isLocatedOnlyByStack && traits.has('mergesCalls') ? HINTS.merged : undefined;
};
