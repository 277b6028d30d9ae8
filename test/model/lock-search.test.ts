/**
 * Exhaustively searches the handover of a named lock, through any one view change. The
 * protocol must have no violation, and each deliberate bug must produce its expected ones. A state
 * is `stuck` if some current member can never get the lock.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { handoverModel } from './locks/handover-model.ts';
import { search } from './slots/search.ts';

const ACTIONS =
  'add discard enter evict exit grant queue rebuild release remove report succeed watch';
const THREE = { founders: ['a', 'b', 'c'], viewChanges: 1, losesReply: false };

for (const [when, options, moreActions] of [
  ['one of three is evicted', THREE, []],
  [
    'a newcomer has joined or replaced them',
    { founders: ['a', 'b'], viewChanges: 1, losesReply: true },
    ['found', 'join', 'lose'],
  ],
] as const)
  test(`P-268: a lock has one current holder and rising tokens, however late members learn that ${when}`, (context) => {
    const { states, actions, violations } = search(handoverModel(options));
    context.diagnostic(`${states} states`);
    assert.deepEqual(Object.fromEntries(violations), {});
    assert.deepEqual(actions, new Set([...ACTIONS.split(' '), ...moreActions]));
  });

for (const [bug, expected] of [
  ['trusts-own-view', ['two holders', 'token fell', 'lost block succeeded']],
  ['accepts-former-root', ['two holders']],
  ['new-root-starts-empty', ['two holders']],
] as const)
  test(`the search finds the violations of a member that has the bug ${bug}`, () => {
    const { violations } = search(handoverModel({ ...THREE, bug }), expected);
    for (const kind of expected) assert.ok(violations.has(kind), kind);
  });
