/**
 * Tests simulated explorations of a binary tree, in which each node represents one coverage edge.
 * The executor never writes the same content twice, so a retry cannot mask the loss of a child.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferred } from '../../src/base/async/queues.ts';
import {
  CoverageLog,
  readLastCoverageEntry,
  SEGMENT_ENTRIES,
} from '../../src/runner/explore/log.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { ChildrenPort, MeasuredFile } from '../../src/base/ports/children.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { contentDigest } from '../../src/base/records/content.ts';
import type { CoverageEntry } from '../../src/base/ports/exploration.ts';
import { parseFeatures } from '../../src/runner/findings/features.ts';
import type { ExploreOptions } from '../../src/runner/findings/options.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import type { SimulatedCommand } from '../../src/testing/sim/workers.ts';
import { drawFitFaults } from '../support/fit-faults.ts';
import { amount } from '../support/long.ts';
import { overriding } from '../support/overriding.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

const EXPLORE: ExploreOptions = {
  engine: 'command',
  coverage: null,
  keep: 'new',
  reserve: 0,
  readsStdin: false,
  prunes: false,
  plateauMs: null,
  stopsOnFinding: false,
};
const SEEDS = amount('FLOCKSTEP_SEEDS', 1, 200);
const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);

interface Plan {
  readonly options: Partial<MasterOptions>;
  /**
   * Intercepts the creation of each entry that adds files to the coverage log, the shared record of
   * kept inputs. `link` performs the real creation.
   */
  readonly onEntry?: (link: () => Promise<void>, self: Started) => Promise<void>;
  /** The program that cannot start on this master's host. */
  readonly lacks?: 'executor' | 'optimized executor' | 'coverage build' | 'sanitizer build';
}

const SANITIZED: ExploreOptions = {
  ...EXPLORE,
  coverage: { argv: ['app'], sanitizerArgv: ['app-asan'], digest: 'b'.repeat(64), hangMs: 1_000 },
};
/** Only the sanitizer build crashes on this node. */
const OVERFLOWS = 5;
const UNSTARTED: Readonly<Record<string, ReturnType<SimulatedCommand>>> = {
  executor: {
    exitStatus: 127,
    durationMs: 5,
    stderr: 'app: error while loading shared libraries: libsymcc-rt.so\n',
  },
  'optimized executor': { signal: 'SIGILL', stderr: 'This is SymCC running with the QSYM backend' },
};

class Campaign {
  /** The node of each execution, in order. */
  readonly executed: number[] = [];
  readonly entries: CoverageEntry[] = [];
  /** The input of each run of the sanitizer build. */
  readonly sanitized: string[] = [];
  readonly #world: SimulatedWorld;
  readonly #nodes: number;
  readonly #durationMs: number;
  readonly #outs = new Map<string, string[]>();
  #made = 0;
  /** How long the children of one execution take to measure. */
  measuringMs = 0;

  constructor(world: SimulatedWorld, nodes: number, durationMs = 40) {
    this.#durationMs = durationMs;
    this.#world = world;
    this.#nodes = nodes;
    world.files.put('input/seed', Buffer.from('0 seed'));
  }

