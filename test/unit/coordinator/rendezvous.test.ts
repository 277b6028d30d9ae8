import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  timingDigest,
  qualificationDigest,
} from '../../../src/coordinator/members/rules/configuration.ts';
import { configurationDigest } from '../../../src/runner/master/configuration.ts';
import type { Roster } from '../../../src/base/records/generated/roster.ts';
import type { View } from '../../../src/base/records/generated/view.ts';
import {
  decideJoin,
  decideRendezvous,
  type RendezvousCandidate,
  type PreviousMember,
  type RendezvousSnapshot,
} from '../../../src/coordinator/members/rules/rendezvous.ts';
import { latestViewNumber, validateView } from '../../../src/coordinator/members/rules/view.ts';
import { golden } from '../../support/golden.ts';
import { defaults } from '../../model/cluster.ts';

const id = (index: number): string => String(index).padStart(32, '0');

const roster = (index: number, change: Partial<Roster> = {}): Roster => ({
  schema: 'flockstep-roster-v1',
  run: 'r',
  incarnation: id(index),
  rank: index,
  size: 2,
  epoch: '',
  clusterKey: '',
  configuration: 'c'.repeat(64),
  capacity: 4096,
  wants: 'found',
  timing: 't'.repeat(64),
  host: `h${index}`,
  pid: 100 + index,
  digest: '0'.repeat(64),
  ...change,
});

const candidate = (r: Roster, live = true): RendezvousCandidate => ({
  roster: r,
  live,
  failure: null,
});

const sight = (
  candidates: RendezvousCandidate[],
  change: Partial<RendezvousSnapshot> = {},
): RendezvousSnapshot => ({
  self: candidates[0]?.roster ?? roster(0),
  candidates,
  previous: null,
  ...change,
});

const previousView = (
  run: string,
  state: PreviousMember['state'],
): RendezvousSnapshot['previous'] => {
  const view: View = {
    schema: 'flockstep-view-v1',
    epoch: 'e'.repeat(64),
    view: 3,
    run,
    previous: '',
    configuration: 'c'.repeat(64),
    members: [{ rank: 0, incarnation: id(9), capacity: 4096, host: 'old', pid: 9 }],
    cause: { kind: 'founded', joined: [id(9)], left: [], evicted: [] },
    digest: 'd'.repeat(64),
  };
  return { view, members: [{ member: view.members[0] as View['members'][number], state }] };
};

test('P-20: only rank 0 proposes the view, in rank order, once all masters are alive', () => {
  const both = [candidate(roster(0)), candidate(roster(1))];
  const judged = decideRendezvous(sight(both));
  assert.equal(judged.kind, 'propose');
  assert.deepEqual(
    judged.kind === 'propose' && judged.members.map((member) => [member.rank, member.incarnation]),
    [
      [0, id(0)],
      [1, id(1)],
    ],
  );
  assert.equal(decideRendezvous(sight([...both].reverse())).kind, 'wait');
});

test("P-21: a dead master's roster record does not count toward forming a view", () => {
  const judged = decideRendezvous(sight([candidate(roster(0)), candidate(roster(1), false)]));
  assert.equal(judged.kind, 'wait');
});

test('P-22: two live masters with the same rank cause every master to fail with E_IN_USE', (t) => {
  const twins = [candidate(roster(0)), candidate(roster(1)), candidate(roster(2, { rank: 1 }))];
  for (const self of twins) {
    const judged = decideRendezvous(sight(twins, { self: self.roster }));
    assert.equal(judged.kind === 'refuse' && judged.code, 'E_IN_USE');
    golden(t, judged.kind === 'refuse' ? judged.text : '');
  }
});

test('P-23: new masters fail if the previous view is alive, wait if it is silent and replace it if it is gone', (t) => {
  const both = [candidate(roster(0)), candidate(roster(1))];
  const alive = decideRendezvous(sight(both, { previous: previousView('other', 'alive') }));
  assert.equal(alive.kind === 'refuse' && alive.code, 'E_IN_USE');
  golden(t, alive.kind === 'refuse' ? alive.text : '');
  const same = decideRendezvous(sight(both, { previous: previousView('r', 'alive') }));
  assert.equal(same.kind === 'refuse' && same.code, 'E_IN_USE');
  golden(t, same.kind === 'refuse' ? same.text : '');
  assert.equal(
    decideRendezvous(sight(both, { previous: previousView('other', 'unknown') })).kind,
    'wait',
  );
  assert.equal(
    decideRendezvous(sight(both, { previous: previousView('other', 'gone') })).kind,
    'propose',
  );
});

test('P-24: a mismatch in size, options or epoch is rejected with an error that names the difference', (t) => {
  for (const change of [
    { size: 3 },
    { configuration: 'd'.repeat(64) },
    { epoch: 'a'.repeat(64) },
    { rank: null },
  ] as const) {
    const judged = decideRendezvous(sight([candidate(roster(0)), candidate(roster(1, change))]));
    assert.equal(judged.kind === 'refuse' && judged.code, 'E_RENDEZVOUS');
    golden(t, judged.kind === 'refuse' ? judged.text : '');
  }
  const asked = roster(0, { epoch: 'f'.repeat(64) });
  const judged = decideRendezvous(
    sight([candidate(asked)], { previous: previousView('r', 'gone') }),
  );
  assert.equal(judged.kind === 'refuse' && judged.code, 'E_EPOCH');
});

