/**
 * Tests renewals among several masters on one fake disk, from root's request to each master's
 * counters. Each round of the proof is called a generation.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exchangeToken, lockIdentity } from '../../../src/coordinator/proof/rules/digest.ts';
import { FlockstepError } from '../../../src/base/errors/errors.ts';
import { silentLog } from '../../../src/base/ports/log.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { NonceFiles } from '../../../src/coordinator/proof/nonce-files.ts';
import { Renewal, type RenewalContext } from '../../../src/coordinator/proof/renewal.ts';
import { renewalTiming } from '../../../src/coordinator/proof/rules/renewal.ts';
import type { ProofResult } from '../../../src/coordinator/proof/rules/result.ts';
import type { ViewMembership } from '../../../src/coordinator/members/membership.ts';
import { golden } from '../../support/golden.ts';
import {
  Bus,
  Client,
  Disk,
  EPOCH,
  observationFor,
  rootObserver,
  runGeneration,
  testRandom,
  VirtualClock,
} from '../support/proof-world.ts';

const VIEW = '01'.repeat(32);
const OPTIONS = { renewJitter: 0, clusterTimeoutMs: 30_000, memberTtlMs: 6_000 };
const INTERVAL_MS = 5_000;
/** The renewal timeout (T), which is a third of the member TTL. */
const TIMEOUT_MS = 2_000;

interface Reported {
  readonly results: ProofResult[];
  readonly fatal: string[];
  readonly unheard: string[];
}

/**
 * A set of masters that have completed their first proof. A test's changes to this object take
 * effect in the next generation.
 */
class World {
  readonly disk = new Disk();
  readonly clock = new VirtualClock();
  readonly clients: string[];
  readonly faults: { lockAlwaysAcquired?: boolean }[];
  readonly masters: Renewal[] = [];
  readonly reported: Reported[] = [];
  /** The renewal request that root has published. */
  request: object | null = null;
  heartbeat: RenewalContext['heartbeat'] = async () => {};
  private readonly buses = new Map<bigint, Bus>();

  constructor(clients: readonly string[]) {
    this.clients = [...clients];
    this.faults = clients.map(() => ({}));
  }

  static async of(
    clients: readonly string[],
    changes: Partial<RenewalContext> = {},
  ): Promise<World> {
    const world = new World(clients);
    const { disk, clock } = world;
    const { results } = await runGeneration({ disk, clock, masters: clients });
    for (const [rank, first] of results.entries()) world.add(rank, first, changes);
    return world;
  }

  private add(rank: number, first: ProofResult, changes: Partial<RenewalContext>): void {
    const { disk, clock, clients } = this;
    const { locks, directory } = new Client(disk, this.faults[rank]);
    const members = clients.map((_, each) => ({ rank: each }));
    const ports = {
      clock,
      locks,
      directory,
      random: testRandom,
      log: silentLog,
      roots: [rootObserver('state root', locks, layout.state(EPOCH))],
      identity: { observe: () => observationFor(disk, this.clients[rank] ?? '').identity },
    };
    const membership = {
      rank,
      ports,
      options: { ...OPTIONS, renewIntervalMs: INTERVAL_MS },
      view: { epoch: EPOCH, view: 1, digest: VIEW, members },
      observation: observationFor(disk, clients[rank] ?? ''),
      own: {
        update: ({ renewal }: { renewal: object }) => (this.request = renewal),
        flush: () => undefined,
      },
      peers: { frame: () => ({ renewal: this.request }) },
    } as unknown as ViewMembership;
    const reported: Reported = { results: [], fatal: [], unheard: [] };
    this.reported.push(reported);
    const context: RenewalContext = {
      membership,
      timing: renewalTiming({ ...OPTIONS, renewIntervalMs: INTERVAL_MS }, 0),
      isReliedOn: true,
      exchange: (generation, deadlineMs) =>
        this.busOf(generation, deadlineMs).exchangeOf(
          rank,
          exchangeToken(lockIdentity(EPOCH), generation),
        ),
      nonceFiles: new NonceFiles({ directory, random: testRandom }, EPOCH),
      proved: { root: disk.rootIdentity, locks: new Map() },
      heartbeat: () => this.heartbeat(),
      record: async (result) => void reported.results.push(result),
      fatal: (error) => reported.fatal.push((error as Error).message),
      onTimeout: null,
      changed: () => undefined,
      ...changes,
    };
    this.masters.push(new Renewal(context, first));
  }

