/**
 * Tests items whose resource requirements come from table columns. Host capacities are simulated
 * with environment variables.
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { golden } from '../../support/golden.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';

/** Logs its start and end. An item called `held…` waits for the file `go`. */
const WORK = `echo "+ $name $HOST $CUDA_VISIBLE_DEVICES" >>log
case $name in held*) until [ -e go ]; do sleep 0.2; done ;; *) sleep 0.1 ;; esac
echo "- $name" >>log`;
const BY_MEMORY = ['--memory-per-item', '{size}', '--workers', '4'];

const hostWith = (megabytes: number) => ({
  HOST: `${megabytes}`,
  SLURM_JOB_ID: '1',
  SLURM_MEM_PER_NODE: `${megabytes}`,
});

const job = (t: TestContext, rows: readonly string[]) => {
  const { path: cwd, allow } = makeFixture(t, 0);
  writeFileSync(join(cwd, 'runs.csv'), ['name,size', ...rows].join('\n'));
  const path = join(cwd, 'log');
  const log = (): string[][] =>
    (existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : []).map((line) =>
      line.split(' '),
    );
  const rest = ['--json', '--table', 'runs.csv', '--', 'sh', '-c', WORK];
  const start = (words: readonly string[], environment: Record<string, string>) =>
    flockstep(t, [...words, ...rest], { cwd, environment });
  const call = (words: readonly string[], environment: Record<string, string> = {}) =>
    command([...words, ...rest], { cwd, environment });
  return { start, call, log, allow, cwd };
};

const small = (count: number, from = 0): string[] =>
  Array.from({ length: count }, (_, at) => `s${from + at},10M`);

test('P-168: a large item starts before the small ones behind it, and memory is never overbooked', async (t) => {
  const { call, log } = job(t, [...small(4), 'large,30M', ...small(6, 4)]);
  const { status, stderr } = await call(['run', ...BY_MEMORY], hostWith(30));
  assert.equal(status, 0, stderr);
  let [used, most] = [0, 0];
  for (const [sign, name] of log()) {
    used += (sign === '+' ? 1 : -1) * (name === 'large' ? 30 : 10);
    most = Math.max(most, used);
  }
  assert.equal(most, 30);
  const before = log().slice(0, 10);
  assert.deepEqual(before.map(([, name]) => name).slice(8), ['large', 'large']);
  assert.ok(before.slice(0, 8).every(([, name = '']) => name < 's4'));
});

test('P-168: an item that fits no host fails after the others, and a larger host can retry it', async (t) => {
  const { call, log } = job(t, ['huge,2G', ...small(2)]);
  const ended = await call(['run', ...BY_MEMORY], hostWith(30));
  const report = reportIn(ended);
  assert.deepEqual([report.exitCode, report.failed, report.remaining], [1, 1, 0]);
  assert.equal(log().length, 4);
  golden(t, report.failedItems[0]?.reason ?? '');
  assert.match(ended.stderr, /warning: huge 2G needs .*, but the hosts offer at most /);
  assert.equal((await call(['run', '--retry-failed'])).status, 0);
});

const master = (rank: number): string[] => [
  ...['master', '--create', '--run-id', 'x', '--size', '2', '--rank', `${rank}`],
  ...BY_MEMORY,
];

test('P-168: large items run only on the larger of two hosts, and an item that fits neither fails', async (t) => {
  const large = Array.from({ length: 8 }, (_, at) => `large${at},40M`);
  const { start, log } = job(t, ['huge,90M', ...large, ...small(8)]);
  const [root] = await Promise.all([
    start(master(0), hostWith(20)).ended,
    start(master(1), hostWith(80)).ended,
  ]);
  const report = reportIn(root);
  assert.deepEqual([report.exitCode, report.published, report.failed], [1, 16, 1]);
  assert.match(report.failedItems[0]?.reason ?? '', /needs 90 MiB.*at most 80 MiB/);
  const started = log().filter(([sign, name]) => sign === '+' && name?.startsWith('large'));
  assert.deepEqual(
    started.map(([, , host]) => host),
    Array(8).fill('80'),
  );
});

test('P-168: when the only large host leaves, large items stay unfinished and the job stops', async (t) => {
  const { start, log, allow } = job(t, ['held1,80M', 'held2,80M']);
  const staying = start(master(0), hostWith(20));
  const leaving = start(master(1), hostWith(80));
  await waitUntil(() => log().length === 1, 'the first item');
  leaving.child.kill('SIGTERM');
  leaving.child.kill('SIGINT');
  const ended = await staying.ended;
  allow();
  const report = reportIn(ended);
  assert.deepEqual([report.exitCode, report.failed, report.remaining], [75, 0, 2]);
  assert.match(ended.stderr, /no remaining host has enough .* for the last 2 items/);
});

