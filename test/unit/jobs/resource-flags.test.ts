/** Tests how the resources that each command needs limit the number of concurrent commands. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { workersThatFit } from '../../../src/frontends/run/resource-flags.ts';
import { allocatedMemoryBytes } from '../../../src/jobs/site/memory.ts';
import { isFlockstepError } from '../../../src/base/errors/errors.ts';
import { golden } from '../../support/golden.ts';

const GIB = 2 ** 30;
const room = { processors: 16, memory: 60 * GIB, devices: 4, masters: 1 };

test('the number of workers is limited by CPUs, memory, GPUs and --workers', () => {
  assert.deepEqual(workersThatFit({}, 16, room), { workers: 16, notice: null });
  assert.deepEqual(workersThatFit({ 'cpus-per-item': 4 }, 16, room), { workers: 4, notice: null });
  assert.equal(workersThatFit({ 'cpus-per-item': 4 }, 3, room).workers, 3);
  assert.equal(workersThatFit({ 'cpus-per-item': 32 }, 16, room).workers, 1);
  assert.equal(workersThatFit({ 'memory-per-item': 7 * GIB }, 16, room).workers, 8);
  assert.equal(workersThatFit({ 'gpus-per-item': 2 }, 16, room).workers, 2);
  assert.equal(workersThatFit({ 'gpus-per-item': 1 }, 16, { ...room, masters: 2 }).workers, 2);
});

test('a notice explains when memory reduces the number of workers', () => {
  assert.equal(
    workersThatFit({ 'memory-per-item': 7 * GIB }, 16, room).notice,
    'this master will run at most 8 commands at once instead of 16: each command needs 7.0 GiB of memory, but only 60.0 GiB are available here',
  );
  assert.equal(workersThatFit({ 'memory-per-item': GIB }, 16, room).notice, null);
});

test('a host too small for even one command fails with a one-line error', (t) => {
  const refusalOf = (values: Parameters<typeof workersThatFit>[0], place = room): string => {
    try {
      workersThatFit(values, 16, place);
    } catch (error) {
      assert.ok(isFlockstepError(error) && error.exitCode === 69);
      return error.message;
    }
    return '';
  };
  golden(t, refusalOf({ 'memory-per-item': 61 * GIB }));
  assert.match(
    refusalOf({ 'memory-per-item': 31 * GIB }, { ...room, masters: 2 }),
    /for 2 masters to share/,
  );
  golden(t, refusalOf({ 'gpus-per-item': 1 }, { ...room, devices: 0 }));
  assert.match(refusalOf({ 'gpus-per-item': 8 }), /not enough GPUs \(4 available/);
});

test("the memory allocated on this host is read from Slurm's variables", () => {
  assert.equal(allocatedMemoryBytes({ SLURM_JOB_ID: '1', SLURM_MEM_PER_NODE: '4096' }), 4 * GIB);
  const perProcessor = { SLURM_MEM_PER_CPU: '1024', SLURM_CPUS_ON_NODE: '8' };
  assert.equal(allocatedMemoryBytes({ SLURM_JOB_ID: '1', ...perProcessor }), 8 * GIB);
  assert.equal(allocatedMemoryBytes({ SLURM_JOB_ID: '1' }), null);
  assert.equal(allocatedMemoryBytes(perProcessor), null);
});
