/** `Spawn` and intercommunicators, with the programs of python/mpi/spawning.py and connections.py. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryDirectory } from '../../support/fs.ts';
import { missingNumpy, PYTHON } from '../../support/python.ts';
import { tagIf } from '../../support/tags.ts';
import { inDirectory, launch, MPI, programNamed } from '../mpi-helpers.ts';
import { start } from '../targets/support.ts';

const PROGRAMS = programNamed('spawning.py');
const CROWDED = /^flockstep: all (\d) spawned workers run on \S+, where they share \d CPUs?;.*\n$/;

/** Runs one rank for each master. With no master, plain Python runs the program after `--env`. */
const run = async (context: TestContext, masters: number, ...words: string[]) => {
  if (masters > 0) return launch(context, masters, words).ended;
  const script = `eval "$(${MPI.join(' ')} --env)"; ${PYTHON} "$@"`;
  const line = [...inDirectory(temporaryDirectory(context)), 'sh', '-c', script, 'sh', ...words];
  const { status, stdout, stderr } = await start(context, line).ended;
  return { statuses: [status], stdout, stderr };
};

const isRunning = (pid: string): boolean =>
  /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout);

const variantOf = (masters: number, flags: readonly string[]): string =>
  [`${masters} masters`, ...flags].join(' and ');

