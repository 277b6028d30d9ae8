/** Tests that a resumed job starts its workers only when there is an item to run. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { WorkerPool } from '../../../src/base/ports/workers.ts';
import { SpareHost } from '../../../src/host/workers/host-process.ts';
import { HostedWorkerPool } from '../../../src/host/workers/pool.ts';
import { openHost } from '../../../src/library/api/master.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { flockstep, type Ended } from '../cli-helpers.ts';

/**
 * Counts the worker hosts (the child processes that run commands) by wrapping `mkfifo`. Each calls
 * it once, before starting any other process.
 */
const countingHosts = (t: TestContext) => {
  const cwd = temporaryDirectory(t);
  const [bin, hosts] = [join(cwd, 'bin'), join(cwd, 'hosts')];
  const { PATH = '' } = process.env;
  const setMkfifo = (line: string): void =>
    writeFileSync(join(bin, 'mkfifo'), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  mkdirSync(bin);
  setMkfifo(`printf x >>'${hosts}'; PATH='${PATH}' exec mkfifo "$@"`);
  const run = async (...words: string[]): Promise<Ended & { hosts: number }> => {
    writeFileSync(hosts, '');
    const options = { cwd, environment: { PATH: `${bin}:${PATH}` } };
    const ended = await flockstep(t, ['run', '--quiet', ...words], options).ended;
    return { ...ended, hosts: readFileSync(hosts).length };
  };
  return { run, setMkfifo };
};

test('rerunning an unchanged job or pipeline step starts no worker host @gate', async (t) => {
  const { run } = countingHosts(t);
  const first = ['--output', 'first', '--', 'echo', ':::', 'a'];
  const second = ['--output', 'second', '--from', 'first', '--', 'ls', '{}'];
  const runs = [first, second, first, second, [...first, 'b'], second];
  const seen: unknown[] = [];
  for (const words of runs) {
    const { status, stderr, hosts } = await run(...words);
    assert.deepEqual([status, stderr], [0, '']);
    seen.push(hosts);
  }
  assert.deepEqual(seen, [1, 1, 0, 0, 1, 1]);
});

// A worker host that is started early but never used does not call `mkfifo`, so `countingHosts`
// cannot detect it.
test('a worker host is started early for a new job, but not for a resumed job or an agent @gate', async (t) => {
  const [output, input] = [temporaryDirectory(t), temporaryDirectory(t)];
  const launch = t.mock.method(SpareHost.prototype, 'launch', () => undefined);
  const startsEarly = async (pool: WorkerPool | null): Promise<boolean> => {
    launch.mock.resetCalls();
    const ports = await openHost({ input, output, create: true }, { command: ['true'] }, pool);
    await ports.probes();
    ports.close?.();
    return launch.mock.callCount() > 0;
  };
  assert.equal(await startsEarly(null), true);
  assert.equal(await startsEarly({} as WorkerPool), false);
  writeFileSync(join(output, '.flockstep/views/1.json'), '');
  assert.equal(await startsEarly(null), false);
});

test('a resumed job with a new item reports why its workers cannot start', async (t) => {
  const { run, setMkfifo } = countingHosts(t);
  const command = ['--output', 'out', '--', 'echo', ':::', 'a'];
  assert.equal((await run(...command)).status, 0);
  const withSetup = await run('--setup', 'echo broken; false', ...command, 'b');
  assert.equal(withSetup.status, 69);
  assert.match(withSetup.stderr, /--setup failed on .*broken.*E_SETUP/);
  setMkfifo('exit 1');
  const withoutPipes = await run(...command, 'b');
  assert.equal(withoutPipes.status, 70);
  assert.match(
    withoutPipes.stderr,
    /\nflockstep: flockstep's helper process for running commands exited .*mkfifo.*E_CONTROL\]\n$/,
  );
  assert.match(
    withoutPipes.stderr,
    /crashed\..*\n {2}Error: .*\n +at /,
    'the trace has its own lines',
  );
  assert.doesNotMatch(withoutPipes.stderr, /in time/);
});

test('an on-demand worker pool shuts down cleanly while it is still starting @gate', async (t) => {
  const logPath = join(temporaryDirectory(t), 'log');
  const pool = new HostedWorkerPool({ size: 2, logPath, startsOnDemand: true });
  const fail = (): void => assert.fail('the pool reports nothing');
  void pool.start({ ready: fail, result: fail, died: fail });
  const { clean, pending } = await pool.shutdown({ seed: '0'.repeat(64), graceMs: 0 });
  assert.deepEqual({ clean, pending }, { clean: true, pending: [] });
  assert.throws(() => process.kill(pool.hostPid ?? NaN, 0), { code: 'ESRCH' });
});
