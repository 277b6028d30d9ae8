/**
 * Requests ("recalls") nodes again after they were released for being idle, when new work arrives
 * from `--feedback`, `--watch`, `add` or a lost master. It also replaces nodes whose masters could
 * not arrange their own replacement. Only the root master does this, and only if the backlog
 * persists.
 */
import { reconcile } from '../../jobs/batch/reconcile.ts';
import type { StoredSubmission } from '../../jobs/batch/submission.ts';
import { messageOf } from '../../base/errors/errors.ts';
import { handledElsewhere, ignoreFailure } from '../../base/errors/expected-failures.ts';
import { hasBacklog, type ProgressEvent } from '../run/idle.ts';

/**
 * After each request for nodes, successful or not, wait this multiple of `RecallOptions.backlogMs`
 * before the next.
 */
const COOLDOWN_FACTOR = 4;

export interface RecallOptions {
  /** How long items must be pending before more nodes are requested. */
  readonly backlogMs: number;
  /** The number of workers on one node. */
  readonly workers: number;
  readonly log: (text: string) => void;
}

export class Recall {
  private readonly submission: StoredSubmission;
  private readonly options: RecallOptions;
  private dueMs: number | null = null;
  private inProgress: Promise<void> | null = null;

  constructor(submission: StoredSubmission, options: RecallOptions) {
    this.submission = submission;
    this.options = options;
  }

  onProgress(progress: ProgressEvent, nowMs: number): void {
    const { pending, leased } = progress;
    const { backlogMs, log } = this.options;
    // Start the timer only while items are both waiting and leased. If items are waiting but none
    // is leased, the job is paused or stopping, and more nodes would not help.
    this.dueMs = leased > 0 && hasBacklog(progress) ? (this.dueMs ?? nowMs + backlogMs) : null;
    if (this.dueMs === null || nowMs < this.dueMs || this.inProgress !== null) return;
    this.dueMs = nowMs + COOLDOWN_FACTOR * backlogMs;
    this.inProgress = this.recall(pending)
      .catch((error: unknown) => {
        ignoreFailure(error);
        log(`warning: could not request an additional node: ${messageOf(error)}`);
      })
      .then(() => void (this.inProgress = null));
    this.inProgress.catch(handledElsewhere);
  }

  /**
   * Waits for a recall in progress. Rejects if one hit a programming error, which also disables
   * further recalls.
   */
  async settled(): Promise<void> {
    await this.inProgress;
  }

  private async recall(pending: number): Promise<void> {
    const { submission, options } = this;
    const recalls = Math.ceil(pending / options.workers);
    const wanted = await submission.wanted();
    // Avoid querying the batch system if there is no node to request. The answer comes from the
    // tickets, the stored records that each authorize one batch job to run. A node can be requested
    // in two cases:
    // - Fewer nodes have ever been requested (`slots`) than the user wants.
    // - A batch job has given up its node, and its ticket says that the node may be requested again
    //   (`returns` is not null).
    const { open, slots } = await submission.tickets.read();
    if (slots >= wanted.nodes && open.every(({ returns }) => returns === null)) return;
    const { submitted, trouble } = await reconcile(submission, { recalls });
    for (const id of submitted)
      options.log(`submitted batch job ${id}, because items are waiting to run`);
    if (trouble !== null) throw trouble;
  }
}
