/** Tests the lock types in simulated jobs: which one is chosen, and how each fails. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runMaster } from '../../src/runner/master/master.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { MASTER_DEFAULTS, type MasterOptions } from '../../src/runner/master/options.ts';
import { auditEvidence } from '../../src/coordinator/proof/evidence.ts';
import { verifyEvidence } from '../../src/coordinator/proof/rules/evidence.ts';
import { LOCK_KINDS, type LockKind, type LockOption } from '../../src/base/records/lock-kinds.ts';
import { simulate, type FaultPlan, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { GRANTED_TWICE, NAME_WON_TWICE } from '../support/lock-failures.ts';

const ITEMS = 24;
const RENEW_MS = 2_000;
const TTL_MS = 6_000;

const OPTIONS: MasterOptions = {
  ...MASTER_DEFAULTS,
  run: 'kinds',
  size: 1,
  rank: null,
  epoch: null,
  workers: 1,
  command: ['cat', '{}'],
  feedback: false,
  timeoutMs: 0,
  maxAttempts: 3,
  acceptExit: [],
  shards: 2,
  joinTimeoutMs: 20_000,
  memberTtlMs: TTL_MS,
  clusterTimeoutMs: 10_000,
  shutdownGraceMs: 1_000,
  renewIntervalMs: RENEW_MS,
  renewJitter: 0,
};
const JOINS = { join: { anyRun: false } };

type Rules = FaultPlan['locks'];
const FLOCK_LOCAL: Rules = [{ mode: 'client-local', kinds: ['flock'] }];
const BOTH_LOCAL: Rules = [{ mode: 'client-local' }];
const breaking = (kind: LockKind): Rules => [
  { mode: kind === 'names' ? 'always-grant' : 'client-local', kinds: [kind], path: 'epochs/' },
];

const inWorld = async (locks: Rules, body: (world: SimulatedWorld) => Promise<void>) =>
  simulate({ seed: 'kinds', clients: 3, faults: { locks } }, async (world) => {
    for (let item = 0; item < ITEMS; item++)
      world.files.put(`input/${item}`, Buffer.from(`${item}`));
    await body(world);
  });

const start = async (
  world: SimulatedWorld,
  client: number,
  options: Partial<MasterOptions>,
  probes: (kind?: LockKind) => Promise<string> = async () => '',
): Promise<MasterOutcome> => {
  const master = world.createMaster({ client, command: () => ({ durationMs: 1_000 }) });
  const never = new AbortController().signal;
  const control = { drain: never, now: never, onEvent: () => undefined };
  const ports = { ...master.ports, probes };
  const exit = await master.run(() => runMaster({ ...OPTIONS, ...options }, ports, control));
  assert.ok(exit.kind === 'returned', exit.kind === 'threw' ? String(exit.error) : 'killed');
  return exit.value;
};

const found = (world: SimulatedWorld, ...locks: LockOption[]): Promise<MasterOutcome[]> =>
  Promise.all(locks.map((lock, rank) => start(world, rank, { size: locks.length, rank, lock })));

const expectDone = (outcomes: readonly MasterOutcome[], kind: LockKind): void => {
  for (const { exitCode, error, summary } of outcomes)
    assert.deepEqual([exitCode, error, summary?.verified, summary?.lock], [0, null, true, kind]);
};

const expectEnded = (outcomes: readonly MasterOutcome[], status: number, text: RegExp): void => {
  for (const { exitCode, error } of outcomes) {
    assert.equal(exitCode, status, error?.message);
    assert.match(error?.message ?? '', text);
  }
};

for (const kind of LOCK_KINDS) {
  const cause = kind === 'names' ? NAME_WON_TWICE : GRANTED_TWICE;

  test(`P-103: ${kind} locking is proved, renewed and recorded in the evidence even if other lock types hang`, () =>
    inWorld(
      [{ mode: 'hang', kinds: LOCK_KINDS.filter((other) => other !== kind) }],
      async (world) => {
        const outcomes = await found(world, kind, kind, kind);
        expectDone(outcomes, kind);
        const { directory } = world.createMaster({ client: 0 }).ports;
        const { records, findings } = auditEvidence(directory, outcomes[0]?.summary?.epoch ?? '');
        assert.deepEqual(findings, []);
        assert.ok(records.length >= 3, 'the proof was renewed');
        for (const record of records) {
          assert.deepEqual([record.lock, record.counts.contentionChecks], [kind, 6]);
          for (const lock of LOCK_KINDS.filter((other) => other !== kind))
            assert.match(verifyEvidence({ ...record, lock }).join('\n'), /recorded digest is/);
        }
      },
    ));

  test(`P-45: a run exits with 65 at startup if ${kind} locking is broken on the mount`, () =>
    inWorld(breaking(kind), async (world) =>
      expectEnded(await found(world, kind, kind), 65, cause),
    ));

  test(`P-97: a run exits with 70 in bounded time if ${kind} locking breaks mid-run`, () =>
    inWorld([], async (world) => {
      const ending = found(world, kind, kind);
      await world.sleep(3_000);
      // Break only the proof's files, so that damage to the ledger cannot end the job first.
      const [epoch] = world.createMaster({ client: 0 }).ports.directory.listFresh('epochs') ?? [];
      const path = `epochs/${epoch}/cluster.`;
      world.faults.update({ locks: breaking(kind).map((rule) => ({ ...rule, path })) });
      const struckMs = world.now;
      expectEnded(await ending, 70, cause);
      assert.ok(world.now - struckMs <= RENEW_MS + TTL_MS / 3 + 2_000);
    }));
}

// Test the proof's two name checks separately. A broken mount fails both, so a missing check would
// otherwise go unnoticed.
for (const name of ['race', 'holder'])
  test(`P-105: the proof of --lock names fails if two masters can both create the ${name} file`, () => {
    const epoch = 'e'.repeat(64);
    const path = `epochs/${epoch}/cluster.1.0-${name}`;
    return inWorld([{ mode: 'always-grant', kinds: ['names'], path }], async (world) => {
      const options = { size: 2, lock: 'names', epoch } as const;
      const masters = [0, 1].map((rank) => start(world, rank, { ...options, rank }));
      expectEnded(await Promise.all(masters), 65, NAME_WON_TWICE);
    });
  });

test('P-104: --lock auto uses flock when it works', () =>
  inWorld([], async (world) => expectDone(await found(world, 'auto', 'auto'), 'flock')));

for (const [name, mode] of [
  ['host-local', 'client-local'],
  ['unsupported', { errno: 'ENOSYS' }],
] as const) {
  test(`P-104: --lock auto falls back to fcntl when flock is ${name}`, () =>
    inWorld([{ mode, kinds: ['flock'] }], async (world) =>
      expectDone(await found(world, 'auto', 'auto', 'auto'), 'fcntl'),
    ));

  test(`P-104: --lock auto exits with 65 and suggests --lock names when flock and fcntl are both ${name}`, () =>
    inWorld([{ mode }], async (world) =>
      expectEnded(await found(world, 'auto', 'auto'), 65, /--lock names/),
    ));
}

test('P-104: --lock auto reports an EIO from flock instead of falling back to fcntl', () =>
  inWorld([{ mode: { errno: 'EIO' }, kinds: ['flock'] }], async (world) =>
    expectEnded(await found(world, 'auto', 'auto'), 65, /EIO/),
  ));

test('P-104: one host without flock makes all masters use fcntl', () =>
  inWorld([], async (world) => {
    const probes = async (kind?: LockKind): Promise<string> =>
      kind === 'flock' ? 'flock failed with ENOSYS' : '';
    const masters = [start(world, 0, { size: 2 }), start(world, 1, { size: 2 }, probes)];
    expectDone(await Promise.all(masters), 'fcntl');
  }));

test('P-104: a verified flock that fails in a later view is not replaced by fcntl', () =>
  inWorld([], async (world) => {
    const slow = { renewIntervalMs: 60_000 };
    const masters = [0, 1].map((rank) => start(world, rank, { ...slow, size: 2, rank }));
    await world.sleep(1_000);
    world.faults.update({ locks: FLOCK_LOCAL });
    const outcomes = await Promise.all([...masters, start(world, 2, { ...slow, ...JOINS })]);
    for (const { summary } of outcomes) assert.notEqual(summary?.lock, 'fcntl');
    assert.notEqual(outcomes[2]?.exitCode, 0);
  }));

test('P-104: a single-host job switches to fcntl when a second host joins and flock proves to be host-local', () =>
  inWorld(FLOCK_LOCAL, async (world) => {
    const first = start(world, 0, JOINS);
    await world.sleep(1_000);
    expectDone(await Promise.all([first, start(world, 1, JOINS)]), 'fcntl');
  }));

for (const [kind, lock, rules] of [
  ['fcntl', 'auto', FLOCK_LOCAL],
  ['names', 'names', BOTH_LOCAL],
] as const)
  test(`P-104: a joiner adopts the job's ${kind} lock, and a joiner that requires flock is rejected`, () =>
    inWorld(rules, async (world) => {
      const members = found(world, lock, lock);
      await world.sleep(1_000);
      const refused = start(world, 2, { ...JOINS, lock: 'flock' });
      const joiner = start(world, 2, JOINS);
      expectDone([...(await members), await joiner], kind);
      const { error, rank } = await refused;
      assert.deepEqual([error?.code, rank], ['E_RENDEZVOUS', null]);
      assert.match(error?.message ?? '', /--lock/);
    }));

test('P-197: a joiner whose mount lacks exclusive file creation is rejected without stopping the job', () =>
  inWorld([{ mode: 'always-grant', kinds: ['names'], client: 2 }], async (world) => {
    const members = found(world, 'names', 'names');
    await world.sleep(1_000);
    expectEnded([await start(world, 2, JOINS)], 65, NAME_WON_TWICE);
    expectDone(await members, 'names');
  }));

test('P-24: masters that start a run with different --lock values are rejected', () =>
  inWorld([], async (world) => {
    for (const { error } of await found(world, 'flock', 'names')) {
      assert.equal(error?.code, 'E_RENDEZVOUS');
      assert.match(error.message, /--lock/);
    }
  }));
