/**
 * Checks the backward compatibility of the `python -m flockstep.mpi` command line, and of the
 * `mpi4py` module that its ranks import.
 */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { inDirectory } from '../process/mpi-helpers.ts';
import { start } from '../process/targets/support.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { missingCloudpickle, PYTHON } from '../support/python.ts';
import { folder, rowsOf } from './support.ts';

const skip = missingCloudpickle;

const PROGRAM = `import sys
from mpi4py import MPI
if __name__ == "__main__" and MPI.COMM_WORLD.rank == 0:
    print(MPI.COMM_WORLD.size, *sys.argv[1:])
`;

const POOL_PROGRAM = `from mpi4py.futures import MPIPoolExecutor
if __name__ == "__main__":
    with MPIPoolExecutor() as pool:
        print(pool.num_workers, pool.submit(abs, -7).result())
`;

/**
 * Copies the files to a temporary directory, because in test/released, `import flockstep` would
 * find an old client.
 */
const prepare = (context: TestContext, ...files: string[]) => {
  const path = temporaryDirectory(context);
  for (const file of files) copyFileSync(join(folder, file), join(path, file));
  const launcher = [...inDirectory(path), PYTHON, '-B', '-m', 'flockstep.mpi'];
  const print = async (line: string, ...more: string[]): Promise<string> => {
    const words = [...launcher, ...line.split(' '), ...more];
    const { status, stdout, stderr } = await start(context, words).ended;
    assert.equal(status, 0, `${line}: ${stderr}`);
    return stdout;
  };
  return { path, print };
};

test(
  'the mpi4py replacement keeps its released names, constants and parameters',
  { skip },
  async (context) => {
    const { print } = prepare(context, 'mpi-names.py', 'mpi-names.txt');
    const today = new Set((await print('mpi-names.py mpi-names.txt')).split('\n'));
    const gone = rowsOf('mpi-names.txt').filter((row) => !today.has(row.join(' ')));
    assert.deepEqual(gone, []);
  },
);

test(
  'buffer collectives, probes and executors still accept their released parameters',
  { skip },
  async (context) => {
    const { print } = prepare(context, 'mpi-calls.py');
    assert.equal(await print('-n 2 mpi-calls.py'), "(7, 3, 'yes', '/', True)\n[8, 9]\n");
  },
);

test(
  'flockstep.mpi supports every launch syntax from previous releases',
  { skip },
  async (context) => {
    const { path, print } = prepare(context);
    writeFileSync(join(path, 'program.py'), PROGRAM);
    writeFileSync(join(path, 'pooled.py'), POOL_PROGRAM);
    assert.equal(await print('-np 2 -- program.py -n 3'), '2 -n 3\n');
    assert.equal(await print('-c', PROGRAM, 'word'), '1 word\n');
    assert.equal(await print('-m mpi4py -m program word'), '1 word\n');
    assert.equal(await print('-m mpi4py.run program.py word'), '1 word\n');
    assert.equal(await print('-n=2 -m mpi4py.futures pooled.py'), '1 7\n');
    for (const flag of ['-h', '--help']) assert.match(await print(flag), /--masters/);
  },
);

test(
  'two flockstep.mpi masters form a run using options from previous releases',
  { skip },
  async (context) => {
    const { path, print } = prepare(context);
    const line = '-n 3 --masters 2 --dir meeting --join-timeout 5m --member-ttl=60s -c';
    const printed = await Promise.all([print(line, PROGRAM), print(line, PROGRAM)]);
    assert.deepEqual(printed.toSorted(), ['', '3\n']);
    assert.ok(existsSync(join(path, 'meeting')));
  },
);
