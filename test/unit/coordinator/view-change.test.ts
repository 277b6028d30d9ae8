/**
 * Tests each kind of view change, and each reason for rejecting one. [P-170, P-171, P-172, P-173]
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Roster } from '../../../src/base/records/generated/roster.ts';
import type { View } from '../../../src/base/records/generated/view.ts';
import {
  allLeave,
  endsJob,
  neededChange,
  validateViewTransition,
  proposerPosition,
  type MemberStatus,
  type MemberState,
} from '../../../src/coordinator/members/rules/view-change.ts';
import { golden } from '../../support/golden.ts';

const name = (index: number): string => index.toString(16).padStart(32, '0');
const memberAt = (index: number, rank: number) => ({
  rank,
  incarnation: name(index),
  capacity: 4096,
  host: 'h',
  pid: 1 + index,
});
const viewOf = (view: number, members: readonly number[], changes: Partial<View> = {}): View => ({
  schema: 'flockstep-view-v1',
  epoch: 'e'.repeat(64),
  view,
  run: 'r',
  previous: 'p',
  configuration: 'c'.repeat(64),
  members: members.map(memberAt),
  digest: `d${view}`,
  cause: { kind: 'changed', joined: [], left: [], evicted: [] },
  ...changes,
});
const rosterOf = (index: number): Roster =>
  ({ incarnation: name(index), capacity: 4096, host: 'h', pid: 1 + index }) as Roster;
const sights = (...states: MemberState[]): MemberStatus[] =>
  states.map((state, index) => ({ member: memberAt(index, index), state }));

const change = (states: MemberState[], joiners: number[] = [], requalify = false) => {
  const members = sights(...states);
  return neededChange({ members, joiners: joiners.map(rosterOf), needsProof: requalify });
};

test('P-170 a proposed view change lists the members that joined, left or were evicted', () => {
  const table: [
    MemberState[],
    number[],
    boolean,
    [number[], number[], number[], number[]] | null,
  ][] = [
    [['here', 'here'], [], false, null],
    [['here', 'settling'], [], false, null],
    [['here', 'here'], [], true, [[0, 1], [], [], []]],
    [['here', 'lost', 'here'], [], false, [[0, 2], [], [], [1]]],
    [['lost', 'here'], [], false, [[1], [], [], [0]]],
    [['here', 'gone', 'leaving'], [], false, [[0], [], [1, 2], []]],
    [['here', 'here'], [9, 5], false, [[0, 1, 5, 9], [5, 9], [], []]],
    [['here', 'lost'], [1, 7], false, [[0, 7], [7], [], [1]]],
    [['leaving', 'settling'], [5], false, null],
    [['leaving', 'lost'], [5], false, [[0], [], [], [1]]],
    [['lost', 'gone'], [5], false, null],
  ];
  for (const [states, joiners, requalify, expected] of table) {
    const found = change(states, joiners, requalify);
    const label = `${states.join(' ')} ${joiners.join(' ')}`;
    if (expected === null) assert.equal(found, null, label);
    else {
      const [members, joined, left, evicted] = expected.map((list) => list.map(name));
      assert.deepEqual(
        found?.members.map(({ incarnation }) => incarnation),
        members,
        label,
      );
      assert.deepEqual(
        found?.members.map(({ rank }) => rank),
        [...(members ?? []).keys()],
      );
      assert.deepEqual(found?.cause, { kind: 'changed', joined, left, evicted }, label);
    }
  }
  assert.equal(allLeave(sights('leaving', 'lost')), true);
  assert.equal(allLeave(sights('leaving', 'here')), false);
});

test('P-173 live members propose view changes in rank order, ahead of leaving members and non-members', () => {
  const turns = (states: MemberState[]) =>
    [...states.keys(), 9].map((index) => proposerPosition(sights(...states), name(index)));
  assert.deepEqual(turns(['here', 'here', 'here']), [0, 1, 2, 3]);
  assert.deepEqual(turns(['lost', 'here', 'here']), [2, 0, 1, 2]);
  assert.deepEqual(turns(['leaving', 'here', 'gone']), [1, 0, 2, 2]);
});

test('P-171 an invalid view transition is rejected with a specific reason', (t) => {
  const before = viewOf(1, [0, 1, 2]);
  const cause = (joined: number[], left: number[], evicted: number[]): View['cause'] => ({
    kind: 'changed',
    joined: joined.map(name),
    left: left.map(name),
    evicted: evicted.map(name),
  });
  const next = (members: number[], said: View['cause'], changes: Partial<View> = {}) =>
    viewOf(2, members, { previous: before.digest, cause: said, ...changes });
  const founded: View['cause'] = { ...cause([7], [], []), kind: 'founded' };
  for (const view of [
    next([0, 2, 5], cause([5], [], [1])),
    next([0, 1, 2], cause([], [], [])),
    next([7], founded),
  ])
    assert.equal(validateViewTransition(before, view), null);
  const table: View[] = [
    next([1], { ...founded, joined: [name(1)] }),
    next([0, 2], cause([], [], [1]), { view: 3 }),
    next([0, 2], cause([], [], [1]), { previous: 'other' }),
    next([0, 2], cause([], [], [1]), { epoch: 'f'.repeat(64) }),
    next([0, 2], cause([], [], [1]), { run: 'other' }),
    next([0, 2], cause([], [], [1]), { configuration: 'x' }),
    next([0, 1, 2, 1], cause([1], [], [])),
    next([0, 2, 1], cause([1], [], [1])),
    next([0, 1, 2], cause([], [8], [])),
    next([0, 2], cause([], [], [])),
    next([2, 0], cause([], [], [1])),
    next([0, 1, 2, 5], cause([], [], [])),
  ];
  for (const view of table) golden(t, validateViewTransition(before, view));
});

test('P-182 errors that affect a single master do not end the job', () => {
  for (const code of [
    'E_EVICTED',
    'E_MEMBER_LOST',
    'E_INTERRUPTED',
    'E_SHUTDOWN',
    'E_STORE',
    'E_NO_SPACE',
  ])
    assert.equal(endsJob(code), false, code);
  for (const code of ['E_CONTROL', 'E_LOCK', 'E_RECORD', 'E_NEW'])
    assert.equal(endsJob(code), true, code);
});
