/** Reads the stacks of a report, and finds the frames of the user's code in them. */
import { basename } from 'node:path';
import { FRAMES_MAX, type Frame } from '../../../base/records/exploration/bugs.ts';
import { isFatalHelper, isLogging } from '../../../base/records/exploration/reporting-frames.ts';
import { printable } from '../../../base/strings/words.ts';

export interface StackFrame {
  /** Empty if it is unknown. */
  readonly name: string;
  readonly file?: string;
  readonly line?: number;
  /** The program or library, if there is no file. */
  readonly module?: string;
  readonly offset?: string;
}

export type Stack = readonly StackFrame[];

/** Where a message of the program says that a check has failed. */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
  /** The name of the function. */
  readonly name?: string;
  /** The check is made there, and not by a caller. */
  readonly hasCondition?: boolean;
}

const FRAME = /^ *#(\d+) 0x[\da-f]+ +(.*)/;
const IN_MODULE = /^(?:in (.*?) )?\(((?:[/[]|linux-).*)\+(0x[\da-f]+)\)$/;
const IN_FILE = [/^in (.*?) (\.{0,2}\/.*):(\d{1,9})$/, /^in (.*) (\S+):(\d{1,9})$/];
const RUST_FRAME = /^ +\d+: (.+)(?:\n +at (.+?):(\d{1,9})(?::\d+)?$)?/gm;

const frameOf = (text: string): StackFrame => {
  const [, name = '', module, offset = ''] = IN_MODULE.exec(text) ?? [];
  if (module !== undefined) return { name, module, offset };
  const [, inside = '', file, line] = IN_FILE[0]?.exec(text) ?? IN_FILE[1]?.exec(text) ?? [];
  return file === undefined ? { name: '' } : { name: inside, file, line: Number(line) };
};

/** The stacks in the form of the sanitizers, each with the line before it. */
export const stacksIn = (text: string): { title: string; stack: Stack }[] => {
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
export const rustStackIn = (text: string): Stack =>
  Array.from(text.matchAll(RUST_FRAME), ([, name = '', file, line]) =>
    file === undefined ? { name } : { name, file, line: Number(line) },
  );

/** Removes what stands in brackets of any kind. */
const outsideBrackets = (text: string): string => {
  let depth = 0;
  let kept = '';
  for (const letter of text) {
    if ('<([{'.includes(letter)) depth += 1;
    else if ('>)]}'.includes(letter)) depth = Math.max(0, depth - 1);
    else if (depth === 0) kept += letter;
  }
  return kept;
};

const OPERATOR = /(?<=^|[ :])operator(?: ?(?:\(\)|\[\]|[-+*/%^&|~!=<>,]{1,3})| [\w:]+)/;
/** As in `<app::Table as core::ops::Index<usize>>::index`. */
const RUST_IMPLEMENTATION = /^<(?:&(?:mut )?)?([\w:]+).*>::/;

/**
 * The qualified name without result, parameters, template arguments, and the suffixes of copies
 * that the compiler has made. Tools spell all those differently.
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

/** Matches a text that matches any of the patterns. */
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
/** A program in C++ may have such namespaces too, so these count only without a file. */
const RUST_LIBRARY = /^(?:core|alloc)::/;
/** What a sanitizer or a static C library puts into the program, and the user's code calls. */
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
  // An offset in a library of the system differs between hosts.
  if (name === '' && INSTALLED_MODULE.test(module)) return true;
  return isRuntimeModule(module) || RESERVED_NAME.test(name) || ENTRY_NAME.test(name);
};

const isLost = ({ name, module }: StackFrame): boolean => name === '' && module === undefined;

const usersFrames = (whole: Stack): Stack => {
  // After an overwritten return address, the rest depends on the input.
  const lost = whole.findIndex((frame, at) => at > 0 && isLost(frame));
  const stack = whole
    .slice(0, lost < 0 ? undefined : lost)
    .map((frame) => ({ ...frame, name: plainName(frame.name) }));
  // The runtime's own functions, which an entry calls in the same module, may have any name or none.
  const foreign = stack.findIndex(({ module }) => module !== stack[0]?.module);
  const entry = stack
    .slice(0, foreign < 0 ? undefined : foreign)
    .findLastIndex(({ name, module }) => module !== undefined && ENTRY_NAME.test(name));
  // The C library calls main from a function of its own, and the program's _start calls that.
  const isStart = (at: number): boolean =>
    at === stack.length - 1 &&
    stack[at]?.name === '' &&
    stack[at - 1]?.name === '__libc_start_main';
  const driver = stack.findIndex(({ name }) => name === 'LLVMFuzzerTestOneInput');
  return stack.filter(
    (frame, at) => at > entry && (driver < 0 || at <= driver) && !isStart(at) && !isRuntime(frame),
  );
};

const storedFrame = ({ name, file, line = 0, module = '', offset = '' }: StackFrame): Frame => ({
  function: printable(name || `${basename(module)}+${offset}`).slice(0, 512),
  ...(file === undefined ? {} : { file: printable(file).slice(-1024) }),
  ...(line === 0 ? {} : { line }),
});

const framesOf = (stack: Stack): Frame[] =>
  usersFrames(stack)
    .map(storedFrame)
    .filter((frame) => !isLogging(frame));

/** Each function counts once, so that the depth of a recursion makes no other bug. */
const innermost = (all: readonly Frame[]): Frame[] => {
  const frames = new Map<string, Frame>();
  for (const frame of all) if (!frames.has(frame.function)) frames.set(frame.function, frame);
  return [...frames.values()].slice(0, FRAMES_MAX);
};

export const topFrames = (stack: Stack): Frame[] => innermost(framesOf(stack));

/** A message has the path that the compiler was given, or only the file's name. */
export const isSameFile = (ofFrame: string | undefined, ofMessage: string): boolean =>
  ofFrame !== undefined && basename(ofFrame) === basename(ofMessage);

/** The frames above the place only report the error. Inlining may have left the place without a frame. */
const fromLocation = (frames: readonly Frame[], { file, line, name }: SourceLocation): Frame[] => {
  // A name must tell `a/mod.rs` from `b/mod.rs`, but not depend much on the directory of the build.
  const ofFile = file.startsWith('/') ? file.split('/').slice(-2).join('/') : file;
  const own = storedFrame({ name: (name && plainName(name)) || ofFile, file, line });
  const match =
    frames.find((frame) => isSameFile(frame.file, file) && frame.line === line) ??
    frames.find((frame) => frame.function === own.function);
  if (match !== undefined)
    return [{ ...own, ...match, line }, ...frames.slice(frames.indexOf(match) + 1)];
  return [own, ...withoutHelpers(frames)];
};

const withoutHelpers = (frames: readonly Frame[]): Frame[] => {
  const first = frames.findIndex((frame) => !isFatalHelper(frame));
  return frames.slice(Math.max(0, first));
};

/** The frames of a check with which the program has ended itself. */
export const checkFrames = (stack: Stack, location: SourceLocation | undefined): Frame[] => {
  const frames = framesOf(stack);
  // A place in a runtime tells less than the line of its caller, but a Rust release build has nothing else.
  const isOnlyLocation = location?.file.endsWith('.rs') === true && frames[0]?.line === undefined;
  if (location === undefined || (RUNTIME_FILE.test(location.file) && !isOnlyLocation))
    return innermost(withoutHelpers(frames));
  const placed = fromLocation(frames, location);
  return innermost(location.hasCondition === true ? placed : withoutHelpers(placed));
};

/** A function that the cycle only calls can occur more than once too, but not this often. */
const CYCLE_TURNS_MIN = 4;

/**
 * The functions of the recursion by name, because the stack may run out in any of them. If they are too
 * many, those that every turn passes come first. Without a recursion, it is the function whose frame is too large.
 */
export const cycleFrames = (stack: Stack): Frame[] => {
  const calls = new Map<string, Frame[]>();
  for (const frame of framesOf(stack))
    calls.set(frame.function, [...(calls.get(frame.function) ?? []), frame]);
  const cycle = [...calls.keys()]
    .toSorted()
    .flatMap((name) => calls.get(name)?.[CYCLE_TURNS_MIN - 1] ?? []);
  if (cycle.length === 0) return topFrames(stack).slice(0, 1);
  const turnsOf = (frame: Frame): number => calls.get(frame.function)?.length ?? 0;
  // The stack ends within a turn.
  const turns = Math.max(...cycle.map(turnsOf)) - 1;
  const central = cycle.filter((frame) => turnsOf(frame) >= turns);
  return cycle.length <= FRAMES_MAX ? cycle : innermost([...central, ...cycle]);
};
