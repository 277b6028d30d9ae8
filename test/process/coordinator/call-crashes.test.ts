/**
 * Tests the crash safety of remote calls on a real directory. The requester (caller) or the replier
 * (callee) is sent SIGKILL before, during or after a file operation. It is then restarted, and must
 * complete the session.
 *
 * A crash point is a kind of file operation, intercepted by src/testing/faults/shim.c. Finer points
 * are unnecessary, because anything done between two file operations is lost with the process. By
 * default, each point is tried once, and one session covers several points through successive
 * restarts. With FLOCKSTEP_TEST_LONG=1, every occurrence of each point is tried in its own session.
 *
 * Only the requester's log (outbox) and the replier's log (journal) have `fsync` points. Calls and
 * replies are not synced, because the waiting side retries. Slots are stored as journal lines, so
 * they have no files of their own.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { STATUS } from '../../../src/coordinator/rpc/rules/status.ts';
import { add, headerSays, Peer } from '../../calls/kit.ts';
import { ProcessWorld } from '../../calls/process-world.ts';
import { shimForSuite, shimMissing } from '../../fault/shim.ts';
import { CallJob, type JobWish, type Role } from '../../support/call-job.ts';
import { assertReached, isLong, seeds } from '../../support/long.ts';

const AT_ONCE = 3;
/** The timeout of one test with FLOCKSTEP_TEST_LONG=1. */
const LONG_MS = 1_800_000;
const LIMIT = isLong ? { timeout: LONG_MS } : {};

interface Point {
  /** The step of a call that this file operation belongs to. */
  readonly step: string;
  readonly role: Role;
  readonly call: string;
  readonly path: string;
  readonly phases: readonly ('before' | 'half' | 'after')[];
  /** The occurrence of the operation at which to crash by default, counted from 1. */
  readonly at?: number;
  readonly isLarge?: boolean;
}

const BOTH = ['before', 'after'] as const;
const WRITE = ['before', 'half', 'after'] as const;

const point = (
  step: string,
  role: Role,
  act: string,
  phases: Point['phases'],
  more: Partial<Point> = {},
): Point => {
  const [call = '', path = ''] = act.split(' ');
  return { step, role, call, path, phases, ...more };
};

const JOURNAL = '/call-journals/';

const POINTS: readonly Point[] = [
  point('write the call', 'requester', 'create /shared/tmp/', BOTH, { at: 4 }),
  point('write the call', 'requester', 'write /shared/tmp/', WRITE, { at: 5 }),
  point('record the call', 'requester', 'write /outbox/~call-outbox-posted', WRITE, { at: 4 }),
  point('record the call', 'requester', 'fsync /outbox/', BOTH, { at: 6 }),
  point('publish the call', 'requester', 'link rank-1/calls/', BOTH, { at: 4 }),
  point('tidy up the call', 'requester', 'unlink /shared/tmp/', BOTH, { at: 6 }),
  point('read the call', 'replier', 'open rank-1/calls/', ['after'], { at: 4 }),
  point('record the intent', 'replier', `write ${JOURNAL}~"state":"running"`, WRITE),
  point('act outside', 'replier', 'write /acts', BOTH),
  point('record the effect', 'replier', `write ${JOURNAL}~"kind":"effect"`, WRITE, { at: 2 }),
  point('sync the effect', 'replier', `fsync ${JOURNAL}`, BOTH, { at: 9 }),
  point('prepare the mark', 'replier', `write ${JOURNAL}~"kind":"pending"`, WRITE),
  point('prepare the mark', 'replier', 'write /marks/', WRITE),
  point('apply the mark', 'replier', 'link /marks/', BOTH),
  point('apply the mark', 'replier', `write ${JOURNAL}~"kind":"applied"`, WRITE),
  point('record the slot', 'replier', `write ${JOURNAL}~"kind":"slot"`, WRITE, { at: 5 }),
  point('create the reply', 'replier', 'create /shared/tmp/', BOTH, { at: 6 }),
  point('write the reply', 'replier', 'write /shared/tmp/', WRITE, { at: 7 }),
  point('publish the reply', 'replier', 'link rank-1/replies/', BOTH, { at: 5 }),
  point('publish the reply', 'replier', 'unlink /shared/tmp/', BOTH, { at: 7 }),
  point('settle the call', 'requester', 'unlink rank-1/calls/', BOTH, { at: 4 }),
  point('settle the call', 'requester', 'write /outbox/~call-outbox-settled', WRITE, { at: 3 }),
  point('remove the reply', 'replier', 'unlink rank-1/replies/', BOTH, { at: 4 }),
  point('compact', 'requester', 'rename /outbox/', BOTH, { at: 2 }),
  point('compact', 'requester', 'write /outbox/~call-outbox-session', WRITE, { at: 2 }),
  point('compact', 'replier', `write ${JOURNAL}~call-snapshot`, WRITE, { at: 2, isLarge: true }),
  point('compact', 'replier', `rename ${JOURNAL}`, BOTH, { at: 2, isLarge: true }),
  point('compact', 'replier', 'unlink .ndjson', BOTH, { isLarge: true }),
  point('begin a life', 'replier', `create ${JOURNAL}rank-0/.`, BOTH),
  point('begin a life', 'replier', `write ${JOURNAL}~call-life`, WRITE),
  point('begin a life', 'replier', 'link /lives/', BOTH),
  point('begin a life', 'replier', 'fsync /lives', BOTH),
  point('create a session', 'replier', `write ${JOURNAL}~"acknowledgedGeneration":0`, WRITE),
  point('create a session', 'replier', 'link tool-2/replies/', BOTH, { at: 2 }),
  point('end a session', 'replier', `write ${JOURNAL}~"session-gone"`, WRITE),
  point('end a session', 'replier', 'unlink tool-2/replies/', BOTH, { at: 3 }),
  point(
    'resize',
    'replier',
    `write ${JOURNAL}~"resizeGeneration":1,"acknowledgedGeneration":0`,
    WRITE,
  ),
  point('resize', 'replier', `write ${JOURNAL}~"acknowledgedGeneration":1`, WRITE),
  point('make directories', 'requester', 'mkdir /shared/', BOTH, { at: 3 }),
  point('make directories', 'replier', 'mkdir /shared/', BOTH, { at: 3 }),
];

