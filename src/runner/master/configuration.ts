/** The digests of the options on which all masters of a run must agree. */
import { commandIdentity } from '../../base/template/template.ts';
import { optionsDigest } from '../../coordinator/members/rules/configuration.ts';
import type { MasterOptions } from './options.ts';

/** Keeps only the last component of an absolute path, because mount points differ between hosts. */
const withoutMountPoint = (argument: string): string =>
  argument.startsWith('/') ? argument.slice(argument.lastIndexOf('/')) : argument;

/** These count as words of the command. Features of two coverage builds must never share a map. */
const explorationWords = ({ explore }: MasterOptions): string[] =>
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

/**
 * Hosts may give their items different amounts of memory, so a single amount does not count. A list does,
 * because the ledger stores an item's position in it.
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
  return optionsDigest({
    'the command': command.map(withoutMountPoint),
    '--feedback': configuration.feedback,
    '--timeout': needs?.timeoutColumn ?? [timeoutMs, ...laterTimeoutsMs],
    '--max-attempts': configuration.maxAttempts,
    '--accept-exit': configuration.acceptExit,
    '--shards': configuration.shards,
    '--member-ttl': configuration.memberTtlMs,
    '--cluster-timeout': configuration.clusterTimeoutMs,
    'the options for retries and memory': retriesOf(configuration),
  });
};
