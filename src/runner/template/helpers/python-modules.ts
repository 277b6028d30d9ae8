/** Maps the name of a Python module to the files that importing it loads. */
import { join } from 'node:path';
import type { Environment } from '../../../base/records/environment.ts';
import type { Use } from './uses.ts';

const DEPTH_MAX = 32;

export const pythonPathOf = (environment: Environment): string[] =>
  (environment['PYTHONPATH'] ?? '').split(':').filter((directory) => directory !== '');

/**
 * Importing `a.b` loads the package `a` and then the module `b`. They are looked up in
 * `directories`, which differs from the search path only for a relative import.
 */
export const moduleUses = (
  name: string,
  modulePath: readonly string[],
  directories = modulePath,
): Use[] => {
  const parts = name.split('.', DEPTH_MAX);
  // An upgrade of flockstep must not make results outdated, wherever its package is installed.
  if (parts[0] === 'flockstep') return [];
  return parts.map((_, at) => {
    const paths = directories.map((directory) => join(directory, ...parts.slice(0, at + 1)));
    const candidates = paths.flatMap((path) => [join(path, '__init__.py'), `${path}.py`]);
    return { candidates, language: 'python', modulePath };
  });
};
