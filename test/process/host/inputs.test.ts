/** Tests the various forms of `--input` through the CLI. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { command as inProcess } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';
import { CLI } from '../../support/processes.ts';
import { recordsIn } from '../job-files.ts';

const namesIn = (output: string): string[] =>
  recordsIn(output, 'results')
    .map(({ name }) => name ?? '')
    .toSorted();

/**
 * Runs a command line in bash. If it is still running when the test ends, its whole process group
 * is killed.
 */
const bash = async (context: TestContext, cwd: string, line: string): Promise<string> => {
  const child = spawn('bash', ['-c', line, 'bash', process.execPath, CLI], {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  context.after(() => {
    if (child.exitCode === null && child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  });
  let words = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (words += text));
  const status = await new Promise<number | null>((settle) => child.once('close', settle));
  return `${words}exit ${status}`;
};

test('--input combines directories, a list and standard input, and a second run repeats nothing', async (t) => {
  const fixture = makeFixture(t, 2);
  const more = join(fixture.path, 'more');
  spawnSync('mkdir', [more]);
  writeFileSync(join(more, '0.txt'), 'more 0\n');
  writeFileSync(join(fixture.path, 'x'), 'x\n');
  writeFileSync(join(fixture.path, 'y'), 'y\n');
  writeFileSync(join(fixture.path, 'list'), 'x\n');
  const words = ['--input', 'in', '--input', 'more/', '--input', 'list', '--input', '-'];
  const run = (masters: string) =>
    flockstep(
      t,
      [
        ...['run', ...words, '--output', 'new/out', '--masters', masters, '--workers', '1'],
        ...['--json', '--', fixture.quick, '{}'],
      ],
      { cwd: fixture.path, stdin: 'y\nmore/0.txt\n' },
    ).ended;
  const ended = await run('2');
  assert.equal(ended.status, 0, ended.stderr);
  const output = join(fixture.path, 'new', 'out');
  assert.deepEqual(namesIn(output), ['in/0.txt', 'in/1.txt', 'more/0.txt', 'x', 'y']);
  const again = await run('1');
  assert.deepEqual([again.status, reportIn(again).attempts], [0, 0], again.stderr);
});

test("--input skips hidden files and other jobs' output directories, and reports each kind once", async (t) => {
  const fixture = makeFixture(t, 2);
  writeFileSync(join(fixture.input, '.hidden'), 'x');
  for (const output of ['first', 'second']) {
    const words = ['run', '--input', '.', '--output', output, '--workers', '1', '--json'];
    const run = [...words, '--', 'cat', '{}'];
    const ended = await inProcess(run, { cwd: fixture.input });
    assert.equal(ended.status, 0, ended.stderr);
    assert.equal(reportIn(ended).items, 2, output);
    assert.equal(ended.stderr.match(/hidden files and directories skipped: 1\n/g)?.length, 1);
    const places = ended.stderr.match(
      /a directory that belongs to another flockstep job: first\n/g,
    );
    assert.equal(places?.length ?? 0, output === 'first' ? 0 : 1, ended.stderr);
  }
  assert.deepEqual(readdirSync(fixture.input).length, 5);
});

test('--input reads a list from a slow process substitution, with one master or several', async (t) => {
  const fixture = makeFixture(t, 2);
  for (const masters of [1, 2]) {
    const options = `--masters ${masters} --output out${masters} --quiet`;
    const said = await bash(
      t,
      fixture.path,
      `"$1" "$2" run --input <(sleep 1; ls in/*) ${options} -- cat {}`,
    );
    assert.equal(said, 'exit 0');
    assert.deepEqual(namesIn(join(fixture.path, `out${masters}`)), ['in/0.txt', 'in/1.txt']);
  }
});

test('a run that is waiting on an input FIFO without a writer still stops on SIGTERM', async (t) => {
  const fixture = makeFixture(t, 0);
  const pipe = join(fixture.path, 'pipe');
  assert.equal(spawnSync('mkfifo', [pipe]).status, 0);
  const words = [
    'run',
    '--verbose',
    '--input',
    pipe,
    '--output',
    fixture.output,
    '--',
    'cat',
    '{}',
  ];
  const run = flockstep(t, words);
  await waitUntil(() => run.words().includes('1 master connected'), 'the master');
  await new Promise((wake) => setTimeout(wake, 1_000));
  assert.equal(run.child.exitCode, null, run.words());
  run.child.kill('SIGTERM');
  const ended = await run.ended;
  assert.equal(ended.status, 75, ended.stderr);
});

test('a command receives the original path of a listed input, so gzip -dk writes its output next to that file', async (t) => {
  const fixture = makeFixture(t, 2);
  assert.equal(spawnSync('gzip', ['-r', fixture.input]).status, 0);
  const line = `ls in/* | "$1" "$2" run --input - --output out --masters 2 --quiet -- gzip -dk {}`;
  assert.equal(await bash(t, fixture.path, line), 'exit 0');
  assert.deepEqual(readdirSync(fixture.input), ['0.txt', '0.txt.gz', '1.txt', '1.txt.gz']);
  assert.equal(readFileSync(join(fixture.input, '1.txt'), 'utf8'), 'input 1\n');
});

test('a listed directory is one item and runs once, with or without a trailing slash', async (t) => {
  const fixture = makeFixture(t, 2);
  for (const name of ['a', 'b']) {
    spawnSync('mkdir', ['-p', join(fixture.path, 'cases', name)]);
    writeFileSync(join(fixture.path, 'cases', name, 'config'), 'same\n');
  }
  const work = `-- sh -c 'cat "$1/config" >>"$1/result"' sh {}`;
  for (const cases of ['cases/*', 'cases/*/'])
    assert.equal(
      await bash(
        t,
        fixture.path,
        `ls -d ${cases} | "$1" "$2" run --input - --output out --quiet ${work}`,
      ),
      'exit 0',
    );
  for (const name of ['a', 'b'])
    assert.equal(readFileSync(join(fixture.path, 'cases', name, 'result'), 'utf8'), 'same\n');
});

test('missing parents of --output are created, and an oversized input does not stop the other items', async (t) => {
  const fixture = makeFixture(t, 2);
  writeFileSync(join(fixture.input, 'large'), 'x'.repeat(2_000));
  for (const [command, output] of [
    ['run', 'a/b/c'],
    ['master --create --size 1', 'd/e/f'],
  ]) {
    const words = [...(command ?? '').split(' '), '--input', 'in', '--output', output ?? ''];
    const more = ['--max-item-bytes', '1k', '--json', '--', 'cat', '{}'];
    const ended = await inProcess([...words, ...more], { cwd: fixture.path });
    assert.equal(ended.status, 1, ended.stderr);
    const report = reportIn(ended);
    assert.deepEqual([report.items, report.refusedInputs?.length], [2, 1]);
    assert.match(ended.stderr, /large: is larger than 1024 bytes \(--max-item-bytes\)/);
    assert.deepEqual(namesIn(join(fixture.path, output ?? '')), ['0.txt', '1.txt']);
  }
});
