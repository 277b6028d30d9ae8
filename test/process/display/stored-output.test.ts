/** Tests `results --print`, and the stored output that `run --print` adds to that of its commands. */
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';

const TOOL = `case $1 in
  open) printf 'no newline' ;;
  binary) printf '\\0\\377\\n' ;;
  error) echo only an error >&2 ;;
  long) seq 30000; echo both >&2 ;;
  cut) seq 90000 ;;
  bad) echo half; exit 1 ;;
  slow*) exec sleep 3600 ;;
  held) until [ -e go ]; do sleep 0.1; done; echo held ;;
  *) echo "$1" ;;
esac`;

const projectOf = (t: TestContext) => {
  const { path } = makeFixture(t, 0);
  writeFileSync(join(path, 'tool'), TOOL);
  const typed = (line: string) => command(line.split(' '), { cwd: path });
  const run = (flags: string, values: string) =>
    typed(`run --output out --max-attempts 1 ${flags} -- sh tool {} ::: ${values}`);
  return { path, typed, run };
};

test('results --print reproduces the stdout and stderr of the run', async (t) => {
  for (const flags of ['--print', '--print --tag']) {
    const { typed, run } = projectOf(t);
    const values = 'open binary error long cut 11 10 9 8 7 6';
    const live = await run(`${flags} --keep-order --quiet --max-output 200000`, values);
    assert.match(live.stderr, /only an error\n.*both\n.*was truncated/);
    assert.deepEqual(await typed(`results out ${flags}`), live);
  }
});

const linesOf = (values: string): string => `${values.replaceAll(' ', '\n')}\n`;

test('a repeated run and results --print both print the selection in the current input order @gate', async (t) => {
  const { typed, run } = projectOf(t);
  await run('--quiet', 'gone a c');
  for (const values of ['a b c', 'c b a', 'x c y b a z', 'c b a']) {
    const expected = { status: 0, stdout: linesOf(values), stderr: '' };
    const { status, stdout } = await run('--quiet --keep-order', values);
    assert.deepEqual([status, stdout], [0, expected.stdout]);
    assert.deepEqual(await typed('results out --current --print'), expected);
  }
  assert.match((await typed('results out --all --print')).stdout, /^gone$/m);
  assert.equal((await run('--print', 'a new b')).stdout, linesOf('new a b'));
  assert.equal((await run('--keep-order --rerun all', 'b a')).stdout, linesOf('b a'));
  assert.equal((await run('--print --rerun changed --only a', 'b a')).stdout, linesOf('a'));
});

test('--keep-order prints stored output while the job is still running', async (t) => {
  const { path, run } = projectOf(t);
  await run('--quiet', 'a c d');
  const line = 'run --output out --keep-order -- sh tool {} ::: a b c held d';
  const running = flockstep(t, line.split(' '), { cwd: path, before: 'exec >table' });
  const table = (): string => readFileSync(join(path, 'table'), { encoding: 'utf8', flag: 'a+' });
  await waitUntil(() => table().startsWith(linesOf('a b')), 'the first items');
  writeFileSync(join(path, 'go'), '');
  assert.equal((await running.ended).status, 0);
  assert.equal(table(), linesOf('a b c held d'));
});

test('a run that appends to a file prints only what it executes @gate', async (t) => {
  const { path } = projectOf(t);
  for (const values of ['a b', 'a b c']) {
    const line = `run --quiet --keep-order -- sh tool {} ::: ${values}`;
    const ended = await flockstep(t, line.split(' '), { cwd: path, before: 'exec >>table' }).ended;
    assert.deepEqual([ended.status, ended.stderr], [0, '']);
  }
  assert.equal(readFileSync(join(path, 'table'), 'utf8'), linesOf('a b c'));
});

test('separately started masters print each stored item once between them', async (t) => {
  const { path, run } = projectOf(t);
  await run('--quiet', 'a b');
  const line = 'master --size 2 --run-id again --output out --print -- sh tool {} ::: a b c d e f';
  const ends = await Promise.all(
    [0, 1].map(() => flockstep(t, line.split(' '), { cwd: path }).ended),
  );
  for (const { status, stderr } of ends) assert.equal(status, 0, stderr);
  const lines = ends.flatMap(({ stdout }) => stdout.split('\n').slice(0, -1));
  assert.deepEqual(lines.toSorted(), [...'abcdef']);
});

test('a run fails if it cannot print output that gc has freed', async (t) => {
  const { typed, run } = projectOf(t);
  await run('--quiet', 'a long');
  await typed('gc out --files --yes');
  assert.equal((await run('--quiet', 'a long')).status, 0);
  const { status, stdout, stderr } = await run('--quiet --print', 'a long');
  assert.deepEqual([status, stdout], [1, 'a\n']);
  assert.match(stderr, /long is freed and was not printed[^]*E_INCOMPLETE/);
});

test('results --print reports incomplete, unfinished and lost output @gate', async (t) => {
  const { path, typed, run } = projectOf(t);
  const rest = Array.from({ length: 60 }, (_, at) => `slow${at}`).join(' ');
  await run('--workers 1 --max-failures 1 --timeout 2', `a long bad ${rest}`);
  const stopped = await typed('results out --print');
  assert.equal(stopped.status, 1);
  assert.match(stopped.stderr, /unfinished: \d+ items left/);
  assert.equal((await typed('results out --print --failed')).stdout, 'half\n');
  const files = join(path, 'out/files');
  for (const name of readdirSync(files, { recursive: true, encoding: 'utf8' })) {
    const file = join(files, name);
    if (!statSync(file).isFile()) continue;
    rmSync(file);
    writeFileSync(file, 'damaged\n');
  }
  const damaged = await typed('results out --print');
  assert.deepEqual([damaged.status, damaged.stdout], [1, 'a\nhalf\n']);
  assert.match(damaged.stderr, /long is lost and was not printed/);
});

test('results rejects --print combined with another output format, and ignores FLOCKSTEP_PRINT', async (t) => {
  const { path, typed, run } = projectOf(t);
  await run('--quiet', 'a');
  for (const flags of ['--tag', '--print --csv', '--print --export x'])
    assert.match((await typed(`results out ${flags}`)).stderr, /E_USAGE/);
  const environment = { FLOCKSTEP_PRINT: '1', FLOCKSTEP_TAG: '1' };
  assert.match((await command(['results', 'out'], { cwd: path, environment })).stdout, /^a\tdone/);
});

test('the summary counts the current items whose timeout was accepted by --accept-exit @gate', async (t) => {
  const { run } = projectOf(t);
  const flags = '--workers 3 --timeout 2 --accept-exit timeout';
  const first = await run(flags, 'a slow1 slow2');
  assert.match(first.stderr, /all 3 items done; of the done items, 2 hit the time limit \(/);
  const second = await run(flags, 'a slow1');
  assert.match(
    second.stderr,
    /all 2 items done already; of the done items, 1 hit the time limit \(/,
  );
});
