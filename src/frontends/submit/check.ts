/**
 * Validates the inputs and the command of `submit` on the login node, so that mistakes are reported
 * before the job waits in the queue.
 */
import { isMainThread } from 'node:worker_threads';
import { CheckedItems } from '../../jobs/batch/checked-items.ts';
import { storeInputs, type CheckedInput } from '../../jobs/batch/stored-inputs.ts';
import { previewHost, type RunPreview } from '../../library/api/preview.ts';
import { readClusterKey } from '../../host/fs/cluster-key.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { loadFlock } from '../../host/fs/locks/flock.ts';
import { workingDirectory } from '../../host/process/raw-bytes.ts';
import { parseInputSources } from '../../host/inputs/files/source.ts';
import { publicCounts } from '../../runner/ledger/rules/counts.ts';
import { silentLog, type Log } from '../../base/ports/log.ts';
import { commandExpander } from '../../runner/template/expansion.ts';
import { namesFile } from '../../host/inputs/named-files.ts';
import { refuseUsage, type FlockstepError } from '../../base/errors/errors.ts';
import type { Submission } from '../../base/records/record-kinds.ts';
import type { Settings } from '../../library/options/settings.ts';
import { suggestionsOf, warningsOfRun, type NoticeFields } from '../../runner/plan/advice.ts';
import type { SubmitOrder } from './order.ts';
import { earlierStepLines } from '../run/dry-run-steps.ts';
import { PreviewNote } from '../run/earlier-previews.ts';
import { awaitedJobs } from './step.ts';

const REFUSALS_SHOWN = 10;
const DEPENDENTS_SHOWN = 10;
/**
 * The maximum number of input directories that fit in a submission, the record that `submit`
 * stores.
 */
const DIRECTORIES_MAX = 64;

export interface Checked {
  readonly items: number;
  /** The number of unfinished items that will run. */
  readonly open: number;
  /** The number of pending items that `--only` excludes. */
  readonly unnamed: number;
  /**
   * Whether there are failed items or rejected inputs, so that the exit status is 1 even if nothing
   * runs.
   */
  readonly hasFailures: boolean;
  /** The error with which the job ends if nothing runs, or null if it is up to date. */
  readonly outdated: FlockstepError | null;
  readonly failed: number;
  readonly refused: number;
  /** Whether the run would select exactly the same items as the previous one. */
  readonly isSameSelection: boolean;
  /** Whether the run would restore the previous results of items whose rerun was interrupted. */
  readonly restoresResults: boolean;
  /** The upstream steps that are still in progress, and may produce more items. */
  readonly awaited: readonly string[];
  /**
   * The list of unfinished items, which commands such as `results` show while the job is queued.
   */
  readonly file: CheckedInput;
  readonly facts: Facts;
}

/**
 * The state of the job when it was checked. It is stored in the submission, and describes the job
 * until a master starts a new selection.
 */
type Facts = Omit<NonNullable<Submission['checked']>, 'sha256'>;

const factsOf = ({ input, nullSeparated, copies }: Settings, { items, job }: RunPreview): Facts => {
  const newJobCounts = { items, pending: items, leased: 0, committing: 0, done: 0, failed: 0 };
  return {
    counts: job === undefined ? newJobCounts : publicCounts(job.counts),
    view: job?.view ?? 0,
    request: job?.request ?? 0,
    directories: parseInputSources(input, nullSeparated, copies)
      .flatMap((source) => (source.kind === 'directory' ? [source.path] : []))
      .slice(0, DIRECTORIES_MAX),
  };
};

const warnOfRefusals = (refused: RunPreview['refused'], { warn }: SubmitOrder): void => {
  for (const { name, text } of refused.slice(0, REFUSALS_SHOWN))
    warn(`input refused: ${name}: ${text}`);
  if (refused.length > REFUSALS_SHOWN)
    warn(
      `only the first ${REFUSALS_SHOWN} of ${refused.length} refused inputs are listed above; ` +
        'refused inputs will not run',
    );
};