  private busOf(generation: bigint, deadlineMs: number): Bus {
    const ranks = this.clients.map((_, rank) => rank);
    const bus = this.buses.get(generation) ?? new Bus(ranks, this.clock, deadlineMs);
    this.buses.set(generation, bus);
    return bus;
  }

  /**
   * Advances the clock, lets each master poll once, starting with root, and waits for any renewal
   * to finish.
   */
  async turn(afterMs = INTERVAL_MS, masters: readonly Renewal[] = this.masters): Promise<void> {
    await this.clock.drive(this.clock.sleep(afterMs));
    for (const master of masters) master.poll(true);
    await this.clock.drive(Promise.all(masters.map((master) => master.settled())));
  }

  /**
   * Returns the generation and the numbers of successes and failures, asserting that all masters
   * agree.
   */
  counts(masters: readonly Renewal[] = this.masters): (string | number)[] {
    const all = masters.map((master) => {
      const { generation, successes, failures } = master.metrics(null);
      return [generation, successes, failures];
    });
    for (const each of all) assert.deepEqual(each, all[0]);
    return all[0] ?? [];
  }
}

test('fifty renewals leak no files or file descriptors', async () => {
  const world = await World.of(['a', 'b']);
  await world.turn();
  const files = world.disk.files.size;
  for (let generation = 2; generation <= 50; generation++) {
    await world.turn();
    assert.deepEqual(world.counts(), [String(generation), generation, 0]);
    assert.deepEqual([world.disk.files.size, world.disk.openDescriptors], [files, 0]);
  }
  // No renewal is due yet, and the request that was already handled is ignored.
  await world.turn(INTERVAL_MS - 1);
  assert.deepEqual(world.counts(), ['50', 50, 0]);
  assert.deepEqual(
    world.masters.map(({ quarantined }) => quarantined),
    [0, 0],
  );
});

test('P-97: a lock that stops excluding fails the next renewal on every master', async (t) => {
  const world = await World.of(['a', 'b', 'b']);
  await world.turn();
  for (const faults of world.faults) faults.lockAlwaysAcquired = true;
  await world.turn();
  assert.deepEqual(world.counts(), ['2', 1, 1]);
  for (const { fatal, results } of world.reported) {
    golden(t, fatal.join());
    assert.deepEqual(
      results.map(({ verified }) => verified),
      [true, false],
    );
  }
  for (const master of world.masters) assert.equal(master.isProofValid(), false);
  // After a failure, no new generation starts, even on request.
  world.masters[0]?.ask(9n);
  await world.turn();
  assert.deepEqual(world.counts(), ['2', 1, 1]);
});

test('P-95: a change in the set of clients fails the renewal on every master', async (t) => {
  for (const clients of [
    ['a', 'b', 'c'],
    ['a', 'a', 'a'],
  ] as const) {
    const world = await World.of(['a', 'b', 'b']);
    world.clients.splice(0, 3, ...clients);
    await world.turn();
    assert.deepEqual(world.counts(), ['1', 0, 1]);
    for (const { fatal, results } of world.reported) {
      golden(t, fatal.join());
      assert.deepEqual([results[0]?.clean, results[0]?.transcript], [false, '']);
      assert.ok(fatal.join().endsWith(results[0]?.error || 'no error'));
    }
  }
});

