/** Runs test/process/python/states.py. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../process/targets/support.ts';
import { missingCloudpickle, missingNumpy, PACKAGE_PATH, PYTHON } from '../../support/python.ts';

const python = (...words: string[]): void => {
  const PYTHONPATH = `${PACKAGE_PATH}:${join(repository, 'test/process/python')}`;
  execFileSync(PYTHON, ['-B', ...words], { stdio: 'pipe', env: { ...process.env, PYTHONPATH } });
};

test(
  'the Python iterate state tests pass with only the standard library',
  { skip: missingCloudpickle },
  () => {
    python('-S', '-m', 'unittest', 'states.Plain', 'states.Programs');
  },
);

test(
  'NumPy arrays in an iterate state are stored exactly and without copying',
  { skip: missingNumpy() },
  () => {
    python('-m', 'unittest', 'states.WithNumpy');
  },
);
