/**
 * Computes a digest of the options that all masters of a run must share. Masters must not work
 * together if they would evaluate results differently, use different shards or renew the proof at
 * different times. Paths and worker counts may differ between hosts and are left out.
 *
 * The digest is a concatenation of short hashes, one per option, so comparing two digests shows
 * which options differ. With as few as 24 bits per option, collisions are possible. That is
 * acceptable, because the digest only guards against mistakes.
 */
import { createHash } from 'node:crypto';

/** These options share one hash, so a message cannot tell which of them differs. */
export const RETRY_OPTIONS =
  'at least one of --retry-on, --retry-delay, --enforce-memory or --memory-per-item';

/** The user-facing option names, in the order in which they appear in the digest. */
const OPTIONS = [
  'the command',
  '--feedback',
  '--timeout',
  '--max-attempts',
  '--accept-exit',
  '--shards',
  '--member-ttl',
  '--cluster-timeout',
  '--renew',
  RETRY_OPTIONS,
] as const;
/** The options that `timingDigest` covers, in the order in which they appear in it. */
const TIMING_OPTIONS = ['--renew-interval', '--renew-jitter', '--renew-whole'];
const DIGEST_DIGITS = 64;

const digitsPerOption = (options: readonly string[]): number =>
  Math.floor(DIGEST_DIGITS / options.length);

const digestOf = (options: readonly string[], values: readonly unknown[]): string =>
  values
    .map((value) => createHash('sha256').update(JSON.stringify(value)).digest('hex'))
    .map((digest) => digest.slice(0, digitsPerOption(options)))
    .join('')
    .padEnd(DIGEST_DIGITS, '0');

/** The digest of the values of `OPTIONS`. An option that is left out counts as null. */
export const sharedOptionsDigest = (
  values: Partial<Record<(typeof OPTIONS)[number], unknown>>,
): string =>
  digestOf(
    OPTIONS,
    OPTIONS.map((name) => values[name] ?? null),
  );

/** The digest of the options that schedule renewals of the proof. */
export const timingDigest = (timing: {
  readonly renewIntervalMs: number;
  readonly renewJitter: number;
  readonly renewWhole?: boolean;
}): string =>
  digestOf(TIMING_OPTIONS, [
    timing.renewIntervalMs,
    timing.renewJitter,
    timing.renewWhole === true,
  ]);

/**
 * A master's two digests: `configuration` from `sharedOptionsDigest`, and `timing` from
 * `timingDigest`.
 */
interface OptionDigests {
  readonly configuration: string;
  readonly timing: string;
}

const differing = (options: readonly string[], left: string, right: string): string[] => {
  const digits = digitsPerOption(options);
  return options.filter((_, index) => {
    const from = index * digits;
    return left.slice(from, from + digits) !== right.slice(from, from + digits);
  });
};

/** Names the options in which two masters differ. Returns null if they may work together. */
export const differingOptions = (left: OptionDigests, right: OptionDigests): string | null => {
  const names = [
    ...differing(OPTIONS, left.configuration, right.configuration),
    ...differing(TIMING_OPTIONS, left.timing, right.timing),
  ];
  const last = names.pop();
  if (last === undefined) return null;
  return names.length === 0 ? last : `${names.join(', ')} and ${last}`;
};

/** The digest for masters that only prove the lock. It never matches that of a job's masters. */
export const qualificationDigest = (configuration: {
  readonly renewals: number;
  readonly memberTtlMs: number;
  readonly clusterTimeoutMs: number;
}): string =>
  sharedOptionsDigest({
    '--member-ttl': configuration.memberTtlMs,
    '--cluster-timeout': configuration.clusterTimeoutMs,
    '--renew': configuration.renewals,
    // These options do not apply to a master that only proves the lock. Use the values of a job
    // that sets none of them, so that `differingOptions` does not list them when it compares this
    // digest with such a job's.
    [RETRY_OPTIONS]: [undefined, [], false, []],
  });
