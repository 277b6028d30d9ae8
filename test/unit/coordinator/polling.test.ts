import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HEARTBEAT_MS } from '../../../src/base/records/timing.ts';
import {
  pollIntervalFor,
  type PollFacts,
} from '../../../src/coordinator/lifecycle/rules/polling.ts';

const BUSY: PollFacts = {
  isRoot: false,
  isRenewalDue: false,
  isWaitingForPeers: false,
  hasIdleWorkers: false,
  waitedMs: 0,
  floorMs: 0,
  largeView: null,
};

const intervalMs = (facts: Partial<PollFacts>): number =>
  pollIntervalFor({ beatMs: 3_000, pollMs: 2_000 }, { ...BUSY, ...facts });

test('a master polls frequently only while it expects updates from peers', () => {
  assert.equal(intervalMs({}), 1_000);
  assert.equal(intervalMs({ isWaitingForPeers: true }), 25);
  assert.equal(intervalMs({ hasIdleWorkers: true }), 1_000);
  assert.equal(intervalMs({ hasIdleWorkers: true, isRoot: true }), 25);
});

test('a due renewal resets the polling backoff on every master except the root master', () => {
  const waitedMs = 60_000;
  assert.equal(intervalMs({ waitedMs }), 2_000);
  assert.equal(intervalMs({ waitedMs, isRenewalDue: true }), HEARTBEAT_MS);
  assert.equal(intervalMs({ waitedMs, isRenewalDue: true, isRoot: true }), 3_000);
});

test('in a large view, masters poll a silent root master slowly and cap their backoff while awaiting items', () => {
  const waiting = { isWaitingForPeers: true, floorMs: 100 };
  const largeView = { rootSilentMs: 0, awaitsItems: true };
  assert.equal(intervalMs({ ...waiting, largeView }), 100);
  assert.equal(intervalMs({ ...waiting, largeView, waitedMs: 60_000 }), 500);
  assert.equal(intervalMs({ ...waiting, largeView: { ...largeView, rootSilentMs: 6_001 } }), 1_000);
});
