import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  proofTranscript,
  type TranscriptFacts,
} from '../../../src/coordinator/proof/rules/digest.ts';
import {
  failedMessage,
  membershipMessage,
  passedMessage,
  transcriptMessage,
} from '../../../src/coordinator/proof/rules/messages.ts';
import {
  evaluateMembership,
  evaluatePhase,
  evaluateTranscripts,
  expectedCounts,
  areHoldersOf,
  locksOf,
  PHASE_NAMES,
  LOCK_PHASES,
  topologyOf,
  READ_METHODS,
  freeLockOwnersOf,
  type ProofMember,
  type ProofPhase,
  type ProofProgress,
} from '../../../src/coordinator/proof/rules/phases.ts';
import {
  describeRootMismatch,
  failedResult,
  preconditionError,
  unverifiedResult,
  validateProofEvidence,
  verifiedResult,
  type ProofEvidence,
} from '../../../src/coordinator/proof/rules/result.ts';
import { LOCAL_OPERATIONS } from '../../../src/base/ports/identity.ts';
import { golden } from '../../support/golden.ts';

const member = (rank: number, client: string, synthetic = false): ProofMember => ({
  rank,
  client,
  synthetic,
});
const EPOCH = 'ab'.repeat(32);
const ID = (digit: string): string => digit.repeat(32);

const FIRST = { generation: 0n, isWhole: false };

const started = (clients: readonly string[]): ProofProgress => {
  const ranks = clients.map((_, rank) => rank);
  const admitted = evaluateMembership(
    ranks,
    clients.map((client, rank) => membershipMessage(member(rank, client), null)),
    FIRST,
  );
  assert.ok(admitted.ok);
  return admitted.progress;
};

/** The messages that the masters send in a successful phase. */
const rightWords = (
  progress: ProofProgress,
  phase: ProofPhase,
): ReturnType<typeof passedMessage>[] => {
  const { members, representatives } = progress.topology;
  return members.map(({ rank }) => {
    const says = representatives.includes(rank);
    if (says && phase === 'prepare') return passedMessage(rank, { nonce: ID(String(rank)) });
    if (says && phase === 'released') return passedMessage(rank, { nonce: ID('f') });
    if (says && phase === 'reacquired') return passedMessage(rank, { ways: READ_METHODS });
    return passedMessage(rank);
  });
};

const walk = (
  progress: ProofProgress,
  change?: (phase: ProofPhase, words: unknown[]) => unknown[],
) => {
  let current = progress;
  for (const phase of LOCK_PHASES) {
    const words = rightWords(current, phase);
    const admitted = evaluatePhase(current, phase, change?.(phase, words) ?? words);
    if (!admitted.ok) return { error: admitted.error, progress: current };
    current = admitted.progress;
  }
  return { error: '', progress: current };
};

test('the lock proof picks the lowest-ranked master on each client to represent it, and lists these in rank order', () => {
  const topology = topologyOf([
    member(0, 'c'),
    member(2, 'a'),
    member(3, 'c'),
    member(5, 'b', true),
    member(9, 'a'),
  ]);
  assert.deepEqual(topology.representatives, [0, 2, 5]);
  assert.equal(topology.syntheticTopology, true);
  assert.deepEqual(expectedCounts(5, 3), {
    rounds: 3,
    contentionChecks: 12,
    releaseChecks: 3,
    visibilityChecks: 3,
    identityChecks: 5,
  });
});

test('the proof has nine phases, each with a unique, valid name', () => {
  assert.equal(PHASE_NAMES.length, 9);
  assert.equal(new Set(PHASE_NAMES).size, 9);
  for (const name of PHASE_NAMES) assert.match(name, /^[a-z0-9-]{1,64}$/);
});

const ranksOf = (count: number): number[] => Array.from({ length: count }, (_, place) => 3 * place);

