/**
 * Tests the analysis of which group members wait for which, and how `why` and `status` report it.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberState } from '../../../src/base/records/generated/member-state.ts';
import type { Overview } from '../../../src/base/records/record-kinds.ts';
import { isRecentlySeen } from '../../../src/jobs/reader/liveness.ts';
import { BEAT_MS_MAX } from '../../../src/base/records/timing.ts';
import { groupText, interruptionText, memberLines } from '../../../src/display/text/group.ts';
import {
  groupOf,
  interruptedGroupOf,
  type ObservedMember,
} from '../../../src/jobs/reader/rules/group.ts';

type Wait = MemberState['waits'][number];
type Program = Partial<MemberState> & { readonly isSilent?: true };

const idOf = (rank: number): string => `${rank}`.padStart(32, '0');

const waitIn = (type: Wait['type'], ranks: number[] = [], more: Partial<Wait> = {}): Wait => ({
  type,
  members: ranks.map(idOf),
  count: 1,
  waitedMs: 180_000,
  ...more,
});

const waits = (...all: Wait[]): Program => ({ program: 'waits', waits: all });
const IN_ALLREDUCE = waits(waitIn('collective', [], { name: 'allreduce' }));
const receives = (...ranks: number[]): Program => waits(waitIn('receive', ranks));
const awaitsLock = (lock: string): Program => waits(waitIn('lock', [], { lock }));
const holds = (name: string, token = 1): Program => ({ locks: [{ name, token, heldMs: 240_000 }] });
const COMPUTES: Program = {};

/** The states are a minute old. A null stands for a member that has left. */
const group = (...programs: readonly (Program | null)[]) => {
  const observed = programs.flatMap((program, rank): ObservedMember[] => {
    if (program === null) return [];
    const { isSilent = false, ...fields } = program;
    const state = {
      at: 0,
      program: 'computes',
      waits: [],
      unreceived: [],
      ...fields,
    } as MemberState;
    const process = { incarnation: idOf(rank), host: `node${rank}`, pid: 1, lifecycle: 'running' };
    return [{ ...process, isAlive: !isSilent, silentMs: isSilent ? 12_000 : 0, state }];
  });
  return groupOf(observed, 60_000);
};

