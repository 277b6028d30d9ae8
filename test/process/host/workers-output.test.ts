/**
 * Tests that output is stored in full up to the configured limit, and that truncation is reported.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  createReadStream,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { STDOUT_KEPT_BYTES } from '../../../src/base/records/limits.ts';
import { cutMarker } from '../../../src/base/records/output-cut.ts';
import type { OutputSpool } from '../../../src/base/ports/workers.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture } from '../cli-helpers.ts';
import { recordsIn } from '../job-files.ts';
import { itemId, shell, startPool, type Bench } from '../workers-helpers.ts';
import { temporaryDirectory, sha256 } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';
import { mountSmall } from '../../support/mounts.ts';

const UNBOUNDED = 2 ** 40;

/**
 * The memory limit for the worker host, the process that runs commands. It uses 50 MB when idle,
 * and buffering a test command's entire output would add 100 MB.
 */
const PEAK_KIB_MAX = 140_000;
const peakKib = ({ pool }: Bench): number => {
  const status = readFileSync(`/proc/${pool.hostPid}/status`, 'utf8');
  return Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]);
};

const LONG_MS = 120_000;

/**
 * Assigns a command without waiting for its result, which arrives only after the test has read the
 * command's output.
 */
const giveLong = (bench: Bench, script: string, spool?: OutputSpool): void => {
  const [worker = 0] = bench.idle;
  bench.idle.delete(worker);
  const lease = { item: itemId(2), token: 1000, environment: {}, timeoutMs: 0 };
  bench.pool.assign(worker, { ...lease, argv: shell(script), ...(spool && { spool }) });
};

test('long output is stored in full in a file, and short output is stored inline in the result', async (t) => {
  const bench = await startPool(t);
  const directory = join(bench.directory, 'not', 'yet', 'there');
  const spool = { directory, bytesMax: UNBOUNDED };
  const before = Date.now();
  const short = await bench.run(shell(`head -c ${STDOUT_KEPT_BYTES} /dev/zero; echo no >&2`), {
    spool,
  });
  assert.deepEqual(short.spooled, { stdout: null, stderr: null });
  assert.equal(Buffer.from(short.stderrBase64 ?? '', 'base64').toString(), 'no\n');
  assert.ok((short.startedAt ?? 0) >= before && (short.startedAt ?? 0) <= Date.now());
  assert.ok(!existsSync(directory), 'nothing is made without need');
  const long = await bench.run(
    shell(`seq 1000000; head -c ${STDOUT_KEPT_BYTES + 1} /dev/zero >&2`),
    {
      spool,
    },
  );
  const written = { stdout: 6_888_896, stderr: STDOUT_KEPT_BYTES + 1 };
  assert.deepEqual(long.spooled, written);
  for (const stream of ['stdout', 'stderr'] as const) {
    const bytes = readFileSync(join(directory, stream));
    assert.deepEqual([bytes.length, sha256(bytes)], [written[stream], long[stream].sha256]);
    assert.equal(long[stream].truncated, true, 'the part in the result is not all');
    const kept = Buffer.from(long[`${stream}Base64`] ?? '', 'base64');
    assert.deepEqual(kept, bytes.subarray(0, STDOUT_KEPT_BYTES));
  }
  const mode = (path: string): number => statSync(path).mode & 0o777;
  assert.deepEqual(
    [mode(directory), mode(join(directory, 'stdout'))],
    [0o777 & ~process.umask(), 0o666 & ~process.umask()],
  );
  assert.equal((await bench.run(shell('seq 1000000'))).spooled, undefined, 'only where asked');
});