type Death = readonly [point: Point, phase: Point['phases'][number]];

const nameOf = ({ role, call, path }: Point, phase: string): string =>
  `${role} is killed ${phase} ${call} ${path}`;
const ruleOf = ([{ call, path, at = 1 }, phase]: Death): string =>
  `${call} kill ${phase} ${at} ${path}`;

/**
 * The maximum number of crashes per role in one session. More would use up too much of the
 * session's one-minute limit.
 */
const DEATHS_MAX = 4;

const fileOf = ({ role, path, isLarge }: Point): string =>
  `${role} ${path.split('~')[0]} ${isLarge}`;

/**
 * Selects the crashes that are tried by default. `before` is omitted, because it equals `after` for
 * the previous operation. One torn write per file suffices, because a torn line is dropped whatever
 * it contains. Within each step, only the first operation is tried.
 */
const isInShortForm = (point: Point, phase: Death[1]): boolean =>
  phase === 'half'
    ? point === POINTS.find((each) => each.call === 'write' && fileOf(each) === fileOf(point))
    : phase === 'after' && point === POINTS.find(({ step }) => step === point.step);

/** The default crashes, grouped by session. */
const GROUPS: readonly (readonly Death[])[] = [false, true].flatMap((isLarge) => {
  const deaths = POINTS.filter((each) => (each.isLarge ?? false) === isLarge).flatMap((each) =>
    each.phases.filter((phase) => isInShortForm(each, phase)).map((phase): Death => [each, phase]),
  );
  const groups: Death[][] = [];
  for (const role of ['requester', 'replier'])
    for (const [index, death] of deaths.filter(([point]) => point.role === role).entries())
      (groups[Math.floor(index / DEATHS_MAX)] ??= []).push(death);
  return groups;
});

