/**
 * Simulates a batch system ending a job: every master is asked to leave, at slightly different
 * times.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterPorts } from '../../src/index.ts';
import { layout } from '../../src/base/records/layout.ts';
import {
  drawFaultPlan,
  simulate,
  SeededRandom,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { seeds } from '../support/long.ts';
import { outcomeOf, startMaster, startMasters, treeCommand, type Started } from './cluster.ts';

const SEEDS = seeds(3, 1_000);
const TTL_MS = 30_000;

/** Sets up a job with too many items to finish during the test. */
const endless = (world: SimulatedWorld, durationMs: number) => {
  world.files.put('input/root', Buffer.from('1'));
  const tree = treeCommand(20);
  let hasBegun = false;
  const command: typeof tree = (...words) => {
    hasBegun = true;
    return { ...tree(...words), durationMs };
  };
  const begun = async (): Promise<void> => {
    while (!hasBegun && world.now < TTL_MS) await world.sleep(50);
    await world.sleep(500);
  };
  return { command, begun };
};

const assertEnd = async (
  world: SimulatedWorld,
  masters: readonly Started[],
  name: string,
): Promise<void> => {
  const ending = Promise.all(masters.map(({ exit }) => exit));
  const exits = await Promise.race([ending, world.sleep(TTL_MS / 2).then(() => null)]);
  assert.ok(exits !== null, `${name}: a master still waits`);
  const ends = exits.map(outcomeOf);
  const reported = `${name}: ${ends.map(({ error }) => error?.message).join(' | ')}`;
  assert.deepEqual(new Set(ends.map(({ exitCode }) => exitCode)), new Set([75]), reported);
  const reporting = ends.filter(({ rank, othersGoOn }) => rank === 0 && othersGoOn !== true);
  assert.equal(reporting.length, 1, reported);
};

const play = async (seed: number): Promise<void> => {
  const random = new SeededRandom(`all leave ${seed}`);
  const size = random.pick([2, 2, 3, 4]);
  const apartMs = random.pick([5, 30, 200, 1_000]);
  const durationMs = random.pick([50, 300, 2_000]);
  // Omit the faults that delay data, because the proof might then reject the file system.
  const { latencyMs, nudges, tornReads } = drawFaultPlan(random);
  const faults = { latencyMs, nudges, tornReads };
  const clients = random.pick([1, size]);
  await simulate({ seed, clients, faults }, async (world) => {
    const { command, begun } = endless(world, durationMs);
    const clientOf = (rank: number): number => rank % clients;
    const options = { memberTtlMs: TTL_MS };
    const masters = startMasters(world, size, { command, clientOf, options });
    await begun();
    await world.sleep(2_000 * random.unit());
    for (const { leave } of random.unit() < 0.75 ? masters : masters.toReversed()) {
      leave.abort();
      await world.sleep(apartMs * random.unit());
    }
    await assertEnd(world, masters, `seed ${seed}`);
  });
};

test('when all masters are asked to leave, they exit promptly and one of them reports the outcome', async () => {
  for (const seed of SEEDS) await play(seed);
});

test('both masters exit promptly if the second is asked to leave while root is publishing its own departure @mutants', () =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    const { command, begun } = endless(world, 300);
    const options = { size: 2, memberTtlMs: TTL_MS };
    const other = startMaster(world, { client: 1, command, options: { ...options, rank: 1 } });
    // Slow down root's creation of the view and its worker shutdown, so that the other master sees
    // each intermediate state.
    const around = (ports: MasterPorts): MasterPorts => {
      const { directory, clock } = ports;
      const createOnce = directory.createOnce.bind(directory);
      directory.createOnce = async (path, ...rest) => {
        if (path === layout.view(2)) {
          other.leave.abort();
          await clock.sleep(2_000);
        }
        return createOnce(path, ...rest);
      };
      const workers: MasterPorts['workers'] = (...words) => {
        const pool = ports.workers(...words);
        const shutdown = pool.shutdown.bind(pool);
        pool.shutdown = (request) => clock.sleep(2_000).then(() => shutdown(request));
        return pool;
      };
      return { ...ports, workers };
    };
    const root = startMaster(world, {
      client: 0,
      command,
      around,
      options: { ...options, rank: 0 },
    });
    await begun();
    root.leave.abort();
    await assertEnd(world, [root, other], 'root first');
  }));
