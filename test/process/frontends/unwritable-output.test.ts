/**
 * Tests that every command fails with a one-line error and a non-zero status if its output cannot
 * be written in full.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync, truncateSync } from 'node:fs';
import {
  closeSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { after, before as beforeAll, test, type TestContext } from 'node:test';
import { runCommand } from '../../support/bundle.ts';
import { COMMANDS } from '../../../src/library/options/table.ts';
import { buildShim, shimMissing } from '../../../src/testing/faults/index.ts';
import { command as inProcess } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn, type Ended, type Fixture } from '../cli-helpers.ts';
import { inLongForm, isLong } from '../../support/long.ts';
import { removeTree } from '../../support/remove-tree.ts';

/** A file size limit far above the size of any file in a small job. */
const LIMIT_KIB = 16 * 1024;
const LIMIT_BYTES = LIMIT_KIB * 1024;
const LIMITED = `ulimit -f ${LIMIT_KIB}`;
const TO_FULL_DEVICE = 'exec >/dev/full';

const ECHO = ['--quiet', '--', 'echo', '{}', ':::', 'a', 'b'];
const ALONE = ['--size', '1', '--rank', '0'];

/**
 * For each command, arguments that make it print something. The working directory contains the
 * finished jobs `out` and `explored`.
 */
const PRINTING: Readonly<Record<string, readonly string[]>> = {
  run: ['--output', 'new-run', '--print', ...ECHO],
  master: ['--output', 'new-master', ...ALONE, '--print', ...ECHO],
  explore: [
    '--output',
    'new-explore',
    '--input',
    'in',
    '--print',
    '--quiet',
    '--',
    'echo',
    '{out}',
  ],
  submit: ['--dry-run', ...ECHO],
  wait: ['out', '--quiet', '--json'],
  agent: ['--output', 'new-agent', ...ALONE, '--quiet'],
  qualify: ['--dir', 'new-qualify', ...ALONE, '--quiet', '--json'],
  doctor: ['.'],
  explain: ['75'],
  completion: ['bash'],
  lock: ['some.lock'],
  logs: ['out', 'a'],
  results: ['out'],
  findings: ['explored'],
  report: ['out', '-o', '-'],
  verify: ['out'],
  inspect: ['out/.flockstep/views/1.json'],
  status: ['out'],
  top: ['out'],
  why: ['out'],
  leases: ['list', 'out'],
  gc: ['out'],
  stop: ['out'],
  pause: ['out'],
  resume: ['out'],
  cancel: ['out', 'a'],
  add: ['out', ':::', 'a'],
};

const plainLines = COMMANDS.map(({ name }) => [name, ...(PRINTING[name] ?? [])]);
const jsonLines = COMMANDS.filter(({ flags }) => flags.includes('json')).map(({ name }) => [
  name,
  '--json',
  ...(PRINTING[name] ?? []).filter((word) => word !== '--print' && word !== '--json'),
]);
const otherLines = [
  ['--version'],
  ['--help'],
  ['help', 'run'],
  ['run', '--dry-run', ...ECHO],
  ['run', '--output', 'new-masters', '--masters', '2', '--print', '--keep-order', ...ECHO],
  ['results', 'out', '--csv'],
];

const allLines = [...jsonLines, ...plainLines, ...otherLines];

/**
 * These commands run a job, proof or measurement before printing, so their JSON variants are tested
 * only with FLOCKSTEP_TEST_LONG=1.
 */
const COSTLY = new Set(['master', 'explore', 'qualify', 'doctor', 'why']);
const shortLines = [
  ...jsonLines.filter(([name = '']) => !COSTLY.has(name)),
  ...plainLines,
  ...otherLines,
];

const finish = async (cwd: string, words: readonly string[]): Promise<void> => {
  const run = await inProcess(words, { cwd });
  assert.equal(run.status, 0, run.stderr);
};

/** A directory with the finished jobs. Each test gets its own copy. */
const template = mkdtempSync(join(tmpdir(), 'flockstep-unwritable-'));
after(() => removeTree(template));
beforeAll(async () => {
  mkdirSync(join(template, 'in'));
  writeFileSync(join(template, 'in/0.txt'), 'input 0\n');
  await finish(template, ['run', '--output', 'out', ...ECHO]);
  await finish(template, [
    'explore',
    '--output',
    'explored',
    '--input',
    'in',
    '--',
    'echo',
    '{out}',
  ]);
});

const fixtureWithJobs = (t: TestContext): Fixture => {
  const fixture = makeFixture(t, 0);
  cpSync(template, fixture.path, { recursive: true });
  return fixture;
};

/** A sparse file that is `room` bytes short of the size limit. */
const nearlyFull = (fixture: Fixture, name: string, room: number): string => {
  const path = join(fixture.path, name);
  writeFileSync(path, '');
  truncateSync(path, LIMIT_BYTES - room);
  return path;
};

const assertOneLine = ({ status, stderr }: Ended, exitCode: number, cause: string): void => {
  assert.match(stderr, new RegExp(`^flockstep: [^\\n]*${cause}[^\\n]*\\[E_[A-Z_]+\\]\\n$`));
  assert.equal(status, exitCode);
};

