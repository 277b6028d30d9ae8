/**
 * Determines the type and location of a crash from the sanitizer or debugger report and the
 * program's stderr. Both may contain arbitrary text.
 */
import { groupingKeyOf, STACK_OVERFLOW } from '../../../runner/findings/bugs.ts';
import { FAILED_CHECK, UNCAUGHT } from '../../../base/records/crash-causes.ts';
import type { CrashCause, CrashFrame } from '../../../base/ports/exploration.ts';
import { parseAssertion, parseExceptionType, parseFailedCheck, parsePanic } from './messages.ts';
import {
  checkFrames,
  cycleFrames,
  parseStacks,
  topFrames,
  type SourceLocation,
  type Stack,
} from './stacks.ts';

export interface CrashEvidence {
  /**
   * The symbolized report of a sanitizer or the debugger. It is separate from the program's own
   * output.
   */
  readonly report: string;
  /** The end of the program's standard error. */
  readonly messages: string;
  /** How the program ended: a signal name, or a string such as `exit-101`. */
  readonly ending: string;
}

export const LEAK = 'memory-leak';
/** The title of the stack that the debugger adds to the report of a rethrown exception. */
export const THROWN = 'gdb: the exception was thrown here';
const TYPE_CHARACTERS_MAX = 128;
const HEAP = 'heap-corruption';

/** The first line of an error that a sanitizer or libFuzzer has found. */
export const HEADING =
  /^(?:==\d+== ?)?(?:ERROR|WARNING): (?:\w+Sanitizer|libFuzzer): (?!failed to )(.*)|^(.*): runtime error: /m;
const SUMMARY = /^SUMMARY: (?:\w+Sanitizer|libFuzzer): (.*)/m;
/** Matches the error type in a report: the words before the first address, size or location. */
const KIND = /^[a-z_-]+(?: (?!on\b|in\b|at\b|after\b)[a-z_-]+(?= |$))*/i;
const SIGNAL = /^(?:SEGV|BUS|ABRT|FPE|ILL|TRAP)$/;

/**
 * Terminations that indicate a failed check, such as an assertion, and so occur at the bug's
 * location. Other errors surface wherever the program next touches corrupted memory.
 */
const CHECKS = new Set(['SIGABRT', 'SIGILL', 'SIGTRAP', 'fuzz-target-exited']);

/**
 * Messages that runtime libraries print before they abort, each with its bug type and whether it
 * indicates a failed check.
 */
const ABORTS: readonly (readonly [RegExp, type: string, isCheck: boolean])[] = [
  [/\*\*\* stack smashing detected \*\*\*.*\n*$/, 'stack-smashing', false],
  [/\*\*\* buffer overflow detected \*\*\*.*\n*$/, 'buffer-overflow', true],
  [/(?:free|alloc|map_chunk|malloc_consolidate)\(\): .*\n*$/, HEAP, false],
  [/(?:double free or corruption|corrupted (?:size|double-linked)).*\n*$/, HEAP, false],
  [/(?:Fatal glibc error: malloc|: malloc\.c:\d+: ).*\n*$/, HEAP, false],
  [/Assertion (?:.* failed\.|failed: .*: \d+\))\n*$/, 'assertion-failure', true],
  [/terminate called |terminating (?:with|due to) uncaught /, UNCAUGHT, true],
  [/has overflowed its stack\nfatal runtime error: .*\n*$/, STACK_OVERFLOW, false],
];

const causeWith = (type: string, frames: CrashFrame[], isCheck: boolean): CrashCause =>
  isCheck && frames.length > 0 ? { type, frames, isCheck } : { type, frames };

/** Locates a crash by its stack. `isCheck` says whether it is a failed check (see `CHECKS`). */
const causeFromStack = (type: string, stack: Stack, isCheck: boolean): CrashCause => {
  const frames = type === STACK_OVERFLOW ? cycleFrames(stack) : topFrames(stack);
  // After stack smashing, use only the top frame, because the return addresses of its callers may
  // have been overwritten.
  return causeWith(type, type === 'stack-smashing' ? frames.slice(0, 1) : frames, isCheck);
};

