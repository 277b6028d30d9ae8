import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CollectionPorts } from '../../../src/jobs/gc/plan.ts';
import { storeError } from '../../../src/base/errors/errors.ts';
import { simulate } from '../../../src/testing/sim/index.ts';
import { startMaster, type Started } from '../../model/cluster.ts';
import { startGc } from '../../support/simulated-gc.ts';
import { putInputs } from '../../support/simulated.ts';

const withReadOnlyLedger = (ports: CollectionPorts): CollectionPorts => {
  const { directory } = ports;
  const createOnce = directory.createOnce.bind(directory);
  directory.createOnce = async (path, ...rest) => {
    if (!path.includes('/ledger/')) return createOnce(path, ...rest);
    throw storeError('publish', path, Object.assign(new Error('denied'), { code: 'EACCES' }));
  };
  return ports;
};

test("P-140: gc keeps a stalled master's staging directory until it can revoke the lease", () =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    putInputs(world, 1);
    const holder: Started = startMaster(world, {
      client: 0,
      command: (input, { environment }) => {
        holder.master.files.write(`${environment['FLOCKSTEP_OUT']}/first`, input);
        return { durationMs: Infinity };
      },
      options: { size: 1, rank: 0, timeoutMs: 0 },
    });
    const isStaged = (): boolean => world.files.paths().some((path) => path.endsWith('/out/first'));
    await world.until(isStaged, 60_000, 'the command');
    holder.master.pause(3_600_000);

    await startGc(world, { client: 1, around: withReadOnlyLedger }).exit;
    assert.ok(isStaged(), 'the stage of a valid lease was removed');
    await startGc(world, { client: 1 }).exit;
    assert.ok(!isStaged(), 'the stage of a revoked lease has stayed');
  }));
