import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lockRecord, proofTranscript } from '../../../src/coordinator/proof/rules/digest.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { emptyProvedFiles } from '../../../src/coordinator/proof/descriptors.ts';
import type { ProofInput } from '../../../src/coordinator/proof/prove.ts';
import { PHASE_NAMES } from '../../../src/coordinator/proof/rules/phases.ts';
import { golden } from '../../support/golden.ts';
import { Disk, EPOCH, LOCK_PATH, runGeneration, VirtualClock } from '../support/proof-world.ts';

test('in a successful proof, every client holds a lock and every master observes exclusion', async () => {
  const { results, bus, disk, clients } = await runGeneration({ masters: ['a', 'b', 'b'] });
  assert.equal(results.length, 3);
  // One master per client writes a lock file.
  assert.deepEqual(
    clients.map(({ preparations }) => preparations),
    [1, 1, 0],
  );
  const transcript = proofTranscript({
    epoch: EPOCH,
    generation: 0n,
    members: [
      { rank: 0, client: 'a' },
      { rank: 1, client: 'b' },
      { rank: 2, client: 'b' },
    ],
    representatives: [0, 1],
    rounds: 2,
    contentionChecks: 4,
    releaseChecks: 2,
    identityChecks: 3,
  });
  for (const result of results) {
    assert.equal(result.error, '');
    assert.equal(result.clean, true);
    assert.equal(result.verified, true);
    assert.equal(result.scope, 'cross-client-files-v1');
    assert.equal(result.clients, 2);
    assert.deepEqual(result.representatives, [0, 1]);
    assert.equal(result.rounds, 2);
    assert.equal(result.contentionChecks, 4);
    assert.equal(result.releaseChecks, 2);
    assert.equal(result.visibilityChecks, 2);
    assert.equal(result.identityChecks, 3);
    assert.deepEqual(result.ways, ['reopen', 'fresh-name']);
    assert.equal(result.syntheticTopology, false);
    assert.equal(result.transcript, transcript);
    assert.deepEqual(
      result.phases.map(({ phase }) => phase),
      PHASE_NAMES,
    );
  }
  assert.equal(bus.phases.length, 9);
  assert.equal(disk.openDescriptors, 0);
  assert.deepEqual(disk.files.get(LOCK_PATH)?.content, lockRecord(EPOCH));
  assert.deepEqual(disk.names(layout.litmus(EPOCH)), []);
});

test('with a single client, the proof passes as unverified and creates no files', async () => {
  const { results, bus, disk } = await runGeneration({ masters: ['a', 'a', 'a'] });
  for (const result of results) {
    assert.equal(result.clean, true);
    assert.equal(result.verified, false);
    assert.equal(result.scope, 'same-client-v1');
    assert.equal(result.error, '');
    assert.equal(result.transcript, '');
    assert.deepEqual(result.representatives, [0]);
    assert.equal(result.members.length, 3);
    assert.equal(result.rounds, 0);
  }
  assert.deepEqual(bus.phases, ['membership']);
  assert.equal(disk.files.size, 0);
  assert.equal(disk.openDescriptors, 0);
});

test('one synthetic client identity marks the whole proof result as synthetic', async () => {
  const { results } = await runGeneration({ masters: ['a', { client: 'b', synthetic: true }] });
  for (const result of results) {
    assert.equal(result.verified, true);
    assert.equal(result.syntheticTopology, true);
  }
});

test('repeating the proof in a new generation leaves the lock file unchanged', async () => {
  const disk = new Disk();
  const first = await runGeneration({ masters: ['a', 'b'], disk, generation: 0n });
  const inode = disk.files.get(LOCK_PATH);
  const bytes = Buffer.from(inode?.content ?? []);
  const second = await runGeneration({ masters: ['a', 'b'], disk, generation: 1n });
  assert.equal(disk.files.get(LOCK_PATH), inode);
  assert.deepEqual(Buffer.from(inode?.content ?? []), bytes);
  assert.ok([...first.results, ...second.results].every(({ verified }) => verified));
  assert.notEqual(first.results[0]?.transcript, second.results[0]?.transcript);
  assert.equal(second.results[0]?.generation, 1n);
});

test('a lock that does not exclude fails the proof on every master', async () => {
  const faults = { lockAlwaysAcquired: true };
  const { results, disk } = await runGeneration({
    masters: ['a', 'b', 'c'].map((client) => ({ client, faults })),
  });
  for (const result of results) {
    assert.equal(result.clean, false);
    assert.equal(result.verified, false);
    assert.equal(result.scope, 'none');
    assert.equal(
      result.error,
      'master 0 excluded failed: got the lock while another master held it (master 1)',
    );
    assert.equal(result.contentionChecks, 0);
    assert.equal(result.identityChecks, 0);
    assert.deepEqual(result.ways, []);
  }
  assert.equal(disk.openDescriptors, 0);
});

