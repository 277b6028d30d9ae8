/** The digests of the options on which all masters of a run must agree. */
import type { ExploreOptions } from '../../base/records/exploration/options.ts';
import type { AcceptedEnds } from '../../base/records/items/accepted-ends.ts';
import { commandIdentity, type CommandSource } from '../../base/template/template.ts';
import { optionsDigest } from '../../coordinator/members/rules/configuration.ts';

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

/**
 * Hosts may give their items different amounts of memory, so a single amount does not count. A list does,
 * because the ledger stores an item's position in it.
 */
const retriesOf = (configuration: SharedConfiguration): unknown[] => {
  const { retryOn, retryDelaysMs = [], enforceMemory = false } = configuration;
  const { memoryPerItemBytes: memory = [] } = configuration;
  return [retryOn?.toSorted(), retryDelaysMs, enforceMemory, memory.length > 1 ? memory : []];
};

export const configurationDigest = (configuration: SharedConfiguration): string => {
  const { makes = [], clean = false, timeoutMs, laterTimeoutsMs = [], needs } = configuration;
  const command = [
    ...commandIdentity(configuration),
    ...explorationWords(configuration),
    ...Object.keys(configuration.shared ?? {}).toSorted(),
    ...makes.flatMap((path) => ['--makes', path]),
    ...(clean ? ['--clean'] : []),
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
