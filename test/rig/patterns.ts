/** The programs of docs/how-to/patterns.md, each with three members on two clients. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../process/targets/support.ts';
import { LONG_TIMEOUTS } from '../support/kmeans.ts';
import { MEMBERS, PATTERNS, type Pattern } from '../support/patterns.ts';
import { CLI } from '../support/processes.ts';
import { PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { waitFor, type Rig } from './rig.ts';

const TIMEOUT_MS = 600_000;

const runProgram = async (rig: Rig, name: string, words: string[], output: string) => {
  const [a, b] = rig.clients;
  const members = await Promise.all(
    [a, b, a].map((client, rank) =>
      client.start([
        ...['sh', '-c', 'mkdir -p "$0" && cd "$0" && exec "$@"', join(client.directory, name)],
        // Set the variables that mpirun would set on each host.
        ...['env', `OMPI_COMM_WORLD_RANK=${rank}`, `OMPI_COMM_WORLD_SIZE=${MEMBERS}`],
        ...['PMIX_NAMESPACE=7', ...LONG_TIMEOUTS, ...words],
      ]),
    ),
  );
  await waitFor(() => members.every(({ isOver }) => isOver()), name, TIMEOUT_MS);
  const ends = await Promise.all(members.map(({ ended }) => ended));
  assert.deepEqual(
    ends.map(({ status, stdout, stderr }) => ({ name, status, stdout, stderr })),
    ends.map((_, rank) => ({ name, status: 0, stdout: rank === 0 ? output : '', stderr: '' })),
  );
};

const runPattern = async (rig: Rig, project: string, pattern: Pattern): Promise<void> => {
  const { name, javascript, python, sequential } = pattern;
  const [script, program] = [join(project, `${name}.mjs`), join(project, `${name}.py`)];
  writeFileSync(script, javascript);
  writeFileSync(program, python);
  await runProgram(rig, `${name}-javascript`, [process.execPath, script], sequential());
  const variables = [`PYTHONPATH=${PACKAGE_PATH}`, `FLOCKSTEP=${join(project, 'flockstep.sh')}`];
  await runProgram(rig, `${name}-python`, [...variables, PYTHON, '-B', program], sequential());
};

/** `place` is a directory that all clients see. Resolves to the names of the patterns. */
export const runPatterns = async (rig: Rig, place: string): Promise<string[]> => {
  const project = join(place, 'patterns');
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(repository, join(project, 'node_modules/flockstep'));
  const launcher = `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`;
  writeFileSync(join(project, 'flockstep.sh'), launcher, { mode: 0o755 });
  for (const pattern of PATTERNS) await runPattern(rig, project, pattern);
  return PATTERNS.map(({ name }) => name);
};
