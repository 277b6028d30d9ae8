/**
 * Requests the nodes for `submit`, and adjusts them when `submit` is repeated while its batch jobs
 * are still in the queue. A submission is the stored record of a `submit`. Each batch job has a
 * ticket, a stored record that authorizes it to run.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BatchJob } from '../../jobs/batch/batch-system.ts';
import { storeEnvironment } from '../../jobs/batch/environment.ts';
import { regenerateBatchJobName } from '../../jobs/batch/names.ts';
import { allocationsOf, invalidateQueueCache, queryBatchQueue } from '../../jobs/batch/queue.ts';
import {
  batchOptionsDigest,
  reconcile,
  type Nodes,
  type ReconcileOptions,
} from '../../jobs/batch/reconcile.ts';
import {
  TERMINATING_WAIT_MS,
  MISSING_MS,
  validTicketsOf,
} from '../../jobs/batch/rules/queue-plan.ts';
import { isStopped, stopAllocations } from '../../jobs/batch/stop.ts';
import type { StoredSubmission } from '../../jobs/batch/submission.ts';
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { plural } from '../../base/strings/words.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { optionSetsToTry, isAboveMemoryLimit, withAcceptedMemory } from './memory-fallback.ts';
import type { SubmitOrder } from './order.ts';
import { registerWithUpstreamJobs } from './step.ts';

const QUERY_INTERVAL_MS = 2_000;

/**
 * Returns the submission's queued and running batch jobs, after waiting a limited time for
 * terminating ones to leave the queue. If the batch system lists none although valid tickets show
 * that some are expected, its answer may be stale, so the query is repeated for up to MISSING_MS.
 */
const awaitSettledQueue = async (
  submission: StoredSubmission,
  order: SubmitOrder,
): Promise<BatchJob[]> => {
  for (let waitedMs = 0; ; waitedMs += QUERY_INTERVAL_MS) {
    const jobs = await queryBatchQueue(submission, 0);
    const staying = jobs.filter(({ state }) => state !== 'ending');
    const isEnding = staying.length < jobs.length;
    const isMissing =
      jobs.length === 0 && validTicketsOf(await submission.tickets.read()).length > 0;
    if (waitedMs >= (isEnding ? TERMINATING_WAIT_MS : isMissing ? MISSING_MS : 0)) return staying;
    if (waitedMs === 0 && isEnding)
      order.inform('waiting for terminating batch jobs to leave the queue');
    await sleep(QUERY_INTERVAL_MS);
  }
};

export const isOnSameCluster = (
  { record }: StoredSubmission,
  { system, jobs }: SubmitOrder,
): boolean => record.system === system.name && record.cluster === jobs.cluster;

/**
 * Whether the last submission is still active, and this command line differs from it at most in the
 * node count and batch options. Throws E_IN_USE if it is active but has different inputs, job
 * options or command, or belongs to another user.
 */
export const continuesSubmission = async (
  last: StoredSubmission,
  order: SubmitOrder,
): Promise<boolean> => {
  if (!last.isClosed && (await isStopped(last))) await stopAllocations(last);
  if (last.isClosed) return false;
  const liveJobCount = (await awaitSettledQueue(last, order)).filter(
    ({ isStuck }) => !isStuck,
  ).length;
  const isPaused = liveJobCount === 0 && (await last.isPaused());
  if ((liveJobCount === 0 && !isPaused) || last.isClosed) return false;
  const { work, nodes, user } = last.record;
  // Only version 1 of the record lacks a node count.
  const isCompatible = nodes !== undefined;
  if (isCompatible && work === order.work && user === order.jobs.user)
    return isOnSameCluster(last, order);
  const origin = isCompatible
    ? 'a submission with different inputs, options or command'
    : 'an incompatible release of flockstep';
  const activeWorkText = isPaused ? 'a paused job' : plural(liveJobCount, 'batch job');
  throw new FlockstepError(
    'E_IN_USE',
    `nothing was submitted: the output directory '${order.settings.outputAsTyped}' already has ` +
      `${activeWorkText} from ${origin}. ` +
      (isPaused
        ? 'End that submission with `flockstep stop`, or use another directory'
        : 'Let that submission finish, end it with `flockstep stop`, or use another directory'),
    { details: { remedy: null } },
  );
};

/**
 * Submits or cancels batch jobs to reach the requested number of nodes, and resolves to the IDs of
 * the new ones. An error from the batch system is only a warning, unless the job is left without
 * any batch job.
 */
