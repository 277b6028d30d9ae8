/** Tests the order of the steps that commit a result, and what happens when each one fails. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CommitPath,
  type CommittableAttempt,
  type CommitContext,
  type LedgerDecision,
} from '../../../src/runner/commit/commit.ts';
import { lostOutput } from '../../../src/runner/commit/stage-errors.ts';
import { storeError } from '../../../src/base/errors/errors.ts';
import { openResult } from '../../../src/base/records/result.ts';
import type { ResultPort } from '../../../src/base/ports/results.ts';
import { summarizeAttempt, noResult } from '../../../src/runner/scheduler/attempt.ts';

const STALE: LedgerDecision = { ok: false, refusal: 'stale' };
const LONG = { sha256: 'c'.repeat(64), bytes: 100_000 };
const MEMBER_TTL_MS = 10_000;

const failedSync = (): Error => lostOutput(storeError('sync', '/stdout', { code: 'EIO' }));

const attemptWith = ({ token = 1, attempts = 1, needsRecord = true } = {}): CommittableAttempt => {
  const lease = { item: 'a'.repeat(64), token, attempts, name: 'x', bytes: 1, adopted: false };
  const result = { ...noResult(lease, 1), spooled: { stdout: LONG.bytes, stderr: null } };
  const summary = summarizeAttempt(result, lease, { host: '', finding: null });
  return { lease, result, summary, hasStage: true, needsRecord };
};

const scene = (corpus: Partial<ResultPort> = {}, ledger: Partial<CommitContext['ledger']> = {}) => {
  const calls: string[] = [];
  let nowMs = 0;
  const noted =
    <T>(call: string, answer: T) =>
    async (): Promise<T> => {
      calls.push(call);
      return answer;
    };
  const commit = new CommitPath({
    epoch: 'e'.repeat(64),
    options: { maxAttempts: 2, memberTtlMs: MEMBER_TTL_MS },
    clock: { now: () => nowMs, wall: () => nowMs, sleep: async () => undefined },
    awaitValidProof: async () => undefined,
    adopt: noted('adopt', undefined),
    corpus: {
      stage: noted('stage', '/out'),
      inventory: noted('inventory', { files: [] }),
      resultFiles: async () => [],
      spooled: async () => ({ stdout: LONG, stderr: null }),
      seal: noted('seal', undefined),
      publish: noted('publish', 'published' as const),
      settle: noted('sync', undefined),
      publishFailure: noted('publish failure', undefined),
      supersede: async (_, token) => void calls.push(`supersede ${token}`),
      discard: noted('discard', undefined),
      ...corpus,
    },
    ledger: {
      accept: () => assert.fail('nothing is accepted'),
      complete: noted<LedgerDecision>('complete', { ok: true, phase: 'done' }),
      beginCommit: noted<LedgerDecision>('commit', { ok: true, phase: 'committing' }),
      finishCommit: noted<LedgerDecision>('finish', { ok: true, phase: 'done' }),
      fail: noted<LedgerDecision>('fail', { ok: true, phase: 'failed' }),
      committing: () => [],
      item: () => null,
      ...ledger,
    },
  });
  return { calls, commit, pass: (ms: number) => (nowMs += ms) };
};

test("a successful attempt's record is built, committed to the ledger, published and synced before the item is marked finished", async () => {
  const { calls, commit } = scene();
  await commit.commitSuccess(attemptWith(), []);
  assert.equal(commit.unfinished, 1);
  await commit.flush();
  assert.deepEqual(calls, ['seal', 'commit', 'publish', 'adopt', 'sync', 'finish', 'discard']);
  assert.equal(commit.unfinished, 0);
});

test('if the sync fails, the item is not finished and its staged files are kept', async () => {
  const { calls, commit } = scene({ settle: () => Promise.reject(new Error('no')) });
  await commit.commitSuccess(attemptWith(), []);
  await assert.rejects(commit.flush(), /no/);
  assert.equal(calls.at(-1), 'adopt');
});

test('staged files are kept if another master has taken over the item', async () => {
  const { calls, commit } = scene({}, { finishCommit: async () => STALE });
  await commit.commitSuccess(attemptWith(), []);
  await commit.flush();
  assert.equal(calls.at(-1), 'sync');
});

test('published results are due to be synced once 1024 are waiting or 20 s have passed', async () => {
  const one = scene();
  await one.commit.commitSuccess(attemptWith(), []);
  one.pass(19_999);
  assert.ok(!one.commit.isFlushDue);
  one.pass(1);
  assert.ok(one.commit.isFlushDue);
  const { commit } = scene();
  for (let token = 1; token <= 1_024; token++) {
    assert.ok(!commit.isFlushDue);
    await commit.commitSuccess(attemptWith({ token }), []);
  }
  assert.ok(commit.isFlushDue);
});

test('publishing one attempt twice violates an invariant', async () => {
  const { commit } = scene();
  await commit.commitSuccess(attemptWith(), []);
  await assert.rejects(commit.commitSuccess(attemptWith(), []), { code: 'E_INVARIANT' });
});

test('the output directory is updated before the ledger records an item that failed or had no output', async () => {
  const silent = scene();
  await silent.commit.commitSuccess(attemptWith({ needsRecord: false }), []);
  assert.deepEqual(silent.calls, ['supersede 1', 'complete', 'discard']);
  const failed = scene();
  await failed.commit.failure(attemptWith({ token: 2, attempts: 2 }), 'bad', { final: false });
  assert.deepEqual(failed.calls, ['supersede 2', 'publish failure', 'fail', 'discard']);
});

test('a failure that will be tried again publishes nothing', async () => {
  const { calls, commit } = scene({}, { fail: async () => ({ ok: true, phase: 'pending' }) });
  await commit.failure(attemptWith(), 'bad', { final: false });
  assert.deepEqual(calls, ['discard']);
});

test('a failure record is withdrawn if the lease was revoked', async () => {
  const { calls, commit } = scene({}, { fail: async () => STALE });
  await commit.failure(attemptWith(), 'bad', { final: true });
  assert.deepEqual(calls, ['supersede 1', 'publish failure', 'supersede 2', 'discard']);
});

test('an item with no output gets a result record only if an older row in a results table may need replacing', async () => {
  for (const token of [1, 2]) {
    const { calls, commit } = scene({
      mayHaveTableLine: async (wasGrantedBefore) => wasGrantedBefore,
    });
    const attempt = attemptWith({ token, needsRecord: false });
    await commit.commitSuccess(attempt, []);
    await commit.failure(attempt, 'bad', { final: true });
    assert.equal(calls.includes('publish'), token === 2);
    assert.equal(calls.includes('publish failure'), token === 2);
  }
});

test('output that fails to sync is not committed, and persistent sync failures terminate the master', async () => {
  const { calls, commit, pass } = scene({ seal: () => Promise.reject(failedSync()) });
  for (let token = 1; token <= 10; token++)
    assert.deepEqual(await commit.commitSuccess(attemptWith({ token }), []), {
      lost: true,
      errno: 'EIO',
    });
  pass(MEMBER_TTL_MS);
  await assert.rejects(commit.commitSuccess(attemptWith(), []), {
    code: 'E_STORE',
    message: /EIO/,
  });
  assert.deepEqual(calls, []);
});

test('a failure whose long output cannot be synced is recorded without that file', async () => {
  const files: unknown[] = [];
  const { commit } = scene({
    publishFailure: async (_item, _token, record) => {
      const opened = openResult(record);
      assert.ok(opened.ok);
      files.push(opened.value.stdout.file);
      if (files.length === 1) throw failedSync();
    },
  });
  await commit.failure(attemptWith(), 'bad', { final: true });
  assert.deepEqual(files, [LONG, undefined]);
});

test('a failure whose files cannot be synced is not recorded, so that its command runs again', async () => {
  const { calls, commit } = scene({ publishFailure: () => Promise.reject(failedSync()) });
  const files = [{ name: 'kept', ...LONG }];
  assert.deepEqual(await commit.failure(attemptWith(), 'bad', { final: true }, files), {
    lost: true,
  });
  assert.deepEqual(calls, ['supersede 1']);
});
