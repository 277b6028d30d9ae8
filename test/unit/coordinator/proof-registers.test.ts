/**
 * Tests that a lock proof has the same result whether its messages go through real registers (the
 * masters' state files) or an in-memory barrier. The decision, error text and counts must match on
 * every master, for each fault on each master.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { Wakeup } from '../../../src/base/ports/wakeup.ts';
import { emptyProvedFiles } from '../../../src/coordinator/proof/descriptors.ts';
import type { ProofResult } from '../../../src/coordinator/proof/rules/result.ts';
import { openExchangeMasters } from '../support/exchange-masters.ts';
import {
  Disk,
  LOCK_PATH,
  runGeneration,
  VirtualClock,
  type Faults,
  type Outcome,
} from '../support/proof-world.ts';

const RANKS = [0, 1, 2];
const TIMEOUT_MS = 30_000;
/**
 * Each poll reads real files, so waiting for the timeout must not poll once per virtual
 * millisecond.
 */
const NAP_MS_MAX = 25;

const wakeupOf = (clock: VirtualClock): Wakeup => ({
  wait: (_untilMs, attempt) => clock.sleep(Math.min(1 + attempt, NAP_MS_MAX)),
  idle: () => clock.sleep(1),
  nudge: () => undefined,
  close: () => undefined,
});

/**
 * Runs a proof among three masters, of which one may be faulty, over either registers or an
 * in-memory barrier.
 */
const run = async (
  context: TestContext,
  broken: { readonly rank: number; readonly faults: Faults } | null,
  options: {
    readonly isByRegisters: boolean;
    readonly clients?: readonly string[];
    readonly absent?: readonly number[];
  },
): Promise<Outcome> => {
  const { isByRegisters, clients = ['a', 'b', 'c'], absent = [] } = options;
  const clock = new VirtualClock();
  const masters = isByRegisters
    ? await openExchangeMasters(context, clients.length, {
        clock,
        wakeup: wakeupOf(clock),
        timeoutMs: TIMEOUT_MS,
      })
    : [];
  return runGeneration({
    generation: 1n,
    clock,
    timeoutMs: TIMEOUT_MS,
    absent,
    masters: clients.map((client, rank) => ({
      client,
      ...(broken?.rank === rank ? { faults: broken.faults } : {}),
      overrides: (input) => ({ ...input, exchange: masters[rank]?.exchange ?? input.exchange }),
    })),
  });
};

const verdictOf = ({ verified, clean, error, members, ...counts }: ProofResult) => {
  const { rounds, contentionChecks, releaseChecks, visibilityChecks, identityChecks } = counts;
  const counted = { rounds, contentionChecks, releaseChecks, visibilityChecks, identityChecks };
  return { verified, clean, error, members, ...counted, transcript: counts.transcript };
};

/**
 * Masks the ranks in the error, because any contender may be the first to acquire a broken lock.
 */
const anyContender = (result: ProofResult): ReturnType<typeof verdictOf> => {
  const verdict = verdictOf(result);
  const error = verdict.error.replaceAll(/master \d/g, 'a master');
  return { ...verdict, error };
};

const FAULTS: Readonly<Record<string, Faults>> = {
  'a lock that never excludes': { lockAlwaysAcquired: true },
  'a lock call that fails with EIO': { lockErrno: 'EIO' },
  'a lock call that fails with ENOLCK': { lockErrno: 'ENOLCK' },
  'a lock that stays held after release': { closeKeepsLock: true },
  'stale file contents and directory listings': { staleReopen: true, staleListing: true },
  'a lock call that hangs': { lockHangs: true },
};

test('a working lock gives the same proof result over registers as over an in-memory barrier', async (context) => {
  const direct = await run(context, null, { isByRegisters: true });
  const barred = await run(context, null, { isByRegisters: false });
  for (const result of direct.results) {
    assert.equal(result.verified, true, result.error);
    assert.deepEqual(verdictOf(result), verdictOf(barred.results[0] as ProofResult));
  }
  assert.equal(direct.disk.openDescriptors, 0);
});

test('register-based and in-memory proofs agree when masters share a client', async (context) => {
  const clients = ['a', 'a', 'b', 'b', 'c'];
  const direct = await run(context, null, { isByRegisters: true, clients });
  const barred = await run(context, null, { isByRegisters: false, clients });
  for (const result of direct.results)
    assert.deepEqual(verdictOf(result), verdictOf(barred.results[0] as ProofResult));
  assert.equal(direct.results[0]?.contentionChecks, 12);
});

for (const [name, faults] of Object.entries(FAULTS))
  for (const rank of RANKS)
    test(`with ${name} on master ${rank}, the proof fails identically over registers and over an in-memory barrier`, async (context) => {
      const direct = await run(context, { rank, faults }, { isByRegisters: true });
      const barred = await run(context, { rank, faults }, { isByRegisters: false });
      const expected = anyContender(barred.results[0] as ProofResult);
      assert.equal(expected.verified, false);
      for (const { results } of [direct, barred]) {
        assert.deepEqual(
          results.map(anyContender),
          RANKS.map(() => expected),
        );
        for (const { error } of results) assert.equal(error, results[0]?.error);
      }
    });

test('a missing master causes the proof to time out on all other masters', async (context) => {
  const { results } = await run(context, null, { isByRegisters: true, absent: [2] });
  assert.equal(results.length, 2);
  for (const { error } of results)
    assert.match(error, /timed out waiting for (masters \[2\]|master 0)/);
});

test('P-33 all masters reach the same proof result if an operation throws on any of them', async (context) => {
  let failures = 0;
  for (const rank of RANKS)
    for (let index = 0; index < 40; index += 3) {
      const error = Object.assign(new Error('EIO: broken'), { code: 'EIO' });
      const faults = { throwAtOperation: { index, error } };
      const { results, disk } = await run(context, { rank, faults }, { isByRegisters: true });
      const verdicts = results.map(verdictOf);
      for (const verdict of verdicts) assert.deepEqual(verdict, verdicts[0], `${rank} ${index}`);
      if (verdicts[0]?.verified === false) failures += 1;
      assert.equal(disk.openDescriptors, 0);
    }
  assert.ok(failures > RANKS.length * 5, `${failures} failures`);
});

test('a register-based proof detects a lock file replaced since the previous proof', async (context) => {
  const disk = new Disk();
  const proved = RANKS.map(emptyProvedFiles);
  const clock = new VirtualClock();
  const generation = async (number: bigint): Promise<readonly ProofResult[]> => {
    const masters = await openExchangeMasters(context, 3, { clock, wakeup: wakeupOf(clock) });
    const { results } = await runGeneration({
      generation: number,
      clock,
      disk,
      masters: RANKS.map((rank) => ({
        client: `client-${rank}`,
        overrides: (input) => ({
          ...input,
          exchange: masters[rank]?.exchange ?? input.exchange,
          proved: proved[rank] ?? emptyProvedFiles(),
        }),
      })),
    });
    return results;
  };
  for (const { verified, error } of await generation(1n)) assert.equal(verified, true, error);
  const content = disk.files.get(LOCK_PATH)?.content ?? assert.fail();
  disk.create(LOCK_PATH, content);
  for (const { error } of await generation(2n))
    assert.match(error, /open failed: cluster lock path identity changed between/);
  disk.files.delete(LOCK_PATH);
  const beganMs = clock.now();
  for (const { error } of await generation(3n))
    assert.match(error, /open failed: cluster lock file was missing or empty between/);
  // If the file existed earlier, the masters fail promptly instead of waiting for it to appear.
  assert.ok(clock.now() - beganMs < 2_000, `${clock.now() - beganMs} ms`);
});
