/**
 * Tests the rules of `iterate` in simulated clusters. iterate-sweep.test.ts injects faults at each
 * step of a round.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster, IterationError } from '../../src/group.ts';
import { decideAfterMeeting } from '../../src/coordinator/group/iterate/meeting.ts';
import { drawFitFaults } from '../support/fit-faults.ts';
import { seeds } from '../support/long.ts';
import { ROUNDS, withTrial, type Outcome, type State, type Trial } from './iterate/program.ts';

const FILE = 20_000;

const errorOf = (outcome: Outcome | undefined): IterationError =>
  outcome !== undefined && 'error' in outcome
    ? (outcome.error as IterationError)
    : assert.fail('iterate has not failed');

const upTo = (rounds: number) => ({ until: ({ marks }: State) => marks.length >= rounds });

/** Kills the members, and adds one in their place. */
const restart = ({ cluster }: Trial): Promise<Cluster> => {
  for (const member of cluster.members) member.kill();
  return cluster.add();
};

const damage = ({ world }: Trial, path: string | undefined): void => {
  const bytes = Buffer.from(world.files.pristine(path ?? '') ?? assert.fail(`no file ${path}`));
  bytes[bytes.length - 80] = 0x58;
  world.files.put(path ?? '', bytes);
};

test('a member that joins during iterate receives the state, and the current round is repeated', () =>
  withTrial({ masters: 2, bytes: FILE }, async (trial) => {
    let late: Promise<Outcome> | undefined;
    trial.onStep = async (_member, round, rank) => {
      if (round !== 3 || rank !== 0 || late !== undefined) return;
      const joined = trial.cluster.add();
      late = joined.then((member) => trial.run(member));
      await joined;
    };
    trial.assertWhole([...(await trial.runAll()), await (late ?? assert.fail())]);
    const steps = trial.begun.map(({ length }) => length + 1);
    assert.deepEqual(steps.join(''), '112233333444');
    assert.deepEqual([trial.notices, trial.files('.value').length], [[], 2]);
  }));

test('rerunning a finished iterate runs no rounds unless the until callback asks for more', () =>
  withTrial({ masters: 2 }, async (trial) => {
    const outcomes = await trial.runAll();
    const { length } = trial.begun;
    // A newcomer gets the final state without help from the others, which are still members.
    trial.assertWhole([...outcomes, await trial.run(await trial.cluster.add())]);
    assert.equal(trial.begun.length, length);
    trial.assertWhole([await trial.run(await restart(trial), upTo(20))], 20);
    assert.equal(trial.notices.length, 2);
    assert.match(trial.notices.join(), /already finished at round 4.*resumes from .* round 4$/);
    assert.ok(trial.files('.json').length <= 8);
  }));

test('iterate runs no rounds if the initial state already meets the stop condition', () =>
  withTrial({ masters: 2 }, async (trial) => {
    trial.assertWhole(await trial.runAll(upTo(0)), 0);
    assert.deepEqual(trial.begun, []);
  }));

test('the until callback of rank 0 decides when iterate stops', () =>
  withTrial({ masters: 3 }, async (trial) => {
    const { members } = trial.cluster;
    const runs = members.map((member) => trial.run(member, upTo(ROUNDS - member.rank)));
    trial.assertWhole(await Promise.all(runs));
  }));

test("a new version restarts iterate with a notice and keeps the previous version's state", () =>
  withTrial({ masters: 1 }, async (trial) => {
    const outcomes = await trial.runAll();
    const version = { data: Float64Array.of(1, 2) };
    trial.begun.length = 0;
    trial.assertWhole([await trial.run(await restart(trial), { version })]);
    assert.match(
      trial.notices.join(),
      /^the computation restarts from scratch .* a different version than/,
    );
    assert.equal(trial.begun.splice(0).length, ROUNDS);
    trial.assertWhole([...outcomes, await trial.run(await restart(trial))]);
    assert.deepEqual(trial.begun, []);
  }));

