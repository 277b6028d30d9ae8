/**
 * Tests that incoming calls and replies alone do not trigger an iteration of a master's main loop,
 * while all other events do.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WakeupFilter } from '../../src/coordinator/lifecycle/wakeup-filter.ts';
import type { PeerRegister } from '../../src/coordinator/members/peers.ts';
import { DirectoryWakeup } from '../../src/host/fs/registers/wakeup.ts';
import { JobInView } from '../../src/runner/master/view-work.ts';
import { startCluster } from '../../src/testing/index.ts';

test('P-188: a stream of RPC calls wakes the main loop of a master only about ten times a second, not once per call', async (t) => {
  const cluster = await startCluster({
    masters: 2,
    clients: 1,
    faults: { synchronousMs: 1 },
    memberOf: () => ({ procedures: { echo: { effect: 'none', run: (args: object) => args } } }),
  });
  t.after(() => cluster.close());
  const caller = cluster.members[1] ?? assert.fail('there are two members');
  await caller.call(0, 'echo', {});
  const { mock } = t.mock.method(JobInView.prototype, 'step');
  const untilMs = cluster.now + 300;
  let calls = 0;
  for (; cluster.now < untilMs; calls += 1) await caller.call(0, 'echo', {});
  const turns = mock.callCount() / 2;
  assert.ok(calls > 20 && turns >= 2 && turns < 10, `${turns} iterations for ${calls} calls`);
});

test("the main loop wakes for a peer's state change, an explicit wakeup or a new caller, but not for RPC traffic", () => {
  const findsOnlyMail = ({ patch = {}, isNudged = false, calling = [1] }): boolean => {
    const frame = { stop: null, calls: [1], sequence: 1 };
    const peer = {
      frame,
      poll: () => (peer.frame = { ...frame, calls: [2], sequence: 2, ...patch }),
    };
    const all = [peer as unknown as PeerRegister];
    const partners = { all, changed: all, calling: [1], read: peer.poll };
    const wakeup = new DirectoryWakeup({ clock: { now: () => 0 }, watched: null });
    const check = new WakeupFilter(partners, wakeup);
    partners.calling = calling;
    wakeup.nudge(isNudged ? undefined : 'mail');
    return check.findsOnlyRpcTraffic();
  };
  const cases = [{}, { patch: { stop: { kind: 'now' } } }, { isNudged: true }, { calling: [1, 2] }];
  assert.deepEqual(cases.map(findsOnlyMail), [true, false, false, false]);
});
