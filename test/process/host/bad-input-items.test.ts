/**
 * Tests unusable inputs: each is reported by name, the other items are completed, and nothing is
 * lost.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  assertComplete,
  assertExecutedOnce,
  assertRefused,
  makePaths,
  visibleResults,
} from '../bad-input-helpers.ts';
import { masterHere } from '../masters-here.ts';
import { printable } from '../../../src/base/strings/words.ts';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';
import { untilListed } from '../../support/listed.ts';

const words = (fixture: { input: string; output: string; quick: string }): string[] => [
  ...['run', '--input', fixture.input, '--output', fixture.output, '--workers', '1'],
  '--json',
];

test('--quiet still prints errors, and --json lists the refused inputs of all masters', async (t) => {
  const fixture = makeFixture(t, 2);
  const names = Array.from({ length: 6 }, (_, index) => `gone-\u009b\u202e${index}`);
  for (const name of names) symlinkSync('nowhere', join(fixture.input, name));
  const run = [...words(fixture), '--quiet', '--max-attempts', '1', '--masters', '2'];
  const ended = await command([...run, '--', 'sh', '-c', 'grep -v 1 "$1"', 'sh', '{}']);
  assert.equal(ended.status, 1, ended.stderr);
  const { refusedInputs = [], perMaster } = reportIn(ended);
  assert.ok(perMaster.every((each) => each.refusedInputs > 0 && !('refused' in each)));
  assert.deepEqual(refusedInputs.map(({ name }) => name).sort(), names);
  assert.match(refusedInputs[0]?.reason ?? '', /does not exist/);
  assert.doesNotMatch(ended.stdout, /[\u009b\u202e]/);
  assert.equal(ended.stderr.match(/input refused: gone-\?\?\d: .*does not exist/g)?.length, 6);
  assert.match(ended.stderr, /1 of 2 items failed.*exit 1\)\n {2}1\.txt: exit status 1/);
  assert.doesNotMatch(ended.stderr, /masters connected|published|(?<!--max-)attempts/);
});

test('unreadable inputs are reported without stopping the others, and run once they are fixed', async (t) => {
  const fixture = makeFixture(t, 3);
  const [broken, outside] = [join(fixture.input, 'broken'), join(fixture.path, 'outside')];
  symlinkSync(outside, broken);
  assert.equal(spawnSync('mkfifo', [join(fixture.input, 'pipe')]).status, 0);
  const badName = Buffer.concat([
    Buffer.from(`${fixture.input}/bad-`),
    Buffer.from([0xff, 0xfe]),
    Buffer.from('.txt'),
  ]);
  writeFileSync(badName, 'input bytes\n');
  const run = [...words(fixture), '--', fixture.quick, '{}'];
  const ended = await command(run);
  assert.equal(ended.status, 1, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual([report.items, report.published, report.failed], [4, 4, 0]);
  assert.equal(
    report.perMaster.reduce((sum, each) => sum + each.refusedInputs, 0),
    2,
  );
  assert.match(ended.stderr, /broken.*does not exist/);
  assert.match(ended.stderr, /pipe.*is not a regular file/);
  writeFileSync(outside, 'input 3\n');
  rmSync(join(fixture.input, 'pipe'));
  assertComplete(await command(run), fixture.output, 5);
});

test('an input that is changed or removed while queued is never processed with its old content', async (t) => {
  const fixture = makeFixture(t, 3);
  const run = [...words(fixture), '--', fixture.patient, '{}'];
  const running = flockstep(t, run);
  await waitUntil(() => fixture.executions().length > 0, 'the first command to begin');
  await untilListed(fixture.output);
  writeFileSync(join(fixture.input, '1.txt'), 'input changed\n');
  rmSync(join(fixture.input, '2.txt'));
  // The running command has already opened its input, so these changes do not affect it.
  fixture.allow();
  const ended = await running.ended;
  assert.equal(ended.status, 1, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual([report.items, report.published, report.failed], [3, 2, 1]);
  assert.match(ended.stderr, /2\.txt: .*does not exist/);
  assert.equal(visibleResults(fixture.output).length, 2);
  const done = fixture.executions().filter((line) => line.startsWith('input'));
  assert.deepEqual(done.slice(1), ['input changed'], 'as it was it is not worked on');
  const again = await command(run);
  assert.equal(again.status, 0, again.stderr);
  const { items, attempts, setAside } = reportIn(again);
  assert.deepEqual([items, attempts, setAside], [2, 0, 1], 'the removed input is set aside');
});

test('an input list ignores duplicate paths and reports missing or invalid ones', async (t) => {
  const fixture = makeFixture(t, 3);
  makePaths(fixture);
  const list = join(fixture.path, 'list');
  const lines = [
    ...['in/0.txt', 'in/0.txt', './in//../in/0.txt', join(fixture.input, '0.txt'), ''],
    ...['in/1.txt', 'in/missing.txt', '/dev/null', `in/${'x'.repeat(300)}`],
    ...['in/2.txt ', 'in/2.txt\r', '/', '-', '--', '"in/2.txt"', 'in/\u0007bell'],
  ];
  const bytes = Buffer.concat([
    Buffer.from(lines.join('\n')),
    Buffer.from('\nin/\xff\xfe', 'latin1'),
    Buffer.from('\nin/2.txt'),
  ]);
  writeFileSync(list, bytes);
  const run = ['run', '--input', list, '--output', fixture.output, '--workers', '1', '--json'];
  const ended = await command([...run, '--', fixture.quick, '{}']);
  assert.equal(ended.status, 1, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual([report.items, report.published], [3, 3]);
  assertExecutedOnce(fixture, 3);
  assert.match(ended.stderr, /in\/missing\.txt.*does not exist/);
  assert.match(ended.stderr, /\/dev\/null: is not a regular file/);
  assert.match(ended.stderr, /refused: \/: the root directory cannot be an item/);
  assert.match(ended.stderr, /in\/\\xff\\xfe: does not exist/);
  for (const line of ended.stderr.split('\n'))
    assert.equal(printable(line), line, 'nothing that moves a terminal');
  assert.equal(
    report.perMaster.reduce((sum, each) => sum + each.refusedInputs, 0),
    9,
  );
  writeFileSync(list, 'in/0.txt\nin/1.txt\nin/2.txt');
  assertComplete(await command([...run, '--', fixture.quick, '{}']), fixture.output, 3);
  assertExecutedOnce(fixture, 3);
});

test('a missing input list is a usage error, but empty inputs succeed with zero items', async (t) => {
  const fixture = makeFixture(t, 2);
  makePaths(fixture);
  const gone = join(fixture.path, 'no-list');
  assertRefused(await masterHere(t, fixture, { input: gone }), 'E_USAGE', gone, /does not exist/);
  const list = join(fixture.path, 'empty-list');
  writeFileSync(list, '\n\n');
  const empty = join(fixture.path, 'empty');
  mkdirSync(empty);
  const run = (input: string): string[] => [
    ...['run', '--input', input, '--output', `${fixture.output}-${input.length}`],
    ...['--workers', '1', '--json', '--', fixture.quick, '{}'],
  ];
  for (const ended of [
    await command(run(list)),
    await command(run(empty)),
    await flockstep(t, run('-'), { stdin: '' }).ended,
  ]) {
    assert.equal(ended.status, 0, ended.stderr);
    assert.equal(reportIn(ended).items, 0);
    assert.match(ended.stderr, /no input|0 items|nothing to do|0 published/i);
  }
});

test('file names with spaces, newlines, quotes or leading dashes reach the command unchanged', async (t) => {
  const fixture = makeFixture(t, 0);
  const names = [
    ...['a b', ' ', 'new\nline', `q"u'o\`te`, '-rf', '--help', '$(touch oops)', '*', '{}', '{id}'],
    ...[
      'back\\slash',
      'ünï',
      '%s',
      '\t',
      '\u0007',
      '😀',
      'a;b|c&d',
      '…',
      '\u202e',
      'x'.repeat(255),
    ],
  ];
  const folder = join(fixture.input, '-dir with\nnewline');
  mkdirSync(folder);
  for (const [index, name] of names.entries())
    writeFileSync(join(index % 2 === 0 ? fixture.input : folder, name), `input ${index}\n`);
  const run = [...words(fixture), '--masters', '2', '--', fixture.quick, '{}'];
  const ended = await command(run);
  assertComplete(ended, fixture.output, names.length);
  assertExecutedOnce(fixture, names.length);
  assert.ok(!readdirSync(fixture.path).includes('oops'));
  // An input list has one name per line, so omit the name that contains a newline.
  const second = makeFixture(t, 0);
  const listed = names.filter((name) => !name.includes('\n'));
  for (const [index, name] of listed.entries())
    writeFileSync(join(second.path, 'in', name), `input ${index}\n`);
  const list = `${listed.map((name) => join(second.input, name)).join('\n')}\n`;
  const options = ['run', '--input', '-', '--output', second.output, '--workers', '1', '--json'];
  const again = await flockstep(t, [...options, '--', second.quick, '{}'], { stdin: list }).ended;
  assertComplete(again, second.output, listed.length);
});