/**
 * Runs a command with standard input left open, so that `agent` can exit only because of the failed
 * write.
 */
const runPrinting = (
  t: TestContext,
  words: readonly string[],
  { cwd, before }: { readonly cwd: string; readonly before: string },
): Promise<Ended> => {
  const { child, ended } = flockstep(t, words, {
    cwd,
    before: `rm -rf new-*; mkdir -p new-master/.flockstep new-agent new-qualify; ${before}`,
    stdin: null,
  });
  if (words[0] === 'agent') child.stdin?.write('{"type":"hello","v":1}\n');
  return ended;
};

/** These need a separate process, because they always use the real standard streams. */
const needsProcess = (words: readonly string[]): boolean =>
  words[0] === 'agent' || words[0] === 'lock';

/** Runs a command inside this process, with /dev/full as the descriptor of its standard output. */
const printToFullDevice = async (words: readonly string[], cwd: string): Promise<Ended> => {
  for (const name of readdirSync(cwd))
    if (name.startsWith('new-')) rmSync(join(cwd, name), { recursive: true });
  for (const name of ['new-master/.flockstep', 'new-qualify'])
    mkdirSync(join(cwd, name), { recursive: true });
  const fd = openSync('/dev/full', 'w');
  const stdout = Object.assign(new PassThrough().resume(), { isTTY: false, columns: 0, fd });
  const stderr = Object.assign(new PassThrough(), { isTTY: false, columns: 0 });
  const said = text(stderr);
  const before = process.cwd();
  try {
    process.chdir(cwd);
    const status = await runCommand(words, { stdout, stderr });
    stderr.end();
    return { status, stdout: '', stderr: await said };
  } finally {
    process.chdir(before);
    closeSync(fd);
  }
};

/**
 * Returns the expected exit status. Commands that store a request exit with 1, because 75 would
 * mean that the request was not stored.
 */
const statusOf = ([command = '']: readonly string[]): number =>
  ['stop', 'pause', 'resume', 'cancel', 'add'].includes(command) ? 1 : 75;

/** Strips the proof's outcome, which `qualify` always prints to standard error. */
const withoutVerdict = (words: readonly string[], ended: Ended): Ended =>
  words[0] === 'qualify'
    ? { ...ended, stderr: ended.stderr.slice(ended.stderr.search(/^flockstep: write/m)) }
    : ended;

test('every flockstep command has a test case for unwritable standard output', () => {
  assert.deepEqual(Object.keys(PRINTING).toSorted(), COMMANDS.map(({ name }) => name).toSorted());
});

test('every command fails when its standard output is a full device', async (t) => {
  const { path } = fixtureWithJobs(t);
  for (const words of isLong ? allLines : shortLines)
    await t.test(words.join(' '), { timeout: 60_000 }, async (each) => {
      const ended = needsProcess(words)
        ? await runPrinting(each, words, { cwd: path, before: TO_FULL_DEVICE })
        : await printToFullDevice(words, path);
      assertOneLine(
        withoutVerdict(words, ended),
        statusOf(words),
        'write to standard output: ENOSPC',
      );
    });
});

test('a command fails when its standard output is truncated by a short write', async (t) => {
  const fixture = fixtureWithJobs(t);
  // A sample suffices, because the previous test shows that all commands write through the same
  // stream.
  const sample = plainLines.filter(([name = '']) => ['run', 'agent', 'results'].includes(name));
  for (const words of isLong ? allLines : sample)
    await t.test(words.join(' '), { timeout: 60_000 }, async (each) => {
      const file = nearlyFull(fixture, 'stdout', 1);
      const before = `${LIMITED}; exec >>stdout`;
      const ended = await runPrinting(each, words, { cwd: fixture.path, before });
      assertOneLine(
        withoutVerdict(words, ended),
        statusOf(words),
        'write to standard output: EFBIG',
      );
      assert.equal(statSync(file).size, LIMIT_BYTES);
    });
});

test('neither a closed output pipe nor an unwritable notice on stderr makes a command fail', async (t) => {
  const { path } = fixtureWithJobs(t);
  const printing = ['run', '--output', 'piped', '--print', ...ECHO];
  for (const words of [...inLongForm(['--version']), ['results', 'out'], printing]) {
    const { child, ended } = flockstep(t, words, { cwd: path });
    child.stdout?.destroy();
    assert.deepEqual(await ended, { status: 0, stdout: '', stderr: '' });
  }
  // The next run must not report a gap in the output, even if it appends to a file.
  const appended = await flockstep(t, printing, { cwd: path, before: 'exec >>printed' }).ended;
  assert.doesNotMatch(appended.stderr, /may not have printed/);
  const options = { cwd: path, before: 'exec 2>/dev/full' };
  assert.equal((await flockstep(t, ['report', 'out'], options).ended).status, 0);
});

