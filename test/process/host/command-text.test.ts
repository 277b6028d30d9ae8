/**
 * Tests that names, arguments, environment variables and directories reach a command unchanged,
 * whatever bytes they contain.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command as runCommand } from '../../support/command.ts';
import { golden } from '../../support/golden.ts';
import { flockstep, makeFixture, reportIn } from '../cli-helpers.ts';
import { printedIn } from '../job-files.ts';
import { startPool } from '../workers-helpers.ts';

/**
 * Node cannot pass the non-UTF-8 byte 0xE9 in an argument, so the shell that starts flockstep
 * substitutes it for each `@`.
 */
const WITH_BYTES = 'e=$(printf "\\351"); rest=("${@:3}"); set -- "$1" "$2" "${rest[@]//@/$e}"';

test('shell syntax in a file name is never executed by a script, and --dry-run matches the job log @gate', async (t) => {
  const { path: cwd, input, output } = makeFixture(t, 0);
  const names = ['$(touch ran)', "it's a", '`touch ran`'];
  for (const name of names) writeFileSync(join(input, name), name);
  const words = ['--input', 'in', '--output', 'out', '-I', '%', '--joblog', 'log'];
  const command = ['--', 'sh', '-c', 'x=`cat %`; echo "$x" {}'];
  const dry = await flockstep(t, ['run', '--dry-run', ...words, ...command], { cwd }).ended;
  assert.equal(dry.status, 1);
  assert.match(dry.stderr, /`touch ran`: not run: % appears in backquotes/);
  const ended = await flockstep(t, ['run', '--masters', '2', '--json', ...words, ...command], {
    cwd,
  }).ended;
  assert.equal(ended.status, 1, ended.stderr);
  assert.deepEqual(
    reportIn(ended).failedItems.map(({ name }) => name),
    ['`touch ran`'],
  );
  assert.deepEqual(printedIn(output), {
    '$(touch ran)': '$(touch ran) {}\n',
    "it's a": "it's a {}\n",
  });
  assert.ok(!existsSync(join(cwd, 'ran')));
  const logged = readFileSync(join(cwd, 'log'), 'utf8').trimEnd().split('\n').slice(1);
  assert.deepEqual(
    logged.map((line) => line.split('\t').at(-1) ?? '').toSorted(),
    dry.stdout.trimEnd().split('\n').toSorted(),
  );
});

test('a value that names a file is quoted in a script, so a redirection cannot truncate the wrong file @gate', async (t) => {
  const { input: cwd } = makeFixture(t, 0);
  const names = ['day', 'day one', 'day (2)'];
  for (const name of names) writeFileSync(join(cwd, name), 'b\na\n');
  const words = ['--', 'sh', '-c', 'sort {} >{}.sorted', ':::', ...names];
  const dry = await runCommand(['run', '--dry-run', ...words], { cwd });
  assert.ok(dry.stdout.includes(String.raw`>'\''day one'\''.sorted`), dry.stdout);
  const { status, stderr } = await runCommand(['run', ...words], { cwd });
  assert.equal(status, 0, stderr);
  assert.doesNotMatch(stderr, /warning/);
  for (const name of names) {
    assert.equal(readFileSync(join(cwd, name), 'utf8'), 'b\na\n');
    assert.equal(readFileSync(join(cwd, `${name}.sorted`), 'utf8'), 'a\nb\n');
  }
});

test('non-UTF-8 bytes in arguments and environment variables reach commands unchanged in a run with several masters', async (t) => {
  const { path: cwd, output } = makeFixture(t, 0);
  const before = `${WITH_BYTES}; mkdir -p d$e; cd d$e; export V=v$e; set -- env N$e=n "$@"`;
  const script =
    'echo "$1 $2 $V ${PWD##*/}" @ $(grep -az ^N@= /proc/$$/environ | tr -d "\\0") >>../got';
  const command = [
    '--',
    'sh',
    '-c',
    `${script}; echo "{}"`,
    'sh',
    'a@',
    '{}',
    ':::',
    'b@',
    '$none',
  ];
  const setup = ['--setup', 'echo @ >../setup'];
  const words = ['run', '--output', output, '--masters', '2', ...setup];
  const ended = await flockstep(t, [...words, ...command], { cwd, before }).ended;
  assert.equal(ended.status, 0, ended.stderr);
  const got = (): string[] => readFileSync(join(cwd, 'got'), 'latin1').split('\n').toSorted();
  const expected = ['', 'aé $none vé dé é Né=n', 'aé bé vé dé é Né=n'];
  assert.deepEqual(got(), expected);
  assert.equal(readFileSync(join(cwd, 'setup'), 'latin1'), 'é\n');
  assert.deepEqual(Object.keys(printedIn(output)), ['$none', String.raw`b\xe9`]);
  const alone = ['run', '--output', output, ...setup, ...command];
  const again = await flockstep(t, alone, { cwd, before }).ended;
  assert.equal(again.status, 0, again.stderr);
  assert.deepEqual(got(), expected);
});

