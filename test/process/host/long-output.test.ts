/**
 * Tests that long output is stored only once, that `logs` shows all of it, and that no item is lost
 * to a full disk.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';
import { fullDiskLineOf } from '../../../src/runner/scheduler/full-disk.ts';
import { overlongOutputOf } from '../../../src/runner/scheduler/output-limits.ts';
import { command } from '../../support/command.ts';
import { sha256, temporaryDirectory } from '../../support/fs.ts';
import { mountSmall } from '../../support/mounts.ts';
import { tagIf } from '../../support/tags.ts';

const NUMBERS = execFileSync('seq', ['150000'], { encoding: 'utf8' });

const run = (output: string, script: string, more: readonly string[] = []) =>
  command(['run', '--output', output, ...more, '--', 'sh', '-c', script, 'sh', '{}', ':::', 'a']);

/** Splits the text printed by `logs` into the output of each execution. */
const executionsIn = (text: string): string[] => text.split(/^--- .*\n/m).filter(Boolean);

const bytesBelow = (root: string): number =>
  readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(root, name)))
    .reduce((sum, status) => sum + (status.isFile() ? status.size : 0), 0);

test('long output is stored only once, and logs does not print a damaged output file @gate', async (t) => {
  const output = temporaryDirectory(t);
  assert.equal((await run(output, 'seq 150000 >&2')).status, 0);
  assert.ok(bytesBelow(output) < 1.5 * NUMBERS.length);
  for (const more of [[], ['--follow']])
    assert.deepEqual(executionsIn((await command(['logs', output, 'a', ...more])).stdout), [
      NUMBERS,
    ]);

  const digest = sha256(NUMBERS);
  writeFileSync(
    join(output, 'files', digest.slice(0, 2), digest),
    NUMBERS.replace('149999', 'broken'),
  );
  const { stdout } = await command(['logs', output, 'a']);
  assert.ok(stdout.includes('output file was removed or is damaged') && !stdout.includes('broken'));
  const { stderr } = await command(['logs', output, 'a', '--json']);
  assert.match(stderr, /incomplete: the stored copy of 1 stream /);
});

test('standard output is stored whole by default, and only standard error is cut @gate', async (t) => {
  const output = temporaryDirectory(t);
  const bytes = 65 * 2 ** 20;
  await run(output, `head -c ${bytes} /dev/zero; head -c ${bytes} /dev/zero >&2`);
  const exported = join(output, 'exported');
  await command(['results', output, '--export', exported]);
  assert.equal(statSync(join(exported, 'a/stdout')).size, bytes);
  assert.ok(statSync(join(exported, 'a/stderr')).size < bytes);
});

test('an item fails if its standard output exceeds 1 GiB, unless --max-output cuts it', () => {
  const printing = (bytes: number) => ({ stdout: { bytes, sha256: '', truncated: true } });
  assert.equal(overlongOutputOf(printing(2 ** 30), {}), null);
  assert.match(overlongOutputOf(printing(2 ** 30 + 1), {}) ?? '', /--max-output/);
  assert.equal(overlongOutputOf(printing(2 ** 30 + 1), { outputBytesMax: 2 ** 26 }), null);
});

test('logs reports missing output if the output directory has been removed', async (t) => {
  const root = temporaryDirectory(t);
  const [output, dir] = [join(root, 'output'), join(root, 'records')];
  await run(output, 'seq 150000', ['--dir', dir]);
  rmSync(output, { recursive: true });
  const { status, stdout, stderr } = await command(['logs', '--dir', dir, 'a']);
  assert.equal(status, 0, stderr);
  assert.match(stdout, /the stored output file was removed.*\n--- exit 0/);
});

test('logs shows the long output of every failed attempt without storing it twice', async (t) => {
  const output = temporaryDirectory(t);
  await run(
    output,
    'seq 150000; echo $FLOCKSTEP_ATTEMPT; [ $FLOCKSTEP_ATTEMPT = 1 ] && mkfifo {out}/refused',
    ['--max-attempts', '2'],
  );
  assert.ok(bytesBelow(output) < 2.7 * NUMBERS.length);
  const { stdout } = await command(['logs', output, 'a']);
  assert.deepEqual(executionsIn(stdout), [`${NUMBERS}1\n`, `${NUMBERS}2\n`]);
});

for (const [what, script] of [
  ['long output', 'head -c 30M /dev/zero'],
  ['a file that the command removes', 'head -c 30M /dev/zero >{out}/f || { rm {out}/f; exit 1; }'],
] as const)
  test(`running out of disk space while writing ${what} stops the run without using up an attempt${tagIf(what === 'a file that the command removes', '@gate')}`, async (t) => {
    const disk = mountSmall(t, 'size=24m');
    if (disk === null) return;
    const again = () => run(join(disk, 'o'), script, ['--max-attempts', '1']);
    const stopped = await again();
    assert.equal(stopped.status, 75, stopped.stderr);
    execFileSync('mount', ['-o', 'remount,size=64m', disk]);
    assert.equal((await again()).status, 0);
  });

test("a command's disk-full error is attributed to the output disk unless its path or the free space rules that out", async () => {
  for (const [text, counts, freeBytes = 1e8] of [
    ['/usr/bin/gzip: stdout: No space left on device', true],
    ['write /o/.flockstep-stage/ab/x/out/f: disk quota exceeded\n\tat main\n', true, 1e12],
    ["sort: write failed: '/tmp/sortAb': No space left on device", false],
    ['OSError: [Errno 28] No space left on device', false, 1e12],
    ['no such file', false],
    ["cp: error writing '/home/ann/res/x': Disk quota exceeded", true, 1e12],
    ["cp: error writing '/scratch/x.bam': Disk quota exceeded", true, 1e12],
    ["cp: error writing '/home/ann/x': Disk quota exceeded", false],
    ['cache /home/ann/.cache: Disk quota exceeded\ndd: Disk quota exceeded', true, 1e12],
  ] as const) {
    const stderrBase64 = Buffer.from(text).toString('base64');
    const result = { ...noResult({ item: 'a', token: 1 }, 1), stderrBase64 };
    const lacksRoom = async (wanted = 0): Promise<string> => (freeBytes < wanted ? 'full' : '');
    const line = await fullDiskLineOf(result, ['res/x', '/scratch/x.bam'], { lacksRoom });
    assert.equal(line !== null, counts, text);
  }
});