test('a run that cannot write its --print output keeps its results, and the next run prints all of them', async (t) => {
  for (const redirection of [TO_FULL_DEVICE, 'exec 2>/dev/full']) {
    const fixture = makeFixture(t, 3);
    const words = ['run', '--input', 'in', '--output', 'out', '--print', fixture.quick];
    const first = await flockstep(t, words, { cwd: fixture.path, before: redirection }).ended;
    assert.equal(first.status, 75);
    if (redirection === TO_FULL_DEVICE)
      assert.match(first.stderr, /all 3 items done \(.*, exit 75\)\n.*\n.*\[E_NO_SPACE\]\n$/);
    const second = await inProcess(words, { cwd: fixture.path });
    assert.equal(second.status, 0);
    assert.equal(
      second.stdout,
      (await inProcess(['results', 'out', '--print'], { cwd: fixture.path })).stdout,
    );
    assert.equal(second.stderr.match(/^err$/gm)?.length, 3);
    assert.equal(fixture.executions().length, 3);
  }
});

test('a failed write to --joblog leaves no partial line and makes the run exit with 75 @gate', async (t) => {
  const fixture = makeFixture(t, 0);
  const log = nearlyFull(fixture, 'log', 10);
  const words = ['run', '--output', 'out', '--joblog', 'log', '--json', '--metrics', 'm', ...ECHO];
  const ended = await flockstep(t, words, { cwd: fixture.path, before: LIMITED }).ended;
  assertOneLine(ended, 75, 'write to log: EFBIG');
  assert.equal(statSync(log).size, LIMIT_BYTES - 10);
  const { exitCode, error, published } = reportIn(ended);
  assert.deepEqual([exitCode, error?.code, published], [75, 'E_NO_SPACE', 2]);
  assert.match(readFileSync(join(fixture.path, 'm'), 'utf8'), /^flockstep_exit_status\S* 75$/m);
  const device = ['run', '--output', 'other', '--joblog', '/dev/full', ...ECHO];
  const full = await inProcess(device, { cwd: fixture.path });
  assertOneLine(full, 75, 'write to /dev/full: ENOSPC');
});

test('an export or report that hits a write error leaves no partial file and can be repeated', async (t) => {
  const noisy = ['--quiet', '--', 'sh', '-c', 'head -c 3000 /dev/zero >&$1', 'sh', '{}', ':::'];
  const { path } = makeFixture(t, 0);
  await finish(path, ['run', '--output', 'out', ...noisy, '1', '2']);
  const sizes = (): number[] =>
    readdirSync(join(path, 'tree'), { recursive: true, encoding: 'utf8' })
      .filter((name) => name !== '.flockstep-export')
      .map((name) => statSync(join(path, 'tree', name)))
      .filter((status) => status.isFile() && status.size > 0)
      .map(({ size }) => size);
  const limited = { cwd: path, before: 'ulimit -f 1' };
  const words = ['results', 'out', '--export', 'tree'];
  assertOneLine(await flockstep(t, words, limited).ended, 75, 'tree/1/stdout: EFBIG');
  assert.deepEqual(sizes(), []);
  assert.equal((await inProcess(words, { cwd: path })).status, 0);
  assert.deepEqual(sizes(), [3000, 3000]);

  const before = readdirSync(path);
  assertOneLine(await flockstep(t, ['report', 'out'], limited).ended, 75, 'report.html.*EFBIG');
  assert.deepEqual(readdirSync(path), before);
});

test(
  'a command fails on a write error that only fsync or close reports',
  { skip: shimMissing() },
  async (t) => {
    const { path } = fixtureWithJobs(t);
    const shim = buildShim(path);
    const running = ['run', '--output', 'new'];
    const cases = [
      { words: ['results', 'out'], struck: '/target$', before: 'exec >target' },
      { words: [...running, '--print', ...ECHO], struck: '/target$', before: 'exec >target' },
      { words: [...running, '--joblog', 'target', ...ECHO], struck: '/target$' },
      { words: [...running, '--metrics', 'target', ...ECHO], struck: '.part$', absent: 'target' },
      { words: ['report', 'out', '-o', 'target'], struck: '.part$', absent: 'target' },
      {
        words: ['results', 'out', '--export', 'target'],
        struck: 'target/a/',
        absent: 'target/a/stdout',
      },
    ];
    for (const call of ['fsync', 'close'])
      for (const { words, struck, before = ':', absent } of cases.filter(
        (each) => isLong || call === 'fsync' || each.words[0] !== 'run',
      ))
        await t.test(`an EIO from ${call} fails the command: ${words.join(' ')}`, async (each) => {
          shim.set([`${call} lost EIO * ${struck} cli/main.js`]);
          const { environment } = shim;
          const options = { cwd: path, environment, before: `rm -rf new target; ${before}` };
          assertOneLine(await flockstep(each, words, options).ended, 69, 'EIO');
          if (absent !== undefined) assert.ok(!existsSync(join(path, absent)));
        });
    shim.set(['mkdir fail EDQUOT * unmade']);
    const options = { cwd: path, environment: shim.environment };
    const unmade = await flockstep(t, ['results', 'out', '--export', 'unmade'], options).ended;
    assertOneLine(unmade, 75, 'unmade: EDQUOT');
  },
);