  start(client: number, { options, onEntry = (link) => link(), lacks }: Plan): Started {
    const started: Started = startMaster(this.#world, {
      client,
      workers: options.workers ?? 2,
      options: { explore: EXPLORE, renewIntervalMs: 0, ...options },
      command: (input, { item, token }) =>
        UNSTARTED[lacks ?? ''] ?? this.#execute(Buffer.from(input).toString(), `${item}-${token}`),
      around: (ports) => this.#portsOf(ports, (link) => onEntry(link, started), lacks),
    });
    return started;
  }

  /** A node leads to its children and to those of its sibling, so that masters race for them. */
  childrenOf = (node: number): number[] => {
    const sibling = node === 0 ? 0 : node + (node % 2 === 1 ? 1 : -1);
    const reached = [node, sibling].flatMap((each) => [2 * each + 1, 2 * each + 2]);
    return [...reached, node].filter((each) => each < this.#nodes);
  };

  #execute(text: string, batch: string): { durationMs: number } {
    const node = Number.parseInt(text, 10);
    this.executed.push(node);
    const children = this.childrenOf(node);
    this.#outs.set(batch, [text, ...children.map((each) => `${each} ${++this.#made}`)]);
    return { durationMs: this.#durationMs };
  }

  /** Creates a fake that collects and measures children. Each child's path equals its content. */
  #childrenPort(lacks: Plan['lacks']): ChildrenPort {
    const refusal = { failed: `the ${lacks} cannot be started`, isOfHost: true } as const;
    const aborted = deferred();
    const fileOf = (text: string, index: number): MeasuredFile => ({
      name: text,
      path: text,
      content: contentDigest(Buffer.from(text)),
      bytes: text.length,
      isInput: index === 0,
      ...parseFeatures(`${Number.parseInt(text, 10)}`),
    });
    return {
      outOf: (batch) => batch,
      equip: (_batch, _worker, assignment) => assignment,
      collect: async (batch, input) => {
        if (lacks === 'coverage build') return refusal;
        if (this.measuringMs > 0) {
          const measured = this.#world.sleep(this.measuringMs).then(() => true);
          if (!(await Promise.race([aborted.promise, measured]))) return { failed: 'stopped' };
        }
        const files = (this.#outs.get(batch) ?? []).map(fileOf);
        return { files: files.slice(input === null ? 1 : 0), skipped: 0 };
      },
      measure: async () => ({ failed: 'not simulated' }),
      sanitize: async (_batch, files) => {
        if (lacks === 'sanitizer build') return refusal;
        const paths = files.map(({ path }) => path);
        this.sanitized.push(...paths);
        await this.#world.sleep(3);
        const examination = { type: 'heap-buffer-overflow', frames: [] };
        const crash = { finding: { kind: 'crash' }, examination } as const;
        const crashing = paths.filter((path) => Number.parseInt(path, 10) === OVERFLOWS);
        return new Map(crashing.map((path) => [path, crash]));
      },
      remove: async () => {},
      abort: () => aborted.resolve(),
      close: async () => {},
    };
  }

  #portsOf(
    ports: MasterPorts,
    onEntry: (link: () => Promise<void>) => Promise<void>,
    lacks: Plan['lacks'],
  ): MasterPorts {
    const children = this.#childrenPort(lacks);
    const directory = overriding(ports.directory, {
      createOnce: async (path, bytes, options) => {
        if (!/\/coverage\/.*\.json$/.test(path))
          return ports.directory.createOnce(path, bytes, options);
        const entry = JSON.parse(Buffer.from(bytes).toString()) as CoverageEntry;
        let outcome!: Awaited<ReturnType<typeof ports.directory.createOnce>>;
        const link = async (): Promise<void> => {
          outcome = await ports.directory.createOnce(path, bytes, options);
          if (outcome.outcome === 'created') this.entries.push(entry);
        };
        await (entry.inputs.length > 0 ? onEntry(link) : link());
        return outcome;
      },
    });
    const corpus: MasterPorts['corpus'] = (epoch) => {
      const real = ports.corpus(epoch);
      return overriding(real, {
        keep: (file) => real.keep('path' in file ? { bytes: Buffer.from(file.path) } : file),
      });
    };
    return { ...ports, directory, corpus, children: () => children };
  }

  async assertComplete(survivors: readonly Started[]): Promise<void> {
    for (const { exit } of survivors) {
      const { exitCode, error, summary } = outcomeOf(await exit);
      assert.equal(exitCode, 0, error?.message);
      assert.equal(summary?.done, this.#nodes, 'each node is one item');
      assert.equal(summary.earlier, undefined, 'all of them belong to this run');
    }
    assert.equal(new Set(this.executed).size, this.#nodes, 'each node has run');
    const features = this.entries.flatMap((entry) => entry.features);
    assert.equal(new Set(features).size, features.length, 'no feature is new twice');
    const corpus = this.#world.files.paths().filter((path) => path.startsWith('output/corpus/'));
    assert.equal(corpus.length, this.#nodes);
  }

  assertSanitizedOnce(): void {
    const inputs = this.entries.flatMap((entry) => entry.inputs);
    const seen = this.sanitized.map((text) => contentDigest(Buffer.from(text)));
    for (const { content, name } of inputs)
      assert.equal(seen.filter((each) => each === content).length, 1, name);
    assert.equal(this.entries.at(-1)?.totals.bugs, 1);
  }
}

/**
 * Returns an `onEntry` hook that passes the `nth` log entry to `strike`, and creates the others
 * normally.
 */
const at = (nth: number, strike: NonNullable<Plan['onEntry']>): NonNullable<Plan['onEntry']> => {
  let count = 0;
  return (link, self) => (++count === nth ? strike(link, self) : link());
};

const NEVER = new Promise<void>(() => {});

test('P-251: only one child is kept when several masters find the same coverage concurrently', async () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
    await simulate(
      { seed, clients: 3, faults: drawFitFaults(seed, { visibilityMsMax: 300 }) },
      async (world) => {
        const campaign = new Campaign(world, 31);
        const masters = [0, 1, 2].map((rank) =>
          campaign.start(rank, { options: { size: 3, rank } }),
        );
        await campaign.assertComplete(masters);
        const { campaign: figures } = outcomeOf(await (masters[0] as Started).exit).summary ?? {};
        assert.deepEqual([figures?.edges, figures?.kept], [31, 30]);
      },
    );
});

for (const moment of ['before', 'after'] as const)
  test(`P-252: no child is lost if a host loses power just ${moment} writing its coverage log entry`, async () => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
      await simulate({ seed, clients: 2 }, async (world) => {
        const campaign = new Campaign(world, 31);
        const onEntry = at(1 + (seed % 6), async (link, { master }) => {
          if (moment === 'after') await link();
          void world.sleep(0).then(() => world.crashClient(master.client));
          await NEVER;
        });
        const masters = [0, 1].map((rank) =>
          campaign.start(rank, { options: { size: 2, rank }, onEntry }),
        );
        const exits = await Promise.all(masters.map(({ exit }) => exit));
        const survivors = masters.filter((_, rank) => exits[rank]?.kind !== 'killed');
        assert.equal(survivors.length, 1);
        await campaign.assertComplete(survivors);
      });
  });

