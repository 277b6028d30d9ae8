/**
 * Tests shutdown after a lock proof fails: it must take bounded time, report the failure once, and
 * publish no results.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterEvent } from '../../src/coordinator/members/events.ts';
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { layout } from '../../src/base/records/layout.ts';
import {
  simulate,
  type ErrorRule,
  type FileOperation,
  type LockRule,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { GRANTED_TWICE } from '../support/lock-failures.ts';
import { outcomeOf, startMasters, type Started, startMaster } from './cluster.ts';
import { overriding } from '../support/overriding.ts';
import { putInputs, outcomesOf } from '../support/simulated.ts';
import { seeds } from '../support/long.ts';

const BREAK_MS = 2_500;
const options = {
  renewIntervalMs: 200,
  memberTtlMs: 3_000,
  feedback: false,
  shutdownGraceMs: 1_000,
};
/**
 * Renewal interval × (1 + jitter) + proof timeout + 2.5 s. The last term covers two heartbeats that
 * carry the failure to the other masters.
 */
const BOUND_MS = 220 + 1_000 + 2_500;
/** Longer than the proof timeout, which is 1 s here. */
const SLOW_EVIDENCE_MS = 1_500;

const locks: LockRule[] = [{ mode: 'always-grant', path: 'epochs/', fromMs: BREAK_MS }];

const failing = (operations: readonly FileOperation[], client: number): ErrorRule[] =>
  operations.map((operation) => ({
    operation,
    errno: 'EIO',
    effect: 'before',
    probability: 1,
    budget: Infinity,
    client,
    fromMs: BREAK_MS,
  }));

const only = (kind: MasterEvent['kind'], { events }: Started): MasterEvent[] =>
  events.filter((event) => event.kind === kind);

const SILENT = 'can neither be read nor written';

const UNREADABLE: readonly (readonly [string, readonly FileOperation[]])[] = [
  ['can be read and written', []],
  [
    SILENT,
    [
      'read',
      'list',
      'register-write',
      'write',
      'link',
      'sync',
      'verify',
      'remove',
      'make-directory',
    ],
  ],
  ['cannot be written', ['write', 'link', 'sync', 'verify', 'remove', 'make-directory']],
];

for (const [name, operations] of UNREADABLE)
  // A master that can neither read nor write appears dead to the others, so they exit too only with
  // --fail-fast.
  test(`after a failed lock proof, every master exits in bounded time even if the directory ${name}`, async () => {
    const faults = { locks, errors: failing(operations, 1) };
    await simulate({ seed: 31, clients: 2, faults }, async (world) => {
      putInputs(world, 40);
      const masters = startMasters(world, 2, {
        command: () => ({ durationMs: 1_000, stdout: 'x' }),
        options: { ...options, failFast: name === SILENT },
      });
      const ends = masters.map(async ({ exit }) => {
        const outcome = outcomeOf(await exit);
        return { outcome, atMs: world.now };
      });
      for (const { outcome, atMs } of await Promise.all(ends)) {
        assert.equal(outcome.exitCode, 70, outcome.error?.message ?? '');
        assert.ok(atMs - BREAK_MS <= BOUND_MS, `${atMs - BREAK_MS} ms, bound ${BOUND_MS}`);
      }
      for (const master of masters) {
        const reported = only('renewals', master);
        assert.equal(reported.length, 1, 'metrics are told once');
      }
    });
  });

type CreateOnce = SharedDirectory['createOnce'];

/**
 * Runs two masters with `createOnce` replaced by the result of `createOnceOf`. Returns each
 * master's outcome and exit time.
 */
const withCreateOnce = (
  world: SimulatedWorld,
  given: typeof options,
  createOnceOf: (ports: MasterPorts) => CreateOnce,
) => {
  putInputs(world, 40);
  const ends = [0, 1].map(async (rank) => {
    const { exit } = startMaster(world, {
      client: rank,
      command: () => ({ durationMs: 1_000, stdout: 'x' }),
      options: { rank, ...given },
      around: (ports) => ({
        ...ports,
        directory: overriding(ports.directory, { createOnce: createOnceOf(ports) }),
      }),
    });
    return { outcome: outcomeOf(await exit), atMs: world.now };
  });
  return Promise.all(ends);
};

