/** Tests how the worker pool runs a command, and what it records about the command's behaviour. */
import assert from 'node:assert/strict';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { flockSync } from 'fs-ext';
import { STDOUT_KEPT_BYTES } from '../../../src/base/records/limits.ts';
import { itemId, killAllWith, shell, startPool } from '../workers-helpers.ts';
import { sha256 } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';
import { processesWith } from '../../support/processes.ts';

const out = (result: { stdoutBase64: string }): Buffer =>
  Buffer.from(result.stdoutBase64, 'base64');

test('a command gets its environment and an empty stdin, and its exit status and output are recorded', async (t) => {
  const bench = await startPool(t);
  const result = await bench.run(shell('cat; printf %s "$FLOCKSTEP_ITEM"; echo no >&2; exit 3'), {
    environment: { FLOCKSTEP_ITEM: 'the item' },
  });
  assert.equal(result.exitStatus, 3);
  assert.equal(result.signal, null);
  assert.equal(result.timedOut, false);
  assert.equal(result.startError, null);
  assert.equal(out(result).toString(), 'the item');
  assert.deepEqual(result.stdout, {
    bytes: 8,
    sha256: sha256(Buffer.from('the item')),
    truncated: false,
  });
  assert.equal(result.stderr.sha256, sha256(Buffer.from('no\n')));
  assert.ok(result.durationMs > 0);
});

test('a missing or non-executable command is reported as a start error with its errno', async (t) => {
  const bench = await startPool(t);
  const absent = await bench.run(['/nonexistent/program']);
  assert.match(absent.startError ?? '', /\/nonexistent\/program: ENOENT/);
  assert.equal(absent.exitStatus, null);
  const forbidden = await bench.run([bench.directory]);
  assert.match(forbidden.startError ?? '', /EACCES/);
  const tooLong = await bench.run([
    'true',
    ...Array.from({ length: 30 }, () => 'x'.repeat(120_000)),
  ]);
  assert.match(tooLong.startError ?? '', /E2BIG/);
  assert.equal((await bench.run(['true'])).exitStatus, 0, 'the worker goes on');
});

test('a command can reopen its output through /dev/stdout and /dev/stderr', async (t) => {
  const bench = await startPool(t);
  const result = await bench.run(shell('echo one > /dev/stdout; echo two > /dev/stderr'));
  assert.equal(result.exitStatus, 0);
  assert.equal(out(result).toString(), 'one\n');
  assert.equal(result.stderr.bytes, 4);
});

test('binary output comes back byte for byte', async (t) => {
  const bench = await startPool(t);
  const script = 'process.stdout.write(Buffer.from(Array.from({length: 4096}, (_, i) => i % 256)))';
  const result = await bench.run([process.execPath, '-e', script]);
  const expected = Buffer.from(Array.from({ length: 4096 }, (_, index) => index % 256));
  assert.deepEqual(out(result), expected);
  assert.equal(result.stdout.sha256, sha256(expected));
});

test('a result keeps only the start of a 10 MB output, but counts and hashes all of it', async (t) => {
  const bench = await startPool(t);
  const result = await bench.run(
    shell('yes 0123456789 | head -c 10000000; yes e | head -c 3000000 >&2'),
  );
  const expected = Buffer.from('0123456789\n'.repeat(909_091)).subarray(0, 10_000_000);
  assert.equal(result.stdout.bytes, 10_000_000);
  assert.equal(result.stdout.sha256, sha256(expected));
  assert.equal(result.stdout.truncated, true);
  assert.deepEqual(out(result), expected.subarray(0, STDOUT_KEPT_BYTES));
  assert.equal(result.stderr.bytes, 3_000_000);
});

