/**
 * Tests which cause `why` ranks first for each set of observations, and that every cause has a
 * message.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whyWithAllocations } from '../../../src/display/text/allocations.ts';
import { describeCause } from '../../../src/display/text/why.ts';
import {
  causesOf,
  hasRunFailed,
  needsAction,
  type JobDiagnosis,
  type MasterFacts,
  type NoteFacts,
  type WhyFacts,
} from '../../../src/jobs/reader/rules/why.ts';
import { golden } from '../../support/golden.ts';
import { excludeHostAdviceOf } from '../../../src/jobs/batch/systems/known.ts';

const master = (rank: number, more: Partial<MasterFacts> = {}): MasterFacts => ({
  rank,
  host: 'alpha',
  pid: 10 + rank,
  isAlive: true,
  lifecycle: 'running',
  silentMs: 0,
  held: 1,
  process: 'there',
  waitsIn: '',
  locks: null,
  isFailing: false,
  lastFailure: null,
  failure: null,
  ...more,
});

const items = (more: Partial<NonNullable<JobDiagnosis['items']>> = {}) => ({
  items: 10,
  pending: 4,
  leased: 2,
  committing: 0,
  done: 4,
  failed: 0,
  ...more,
});

const ENDED = items({ pending: 0, leased: 0, done: 10 });

const job = (more: Partial<JobDiagnosis> = {}): JobDiagnosis => ({
  masters: [master(0), master(1)],
  items: items(),
  isImporting: false,
  isWatching: false,
  isCutShort: false,
  memberTtlMs: 30_000,
  recent: { ended: 4, ms: 60_000 },
  running: [],
  usualMs: null,
  notes: [],
  proof: { elapsedMs: 200, clients: 2 },
  abort: null,
  ...more,
});

const seen = (more: Partial<JobDiagnosis> = {}, place: Partial<WhyFacts> = {}): WhyFacts => ({
  readMs: 0.1,
  spaces: [{ path: '/shared', freeBytes: 1e9, freeFiles: null }],
  arrived: [],
  job: job(more),
  ...place,
});

const kindsOf = (what: WhyFacts): string[] => causesOf(what).map(({ kind }) => kind);

const note = (more: Partial<NoteFacts>): NoteFacts => ({
  rank: 1,
  host: 'beta',
  kind: 'late-call',
  text: 'a call',
  agoMs: 3_000,
  code: '',
  ...more,
});

const PLACE = { typed: ['out'], dir: '/shared/out/.flockstep' };

const long = { name: 'big', word: 'big', rank: 0, host: 'alpha', runsMs: 3_600_000 };
const delayed = { name: 'a', word: 'a', reason: 'exit status 75', delayMs: 600_000, leftMs: null };
const silent = { isAlive: false, silentMs: 12_000 };

/** Proofs of three clients, newest first, each with the delays of ranks 0 to 2. */
const delaysOf = (...proofs: readonly (readonly number[])[]) =>
  proofs.map((all) => ({
    renewalDeadlineMs: 10_000,
    pollMs: 100,
    delays: all.map((ms, reader) => ({ holder: (reader + 2) % 3, reader, ms })),
  }));
const THREE = ['alpha', 'beta', 'gamma'].map((host, rank) => master(rank, { host }));
const FAILED = [master(0, { isAlive: false, lifecycle: 'failed' })];
const BROKEN_LOCK = {
  masters: FAILED,
  failedProof: {
    generation: '2',
    hosts: ['alpha', 'beta'],
    lock: 'flock',
    evidence: '/e/1.2.json',
  } as const,
  abort: {
    rank: 1,
    code: 'E_CONTROL',
    text: 'proving the lock again failed (renewal 2): master 1 excluded failed: got the lock',
  },
};

