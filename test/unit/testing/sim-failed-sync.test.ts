import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OUTPUT_ROOT, simulate } from '../../../src/testing/sim/index.ts';
import { SimulatedOutputFiles } from '../../../src/testing/sim/output-files.ts';
import { bytesOf, failsWith } from '../../support/fs.ts';

/** Several seeds are needed, because a random part of the unsynced data survives a power loss. */
const SEEDS = 20;

const survivesPowerLoss = (seed: number, firstSync: 'fails' | 'works'): Promise<boolean> =>
  simulate({ seed, clients: 1, faults: {} }, async (world) => {
    world.files.putDirectory(`${OUTPUT_ROOT}/d`);
    const master = world.createMaster({ client: 0 });
    const files = new SimulatedOutputFiles(master['context'], OUTPUT_ROOT);
    const path = 'd/file';
    master.files.write(files.hostPath(path), bytesOf('data'));
    if (firstSync === 'fails') {
      const once = { effect: 'before', probability: 1, budget: 1 } as const;
      world.faults.update({ errors: [{ operation: 'sync', path, errno: 'EIO', ...once }] });
      await assert.rejects(files.syncFile(path), failsWith('E_STORE', /EIO/));
    }
    await files.syncFile(path);
    await files.syncDirectory('d');
    world.crashClient(0);
    return Buffer.from(world.files.pristine(`${OUTPUT_ROOT}/${path}`) ?? []).toString() === 'data';
  });

test('a sync makes a file durable, unless an earlier sync of it has failed', async () => {
  let losses = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    assert.ok(await survivesPowerLoss(seed, 'works'), `seed ${seed}`);
    if (!(await survivesPowerLoss(seed, 'fails'))) losses += 1;
  }
  assert.ok(losses > 0, 'a second sync has saved the file each time');
});
