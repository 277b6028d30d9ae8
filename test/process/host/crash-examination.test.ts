/**
 * Tests how a crashing input is rerun to diagnose the crash, with real compilers, sanitizers,
 * symbolizers and gdb.
 */
import { shellWord } from '../../../src/base/strings/words.ts';
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { hash, randomUUID } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { MeasuredFile } from '../../../src/base/ports/children.ts';
import { bugTitleOf } from '../../../src/runner/findings/bugs.ts';
import type { CrashDiagnosis } from '../../../src/base/ports/exploration.ts';
import type { CoverageBuild } from '../../../src/runner/findings/options.ts';
import { BatchExaminer } from '../../../src/host/fuzzing/crashes/batch.ts';
import { classifyCrash } from '../../../src/host/fuzzing/crashes/cause.ts';
import { CrashExaminer } from '../../../src/host/fuzzing/crashes/examine.ts';
import { reproducingCommand } from '../../../src/host/fuzzing/crashes/invocation.ts';
import { minimize } from '../../../src/host/fuzzing/crashes/minimize.ts';
import { Processes } from '../../../src/host/fuzzing/crashes/processes.ts';
import { withSanitizerBuild } from '../../../src/host/fuzzing/crashes/sanitizer-build.ts';
import { findSymbolizers, Symbolizer } from '../../../src/host/fuzzing/crashes/symbolizer.ts';
import { TargetRunner } from '../../../src/host/fuzzing/crashes/target.ts';
import { processesWith, signalEach } from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import { flockstep, makeFixture } from '../cli-helpers.ts';
import { missingPrograms, programPath, repository } from '../targets/support.ts';
import { examine } from '../../support/crash-examination.ts';

const skip = missingPrograms({
  'afl-clang-fast': 'afl++',
  clang: 'clang',
  gcc: 'gcc',
  gdb: 'gdb',
  addr2line: 'binutils',
  'llvm-symbolizer': 'llvm',
});

const root = mkdtempSync(join(tmpdir(), 'flockstep-crashes-'));
after(() => {
  signalEach(processesWith(root), 'SIGKILL');
  rmSync(root, { recursive: true, force: true });
});

const fresh = (): string => mkdtempSync(join(root, "it's a: $dir "));

const fileWith = (text: string): string => {
  const path = join(fresh(), 'a "b"\n`c`\x1b');
  writeFileSync(path, text, { mode: 0o755 });
  return path;
};

const script = (text: string): string => fileWith(`#!/bin/sh\n${text}\n`);

const compiled = (command: string, source = 'errors.c'): string => {
  const path = join(root, `${command}-${source}`.replaceAll(/\W/g, '_'));
  const [compiler = '', ...options] = command.split(' ');
  const words = [
    ...options,
    '-w',
    '-g',
    '-o',
    path,
    join(repository, 'test/process/targets', source),
  ];
  const env = { ...process.env, AFL_QUIET: '1', AFL_DONT_OPTIMIZE: '1' };
  if (!existsSync(path)) execFileSync(compiler, words, { env });
  return path;
};
const asan = (): string => compiled('gcc -fsanitize=address,undefined');
const plain = (): string => compiled('afl-clang-fast');

const buildOf = (argv: string[], more: Partial<CoverageBuild> = {}): CoverageBuild => ({
  argv: argv as CoverageBuild['argv'],
  digest: '',
  hangMs: 5_000,
  ...more,
});

const diagnosisOf = async (build: CoverageBuild, text: string): Promise<CrashDiagnosis> => {
  const found = await examine(build, fileWith(text), fresh());
  return found === 'unreproduced' ? { type: found, frames: [] } : found;
};
const title = async (build: CoverageBuild, text = ''): Promise<string> =>
  bugTitleOf(await diagnosisOf(build, text));