/** Locates a failed check by its stack, and by the `location` in its message if there is one. */
const failedCheckCause = (type: string, stack: Stack, location?: SourceLocation): CrashCause =>
  causeWith(type.slice(0, TYPE_CHARACTERS_MAX), checkFrames(stack, location), true);

/**
 * Classifies a crash by its signal or exit status. A location in the program's own message takes
 * precedence over the stack, because optimization cannot change it.
 */
const classifyTermination = (ending: string, stack: Stack, messages: string): CrashCause => {
  const runtimeAbort =
    ending === 'SIGABRT' ? ABORTS.find(([words]) => words.test(messages)) : undefined;
  // True if the program ended itself, as opposed to faulting or being aborted by a runtime library.
  // Only then can its own last messages explain the crash.
  const isSelfTerminated =
    runtimeAbort === undefined && (CHECKS.has(ending) || ending.startsWith('exit-'));
  const panic = isSelfTerminated ? parsePanic(messages) : null;
  if (panic !== null) return failedCheckCause('panic', panic.stack, panic.location);
  const [, type, isCheck] = runtimeAbort ?? [null, ending, CHECKS.has(ending)];
  const exception = type === UNCAUGHT ? parseExceptionType(messages) : undefined;
  if (exception !== undefined) return failedCheckCause(`${type} ${exception}`, stack);
  const assertion = type === 'assertion-failure' ? parseAssertion(messages) : undefined;
  if (assertion !== undefined) return failedCheckCause(type, stack, assertion);
  const location = isSelfTerminated ? parseFailedCheck(messages, stack) : undefined;
  if (location !== undefined) return failedCheckCause(FAILED_CHECK, stack, location);
  if (stack.length === 0) return { type: ending, frames: [] };
  return isCheck ? failedCheckCause(type, stack) : causeFromStack(type, stack, false);
};

/**
 * Whether a handler caught the exception and threw it again, so that the stack lacks its origin.
 */
export const isRethrown = (type: string, report: string): boolean =>
  type.startsWith(`${UNCAUGHT} `) && !report.includes(THROWN) && !/ in __cxa_throw /.test(report);

const typeOf = (words: string): string =>
  (KIND.exec(words)?.[0] ?? 'unknown-crash').replaceAll(' ', '-').slice(0, TYPE_CHARACTERS_MAX);

/**
 * Picks the cause that sorts first by name. Reports order leaks by size and racing accesses by
 * time, and a bug's identity must not depend on either.
 */
const firstByName = (type: string, stacks: readonly { stack: Stack }[]): CrashCause => {
  const causes = stacks.map(({ stack }) => causeFromStack(type, stack, false));
  const withFrames = causes.filter(({ frames }) => frames.length > 0);
  return (
    withFrames.toSorted((a, b) => (groupingKeyOf(a) < groupingKeyOf(b) ? -1 : 1))[0] ?? {
      type,
      frames: [],
    }
  );
};

export const classifyCrash = ({ report, messages, ending }: CrashEvidence): CrashCause => {
  const heading = HEADING.exec(report);
  const text = report.slice(heading?.index);
  const stacks = parseStacks(text);
  // Ignore any later stacks, which show where the memory was allocated or freed.
  const stack = (stacks.find(({ title }) => title === THROWN) ?? stacks[0])?.stack ?? [];
  if (heading === null) return classifyTermination(ending, stack, messages);
  const [, words = '', location] = heading;
  const summary = SUMMARY.exec(text)?.[1];
  if (location !== undefined) {
    const [, file, line] = /^(.+?):(\d{1,9})(?::\d+)?$/.exec(location) ?? [];
    const type = typeOf(summary ?? 'undefined-behavior');
    return failedCheckCause(
      type,
      stack,
      file === undefined ? undefined : { file, line: Number(line) },
    );
  }
  if (words.startsWith('detected memory leaks')) {
    const direct = stacks.filter(({ title }) => title.startsWith('Direct leak'));
    return firstByName(LEAK, direct.length > 0 ? direct : stacks);
  }
  const type = typeOf(summary ?? words);
  if (type === 'data-race') return firstByName(type, stacks.slice(0, 2));
  if (SIGNAL.test(type)) return classifyTermination(`SIG${type}`, stack, messages);
  return causeFromStack(type, stack, CHECKS.has(type));
};