test('iterate rejects a joiner with a different version, and the other members continue', () =>
  withTrial({ masters: 2 }, async (trial) => {
    let other: Promise<Outcome> | undefined;
    trial.onStep = async (_member, round) => {
      if (round !== 2 || other !== undefined) return;
      const joined = trial.cluster.add();
      other = joined.then((member) => trial.run(member, { version: 2 }));
      await joined;
    };
    trial.assertWhole(await trial.runAll());
    const { code, message } = errorOf(await other);
    assert.equal(code, 'E_IN_USE');
    assert.match(message, /it has a different version\. Start all members with the same code/);
  }));

test('a member that joins during the second iterate call gets the final state of the first call', () =>
  withTrial({ masters: 2 }, async (trial) => {
    const firsts = await trial.runAll();
    trial.begun.length = 0;
    let late: Promise<Outcome[]> | undefined;
    trial.onStep = async (_member, round) => {
      if (round !== 2 || late !== undefined) return;
      const joined = trial.cluster.add();
      late = joined.then(async (member) => [await trial.run(member), await trial.run(member)]);
      await joined;
    };
    const seconds = await trial.runAll();
    const [first, second] = await (late ?? assert.fail());
    assert.deepEqual(first, firsts[0]);
    assert.notDeepEqual(first, second);
    trial.assertWhole([...seconds, second ?? assert.fail()]);
  }));

for (const rank of [0, 2])
  test(`an exception on rank ${rank} fails iterate on all members, and calling it again resumes the computation`, () =>
    withTrial({ masters: 3 }, async (trial) => {
      const thrown = Object.assign(new RangeError('bad input'), { code: 'MINE' });
      trial.onStep = (_member, round, own) => round === 3 && own === rank && Promise.reject(thrown);
      const errors = (await trial.runAll()).map(errorOf);
      for (const error of errors)
        assert.deepEqual(
          [error.name, error.message, error.code, error.rank],
          ['RangeError', 'bad input', 'MINE', rank],
        );
      assert.deepEqual(
        errors.flatMap(({ cause }) => cause ?? []),
        [thrown],
      );
      trial.onStep = () => {};
      trial.assertWhole(await trial.runAll());
      assert.match(trial.notices.join(), /^the computation resumes from .* round 2$/);
    }));

test('a round is not stored if a member throws after its last collective @mutants', () =>
  withTrial({ masters: 2 }, async ({ cluster }) => {
    const begun: number[] = [];
    const run = (member: Cluster, failing: number) =>
      member.iterate<number>(
        0,
        async (state, { rank }) => {
          if (rank === 0) begun.push(state);
          if (rank === 1 && state === failing) await cluster.sleep(500).then(() => assert.fail());
          return state + 1;
        },
        { until: (state) => state === 3 },
      );
    await Promise.all(cluster.members.map((member) => assert.rejects(run(member, 1), { rank: 1 })));
    assert.deepEqual(await Promise.all(cluster.members.map((member) => run(member, 9))), [3, 3]);
    assert.deepEqual(begun, [0, 1, 1, 2]);
  }));

for (const [what, onStep, message] of [
  [
    'different collectives on different members',
    (it: Cluster) => it.rank === 1 && it.barrier(),
    /called barrier/,
  ],
  ['recover', (it: Cluster) => it.recover(), /iterate recovers automatically/],
  ['map', (it: Cluster) => it.map([1], String), /cannot be called during iterate/],
  ['iterate again', (it: Cluster) => it.iterate(0, () => 1, { until: Boolean }), /already running/],
] as const)
  test(`an iterate step that calls ${what} fails and is not retried`, () =>
    withTrial({ masters: 2 }, async (trial) => {
      trial.onStep = onStep;
      for (const outcome of await trial.runAll()) assert.match(errorOf(outcome).message, message);
      assert.equal(trial.begun.length, 2);
    }));

