/**
 * Tests invalid messages in both directions between a master's worker pool and its worker host, the
 * child process that runs the commands.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { HostedWorkerPool } from '../../../src/host/workers/pool.ts';
import { golden } from '../../support/golden.ts';
import { itemId, killAllWith, SEED } from '../workers-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';
import { processesWith } from '../../support/processes.ts';

const BROKEN_HOST = fileURLToPath(new URL('../workers-broken-host.js', import.meta.url));
const HOST = fileURLToPath(new URL('../../../src/workers/host.js', import.meta.url));

interface Line {
  readonly schema: string;
  readonly text?: string;
  readonly kind?: string;
  readonly startError?: string | null;
}

const brokenPool = async (t: TestContext, behaviour: string, size: number) => {
  const deaths: string[] = [];
  const notices: string[] = [];
  const logPath = join(temporaryDirectory(t), behaviour);
  const pool = new HostedWorkerPool({
    size,
    logPath,
    hostProgram: BROKEN_HOST,
    onNotice: (kind, text) => notices.push(`${kind} ${text}`),
  });
  t.after(() => pool.shutdown({ seed: SEED, graceMs: 0 }));
  const results: number[] = [];
  await pool.start({
    ready: () => {},
    result: (result) => results.push(result.worker),
    died: (reason) => deaths.push(reason),
  });
  const give = () =>
    pool.assign(1, { item: itemId(1), token: 1, argv: ['true'], environment: {}, timeoutMs: 0 });
  return { pool, deaths, notices, results, give, logPath };
};

const unreported = (logPath: string): number[] => processesWith(`MARK=${logPath}`);

test('shutdown accepts valid worker acknowledgements, and quarantines and counts invalid ones', async (t) => {
  const { pool, deaths } = await brokenPool(t, 'odd-acks', 2);
  const outcome = await pool.shutdown({ seed: SEED, graceMs: 60_000 });
  assert.equal(outcome.clean, true);
  assert.deepEqual(outcome.acknowledged, [1, 2]);
  // Each worker sends four invalid acknowledgements. Worker 1's duplicate is the ninth, and worker
  // 2's duplicate arrives too late to be counted.
  assert.equal(outcome.quarantinedAcks, 9);
  assert.equal(pool.quarantinedMessages, 4, 'those that were no acknowledgement by their shape');
  assert.deepEqual(deaths, []);
});

test('a worker that never acknowledges shutdown is reported as pending after the grace period', async (t) => {
  const { pool } = await brokenPool(t, 'silent', 2);
  // The grace period must be long enough for the other worker to respond, even on a busy machine.
  const outcome = await pool.shutdown({ seed: SEED, graceMs: 5_000 });
  assert.deepEqual([outcome.clean, outcome.acknowledged, outcome.pending], [false, [2], [1]]);
});

test('a result that arrives after shutdown has completed is discarded', async (t) => {
  const { pool, give, results } = await brokenPool(t, 'late-result', 1);
  give();
  const outcome = await pool.shutdown({ seed: SEED, graceMs: 100 });
  assert.deepEqual(outcome.pending, [1]);
  assert.deepEqual(results, []);
});

test('shutdown returns immediately as unclean if the worker host exits partway through', async (t) => {
  const { pool, deaths, give, logPath } = await brokenPool(t, 'gone', 2);
  t.after(() => killAllWith(`MARK=${logPath}`));
  give();
  await waitUntil(() => unreported(logPath).length > 0, 'a process that nobody was told of');
  const outcome = await pool.shutdown({ seed: SEED, graceMs: 600_000 });
  assert.equal(outcome.clean, false);
  assert.deepEqual(outcome.pending, [1, 2]);
  assert.ok(outcome.communicationErrors >= 1);
  await waitUntil(() => unreported(logPath).length === 0, 'that process is gone');
  assert.deepEqual(deaths, []);
});

for (const behaviour of ['malformed-result', 'garbage', 'unknown-worker'])
  test(`the pool treats the worker host as dead after an invalid message (${behaviour})`, async (t) => {
    const { pool, deaths, notices, give } = await brokenPool(t, behaviour, 1);
    give();
    await waitUntil(() => deaths.length > 0, 'the death');
    assert.equal(deaths.length, 1);
    assert.match(deaths[0] ?? '', /malformed message|unknown worker/);
    if (behaviour !== 'unknown-worker') {
      assert.equal(pool.quarantinedMessages, 1);
      assert.match(notices[0] ?? '', /^quarantined/);
    }
    give();
  });

test('the worker host quarantines invalid messages from its master and keeps running', async (t) => {
  const directory = temporaryDirectory(t);
  const configuration = {
    workers: 1,
    logPath: join(directory, 'log'),
    mark: randomUUID(),
    commands: { killGraceMs: 100, outputBytesMax: 1000 },
  };
  const host = spawn(process.execPath, [HOST], {
    stdio: ['ignore', 'ignore', 'inherit', 'pipe'],
  });
  t.after(() => host.kill('SIGKILL'));
  const pipe = host.stdio[3] as Socket;
  pipe.write(`${JSON.stringify(configuration)}\n`);
  let text = '';
  pipe.on('data', (chunk: Buffer) => (text += chunk.toString()));
  const lines = () =>
    text
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Line);
  const notices = () => lines().filter(({ kind }) => kind === 'quarantined');
  const assign = {
    schema: 'flockstep-worker-assign-v1',
    worker: 1,
    item: itemId(1),
    token: 1,
    name: null,
    argv: ['sleep', '600'],
    environment: {},
    timeoutMs: 0,
  };
  const stop = { schema: 'flockstep-worker-stop-v1', worker: 1, token: SEED };
  const results = () => lines().filter(({ schema }) => schema === 'flockstep-worker-result-v1');
  const send = (...messages: unknown[]): void => {
    for (const message of messages)
      pipe.write(`${typeof message === 'string' ? message : JSON.stringify(message)}\n`);
  };
  await waitUntil(() => text.includes('ready'), 'the host is up');
  send('garbage', { ...assign, argv: [] }, { ...assign, worker: 2 }, { ...stop, token: 'x' });
  await waitUntil(() => notices().length === 4, 'four notices');
  golden(t, results()[0]?.startError);
  golden(t, results()[1]?.startError);
  send(assign, assign, stop);
  await waitUntil(() => notices().length === 6, 'a busy worker takes neither work nor STOP');
  assert.ok(!text.includes('stop-ack'));
  assert.equal(results().length, 2, 'the lease that runs is answered by its own result');
  send({ schema: 'flockstep-worker-kill-v1', graceMs: 1000 });
  await waitUntil(() => results().length === 3, 'the result');
  send(stop, stop);
  await waitUntil(() => notices().length === 7, 'a stopped worker is not stopped again');
  assert.equal(lines().filter(({ schema }) => schema.includes('stop-ack')).length, 1);
  pipe.end();
  await waitUntil(() => host.exitCode === 0, 'the host ends with its master');
});
