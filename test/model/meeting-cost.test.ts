/**
 * Counts the reads, parses and writes that simulated masters need to form their first view. One of
 * them, the gatherer, assembles the view while the others follow it.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HEARTBEAT_MS } from '../../src/base/records/timing.ts';
import { enterView, closePorts } from '../../src/coordinator/lifecycle/enter.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { overriding } from '../support/overriding.ts';
import { defaults } from './cluster.ts';
import { counting, noCounts } from './counting.ts';

const WORLD = { seed: 94, clients: 2 };
const TTL_MS = 30_000;

/**
 * Sets up masters that exit as soon as they have a view. Their reads go to a simulated file server.
 */
const meetingOf = (world: SimulatedWorld, size: number, hasRanks: boolean) => {
  const counts = { ...noCounts(), parses: 0 };
  const start = (index: number, joinTimeoutMs = 60_000) => {
    const master = world.createMaster({ client: index % WORLD.clients });
    const stop = new AbortController();
    const rank = hasRanks ? index : null;
    const exit = master.run(async (ports) => {
      const directory = overriding(
        counting(ports.directory, counts, () => true),
        {
          decodeLine: (line) => {
            counts.parses += 1;
            return ports.directory.decodeLine!(line);
          },
        },
      );
      const entry = {
        options: { ...defaults, size, rank, joinTimeoutMs, memberTtlMs: TTL_MS },
        ports: { ...ports, directory, readsQuickly: () => false },
        control: { drain: stop.signal, now: stop.signal, onEvent: () => undefined },
        configuration: 'c'.repeat(64),
        clusterKey: '',
      };
      const outcome = await enterView(entry, async () => ({ error: null }));
      await closePorts(ports);
      return outcome;
    });
    const ending = exit.then((ended) =>
      ended.kind === 'returned' ? (ended.value.error?.message ?? 'met') : ended.kind,
    );
    return { master, stop, ending };
  };
  const startMany = (length: number) => Array.from({ length }, (_, index) => start(index));
  /** The mean cost of a master during `action`. */
  const costOf = async (action: () => Promise<unknown>) => {
    Object.assign(counts, noCounts(), { parses: 0 });
    await action();
    const { registerReads, looks, parses, registerWrites } = counts;
    const reads = registerReads + looks;
    return { reads: reads / size, parses: parses / size, writes: registerWrites / size };
  };
  return { start, startMany, costOf };
};

type Candidate = ReturnType<ReturnType<typeof meetingOf>['start']>;

/** Waits for all masters to end with the expected outcome, and returns the elapsed virtual time. */
const timeUntil = async (
  world: SimulatedWorld,
  all: readonly Candidate[],
  expected = /^met$/,
): Promise<number> => {
  const beganMs = world.now;
  for (const { ending } of all) assert.match(await ending, expected);
  return world.now - beganMs;
};

const byIncarnation = (all: readonly Candidate[]): Candidate[] =>
  all.toSorted((a, b) => (a.master.ports.incarnation < b.master.ports.incarnation ? -1 : 1));

for (const hasRanks of [true, false]) {
  const how = hasRanks ? 'with ranks' : 'without ranks';

  test(`P-190: ${how}, the startup cost per master is about the same for 64 masters as for 4`, async (t) => {
    const costWith = (size: number) =>
      simulate(WORLD, (world) => {
        const { startMany, costOf } = meetingOf(world, size, hasRanks);
        return costOf(async () =>
          t.diagnostic(`${size}: ${await timeUntil(world, startMany(size))} ms`),
        );
      });
    const [few, many] = [await costWith(4), await costWith(64)];
    t.diagnostic(JSON.stringify({ few, many }));
    for (const kind of ['reads', 'parses', 'writes'] as const)
      assert.ok(many[kind] <= 1.5 * few[kind], kind);
  });

  test(`P-188: ${how}, 15 masters wait for the 16th with few file operations and detect it promptly`, (t) =>
    simulate(WORLD, async (world) => {
      const { start, startMany, costOf } = meetingOf(world, 16, hasRanks);
      const early = startMany(15);
      await world.sleep(3_000);
      const cost = await costOf(() => world.sleep(16 * HEARTBEAT_MS));
      t.diagnostic(JSON.stringify(cost));
      // Each poll lists two directories, and looks for the gatherer's state in both forms that it
      // may take: a file rewritten in place, and a new file for each update.
      assert.ok(cost.reads < 16 * 8 && cost.parses < 16 * 2 && cost.writes < 4);
      assert.ok((await timeUntil(world, [...early, start(15)])) < 2 * HEARTBEAT_MS);
    }));

  test(`${how}, all waiting masters learn that one has given up`, () =>
    simulate(WORLD, async (world) => {
      const early = meetingOf(world, 6, hasRanks).startMany(5);
      await world.sleep(3_000);
      const [last, ...others] = (hasRanks ? early : byIncarnation(early)).toReversed();
      last!.stop.abort();
      await last!.ending;
      assert.ok((await timeUntil(world, others, /gave up/)) <= 2 * HEARTBEAT_MS);
    }));
}

test('P-190: without ranks, a large run starts even if the first candidates for root are killed', () =>
  simulate(WORLD, async (world) => {
    const { startMany } = meetingOf(world, 17, false);
    const early = byIncarnation(startMany(16));
    await world.sleep(500);
    for (const { master } of early.splice(0, 14)) master.kill();
    // Only the masters that follow a killed master have to wait for it to time out.
    const elapsedMs = await timeUntil(world, [...early, ...startMany(15)]);
    assert.ok(elapsedMs > 1_000 && elapsedMs < 8_000, `${elapsedMs} ms`);
  }));

test('P-21: without ranks, a large run starts even if the coordinating master and a peer die and are not replaced', () =>
  simulate(WORLD, async (world) => {
    const { start, startMany } = meetingOf(world, 17, false);
    const early = byIncarnation(startMany(16));
    await world.sleep(500);
    for (const { master } of early.splice(0, 2)) master.kill();
    const elapsedMs = await timeUntil(world, [...early, start(16)]);
    assert.ok(elapsedMs < 8_000, `${elapsedMs} ms`);
  }));

test('a non-root master reports how many masters have started when its join timeout expires', () =>
  simulate(WORLD, async (world) => {
    const { start } = meetingOf(world, 17, true);
    const expected = /17 masters of run test have started \(2 so far\)/;
    await timeUntil(world, [start(0), start(1, 1_000)], expected);
  }));

test('P-23: polling backoff does not extend the wait for a silent member beyond its TTL', () =>
  simulate(WORLD, async (world) => {
    const { startMany } = meetingOf(world, 1, true);
    const aloneMs = await timeUntil(world, startMany(1));
    const lateMs = (await timeUntil(world, startMany(1))) - aloneMs - TTL_MS;
    assert.ok(Math.abs(lateMs) <= 25, `${lateMs} ms`);
  }));