test('output over the limit keeps its start and end, and the byte count and hash cover all of it', async (t) => {
  const bench = await startPool(t, { commands: { outputBytesMax: 1000 } });
  const bytesMax = 100_000;
  const directory = join(bench.directory, 'spool');
  const result = await bench.run(shell('seq 1000000'), { spool: { directory, bytesMax } });
  const file = readFileSync(join(directory, 'stdout'), 'latin1');
  const whole = spawnSync('seq', ['1000000'], { encoding: 'latin1', maxBuffer: 2 ** 23 }).stdout;
  const marker = cutMarker(whole.length - bytesMax - 65_536, 65_536);
  assert.equal(file, whole.slice(0, bytesMax) + marker + whole.slice(-65_536));
  assert.deepEqual(result.spooled, { stdout: file.length, stderr: null });
  assert.deepEqual(
    [result.stdout.bytes, result.stdout.sha256],
    [whole.length, sha256(Buffer.from(whole))],
  );
});

test('a slow file system blocks only the command that writes to it, and memory use stays bounded', async (t) => {
  const bench = await startPool(t, { size: 2, commands: { outputBytesMax: 1000 } });
  const directory = join(bench.directory, 'slow');
  mkdirSync(directory);
  const slow = join(directory, 'stdout');
  // A FIFO simulates a slow file: opening it blocks until there is a reader, and writes block until
  // the reader catches up.
  assert.equal(spawnSync('mkfifo', [slow]).status, 0);
  const bytes = 100_000_000;
  giveLong(bench, `head -c ${bytes} /dev/zero`, { directory, bytesMax: UNBOUNDED });
  for (let count = 0; count < 20; count++)
    assert.equal((await bench.run(shell('seq 100000'))).stdout.bytes, 588_895);
  assert.equal(bench.results.length, 20, 'the slow one still writes');
  assert.ok(peakKib(bench) < PEAK_KIB_MAX, `${peakKib(bench)} KiB`);
  let read = 0;
  for await (const chunk of createReadStream(slow)) read += (chunk as Buffer).length;
  await waitUntil(() => bench.results.length === 21, 'its result', LONG_MS);
  assert.deepEqual([bench.results[20]?.spooled?.stdout, read], [bytes, bytes]);
});

test('a slow log applies backpressure to commands, with bounded memory and no lost output', async (t) => {
  const logPath = join(temporaryDirectory(t), 'log');
  assert.equal(spawnSync('mkfifo', [logPath]).status, 0);
  const bench = await startPool(t, { logPath, commands: { outputBytesMax: UNBOUNDED } });
  const bytes = 100_000_000;
  giveLong(bench, `yes 123456789 | head -c ${bytes}`);
  await new Promise((wake) => setTimeout(wake, 2000));
  assert.equal(bench.results.length, 0, 'nobody reads the log yet');
  assert.ok(peakKib(bench) < PEAK_KIB_MAX, `${peakKib(bench)} KiB`);
  // The log is closed after each batch of records. Hold the FIFO open, so that the reader does not
  // see end-of-file.
  const held = openSync(logPath, 'r+');
  t.after(() => closeSync(held));
  let logged = 0;
  for await (const line of createInterface({ input: createReadStream(logPath) })) {
    const record = JSON.parse(line) as { kind: string; text?: string };
    logged += record.text?.length ?? 0;
    if (record.kind === 'end') break;
  }
  await waitUntil(() => bench.results.length === 1, 'its result', LONG_MS);
  assert.deepEqual([bench.results[0]?.stdout.bytes, logged], [bytes, bytes]);
});

test('a failure to store long output is reported with the result, and the command continues', async (t) => {
  const bench = await startPool(t);
  const file = join(bench.directory, 'file');
  writeFileSync(file, '');
  const absent = await bench.run(shell('seq 1000000'), {
    spool: { directory: join(file, 'below-a-file'), bytesMax: UNBOUNDED },
  });
  assert.deepEqual([absent.exitStatus, absent.spooled?.stdout], [0, null]);
  assert.equal(absent.spoolErrno, 'ENOTDIR');
  assert.deepEqual([absent.stdout.bytes, absent.stdout.truncated], [6_888_896, true]);
  await waitUntil(() => bench.notices.length > 0, 'the notice');
  assert.match(bench.notices[0] ?? '', /output-cut: cannot store the stdout of 0+1: ENOTDIR/);
  const directory = mountSmall(t, 'size=1m');
  if (directory === null) return;
  const full = await bench.run(shell('seq 1000000'), { spool: { directory, bytesMax: UNBOUNDED } });
  assert.equal(full.exitStatus, 0);
  assert.equal(full.spooled?.stdout, 2 ** 20, 'what found room');
  assert.equal(statSync(join(directory, 'stdout')).size, 2 ** 20);
  assert.match(bench.notices[1] ?? '', /ENOSPC/);
});