test('P-252: if a master stalls after writing a coverage log entry, another master finishes processing it', () =>
  simulate({ seed: 'late', clients: 2 }, async (world) => {
    const campaign = new Campaign(world, 31);
    let isLinked = false;
    const onEntry = at(1, async (link, { master }) => {
      await link();
      isLinked = true;
      master.pause(60_000);
      await master.ports.clock.sleep(1);
    });
    const masters = [0, 1].map((rank) =>
      campaign.start(rank, { options: { size: 2, rank }, ...(rank === 1 ? { onEntry } : {}) }),
    );
    await campaign.assertComplete(masters.slice(0, 1));
    assert.ok(isLinked);
    assert.equal(outcomeOf(await (masters[1] as Started).exit).error?.code, 'E_EVICTED');
  }));

test('P-252: the root master adds the generated inputs that another master kept but did not add before dying', async () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
    await simulate({ seed, clients: 2 }, async (world) => {
      // With this many nodes waiting, the master defers adding the children that belong to root's
      // shards.
      const campaign = new Campaign(world, 95, 400);
      const onEntry = at(5, async (_link, { master }) => {
        void world.sleep(0).then(() => master.kill());
        await NEVER;
      });
      const masters = [0, 1].map((rank) =>
        campaign.start(rank, { options: { size: 2, rank }, ...(rank === 1 ? { onEntry } : {}) }),
      );
      await campaign.assertComplete(masters.slice(0, 1));
      assert.equal((await masters[1]?.exit)?.kind, 'killed');
    });
});

test('P-252: after all masters are killed, the next run finishes processing their coverage log entries', () =>
  simulate({ seed: 'resume', clients: 2 }, async (world) => {
    const campaign = new Campaign(world, 31);
    const onEntry = at(4, async (link, { master }) => {
      await link();
      void world.sleep(0).then(() => master.kill());
      await NEVER;
    });
    const options = { size: 1 };
    assert.equal((await campaign.start(0, { options, onEntry }).exit).kind, 'killed');
    await campaign.assertComplete([campaign.start(1, { options })]);
  }));

