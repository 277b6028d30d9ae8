/**
 * Tests rerunning a job's items: with a different command, after failures, and alongside an older
 * job's results.
 */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { flockstep, makeFixture, reportIn, waitUntil, begun } from '../cli-helpers.ts';
import { printedIn, recordsIn, runToEnd, runWords } from '../job-files.ts';

test('a changed command fails the run, and finished items are rerun only with --rerun', async (t) => {
  const fixture = makeFixture(t, 3);
  const echo = (word: string): string[] => ['--', 'sh', '-c', `echo ${word}; : "$1"`, 'sh', '{}'];
  await runToEnd(fixture, echo('OLD'));
  writeFileSync(join(fixture.input, 'new.txt'), 'new');
  const left = await runToEnd(fixture, echo('NEW'));
  assert.equal(left.report.error?.code, 'E_OUTDATED');
  assert.match(left.words, /3 results are outdated.*echo OLD.*\n.*flockstep run --rerun changed/);
  const mixed = { '0.txt': 'OLD\n', '1.txt': 'OLD\n', '2.txt': 'OLD\n', 'new.txt': 'NEW\n' };
  assert.deepEqual(printedIn(fixture.output), mixed);
  assert.deepEqual([left.status, left.report.attempts], [1, 1]);

  const changed = await runToEnd(fixture, ['--rerun', 'changed', ...echo('NEW')]);
  assert.deepEqual([changed.status, changed.report.attempts, changed.report.items], [0, 3, 4]);
  const renewed = Object.fromEntries(Object.keys(mixed).map((name) => [name, 'NEW\n']));
  assert.deepEqual(printedIn(fixture.output), renewed, 'the newest result');
  const before = recordsIn(fixture.output, 'history').map(({ stdout }) => stdout.text);
  assert.deepEqual(before, ['OLD\n', 'OLD\n', 'OLD\n'], 'the older ones');
});

test('--rerun all reruns each item exactly once, even if interrupted and resumed', async (t) => {
  const fixture = makeFixture(t, 4);
  await runToEnd(fixture, ['--', fixture.quick, '{}']);
  const more = ['--rerun', 'all', '--workers', '1', '--', fixture.patient, '{}'];
  const run = flockstep(t, runWords(fixture, more));
  await waitUntil(() => begun(fixture) === 1, 'the first one to be run again');
  run.child.kill('SIGTERM');
  await waitUntil(() => /stopping: finishing/.test(run.words()), 'the drain');
  fixture.allow();
  const interrupted = await run.ended;
  assert.equal(interrupted.status, 75, interrupted.stderr);
  assert.equal(reportIn(interrupted).attempts, 1);
  const resumed = await runToEnd(fixture, more);
  assert.deepEqual([resumed.status, resumed.report.attempts], [0, 3]);
  const runs = fixture.executions().filter((line) => line.startsWith('input'));
  assert.equal(runs.length, 8, 'each twice in all');
  assert.equal(new Set(runs.slice(4)).size, 4, 'each once again');
  assert.equal(recordsIn(fixture.output, 'history').length, 4);
});

test('results of a job whose state was deleted are never mistaken for those of a new job', async (t) => {
  const fixture = makeFixture(t, 0);
  const program = join(fixture.path, 'program.sh');
  const runAs = (release: string): ReturnType<typeof runToEnd> => {
    writeFileSync(program, `release=${release}\n. "$1"\n`);
    return runToEnd(fixture, ['--max-attempts', '1', '--', 'sh', program, '{}']);
  };
  const input = (name: string, first: string, second: string): void =>
    writeFileSync(join(fixture.input, name), `case $release in 1) ${first};; 2) ${second};; esac`);
  input('same', 'echo equal', 'echo equal');
  input('other', 'echo one', 'echo two');
  input('silent', 'echo one', ':');
  input('fails', 'echo one', 'echo bad; exit 3');
  input('fails-silently', 'echo one', 'exit 3');
  input('mended', 'echo bad; exit 3', 'echo two');
  input('mended-silently', 'echo bad; exit 3', ':');
  const first = await runAs('1');
  assert.deepEqual([first.status, first.report.published, first.report.failed], [1, 5, 2]);
  rmSync(join(fixture.output, '.flockstep'), { recursive: true });
  const second = await runAs('2');
  assert.deepEqual([second.status, second.report.published, second.report.failed], [1, 5, 2]);
  assert.notEqual(second.report.epoch, first.report.epoch);
  assert.deepEqual(printedIn(fixture.output), { mended: 'two\n', other: 'two\n', same: 'equal\n' });
  assert.deepEqual(printedIn(fixture.output, 'failures'), { fails: 'bad\n' });
  for (const folder of ['results', 'failures'] as const)
    for (const { epoch, name } of recordsIn(fixture.output, folder))
      assert.equal(epoch, second.report.epoch, `${folder} of ${name}`);
  const older = recordsIn(fixture.output, 'history');
  assert.deepEqual(
    older.map(({ name }) => name ?? '').toSorted(),
    ['fails', 'fails-silently', 'other', 'same', 'silent'],
    'kept under history/',
  );
});

test('failed items are rerun with --retry-failed or when their input is fixed', async (t) => {
  const fixture = makeFixture(t, 3);
  const cure = join(fixture.path, 'cure');
  // The name of the cure is computed, because creating a named file would outdate every result.
  const script = `grep -q 0 "$1" && exit 0; echo no; [ -e "$(dirname "$1")/../cure" ] || exit 3`;
  const command = ['--', 'sh', '-c', script, 'sh', '{}'];
  const advice = /\.txt: exit status 3: no\n(?:.*\n)*run them again: .*--retry-failed/;
  const first = await runToEnd(fixture, ['--max-attempts', '2', ...command]);
  assert.deepEqual([first.status, first.report.failed, first.report.attempts], [1, 2, 5]);
  assert.match(first.words, advice);

  writeFileSync(join(fixture.input, '1.txt'), '0: mended');
  const mended = await runToEnd(fixture, ['--max-attempts', '6', ...command]);
  assert.deepEqual([mended.status, mended.report.attempts], [1, 1], 'the mended one alone');
  assert.deepEqual(
    mended.report.failedItems.map(({ name }) => name),
    ['2.txt'],
  );
  assert.match(mended.words, advice, 'a higher limit alone runs nothing again');
  assert.deepEqual(printedIn(fixture.output, 'failures'), { '2.txt': 'no\n' });

  const again = await runToEnd(fixture, ['--max-attempts', '3', '--retry-failed', ...command]);
  assert.deepEqual([again.status, again.report.attempts], [1, 3], 'with all its attempts');
  writeFileSync(cure, '');
  const cured = await runToEnd(fixture, ['--retry-failed', ...command]);
  assert.deepEqual([cured.status, cured.report.attempts, cured.report.items], [0, 1, 3]);
  assert.deepEqual(printedIn(fixture.output, 'failures'), {});
  assert.deepEqual(printedIn(fixture.output), { '2.txt': 'no\n' });
});
