/**
 * Tests lines, tables and value combinations as inputs through the CLI, and the output of
 * `--dry-run`.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { VALUES_BYTES_MAX } from '../../../src/base/records/items/values.ts';
import { golden } from '../../support/golden.ts';
import { command as inProcess } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn, type Ended } from '../cli-helpers.ts';
import { recordsIn } from '../job-files.ts';

const printedIn = (output: string): string[] =>
  recordsIn(output, 'results')
    .map(({ stdout }) => stdout.text ?? '')
    .toSorted();

const place = (t: TestContext) => {
  const fixture = makeFixture(t, 0);
  const options = { cwd: fixture.path, environment: { taken: 'before' } };
  const run = (words: readonly string[], stdin?: string): Promise<Ended> =>
    stdin === undefined
      ? inProcess(['run', ...words], options)
      : flockstep(t, ['run', ...words], { ...options, stdin }).ended;
  const file = (name: string, text: string): void => writeFileSync(join(fixture.path, name), text);
  return { ...fixture, run, file };
};

test('--each-line reads standard input with two masters, and a second run processes only new lines', async (t) => {
  const { run, output } = place(t);
  const words = ['--each-line', '-', '--workers', '1', '--output', 'out', '--json'];
  const command = [...words, '--', 'sh', '-c', 'echo "$1 $FLOCKSTEP_NAME ${#}"', 'sh'];
  const first = await run(['--masters', '2', ...command], 'a b\r\n\r\nc\r\na b\r\n');
  assert.equal(first.status, 0, first.stderr);
  assert.deepEqual(printedIn(output), ['a b a b (2) 1\n', 'a b a b 1\n', 'c c 1\n']);
  const again = await run(command, 'new\na b\nc\na b\n');
  assert.deepEqual([again.status, reportIn(again).attempts], [0, 1], again.stderr);
  assert.deepEqual(printedIn(output).at(-1), 'new new 1\n');
  const verified = await inProcess(['verify', join(output, '.flockstep'), '--output', output]);
  assert.equal(verified.status, 0, verified.stdout + verified.stderr);
});

test('table cells are passed as arguments and variables without shell expansion', async (t) => {
  const { run, file, path, output } = place(t);
  file('t.csv', 'alpha;taken;file\r\n1,5;007;"$(touch bad)"\r\n');
  const command = ['--table', 't.csv', '--workers', '1', '--output', 'out', '--json', '--'];
  const script = 'echo "$alpha $taken $file|$*"';
  const words = [...command, 'sh', '-c', script, 'sh', '-a={alpha}', '{file}', '{#}'];
  const first = await run(words);
  assert.equal(first.status, 0, first.stderr);
  assert.deepEqual(printedIn(output), ['1,5 before $(touch bad)|-a=1,5 $(touch bad) 1\n']);
  assert.ok(!existsSync(join(path, 'bad')));
  assert.equal(
    first.stderr.match(/as environment variables, because their names are already in use: taken/g)
      ?.length,
    1,
    first.stderr,
  );
  file('t.csv', 'alpha;taken;file\r\n2;008;x\r\n1,5;007;"$(touch bad)"\r\n');
  const again = await run(words);
  assert.deepEqual([again.status, reportIn(again).attempts], [0, 1], again.stderr);
});

test('columns and values named __proto__, constructor or toString are treated as ordinary text', async (t) => {
  const { run, file, output } = place(t);
  file('t.jsonl', '{"__proto__":"a","constructor":"b"}\n{"__proto__":"toString"}\n');
  const command = ['sh', '-c', 'echo "$__proto__ $1"', 'sh', '{constructor}'];
  const ended = await run(['--table', 't.jsonl', '--output', 'out', '--', ...command]);
  assert.equal(ended.status, 0, ended.stderr);
  assert.deepEqual(printedIn(output), ['a b\n', 'toString \n']);
  const { stdout } = await inProcess(['results', output, '--csv']);
  assert.match(stdout, /__proto__,constructor[^]*,a,b\b/);
  assert.equal((await inProcess(['completion', 'constructor'])).status, 2);
});

test('::: runs every combination of its values', async (t) => {
  const { run, output } = place(t);
  const words = ['--workers', '2', '--output', 'out', '--', 'echo', '{2}{1}', '{}'];
  const ended = await run([...words, ':::', 'a', 'b', ':::', '1', '2']);
  assert.equal(ended.status, 0, ended.stderr);
  assert.deepEqual(printedIn(output), ['1a a 1\n', '1b b 1\n', '2a a 2\n', '2b b 2\n']);
});

test('--dry-run prints the first commands and creates no files', async (t) => {
  const { run, file, path, input } = place(t);
  mkdirSync(join(input, 'sub'));
  for (let index = 10; index < 22; index += 1) writeFileSync(join(input, 'sub', `${index} x`), 'x');
  file('list', 'in/sub/10 x\nin/sub/absent\n');
  file('t.csv', 'a,b\n1,x y\n');
  const before = readdirSync(path);
  const dry = (...words: string[]): Promise<Ended> =>
    run(['--dry-run', '--masters', '2', ...words]);
  const files = await dry('--input', 'in', '--', 'cat', '{}', '{/}');
  const lines = files.stdout.split('\n');
  assert.deepEqual([files.status, lines.length], [0, 11]);
  assert.equal(lines[0], `cat '${input}/sub/10 x' '10 x'`);
  assert.match(files.stderr, /\b12 items\b/);
  golden(t, files.stderr);
  const listed = await dry('--input', 'list', '--', 'cat', '{/}');
  assert.deepEqual([listed.status, listed.stdout], [1, "cat '10 x'\n"]);
  assert.match(listed.stderr, /refused: in\/sub\/absent/);
  golden(t, listed.stderr);
  const piped = await run(['--dry-run', '--input', '-', '--', 'cat', '{/}'], 'in/sub/11 x\n');
  assert.deepEqual([piped.status, piped.stdout], [0, "cat '11 x'\n"]);
  const row = await dry('--table', 't.csv', '--', 'echo', '{b}', '{a}');
  assert.deepEqual([row.status, row.stdout], [0, "echo 'x y' 1\n"]);
  const many = Array.from({ length: 1000 }, (_, at) => String(at));
  const combined = await dry('--', 'echo', ':::', ...many, ':::', ...many);
  assert.match(combined.stdout, /^echo 0 0\necho 0 1\n/);
  assert.match(combined.stderr, /1000000 items \(showing/);
  assert.deepEqual(readdirSync(path), before);
});

test('--dry-run rejects invalid command lines with the same errors as a real run', async (t) => {
  const { run, file, path } = place(t);
  file('t.csv', 'a,a\n1,2\n');
  const before = readdirSync(path);
  const wrong = [
    ['--input', 'absent', '--', 'cat'],
    ['--table', 't.csv', '--', 'cat', '{a}'],
    ['--each-line', 'absent', '--', 'cat'],
    ['--', 'no-such-program', ':::', 'a'],
  ];
  for (const words of wrong) {
    const [dry, real] = [await run(['--dry-run', ...words]), await run(words)];
    assert.notEqual(real.status, 0);
    assert.deepEqual([dry.status, dry.stderr], [real.status, real.stderr], words.join(' '));
  }
  assert.deepEqual(readdirSync(path), before);
});

test('with --input and :::, only new values and edited files rerun, and a downstream step can group by file', async (t) => {
  const { run, file, path } = place(t);
  mkdirSync(join(path, 'files'));
  for (const name of ['a', 'b c']) file(`files/${name}`, 'old');
  const line = ['--input', 'files', '--output', 'out', '--header', ':', '--print', '--quiet'];
  const printed = async (...seeds: string[]): Promise<string[]> => {
    const script = 'echo {/} $(cat {}) {seed}';
    const ended = await run([...line, '--', 'sh', '-c', script, ':::', 'seed', ...seeds]);
    assert.equal(ended.status, 0, ended.stderr);
    return ended.stdout.trim().split('\n').toSorted();
  };
  assert.deepEqual(await printed('1'), ['a old 1', 'b c old 1']);
  assert.ok(existsSync(join(path, 'out/.flockstep/requires.file-values')));
  file('files/a', 'new');
  assert.deepEqual(await printed('2', '1'), ['a new 1', 'a new 2', 'b c old 1', 'b c old 2']);

  const refused = await inProcess(['add', 'out', '--header', ':', ':::', 'seed', '3'], {
    cwd: path,
  });
  assert.match(refused.stderr, /pass both --input and :::/);
  const step = ['--from', 'out', '--group-by', 'file', '--output', 'all', '--print', '--quiet'];
  const grouped = await run([...step, '--', 'sh', '-c', 'echo $(cat {}/*/stdout)']);
  assert.deepEqual(grouped.stdout.trim().split('\n').toSorted(), [
    'a new 1 a new 2',
    'b c old 1 b c old 2',
  ]);
});

test('a listed directory combined with ::: values is rerun when a file inside it is edited', async (t) => {
  const { run, file, path } = place(t);
  mkdirSync(join(path, 'case'));
  file('list', 'case\n');
  const line = ['--input', 'list', '--rerun', 'changed', '--print', '--quiet', '--'];
  for (const text of ['old', 'edited']) {
    file('case/f', text);
    const ended = await run([...line, 'sh', '-c', 'cd {}; echo $(cat f) {1}', ':::', 'x']);
    assert.equal(ended.stdout, `${text} x\n`, ended.stderr);
  }
});

test('an input line of the maximum allowed length reaches its command intact', async (t) => {
  const { run, file, path, output } = place(t);
  file('long', `${'x'.repeat(VALUES_BYTES_MAX)}\n`);
  const ended = await run([
    '--each-line',
    'long',
    '--output',
    'out',
    '--',
    'sh',
    '-c',
    'echo ${#0}',
  ]);
  assert.deepEqual(printedIn(output), [`${VALUES_BYTES_MAX}\n`], ended.stderr);
  assert.ok(existsSync(join(path, 'out/.flockstep/requires.long-values')));
});