for (const lacks of [
  'executor',
  'optimized executor',
  'coverage build',
  'sanitizer build',
] as const)
  test(`a host that cannot start the ${lacks} is reported and causes no input to fail`, async () => {
    // With long executions, the healthy master claims nothing for more than a minute.
    const long = lacks === 'executor' ? [[1, 5, 90_000] as const] : [];
    for (const [rank, nodes, durationMs] of [[0, 15, 40] as const, ...long])
      await simulate({ seed: lacks, clients: 2 }, async (world) => {
        const campaign = new Campaign(world, nodes, durationMs);
        const options = { size: 2, workers: 1, explore: SANITIZED, acceptExit: 'any' as const };
        const masters = [0, 1].map((each) =>
          campaign.start(each, {
            options: { ...options, rank: each, memberTtlMs: 300_000 },
            ...(each === rank && { lacks }),
          }),
        );
        await campaign.assertComplete(masters);
        if (nodes > OVERFLOWS) campaign.assertSanitizedOnce();
        const named = masters.map(({ events }) =>
          events.flatMap((event) => (event.kind === 'resting' ? [event.host] : [])),
        );
        assert.deepEqual(named[1 - rank], []);
        assert.deepEqual(new Set(named[rank]), new Set([`host-${rank}`]));
      });
  });

for (const moment of ['before', 'after'] as const)
  test(`the sanitizer build runs each kept input once, even if a master dies ${moment} writing a log entry`, async () => {
    for (const nth of [1, 2, 3])
      await simulate({ seed: nth, clients: 2 }, async (world) => {
        const campaign = new Campaign(world, 15);
        const onEntry = at(nth + 1, async (link, { master }) => {
          if (moment === 'after') await link();
          void world.sleep(0).then(() => master.kill());
          await NEVER;
        });
        const options = { size: 1, explore: SANITIZED };
        assert.equal((await campaign.start(0, { options, onEntry }).exit).kind, 'killed');
        await campaign.assertComplete([campaign.start(1, { options })]);
        campaign.assertSanitizedOnce();
        const { length } = campaign.sanitized;
        await campaign.assertComplete([campaign.start(0, { options })]);
        assert.equal(campaign.sanitized.length, length, 'a resumed campaign runs none again');
      });
  });

test('P-253: a new master reads only the last coverage log segment, and a lagging master catches up', () =>
  simulate({ seed: 'segments' }, async (world) => {
    const epoch = 'e'.repeat(64);
    const entries = 2 * SEGMENT_ENTRIES + 3;
    const exit = await world.createMaster({ client: 0 }).run(async (ports) => {
      let reads = 0;
      const directory = overriding(ports.directory, {
        readFresh: (path, maxBytes) => {
          reads += 1;
          return ports.directory.readFresh(path, maxBytes);
        },
      });
      const open = async (): Promise<CoverageLog> => {
        const log = new CoverageLog({ ...ports, directory }, epoch);
        await log.refresh();
        return log;
      };
      const [writer, follower] = [await open(), await open()];
      const entryFor = ({ map }: CoverageLog) => ({
        incarnation: ports.incarnation,
        at: 0,
        program: '',
        inputs: [],
        features: [8 * map.number],
        totals: map.totals,
      });
      while (writer.map.number < entries) assert.ok(await writer.append(entryFor(writer)));
      const joiner = await open();
      assert.equal(reads, 3);
      assert.equal(await follower.append({ ...entryFor(follower), at: 1 }), false);
      for (const { map } of [joiner, follower])
        assert.deepEqual([map.number, map.capture()], [entries, writer.map.capture()]);
      assert.equal((await readLastCoverageEntry(ports, epoch))?.number, entries);
    });
    if (exit.kind === 'threw') throw exit.error;
  }));

test('P-194: workers keep running while children wait for a valid lock proof, and no child is lost', () =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    const campaign = new Campaign(world, 400);
    const [root, silent] = [0, 1].map((rank) =>
      campaign.start(rank, { options: { size: 2, rank, renewIntervalMs: 100 } }),
    );
    assert.ok(root !== undefined && silent !== undefined);
    await world.until(() => campaign.executed.length > 20, 20_000, 'work has begun');
    silent.master.kill();
    const hasTimedOut = (): boolean =>
      root.events.some((event) => event.kind === 'renewed' && !event.verified);
    await world.until(hasTimedOut, 3_000, 'the renewal times out');
    await world.sleep(100);
    const kept = (): number => campaign.entries.flatMap(({ inputs }) => inputs).length;
    const [executed, keptBefore] = [campaign.executed.length, kept()];
    await world.sleep(400);
    assert.ok(campaign.executed.length >= executed + 10, `${campaign.executed.length - executed}`);
    assert.equal(kept(), keptBefore);
    await campaign.assertComplete([root]);
  }));

const LONG = { timeoutMs: 90_000, workers: 1 };
const SHORT_RUN = { ...LONG, size: 1, maxTime: { ms: 12_000, why: '--max-time' } };