test('a round that is repeated after a member dies receives no messages from the failed round', () =>
  withTrial({ masters: 4 }, async ({ cluster }) => {
    const victim = cluster.members.find(({ rank }) => rank === 1);
    const runs = cluster.members.map((member) =>
      member.iterate<number>(
        0,
        async (state, { rank, size }) => {
          const world = member.communicator();
          const received = world.receive({ from: (rank + size - 1) % size });
          if (state === 1 && member === victim) victim.kill();
          await world.send((rank + 1) % size, 0, [state, size]);
          assert.deepEqual((await received).data, [state, size]);
          return state + 1;
        },
        { until: (state) => state === 3 },
      ),
    );
    const ends = await Promise.allSettled(runs);
    assert.deepEqual(
      ends.flatMap((end) => (end.status === 'fulfilled' ? end.value : [])),
      [3, 3, 3],
    );
  }));

test("with storeIntervalMs, a member's death loses no rounds, and the final state is stored", () =>
  withTrial({ masters: 2, bytes: FILE, options: { storeIntervalMs: 1e6 } }, async (trial) => {
    const [victim, survivor] = trial.cluster.members.toSorted((a, b) => a.rank - b.rank);
    trial.onStep = (member, round) => round === 3 && member === victim && victim.kill();
    void trial.run(victim ?? assert.fail());
    const outcome = await trial.run(survivor ?? assert.fail());
    assert.deepEqual([trial.files('.json').length, trial.files('.value').length], [4, 2]);
    trial.assertWhole([outcome, await trial.run(await restart(trial))]);
  }));

test('a single member stores its state only when the interval elapses or another member joins', () =>
  withTrial({ masters: 1, bytes: FILE, options: { storeIntervalMs: 1e6 } }, async (trial) => {
    let late: Promise<Outcome> | undefined;
    trial.onStep = async (_member, round) => {
      if (round !== 3 || late !== undefined) return;
      assert.deepEqual(trial.files('.value'), []);
      const joined = trial.cluster.add();
      late = joined.then((member) => trial.run(member));
      await joined;
    };
    trial.assertWhole([...(await trial.runAll()), await (late ?? assert.fail())]);
    const longer = await trial.run(await restart(trial), upTo(7));
    trial.assertWhole([longer, await trial.run(await restart(trial), upTo(7))], 7);
  }));

test("a joiner's collective fails with E_EXCHANGE if the other members are already in iterate", () =>
  withTrial({ masters: 1 }, async (trial) => {
    let refused: Promise<unknown> | undefined;
    trial.onStep = async (_member, round) => {
      if (round !== 2 || refused !== undefined) return;
      const late = await trial.cluster.add();
      const expected = { code: 'E_EXCHANGE', message: /already in iterate/ };
      refused = assert.rejects(late.broadcast(null), expected).finally(() => late.kill());
    };
    trial.assertWhole(await trial.runAll());
    await refused;
  }));

for (const suffix of ['.json', '.value'] as const) {
  test(`iterate falls back to the previous state and prints a notice if the newest ${suffix} file is damaged`, () =>
    withTrial({ masters: 1, bytes: FILE }, async (trial) => {
      await trial.runAll();
      damage(trial, trial.files(suffix).at(-1));
      trial.assertWhole([await trial.run(await restart(trial))]);
      assert.deepEqual(trial.begun.map(({ length }) => length + 1).join(''), '12344');
      assert.match(
        trial.notices.join(),
        suffix === '.json' ? /is damaged/ : /round 4 is damaged.* the state of round 3$/,
      );
    }));

  test(`iterate fails with E_RECORD if all its ${suffix} files are damaged`, () =>
    withTrial({ masters: 1, bytes: FILE }, async (trial) => {
      await trial.runAll();
      for (const path of trial.files(suffix)) damage(trial, path);
      const { code, message } = errorOf(await trial.run(await restart(trial)));
      assert.equal(code, 'E_RECORD');
      assert.match(message, /every stored state is damaged/);
    }));
}

test('a member that cannot read the state does not make iterate fail on the other members', () => {
  const program = { position: 1, first: '', step: '', version: '', earlier: '' };
  const reader = { type: 'standing', program, damaged: 'a.value' } as const;
  const failure = { message: 'a member recovers', isConsequence: true };
  const other = { type: 'standing', program, failure } as const;
  assert.equal(decideAfterMeeting([other, reader], other).kind, 'compute');
  assert.equal(decideAfterMeeting([other, { type: 'standing', program }], other).kind, 'failed');
});

