/**
 * Polls the status of a job and its allocations, from before the first master starts until the job
 * ends.
 */
import { allocationsOf } from '../../../jobs/batch/queue.ts';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { lastSubmissionNumber, StoredSubmission } from '../../../jobs/batch/submission.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { JobFollower } from '../../../jobs/reader/follow.ts';
import { findJob } from '../../../jobs/reader/open.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import {
  statusBeforeJob,
  statusWithAllocations,
  type Allocations,
} from '../../../display/text/allocations.ts';
import { statusOf } from '../../../jobs/reader/status-record.ts';
import { isPausedInQueue } from '../steering/queued.ts';
import { statusWithQueued } from './queued-status.ts';
import { readEarlierSteps } from '../../../jobs/pipelines/overview.ts';
import { statusWithSteps, type UpstreamStatus } from '../../../display/text/steps.ts';
import { mayBeStep } from '../../../jobs/reader/step-record.ts';

/** How often to check for a new master or submission while no master is alive. */
const IDLE_POLL_MS = 2_000;
/** The interval between queries to the batch system doubles from the minimum up to the maximum. */
const QUERY_INTERVAL_MS_MIN = 2_000;
const QUERY_INTERVAL_MS_MAX = 60_000;
/** How often to read the status of a pipeline step's upstream steps. */
const STEPS_POLL_MS = 5_000;

export class StatusFollower {
  readonly directory: RealDirectory;
  /** The latest submission (one invocation of `submit`), even if it has ended. */
  submission: StoredSubmission | null = null;
  private job: JobFollower | null = null;
  private allocations: Allocations | null = null;
  /** Whether a pause request is stored. Used only until the job starts. */
  private isPaused = false;
  /**
   * The cached item counts of a queued job. `of` is the cache key, which identifies the submission
   * and the latest request.
   */
  private queued: { readonly of: string; readonly counts: Status['items'] } | null = null;
  private readonly mayBePipelineStep: boolean;
  private upstreamStatus: UpstreamStatus | null = null;
  private upstreamReadAtMs = Number.NEGATIVE_INFINITY;
  private checkedAtMs = Number.NEGATIVE_INFINITY;
  private nextQueryAtMs = 0;
  private queryIntervalMs = QUERY_INTERVAL_MS_MIN;
  /**
   * Encodes the submission number, and whether the job was running, at the last query to the batch
   * system. If either changes, the backoff is reset.
   */
  private backoffKey = '';

  constructor(dir: string) {
    this.directory = openCoordinationForReading(dir);
    this.mayBePipelineStep = mayBeStep(this.directory);
  }

  get status(): Status {
    const status = this.job === null ? statusBeforeJob(this.isPaused) : statusOf(this.job.state);
    const counted = statusWithQueued(status, this.queued?.counts ?? null);
    return statusWithSteps(statusWithAllocations(counted, this.allocations), this.upstreamStatus);
  }

  get isSuspended(): boolean {
    return this.job?.isSuspended === true;
  }

  /** Safe to call at any rate, because the underlying reads and queries are rate-limited. */
  async poll(): Promise<void> {
    await this.job?.poll();
    if (this.job?.state.phase === 'running') this.queued = null;
    const now = performance.now();
    const isRunning = this.job?.state.phase === 'running';
    if (now - this.checkedAtMs >= (isRunning ? this.queryIntervalMs : IDLE_POLL_MS)) {
      this.checkedAtMs = now;
      await this.refreshJob();
      await this.countQueuedItems();
      await this.queryBatchSystem(now);
    }
    if (this.mayBePipelineStep && now - this.upstreamReadAtMs >= STEPS_POLL_MS) {
      this.upstreamStatus = await readEarlierSteps(this.directory);
      this.upstreamReadAtMs = performance.now();
    }
  }

  /** Resets the backoff, so that the batch system is queried again at the next check. */
  resetQueryBackoff(): void {
    this.backoffKey = '';
  }

  private async refreshJob(): Promise<void> {
    const { directory } = this;
    if (this.job === null && (await findJob(directory))?.hasLedger() === true)
      this.job = await JobFollower.open(directory.root);
    this.isPaused = this.job === null && (await isPausedInQueue(directory));
    const number = lastSubmissionNumber(directory);
    if (number !== this.submission?.record.number || this.submission.isGone)
      this.submission = await StoredSubmission.open(directory, number);
  }

  private async countQueuedItems(): Promise<void> {
    const mayBeQueued = this.submission !== null && this.job?.state.phase !== 'running';
    const queued = mayBeQueued ? await QueuedJob.open(this.directory) : null;
    const of = `${queued?.submission.record.digest} ${queued?.end.position}`;
    if (of !== this.queued?.of) this.queued = queued && { of, counts: await queued.counts() };
  }

  private async queryBatchSystem(now: number): Promise<void> {
    const { submission } = this;
    const isRunning = this.job?.state.phase === 'running';
    if (submission === null || submission.isClosed) {
      this.allocations = null;
      this.queryIntervalMs = QUERY_INTERVAL_MS_MAX;
      return;
    }
    const backoffKey = `${submission.record.number} ${isRunning}`;
    if (backoffKey !== this.backoffKey) {
      this.backoffKey = backoffKey;
      this.queryIntervalMs = QUERY_INTERVAL_MS_MIN;
    } else if (now < this.nextQueryAtMs) return;
    this.allocations = await allocationsOf(submission, this.queryIntervalMs / 2);
    this.nextQueryAtMs = now + this.queryIntervalMs;
    this.queryIntervalMs = Math.min(QUERY_INTERVAL_MS_MAX, 2 * this.queryIntervalMs);
  }
}
