/**
 * Tests how the contents of {out} are stored: large files, links, unusual names, and files from
 * failed attempts.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults } from 'flockstep';
import { isLong } from '../../support/long.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn, type Fixture } from '../cli-helpers.ts';
import { procFile, withDescendants } from '../../support/processes.ts';

/** Returns the arguments for a job that runs `script` in {out}, with the input as $1. */
const runWords = (fixture: Fixture, options: readonly string[], script: string): string[] => [
  ...['run', '--input', fixture.input, '--output', fixture.output, '--json', ...options],
  ...['--', 'sh', '-c', `cd "$2" || exit 9\n${script}`, 'sh', '{}', '{out}'],
];

const succeed = async (...words: readonly string[]): Promise<string> => {
  const { status, stdout, stderr } = await command(words);
  assert.equal(status, 0, stderr);
  return stdout;
};

const exportAll = async ({ path, output }: Fixture, ...options: string[]): Promise<string> => {
  await succeed('results', output, '--export', join(path, 'exported'), ...options);
  return join(path, 'exported');
};

/**
 * Returns the files and links below `root`. Names and link targets are decoded as Latin-1 to
 * preserve every byte.
 */
const treeOf = (root: string, prefix = ''): Record<string, string> => {
  const bytesOf = (name: string): Buffer =>
    Buffer.concat([Buffer.from(`${root}/`), Buffer.from(name, 'latin1')]);
  const tree: Record<string, string> = {};
  for (const leaf of fs.readdirSync(bytesOf(prefix), 'latin1')) {
    const name = prefix + leaf;
    const status = fs.lstatSync(bytesOf(name));
    if (status.isDirectory()) Object.assign(tree, treeOf(root, `${name}/`));
    else if (status.isFile()) tree[name] = fs.readFileSync(bytesOf(name), 'latin1');
    else tree[name] = `-> ${fs.readlinkSync(bytesOf(name), 'latin1')}`;
  }
  return tree;
};

const SILENT = { stdout: '', stderr: '' };

test("export preserves symlinks and unusual names, and never writes through an earlier export's symlink", async (t) => {
  const fixture = makeFixture(t, 1);
  const outside = join(fixture.path, 'outside');
  fs.mkdirSync(outside);
  fs.writeFileSync(join(outside, 'x'), 'mine');
  const first = String.raw`odd=$(printf '\377'); mkdir "$odd" becomes-link
    printf 1 >"$odd/$odd"; printf 2 >'\xff'; printf 3 >"$(printf 'a\nb')"; printf 4 >becomes-link/x
    ln -s "$odd" "link$odd"; ln -s '${outside}' becomes-directory; ln -s '${outside}/x' becomes-file`;
  assert.equal((await command(runWords(fixture, [], first))).status, 0);
  const exported = join(await exportAll(fixture), '0.txt');
  assert.deepEqual(treeOf(exported), {
    ...SILENT,
    '\xff/\xff': '1',
    '\\xff': '2',
    'a\nb': '3',
    'becomes-link/x': '4',
    'link\xff': '-> \xff',
    'becomes-directory': `-> ${outside}`,
    'becomes-file': `-> ${outside}/x`,
  });
  await succeed('verify', fixture.output);
  for await (const { path } of readResults({ output: fixture.output }))
    assert.match(await succeed('inspect', join(fixture.output, path ?? '')), /symbolic link/);

  const second = `mkdir becomes-directory; printf 5 >becomes-directory/x; printf 6 >becomes-file
    ln -s '${outside}' becomes-link`;
  assert.equal((await command(runWords(fixture, ['--rerun', 'all'], second))).status, 0);
  await exportAll(fixture);
  assert.deepEqual(treeOf(exported), {
    ...SILENT,
    'becomes-directory/x': '5',
    'becomes-file': '6',
    'becomes-link': `-> ${outside}`,
  });
  assert.deepEqual(treeOf(outside), { x: 'mine' });
});

