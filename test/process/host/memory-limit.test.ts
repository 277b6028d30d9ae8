/** `--memory-limit` with real programs: the coverage build, its fuzzers, and the executor. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { parse, type Parsed } from '../../../src/library/options/parse.ts';
import { withExploration } from '../../../src/frontends/run/explore.ts';
import { settingsOf } from '../../../src/library/options/settings.ts';
import { bugsOf } from '../../../src/jobs/reader/exploration/bugs.ts';
import { openJob } from '../../../src/jobs/reader/open.ts';
import type { MeasuredFile } from '../../../src/base/ports/children.ts';
import { groupingKeyOf } from '../../../src/runner/findings/bugs.ts';
import type { CrashDiagnosis } from '../../../src/base/ports/exploration.ts';
import type { CoverageBuild } from '../../../src/runner/findings/options.ts';
import { placementOf } from '../../../src/jobs/site/launcher.ts';
import { Workspace } from '../../../src/host/fuzzing/coverage/workspace.ts';
import { killMarked } from '../../../src/host/process/process-group.ts';
import { processState } from '../../../src/host/process/process-table.ts';
import { reproducingCommand } from '../../../src/host/fuzzing/crashes/invocation.ts';
import { command } from '../../support/command.ts';
import { makeFixture } from '../cli-helpers.ts';
import { missingPrograms, repository, scratchDirectory } from '../targets/support.ts';
import { examine } from '../../support/crash-examination.ts';

const skip = missingPrograms({ 'afl-clang-fast': 'afl++', 'afl-showmap': 'afl++', clang: 'clang' });
const LIMIT_BYTES = 100 * 2 ** 20;
const OPTIONS = {
  plain: [],
  persistent: ['-DPERSISTENT'],
  asan: ['-fsanitize=address'],
  fuzzed: ['-DFUZZED'],
};

const programs = mkdtempSync(join(tmpdir(), 'flockstep-hungry-'));
after(() => rmSync(programs, { recursive: true, force: true }));
const compiled = new Set<string>();

const program = (kind: keyof typeof OPTIONS): string => {
  const path = join(programs, kind);
  const source = join(repository, 'test/process/targets/hungry.c');
  const env = { ...process.env, AFL_QUIET: '1' };
  if (!compiled.has(kind))
    execFileSync('afl-clang-fast', ['-g', '-O0', ...OPTIONS[kind], '-o', path, source], { env });
  compiled.add(kind);
  return path;
};

const buildOf = (kind: keyof typeof OPTIONS, hangMs = 20_000): CoverageBuild => ({
  argv: [program(kind), '@@'],
  digest: '0'.repeat(64),
  hangMs,
  memoryBytes: LIMIT_BYTES,
});

const fateOf = ({ finding, examination }: MeasuredFile): string =>
  typeof examination === 'object' ? examination.type : (finding?.kind ?? 'fine');

const measure = async (t: TestContext, coverage: CoverageBuild, texts: readonly string[]) => {
  const directory = scratchDirectory(t);
  const mark = `memory-limit-${process.pid}`;
  const workspace = new Workspace(`${directory}/workspace`, { coverage, bytesMax: 2 ** 22, mark });
  const sources = texts.map((text, number) => {
    writeFileSync(`${directory}/${number}`, text);
    return { name: `${number}`, path: `${directory}/${number}`, role: 'outside' as const };
  });
  try {
    const batch = await workspace.measure(sources, () => false);
    assert.ok('files' in batch, JSON.stringify(batch));
    return batch.files;
  } finally {
    await workspace.stop();
    killMarked(mark);
  }
};

test(
  'only inputs that exceed --memory-limit are classified as out of memory',
  { skip },
  async (t) => {
    const fates = {
      x: 'fine',
      T: 'out-of-memory',
      y: 'fine',
      'Reserves addresses': 'fine',
      'Children share its pages': 'fine',
      'Five processes are above it together': 'out-of-memory',
      ['T'.repeat(2 ** 20 + 1)]: 'out-of-memory',
    };
    const files = await measure(t, buildOf('plain'), [...Object.keys(fates), 'Kills itself']);
    assert.deepEqual(files.slice(0, -1).map(fateOf), Object.values(fates));
    assert.equal(files.at(-1)?.finding?.signal, 'SIGKILL');
    assert.notEqual(fateOf(files.at(-1) as MeasuredFile), 'out-of-memory');
  },
);

test(
  'address space reserved by ASan does not count towards --memory-limit',
  { skip },
  async (t) => {
    const files = await measure(t, buildOf('asan'), ['Reserves', 'T']);
    assert.deepEqual(files.map(fateOf), ['fine', 'out-of-memory']);
  },
);

test(
  'an input whose memory use is still growing at the timeout is classified as out of memory, not as a hang',
  { skip },
  async (t) => {
    const files = await measure(t, buildOf('plain', 1_000), ['Grows slowly', 'Holds a little']);
    assert.deepEqual(files.map(fateOf), ['out-of-memory', 'hang']);
  },
);

test(
  'memory that accumulates in a persistent-mode loop is not blamed on any input',
  { skip },
  async (t) => {
    const files = await measure(t, buildOf('persistent'), ['P1', 'P2', 'P3', 'P4', 'T', 'x']);
    assert.deepEqual(files.map(fateOf), ['fine', 'fine', 'fine', 'fine', 'out-of-memory', 'fine']);
  },
);

test(
  'an input that is killed in a batch but succeeds on its own is not a finding',
  { skip },
  async (t) => {
    const files = await measure(t, buildOf('plain'), [`O${scratchDirectory(t)}/mark`]);
    assert.deepEqual(files.map(fateOf), ['fine']);
  },
);

const inputOf = (t: TestContext, text: string): string => {
  const path = `${scratchDirectory(t)}/input`;
  writeFileSync(path, text);
  return path;
};

for (const kind of ['plain', 'asan'] as const) {
  const lacks = skip || (kind === 'plain' && missingPrograms({ gdb: 'gdb' }));
  test(
    `out-of-memory errors at two different allocation sites are reported as two bugs (${kind} build)`,
    { skip: lacks },
    async (t) => {
      const files = await measure(t, buildOf(kind), ['Table', 'List']);
      const [table, list] = files.map(({ examination }) => examination as CrashDiagnosis);
      assert.deepEqual(
        [table, list].map((each) => groupingKeyOf(each as CrashDiagnosis)),
        ['grow_table', 'grow_list'].map((name) => `["out-of-memory","${name}","run","main"]`),
      );
      const report = readFileSync(table?.report?.path ?? '', 'utf8');
      assert.match(report, /^out of memory: the program took more than 100 MiB .*\n +#0 /);
    },
  );

  test(
    `the command to reproduce an out-of-memory finding enforces the memory limit (${kind} build)`,
    { skip },
    (t) => {
      const repeat = (text: string) => {
        const input = inputOf(t, text);
        const line = reproducingCommand(buildOf(kind), input, false, 'out-of-memory');
        const env = { ...process.env, TMPDIR: dirname(input) };
        return spawnSync('sh', ['-c', `ulimit -c 0; ${line}`], { encoding: 'utf8', env });
      };
      const { status, stderr } = repeat(kind === 'plain' ? 'Five processes' : 'Table');
      assert.notEqual(status, 0);
      assert.match(stderr, /^out of memory: the program took more than 100 MiB/);
      if (kind === 'asan') assert.match(stderr, /#\d+ 0x/);
      assert.equal(repeat('Reserves').status, 0);
    },
  );
}

test('an out-of-memory input is rerun if ASan reports an empty stack', { skip }, async (t) => {
  const directory = scratchDirectory(t);
  const empty = '==1==ERROR: AddressSanitizer: ABRT on unknown address\\n    <empty stack>\\n';
  // The script contains `__asan_init`, so flockstep treats it as an ASan build.
  const script = `#!/bin/sh
    mkdir ${directory}/tried 2>/dev/null || exec ${program('asan')} "$1" # __asan_init
    printf '${empty}' >&2; exec ${program('plain')} "$1"`;
  writeFileSync(`${directory}/app`, script, { mode: 0o755 });
  const build = { ...buildOf('asan'), argv: [`${directory}/app`, '@@'] };
  const diagnosis = await examine(build, inputOf(t, 'List'), scratchDirectory(t));
  assert.equal(
    groupingKeyOf(diagnosis as CrashDiagnosis),
    '["out-of-memory","grow_list","run","main"]',
  );
});

test(
  'a crash is not classified as out of memory if only the sanitizer build exceeds the memory limit',
  { skip },
  async (t) => {
    const build = { ...buildOf('plain'), sanitizerArgv: [program('asan'), '@@'] };
    const diagnosis = await examine(build, inputOf(t, 'Quarantined blocks'), scratchDirectory(t));
    assert.equal((diagnosis as CrashDiagnosis).type, 'SIGABRT');
  },
);

/** Creates a job directory with the given seeds and an `./executor` that runs `script`. */
const prepare = (t: TestContext, seeds: readonly string[], script: string) => {
  const fixture = makeFixture(t, 0);
  const path = (name: string): string => join(fixture.path, name);
  for (const seed of seeds) writeFileSync(path(`in/${seed}`), seed);
  writeFileSync(path('executor'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  mkdirSync(path('tmp'));
  const ask = (line: string) =>
    command(line.split(' '), {
      cwd: fixture.path,
      environment: { TMPDIR: path('tmp'), AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES: '1' },
    });
  const call = async (status: number, line: string) => {
    const ended = await ask(line);
    assert.equal(ended.status, status, ended.stderr);
    return ended;
  };
  const rows = async (line: string): Promise<Record<string, string>[]> =>
    (await call(0, `${line} --jsonl`)).stdout
      .split('\n')
      .flatMap((row) => (row === '' ? [] : [JSON.parse(row) as Record<string, string>]));
  const bugs = async (): Promise<string[]> =>
    (await bugsOf(await openJob(path('out/.flockstep'), 'test'))).bugs.map(
      ({ type, count }) => `${type} ${count}`,
    );
  return { ...fixture, path, call, rows, bugs };
};

const EXPLORE = 'explore --input in --output out --workers 1';
const HOST = { directory: '/there', processors: 8, randomRun: 'abcd' };
const EXECUTOR = '-- ./executor {} {out}';

test(
  'an executor that exceeds --memory-limit is killed along with its descendants',
  { skip },
  async (t) => {
    // The memory is allocated by a process in another session (T) or by an orphaned process (L).
    const script = `
    cat "$1" >>marks; echo >>marks
    case $(cat "$1") in
      T) printf child >"$2/child"; setsid ${program('plain')} "$1" & echo $! >>pids; wait ;;
      L) (${program('plain')} "$1" & echo $! >>pids); sleep 60 ;;
    esac`;
    const job = prepare(t, ['T', 'L'], script);
    const line = `${EXPLORE} --memory-limit 100M --max-attempts 3 ${EXECUTOR}`;
    const { stderr } = await job.call(0, line);
    assert.equal(stderr.match(/an executor exceeded --memory-limit/g)?.length, 1, stderr);
    assert.deepEqual(job.executions().toSorted(), ['L', 'T', 'child']);
    const pids = readFileSync(job.path('pids'), 'utf8').trim().split('\n').map(Number);
    assert.deepEqual(
      pids.map((pid) => processState(pid)?.isAlive === true),
      [false, false],
    );
    const ended = (await job.rows('results out')).filter(({ reason }) => reason !== '');
    assert.deepEqual(
      ended.map(({ input, status, reason }) => `${input} ${status}: ${reason}`).toSorted(),
      ['L', 'T'].map((name) => `${name} done: exceeded its memory (--memory-limit)`),
    );
    const { stdout } = await job.call(0, 'logs --output out T');
    assert.match(stdout, /^--- ran out of memory after /m);
    assert.deepEqual(await job.bugs(), ['out-of-memory 2']);
  },
);

test(
  'the default memory limit applies only to the coverage build, and changing --memory-limit does not make it count as a different build',
  { skip },
  async () => {
    const limitsOf = async (...flags: string[]) => {
      const words = [...EXPLORE.split(' '), '--coverage', program('plain'), ...flags];
      const { parsed } = parse([...words, '--', 'x', '{out}'], {}) as { parsed: Parsed };
      const settings = settingsOf(parsed, placementOf({}), HOST);
      const { coverage, executorMemoryBytes } =
        (await withExploration(settings, parsed)).master.explore ?? {};
      return { digest: coverage?.digest, limits: [coverage?.memoryBytes, executorMemoryBytes] };
    };
    const { digest, limits } = await limitsOf();
    assert.deepEqual(limits, [2 ** 31, undefined]);
    const given = await limitsOf('--memory-limit', '100M');
    assert.deepEqual(given, { digest, limits: [LIMIT_BYTES, LIMIT_BYTES] });
    const none = await limitsOf('--memory-limit', 'none');
    assert.deepEqual(none, { digest, limits: [undefined, undefined] });
    for (const wrong of ['2048', '0', 'lots'])
      await assert.rejects(limitsOf('--memory-limit', wrong), /a size from 16M to 1T/);
  },
);

test('--memory-limit also applies to targets run by afl-fuzz', { skip }, async (t) => {
  const job = prepare(t, ['x'], '');
  // The build's initial trial run also exceeds the memory limit. Unless the limit applies there
  // too, it waits for this hang timeout.
  const flags = `--coverage ${program('fuzzed')} --hang-timeout 3600 --memory-limit 100M`;
  await job.call(
    77,
    `${EXPLORE} ${flags} --fuzzers 1 --fuzzer-options=-s1 --stop-on-finding ${EXECUTOR}`,
  );
  assert.match((await job.bugs()).join(), /^out-of-memory \d+$/);
  const saved = readdirSync(job.path('out/afl'), { recursive: true, encoding: 'utf8' });
  assert.ok(
    saved.some((name) => /crashes\/id.*,sig:09,/.test(name)),
    saved.join(' '),
  );
});
