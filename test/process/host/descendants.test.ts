/**
 * Tests that terminating or suspending a command affects all of its descendants, and no other
 * process.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { signalBit } from '../../../src/host/process/process-group.ts';
import { processState } from '../../../src/host/process/process-table.ts';
import { linesIn, temporaryDirectory } from '../../support/fs.ts';
import { CLI, isRunning, procFile, processesWith, signalEach } from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import { flockstep } from '../cli-helpers.ts';
import { itemId, killAllWith, shell, startPool } from '../workers-helpers.ts';
import { tagIf } from '../../support/tags.ts';

const isStopped = (pid: number): boolean => /^State:\s+T/m.test(procFile(pid, 'status'));

const catchesTstp = (pid: number): boolean =>
  ((processState(pid)?.caughtSignals ?? 0) & signalBit('SIGTSTP')) !== 0;

/**
 * Ways for a process to leave its command's process group while keeping the mark, an ID in the
 * environment that identifies the command's descendants.
 */
const MARKED_ESCAPES = ['timeout 600 "$@" &', 'setsid "$@" &', '(setsid "$@" &)'];
const ESCAPES = [...MARKED_ESCAPES, 'env -i setsid "$@" &', '(set -m; env -i "$@" &)'];

/**
 * Creates a directory with the script `stay`, which appends its PID to the given file, ignores
 * SIGTERM and sleeps.
 */
const prepare = (t: TestContext) => {
  const place = temporaryDirectory(t);
  t.after(() => killAllWith(place));
  const stay = join(place, 'stay');
  writeFileSync(stay, `trap '' TERM; echo $$ >>"${place}/$1"; exec -a "${place}" sleep 600\n`);
  const pidsIn = async (name: string, count: number): Promise<number[]> => {
    await waitUntil(() => linesIn(join(place, name)).length === count, `the processes of ${name}`);
    return linesIn(join(place, name)).map(Number);
  };
  const escaping = (name: string, escapes = ESCAPES): string[] => [
    ...['bash', '-c', `exec >/dev/null 2>&1\n${escapes.join('\n')}\nwait`, 'bash'],
    ...['bash', stay, name],
  ];
  return { place, stay, pidsIn, escaping };
};

for (const starter of ['python', 'threads'] as const)
  test(`cancelling a command spawned from ${starter} kills all its descendants and no other processes${tagIf(starter === 'threads', '@gate')}`, async (t) => {
    const { stay, pidsIn, escaping } = prepare(t);
    const bench = await startPool(t, { starter, size: 2, commands: { killGraceMs: 50 } });
    const daemon = `setsid bash ${stay} daemon >/dev/null 2>&1 &`;
    await bench.run(
      shell(`${daemon} until [ -s ${join(stay, '../daemon')} ]; do sleep 0.01; done`),
    );
    const cancelled = bench.run(escaping('cancelled'), { token: 101 });
    const own = await pidsIn('cancelled', ESCAPES.length);
    const other = bench.run(escaping('other'), { token: 102 });
    const others = [...(await pidsIn('other', ESCAPES.length)), ...(await pidsIn('daemon', 1))];
    bench.pool.kill({ item: itemId(1), token: 101 });
    assert.equal((await cancelled).isStopped, true);
    await waitUntil(() => !own.some(isRunning), 'the end of the descendants');
    assert.deepEqual(others.filter(isRunning), others);
    bench.pool.killAll();
    await other;
    await waitUntil(() => others.filter(isRunning).length === 1, 'only the daemon to be left');
  });

/**
 * Like a rootless container, `stay` is the child of a daemon named conmon. `environment` is what
 * `env` passes on to that daemon, which depends on the release of Podman.
 */
const daemonizing = (place: string, stay: string, name: string, environment = '-i'): string[] => {
  const conmon = join(place, `${name}.bin`, 'conmon');
  mkdirSync(join(place, `${name}.bin`));
  symlinkSync('/bin/bash', conmon);
  const monitor = `trap : TERM; bash ${stay} ${name} & until wait $!; [ $? = 137 ]; do :; done
    sh -c 'sleep 0.3; echo recorded' >${place}/${name}-end`;
  const start = `(env ${environment} setsid ${conmon} -c "$0" >/dev/null 2>&1 &); sleep 600`;
  return [...shell(start), monitor];
};

