/**
 * Implements `submit`: stores a record of the request, called a submission, queues one batch job
 * per node, and returns. If the previous submission is still in the queue, a command line for the
 * same work adjusts its nodes, and one for different work is rejected.
 *
 * Both the CLI and the library call `submitOrder`, so nothing here prints or changes process state.
 */
import { storeEnvironment } from '../../jobs/batch/environment.ts';
import { haveSameDirectoryHash } from '../../jobs/batch/names.ts';
import { allocationsOf } from '../../jobs/batch/queue.ts';
import { reconcile } from '../../jobs/batch/reconcile.ts';
import { stoppedEnd } from '../../jobs/batch/stop.ts';
import { nextSubmissionNumber, StoredSubmission } from '../../jobs/batch/submission.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { makeDirectoriesDurable } from '../../host/fs/durable.ts';
import { linkJobDirectories } from '../../host/fs/job-links.ts';
import { writePrivateFile } from '../../host/fs/private-file.ts';
import { restrictJobTo } from '../../host/fs/private-job.ts';
import { storedSourcesOf } from '../../library/api/values.ts';
import { isCoordination, OUTPUT_DEFAULT } from '../../jobs/reader/locate.ts';
import { boundedText, ERRORS, FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { plural, shellWords } from '../../base/strings/words.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import {
  openCoordinationDirectory,
  openCoordinationForReading,
  openOutputDirectory,
} from '../../host/fs/open.ts';
import { latestView } from '../../coordinator/members/stored-view.ts';
import { readLogEnd } from '../../runner/steering/log.ts';
import { stuckText } from '../../display/text/allocations.ts';
import { checkOrder, storeChecked, type Checked } from './check.ts';
import {
  requestFirstNodes,
  changeNodes,
  continuesSubmission,
  isOnSameCluster,
  tryOptions,
  storeWantedNodes,
} from './nodes.ts';
import { publicSpecOf, renderBatchScript, type SubmitOrder } from './order.ts';
import { isUpToDate, refreshUpstreamInputs, storeSubmittedStep } from './step.ts';
import { startLaterSteps } from '../../jobs/batch/later-steps.ts';
import { storeArguments } from '../../jobs/batch/arguments.ts';
import { toArguments } from '../../library/options/job-spec.ts';

const IDS_SHOWN = 8;

/**
 * Warns if replacing the last submission discards `add` or `cancel` requests. Requests are stored
 * under the job's ID (its epoch). Until the first master starts, that ID is taken from the
 * submission. A new submission then has a different ID, so its masters never see those requests.
 */
const warnOfDroppedRequests = async (last: StoredSubmission, order: SubmitOrder): Promise<void> => {
  if ((await latestView(last)) !== null) return;
  // `lastOnItems` is the position of the last request that adds or cancels items, or 0.
  if ((await readLogEnd(last, last.firstEpoch)).state.lastOnItems > 0)
    order.warn(
      'warning: this submission replaces one that never started, so the `add` and `cancel` ' +
        'requests made for that one no longer apply; repeat any that you still need',
    );
};

const concurrentSubmitError = ({ settings }: SubmitOrder): FlockstepError =>
  new FlockstepError(
    'E_IN_USE',
    'nothing was submitted, because another `flockstep submit` is using the output directory ' +
      `'${settings.outputAsTyped}'`,
  );

/**
 * Ends the previous submission and stores a new one. `seen` is the submission that was the latest
 * before the inputs were checked, and is used to detect a concurrent `submit`.
 */
const createSubmission = async (
  order: SubmitOrder,
  checked: Checked,
  seen: StoredSubmission | null,
): Promise<StoredSubmission> => {
  const { settings, system, identity, nodes, jobs, work, replacementsMax } = order;
  const output = await openOutputDirectory(settings.output, { create: true });
  const directory = await openCoordinationDirectory(settings.dir, { create: true });
  const sources = storedSourcesOf(settings, settings.master, order.step);
  await restrictJobTo({ directory: directory.root, output }, sources, order.inform);
  linkJobDirectories(directory.root, output);
  await makeDirectoriesDurable(order.logs);
  const number = nextSubmissionNumber(directory);
  const last = await StoredSubmission.open(directory, number - 1);
  if (last?.isClosed === false && last.record.digest !== seen?.record.digest)
    throw concurrentSubmitError(order);
  await last?.end(stoppedEnd('submitted again'));
  // If the same work is resubmitted before any master has started, reuse the job's epoch, so that
  // its stored requests still apply.
  const isUnstarted =
    last?.record.work === work && last.record.view === 0 && last.foundedViews.length === 0;
  if (last !== null && !isUnstarted) await warnOfDroppedRequests(last, order);
  const job = isUnstarted ? { epoch: last.firstEpoch } : {};
  const fields = { number, system: system.name, ...jobs, identity, nodes, work, replacementsMax };
  await storeSubmittedStep(order, directory, number);
  const stored = await storeChecked(directory, number, order, checked);
  const submission = await StoredSubmission.create(directory, { ...fields, ...job, ...stored });
  if (submission === null) throw concurrentSubmitError(order);
  writePrivateFile(submission.script, Buffer.from(renderBatchScript(order, number)));
  storeEnvironment(submission.hostPath('environment'), order.environment);
  // This also makes the names of the other two files durable.
  await storeArguments(submission, toArguments(publicSpecOf(order)));
  return submission;
};

