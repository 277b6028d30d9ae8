/**
 * Tests bulletins, the values that members post in their state files for others to read: which ones
 * a member accepts, and which answer it takes from root's bulletin.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { packAnswers, findReply } from '../../../src/coordinator/group/round-answers.ts';
import {
  PLAIN_BARRIER,
  type RootRequest,
} from '../../../src/coordinator/group/round-coordinator.ts';
import {
  announcementOfBulletin,
  verifiedBulletinBody,
} from '../../../src/coordinator/rpc/rules/bulletin.ts';

const A = 'a'.repeat(32);
const B = 'b'.repeat(32);
const POSITION = { serial: 7, view: 2, members: '0'.repeat(64), firstView: 1, after: 4 };
const MEMBER = { ownId: A, view: 2 };
const DONE = {
  state: 'done',
  outcome: { number: 5, view: 2, kind: 'values', value: { text: '[]' } },
} as const;

const give = (changes: Partial<typeof POSITION> = {}): RootRequest => ({
  type: 'give',
  position: { ...POSITION, ...changes },
  attempt: 0,
  part: PLAIN_BARRIER,
});

test("P-315: a member accepts a collective's result only if it contributed to that collective", () => {
  const answers = packAnswers([{ from: B, request: give(), reply: DONE }]);
  assert.deepEqual(findReply(answers, give(), MEMBER), DONE);
  assert.equal(findReply(answers, give({ after: 5 }), MEMBER), null, 'it knows the outcome');
  const newcomer = give({ view: 3, firstView: 3, after: 0 });
  assert.equal(findReply(answers, newcomer, { ownId: A, view: 3 }), null, 'it has joined later');
  assert.equal(
    findReply(answers, give({ view: 1 }), { ownId: A, view: 1 }),
    null,
    'it was dropped',
  );
});

test('P-315: a request to withdraw from a collective ignores replies to other members', () => {
  const request: RootRequest = { type: 'withdraw', position: POSITION, fault: null };
  const other = { from: B, request: give(), reply: DONE };
  assert.equal(findReply(packAnswers([other]), request, MEMBER), null);
  assert.deepEqual(
    findReply(packAnswers([other, { from: A, request, reply: DONE }]), request, MEMBER),
    DONE,
  );
});

test('P-315: when a collective fails, one reply serves all members and does not apply to their later requests', () => {
  const reply = { state: 'view', view: 2 } as const;
  const answers = packAnswers([A, B].map((from) => ({ from, request: give(), reply })));
  assert.equal(answers.replies.length, 1);
  assert.deepEqual(findReply(answers, give(), MEMBER), reply);
  assert.equal(findReply(answers, give({ serial: 8 }), MEMBER), null);
});

test('P-314: a collective message in a register is rejected if it was altered or has the wrong sender or cluster key', () => {
  const key = Buffer.alloc(32, 1);
  const bulletin = { from: A, number: 1, body: give() };
  const entry = announcementOfBulletin(bulletin, key);
  assert.deepEqual(verifiedBulletinBody(entry, A, key), give());
  assert.equal(verifiedBulletinBody(entry, B, key), null);
  for (const other of [null, Buffer.alloc(32, 2)])
    assert.equal(verifiedBulletinBody(announcementOfBulletin(bulletin, other), A, key), null);
  for (const change of [{ body: give({ serial: 8 }) }, { verifier: null }])
    assert.equal(
      verifiedBulletinBody({ ...entry, envelope: { ...entry.envelope, ...change } }, A, key),
      null,
    );
});