test('cancelling a command kills its daemons without an environment, children first @gate', async (t) => {
  const { place, stay, pidsIn } = prepare(t);
  const bench = await startPool(t, { starter: 'python', size: 2, commands: { killGraceMs: 50 } });
  const cancelled = bench.run(daemonizing(place, stay, 'cancelled'), { token: 101 });
  const own = await pidsIn('cancelled', 1);
  const other = bench.run(daemonizing(place, stay, 'other'), { token: 102 });
  const others = await pidsIn('other', 1);
  bench.pool.kill({ item: itemId(1), token: 101 });
  assert.equal((await cancelled).mayHaveSurvivors, undefined);
  assert.deepEqual([...own, ...others].filter(isRunning), others);
  assert.deepEqual(linesIn(join(place, 'cancelled-end')), ['recorded']);
  bench.pool.killAll();
  await other;
});

test('a monitor that keeps the environment also records the end of its container', async (t) => {
  const { place, stay, pidsIn } = prepare(t);
  const bench = await startPool(t, { starter: 'python', commands: { killGraceMs: 50 } });
  const cancelled = bench.run(daemonizing(place, stay, 'cancelled', ''), { token: 101 });
  await pidsIn('cancelled', 1);
  bench.pool.kill({ item: itemId(1), token: 101 });
  await cancelled;
  assert.deepEqual(linesIn(join(place, 'cancelled-end')), ['recorded']);
});

test('cancelling a command kills the daemons of a flockstep that it runs', async (t) => {
  const { place, stay, pidsIn } = prepare(t);
  const bench = await startPool(t, { starter: 'python', commands: { killGraceMs: 50 } });
  const inner = [process.execPath, CLI, 'run', '--output', join(place, 'inner'), '--'];
  const script = `(env -i setsid bash ${stay} nested >/dev/null 2>&1 &); trap '' TERM; sleep 600`;
  const cancelled = bench.run([...inner, 'sh', '-c', script, '{}', ':::', 'a'], { token: 101 });
  const pids = await pidsIn('nested', 1);
  bench.pool.kill({ item: itemId(1), token: 101 });
  await cancelled;
  assert.deepEqual(pids.filter(isRunning), []);
});

test('without Python, the attempt after a KILL gets a file that a survivor cannot reach', async (t) => {
  const { place } = prepare(t);
  mkdirSync(join(place, 'bin'));
  symlinkSync('/usr/bin/mkfifo', join(place, 'bin/mkfifo'));
  writeFileSync(
    join(place, 'work.sh'),
    `PATH=/usr/bin:/bin; trap '' TERM; : >"$1"
    [ -e first ] && { touch second; until [ -e wrote ]; do sleep 0.05; done; echo new >>"$1"; exit; }
    late='touch first; until [ -e second ]; do sleep 0.05; done; echo old; touch wrote'
    (env -i setsid sh -c "$late" ${place} >>"$1" 2>&1 &); sleep 600`,
  );
  const words = ['run', '--makes', '{}.txt', '--', '/bin/sh', 'work.sh'];
  const options = { cwd: place, environment: { PATH: join(place, 'bin') } };
  const run = () => flockstep(t, [...words, '{}.txt', ':::', 'a'], options).ended;
  const first = run();
  await waitUntil(() => existsSync(join(place, 'first')), 'the daemon');
  await flockstep(t, ['stop', '--now'], options).ended;
  assert.equal((await first).status, 75);
  const { status, stderr } = await run();
  assert.deepEqual([status, linesIn(join(place, 'a.txt'))], [0, ['new']], stderr);
});

test('a descendant outside the process group gets SIGTERM and its grace period before the result is reported', async (t) => {
  const { place, pidsIn } = prepare(t);
  const bench = await startPool(t, { commands: { killGraceMs: 600_000 } });
  const script = `trap 'sleep 0.2; echo saved >"$0/state"; exit' TERM; echo $$ >"$0/pid"
    while :; do sleep 0.05; done`;
  const result = bench.run([
    ...shell('setsid sh -c "$0" "$1" >/dev/null 2>&1 & wait'),
    script,
    place,
  ]);
  await pidsIn('pid', 1);
  bench.pool.killAll();
  await result;
  assert.deepEqual(linesIn(join(place, 'state')), ['saved']);
});