describe('flockstep.mpi connects groups of ranks', { skip: missingNumpy(), concurrency: 2 }, () => {
  for (const [masters, flags] of [
    [1, []],
    [2, ['--check']],
    [3, []],
  ] as const)
    test(`intercommunicators, graphs and handles work with ${variantOf(masters, flags)}${tagIf(masters < 3, '@gate')}`, async (context) => {
      const program = programNamed('connections.py');
      const { statuses, stderr } = await run(context, masters, ...flags, '-n', '5', program);
      assert.deepEqual(statuses, Array(masters).fill(0), stderr);
      assert.equal(stderr.match(/^Ran [1-9]\d* tests/gm)?.length, 5);
      assert.doesNotMatch(stderr, /warning/);
    });

  for (const [masters, flags] of [
    [0, []],
    [1, ['--check']],
    [2, []],
  ] as const)
    test(`spawned ranks communicate, spawn again and print with ${variantOf(masters, flags)}${tagIf(masters !== 1, '@gate')}`, async (context) => {
      const ended = await run(context, masters, ...flags, PROGRAMS, 'family');
      assert.deepEqual(new Set(ended.statuses), new Set([0]), ended.stderr);
      // The notice depends on the machine's CPUs.
      assert.equal(ended.stderr.replace(CROWDED, ''), '');
      assert.deepEqual(
        ended.stdout.split('\n').toSorted(),
        [0, 1, 2].map((rank) => `child ${rank} outlives its parent`),
      );
    });

  test('a parent whose program has ended still serves its window to a child', async (context) => {
    const ended = await run(context, 1, PROGRAMS, 'open_window');
    assert.deepEqual(ended, { statuses: [0], stdout: '42\n', stderr: '' });
  });

  test('spawning in a loop leaves the master no process or descriptor', async (context) => {
    const ended = await run(context, 1, PROGRAMS, 'loop');
    assert.deepEqual(ended, { statuses: [0], stdout: '', stderr: '' });
  });

  test('a Spawn that cannot start raises the same error on all ranks, and the run continues @gate', async (context) => {
    const { statuses, stdout, stderr } = await run(context, 1, '-n', '2', PROGRAMS, 'refusals');
    assert.deepEqual({ statuses, stderr }, { statuses: [0], stderr: '' });
    const expected = [
      /^MPI_ERR_SPAWN: cannot spawn 'no-such-program': there is no such program[^:]*$/,
      /^MPI_ERR_SPAWN: .* exited with status 0 before it initialized MPI/,
      /^MPI_ERR_SPAWN: `\S*sh -c 'exit 3'` exited with status 3 .*; see its output above$/,
      /^MPI_ERR_ARG: maxprocs must be at least 1, not 0$/,
      // The count includes the ranks of the failed spawns, until the master has reaped them.
      /^MPI_ERR_SPAWN: cannot start 100000\d ranks under a single master/,
      /^MPI_ERR_SPAWN: .* does not provide Spawn on other hosts/,
    ];
    const lines = stdout.trimEnd().split('\n');
    assert.equal(lines.length, expected.length, stdout);
    for (const [index, pattern] of expected.entries()) assert.match(lines[index] ?? '', pattern);
  });

  for (const [side, masters] of [
    ['parents', 2],
    ['children', 0],
  ] as const)
    test(`Disconnect returns if only the ${side} call it, with ${masters} masters${tagIf(masters === 0, '@gate')}`, async (context) => {
      const { statuses, stdout, stderr } = await run(context, masters, PROGRAMS, 'one_sided', side);
      assert.deepEqual(new Set(statuses), new Set([0]), stderr);
      assert.equal(stdout, 'disconnected\n'.repeat(2));
    });

  test('--check fails a Disconnect that only one group calls', async (context) => {
    const { statuses, stderr } = await run(context, 1, '--check', PROGRAMS, 'one_sided', 'parents');
    assert.deepEqual(statuses, [1]);
    assert.match(stderr, /rank 0: waiting in Disconnect/);
  });

  test('Disconnect waits for a group that calls it later', async (context) => {
    const ended = await run(context, 1, PROGRAMS, 'two_sided');
    assert.deepEqual(ended, { statuses: [0], stdout: '', stderr: '' });
  });

  test("without a launcher, a worker's failure raises in the parent, which can spawn again @gate", async (context) => {
    const { statuses, stdout, stderr } = await run(context, 0, PROGRAMS, 'survivor');
    assert.deepEqual([statuses, stdout], [[0], 'survived\n'], stderr);
  });

  test("without a launcher, a worker's failure that no call has raised is reported at exit", async (context) => {
    const { statuses, stderr } = await run(context, 0, PROGRAMS, 'unnoticed');
    assert.deepEqual(statuses, [1]);
    assert.match(stderr, /rank 0 of spawn 1 on \S+ failed: ValueError: bad input\nTraceback/);
  });

  test("without a launcher, a worker's failure that ends only a thread fails the parent", async (context) => {
    assert.deepEqual((await run(context, 0, PROGRAMS, 'collector')).statuses, [1]);
  });

  test('without a launcher, an exiting parent waits for a busy worker, and not for an idle one', async (context) => {
    const { statuses, stdout, stderr } = await run(context, 0, PROGRAMS, 'busy_and_idle');
    assert.deepEqual([statuses, stdout], [[0], 'finished\n'], stderr);
    assert.match(stderr, /rank 0 of spawn 1: waiting in recv.*were terminated/s);
  });

  test('a notice says once that workers outnumber the CPUs, if the job has other hosts', async (context) => {
    const { statuses, stderr } = await run(context, 0, PROGRAMS, 'crowded');
    assert.deepEqual([statuses, CROWDED.exec(stderr)?.[1]], [[0], '2'], stderr);
  });

  const DEADLOCK =
    /: waiting in recv for a message from rank 1 of spawn \d.*\n {2}ranks 0 and 1 of spawn \d: waiting in recv for a message from rank 0 with tag 5/;

  for (const [how, masters, status, report] of [
    ['child-raises', 2, 1, /rank 1 of spawn 2 on \S+ failed: ValueError: bad input/],
    ['child-exits', 1, 3, /rank 1 of spawn 1 on \S+ exited with status 3/],
    ['child-aborts', 0, 7, /rank 1 of spawn 1 on \S+ called Abort\(7\)/],
    ['parent-raises', 0, 1, /Traceback.*rank 0 on \S+ failed: ValueError: bad input/s],
    ['parent-killed', 0, 137, /^(Killed\n)?$/],
    ['parent-exits', 0, 3, /ranks 0 and 1 of spawn 1: polling.*were terminated/s],
    ['ctrl-c', 0, 130, /interrupted\n.*interrupted\n/s],
    ['interrupt', 1, 130, /was stopped by SIGINT/],
    ['deadlock', 2, 1, DEADLOCK],
    ['deadlock', 0, 1, DEADLOCK],
  ] as const)
    test(`the end of a run (${how}) includes its spawned ranks with ${masters} masters${tagIf(how === 'child-raises', '@gate')}`, async (context) => {
      const { statuses, stdout, stderr } = await run(context, masters, PROGRAMS, 'ending', how);
      assert.deepEqual(new Set(statuses), new Set([status]), stderr);
      assert.match(stderr, report);
      assert.match(stdout, /^\d+ \d+\n$/);
      while (stdout.trim().split(' ').some(isRunning))
        await sleep(100, undefined, { signal: context.signal });
    });
});
