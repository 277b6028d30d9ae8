/**
 * Tests that each proof records how long the clients took to see a lock holder's write, using only
 * root's clock.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { auditDirectory } from '../../src/jobs/reader/audit.ts';
import { slowClientsOf } from '../../src/jobs/reader/rules/slow-clients.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { readRecentDelays } from '../../src/coordinator/proof/delays.ts';
import { EVIDENCE_KEPT_MAX } from '../../src/base/records/limits.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { inspect } from '../../src/display/text/inspect/inspect.ts';
import { overriding } from '../support/overriding.ts';
import { outcomesOf, putInputs } from '../support/simulated.ts';
import { startMaster, type Started } from './cluster.ts';

const OPTIONS = { renewIntervalMs: 1_000, memberTtlMs: 30_000, feedback: false, timeoutMs: 0 };

/** Makes a client see each change to a master's register (state file) `lagMs()` late. */
const lagging = (ports: MasterPorts, lagMs: () => number): MasterPorts => {
  const { directory, clock } = ports;
  const readings = new Map<string, { atMs: number; bytes: Uint8Array | null }[]>();
  const readFresh = (path: string, maxBytes: number): Uint8Array | null => {
    const bytes = directory.readFresh(path, maxBytes);
    if (!path.startsWith('registers/')) return bytes;
    const all = [...(readings.get(path) ?? []), { atMs: clock.now(), bytes }];
    const shown = all.findLastIndex(({ atMs }) => atMs <= clock.now() - lagMs());
    readings.set(path, all.slice(Math.max(0, shown)));
    return all[Math.max(0, shown)]?.bytes ?? null;
  };
  const readTogether = async (): Promise<Map<string, Uint8Array>> => new Map();
  return { ...ports, directory: overriding(directory, { readFresh, readTogether }) };
};

const start = (world: SimulatedWorld, size: number, lagMs = (_rank: number) => 0): Started[] => {
  putInputs(world, size);
  return Array.from({ length: size }, (_, rank) =>
    startMaster(world, {
      client: rank,
      command: () => ({ durationMs: 3_600_000 }),
      options: { ...OPTIONS, size, rank, carrier: 'in-place' },
      around: (ports) => lagging(ports, () => lagMs(rank)),
    }),
  );
};

const renew = async (world: SimulatedWorld, [root]: Started[], times: number): Promise<void> => {
  const count = (): number =>
    root?.events.filter((event) => event.kind === 'renewed' && event.verified).length ?? 0;
  const wanted = count() + times;
  await world.until(() => count() >= wanted, 600_000, `${times} renewals`);
  await world.sleep(100);
};

const stop = async (masters: Started[]): Promise<void> => {
  for (const { now } of masters) now.abort();
  for (const { exitCode } of await outcomesOf(masters)) assert.equal(exitCode, 75);
};

for (const slow of [2, 0])
  test(`proof timings show when the client of rank ${slow} slows down and recovers, despite clock skew`, () =>
    simulate({ seed: 1, clients: 3, skewedClocks: true }, async (world) => {
      let lagMs = 0;
      const masters = start(world, 3, (rank) => (rank === slow ? lagMs : 0));
      const { directory } = world.createMaster({ client: 1 }).ports;
      const recent = () => {
        const [epoch = ''] = directory.listFresh('epochs') ?? [];
        return readRecentDelays(directory, { epoch, view: 1 }, 16);
      };
      await renew(world, masters, 1);
      assert.deepEqual(
        recent().map(({ generation, delays }) => [
          generation,
          ...delays.map(({ holder, reader }) => `${holder} to ${reader}`),
        ]),
        ['1', '0'].map((generation) => [generation, '0 to 1', '1 to 2', '2 to 0']),
      );
      assert.equal(slowClientsOf(recent()), null);

      lagMs = 600;
      await renew(world, masters, 2);
      const { clients, areAll } = slowClientsOf(recent()) ?? assert.fail('no client is slow');
      // Root takes the measurements, so if root itself is slow, all other clients appear slow.
      assert.deepEqual(
        clients.map(({ rank }) => rank).toSorted((a, b) => a - b),
        slow === 0 ? [1, 2] : [slow],
      );
      assert.equal(areAll, slow === 0);
      for (const { ms, beforeMs } of clients)
        assert.ok(ms >= lagMs && ms < 2 * lagMs && beforeMs !== null, `${ms} ms`);

      lagMs = 0;
      await renew(world, masters, 2);
      assert.equal(slowClientsOf(recent()), null);
      await stop(masters);
    }));

test('only recent proof timings are kept, and a failure to store them does not stop the job', () =>
  simulate({ seed: 2, clients: 2 }, async (world) => {
    const masters = start(world, 2);
    const files = (): string[] => world.files.paths().filter((path) => /delays\/.*json/.test(path));
    await renew(world, masters, EVIDENCE_KEPT_MAX + 1);
    assert.equal(files().length, EVIDENCE_KEPT_MAX);
    const last = files().find((path) => path.endsWith(`/1.${EVIDENCE_KEPT_MAX + 1}.json`)) ?? '';
    const bytes = world.files.pristine(last) ?? new Uint8Array();
    const { kind, facts, exitCode } = inspect(bytes, { name: '', clusterKey: null });
    assert.deepEqual([kind, exitCode], ['delays of a proof', 0]);
    assert.match(facts[0]?.text ?? '', /^saw the data written by rank 0 after \d+ ms$/);

    const full = { errno: 'ENOSPC', effect: 'before', probability: 1, budget: 1_000 } as const;
    const path = last.slice(last.indexOf('epochs/'), last.lastIndexOf('/'));
    world.faults.update({ errors: [{ ...full, operation: 'link', path }] });
    await renew(world, masters, 2);
    assert.ok(files().includes(last) && !files().some((each) => each.endsWith('/1.66.json')));
    await stop(masters);
    const { directory } = world.createMaster({ client: 0 }).ports;
    assert.deepEqual(auditDirectory({ directory, output: null }).findings, []);
  }));
