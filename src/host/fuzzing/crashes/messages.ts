/**
 * Parses the messages that a crashing program prints to stderr: Rust panics, failed assertions,
 * fatal log lines and uncaught C++ exceptions. The input may contain arbitrary text.
 */
import { printable } from '../../../base/strings/words.ts';
import {
  anyOf,
  isSameSourceFile,
  parseRustStack,
  topFrames,
  type SourceLocation,
  type Stack,
} from './stacks.ts';

const locationOf = (match: RegExpMatchArray | null | undefined): SourceLocation | undefined => {
  const { file, line, name } = match?.groups ?? {};
  return file === undefined ? undefined : { file, line: Number(line), ...(name && { name }) };
};

const firstLocation = (patterns: readonly RegExp[], text: string): SourceLocation | undefined =>
  locationOf(patterns.map((pattern) => pattern.exec(text)).find(Boolean));

const lastLineOf = (messages: string): string => messages.trimEnd().split('\n').at(-1) ?? '';

/** Matches a Rust panic. Before Rust 1.73, the message appears in quotes before the location. */
const PANIC =
  /^thread '.*' (?:\(\d+\) )?panicked at (?:'[^]*?', )?(?:(?<file>.+?):(?<line>\d{1,9}))?/m;
const PANIC_START = /(?=thread '[^'\n]*' (?:\(\d+\) )?panicked at )/;
/**
 * Matches secondary panics, which the standard library or an `unwrap` raises as a result of an
 * earlier one.
 */
const SECONDARY_PANIC =
  /function that cannot unwind|destructor during cleanup|Any \{ \.\. \}|PoisonError|JoinError/;

const threadOf = (panic = ''): string => panic.slice(0, panic.indexOf(' panicked at '));

/**
 * Finds the panic that caused the crash. Only the first thread to panic is considered, because the
 * others usually fail as a result. Of that thread's panics, the last one that does not match
 * `SECONDARY_PANIC` is used, because the program may have caught the earlier ones.
 */
export const parsePanic = (
  messages: string,
): { location: SourceLocation | undefined; stack: Stack } | null => {
  const all = messages.split(PANIC_START).filter((text) => PANIC.test(text));
  const panics = all
    .filter((text) => threadOf(text) === threadOf(all[0]))
    .map((text) => text.split('\nstack backtrace:\n'));
  const [message, backtrace = ''] =
    panics.findLast(([text = '']) => !SECONDARY_PANIC.test(text)) ?? panics[0] ?? [];
  return message === undefined
    ? null
    : { location: locationOf(PANIC.exec(message)), stack: parseRustStack(backtrace) };
};

/** The assertion messages of glibc and libstdc++, and of musl. */
const ASSERTIONS = [
  /^(?:.*?: )??(?<file>[^:]+):(?<line>\d{1,9}): (?:(?<name>.+?): )?Assertion [`'].*' failed\.$/,
  /^Assertion failed: .* \((?<file>[^:]+): (?<name>.+): (?<line>\d{1,9})\)$/,
];

/** Matches an assertion that always fails, such as `assert(0)` or `assert(!"message")`. */
const NEVER_HOLDS = /Assertion (?:[`']|failed: )(?:(?:0|false)(?:'| &&| \()|!")/;

export const parseAssertion = (messages: string): SourceLocation | undefined => {
  const last = lastLineOf(messages);
  const location = firstLocation(ASSERTIONS, last);
  return location && { ...location, hasCondition: !NEVER_HOLDS.test(last) };
};

/** The fatal messages of glog, Abseil, Chromium and GLib. More lines may follow them. */
const FATAL_LOGS = [
  /^F\d{4,8} [\d:.]+ +\w+ (?<file>[^:\n]+):(?<line>\d{1,9})\] /m,
  /^\[[\d:/.]*FATAL:(?<file>[^:(\n]+)[:(](?<line>\d{1,9})\)?\] /m,
  /^(?:[\w-]+:)?ERROR:(?<file>[^:\n]+):(?<line>\d{1,9}):(?<name>\S.*?): /m,
];
const SOURCE_LOCATION =
  /(?<![\w./+-])(?<file>[\w./+-]+\.(?:[ch](?:pp|xx)?|cc|hh|inc|rs))(?: ?: ?|\(|"?,? line )(?<line>\d{1,9})/;
const FAILURE = anyOf(
  /\b(?:assert(?:ion)?|fatal|panic|unreachable|abort(?:ing)?|invariant|bug)\b|\] raw: /,
  /(?:check|require(?:ment)?|verify|ensures?|expects?|condition)(?![a-z]).*\bfail/,
);
const HARMLESS = /\b(?:warn(?:ing)?|info|debug|non-fatal)[:\]]/;
/**
 * Matches the path of the test input. A target that parses source code also prints locations in its
 * input, which must be ignored.
 */
const INPUT_FILE = /(?:^|\/)input\/input\.\w+$/;

/**
 * Returns the source location of a failed check, from a logging library's fatal message or the last
 * line of stderr.
 */
export const parseFailedCheck = (messages: string, stack: Stack): SourceLocation | undefined => {
  const logged = firstLocation(FATAL_LOGS, messages);
  if (logged !== undefined) return logged;
  const last = lastLineOf(messages);
  const location = locationOf(SOURCE_LOCATION.exec(last));
  if (location === undefined || INPUT_FILE.test(location.file)) return undefined;
  const framesInFile = stack.filter(({ file }) => isSameSourceFile(file, location.file));
  // The last line may mention a location for any reason. Trust the location if the stack has a
  // frame on that very line. Otherwise, two conditions must hold:
  // - The message reads like a failure.
  // - If the stack shows source files, the location's file is among them.
  if (framesInFile.some(({ line }) => line === location.line)) return location;
  const isContradicted = framesInFile.length === 0 && topFrames(stack)[0]?.file !== undefined;
  const words = last.replace(location.file, '').toLowerCase();
  return !isContradicted && FAILURE.test(words) && !HARMLESS.test(words) ? location : undefined;
};

/** The messages of libstdc++ (vterminate.cc) and libc++abi (cxa_default_handlers.cpp). */
const EXCEPTION =
  /terminate called after throwing an instance of '(.+)'$|uncaught exception of type (.+?)(?:: |$)/m;

export const parseExceptionType = (messages: string): string | undefined => {
  const [, gnuName, name = gnuName] = EXCEPTION.exec(messages) ?? [];
  return name && printable(name);
};