const SITUATIONS: readonly [string, WhyFacts, readonly string[]][] = [
  ['all is well', seen(), ['goes-well']],
  [
    'a dead master, whose items come back',
    seen({ masters: [master(0), master(1, { ...silent, process: 'absent' })] }),
    ['dead-master'],
  ],
  [
    'one of another host: nobody knows',
    seen({ masters: [master(0), master(1, { ...silent, process: 'unknown' })] }),
    ['silent-master'],
  ],
  [
    'who has left is no dead master',
    seen({ masters: [master(0), master(1, { ...silent, lifecycle: 'left' })] }),
    ['goes-well'],
  ],
  [
    'the one with a lock or with items first',
    seen({
      masters: [
        master(0),
        master(1, { ...silent, process: 'absent', held: 0 }),
        master(2, { ...silent, process: 'stopped', held: 3 }),
      ],
    }),
    ['sleeping-master', 'dead-master'],
  ],
  ['a file call that hangs', seen({ notes: [note({})] }), ['hanging-call']],
  [
    'its master, which it silences, is no riddle',
    seen({ notes: [note({})], masters: [master(0), master(1, silent)] }),
    ['hanging-call', 'silent-master'],
  ],
  [
    'it holds up the proof, before which nothing begins',
    seen({ notes: [note({})], masters: [master(0, { lifecycle: 'qualifying' })] }),
    ['slow-proof', 'hanging-call'],
  ],
  [
    'an awaited master explains why no proof succeeds',
    seen({
      masters: [
        master(0, { lifecycle: 'suspended' }),
        master(1, { ...silent, awaitedMs: 130_000 }),
      ],
    }),
    ['silent-master'],
  ],
  ['one that has returned since', seen({ notes: [note({ agoMs: 15_000 })] }), ['goes-well']],
  ['a lock is held', seen({ notes: [note({ kind: 'lock-held' })] }), ['lock-held']],
  [
    'a lock was released',
    seen({ notes: [note({ kind: 'lock-held', agoMs: 8_000 })] }),
    ['goes-well'],
  ],
  [
    'a first proof that was slow is over',
    seen({ proof: { elapsedMs: 9_000, clients: 3, isFirst: true } }),
    ['goes-well'],
  ],
  [
    'hosts were lost and refused',
    seen({
      absent: [
        { host: 'gamma', pid: 7, cause: 'lost', agoMs: 5_000, said: '' },
        { host: 'delta', pid: 8, cause: 'refused', agoMs: 9_000, said: 'its lock fails' },
      ],
    }),
    ['goes-well', 'refused-hosts', 'lost-hosts'],
  ],
  ['one that hung an hour ago', seen({ notes: [note({ agoMs: 3_600_000 })] }), ['goes-well']],
  [
    'a full disk before all else',
    seen(
      { masters: [master(0), master(1, { ...silent, process: 'absent' })] },
      { spaces: [{ path: '/shared', freeBytes: 0, freeFiles: null }] },
    ),
    ['disk-full', 'dead-master'],
  ],
  [
    'no file more may be made',
    seen({}, { spaces: [{ path: '/shared', freeBytes: 1e9, freeFiles: 0 }] }),
    ['disk-full', 'goes-well'],
  ],
  [
    'a quota that no figure shows',
    seen({
      masters: [
        master(0, {
          isAlive: false,
          failure: { code: 'E_NO_SPACE', text: 'EDQUOT' },
          lifecycle: 'failed',
        }),
      ],
    }),
    ['disk-full'],
  ],
  [
    'all pending items wait for another attempt',
    seen({ items: items({ pending: 2, delayed: 2 }), delayed }),
    ['retry-delay'],
  ],
  [
    'some wait, and others can start',
    seen({ items: items({ pending: 3, delayed: 2 }), delayed }),
    ['goes-well'],
  ],
  [
    'an item of an hour, where nothing else is left to begin',
    seen({ items: items({ pending: 0, leased: 1 }), running: [long], usualMs: 2_000 }),
    ['long-item'],
  ],
  [
    'the same while others wait: it holds nobody up',
    seen({ running: [long], usualMs: 2_000 }),
    ['goes-well'],
  ],
  [
    'all items take an hour',
    seen({ items: items({ pending: 0 }), running: [long], usualMs: 3_000_000 }),
    ['goes-well'],
  ],
  [
    'the program is missing on one host',
    seen({ masters: [master(0), master(1, { isFailing: true })] }),
    ['failing-host'],
  ],
  ['no new files', seen({ items: ENDED, isWatching: true, isImporting: true }), ['no-new-files']],
  ['inputs are awaited', seen({ items: ENDED, isImporting: true }), ['waits-for-inputs']],
  ['it was told to stop', seen({ masters: [master(0, { lifecycle: 'draining' })] }), ['ending']],
  ['one master leaves', seen({ masters: [master(0, { lifecycle: 'leaving' })] }), ['goes-well']],
  ['the end is near', seen({ items: ENDED }), ['ending']],
  [
    'the first proof is under way',
    seen({ masters: [master(0, { lifecycle: 'qualifying' })], items: null, proof: null }),
    ['slow-proof'],
  ],
  ['proofs are slow', seen({ proof: { elapsedMs: 9_000, clients: 3 } }), ['slow-proof']],
  [
    'a client has become slow',
    seen({ masters: THREE, delays: delaysOf([1, 100, 900], [1, 100, 110]) }),
    ['goes-well', 'slow-client'],
  ],
  [
    'a slow client explains a slow proof',
    seen({
      masters: THREE,
      delays: delaysOf([1, 100, 900]),
      proof: { elapsedMs: 9_000, clients: 3 },
    }),
    ['slow-client', 'slow-proof'],
  ],
  [
    'a client is quick again',
    seen({ masters: THREE, delays: delaysOf([1, 100, 300], [1, 100, 900]) }),
    ['goes-well'],
  ],
  ['a failed proof has ended the run', seen(BROKEN_LOCK), ['nobody-works']],
  [
    'a group without items is not finished if its lock has failed',
    seen({ ...BROKEN_LOCK, items: items({ items: 0, pending: 0, leased: 0, done: 0 }) }),
    ['nobody-works'],
  ],
  ['reads are slow', seen({}, { readMs: 200 }), ['slow-files']],
  [
    'nobody works on it',
    seen({ masters: [master(0, { ...silent, process: 'absent' })] }),
    ['nobody-works'],
  ],
  [
    'all sleep',
    seen({ masters: [master(0, { ...silent, process: 'stopped' })] }),
    ['sleeping-master'],
  ],
  [
    'it is finished',
    seen({ items: ENDED, masters: [master(0, { isAlive: false, lifecycle: 'left' })] }),
    ['finished'],
  ],
  [
    'who looked for inputs was killed: new ones are not taken',
    seen({
      items: ENDED,
      isWatching: true,
      isCutShort: true,
      masters: [master(0, { ...silent, process: 'absent' })],
    }),
    ['nobody-works'],
  ],
  [
    'masters are awaited',
    seen({}, { job: null, arrived: [{ host: 'alpha', size: 3 }] }),
    ['masters-missing'],
  ],
  [
    'all have come, and one of an earlier run may live',
    seen(
      { masters: [master(0, { ...silent, process: 'absent' })] },
      { arrived: [{ host: 'alpha', size: 1 }] },
    ),
    ['earlier-run'],
  ],
];

