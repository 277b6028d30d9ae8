/** Polls a step's upstream jobs for new results until all of those jobs have ended. */
import type { EnteredJob, ScanShare } from '../../base/ports/inputs.ts';
import { type Log, FOR_PEOPLE } from '../../base/ports/log.ts';
import type { Environment } from '../../base/records/environment.ts';
import { RealClock } from '../../host/process/clock.ts';
import { isJobActive, readActivity, type JobActivity } from './activity.ts';
import { EarlierResults, type UpstreamResults } from './earlier-results.ts';
import { ForecastResults, type Forecast } from './forecast.ts';
import type { ItemScope } from '../../runner/ledger/rules/scope.ts';
import type { NoticeFields } from '../../runner/plan/advice.ts';
import type { FileWords } from '../../runner/template/file-words.ts';
import type { StepStorage } from './lists.ts';
import { jobsOf, type EarlierJob, type ResolvedStep } from './step.ts';

/** The bounds of the polling interval, which grows while there are no new results. */
const POLL_MS = { least: 250, most: 4_000 };
const POLL_GROWTH = 1.25;

export interface ScanContext {
  readonly step: ResolvedStep;
  /** The step's own coordination directory, which need not exist yet. */
  readonly directory: string;
  /** Null in a dry run, which neither waits nor writes. */
  readonly storage: StepStorage | null;
  /** The step's own job, if it exists. */
  readonly job: EnteredJob | null;
  readonly log: Log;
  /** Prints each distinct warning once, even with --quiet. */
  readonly warn: (text: string, fields?: NoticeFields) => void;
  readonly scope?: ItemScope | undefined;
  /** Whether the run has `--rerun`, so that a done item may run again. */
  readonly isRerun?: boolean;
  readonly isTouch: boolean;
  /** Lists the paths that an item's command names. */
  readonly fileWords: FileWords;
  /** The variables with which the earlier steps are compared. */
  readonly earlierShell: Environment;
  /** In a dry run, what the upstream jobs that are new or outdated would compute. */
  readonly forecasts?: ReadonlyMap<EarlierJob, Forecast> | undefined;
  /** The step has never run. Only a notice depends on this. */
  readonly isNewStep?: boolean;
  /** This master's share of the inputs to list, with the scan's abort signal and callbacks. */
  readonly share: ScanShare;
  /** Runs a file operation, and retries it after a file server outage. */
  readonly persist: NonNullable<ScanShare['persist']>;
}

const waitingText = ({ name }: EarlierJob, { kind }: JobActivity): string =>
  `waiting for results from '${name}', which is ${kind}`;

/** Waits until none of the jobs is running, queued or paused. */
export const awaitUpstreamEnd = async (
  jobs: readonly EarlierJob[],
  notify: (text: string) => void,
  signal?: AbortSignal,
): Promise<void> => {
  for (const job of jobs) {
    let shown = '';
    for (let pauseMs = POLL_MS.least; ; pauseMs = Math.min(POLL_MS.most, POLL_GROWTH * pauseMs)) {
      const activity = await readActivity(job.directory);
      if (!isJobActive(activity) || signal?.aborted === true) break;
      const text = waitingText(job, activity);
      if (text !== shown) notify((shown = text));
      await new RealClock().sleep(pauseMs, signal);
    }
  }
};

export const openUpstream = (
  job: EarlierJob,
  keyedBy: 'name' | 'origin',
  { step, log, scope, forecasts, isNewStep }: ScanContext,
): UpstreamResults => {
  const options = {
    keyedBy,
    gathered: step.gathers && step.from.includes(job) ? jobsOf(step) : undefined,
    notify: (text: string) => log.info(FOR_PEOPLE, text),
    named: scope?.upstream?.get(job.directory.root),
    isNewStep,
  };
  const forecast = forecasts?.get(job);
  if (forecast === undefined) return new EarlierResults(job, options);
  return new ForecastResults(
    job,
    job.isNew ? null : new EarlierResults(job, options),
    forecast,
    keyedBy,
  );
};

/**
 * Yields after each poll. Each job's `changedKeys` set then identifies the items with new results,
 * and is cleared when the generator resumes.
 */
export async function* followUpstreamJobs(
  earlier: readonly UpstreamResults[],
  { storage, log, persist, share: { signal } }: ScanContext,
): AsyncGenerator<void> {
  const clock = new RealClock();
  const logged = new Set<string>();
  for (let pauseMs = POLL_MS.least; signal?.aborted !== true;) {
    for (const each of earlier) await persist(() => each.poll(signal));
    const hasNews = earlier.some(({ changedKeys }) => changedKeys.size > 0);
    yield;
    for (const { changedKeys } of earlier) changedKeys.clear();
    if (storage === null || earlier.every(({ hasEnded }) => hasEnded)) return;
    for (const { job, activity } of earlier) {
      if (activity === null || !isJobActive(activity)) continue;
      const text = waitingText(job, activity);
      if (!logged.has(text)) log.info(FOR_PEOPLE, text);
      logged.add(text);
    }
    pauseMs = hasNews ? POLL_MS.least : Math.min(POLL_MS.most, POLL_GROWTH * pauseMs);
    await clock.sleep(pauseMs, signal);
  }
}
