import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import * as digest from '../../../src/coordinator/proof/rules/digest.ts';
import { sha256 } from '../../support/fs.ts';

interface Timing {
  readonly interval: number;
  readonly timeout: number;
  readonly jitter: number;
}
interface Vectors {
  readonly lockIdentity: { epoch: string; value: string }[];
  readonly lockRecord: { epoch: string; bytes: string }[];
  readonly exchangeToken: { epoch: string; generation: string; value: string }[];
  readonly configurationFingerprint: (Timing & { epoch: string; value: string })[];
  readonly renewalRequestToken: {
    epoch: string;
    generation: number;
    fingerprintOf: Timing;
    value: string;
  }[];
  readonly renewalRequestTokenF330: { epoch: string; generation: number; value: string }[];
  readonly scheduledDelaySeconds: (Omit<Timing, 'timeout'> & {
    epoch: string;
    generation: number;
    value: number;
  })[];
  readonly proofTranscript: {
    epoch: string;
    generation: number;
    members: [number, string][];
    representatives: number[];
    rounds: number;
    contention: number;
    release: number;
    identity: number;
    value: string;
  }[];
}

// The vectors are not copied to dist/, so read them relative to the repository root, where tests
// run.
const vectors = JSON.parse(readFileSync('test/unit/vectors/golden.json', 'utf8')) as Vectors;
const timing = (from: Timing): digest.RenewalTiming => ({
  intervalSeconds: from.interval,
  timeoutSeconds: from.timeout,
  jitterFraction: from.jitter,
});
const A = 'a'.repeat(64);

test('the lock identity, lock file content and proof token match their reference values', () => {
  for (const { epoch, value } of vectors.lockIdentity)
    assert.equal(digest.lockIdentity(epoch), value);
  for (const { epoch, bytes } of vectors.lockRecord)
    assert.equal(Buffer.from(digest.lockRecord(epoch)).toString('ascii'), bytes);
  assert.equal(vectors.exchangeToken.length, 4);
  for (const { epoch, generation, value } of vectors.exchangeToken)
    assert.equal(digest.exchangeToken(digest.lockIdentity(epoch), BigInt(generation)), value);
});

test('the renewal configuration fingerprint and renewal request token match their reference values', () => {
  assert.equal(vectors.configurationFingerprint.length, 4);
  for (const vector of vectors.configurationFingerprint)
    assert.equal(digest.configurationFingerprint(vector.epoch, timing(vector)), vector.value);
  const zero = { intervalSeconds: 60, timeoutSeconds: 30, jitterFraction: 0 };
  assert.equal(
    digest.configurationFingerprint(A, { ...zero, jitterFraction: -0 }),
    digest.configurationFingerprint(A, zero),
  );
  for (const { epoch, generation, fingerprintOf, value } of vectors.renewalRequestToken) {
    const fingerprint = digest.configurationFingerprint(epoch, timing(fingerprintOf));
    assert.equal(digest.renewalRequestToken(epoch, BigInt(generation), fingerprint), value);
  }
});

test('the current renewal request token differs from the legacy token', () => {
  for (const { epoch, generation, value } of vectors.renewalRequestTokenF330) {
    const counter = Buffer.alloc(8);
    counter.writeBigUInt64BE(BigInt(generation));
    const old = createHash('sha256')
      .update('symcc-cluster-lock-renewal-v1\0')
      .update(Buffer.from(epoch, 'hex'))
      .update(counter)
      .digest('hex');
    assert.equal(old, value);
    assert.notEqual(
      digest.renewalRequestToken(epoch, BigInt(generation), digest.lockIdentity(epoch)),
      old,
    );
  }
});

test('scheduled renewal delays match the golden vectors exactly', () => {
  assert.equal(vectors.scheduledDelaySeconds.length, 8);
  for (const { epoch, generation, interval, jitter, value } of vectors.scheduledDelaySeconds) {
    const delay = digest.scheduledDelaySeconds(epoch, BigInt(generation), interval, jitter);
    assert.ok(Object.is(delay, value), `${delay} is not ${value}`);
    assert.ok(delay >= interval && delay < interval * (1 + jitter));
  }
  assert.equal(0.12 * (1 + 0.1), 0.132);
});

test('the renewal delay stays below its upper bound for extreme inputs', () => {
  const highest = 'f'.repeat(64);
  const lowest = '0'.repeat(64);
  assert.equal(digest.delayFromDigest(lowest, 60, 0.1), 60);
  for (const [interval, jitter] of [
    [60, 0.1],
    [60, 0.5],
    [0.12, 0.1],
    [1, 2 ** -52],
    [1e300, 0.5],
    [5e-324, 0.5],
  ] as const) {
    const upper = interval * (1 + jitter);
    const delay = digest.delayFromDigest(highest, interval, jitter);
    assert.ok(delay >= interval, `${interval} ${jitter}`);
    assert.ok(delay < upper || upper === interval, `${interval} ${jitter}`);
  }
  // The interval and the upper bound are adjacent doubles here, and the delay must stay below the
  // bound.
  assert.equal(digest.delayFromDigest(highest, 1, 2 ** -52), 1);
  // Here the largest random value rounds up to the bound, so the delay becomes the next lower
  // double.
  const top = 60 * (1 + 0.1);
  assert.ok(60 * (1 + 0.1 * ((2 ** 53 - 1) / 2 ** 53)) <= top);
  // The delay equals the interval if the jitter is zero or too small to represent, or if the
  // interval is zero.
  assert.equal(digest.delayFromDigest(highest, 60, 1e-20), 60);
  assert.equal(digest.delayFromDigest(highest, 60, 0), 60);
  assert.equal(digest.delayFromDigest(highest, 0, 0.5), 0);
});

