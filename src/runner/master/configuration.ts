/** The digests of the options on which all masters of a run must agree. */
import { commandIdentity } from '../template/template.ts';
import {
  RETRY_OPTIONS,
  sharedOptionsDigest,
} from '../../coordinator/members/rules/configuration.ts';
import type { MasterOptions } from './options.ts';

/** Keeps only the last component of an absolute path, because mount points differ between hosts. */
const withoutMountPoint = (argument: string): string =>
  argument.startsWith('/') ? argument.slice(argument.lastIndexOf('/')) : argument;

/**
 * The exploration options that are hashed together with the command. They include the coverage
 * build, because two builds must never share a coverage map.
 */
const explorationWords = ({ explore }: MasterOptions): string[] =>
  explore === undefined
    ? []
    : [
        explore.engine,
        explore.coverage?.digest ?? '',
        explore.keep,
        `${explore.readsStdin}`,
        ...(explore.extension === undefined ? [] : [`.${explore.extension}`]),
        // All masters need this option, because any may become the root master, which syncs with
        // AFL++.
        ...(explore.hybrid === undefined ? [] : ['afl-sync']),
      ];

/**
 * The retry and memory options on which masters must agree. A single memory limit is excluded,
 * because it may differ between hosts. A list of increasing limits for successive retries is
 * included, because the ledger records which entry of the list each item has reached.
 */
const retriesOf = (configuration: MasterOptions): unknown[] => {
  const { retryOn, retryDelaysMs = [], enforceMemory = false } = configuration;
  const { memoryPerItemBytes: memory = [] } = configuration;
  return [retryOn?.toSorted(), retryDelaysMs, enforceMemory, memory.length > 1 ? memory : []];
};

export const configurationDigest = (configuration: MasterOptions): string => {
  const { makes = [], clean = false, timeoutMs, laterTimeoutsMs = [], needs } = configuration;
  const command = [
    ...commandIdentity(configuration),
    ...explorationWords(configuration),
    ...Object.keys(configuration.shared ?? {}).toSorted(),
    ...makes.flatMap((path) => ['--makes', path]),
    ...(clean ? ['--clean'] : []),
    ...(configuration.scope ? ['--only', configuration.scope.digest] : []),
  ];
  return sharedOptionsDigest({
    'the command': command.map(withoutMountPoint),
    '--feedback': configuration.feedback,
    '--timeout': needs?.timeoutColumn ?? [timeoutMs, ...laterTimeoutsMs],
    '--max-attempts': configuration.maxAttempts,
    '--accept-exit': configuration.acceptExit,
    '--shards': configuration.shards,
    '--member-ttl': configuration.memberTtlMs,
    '--cluster-timeout': configuration.clusterTimeoutMs,
    [RETRY_OPTIONS]: retriesOf(configuration),
  });
};