test('P-41 each client holds a lock file created by another client, then hands the lock to the next', () => {
  assert.deepEqual(locksOf([4], 0n, false), []);
  for (const clients of [2, 3, 4, 17, 64]) {
    const representatives = ranksOf(clients);
    const holdersOfFirst = new Set<number>();
    for (let generation = 0n; generation < 2 * clients; generation++) {
      const locks = locksOf(representatives, generation, false);
      assert.deepEqual(
        locks.map(({ holder }) => holder),
        representatives,
      );
      assert.equal(new Set(locks.map(({ file }) => file)).size, clients);
      for (const { file, holder, successor } of locks) {
        assert.notEqual(representatives[file], holder);
        assert.equal(successor, representatives[(representatives.indexOf(holder) + 1) % clients]);
        if (file === 0) holdersOfFirst.add(holder);
      }
    }
    // Every client except the creator of the first lock file has held its lock.
    assert.equal(holdersOfFirst.size, clients - 1);
  }
});

test('P-87 with more than 64 clients, renewals rotate lock holding through subsets of at most 64', () => {
  for (const [clients, parts] of [
    [64, 1],
    [65, 2],
    [256, 4],
    [1000, 16],
  ] as const) {
    const representatives = ranksOf(clients);
    const holdersOf = (generation: bigint, isWhole = false): number[] =>
      locksOf(representatives, generation, isWhole).map(({ holder }) => holder);
    assert.deepEqual(holdersOf(0n), representatives);
    assert.deepEqual(holdersOf(7n, true), representatives);
    for (const from of [1, 100]) {
      const turns = Array.from({ length: parts }, (_, index) => holdersOf(BigInt(from + index)));
      for (const turn of turns) assert.ok(turn.length <= 64);
      assert.deepEqual(
        turns.flat().toSorted((left, right) => left - right),
        representatives,
      );
    }
    assert.ok(areHoldersOf(holdersOf(5n), representatives, 5n));
    assert.ok(areHoldersOf(representatives, representatives, 5n));
    assert.equal(areHoldersOf(holdersOf(5n), representatives, 6n), parts === 1);
    assert.equal(areHoldersOf(representatives.slice(1), representatives, 5n), false);
  }
});

test("in the lock proof, the file for each master's uncontended lock is created by exactly one master on another client", () => {
  const topology = topologyOf(
    ['a', 'b', 'a', 'c', 'c'].map((client, rank) => member(rank, client)),
  );
  const wards = topology.members.map(({ rank }) => freeLockOwnersOf(topology, rank));
  assert.deepEqual(wards, [[3, 4], [0, 2], [], [1], []]);
});

test('completing all proof phases yields exactly the expected check counts', () => {
  for (const clients of [
    ['a', 'b'],
    ['a', 'b', 'b', 'c'],
    ['a', 'a', 'b'],
  ]) {
    const { error, progress } = walk(started(clients));
    assert.equal(error, '');
    const { representatives } = progress.topology;
    assert.deepEqual(progress.counts, expectedCounts(clients.length, representatives.length));
    assert.deepEqual(progress.ways, READ_METHODS);
  }
});

test('a failure in any proof phase stops the proof and names the master and phase', () => {
  const start = started(['a', 'b', 'b']);
  for (const name of LOCK_PHASES)
    for (const { rank } of start.topology.members) {
      const { error } = walk(start, (phase, words) =>
        phase === name ? words.with(rank, failedMessage(rank, 'injected')) : words,
      );
      assert.equal(error, `master ${rank} ${name} failed: injected`);
    }
});

test("missing, invalid or misordered proof messages are rejected with the sender's rank", () => {
  const start = started(['a', 'b']);
  for (const name of LOCK_PHASES) {
    const at = (change: (words: unknown[]) => unknown[]): string =>
      walk(start, (phase, words) => (phase === name ? change(words) : words)).error;
    assert.equal(
      at((words) => words.with(1, null)),
      'malformed cluster exchange from master 1',
    );
    assert.equal(
      at((words) => words.toReversed()),
      'malformed cluster exchange from master 0',
    );
    assert.equal(
      at((words) => words.with(0, { ...(words[0] as object), extra: 1 })),
      'malformed cluster exchange from master 0',
    );
    assert.equal(
      at((words) => words.slice(1)),
      'incomplete cluster exchange response',
    );
    assert.equal(
      at((words) => [...words, words[0]]),
      'incomplete cluster exchange response',
    );
  }
  const twins = walk(start, (phase, words) =>
    phase === 'prepare' ? [0, 1].map((rank) => passedMessage(rank, { nonce: ID('7') })) : words,
  );
  assert.equal(twins.error, 'two masters announced the same nonce file');
});