test(
  'a single gdb session produces a separate, complete report for each crash',
  { skip },
  async () => {
    const examiner = new CrashExaminer(buildOf([plain()]), fresh(), new Processes());
    const titles: string[] = [];
    const sessions = new Set<number>();
    try {
      for (const text of ['a', 'b', 'c', 'n3', 'r1', 'd']) {
        const { diagnosis } =
          (await examiner.examine(fileWith(text))).examined ?? assert.fail(text);
        const report = readFileSync(diagnosis.report?.path ?? '');
        assert.equal(diagnosis.report?.content, hash('sha256', report));
        assert.match(report.toString(), /^gdb: SIG.*errors\.c:\d+$/ms);
        titles.push(bugTitleOf(diagnosis));
        for (const pid of processesWith(plain())) sessions.add(pid);
      }
    } finally {
      await examiner.close();
    }
    assert.deepEqual(titles, [
      'SIGABRT in check (errors.c:26)',
      'SIGABRT in check (errors.c:27)',
      'assertion-failure in check (errors.c:28)',
      'SIGSEGV in descend (errors.c:18)',
      'stack-overflow in ping (errors.c:20)',
      'heap-corruption in release (errors.c:13)',
    ]);
    assert.equal(sessions.size, 1);
    assert.deepEqual(processesWith(plain()), []);
  },
);

test('a crash is classified by its signal if gdb is missing or fails', { skip }, async (t) => {
  const [build, tools, { PATH }] = [buildOf([plain()]), mkdtempSync(`${root}/`), process.env];
  symlinkSync(programPath('mkfifo'), `${tools}/mkfifo`);
  t.after(() => void (process.env['PATH'] = PATH));
  process.env['PATH'] = tools;
  assert.deepEqual(await diagnosisOf(build, 'n0'), { type: 'SIGSEGV', frames: [] });
  symlinkSync(script('exit 1'), `${tools}/gdb`);
  assert.deepEqual(await diagnosisOf(build, 'n0'), { type: 'SIGSEGV', frames: [] });
});

test(
  'crash diagnosis prefers the sanitizer build, but a leak report does not mask a real crash',
  { skip },
  async () => {
    const sanitizerArgv = buildOf([asan(), '@@']).argv;
    const variables = ['ASAN_OPTIONS=detect_leaks=1:log_path=/none:symbolize=0:exitcode=0'];
    const build = buildOf([plain(), '@@'], { sanitizerArgv, variables });
    const found = await diagnosisOf(build, 'u');
    assert.equal(bugTitleOf(found), 'heap-use-after-free in use_freed (errors.c:14)');
    assert.equal(found.isOfSanitizerBuild, true);
    assert.match(readFileSync(found.report?.path ?? '', 'utf8'), /freed by.* in release /s);
    assert.equal(await title(build, 'i1'), 'signed-integer-overflow in parse (errors.c:43)');
    assert.equal(await title(build, 'l1'), 'memory-leak in leak_one (errors.c:22)');
    const crashing = { ...build, argv: buildOf([script('kill -BUS $$')]).argv };
    assert.deepEqual(await diagnosisOf(crashing, 'l1'), { type: 'SIGBUS', frames: [], variables });
  },
);

/**
 * Returns the crash type and the function names, as diagnosed on a host that has only the
 * symbolizers in `tools`.
 */
const causeWith = async (tools: string[], program: string, text: string): Promise<unknown> => {
  // Use a fresh copy of the program, because symbolizer results are cached by path.
  const copy = join(mkdtempSync(`${root}/`), 'app');
  copyFileSync(program, copy);
  const processes = new Processes();
  const target = new TargetRunner(buildOf([copy, '@@']), false, fresh(), processes);
  const run = await target.run(fileWith(text));
  await target.close();
  const report = await new Symbolizer(processes, tools).symbolize(run.report);
  const { type, frames } = classifyCrash({ report, messages: run.messages, ending: '' });
  return [type, ...frames.map((frame) => frame.function)].join(' ');
};

test(
  'all symbolizers report the same stack frames, for both stripped and unstripped binaries',
  { skip },
  async () => {
    const versioned = join(mkdtempSync(`${root}/`), 'llvm-symbolizer-99');
    symlinkSync(programPath('llvm-symbolizer'), versioned);
    assert.deepEqual(findSymbolizers({ PATH: join(versioned, '..') }, []), [versioned]);
    assert.ok(findSymbolizers({ PATH: '' }).length > 0);
    const [clang, stripped] = [compiled('clang -fsanitize=address'), join(root, 'stripped')];
    execFileSync('strip', ['-o', stripped, clang]);
    const classes = compiled('clang++ -fsanitize=address', 'errors.cc');
    const offsets = await causeWith([], stripped, 'p');
    assert.match(String(offsets), /^heap-use-after-free(?: app\+0x[\da-f]+){3}$/);
    const named = 'heap-use-after-free print_freed parse main';
    assert.equal(await causeWith([], clang, 'p'), named);
    for (const tools of [[versioned], [script('exit 1'), programPath('addr2line')]]) {
      assert.equal(await causeWith(tools, stripped, 'p'), offsets);
      assert.equal(await causeWith(tools, clang, 'p'), named);
      assert.equal(
        await causeWith(tools, clang, 'h8'),
        'heap-buffer-overflow store overflow parse',
      );
      assert.equal(
        await causeWith(tools, classes, 'h'),
        'heap-buffer-overflow Table::operator[] shop::run::operator() shop::run',
      );
    }
  },
);