test('a delay that would round up to its upper bound is clamped to the next smaller float', () => {
  const highest = 'f'.repeat(64);
  let corrected = 0;
  for (let index = 1; index <= 2000; index++) {
    const interval = index / 7;
    const jitter = 0.5 / index;
    const upper = interval * (1 + jitter);
    const plain = interval * (1 + jitter * ((2 ** 53 - 1) / 2 ** 53));
    const delay = digest.delayFromDigest(highest, interval, jitter);
    assert.ok(delay < upper);
    if (plain < upper) assert.equal(delay, plain);
    else {
      corrected++;
      // The delay and the bound must be adjacent doubles.
      const middle = (delay + upper) / 2;
      assert.ok(middle === delay || middle === upper);
    }
  }
  assert.ok(corrected > 0, 'no case needed the correction');
});

test('the digest that summarizes a lock proof matches its reference values', () => {
  const printed = new Map([
    [0, '45268d267fc1729e01e3841be80149414c5fff1d61c40bf4e8fc4f2eeeb8849c'],
    [1, '3c4dc76fadd80a6f4bd7327b3790cb08435aecfb4d08a464a088db0ed77a39a9'],
  ]);
  assert.equal(vectors.proofTranscript.length, 5);
  const facts = (vector: Vectors['proofTranscript'][number]): digest.TranscriptFacts => ({
    epoch: vector.epoch,
    generation: BigInt(vector.generation),
    members: vector.members.map(([rank, client]) => ({ rank, client })),
    representatives: vector.representatives,
    rounds: vector.rounds,
    contentionChecks: vector.contention,
    releaseChecks: vector.release,
    identityChecks: vector.identity,
  });
  for (const vector of vectors.proofTranscript)
    assert.equal(digest.proofTranscript(facts(vector)), vector.value);
  const base = facts(vectors.proofTranscript[0] as Vectors['proofTranscript'][number]);
  for (const [generation, value] of printed)
    assert.equal(
      digest.proofTranscript({ ...base, epoch: A, generation: BigInt(generation) }),
      value,
    );
});

test('a malformed epoch or generation maps to a fixed fallback digest', () => {
  const invalid = createHash('sha256').update('symcc-cluster-lock-v1\0invalid-epoch').digest('hex');
  for (const epoch of ['', 'A'.repeat(64), 'a'.repeat(63), null, 7])
    assert.equal(digest.lockIdentity(epoch), invalid);
  const identity = digest.lockIdentity(A);
  const zero = digest.exchangeToken(identity, 0n);
  for (const generation of [-1n, 2n ** 63n, 1, true, null, '1'])
    assert.equal(digest.exchangeToken(identity, generation), zero);
  assert.notEqual(digest.exchangeToken(identity, 1n), zero);
});

test('the envelope token hashes the exchange token and view digest as raw bytes', () => {
  const exchange = digest.exchangeToken(digest.lockIdentity(A), 1n);
  const view = sha256('view');
  const expected = createHash('sha256')
    .update('flockstep-exchange-v1\0')
    .update(Buffer.from(exchange, 'hex'))
    .update(Buffer.from(view, 'hex'))
    .digest('hex');
  assert.equal(digest.envelopeToken(exchange, view), expected);
  assert.notEqual(digest.envelopeToken(exchange, sha256('another view')), expected);
});

test('digest functions reject out-of-range arguments', () => {
  const bad = (call: () => unknown): void => assert.throws(call, { code: 'E_INVARIANT' });
  for (const jitterFraction of [-0.001, 0.500001, Infinity, NaN]) {
    const odd = { intervalSeconds: 60, timeoutSeconds: 30, jitterFraction };
    assert.equal(digest.isRenewalTiming(odd), false);
    bad(() => digest.configurationFingerprint(A, odd));
    bad(() => digest.scheduledDelaySeconds(A, 1n, 60, jitterFraction));
  }
  assert.equal(
    digest.isRenewalTiming({
      intervalSeconds: Number.MAX_VALUE,
      timeoutSeconds: 1,
      jitterFraction: 0.5,
    }),
    false,
  );
  bad(() => digest.jitterDigest(A, 0n));
  bad(() => digest.renewalRequestToken(A, 2n ** 63n, A));
  bad(() => digest.renewalRequestToken('A', 1n, A));
});