test('P-24: a mismatch error lists only the differing options that masters must share', (t) => {
  const limits = { memberTtlMs: 30_000, clusterTimeoutMs: 30_000 };
  const options = {
    command: ['/mnt/a/solve', '{}'],
    feedback: false,
    timeoutMs: 1_000,
    maxAttempts: 3,
    acceptExit: [0],
    shards: 4,
    renewIntervalMs: 60_000,
    renewJitter: 0.1,
    ...limits,
  };
  const announced = (index: number, change: Partial<typeof options> = {}): Roster => {
    const all = { ...defaults, ...options, ...change };
    return roster(index, { configuration: configurationDigest(all), timing: timingDigest(all) });
  };
  const self = announced(0);
  const judged = (other: Roster): string[] => {
    const met = decideRendezvous(sight([candidate(self), candidate(other)]));
    const previous = previousView('r', 'alive');
    assert.ok(previous);
    const view = { ...previous.view, configuration: other.configuration };
    const sightOfJoiner = {
      self,
      previous: { ...previous, view },
      member: other,
      requiresRun: false,
    };
    return [met, decideJoin(sightOfJoiner)].map((each) =>
      each.kind === 'refuse' ? `${each.code} ${each.text}` : each.kind,
    );
  };
  assert.deepEqual(judged(announced(1, { command: ['/mnt/b/solve', '{}'] })), ['propose', 'wait']);
  for (const [change, names] of [
    [{ command: ['solve'] }, 'the command'],
    [{ feedback: true }, '--feedback'],
    [{ timeoutMs: 2_000 }, '--timeout'],
    [{ maxAttempts: 4 }, '--max-attempts'],
    [{ acceptExit: [0, 1] }, '--accept-exit'],
    [{ shards: 8 }, '--shards'],
    [{ memberTtlMs: 9_000 }, '--member-ttl'],
    [{ clusterTimeoutMs: 9_000 }, '--cluster-timeout'],
    [{ renewIntervalMs: 30_000 }, '--renew-interval'],
    [{ renewJitter: 0.2, shards: 8, timeoutMs: 1 }, '--timeout, --shards and --renew-jitter'],
  ] as const)
    for (const text of judged(announced(1, change as Partial<typeof options>)))
      assert.match(
        text,
        new RegExp(`^E_RENDEZVOUS .* different options than this master; they differ in ${names}$`),
      );
  const proving = (renewals: number) => qualificationDigest({ ...limits, renewals });
  const refusals = judged({ ...self, configuration: proving(0) });
  for (const text of refusals) assert.match(text, /^E_RENDEZVOUS /);
  golden(t, refusals.join());
  const [first, second] = [0, 1].map((rank) => roster(rank, { configuration: proving(rank) }));
  assert.ok(first && second);
  const met = decideRendezvous(sight([candidate(first), candidate(second)]));
  assert.equal(met.kind === 'refuse' && met.code, 'E_RENDEZVOUS');
  golden(t, met.kind === 'refuse' ? met.text : '');
});

test('P-25: masters without ranks are ordered by incarnation ID, and surplus masters wait', () => {
  const free = [3, 1, 2].map((index) => candidate(roster(index, { rank: null })));
  const [third, first] = [free[0], free[1]];
  assert.ok(third && first);
  const judged = decideRendezvous(sight(free, { self: first.roster }));
  assert.deepEqual(
    judged.kind === 'propose' && judged.members.map((member) => member.incarnation),
    [id(1), id(2)],
  );
  assert.equal(decideRendezvous(sight(free, { self: third.roster })).kind, 'wait');
});

test("one master's failure during rendezvous fails the other masters too", (t) => {
  const failed: RendezvousCandidate = {
    ...candidate(roster(1)),
    failure: { code: 'E_STORE', text: 'disk' },
  };
  const judged = decideRendezvous(sight([candidate(roster(0)), failed]));
  assert.equal(judged.kind, 'refuse');
  golden(t, judged.kind === 'refuse' ? judged.text : '');
});

test('unrelated file names are ignored when numbering views, and a view must match its file name', () => {
  assert.equal(latestViewNumber([]), 0);
  assert.equal(
    latestViewNumber(['1.json', '12.json', '9.json', '13.tmp', '.nfs1', '007.json']),
    12,
  );
  const view = previousView('r', 'gone')?.view;
  assert.ok(view);
  assert.equal(validateView(view, 3), null);
  assert.match(validateView(view, 4) ?? '', /indicates view 4/);
  const twice = { ...view, members: [...view.members, { ...view.members[0], rank: 1 }] } as View;
  assert.match(validateView(twice, 3) ?? '', /twice/);
});
