/** Tests which GPUs commands may use, as specified by launchers, drivers and users. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { devicesIn } from '../../../src/host/workers/devices.ts';

const LISTING = `GPU 0: NVIDIA A100-SXM4-40GB (UUID: GPU-aaaa-1)
  MIG 1g.5gb      Device  0: (UUID: MIG-bbbb-1)
  MIG 1g.5gb      Device  1: (UUID: MIG-bbbb-2)
GPU 1: NVIDIA A100-SXM4-40GB (UUID: GPU-aaaa-2)
`;

const find = (
  environment: Record<string, string>,
  about: { listing?: string; isAmd?: boolean } = {},
) => devicesIn(environment, { listing: () => about.listing ?? '', isAmd: about.isAmd ?? false });

test('GPUs are assigned to commands through the environment variables that listed them', () => {
  const devices = find({ CUDA_VISIBLE_DEVICES: '2,3,5', GPU_DEVICE_ORDINAL: '2,3,5' });
  assert.deepEqual(devices?.ids, [':2', ':3', ':5']);
  assert.deepEqual(devices?.environment([0, 2]), {
    CUDA_VISIBLE_DEVICES: '2,5',
    GPU_DEVICE_ORDINAL: '2,5',
  });
  assert.deepEqual(find({ SLURM_JOB_GPUS: '1,4-6' })?.environment([3]), {
    CUDA_VISIBLE_DEVICES: '6',
  });
  assert.deepEqual(find({ ZE_AFFINITY_MASK: '0.0,0.1' })?.environment([1]), {
    CUDA_VISIBLE_DEVICES: '0.1',
    ZE_AFFINITY_MASK: '0.1',
  });
});

test('on AMD GPUs, CUDA_VISIBLE_DEVICES is numbered relative to ROCR_VISIBLE_DEVICES', () => {
  const only = find({ ROCR_VISIBLE_DEVICES: '4,5' });
  assert.deepEqual(only?.environment([1]), {
    CUDA_VISIBLE_DEVICES: '0',
    ROCR_VISIBLE_DEVICES: '5',
  });
  const both = { ROCR_VISIBLE_DEVICES: '0,1', CUDA_VISIBLE_DEVICES: '0,1' };
  assert.deepEqual(find(both)?.environment([1]), {
    ROCR_VISIBLE_DEVICES: '1',
    CUDA_VISIBLE_DEVICES: '1',
  });
  assert.deepEqual(find(both, { isAmd: true })?.environment([1]), {
    ROCR_VISIBLE_DEVICES: '1',
    CUDA_VISIBLE_DEVICES: '0',
  });
});

test('without GPU variables, devices come from the driver, and MIG instances replace their parent GPU', () => {
  const devices = find({}, { listing: LISTING });
  assert.deepEqual(devices?.ids, ['MIG-bbbb-1', 'MIG-bbbb-2', 'GPU-aaaa-2']);
  assert.deepEqual(devices?.environment([2]), { CUDA_VISIBLE_DEVICES: 'GPU-aaaa-2' });
});

test("an empty GPU list in the environment overrides the driver's device list", () => {
  for (const text of ['', '-1', 'NoDevFiles'])
    assert.equal(find({ CUDA_VISIBLE_DEVICES: text }, { listing: LISTING }), null, text);
  assert.equal(find({}), null);
});

test('GPU indices are scoped to the Slurm job, or to the task if GPUs are allocated per task', () => {
  const idOf = (environment: Record<string, string>) =>
    find({ CUDA_VISIBLE_DEVICES: '0', ...environment })?.ids[0];
  assert.notEqual(idOf({ SLURM_JOB_ID: '1' }), idOf({ SLURM_JOB_ID: '2' }));
  const task = (rank: string, more = {}) =>
    idOf({ SLURM_JOB_ID: '1', SLURM_PROCID: rank, ...more });
  assert.equal(task('0'), task('1'), 'tasks share what the job has');
  const own = { SLURM_GPUS_PER_TASK: '1' };
  assert.notEqual(task('0', own), task('1', own));
});

test('GPU indices are scoped to each element of an LSF job array', () => {
  const idOf = (index: Record<string, string>) =>
    find({ CUDA_VISIBLE_DEVICES: '0', LSB_JOBID: '8', ...index })?.ids[0];
  assert.notEqual(idOf({ LSB_JOBINDEX: '1' }), idOf({ LSB_JOBINDEX: '2' }));
  assert.equal(idOf({ LSB_JOBINDEX: '0' }), idOf({}), 'the index is 0 outside arrays');
});