for (const [what, facts, expected] of SITUATIONS)
  test(what, () => {
    assert.deepEqual(kindsOf(facts), expected);
    for (const cause of causesOf(facts)) {
      const { text, remedy } = describeCause(cause, PLACE);
      assert.match(text, /^[A-Z].*\.$/);
      const prose = text + remedy.replaceAll('\n  flockstep ', ' flockstep ');
      assert.doesNotMatch(prose, /undefined|null|NaN|\.\.|\s\s|[—–]/);
      const isUnhelped = needsAction(cause.kind) && cause.kind !== 'dead-master';
      assert.equal(isUnhelped && remedy === '', false, 'it says what to do');
    }
  });

test('flockstep why shows how long a master has been silent and when its items will be reassigned', (t) => {
  const masters = [master(0), master(1, { ...silent, process: 'absent', held: 3 })];
  const [cause] = causesOf(seen({ masters }));
  assert.ok(cause !== undefined);
  const { text } = describeCause(cause, PLACE);
  assert.match(text, /\b12 s\b.*\b3 items\b.*\b18 s\b/);
  golden(t, text);
});

test('flockstep why names the missing process of a killed job', (t) => {
  const [cause] = causesOf(seen({ masters: [master(0, { ...silent, process: 'absent' })] }));
  assert.ok(cause !== undefined);
  const { text } = describeCause(cause, PLACE);
  assert.match(text, /\(pid 10\)/);
  golden(t, text);
});

const textsOf = (more: Partial<JobDiagnosis>): string =>
  causesOf(seen(more))
    .slice(-1)
    .flatMap((cause) => Object.values(describeCause(cause, PLACE)))
    .join('\n');

test('after exit status 70, flockstep why prints the cause before the suggested commands', () => {
  assert.match(
    textsOf(BROKEN_LOCK),
    /^The run ended with exit status 70, because the proof of the lock failed during the run \(renewal 2\), so .*\. Details: master 1 excluded failed: got the lock \[E_CONTROL].*\n\(1\) Ask .* to investigate the failure.*\n  flockstep inspect \/e\/1.2.json\n  flockstep doctor .*\n.*alpha, beta.*\n  flockstep qualify .*\n\(3\) When the test passes, start.*$/,
  );
  const bug = { rank: 0, code: 'E_INVARIANT', text: 'a check failed' };
  assert.match(
    textsOf({ ...BROKEN_LOCK, abort: bug }),
    /^A master exited with status 70: a check failed .*\n.*report the bug/,
  );
  const stop = { rank: 0, code: 'E_MEMBER_LOST', text: 'master 1 is silent' };
  assert.match(textsOf({ ...BROKEN_LOCK, abort: stop }), /\nRun the same command again/);
});

test('flockstep why says that --touch left items unfinished', () => {
  const abort = { rank: 0, code: 'E_INTERRUPTED', text: 'stopped after --touch with 2 items left' };
  assert.match(
    textsOf({ masters: FAILED, abort }),
    /\nRun the items that --touch left unfinished\.$/,
  );
});