for (const seed of seeds(4, 4, 33))
  test(`hung writes do not prevent masters from exiting after a failed lock proof (seed ${seed})`, async () => {
    await simulate({ seed, clients: 2, faults: { locks } }, async (world) => {
      const ends = await withCreateOnce(
        world,
        options,
        ({ directory }) =>
          (...words) =>
            world.now < BREAK_MS ? directory.createOnce(...words) : new Promise(() => undefined),
      );
      for (const { outcome, atMs } of ends) {
        assert.equal(outcome.exitCode, 70, outcome.error?.message ?? '');
        assert.ok(atMs - BREAK_MS <= BOUND_MS, `${atMs - BREAK_MS} ms, bound ${BOUND_MS}`);
      }
    });
  });

test("a run succeeds even if storing the first proof's evidence takes longer than a renewal", async () => {
  await simulate({ seed: 37, clients: 2 }, async (world) => {
    const ends = await withCreateOnce(
      world,
      options,
      ({ directory, clock }) =>
        async (...words) => {
          if (words[0].endsWith('/evidence/1.0.json')) await clock.sleep(SLOW_EVIDENCE_MS);
          return directory.createOnce(...words);
        },
    );
    for (const { outcome } of ends) {
      assert.equal(outcome.exitCode, 0, outcome.error?.message);
      assert.ok((outcome.summary?.renewals?.successes ?? 0) >= 2, 'it was renewed');
    }
  });
});

for (const [name, operations] of [
  ['reads', ['read', 'list']],
  ['register writes', ['register-write']],
] as const)
  test(`P-98: a master whose ${name} fail exits with 69 and reports the errno, while root continues`, async () => {
    const faults = { errors: failing(operations, 1) };
    await simulate({ seed: 41, clients: 2, faults }, async (world) => {
      putInputs(world, 40);
      const masters = startMasters(world, 2, {
        command: () => ({ durationMs: 1_000, stdout: 'x' }),
        // Use a long interval, so that no renewal occurs during the test.
        options: { ...options, renewIntervalMs: 60_000 },
      });
      const [root, peer] = await outcomesOf(masters);
      assert.deepEqual([peer?.exitCode, peer?.error?.code], [69, 'E_STORE']);
      assert.match(peer?.error?.message ?? '', /EIO .* 2\.\d s/);
      assert.equal(root?.exitCode, 0, root?.error?.message);
    });
  });

test('a failed renewal records its evidence and its cause exactly once', async () => {
  await simulate({ seed: 32, clients: 2, faults: { locks } }, async (world) => {
    putInputs(world, 40);
    const command = () => ({ durationMs: 1_000, stdout: 'x' });
    const masters = startMasters(world, 2, { command, options });
    const outcomes = await outcomesOf(masters);
    const [metrics] = masters.flatMap(({ events }) =>
      events.flatMap((event) => (event.kind === 'renewals' ? [event.metrics] : [])),
    );
    assert.ok(metrics !== undefined);
    const paths = world.files.paths();
    assert.equal(paths.filter((path) => path.endsWith(layout.abort(1))).length, 1);
    const epoch = outcomes[0]?.summary?.epoch ?? '';
    const name = layout.evidence(epoch, `1.${metrics.generation}.json`);
    const record = world.files.pristine(paths.find((path) => path.endsWith(name)) ?? '');
    assert.ok(record, `${name} is kept`);
    const evidence = JSON.parse(Buffer.from(record).toString('utf8')) as Record<string, unknown>;
    assert.deepEqual(
      [evidence['clean'], evidence['scope'], evidence['transcript']],
      [false, 'none', ''],
    );
    assert.match(String(evidence['error']), GRANTED_TWICE);
    for (const outcome of outcomes) {
      assert.equal(outcome.summary?.verified, false, 'the old proof is used no more');
      assert.deepEqual(outcome.summary?.renewals?.generation, metrics.generation);
      assert.equal(outcome.summary?.renewals?.failures, 1);
    }
  });
});
