/**
 * The dependencies of attempts are stored in the ledger's completion records (`endings`), which describe
 * finished attempts and are slow to read. A master therefore creates a marker directory before it
 * first stores an attempt with dependencies, so that jobs without the marker can skip the read.
 */
import { listWithRetry } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import { layout } from '../../base/records/layout.ts';
import type { LedgerPorts } from '../ledger/types.ts';

type Ports = Pick<LedgerPorts, 'directory' | 'clock' | 'log'>;

/**
 * The names of the marker directories. `dependencies` means that some attempt has recorded
 * dependencies. `doubts` means that some path changed while a command ran, or was too large to
 * compare.
 */
export type DependencyMarker = 'dependencies' | 'doubts';
/**
 * The `patterns` marker means that an attempt has recorded a directory together with wildcard
 * patterns, which exclude the items' output files from the comparison.
 */
export type RequiredMarker = DependencyMarker | 'patterns';

/**
 * Creates the marker directory for `kind`. Older releases do not understand the records that
 * `dependencies` and `patterns` stand for, so for these kinds, the job is marked as requiring a
 * release that does (`capabilityMark`). That is the only marker that `patterns` has.
 */
export const markDependencies = async (
  { directory }: Pick<Ports, 'directory'>,
  epoch: string,
  kind: RequiredMarker,
): Promise<void> =>
  withRetry(directory, async () => {
    if (kind === 'patterns') return directory.makeDirectory(capabilityMark('output-patterns'));
    if (kind === 'dependencies') await directory.makeDirectory(capabilityMark('compared-paths'));
    await directory.makeDirectory(layout[`${kind}Mark`](epoch));
  });

export const isMarked = async (
  { directory }: Ports,
  epoch: string,
  kind: DependencyMarker = 'dependencies',
): Promise<boolean> => {
  const revisionsDirectory = layout.revisions(epoch);
  const names = await listWithRetry(directory, revisionsDirectory);
  return names.some((name) => `${revisionsDirectory}/${name}` === layout[`${kind}Mark`](epoch));
};