test('a command inherits only stdin, stdout and stderr', async (t) => {
  const bench = await startPool(t);
  const lock = join(bench.directory, 'lock');
  const descriptor = openSync(lock, 'w+');
  t.after(() => closeSync(descriptor));
  flockSync(descriptor, 'exnb');
  const result = await bench.run(shell('ls -l /proc/$$/fd; cut -d" " -f4- /proc/$$/stat'));
  const lines = out(result).toString().trimEnd().split('\n');
  const links = lines
    .filter((line) => line.includes('->'))
    .map((line) => line.split(/\d+:\d+ /)[1]);
  assert.equal(links.length, 3, out(result).toString());
  assert.match(links[0] ?? '', /^0 -> \/dev\/null$/);
  assert.match(links[1] ?? '', /^1 -> .*(pipe:|\/flockstep-pipes-)/);
  assert.match(links[2] ?? '', /^2 -> .*(pipe:|\/flockstep-pipes-)/);
});

test("background processes in a command's process group are killed after it exits", async (t) => {
  const bench = await startPool(t, { commands: { leftoverWaitMs: 100 } });
  const mark = `left-behind-${process.pid}`;
  t.after(() => killAllWith(mark));
  const result = await bench.run(shell(`(trap "" TERM HUP; MARK=${mark} exec sleep 600) & exit 0`));
  assert.equal(result.exitStatus, 0);
  await waitUntil(() => processesWith(mark).length === 0, 'the background process is gone');
});

test("a process that escaped its process group cannot write into the next command's output", async (t) => {
  const bench = await startPool(t, { commands: { leftoverWaitMs: 100 } });
  const escaped = join(bench.directory, 'escaped');
  // The escaped process exits when the directory is removed, so even a failed test leaves nothing
  // running.
  const intruder = `: >${escaped}; while [ -e ${escaped} ]; do echo intruder; sleep 0.01; done`;
  const result = await bench.run(
    shell(`setsid sh -c '${intruder}' & echo mine; until [ -e ${escaped} ]; do sleep 0.01; done`),
  );
  assert.equal(result.exitStatus, 0);
  assert.equal(result.leftoversKilled, true);
  assert.ok(bench.notices.some((notice) => notice.startsWith('escaped-process')));
  const next = await bench.run(shell('sleep 0.2; echo clean'));
  assert.equal(out(next).toString(), 'clean\n');
});

test('a timeout sends SIGTERM, then SIGKILL to a grandchild that ignores it', async (t) => {
  const bench = await startPool(t, { commands: { killGraceMs: 200 } });
  const mark = `ignores-term-${process.pid}`;
  t.after(() => killAllWith(mark));
  const script = `(trap "" TERM; MARK=${mark}; export MARK; while :; do sleep 0.05; done) & wait`;
  const result = await bench.run(shell(script), { timeoutMs: 300 });
  assert.equal(result.timedOut, true);
  assert.equal(result.signal, 'SIGTERM');
  await waitUntil(() => processesWith(mark).length === 0, 'the whole group is gone');
  assert.equal((await bench.run(['true'])).exitStatus, 0, 'the worker goes on');
});

test('a timed-out command may finish cleaning up within the grace period', async (t) => {
  const bench = await startPool(t, { commands: { killGraceMs: 60_000 } });
  const done = join(bench.directory, 'cleaned');
  // On SIGTERM, the process group leader exits immediately, but its child takes a moment to clean
  // up.
  const script = `(trap 'sleep 0.3; : > ${done}; exit 0' TERM; while :; do sleep 0.05; done) & wait`;
  const result = await bench.run(shell(script), { timeoutMs: 5000 });
  assert.equal(result.timedOut, true);
  assert.ok(existsSync(done));
});

test('killAll terminates running commands and still reports their results', async (t) => {
  const bench = await startPool(t, { size: 2, commands: { killGraceMs: 200 } });
  const polite = bench.run(['sleep', '600']);
  const trapped = join(bench.directory, 'trapped');
  const stubborn = bench.run(shell(`trap "" TERM; : > ${trapped}; while :; do sleep 0.05; done`));
  await waitUntil(() => existsSync(trapped), 'the commands run');
  bench.pool.killAll();
  assert.equal((await polite).signal, 'SIGTERM');
  assert.equal((await stubborn).signal, 'SIGKILL');
  assert.equal((await polite).timedOut, false);
});

