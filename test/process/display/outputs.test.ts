/**
 * Tests the ways to get a job's output: `run --print`, `--joblog`, `results` and
 * `results --export`.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../../support/command.ts';
import { CLI } from '../../support/processes.ts';
import { flockstep, makeFixture } from '../cli-helpers.ts';
import { Shell } from '../pipeline-helpers.ts';

const LONG_BYTES = 3_000_000;

test('--print does not interleave output from several masters and prints the same when the job is resumed @gate', async (t) => {
  const fixture = makeFixture(t, 0);
  const joblog = join(fixture.path, 'log');
  const scripts: Readonly<Record<string, string>> = {
    first: 'echo 1a; sleep 0.2; echo 1b; echo one >&2',
    second: 'echo 2a; sleep 0.2; echo 2b',
    silent: 'echo quiet >&2',
    fails: 'echo half; exit 3',
    long: `head -c ${LONG_BYTES} /dev/zero; printf '\\377\\n'`,
  };
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(fixture.input, name), text);
  const run = (...words: readonly string[]) =>
    flockstep(t, [
      ...['run', '--input', fixture.input, '--output', fixture.output, '--max-attempts', '2'],
      ...['--print', '--joblog', joblog, '--quiet', ...words, '--', 'sh'],
    ]).ended;
  const { status, stdout, stderr } = await run('--masters', '2', '--workers', '2');
  assert.equal(status, 1, stderr);
  const expected = ['1a\n1b\n', '2a\n2b\n', 'half\n'];
  for (const text of expected) assert.ok(stdout.includes(text), `${text} in one piece`);
  const zeros = stdout.split('\0').length - 1;
  assert.equal(zeros, LONG_BYTES);
  assert.equal(stdout.length, LONG_BYTES + 2 + expected.join('').length);
  assert.match(stderr, /^one$/m);
  assert.match(stderr, /^quiet$/m);
  const lines = (): string[] => readFileSync(joblog, 'utf8').trimEnd().split('\n');
  assert.match(lines()[0] ?? '', /^Seq\tHost\tStarttime\tJobRuntime\tSend\tReceive\tExitval/);
  assert.equal(lines().length, 6);
  assert.match(lines().find((line) => line.endsWith('/fails')) ?? '', /\t5\t3\t0\tsh /);

  writeFileSync(join(fixture.input, 'later'), 'echo later');
  const again = await run();
  assert.equal(again.status, 1);
  assert.ok(again.stdout.startsWith('later\n'));
  assert.equal(again.stdout.length, 'later\n'.length + stdout.length);
  assert.equal(lines().length, 7);
  const waiting = join(fixture.output, '.flockstep-stage', 'print');
  assert.deepEqual(existsSync(waiting) ? readdirSync(waiting) : [], []);
});

test('a stopped run does not wait for ever for a reader of --print', async (t) => {
  const shell = new Shell(t);
  const script = `[ {} = long ] && exec seq 100000; ${process.execPath} ${CLI} stop --now; sleep 600`;
  shell.before = 'mkfifo unread; exec 1<>unread';
  const words = ['run --print --workers 1', script, ':::', 'long', 'stops'] as const;
  assert.match((await shell.expect(75, ...words)).stderr, /nothing is reading standard output/);
});

test('--keep-order prints output in input order, regardless of which item finishes first', async (t) => {
  const fixture = makeFixture(t, 0);
  const names = ['a', 'b', 'c', 'd'];
  for (const [index, name] of names.entries())
    writeFileSync(join(fixture.input, name), `sleep ${(3 - index) / 5}; echo ${name}`);
  const { stdout } = await command([
    ...['run', '--input', fixture.input, '--output', fixture.output, '--workers', '4'],
    ...['--print', '--keep-order', '--', 'sh'],
  ]);
  assert.deepEqual(stdout.trimEnd().split('\n'), names);
});

test("results lists and exports a job's results, and still lists them after .flockstep is removed @gate", async (t) => {
  const fixture = makeFixture(t, 0);
  const scripts: Readonly<Record<string, string>> = {
    'case-2': 'echo two; echo x >$1/answer.txt; mkdir $1/d; echo y >$1/d/stdout',
    'case-10': `echo why >&2; exit 3`,
    silent: 'echo only an error >&2',
    long: `head -c ${LONG_BYTES} /dev/zero | tr '\\0' a; echo; echo end`,
  };
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(fixture.input, name), text);
  const run = await command([
    ...[
      'run',
      '--input',
      fixture.input,
      '--output',
      fixture.output,
      '--max-attempts',
      '1',
      '--quiet',
    ],
    ...['--', 'sh', '{}', '{out}'],
  ]);
  assert.equal(run.status, 1, run.stderr);
  const results = async (...words: readonly string[]): Promise<string> => {
    const { status, stdout, stderr } = await command(['results', fixture.output, ...words]);
    assert.equal(status, 0, stderr);
    return stdout;
  };
  const columns = ['--columns', 'input,status,exit,last,out'];
  const listed = [
    'case-2\tdone\t0\ttwo\tanswer.txt d/stdout',
    'case-10\tfailed\t3\twhy\t-',
    'long\tdone\t0\tend\t-',
    'silent\tdone\t0\t-\t-',
  ];
  const inAnyOrder = (text: string): string[] => text.trimEnd().split('\n').toSorted();
  assert.deepEqual(inAnyOrder(await results(...columns)), listed.toSorted());
  assert.deepEqual(inAnyOrder(await results(...columns, '--failed')), [listed[1]]);

  const target = join(fixture.path, 'exported');
  const read = (name: string): string => readFileSync(join(target, name), 'utf8');
  await results('--export', target, '--done');
  assert.ok(!existsSync(join(target, 'case-10')));
  await results('--export', target, '--failed');
  assert.deepEqual(
    [
      'case-2/stdout',
      'case-2/answer.txt',
      'case-2/d/stdout',
      'case-10/stderr',
      'silent/stderr',
    ].map(read),
    ['two\n', 'x\n', 'y\n', 'why\n', 'only an error\n'],
  );
  assert.equal(read('long/stdout').length, LONG_BYTES + '\nend\n'.length);
  rmSync(join(target, 'case-2/answer.txt'));
  await results('--export', target, '--done');
  assert.equal(read('case-2/answer.txt'), 'x\n', 'what is missing comes back');
  const refused = await command(['results', fixture.output, '--export', fixture.input]);
  assert.equal(refused.status, 2);

  rmSync(join(fixture.output, '.flockstep'), { recursive: true });
  assert.deepEqual(inAnyOrder(await results(...columns)), listed.slice(0, 3).toSorted());
});