test(
  'crashes in AFL++ and libFuzzer harnesses are reproduced without a fork server',
  { skip },
  async () => {
    const driver = compiled('afl-clang-fast -fsanitize=fuzzer -DDRIVER', 'loops.c');
    const libFuzzer = compiled('clang -fsanitize=fuzzer,address -DDRIVER', 'loops.c');
    const persistent = compiled('afl-clang-fast', 'loops.c');
    for (const argv of [[driver], [driver, '-1000'], [libFuzzer], [persistent, '@@']]) {
      const { type, frames } = await diagnosisOf(buildOf(argv), 'A');
      const outer = argv[0] === persistent ? 'main' : 'LLVMFuzzerTestOneInput';
      assert.deepEqual(
        [type, ...frames.map((frame) => frame.function)],
        ['SIGABRT', 'look', outer],
      );
    }
  },
);

test('an exit status counts as a crash only if it matches AFL_CRASH_EXITCODE', async () => {
  const argv = [script('exit 255')];
  assert.equal(await title(buildOf(argv)), 'unreproduced');
  assert.equal(await title(buildOf(argv, { variables: ['AFL_CRASH_EXITCODE=9'] })), 'unreproduced');
  assert.equal(await title(buildOf(argv, { variables: ['AFL_CRASH_EXITCODE=-1'] })), 'exit-255');
});

test('a stored crash is rerun with its recorded environment first, then with the current one', async (t) => {
  process.env['MALLOC_PERTURB_'] = '7';
  t.after(() => delete process.env['MALLOC_PERTURB_']);
  const variables = ['MALLOC_PERTURB_=7'];
  const program = script('[ "$(cat)" != "$MALLOC_PERTURB_" ] || kill -KILL $$');
  const examiner = new CrashExaminer(buildOf([program], { variables }), fresh(), new Processes());
  t.after(() => examiner.close());
  const crashesWith = async (text: string, former: string[]) =>
    (await examiner.examine(fileWith(text), former)).examined?.diagnosis.variables;
  assert.deepEqual(await crashesWith('1', ['MALLOC_PERTURB_=1']), ['MALLOC_PERTURB_=1']);
  assert.deepEqual(await crashesWith('', []), []);
  assert.deepEqual(await crashesWith('7', []), variables);
  assert.equal(await crashesWith('1', []), undefined);
});

test('reproducing a crash is retried several times, each with a fresh copy of the input', async () => {
  const third = script('cat "$1" >>"$2"; echo damage >"$1"; [ "$(cat "$2")" = xxx ] && kill -9 $$');
  assert.equal(await title(buildOf([third, '@@', fileWith('')]), 'x'), 'SIGKILL');
});

test("a target's huge output is truncated, and a forged sanitizer report in it is not trusted", async () => {
  const noisy = script('head -c 30000000 /dev/zero >&2; cat "$1" >/dev/stderr; kill -9 $$');
  const forged = '\n==1==ERROR: AddressSanitizer: forged\n    #0 0x1 in f /a.c:1\n';
  const { type, frames, report } = await diagnosisOf(buildOf([noisy, '@@']), forged);
  assert.deepEqual([type, frames], ['SIGKILL', []]);
  assert.match(readFileSync(report?.path ?? '', 'utf8'), /^\?{1,8192}\n==1==ERROR/);
});

test("rerunning a crash leaves no processes, core dumps or files in the user's directory", async () => {
  const [directory, sleeper] = [fresh(), join(root, 'sleeper')];
  symlinkSync(programPath('sleep'), sleeper);
  writeFileSync(join(directory, 'settings'), '');
  const program = script(`${sleeper} 600 & setsid ${sleeper} 600 & : >new
    [ -e settings ] && [ "$(ulimit -Hc)" = 0 ] && kill -9 $$`);
  assert.equal(await title(buildOf([program], { directory })), 'SIGKILL');
  assert.deepEqual(readdirSync(directory), ['settings']);
  await waitUntil(() => processesWith(sleeper).length === 0, 'the descendants end');
});