test('an input list works in a working directory whose name is not valid UTF-8', async (t) => {
  const { path: cwd, output } = makeFixture(t, 0);
  const before = `${WITH_BYTES}; mkdir d$e; cd d$e; echo text >a; cp /bin/cat cat$e`;
  const words = ['run', '--input', '-', '--output', output, '--', './cat@'];
  const ended = await flockstep(t, words, { cwd, before, stdin: 'a\n' }).ended;
  assert.equal(ended.status, 0, ended.stderr);
  assert.deepEqual(printedIn(output), { a: 'text\n' });
});

test('an input or output path that is not valid UTF-8 is rejected before anything is created', async (t) => {
  const { path: cwd } = makeFixture(t, 1);
  for (const [options, more] of [
    [['--input', 'in', '--output', 'o@'], ':'],
    [['--input', 'd@'], ':'],
    [['--input', 'in', '--output', 'in/link/o'], 'ln -s ../d$e in/link'],
    [['--input', join(cwd, 'in')], 'cd d$e'],
  ] as const) {
    const before = `${WITH_BYTES}; mkdir -p d$e; ${more}`;
    const ended = await flockstep(t, ['run', ...options, '--', 'cat'], { cwd, before }).ended;
    assert.equal(ended.status, 2);
    golden(t, ended.stderr);
  }
  assert.deepEqual(readdirSync(cwd, 'latin1').toSorted(), [
    'dé',
    'in',
    'marks',
    'patient.sh',
    'quick.sh',
  ]);
});

test('commands receive arbitrary bytes in arguments and environment variables, whether they are spawned from Node threads or from Python', async (t) => {
  for (const starter of ['threads', 'python'] as const) {
    const bench = await startPool(t, { starter });
    const program = join(bench.directory, 'a=b');
    writeFileSync(program, '#!/bin/sh\nprintf "%s|" "$@" "$V" "$W"', { mode: 0o755 });
    const argv = [program, "\udce9'$(x)\\\n", '', '-\udc80\udcff'];
    const result = await bench.run(argv, { environment: { V: '\udce9\n', W: 'w' } });
    const output = Buffer.from(result.stdoutBase64, 'base64').toString('latin1');
    assert.equal(output, "é'$(x)\\\n||-\u0080ÿ|é\n|w|", starter);
  }
});

test('tabs and carriage returns in arguments are escaped in the job log', async (t) => {
  const { path: cwd } = makeFixture(t, 0);
  const words = ['run', '--joblog', 'log', '--workers', '1', '--', 'echo', ':::', 'a\tb', 'c\rd'];
  assert.equal((await flockstep(t, words, { cwd }).ended).status, 0);
  const lines = readFileSync(join(cwd, 'log'), 'utf8').trimEnd().split('\n').slice(1);
  assert.deepEqual(
    lines.map((line) => line.split('\t').slice(8)),
    [[`echo "$(printf 'a\\tb')"`], [`echo "$(printf 'c\\015d')"`]],
  );
});

test('control characters in a name or path reach neither messages nor the job log', async (t) => {
  const { path: cwd } = makeFixture(t, 0);
  const name = 'a\u001b[2J\u009b';
  const failing = ['--max-attempts', '1', '--', 'test', 'b', '=', ':::', name, 'b'];
  const texts: string[] = [];
  for (const words of [
    ['run', '--output', name, '--joblog', 'log', ...failing],
    ['results', name, '--export', `${name}.export`],
    ['why', name],
  ]) {
    const { stdout, stderr } = await runCommand(words, { cwd });
    texts.push(stdout + stderr);
  }
  for (const text of [...texts, readFileSync(join(cwd, 'log'), 'utf8')])
    assert.match(text, /^[\P{Cc}\t\n]+$/u);
});
