/**
 * Tests simulated explorations that start with many seeds. A seed's content is its name, which
 * determines the behaviour of the coverage build: `new-N` reaches edge N, `crash` crashes, and the
 * others reach edge 0. The executor writes no children.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { ChildrenPort, MeasuredFile } from '../../src/base/ports/children.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { contentDigest } from '../../src/base/records/content.ts';
import type { CoverageEntry } from '../../src/base/ports/exploration.ts';
import { parseFeatures } from '../../src/runner/findings/features.ts';
import type { CoverageBuild, ExploreOptions } from '../../src/runner/findings/options.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { overriding } from '../support/overriding.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

const BUILD: CoverageBuild = { argv: ['target'], digest: 'b'.repeat(64), hangMs: 1_000 };
const EXPLORE: ExploreOptions = {
  engine: 'command',
  coverage: BUILD,
  keep: 'new',
  reserve: 0,
  readsStdin: false,
  prunes: false,
  plateauMs: null,
  stopsOnFinding: false,
};
const NEW = ['new-1', 'new-2', 'new-3'];
/** This seed is the longest, so it is measured last. */
const CRASH = 'crash-with-a-long-name';

const fileOf = (name: string, isInput = false): MeasuredFile => ({
  name,
  path: name,
  content: contentDigest(Buffer.from(name)),
  bytes: name.length,
  isInput,
  ...parseFeatures(`0\n${/^new-(\d+)/.exec(name)?.[1] ?? ''}\n${name === CRASH ? '!crash' : ''}`),
});

class Campaign {
  /**
   * The number of seeds that the coverage log (the shared record of kept inputs) exports to
   * fuzzers.
   */
  exported = 0;
  readonly executed: { name: string; atMs: number; crashes: number }[] = [];
  /** The seeds of all completed measurement batches. */
  readonly measured: string[] = [];
  readonly seeds: readonly string[];
  /** The time that the coverage build takes for one seed on this client. */
  measureMs = (_client: number): number => 5;
  executionMs = 5;
  /** The extra time that creating the given shared file takes. */
  writeMs = (_path: string): number => 0;
  readonly #world: SimulatedWorld;

  constructor(world: SimulatedWorld, redundant: number) {
    this.#world = world;
    const dull = Array.from({ length: redundant }, (_, index) => `dull-${1000 + index}`);
    this.seeds = [...dull, ...NEW, CRASH];
    for (const name of this.seeds) world.files.put(`input/${name}`, Buffer.from(name));
  }

  count(folder: string): number {
    return this.#world.files.paths().filter((path) => path.startsWith(`output/${folder}/`)).length;
  }

  start(size: number, options: Partial<MasterOptions> = {}): Started[] {
    return Array.from({ length: size }, (_, rank) => {
      const started: Started = startMaster(this.#world, {
        client: rank,
        workers: options.workers ?? 1,
        options: { explore: EXPLORE, feedback: false, workers: 1, size, rank, ...options },
        command: (input) => {
          const [name, atMs] = [Buffer.from(input).toString(), started.master.ports.clock.now()];
          this.executed.push({ name, atMs, crashes: this.count('crashes') });
          return { durationMs: this.executionMs };
        },
        around: (ports) => this.#portsOf(ports, rank),
      });
      return started;
    });
  }

  #portsOf(ports: MasterPorts, client: number): MasterPorts {
    const stop = new AbortController();
    const children: ChildrenPort = {
      outOf: (batch) => batch,
      equip: (_batch, _worker, assignment) => assignment,
      collect: async (_batch, input) => ({
        files: input ? [fileOf(input.name, true)] : [],
        skipped: 0,
      }),
      measure: async (_batch, files) => {
        await ports.clock.sleep(files.length * this.measureMs(client), stop.signal);
        if (stop.signal.aborted) return { failed: 'it was stopped' };
        this.measured.push(...files.map(({ name }) => name));
        return { files: files.map(({ name }) => fileOf(name)), skipped: 0 };
      },
      remove: async () => {},
      abort: () => stop.abort(),
      close: async () => {},
    };
    const corpus: MasterPorts['corpus'] = (epoch) => {
      const real = ports.corpus(epoch);
      return overriding(real, {
        keep: (file) => real.keep('path' in file ? { bytes: Buffer.from(file.path) } : file),
      });
    };
    const directory = overriding(ports.directory, {
      createOnce: async (path, bytes, options) => {
        if (this.writeMs(path) > 0) await ports.clock.sleep(this.writeMs(path));
        const made = await ports.directory.createOnce(path, bytes, options);
        if (!/\/coverage\/.*\.json$/.test(path) || made.outcome !== 'created') return made;
        const { inputs } = JSON.parse(Buffer.from(bytes).toString()) as CoverageEntry;
        this.exported += inputs.filter((each) => !each.finding && !each.isRedundant).length;
        return made;
      },
    });
    return { ...ports, directory, corpus, children: () => children };
  }

  async assertComplete(survivors: readonly Started[]): Promise<void> {
    for (const { exit } of survivors) {
      const { exitCode, error, summary } = outcomeOf(await exit);
      assert.equal(exitCode, 0, error?.message);
      assert.deepEqual([summary?.done, summary?.campaign?.crashes], [this.seeds.length, 1]);
    }
    assert.deepEqual(new Set(this.executed.map(({ name }) => name)), new Set(this.seeds));
    // Allow one redundant seed, which a master may keep before another master has measured a seed
    // with new coverage.
    assert.ok([0, 1].includes(this.exported - NEW.length), 'fuzzers get redundant seeds');
  }
}

