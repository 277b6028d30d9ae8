/**
 * Tests the parts of handling a file server outage that can be checked without a cluster: causes,
 * limits, clocks and records.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { withLikelyCause } from '../../../src/base/mounts/mount-diagnoses.ts';
import type { OutageEvent } from '../../../src/base/ports/outages.ts';
import type { Note } from '../../../src/base/records/generated/note.ts';
import { decodeProofFailure } from '../../../src/base/records/proof-failure.ts';
import { MEMBERSHIP_DEFAULTS } from '../../../src/coordinator/members/options.ts';
import { isInconclusive, outageTimeoutOf } from '../../../src/coordinator/members/outage-policy.ts';
import { OutageTracker } from '../../../src/host/fs/hangs/outages.ts';
import type { RunTimer } from '../../../src/host/workers/command/run-clock.ts';
import { TimeLimit } from '../../../src/host/workers/command/time-limit.ts';
import { mergeOutages } from '../../../src/jobs/reader/rules/outages.ts';

/** The messages of failed lock proofs, as release 0.4.0 writes them. */
const FAILURES = {
  disconnected:
    'master 0 local probe failed: client identity probe raised: look at /job: ENOTCONN (socket is not connected)',
  timeout: 'timed out waiting for masters [1]',
  'file-call-hung':
    'master 0 released failed: writing the nonce did not return before the deadline',
  'lock-call-hung':
    'master 1 held failed: taking the cluster lock did not return before the deadline',
  'granted-twice': 'master 1 excluded failed: got the lock while another master held it (master 0)',
  'no-lock-service':
    'master 0 held failed: holder lock state was failed: flock failed with ENOLCK: no',
  'lock-process-lost': 'holder lock state was failed: flock: the lock process ended with SIGKILL',
  other: 'master 0 open failed: cluster lock record identity mismatch',
};

test('proof failure messages from released versions are classified correctly', () => {
  for (const [kind, text] of Object.entries(FAILURES))
    assert.equal(decodeProofFailure(text).kind, kind);
});

test('P-331: a proof is retried only if inconclusive, and never after a lock was granted twice', () => {
  const repeated = (options: object, wasStalled: boolean): string[] =>
    Object.values(FAILURES)
      .map(decodeProofFailure)
      .filter((each) => isInconclusive(each, { ...MEMBERSHIP_DEFAULTS, ...options }, wasStalled))
      .map(({ kind }) => kind);
  assert.deepEqual(repeated({}, false), [
    'disconnected',
    'timeout',
    'file-call-hung',
    'lock-call-hung',
  ]);
  assert.deepEqual(repeated({ memberTtlMs: 5_000 }, true), ['timeout']);
  assert.deepEqual(
    repeated({}, true),
    Object.keys(FAILURES).filter((kind) => kind !== 'granted-twice'),
  );
});

test('a killed lock process is not blamed on the mount', () => {
  const mount = { type: 'nfs', source: 'server:/', options: 'rw,vers=3,nolock' };
  const facts = new Map([[0, { host: 'node1', kernel: '', mount }]]);
  assert.match(withLikelyCause(FAILURES['granted-twice'], facts), /likely cause/);
  assert.doesNotMatch(withLikelyCause(FAILURES['lock-process-lost'], facts), /likely cause/);
});

test('P-330: --fail-fast and short timeouts disable the outage timeout unless it is set explicitly', () => {
  assert.equal(outageTimeoutOf(MEMBERSHIP_DEFAULTS), 1_800_000);
  assert.equal(outageTimeoutOf({ ...MEMBERSHIP_DEFAULTS, memberTtlMs: 3_600_000 }), 7_230_000);
  for (const quick of [{ failFast: true }, { memberTtlMs: 29_000 }, { clusterTimeoutMs: 29_000 }]) {
    assert.equal(outageTimeoutOf({ ...MEMBERSHIP_DEFAULTS, ...quick }), null);
    assert.equal(
      outageTimeoutOf({ ...MEMBERSHIP_DEFAULTS, ...quick, outageTimeoutMs: 9_000 }),
      9_000,
    );
  }
});

test('overlapping, consecutive and late-reported slow calls are merged into one outage', () => {
  let nowMs = 10_000;
  const tracker = new OutageTracker(() => nowMs);
  const events: OutageEvent[] = [];
  const unsubscribe = tracker.subscribe((event) => events.push(event));
  const call = { call: 'fsync', path: '/job/file', waitedMs: 10_000 };
  const [pool, host] = [{}, {}];
  tracker.report(pool, call);
  nowMs = 20_000;
  tracker.reportBlocked(call);
  assert.equal(tracker.sinceLastMs, 0);
  tracker.report(pool, null);
  nowMs = 100_000;
  tracker.reportBlocked({ ...call, waitedMs: 80_000 });
  tracker.report(host, call);
  unsubscribe();
  assert.deepEqual(events, [
    { kind: 'outage', ...call },
    { kind: 'recovered', durationMs: 100_000 },
  ]);
  assert.equal(tracker.totalMs, 100_000);
});

test('an outage does not count towards a time limit, even if the limit expires during it', async () => {
  const state = { nowMs: 0, isOutage: true, exceededAtMs: 0 };
  const timers: RunTimer[] = [];
  const after = (ms: number, action: () => void): RunTimer => {
    const timer = { dueMs: state.nowMs + ms, action };
    timers.push(timer);
    return timer;
  };
  const fireNext = async (): Promise<void> => {
    const timer = timers.shift();
    assert.ok(timer);
    state.nowMs = timer.dueMs;
    timer.action();
    await nextTurn();
  };
  const limit = new TimeLimit({
    clock: { now: () => state.nowMs, after, cancel: () => {} },
    timeoutMs: 20_000,
    checkForOutage: async () => state.isOutage,
    onExceeded: () => (state.exceededAtMs = state.nowMs),
  });
  state.nowMs = 5_000;
  limit.noteHeartbeat(false);
  await fireNext();
  Object.assign(state, { nowMs: 25_000, isOutage: false });
  limit.noteHeartbeat(true);
  while (timers.length > 0) await fireNext();
  assert.equal(state.exceededAtMs, 40_000);
});

test('the outages that several hosts have recorded are merged where they overlap', () => {
  const notes = (host: string, ...seconds: number[]): Note[] =>
    seconds.map((second, index) => ({
      schema: 'flockstep-note-v1',
      at: 1000 * second,
      kind: index % 2 === 0 ? 'outage' : 'recovered',
      text: `read on ${host}`,
      host,
    }));
  assert.deepEqual(mergeOutages([notes('b', 2, 100, 500), notes('a', 1, 40)]), [
    { beganAt: 1_000, endedAt: 100_000, hosts: ['a', 'b'], call: 'read on a' },
    { beganAt: 500_000, endedAt: null, hosts: ['b'], call: 'read on b' },
  ]);
});
