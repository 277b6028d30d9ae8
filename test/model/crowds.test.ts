/**
 * Tests the behaviour specific to views of more than 16 masters, which avoids having every master
 * read what all the others write.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SHARDS_MAX } from '../../src/base/records/limits.ts';
import type { LockDescriptor } from '../../src/base/ports/locks.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { isLong } from '../support/long.ts';
import { byKind, type Kinds } from './counting.ts';
import { Crowd, DEFAULTS, SERVER, eventsOf } from './crowd.ts';

const SIZE = 20;
const LAST = SIZE - 1;

const inWorld = (body: (world: SimulatedWorld) => Promise<void>): Promise<void> =>
  simulate({ seed: 20, clients: 52, faults: SERVER }, body);

/** Counts the calls of one client. */
const watching =
  (watched: number, kinds: Kinds) =>
  (ports: MasterPorts, client: number): MasterPorts =>
    client === watched ? { ...ports, ...byKind(ports, kinds, () => true) } : ports;

/** Hides the input named `hidden` from a master's listing. */
const blindTo = (ports: MasterPorts, hidden: string): MasterPorts => ({
  ...ports,
  corpus: (epoch) => {
    const corpus = ports.corpus(epoch);
    const scan = corpus.scan.bind(corpus);
    corpus.scan = async function* (share) {
      const listed = (name: string): void => {
        if (name !== hidden) share.listed?.(name);
      };
      for await (const entry of scan({ ...share, listed }))
        if (entry.kind !== 'input' || entry.input.name !== hidden) yield entry;
    };
    return corpus;
  },
});

test("P-155: a master whose inputs match root's does not read every ledger shard", () =>
  inWorld(async (world) => {
    const ofFounder: Kinds = new Map();
    const ofJoiner: Kinds = new Map();
    const crowd = new Crowd(world, {
      items: 200,
      itemMs: 600_000,
      around: (ports, client) =>
        (client < SIZE ? watching(LAST, ofFounder) : watching(SIZE, ofJoiner))(ports, client),
    });
    const assertImported = (client: number, kinds: Kinds, added: number): void => {
      assert.deepEqual(eventsOf(crowd.masters[client], 'imported'), [
        { kind: 'imported', found: 200, added },
      ]);
      const read = kinds.get('ledger readFresh') ?? 0;
      assert.ok(read < SHARDS_MAX, `client ${client} read ${read} transactions`);
    };
    await crowd.reported(crowd.found(SIZE), 'imported');
    assertImported(LAST, ofFounder, 200);
    await crowd.reported(crowd.join(1), 'imported');
    assertImported(SIZE, ofJoiner, 0);
  }));

test('P-155: in a large run, an input that only the last master can see becomes an item', () =>
  inWorld(async (world) => {
    const crowd = new Crowd(world, {
      items: 10,
      itemMs: 100,
      around: (ports, client) => (client === LAST ? ports : blindTo(ports, '7')),
    });
    crowd.found(SIZE);
    await crowd.ended();
  }));

test('P-184: a master that joins a large run adds its inputs if they have the same names but different content', () =>
  inWorld(async (world) => {
    const elsewhere = (ports: MasterPorts): MasterPorts => ({
      ...ports,
      corpus: (epoch) => Object.assign(ports.corpus(epoch), { sources: () => 'elsewhere' }),
    });
    const crowd = new Crowd(world, {
      items: 1,
      itemMs: 15_000,
      around: (ports, client) => (client === SIZE ? elsewhere(ports) : ports),
    });
    crowd.found(SIZE);
    await world.until(() => crowd.starts.length === 1, 60_000, 'the command');
    world.files.put('input/0', Buffer.from('another content'));
    crowd.join(1);
    await crowd.ended(2);
  }));

test('P-186: losing root and the next five masters does not make every survivor read all registers', () =>
  inWorld(async (world) => {
    const kinds: Kinds = new Map();
    const crowd = new Crowd(world, { items: 40, itemMs: 5_000, around: watching(LAST, kinds) });
    const founders = crowd.found(SIZE);
    await crowd.reported(founders, 'imported');
    for (const { master } of founders.slice(0, 6)) master.kill();
    const lostMs = world.now;
    kinds.clear();
    await crowd.reported(founders.slice(6), 'view');
    assert.ok(world.now - lostMs < 2 * DEFAULTS.memberTtlMs, `${world.now - lostMs} ms`);
    const read = kinds.get('register readFresh') ?? 0;
    assert.ok(read < 300, `${read} registers were read`);
    await crowd.ended();
    assert.deepEqual(
      eventsOf(founders[LAST], 'view').map(({ evicted }) => evicted.length),
      [6],
    );
  }));