test('the proof detects a single client with local-only locks among several', async (t) => {
  const { results } = await runGeneration({
    masters: ['a', 'b', 'c', { client: 'd', faults: { lockAlwaysAcquired: true } }],
  });
  for (const result of results) {
    assert.equal(result.verified, false);
    assert.match(result.error, /\bexcluded\b.*master 3/);
    golden(t, result.error);
  }
});

test('the proof detects a lock that stays held after release', async () => {
  const { results } = await runGeneration({
    masters: [{ client: 'a', faults: { closeKeepsLock: true } }, 'b'],
  });
  for (const result of results) {
    assert.equal(result.error, 'master 1 reacquired failed: released lock state was contended');
    assert.equal(result.contentionChecks, 2);
    assert.equal(result.releaseChecks, 0);
    assert.equal(result.rounds, 0);
  }
});

test('lock errors such as EIO and ENOLCK fail the proof instead of counting as contention', async () => {
  for (const errno of ['EIO', 'ENOLCK', 'ENOSYS', 'EOPNOTSUPP', 'EBADF']) {
    const holder = await runGeneration({
      masters: [{ client: 'a', faults: { lockErrno: errno } }, 'b'],
    });
    for (const { error } of holder.results)
      assert.equal(
        error,
        `master 0 held failed: holder lock state was failed: ${errno} (injected)`,
      );
    const contender = await runGeneration({
      masters: ['a', 'b', { client: 'b', faults: { lockErrno: errno } }],
    });
    for (const { error } of contender.results)
      assert.equal(
        error,
        `master 2 excluded failed: contending lock state was failed: ${errno} (injected)`,
      );
  }
});

test('an existing lock file with foreign content fails the proof before any lock is tested', async (t) => {
  const disk = new Disk();
  disk.create(LOCK_PATH, Buffer.from('somebody else\n'));
  const { results } = await runGeneration({ masters: ['a', 'b'], disk });
  for (const result of results) {
    golden(t, result.error);
    assert.equal(result.rounds, 0);
  }
  assert.equal(Buffer.from(disk.files.get(LOCK_PATH)?.content ?? []).toString(), 'somebody else\n');
  assert.equal(disk.openDescriptors, 0);
});

test('a lock file overwritten after preparation fails the proof immediately', async () => {
  const disk = new Disk();
  const { results } = await runGeneration({
    masters: ['a', 'b'],
    disk,
    prepareBus: (bus) => {
      bus.onPhase = (phase) => {
        if (phase === 'prepare') disk.create(LOCK_PATH, Buffer.from('symcc-cross-host-lock-v2'));
      };
    },
  });
  for (const { error, elapsedMs } of results) {
    assert.equal(error, 'master 0 open failed: cluster lock record identity mismatch');
    assert.equal(elapsedMs, 0);
  }
  assert.equal(disk.openDescriptors, 0);
});

test('the proof waits for a partially visible lock file', async () => {
  const disk = new Disk();
  const clock = new VirtualClock();
  const { results } = await runGeneration({
    masters: ['a', 'b'],
    disk,
    clock,
    prepareBus: (bus) => {
      bus.onPhase = (phase) => {
        const inode = disk.files.get(LOCK_PATH);
        if (phase !== 'prepare' || inode === undefined) return;
        inode.content = lockRecord(EPOCH).subarray(0, 30);
        void clock.sleep(2_000).then(() => {
          inode.content = lockRecord(EPOCH);
        });
      };
    },
  });
  for (const { verified, error } of results) assert.equal(verified, true, error);
  assert.equal(disk.openDescriptors, 0);
});

test("replacing the lock file with an identical copy fails the proof's final identity check", async () => {
  const disk = new Disk();
  const { results } = await runGeneration({
    masters: ['a', 'b', 'b'],
    disk,
    prepareBus: (bus) => {
      bus.onPhase = (phase) => {
        if (phase === 'reacquired') disk.create(LOCK_PATH, lockRecord(EPOCH));
      };
    },
  });
  for (const result of results) {
    assert.equal(
      result.error,
      'master 0 namespace-identity-closed failed: cluster lock path identity changed',
    );
    assert.equal(result.rounds, 2);
    assert.equal(result.contentionChecks, 4);
    assert.equal(result.identityChecks, 0);
    assert.equal(result.transcript, '');
  }
  assert.equal(disk.openDescriptors, 0);
});