test('a membership message must have a valid shape, rank and client ID', () => {
  const words = [membershipMessage(member(0, 'a'), null), membershipMessage(member(2, 'b'), null)];
  assert.equal(evaluateMembership([0, 2], words, FIRST).ok, true);
  const refused = (payloads: unknown[]): string => {
    const admitted = evaluateMembership([0, 2], payloads, FIRST);
    return admitted.ok ? '' : admitted.error;
  };
  assert.match(refused([words[0], membershipMessage(member(1, 'b'), null)]), /from master 2$/);
  assert.match(refused([words[0], membershipMessage(member(2, ''), null)]), /from master 2$/);
  assert.match(refused([words[0], { ...words[1], client: 'x'.repeat(256) }]), /from master 2$/);
  assert.match(refused([{ ...words[0], client: 'a\0b' }, words[1]]), /from master 0$/);
  assert.match(refused([words[0]]), /^incomplete/);
  assert.equal(
    refused([
      words[0],
      membershipMessage(member(2, ''), { text: 'no boot id', cause: { kind: 'other' } }),
    ]),
    'master 2 local probe failed: no boot id',
  );
});

test('committing a proof requires all masters to agree on the generation and transcript', () => {
  const topology = topologyOf([member(0, 'a'), member(1, 'b')]);
  const own = { generation: 5n, transcript: 'a'.repeat(64) };
  const right = [0, 1].map((rank) => transcriptMessage(rank, 5n, own));
  const verdict = (payloads: unknown[]): string => {
    const admitted = evaluateTranscripts(topology, own, payloads);
    return admitted.ok ? '' : admitted.error;
  };
  assert.equal(verdict(right), '');
  const mismatch = 'cluster qualification transcript mismatch';
  assert.equal(verdict(right.with(1, transcriptMessage(1, 6n, own))), mismatch);
  assert.equal(
    verdict(right.with(0, transcriptMessage(0, 5n, { transcript: 'b'.repeat(64) }))),
    mismatch,
  );
  assert.equal(
    verdict(right.with(1, transcriptMessage(1, 5n, { error: 'rounds is 1 instead of 2' }))),
    'master 1 qualification-transcript-commit failed: rounds is 1 instead of 2',
  );
});

test('the transcript digest depends on the generation, topology and check counts', () => {
  const base: TranscriptFacts = {
    epoch: EPOCH,
    generation: 1n,
    members: [
      { rank: 0, client: 'a' },
      { rank: 1, client: 'b' },
    ],
    representatives: [0, 1],
    rounds: 2,
    contentionChecks: 2,
    releaseChecks: 2,
    identityChecks: 2,
  };
  const changes: Partial<TranscriptFacts>[] = [
    { epoch: 'cd'.repeat(32) },
    { generation: 2n },
    {
      members: [
        { rank: 0, client: 'a' },
        { rank: 2, client: 'b' },
      ],
    },
    {
      members: [
        { rank: 0, client: 'a' },
        { rank: 1, client: 'c' },
      ],
    },
    { representatives: [1, 0] },
    { rounds: 3 },
    { contentionChecks: 3 },
    { releaseChecks: 3 },
    { identityChecks: 3 },
  ];
  assert.equal(changes.length, 9);
  const digests = [base, ...changes.map((change) => ({ ...base, ...change }))].map(proofTranscript);
  assert.equal(new Set(digests).size, 10);
});

const evidence = (): ProofEvidence => ({
  capability: { operations: LOCAL_OPERATIONS, roots: [] },
  members: [member(0, 'a'), member(1, 'b'), member(2, 'b')],
  representatives: [0, 1],
  generation: 1n,
  holders: [0, 1],
  rounds: 2,
  contentionChecks: 4,
  releaseChecks: 2,
  visibilityChecks: 2,
  identityChecks: 3,
  ways: ['reopen'],
});

