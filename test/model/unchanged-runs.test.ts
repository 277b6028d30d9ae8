/** Tests what simulated masters write to the ledger when they rerun a finished job. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import type { Transaction } from '../../src/base/records/record-kinds.ts';
import {
  simulate,
  type SimulatedCommand,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

const INPUTS = 160;
const FAILING = 20;
const MARK = 'shared/requires.kept-items';
const TRANSACTION_PATH = /\/ledger\/.*\/\d+\.json$/;

interface Run {
  readonly masters: readonly Started[];
  /** The inputs whose command has run. */
  readonly ran: readonly string[];
  /** The item keys that appear in the run's transactions. */
  readonly keys: ReadonlySet<string>;
}

const startRun = (
  world: SimulatedWorld,
  size: number,
  onKeep: (masters: readonly Started[]) => void = () => undefined,
): Run => {
  const ran: string[] = [];
  const keys = new Set<string>();
  const command: SimulatedCommand = (input) => {
    const text = Buffer.from(input).toString();
    ran.push(text);
    return { exitStatus: Number(text) < FAILING ? 1 : 0, durationMs: 1 };
  };
  const around = (ports: MasterPorts): MasterPorts => {
    const createOnce = ports.directory.createOnce.bind(ports.directory);
    ports.directory.createOnce = async (path, bytes, about) => {
      const outcome = await createOnce(path, bytes, about);
      if (!TRANSACTION_PATH.test(path) || outcome.outcome !== 'created') return outcome;
      const { operations } = JSON.parse(Buffer.from(bytes).toString()) as Transaction;
      for (const operation of operations) {
        if ('item' in operation) keys.add(operation.item);
        if (operation.kind !== 'keep') continue;
        for (const item of operation.except) keys.add(item);
        onKeep(masters);
      }
      return outcome;
    };
    return ports;
  };
  const options = { size, feedback: false, command: ['program', '{}'], maxAttempts: 1, shards: 2 };
  const masters = Array.from({ length: size }, (_, rank) =>
    startMaster(world, {
      client: rank,
      command,
      workers: 8,
      around,
      options: { ...options, rank },
    }),
  );
  return { masters, ran, keys };
};

const finish = async ({ masters, ran, keys }: Run) => {
  const outcomes = await Promise.all(masters.map(async ({ exit }) => outcomeOf(await exit)));
  const { done, failed, earlier = 0 } = outcomes[0]?.summary ?? assert.fail('root has a summary');
  return { done, failed, earlier, ran: ran.toSorted(), keys: keys.size };
};

for (const size of [1, 3])
  test(`a rerun with ${size} masters writes ledger entries only for changed inputs, even after a killed run @mutants`, () =>
    simulate({ seed: size, clients: size }, async (world) => {
      const put = (name: number, text = `${name}`): unknown =>
        world.files.put(`input/${name}`, Buffer.from(text));
      for (let index = 0; index < INPUTS; index++) put(index);
      const counts = { done: INPUTS - FAILING, failed: FAILING, earlier: 0 };
      assert.equal((await finish(startRun(world, size))).ran.length, INPUTS);
      assert.equal(world.files.truth(MARK), null);

      const unchanged = { ...counts, ran: [], keys: 0 };
      assert.deepEqual(await finish(startRun(world, size)), unchanged);
      assert.notEqual(world.files.truth(MARK), null);

      const killed = startRun(world, size, (masters) => {
        for (const { master } of masters) master.kill();
      });
      for (const { exit } of killed.masters) assert.equal((await exit).kind, 'killed');
      assert.deepEqual(await finish(startRun(world, size)), unchanged);

      for (const name of [0, 100]) world.files.removeNow(`input/${name}`);
      put(101, '1101');
      put(1000);
      const changed = { done: counts.done + 2, failed: FAILING - 1, earlier: 2 };
      const ran = ['1000', '1101'];
      assert.deepEqual(await finish(startRun(world, size)), { ...changed, ran, keys: 5 });
      assert.deepEqual(await finish(startRun(world, size)), { ...unchanged, ...changed });
    }));
