/**
 * The digests of the lock proof, and the jittered renewal delay that is derived from one of them.
 *
 * All digests are SHA-256 in lowercase hex. Each kind starts its input with a different fixed
 * string (its domain). The domains and byte layouts must not change; they are pinned by the fixed
 * test vectors in test/unit/vectors/golden.json.
 *
 * Equal inputs give equal digests on every host. The digests are unkeyed, so they do not prove
 * authenticity. Symbols in parentheses, such as X_g, are short names; g is the generation.
 *
 * A malformed argument is a bug and ends the process, so callers check `isGeneration` and
 * `isRenewalTiming` first. The exceptions are `lockIdentity` and `exchangeToken`, which tolerate a
 * malformed epoch or generation. A master needs these two digests to send any proof message,
 * including the one that reports the malformed value.
 */
import { hash } from 'node:crypto';
import { check } from '../../../base/errors/assert.ts';
import { isHex256, type Hex256 } from '../../../base/records/ids.ts';
import type { LockKind } from '../../../base/records/lock-kinds.ts';

/** The number of a proof within a view: 0 for the first, then one more for each renewal. */
export type Generation = bigint;
export const GENERATION_MAX: Generation = 2n ** 63n - 1n;

export const isGeneration = (value: unknown): value is Generation =>
  typeof value === 'bigint' && value >= 0n && value <= GENERATION_MAX;

const NUL = Buffer.alloc(1);

/**
 * Hashes the domain and the parts. They are concatenated first, because the overhead of one hash
 * update per part would exceed the cost of hashing.
 */
const sha256 = (domain: string, ...parts: readonly Uint8Array[]): Hex256 =>
  hash('sha256', Buffer.concat([Buffer.from(domain, 'ascii'), NUL, ...parts]), 'hex');

const ascii = (text: string): Buffer => Buffer.from(text, 'ascii');

const digestBytes = (token: Hex256): Buffer => {
  check(isHex256(token), 'a hash input must be 64 lowercase hex characters');
  return Buffer.from(token, 'hex');
};

const u64 = (value: bigint | number): Buffer => {
  const wide = BigInt(value);
  check(wide >= 0n && wide <= GENERATION_MAX, 'a number to be hashed must be between 0 and 2^63-1');
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(wide);
  return bytes;
};

const u32 = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
};

const f64 = (value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(value);
  return bytes;
};

/**
 * The identity of the lock that a job's proofs test. It is the only digest that hashes the epoch as
 * 64 hex characters rather than as raw bytes. A malformed epoch yields a fixed identity, so that
 * the master can still report the error.
 */
export const lockIdentity = (epoch: unknown): Hex256 =>
  sha256('symcc-cluster-lock-v1', ascii(isHex256(epoch) ? epoch : 'invalid-epoch'));

/** The content of the proof's lock files. It is the same for every proof of a job. */
export const lockRecord = (epoch: unknown): Uint8Array =>
  Buffer.from(`symcc-cross-host-lock-v1\n${lockIdentity(epoch)}\n`, 'ascii');

/**
 * The exchange token (X_g), which binds a proof's messages to the epoch and generation g. An
 * invalid generation counts as 0.
 */
export const exchangeToken = (identity: Hex256, generation: unknown): Hex256 =>
  sha256(
    'symcc-cluster-lock-exchange-v2',
    digestBytes(identity),
    u64(isGeneration(generation) ? generation : 0n),
  );

/**
 * The token carried by every message of one proof. The view digest covers the members' unique ids,
 * so a resumed job never mistakes old messages for new ones.
 */
export const envelopeToken = (exchange: Hex256, viewDigest: Hex256): Hex256 =>
  sha256('flockstep-exchange-v1', digestBytes(exchange), digestBytes(viewDigest));

/** The three numbers on which all masters must agree before the first renewal. */
export interface RenewalTiming {
  readonly intervalSeconds: number;
  readonly timeoutSeconds: number;
  /** A renewal is delayed by at most this fraction of the interval, and is never early. */
  readonly jitterFraction: number;
}

export const JITTER_FRACTION_MAX = 0.5;

export const isRenewalTiming = (timing: RenewalTiming): boolean => {
  const { intervalSeconds, timeoutSeconds, jitterFraction } = timing;
  return (
    Number.isFinite(intervalSeconds) &&
    intervalSeconds >= 0 &&
    Number.isFinite(timeoutSeconds) &&
    timeoutSeconds > 0 &&
    isValidJitter(intervalSeconds, jitterFraction)
  );
};

const isValidJitter = (intervalSeconds: number, jitterFraction: number): boolean =>
  Number.isFinite(jitterFraction) &&
  jitterFraction >= 0 &&
  jitterFraction <= JITTER_FRACTION_MAX &&
  Number.isFinite(intervalSeconds * (1 + jitterFraction));

