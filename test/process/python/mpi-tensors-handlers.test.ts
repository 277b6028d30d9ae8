/** DLPack tensors and error handlers, with the programs of python/mpi/tensors_handlers.py. */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { missingNumpy } from '../../support/python.ts';
import { launch, programNamed } from '../mpi-helpers.ts';
import { tagIf } from '../../support/tags.ts';

const SUCCESS = { statuses: [0], stdout: '', stderr: '' };

const run = (context: TestContext, name: string, ...flags: string[]) =>
  launch(context, 1, [...flags, '-n', '2', programNamed('tensors_handlers.py'), name]).ended;

describe('flockstep.mpi', { skip: missingNumpy() }, () => {
  test('updates DLPack tensors in place, and rejects those on a GPU @gate', async (context) => {
    assert.deepEqual(await run(context, 'tensors'), SUCCESS);
    assert.deepEqual(await run(context, 'tensors', '--check'), SUCCESS);
  });

  test('fails with an error under --check if a program reduces a bfloat16 tensor', async (context) => {
    const { statuses, stderr } = await run(context, 'bfloat16_sum', '--check');
    assert.deepEqual(statuses, [1]);
    assert.match(stderr, /such as bfloat16\n {2}rank \d: Allreduce at tensors_handlers\.py/);
  });

  test('applies an error handler only to the MPI object on which it was set', async (context) => {
    assert.deepEqual(await run(context, 'handlers'), SUCCESS);
  });

  for (const [name, status, summary] of [
    ['fatal_at_wait', 15, 'ERRORS_ARE_FATAL: MPI_ERR_TRUNCATE'],
    ['fatal_in_window', 6, 'ERRORS_ABORT: MPI_ERR_RANK'],
  ] as const)
    test(`exits with the MPI error class as its status when a call fails under a fatal error handler (${name})${tagIf(name === 'fatal_at_wait', '@gate')}`, async (context) => {
      const { statuses, stderr } = await run(context, name);
      assert.deepEqual(statuses, [status], stderr);
      assert.match(stderr, new RegExp(`in ${name}\n.*failed under MPI.${summary}`, 's'));
    });

  test('takes the default error handler from mpi4py.rc', async (context) => {
    const code =
      'import mpi4py; mpi4py.rc.errors = "fatal"; ' +
      'from mpi4py import MPI; MPI.COMM_SELF.Dup().send(0, 9)';
    const { statuses, stderr } = await launch(context, 1, ['-c', code]).ended;
    assert.deepEqual(statuses, [6], stderr);
  });

  test("reports a tensor's mismatched dtype under --check even if a fatal error handler is set", async (context) => {
    const { statuses, stderr } = await run(context, 'checked_under_fatal_handler', '--check');
    assert.deepEqual(statuses, [1]);
    assert.match(stderr, /Allreduce at tensors_handlers\.py:\d+ reduces float32 as MPI\.DOUBLE/);
  });
});
