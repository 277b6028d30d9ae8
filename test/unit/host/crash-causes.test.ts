/**
 * Tests extracting the cause from a crash report. vectors/crash-reports.json was recorded from
 * errors.c and errors.cc in test/process/targets with clang 14, gcc 12, gdb 13 and glibc 2.36, and
 * from Rust 1.95. Directories were renamed, and shadow bytes and stack frames after the 24th were
 * omitted.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { CrashCause } from '../../../src/base/ports/exploration.ts';
import { isSameBug } from '../../../src/runner/explore/rules/bug-table.ts';
import { classifyCrash, type CrashEvidence } from '../../../src/host/fuzzing/crashes/cause.ts';
import { demangle } from '../../../src/host/fuzzing/crashes/elf-symbols.ts';
import { reportText } from '../../../src/host/fuzzing/crashes/examine.ts';
import { plainName } from '../../../src/host/fuzzing/crashes/stacks.ts';

const file = new URL('../../../../test/unit/vectors/crash-reports.json', import.meta.url);
const RECORDED = JSON.parse(readFileSync(file, 'utf8')) as Record<string, CrashEvidence>;

const recorded = (name: string): CrashEvidence =>
  RECORDED[name] ?? assert.fail(`no report ${name}`);

/**
 * Summarizes a cause in one line. A "!" after the type marks a failed check, such as an assertion.
 */
const brief = ({ type, frames, isCheck }: CrashCause): string =>
  [
    `${type}${isCheck ? '!' : ''}`,
    ...frames.map(({ function: name, line }, at) => (at === 0 && line ? `${name}:${line}` : name)),
  ].join(' ');

/** The expected causes, keyed by input and then by the builds that must produce them. */
const EXPECTED: Record<string, Record<string, string>> = {
  h8: { 'clang-asan gcc-asan': 'heap-buffer-overflow store:11 overflow parse' },
  u: { 'clang-asan gcc-asan clang-tsan': 'heap-use-after-free use_freed:14 parse main' },
  d: {
    'clang-asan gcc-asan': 'double-free release:13 free_twice parse',
    gdb: 'heap-corruption release:13 free_twice parse',
  },
  's+': {
    'clang-asan gcc-asan': 'stack-buffer-overflow copy:16 parse main',
    gdb: 'stack-smashing copy:16',
    'gdb-fortify': 'buffer-overflow! copy:16 parse main',
  },
  p: { 'clang-asan gcc-asan': 'heap-use-after-free print_freed:17 parse main' },
  n0: { 'clang-asan gcc-tsan gdb': 'SIGSEGV descend:18 parse main' },
  n9: { 'clang-asan gdb': 'SIGSEGV descend:18 parse main' },
  r0: { 'clang-asan gdb': 'stack-overflow ping:20 pong' },
  r1: { 'gcc-asan gdb': 'stack-overflow ping:20 pong' },
  l1: { 'clang-asan gcc-asan': 'memory-leak leak_one:22 parse main' },
  l999: { 'clang-asan': 'memory-leak leak_one:22 parse main' },
  i1: { 'clang-ubsan gcc-ubsan gcc-asan': 'signed-integer-overflow! parse:43 main' },
  m: { 'clang-msan': 'use-of-uninitialized-value parse:44 main' },
  w: { 'clang-tsan gcc-tsan': 'data-race race:24 parse main' },
  a: { 'clang-asan gcc-asan gdb': 'SIGABRT! check:26 parse main' },
  b: { 'clang-asan gdb': 'SIGABRT! check:27 parse main' },
  c: { 'clang-asan gcc-asan gdb': 'assertion-failure! check:28 parse main' },
  t: { 'clang-asan gdb': 'SIGILL! check:29 parse main' },
  e: {
    'clang-cc gcc-cc gdb-cc': 'uncaught-exception std::out_of_range! shop::name:10 shop::run main',
  },
  h: {
    'clang-cc gcc-cc': 'heap-buffer-overflow Table::operator[]:7 shop::run::operator() shop::run',
  },
  panic: { rust: 'panic! app::parse:1 app::main' },
};

for (const [input, byBuilds] of Object.entries(EXPECTED))
  for (const [builds, expected] of Object.entries(byBuilds))
    test(`the crash report for input "${input}" (builds: ${builds}) is classified with the type and stack "${expected}"`, () => {
      for (const build of builds.split(' '))
        assert.equal(brief(classifyCrash(recorded(`${build} ${input}`))), expected, build);
    });

test('two abort calls in one function are separate bugs, located by file and line', () => {
  const [first, second] = [classifyCrash(recorded('gdb a')), classifyCrash(recorded('gdb b'))];
  assert.ok(!isSameBug(first, second));
  assert.deepEqual(first.frames[0], { function: 'check', file: '/src/app.c', line: 26 });
});

