/**
 * Propagates a job's state changes (pause, stop, completion) to the downstream pipeline steps that
 * read its results and were queued with `flockstep submit`. The stored state of one `submit` is
 * called a submission, and is "open" until it finishes or is stopped.
 *
 * Each downstream step registers itself with a file in the job's `submissions/later/`. That file
 * may be out of date, so the step's own list of upstream jobs is checked before acting on it.
 */
import { realpathSync } from 'node:fs';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { followLink, linkBetween } from '../reader/step-record.ts';
import { contentDigest } from '../../base/records/content.ts';
import { ERRORS, messageOf } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { plural, printable } from '../../base/strings/words.ts';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { invalidateQueueCache } from './queue.ts';
import { reconcile, type ReconcileOptions } from './reconcile.ts';
import { validTicketsOf } from './rules/queue-plan.ts';
import { StoredSubmission } from './submission.ts';
import { stoppedEnd } from './stop.ts';
import { jobDisplayPath } from '../../host/fs/job-links.ts';

export const registerDownstreamStep = async (
  upstream: RealDirectory,
  downstream: RealDirectory,
): Promise<void> => {
  const { path, relative } = linkBetween(upstream.root, downstream.root);
  const bytes = Buffer.from(`${relative}\0${path}\0`);
  await upstream.makeDirectory(layout.laterSteps);
  await upstream.createOnce(`${layout.laterSteps}/${contentDigest(bytes)}`, bytes);
};

interface LaterStep {
  readonly submission: StoredSubmission;
  /** The name by which the step refers to its upstream job. */
  readonly upstreamName: string;
}

/** Opens the step that has registered itself with `file`. Null if it is gone. */
export const openRegisteredStep = (
  directory: RealDirectory,
  file: string,
): RealDirectory | null => {
  const bytes = directory.readFresh(`${layout.laterSteps}/${file}`, RECORD_BYTES_MAX) ?? [];
  const [relative = '', path = ''] = Buffer.from(bytes).toString().split('\0');
  return followLink(directory, { relative, path });
};

const readLaterStep = async (directory: RealDirectory, file: string): Promise<LaterStep | null> => {
  const downstream = openRegisteredStep(directory, file);
  const submission = downstream && (await StoredSubmission.open(downstream));
  if (submission?.isClosed !== false || submission.record.user !== process.getuid?.()) return null;
  const upstreamRoot = realpathSync(directory.root);
  const link = (await submission.step())?.from.find(
    (each) => followLink(submission.directory, each)?.root === upstreamRoot,
  );
  return link === undefined ? null : { submission, upstreamName: link.name };
};

/**
 * Returns this user's open submissions downstream of the job, in dependency order. `seen` holds the
 * directories that the recursion has already visited.
 */
export const laterSteps = async (
  directory: RealDirectory,
  seen = new Set<string>(),
): Promise<LaterStep[]> => {
  const steps: LaterStep[] = [];
  for (const file of directory.listFresh(layout.laterSteps) ?? []) {
    // Skip unreadable steps, so that they do not prevent pausing or stopping this job and its other
    // steps.
    const step = await readLaterStep(directory, file).catch(onFailure(null));
    if (step === null || seen.has(step.submission.directory.root)) continue;
    seen.add(step.submission.directory.root);
    steps.unshift(step, ...(await laterSteps(step.submission.directory, seen)));
  }
  return steps;
};

/**
 * Updates the batch jobs of each step, and returns messages for the user. `prepare` returns the
 * options for `reconcile`, or null to skip the step.
 */
const reconcileEach = async (
  steps: readonly LaterStep[],
  prepare: (step: LaterStep) => Promise<ReconcileOptions | null>,
): Promise<string[]> => {
  const lines: string[] = [];
  for (const step of steps) {
    const { submission } = step;
    const name = `later step ${jobDisplayPath(submission.directory.root)}`;
    const report = (text: string): void => void lines.push(printable(`${name}: ${text}`));
    try {
      const options = await prepare(step);
      if (options === null) continue;
      const { submitted, cancelled, trouble } = await reconcile(submission, options);
      await invalidateQueueCache(submission);
      if (cancelled > 0) report(`${plural(cancelled, 'waiting batch job')} cancelled`);
      if (submitted.length > 0) report(`${plural(submitted.length, 'batch job')} submitted`);
      if (trouble !== null) throw trouble;
    } catch (error) {
      ignoreFailure(error);
      lines.push(
        printable(
          `could not cancel or submit batch jobs for the ${name} (${messageOf(error)}); ` +
            'run `flockstep status` on that step to see what is still queued',
        ),
      );
    }
  }
  return lines;
};

/**
 * Submits the batch jobs that downstream steps still need. Call this after the job has ended or its
 * own batch jobs have been queued.
 */
export const startLaterSteps = async (directory: RealDirectory): Promise<string[]> =>
  reconcileEach(await laterSteps(directory), async ({ submission }) => {
    if (!(await submission.isOwedNodes())) return null;
    // If the step has had batch jobs before, submit only the replacements that are due. Otherwise
    // request all of its nodes.
    if ((await submission.tickets.read()).last > 0) return {};
    if (!(await submission.isOvertaken())) return { atLeast: Infinity };
    // Another run has superseded this submission, so its command may be outdated. End it, or it
    // would block its own downstream steps.
    await submission.end(stoppedEnd('a later run replaced the submitted step'));
    return null;
  });

/**
 * Frees downstream steps from their dependency on a batch job that is stuck on a dead node. Some
 * batch systems keep such a job in the queue even after it is cancelled, which blocks its
 * dependents. In that case, this revokes the downstream batch jobs, so that `startLaterSteps`
 * submits new ones. Call it once the job has ended and its remaining batch jobs have been
 * cancelled.
 */
export const detachLaterSteps = async ({
  system,
  record,
  directory,
}: StoredSubmission): Promise<void> => {
  const steps = system.keepsLostJobs === true ? await laterSteps(directory) : [];
  if (steps.length === 0) return;
  if (!(await system.queue(record)).some(({ state }) => state === 'ending')) return;
  for (const { submission } of steps) {
    // Skip a step whose masters have already started a run.
    if (submission.foundedViews.length > 0) continue;
    const { tickets } = submission;
    for (const { number } of validTicketsOf(await tickets.read()))
      await tickets.revoke(number, 'due');
  }
};

/**
 * Cancels the waiting batch jobs of the downstream steps when this job is paused. Call this before
 * cancelling the job's own batch jobs, because that would satisfy the dependencies and let the
 * downstream ones start.
 *
 * `reconcile` does the cancelling. With empty options, it requests no new nodes, and only makes the
 * queue match what the step should have. While an upstream job is paused, a step should have no
 * waiting batch jobs.
 */
export const holdLaterSteps = async (directory: RealDirectory): Promise<string[]> =>
  reconcileEach((await laterSteps(directory)).toReversed(), () => Promise.resolve({}));

/**
 * Ends the downstream submissions when the job is stopped. Call this before cancelling its batch
 * jobs. Steps that have already started end by themselves.
 */
export const stopLaterSteps = async (directory: RealDirectory): Promise<string[]> => {
  const steps = await laterSteps(directory);
  const text = `the earlier step ${steps[0]?.upstreamName} was stopped`;
  const code = 'E_EARLIER_UNFINISHED';
  return reconcileEach(steps.toReversed(), async ({ submission }) => {
    if (submission.foundedViews.length > 0) return null;
    await submission.end({ batchJob: '', exitCode: ERRORS[code].exitCode, code, text });
    return {};
  });
};
