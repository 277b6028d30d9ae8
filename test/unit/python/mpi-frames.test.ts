/** Runs test/process/python/mpi/frames.py. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../process/targets/support.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../../support/python.ts';

test(
  'MPI frames are decoded correctly regardless of read boundaries',
  { skip: missingCloudpickle },
  () => {
    execFileSync(PYTHON, ['-B', join(repository, 'test/process/python/mpi/frames.py')], {
      stdio: 'pipe',
      env: { ...process.env, PYTHONPATH: PACKAGE_PATH },
    });
  },
);