test('frames of a stripped program use offsets and exclude the sanitizer and _start', () => {
  const { frames } = classifyCrash(recorded('clang-stripped p'));
  // The same program before it was stripped has the same addresses within a page.
  const named = /0x[\da-f]+([\da-f]{3}) in print_freed/.exec(recorded('clang-asan p').report)?.[1];
  assert.match(frames[0]?.function ?? '', new RegExp(`^clang-stripped\\+0x[\\da-f]+${named}$`));
  const ofCheck = brief(classifyCrash(recorded('clang-ubsan-stripped i1')));
  assert.match(ofCheck, / app.c:43( clang-ubsan-stripped\+0x\w+){2}$/);
});

test('a data race is classified the same regardless of the order of its two accesses', () => {
  const { report, ...rest } = recorded('clang-tsan w');
  const [heading = '', ...lines] = report.slice(report.indexOf('WARNING')).split('\n');
  const [first, second, ...others] = lines.join('\n').split('\n\n');
  const swapped = `${heading}\n${[second, first, ...others].join('\n\n')}`;
  assert.deepEqual(classifyCrash({ ...rest, report: swapped }), classifyCrash({ ...rest, report }));
});

test('without a stack trace, the crash location comes from the error message, if any', () => {
  const without = (name: string, pattern: RegExp): string => {
    const { report, messages, ending } = recorded(name);
    const [short = '', shorter = ''] = [report, messages].map((text) => text.replace(pattern, ''));
    return brief(classifyCrash({ report: short, messages: shorter, ending }));
  };
  const frames = /^ +#.*\n/gm;
  assert.equal(without('gcc-ubsan i1', frames), 'signed-integer-overflow! app.c:43');
  assert.equal(without('gdb c', frames), 'assertion-failure! check:28');
  assert.equal(without('gdb d', frames), 'SIGABRT');
  assert.equal(without('rust panic', /stack backtrace:.*/s), 'panic! app.rs:1');
  assert.equal(
    brief(classifyCrash({ report: '', messages: 'bad\n', ending: 'exit-101' })),
    'exit-101',
  );
});

const stackOf = (...frames: string[]): CrashEvidence => ({
  report: frames.map((frame, at) => `    #${at} 0x1 ${frame}\n`).join(''),
  messages: '',
  ending: 'SIGSEGV',
});

test('a stack overflow is the same bug regardless of which function is on top', () => {
  const [ping, pong, leaf] = ['in ping /a.c:1', 'in pong /a.c:2', 'in leaf /a.c:3'];
  const turns = Array.from({ length: 10 }, () => [ping, pong]).flat();
  for (const top of [[], [pong], [leaf], [leaf, leaf, pong]]) {
    const evidence = { ...stackOf(...top, ...turns), ending: 'stack-overflow' };
    assert.equal(brief(classifyCrash(evidence)), 'stack-overflow ping:1 pong');
  }
});

test('user frames are recognized despite library-like names or spaces in paths', () => {
  const cause = classifyCrash(
    stackOf(
      'in void (anonymous namespace)::f<void ()>(int) (/my app/ld-new+0x1)',
      'in core::Parser::read(char const*) const /my src/a (1).cc:3',
      'in free /src/pool.c:9',
    ),
  );
  assert.equal(brief(cause), 'SIGSEGV f core::Parser::read free');
  assert.equal(cause.frames[1]?.file, '/my src/a (1).cc');
});

test('classification ignores frames in the fuzz driver, in system libraries and after an unknown frame', () => {
  const [user, main] = ['in LLVMFuzzerTestOneInput /src/a.c:1', 'in main (/app+0x9)'];
  const expected = 'SIGSEGV LLVMFuzzerTestOneInput:1';
  assert.equal(brief(classifyCrash(stackOf('(/usr/lib/libz.so.1+0x5)', user, main))), expected);
  const lost = '(<unknown module>)';
  assert.equal(brief(classifyCrash(stackOf(lost, 'in f /a.c:1', lost, main))), 'SIGSEGV f:1');
});

test('mangled, templated and cloned variants of a function normalize to one name', () => {
  const spellings = {
    parse: ['parse.cold', 'parse.isra.0', 'parse(int) [clone .part.0]', 'int parse<a<b>>(a<b>&&)'],
    'a::B::name': ['a::B<int>::name[abi:cxx11]() const &', 'std::string const& a::B<x y>::name()'],
    'f::operator()': [
      'f(int)::$_0::operator()(int) const',
      'f()::{lambda(int)#1}::operator()(int)',
    ],
    'a::operator<<': ['a::operator<<(a::Out&, int)', 'a::Out& a::operator<< <int>(a::Out&, int)'],
    'app::T::index': [
      '<app::T as core::ops::Index<u8>>::index',
      'app::T::index::h0123456789abcdef',
    ],
    'shop::run': [demangle('_ZN4shopL3runEi'), demangle('_ZN12_GLOBAL__N_14shop3runIiEEvT_')],
  };
  for (const [name, all] of Object.entries(spellings))
    for (const spelling of all) assert.equal(plainName(spelling), name, spelling);
});