test('validateProofEvidence accepts complete evidence and otherwise reports what is missing', (t) => {
  assert.equal(validateProofEvidence(evidence()), null);
  const without = (name: string) => ({
    operations: LOCAL_OPERATIONS.filter((each) => each !== name),
    roots: [],
  });
  const cases: Partial<ProofEvidence>[] = [
    { capability: null },
    { capability: without('advisory_lock_exclusion') },
    { capability: without('advisory_lock_release') },
    { members: [member(0, 'a'), member(-1, 'b')] },
    { members: [member(0, 'a'), member(0.5, 'b')] },
    { members: [member(0, 'a'), member(0, 'b')] },
    { members: [member(0, 'a'), member(1, '')] },
    { members: [member(0, 'a'), member(1, 'x'.repeat(256))] },
    { members: [member(0, 'a'), member(1, 'x\0')] },
    { members: [member(0, 'a')] },
    { members: [member(0, 'a'), member(1, 'a')] },
    { representatives: [0] },
    { representatives: [0, 2] },
    { representatives: [1, 0] },
    { representatives: [0, 1, 2] },
    { holders: [0] },
    { rounds: 1 },
    { contentionChecks: 5 },
    { releaseChecks: 0 },
    { visibilityChecks: 1 },
    { identityChecks: 2 },
    { ways: [] },
  ];
  for (const change of cases) golden(t, validateProofEvidence({ ...evidence(), ...change }));
});

test('a verified proof result requires complete evidence, and only a single client may pass unverified', () => {
  const facts = { generation: 1n, capability: evidence().capability, phases: [], elapsedMs: 3 };
  const { members, ways } = evidence();
  const topology = topologyOf(members);
  const counts = expectedCounts(3, 2);
  const proof = { topology, holders: [0, 1], counts, ways, transcript: 'a'.repeat(64) };
  assert.equal(verifiedResult(facts, proof).verified, true);
  const bug = { code: 'E_INVARIANT' };
  assert.throws(
    () => verifiedResult(facts, { ...proof, counts: { ...counts, releaseChecks: 1 } }),
    bug,
  );
  assert.throws(() => verifiedResult({ ...facts, capability: null }, proof), bug);
  assert.throws(() => verifiedResult(facts, { ...proof, transcript: '' }), bug);
  assert.throws(() => unverifiedResult(facts, topology), bug);
  assert.equal(unverifiedResult(facts, topologyOf([member(0, 'a')])).clean, true);
  const failed = failedResult(facts, { error: `a\0b\nc${'x'.repeat(600)}`, members });
  assert.equal(failed.error.length, 512);
  assert.match(failed.error, /^a\?b c/);
  assert.equal(failed.clean, false);
  assert.deepEqual(failed.representatives, [0, 1]);
  assert.notEqual(failedResult(facts, { error: '' }).error, '');
});

test('failed proof preconditions are reported in a fixed order', () => {
  const right = {
    localError: '',
    generation: 0n,
    client: 'a',
    epoch: EPOCH,
    capability: evidence().capability as unknown,
  };
  assert.equal(preconditionError(right), null);
  const broken = {
    localError: 'supplied',
    generation: true,
    client: '',
    epoch: 'E',
    capability: null,
  };
  const order = [
    ['epoch', EPOCH, 'invalid work epoch'],
    ['generation', 0n, 'invalid cluster lock generation'],
    ['localError', '', 'supplied'],
    ['client', 'a', 'invalid client identity'],
    ['capability', 'v3', 'local filesystem capability is unavailable'],
  ] as const;
  let given: typeof right = broken as unknown as typeof right;
  for (const [key, mended, text] of order) {
    assert.equal(preconditionError(given), text);
    given = { ...given, [key]: mended };
  }
  assert.equal(preconditionError(given), 'filesystem capability input is invalid');
  for (const generation of [0, -1n, 2n ** 63n, '0', null])
    assert.equal(preconditionError({ ...right, generation }), 'invalid cluster lock generation');
});

test('describeRootMismatch detects changed, added and removed root directories', (t) => {
  const root = { label: 'state root', device: '1', inode: '2' };
  const output = { label: 'publication root', device: '1', inode: '9' };
  assert.equal(describeRootMismatch([root, output], [output, root]), null);
  golden(t, describeRootMismatch([root], [{ ...root, inode: '3' }]));
  golden(t, describeRootMismatch([root, output], [root]));
  golden(t, describeRootMismatch([root], [root, output]));
});