test('each command gets exclusive use of the number of GPUs that its row requests', async (t) => {
  const { call, log } = job(t, ['a,2', 'b,1', 'c,0', 'd,3', 'e,', 'f,1', 'g,2']);
  const devices = [1, 2, 3].map(() => `GPU-${randomUUID()}`).join(',');
  const words = ['run', '--workers', '4', '--gpus-per-item', '{size}'];
  const ended = await call(words, { CUDA_VISIBLE_DEVICES: devices });
  assert.equal(ended.status, 0, ended.stderr);
  const held = new Map<string, string[]>();
  const counts: Record<string, number> = {};
  for (const [sign, name = '', , list = ''] of log()) {
    const own = sign === '+' ? list.split(',').filter((id) => id !== '') : [];
    held.set(name, own);
    counts[name] ??= own.length;
    const all = [...held.values()].flat();
    assert.equal(new Set(all).size, all.length, 'no device is shared');
  }
  assert.deepEqual(counts, { a: 2, b: 1, c: 0, d: 3, e: 0, f: 1, g: 2 });
});

const twoDevices = (): string[] => [1, 2].map(() => `GPU-${randomUUID()}`);

test('--gpus-per-item 0.5 runs four commands at once on two GPUs, two on each', async (t) => {
  const { start, log, allow } = job(
    t,
    [1, 2, 3, 4, 5].map((number) => `held${number},`),
  );
  const devices = twoDevices().toSorted();
  const run = start(['run', '--gpus-per-item', '0.5'], { CUDA_VISIBLE_DEVICES: devices.join() });
  await waitUntil(() => log().length >= 4, 'four commands');
  const used = log().map(([, , , device = '']) => device);
  allow();
  assert.equal(reportIn(await run.ended).published, 5);
  assert.deepEqual(
    used.toSorted(),
    devices.flatMap((device) => [device, device]),
  );
  assert.equal(log()[4]?.[0], '-', 'the fifth has waited');
});

test('rows that request fractional GPUs never oversubscribe a GPU', async (t) => {
  const needs: Record<string, number> = { a: 0.5, b: 0.5, c: 1, d: 0.25, e: 0.75, f: 0.5, g: 2 };
  const { call, log } = job(t, Object.entries(needs).map(String));
  const words = ['run', '--workers', '4', '--gpus-per-item', '{size}'];
  const ended = await call(words, { CUDA_VISIBLE_DEVICES: twoDevices().join() });
  assert.equal(ended.status, 0, ended.stderr);
  const held = new Map<string, string[]>();
  for (const [sign, name = '', , list = ''] of log()) {
    held.set(name, sign === '+' ? list.split(',') : []);
    if (sign === '+') assert.equal(list.split(',').length, Math.ceil(needs[name] ?? 0));
    for (const device of held.get(name) ?? []) {
      const sharers = [...held].filter(([, own]) => own.includes(device));
      assert.ok(sharers.reduce((sum, [each]) => sum + Math.min(1, needs[each] ?? 0), 0) <= 1);
    }
  }
  assert.equal(held.size, 7);
});

test('an invalid resource cell or column is rejected before any command runs, with file, line and cause', async (t) => {
  const { call, log, cwd } = job(t, ['a,1', 'b,2.5']);
  const ends = await Promise.all([
    call(['run', '--cpus-per-item', '{size}']),
    call(['run', '--timeout', '{limit}']),
    command(['run', '--input', 'in', '--timeout', '{size}', '--', 'true'], { cwd }),
  ]);
  for (const { status, stderr } of ends) {
    assert.equal(status, 2);
    golden(t, stderr);
  }
  assert.deepEqual(log(), []);
});

test('a memory size without a unit produces one notice, whether it comes from a column or the option', async (t) => {
  const { call } = job(t, ['a,1M', 'b,4000', 'c,8000']);
  const noticesOf = async (memory: string): Promise<string[]> => {
    const { status, stderr } = await call(['run', '--memory-per-item', memory]);
    assert.equal(status, 0);
    return stderr.match(/(?:line \d: )?--memory-per-item[^:]*: \d+ has no unit/g) ?? [];
  };
  assert.deepEqual(await noticesOf('{size}'), [
    'line 3: --memory-per-item {size}: 4000 has no unit',
  ]);
  assert.deepEqual(await noticesOf('500'), ['--memory-per-item: 500 has no unit']);
});
