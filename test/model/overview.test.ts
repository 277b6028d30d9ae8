/**
 * Tests the overview, the summary of a job that root publishes, as read by a process that is not a
 * master.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { latestView } from '../../src/coordinator/members/stored-view.ts';
import { readOverview } from '../../src/runner/master/overview.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { startMasters, startMaster } from './cluster.ts';
import { putInputs } from '../support/simulated.ts';

const MASTERS = 3;
const ITEMS = 80;
const TTL_MS = 30_000;

test("root's job overview contains totals, rate and heartbeats, and is removed when its view ends", () =>
  simulate({ seed: 3, clients: MASTERS + 1 }, async (world) => {
    putInputs(world, ITEMS);
    const masters = startMasters(world, MASTERS, {
      workers: 1,
      command: () => ({ durationMs: 2_000, stdout: 'output' }),
      options: { feedback: false, memberTtlMs: TTL_MS, renewIntervalMs: 0 },
    });
    const { directory, clock } = world.createMaster({ client: MASTERS, name: 'observer' }).ports;
    const look = async () => {
      const view = await latestView({ directory, clock });
      assert.ok(view !== null);
      return { view: view.view, overview: readOverview(directory, view)?.overview ?? null };
    };
    await world.sleep(15_000);
    masters[2]?.master.kill();
    await world.sleep(10_000);
    const { overview } = await look();
    assert.ok(overview !== null);
    const { totals, recent, members } = overview;
    assert.equal(totals.items, ITEMS);
    assert.ok(totals.done + totals.committing >= 10 && recent.ended >= 5 && recent.ms > 0);
    assert.deepEqual(
      members.map(({ silentMs }) => silentMs > 2 * overview.beatMs),
      [false, false, true],
    );
    await world.until(
      () => masters[0]?.events.some(({ kind }) => kind === 'view') === true,
      60_000,
      'view 2',
    );
    await world.sleep(6_000);
    const next = await look();
    assert.deepEqual([next.view, next.overview?.members.length], [2, 2]);
    await Promise.all(masters.slice(0, 2).map(({ exit }) => exit));
    const left = world.files.paths().filter((path) => path.includes('/overview.'));
    assert.deepEqual(left, []);
  }));

test('root promptly updates the job overview when it lengthens its heartbeat interval', () =>
  simulate({ seed: 4 }, async (world) => {
    const quickUntilMs = 8_000;
    world.files.put('input/only', Buffer.from('the only item'));
    const { exit } = startMaster(world, {
      client: 0,
      workers: 1,
      command: () => ({ durationMs: 20_000 }),
      options: { size: 1, memberTtlMs: TTL_MS, timeoutMs: 60_000, feedback: false },
      around: (ports) => ({ ...ports, readsQuickly: () => world.now < quickUntilMs }),
    });
    const { directory, clock } = world.createMaster({ client: 0, name: 'observer' }).ports;
    const reportedMs = async (): Promise<number> => {
      const view = await latestView({ directory, clock });
      return view === null ? 0 : (readOverview(directory, view)?.overview.beatMs ?? 0);
    };
    await world.sleep(quickUntilMs - 100);
    assert.equal(await reportedMs(), 250);
    // Long enough for root's main loop to run at least once.
    await world.sleep(1_700);
    assert.equal(await reportedMs(), TTL_MS / 8);
    await exit;
  }));
