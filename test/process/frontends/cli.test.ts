/** Tests the CLI as users and scripts see it: messages, output streams and exit statuses. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { golden } from '../../support/golden.ts';
import { flockstep, makeFixture, reportIn } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';

const oneLine = (text: string): string => {
  assert.match(text, /^[^\n]+\n$/, 'exactly one line');
  return text;
};

test('a usage error prints one line on standard error and exits with 2', async (t) => {
  for (const words of [
    ['run', '--workrs', '2', '--', 'x'],
    ['rnu'],
    ['run', '--masters', '1025', '--', 'x'],
    ['run', '--input', '/nonexistent', '--', 'true'],
  ] as const) {
    const ended = await command(words);
    assert.equal(ended.status, 2, ended.stderr);
    golden(t, oneLine(ended.stderr));
    assert.equal(ended.stdout, '');
  }
  const alone = await flockstep(t, []).ended;
  assert.equal(alone.status, 2);
  assert.match(alone.stderr, /Usage: flockstep COMMAND/);
});

test('a usage error refers to the help of the command that was typed', async (t) => {
  const { path: cwd } = makeFixture(t, 0);
  for (const [line, help] of [
    ['status --wrong', 'status --help'],
    ['--all logs a b c', 'logs --help'],
    ['help gc --wrong', 'gc --help'],
    ['rnu status', '--help'],
    ['run --input absent -- true', 'run --help'],
    ['run --masters 2 --input absent -- true', 'run --help'],
    ['explore --input absent -- true {} {out}', 'explore --help'],
    ['master --size 1 --create --input absent -- true', 'master --help'],
    ['submit --dry-run --input absent -- true', 'submit --help'],
  ] as const) {
    const { status, stderr } = await command(line.split(' '), { cwd });
    assert.equal(status, 2, stderr);
    assert.ok(stderr.endsWith(`See \`flockstep ${help}\`. [E_USAGE]\n`), `${line}: ${stderr}`);
  }
});

test('help, version, explain and completion go to standard output', async (t) => {
  for (const [words, expected] of [
    [['--version'], /^flockstep \d+\.\d+\.\d+\n$/],
    [['run', '--help'], /--max-attempts N .*\(default: 3\)/s],
    [['run', '--help', '--all'], /^Lock and file system:$/m],
    [['explain', 'E_NO_SPACE'], /E_NO_SPACE \(exit status 75\)/],
    [['explain', '75', '--json'], /"code":"E_INTERRUPTED"/],
    [['completion', 'bash'], /complete -o filenames -F _flockstep flockstep/],
  ] as const) {
    const ended = await command(words);
    assert.deepEqual([ended.status, ended.stderr], [0, ''], words.join(' '));
    assert.match(ended.stdout, expected);
  }
  const wrong = await flockstep(t, ['explain', 'E_NOSPACE']).ended;
  assert.equal(wrong.status, 2);
  golden(t, oneLine(wrong.stderr));
});

test('an unusable directory produces a single error line that names it, even with several masters', async (t) => {
  const fixture = makeFixture(t, 1);
  const link = join(fixture.path, 'link');
  mkdirSync(join(fixture.path, 'real'));
  symlinkSync(join(fixture.path, 'real'), link);
  const foreign = join(fixture.path, 'foreign');
  mkdirSync(foreign);
  writeFileSync(join(foreign, 'thesis.tex'), 'dear');
  for (const masters of ['1', '2'])
    for (const dir of [link, foreign, join(fixture.path, 'no', 'parent')]) {
      const places = ['--input', fixture.input, '--output', fixture.output, '--dir', dir];
      const ended = await command([
        ...['run', ...places, '--masters', masters, '--json'],
        ...['--', fixture.quick],
      ]);
      assert.equal(ended.status, 69, ended.stderr);
      assert.ok(oneLine(ended.stderr).includes(dir), ended.stderr);
      const report = reportIn(ended);
      assert.deepEqual([report.exitCode, report.error?.code], [69, 'E_DIRECTORY']);
    }
  assert.equal(readFileSync(join(foreign, 'thesis.tex'), 'utf8'), 'dear');
});

test('a nonexistent command is rejected before anything is written', async (t) => {
  const fixture = makeFixture(t, 1);
  const places = ['--input', fixture.input, '--output', fixture.output];
  const ended = await command(['run', ...places, '--', './no-such-program', '{}']);
  assert.equal(ended.status, 2);
  assert.match(oneLine(ended.stderr), /no-such-program.*\[E_COMMAND\]/);
});

test('run writes data to stdout and messages to stderr, and a second run has nothing to do', async (t) => {
  const fixture = makeFixture(t, 20);
  const words = ['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2'];
  const run = [...words, '--workers', '2', '--json', '--', fixture.quick, '{}'];
  const first = await flockstep(t, run).ended;
  assert.equal(first.status, 0, first.stderr);
  const report = reportIn(first);
  assert.equal(first.stdout.trim().split('\n').length, 1);
  assert.deepEqual(
    [report.items, report.published, report.failed, report.remaining, report.attempts],
    [20, 20, 0, 0, 20],
  );
  assert.deepEqual([report.masters, report.clients, report.verified], [2, 1, false]);
  assert.deepEqual(
    report.perMaster.map(({ rank, workers }) => [rank, workers]),
    [
      [0, 2],
      [1, 2],
    ],
  );
  assert.equal(report.renewals, null, 'one client has nothing to renew');
  assert.equal(report.quiescence?.votes, 2);
  assert.match(first.stderr, /: all 20 items done \(/);
  assert.ok(!first.stderr.includes('\u001b'), 'no control sequences in a pipe');
  const second = await command(run);
  assert.equal(second.status, 0, second.stderr);
  const again = reportIn(second);
  assert.deepEqual([again.epoch, again.attempts, again.published], [report.epoch, 0, 20]);
  assert.match(second.stderr, /: all 20 items done already \(/);
  assert.equal(fixture.executions().length, 20);
  const wrong = await command([...words, '--epoch', 'a'.repeat(64), '--', fixture.quick, '{}']);
  assert.equal(wrong.status, 64, wrong.stderr);
});

test('a run with failed items exits with 1 and lists their reasons, and logs shows their output', async (t) => {
  const fixture = makeFixture(t, 3);
  const script = `cat "$1"; case $(cat "$1") in *1) echo boom >&2; exit 3;; esac`;
  const ended = await command([
    ...['run', '--input', fixture.input, '--output', fixture.output, '--max-attempts', '2'],
    ...['--json', '--', 'sh', '-c', script, 'sh', '{}'],
  ]);
  assert.equal(ended.status, 1, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual([report.published, report.failed, report.attempts], [2, 1, 4]);
  const [failure] = report.failedItems;
  assert.equal(failure?.name, '1.txt');
  assert.match(failure?.reason ?? '', /3/);
  assert.match(ended.stderr, /^ {2}1\.txt: exit status 3: boom$/m);
  const proposed = /logs: +flockstep (logs .*)/.exec(ended.stderr)?.[1] ?? '';
  const last = await flockstep(t, proposed.split(' ')).ended;
  assert.deepEqual([last.status, last.stderr], [0, '']);
  assert.equal(last.stdout.match(/^boom$/gm)?.length, 1, 'the last attempt');
  assert.match(last.stdout, /exit 3 after/);
  const whole = ['logs', fixture.output, '1.txt'];
  const logs = await command(whole);
  assert.equal(logs.stdout.match(/^boom$/gm)?.length, 2, logs.stderr);
  const asJson = await command([...whole, '--json']);
  const parsed = JSON.parse(asJson.stdout) as { schema: string; executions: unknown[] };
  assert.deepEqual([parsed.schema, parsed.executions.length], ['flockstep-logs-v1', 2]);
  const file = await command([
    ...['logs', '--output', fixture.output, join(fixture.input, '1.txt')],
  ]);
  assert.equal(file.stdout, logs.stdout, 'by the path of the input');
  const none = await command(['logs', '--output', fixture.output, 'ffff']);
  assert.deepEqual([none.status, none.stdout], [1, '']);
});

test('under a launcher, run starts a single master and only root prints the report', async (t) => {
  const fixture = makeFixture(t, 6);
  mkdirSync(fixture.output);
  const words = [
    '--input',
    fixture.input,
    '--output',
    fixture.output,
    '--json',
    '--',
    fixture.quick,
  ];
  const task = (rank: number): Record<string, string> => ({
    PMI_RANK: String(rank),
    PMI_SIZE: '2',
    PMI_JOBID: 'job',
  });
  const [root, other] = await Promise.all([
    flockstep(t, ['run', ...words, '{}'], { environment: task(0) }).ended,
    flockstep(t, ['master', '--create', ...words, '{}'], { environment: task(1) }).ended,
  ]);
  assert.deepEqual([root.status, other.status], [0, 0], root.stderr + other.stderr);
  const report = reportIn(root);
  assert.deepEqual([report.run, report.masters, report.published], ['job', 2, 6]);
  assert.equal(other.stdout, '');
  const half = await command(['master', ...words], { environment: { PMI_RANK: '0' } });
  assert.equal(half.status, 2);
  golden(t, oneLine(half.stderr));
});
