/**
 * Simulates complete masters under seeded faults: delays, negative cache entries, torn and stale
 * reads, lost replies, lost wake-up notifications, kills and host crashes. FLOCKSTEP_SEEDS sets the
 * number of seeds, which is 1000 with FLOCKSTEP_TEST_LONG=1.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  drawFaultPlan,
  simulate,
  SeededRandom,
  type SimulatedCommand,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { amount, assertReached } from '../support/long.ts';
import {
  assertTokensGrow,
  outcomeOf,
  published,
  startMasters,
  treeCommand,
  type Execution,
} from './cluster.ts';
import { outcomesOf } from '../support/simulated.ts';

const SEEDS = amount('FLOCKSTEP_SEEDS', 6, 1_000);
const FIRST = Number(process.env['FLOCKSTEP_FIRST_SEED'] ?? 1);
const DEPTH = 4;
/** The items are the binary strings of length 1 to 5 that start with 1. */
const ITEMS = 2 ** (DEPTH + 1) - 1;

const recorded = (executions: Execution[]): SimulatedCommand => {
  const command = treeCommand(DEPTH);
  return (input, assignment) => {
    executions.push({ item: assignment.item, token: assignment.token });
    return command(input, assignment);
  };
};

const assertDone = (outcomes: readonly MasterOutcome[]): void => {
  for (const outcome of outcomes) {
    assert.deepEqual([outcome.exitCode, outcome.error], [0, null]);
    assert.equal(outcome.summary?.items, ITEMS);
    assert.equal(outcome.summary?.done, ITEMS);
  }
};

/**
 * Detects the only legitimate rejection of the file system under these faults: both new names and
 * rewrites reach a client so late that it cannot read current data under the lock. In that case,
 * asserts that no result was published.
 */
const refusedAsStale = (outcomes: readonly MasterOutcome[], world: SimulatedWorld): boolean => {
  const stale = outcomes.filter((outcome) => outcome.exitCode === 65);
  if (stale.length === 0) return false;
  assert.equal(stale.length, outcomes.length, 'all masters are refused alike');
  for (const { error } of stale) assert.match(error?.message ?? '', /current under/);
  assert.deepEqual(published(world), []);
  return true;
};

/** Detects the same rejection in the proof of a later view, where it is also legitimate. */
const isStale = (error: MasterOutcome['error']): boolean =>
  /current under/.test(error?.message ?? '');

/** Detects the error that results when a master is killed before the first view forms. */
const hasNotMet = (error: MasterOutcome['error']): boolean => error?.code === 'E_RENDEZVOUS';

const planOf = (seed: number) => {
  const random = new SeededRandom(`campaign ${seed}`);
  const size = 1 + Math.floor(random.unit() * 4);
  const clients = 1 + Math.floor(random.unit() * size);
  const faults = {
    ...drawFaultPlan(random, { visibilityMsMax: 300 }),
    nudges: { delayMs: { min: 0.05, max: 1 }, lost: random.pick([0, 0.2, 1]) },
  };
  const kill = { rank: Math.floor(random.unit() * size), atMs: 150 + random.unit() * 1500 };
  return { size, clients, faults, kill };
};

test(`${SEEDS} seeds: every item is published exactly once under delays, stale and torn reads, lost replies`, async () => {
  let completed = 0;
  for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
    const { size, clients, faults } = planOf(seed);
    await simulate({ seed, clients, faults, skewedClocks: true }, async (world) => {
      world.files.put('input/root', Buffer.from('1'));
      const executions: Execution[] = [];
      const masters = startMasters(world, size, {
        command: recorded(executions),
        clientOf: (rank) => rank % clients,
      });
      const outcomes = await outcomesOf(masters);
      if (refusedAsStale(outcomes, world)) return;
      completed++;
      assertDone(outcomes);
      assertTokensGrow(executions);
      assert.equal(executions.length, ITEMS, 'nothing ran twice');
      assert.equal(published(world).length, ITEMS);
      assert.equal(outcomes[0]?.summary?.verified, clients > 1);
    });
  }
  assertReached(completed > SEEDS / 2, `${completed} of ${SEEDS} worlds could be qualified`);
});

test(`${SEEDS} seeds: when one master is killed, the others complete the job`, async () => {
  let tookOver = 0;
  for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
    const { size, clients, faults, kill } = planOf(seed);
    await simulate({ seed, clients, faults, skewedClocks: true }, async (world) => {
      world.files.put('input/root', Buffer.from('1'));
      const executions: Execution[] = [];
      const plan = {
        command: recorded(executions),
        clientOf: (rank: number) => rank % clients,
      };
      const first = startMasters(world, size, plan);
      await world.sleep(kill.atMs);
      first[kill.rank]?.master.kill();
      const ends = await Promise.all(first.map(({ exit }) => exit));
      const survivors = ends.filter((end) => end.kind !== 'killed').map(outcomeOf);
      for (const { exitCode, error } of survivors)
        assert.ok(
          exitCode === 0 || isStale(error) || hasNotMet(error),
          `exit ${exitCode}: ${error?.message}`,
        );
      const views = first.flatMap(({ events }) => events.filter(({ kind }) => kind === 'view'));
      if (views.length > 0) tookOver++;
      if (survivors.length > 0 && survivors.every(({ exitCode }) => exitCode === 0)) {
        assert.equal(published(world).length, ITEMS, 'the survivors did everything');
        assertTokensGrow(executions);
      }
      const second = startMasters(world, size, { ...plan, options: { run: 'resumed' } });
      const outcomes = await outcomesOf(second);
      if (outcomes.some((outcome) => outcome.exitCode === 65)) return;
      assertDone(outcomes);
      assertTokensGrow(executions);
      assert.equal(published(world).length, ITEMS);
    });
  }
  assertReached(tookOver > SEEDS / 8, `${tookOver} kills came in the middle`);
});

for (const seed of [1, 2])
  test(`the job completes after a host crashes and loses its unsynced writes, seed ${seed}`, () =>
    simulate(
      { seed, clients: 3, skewedClocks: true, faults: { drawn: { visibilityMsMax: 100 } } },
      async (world) => {
        world.files.put('input/root', Buffer.from('1'));
        const executions: Execution[] = [];
        const tree = recorded(executions);
        const command: SimulatedCommand = (...given) => ({ ...tree(...given), durationMs: 100 });
        const first = startMasters(world, 3, { command });
        await world.until(() => executions.length >= 5 * seed, 60_000, 'commands run');
        world.crashClient(seed - 1);
        const ends = await Promise.all(first.map(({ exit }) => exit));
        assertDone(ends.filter(({ kind }) => kind !== 'killed').map(outcomeOf));
        assertTokensGrow(executions);
        assert.equal(published(world).length, ITEMS);
      },
    ));
