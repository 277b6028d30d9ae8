/** `flockstep.mpi --check`, with the programs of python/mpi/checked.py. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { missingNumpy, PYTHON } from '../../support/python.ts';
import { inDirectory, launch, MPI, programNamed } from '../mpi-helpers.ts';
import { start } from '../targets/support.ts';
import { tagIf } from '../../support/tags.ts';

const PROGRAMS = programNamed('checked.py');

/** The expected report for each program, keyed by the first word of its name. */
const REPORTS = new Map([
  ['buffering', /block only because of --check/],
  ['changed', /a buffer changes while a nonblocking operation uses it/],
  ['overlap', /pending receives overlap in memory/],
  ['parts', /parts of a collective's receive buffer overlap/],
  ['large', /an object is too large for its receive buffer/],
  ['uncommitted', /a datatype is used without Commit/],
  ['types', /sender and receiver disagree on the element type/],
  ['incomplete', /a request that receives data is never completed/],
  ['aliased', /the send buffer and the receive buffer of a call overlap/],
  ['unlike', /ranks disagree on a collective or its root\n.* with root \d/],
  ['counts', /ranks disagree on the amount of data in a collective/],
  ['dtype', /an array's values are misread as a different type/],
  ['misaligned', /a transfer begins in the middle of an element of a window's array/],
  ['pickle', /a pickled object is received as an array of numbers/],
  ['dropped', /a send request is dropped, and its buffer is freed/],
  ['epoch', /an access epoch of a window is never closed/],
  ['unattached', /a buffered send does not fit the attached buffer/],
  ['derived', /a predefined operation cannot be used with a derived datatype/],
  ['operations', /ranks disagree on the operation of a reduction/],
  ['pkl5', /irecv is called on a communicator of mpi4py.util.pkl5/],
  ['finalized', /MPI is called after Finalize/],
  ['float', /a count, displacement or dimension is not an integer/],
  ['files', /ranks open different files in one call/],
  ['cancelled', /the request of an active collective is cancelled or freed/],
  ['edges', /sends on one edge to rank \d\n.* expects no edge from rank \d/],
  ['null', /a graph has PROC_NULL as a neighbour/],
  ['unexecutable', /a spawned command is not executable/],
  ['roots', /disagree on a collective or its root.*the root passes MPI.ROOT/s],
]);

/**
 * Maps function names to the numbers of their lines that end in `# here`. Functions without such
 * lines are omitted.
 */
const markedLines = (): Map<string, number[]> => {
  const marked = new Map<string, number[]>();
  let name = '';
  for (const [index, line] of readFileSync(PROGRAMS, 'utf8').split('\n').entries()) {
    name = /^def (\w+)/.exec(line)?.[1] ?? name;
    if (line.endsWith('# here')) marked.set(name, [...(marked.get(name) ?? []), index + 1]);
  }
  return marked;
};

const check = (context: TestContext, masters: number, ...words: string[]) =>
  launch(context, masters, ['--check', '-n', '3', ...words]).ended;

const inCheckedShell = (context: TestContext, command: string) => {
  const script = `eval "$(${MPI.join(' ')} --env --check)"; ${command}`;
  return start(context, [...inDirectory(temporaryDirectory(context)), 'sh', '-c', script]).ended;
};

describe('flockstep.mpi --check', { skip: missingNumpy(), concurrency: 2 }, () => {
  for (const masters of [1, 2])
    test(`--check accepts a standard-conforming MPI program with ${masters} masters @gate`, async (context) => {
      const { statuses, stderr } = await check(context, masters, PROGRAMS, 'correct');
      assert.deepEqual({ statuses, stderr }, { statuses: Array(masters).fill(0), stderr: '' });
    });

  for (const name of ['search_between_polls', 'poll_until_deadline', 'poll_beside_child'])
    test(`--check does not report a deadlock in a program that polls for a long time and then proceeds (${name})`, async (context) => {
      const { statuses, stderr } = await check(context, 1, PROGRAMS, name);
      assert.deepEqual({ statuses, stderr }, { statuses: [0], stderr: '' });
    });

  for (const [name, lines] of markedLines())
    test(`--check reports the error in the MPI program ${name}${tagIf(name === 'buffering_ring', '@gate')}`, async (context) => {
      const { statuses, stderr } = await check(context, 1, PROGRAMS, name);
      assert.deepEqual(statuses, [1], stderr);
      assert.match(stderr, REPORTS.get(name.split('_')[0] ?? '') ?? assert.fail(name));
      assert.match(stderr, /Why: .*\n {2}Fix: /);
      assert.doesNotMatch(stderr, /<lambda>/);
      for (const line of lines) assert.match(stderr, new RegExp(`checked\\.py:${line}\\b`));
    });

  test('--check names both ranks in a datatype mismatch across masters @gate', async (context) => {
    const { statuses, stderr } = await check(context, 2, PROGRAMS, 'types_in_broadcast');
    assert.deepEqual(statuses, [1, 1]);
    assert.match(stderr, /rank 0: Bcast at \S+ sends MPI.DOUBLE\n {2}rank 2: .* expects MPI.FLOAT/);
  });

  test('--check reports a dropped send request with three masters', async (context) => {
    const { statuses, stderr } = await check(context, 3, PROGRAMS, 'dropped_pickle');
    assert.deepEqual(statuses, [1, 1, 1]);
    assert.match(stderr, /a send request is dropped/);
  });

  test('--check warns only once per source line across all ranks and masters @gate', async (context) => {
    const { statuses, stderr } = await check(context, 2, PROGRAMS, 'unportable');
    assert.deepEqual(statuses, [0, 0], stderr);
    const expected = readFileSync(PROGRAMS, 'utf8')
      .split('\n')
      .flatMap((line, index) => {
        const text = line.split('  # warns: ')[1];
        return text === undefined ? [] : [`checked.py:${index + 1} ${text}`];
      });
    for (const text of expected) assert.ok(stderr.includes(text), `${text} in ${stderr}`);
    assert.equal(stderr.trimEnd().split('\n').length, expected.length, stderr);
  });

  test('--check fails with the line that reads the memory of a freed window', async (context) => {
    const { statuses, stderr } = await check(context, 1, PROGRAMS, 'use_after_free');
    assert.deepEqual(statuses, [139], stderr);
    assert.match(stderr, /line \d+ in use_after_free.*memory of a window after Free/s);
  });

  test('--check warns about wildcards that MPICH reads differently', async (context) => {
    const { statuses, stderr } = await check(context, 1, PROGRAMS, 'wildcards');
    assert.deepEqual(statuses, [0], stderr);
    assert.match(stderr, /rank 0: recv at checked\.py:\d+ passes -1 as the source/);
    assert.match(stderr, /probe at checked\.py:\d+ passes ANY_SOURCE as the tag/);
  });

  for (const [level, warning] of [
    ['funneled', /^[^\n]* recv at checked\.py:\d+ is called from a thread other than [^\n]*\n$/],
    ['serialized', /recv at checked\.py:\d+ is called while another thread is in an MPI call/],
    ['multiple', /^$/],
  ] as const)
    test(`--check warns only about threads that the level "${level}" forbids`, async (context) => {
      const setting = `MPI4PY_RC_THREAD_LEVEL=${level}`;
      const ended = await check(context, 1, 'env', setting, PYTHON, PROGRAMS, 'threads');
      assert.deepEqual(ended.statuses, [0], ended.stderr);
      assert.match(ended.stderr, warning);
    });

  test('--check only warns about incomplete requests that a real MPI tolerates', async (context) => {
    const { statuses, stderr } = await check(context, 1, PROGRAMS, 'tolerated_requests');
    assert.deepEqual(statuses, [0], stderr);
    assert.match(stderr, /warning: rank \d: isend at checked\.py:\d+ is never completed/);
    assert.equal(stderr.match(/warning: rank \d: Irecv/g)?.length, 2);
  });

  test('a --check deadlock report names the communicator and an unmatched tag', async (context) => {
    const { stderr } = await check(context, 1, PROGRAMS, 'near_misses');
    assert.match(stderr, /rank 0: waiting in Barrier \(communicator from Dup at checked\.py/);
    assert.match(
      stderr,
      /rank 1: .* with tag 2 \(hint: check the tags; the pending message has tag 1\)/,
    );
  });

  test("--check prints another rank's test failure before its own report", async (context) => {
    const { stderr } = await check(context, 1, PROGRAMS, 'after_failed_test');
    assert.match(
      stderr,
      /rank 0 .* failed a test .*this failure:.*the cause.*disagree on the element/s,
    );
  });

  test('mpiexec --check is rejected with a hint to set FLOCKSTEP_MPI_CHECK=1', async (context) => {
    const { status, stderr } = await inCheckedShell(context, 'mpiexec --check true');
    assert.equal(status, 2);
    assert.match(stderr, /set FLOCKSTEP_MPI_CHECK=1/);
  });

  test('a deadlock report does not mention --check if the program would deadlock without it', async (context) => {
    const code = 'from mpi4py.MPI import COMM_WORLD as c; c.bcast(c.rank or c.ssend(0, 1))';
    const { statuses, stderr } = await check(context, 1, '-c', code);
    assert.deepEqual(statuses, [1]);
    assert.match(stderr, /deadlock/);
    assert.doesNotMatch(stderr, /--check/);
  });

  test('MPI --check is off by default', async (context) => {
    const { ended } = launch(context, 1, ['-n', '3', PROGRAMS, 'changed_column']);
    assert.deepEqual(await ended, { statuses: [0], stdout: '', stderr: '' });
  });

  test('--env --check enables checking for later mpiexec commands @gate', async (context) => {
    const command = `mpiexec -n 3 ${PYTHON} ${PROGRAMS} large_object`;
    const { status, stderr } = await inCheckedShell(context, command);
    assert.equal(status, 1);
    assert.match(stderr, /failed --check: an object is too large/);
  });

  test('--check detects a deadlock in a program started without mpiexec', async (context) => {
    const command = `${PYTHON} ${PROGRAMS} buffering_ring`;
    const { status, stderr } = await inCheckedShell(context, command);
    assert.equal(status, 1);
    assert.match(stderr, /failed --check: deadlock, waiting in Send /);
  });

  test('masters exit with a usage error if only some of them use --check', async (context) => {
    const line = [...inDirectory(temporaryDirectory(context)), ...MPI, '--masters=2', '--dir=d'];
    const masters = [['--check'], []].map((flag) => start(context, [...line, ...flag, '-c', '0']));
    for (const { status, stderr } of await Promise.all(masters.map(({ ended }) => ended))) {
      assert.equal(status, 2);
      assert.match(stderr, /pass --check to all masters or to none/);
    }
  });
});
