/**
 * Exhaustively searches the handover of a named lock, with two view changes and one lost reply. The
 * protocol must have no violation, and each deliberate bug must produce its expected ones. A state
 * is `stuck` if some current member can never get the lock.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { handoverModel } from './locks/handover-model.ts';
import { search } from './slots/search.ts';

const ACTIONS =
  'add discard enter evict exit grant lose queue rebuild release remove report succeed watch';

for (const [when, founders, moreActions] of [
  ['members are evicted', ['a', 'b', 'c'], []],
  ['a newcomer joins or replaces them', ['a', 'b'], ['found', 'join']],
] as const)
  test(`P-268: a lock has one current holder and rising tokens, however late members learn that ${when}`, (context) => {
    const { states, actions, violations } = search(handoverModel({ founders }));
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
    const { violations } = search(handoverModel({ founders: ['a', 'b', 'c'], bug }), expected);
    for (const kind of expected) assert.ok(violations.has(kind), kind);
  });
