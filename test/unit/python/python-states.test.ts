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
  'the rules of states and steps hold with the standard library alone',
  { skip: missingCloudpickle },
  () => {
    python('-S', '-m', 'unittest', 'states.Plain', 'states.Programs');
  },
);

test('NumPy arrays in a state are exact, and are not copied', { skip: missingNumpy() }, () => {
  python('-m', 'unittest', 'states.WithNumpy');
});
