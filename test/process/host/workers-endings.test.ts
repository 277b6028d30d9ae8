/**
 * Tests how the worker host, the child process that runs a master's commands, reports a command's
 * outcome. Covers commands started directly by Node and by the Python helper.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createReadStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandResult } from '../../../src/base/ports/workers.ts';
import { processState } from '../../../src/host/process/process-table.ts';
import { killAllWith, shell, startPool, type Bench } from '../workers-helpers.ts';
import { waitUntil } from '../../support/wait.ts';
import { processesWith } from '../../support/processes.ts';

const out = ({ stdoutBase64 }: CommandResult): string =>
  Buffer.from(stdoutBase64, 'base64').toString();
const bash = (script: string): string[] => ['bash', '-c', script];

interface Started {
  readonly pid: number;
  readonly parent: number;
  readonly result: Promise<CommandResult>;
}

/** Starts a bash script that runs `first` and then `rest`. Resolves once `first` has run. */
const begin = async (bench: Bench, first: string, rest: string): Promise<Started> => {
  const file = join(bench.directory, `pids-${bench.results.length}`);
  const result = bench.run(bash(`${first}\necho $$ $PPID >${file}\n${rest}`));
  await waitUntil(() => existsSync(file) && readFileSync(file, 'utf8').endsWith('\n'), 'the start');
  const [pid = NaN, parent = NaN] = readFileSync(file, 'utf8').split(' ').map(Number);
  return { pid, parent, result };
};

const hasEnded = (pid: number): boolean => processState(pid)?.isAlive !== true;
const EXIT_ON_TERM = 'trap "echo half; exit 0" TERM';
const SPIN = 'while :; do sleep 0.05; done';

for (const starter of ['threads', 'python'] as const) {
  test(`${starter}: a command that exits with 0 on SIGTERM is still marked as stopped or timed out`, async (t) => {
    const bench = await startPool(t, { starter, commands: { killGraceMs: 20_000 } });
    const { result } = await begin(bench, EXIT_ON_TERM, SPIN);
    bench.pool.killAll();
    const stopped = await result;
    assert.deepEqual([stopped.exitStatus, stopped.isStopped, stopped.timedOut], [0, true, false]);
    const late = await bench.run(bash(`${EXIT_ON_TERM}; ${SPIN}`), { timeoutMs: 300 });
    assert.deepEqual([late.isStopped, late.timedOut], [undefined, true]);
  });

  test(`${starter}: a command that exited just before a stop is not marked as stopped`, async (t) => {
    const bench = await startPool(t, { starter });
    const go = join(bench.directory, 'go');
    const wait = `until [ -e ${go} ]; do sleep 0.01; done; echo whole`;
    const { pid, parent, result } = await begin(bench, ':', wait);
    // Suspend the command's parent so that it cannot report the exit. The stop request then reaches
    // the worker host first.
    process.kill(parent, 'SIGSTOP');
    try {
      writeFileSync(go, '');
      await waitUntil(() => hasEnded(pid), 'the end of the command');
      bench.pool.killAll();
      await sleep(100);
    } finally {
      process.kill(parent, 'SIGCONT');
    }
    const ended = await result;
    assert.deepEqual([ended.exitStatus, ended.isStopped, out(ended)], [0, undefined, 'whole\n']);
  });

  test(`${starter}: a signal sent to all processes of the job marks the running command as interrupted`, async (t) => {
    const bench = await startPool(t, { starter });
    const { pid, parent, result } = await begin(bench, EXIT_ON_TERM, SPIN);
    process.kill(parent, 'SIGTERM');
    process.kill(-pid, 'SIGTERM');
    const ended = await result;
    assert.deepEqual([ended.exitStatus, ended.interruptedBy], [0, 'SIGTERM']);
    assert.equal((await bench.run(['true'])).interruptedBy, undefined);
  });

  test(`${starter}: death by a real-time signal is reported and never confused with an exit status`, async (t) => {
    const bench = await startPool(t, { starter });
    for (const signal of [34, 35, 64]) {
      const result = await bench.run(shell(`kill -${signal} $$`));
      assert.deepEqual([result.exitStatus, result.signal], [null, `SIG${signal}`]);
    }
    for (const status of [0, 35, 163]) {
      const result = await bench.run(shell(`exit ${status}`));
      assert.deepEqual([result.exitStatus, result.signal], [status, null]);
    }
  });

  test(`${starter}: when a real-time signal kills several commands at once, each result names that signal`, async (t) => {
    const bench = await startPool(t, { starter, size: 6 });
    const mark = `together-${starter}-${process.pid}`;
    t.after(() => killAllWith(mark));
    const environment = { MARK: mark };
    const runs = [1, 2, 3, 4, 5, 6].map(() => bench.run(['sleep', '600'], { environment }));
    await waitUntil(() => processesWith(mark).length === runs.length, 'the commands');
    for (const pid of processesWith(mark)) process.kill(pid, 36);
    for (const { signal } of await Promise.all(runs)) assert.equal(signal, 'SIG36');
  });

  test(`${starter}: background processes that hold a command's output open are given time to finish`, async (t) => {
    const bench = await startPool(t, { starter, commands: { leftoverWaitMs: 20_000 } });
    const file = join(bench.directory, 'file');
    const piped = await bench.run(bash('exec > >(sleep 0.4; cat; seq 100000); echo answer'));
    assert.deepEqual([out(piped).slice(0, 9), piped.stdout.bytes], ['answer\n1\n', 588_902]);
    const onlyStderr = await bench.run(bash(`echo answer > >(exec >${file}; sleep 0.4; cat)`));
    assert.equal(readFileSync(file, 'utf8'), 'answer\n');
    const escaped = await bench.run(shell('setsid sh -c "sleep 0.4; echo answer" &'));
    assert.equal(out(escaped), 'answer\n');
    for (const result of [piped, onlyStderr, escaped])
      assert.deepEqual([result.exitStatus, result.leftoversKilled], [0, undefined]);
    assert.deepEqual(bench.notices, []);
  });

  test(`${starter}: background processes that outlast the grace period are killed and reported`, async (t) => {
    const bench = await startPool(t, { starter, commands: { leftoverWaitMs: 300 } });
    const mark = `leftover-${starter}-${process.pid}`;
    t.after(() => killAllWith(mark));
    for (const redirection of ['', '>/dev/null 2>&1']) {
      const script = `MARK=${mark} sleep 600 ${redirection} & echo done`;
      const result = await bench.run(shell(script), { name: 'daemon' });
      assert.deepEqual([result.exitStatus, result.leftoversKilled], [0, true]);
      assert.deepEqual(processesWith(mark), []);
    }
    const warning =
      'leftovers-killed: daemon: the command left processes running, which were killed';
    assert.deepEqual(bench.notices, [`${warning}; its output may be incomplete`, warning]);
  });

  test(`${starter}: a command is marked as stopped if a stop arrives while its background processes are running`, async (t) => {
    const bench = await startPool(t, { starter, commands: { leftoverWaitMs: 600_000 } });
    const { pid, result } = await begin(bench, 'exec > >(sleep 600; cat)', 'echo answer');
    await waitUntil(() => hasEnded(pid), 'the end of the leader');
    bench.pool.killAll();
    const ended = await result;
    assert.deepEqual([ended.exitStatus, ended.isStopped, out(ended)], [0, true, '']);
  });
}