test('a member that joins after the final state is stored does not block the others', () =>
  withTrial({ masters: 2 }, async (trial) => {
    const late: Outcome[] = [];
    const runs = trial.cluster.members.map((member) => {
      const until = async ({ marks }: State): Promise<boolean> => {
        if (marks.length < ROUNDS || member.rank === 0) return marks.length === ROUNDS;
        await trial.cluster.sleep(1_000);
        if (late.length === 0)
          late.push(await trial.run(await trial.cluster.add(), { compareCode: false }));
        return true;
      };
      return trial.run(member, { until });
    });
    trial.assertWhole([...(await Promise.all(runs)), ...late]);
  }));

test('an iterate step may start several collectives before awaiting them, even if a member dies', () =>
  withTrial({ masters: 2 }, async ({ cluster }) => {
    const runs = cluster.members.map((member) =>
      member.iterate<number>(
        0,
        async (state, { rank }) => {
          if (rank === 1) member.kill();
          const [first, second] = [member.barrier(), member.gather(state)];
          await first;
          return state + ((await second)?.length ?? 0);
        },
        { until: (state) => state === 2 },
      ),
    );
    assert.equal(await Promise.any(runs), 2);
  }));

test('iterate requires a version if the step is a bound function', () =>
  withTrial({ masters: 1 }, async ({ cluster }) => {
    const member = cluster.members[0] ?? assert.fail();
    const step = ((by: number, state: number) => state + by).bind(null, 1);
    await assert.rejects(member.iterate(0, step, { until: Boolean }), /pass the `version` option/);
    assert.equal(await member.iterate(0, step, { until: Boolean, version: 1 }), 1);
  }));

test('a full disk fails iterate with E_NO_SPACE on all members and preserves the stored state', () =>
  withTrial({ masters: 2 }, async (trial) => {
    const { faults } = trial.world;
    const failure = faults.failure.bind(faults);
    trial.onStep = (_member, round) => {
      if (round < 3) return;
      faults.failure = (operation, client, path) =>
        operation === 'sync' && path.includes('iterations/')
          ? { errno: 'ENOSPC', effect: 'before' }
          : failure(operation, client, path);
    };
    for (const outcome of await trial.runAll()) assert.equal(errorOf(outcome).code, 'E_NO_SPACE');
    [trial.onStep, faults.failure] = [() => {}, failure];
    trial.assertWhole(await trial.runAll());
  }));

test('a map that follows iterate is recomputed if the final state has changed', () =>
  withTrial({ masters: 1 }, async (trial) => {
    const run = async (member: Cluster, rounds: number): Promise<number[]> => {
      const last = await member.iterate<number>(0, (it) => it + 1, { until: (it) => it >= rounds });
      return member.map([10], (value) => value + last);
    };
    assert.deepEqual(await run(trial.cluster.members[0] ?? assert.fail(), 1), [11]);
    assert.deepEqual(await run(await restart(trial), 2), [12]);
  }));

for (const seed of seeds(2, 300))
  test(`iterate completes while members join and die under random faults, seed ${seed}`, () => {
    const faults = drawFitFaults(seed, { visibilityMsMax: 200, budget: 5 });
    const settings = { masters: 2, seed, faults, bytes: (seed % 2) * FILE, options: upTo(10) };
    return withTrial(settings, async (trial) => {
      const { cluster, world } = trial;
      const random = world.random.fork('changes');
      // Kill a spare member first. Unless a member has been killed, the simulation ends when the
      // last one exits.
      (await cluster.add()).kill();
      trial.onStep = () => cluster.sleep(300);
      const living = new Map(
        cluster.members.slice(0, 2).map((each) => [each, trial.runAndLeave(each)]),
      );
      for (let change = 0; change < 6; change += 1) {
        await cluster.sleep(random.below(2_000));
        const victims = [...living.keys()].filter(() => random.chance(0.4));
        for (const victim of victims) living.delete(victim);
        for (const victim of victims) victim.kill();
        const member = await cluster.add();
        living.set(member, trial.runAndLeave(member));
      }
      trial.assertWhole(await Promise.all(living.values()), 10);
    });
  });
