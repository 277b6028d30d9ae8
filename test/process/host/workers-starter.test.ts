/**
 * Tests the starter, a Python helper that spawns commands for the worker host (the child process
 * that runs a master's commands). Commands must behave the same with or without the starter, and
 * none may be lost if it dies.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { CommandResult } from '../../../src/base/ports/workers.ts';
import { flockstep } from '../cli-helpers.ts';
import { SEED, killAllWith, shell, startPool, type Bench } from '../workers-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';
import { processesWith, parentOf } from '../../support/processes.ts';

const out = ({ stdoutBase64 }: CommandResult): string =>
  Buffer.from(stdoutBase64, 'base64').toString('latin1');

/** Returns the PID of the pool's starter, or null if it has none. */
const starterOf = ({ pool }: Bench): number | null =>
  processesWith('posix_spawn').find((pid) => parentOf(pid) === pool.hostPid) ?? null;

/** Sets an environment variable for the duration of the test, so that its pools inherit it. */
const setVariable = (t: TestContext, name: string, value: string): void => {
  const saved = process.env[name];
  process.env[name] = value;
  t.after(() => {
    if (saved === undefined) delete process.env[name];
    else process.env[name] = saved;
  });
};

const STATE = `cat /proc/$$/status | grep -E '^Sig(Blk|Ign|Cgt)'; ls /proc/$$/fd; pwd; umask; ulimit -n
  cut -d' ' -f5-6 /proc/$$/stat | sed "s/$$/itself/g"; env | grep -Ev '^(FLOCKSTEP_HOST|PATH=)' | sort`;

test('commands behave identically under the thread spawner and the Python spawner @gate', async (t) => {
  setVariable(t, 'ODD', 'two\nlines = \u00e9 \ufffd');
  const said: string[] = [];
  for (const starter of ['threads', 'python'] as const) {
    const bench = await startPool(t, { starter });
    assert.equal(starterOf(bench) !== null, starter === 'python');
    const environment = { FLOCKSTEP_INPUT: 'a=b\n' };
    const script = join(bench.directory, 'script');
    writeFileSync(script, 'printf "%s|" "$@"; exit 9', { mode: 0o755 });
    const results = [
      await bench.run(shell(STATE), { environment }),
      await bench.run(['printf', '%s|', '', 'two\nlines', 'é', ' ', '\\']),
      await bench.run(shell('exit 137')),
      await bench.run(shell('kill -KILL $$')),
      await bench.run(shell('kill -ABRT $$')),
      // This script has no shebang line.
      await bench.run([script, 'a b', '']),
      await bench.run(['flockstep-no-such-program']),
      await bench.run([bench.directory]),
    ];
    said.push(
      results
        .map((result) => {
          const { exitStatus, signal, startError } = result;
          return `${exitStatus} ${signal} ${startError}\n${out(result)}`;
        })
        .join('\n')
        .replaceAll(bench.directory, 'DIRECTORY')
        // Disregard signals 32 and 33, which the C library reserves for itself.
        .replace('SigIgn:\t0000000180000000', 'SigIgn:\t0000000000000000'),
    );
  }
  const [byHost = '', byStarter] = said;
  assert.equal(byStarter, byHost);
  assert.match(byHost, /^0 null null\nSigBlk:\t0+\nSigIgn:\t0+\n/);
  assert.match(byHost, /\n0\n1\n2\n/);
  assert.match(byHost, /\nitself itself\n/);
  assert.match(byHost, /\|two\nlines\|/);
  assert.match(byHost, /\n137 null null\n[^]*\nnull SIGKILL null\n[^]*\nnull SIGABRT null\n/);
  assert.match(byHost, /\n9 null null\na b\|\|\n/);
  assert.match(byHost, /no-such-program: ENOENT [^]*DIRECTORY: EACCES /);
});

test('the thread spawner reports an exit only after an earlier signal has been handled @gate', (t) => {
  const program = join(import.meta.dirname, '../../support/late-signal-main.js');
  const env = { TMPDIR: temporaryDirectory(t) };
  const order = execFileSync(process.execPath, [program], { env, timeout: 60_000 });
  assert.equal(order.toString(), 'signal\nexit\n');
});

test('a real-time signal that the master ignores does not end a command', async (t) => {
  const words = ['run', '--workers', '1', '--', 'sh', '-c', 'kill -40 $$', ':::', 'a', 'b', 'c'];
  const options = { cwd: temporaryDirectory(t), before: "trap '' 40" };
  const { status, stderr } = await flockstep(t, words, options).ended;
  assert.equal(status, 0, stderr);
});

