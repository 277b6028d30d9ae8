/**
 * Runs the same shell commands with Open MPI's mpiexec and with the replacement that
 * `flockstep.mpi --env` provides, then compares the exit statuses and the resulting files. Ranks
 * write their environment variables to files, so these are compared too. The manual must list every
 * difference.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test, type TestContext } from 'node:test';
import { ISOLATED } from '../../../bench/items.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { missingNumpy, PYTHON } from '../../support/python.ts';
import { inDirectory, programNamed } from '../mpi-helpers.ts';
import { repository, start } from '../targets/support.ts';

type Variables = Readonly<Record<string, string>>;
type Outcome = { readonly status: number | null; readonly files: Variables };
type Expected = Outcome & { readonly variables?: Variables };
type Difference = { readonly line: string; readonly openMpi: Expected; readonly ours: Expected };

const PROGRAM = '"$PYTHON" "$PROGRAM"';
const TWO_RANKS = `mpiexec -n 2 ${PROGRAM}`;
const SIGNALLED = `LAUNCHER_PID=$$ exec ${TWO_RANKS} signalled`;

/**
 * Commands that must behave the same in both implementations. The expected status and file count
 * catch a command that fails identically in both.
 */
const ALIKE: Record<string, readonly [line: string, status: number, files: number]> = {
  'ranks get their variables, arguments and standard input, and run their exit handlers': [
    `echo typed | mpirun -np 2 --mca mca_base_env_list GIVEN=1 --bind-to none ${PROGRAM} surroundings -n 'a b' ''`,
    0,
    10,
  ],
  'a program started through a shell in the -wdir directory': [
    `mkdir in && mpiexec -n 2 -wdir in sh -c '${PROGRAM} surroundings; true' </dev/null`,
    0,
    11,
  ],
  'several programs, each with its own variables and directory': [
    `mkdir in && mpirun -c 1 -x GIVEN=1 -wdir in ${PROGRAM} surroundings a : -c 2 ${PROGRAM} surroundings b </dev/null`,
    0,
    16,
  ],
  'a program without a launcher': [`${PROGRAM} surroundings </dev/null`, 0, 5],
  'a failing command without MPI': [
    `mpiexec -n 2 sh -c 'exit $((OMPI_COMM_WORLD_RANK * 4))'`,
    4,
    0,
  ],
  'one rank calls sys.exit while another is still computing': [
    `WORK_SECONDS=1 ${TWO_RANKS} fails 'sys.exit(3)'`,
    3,
    1,
  ],
  'an exception under -m mpi4py': [
    `mpiexec -n 2 "$PYTHON" -m mpi4py "$PROGRAM" fails 'leave("last"); 1 / 0'`,
    1,
    1,
  ],
  'a rank calls Abort': [`${TWO_RANKS} fails 'comm.Abort(7)'`, 7, 0],
  'a killed rank': [`${TWO_RANKS} fails 'signal.raise_signal(9)'`, 137, 0],
  'the launcher receives SIGUSR2 and the ranks handle it': [
    `WORK_SECONDS=0 ${SIGNALLED} SIGUSR2 handles`,
    0,
    2,
  ],
  'an MPIPoolExecutor that starts its own workers': [`mpiexec -n 1 ${PROGRAM} pool`, 0, 1],
  'an MPIPoolExecutor without a launcher': [`${PROGRAM} pool`, 0, 1],
  'a program that uses mpi4py.util': [`${TWO_RANKS} utilities`, 0, 8],
  'the helloworld command of mpi4py.bench': [
    'mpiexec -n 2 "$PYTHON" -m mpi4py.bench helloworld | sort | grep . >out',
    0,
    1,
  ],
};

const oneRankWrites = (words: string): string => `mpiexec -n 1 sh -c 'printf %s "${words}" >out'`;
const ends = (status: number, files: Variables = {}): Outcome => ({ status, files });
const WORK_ENDS = { WORK_SECONDS: '1' };

/** The known differences, keyed by the first column of the table in the manual. */
const DIFFERENT: Record<string, Difference> = {
  '`PMI_RANK` and `PMI_SIZE`': {
    line: oneRankWrites('$PMI_RANK/$PMI_SIZE'),
    openMpi: ends(0, { out: '/' }),
    ours: ends(0, { out: '0/1' }),
  },
  '`OMP_NUM_THREADS` and similar': {
    line: `env -u OMP_NUM_THREADS ${oneRankWrites('$((OMP_NUM_THREADS > 0))')}`,
    openMpi: ends(0, { out: '0' }),
    ours: ends(0, { out: '1' }),
  },
  'The standard output of a rank': {
    line: `mpiexec -n 1 sh -c 'test -t 1 && touch terminal || touch pipe'`,
    openMpi: ends(0, { terminal: '' }),
    ours: ends(0, { pipe: '' }),
  },
  'An exception, without `-m mpi4py`': {
    line: `${TWO_RANKS} fails '1 / 0'`,
    openMpi: { ...ends(1, { 'result.0': '' }), variables: WORK_ENDS },
    ours: ends(1),
  },
  'A rank calls `os._exit(0)`': {
    line: `${TWO_RANKS} fails 'os._exit(0)'`,
    openMpi: ends(1),
    ours: { ...ends(0, { 'result.0': '' }), variables: WORK_ENDS },
  },
  'The ranks deadlock': {
    line: `timeout --foreground -s KILL "$LIMIT" ${TWO_RANKS} deadlock`,
    openMpi: { ...ends(137), variables: { LIMIT: '2' } },
    ours: { ...ends(1), variables: { LIMIT: '1h' } },
  },
  'TERM kills the ranks': {
    line: `${SIGNALLED} SIGTERM dies`,
    openMpi: ends(1),
    ours: ends(143),
  },
  'The ranks handle TERM': {
    line: `${SIGNALLED} SIGTERM handles`,
    openMpi: ends(1),
    ours: { ...ends(143, { 'result.0': '', 'result.1': '' }), variables: { WORK_SECONDS: '5' } },
  },
  'A spawned pool worker dies': {
    line: `mpiexec -n 1 ${PROGRAM} worker_dies`,
    openMpi: ends(5),
    ours: ends(0, { 'error.0': 'BrokenExecutor' }),
  },
};