test('--lock names is suggested only if kernel locks are host-local or unavailable', () => {
  const advises = (text: string, lock: 'flock' | 'names'): boolean =>
    textsOf({
      ...BROKEN_LOCK,
      failedProof: { ...BROKEN_LOCK.failedProof, lock },
      abort: { ...BROKEN_LOCK.abort, text },
    }).includes('try --lock names');
  const twice = 'got the lock while another master held it';
  assert.deepEqual(
    [advises(twice, 'flock'), advises(twice, 'names'), advises('flock failed with EIO', 'flock')],
    [true, false, false],
  );
});

test('a run aborted after all items finished counts as failed only after a lock error or if the job is empty', () => {
  const finished = items({ pending: 0, leased: 0, done: 10 });
  const none = { ...finished, items: 0, done: 0 };
  const codes = ['E_CONTROL', 'E_NOT_QUALIFIED', 'E_MEMBER_LOST'];
  const failed = (counts: typeof none) => codes.filter((code) => hasRunFailed({ code }, counts));
  assert.deepEqual(failed(finished), ['E_CONTROL', 'E_NOT_QUALIFIED']);
  assert.deepEqual(failed(none), codes);
  assert.equal(hasRunFailed(null, none), false);
  const abort = { rank: 0, code: 'E_MEMBER_LOST', text: 'master 1 is silent' };
  assert.match(textsOf({ masters: FAILED, items: none, abort }), /\nRun the same command again\.$/);
});

test('flockstep why singles out a slow client only if another client is fast', () => {
  const one = textsOf({
    masters: THREE,
    delays: delaysOf([1, 100, 900], [1, 90, 800], [1, 90, 110]),
  });
  assert.match(one, /900 ms for master 2 on gamma \(up from 110 ms\)\..*\n.* mount on gamma\.$/);
  assert.doesNotMatch(one, /alpha|beta/);
  const all = textsOf({ masters: THREE, delays: delaysOf([1, 800, 900]) });
  assert.match(all, /or alpha, which took the measurements.*\n.* mount on gamma, beta, alpha\.$/);
});

test('flockstep why estimates the remaining time from the completion rate', (t) => {
  const [cause] = causesOf(seen({ recent: { ended: 3, ms: 60_000 } }));
  assert.ok(cause !== undefined);
  const { text } = describeCause(cause, PLACE);
  assert.match(text, /\b3\.0\b.*\b2 min\b/);
  golden(t, text);
});

test('commands suggested by flockstep why use the job path that the user typed', (t) => {
  const items = { ...ENDED, done: 9, failed: 1 };
  const masters = [master(0, { isAlive: false, lifecycle: 'left' })];
  const [cause] = causesOf(seen({ items, masters }));
  assert.ok(cause !== undefined);
  const { remedy } = describeCause(cause, PLACE);
  assert.match(remedy, /`flockstep logs --failed out`/);
  golden(t, remedy);
});

test('flockstep why distinguishes a newly started job from one that is making no progress', (t) => {
  const textOf = (ms: number): string => {
    const [cause] = causesOf(seen({ recent: { ended: 0, ms } }));
    assert.ok(cause !== undefined);
    return describeCause(cause, PLACE).text;
  };
  assert.notEqual(textOf(3_000), textOf(120_000));
  for (const ms of [3_000, 120_000]) assert.doesNotMatch(textOf(ms), /\d (s|min|h)\b/);
  golden(t, textOf(3_000));
  golden(t, textOf(120_000));
});

test('no completion rate is estimated from a brief burst of results', () => {
  const [cause] = causesOf(seen({ recent: { ended: 4, ms: 900 } }));
  assert.ok(cause?.kind === 'goes-well');
  assert.deepEqual([cause.perMinute, cause.leftMs], [null, null]);
});

test('flockstep why does not suggest starting a master manually for a submitted job', (t) => {
  const causes = (['goes-well', 'refused-hosts', 'lost-hosts'] as const).map((cause) => ({
    cause,
    text: '',
    remedy: 'unchanged',
    master: null,
    item: null,
  }));
  const why = whyWithAllocations(
    {
      schema: 'flockstep-why-v1',
      exitCode: 0,
      run: null,
      epoch: null,
      items: null,
      readMs: null,
      causes,
    },
    { system: 'Slurm', running: 1, waiting: 0, reasons: [] },
    excludeHostAdviceOf,
  );
  for (const { remedy } of why.causes) assert.doesNotMatch(remedy, /flockstep master/);
  golden(t, why.causes.map(({ remedy }) => remedy).join('\n'));
});

test('flockstep why explains that running again after gc --retire starts a new job', () => {
  const [cause] = causesOf(seen({}, { job: null, isRetired: true }));
  assert.match(describeCause(cause!, { typed: [], dir: 'job' }).remedy, /start a new job/);
});
