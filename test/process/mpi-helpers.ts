/** Starts programs under flockstep.mpi, with this repository's package and build. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryDirectory } from '../support/fs.ts';
import { CLI } from '../support/processes.ts';
import { PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { repository, start } from './targets/support.ts';

export const programNamed = (name: string): string =>
  join(repository, 'test/process/python/mpi', name);

export const MPI = [PYTHON, '-m', 'flockstep.mpi'];

/**
 * Cache Python bytecode, because compiling would dominate a short run. The cache is in dist, to
 * keep the source tree clean.
 */
const BYTECODE = [
  'PYTHONDONTWRITEBYTECODE=',
  `PYTHONPYCACHEPREFIX=${join(repository, 'dist/pycache')}`,
];

/**
 * Returns an `env` prefix that runs a command in `directory`, with access to the Python package and
 * the flockstep CLI.
 */
export const inDirectory = (directory: string): string[] => {
  const command = join(directory, 'command');
  writeFileSync(command, `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`, { mode: 0o755 });
  return [
    'env',
    '-C',
    directory,
    ...BYTECODE,
    `PYTHONPATH=${PACKAGE_PATH}`,
    `FLOCKSTEP=${command}`,
  ];
};

/**
 * Starts the masters without a launcher. Their output is concatenated, because any of them may get
 * rank 0.
 */
export const launch = (context: TestContext, masters: number, words: readonly string[]) => {
  const directory = temporaryDirectory(context);
  const meeting = masters > 1 ? ['--masters', `${masters}`, '--dir', 'masters'] : [];
  const line = [...inDirectory(directory), ...MPI, ...meeting, ...words];
  const ends = Array.from({ length: masters }, () => start(context, line).ended);
  const ended = Promise.all(ends).then((all) => ({
    statuses: all.map(({ status }) => status),
    stdout: all.map(({ stdout }) => stdout).join(''),
    stderr: all.map(({ stderr }) => stderr).join(''),
  }));
  return { directory, ended };
};