test('each worker alternates READY and RESULT messages over 200 short commands', async (t) => {
  const bench = await startPool(t, { size: 3 });
  const waiting = Array.from({ length: 200 }, (_, index) => index + 1);
  let looked = 0;
  const give = (): void => {
    // Requeue the assignments that were returned unstarted because they were waiting behind a slow
    // command.
    for (const result of bench.results.slice(looked))
      if (result.released === true) waiting.push(result.token - 1000);
    looked = bench.results.length;
    for (const worker of bench.idle) {
      const next = waiting.shift();
      if (next === undefined) return;
      bench.idle.delete(worker);
      bench.pool.assign(worker, {
        item: itemId(next),
        token: 1000 + next,
        argv: shell(`echo ${next}`),
        environment: {},
        timeoutMs: 0,
      });
    }
  };
  const timer = setInterval(give, 1);
  t.after(() => clearInterval(timer));
  const ended = () => bench.results.filter((result) => result.released !== true);
  await waitUntil(() => ended().length === 200 && bench.idle.size >= 3, 'all results');
  assert.equal(new Set(ended().map(({ item }) => item)).size, 200);
  for (const result of ended()) {
    assert.equal(out(result).toString(), `${result.token - 1000}\n`);
    assert.equal(result.item, itemId(result.token - 1000));
  }
  for (let worker = 1; worker <= 3; worker++) {
    const kinds = bench.order.filter((entry) => entry.worker === worker).map(({ kind }) => kind);
    kinds.forEach((kind, index) => assert.equal(kind, index % 2 === 0 ? 'ready' : 'result'));
  }
  // The log is written asynchronously, so it can lag behind the results.
  const lines = (): number => readFileSync(bench.logPath, 'utf8').trimEnd().split('\n').length;
  await waitUntil(() => lines() >= 600, 'start, output and end of each in the log');
  assert.equal(lines(), 600);
});

test('commands that were queued for a worker while the master hung are handed back to the master without being started', async (t) => {
  const bench = await startPool(t);
  const made = (token: number): string => join(bench.directory, `made-${token}`);
  bench.idle.clear();
  for (const token of [1001, 1002, 1003]) {
    const argv = ['touch', made(token)];
    bench.pool.assign(1, { item: itemId(token), token, argv, environment: {}, timeoutMs: 0 });
  }
  // Blocks the event loop, as a file call to a dead server does.
  const hang = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  for (let tries = 0; tries < 600 && !existsSync(made(1001)); tries++) hang(100);
  assert.ok(existsSync(made(1001)), 'an idle worker gets its assignment at once');
  hang(500);
  await waitUntil(() => bench.results.length === 3 && bench.idle.has(1), 'an idle worker');
  const returned = bench.results.filter(({ released }) => released).map(({ token }) => token);
  assert.deepEqual(returned, [1002, 1003]);
  assert.deepEqual(returned.map(made).filter(existsSync), []);
  assert.equal((await bench.run(['true'])).exitStatus, 0);
});

test('releaseQueued returns the queued commands and lets the running one finish', async (t) => {
  const bench = await startPool(t);
  const host = bench.pool.hostPid!;
  // Suspend the worker host (the process that runs the commands), so that it reads all messages at
  // once, before the first command can finish.
  process.kill(host, 'SIGSTOP');
  for (const token of [1001, 1002, 1003])
    bench.pool.assign(1, {
      item: itemId(token),
      token,
      argv: ['true'],
      environment: {},
      timeoutMs: 0,
    });
  bench.pool.releaseQueued();
  process.kill(host, 'SIGCONT');
  await waitUntil(() => bench.results.length === 3, 'three results');
  assert.deepEqual(
    bench.results.map(({ token, released, isStopped, exitStatus }) => [
      token,
      released ?? isStopped ?? exitStatus,
    ]),
    [
      [1002, true],
      [1003, true],
      [1001, 0],
    ],
  );
});
