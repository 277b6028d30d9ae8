/** Runs test/process/python/outages.py, which fails Python's file calls and skips its sleeps. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../process/targets/support.ts';
import { cleanEnvironment } from '../../support/processes.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../../support/python.ts';

test("Python's own file calls wait through an outage", { skip: missingCloudpickle }, () => {
  execFileSync(PYTHON, ['-B', join(repository, 'test/process/python/outages.py')], {
    stdio: 'pipe',
    env: { ...cleanEnvironment, PYTHONPATH: PACKAGE_PATH },
  });
});
