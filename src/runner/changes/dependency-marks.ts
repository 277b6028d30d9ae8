/**
 * The dependencies of attempts are stored in the ledger's completion records (`endings`), which
 * describe finished attempts and are slow to read. Two entries of the revisions directory tell a
 * run whether it can skip them:
 *
 * - A master creates the `dependencies` mark before it first stores an attempt with dependencies.
 * - Until then, a file states that the job has none.
 *
 * If neither exists, a copy or a cleanup may have dropped the mark, so the records must be read.
 */
import { createEmptyFile, createMark } from '../../base/async/marks.ts';
import { pacer } from '../../base/async/pacer.ts';
import { listWithRetry, type ReadPorts } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import { layout } from '../../base/records/layout.ts';
import type { Job } from '../../base/records/record-kinds.ts';
import { lastListedTransaction, readCompletions } from '../ledger/completions.ts';
import { listShards } from '../ledger/deferred.ts';

type Ports = Pick<ReadPorts, 'directory'>;

/**
 * `dependencies` means that some attempt has recorded dependencies. `patterns` means that an attempt
 * has recorded a directory together with wildcard patterns, which exclude the items' output files
 * from the comparison.
 */
export type RequiredMarker = 'dependencies' | 'patterns';

/** The keys of an attempt that hold its dependencies. Version 0.1.0 wrote `namedFiles`. */
const DEPENDENCY_KEYS = ['paths', 'namedFiles', 'programs', 'inputChanged'] as const;

/**
 * Creates the mark for `kind`. Older releases do not understand the records that `dependencies` and
 * `patterns` stand for, so for these kinds, the job is marked as requiring a release that does
 * (`capabilityMark`). That is the only mark that `patterns` has.
 */
export const markDependencies = async (
  { directory }: Ports,
  epoch: string,
  kind: RequiredMarker,
): Promise<void> =>
  withRetry(directory, async () => {
    if (kind === 'patterns') return createMark(directory, capabilityMark('output-patterns'));
    await createMark(directory, capabilityMark('compared-paths'));
    await createMark(directory, layout.dependenciesMark(epoch));
    await directory.remove(layout.noDependencies(epoch));
  });

/** The paths of the entries in the revisions directory. */
const listMarks = async ({ directory }: Ports, epoch: string): Promise<string[]> => {
  const parent = layout.revisions(epoch);
  return (await listWithRetry(directory, parent)).map((name) => `${parent}/${name}`);
};

/** False only if the job states that none of its attempts has recorded dependencies. */
export const mayHaveDependencies = async (ports: Ports, epoch: string): Promise<boolean> => {
  const marks = await listMarks(ports, epoch);
  if (marks.includes(layout.dependenciesMark(epoch))) return true;
  return !marks.includes(layout.noDependencies(epoch));
};

/** Searches the completion records for dependencies. A damaged record may have had some. */
const findDependencies = async ({ directory, clock }: ReadPorts, job: Job): Promise<boolean> => {
  const yieldIfDue = pacer(clock);
  let isDamaged = false;
  const query = {
    after: 0,
    mentioning: DEPENDENCY_KEYS,
    checks: 'digest',
    onDamage: (): void => void (isDamaged = true),
  } as const;
  for (const shard of listShards(directory, job)) {
    const place = { epoch: job.epoch, shard };
    const until = lastListedTransaction(directory, place);
    for (const { result } of readCompletions(directory, place, { ...query, until })) {
      if (DEPENDENCY_KEYS.some((key) => result[key] !== undefined)) return true;
      await yieldIfDue();
    }
    await yieldIfDue();
  }
  return isDamaged;
};

/**
 * Records whether the job has dependencies, unless that is known. The root master calls this when
 * it starts a run. If another master creates the mark meanwhile, the mark takes precedence.
 */
export const settleDependencies = async (
  ports: ReadPorts,
  job: Job,
  { isNewJob }: { readonly isNewJob: boolean },
): Promise<void> => {
  const { directory } = ports;
  const { epoch } = job;
  const marks = await listMarks(ports, epoch);
  if (marks.includes(layout.dependenciesMark(epoch))) return;
  if (marks.includes(layout.noDependencies(epoch))) return;
  if (!isNewJob && (await withRetry(directory, () => findDependencies(ports, job))))
    await markDependencies(ports, epoch, 'dependencies');
  else await createEmptyFile(directory, layout.noDependencies(epoch));
};