/**
 * Validates the job by previewing its run, and throws the same errors that a master would. Rejected
 * inputs and changed files are reported as warnings, and other remarks as notices.
 */
export const checkOrder = async (order: SubmitOrder, isDryRun = false): Promise<Checked> => {
  const { settings, step, directory, inform, warn, notices } = order;
  const awaited = step === null ? [] : await awaitedJobs(step);
  let outdated = null as FlockstepError | null;
  const log: Log = {
    ...silentLog,
    info: (_, text) => inform(text),
    warn: (fields: NoticeFields, text) => {
      if (fields.isVerdict === true) outdated = notices.outdatedError(text, fields);
      const lines = notices.format(text, fields);
      if (lines !== null) warn(...lines.split('\n  '));
    },
  };
  const unfinished = new CheckedItems();
  const note = isDryRun ? new PreviewNote() : null;
  const preview = await previewHost(
    { ...settings, log },
    settings.master,
    isDryRun ? DEPENDENTS_SHOWN : 1,
    (_, item) => {
      unfinished.add(item);
      note?.add(item);
    },
  );
  await note?.leave(settings, preview);
  for (const text of earlierStepLines(preview)) warn(text);
  const { items, first, refused, job, earlierProblems = [] } = preview;
  if (awaited.length === 0) for (const text of earlierProblems) warn(text);
  const facts = factsOf(settings, preview);
  if (workingDirectory() !== directory)
    refuseUsage(
      'the working directory changed during submit: await submit() before changing directory',
    );
  // Check that the native flock addon loads. Skip this in a worker thread, because the addon has
  // process-wide state.
  if (isMainThread) loadFlock();
  if (settings.clusterKey !== null) readClusterKey(settings.clusterKey);
  for (const values of first.slice(0, 1)) {
    const expansion = commandExpander(settings.master, namesFile)(values);
    if ('refusal' in expansion) warn(`${values.name ?? values.path}: ${expansion.refusal}`);
  }
  warnOfRefusals(refused, order);
  const { verdict = null, notices: planNotices = [] } = job ?? {};
  // If nothing is left to run, the error of `submit` states the verdict.
  const isEnding = !isDryRun && preview.toRun === 0;
  const shownNotices = planNotices.filter((notice) => !isEnding || notice !== verdict);
  for (const { text, ...fields } of warningsOfRun(shownNotices, isDryRun)) log.warn(fields, text);
  outdated ??=
    verdict && notices.outdatedError(verdict.text, { suggestions: suggestionsOf(verdict) });
  const { pending, leased, committing, failed } = job?.counts ?? facts.counts;
  const refusals = settings.master.scope?.hasRefused !== false ? refused.length : 0;
  const counts = {
    items,
    open: preview.toRun + leased + committing,
    unnamed: pending - preview.toRun,
    failed,
    refused: refusals,
    hasFailures: (job?.failures ?? 0) + refusals > 0,
  };
  const { isSameSelection = false, restoresResults = false } = job ?? {};
  return {
    ...counts,
    outdated,
    isSameSelection,
    restoresResults,
    awaited,
    file: unfinished.file,
    facts,
  };
};

/**
 * Stores copies of the input lists, and the list of unfinished items that `checkOrder` found.
 * Resolves to the fields of the submission record that refer to these files.
 */
export const storeChecked = async (
  directory: RealDirectory,
  submission: number,
  { inputs, settings, step }: SubmitOrder,
  { file, facts }: Checked,
): Promise<Pick<Submission, 'inputs' | 'checked'>> => {
  const stored = { inputs: await storeInputs(directory, submission, inputs) };
  // Without input options, the ledger already has all the items, so no list of them is needed.
  if (settings.master.continuesSelection === true && step === null) return stored;
  await storeInputs(directory, submission, [file]);
  return { ...stored, checked: { sha256: file.sha256, ...facts } };
};