test("an interrupted command's long output is removed from the staging directory @gate", async (t) => {
  const fixture = makeFixture(t, 1);
  const begun = join(fixture.path, 'begun');
  const run = ['run', '--input', fixture.input, '--output', fixture.output, '--', 'sh', '-c'];
  const running = flockstep(t, [...run, `seq 100000; touch ${begun}; sleep 60`]);
  await waitUntil(() => existsSync(begun), 'the output');
  running.child.kill('SIGTERM');
  await waitUntil(() => running.words().includes('stopping'), 'the first request');
  running.child.kill('SIGTERM');
  const ended = await running.ended;
  assert.equal(ended.status, 75, ended.stderr);
  const stage = join(fixture.output, '.flockstep-stage');
  const left = readdirSync(stage, { recursive: true, encoding: 'utf8' });
  assert.deepEqual(
    left.filter((name) => name.endsWith('stdout')),
    [],
  );
});

test('logs prints 2 MB of output in full and reports truncation by --max-output', async (t) => {
  const fixture = makeFixture(t, 1);
  const script = 'seq 300000; seq 200000 >&2';
  const logsAfter = async (output: string, more: readonly string[]): Promise<string> => {
    const run = ['run', '--input', fixture.input, '--output', output, ...more, '--', 'sh', '-c'];
    const ended = await command([...run, script]);
    assert.equal(ended.status, 0, ended.stderr);
    const logs = await command(['logs', '--output', output, '0.txt']);
    assert.equal(logs.status, 0, logs.stderr);
    return logs.stdout;
  };
  const whole = await logsAfter(join(fixture.path, 'whole'), []);
  const heads = whole.length - 1_988_895 - 1_288_895;
  assert.ok(heads > 0 && heads < 400, 'all of it, and two lines around');
  assert.match(whole, /\n300000\n/);
  assert.doesNotMatch(whole, /--max-output/);
  assert.match(whole, / on \S+, \d{4}-/);
  const [kept] = recordsIn(join(fixture.path, 'whole'), 'results');
  for (const stream of [kept?.stdout, kept?.stderr]) {
    const key = stream?.file?.sha256 ?? '';
    const bytes = readFileSync(join(fixture.path, 'whole', 'files', key.slice(0, 2), key));
    assert.deepEqual([sha256(bytes), bytes.length], [stream?.sha256, stream?.bytes]);
    assert.equal(stream?.truncated, true, 'the record has the beginning');
  }
  const cut = await logsAfter(join(fixture.path, 'cut'), ['--max-output', '1500k']);
  assert.match(
    cut,
    /--- stdout had 1988895 bytes, but not all were kept; .*--max-output to keep more/,
  );
  assert.doesNotMatch(cut, /stderr had/);
  const [result] = recordsIn(join(fixture.path, 'cut'), 'results');
  const { stdout, stderr } = result ?? {};
  const keptBytes = 1_536_000 + cutMarker(387_359, 65_536).length + 65_536;
  assert.deepEqual([stdout?.bytes, stdout?.file?.bytes], [1_988_895, keptBytes]);
  assert.deepEqual([stderr?.bytes, stderr?.file?.bytes], [1_288_895, 1_288_895]);
  const json = await command(['logs', '--output', join(fixture.path, 'cut'), '0.txt', '--json']);
  const { executions } = JSON.parse(json.stdout) as {
    executions: { host: string; output: object[]; end: { stdout: { truncated: boolean } } }[];
  };
  assert.equal(executions.length, 1);
  assert.equal(executions[0]?.end.stdout.truncated, true);
});
