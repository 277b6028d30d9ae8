/**
 * Tests the recovery of the remote-call journal after its writer is killed, or its host loses
 * power, at each named crash point in turn.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Journal, JOURNAL_POINTS } from '../../src/coordinator/rpc/journal.ts';
import { SimulatedCrash, simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { seeds } from '../support/long.ts';

const PATH = 'epochs/e/call-journals/rank-0';

/**
 * `kept` holds the acknowledged lines, which must survive. `begun` holds unacknowledged lines,
 * which may or may not survive. `lives` holds the journal generations opened so far.
 */
interface Reported {
  kept: string[];
  begun: string[];
  lives: number[];
}

/**
 * Runs one writer process. It gets past the crash point `stop.point` the first `stop.count` times,
 * and crashes the next time it reaches that point. Returns whether it crashed.
 */
const live = async (
  world: SimulatedWorld,
  reported: Reported,
  stop: { readonly point: string; readonly count: number; readonly how: 'kill' | 'power' } | null,
): Promise<boolean> => {
  const master = world.createMaster({ client: 0 });
  let seen = 0;
  let hasStopped = false;
  const journal = new Journal(master.ports.journalFiles(PATH), {
    onPoint: (point) => {
      if (hasStopped) throw new SimulatedCrash(master.name);
      if (point !== stop?.point || (seen += 1) <= stop.count) return;
      hasStopped = true;
      if (stop.how === 'kill') master.kill();
      else world.crashClient(0);
      throw new SimulatedCrash(master.name);
    },
  });
  const work = async (): Promise<void> => {
    const { life, contents } = await journal.open(master.ports.incarnation);
    const lines = contents.isCut ? contents.lines.slice(0, -1) : contents.lines;
    // A snapshot (`all:`) lists the lines that it replaces, so any lines left before it are
    // ignored.
    const start = lines.findLastIndex((line) => line.startsWith('all:'));
    const found = [...(lines[start]?.slice(4).split(',') ?? []), ...lines.slice(start + 1)].filter(
      (line) => line !== '',
    );
    assert(!reported.lives.includes(life), 'no life twice');
    reported.lives.push(life);
    assert.deepEqual(found.slice(0, reported.kept.length), reported.kept, 'what was told is there');
    const rest = found.slice(reported.kept.length);
    assert.deepEqual(rest, reported.begun.slice(0, rest.length), 'and nothing that nobody wrote');
    reported.kept = found;
    reported.begun = [];
    const append = async (...names: string[]): Promise<void> => {
      reported.begun.push(...names);
      await journal.append(names);
      reported.kept.push(...reported.begun.splice(0, names.length));
    };
    const snapshot = (): Promise<void> => journal.replace([`all:${reported.kept.join(',')}`]);
    await snapshot();
    await append(`${life}a`, `${life}b`);
    await append(`${life}c`);
    await snapshot();
    await append(`${life}d`);
  };
  // The pending operations of a killed process never settle, so also poll for its death.
  const ended = work().then(
    () => undefined,
    (error: unknown) => {
      if (!hasStopped) throw error;
    },
  );
  const dead = (async () => {
    for (let times = 0; times < 400 && !hasStopped; times += 1) await world.sleep(1);
    await world.sleep(5);
  })();
  await Promise.race([ended, dead]);
  return hasStopped;
};

for (const how of ['kill', 'power'] as const)
  for (const point of JOURNAL_POINTS)
    test(`the RPC journal keeps acknowledged writes and never reuses a generation number after a crash (${how}) at ${point}`, async () => {
      let stops = 0;
      for (const seed of seeds(8, 8, 0))
        await simulate({ seed: `${point}-${seed}` }, async (world) => {
          const reported: Reported = { kept: [], begun: [], lives: [] };
          await live(world, reported, null);
          for (const count of [0, 1, 0, 2])
            if (await live(world, reported, { point, count, how })) stops += 1;
          await live(world, reported, null);
          await live(world, reported, null);
        });
      assert(stops > 0, 'the act was met');
    });
