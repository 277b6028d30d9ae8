/**
 * Tests `findings` through the CLI: listing bugs, showing one bug, which jobs it can open, and
 * --minimize.
 */
import assert from 'node:assert/strict';
import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { golden } from '../../support/golden.ts';
import { skipUnlessLong } from '../../support/long.ts';
import { processesWith } from '../../support/processes.ts';
import { waitUntil } from '../cli-helpers.ts';
import { EXECUTE, lineOf, makeCampaign, skip, SOURCE, type Campaign } from '../findings-helpers.ts';
import type { ListedBug } from '../findings-helpers.ts';
import { programPath } from '../targets/support.ts';

const EXPLORE = 'explore --input in --output out --workers 1';
const ASAN = 'afl-clang-fast -fsanitize=address';
const PADDED = 'before-!Hxxxxxx-after';

/** The executor reports a hang and three crashes, two of them with the same edges. */
const reported = async (t: TestContext): Promise<Campaign> => {
  const job = makeCampaign(t);
  const script = [
    'cd "$2"',
    'printf slow >a; printf "1:1\\n!hang\\n" >a.features',
    'printf larger >b; printf "2:1\\n!crash SIGSEGV\\n" >b.features',
    'printf tiny >c; printf "3:1\\n!crash SIGSEGV\\n" >c.features',
    'printf repeated >d; printf "3:1\\n!crash SIGSEGV\\n" >d.features',
  ];
  writeFileSync(job.path('executor'), `#!/bin/sh\n${script.join('\n')}\n`);
  job.seed('seed', []);
  await job.call(0, EXPLORE, EXECUTE);
  return job;
};

test('findings works on an exploration that has no coverage or sanitizer build', async (t) => {
  const job = await reported(t);

  await t.test(
    'findings lists open bugs first, counts discarded findings and suggests the next command',
    async (each) => {
      const { stdout } = await job.call(0, 'findings out');
      golden(each, stdout.replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, 'DATE'));
      const { bugs, discardedFindings } = await job.findings('out');
      assert.deepEqual(
        [
          discardedFindings,
          ...bugs.map(({ state, count, input }) => [state, count, readFileSync(input, 'utf8')]),
        ],
        [1, ['open', 3, 'tiny'], ['hang', 1, 'slow']],
      );
      const rows = await job.call(0, 'results out --findings --csv');
      assert.match(
        rows.stdout,
        new RegExp(`^kind,.*,signature,bug,report\r\n[^]*,${bugs[0]?.id},\r\n`),
      );
      const { stderr } = await job.call(2, 'findings out --minimize');
      assert.match(stderr, /^flockstep: --minimize: the job has no coverage build.*\n$/);
    },
  );

  await t.test(
    'findings selects a bug by ID prefix, with or without the output directory',
    async () => {
      const id = (await job.findings('out')).bugs[0]?.id ?? '';
      renameSync(job.path('out'), job.path('flockstep-out'));
      for (const line of [id.slice(0, 4).toUpperCase(), `flockstep-out ${id}`]) {
        const [bug, ...others] = (await job.findings(line)).bugs;
        assert.deepEqual([bug?.id, others], [id, []]);
        assert.equal(readFileSync(bug?.input ?? '', 'utf8'), 'tiny', 'the path follows the move');
      }
      assert.match((await job.call(2, 'findings 0123456789')).stderr, /has no bug "0123456789"/);
      assert.match((await job.call(69, 'findings absent')).stderr, /absent does not exist/);
      renameSync(job.path('flockstep-out'), job.path('cafe'));
      assert.equal((await job.findings('cafe')).bugs.length, 2, 'a job wins over an id');
      renameSync(job.path('cafe'), job.path('out'));
    },
  );

  await t.test(
    'findings prints a one-line error for a job that is not an exploration or has lost its records',
    async () => {
      await job.call(0, 'run --output plain -- echo ::: 1');
      assert.match(
        (await job.call(2, 'findings plain')).stderr,
        /^flockstep: .*is not an exploration.*\n$/,
      );
      mkdirSync(job.path('out/results'), { recursive: true });
      rmSync(job.path('out/.flockstep'), { recursive: true });
      assert.match(
        (await job.call(69, 'findings out')).stderr,
        /^flockstep: .*\/out\/crashes .*\n$/,
      );
    },
  );
});

