/**
 * The options that all masters of a run must share. Masters must not work together if they would
 * judge a result differently, use other shards, or renew the proof at other times. Paths and worker
 * counts may differ between hosts and are left out.
 *
 * Each option has its own digits in the digest, so a master can name the options that differ. Two
 * values of an option may collide, because it gets only 24 bits: the digest guards against
 * mistakes.
 */
import { createHash } from 'node:crypto';
import type { ExploreOptions } from '../../../base/records/exploration/options.ts';
import type { AcceptedEnds } from '../../../base/records/items/accepted-ends.ts';
import { commandIdentity, type CommandSource } from '../../../base/template/template.ts';

export interface SharedConfiguration extends CommandSource {
  readonly feedback: boolean;
  readonly explore?: ExploreOptions;
  readonly timeoutMs: number;
  readonly needs?: { readonly timeoutColumn?: string };
  readonly laterTimeoutsMs?: readonly number[];
  readonly memoryPerItemBytes?: readonly number[];
  readonly enforceMemory?: boolean;
  readonly maxAttempts: number;
  readonly retryOn?: readonly (number | string)[];
  readonly retryDelaysMs?: readonly number[];
  readonly acceptExit: AcceptedEnds;
  readonly clean?: boolean;
  readonly shards: number | null;
  readonly memberTtlMs: number;
  readonly clusterTimeoutMs: number;
}

/** The names that users know, in the order of their digits. */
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
  'the options for retries and memory',
];
const TIMING = ['--renew-interval', '--renew-jitter', '--renew-whole'];
const DIGEST_DIGITS = 64;

const digitsOf = (options: readonly string[]): number => Math.floor(DIGEST_DIGITS / options.length);

const digestOf = (options: readonly string[], values: readonly unknown[]): string =>
  values
    .map((value) => createHash('sha256').update(JSON.stringify(value)).digest('hex'))
    .map((digest) => digest.slice(0, digitsOf(options)))
    .join('')
    .padEnd(DIGEST_DIGITS, '0');

/** Keeps only the last component of an absolute path, because mount points differ between hosts. */
const withoutMountPoint = (argument: string): string =>
  argument.startsWith('/') ? argument.slice(argument.lastIndexOf('/')) : argument;

/** These count as words of the command. Features of two coverage builds must never share a map. */
const explorationWords = ({ explore }: SharedConfiguration): string[] =>
  explore === undefined
    ? []
    : [
        explore.engine,
        explore.coverage?.digest ?? '',
        explore.keep,
        `${explore.readsStdin}`,
        ...(explore.extension === undefined ? [] : [`.${explore.extension}`]),
        // Any master may become the root, which syncs.
        ...(explore.hybrid === undefined ? [] : ['afl-sync']),
      ];

/** One value of memory may differ between hosts. The ledger stores positions in a list. */
const retriesOf = (configuration: Partial<SharedConfiguration>): unknown[] => {
  const { retryOn, retryDelaysMs = [], enforceMemory = false } = configuration;
  const { memoryPerItemBytes: memory = [] } = configuration;
  return [retryOn?.toSorted(), retryDelaysMs, enforceMemory, memory.length > 1 ? memory : []];
};

export const configurationDigest = (configuration: SharedConfiguration): string => {
  const shared = Object.keys(configuration.shared ?? {}).toSorted();
  const command = [
    ...commandIdentity(configuration),
    ...explorationWords(configuration),
    ...shared,
    ...(configuration.makes ?? []).flatMap((path) => ['--makes', path]),
    ...(configuration.clean === true ? ['--clean'] : []),
  ];
  const { feedback, timeoutMs, maxAttempts, acceptExit, shards } = configuration;
  const { memberTtlMs, clusterTimeoutMs, laterTimeoutsMs = [] } = configuration;
  const timeout = configuration.needs?.timeoutColumn ?? [timeoutMs, ...laterTimeoutsMs];
  const judging = [command.map(withoutMountPoint), feedback, timeout, maxAttempts, acceptExit];
  return digestOf(OPTIONS, [
    ...judging,
    shards,
    memberTtlMs,
    clusterTimeoutMs,
    null,
    retriesOf(configuration),
  ]);
};

/** The digest for masters that only prove the lock. It never matches that of a job's masters. */
export const qualificationDigest = (configuration: {
  readonly renewals: number;
  readonly memberTtlMs: number;
  readonly clusterTimeoutMs: number;
}): string => {
  const { renewals, memberTtlMs, clusterTimeoutMs } = configuration;
  const ofWork = Array<null>(6).fill(null);
  return digestOf(OPTIONS, [...ofWork, memberTtlMs, clusterTimeoutMs, renewals, retriesOf({})]);
};

/** The digest of the options that schedule renewals of the proof. */
export const timingDigest = (timing: {
  readonly renewIntervalMs: number;
  readonly renewJitter: number;
  readonly renewWhole?: boolean;
}): string =>
  digestOf(TIMING, [timing.renewIntervalMs, timing.renewJitter, timing.renewWhole === true]);

interface Agreement {
  readonly configuration: string;
  readonly timing: string;
}

const differing = (options: readonly string[], left: string, right: string): string[] => {
  const digits = digitsOf(options);
  return options.filter((_, index) => {
    const from = index * digits;
    return left.slice(from, from + digits) !== right.slice(from, from + digits);
  });
};

/** Names the options in which two masters differ. Returns '' if they may work together. */
export const differingOptions = (left: Agreement, right: Agreement): string => {
  const names = [
    ...differing(OPTIONS, left.configuration, right.configuration),
    ...differing(TIMING, left.timing, right.timing),
  ];
  const last = names.pop() ?? '';
  return names.length === 0 ? last : `${names.join(', ')} and ${last}`;
};
