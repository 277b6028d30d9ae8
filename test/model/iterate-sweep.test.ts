/**
 * Tests the crash safety of `iterate` (P-310 to P-312) by injecting a fault before each file change
 * of one round in turn. Without FLOCKSTEP_TEST_LONG=1, only a sample of the changes is tried.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferred } from '../../src/base/async/queues.ts';
import type { TestMember } from '../../src/testing/index.ts';
import { amount, inLongForm } from '../support/long.ts';
import { TTL_MS, withTrial, type Outcome, type Trial } from './iterate/program.ts';
import { tagIf } from '../support/tags.ts';

const STRIDE = amount('FLOCKSTEP_SWEEP_STRIDE', 12, 1);
const SWEPT_ROUND = 3;
const READS = new Set(['read', 'list']);
const FILE = 20_000;

interface Fault {
  readonly masters: number;
  /** If true, the sample includes every change to the stored states. */
  readonly isDense?: boolean;
  /** Injects the fault, and returns the affected members. */
  readonly strike: (trial: Trial) => readonly TestMember[];
}

const withRank = ({ cluster }: Trial, rank: number): TestMember =>
  cluster.members.find((member) => member.rank === rank) ?? assert.fail(`no rank ${rank}`);

const ofRank = (masters: number, rank: number, end: (member: TestMember) => void): Fault => ({
  masters,
  strike: (trial) => {
    const member = withRank(trial, rank);
    end(member);
    return [member];
  },
});

const cutPower = (trial: Trial, members: readonly TestMember[]): readonly TestMember[] => {
  for (const member of members) trial.world.crashClient(trial.cluster.members.indexOf(member));
  return members;
};

const FAULTS: Readonly<Record<string, Fault>> = {
  'rank 0 is killed': ofRank(3, 0, (member) => member.kill()),
  'rank 1 is killed': ofRank(3, 1, (member) => member.kill()),
  'rank 2 is killed': ofRank(3, 2, (member) => member.kill()),
  'the host of rank 0 loses power': { masters: 3, strike: (it) => cutPower(it, [withRank(it, 0)]) },
  'all hosts lose power': {
    masters: 3,
    isDense: true,
    strike: (it) => cutPower(it, [...it.cluster.members]),
  },
  // The simulation never loses data that another host has read, so only this fault can lose a state
  // file.
  'the only host loses power': {
    masters: 1,
    isDense: true,
    strike: (it) => cutPower(it, [...it.cluster.members]),
  },
  'rank 0 is stopped and dropped': ofRank(3, 0, (member) => member.pause(8 * TTL_MS)),
  'the only member is stopped and replaced': {
    ...ofRank(1, 0, (member) => member.pause(8 * TTL_MS)),
    isDense: true,
  },
};

/**
 * Injects the fault before file change number `point`. Resolves to the paths that the round changed
 * up to then.
 */
const strikeAt = async ({ masters, strike }: Fault, bytes: number, point: number) => {
  const changed: string[] = [];
  // The seed decides which unsynced changes a power loss drops, so each point has its own.
  await withTrial({ masters, bytes, seed: point + 2 }, async (trial) => {
    const { cluster, world } = trial;
    let round = 0;
    let victims: readonly TestMember[] = [];
    trial.onStep = async (_member, number) => {
      round = Math.max(round, number);
      // Hold the others in their step until the dropped member has woken and exited, so that it
      // finds the next record number still unused.
      await Promise.allSettled(victims.map(({ ended }) => ended));
    };
    const struck = deferred();
    const kills = world.faults.kills.bind(world.faults);
    world.faults.kills = (at) => {
      const isChange = at.when === 'before' && !READS.has(at.operation);
      if (round !== SWEPT_ROUND || victims.length > 0 || !isChange) return kills(at);
      if (changed.push(at.path) - 1 !== point) return false;
      victims = strike(trial);
      struck.resolve();
      return world.masters.some(({ name, alive }) => name === at.process && !alive);
    };
    const running = new Map(cluster.members.map((member) => [member, trial.run(member)]));
    await Promise.race([struck.promise, Promise.all(running.values())]);
    const outcomes: Promise<Outcome>[] = [];
    for (const [member, outcome] of running) if (!victims.includes(member)) outcomes.push(outcome);
    if (outcomes.length === 0)
      for (const member of await Promise.all([cluster.add(), cluster.add()]))
        outcomes.push(trial.run(member));
    trial.assertWhole(await Promise.all(outcomes));
    assert.ok(trial.files('.value').length <= 3, 'the space is bounded');
    // If all members died, no state may be reported as damaged, because only survivors can refer to
    // a state that was not yet synced.
    if (victims.length === masters) assert.doesNotMatch(trial.notices.join(), /damaged/);
  });
  return changed;
};

const CATCH_MUTANTS = new Set([
  'all hosts lose power',
  'the only host loses power',
  'the only member is stopped and replaced',
]);

for (const [name, fault] of Object.entries(FAULTS))
  for (const bytes of [FILE, ...inLongForm(0)])
    test(`iterate survives a fault (${name}) at each step of a round, with a state of ${bytes} bytes${tagIf(CATCH_MUTANTS.has(name), '@mutants')}`, async (context) => {
      const changed = await strikeAt(fault, bytes, -1);
      const isStored = (point: number): boolean => changed[point]?.includes('iterations/') === true;
      const points = [...changed.keys()].filter(
        (point) =>
          point % STRIDE === 0 ||
          (fault.isDense === true && (isStored(point) || isStored(point - 1))),
      );
      assert.ok(changed.some((_, point) => isStored(point)));
      for (const point of points)
        await strikeAt(fault, bytes, point).catch((error: Error) => {
          throw new Error(`before change ${point}, of ${changed[point]}`, { cause: error });
        });
      context.diagnostic(`${points.length} of ${changed.length} changes`);
    });