const OPEN_MPI_SETTINGS = {
  OMPI_ALLOW_RUN_AS_ROOT: '1',
  OMPI_ALLOW_RUN_AS_ROOT_CONFIRM: '1',
  // Open MPI reaches spawned workers over TCP, and loopback is the only interface in the namespace.
  OMPI_MCA_btl_tcp_if_include: 'lo',
  OMPI_MCA_mpi_yield_when_idle: '1',
  OMPI_MCA_pml: 'ob1',
  OMPI_MCA_rmaps_base_oversubscribe: '1',
};

/**
 * Share a bytecode cache, because compiling the package in each process would take longer than the
 * programs themselves.
 */
const bytecode = mkdtempSync(join(tmpdir(), 'flockstep-bytecode-'));
after(() => rmSync(bytecode, { recursive: true, force: true }));

const filesIn = (directory: string): Variables =>
  Object.fromEntries(
    readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
      const path = join(directory, name);
      return [name, statSync(path).isFile() ? readFileSync(path, 'utf8') : 'a directory'];
    }),
  );

const run = async (context: TestContext, script: string, variables: Variables) => {
  const TMPDIR = temporaryDirectory(context);
  mkdirSync(join(TMPDIR, 'work'));
  const shell = ['unshare', ...ISOLATED, 'bash', '-c', `cd work && ${script}`];
  const { status, stderr } = await start(context, [...inDirectory(TMPDIR), ...shell], {
    // Open MPI names shared memory files after process IDs, which are not unique across namespaces.
    OMPI_MCA_btl_vader_backing_directory: TMPDIR,
    PROGRAM: programNamed('launched.py'),
    PYTHON,
    PYTHONDONTWRITEBYTECODE: '',
    PYTHONPYCACHEPREFIX: bytecode,
    TMPDIR,
    ...variables,
  }).ended;
  return { outcome: { status, files: filesIn(join(TMPDIR, 'work')) }, stderr };
};

const underOpenMpi = (context: TestContext, line: string, variables: Variables = {}) =>
  run(context, line, { ...OPEN_MPI_SETTINGS, ...variables });

const underOurs = (context: TestContext, line: string, variables: Variables = {}) =>
  run(context, `lines=$("$PYTHON" -m flockstep.mpi --env) && eval "$lines" && ${line}`, variables);

const assertOutcome = (ran: { outcome: Outcome; stderr: string }, expected: Outcome): void => {
  assert.equal(ran.outcome.status, expected.status, `status ${ran.outcome.status}: ${ran.stderr}`);
  assert.deepEqual(ran.outcome.files, expected.files);
};

const skip =
  missingNumpy() ||
  (spawnSync('unshare', [...ISOLATED, PYTHON, '-c', 'import mpi4py']).status !== 0 &&
    'needs the package python3-mpi4py, and a network namespace');
const options = { timeout: 120_000 };

describe("flockstep's mpiexec compared with Open MPI's", { skip, concurrency: 2 }, () => {
  for (const [name, [line, status, files]] of Object.entries(ALIKE))
    test(`mpiexec behaves like Open MPI's: ${name}`, options, async (context) => {
      const { outcome, stderr } = await underOpenMpi(context, line);
      assert.deepEqual(
        [outcome.status, Object.keys(outcome.files).length],
        [status, files],
        stderr,
      );
      assertOutcome(await underOurs(context, line), outcome);
    });

  for (const [name, { line, openMpi, ours }] of Object.entries(DIFFERENT))
    test(`mpiexec differs from Open MPI's as documented: ${name}`, options, async (context) => {
      assertOutcome(await underOpenMpi(context, line, openMpi.variables), openMpi);
      assertOutcome(await underOurs(context, line, ours.variables), ours);
    });
});

test("the manual lists exactly the tested differences from Open MPI's mpiexec, with their exit statuses", () => {
  const manual = readFileSync(join(repository, 'docs/coming-from.md'), 'utf8');
  const section = manual.split('\n## ').find((text) => text.startsWith('mpiexec\n'));
  const lines = section?.match(/^\|.*/gm)?.slice(2) ?? [];
  const rows = lines.map((line) => line.split(/\s*\|\s*/).slice(1));
  const situations = rows.map(([situation]) => situation);
  assert.deepEqual(situations, Object.keys(DIFFERENT));
  for (const [situation = '', ...cells] of rows)
    for (const [column, side] of (['openMpi', 'ours'] as const).entries()) {
      const stated = cells[column]?.match(/status (\d+)/)?.[1];
      if (stated) assert.equal(Number(stated), DIFFERENT[situation]?.[side].status, situation);
    }
});
