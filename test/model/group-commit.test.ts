/**
 * Tests that short items, including failed ones, are batched into shared ledger transactions. Uses
 * virtual time, so the counts are exact.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { simulate, type SimulatedCommand } from '../../src/testing/sim/index.ts';
import { startMaster } from './cluster.ts';
import { outcomesOf } from '../support/simulated.ts';

const ITEMS = 600;

interface Counted {
  readonly transactions: number;
  readonly failed: number;
  /** The number of masters that backed off because their commands were failing. */
  readonly resting: number;
}

const count = (
  masters: number,
  options: Partial<MasterOptions>,
  newCommand: () => SimulatedCommand,
): Promise<Counted> =>
  simulate({ seed: 'group commit', clients: masters }, async (world) => {
    for (let item = 0; item < ITEMS; item += 1)
      world.files.put(`input/${item}`, Buffer.from(`${item}`));
    let transactions = 0;
    const around = (ports: MasterPorts): MasterPorts => {
      const { directory } = ports;
      const createOnce = directory.createOnce.bind(directory);
      directory.createOnce = (path, ...words) => {
        if (path.includes('/ledger/')) transactions += 1;
        return createOnce(path, ...words);
      };
      return ports;
    };
    const common = { size: masters, feedback: false, command: ['program', '{}'], maxAttempts: 1 };
    const started = Array.from({ length: masters }, (_, rank) =>
      startMaster(world, {
        client: rank,
        command: newCommand(),
        around,
        options: { ...common, rank, ...options },
      }),
    );
    const [root] = await outcomesOf(started);
    const resting = started.filter(({ events }) => events.some(({ kind }) => kind === 'resting'));
    return { transactions, failed: root?.summary?.failed ?? 0, resting: resting.length };
  });

/** Returns a command that alternately succeeds and fails. Each master gets its own. */
const everyOther = (): SimulatedCommand => {
  let begun = 0;
  return () => ({ stdout: 'said', durationMs: 15, exitStatus: begun++ % 2 });
};

test('items that take 15 ms are committed in batches averaging at least ten per ledger transaction, even when half of them fail', async () => {
  const { transactions, failed } = await count(1, {}, everyOther);
  assert.equal(failed, ITEMS / 2);
  assert.ok(transactions > 0 && transactions <= ITEMS / 10, `${transactions} transactions`);
});

test('batched failures that alternate with successes do not make a master back off', async () => {
  const { resting } = await count(2, {}, everyOther);
  assert.equal(resting, 0);
});

test('--max-failures still stops the run promptly when failures are committed in batches', async () => {
  const { failed } = await count(1, { maxFailures: { count: 20 } }, everyOther);
  assert.ok(failed >= 20 && failed <= 22, `${failed} failed`);
});
