/**
 * Checks the guarantees that every master must meet after the lock of a running job breaks. How
 * quickly the masters stop is tested in virtual time, in test/model/renewal-*.test.ts.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { Job, type JobOptions } from './renewal-job.ts';
import { waitUntil } from './wait.ts';

export interface Break {
  readonly name: string;
  readonly job: JobOptions;
  /** If true, no command finishes before the fault, so only a renewal can detect it. */
  readonly isQuiet?: boolean;
  readonly strike: (job: Job) => void | Promise<void>;
  /** Must match the error message of every master. */
  readonly text: RegExp;
}

/** For a fault that the masters must notice without the help of a timeout. */
export const NO_TIMEOUTS = { memberTtlMs: 3_600_000, clusterTimeoutMs: 3_600_000 };

/**
 * Breaks a job's lock in its second generation (round of the lock proof) or later, and checks all
 * the guarantees.
 */
export const breakJob = async (context: TestContext, broken: Break): Promise<Job> => {
  const job = new Job(context, broken.job);
  await job.reach(1, broken.isQuiet !== true);
  const paused = job.settings.pause === undefined ? [] : job.masters;
  await waitUntil(
    () => paused.every(({ said }) => said.some((each) => 'paused' in each)),
    'all masters to pause',
  );
  await broken.strike(job);
  for (const { child } of paused) child.kill('SIGUSR2');
  const { output } = job;
  const publishedAtFailure = await job.resultsAtFailure(output);
  const statuses = await job.end();
  const reported = job.tell();

  assert.deepEqual(statuses, Array(job.masters.length).fill(70), reported);
  for (const { outcome } of job.masters) {
    assert.match(outcome.error?.message ?? '', broken.text, reported);
    assert.equal(outcome.summary?.syntheticTopology, true);
    assert.equal(outcome.summary?.verified, false, reported);
  }

  // A fault during a proof may make it time out. Root then starts a new view, whose counters start
  // from zero.
  const failedView = Math.min(...job.masters.map(({ outcome }) => outcome.summary?.view ?? 0));
  const inFailedView = job.masters.filter(({ outcome }) => outcome.summary?.view === failedView);
  const counts = inFailedView.map(({ renewals: { metrics } }) => [
    metrics.generation,
    metrics.inFlightGeneration,
    metrics.attempts,
    metrics.successes,
    metrics.failures,
  ]);
  const [first = []] = counts;
  for (const { outcome } of inFailedView)
    assert.equal(
      outcome.summary?.generation,
      first[0],
      `the summary tells the failed generation\n${reported}`,
    );
  for (const each of counts) assert.deepEqual(each, first, reported);
  const [generation, inFlight, attempts, successes, failures] = first;
  // Generations are numbered per view. After a timeout, the new view's first proof (generation 0)
  // is the one that fails.
  const least = job.masters.some((each) => each.events('view').length > 0) ? 0 : 2;
  assert.ok(Number(generation) >= least, `generation ${generation}\n${reported}`);
  const tried = Math.max(1, Number(generation));
  assert.deepEqual([inFlight, attempts, successes, failures], ['0', tried, tried - 1, 1], reported);

  // A killed process may briefly outlive its master.
  await waitUntil(() => job.processes().length === 0, 'the processes of the job to be gone').catch(
    () => assert.fail(`processes outlive their master: ${job.describeProcesses().join('\n')}`),
  );
  const after = job.results(output).filter((item) => !publishedAtFailure.has(item));
  assert.deepEqual(after, [], 'nothing is published after the failure');
  return job;
};