test('examining a batch of crashes fails if it is stopped or the target program is missing', async () => {
  const started = join(root, 'started');
  const finding = { kind: 'crash' } as const;
  const file = { name: '', path: fileWith(''), content: '', bytes: 0, isInput: false, finding };
  const files = [{ ...file, features: [] }];
  const slow = new BatchExaminer(
    buildOf([script(`: >${started}; sleep 600`)]),
    fresh(),
    randomUUID(),
  );
  const examined = slow.examine(files);
  await waitUntil(() => existsSync(started), 'the start of the program');
  await slow.stop();
  assert.deepEqual(await examined, { failed: 'a crash could not be run again: it was stopped' });
  const gone = new BatchExaminer(buildOf([join(root, 'gone')]), fresh(), randomUUID());
  assert.match((await gone.examine(files))?.failed ?? '', /again: .*gone: (?:not found|No such)/);
  assert.ok(!('examination' in (files[0] ?? {})));
});

test('a broken sanitizer build neither loses a crash nor marks one as fixed', async () => {
  const crash = { kind: 'crash' } as const;
  const file = { name: '', content: '', bytes: 1, isInput: false, features: [] };
  const stored = { suspected: crash, isStored: true } as const;
  const coverage = script('[ "$(cat)" = well ] || kill -KILL $$');
  for (const [sanitizer, refusals, ofStored] of [
    [join(root, 'gone'), true, ['unexamined', 'unexamined']],
    [
      script('echo "==1==Shadow memory range is taken" >&2; exit 1'),
      false,
      ['unexamined', 'unexamined'],
    ],
    [script(':'), false, ['SIGKILL', 'unreproduced']],
  ] as const) {
    const files: MeasuredFile[] = [
      { ...file, path: fileWith('new'), finding: crash },
      { ...file, path: fileWith('imported'), suspected: crash },
      { ...file, path: fileWith('stored'), finding: crash, ...stored },
      { ...file, path: fileWith('well'), ...stored },
    ];
    const build = buildOf([coverage], { sanitizerArgv: [sanitizer] });
    let hasRefused = false;
    const examiner = new BatchExaminer(build, fresh(), randomUUID(), () => (hasRefused = true));
    assert.equal(await examiner.examine(files), null);
    assert.deepEqual(
      files.map(({ examination: it }) => (typeof it === 'object' ? it.type : it)),
      ['SIGKILL', 'SIGKILL', ...ofStored],
    );
    assert.equal(hasRefused, refusals);
  }
});

test('checking a corpus input with --sanitizer-build reports a failure, not a clean result, if that build cannot start', async () => {
  for (const text of [
    'echo "==1==Shadow memory range is taken" >&2; exit 1',
    `echo "app: libc.so.6: version \\\`GLIBC_2.99' not found (required by app)" >&2; exit 1`,
  ]) {
    const build = buildOf([script(':')], { sanitizerArgv: [script(text)] });
    const examiner = new BatchExaminer(build, fresh(), randomUUID());
    assert.ok('failed' in (await examiner.sanitize([{ name: 'kept', path: fileWith('') }])), text);
  }
});

test('a target being rerun gets a writable copy of a read-only input', async () => {
  const input = fileWith('text');
  chmodSync(input, 0o444);
  const build = buildOf([script('case $(ls -l "$1") in -rw*) kill -KILL $$; esac'), '@@']);
  assert.notEqual(await examine(build, input, fresh()), 'unreproduced');
});

test(
  'a sanitizer report is found in a directory whose name contains single and double quotes',
  { skip },
  async () => {
    const directory = mkdtempSync(join(root, `a"b' c`));
    const build = buildOf([asan(), '@@']);
    const diagnosis = await examine(build, fileWith('d'), directory);
    assert.ok(typeof diagnosis === 'object' && diagnosis.frames.length > 0);
    assert.equal(bugTitleOf(diagnosis), bugTitleOf(await diagnosisOf(build, 'd')));
  },
);

