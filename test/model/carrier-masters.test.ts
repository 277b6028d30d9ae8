/**
 * Tests how masters choose the write mode (`carrier`) of their registers, the files in which they
 * publish their state. A register is either rewritten in place or written under a fresh name, and
 * the simulated clients are slow to show one or the other. The mode must be chosen by measurement
 * (P-15 to P-18), and lock proofs must run at the speed of the faster mode.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layout } from '../../src/base/records/layout.ts';
import { FRAME_FILES_KEPT } from '../../src/base/records/limits.ts';
import type { Frame } from '../../src/base/records/record-kinds.ts';
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { PeerRegister } from '../../src/coordinator/members/peers.ts';
import type { CarrierOption } from '../../src/coordinator/members/rules/write-mode.ts';
import {
  NO_FAULTS,
  simulate,
  type FaultPlan,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { defaults, outcomeOf, startMaster } from './cluster.ts';
import { overriding } from '../support/overriding.ts';

const ALWAYS = { probability: 1, minMs: 1_000, maxMs: 1_000 };
const WHILE_MS = 12_000;

const lateIn = (ways: Partial<FaultPlan['visibility']>): Partial<FaultPlan> => ({
  visibility: { ...NO_FAULTS.visibility, ...ways },
});

interface Seen {
  /** The contents of each master's register when the command finishes. */
  readonly frames: readonly Frame[];
  /** The duration of each renewal, as measured by root. */
  readonly elapsedMs: readonly number[];
}

/** Runs a job whose only command spans several renewals, and observes it from a separate client. */
const runJob = async (
  faults: Partial<FaultPlan>,
  plan: {
    readonly carrier?: CarrierOption;
    readonly readsQuickly?: boolean;
    readonly clientOf?: (rank: number) => number;
    readonly size?: number;
    readonly during?: (world: SimulatedWorld) => Promise<void>;
  } = {},
): Promise<Seen> =>
  simulate({ seed: 31, clients: 4, synthetic: false, faults }, async (world) => {
    world.files.put('input/only', Buffer.from('the only item'));
    const size = plan.size ?? 2;
    const started = Array.from({ length: size }, (_, rank) =>
      startMaster(world, {
        client: plan.clientOf?.(rank) ?? rank,
        workers: 1,
        command: () => ({ durationMs: 2 * WHILE_MS }),
        options: {
          size,
          rank,
          workers: 1,
          feedback: false,
          timeoutMs: 10 * WHILE_MS,
          renewIntervalMs: 1_500,
          renewJitter: 0,
          memberTtlMs: 10_000,
          ...(plan.carrier === undefined ? {} : { carrier: plan.carrier }),
        },
        around: (ports) => ({ ...ports, readsQuickly: () => plan.readsQuickly ?? false }),
      }),
    );
    const masters = started.map(({ master }) => master);
    const events = started[0]!.events;
    await world.sleep(WHILE_MS);
    await plan.during?.(world);
    const { directory, clock } = world.createMaster({ client: 3, name: 'observer' }).ports;
    const registers = masters.map(
      (master) => new PeerRegister(directory, clock, master.ports.incarnation),
    );
    for (let look = 0; look < 20; look++) {
      for (const register of registers) register.poll();
      await world.sleep(100);
    }
    for (const { ports } of masters) {
      const names = world.files.pristineNames(`shared/${layout.trail(ports.incarnation)}`) ?? [];
      assert.ok(names.length <= FRAME_FILES_KEPT, `${names.length} frames under fresh names`);
    }
    for (const { exit } of started) {
      const { exitCode, error } = outcomeOf(await exit);
      assert.deepEqual([exitCode, error], [0, null]);
    }
    return {
      frames: registers.map(({ frame }) => frame ?? assert.fail('a frame is seen')),
      elapsedMs: events.flatMap((event) => (event.kind === 'renewed' ? [event.elapsedMs] : [])),
    };
  });

const usesOf = ({ frames }: Seen): string[] => frames.map(({ carrier }) => carrier.uses);
/**
 * Returns the shortest renewal time. Skips the first renewal, which may start before the write
 * modes have been compared.
 */
