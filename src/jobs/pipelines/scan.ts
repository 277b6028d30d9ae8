/**
 * Lists a step's inputs: waits for the `--with` jobs, yields the items, and records the state in
 * which it found the upstream jobs. The items come from `--from`, or else from the job's own files
 * or values.
 */
import { storeStep, type Problem, type StepEnd } from '../reader/step-record.ts';
import type { ScanEntry } from '../../base/ports/inputs.ts';
import { createMark } from '../../base/async/marks.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import { layout } from '../../base/records/layout.ts';
import type { ScanContext } from './following.ts';
import { announceStep } from './related-jobs.ts';
import { currentPreviewOf } from './forecast.ts';
import { storeList } from './lists.ts';
import { OutdatedInput } from './outdated-input.ts';
import { distinctProblems, isOutdated, problem } from './problems.ts';
import { tagOf, type SharedVersions } from './shared/versions.ts';
import { StepScan, type UpstreamFindings, type ItemSources } from './step-inputs.ts';
import { recordOf } from './step.ts';

interface Sources extends ItemSources {
  /**
   * Resolves to the fingerprints that identify the current content of the `--with` inputs, or to
   * null if the scan was aborted.
   */
  readonly versions: () => Promise<SharedVersions | null>;
  /** Called on the root master with the upstream problems, once the scan has found them all. */
  readonly onProblems: (problems: readonly Problem[]) => void;
  /** Lists the job's own files or values, for a step without `--from`. */
  readonly own: () => AsyncIterable<ScanEntry>;
}

const NO_FINDINGS: UpstreamFindings = { read: [], problems: [], missing: [] };

/**
 * Stores the step's record for this selection. `end` is the state in which the upstream jobs were
 * found, and is absent until the scan has finished.
 */
const storeStepRecord = async (
  { step, storage, job, persist }: ScanContext,
  versions?: SharedVersions,
  end?: StepEnd,
): Promise<void> => {
  if (storage === null) return;
  if (isOutdated(end?.problems ?? []))
    await persist(() => createMark(storage.directory, capabilityMark('outdated-steps')));
  const stepPath = layout.step(storage.epoch, job?.selection ?? 0);
  const record = { ...recordOf(step, storage.directory, versions?.with), ...(end && { end }) };
  await persist(() => storeStep(storage.directory, stepPath, record));
};

const conclude = async (
  context: ScanContext,
  versions: SharedVersions,
  { read, ...findings }: UpstreamFindings,
  outdatedInput: OutdatedInput,
): Promise<Problem[]> => {
  const { step, storage, warn, persist } = context;
  const outdated = await outdatedInput.conclude();
  const inherited = [...findings.problems, ...(versions.end?.problems ?? [])];
  // An earlier step's last run may have found outdated results that have since been accepted or
  // restored. Only today's verdict counts, but the items that the run left out are still missing.
  const hasGap =
    isOutdated(inherited) && outdated.problems.length === 0 && findings.missing.length > 0;
  const problems = distinctProblems([
    ...outdated.problems,
    ...inherited.filter(({ kind }) => kind !== 'outdated'),
    ...(hasGap
      ? [problem('failed', 'an earlier step has left out items with outdated input')]
      : []),
  ]);
  const missing = [...findings.missing, ...outdatedInput.withheld];
  for (const { text, ...fields } of outdated.warnings)
    // The dry run of that step has already said what is outdated there.
    if (!fields.earlierStep || (await currentPreviewOf(step, fields.earlierStep)) === null)
      warn(text, fields);
  const list = missing.length > 0 && { missing: await persist(() => storeList(storage, missing)) };
  await storeStepRecord(context, versions, {
    read: [...read, ...(versions.end?.read ?? [])],
    problems,
    ...list,
  });
  return problems;
};

/** Yields the entries that `outdatedInput` admits, and returns what `entries` returns. */
async function* admitted<T>(
  entries: AsyncGenerator<ScanEntry, T>,
  outdatedInput: OutdatedInput,
): AsyncGenerator<ScanEntry, T> {
  for (;;) {
    const next = await entries.next();
    if (next.done === true) return next.value;
    if (await outdatedInput.admits(next.value)) yield next.value;
  }
}

export async function* scanStep(context: ScanContext, sources: Sources): AsyncGenerator<ScanEntry> {
  const { step, share } = context;
  const isRoot = share.rank === 0;
  if (isRoot) await storeStepRecord(context);
  else if (step.from.length > 0) return;
  if (isRoot && context.storage !== null) await announceStep(step, context.storage.directory);
  const versions = await sources.versions();
  if (versions === null) return;
  const isBlocked = tagOf(versions) === null;
  const scan = new StepScan(context, sources);
  const outdatedInput = new OutdatedInput(context, sources.withKey);
  if (step.from.length > 0 && !step.gathers) await outdatedInput.awaitCertainty();
  const findings =
    step.from.length === 0 ? NO_FINDINGS : yield* admitted(scan.entries(isBlocked), outdatedInput);
  if (findings === null) return;
  // If a `--with` input is unavailable, record a dummy missing item. It has no columns, so it could
  // belong to any --group-by group, and downstream steps treat all their groups as incomplete.
  const missing = isBlocked ? [{ name: 'all', parameters: [] }] : findings.missing;
  const end = async (): Promise<void> => {
    if (isRoot)
      sources.onProblems(
        await conclude(context, versions, { ...findings, missing }, outdatedInput),
      );
  };
  await end();
  if (step.from.length > 0 || isBlocked) return;
  for await (const entry of sources.own()) if (await outdatedInput.admits(entry)) yield entry;
  // The step's own inputs may be listed for ever, so its record cannot wait for them.
  if (outdatedInput.hasAffectedItems) await end();
}
