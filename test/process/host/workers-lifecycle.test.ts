/**
 * Tests which processes exit when a master or its worker host dies, and that a pool shuts down in
 * bounded time. The worker host is the child process that runs the master's commands.
 */
import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { HostedWorkerPool } from '../../../src/host/workers/pool.ts';
import { itemId, killAllWith, SEED, shell, startPool } from '../workers-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';
import { processesWith } from '../../support/processes.ts';
import { outages } from '../../../src/host/fs/hangs/outages.ts';

const MASTER = fileURLToPath(new URL('../workers-master.js', import.meta.url));

const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};

/**
 * Returns a script that survives SIGTERM, as does its child. On SIGTERM it runs `onTerm`, which can
 * record the signal in a file. The test finds these processes by `mark` in their environment.
 */
const stubborn = (mark: string, onTerm = ''): string =>
  `MARK=${mark}; export MARK; trap "${onTerm}" TERM; (trap "" TERM; exec sleep 600) & while :; do sleep 0.1; done`;

const startMaster = async (t: TestContext, script: string): Promise<[ChildProcess, number]> => {
  const directory = temporaryDirectory(t);
  const master = spawn(process.execPath, [MASTER, join(directory, 'log'), script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => master.kill('SIGKILL'));
  let text = '';
  master.stdout?.on('data', (chunk: Buffer) => (text += chunk.toString()));
  await waitUntil(() => /host \d+/.test(text), 'the master reports its host');
  return [master, Number(/host (\d+)/.exec(text)?.[1])];
};

test('killing a master with SIGKILL also terminates its worker host and all commands @gate', async (t) => {
  const mark = `master-killed-${process.pid}`;
  t.after(() => killAllWith(mark));
  const noted = join(temporaryDirectory(t), 'noted');
  const [master, host] = await startMaster(t, stubborn(mark, `: > ${noted}`));
  // Expect two shells and their two children that ignore SIGTERM, plus any short-lived `sleep`
  // processes.
  await waitUntil(() => processesWith(mark).length >= 4, 'the commands run');
  master.kill('SIGKILL');
  await waitUntil(() => processesWith(mark).length === 0, 'no process of a command is left');
  await waitUntil(() => !isAlive(host), 'the host is gone');
  assert.ok(existsSync(noted), 'the commands got their TERM first');
});

test('a shutdown completes if it detects an outage that began before it @gate', async (t) => {
  const { pool } = await startPool(t);
  pool.permitRunning(3_600_000);
  const shutdown = pool.shutdown({ seed: SEED, graceMs: 60_000 });
  t.mock.getter(outages, 'totalMs', () => 10_000);
  assert.equal((await shutdown).clean, true);
});

test('the worker host ignores SIGINT, SIGTERM and SIGHUP', async (t) => {
  const bench = await startPool(t);
  const host = bench.pool.hostPid as number;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.kill(host, signal);
  assert.equal((await bench.run(['true'])).exitStatus, 0);
  assert.deepEqual(bench.deaths, []);
});

test('when the worker host is killed, the pool reports it once and kills all commands @gate', async (t) => {
  const bench = await startPool(t, { size: 2 });
  const mark = `host-killed-${process.pid}`;
  t.after(() => killAllWith(mark));
  for (const worker of bench.idle)
    bench.pool.assign(worker, {
      item: itemId(worker),
      token: 1,
      argv: shell(`setsid sh -c 'exec sleep 600' & ${stubborn(mark)}`),
      environment: { FLOCKSTEP_ITEM: mark },
      timeoutMs: 0,
    });
  await waitUntil(() => processesWith(mark).length >= 6, 'the commands run');
  process.kill(bench.pool.hostPid as number, 'SIGKILL');
  await waitUntil(() => bench.deaths.length > 0, 'the death is told');
  await waitUntil(() => processesWith(mark).length === 0, 'no process of a command is left');
  assert.equal(bench.deaths.length, 1);
  assert.match(bench.deaths[0] ?? '', /for running commands exited \(SIGKILL\)/);
  const outcome = await bench.pool.shutdown({ seed: SEED, graceMs: 1000 });
  assert.equal(outcome.clean, false);
  assert.deepEqual(outcome.pending, [1, 2]);
  assert.equal(outcome.communicationErrors, 1);
});

test("commands do not inherit a launcher's file descriptors, even high-numbered ones", async (t) => {
  const directory = temporaryDirectory(t);
  // Use a high descriptor number. Node stops marking inherited descriptors close-on-exec at the
  // first gap in the numbering.
  const lock = join(directory, 'lock');
  const listing = join(directory, 'listing');
  const script = `ls -l /proc/$$/fd >> ${listing}; exec sleep 600`;
  const launch = `exec 59> ${lock}; exec "$0" "$@"`;
  const master = spawn(
    'bash',
    ['-c', launch, process.execPath, MASTER, join(directory, 'log'), script],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  t.after(() => master.kill('SIGKILL'));
  let text = '';
  master.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()));
  await waitUntil(() => /host \d+/.test(text), 'the master runs');
  const holders = (): string => (existsSync(listing) ? readFileSync(listing, 'utf8') : '');
  await waitUntil(() => holders().split('total').length === 3, 'both commands run');
  assert.ok(readlinkSync(`/proc/${master.pid}/fd/59`).endsWith('/lock'), 'the master has it');
  assert.ok(!holders().includes(lock), holders());
});