const settled = ({ elapsedMs }: Seen): number => Math.min(...elapsedMs.slice(1));

test('masters switch to the fresh-name write mode when in-place rewrites become visible late', async () => {
  const faults = lateIn({ rewrites: ALWAYS });
  for (const readsQuickly of [false, true]) {
    const seen = await runJob(faults, { readsQuickly });
    assert.deepEqual(usesOf(seen), ['fresh-name', 'fresh-name']);
    assert.ok(seen.elapsedMs.length >= 4 && settled(seen) < 1_000, `${seen.elapsedMs.join()} ms`);
  }
  // A proof has sixteen exchanges, so it times out if each message takes a second to appear.
  await assert.rejects(runJob(faults, { carrier: 'in-place' }), /timed out waiting for/);
});

test('masters use the in-place write mode when new files become visible late', async () => {
  const seen = await runJob(lateIn({ names: ALWAYS }), { size: 3 });
  assert.deepEqual(usesOf(seen), ['in-place', 'in-place', 'in-place']);
  assert.ok(seen.frames.every(({ carrier }) => carrier.sees === 'in-place'));
});

test('masters use the in-place write mode when all writes are visible promptly', async () => {
  const seen = await runJob({});
  assert.deepEqual(usesOf(seen), ['in-place', 'in-place']);
  assert.ok(seen.frames.every(({ carrier }) => carrier.sees === 'either'));
});

test('masters that share one client use the in-place write mode even if other clients would see it late', async () => {
  const seen = await runJob(lateIn({ rewrites: ALWAYS }), { clientOf: () => 0 });
  assert.deepEqual(usesOf(seen), ['in-place', 'in-place']);
});

test('a master that cannot create new files falls back to the in-place write mode', async () => {
  const faults = lateIn({ rewrites: ALWAYS });
  const seen = await runJob(
    {
      ...faults,
      errors: [
        {
          operation: 'trail-write',
          client: 1,
          fromMs: 6_000,
          errno: 'ENOSPC',
          effect: 'before',
          probability: 1,
          budget: Number.POSITIVE_INFINITY,
        },
      ],
    },
    {},
  );
  assert.equal(seen.frames[1]?.carrier.uses, 'in-place');
  assert.equal(seen.frames[0]?.carrier.uses, 'fresh-name');
});

test('each register write mode can be forced', async () => {
  for (const carrier of ['in-place', 'fresh-name', 'both'] as const)
    assert.deepEqual(usesOf(await runJob({}, { carrier })), [carrier, carrier]);
});

for (const isQuick of [false, true])
  test(`P-15 a new master writes its register both in place and under fresh names before peers can discover it, when its reads ${isQuick ? 'come from a cache' : 'reach a server'}`, async () => {
    await simulate({ seed: 31, clients: 2, synthetic: false }, async (world) => {
      world.files.put('input/only', Buffer.from('the only item'));
      const shown: unknown[] = [];
      /** Inspects a master's register just before the master announces itself to the others. */
      const spied = ({ directory, clock, incarnation }: MasterPorts): SharedDirectory =>
        overriding(directory, {
          keepsOwnTime: () => false,
          createOnce: (path, ...rest) => {
            if (shown.length < 2 && path === layout.rosterRecord(defaults.run, incarnation)) {
              const frame = new PeerRegister(directory, clock, incarnation).poll();
              shown.push([frame?.carrier.uses, directory.listFresh(layout.trail(incarnation))]);
            }
            return directory.createOnce(path, ...rest);
          },
        });
      const masters = [0, 1].map((rank) =>
        startMaster(world, {
          client: rank,
          command: () => ({}),
          options: { rank },
          around: (ports) => ({ ...ports, directory: spied(ports), readsQuickly: () => isQuick }),
        }),
      );
      for (const { exit } of masters) assert.equal(outcomeOf(await exit).error, null);
      assert.deepEqual(shown, [
        ['both', ['1.json']],
        ['both', ['1.json']],
      ]);
    });
  });