test("the target's own output does not override the real crash report", () => {
  const other = recorded('clang-asan u').report + recorded('gdb c').messages;
  const evidence = recorded('gdb n0');
  assert.deepEqual(classifyCrash({ ...evidence, messages: other }), classifyCrash(evidence));
});

test('crash fields and stored reports are truncated and stripped of control characters', () => {
  const long = `\0\x1b${'x'.repeat(3000)}`;
  const { report: stack } = stackOf(`in f${long} /${long}:5`);
  const report = `==1==ERROR: AddressSanitizer: ${'y'.repeat(300)}\n${stack}${'z\n'.repeat(1e5)}end`;
  const { type, frames } = classifyCrash({ report, messages: '', ending: 'SIGABRT' });
  assert.match(type, /^y{128}$/);
  assert.match(frames[0]?.function ?? '', /^f\?\?x{509}$/);
  assert.match(frames[0]?.file ?? '', /^x{1024}$/);
  const text = reportText({ report, messages: `${long.repeat(20)}\nlast words\n` });
  assert.ok(text.length < 70_000);
  assert.match(text, /^\[…\]\n[x?]+\nlast words\n==1==ERROR.*\[…\].*end\n$/s);
  assert.doesNotMatch(text, /(?!\n)\p{Cc}/u);
});

test('the crash location is taken from the last output line if it reports a failed check', () => {
  const causeAfter = (messages: string): string =>
    brief(classifyCrash({ ...stackOf('in parse (/app+0x1)'), messages, ending: 'SIGABRT' }));
  const expected = {
    'Assertion failed: n > 0 (a.c: parse: 7)\n': 'assertion-failure! parse:7',
    'UNREACHABLE executed at /src/lib/a.cpp:7!\n': 'failed-check! lib/a.cpp:7 parse',
    '[1:1:0101/1.1:FATAL:a.cc(7)] Check failed\nmore\n': 'failed-check! a.cc:7 parse',
    "thread 'main' panicked at 'two\nlines', src/a/mod.rs:7:1\n": 'panic! src/a/mod.rs:7',
    'libc++abi: terminating due to uncaught exception of type a::B: why\n':
      'uncaught-exception a::B! parse',
    "thread 'a' panicked at a.rs:7:1:\nwhy\nthread 'main' panicked at a.rs:9:1:\nRecvError\n":
      'panic! a.rs:7',
    "thread 'a' panicked at /rustc/1/src/time.rs:7:1:\n": 'panic! src/time.rs:7',
    "app: a.c:7: fail: Assertion `n' failed.\n": 'assertion-failure! fail:7 parse',
    "app: a.c:7: fail: Assertion `0' failed.\n": 'assertion-failure! parse',
    'a.c:7: warning: check failed\n': 'SIGABRT! parse',
    'a.c:7: checksum failed\n': 'SIGABRT! parse',
    'a.c:7: reading the header\n': 'SIGABRT! parse',
    'a.c:7: check failed\ngoing on\n': 'SIGABRT! parse',
    '/tmp/target-0/input/input.c:7: fatal error\n': 'SIGABRT! parse',
  };
  for (const [messages, cause] of Object.entries(expected))
    assert.equal(causeAfter(messages), cause);
  const elsewhere = { messages: 'read.c:7: fatal error\n', ending: 'SIGABRT' };
  assert.equal(
    brief(classifyCrash({ ...stackOf('in parse /a.c:3'), ...elsewhere })),
    'SIGABRT! parse:3',
  );
});

test('an exception from a throw helper is attributed to the calling line', () => {
  const thrownBy = (helper: string): string => {
    const report = `#0 0x1 in ${helper}(char const*) /src/a.cc:3\n#1 0x2 in parse(char) /src/a.cc:9\n`;
    const messages = "terminate called after throwing an instance of 'Bad'\n";
    return brief(classifyCrash({ report, messages, ending: 'SIGABRT' }));
  };
  for (const helper of ['raise_error', 'json::ThrowParseError', 'throwException'])
    assert.equal(thrownBy(helper), 'uncaught-exception Bad! parse:9');
  assert.equal(thrownBy('throw_if_empty'), 'uncaught-exception Bad! throw_if_empty:3 parse');
});