const itemsText = ({ items, open, unnamed, failed, awaited }: Checked): string => {
  if (awaited.length > 0) return `this step will start after "${awaited.join('" and "')}"`;
  const failures = failed === 0 ? '' : `, ${failed} failed (--retry-failed runs them again)`;
  const others = unnamed === 0 ? '' : `, ${unnamed} excluded by --only`;
  const done = Math.max(0, items - open - unnamed - failed);
  return `${plural(items, 'item')}: ${done} done${failures}${others}, ${open} to run`;
};

interface Submitted {
  readonly submission: StoredSubmission;
  readonly ids: readonly string[];
  /** How the job has ended, if it had nothing to run. */
  readonly outcome?: { readonly exitCode: number; readonly error: FlockstepError | null };
}

/**
 * Warns about batch jobs left in the queue by an earlier `submit` for the same directory, for
 * example if the directory was since removed and recreated. They will start no more commands.
 */
const warnOfOlderBatchJobs = async (
  { system, jobs, settings, warn }: SubmitOrder,
  excludedNames: readonly string[],
): Promise<void> => {
  const all = await system.queueOfUser(jobs).catch(onFailure([]));
  const older = all.filter(
    ({ name }) => haveSameDirectoryHash(name, jobs.name) && !excludedNames.includes(name),
  );
  if (older.length === 0) return;
  const ids = older.slice(0, IDS_SHOWN).map(({ id }) => id);
  warn(
    `warning: the queue still has ${plural(older.length, 'batch job')} from an earlier submission for ` +
      `${settings.outputAsTyped} (${ids.join(', ')}${older.length > ids.length ? ', ...' : ''}); ` +
      'they will start no more commands and can be cancelled',
  );
};

/**
 * Rejects an empty list on standard input while the last submission is unfinished. The user has
 * probably repeated `… | flockstep submit` without the pipe, and accepting the empty list would
 * drop the waiting items.
 */
const refuseEmptyRepeat = (
  { inputs, settings }: SubmitOrder,
  last: StoredSubmission | null,
): void => {
  const isEmpty = inputs.some(({ name, content }) => name === '-' && content.length === 0);
  if (!isEmpty || last?.isClosed !== false) return;
  throw new FlockstepError(
    'E_IN_USE',
    'nothing was submitted: standard input is empty, and an empty list would replace the ' +
      `unfinished submission in '${settings.outputAsTyped}'. ` +
      'Continue that submission with `flockstep resume`, or end it with `flockstep stop`',
    { details: { remedy: null } },
  );
};

/**
 * Whether this job is a pipeline step whose selection or upstream results have changed since its
 * last run. It then needs a batch job even if no item has to run, because only a master can record
 * the change.
 */
const isStepUnrecorded = async (
  { step }: SubmitOrder,
  { isSameSelection }: Checked,
  { directory }: StoredSubmission,
): Promise<boolean> => step !== null && !(isSameSelection && (await isUpToDate(step, directory)));

/**
 * Creates a new submission, and requests nodes for it unless there is nothing for them to do.
 * `last` is the previous submission, if any.
 */
