/**
 * Tests flockstep.mpi with real processes on one host. The ranks' assertions are in
 * python/mpi/programs.py.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { LAUNCHERS } from '../../../src/jobs/site/launcher.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { CLI } from '../../support/processes.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { inDirectory, launch, MPI, programNamed } from '../mpi-helpers.ts';
import { start } from '../targets/support.ts';

const PROGRAMS = programNamed('programs.py');
const TIMEOUT_MS = 120_000;

const run = (context: TestContext, masters: number, ...words: string[]) =>
  launch(context, masters, ['-n', '4', PROGRAMS, ...words]).ended;

const eventually = async <T>(find: () => T | false, what: string): Promise<T> => {
  for (const untilMs = Date.now() + TIMEOUT_MS; Date.now() < untilMs; await sleep(200)) {
    const found = find();
    if (found !== false) return found;
  }
  return assert.fail(`${what} has not happened`);
};

const isRunning = (pid: string): boolean =>
  /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout);

describe('flockstep.mpi', { skip: missingCloudpickle, concurrency: 2 }, () => {
  test('follows MPI semantics and passes stdin only to rank 0 @gate', (context) => {
    const [env = '', ...words] = [...inDirectory(temporaryDirectory(context)), ...MPI];
    const options = { input: 'typed', encoding: 'utf8', timeout: TIMEOUT_MS } as const;
    const ended = spawnSync(env, [...words, '-n', '3', PROGRAMS, 'semantics'], options);
    assert.deepEqual(
      [ended.status, ended.stdout, ended.stderr],
      [0, "at exit: last word ['typed', '', '']\n", ''],
    );
  });

  test('launcher tasks create a coordination directory and remove it on exit @gate', async (context) => {
    const directory = temporaryDirectory(context);
    const line = [...inDirectory(directory), ...MPI, '-n', '4', PROGRAMS, 'children'];
    const step = { SLURM_JOB_ID: '7', SLURM_STEP_ID: '0', SLURM_NTASKS: '3' };
    const tasks = ['0', '1', '2'].map((id) => start(context, line, { ...step, SLURM_PROCID: id }));
    for (const { status, stderr } of await Promise.all(tasks.map(({ ended }) => ended)))
      assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
    assert.deepEqual(readdirSync(directory), ['command']);
  });

  test('recognizes the environment variables of every supported launcher', () => {
    const source = readFileSync(join(PACKAGE_PATH, 'flockstep/mpi/_master/placement.py'), 'utf8');
    for (const { name, rank, when = [] } of LAUNCHERS)
      assert.ok(
        [rank, ...when].some((variable) => source.includes(`"${variable}"`)),
        name,
      );
  });

  test('rejects unsupported MPI features with an error that names the feature', async (context) => {
    const { statuses, stdout } = await launch(context, 1, [PROGRAMS, 'refusals']).ended;
    const names = /Accept.*Psend_init.*C interface.*GPU.*Open_port.*h5py/s;
    assert.deepEqual(statuses, [0]);
    assert.match(stdout, names);
    assert.match(stdout, /^(.*flockstep\.mpi does not provide .*\n){7}$/);
  });

  test('rejects an invalid command line with a one-line error', async (context) => {
    for (const line of ['', '-n 0 x', '-n', '--np 2 x', 'absent.py', '--masters 2 -c 1', '-m']) {
      const { statuses, stderr } = await launch(context, 1, line.split(' ').filter(Boolean)).ended;
      assert.deepEqual(statuses, [2], line);
      assert.match(stderr, /^flockstep: .* \[E_USAGE\]\n$/);
    }
  });

  test('does not change what `import mpi4py` gives outside a rank', () => {
    const code = 'import flockstep.mpi._master.start, sys; assert "mpi4py" not in sys.modules';
    const env = { PYTHONPATH: PACKAGE_PATH };
    assert.equal(spawnSync(PYTHON, ['-B', '-c', code], { env }).status, 0);
    assert.deepEqual(readdirSync(PACKAGE_PATH).toSorted(), ['README.md', 'flockstep']);
  });

  test('output lines from different ranks are not interleaved mid-line', async (context) => {
    const { stdout } = await run(context, 1, 'pieces');
    assert.deepEqual(stdout.split('\n').toSorted(), ['', '000', '111', '222', '333']);
  });

  for (const [kind, module] of [
    ['pool', ['-m', 'mpi4py.futures']],
    ['comm', []],
  ] as const)
    test(`an mpi4py.futures executor (${kind}) runs the program's functions and returns their results and exceptions`, async (context) => {
      const { ended } = launch(context, 1, ['-n', '3', ...module, PROGRAMS, 'pool', kind]);
      const stdout = "2 ValueError('negative') True\n";
      assert.deepEqual(await ended, { statuses: [0], stdout, stderr: '' });
    });

  for (const [how, masters, status, said] of [
    ['raise', 1, 1, /input\nflockstep: rank 3 on \S+ failed: ValueError: bad \\x1b\[2Jinput\n$/],
    ['all-raise', 2, 1, /rank \d on \S+ failed/],
    ['abort', 2, 7, /rank 3 on \S+ called Abort\(7\)/],
    ['exit', 1, 3, /rank 3 on \S+ exited with status 3/],
    ['crash', 1, 137, /rank 3 on \S+ was killed by signal 9/],
    ['SIGINT', 1, 130, /^flockstep: the master on \S+ was stopped by SIGINT\n$/],
    ['SIGTERM', 2, 143, /was stopped by SIGTERM/],
    ['kill-master', 2, 1, /the master of ranks 2 and 3 on \S+ exited or stopped responding/],
  ] as const)
    test(`a failure or signal (${how}) terminates all ranks and their child processes with ${masters} masters`, async (context) => {
      const { statuses, stdout, stderr } = await run(context, masters, 'fails', how);
      const expected = Array(how === 'kill-master' ? 1 : masters).fill(status);
      assert.deepEqual(statuses.filter(Boolean), expected, stderr);
      assert.match(stderr, said);
      assert.equal(stderr.split('Traceback').length - 1, how.endsWith('raise') ? 1 : 0);
      assert.match(stdout, /^[0-9 ]+\n$/);
      await eventually(() => !stdout.trim().split(' ').some(isRunning), 'the end of all processes');
    });

  test('mismatched collectives that do not deadlock fail the run on every master @gate', async (context) => {
    const code = 'from mpi4py.MPI import COMM_WORLD as comm; comm.bcast(1, root=comm.rank)';
    const { statuses, stderr } = await launch(context, 2, ['-n', '2', '-c', code]).ended;
    assert.deepEqual(statuses, [1, 1]);
    assert.match(stderr, /^flockstep: rank 1 did not call the same collectives as rank 0/);
  });

  test('a skipped collective fails the run on a derived communicator too', async (context) => {
    const child = 'from mpi4py import MPI; MPI.Comm.Get_parent()';
    for (const [calls, expected] of [
      ['c = w.Dup(); w.rank == 1 or c.bcast(0)', /rank 1 did not .* as rank 0\./],
      ['c = w.Split(w.rank % 2); w.rank == 2 or c.bcast(0)', /rank 2 did not .* as rank 0\./],
      [
        `w.rank or MPI.COMM_SELF.Spawn(sys.executable, ["-c", "${child}"]).bcast(0, MPI.ROOT)`,
        /rank 0 of spawn \d+ did not .* as rank 0\./,
      ],
    ] as const) {
      const code = `import sys; from mpi4py import MPI; w = MPI.COMM_WORLD; ${calls}`;
      const { statuses, stderr } = await launch(context, 1, ['-n', '3', '-c', code]).ended;
      assert.deepEqual(statuses, [1]);
      assert.match(stderr, expected);
    }
  });

  test('ranks may start collectives on different communicators in different orders', async (context) => {
    const code = `from mpi4py import MPI
both = [MPI.COMM_WORLD.Dup(), MPI.COMM_WORLD.Dup()]
MPI.Request.Waitall([each.Ibarrier() for each in both[::-1 if both[0].rank else 1]])`;
    assert.deepEqual((await launch(context, 1, ['-n', '2', '-c', code]).ended).statuses, [0]);
  });

  const WAITS = [
    /rank 0: waiting in ssend for rank 3 to receive a message with tag 5, at programs\.py:\d+/,
    /rank 2: waiting in Barrier, at programs\.py:\d+/,
    /rank 3: waiting in waitall for a message from rank 0 with tag 6, at/,
  ];

  test('flockstep why lists the waiting ranks, and a deadlock fails the run', async (context) => {
    const { directory, ended } = launch(context, 2, ['-n', '4', PROGRAMS, 'stuck', 'go']);
    const why = () =>
      spawnSync(process.execPath, [CLI, 'why', 'masters'], { cwd: directory, encoding: 'utf8' });
    const shown = await eventually(() => {
      const answer = why();
      return WAITS.every((wait) => wait.test(answer.stdout)) && answer;
    }, 'a report of the waits');
    assert.equal(shown.status, 0, shown.stdout);
    assert.match(shown.stdout, /rank 1: computing/);
    const meeting = ['--masters', '2', '--dir', 'masters', '-c', 'pass'];
    const extra = await start(context, [...inDirectory(directory), ...MPI, ...meeting]).ended;
    assert.equal(extra.status, 69);
    assert.match(extra.stderr, /^flockstep: 2 masters are already running in .*\[E_IN_USE\]\n$/);
    writeFileSync(join(directory, 'go'), '');
    const { statuses, stderr } = await ended;
    assert.deepEqual(statuses, [1, 1]);
    for (const wait of [...WAITS, /rank 1: ended/]) assert.match(stderr, wait);
    assert.match(why().stdout, /^The run failed: deadlock/);
    for (const name of ['status', 'wait']) {
      const reported = await start(context, [
        process.execPath,
        CLI,
        name,
        join(directory, 'masters'),
      ]).ended;
      assert.equal(reported.status, 1);
      assert.match(reported.stdout + reported.stderr, /deadlock: no rank can make progress/);
    }
  });
});

test('an MPI program runs on two masters with no Python packages other than the standard library', async (context) => {
  const [python = '', ...module] = MPI;
  const program = 'from mpi4py import MPI; print(MPI.COMM_WORLD.allreduce(1))';
  const words = [python, '-S', ...module, '--masters', '2', '--dir', 'masters', '-c', program];
  const line = [...inDirectory(temporaryDirectory(context)), ...words];
  for (const { stdout, stderr } of await Promise.all([0, 1].map(() => start(context, line).ended)))
    assert.equal(stdout, '2\n', stderr);
});