test('seeds with new coverage run first, and a crashing seed is reported before any execution', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 40);
    await campaign.assertComplete(campaign.start(1));
    const names = campaign.executed.map(({ name }) => name);
    assert.deepEqual([names.slice(0, 3).toSorted(), names.at(-1)], [NEW, CRASH]);
    assert.equal(campaign.executed[0]?.crashes, 1);
    assert.deepEqual(campaign.measured.toSorted(), campaign.seeds.toSorted());
  }));

for (const slow of [0, 1, 2])
  test(`no worker starts while master ${slow} of three is still measuring seed coverage`, () =>
    simulate({ seed: slow, clients: 3 }, async (world) => {
      const campaign = new Campaign(world, 30);
      campaign.measureMs = (client) => (client === slow ? 200 : 1);
      const masters = campaign.start(3);
      await world.until(() => campaign.executed.length > 0, 9_000, 'the first execution');
      assert.deepEqual(campaign.measured.toSorted(), campaign.seeds.toSorted());
      await campaign.assertComplete(masters);
    }));

for (const victim of [0, 1])
  test(`P-256: the survivor measures the seeds of master ${victim}, which is killed midway`, () =>
    simulate({ seed: victim, clients: 2 }, async (world) => {
      const campaign = new Campaign(world, 100);
      campaign.measureMs = () => 30;
      const masters = campaign.start(2);
      await world.until(() => campaign.measured.length >= 32, 9_000, 'the first batches');
      masters[victim]?.master.kill();
      await world.until(() => campaign.executed.length > 0, 60_000, 'the first execution');
      assert.deepEqual(new Set(campaign.measured), new Set(campaign.seeds));
      await campaign.assertComplete(masters.filter((_, rank) => rank !== victim));
    }));

test('a stop interrupts seed measurement immediately, and the next run measures only the remaining seeds', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 60);
    campaign.measureMs = () => (campaign.measured.length === 0 ? 5 : 1_000_000);
    const [first] = campaign.start(1) as [Started];
    await world.until(() => campaign.measured.length > 0, 9_000, 'the first batch');
    await world.sleep(1_000);
    let hasEnded = false;
    void first.exit.then(() => (hasEnded = true));
    first.drain.abort();
    await world.until(() => hasEnded, 2_000, 'the master ends');
    campaign.measureMs = () => 5;
    await campaign.assertComplete(campaign.start(1));
    assert.deepEqual(campaign.measured.toSorted(), campaign.seeds.toSorted());
  }));

for (const size of [1, 2])
  test(`a crashing seed is reported before any execution, however slow the target is (masters: ${size})`, () =>
    simulate({ seed: size, clients: size }, async (world) => {
      const campaign = new Campaign(world, 16 * size);
      campaign.measureMs = () => 4_500;
      const masters = campaign.start(size);
      await campaign.assertComplete(masters);
      assert.equal(campaign.executed[0]?.crashes, 1);
      assert.ok((campaign.executed[0]?.atMs ?? 0) > 60_000);
    }));

test('the first seeds are exported to fuzzers early, and slow seed measurement uses all workers', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 156);
    campaign.measureMs = () => 1_000;
    const masters = campaign.start(1, { workers: 5 });
    await world.until(() => campaign.exported > 0, 30_000, 'the first seeds');
    await world.until(() => campaign.executed.length > 0, 40_000, 'the first execution');
    assert.deepEqual(campaign.measured.toSorted(), campaign.seeds.toSorted());
    await campaign.assertComplete(masters);
  }));

test('after a rebuild, no progress is shown before the corpus is measured again', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 2);
    await campaign.assertComplete(campaign.start(1));
    campaign.measureMs = () => 1_000;
    const coverage = { ...BUILD, digest: 'c'.repeat(64) };
    const [root] = campaign.start(1, { explore: { ...EXPLORE, coverage } }) as [Started];
    await root.exit;
    const edges = root.events.flatMap((event) =>
      event.kind === 'progress' && event.isOpening !== true ? [event.campaign?.edges] : [],
    );
    assert.deepEqual(new Set(edges), new Set([1 + NEW.length]));
  }));

test('--plateau does not stop a run while seeds are still being measured', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 100);
    campaign.measureMs = () => 200;
    campaign.executionMs = 5_000;
    const [root] = campaign.start(1, { explore: { ...EXPLORE, plateauMs: 1_000 } }) as [Started];
    assert.equal(outcomeOf(await root.exit).summary?.campaign?.crashes, 1);
  }));

test('--stop-on-finding stops at a crashing seed before any execution', () =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    const campaign = new Campaign(world, 40);
    const explore = { ...EXPLORE, stopsOnFinding: true };
    for (const { exit } of campaign.start(2, { explore }))
      assert.equal(outcomeOf(await exit).error?.code, 'E_FINDING');
    assert.deepEqual([campaign.executed, campaign.count('crashes')], [[], 1]);
    await campaign.assertComplete(campaign.start(2, { explore }));
  }));

test('seeds are measured smallest first, even if writes to one shard are slow', () =>
  simulate({ seed: 1 }, async (world) => {
    const campaign = new Campaign(world, 60);
    campaign.writeMs = (path) => (path.includes('/ledger/1/') ? 500 : 0);
    await campaign.assertComplete(campaign.start(1));
    const bySize = campaign.measured.toSorted((a, b) => a.length - b.length);
    assert.deepEqual(campaign.measured, bySize);
  }));
