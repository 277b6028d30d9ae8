/**
 * Focused regression tests for bugs found by storms, the simulations with random kills, stalls and
 * joins. storm.test.ts runs the original seeds.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layout } from '../../src/base/records/layout.ts';
import {
  SHARED_ROOT,
  SeededRandom,
  simulate,
  type SimulatedWorld,
  NO_FAULTS,
  type MasterExit,
} from '../../src/testing/sim/index.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { Storm, type StormMaster } from '../support/storm-world.ts';

const TTL_MS = 6_000;
const DEPTH = 5;
const ITEMS = 2 ** DEPTH - 1;

const storming = (world: SimulatedWorld): Storm => {
  world.files.put('input/1', Buffer.from('1'));
  const options = { memberTtlMs: TTL_MS, renewIntervalMs: 5_000 };
  return new Storm(world, { depth: DEPTH, options, durations: new SeededRandom('findings') });
};

const endOf = (exit: MasterExit<MasterOutcome>): string => {
  assert.equal(exit.kind, 'returned');
  const { exitCode, error } = exit.kind === 'returned' ? exit.value : {};
  return `${exitCode} ${error?.code ?? ''}`;
};

const assertDone = (storm: Storm): void => {
  const audit = storm.audit();
  assert.deepEqual(audit.findings, []);
  assert.deepEqual([audit.items, audit.results], [ITEMS, ITEMS]);
};

/** Returns the processes that hold one of the proof locks of this view. */
const provers = ({ files, locks }: SimulatedWorld, view = 1): string[] => {
  const [epoch = ''] = files.pristineNames(`${SHARED_ROOT}/${layout.epochs}`) ?? [];
  const state = `${SHARED_ROOT}/${layout.state(epoch)}`;
  return [0, 1, 2].flatMap((file) => {
    const lock = files.truth(`${state}/${layout.clusterLock(view, file)}`);
    return lock === null ? [] : locks.holdersOf(lock.inode);
  });
};

test('P-185: a master that stalls while holding the cluster lock does not block the next view', () =>
  simulate({ seed: 14, clients: 3 }, async (world) => {
    const storm = storming(world);
    for (let rank = 0; rank < 3; rank += 1) storm.start({ size: 3, rank }, { client: rank });
    await world.until(() => storm.executions.length > 0, 10_000, 'work has begun');
    while (provers(world).length === 0) await world.sleep(0.2);
    const [holder] = provers(world);
    const sleeper = storm.masters.find(({ master }) => master.name === holder);
    assert.ok(sleeper);
    sleeper.master.pause(4 * TTL_MS);
    assert.ok(provers(world).includes(sleeper.master.name), 'it sleeps with the lock');
    const ends = await Promise.all(storm.masters.map(({ exit }) => exit));
    const rest = ends.filter((_, rank) => storm.masters[rank] !== sleeper);
    assert.deepEqual(rest.map(endOf), ['0 ', '0 ']);
    assert.equal(endOf(await sleeper.exit), '0 ');
    assertDone(storm);
  }));

test('P-193: a master that is admitted and dropped during one stall is not readmitted', () =>
  simulate({ seed: 122, clients: 2 }, async (world) => {
    const storm = storming(world);
    for (let rank = 0; rank < 2; rank += 1) storm.start({ size: 2, rank }, { client: rank });
    await world.until(() => storm.executions.length > 0, 10_000, 'work has begun');
    const options = { join: { anyRun: true }, size: 1, rank: null };
    const joiner = storm.start(options, { client: 1 });
    while (storm.newestView() < 2) await world.sleep(0.2);
    joiner.master.pause(2 * TTL_MS);
    const ends = await Promise.all(storm.masters.map(({ exit }) => exit));
    assert.deepEqual(ends.map(endOf), ['0 ', '0 ', '0 ']);
    assertDone(storm);
  }));

