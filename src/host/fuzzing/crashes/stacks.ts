/**
 * Parses the stack traces in a crash report, and selects the frames that belong to the user's code.
 */
import { basename } from 'node:path';
import { FRAMES_MAX } from '../../../runner/findings/bugs.ts';
import type { CrashFrame } from '../../../base/ports/exploration.ts';
import { isFatalHelper, isLogging } from '../../../base/records/crash-causes.ts';
import { printable } from '../../../base/strings/words.ts';

export interface StackFrame {
  /** The function name, or '' if it is unknown. */
  readonly name: string;
  readonly file?: string;
  readonly line?: number;
  /** The executable or library, if the source file is unknown. */
  readonly module?: string;
  readonly offset?: string;
}

export type Stack = readonly StackFrame[];

/** The location of a failed check, as printed by the program itself. */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
  /** The name of the function. */
  readonly name?: string;
  /**
   * True if the assertion tests a real condition, as opposed to `assert(0)` in a helper whose
   * caller made the check.
   */
  readonly hasCondition?: boolean;
}

const FRAME = /^ *#(\d+) 0x[\da-f]+ +(.*)/;
const IN_MODULE = /^(?:in (.*?) )?\(((?:[/[]|linux-).*)\+(0x[\da-f]+)\)$/;
const IN_FILE = [/^in (.*?) (\.{0,2}\/.*):(\d{1,9})$/, /^in (.*) (\S+):(\d{1,9})$/];
const RUST_FRAME = /^ +\d+: (.+)(?:\n +at (.+?):(\d{1,9})(?::\d+)?$)?/gm;

const frameOf = (text: string): StackFrame => {
  const [, name = '', module, offset = ''] = IN_MODULE.exec(text) ?? [];
  if (module !== undefined) return { name, module, offset };
  const [, functionName = '', file, line] = IN_FILE[0]?.exec(text) ?? IN_FILE[1]?.exec(text) ?? [];
  return file === undefined ? { name: '' } : { name: functionName, file, line: Number(line) };
};

/**
 * Parses all sanitizer-style stacks in `text`. Each stack's `title` is the line that precedes it.
 */
export const parseStacks = (text: string): { title: string; stack: Stack }[] => {
  const stacks: { title: string; stack: StackFrame[] }[] = [];
  let title = '';
  for (const line of text.split('\n')) {
    const [, number, rest = ''] = FRAME.exec(line) ?? [];
    if (number === '0') stacks.push({ title, stack: [] });
    if (number === undefined) title = line;
    else stacks.at(-1)?.stack.push(frameOf(rest));
  }
  return stacks;
};

/** The stack that Rust prints with RUST_BACKTRACE=1. */
export const parseRustStack = (text: string): Stack =>
  Array.from(text.matchAll(RUST_FRAME), ([, name = '', file, line]) =>
    file === undefined ? { name } : { name, file, line: Number(line) },
  );

/** Removes brackets of any kind, together with their content. */
const outsideBrackets = (text: string): string => {
  let depth = 0;
  let outside = '';
  for (const letter of text) {
    if ('<([{'.includes(letter)) depth += 1;
    else if ('>)]}'.includes(letter)) depth = Math.max(0, depth - 1);
    else if (depth === 0) outside += letter;
  }
  return outside;
};

const OPERATOR = /(?<=^|[ :])operator(?: ?(?:\(\)|\[\]|[-+*/%^&|~!=<>,]{1,3})| [\w:]+)/;
/**
 * Matches the prefix of a Rust trait method, as in `<app::Table as
 * core::ops::Index<usize>>::index`.
 */
const RUST_IMPLEMENTATION = /^<(?:&(?:mut )?)?([\w:]+).*>::/;

/**
 * Reduces a function to its qualified name. Return types, parameters, template arguments and the
 * suffixes of compiler-generated clones are removed, because tools format them differently.
 */
export const plainName = (name: string): string => {
  const text = name.replace(RUST_IMPLEMENTATION, '$1::').replace(/::h[\da-f]{16}$/, '');
  const operator = OPERATOR.exec(text);
  const scope = outsideBrackets(text.slice(0, operator?.index))
    .replaceAll(/ (?:const|volatile|&+)(?=$|[ :])/g, '')
    .trimStart();
  const parts = ((operator === null ? scope.trimEnd() : scope).split(' ').at(-1) ?? '')
    .replace(/\..*/, '')
    .split('::')
    .filter((part) => /^(?!\$_\d|'lambda)./.test(part));
  return [...parts, ...(operator === null ? [] : [operator[0]])].join('::');
};

/** Combines patterns into one that matches any of them. */
export const anyOf = (...patterns: RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'));

const RUNTIME_MODULE = anyOf(
  /^lib(?:c|m|dl|rt|pthread|gcc_s|unwind|stdc\+\+|c\+\+(?:abi)?)(?:-[\d.]+)?\.so/,
  /^lib(?:(?:a|hwa|l|t|ub)san\.so|clang_rt\.|dislocator\.so|std-[\da-f]+\.so)/,
  /^(?:ld-(?:linux|musl|2\.)|ld64\.so|linux-(?:vdso|gate)|\[)/,
);
const INSTALLED_MODULE = /^(?:\/usr)?\/lib(?:32|64)?\//;
const RUNTIME_FILE = anyOf(
  /\/include\/(?:[\w-]+\/)?(?:c\+\+|bits)\/|\/lib\/(?:clang|gcc)\//,
  /\/(?:compiler-rt\/lib|libsanitizer)\/|(?:aflpp_driver|afl-compiler-rt\.o)\.c$/,
  /^library\/(?:core|alloc|std)\/src\/|(?:^|\/absl\/status\/)statusor\.cc$/,
  /^\/rustc\/|\/rustlib\/|\/(?:libfuzzer-sys|afl)-[\d.]+\/src\//,
);
const RUNTIME_NAME = anyOf(
  /^(?:std|fuzzer|__gnu_cxx|__cxxabiv1|__rustc|__sanitizer|__(?:a|hwa|l|m|t|ub)san)::/,
  /^(?:LLVMFuzzerRunDriver|ExecuteFilesOnyByOne|rust_begin_unwind|rust_panic)$/,
);
/**
 * Rust's library namespaces. They are checked only for frames without a source file, because a C++
 * program may use the same names.
 */
const RUST_LIBRARY = /^(?:core|alloc)::/;
/**
 * Runtime entry points: functions that a sanitizer or a static C library links into the program,
 * and that user code calls.
 */
const ENTRY_NAME = anyOf(
  /^(?:_*interceptor_|__(?:a|hwa|l|m|t|ub)san_(?!thread)|__sanitizer_|operator (?:new|delete))/,
  /^(?:(?:m|c|re|v|aligned_)alloc|reallocarray|(?:posix_)?memalign|c?free)$/,
  /^(?:abort|raise|gsignal|pthread_(?:kill|create|join|mutex_\w+))$/,
  /^(?:b(?:cmp|copy|zero)|mem(?:r?chr|cmp|cpy|mem|move|set)|r?index|ato(?:i|ll?))$/,
  /^(?:str|wcs)n?(?:(?:case)?(?:cmp|str)|cat|r?chr|cpy|c?spn|dup|len|pbrk|tok|tou?ll?)$/,
  /^(?:v?(?:f|s|sn|as)?(?:printf|scanf)|f?(?:gets|puts)|[fp]?(?:read|write)|f(?:open|close))$/,
);
/** C reserves these names for its implementation. */
const RESERVED_NAME = /^(?:_[_A-Z]|_start$|_int_|malloc_printerr$|asan_thread_start$)/;

export const isRuntimeModule = (module: string): boolean => RUNTIME_MODULE.test(basename(module));

const isRuntime = ({ name, file, module }: StackFrame): boolean => {
  if (RUNTIME_NAME.test(name)) return true;
  if (file !== undefined) return RUNTIME_FILE.test(file);
  if (RUST_LIBRARY.test(name)) return true;
  if (module === undefined) return name === '';
  // Skip unnamed frames in system libraries, because their offsets differ between hosts.
  if (name === '' && INSTALLED_MODULE.test(module)) return true;
  return isRuntimeModule(module) || RESERVED_NAME.test(name) || ENTRY_NAME.test(name);
};

const isUnknownFrame = ({ name, module }: StackFrame): boolean =>
  name === '' && module === undefined;

/** Removes the frames of runtime libraries, sanitizers and the fuzzing driver. */
const usersFrames = (whole: Stack): Stack => {
  // Truncate the stack at an unknown frame. It indicates an overwritten return address, beyond
  // which the frames depend on the input.
  const firstUnknown = whole.findIndex((frame, at) => at > 0 && isUnknownFrame(frame));
  const stack = whole
    .slice(0, firstUnknown < 0 ? undefined : firstUnknown)
    .map((frame) => ({ ...frame, name: plainName(frame.name) }));
  // When the runtime is linked into the program, its internal functions cannot be recognized by
  // name. So find the outermost entry point, such as malloc, among the top frames that share a
  // module, and skip it together with everything that it called.
  const firstInOtherModule = stack.findIndex(({ module }) => module !== stack[0]?.module);
  const entry = stack
    .slice(0, firstInOtherModule < 0 ? undefined : firstInOtherModule)
    .findLastIndex(({ name, module }) => module !== undefined && ENTRY_NAME.test(name));
  // An unnamed last frame that calls __libc_start_main is the program's _start.
  const isStart = (at: number): boolean =>
    at === stack.length - 1 &&
    stack[at]?.name === '' &&
    stack[at - 1]?.name === '__libc_start_main';
  const driver = stack.findIndex(({ name }) => name === 'LLVMFuzzerTestOneInput');
  return stack.filter(
    (frame, at) => at > entry && (driver < 0 || at <= driver) && !isStart(at) && !isRuntime(frame),
  );
};

const storedFrame = ({
  name,
  file,
  line = 0,
  module = '',
  offset = '',
}: StackFrame): CrashFrame => ({
  function: printable(name || `${basename(module)}+${offset}`).slice(0, 512),
  ...(file === undefined ? {} : { file: printable(file).slice(-1024) }),
  ...(line === 0 ? {} : { line }),
});

const framesOf = (stack: Stack): CrashFrame[] =>
  usersFrames(stack)
    .map(storedFrame)
    .filter((frame) => !isLogging(frame));

/**
 * Returns the innermost frames. Each function appears once, so that a different recursion depth
 * does not count as a different bug.
 */
const innermost = (all: readonly CrashFrame[]): CrashFrame[] => {
  const frames = new Map<string, CrashFrame>();
  for (const frame of all) if (!frames.has(frame.function)) frames.set(frame.function, frame);
  return [...frames.values()].slice(0, FRAMES_MAX);
};

export const topFrames = (stack: Stack): CrashFrame[] => innermost(framesOf(stack));

/**
 * Compares only base names, because a message may contain either the path given to the compiler or
 * just the file name.
 */
export const isSameSourceFile = (framePath: string | undefined, messagePath: string): boolean =>
  framePath !== undefined && basename(framePath) === basename(messagePath);

/**
 * Returns the frame at a failed check's location, followed by its callers. Frames nearer the top of
 * the stack are dropped, since they only report the error. If inlining has removed the location's
 * frame, one is synthesized.
 */
const fromLocation = (
  frames: readonly CrashFrame[],
  { file, line, name }: SourceLocation,
): CrashFrame[] => {
  // If the message gives no function name, use the file's path instead. An absolute path is cut to
  // its last two components, which distinguish `a/mod.rs` from `b/mod.rs` but usually exclude the
  // build directory.
  const shortPath = file.startsWith('/') ? file.split('/').slice(-2).join('/') : file;
  const locationFrame = storedFrame({ name: (name && plainName(name)) || shortPath, file, line });
  const match =
    frames.find((frame) => isSameSourceFile(frame.file, file) && frame.line === line) ??
    frames.find((frame) => frame.function === locationFrame.function);
  if (match !== undefined)
    return [{ ...locationFrame, ...match, line }, ...frames.slice(frames.indexOf(match) + 1)];
  return [locationFrame, ...withoutHelpers(frames)];
};

/** Drops the top frames that only report a fatal error, unless no other frame would remain. */
const withoutHelpers = (frames: readonly CrashFrame[]): CrashFrame[] => {
  const first = frames.findIndex((frame) => !isFatalHelper(frame));
  return frames.slice(Math.max(0, first));
};

/** Returns the frames that identify a failed check, such as an assertion or a panic. */
export const checkFrames = (stack: Stack, location: SourceLocation | undefined): CrashFrame[] => {
  const frames = framesOf(stack);
  // A location in a runtime library is normally ignored in favour of its caller. In a Rust release
  // build, however, it is the only line information.
  const isOnlyLocation = location?.file.endsWith('.rs') === true && frames[0]?.line === undefined;
  if (location === undefined || (RUNTIME_FILE.test(location.file) && !isOnlyLocation))
    return innermost(withoutHelpers(frames));
  const locatedFrames = fromLocation(frames, location);
  return innermost(location.hasCondition === true ? locatedFrames : withoutHelpers(locatedFrames));
};

/**
 * A function must appear this many times in the stack to count as part of a recursion cycle. The
 * threshold excludes helpers at the top of the stack that happen to appear two or three times.
 */
const CYCLE_TURNS_MIN = 4;

/**
 * Returns the frames that identify a stack overflow: the functions of the recursion cycle. They are
 * sorted by name, so that the result does not depend on which of them ran out of stack. If there
 * are more than FRAMES_MAX, functions that appear in every iteration are preferred. Without
 * recursion, returns the innermost function, whose frame is presumably too large.
 */
export const cycleFrames = (stack: Stack): CrashFrame[] => {
  const calls = new Map<string, CrashFrame[]>();
  for (const frame of framesOf(stack))
    calls.set(frame.function, [...(calls.get(frame.function) ?? []), frame]);
  const cycle = [...calls.keys()]
    .toSorted()
    .flatMap((name) => calls.get(name)?.[CYCLE_TURNS_MIN - 1] ?? []);
  if (cycle.length === 0) return topFrames(stack).slice(0, 1);
  const turnsOf = (frame: CrashFrame): number => calls.get(frame.function)?.length ?? 0;
  // Subtract one, because the stack may end partway through an iteration.
  const turns = Math.max(...cycle.map(turnsOf)) - 1;
  const inEveryTurn = cycle.filter((frame) => turnsOf(frame) >= turns);
  return cycle.length <= FRAMES_MAX ? cycle : innermost([...inEveryTurn, ...cycle]);
};
