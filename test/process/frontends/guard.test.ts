/**
 * Tests the guard, which kills the process when a file operation hangs, with real operations and a
 * short deadline. fault/hung-calls tests it in the complete programs.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { shimForSuite, shimMissing } from '../../fault/shim.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const source = resolve(import.meta.dirname, '../../../src');

/**
 * Creates `job/fifo` and `input/fifo`. They have no writer, so opening either one blocks forever.
 */
const directories = (t: TestContext): string => {
  const cwd = temporaryDirectory(t);
  for (const name of ['job', 'input']) {
    mkdirSync(join(cwd, name));
    execFileSync('mkfifo', [join(cwd, name, 'fifo')]);
  }
  return cwd;
};

/** Runs the script with a deadline of 3 s for the calls in `job`. */
const start = (t: TestContext, cwd: string, script: string, environment: object = {}) => {
  const text = `
    import '${source}/host/fs/hangs/install.js';
    import fs from 'node:fs';
    import * as guard from '${source}/host/fs/hangs/guard.js';
    (await import('node:module')).syncBuiltinESMExports();
    guard.guardDirectories(['${cwd}/job'], 3000);
    ${script}`;
  const env = { ...process.env, UV_THREADPOOL_SIZE: '2', ...environment };
  const child = spawn(process.execPath, ['--input-type=module', '-e', text], { cwd, env });
  t.after(() => child.kill('SIGKILL'));
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const ended = once(child, 'close').then(([status, signal]) => ({
    end: status ?? signal,
    stderr,
  }));
  return { child, ended };
};

const UNHARMED = { end: 0, stderr: '' };

describe('a hung call', { concurrency: true, timeout: 120_000 }, () => {
  const calls = {
    'on the event loop': `fs.openSync('job/fifo', 'r')`,
    'in the thread pool': `fs.open('job/fifo', 'r', () => {})`,
    'in a promise-based fs call': `await fs.promises.open('job/fifo', 'r')`,
    'during an otherwise successful exit': `fs.open('job/fifo', 'r', () => {}); await guard.exitWith(0)`,
  };
  for (const [where, script] of Object.entries(calls))
    it(`a file operation that hangs ${where} kills the process with a message naming the call and path`, async (t) => {
      const cwd = directories(t);
      const { end, stderr } = await start(t, cwd, script).ended;
      assert.equal(end, 'SIGKILL');
      assert.ok(stderr.includes(`open on ${cwd}/job/fifo has not returned for 3 s`), stderr);
    });

  it('a hung file operation does not prevent a failed process from exiting', async (t) => {
    const script = `fs.open('input/fifo', 'r', () => {}); await guard.exitWith(70)`;
    const { end, stderr } = await start(t, directories(t), script).ended;
    assert.equal(end, 'SIGKILL');
    assert.match(
      stderr,
      /'open' on .*input.fifo has not returned\), .* cannot exit normally with status 70/,
    );
  });

  it('a hung read of an input kills a master only if it blocks the event loop', async (t) => {
    const cwd = directories(t);
    const script = `guard.guardEventLoop(); fs.open('input/fifo', 'r', () => {});
      setTimeout(() => fs.readFileSync('input/fifo', 'utf8'), 5000)`;
    const { end, stderr } = await start(t, cwd, script).ended;
    assert.equal(end, 'SIGKILL');
    assert.match(stderr, /readFile on .*input.fifo has not returned/);
  });

  it('the hang watchdog ignores time during which the process was suspended', async (t) => {
    const cwd = directories(t);
    const script = `fs.open('job/fifo', 'r', () => {}); guard.guardEventLoop();
      process.on('SIGCONT', () => setTimeout(() => fs.openSync('job/fifo', 'w'), 100));
      setTimeout(() => { fs.writeSync(1, 'up'); process.kill(process.pid, 'SIGSTOP'); }, 600)`;
    const { child, ended } = start(t, cwd, script);
    await once(child.stdout, 'data');
    await sleep(5_000);
    child.kill('SIGCONT');
    assert.deepEqual(await ended, UNHARMED);
  });

  it('the hang watchdog ignores time spent before the file operation started', async (t) => {
    const script = `const { spawn, spawnSync } = await import('node:child_process');
      spawnSync('sleep', ['4']);
      spawn('sh', ['-c', 'sleep 0.7; : >job/fifo']);
      fs.openSync('job/fifo', 'r')`;
    assert.deepEqual(await start(t, directories(t), script).ended, UNHARMED);
  });

  it('the hang watchdog monitors stat, but not readdir, on a parent of the job directory', async (t) => {
    const script = `import { pooledCallsInProgress } from '${source}/host/fs/hangs/watched-calls.js';
      for (const call of [fs.stat, fs.readdir]) for (const path of ['.', 'job']) call(path, () => {});
      fs.writeSync(2, [...pooledCallsInProgress].map(({ target }) => target.isWatched).join())`;
    const { stderr } = await start(t, directories(t), script).ended;
    assert.equal(stderr, 'true,true,false,true');
  });

  it('an agent that is still running after its program exits is killed at the deadline', async (t) => {
    const script = `guard.guardExit(3000); for (;;) fs.statSync('job')`;
    const { end, stderr } = await start(t, directories(t), script).ended;
    assert.equal(end, 'SIGKILL');
    assert.match(stderr, /the program that started this agent exited 3 s ago/);
  });
});

