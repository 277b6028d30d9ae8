/** Runs test/process/python/mpi/batching.py. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../process/targets/support.ts';
import { PACKAGE_PATH, PYTHON } from '../../support/python.ts';

test('an MPI master batches the messages of a step without delaying a lone message', () => {
  execFileSync(PYTHON, ['-B', join(repository, 'test/process/python/mpi/batching.py')], {
    stdio: 'pipe',
    env: { ...process.env, PYTHONPATH: PACKAGE_PATH },
  });
});
