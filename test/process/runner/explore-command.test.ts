/**
 * Tests `explore` through the CLI: engines, `afl-showmap`, findings, statistics and stop
 * conditions.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { contentDigest } from '../../../src/base/records/content.ts';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { openBrowser, openReport } from '../../support/browser.ts';
import { golden, maskRun } from '../../support/golden.ts';
import { processesWith, signalEach } from '../../support/processes.ts';
import { parsePrometheus, valueOf } from '../../support/prometheus.ts';
import { command as inProcess } from '../../support/command.ts';
import {
  askUntil,
  flockstep,
  makeFixture,
  reportIn,
  waitUntil,
  type Ended,
} from '../cli-helpers.ts';
import { missingPrograms, programPath, repository } from '../targets/support.ts';

const skip = missingPrograms({ 'afl-clang-fast': 'afl++', 'afl-showmap': 'afl++', clang: 'clang' });

/**
 * Creates a directory with the seed file `seed`, a private TMPDIR, and an `./executor` that runs
 * `script`.
 */
const prepare = (t: TestContext, script: string) => {
  const fixture = makeFixture(t, 0);
  const path = (name: string): string => join(fixture.path, name);
  writeFileSync(path('in/seed'), 'seed');
  writeFileSync(path('executor'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  mkdirSync(path('tmp'));
  const where = { cwd: fixture.path, environment: { TMPDIR: path('tmp') } };
  const start = (line: string, ...more: string[]) =>
    flockstep(t, [...line.split(' '), ...more], where);
  const ask = (line: string, ...more: string[]): Promise<Ended> =>
    inProcess([...line.split(' '), ...more], where);
  const call = async (status: number, line: string, ...more: string[]): Promise<Ended> => {
    const ended = await ask(line, ...more);
    assert.equal(ended.status, status, ended.stderr);
    return ended;
  };
  const contents = (folder: string): string[] =>
    readdirSync(path(folder))
      .map((name) => readFileSync(path(`${folder}/${name}`), 'latin1'))
      .toSorted();
  const build = (...options: string[]): void => {
    const source = join(repository, 'test/process/targets/faulty.c');
    const env = { ...process.env, AFL_QUIET: '1' };
    execFileSync('afl-clang-fast', [...options, '-o', path('faulty'), source], { env });
  };
  return { ...fixture, path, start, ask, call, contents, build };
};

const EXPLORE = 'explore --input in --output out --workers 1';

/** An executor stub that uses the SYMCC_* variables as a real SymCC build does. */
const SYMCC = `
text=$(cat "\${SYMCC_INPUT_FILE:--}")
echo "$text $# \${SYMCC_AFL_COVERAGE_MAP:+pruned}" >>marks
[ "$text" = seed ] || exit 1
n=0; for child in x Lxxxx Lxxxxx Lxxxxxxxx A Ax S H E ''; do
  printf "$child" >"$SYMCC_OUTPUT_DIR/00000$n"; n=$((n + 1))
done`;

test(
  'with a SymCC target, afl-showmap evaluates the children and findings are stored separately',
  { skip },
  async (t) => {
    const job = prepare(t, SYMCC);
    job.build('-O0');
    const line = `${EXPLORE} --coverage ./faulty --hang-timeout 2 --reserve 0 --prune --metrics m`;
    const { stderr } = await job.call(0, `${line} -- ./executor -v {}`);
    golden(
      t,
      maskRun(stderr.slice(stderr.indexOf('flockstep: all')))
        .replaceAll(/edges +\d+/g, 'edges')
        // The bug's title depends on whether gdb is allowed to trace processes on this host.
        .replace(/newest .*/, 'newest <title>'),
    );
    // Five and six loop iterations fall into the same hit count bucket, which `afl-showmap` reveals
    // only with -r.
    const kept = ['E', 'Lxxxx', 'Lxxxxxxxx', 'seed'];
    assert.deepEqual(job.contents('out/corpus'), kept);
    assert.deepEqual(
      job.executions().toSorted(),
      kept.map((text) => `${text} 2 pruned`),
    );
    assert.match(job.executions().at(-1) ?? '', /^Lxxxxxxxx/, 'a new count runs after new edges');
    assert.deepEqual([job.contents('out/crashes'), job.contents('out/hangs')], [['A', 'S'], ['H']]);
    const stored = readdirSync(job.path('out/files'), { recursive: true, withFileTypes: true });
    // If gdb is allowed to trace processes, each of the two crashes also has a stored report.
    const reports = existsSync(job.path('out/bugs')) ? readdirSync(job.path('out/bugs')).length : 0;
    assert.equal(
      stored.filter((entry) => entry.isFile()).length,
      7 + reports,
      'no discarded child is stored',
    );
    assert.deepEqual(readdirSync(job.path('tmp')), []);

    const rows = (await job.call(0, 'results out --findings --jsonl')).stdout.trim().split('\n');
    const findings = rows.map((row) => JSON.parse(row) as Record<string, string>);
    const seed = contentDigest(Buffer.from('seed'));
    assert.deepEqual(
      findings.map(({ kind, signal, parent, path = '' }) => [
        kind,
        signal,
        parent,
        readFileSync(path, 'utf8'),
      ]),
      [
        ['crash', 'SIGABRT', seed, 'A'],
        ['crash', 'SIGSEGV', seed, 'S'],
        ['hang', null, seed, 'H'],
      ],
    );
    const samples = parsePrometheus(readFileSync(job.path('m'), 'utf8'));
    assert.equal(valueOf(samples, 'flockstep_children', { verdict: 'discarded' }), 4);
    assert.equal(valueOf(samples, 'flockstep_findings', { kind: 'crash' }), 2);
    assert.equal(valueOf(samples, 'flockstep_bugs', { state: 'open' }), 2);
    await job.call(0, 'verify out');
    const [epoch = ''] = readdirSync(job.path('out/.flockstep/epochs'));
    await job.call(0, `inspect out/.flockstep/epochs/${epoch}/coverage/0/3.json`);

    if (missingPrograms({ chromium: 'chromium' }) === false) {
      await job.call(0, 'report out');
      const browser = await openBrowser(programPath('chromium'));
      t.after(() => browser.close());
      const page = await browser.newPage();
      await openReport(page, job.path('report.html'));
      assert.match(await page.innerText('#coverage'), /3 findings\. Children: 3 kept, 4 discarded/);
      assert.equal(await page.locator('main > section').first().getAttribute('id'), 'bugs');
      assert.equal(await page.locator('#bugs article').count(), 3);
      assert.equal(await page.locator('#coverage canvas').count(), 1);
    }

    job.build('-O1', '-DFIXED');
    const again = await job.call(1, `${line} --json -- ./executor -v {}`);
    assert.match(again.stderr, /measuring the corpus again\n[^]*with this build: 1 of 3\n/);
    const { campaign, attempts, earlier } = reportIn(again);
    assert.deepEqual([attempts, earlier, campaign?.kept], [1, undefined, 4]);
    assert.equal(job.executions().at(-1), 'A 2 pruned', 'the input of the fixed crash is explored');
    assert.deepEqual(
      [campaign?.crashes, campaign?.hangs],
      [1, 1],
      'only open findings count, and each once',
    );
    assert.ok((campaign?.edges ?? 0) > 3, 'the corpus was measured again');
    const { stdout } = await job.call(0, 'results out --findings --columns signal,fixed');
    assert.match(stdout, /^SIGABRT\t\d.*\nSIGSEGV\t-\n-\t-\n$/);
    job.build('-O2', '-DFIXED');
    const third = reportIn(await job.call(1, `${line} --json -- ./executor -v {}`));
    assert.deepEqual([third.attempts, third.campaign?.kept], [0, 4], 'it joins the corpus once');
  },
);

test(
  '--stop-on-finding with --stdin exits with status 77 on a finding, and rerunning resumes the job',
  { skip },
  async (t) => {
    const job = prepare(t, SYMCC.replace(' H ', ' '));
    job.build('-O0');
    const line = `${EXPLORE} --masters 2 --coverage ./faulty --hang-timeout 60 --stdin --stop-on-finding --json -- ./executor`;
    const stopped = reportIn(await job.call(77, line));
    assert.deepEqual([stopped.error?.code, stopped.campaign?.crashes], ['E_FINDING', 2]);
    assert.equal(reportIn(await job.call(0, line.replace(' --masters 2', ''))).remaining, 0);
    assert.deepEqual(job.executions().slice(0, 1), ['seed 0 ']);
    assert.ok(job.executions().includes('E 0 '));
  },
);

test(
  'processes left running by the coverage build are killed when the job ends',
  { skip },
  async (t) => {
    const job = prepare(
      t,
      'printf F >"$2/c"; [ "$(cat "$1")" = seed ] || cat /proc/*/comm >marks || :',
    );
    t.after(() => signalEach(processesWith(job.path('faulty')), 'SIGKILL'));
    job.build('-O0', '-DODD');
    await job.call(
      0,
      `${EXPLORE} --coverage ${job.path('faulty')} --hang-timeout 60 -- ./executor {} {out}`,
    );
    assert.ok(job.executions().includes('faulty'), 'the child has left a process');
    await waitUntil(() => processesWith(job.path('faulty')).length === 0, 'the process ends');
  },
);

const SLOW = `
echo "$(cat "$1")" >>marks
case $(cat "$1") in
seed) printf child >"$2/c"; exec sleep 60;;
child) kill -SEGV $$;;
esac`;

test('children from an execution that times out are still explored', async (t) => {
  const job = prepare(t, SLOW);
  await job.call(0, `${EXPLORE} --timeout 2 -- ./executor {} {out}`);
  assert.deepEqual(job.executions(), ['seed', 'child']);
  // Without a coverage build, a crash of the executor is the finding.
  assert.deepEqual(job.contents('out/crashes'), ['child']);
});

test(
  'inputs that the executor has already generated are kept when a second signal to the master kills it @gate',
  { skip },
  async (t) => {
    const job = prepare(t, 'printf E >"$2/c"; echo began >>marks; exec sleep 600');
    job.build('-O0');
    const options = '--coverage ./faulty --hang-timeout 60 --shutdown-grace 3600 --json';
    const run = job.start(`${EXPLORE} ${options} -- ./executor {} {out}`);
    await waitUntil(() => job.executions().length > 0, 'the execution');
    run.child.kill('SIGINT');
    run.child.kill('SIGHUP');
    assert.equal(reportIn(await run.ended).remaining, 2);
    assert.deepEqual(job.contents('out/corpus'), ['E', 'seed']);
  },
);

test(
  'an input that crashes only the executor is reported but is not a finding',
  { skip },
  async (t) => {
    const job = prepare(
      t,
      'ulimit -c 0; printf E >"$2/c"; grep -q E "$1" || kill -SEGV $$; exit 134',
    );
    job.build('-O0');
    // The coverage build crashes on this seed too.
    writeFileSync(job.path('in/crashing'), 'A');
    const line = `${EXPLORE} --coverage ./faulty --hang-timeout 60 --accept-exit any`;
    const { stderr } = await job.call(0, `${line} -- ./executor {} {out}`);
    assert.match(stderr, /executor crashed on \S*seed \(SIGSEGV\)[^]*crashed on 2 inputs/);
    assert.deepEqual(job.contents('out/crashes'), ['A']);
  },
);

test("SYMCC_NO_SYMBOLIC_INPUT is removed from SymCC's environment with a warning", async (t) => {
  const job = prepare(t, '[ -n "$SYMCC_NO_SYMBOLIC_INPUT" ] || printf c >"$SYMCC_OUTPUT_DIR/0"');
  const where = { cwd: job.path('.'), environment: { SYMCC_NO_SYMBOLIC_INPUT: 'yes' } };
  const { stderr } = await inProcess(`${EXPLORE} -- ./executor {}`.split(' '), where);
  assert.match(stderr, /SYMCC_NO_SYMBOLIC_INPUT is ignored/);
  assert.deepEqual(job.contents('out/corpus'), ['c', 'seed']);
});

/**
 * Each execution writes three children that cover only known edges. Two of them have a new
 * signature (combination of edges).
 */
const NEW_SIGNATURES = `seq 40 >"$2/.features"
for name in a b; do echo $$ $name >"$2/$name"; shuf -n 20 -i 1-40 >"$2/$name.features"; done
cp "$2/a.features" "$2/c.features"; echo $$ >"$2/c"`;

test('--reserve limits the queue of generated inputs that only combine known edges in a new way', async (t) => {
  const job = prepare(t, `echo >>marks; ${NEW_SIGNATURES}`);
  const line = `${EXPLORE} --reserve 4 --json -- ./executor {} {out}`;
  const run = job.start(line);
  await waitUntil(() => job.executions().length >= 20, 'more executions than the reserve');
  run.child.kill('SIGTERM');
  const { remaining } = reportIn(await run.ended);
  // The bound is five: up to three items may already be pending when an execution's two new
  // children are accepted.
  assert.ok(remaining > 0 && remaining <= 5, `${remaining} wait`);
});

test('status combines the exploration statistics of all masters, and --plateau leaves the job resumable', async (t) => {
  // The children add no coverage, so they are kept only while fewer than --reserve items are
  // queued. The default is large enough that the queue does not run dry while each master has an
  // outdated count of the other's items.
  const job = prepare(t, `sleep 0.3; ${NEW_SIGNATURES}`);
  const master = 'master --create --size 2 --engine command --input in --output out --workers 1';
  const masters = [0, 1].map((rank) =>
    job.start(`${master} --rank ${rank} --plateau 4 --json -- ./executor {} {out}`),
  );
  const status = async (): Promise<Partial<Status>> =>
    JSON.parse((await job.ask('status out --json')).stdout || '{}') as Status;
  const { campaign } = await askUntil(status, (each) => (each.campaign?.kept ?? 0) > 0);
  assert.equal(campaign?.edges, 40);
  const ends = await Promise.all(masters.map(({ ended }) => ended));
  assert.deepEqual(
    ends.map((ended) => ended.status),
    [75, 75],
  );
  const report = reportIn(ends[0] as Ended);
  golden(t, report.error?.message);
  assert.ok(report.remaining > 0, `${report.remaining} wait`);
  const last = await status();
  assert.equal(last.state, 'resumable');
  const { kept = 0, discarded = 0, secondsSinceNewEdge = 0 } = last.campaign ?? {};
  assert.equal(kept + discarded, 3 * report.attempts, 'every child is counted');
  assert.ok(secondsSinceNewEdge >= 4);
  const { stderr } = await job.call(0, `${EXPLORE} --dry-run -- ./executor {} {out}`);
  assert.ok(stderr.includes(`, ${report.remaining} would run`), stderr);
});

/** Each of the first two executions finds two bugs, and one bug is common to both. */
const CRASHING = `
crash() { echo "$1 $$" >"$out/$1"; printf '%s\\n!crash %s\\n' $$ "$1" >"$out/$1.features"; }
out=$2; crash SIGSEGV
case $(cat "$1") in seed) crash SIGABRT;; second) crash SIGBUS;; third) crash SIGFPE;; esac`;

test('each bug is announced only once across all masters and runs', async (t) => {
  const job = prepare(t, CRASHING);
  writeFileSync(job.path('in/second'), 'second');
  const hook =
    'echo "$FLOCKSTEP_EVENT,$FLOCKSTEP_EXIT,$FLOCKSTEP_BUGS,$FLOCKSTEP_BUG_TITLE" >>told; cat >>texts';
  const explore = async (options: string): Promise<{ printed: string; reported: string[] }> => {
    const words = ['--notify', hook, '--', './executor', '{}', '{out}'];
    const { stderr } = await job.call(0, `${EXPLORE} ${options}`, ...words);
    const reported = readFileSync(job.path('told'), 'utf8').trimEnd().split('\n');
    rmSync(job.path('told'));
    return { printed: stderr, reported };
  };
  const announced = (text: string): number =>
    [...text.matchAll(/flockstep: (?:(\d+) )?new bug/g)].reduce(
      (sum, [, count = 1]) => sum + Number(count),
      0,
    );
  const first = await explore('--masters 2 --notify-bugs');
  assert.equal(announced(first.printed), 3, first.printed);
  assert.equal(announced(readFileSync(job.path('texts'), 'utf8')), 3);
  assert.match(first.reported.join(' '), /^(bug,,[23],SIG\w+ )+done,0,3,SIG\w+$/);

  writeFileSync(job.path('in/third'), 'third');
  const second = await explore('--notify-bugs');
  assert.deepEqual(second.reported, ['bug,,4,SIGFPE', 'done,0,4,SIGFPE']);
  assert.equal(announced(second.printed), 1, second.printed);
  const found = /^  found  4 bugs, 6 crashes, 0 hangs\n  newest SIGFPE$/m;
  assert.match((await job.call(0, 'status out')).stdout, found);
  const { stderr } = await job.call(0, 'wait out');
  assert.match(stderr, found);
  assert.match(stderr, /^findings: +flockstep findings out$/m);

  await job.call(0, 'report out');
  const page = readFileSync(job.path('report.html'), 'utf8');
  assert.match(page, /<h1>Finished: 4 bugs; all 3 items done</);
  assert.ok(page.includes('<h3>SIGBUS</h3>'));
});

test('an executor writes its children to a host-local temporary directory', async (t) => {
  const job = prepare(t, 'realpath "$2" >>marks');
  await job.call(0, `${EXPLORE} -- ./executor {} {out}`);
  const [out = ''] = job.executions();
  assert.ok(out.startsWith(job.path('tmp/')), out);
});

test('without --notify-bugs, the command of --notify runs only at the end', async (t) => {
  const job = prepare(t, CRASHING);
  const hook = 'echo "$FLOCKSTEP_EVENT $FLOCKSTEP_BUGS" >>marks';
  await job.call(0, EXPLORE, '--notify', hook, '--', './executor', '{}', '{out}');
  assert.deepEqual(job.executions(), ['done 2']);
});

test('after Ctrl-C, explore prints how to kill the running commands immediately', async (t) => {
  const job = prepare(t, 'echo began >>marks; exec sleep 600');
  const run = job.start(`${EXPLORE} -- ./executor {} {out}`);
  await waitUntil(() => job.executions().length > 0, 'the execution');
  run.child.kill('SIGINT');
  await waitUntil(() => run.words().includes('a second Ctrl-C'), 'the hint');
  run.child.kill('SIGINT');
  const { status, stderr } = await run.ended;
  assert.equal(status, 75, stderr);
  assert.equal(stderr.split('Ctrl-C').length, 2, stderr);
});

test('verify checks the coverage log, and the files that it names', async (t) => {
  const job = prepare(t, 'echo 1 >"$2/.features"; echo child >"$2/c"; echo 2 >"$2/c.features"');
  await job.call(0, `${EXPLORE} -- ./executor {} {out}`);
  await job.call(0, 'status out');
  assert.match(
    (await job.call(0, 'verify out')).stdout,
    / 2 items, [2-9] coverage records, 2 results/,
  );
  const child = contentDigest(Buffer.from('child\n'));
  rmSync(job.path(`out/files/${child.slice(0, 2)}/${child}`));
  assert.match((await job.call(1, 'verify out')).stdout, new RegExp(`${child}: is missing`));
  const [epoch = ''] = readdirSync(job.path('out/.flockstep/epochs'));
  const entry = job.path(`out/.flockstep/epochs/${epoch}/coverage/0/2.json`);
  writeFileSync(entry, readFileSync(entry, 'utf8').replace('"kept":1', '"kept":2'));
  assert.match((await job.call(1, 'verify out')).stdout, /coverage\/0\/2\.json: .*checksum/);
});

test('explore warns about a missing --coverage, and suggests --stdin if the executor generates no children', async (t) => {
  const job = prepare(
    t,
    '[ -z "$SYMCC_INPUT_FILE" ] || exit 1; printf "$(head -c 5)x" | head -c 6 >"$SYMCC_OUTPUT_DIR/0"',
  );
  const { stderr } = await job.call(0, `${EXPLORE} -- ./executor`);
  assert.match(stderr, /warning: without --coverage[^]*pass --stdin[^]*--rerun all/);
  await job.call(0, `${EXPLORE} --stdin --rerun all -- ./executor`);
  assert.deepEqual(job.contents('out/corpus'), ['seed', 'seedx', 'seedxx']);
  const { stdout } = await job.call(0, 'results out --columns input');
  const refusals = [await job.call(2, 'logs out 0'), await job.call(2, 'cancel out 0')];
  for (const text of ['seedx', 'seedxx']) {
    const name = `${contentDigest(Buffer.from(text)).slice(0, 12)}/0`;
    for (const said of [stdout, ...refusals.map((each) => each.stderr)])
      assert.ok(said.includes(name), said);
    await job.call(0, `logs out ${name}`);
  }
});

/** Each input of up to three letters has two children. The target rejects every input. */
const TREE = `text=$(cat "$1"); [ \${#text} -gt 3 ] && exit 1
for last in a b; do printf "$text$last" >"$SYMCC_OUTPUT_DIR/$last"; done; exit 1`;

test(
  "a master that cannot load the executor's shared library leaves the inputs to another master",
  { skip },
  async (t) => {
    const job = prepare(t, TREE);
    writeFileSync(job.path('in/seed'), 's');
    const compile = (input: string, ...words: string[]): void =>
      void execFileSync('clang', ['-w', '-xc', '-', ...words], { input, cwd: job.path('.') });
    compile('int runtime(void) { return 0; }', '-shared', '-o', 'libruntime.so');
    const main =
      'int main(int count, char **words) { return runtime() + execv("executor", words); }';
    compile(`#include <unistd.h>\nint runtime(void); ${main}`, '-L.', '-lruntime', '-o', 'app');
    const line = 'master --create --size 2 --engine symcc --input in --output out --workers 2';
    const [lacking, sound] = await Promise.all(
      ['/nonexistent', job.path('.')].map((LD_LIBRARY_PATH, rank) => {
        const where = { cwd: job.path('.'), environment: { LD_LIBRARY_PATH } };
        return flockstep(t, `${line} --rank ${rank} -- ./app {}`.split(' '), where).ended;
      }),
    );
    assert.deepEqual([lacking?.status, sound?.status], [0, 0], lacking?.stderr);
    const tree = (text: string): string[] =>
      text.length > 3 ? [text] : [text, ...tree(`${text}a`), ...tree(`${text}b`)];
    assert.deepEqual(job.contents('out/corpus'), tree('s').toSorted());
    const said = lacking?.stderr ?? '';
    assert.ok(said.includes(` on ${hostname()} `), said);
    assert.match(
      said,
      /the executor did not start \(exit status 127\): .*libruntime.*leave the items to other hosts/,
    );
  },
);

test('inputs fail if no host can start the executor, and --retry-failed reruns them', async (t) => {
  const job = prepare(t, `[ "$(cat "$1")" = s ] || [ -e mended ] || exec ./absent\n${TREE}`);
  writeFileSync(job.path('in/seed'), 's');
  const { stderr } = await job.call(1, `${EXPLORE} -- ./executor {}`);
  assert.match(stderr, /the executor did not start/);
  writeFileSync(job.path('mended'), '');
  await job.call(0, `${EXPLORE} --retry-failed -- ./executor {}`);
  assert.equal(job.contents('out/corpus').length, 15);
});

const REWRITING = `echo "$2" >>marks; printf A >"$3/a"; printf B >"$3/b"; printf changed >"$1"
case $2 in */a) rm "$1";; esac`;

test('a program that rewrites its input changes neither a seed nor a stored file @gate', async (t) => {
  const job = prepare(t, REWRITING);
  await job.call(0, `${EXPLORE} -- ./executor {} {.} {out}`);
  assert.deepEqual(
    [job.contents('in'), job.contents('out/corpus')],
    [['seed'], ['A', 'B', 'seed']],
  );
  assert.match(
    job.executions()[0] ?? '',
    /\bin\/seed$/,
    'the parts of a path are those of the seed',
  );
  assert.deepEqual(readdirSync(job.path('tmp')), []);
  await job.call(0, 'verify out --contents');

  const [a = '', b = ''] = ['A', 'B'].map((text) => contentDigest(Buffer.from(text)));
  const stored = job.path(`out/files/${b.slice(0, 2)}/${b}`);
  writeFileSync(job.path(`out/corpus/${a}`), 'x');
  writeFileSync(stored, 'x');
  const { stdout, stderr } = await job.call(1, 'verify out --contents');
  assert.doesNotMatch(stderr, /--rerun/);
  const remedies = stdout.match(/(?<=is damaged; restore it: ).*/g) ?? [];
  assert.equal(remedies.length, 2, stdout);
  execFileSync('sh', ['-ec', remedies.join('\n')]);
  await job.call(0, 'verify out --contents');
  for (const path of [stored, job.path(`out/corpus/${b}`)]) rmSync(path);
  const lost = await job.call(1, 'verify out --contents');
  assert.match(lost.stdout, /is missing; .* rerunning will not recreate it/);
  assert.doesNotMatch(lost.stderr, /--rerun/);
});

test('run --feedback: a command that rewrites its input changes no stored result @gate', async (t) => {
  const job = prepare(t, 'cat "$1" >>marks; echo A >"$2/a"; grep -q seed "$1" || echo x >"$1"');
  await job.call(0, 'run --feedback --input in --output out -- ./executor {} {out}');
  assert.deepEqual(job.executions(), ['seedA']);
  await job.call(0, 'verify out --contents');
});

/**
 * A stub for the sanitizer build that logs each input. Until the test fixes it, it crashes on E,
 * which the coverage build handles without error.
 */
const SANITIZER = `#!/bin/sh
text=$(cat "$1"); printf changed >"$1"; [ -z "$text" ] || echo "$text" >>"$LOG"
[ "$text" != E ] || exit 9`;

test(
  'the sanitizer build runs each kept input once, and an input that crashes it stays in the corpus',
  { skip },
  async (t) => {
    const job = prepare(
      t,
      'for child in E Ex Lx x; do printf $child >"$SYMCC_OUTPUT_DIR/$child"; done',
    );
    job.build('-O0');
    const install = (script: string): void =>
      writeFileSync(job.path('asan'), script.replaceAll('$LOG', job.path('marks')), {
        mode: 0o755,
      });
    const explore = async (): Promise<Status['campaign']> => {
      const builds = '--coverage ./faulty --sanitizer-build ./asan --hang-timeout 60 --reserve 0';
      const words = `${EXPLORE} ${builds} --json -- env A=b timeout 90 ./executor {}`.split(' ');
      const environment = { AFL_CRASH_EXITCODE: '9' };
      const ended = await inProcess(words, { cwd: job.path('.'), environment });
      assert.equal(ended.status, 0, ended.stderr);
      return reportIn(ended).campaign;
    };
    install(SANITIZER);
    for (const run of ['first', 'resumed']) {
      assert.equal((await explore())?.bugs, 1, run);
      assert.deepEqual(job.executions().toSorted(), ['E', 'Lx', 'seed'], run);
    }
    assert.deepEqual(
      [job.contents('out/corpus'), job.contents('out/crashes')],
      [['E', 'Lx', 'seed'], ['E']],
    );
    install(SANITIZER.replace('!= E', '!= Lx'));
    const { bugs, crashes } = (await explore()) ?? {};
    assert.deepEqual([bugs, crashes], [1, 1]);
    const { stdout } = await job.call(0, 'results out --findings --columns bytes,fixed');
    assert.match(stdout, /^1\t\d.*\n2\t-\n$/, 'a new build sees the corpus again');
  },
);

test('explore processes started as tasks of one srun step join the same run as masters', async (t) => {
  const job = prepare(t, 'echo "$(cat "$1")" >>marks; for n in a b; do printf $n >"$2/$n"; done');
  const step = {
    SLURM_JOB_ID: '7',
    SLURM_STEP_ID: '0',
    SLURM_NTASKS: '2',
    SLURM_STEP_NUM_TASKS: '2',
  };
  const words = `${EXPLORE} -- ./executor {} {out}`.split(' ');
  const ends = await Promise.all(
    ['0', '1'].map((rank) => {
      const environment = { ...step, SLURM_PROCID: rank, SLURM_LOCALID: rank };
      return flockstep(t, words, { cwd: job.path('.'), environment }).ended;
    }),
  );
  assert.deepEqual(
    ends.map(({ status }) => status),
    [0, 0],
  );
  assert.match(ends[0]?.stderr ?? '', /2 masters connected[^]*all 3 items done/);
  assert.deepEqual(job.executions().toSorted(), ['a', 'b', 'seed']);
});

test('invalid explore options produce a one-line error before any output is created', async (t) => {
  const job = prepare(t, '');
  for (const line of [
    `${EXPLORE} --coverage ./absent -- ./executor {}`,
    `${EXPLORE} --prune -- ./executor {} {out}`,
    `${EXPLORE} -- ./executor @@`,
    'explore --output out -- ./executor ::: 1 2',
  ])
    golden(t, (await job.call(2, line)).stderr);
  if (skip === false)
    assert.match((await job.call(2, `${EXPLORE} --coverage cat -- ./executor`)).stderr, /afl-cc/);
  assert.ok(!existsSync(job.output));
});
