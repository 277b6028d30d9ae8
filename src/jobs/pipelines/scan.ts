/**
 * Lists a step's inputs: waits for the `--with` jobs, yields the items, and records the state in
 * which it found the upstream jobs. The items come from `--from`, or else from the job's own files
 * or values.
 */
import { storeStep, type Problem, type StepEnd } from '../reader/step-record.ts';
import type { ScanEntry } from '../../base/ports/inputs.ts';
import { layout } from '../../base/records/layout.ts';
import type { ScanContext } from './following.ts';
import { announceStep } from './related-jobs.ts';
import { currentPreviewOf } from './forecast.ts';
import { storeList } from './lists.ts';
import { warningsOfEarlierSteps } from './plan-messages.ts';
import { distinctProblems } from './problems.ts';
import { tagOf, type SharedVersions } from './shared/versions.ts';
import { StepScan, type UpstreamFindings, type ItemSources } from './step-inputs.ts';
import { jobsOf, recordOf } from './step.ts';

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
  const stepPath = layout.step(storage.epoch, job?.selection ?? 0);
  const record = { ...recordOf(step, storage.directory, versions?.with), ...(end && { end }) };
  await persist(() => storeStep(storage.directory, stepPath, record));
};

const conclude = async (
  context: ScanContext,
  versions: SharedVersions,
  { read, missing, ...findings }: UpstreamFindings,
): Promise<Problem[]> => {
  const { step, storage, warn, persist } = context;
  const problems = distinctProblems([...findings.problems, ...(versions.end?.problems ?? [])]);
  const existing = jobsOf(step).filter(({ isNew }) => !isNew);
  for (const { text, ...fields } of await persist(() => warningsOfEarlierSteps(existing)))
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
  const findings = step.from.length === 0 ? NO_FINDINGS : yield* scan.entries(isBlocked);
  if (findings === null) return;
  // If a `--with` input is unavailable, record a dummy missing item. It has no columns, so it could
  // belong to any --group-by group, and downstream steps treat all their groups as incomplete.
  const missing = isBlocked ? [{ name: 'all', parameters: [] }] : findings.missing;
  if (isRoot) sources.onProblems(await conclude(context, versions, { ...findings, missing }));
  if (step.from.length === 0 && !isBlocked) yield* sources.own();
}