describe('crashes during RPC calls', { skip: shimMissing, concurrency: AT_ONCE }, () => {
  const shim = shimForSuite();

  /**
   * Crashes at occurrence number `time` of a point. Returns false if the point did not occur that
   * often.
   */
  const strike = async (
    { role, call, path, isLarge = false }: Point,
    phase: string,
    time: number,
    more: JobWish = {},
  ): Promise<boolean> => {
    const rule = `${call} kill ${phase} ${time} ${path}`;
    const job = await CallJob.run(shim, {
      isLarge,
      rules: (who, life) => (who === role && life === 1 ? [rule] : []),
      ...more,
    });
    assert(job.deaths.length <= 1);
    return job.deaths.length === 1;
  };

  /**
   * Runs one session that crashes at each of these points in turn, restarting after each. Returns
   * the crashes that were not reached.
   */
  const strikeInTurn = async (deaths: readonly Death[]): Promise<readonly Death[]> => {
    const of = (role: Role) => deaths.filter(([point]) => point.role === role);
    const job = await CallJob.run(shim, {
      isLarge: deaths.some(([point]) => point.isLarge),
      rules: (role, life) =>
        of(role)
          .slice(life - 1, life)
          .map(ruleOf),
    });
    const struck = job.deaths.map(({ role, life }) => of(role)[life - 1]);
    return deaths.filter((each) => !struck.includes(each));
  };

  if (isLong)
    for (const each of POINTS)
      for (const phase of each.phases)
        it(
          `an RPC session survives a crash in the step "${each.step}": ${nameOf(each, phase)}`,
          LIMIT,
          async () => {
            let times = 0;
            while (await strike(each, phase, times + 1)) times += 1;
            assert(times >= (each.at ?? 1), `${times} times`);
          },
        );
  else
    for (const group of GROUPS)
      it(`an RPC session survives successive crashes after or halfway through a file operation in these steps: ${group.map(([{ step }, phase]) => `${step} (${phase})`).join(', ')}`, async () => {
        for (let left = group; left.length > 0;) {
          const rest = await strikeInTurn(left);
          for (const role of ['requester', 'replier'] as const) {
            const [next] = left.filter(([point]) => point.role === role);
            // Each role's first crash must be reached. Later ones that were missed are tried in
            // another session.
            assert(
              next === undefined || !rest.includes(next),
              `not met: ${next && nameOf(...next)}`,
            );
          }
          left = rest;
        }
      });

  it(
    'the RPC server recovers after being killed twice at each step of its recovery',
    LIMIT,
    async () => {
      const [step, actsAtOnce] = isLong ? [1, 1] : [9, 3];
      let acts = 0;
      for (let first = 1; ; first += step * actsAtOnce) {
        const job = await CallJob.run(shim, {
          rules: (who, life) => {
            if (who !== 'replier' || life > 1 + 2 * actsAtOnce) return [];
            if (life === 1) return [`write kill after 9 ${JOURNAL}`];
            const time = first + step * Math.floor(life / 2 - 1);
            return [`change kill ${time % 2 === 0 ? 'before' : 'after'} ${time} ${JOURNAL}`];
          },
        });
        const again = job.deaths.slice(1);
        const later = again.findIndex(({ wasStarting }) => !wasStarting);
        assert(
          later !== -1 || again.length % 2 === 0,
          'who dies at an act of its recovery does so again',
        );
        const twice = Math.floor((later === -1 ? again.length : later) / 2);
        if (twice > 0) acts = first + step * (twice - 1);
        if (twice < actsAtOnce) break;
      }
      assert(acts >= 10, `${acts} acts`);
    },
  );

  it(
    'an RPC session completes when client and server are repeatedly killed at random file writes',
    LIMIT,
    async () => {
      for (const seed of seeds(1, 200)) {
        // Derives a pseudorandom number from the seed, the role and the restart count.
        const draw = (role: Role, life: number): number =>
          (seed * 48_271 + life * 16_807 + (role === 'replier' ? 0 : 69_621)) % 97;
        const rules = (role: Role, life: number): readonly string[] => {
          const drawn = draw(role, life);
          const when = ['before', 'half', 'after'][drawn % 3];
          // Exclude the files in which the test logs executions.
          const path = role === 'requester' && drawn % 2 === 0 ? '/outbox' : '/shared/';
          return life > 4 ? [] : [`change kill ${when} ${drawn + 1} ${path}`];
        };
        try {
          const { deaths } = await CallJob.run(shim, { rules });
          assertReached(deaths.length >= 2, 'two processes were killed');
        } catch (error) {
          throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
        }
      }
    },
  );

  it('the RPC server recovers after being killed at each step of expiring a session', async () => {
    let acts = 0;
    for (let time = isLong ? 1 : 2; ; time += isLong ? 1 : 3) {
      const world = await ProcessWorld.make({}, shim);
      try {
        const { leaseMs, graceMs } = world.options;
        const session = await new Peer(world).connect();
        const { endpoint } = session.peer;
        await session.peer.tell(session.name(0, 1), session.text(0, 1, [add(1)]));
        await session.peer.tell(session.name(1, 9), session.text(1, 9, [add(2)]));
        await world.advance(leaseMs + graceMs + 1);
        world.rule([`change kill ${time % 2 === 0 ? 'before' : 'after'} ${time} /shared/`]);
        await world.settle();
        const hasDied = world.isDown;
        world.rule([]);
        await world.restart();
        await world.settle();
        // The replier forgets a requester that has been silent for `leaseMs` plus `graceMs`. Either
        // that happened before the crash, or the restart began the period anew, so wait it out
        // again.
        await world.advance(leaseMs + graceMs + 1);
        await world.settle();
        headerSays(await session.ask(0, 2, [add(3)]), STATUS.BADSESSION);
        await world.withdraw(endpoint, session.name(0, 1));
        await world.withdraw(endpoint, session.name(1, 9));
        const { clients, sessions, replies, refusals } = await world.totals();
        assert.deepEqual([clients, sessions, replies, refusals], [0, 0, 0, 0]);
        assert.equal(await world.effects(''), 1);
        if (!hasDied) break;
      } finally {
        await world.close();
      }
      acts = time;
    }
    assert(acts >= 5, `${acts} acts`);
  });

  it('crashing an RPC server exposes an injected bug that replies before the result is durable', async () => {
    const mutant = CallJob.run(shim, {
      mutant: 'told-early',
      rules: (who, life) =>
        who === 'replier' && life === 1 ? ['link kill after 5 rank-1/replies/'] : [],
    });
    await assert.rejects(mutant, /replied, \d+ effects|two bodies|wrong sequence/);
  });

  it('crashing an RPC server exposes an injected bug that performs a side effect before durably recording its intent', async () => {
    const mutant = CallJob.run(shim, {
      mutant: 'no-intent',
      rules: (who, life) => (who === 'replier' && life === 1 ? ['write kill after 1 /acts'] : []),
    });
    await assert.rejects(mutant, /(?<!replied, )\b2 effects/);
  });
});
