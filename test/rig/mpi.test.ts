/**
 * Tests flockstep.mpi across real file system clients. For a comparison with Open MPI, using a
 * single master, see process/python/mpi-random.test.ts.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inLongForm } from '../support/long.ts';
import { missingNumpy } from '../support/python.ts';
import { reasonToSkip, RIGS } from './catalogue.ts';
import { launchRig } from './launch.ts';

const systems = new Set(['moosefs', 'bindfs-no-forwarding', ...inLongForm('nfs4.2')]);
for (const spec of RIGS.filter(({ name }) => systems.has(name))) {
  const end =
    spec.expected.kind === 'refused'
      ? 'start no ranks, because the lock proof fails'
      : 'produce the same output as a single master, and write to a shared file';
  const skip = reasonToSkip(spec) || missingNumpy();
  test(`${spec.name}: two masters of an mpi4py program ${end}`, { skip }, async () => {
    const { status, record } = await launchRig(spec.name, 'mpi');
    assert.equal(status, 0, record?.failed);
  });
}