const STOPS: Readonly<Record<string, (master: Started) => void>> = {
  'a stop': ({ now }) => now.abort(),
  'the departure of its master': ({ leave, now }) => {
    leave.abort();
    now.abort();
  },
  'the time limit': () => {},
};

for (const [name, stop] of Object.entries(STOPS))
  test(`an execution interrupted by ${name} keeps its children, and its item stays unfinished`, async () => {
    for (const size of [1, 2])
      await simulate({ seed: size, clients: size }, async (world) => {
        const campaign = new Campaign(world, 3, 80_000);
        campaign.measuringMs = 2_000;
        const options = { ...SHORT_RUN, size, renewIntervalMs: 1_000 };
        const masters = Array.from({ length: size }, (_, rank) =>
          campaign.start(rank, { options: { ...options, rank } }),
        );
        await world.until(() => campaign.executed.length > 0, 5_000, 'the execution');
        for (const master of masters) stop(master);
        for (const { exit } of masters) assert.equal(outcomeOf(await exit).exitCode, 75);
        assert.equal(campaign.entries.at(-1)?.totals.kept, 2);
        const { summary } = outcomeOf(await (masters[0] as Started).exit);
        assert.deepEqual([summary?.items, summary?.done, summary?.failed], [3, 0, 0]);
      });
  });

for (const { name, measuringMs, done } of [
  { name: 'is eventually done', measuringMs: 100, done: [0, 0, 1] },
  {
    name: 'stays unfinished if measuring its children takes too long',
    measuringMs: 60_000,
    done: [0, 0, 0],
  },
])
  test(`P-169: an input that outlasts every run's time limit is never marked failed, and ${name}`, () =>
    simulate({ seed: 1 }, async (world) => {
      const campaign = new Campaign(world, 1, 80_000);
      campaign.measuringMs = measuringMs;
      for (const count of done) {
        const beganMs = world.now;
        const { summary } = outcomeOf(await campaign.start(0, { options: SHORT_RUN }).exit);
        assert.deepEqual([summary?.done, summary?.failed], [count, 0]);
        assert.ok(world.now - beganMs <= SHORT_RUN.maxTime.ms, 'the run ends in time');
      }
    }));

test('a stop waits only seconds for children that are slow to measure', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 3, 80_000);
    campaign.measuringMs = 60_000;
    const { now, exit } = campaign.start(0, { options: { ...LONG, size: 1 } });
    await world.until(() => campaign.executed.length > 0, 5_000, 'the execution');
    const stoppedMs = world.now;
    now.abort();
    assert.equal(outcomeOf(await exit).summary?.done, 0);
    assert.ok(world.now - stoppedMs < 6_000);
  }));

test('the --plateau message reports new edges found by executions that were still running', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 31, 5_000);
    const options = { size: 1, explore: { ...EXPLORE, plateauMs: 1_000 } };
    const { exitCode, error } = outcomeOf(await campaign.start(0, { options }).exit);
    assert.equal(exitCode, 75);
    assert.match(error?.message ?? '', /--plateau.* 4 new edges/);
  }));

const RUNGS = 10;
const DULL = -1;

for (const { size, most } of [
  { size: 1, most: 25 },
  { size: 4, most: 78 },
])
  test(`with ${size} masters, a child that reaches a new edge runs before the waiting items`, () =>
    simulate({ seed: 1, clients: size }, async (world) => {
      // The nodes form a ladder: each rung leads to the next, and to dead-end children that have
      // the lowest priority.
      const campaign = new Campaign(world, RUNGS, 200);
      campaign.childrenOf = (node) =>
        node === DULL ? [] : [node + 1, ...Array<number>(12).fill(DULL)];
      const options = { size, workers: 1, explore: { ...EXPLORE, keep: 'all' as const } };
      const masters = Array.from({ length: size }, (_, rank) =>
        campaign.start(rank, { options: { ...options, rank } }),
      );
      await world.until(() => campaign.executed.includes(RUNGS), 60_000, 'the last rung');
      // Allow some extra executions, because a simulated worker takes its next item while the
      // children of the previous one are being evaluated.
      const { length } = campaign.executed;
      assert.ok(length <= most, `${length} executions`);
      for (const { drain } of masters) drain.abort();
      await Promise.all(masters.map(({ exit }) => exit));
    }));
