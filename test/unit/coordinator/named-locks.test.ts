/**
 * Tests races in the protocol for named locks, which a program's members request from root.
 * Simulations rarely produce these races, so each test supplies the reply to every call itself.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { Condition } from '../../../src/base/async/waiting.ts';
import type { LockCall } from '../../../src/base/records/generated/lock-call.ts';
import type { LockReply } from '../../../src/base/records/generated/lock-reply.ts';
import type { View } from '../../../src/base/records/record-kinds.ts';
import type { GroupContext } from '../../../src/coordinator/group/context.ts';
import { LockRequester } from '../../../src/coordinator/group/locks/requester.ts';
import {
  nextLockToken,
  TOKENS_PER_VIEW,
} from '../../../src/coordinator/group/locks/rules/table.ts';
import { LockServer } from '../../../src/coordinator/group/locks/server.ts';
import { Rosters } from '../../../src/coordinator/group/rosters.ts';
import type { CallResult } from '../../../src/coordinator/rpc/index.ts';

const { signal } = new AbortController();
const KEY = '0'.repeat(64);
const replied = (result: LockReply): CallResult => ({ kind: 'replied', ok: true, result });
const granted = (serial: number, token: number): LockReply => ({
  type: 'decided',
  decisions: [{ serial, state: 'granted', token }],
});

const viewOf = (view: number, ...ids: string[]): View =>
  ({
    view,
    cause: { kind: 'founded' },
    members: ids.map((incarnation) => ({ incarnation })),
  }) as View;

/** One of the members a, b and c of view 1. */
const memberOf = (id: string) => {
  const rosters = new Rosters(id, viewOf(1, 'a', 'b', 'c'), null as never);
  const pending: { member: string; resolve: (result: CallResult) => void }[] = [];
  const timers = new Condition();
  const calls = {
    mayAnswer: true,
    call: (member: string) => new Promise((resolve) => pending.push({ member, resolve })),
  };
  const context = {
    rosters,
    link: { calls, isViewLatest: () => true },
    clock: { sleep: () => timers.wait() },
  } as unknown as GroupContext;
  const tick = async (): Promise<void> => {
    timers.notifyAll();
    await settle();
  };
  const answer = async (member: string, result: CallResult): Promise<void> => {
    await tick();
    const call = pending.shift();
    assert.equal(call?.member, member);
    call.resolve(result);
    await settle();
  };
  const server = new LockServer(context);
  const update = (from: string, sequence: number, change: { add?: number; remove?: number }) => {
    const add = change.add === undefined ? [] : [{ serial: change.add, key: KEY, mayWait: true }];
    const remove = change.remove === undefined ? [] : [change.remove];
    const call: LockCall = { type: 'update', view: rosters.view, sequence, add, remove };
    return server.update(call, { from, mark: 'mark', signal });
  };
  return { rosters, calls, requester: new LockRequester(context), tick, answer, update };
};

test("P-266: lock tokens never overflow into the next view's range or beyond the safe integers", () => {
  assert.equal(nextLockToken(2 * TOKENS_PER_VIEW - 2, 1), 2 * TOKENS_PER_VIEW - 1);
  assert.equal(nextLockToken(2 * TOKENS_PER_VIEW - 1, 1), null);
  assert.equal(nextLockToken(2 * TOKENS_PER_VIEW - 1, 2), 2 * TOKENS_PER_VIEW + 1);
  assert.equal(nextLockToken(0, 9_007_200), null);
});

test('P-268: a lock granted by a former root master is ignored', async () => {
  const { rosters, requester, answer } = memberOf('c');
  const request = requester.add('name', { mayWait: true });
  rosters.enter(viewOf(2, 'b', 'c'));
  await answer('a', replied(granted(1, 5)));
  assert.equal(request.token, null);
  await answer('b', replied(granted(1, 9)));
  assert.equal(await request.outcome.promise, 9);
});

test('P-268: a member defers using a granted lock while it may have been dropped', async () => {
  const { calls, requester, answer, tick } = memberOf('c');
  const request = requester.add('name', { mayWait: true });
  calls.mayAnswer = false;
  await answer('a', replied(granted(1, 5)));
  assert.equal(request.token, null);
  calls.mayAnswer = true;
  await tick();
  assert.equal(request.token, 5);
});

test("P-267: a member's report to a new root master includes locks granted just before the view change", async () => {
  const { rosters, requester, answer } = memberOf('c');
  const { key } = requester.add('name', { mayWait: true });
  const report = requester.report({ type: 'report', view: 2, after: 0 }, signal);
  await answer('a', replied(granted(1, 5)));
  rosters.enter(viewOf(2, 'b', 'c'));
  assert.deepEqual(await report, { type: 'reported', requests: [{ serial: 1, key, token: 5 }] });
});

test('P-267: a new root master retries failed lock queries and ignores members dropped in the meantime', async () => {
  const { rosters, answer, update } = memberOf('b');
  rosters.enter(viewOf(2, 'b', 'c'));
  const reply = update('b', 1, { add: 1 });
  await answer('b', { kind: 'unknown', text: 'lost', known: null });
  await answer('c', replied({ type: 'reported', requests: [{ serial: 1, key: KEY, token: 5 }] }));
  rosters.enter(viewOf(3, 'b'));
  await answer('b', replied({ type: 'reported', requests: [] }));
  assert.deepEqual(await reply, granted(1, 3 * TOKENS_PER_VIEW + 1));
});

test('P-265: lock updates that are duplicated, stale or from a dropped member are ignored', async () => {
  const { update } = memberOf('a');
  assert.deepEqual(await update('b', 1, { add: 1 }), await update('b', 2, { add: 1 }));
  await update('b', 3, { remove: 1 });
  await update('b', 1, { add: 1 });
  await update('dropped', 1, { add: 1 });
  assert.deepEqual(await update('c', 1, { add: 1 }), granted(1, TOKENS_PER_VIEW + 2));
});