test('with --feedback, a symlink in {out} never becomes an item, even in a second run', async (t) => {
  const fixture = makeFixture(t, 1);
  const script = 'echo child >child; ln -s "$1" link';
  for (let runs = 0; runs < 2; runs++) {
    const ended = await command(runWords(fixture, ['--feedback'], script));
    assert.deepEqual([ended.status, reportIn(ended).items], [0, 2], ended.stderr);
  }
});

for (const results of ['files', 'table'])
  test(`a failed item keeps its last attempt's files, and exceeding an output limit is not retried (--results ${results})`, async (t) => {
    const fixture = makeFixture(t, 5);
    const script = `cat "$1" >>'${fixture.path}/marks'
      case $(cat "$1") in
        *0) grep -c 0 '${fixture.path}/marks' >attempt; ln -s attempt link; exit 3;;
        *1) printf 12345678901 >large;;
        *2) touch a b c;;
        *3) mkfifo pipe; printf 1 >file;;
        *4) exit 3;;
      esac`;
    const limits = ['--max-out-bytes', '10', '--max-out-files', '2', '--max-attempts', '2'];
    const ended = await command(runWords(fixture, [...limits, '--results', results], script));
    assert.equal(ended.status, 1, ended.stderr);
    const executions = fixture.executions().map((line) => line.slice(-1));
    assert.equal(executions.toSorted().join(''), '00123344');
    const reasons = new Map(reportIn(ended).failedItems.map(({ name, reason }) => [name, reason]));
    assert.match(reasons.get('1.txt') ?? '', /--max-out-bytes/);
    assert.match(reasons.get('2.txt') ?? '', /--max-out-files/);
    const exported = await exportAll(fixture, '--failed');
    assert.deepEqual(
      [0, 1, 2, 3, 4].map((index) => treeOf(join(exported, `${index}.txt`))),
      [
        { ...SILENT, attempt: '2\n', link: '-> attempt' },
        { ...SILENT, large: '12345678901' },
        { ...SILENT, a: '', b: '', c: '' },
        { ...SILENT, file: '1' },
        SILENT,
      ],
    );
  });

/** Zero if the process has ended. */
const peakResidentBytes = (pid: number): number =>
  1024 * Number(/^VmHWM:\s*(\d+) kB$/m.exec(procFile(pid, 'status'))?.[1] ?? 0);

test('a large output file is hard-linked into place with little memory and without any master being dropped', async (t) => {
  const fixture = makeFixture(t, 4);
  const [bytes, memberTtl] = isLong ? [5e9, '3'] : [3e8, '60'];
  const script = `case $(cat "$1") in *0) truncate -s ${bytes} large; stat -c %i large;; esac`;
  const options = ['--masters', '2', '--workers', '1', '--member-ttl', memberTtl, '--fail-fast'];
  const running = flockstep(t, runWords(fixture, options, script));
  let peakBytes = 0;
  const timer = setInterval(() => {
    peakBytes = Math.max(
      peakBytes,
      ...withDescendants(running.child.pid ?? 0).map(peakResidentBytes),
    );
  }, 250);
  const ended = await running.ended.finally(() => clearInterval(timer));
  assert.equal(ended.status, 0, ended.stderr);
  const { published, masters, view } = reportIn(ended);
  assert.deepEqual({ published, masters, view }, { published: 4, masters: 2, view: 1 });
  t.diagnostic(`${bytes} bytes passed with at most ${Math.round(peakBytes / 1e6)} MB resident`);
  assert.ok(peakBytes > 0 && peakBytes <= 200e6, `${peakBytes} bytes resident`);
  const exported = join(await exportAll(fixture), '0.txt');
  const { size, ino } = fs.statSync(join(exported, 'large'), { bigint: true });
  assert.equal(size, BigInt(bytes));
  const written = BigInt(fs.readFileSync(join(exported, 'stdout'), 'utf8'));
  const stored = fs.readdirSync(join(fixture.output, 'files'), {
    recursive: true,
    encoding: 'utf8',
  });
  const inodeOf = (name: string) =>
    fs.statSync(join(fixture.output, 'files', name), { bigint: true }).ino;
  assert.ok(stored.map(inodeOf).includes(written));
  // Root could write through a read-only link, so it gets a copy.
  assert.equal(ino === written, process.getuid?.() !== 0);
});