test('a lock file replaced mid-proof is detected at the end of the proof', async (t) => {
  const disk = new Disk();
  const { results } = await runGeneration({
    masters: ['a', 'b'],
    disk,
    prepareBus: (bus) => {
      bus.onPhase = (phase) => {
        if (phase === 'released') disk.create(LOCK_PATH, lockRecord(EPOCH));
      };
    },
  });
  for (const result of results) {
    golden(t, result.error);
    assert.equal(result.identityChecks, 0);
  }
});

test('a replaced state directory or a deleted or rewritten lock file fails the final identity check', async (t) => {
  for (const change of [
    (disk: Disk) => (disk.rootIdentity = disk.newIdentity()),
    (disk: Disk) => disk.files.delete(LOCK_PATH),
    (disk: Disk) => {
      const inode = disk.files.get(LOCK_PATH);
      if (inode !== undefined) inode.content = Buffer.from('rewritten');
    },
  ] as const) {
    const disk = new Disk();
    const { results } = await runGeneration({
      masters: ['a', 'b'],
      disk,
      prepareBus: (bus) => {
        bus.onPhase = (phase) => {
          if (phase === 'reacquired') change(disk);
        };
      },
    });
    for (const result of results) {
      golden(t, result.error);
      assert.match(result.error, /^master 0 namespace-identity-closed /);
      assert.equal(result.rounds, 2);
      assert.equal(result.identityChecks, 0);
    }
    assert.equal(disk.openDescriptors, 0);
  }
});

test('P-44: rewriting a lock file between two proofs fails the second proof', async (t) => {
  for (const file of [0, 1, 2]) {
    const disk = new Disk();
    const masters = ['a', 'b', 'c'].map((client) => {
      const proved = emptyProvedFiles();
      return { client, overrides: (input: ProofInput) => ({ ...input, proved }) };
    });
    const first = await runGeneration({ masters, disk });
    assert.ok(first.results.every(({ verified }) => verified));
    const inode = disk.files.get(`${layout.state(EPOCH)}/${layout.clusterLock(1, file)}`);
    assert.ok(inode);
    inode.content = Buffer.from('rewritten');
    const { results } = await runGeneration({ masters, disk, generation: 1n });
    for (const { verified, error } of results) {
      assert.equal(verified, false);
      golden(t, error);
    }
  }
});

test('a transcript mismatch fails the proof on every master', async () => {
  for (const masters of [
    ['a', 'b'],
    ['a', 'b', 'c'],
  ]) {
    const { results } = await runGeneration({
      masters,
      prepareBus: (bus) => {
        bus.tamper = (phase, rank, word) =>
          phase === 'qualification-transcript-commit' && rank === 1
            ? { ...word, transcript: 'c'.repeat(64) }
            : word;
      },
    });
    for (const result of results) {
      assert.equal(result.error, 'cluster qualification transcript mismatch');
      assert.equal(result.clean, false);
      assert.equal(result.rounds, masters.length);
      assert.equal(result.identityChecks, masters.length);
      assert.equal(result.transcript, '');
    }
  }
});

test('a malformed message fails the proof on every master, with an error that names the sender', async () => {
  const cases: [string, Record<string, unknown>][] = [
    ['membership', { rank: 0 }],
    ['membership', { client: '' }],
    ['membership', { localProbeOk: 1 }],
    ['membership', { more: true }],
    ['prepare', { nonce: '' }],
    ['prepare', { ok: 'yes' }],
    ['held', { nonce: 'd'.repeat(32) }],
    ['open', { rank: '1' }],
    ['released', { nonce: '' }],
    ['excluded', { ways: ['reopen'] }],
    ['reacquired', { ways: [] }],
    ['reacquired', { ways: ['reopen', 'reopen'] }],
    ['reacquired', { ways: ['telepathy'] }],
    ['qualification-transcript-commit', { transcript: '' }],
    ['qualification-transcript-commit', { rank: 2 }],
    ['qualification-transcript-commit', { generation: 0 }],
  ];
  for (const [at, change] of cases) {
    const { results, disk } = await runGeneration({
      masters: ['a', 'b'],
      prepareBus: (bus) => {
        bus.tamper = (phase, rank, word) =>
          phase === at && rank === 1 ? { ...word, ...change } : word;
      },
    });
    for (const result of results) {
      assert.equal(result.error, 'malformed cluster exchange from master 1', at);
      assert.equal(result.verified, false);
    }
    assert.equal(disk.openDescriptors, 0);
  }
});