test('a target being rerun for crash diagnosis is terminated when its master is killed', async (t) => {
  const mark = join(root, 'outlives');
  const module = new URL('../../../src/host/fuzzing/crashes/processes.js', import.meta.url);
  const program = `const { Processes } = await import(${JSON.stringify(module)});
    new Processes().start(['/bin/sh', '-c', 'sleep 600; :', process.env.MARK], 'ignore');
    console.log('started');`;
  const env = { ...process.env, MARK: mark };
  const master = spawn(process.execPath, ['--input-type=module', '-e', program], { env });
  t.after(() => master.kill('SIGKILL'));
  let hasStarted = false;
  master.stdout.on('data', () => (hasStarted = true));
  await waitUntil(() => hasStarted && processesWith(mark).length > 0, 'the start of the program');
  master.kill('SIGKILL');
  await waitUntil(() => processesWith(mark).length === 0, 'the end of the program');
});

const pasted = (line: string) =>
  spawnSync('/bin/sh', ['-c', line], {
    cwd: '/',
    env: { PATH: process.env['PATH'], TMPDIR: fresh() },
    encoding: 'utf8',
  });

test('the command to reproduce a crash preserves arbitrary arguments and does not modify the stored input', () => {
  const [stored, directory] = [fileWith('text'), fresh()];
  const program = script(
    'printf "%s|" "$PWD" "$GLIBC_TUNABLES" "$1" "$2" "${3##*/}"; f=${3#-i=}; cat "$f"; : >"$f"',
  );
  const hostile = "it's $(false) \\ \t\n*";
  const more = { directory, extension: 'a b', variables: [`GLIBC_TUNABLES=${hostile}`] };
  const line = reproducingCommand(buildOf([program, hostile, '', '-i=@@'], more), stored, false);
  assert.equal(
    pasted(line).stdout,
    [directory, hostile, hostile, '', 'input.a b', 'text'].join('|'),
  );
  assert.doesNotMatch(line, /(?!\n)\p{Cc}/u);
  const rewrites = buildOf([script('cat; echo changed >/dev/stdin')]);
  assert.equal(pasted(reproducingCommand(rewrites, stored, false)).stdout, 'text');
  assert.equal(readFileSync(stored, 'utf8'), 'text');
});

test(
  "the command to reproduce a crash fails with a stack trace, regardless of the user's ASAN_OPTIONS",
  { skip },
  () => {
    const variables = ['ASAN_OPTIONS=symbolize=0:exitcode=0:log_path=/none'];
    const build = buildOf([plain()], { sanitizerArgv: buildOf([asan()]).argv, variables });
    for (const [text, place] of Object.entries({ u: 14, b: 27, i1: 43 })) {
      const { status, stderr } = pasted(reproducingCommand(build, fileWith(text), true));
      assert.notEqual(status, 0);
      assert.match(stderr, new RegExp(`#\\d+ .*errors\\.c:${place}\\b`));
    }
  },
);