test('on shutdown, every worker acknowledges its stop message and the worker host exits', async (t) => {
  const bench = await startPool(t, { size: 3 });
  const host = bench.pool.hostPid as number;
  assert.equal((await bench.run(['true'])).exitStatus, 0);
  await waitUntil(() => bench.idle.size === 3, 'all are idle');
  const outcome = await bench.pool.shutdown({ seed: SEED, graceMs: 60_000 });
  assert.equal(outcome.clean, true);
  assert.deepEqual(outcome.acknowledged, [1, 2, 3]);
  assert.deepEqual(outcome.pending, []);
  assert.equal(outcome.quarantinedAcks + outcome.communicationErrors, 0);
  assert.ok(!isAlive(host));
  assert.deepEqual(bench.deaths, [], 'an ordered end is no death');
  assert.equal(await bench.pool.shutdown({ seed: SEED, graceMs: 0 }), outcome, 'told once');
});

test('shutdown: a late result is delivered before its worker is stopped', async (t) => {
  const bench = await startPool(t, { size: 2 });
  const order: string[] = [];
  bench.onResult = () => order.push('result');
  const running = bench.run(shell('sleep 0.4; echo late'));
  await waitUntil(() => bench.idle.size === 1, 'the command was given');
  const outcome = await bench.pool.shutdown({ seed: SEED, graceMs: 60_000 });
  order.push('ended');
  assert.equal((await running).exitStatus, 0);
  assert.deepEqual(order, ['result', 'ended']);
  assert.equal(outcome.clean, true);
  assert.deepEqual(outcome.acknowledged, [1, 2]);
});

test('on shutdown, a worker still busy after the grace period is reported as pending and its command is killed', async (t) => {
  const bench = await startPool(t, { size: 2, commands: { killGraceMs: 100 } });
  const mark = `silent-${process.pid}`;
  t.after(() => killAllWith(mark));
  const file = join(bench.directory, 'started');
  const [busy] = bench.idle;
  bench.idle.delete(busy as number);
  bench.pool.assign(busy as number, {
    item: itemId(1),
    token: 1,
    argv: shell(`: > ${file}; ${stubborn(mark)}`),
    environment: {},
    timeoutMs: 0,
  });
  await waitUntil(() => existsSync(file), 'the command runs');
  // The grace period must be long enough for the idle worker to respond, even on a busy machine.
  const outcome = await bench.pool.shutdown({ seed: SEED, graceMs: 5_000 });
  assert.equal(outcome.clean, false);
  assert.deepEqual(outcome.pending, [busy]);
  assert.equal(outcome.acknowledged.length, 1);
  assert.ok(outcome.elapsedMs >= 5_000);
  assert.equal(bench.results.length, 0, 'nobody accounts for results after the outcome');
  await waitUntil(() => processesWith(mark).length === 0, 'the command is gone');
  assert.deepEqual(bench.deaths, []);
});

test('start() rejects instead of emitting a died event if the worker host cannot start', async (t) => {
  const directory = temporaryDirectory(t);
  const saved = process.env['PATH'];
  process.env['PATH'] = directory;
  t.after(() => {
    process.env['PATH'] = saved;
  });
  const pool = new HostedWorkerPool({ size: 1, logPath: join(directory, 'log') });
  const deaths: string[] = [];
  const starting = pool.start({
    ready: () => {},
    result: () => {},
    died: (reason) => deaths.push(reason),
  });
  await assert.rejects(starting, {
    code: 'E_CONTROL',
    message: /for running commands.*mkfifo ENOENT/s,
  });
  assert.deepEqual(deaths, []);
});
