/**
 * Tests the lock proof on the full I/O implementations: the simulator with its faults, and real
 * files.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openCoordinationDirectory } from '../../../src/host/fs/open.ts';
import { FileLocks } from '../../../src/host/fs/locks/locks.ts';
import { RealClock } from '../../../src/host/process/clock.ts';
import { realRandom } from '../../../src/host/process/random.ts';
import {
  exchangeToken,
  lockIdentity,
  lockRecord,
} from '../../../src/coordinator/proof/rules/digest.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { observeHost } from '../../../src/coordinator/proof/observation.ts';
import { prove, type ProofInput } from '../../../src/coordinator/proof/prove.ts';
import type { ProofResult } from '../../../src/coordinator/proof/rules/result.ts';
import { LOCAL_OPERATIONS } from '../../../src/base/ports/identity.ts';
import { simulate, type FaultPlan, type LockRule } from '../../../src/testing/sim/index.ts';
import { Bus, EPOCH, rootObserver } from '../support/proof-world.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { golden } from '../../support/golden.ts';

const TOKEN = exchangeToken(lockIdentity(EPOCH), 0n);

const simulated = (faults: Partial<FaultPlan>): Promise<ProofResult[]> =>
  simulate({ seed: 'litmus', clients: 2, faults }, async (world) => {
    world.files.putDirectory(`shared/${layout.state(EPOCH)}`);
    const masters = [0, 1, 1].map((client) => world.createMaster({ client }));
    const members = [0, 1, 2];
    const clock = masters[0]?.ports.clock ?? assert.fail();
    const bus = new Bus(members, clock, 30_000);
    const exits = masters.map((master, rank) =>
      master.run(async (ports) => {
        const { locks, directory, random, identity, roots } = ports;
        const observation = await observeHost({
          localFailure: null,
          capability: { probe: async () => null, roots },
          identity,
        });
        return prove({
          epoch: EPOCH,
          view: 1,
          generation: 0n,
          rank,
          members,
          exchange: bus.exchangeOf(rank, TOKEN),
          locks,
          directory,
          random,
          clock: ports.clock,
          deadlineMs: 30_000,
          observation,
          roots,
        });
      }),
    );
    return (await Promise.all(exits)).map((exit) => {
      if (exit.kind === 'threw') throw exit.error;
      return exit.kind === 'returned' ? exit.value : assert.fail();
    });
  });

test('the proof detects every simulated lock fault, with the same error on all masters', async (t) => {
  const path = layout.state(EPOCH);
  const cases: LockRule[] = [
    { mode: 'always-grant' },
    { mode: 'client-local' },
    { mode: 'always-grant', client: 1 },
    { mode: 'always-deny' },
    { mode: 'never-after-release' },
    { mode: { errno: 'ENOLCK' } },
    { mode: 'hang' },
  ];
  for (const rule of cases) {
    const results = await simulated({ locks: [{ path, ...rule }] });
    assert.equal(new Set(results.map(({ error }) => error)).size, 1);
    for (const { verified } of results) assert.equal(verified, false);
    golden(t, results[0]?.error);
  }
});

test('the proof falls back to the other read method if rewrites or new files become visible late', async () => {
  const slow = { probability: 1, minMs: 5_000, maxMs: 5_000 };
  const atOnce = { probability: 0, minMs: 0, maxMs: 0 };
  const visibility = { names: atOnce, removals: atOnce, rewrites: atOnce, contents: atOnce };
  for (const [kind, left] of [
    ['rewrites', 'fresh-name'],
    ['names', 'reopen'],
  ] as const)
    for (const result of await simulated({ visibility: { ...visibility, [kind]: slow } })) {
      assert.equal(result.error, '');
      assert.deepEqual(result.ways, [left]);
      assert.equal(result.visibilityChecks, 2);
      // The lock file also became visible late, and the proof waited for it. A delay alone is not a
      // failure.
      const waited = result.phases.find(({ phase }) => phase === 'open');
      assert.ok((waited?.elapsedMs ?? 0) >= 4_900, JSON.stringify(waited));
    }
});

test('the proof stops waiting for lock file content at its deadline', async (t) => {
  const never = { probability: 1, minMs: 1e6, maxMs: 1e6 };
  const atOnce = { probability: 0, minMs: 0, maxMs: 0 };
  const visibility = { names: atOnce, removals: atOnce, rewrites: never, contents: atOnce };
  for (const { error, elapsedMs } of await simulated({ visibility })) {
    golden(t, error);
    assert.ok(elapsedMs > 28_000 && elapsedMs < 30_000, `${elapsedMs}`);
  }
});

test('on real files the proof is complete, repeatable and leaves only the lock files', async (t) => {
  const root = temporaryDirectory(t);
  const directory = await openCoordinationDirectory(root);
  await directory.makeDirectory(layout.state(EPOCH));
  const locks = new FileLocks(root);
  const roots = [rootObserver('state root', locks, layout.state(EPOCH))];
  const stateRoot = await roots[0]?.observe();
  assert.ok(stateRoot);
  const clock = new RealClock();
  const clients = ['a', 'b', 'b', 'c'];
  const members = clients.map((_, rank) => rank);
  for (const generation of [0n, 1n, 2n]) {
    const deadlineMs = clock.now() + 60_000;
    const bus = new Bus(members, clock, deadlineMs);
    const token = exchangeToken(lockIdentity(EPOCH), generation);
    const inputOf = (client: string, rank: number): ProofInput => ({
      epoch: EPOCH,
      view: 1,
      generation,
      rank,
      members,
      exchange: bus.exchangeOf(rank, token),
      locks,
      directory,
      random: realRandom,
      clock,
      deadlineMs,
      observation: {
        localError: '',
        capability: {
          operations: LOCAL_OPERATIONS,
          roots: [{ label: 'state root', ...stateRoot }],
        },
        identity: {
          client,
          synthetic: true,
          host: 'h',
          pid: 1,
          kernel: 'k',
          mount: { type: 't', source: 's', options: 'o' },
        },
      },
      roots,
    });
    const results = await Promise.all(clients.map((client, rank) => prove(inputOf(client, rank))));
    for (const result of results) {
      assert.equal(result.error, '');
      assert.equal(result.verified, true);
      assert.equal(result.contentionChecks, 9);
      assert.deepEqual(result.ways, ['reopen', 'fresh-name']);
    }
  }
  const state = join(root, layout.state(EPOCH));
  const locksOfView = [0, 1, 2].map((file) => layout.clusterLock(1, file));
  const free = members.map((rank) => layout.freeLock(1, rank));
  assert.deepEqual(readdirSync(state).sort(), [...locksOfView, ...free, 'litmus'].sort());
  assert.deepEqual(readdirSync(join(state, 'litmus')), []);
  for (const name of locksOfView)
    assert.deepEqual(
      Uint8Array.from(readFileSync(join(state, name))),
      Uint8Array.from(lockRecord(EPOCH)),
    );
});