test('the command to reproduce a crash uses the same crash-related ASAN_OPTIONS as the diagnosis', async () => {
  const [program, stored] = [script('printf %s "$ASAN_OPTIONS" >"$1" # __asan_init'), fileWith('')];
  const [examined, printed] = [fileWith(''), fileWith('')];
  const variables = ['ASAN_OPTIONS=redzone=64:log_path="/a:b":fast_unwind_on_malloc=1'];
  await examine(buildOf([program, examined], { variables }), stored, fresh());
  pasted(reproducingCommand(buildOf([program, printed], { variables }), stored, false));
  const valuesIn = (path: string): string[] => {
    const all = new Map(
      readFileSync(path, 'utf8')
        .split(':')
        .map((text) => [text.split('=')[0], text]),
    );
    const names = [
      'redzone',
      'fast_unwind_on_malloc',
      'malloc_context_size',
      'detect_odr_violation',
    ];
    return names.map((name) => all.get(name) ?? assert.fail(name));
  };
  assert.deepEqual(valuesIn(printed), valuesIn(examined));
  assert.doesNotMatch(readFileSync(printed, 'utf8'), /log_path|"/);
  const elsewhere = reproducingCommand(buildOf(['/absent/app']), stored, false);
  assert.match(elsewhere, /ASAN_OPTIONS=\S*fast_unwind_on_malloc=0/);
});

test('minimizing retries a nondeterministic crash and reports that it varies between runs', async () => {
  const outcomeOf = (type: string) => {
    const mark = shellWord(join(fresh(), 'mark'));
    const program = script(`mkdir ${mark} && kill -KILL $$; rmdir ${mark}; exit 3`);
    const build = buildOf([program], { variables: ['AFL_CRASH_EXITCODE=3'] });
    const interrupted = new AbortController().signal;
    const options = { build, directory: fresh(), hasTmin: false, limitMs: 600_000, interrupted };
    return minimize({ type, frames: [] }, [Buffer.from('x')], options);
  };
  assert.equal((await outcomeOf('exit-3')).outcome, 'complete');
  assert.deepEqual(await outcomeOf('SIGSEGV'), {
    outcome: 'impossible',
    reason: 'the crash is not repeatable: one run gave SIGKILL, but another gave exit-3',
  });
});

test('--sanitizer-build is validated at startup and included in the build digest', async () => {
  const coverage = buildOf(['/app', '-x', '@@']);
  const [first, second] = [script(':'), script('kill -9 $$')];
  const builds = [];
  for (const words of [[first], [first, '@@'], [second]])
    builds.push(await withSanitizerBuild(coverage, words));
  assert.deepEqual(builds[0]?.sanitizerArgv, [first, '-x', '@@']);
  assert.deepEqual(builds[1]?.sanitizerArgv, [first, '@@']);
  assert.equal(new Set([coverage, ...builds].map(({ digest }) => digest)).size, 4);
  const refusals = {
    'does not exist': join(root, 'gone'),
    'cannot run .*(?:not found|interpreter)': fileWith('#!/none\n'),
    'cannot run .*Shadow memory': script('echo "==1==Shadow memory range is taken" >&2; exit 1'),
  };
  for (const [why, program] of Object.entries(refusals))
    await assert.rejects(withSanitizerBuild(coverage, [program]), {
      code: 'E_USAGE',
      message: new RegExp(`^--sanitizer-build: .*${why}`),
    });
});

test("a build run through a wrapper such as timeout uses the wrapped program's arguments and content hash @gate", async () => {
  const program = script(':');
  const coverage = buildOf(['timeout', '5', program, '-x', '@@']);
  const { sanitizerArgv } = await withSanitizerBuild(coverage, [program]);
  assert.deepEqual(sanitizerArgv, [program, '-x', '@@']);
  const wrapped = ['timeout', '60', program, '@@'];
  const { digest } = await withSanitizerBuild(coverage, wrapped);
  writeFileSync(program, '#!/bin/sh\nexit 0\n');
  assert.notEqual((await withSanitizerBuild(coverage, wrapped)).digest, digest);
});

test(
  'explore stores the sanitizer report from the --sanitizer-build program with the bug that it describes',
  { skip },
  async (t) => {
    const { path } = makeFixture(t, 0);
    mkdirSync(join(path, 'in'), { recursive: true });
    writeFileSync(join(path, 'in/seed'), 'z');
    symlinkSync(asan(), join(path, 'app asan'));
    const run = (...more: string[]) => {
      const words = ['explore', '--input', 'in', '--output', 'out', '--workers', '1', ...more];
      const executor = ['sh', '-c', ': {}; printf d >{out}/child'];
      return flockstep(t, [...words, '--', ...executor], { cwd: path }).ended;
    };
    const given = ['--sanitizer-build', "'./app asan' {}"];
    assert.match((await run(...given)).stderr, /--sanitizer-build needs --coverage/);
    const { status, stderr } = await run('--coverage', plain(), '--hang-timeout', '20', ...given);
    assert.equal(status, 0, stderr);
    const bugs = join(path, 'out/bugs');
    const names = readdirSync(bugs, { recursive: true, encoding: 'utf8' });
    const [report = ''] = names.filter((name) => name.endsWith('.txt'));
    assert.match(readFileSync(join(bugs, report), 'utf8'), /attempting double-free/);
  },
);

test(
  'a crash from a rethrown C++ exception is attributed to the line that first threw it',
  { skip },
  async () => {
    const build = buildOf([compiled('g++', 'rethrow.cc'), '@@']);
    assert.equal(await title(build), 'uncaught-exception int in parse (rethrow.cc:2)');
  },
);

test(
  "a Rust panic's source location is found even if a very long message follows it",
  { skip },
  async () => {
    const panics = script(`echo "thread 'main' panicked at src/codec.rs:7:5:" >&2
    printf 'left: %0200000d\\n' 1 >&2; exit 101`);
    const build = { ...buildOf([panics, '@@']), variables: ['AFL_CRASH_EXITCODE=101'] };
    assert.equal(await title(build), 'panic in src/codec.rs:7');
  },
);