const CASES: Readonly<Record<string, readonly [readonly (Program | null)[], string]>> = {
  'a deadlock between a collective and a member waiting for a message': [
    [IN_ALLREDUCE, receives(0), IN_ALLREDUCE],
    'Probable deadlock: ranks 0 and 1 wait for each other. Ranks 0 and 2 have waited 4 min in allreduce ' +
      'for rank 1 (node1), which waits for a message from rank 0.',
  ],
  'a deadlock on two locks taken in opposite orders': [
    [
      { ...holds('a'), ...awaitsLock('b') },
      { ...holds('b'), ...awaitsLock('a') },
    ],
    'Probable deadlock: ranks 0 and 1 wait for each other. Rank 0 has waited 4 min for lock "b", held by ' +
      'rank 1 (node1), which waits for lock "a", held by rank 0. Rank 0 has held lock "a" for 5 min. ' +
      'Rank 1 has held lock "b" for 5 min.',
  ],
  'a wait for a lock whose holder is unknown and whose name contains a control character': [
    [awaitsLock('a\n'), awaitsLock('a\n')],
    'Ranks 0 and 1 have waited 4 min for lock "a\\n".',
  ],
  'a wait for a lock that its previous holder still reports holding': [
    [holds('a', 2), { ...holds('a', 1), ...awaitsLock('a') }],
    'Rank 1 has waited 4 min for lock "a", held by rank 0 (node0), which is busy computing. ' +
      'Rank 0 has held lock "a" for 5 min.',
  ],
  'a deadlock among three members that also blocks a fourth': [
    [receives(1), receives(2), receives(3), receives(1)],
    'Probable deadlock: ranks 1, 2 and 3 wait for each other in a cycle. Ranks 0 and 3 have waited 4 min ' +
      'for a message from rank 1 (node1), which waits for a message from rank 2 (node2), which waits for ' +
      'a message from rank 3.',
  ],
  'a chain of waits that ends at a busy member': [
    [IN_ALLREDUCE, receives(2), COMPUTES],
    'Rank 0 has waited 4 min in allreduce for ranks 1 and 2 (node1 and node2). Rank 1 has waited 4 min ' +
      'for a message from rank 2 (node2), which is busy computing.',
  ],
  'a wait for a member that entered the collective and then stopped sending heartbeats': [
    [IN_ALLREDUCE, { ...IN_ALLREDUCE, isSilent: true }],
    'Rank 0 has waited 4 min in allreduce for rank 1 (node1), which has sent no heartbeat for 12 s.',
  ],
  'a wait for a member that is suspended by a signal': [
    [receives(1), { program: 'stopped' }],
    'Rank 0 has waited 4 min for a message from rank 1 (node1), which is suspended by a signal.',
  ],
  'a wait for a message from any rank while one member is still busy': [
    [receives(), receives(0), COMPUTES],
    'Rank 0 has waited 4 min for a message from any rank. Rank 1 has waited 4 min for a message from ' +
      'rank 0. Rank 2 (node2) computes.',
  ],
  'a wait for a message from any rank as a deadlock if every member is waiting': [
    [receives(), receives(0)],
    'Probable deadlock: ranks 0 and 1 wait for each other. Rank 0 has waited 4 min for a message from ' +
      'any rank. Rank 1 has waited 4 min for a message from rank 0.',
  ],
  'a wait for a member that is busy while it has a receive pending': [
    [receives(1), { waits: [waitIn('receive', [0])] }],
    'Rank 0 has waited 4 min for a message from rank 1 (node1), which is computing and also waits for a message ' +
      'from rank 0.',
  ],
  'a wait for one message tag when a message with another tag has arrived': [
    [
      {
        ...waits(waitIn('receive', [1], { tag: 7 })),
        unreceived: [{ sender: idOf(1), tag: 8, count: 1 }],
      },
      COMPUTES,
    ],
    'Rank 0 has waited 4 min for a message with tag 7 from rank 1 (node1), which is busy computing. The inbox ' +
      'of rank 0 holds a message with tag 8 from rank 1 that its program has not asked for; ' +
      'check the tag and source.',
  ],
  'a deadlock between a collective and a member waiting for an item': [
    [IN_ALLREDUCE, waits(waitIn('claim'))],
    'Probable deadlock: ranks 0 and 1 wait for each other. Rank 0 has waited 4 min in allreduce for ' +
      'rank 1 (node1), which waits for an item.',
  ],
  'that all members are waiting for items': [
    [waits(waitIn('claim')), waits(waitIn('claim'))],
    'Ranks 0 and 1 have waited 4 min for an item.',
  ],
  "a wait using the communicator's original ranks after a member has left": [
    [{ ...receives(2), ranks: [0, 1, 2].map(idOf) }, null, COMPUTES],
    'Rank 0 has waited 4 min for a message from rank 2 (node2), which is busy computing.',
  ],
  'a wait in a large group using ranges of ranks': [
    Array.from({ length: 64 }, (_, rank) => (rank === 1 ? COMPUTES : IN_ALLREDUCE)),
    'Ranks 0 and 2 to 63 have waited 4 min in allreduce for rank 1 (node1), which is busy computing.',
  ],
};

for (const [name, [programs, text]] of Object.entries(CASES))
  test(`flockstep why explains ${name}`, () => assert.equal(groupText(group(...programs)), text));

test('a truncated member table still shows the member that the others are waiting for', () => {
  const programs = Array.from({ length: 9 }, (_, rank) => (rank === 7 ? COMPUTES : IN_ALLREDUCE));
  assert.deepEqual(memberLines(group(...programs), 3), [
    'rank  host   program',
    '   0  node0  has waited 4 min in allreduce for rank 7',
    '   7  node7  computes',
    'and 7 more members',
  ]);
});

test('members of an interrupted group are reported by their last known ranks', () => {
  const left = (rank: number, program: Program): [string, MemberState] => [
    idOf(rank),
    {
      host: 'node',
      pid: 1,
      rank,
      waits: [],
      ranks: [0, 1, 2, 3].map(idOf),
      ...program,
    } as MemberState,
  ];
  const states = new Map([left(3, COMPUTES), left(2, receives(1)), left(0, IN_ALLREDUCE)]);
  assert.equal(
    interruptionText(interruptedGroupOf(states)),
    'The group was interrupted: no member is alive, and ranks 0, 2 and 3 (node) had not finished. ' +
      'When the group stopped, rank 0 was waiting in allreduce; rank 2 was waiting for a message from rank 1.',
  );
});

test('flockstep why does not report a member as silent just for sending slower heartbeats than the root master', () => {
  const isSeen = (silentMs: number): boolean =>
    isRecentlySeen({ beatMs: 250, members: [{ silentMs }] } as Overview, 0);
  assert.deepEqual([isSeen(BEAT_MS_MAX + 1_000), isSeen(20_000)], [true, false]);
});