test('P-175: commands keep starting while the lock is being proved for the next view', () =>
  inWorld(async (world) => {
    const crowd = new Crowd(world, { items: 200, itemMs: 100 });
    const founders = crowd.found(2);
    await crowd.reported(founders, 'imported');
    const joiners = crowd.join(6);
    await crowd.reported(founders, 'view');
    const before = crowd.starts.length;
    await crowd.reported(joiners, 'qualified');
    assert.ok(crowd.starts.length - before >= 4, `${crowd.starts.length - before} commands`);
    await crowd.ended();
    assert.equal(crowd.starts.length, 200);
  }));

/** Reports the number of outstanding calls on the proof's lock files whenever one starts. */
const watchingLocks = (ports: MasterPorts, report: (count: number) => void): MasterPorts => {
  let count = 0;
  const counted = <T>(call: Promise<T>): Promise<T> => {
    report((count += 1));
    return call.finally(() => (count -= 1));
  };
  const anchor = ports.locks.anchor.bind(ports.locks);
  ports.locks.anchor = async (...about) => {
    const root = await anchor(...about);
    const openLock = async (name: string): Promise<LockDescriptor> => {
      const lock = await counted(root.openLock(name));
      return {
        identity: lock.identity,
        read: () => counted(lock.read()),
        tryExclusive: () => counted(lock.tryExclusive()),
        close: () => counted(lock.close()),
      };
    };
    return { ...root, openLock };
  };
  return ports;
};

test('P-175: a proof queues at most four lock calls at a time so that it does not starve the ledger', () =>
  inWorld(async (world) => {
    const counts: number[] = [];
    const around = (ports: MasterPorts, client: number): MasterPorts =>
      client === 0 ? watchingLocks(ports, (count) => counts.push(count)) : ports;
    const crowd = new Crowd(world, { items: 1, itemMs: 100, around });
    crowd.found(12);
    await crowd.ended();
    assert.ok(counts.length >= 4 * 12, `${counts.length} calls`);
    assert.equal(Math.max(...counts), 4);
  }));

/** Makes a master's first lock proof stall for `stallMs`. */
const stallingProof = (ports: MasterPorts, stallMs: number): MasterPorts => {
  const anchor = ports.locks.anchor.bind(ports.locks);
  let stall: Promise<void> | undefined;
  ports.locks.anchor = async (...about) => {
    await (stall ??= ports.clock.sleep(stallMs));
    return anchor(...about);
  };
  return ports;
};

test("P-192: in a large run, dropping a master waits for a joiner's slow lock proof, but not for a hung one", () =>
  inWorld(async (world) => {
    const crowd = new Crowd(world, {
      items: 1,
      itemMs: 600_000,
      options: { shards: 4 },
      around: (ports, client) =>
        client < SIZE ? ports : stallingProof(ports, client === SIZE ? 10_000 : 600_000),
    });
    const founders = crowd.found(SIZE);
    await crowd.reported(founders, 'imported');
    founders[LAST]?.master.kill();
    const lostMs = world.now + DEFAULTS.memberTtlMs;
    await world.sleep(DEFAULTS.memberTtlMs - 6_000);
    crowd.join(2);
    await crowd.reported(founders.slice(0, 1), 'view');
    const [view] = eventsOf(founders[0], 'view');
    assert.deepEqual([view?.evicted.length, view?.joined.length], [1, 1]);
    assert.ok(world.now - lostMs < DEFAULTS.memberTtlMs / 2, `${world.now - lostMs} ms`);
  }));

const ARRIVALS = isLong ? 50 : 15;

test(`P-192: ${ARRIVALS} masters that join one after another cause only a few view changes`, (context) =>
  inWorld(async (world) => {
    const crowd = new Crowd(world, { items: isLong ? 1_000 : 150, itemMs: 3_000 });
    for (let count = 0; count < ARRIVALS; count += 1) {
      crowd.join(1);
      await world.sleep(1_200);
    }
    await crowd.ended();
    const sizes = eventsOf(crowd.masters[0], 'view').map(({ size }) => size);
    context.diagnostic(
      `views of ${sizes.join(', ')} masters; ended after ${Math.round(world.now / 1000)} s`,
    );
    assert.ok(sizes.length <= 6 && sizes.at(-1) === ARRIVALS, sizes.join());
  }));
