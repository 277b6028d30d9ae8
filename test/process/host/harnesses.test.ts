/** Tests common kinds of fuzzing harness, built with Debian's AFL++ and clang sanitizers. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { hash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { openCoverageBuild } from '../../../src/host/fuzzing/coverage/coverage-build.ts';
import { Workspace } from '../../../src/host/fuzzing/coverage/workspace.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { processesWith, signalEach } from '../../support/processes.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';
import { missingPrograms, repository } from '../targets/support.ts';

const skip = missingPrograms({ 'afl-clang-fast': 'afl++', 'afl-fuzz': 'afl++', clang: 'clang' });

const BUILDS = {
  file: [],
  loop: ['-DLOOP'],
  driver: ['-DDRIVER', '-fsanitize=fuzzer'],
  asan: ['-fsanitize=address,undefined'],
  asanDriver: ['-DDRIVER', '-fsanitize=fuzzer,address'],
  lsan: ['-fsanitize=leak'],
  lsanLoop: ['-DLOOP'],
  rust: ['-DRUST'],
};
const programs = fs.mkdtempSync(join(tmpdir(), 'flockstep-harnesses-'));
after(() => fs.rmSync(programs, { recursive: true, force: true }));

const built = (name: keyof typeof BUILDS): string => {
  const path = join(programs, name);
  const source = join(repository, 'test/process/targets/harness.c');
  const env = { ...process.env, ...(name === 'lsanLoop' ? { AFL_USE_LSAN: '1' } : {}) };
  const words = ['-O0', '-g', ...BUILDS[name], '-o', path, source];
  if (!fs.existsSync(path)) execFileSync('afl-clang-fast', words, { env, stdio: 'ignore' });
  return path;
};

let cases = 0;

/**
 * Runs the coverage build on `texts`, in order and in one batch. Returns the first letter of each
 * input that crashed it.
 */
const crashesOf = async (
  t: TestContext,
  argv: readonly string[],
  texts: readonly string[],
  variables: Record<string, string> = {},
): Promise<string> => {
  const root = temporaryDirectory(t);
  const before = process.env;
  process.env = { ...before, ...variables };
  // A build's requirements are cached by its digest, so give each case a different digest.
  const coverage = await openCoverageBuild(argv, 60_000, `case${++cases}`);
  const workspace = new Workspace(join(root, 'w'), {
    coverage,
    bytesMax: 2 ** 22,
    mark: randomUUID(),
  });
  try {
    const children = texts.map((text, number) => {
      fs.writeFileSync(join(root, `${number}`), text);
      return { name: text.slice(0, 1), path: join(root, `${number}`), role: 'child' as const };
    });
    const batch = await workspace.measure(children, () => false);
    assert.ok('files' in batch, JSON.stringify(batch));
    assert.equal(batch.files.length, texts.length);
    assert.ok(batch.files.every(({ bytes, features }) => bytes === 0 || features?.length));
    assert.ok(batch.files.every(({ examination }) => examination !== 'unreproduced'));
    return batch.files.map(({ name, finding }) => (finding === undefined ? '' : name)).join('');
  } finally {
    process.env = before;
    await workspace.stop();
  }
};

const LARGE = 'x'.repeat(2 ** 20);

for (const [name, words] of [
  ['driver', ['@@']],
  ['driver', []],
  ['driver', ['-option', '@@']],
  ['loop', ['@@']],
  ['loop', []],
] as const)
  test(
    `no target state leaks from one input to the next in a persistent-mode harness run as "${[name, ...words].join(' ')}"`,
    { skip },
    async (t) => {
      // The target (targets/harness.c) acts on an input's first letter, and crashes on A, M and S.
      // If the inputs shared a process, state left by C would prevent the crash on M, and state
      // left by P would cause a crash on x.
      const texts = ['C', 'M', 'P', 'x', 'A', '', LARGE + 'x', `S${LARGE}`];
      assert.equal(await crashesOf(t, [built(name), ...words], texts), 'MAS');
    },
  );