test('P-192: the root master can leave the job even if every lock renewal times out @mutants', () => {
  const rewrites = { probability: 1, minMs: 150, maxMs: 170 };
  const visibility = { ...NO_FAULTS.visibility, rewrites };
  const faults = { latencyMs: { min: 30, max: 50 }, visibility };
  return simulate({ seed: 164, clients: 2, faults }, async (world) => {
    const storm = storming(world);
    const root = storm.start({ size: 2, rank: 0 }, { client: 0 });
    storm.start({ size: 2, rank: 1 }, { client: 1 });
    await world.until(() => storm.executions.length > 0, 20_000, 'work has begun');
    storm.start({ join: { anyRun: true }, size: 1, rank: null }, { client: 1 });
    await world.until(() => storm.newestView() === 2, 20_000, 'the joiner is admitted');
    root.leave.abort();
    await world.until(() => root.hasEnded, 60_000, 'root has left');
    assert.equal(storm.views()[2]?.length, 3, 'a renewal has timed out before');
    const ends = await Promise.all(storm.masters.map(({ exit }) => exit));
    assert.deepEqual(ends.map(endOf), ['75 E_INTERRUPTED', '0 ', '0 ']);
    assertDone(storm);
  });
});

/** Whether this master holds its proof lock in the given view, and has announced that it does. */
const holds = (world: SimulatedWorld, { master }: StormMaster, view: number): boolean => {
  const path = `${SHARED_ROOT}/${layout.register(master.ports.incarnation)}`;
  const frame = Buffer.from(world.files.pristine(path) ?? []).toString('utf8');
  return frame.includes('"phase":"held"') && provers(world, view).includes(master.name);
};

test('P-41: a proof fails and names the holder if the lock is lost while other masters are testing it', () =>
  simulate({ seed: 675, clients: 3 }, async (world) => {
    const storm = storming(world);
    for (let rank = 0; rank < 3; rank += 1) storm.start({ size: 3, rank }, { client: rank });
    await world.until(() => storm.executions.length > 0, 10_000, 'work has begun');
    const [, second] = storm.masters;
    assert.ok(second);
    while (!holds(world, second, 1) && world.now < 20_000) await world.sleep(0.2);
    world.locks.loseClient(1);
    for (const { exit } of storm.masters) {
      const end = await exit;
      assert.equal(endOf(end), '70 E_CONTROL');
      assert.ok(end.kind === 'returned');
      assert.match(end.value.error?.message ?? '', /got the lock while another .* \(master 1\)/);
    }
  }));

for (const { isRenewal, proves } of [
  { isRenewal: true, proves: 'a renewal' },
  { isRenewal: false, proves: 'the first proof of a view' },
])
  test(`P-39: the job continues in a new view if the lock holder dies in ${proves}`, () => {
    const faults = { latencyMs: { min: 0.1, max: 10 } };
    return simulate({ seed: 675, clients: 3, faults }, async (world) => {
      const storm = storming(world);
      for (let rank = 0; rank < 3; rank += 1) storm.start({ size: 3, rank }, { client: rank });
      await world.until(() => storm.executions.length > 0, 10_000, 'work has begun');
      const view = isRenewal ? 1 : 2;
      if (!isRenewal) storm.start({ join: { anyRun: true }, size: 1, rank: null }, { client: 1 });
      const hasSaidHeld = (each: StormMaster): boolean => holds(world, each, view);
      const others = storm.masters.slice(1);
      while (!others.some(hasSaidHeld) && world.now < 20_000) await world.sleep(0.2);
      const struck = others.find(hasSaidHeld);
      assert.ok(struck, 'somebody holds the lock, and has said so');
      struck.master.kill();
      const ends = await Promise.all(storm.masters.map(({ exit }) => exit));
      const rest = ends.filter((_, index) => storm.masters[index] !== struck).map(endOf);
      assert.deepEqual(
        rest,
        rest.map(() => '0 '),
      );
      assertDone(storm);
    });
  });