describe('with the fault shim', { skip: shimMissing, concurrency: true, timeout: 120_000 }, () => {
  const shim = shimForSuite();
  const run = (t: TestContext, rules: string[], script: string, fileBytes = 0) => {
    const cwd = directories(t);
    writeFileSync(join(cwd, 'job/file'), '');
    truncateSync(join(cwd, 'job/file'), fileBytes);
    return start(t, cwd, script, shim.alone(join(cwd, 'rules'), rules)).ended;
  };
  const SYNC = `fs.fsync(fs.openSync('job/file', 'r'), () => {})`;

  it('a 6 s fsync counts as hung for a small file, but not for a large one', async (t) => {
    const rules = ['fsync delay 6000 * /job/'];
    const [small, large] = await Promise.all([run(t, rules, SYNC), run(t, rules, SYNC, 2 ** 30)]);
    assert.match(small.stderr, /fsync on .*job.file has not returned/);
    assert.deepEqual(large, UNHARMED);
  });

  it('a small fsync queued behind a large one in the thread pool does not count as hung', async (t) => {
    const script = `${SYNC}; fs.fsync(fs.openSync('job/small', 'w'), () => {})`;
    assert.deepEqual(await run(t, ['fsync delay 6000 * /job/'], script, 2 ** 30), UNHARMED);
  });

  it('a series of slow blocking calls does not count as a hang, even if their total exceeds the deadline', async (t) => {
    const script = `guard.guardEventLoop(); const file = fs.openSync('job/file', 'r');
      for (let part = 0; part < 10; part++) fs.readSync(file, Buffer.alloc(1))`;
    assert.deepEqual(await run(t, ['read delay 500 * /job/'], script, 10), UNHARMED);
  });

  it("time spent in the thread pool's queue does not count towards the hang deadline", async (t) => {
    const script = `for (let call = 0; call < 20; call++) fs.stat('job/file', () => {})`;
    assert.deepEqual(await run(t, ['stat delay 500 * job/file'], script), UNHARMED);
  });

  it('a slow blocking call on an input does not kill a process that is not yet a master', async (t) => {
    const script = `fs.statSync('input/fifo')`;
    assert.deepEqual(await run(t, ['stat delay 5000 * input/'], script), UNHARMED);
  });

  it('the hang watchdog kills the process even if writing to standard error also hangs', async (t) => {
    const { end } = await run(t, ['write hang - * *~returned'], `fs.openSync('job/fifo', 'r')`);
    assert.equal(end, 'SIGKILL');
  });
});