test('P-92: invalid renewal requests are counted once and otherwise ignored', async () => {
  const world = await World.of(['a', 'b']);
  const [root, peer] = world.masters;
  assert.ok(root && peer);
  await world.turn();
  const right = world.request;
  for (const request of [{ ...right, view: 'cd'.repeat(32) }, { ...right, generation: '7' }, {}]) {
    world.request = request;
    await world.turn(1, [peer, peer]);
  }
  assert.equal(peer.quarantined, 3);
  world.request = right;
  await world.turn(1, [peer]);
  assert.equal(peer.quarantined, 3);
  await world.turn();
  assert.deepEqual(world.counts(), ['2', 2, 0]);
});

test("P-93: one master's failed or hung heartbeat fails the renewal on all masters", async (t) => {
  for (const heartbeat of [
    () => Promise.reject(new Error('disk gone')),
    () => new Promise<void>(() => undefined),
  ] as const) {
    const world = await World.of(['a', 'b']);
    world.heartbeat = () => {
      world.heartbeat = async () => {};
      return heartbeat();
    };
    await world.turn();
    assert.deepEqual(world.counts(), ['1', 0, 1]);
    golden(t, world.reported[0]?.fatal.join());
  }
  const world = await World.of(['a', 'b']);
  const stopped = new FlockstepError('E_INTERRUPTED', 'asked to stop');
  world.heartbeat = () => Promise.reject(stopped);
  await world.turn();
  assert.deepEqual(world.reported[0]?.fatal, ['asked to stop']);
});

test('P-99: a renewal timeout counts as one failure if the view cannot change', async (t) => {
  const world = await World.of(['a', 'b']);
  const peers = world.masters.slice(1);
  await world.turn(INTERVAL_MS + TIMEOUT_MS, peers);
  assert.deepEqual(world.counts(peers), ['0', 0, 0]);
  for (let turn = 0; turn < 2; turn++) await world.turn(1, peers);
  assert.deepEqual(world.counts(peers), ['1', 0, 1]);
  assert.equal(world.reported[1]?.fatal.length, 1);
  golden(t, world.reported[1]?.fatal[0]);

  const root = world.masters.slice(0, 1);
  await world.turn(0, root);
  assert.deepEqual(world.counts(), ['1', 0, 1]);
  golden(t, world.reported[0]?.fatal.join());
});

test('a renewal timeout is not fatal if membership can change, unless the state directory was replaced', async (t) => {
  for (const isExchanged of [false, true]) {
    const unheard: string[] = [];
    const world = await World.of(['a', 'b'], { onTimeout: ({ message }) => unheard.push(message) });
    if (isExchanged) world.disk.rootIdentity = world.disk.newIdentity();
    await world.turn(INTERVAL_MS + TIMEOUT_MS + 1, world.masters.slice(1));
    assert.deepEqual(
      [unheard.length, world.reported[1]?.fatal.length],
      isExchanged ? [0, 1] : [1, 0],
    );
    golden(t, [...unheard, ...(world.reported[1]?.fatal ?? [])].join());
    assert.equal(world.masters[1]?.failedGeneration, isExchanged ? '1' : '0');
  }
});

test('P-99: a failing master records the same failed generation as its peers', async () => {
  const world = await World.of(['a', 'b']);
  const [root, peer] = world.masters;
  await world.turn();
  peer?.concede(new FlockstepError('E_STORE', 'disk gone'));
  assert.equal(peer?.failedGeneration, '0');
  await world.turn(INTERVAL_MS, world.masters.slice(0, 1));
  assert.equal(root?.failedGeneration, '2');
  peer?.concede(new FlockstepError('E_STORE', 'disk gone'));
  assert.deepEqual(world.counts(), ['2', 1, 1]);

  const other = await World.of(['a', 'b']);
  const details = { failedGeneration: '1' };
  for (const master of other.masters)
    master.concede(new FlockstepError('E_CONTROL', 'the others failed', { details }));
  assert.deepEqual(other.counts(), ['1', 0, 1]);
});