const requestNodes = async (
  submission: StoredSubmission,
  order: SubmitOrder,
  options: ReconcileOptions,
): Promise<readonly string[]> => {
  const { nodes } = order;
  const demand = { atLeast: nodes, isTyped: true, replacesStuck: true, ...options };
  const { submitted, cancelled, count, trouble } = await reconcile(submission, demand);
  await invalidateQueueCache(submission);
  if (submission.isClosed) return submitted;
  if (cancelled > 0) order.inform(`${plural(cancelled, 'waiting batch job')} cancelled`);
  if (trouble === null) return submitted;
  if (count === 0) throw trouble;
  const situation =
    count < nodes
      ? `the job has only ${count} of ${nodes} nodes, because submitting more batch jobs failed`
      : 'the batch jobs in the queue could not be checked or updated';
  order.warn(`warning: ${situation} (${trouble.message}); run the same command again to retry`);
  return submitted;
};

/** Stores the requested number of nodes and the batch options, if they have changed. */
export const storeWantedNodes = async (
  submission: StoredSubmission,
  wanted: Nodes,
): Promise<void> => {
  const { nodes, options } = await submission.wanted();
  if (nodes !== wanted.nodes || batchOptionsDigest(options) !== batchOptionsDigest(wanted.options))
    await submission.storeWanted(wanted);
};

/**
 * Like `requestNodes`, but for a new submission: if the batch system rejects the memory request,
 * retries with smaller ones.
 */
export const requestFirstNodes = async (
  submission: StoredSubmission,
  order: SubmitOrder,
  demand: ReconcileOptions,
): Promise<readonly string[]> => {
  let ids: readonly string[] = [];
  await withAcceptedMemory(order, async (options) => {
    if (options !== order.jobs.options)
      await submission.storeWanted({ nodes: order.nodes, options });
    ids = await requestNodes(submission, order, demand);
    return { isAboveLimit: await isAboveMemoryLimit(order, submission.record, ids[0]) };
  });
  return ids;
};

/**
 * Tests whether the batch system accepts the batch options, and resolves to them, with a smaller
 * memory request if necessary. Throws E_BATCH if it rejects them, with `consequence` appended to
 * the message.
 *
 * Only a real batch job goes through all of a site's checks, so a trial job is submitted and
 * cancelled. It has no valid ticket, so it does no work if it starts, and a different name, so it
 * does not count towards --nodes.
 */
export const tryOptions = async (
  submission: StoredSubmission,
  order: SubmitOrder,
  consequence: string,
): Promise<Nodes['options']> => {
  const { system, record, script } = submission;
  const after = (await queryBatchQueue(submission)).slice(0, 1).map(({ id }) => id);
  return withAcceptedMemory(order, async (options) => {
    const trial = { ...record, options, name: regenerateBatchJobName(record.name) };
    const id = await system.submit(trial, script, { ticket: `${record.number}-0`, after });
    const isAboveLimit = await isAboveMemoryLimit(order, trial, id);
    await system.cancel(trial, [id]);
    return { isAboveLimit };
  }).catch((error: unknown) => {
    ignoreFailure(error);
    throw new FlockstepError(
      'E_BATCH',
      `a test submission with the requested options failed (${messageOf(error)}), ` +
        `so ${consequence}`,
      { details: { remedy: 'Fix the cause, then submit again.' }, cause: error },
    );
  });
};

/**
 * Applies a new node count or new batch options to an active submission. Resolves to the IDs of the
 * new batch jobs.
 */
export const changeNodes = async (
  submission: StoredSubmission,
  order: SubmitOrder,
): Promise<readonly string[]> => {
  const { nodes, settings, inform } = order;
  const before = await submission.wanted();
  if (order.step !== null)
    await registerWithUpstreamJobs(order.step, submission.directory, order.warn);
  const hasOtherOptions = !optionSetsToTry(order)
    .map(batchOptionsDigest)
    .includes(batchOptionsDigest(before.options));
  const options = hasOtherOptions
    ? await tryOptions(submission, order, 'the job keeps its previous batch options')
    : before.options;
  storeEnvironment(submission.hostPath('environment'), order.environment);
  await storeWantedNodes(submission, { nodes, options });
  const ids = await requestNodes(submission, order, {});
  const { running } = await allocationsOf(submission, 0);
  if (running > nodes)
    inform(`${plural(running - nodes, 'node')} will be released when the running commands finish`);
  if (hasOtherOptions && running > 0)
    inform('the new options apply only to future batch jobs, not to those already running');
  if (ids.length === 0 && !hasOtherOptions && before.nodes === nodes)
    inform(
      `the job in '${settings.outputAsTyped}' is already submitted with these options, ` +
        'so no batch jobs were added',
    );
  return ids;
};
