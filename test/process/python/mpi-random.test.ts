/** Random programs give the same output under flockstep.mpi as under mpi4py on Open MPI. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test, type TestContext } from 'node:test';
import { ISOLATED } from '../../../bench/items.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { amount } from '../../support/long.ts';
import { missingNumpy, PYTHON } from '../../support/python.ts';
import { launch, programNamed } from '../mpi-helpers.ts';
import { start } from '../targets/support.ts';
import { tagIf } from '../../support/tags.ts';

const FIRST_SEED = Number(process.env['FLOCKSTEP_FIRST_SEED'] ?? 1);
const skip =
  missingNumpy() ||
  (spawnSync('unshare', [...ISOLATED, PYTHON, '-c', 'import mpi4py']).status !== 0 &&
    'needs the package python3-mpi4py, and a network namespace');

const underOpenMpi = async (context: TestContext, ranks: number, program: string[]) => {
  const mpirun = ['mpirun', '--allow-run-as-root', '--oversubscribe', '-n', `${ranks}`];
  const yielding = ['--mca', 'mpi_yield_when_idle', '1'];
  const words = ['unshare', ...ISOLATED, ...mpirun, ...yielding, PYTHON, '-B', ...program];
  const TMPDIR = temporaryDirectory(context);
  // Open MPI names shared memory files after process IDs, which are not unique across namespaces.
  const variables = {
    TMPDIR,
    OMPI_MCA_btl_vader_backing_directory: TMPDIR,
    OMPI_MCA_osc_sm_backing_directory: TMPDIR,
    // Open MPI's default component for MPI windows can abort on split communicators.
    OMPI_MCA_osc: 'sm',
  };
  const { status, stdout, stderr } = await start(context, words, variables).ended;
  assert.equal(status, 0, stderr);
  return stdout;
};

for (const [masters, ranks, seeds] of [
  [1, 4, amount('FLOCKSTEP_SEEDS', 20, 400)],
  [3, 5, amount('FLOCKSTEP_SEEDS', 2, 30)],
] as const)
  test(
    `random MPI programs with ${ranks} ranks on ${masters} masters give the same output as Open MPI${tagIf(masters === 1, '@mutants')}`,
    { skip },
    async (context) => {
      const program = [programNamed('random_program.py'), `${FIRST_SEED}`, `${seeds}`];
      const expected = await underOpenMpi(context, ranks, program);
      assert.match(
        expected,
        new RegExp(`^seed ${FIRST_SEED + seeds - 1} rank ${ranks - 1}: `, 'm'),
      );
      const { ended } = launch(context, masters, ['-n', `${ranks}`, ...program]);
      const { statuses, stdout, stderr } = await ended;
      assert.deepEqual({ statuses, stderr }, { statuses: Array(masters).fill(0), stderr: '' });
      assert.deepEqual(stdout.split('\n'), expected.split('\n'));
    },
  );