/** The fingerprint (F) of the renewal configuration. */
export const configurationFingerprint = (epoch: Hex256, timing: RenewalTiming): Hex256 => {
  check(isRenewalTiming(timing), 'the timing settings for lock proof renewal must be in range');
  return sha256(
    'symcc-cluster-lock-renewal-config-v1',
    digestBytes(epoch),
    f64(timing.intervalSeconds),
    f64(timing.timeoutSeconds),
    // Adding +0 turns -0 into +0 and changes nothing else.
    f64(timing.jitterFraction + 0),
  );
};

/** The token (R_g) of root's request to start generation g, which must be at least 1. */
export const renewalRequestToken = (
  epoch: Hex256,
  generation: Generation,
  fingerprint: Hex256,
): Hex256 => {
  check(
    isGeneration(generation) && generation >= 1n,
    'lock proof renewals must be numbered from 1',
  );
  return sha256(
    'symcc-cluster-lock-renewal-v2',
    digestBytes(epoch),
    u64(generation),
    digestBytes(fingerprint),
  );
};

/** The digest (J_g) from which the jitter of generation g is derived. */
export const jitterDigest = (epoch: Hex256, generation: Generation): Hex256 => {
  check(
    isGeneration(generation) && generation >= 1n,
    'lock proof renewals must be numbered from 1',
  );
  return sha256('symcc-cluster-lock-renewal-jitter-v1', digestBytes(epoch), u64(generation));
};

/** The largest representable number below the positive `value`. */
const nextBelow = (value: number): number => {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, value);
  view.setBigUint64(0, view.getBigUint64(0) - 1n);
  return view.getFloat64(0);
};

/**
 * Derives a renewal's delay from its jitter digest, such that interval <= delay < interval * (1 +
 * jitter). Do not reorder the floating-point operations: every master must compute the same bits.
 */
export const delayFromDigest = (
  digest: Hex256,
  intervalSeconds: number,
  jitterFraction: number,
): number => {
  check(
    Number.isFinite(intervalSeconds) &&
      intervalSeconds >= 0 &&
      isValidJitter(intervalSeconds, jitterFraction),
    'the renewal interval and jitter must be in range',
  );
  const randomFraction = Number(digestBytes(digest).readBigUInt64BE(0) >> 11n) / 2 ** 53;
  const upper = intervalSeconds * (1 + jitterFraction);
  if (intervalSeconds === 0 || jitterFraction === 0 || upper === intervalSeconds)
    return intervalSeconds;
  const delay = intervalSeconds * (1 + jitterFraction * randomFraction);
  return delay >= upper ? nextBelow(upper) : delay;
};

/** The delay (D_g), in seconds, from the end of generation g-1 to the start of generation g. */
export const scheduledDelaySeconds = (
  epoch: Hex256,
  generation: Generation,
  intervalSeconds: number,
  jitterFraction: number,
): number => delayFromDigest(jitterDigest(epoch, generation), intervalSeconds, jitterFraction);

/**
 * The facts that a proof establishes. They exclude everything local to a client (device, inode,
 * path).
 */
export interface TranscriptFacts {
  readonly epoch: Hex256;
  readonly generation: Generation;
  /** In rank order; not empty. */
  readonly members: readonly { readonly rank: number; readonly client: string }[];
  /** The lowest rank on each client. */
  readonly representatives: readonly number[];
  /** The number of locks that were held, released and taken again. */
  readonly rounds: number;
  /** The number of attempts on a held lock that were correctly refused. */
  readonly contentionChecks: number;
  /** The number of released locks that another client was able to take. */
  readonly releaseChecks: number;
  /** The number of masters that confirmed at the end that the tested files were not replaced. */
  readonly identityChecks: number;
  /** Default: flock. */
  readonly lock?: LockKind | undefined;
}

/**
 * The transcript (T): the digest that all masters must agree on before any of them relies on the
 * lock.
 */
export const proofTranscript = (facts: TranscriptFacts): Hex256 => {
  check(facts.members.length > 0, 'a lock proof must have at least one member');
  const counts = [
    facts.generation,
    facts.members.length,
    facts.representatives.length,
    facts.rounds,
    facts.contentionChecks,
    facts.releaseChecks,
    facts.identityChecks,
  ];
  const members = facts.members.flatMap((member) => {
    const client = Buffer.from(member.client, 'utf8');
    return [u64(member.rank), u32(client.length), client];
  });
  return sha256(
    'symcc-cluster-lock-proof-transcript-v1',
    digestBytes(facts.epoch),
    ...counts.map(u64),
    ...members,
    ...facts.representatives.map(u64),
    // The lock type is omitted for flock, so that its transcript matches the fixed test vectors.
    ...((facts.lock ?? 'flock') === 'flock' ? [] : [ascii(`lock=${facts.lock}`)]),
  );
};