test("a command's timeout pauses while it is suspended, and kills its descendants when it expires", async (t) => {
  const { place, stay, pidsIn, escaping } = prepare(t);
  const bench = await startPool(t, { size: 2, commands: { killGraceMs: 10 } });
  const first = bench.run(['bash', stay, 'first']);
  const pids = await pidsIn('first', 1);
  process.kill(bench.pool.hostPid ?? NaN, 'SIGTSTP');
  await waitUntil(() => pids.every(isStopped), 'the suspension');
  // The timeout may expire while the command is still starting its descendants. Only the mark in
  // their environment can identify them then.
  const second = bench.run(escaping('second', MARKED_ESCAPES), { timeoutMs: 100 });
  await sleep(500);
  assert.equal(bench.results.length, 0);
  process.kill(bench.pool.hostPid ?? NaN, 'SIGCONT');
  assert.equal((await second).timedOut, true);
  await waitUntil(() => processesWith(place).length === 1, 'only the first command to be left');
  bench.pool.killAll();
  await first;
});

test('suspending a command is invisible to its job-control shell, and already stopped processes stay stopped', async (t) => {
  const { place, stay, pidsIn } = prepare(t);
  const bench = await startPool(t);
  const script = `setsid bash ${stay} held >/dev/null 2>&1 & set -m; bash ${stay} child; echo $?`;
  const result = bench.run(['bash', '-c', script]);
  const [[held = NaN], [child = NaN]] = [await pidsIn('held', 1), await pidsIn('child', 1)];
  process.kill(held, 'SIGSTOP');
  await waitUntil(() => isStopped(held), 'the stop');
  process.kill(bench.pool.hostPid ?? NaN, 'SIGTSTP');
  await waitUntil(() => isStopped(child), 'the suspension');
  process.kill(bench.pool.hostPid ?? NaN, 'SIGCONT');
  await waitUntil(() => processesWith(place).filter(isStopped).length <= 1, 'the continuation');
  assert.deepEqual([isStopped(held), isStopped(child)], [true, false]);
  for (const pid of [held, child]) process.kill(pid, 'SIGKILL');
  assert.equal(atob((await result).stdoutBase64), '137\n');
});

for (const masters of [1, 2])
  test(`with ${masters} masters, Ctrl-Z and fg reach the commands, and killing a suspended run leaves none stopped`, async (t) => {
    const { place, pidsIn, escaping } = prepare(t);
    const flags = ['--masters', `${masters}`, '--workers', '1', '--shutdown-grace', '0.1'];
    // Start flockstep as a shell job: in its own process group, with its parent in the same
    // session.
    const before = 'set -m; "$@" & set +m; echo $! >job; wait; exit';
    const words = ['run', ...flags, '--', ...escaping('{}'), ':::', 'pids'];
    const { ended } = flockstep(t, words, { cwd: place, before });
    const pids = await pidsIn('pids', ESCAPES.length);
    const job = Number(readFileSync(join(place, 'job'), 'utf8'));
    const suspend = async (): Promise<void> => {
      await waitUntil(() => catchesTstp(job), 'the handler');
      process.kill(-job, 'SIGTSTP');
      await waitUntil(() => [job, ...pids].every(isStopped), 'the suspension');
    };
    await suspend();
    process.kill(-job, 'SIGCONT');
    await waitUntil(() => ![job, ...pids].some(isStopped), 'the continuation');
    await suspend();
    process.kill(-job, 'SIGKILL');
    await ended;
    // With several masters, only their parent `run` is killed, and they let their commands finish.
    // A single master is killed itself, which terminates its commands.
    const isAffected = masters === 1 ? isRunning : isStopped;
    await waitUntil(() => !pids.some(isAffected), 'the commands to notice');
    signalEach(pids.filter(isRunning), 'SIGKILL');
    await waitUntil(() => processesWith(place).length === 0, 'the end of the masters');
  });