test(
  'a persistent-mode harness that cannot be forked is restarted for each input',
  { skip },
  async (t) => {
    assert.equal(await crashesOf(t, [built('loop')], [...'CMPxA'], { WAITS: '1' }), 'MA');
  },
);

test("the user's sanitizer options cannot hide a sanitizer error", { skip }, async (t) => {
  const logs = temporaryDirectory(t);
  const hiding = `abort_on_error=0:halt_on_error=0:exitcode=0:handle_segv=1:log_path=${logs}/log`;
  for (const variables of [
    {},
    { ASAN_OPTIONS: 'detect_leaks=0', UBSAN_OPTIONS: 'print_stacktrace=1' },
    { ASAN_OPTIONS: hiding, LSAN_OPTIONS: hiding, UBSAN_OPTIONS: hiding },
  ])
    assert.equal(await crashesOf(t, [built('asan'), '@@'], [...'OUSALx'], variables), 'OUSA');
  assert.deepEqual(fs.readdirSync(logs), []);
});

test('a memory leak is reported as a crash of the input that caused it', { skip }, async (t) => {
  const asked = { ASAN_OPTIONS: 'detect_leaks=1:malloc_context_size=0' };
  for (const [name, variables] of [
    ['lsan', { LSAN_OPTIONS: 'exitcode=0' }],
    ['lsanLoop', {}],
    ['asan', asked],
    ['asanDriver', asked],
  ] as const)
    assert.equal(await crashesOf(t, [built(name), '@@'], [...'xLy'], variables), 'L', name);
});

test(
  'a leak that the user has suppressed is not reported as a crash',
  { skip: skip || missingPrograms({ 'llvm-symbolizer': 'llvm' }) },
  async (t) => {
    const file = join(temporaryDirectory(t), 'known');
    fs.writeFileSync(file, 'leak:LLVMFuzzerTestOneInput\n');
    const variables = { LSAN_OPTIONS: `suppressions=${file}` };
    assert.equal(await crashesOf(t, [built('lsan'), '@@'], [...'LA'], variables), 'A');
  },
);

test('only the exit status in AFL_CRASH_EXITCODE counts as a crash', { skip }, async (t) => {
  const texts = ['x', 'E', 'F', `E${LARGE}`];
  assert.equal(await crashesOf(t, [built('file'), '@@'], texts), '');
  for (const name of ['file', 'driver', 'loop'] as const)
    assert.equal(
      await crashesOf(t, [built(name), '@@'], texts, { AFL_CRASH_EXITCODE: '101' }),
      'EE',
    );
});

test("a Rust program's panic exit status counts as a crash by default", { skip }, async (t) => {
  const argv = [built('rust'), '@@'];
  assert.equal(await crashesOf(t, argv, [...'xEF']), 'E');
  assert.equal(await crashesOf(t, argv, [...'xEF'], { AFL_CRASH_EXITCODE: '1' }), 'F');
});

test(
  'a kept input becomes a finding once AFL_CRASH_EXITCODE is set to its exit status',
  { skip },
  async (t) => {
    const { path: cwd } = makeFixture(t, 0);
    fs.writeFileSync(join(cwd, 'in/seed'), 'x');
    const words = [
      ...['explore', '--input', 'in', '--output', 'out', '--hang-timeout', '60'],
      ...[
        '--coverage',
        built('file'),
        '--',
        'sh',
        '-c',
        'printf E >"$2/child"',
        'sh',
        '{}',
        '{out}',
      ],
    ];
    await flockstep(t, words, { cwd }).ended;
    assert.doesNotMatch((await command(['findings', 'out'], { cwd })).stdout, /exit-101/);
    await flockstep(t, words, { cwd, environment: { AFL_CRASH_EXITCODE: '101' } }).ended;
    assert.match((await command(['findings', 'out'], { cwd })).stdout, /open .*exit-101/);
  },
);