test("a signal sent only to the worker host does not mark the Python spawner's commands as interrupted", async (t) => {
  const bench = await startPool(t, { starter: 'python' });
  const { result } = await begin(bench, ':', 'sleep 0.3');
  process.kill(bench.pool.hostPid ?? NaN, 'SIGTERM');
  assert.equal((await result).interruptedBy, undefined);
});

test('commands still start and finish when more are running than there are spawn threads', async (t) => {
  const size = 20;
  const bench = await startPool(t, { starter: 'threads', size });
  const go = join(bench.directory, 'go');
  const runs: Promise<CommandResult>[] = [];
  for (let token = 1; token < size; token++) {
    runs.push(bench.run(shell(`until [ -e ${go} ]; do sleep 0.2; done; exit ${token}`), { token }));
    await sleep(1);
  }
  assert.equal((await bench.run(shell('kill -40 $$'), { token: 100 })).signal, 'SIG40');
  assert.match((await bench.run(['/no/program'], { token: 101 })).startError ?? '', /ENOENT/);
  writeFileSync(go, '');
  for (const { token, exitStatus } of await Promise.all(runs)) assert.equal(exitStatus, token);
});

test("time blocked on a slow file system does not count against a background process's grace period", async (t) => {
  const bench = await startPool(t, { commands: { leftoverWaitMs: 1000, outputBytesMax: 1000 } });
  const slow = join(bench.directory, 'stdout');
  execFileSync('mkfifo', [slow]);
  const bytes = 80_000_000;
  const spool = { directory: bench.directory, bytesMax: 2 ** 40 };
  const running = bench.run(shell(`head -c ${bytes} /dev/zero &`), { spool });
  await sleep(1500);
  const writers = processesWith(`-c\0${bytes}\0`);
  createReadStream(slow).resume();
  await running;
  assert.equal(writers.length, 1, 'the writer was still waiting');
});
