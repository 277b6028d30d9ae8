/** Tests `results --print`, and how a run reports the items whose output it did not print. */
import assert from 'node:assert/strict';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { command } from '../../support/command.ts';
import { makeFixture } from '../cli-helpers.ts';

const TOOL = `case $1 in
  open) printf 'no newline' ;;
  binary) printf '\\0\\377\\n' ;;
  error) echo only an error >&2 ;;
  long) seq 30000; echo both >&2 ;;
  cut) seq 90000 ;;
  bad) echo half; exit 1 ;;
  slow*) exec sleep 3600 ;;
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

test('a resumed run with --print suggests a command that prints all items in the current input order @gate', async (t) => {
  const { typed, run } = projectOf(t);
  await run('--quiet', 'gone a c');
  for (const [values, left] of [
    ['a b c', 2],
    ['c b a', 3],
    ['c b a', 3],
  ] as const) {
    const { stderr } = await run('--quiet --print --tag', values);
    const [, count, line = ''] = /omitted (\d) of 3 items.*`flockstep (.*)`/.exec(stderr) ?? [];
    assert.equal(Number(count), left);
    const stdout = values.replaceAll(/(\w) ?/g, '$1\t$1\n');
    assert.deepEqual(await typed(line), { status: 0, stdout, stderr: '' });
  }
  const all = await typed('results out --print');
  assert.equal(all.stdout, 'gone\nc\nb\na\n');
  assert.match(all.stderr, /1 of these results is for an input that was not in the last run/);
  const again = await run('--quiet --print --keep-order --rerun all', 'new a b c');
  assert.deepEqual(again, { status: 0, stdout: 'new\na\nb\nc\n', stderr: '' });
});

test('results --print reports incomplete, unfinished and lost output @gate', async (t) => {
  const { path, typed, run } = projectOf(t);
  const rest = Array.from({ length: 60 }, (_, at) => `slow${at}`).join(' ');
  await run('--workers 1 --max-failures 1 --timeout 2', `a long bad ${rest}`);
  const stopped = await typed('results out --print');
  assert.match(stopped.stderr, /failed items? may be incomplete\n.*omits \d+ unfinished items/);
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
  for (const flags of ['--tag', '--print --csv', '--print --export x', '--print --all'])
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