const submitNew = async (
  order: SubmitOrder,
  last: StoredSubmission | null,
  expectsItems: boolean,
): Promise<Submitted> => {
  const checked = await checkOrder(order);
  if (checked.items === 0 && !expectsItems) refuseEmptyRepeat(order, last);
  const submission = await createSubmission(order, checked, last);
  if (!expectsItems) order.inform(itemsText(checked));
  await warnOfOlderBatchJobs(order, last === null ? [] : [last.record.name]);
  try {
    // Queue behind the previous submission's running batch jobs, because a stopping job admits no
    // new masters while its commands finish.
    const running = last === null ? [] : (await reconcile(last)).running;
    const after = last !== null && isOnSameCluster(last, order) ? running : [];
    if (checked.awaited.length > 0) {
      const ids = await requestFirstNodes(submission, order, { after });
      // If no batch job was queued yet, the upstream step will submit them when it finishes. Test
      // the batch options now, while the user is there to see an error.
      if (ids.length === 0) {
        const options = await tryOptions(submission, order, 'nothing was submitted');
        await storeWantedNodes(submission, { nodes: order.nodes, options });
      }
      return { submission, ids };
    }
    const { watch, master, equipment, exportTo } = order.settings;
    if (checked.open > 0 || expectsItems || watch || master.explore?.hybrid !== undefined)
      return { submission, ids: await requestFirstNodes(submission, order, { after }) };
    const needsSetup = equipment?.setup !== undefined && checked.items > 0;
    const reasonForOneNode =
      (needsSetup && 'check whether the programs provided by --setup have changed') ||
      (exportTo !== null && 'export the results') ||
      (checked.restoresResults && 'clean up after the interrupted rerun');
    if (reasonForOneNode !== false) order.inform(`requesting one node to ${reasonForOneNode}`);
    if (reasonForOneNode !== false || (await isStepUnrecorded(order, checked, submission)))
      return { submission, ids: await requestFirstNodes(submission, order, { after, atLeast: 1 }) };
  } catch (error) {
    const { exitCode } = ERRORS.E_BATCH;
    await submission.end({ batchJob: '', exitCode, code: 'E_BATCH', text: messageOf(error) });
    throw error;
  }
  // The inputs have changed, but no master will run to record that in the ledger. Leave a marker,
  // so that a downstream step can have it updated (`refreshUpstreamInputs`).
  if (!checked.isSameSelection) await submission.markUnlisted();
  const { hasFailures, outdated: error } = checked;
  const exitCode = error?.exitCode ?? (hasFailures ? 1 : 0);
  const text = boundedText(error?.message ?? 'nothing was left to run');
  await submission.end({ batchJob: '', exitCode, code: error?.code ?? '', text });
  order.inform('no items need to run, so nothing was submitted');
  return { submission, ids: [], outcome: { exitCode, error } };
};

const reportSubmission = async (
  order: SubmitOrder,
  { submission, ids }: Submitted,
): Promise<void> => {
  const { outputAsTyped } = order.settings;
  const { name } = submission.record;
  const { inform } = order;
  const shown = ids.length > IDS_SHOWN ? `${ids[0]} to ${ids.at(-1)}` : ids.join(', ');
  if (ids.length > 0) inform(`submitted ${plural(ids.length, 'batch job')} as ${name}: ${shown}`);
  if (!submission.isClosed && (await submission.isPaused()))
    order.warn('the job is paused: no nodes will be requested until you run `flockstep resume`');
  else if (!submission.isClosed) {
    const allocations = await allocationsOf(submission, 0);
    const stuck = stuckText(allocations);
    if (stuck !== null) order.warn(`warning: ${stuck}`);
    const outputArguments = outputAsTyped === OUTPUT_DEFAULT ? [] : [outputAsTyped];
    inform(`run \`${shellWords(['flockstep', 'wait', ...outputArguments])}\` to follow the job`);
  }
};

const existingDirectory = ({ settings: { dir } }: SubmitOrder): RealDirectory | null =>
  isCoordination(dir) ? openCoordinationForReading(dir) : null;

/** What `--dry-run` shows. */
export const previewOrder = async (
  order: SubmitOrder,
): Promise<{ script: string; summary: string; refused: number }> => {
  const directory = existingDirectory(order);
  const checked = await checkOrder(order, true);
  const script = renderBatchScript(order, directory === null ? 1 : nextSubmissionNumber(directory));
  return { script, summary: itemsText(checked), refused: checked.refused };
};

/**
 * Submits the job, or adjusts the nodes of its active submission. With `expectsItems`, the caller
 * will add items afterwards, so nodes are requested even though there are no items yet.
 */
export const submitOrder = async (
  order: SubmitOrder,
  { expectsItems = false } = {},
): Promise<Submitted> => {
  const directory = existingDirectory(order);
  if (order.step !== null) await refreshUpstreamInputs(order.step, order.inform);
  const last = directory === null ? null : await StoredSubmission.open(directory);
  const submitted =
    last !== null && (await continuesSubmission(last, order))
      ? { submission: last, ids: await changeNodes(last, order) }
      : await submitNew(order, last, expectsItems);
  for (const line of await startLaterSteps(submitted.submission.directory)) order.inform(line);
  await reportSubmission(order, submitted);
  return submitted;
};
