/**
 * Measures how quickly long-idle masters on separate clients react to a stop, a leave, a join, the
 * end of the last item, and a death. Uses virtual time, and excludes file system delays.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { startMaster, type Started } from './cluster.ts';
import { isLong } from '../support/long.ts';

const MASTERS = 3;
const TTL_MS = 30_000;
/** How long the masters idle, with only one command running, before the event. */
const QUIET_MS = 100_000;
const ROUNDS = isLong ? 4 : 2;

interface Scene {
  readonly world: SimulatedWorld;
  readonly masters: Started[];
  readonly start: (options: Partial<MasterOptions>) => Started;
}

/**
 * Returns, for each of several rounds, the milliseconds from `act` until the condition that it
 * returns is true.
 */
const times = async (
  commandMs: number,
  act: (scene: Scene) => Promise<() => boolean>,
): Promise<number[]> => {
  const found: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1)
    await simulate({ seed: `quick ${round}`, clients: MASTERS + 1 }, async (world) => {
      world.files.put('input/only', Buffer.from('the only item'));
      const masters: Started[] = [];
      const start = (options: Partial<MasterOptions>): Started => {
        const started = startMaster(world, {
          client: masters.length,
          workers: 1,
          command: () => ({ durationMs: commandMs, stdout: 'output' }),
          options: {
            size: MASTERS,
            rank: masters.length,
            workers: 1,
            feedback: false,
            timeoutMs: 10 * QUIET_MS,
            memberTtlMs: TTL_MS,
            renewIntervalMs: 0,
            ...options,
          },
        });
        masters.push(started);
        return started;
      };
      for (let rank = 0; rank < MASTERS; rank += 1) start({});
      await world.sleep(QUIET_MS + 977 * round);
      const isThere = await act({ world, masters, start });
      const fromMs = world.now;
      await world.until(isThere, 3 * TTL_MS, 'what is waited for');
      found.push(Math.round(world.now - fromMs));
      for (const { master } of masters) master.kill();
    });
  return found;
};

const hasView = (world: SimulatedWorld) => (): boolean =>
  world.files.pristine('shared/views/2.json') !== null;

const CASES: readonly {
  readonly what: string;
  readonly mostMs: number;
  readonly commandMs?: number;
  readonly act: (scene: Scene) => Promise<() => boolean>;
}[] = [
  {
    what: 'a stop request to one master promptly reaches all masters',
    mostMs: 4_000,
    act: async ({ masters }) => {
      masters[2]?.drain.abort();
      return () => masters.every(({ events }) => events.some(({ kind }) => kind === 'draining'));
    },
  },
  {
    what: 'a master that leaves is promptly dropped from the view',
    mostMs: 4_000,
    act: async ({ world, masters }) => {
      const idle = masters.slice(1).find(({ events }) => !isRunning(events));
      idle?.leave.abort();
      return hasView(world);
    },
  },
  {
    what: 'a joiner is promptly admitted',
    mostMs: 4_000,
    act: async ({ world, start }) => {
      start({ rank: null, size: 1, join: { anyRun: true } });
      return hasView(world);
    },
  },
  {
    what: 'all masters promptly notice that the last item has finished',
    mostMs: 6_000,
    commandMs: QUIET_MS + 5_000,
    act: async ({ world, masters }) => {
      const isDone = (): boolean =>
        world.files.paths().some((path) => path.startsWith('output/results/'));
      await world.until(isDone, 20_000, 'the result');
      return () => masters.every(({ events }) => events.some(({ kind }) => kind === 'quiescent'));
    },
  },
  {
    what: 'a killed non-root master is dropped soon after its TTL expires',
    mostMs: TTL_MS + 4_000,
    act: async ({ world, masters }) => {
      masters[2]?.master.kill();
      return hasView(world);
    },
  },
  {
    what: 'a killed root master is dropped soon after its TTL expires',
    mostMs: TTL_MS + 4_000,
    act: async ({ world, masters }) => {
      masters[0]?.master.kill();
      return hasView(world);
    },
  },
];

const isRunning = (events: Started['events']): boolean =>
  events.some((event) => event.kind === 'progress' && event.active > 0);

for (const { what, mostMs, commandMs = 10 * QUIET_MS, act } of CASES)
  test(`after a long idle period, ${what}`, async (context) => {
    const found = await times(commandMs, act);
    context.diagnostic(`after ${found.join(', ')} ms`);
    assert.ok(Math.max(...found) <= mostMs, `${found.join(', ')} ms, at most ${mostMs}`);
  });