const withMain = (body: string): string =>
  `${SOURCE.replace('#ifndef LIBFUZZER', '#if 0')}\n#include <unistd.h>\n${body}\n`;

interface Harness {
  readonly type: string;
  readonly options: readonly string[];
  /**
   * If set, the harness is tested only with FLOCKSTEP_TEST_LONG=1, because the others exercise the
   * same steps.
   */
  readonly isRare?: true;
  readonly compiler?: string;
  readonly source?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

const OVERFLOW = 'heap-buffer-overflow';
const HARNESSES: Readonly<Record<string, Harness>> = {
  'a libFuzzer harness': { type: OVERFLOW, options: [], compiler: `${ASAN},fuzzer -DLIBFUZZER` },
  'an AFL persistent-mode loop': {
    isRare: true,
    type: OVERFLOW,
    options: [],
    source: withMain(`__AFL_FUZZ_INIT();
int main(void) {
  __AFL_INIT();
  unsigned char *data = __AFL_FUZZ_TESTCASE_BUF;
  while (__AFL_LOOP(1000)) LLVMFuzzerTestOneInput(data, __AFL_FUZZ_TESTCASE_LEN);
}`),
  },
  '--extension, when only the sanitizer build distinguishes it from another bug': {
    type: OVERFLOW,
    options: ['--extension', 'png', '--sanitizer-build', './sanitized'],
    compiler: 'afl-clang-fast',
    source: SOURCE.replace('overflow();', '{ overflow(); abort(); }').replace(
      '  FILE *file',
      '  if (!strstr(words[1], ".png")) return 0;\n$&',
    ),
  },
  'a target that reads standard input and signals a crash by its exit code': {
    type: 'exit-3',
    options: ['--stdin'],
    compiler: 'afl-clang-fast',
    source: SOURCE.replace('overflow();', 'exit(3);'),
    environment: { AFL_CRASH_EXITCODE: '3' },
  },
  'a target that leaks memory': {
    type: 'memory-leak',
    options: [],
    source: SOURCE.replace('overflow();', 'for (int n = 0; n < 9; n++) sink = !malloc(9);'),
    environment: { ASAN_OPTIONS: 'detect_leaks=1' },
  },
};

const assertLeakStays = async (job: Campaign, source: string): Promise<void> => {
  const resumed = async (environment = {}, line = 'out'): Promise<ListedBug> => {
    const words = `${EXPLORE} --rerun changed --coverage ./target --hang-timeout 60`;
    await job.call(0, words, EXECUTE, environment);
    return (await job.findings(line)).bugs[0] ?? assert.fail();
  };
  job.compile('target', ASAN, `\n${source}`);
  const { state, command, minimization } = await resumed(
    { LSAN_OPTIONS: 'detect_leaks=0' },
    'out --minimize --max-seconds 600',
  );
  assert.deepEqual([state, minimization?.outcome], ['open', 'complete']);
  assert.match(job.reproduce(command).stderr, /detected memory leaks/);
  job.compile('target', ASAN, source.replace('!malloc(9)', '0'));
  assert.equal((await resumed()).state, 'fixed');
};

for (const [name, harness] of Object.entries(HARNESSES))
  test(
    `findings --minimize preserves the bug with ${name}`,
    { skip: (harness.isRare && skipUnlessLong) || skip },
    async (t) => {
      const { type, options, compiler = ASAN, source, environment } = harness;
      const job = makeCampaign(t);
      job.compile('target', compiler, source);
      if (options.includes('./sanitized'))
        job.compile('sanitized', 'clang -fsanitize=address', source);
      job.seed('seed', [PADDED]);
      await job.call(
        0,
        EXPLORE,
        ['--coverage', './target', '--hang-timeout', '60', ...options, ...EXECUTE],
        environment,
      );
      const [bug] = (await job.findings('out --minimize --max-seconds 600')).bugs;
      assert.deepEqual(
        [bug?.type, bug?.bytes, bug?.minimization],
        [type, 8, { outcome: 'complete', bytesBefore: PADDED.length }],
      );
      assert.equal(
        readFileSync(bug?.input ?? '', 'latin1'),
        '!H000000',
        'afl-tmin writes the zeros',
      );
      assert.match(bug?.input ?? '', options.includes('png') ? /minimized\.png$/ : /minimized$/);
      const { status, stderr } = job.reproduce(bug?.command ?? null);
      if (type === 'exit-3') assert.equal(status, 3);
      else
        assert.match(stderr, type === OVERFLOW ? /heap-buffer-overflow/ : /detected memory leaks/);
      if (type === 'memory-leak')
        await t.test(
          "a leak is marked as fixed only when the code is fixed, not when a later run's environment changes",
          () => assertLeakStays(job, source ?? ''),
        );
    },
  );

/**
 * Creates a campaign whose target logs each execution to `runs`. If WAIT_BYTES is set, the target
 * sleeps when it runs under AFL++ or its input has that size.
 */
const observed = async (t: TestContext, child: string): Promise<Campaign & { source: string }> => {
  const job = makeCampaign(t);
  const note = `FILE *runs = fopen("${job.path('runs')}", "a");
  fprintf(runs, "%s\\n", getenv("__AFL_SHM_ID") ? "afl" : "alone");
  if (getenv("WAIT_BYTES") && (getenv("__AFL_SHM_ID") || size == atoi(getenv("WAIT_BYTES")))) {
    fputs("waits\\n", runs);
    fclose(runs);
    sleep(600);
  }
  fclose(runs);`;
  const source = `#include <unistd.h>\n${SOURCE.replace('  const uint8_t *word = m', `${note}\n$&`)}`;
  job.compile('target', ASAN, source);
  job.seed('seed', [child]);
  await job.call(0, `${EXPLORE} --coverage ./target --hang-timeout 600`, EXECUTE);
  writeFileSync(job.path('runs'), '');
  return { ...job, source };
};

const runsOf = (job: Campaign, kind: string): number =>
  readFileSync(job.path('runs'), 'utf8').split(kind).length - 1;

/** Returns a PATH with the tools needed to diagnose a crash, but without afl-tmin. */
const withoutTmin = (job: Campaign): { PATH: string } => {
  mkdirSync(job.path('bin'));
  for (const name of ['mkfifo', 'llvm-symbolizer'])
    symlinkSync(programPath(name), job.path(`bin/${name}`));
  return { PATH: job.path('bin') };
};

test(
  'findings --minimize handles interruptions, moved files and changed builds',
  { skip },
  async (t) => {
    const job = await observed(t, `!B010101${'-after'.repeat(100)}`);
    const [{ id, input: kept } = assert.fail()] = (await job.findings('out')).bugs;
    const minimized = job.path(`out/bugs/${id}/minimized`);
    const environment = withoutTmin(job);
    const assertTidy = async (): Promise<void> => {
      assert.deepEqual(readdirSync(job.path('tmp')), []);
      await waitUntil(
        () => processesWith(job.path('tmp')).length === 0,
        'the end of all processes',
      );
    };

    await t.test('Ctrl-C during --minimize terminates afl-tmin and the target', async () => {
      const run = job.start('findings out --minimize --max-seconds 600', [], { WAIT_BYTES: '0' });
      await waitUntil(() => runsOf(job, 'waits') > 0, 'afl-tmin');
      process.kill(-(run.child.pid ?? NaN), 'SIGINT');
      const { status, stdout } = await run.ended;
      assert.deepEqual([status, existsSync(minimized)], [75, false]);
      assert.match(stdout, /still 608 bytes, unfinished/);
      await assertTidy();
    });

    await t.test(
      'Ctrl-C during --minimize saves the smallest input so far, even without afl-tmin',
      async () => {
        writeFileSync(job.path('runs'), '');
        const line = 'findings out --minimize --max-seconds 600';
        // The minimizer tries the whole input, its last 96 bytes, its first 512 bytes, and then the
        // last 256 of those 512.
        const run = job.start(line, [], { ...environment, WAIT_BYTES: '256' });
        await waitUntil(() => runsOf(job, 'waits') > 0, 'a slow run');
        run.child.kill('SIGINT');
        const { status, stdout, stderr } = await run.ended;
        assert.equal(status, 75);
        assert.match(stderr, /^flockstep: warning: afl-tmin is not found in PATH.*\n$/);
        assert.match(stdout, /from 608 to 512 bytes, unfinished/);
        await assertTidy();
      },
    );

    await t.test('--minimize stops at --max-seconds', async () => {
      const line = 'findings out --minimize --max-seconds 1';
      const { stdout } = await job.call(0, line, [], { WAIT_BYTES: '512' });
      assert.match(stdout, /still 512 bytes, unfinished/);
      await assertTidy();
    });

    await t.test(
      '--minimize replaces a minimized file that triggers a different bug, without writing through a hard link',
      async () => {
        writeFileSync(job.path('other'), '!A');
        rmSync(minimized);
        linkSync(job.path('other'), minimized);
        writeFileSync(job.path('runs'), '');
        await job.call(0, `findings out ${id} --minimize --max-seconds 600`);
        assert.match(readFileSync(minimized, 'latin1'), /^!B[01]{6}$/);
        assert.equal(readFileSync(job.path('other'), 'latin1'), '!A');
        assert.ok(runsOf(job, 'alone') < 100, 'afl-tmin has done most of the work');
      },
    );

    await t.test(
      'findings lists the minimized input only if it is smaller than the original',
      async () => {
        assert.equal((await job.findings('out')).bugs[0]?.input, minimized);
        writeFileSync(minimized, readFileSync(kept));
        assert.equal((await job.findings('out')).bugs[0]?.input, kept);
        rmSync(minimized);
      },
    );

    await t.test(
      '--minimize and the printed reproduction command still work after the project is moved',
      async () => {
        mkdirSync(job.path('new'));
        for (const name of ['out', 'target']) renameSync(job.path(name), job.path(`new/${name}`));
        const [bug] = (await job.findings('new/out --minimize --max-seconds 600')).bugs;
        assert.equal(bug?.bytes, 8);
        assert.match(job.reproduce(bug.command).stderr, /AddressSanitizer: ABRT/);
        renameSync(job.path('new/out'), job.path('out'));
        const advice = /target does not exist.* has moved, resume the job/;
        assert.match((await job.call(0, `findings out ${id}`)).stderr, advice);
        assert.match((await job.call(69, 'findings out --minimize')).stderr, advice);
        renameSync(job.path('new/target'), job.path('target'));
        rmSync(minimized);
      },
    );

    await t.test(
      "findings falls back to the stored input if the bug's copy of it was deleted",
      async () => {
        rmSync(kept);
        const [{ input, command } = assert.fail()] = (await job.findings('out')).bugs;
        assert.match(job.reproduce(command).stderr, /AddressSanitizer: ABRT/);
        renameSync(input, job.path('aside'));
        const { stdout } = await job.call(1, 'findings out --minimize');
        assert.match(stdout, /not minimized: its input is missing/);
        renameSync(job.path('aside'), input);
      },
    );

    await t.test(
      '--minimize stores nothing if the build is missing or no longer reproduces the bug',
      async () => {
        const line = `findings out ${id} --minimize`;
        job.compile('target', ASAN, job.source.replace("== 'B'", "== 'b'"));
        assert.match(
          (await job.call(1, line)).stdout,
          /^\w+ +not minimized: .*no longer crashes.*\n$/,
        );
        job.compile('target', ASAN, job.source.replace("== 'A'", "== 'B'"));
        const other = `now causes a different crash: SIGABRT in check \\(five-bugs.c:${lineOf('A', job.source)}\\)`;
        assert.match((await job.call(1, line)).stdout, new RegExp(other));
        rmSync(job.path('target'));
        assert.match((await job.call(69, line)).stderr, /^flockstep: .*target does not exist.*\n$/);
        assert.ok(!existsSync(minimized));
        await job.call(0, `findings out ${id}`);
      },
    );
  },
);