test(
  'relative paths in the --coverage command are made absolute, but the digest that identifies the build uses the arguments as typed',
  { skip },
  async (t) => {
    const program = built('file');
    const before = process.cwd();
    process.chdir(programs);
    t.after(() => process.chdir(before));
    for (const name of ['a.ini', 'plain']) fs.writeFileSync(name, '');
    const words = ['a.ini', 'plain', 'absent.ini', '@@'];
    const { argv, digest } = await openCoverageBuild(['./file', ...words], 60_000);
    assert.deepEqual(argv, [`${process.cwd()}/file`, `${process.cwd()}/a.ini`, ...words.slice(1)]);
    assert.equal(
      digest,
      hash('sha256', JSON.stringify([hash('sha256', fs.readFileSync(program)), words])),
    );
    assert.notEqual((await openCoverageBuild(['./file', ...words], 60_000, 'img')).digest, digest);
  },
);

/** Creates the directory `job`, with the seed `seed.img` and an `./executor` that runs `script`. */
const prepare = (t: TestContext, script: string, variables: Record<string, string> = {}) => {
  const cwd = join(makeFixture(t, 0).path, 'job');
  const path = (name: string): string => join(cwd, name);
  for (const folder of ['seeds', '../tmp']) fs.mkdirSync(path(folder), { recursive: true });
  fs.writeFileSync(path('seeds/seed.img'), 'seed');
  fs.writeFileSync(path('executor'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const environment = {
    TMPDIR: path('../tmp'),
    AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES: '1',
    ...variables,
  };
  const common = '--input seeds --output out --workers 1 --progress none'.split(' ');
  const start = (...words: string[]) =>
    flockstep(t, ['explore', ...common, ...words], { cwd, environment });
  const call = (...words: string[]) =>
    command(['explore', ...common, ...words], { cwd, environment });
  const explore = async (coverage: string, line: string): Promise<string[]> => {
    const words = ['--hang-timeout', '60', '--coverage', coverage, ...line.split(' ')];
    const { status, stderr } = await call(...words);
    assert.equal(status, 0, stderr);
    return stderr.split('\n').filter((text) => text.includes('warning'));
  };
  const crashes = (): string[] =>
    fs
      .readdirSync(path('out/crashes'))
      .map((name) => fs.readFileSync(path(`out/crashes/${name}`), 'utf8'));
  return { path, start, call, explore, crashes };
};

test(
  'a rebuild behind a wrapper or env outdates the results and the coverage @gate',
  { skip },
  async (t) => {
    const job = prepare(t, 'true');
    fs.copyFileSync(built('file'), job.path('build'));
    fs.writeFileSync(job.path('cover'), `#!/bin/sh\nexec ${job.path('build')} "$@"\n`, {
      mode: 0o755,
    });
    assert.deepEqual(await job.explore('./cover {}', '-- ./executor {}'), []);
    const openBehindEnv = () => openCoverageBuild(['env', 'A=b', job.path('build'), '@@'], 60_000);
    const before = await openBehindEnv();
    fs.appendFileSync(job.path('build'), 'rebuilt');
    assert.notEqual((await openBehindEnv()).digest, before.digest);
    const words = ['--hang-timeout', '60', '--coverage', './cover {}', '--', './executor', '{}'];
    const { status, stderr } = await job.call(...words);
    assert.equal(status, 1, stderr);
    assert.match(stderr, /measuring the corpus again[^]*\(build has changed\) \[E_OUTDATED/);
    assert.deepEqual(await job.explore('./cover {}', '--rerun changed -- ./executor {}'), []);
  },
);

test(
  "a target can read relative paths and leaves no files in the user's directory",
  { skip },
  async (t) => {
    const symcc = `[ -r ../needed ] && [ "$1" = "$SYMCC_INPUT_FILE" ] &&
    case $1 in *.img) [ "$(cat "$1")" = seed ] && printf A >"$SYMCC_OUTPUT_DIR/0";; esac`;
    const job = prepare(t, symcc, { NEEDED_FILE: '../needed', NEEDED_ENDING: '.img' });
    for (const name of ['../needed', 'a b']) fs.writeFileSync(job.path(name), '');
    const coverage = `${built('file')} 'a b' {}`;
    assert.deepEqual(await job.explore(coverage, '--extension .img -- ./executor {}'), []);
    assert.deepEqual(job.crashes(), ['A']);
    assert.equal(fs.readdirSync(job.path('out/bugs')).length, 1, 'the second run finds them too');
    assert.deepEqual(fs.readdirSync(job.path('.')).toSorted(), ['a b', 'executor', 'out', 'seeds']);
    assert.deepEqual(fs.readdirSync(job.path('../tmp')), []);
  },
);

test(
  "a non-SymCC executor runs in the user's directory and gets inputs named with --extension",
  { skip },
  async (t) => {
    const job = prepare(
      t,
      'echo "$(cat "$1") ${1##*.} ${FLOCKSTEP_INPUT##*.}" >>seen; printf P >"$2/c"',
    );
    await job.explore(built('driver'), '--extension png -- ./executor {} {out}');
    assert.equal(fs.readFileSync(job.path('seen'), 'utf8'), 'seed png png\nP png png\n');
  },
);

test("a SymCC target runs in the user's directory, and the run fails if the target disappears", async (t) => {
  const job = prepare(t, 'printf child >"$SYMCC_OUTPUT_DIR/0"; mv executor moved');
  const { status, stderr } = await job.call('--', './executor', '{}');
  assert.notEqual(status, 0, stderr);
  assert.ok(fs.lstatSync(job.path('moved')).isFile());
});

test("with --stdin, a missing executor fails the run, but an executor's own exit status 127 does not", async (t) => {
  const job = prepare(t, 'printf child >"$SYMCC_OUTPUT_DIR/0"; mv executor moved; exit 127');
  const { status, stderr } = await job.call('--stdin', '--', './executor');
  assert.notEqual(status, 0, stderr);
  assert.match(stderr, /could not be started: .*executor: (?:not found|No such file)/);
  assert.doesNotMatch(stderr, /seed\.img/);
});

test(
  "a user's file that the coverage build has moved is recovered after the master is killed",
  { skip },
  async (t) => {
    const job = prepare(t, '');
    const source = `#include <stdio.h>
    #include <unistd.h>
    int main(int count, char **words) {
      if (getc(fopen(words[1], "r")) == 's' && rename("spool/job", "current") == 0) pause();
    }`;
    execFileSync('afl-clang-fast', ['-o', job.path('mover'), '-x', 'c', '-'], {
      input: source,
      stdio: 'pipe',
    });
    fs.mkdirSync(job.path('spool'));
    fs.writeFileSync(job.path('spool/job'), 'precious');
    const words = [
      '--coverage',
      job.path('mover'),
      '--hang-timeout',
      '600',
      '--',
      './executor',
      '{out}',
    ];
    const movers = (): number[] => processesWith(job.path('mover'));
    t.after(() => signalEach(movers(), 'SIGKILL'));
    const master = job.start(...words);
    await waitUntil(() => !fs.existsSync(job.path('spool/job')), 'the move');
    master.child.kill('SIGKILL');
    signalEach(movers(), 'SIGKILL');
    await master.ended;
    const { status, stderr } = await job.call(...words);
    assert.equal(status, 0, stderr);
    // Wait for the file to be restored, because a master from another test may be doing the
    // cleanup.
    await waitUntil(() => fs.existsSync(job.path('current')), 'the return');
    assert.equal(fs.readFileSync(job.path('current'), 'utf8'), 'precious');
  },
);

test(
  'replacing the coverage build during a run, or naming another, fails the run',
  { skip },
  async (t) => {
    const job = prepare(t, 'mv $(echo new) $(echo app); true');
    for (const name of ['app', 'new', 'other']) fs.copyFileSync(built('file'), job.path(name));
    fs.appendFileSync(job.path('new'), 'rebuilt');
    const explore = (...words: string[]) => job.call(...words, '--', './executor', '{}', '{out}');
    assert.match((await explore('--coverage', './app')).stderr, /app has changed.*E_OUTDATED/);
    assert.equal((await explore('--coverage', './app', '--rerun', 'changed')).status, 0);
    assert.match((await explore('--coverage', './other')).stderr, /--coverage.*E_OUTDATED/);
  },
);

test('explore warns if the fuzzing driver skips an empty input', { skip }, async (t) => {
  const job = prepare(t, ': >"$2/empty"');
  const warnings = await job.explore(built('driver'), '-- ./executor {} {out}');
  assert.match(warnings.join('\n'), /^[^\n]*a crash on empty input would go unnoticed[^\n]*$/);
});

test(
  'explore warns once about an unstable target, a missing --extension or an oversized child',
  { skip },
  async (t) => {
    const script = 'for n in P C; do printf $n >"$2/$n"; printf "$n%0200d" 0 >"$2/large$n"; done';
    for (const [variables, option, warning] of [
      [{ IS_UNSTABLE: '1' }, '', /unstable: .* differ in \d+ edges?.*AFL_LLVM_DENYLIST/],
      [
        { NEEDED_ENDING: '.img' },
        '',
        /name ends in \.img, .*Add --extension img to explore that code$/,
      ],
      [{}, '--max-item-bytes 100 ', /larger than 100 bytes.*--max-item-bytes/],
    ] as const) {
      const job = prepare(t, script, variables);
      const warnings = await job.explore(built('file'), `${option}-- ./executor {} {out}`);
      assert.equal(warnings.length, 1, warnings.join('\n'));
      assert.match(warnings[0] ?? '', warning);
    }
  },
);

for (const [name, mode] of [
  ['asanDriver', /persistent .*shmem_testcase .*deferred/],
  ['file', /default/],
] as const)
  test(
    `afl-fuzz runs the target in the mode it was built for (persistent or default), given the "${name}" build`,
    { skip },
    async (t) => {
      const job = prepare(t, '', { ASAN_OPTIONS: 'detect_leaks=1' });
      fs.writeFileSync(job.path('my words'), '"word"\n');
      const options = ['--fuzzers', '1', '--fuzzer-options', '-x "my words"', '--extension', 'img'];
      const target = ['--coverage', built(name), '--hang-timeout', '60'];
      const master = job.start(...options, ...target, '--', './executor', '{}');
      let stats = '';
      let hasEnded = false;
      void master.ended.then(() => (hasEnded = true));
      await waitUntil(() => {
        const afl = job.path('out/afl');
        const instance =
          fs.existsSync(afl) && fs.readdirSync(afl).find((it) => it.startsWith('fuzzer'));
        const file = `${afl}/${instance}/fuzzer_stats`;
        stats = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
        return hasEnded || stats.includes('command_line');
      }, 'the fuzzer starts');
      master.child.kill('SIGTERM');
      const { stderr } = await master.ended;
      assert.match(/^target_mode.*/m.exec(stats)?.[0] ?? stderr, mode);
      assert.match(stats, / -e img -x my words -- /);
      assert.ok(!fs.existsSync(job.path('written-by-target')));
    },
  );

test('an unterminated quote or an invalid --extension is a usage error', async (t) => {
  const job = prepare(t, '');
  for (const [words, message] of [
    [['--coverage', "./app 'a b"], /--coverage: unterminated quote in \.\/app 'a b/],
    [['--fuzzers', '0', '--fuzzer-options', '-x "a'], /--fuzzer-options: unterminated quote/],
    [['--extension', '../png'], /--extension.*such as png/],
    [['--extension', 'png', '--stdin'], /are mutually exclusive/],
  ] as const) {
    const { status, stderr } = await job.call(...words, '--', './executor', '{}');
    assert.equal(status, 2);
    assert.match(stderr, message);
  }
});