test('no output is lost when commands with short and long output alternate', async (t) => {
  const bench = await startPool(t, { starter: 'python' });
  for (const bytes of [0, 10, 300_000, 1, 65_536, 0, 2_000_000, 70_000]) {
    const result = await bench.run(
      shell(`head -c ${bytes} /dev/zero; head -c ${bytes} /dev/zero >&2`),
    );
    assert.deepEqual([result.stdout.bytes, result.stderr.bytes], [bytes, bytes]);
  }
  const slow = await bench.run(shell('exec 2>&-; echo one; sleep 0.1; exec >&-; sleep 0.1'));
  assert.equal(out(slow), 'one\n');
  assert.equal((await bench.run(shell('head -c 200000 /dev/zero >&2'))).stderr.bytes, 200_000);
});

test('killing the spawner process kills its commands, and later commands still run', async (t) => {
  const bench = await startPool(t, { size: 2, starter: 'python' });
  const mark = `starter-killed-${process.pid}`;
  t.after(() => killAllWith(mark));
  const running = [1, 2].map((token) =>
    bench.run(shell(`MARK=${mark}; export MARK; sleep 600 & sleep 600`), { token }),
  );
  await waitUntil(() => processesWith(mark).length >= 4, 'the commands run');
  process.kill(starterOf(bench) ?? 0, 'SIGKILL');
  for (const { exitStatus, signal } of await Promise.all(running))
    assert.deepEqual([exitStatus, signal], [null, 'SIGKILL']);
  assert.deepEqual(processesWith(mark), []);
  const next = await bench.run(shell('echo on'), { token: 3 });
  assert.deepEqual([next.exitStatus, out(next)], [0, 'on\n']);
  assert.deepEqual(bench.deaths, []);
});

test('a command is reported as killed if the spawner dies before confirming its start', async (t) => {
  const bench = await startPool(t, { starter: 'python' });
  const mark = `start-untold-${process.pid}`;
  t.after(() => killAllWith(mark));
  const starter = starterOf(bench) ?? 0;
  // Suspend the starter, so that it is killed before it can read the command.
  process.kill(starter, 'SIGSTOP');
  const environment = { FLOCKSTEP_ITEM: mark };
  const running = bench.run(['sleep', '600'], { environment });
  await new Promise((resolve) => setTimeout(resolve, 200));
  process.kill(starter, 'SIGKILL');
  assert.equal((await running).signal, 'SIGKILL');
  assert.deepEqual(processesWith(mark), []);
  assert.equal((await bench.run(['true'])).exitStatus, 0);
});

test('the worker host spawns commands itself if python3 is only a wrapper script', async (t) => {
  const programs = temporaryDirectory(t);
  for (const name of ['sh', 'mkfifo', 'true']) symlinkSync(`/bin/${name}`, join(programs, name));
  writeFileSync(join(programs, 'python3'), '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
  setVariable(t, 'PATH', programs);
  const bench = await startPool(t);
  assert.equal(starterOf(bench), null);
  for (let count = 0; count < 3; count++) assert.equal((await bench.run(['true'])).exitStatus, 0);
});

test('an unresponsive python3 does not prevent commands from starting', async (t) => {
  const programs = temporaryDirectory(t);
  writeFileSync(
    join(programs, 'hang.c'),
    '#include <unistd.h>\nint main(void) { return pause(); }',
  );
  execFileSync('cc', ['-o', 'python3', 'hang.c'], { cwd: programs });
  setVariable(t, 'PATH', `${programs}:${process.env['PATH']}`);
  const bench = await startPool(t);
  assert.equal(out(await bench.run(['echo', 'started'])), 'started\n');
});

test('the spawner process exits when the worker host is killed', async (t) => {
  const bench = await startPool(t);
  await waitUntil(() => starterOf(bench) !== null, 'the starter');
  const starter = starterOf(bench) ?? 0;
  process.kill(bench.pool.hostPid ?? 0, 'SIGKILL');
  await waitUntil(() => bench.deaths.length > 0, 'the host is gone');
  await waitUntil(() => !processesWith('posix_spawn').includes(starter), 'the starter is gone');
});

test('commands inherit NODE_EXTRA_CA_CERTS even though the worker host starts without it', async (t) => {
  setVariable(t, 'NODE_EXTRA_CA_CERTS', '/some/certificates');
  const bench = await startPool(t);
  assert.equal(out(await bench.run(['printenv', 'NODE_EXTRA_CA_CERTS'])), '/some/certificates\n');
});

test("the CPU time of commands is included in the master's child CPU time", async (t) => {
  // Reads the `cutime` field: the user CPU time of reaped children, in hundredths of a second.
  const counted = (): number =>
    Number(readFileSync('/proc/self/stat', 'latin1').split(') ')[1]?.split(' ')[13]);
  // Disable the log. Closing it usually takes long enough for the starter to be reaped by chance,
  // which would hide a failure to wait for it.
  const bench = await startPool(t, { starter: 'python', logPath: '/dev/null/none' });
  const before = counted();
  await bench.run(shell('ulimit -c 0; ulimit -t 1; while :; do :; done'));
  await bench.pool.shutdown({ seed: SEED, graceMs: 10_000 });
  assert.ok(counted() - before >= 80, `${counted() - before} hundredths`);
});
