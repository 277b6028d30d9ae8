/** Tests which results renew the lock proof, and the renewal counters. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  isRenewalMetrics,
  whyRenewalMetrics,
} from '../../../src/base/records/generated/renewal-metrics.ts';
import { expectedCounts, topologyOf } from '../../../src/coordinator/proof/rules/phases.ts';
import {
  begun,
  conceded,
  failed,
  hasExpired,
  isDue,
  newestGenerationOf,
  nextRequest,
  renewalMetrics,
  initialRenewalState,
  renewalTiming,
  renewed,
  validateRenewalRequest,
  validateRenewalResult,
  type RenewalState,
} from '../../../src/coordinator/proof/rules/renewal.ts';
import {
  describeRootMismatch,
  failedResult,
  unverifiedResult,
  verifiedResult,
  type ProofResult,
} from '../../../src/coordinator/proof/rules/result.ts';
import { LOCAL_OPERATIONS } from '../../../src/base/ports/identity.ts';
import { golden } from '../../support/golden.ts';

const EPOCH = 'ab'.repeat(32);
const VIEW = '01'.repeat(32);
const OTHER = 'cd'.repeat(32);
const TIMING = { intervalSeconds: 5, timeoutSeconds: 2, jitterFraction: 0 };
const ROOT = { label: 'state root', device: '7', inode: '100' };

const factsOf = (roots = [ROOT]) => ({
  generation: 1n,
  capability: { operations: LOCAL_OPERATIONS, roots },
  phases: [],
  elapsedMs: 20,
});

const topologyOfClients = (clients: readonly string[], synthetic = false) =>
  topologyOf(clients.map((client, rank) => ({ rank, client, synthetic })));

const proofOf = (clients = ['a', 'b'], roots = [ROOT], synthetic = false): ProofResult => {
  const topology = topologyOfClients(clients, synthetic);
  const counts = expectedCounts(clients.length, topology.representatives.length);
  const { representatives: holders } = topology;
  const proof = { topology, holders, counts, transcript: OTHER };
  return verifiedResult(factsOf(roots), { ...proof, ways: ['reopen'] });
};

const started = (change: Partial<RenewalState> = {}): RenewalState => ({
  ...initialRenewalState({ epoch: EPOCH, view: VIEW, timing: TIMING, first: proofOf() }, 10),
  ...change,
});

const countsOf = ({ generation, successes, failures }: RenewalState) => [
  generation,
  successes,
  failures,
];

test('a renewal is due after its delay or on request', () => {
  const state = started();
  assert.deepEqual(
    [14.999, 15].map((now) => isDue(state, now, 0n)),
    [false, true],
  );
  assert.equal(isDue(state, 10, 1n), true);
  // The requested generation (round of the proof) has already completed.
  assert.equal(isDue(renewed(state, 20, 15), 15, 1n), false);
  assert.equal(isDue(begun(state), 1e6, 9n), false);
  assert.equal(isDue(failed(state, 20), 1e6, 9n), false);
});

test('P-94: the renewal timeout is normally capped at a third of the member TTL', () => {
  const options = { renewIntervalMs: 60_000, renewJitter: 0.1, clusterTimeoutMs: 30_000 };
  assert.deepEqual(renewalTiming({ ...options, memberTtlMs: 60_000 }, 0), {
    intervalSeconds: 60,
    jitterFraction: 0.1,
    timeoutSeconds: 20,
  });
  assert.equal(renewalTiming({ ...options, memberTtlMs: 900_000 }, 0).timeoutSeconds, 30);
  assert.equal(renewalTiming({ ...options, memberTtlMs: 60_000 }, 45_000).timeoutSeconds, 45);
});

test('P-92: a renewal request is accepted only for the next generation of the current view', () => {
  const state = renewed(started(), 20, 15);
  const request = nextRequest(state);
  assert.equal(request.generation, '2');
  assert.equal(validateRenewalRequest(state, JSON.parse(JSON.stringify(request))), null);
  for (const [asking, other] of [
    [started(), 'generation'],
    [renewed(state, 20, 20), 'generation'],
    [{ ...state, view: OTHER }, 'view'],
    [{ ...state, epoch: OTHER }, 'epoch'],
    [{ ...state, timing: { ...TIMING, jitterFraction: 0.1 } }, 'configuration'],
  ] as const)
    assert.equal(
      validateRenewalRequest(state, nextRequest(asking)),
      `the request's '${other}' field has an unexpected value`,
    );
  // A request from an earlier view, relabelled with this view's ID.
  const earlier = { ...nextRequest({ ...state, view: OTHER }), view: VIEW };
  assert.equal(
    validateRenewalRequest(state, earlier),
    "the request's 'token' field has an unexpected value",
  );
  const { token: _token, ...rest } = request;
  for (const value of [
    null,
    undefined,
    'renew',
    [],
    {},
    rest,
    { ...request, extra: 1 },
    ...[2, '02', '0', true].map((generation) => ({ ...request, generation })),
  ])
    assert.equal(validateRenewalRequest(state, value), 'the request is malformed');
});

test('P-95: a renewal succeeds only with the same clients and capabilities as the first proof', (t) => {
  const refusal = (result: ProofResult) => validateRenewalResult(started(), result);
  assert.equal(refusal(proofOf()), null);
  const clients = 'clients changed without the agreement of the view';
  for (const others of [
    ['a', 'c'],
    ['b', 'a'],
    ['a', 'b', 'b'],
  ])
    assert.equal(refusal(proofOf(others)), clients);
  assert.equal(refusal(proofOf(['a', 'b'], [ROOT], true)), clients);
  for (const change of [{ inode: '101' }, { device: '8' }])
    golden(t, refusal(proofOf(['a', 'b'], [{ ...ROOT, ...change }])));
  const single = unverifiedResult(factsOf(), topologyOfClients(['a', 'a']));
  golden(t, refusal(single));
  assert.equal(refusal(failedResult(factsOf(), { error: 'EIO' })), 'EIO');
});

test("P-96: a proof expires at the next renewal's deadline, or immediately if a renewal fails", () => {
  const lapses = (state: RenewalState) => [16.999, 17, 17.001].map((now) => hasExpired(state, now));
  assert.deepEqual(lapses(started()), [false, false, true]);
  assert.deepEqual(lapses(begun(started())), [false, false, true]);
  assert.deepEqual(lapses(renewed(begun(started()), 20, 10.5)), [false, false, false]);
  assert.deepEqual(lapses(failed(begun(started()), 20)), [true, true, true]);
});

test('P-99: a renewal failure reported by peers is counted once, and only for the next generation', () => {
  const state = renewed(started(), 20, 15);
  for (const generation of [0n, 1n, 3n]) assert.equal(conceded(state, generation), state);
  const lost = conceded(state, 2n);
  assert.deepEqual(countsOf(lost), [2n, 1, 1]);
  assert.equal(lost.provedAtSeconds, 15);
  assert.equal(conceded(lost, 3n), lost);
  const flying = begun(state);
  assert.equal(newestGenerationOf(flying), 2n);
  assert.equal(conceded(flying, 2n), flying);
  assert.deepEqual(countsOf(failed(flying, 20)), countsOf(lost));
});

test('P-99: a root directory remounted with different options is reported with the differences', (t) => {
  const root = { ...ROOT, mount: 'nfs4 s:/x rw,hard' };
  assert.equal(describeRootMismatch([root], [{ ...root }]), null);
  assert.equal(
    describeRootMismatch([root], [{ ...root, mount: 'nfs4 s:/x rw,soft' }]),
    'state root was mounted anew: had hard, has soft',
  );
  golden(t, describeRootMismatch([root], [{ ...root, inode: '2' }]));
});

test('renewal metrics report the current view separately from earlier views', () => {
  const state = failed(renewed(started(), 250, 16.5), 500);
  const first = renewalMetrics(state, null);
  assert.deepEqual(first, {
    schema: 'flockstep-renewal-metrics-v1',
    intervalSeconds: 5,
    jitterFraction: 0,
    maximumIntervalSeconds: 5,
    lastScheduledIntervalSeconds: 5,
    nextScheduledIntervalSeconds: 5,
    timeoutSeconds: 2,
    generation: '2',
    inFlightGeneration: '0',
    attempts: 2,
    successes: 1,
    failures: 1,
    totalElapsedSeconds: 0.75,
    lastElapsedSeconds: 0.5,
    earlier: { views: 0, attempts: 0, successes: 0, failures: 0, totalElapsedSeconds: 0 },
  });
  const third = renewalMetrics(begun(started()), renewalMetrics(state, first));
  assert.equal(third.inFlightGeneration, '1');
  assert.deepEqual(third.earlier, {
    views: 2,
    attempts: 4,
    successes: 2,
    failures: 2,
    totalElapsedSeconds: 1.5,
  });
  assert.ok(isRenewalMetrics(JSON.parse(JSON.stringify(third))), whyRenewalMetrics());
});
